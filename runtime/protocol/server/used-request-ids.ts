import type { RequestId } from "../../../generated/protocol/messages.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import { fingerprintOfCommand, fingerprintOfJobRequest } from "../replicated/request-fingerprints.ts";
import type { Session } from "../replicated/session.ts";
import type { Command } from "./commands.ts";
import type { LiveSession } from "./live-session.ts";

/** What the answer that a session stores under a request id is to a command with that id. */
export type AnswerMatch = "own" | "otherCommand" | "forgotten";

/**
 * Keeps a command from getting the answer of another one with the same id. That happens if two processes continue a session with
 * the same token.
 *
 * Theory of operation. The log applies the first command with an id, and stores its fingerprint with its answer. The leader
 * repeats a stored answer only for a command with that fingerprint.
 *
 * The first answer goes to the session's present connection, which may not be the one that has sent the command. A leader
 * serves only after it has applied all entries of its predecessors. So this concerns only the ids that it has proposed itself
 * before that connection began, whether they are still on their way or in doubt: those up to `LiveSession.inheritedUpTo`. A
 * connection hears about such an id only if it has sent a command with the id, and the fingerprints are then compared. Higher
 * ids are the connection's own, and need no comparison.
 */
export class UsedRequestIds {
  readonly #replicated: ReplicatedState;
  readonly #fitsHeap: (command: Uint8Array) => boolean;

  constructor(replicated: ReplicatedState, fitsHeap: (command: Uint8Array) => boolean) {
    this.#replicated = replicated;
    this.#fitsHeap = fitsHeap;
  }

  /** Compares a command with the stored answer of its id. */
  match(session: LiveSession, state: Session, command: Command): AnswerMatch {
    return matchOf(state, command.requestId, this.#fingerprintsOf(session, state, command));
  }

  /** Notes that the present connection waits for the outcome of an inherited id. */
  expect(session: LiveSession, state: Session, command: Command): void {
    session.expected ??= new Map();
    session.expected.set(command.requestId, [...this.#fingerprintsOf(session, state, command)]);
  }

  /**
   * Ends the wait for an inherited id that was applied. Returns `undefined` if the present connection does not wait for it, or
   * if the same entry has ended the session.
   */
  applied(session: LiveSession, requestId: RequestId): AnswerMatch | undefined {
    const fingerprints = session.expected?.get(requestId);
    const state = this.#replicated.sessions.get(session.sessionId);
    session.expected?.delete(requestId);
    return fingerprints && state && matchOf(state, requestId, fingerprints);
  }

  /**
   * The fingerprints that a command can have in the log. Clients and leaders transcode commands, and an upgraded program
   * encodes the same command in a newer version of the schema.
   */
  *#fingerprintsOf(session: LiveSession, state: Session, command: Command): Generator<number, void, undefined> {
    if (command.type !== "ClientRequest") {
      yield fingerprintOfJobRequest(command);
      return;
    }
    const { payload, idempotencyKey, caller = session.caller } = command;
    const { owner } = state.infoFor(caller);
    yield fingerprintOfCommand(payload, owner, idempotencyKey);
    if (!this.#fitsHeap(payload)) return;
    for (const other of this.#replicated.callVersions?.inOtherVersions(payload) ?? [])
      yield fingerprintOfCommand(other, owner, idempotencyKey);
  }
}

function matchOf(state: Session, requestId: RequestId, fingerprints: Iterable<number>): AnswerMatch {
  const stored = state.responses.get(requestId);
  if (stored === undefined) return "forgotten";
  // Snapshots before format 6 have no fingerprints. A refusal would fail every retry that crosses a restart or an upgrade.
  if (stored.fingerprint === undefined) return "own";
  for (const fingerprint of fingerprints) if (fingerprint === stored.fingerprint) return "own";
  return "otherCommand";
}
