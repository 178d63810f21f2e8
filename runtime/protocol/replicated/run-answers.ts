import type { Failure } from "../../../generated/log/messages.ts";
import type { RequestId } from "../../../generated/protocol/messages.ts";
import { printStoredRefusal } from "../shared/old-protocols/error-texts.ts";
import { migratorOf } from "./migrator.ts";
import type { CachedResponse } from "./response-cache.ts";
import { reasonBeside } from "./response-cache.ts";
import { ResultMemory } from "./result-memory.ts";
import type { CommandState, Session } from "./session.ts";
import type { StateEffect } from "./state-effect.ts";
import type { StateMachine } from "./state-machine.ts";
import { eventOfThrown, refusalOfThrown } from "./state-machine-event.ts";

/**
 * The answers to commands of one session that are applied together: the answers to store, and the effects that inform
 * clients.
 */
export class RunAnswers {
  /** The answers to store with the session. */
  readonly kept: CachedResponse[] = [];
  /** Whether a command that hits a locked table is postponed instead of refused. */
  readonly canPostpone: boolean;
  /** The fingerprint of the request that is being applied, which is stored with its answer. */
  fingerprint = 0;
  readonly #session: Session;
  readonly #index: number;
  readonly #effects: StateEffect[];
  readonly #endRequestId: RequestId;
  readonly #memory = new ResultMemory();
  /** Results of consecutive commands, which clients receive together. */
  #together: Uint8Array[] = [];
  /** The request id and the log entry that the next command must have for its result to join `#together`. */
  #joins: RequestId = 0;
  #joinsIndex = 0;
  /** Number of effects when the last result joined. Any other effect in between ends the group. */
  #effectCount = 0;

  /** `index`: the log entry that holds the commands. `endRequestId`: the id after the last of them. */
  constructor(session: Session, index: number, effects: StateEffect[], endRequestId: RequestId, canPostpone: boolean) {
    this.canPostpone = canPostpone;
    this.#session = session;
    this.#index = index;
    this.#effects = effects;
    this.#endRequestId = endRequestId;
  }

  /** Notes that a command was applied. Throws, without an answer, if the memory of the result was transferred. */
  applied(requestId: RequestId, result: Uint8Array): void {
    const copy = this.#memory.copy(result, this.#endRequestId - requestId);
    this.kept.push({ requestId, index: this.#index, result: copy, refusal: undefined, fingerprint: this.fingerprint });
    this.#respond(requestId, copy, this.#index);
  }

  /** Notes that the state machine refused a command. The command changed nothing and never will. */
  refused(requestId: RequestId, error: unknown, machine: StateMachine): void {
    const { sessionId } = this.#session;
    const reason = refusalOfThrown(error);
    const detail = printStoredRefusal(reason, migratorOf(machine)?.callVersions);
    this.kept.push({
      requestId,
      index: this.#index,
      result: undefined,
      refusal: detail,
      fingerprint: this.fingerprint,
      ...reasonBeside(detail, reason),
    });
    this.#effects.push(eventOfThrown("apply", sessionId, this.#index, error));
    this.#effects.push({ type: "refused", sessionId, requestId, detail, ...reasonBeside(detail, reason) });
  }

  /**
   * Notes that a command was applied but has no usable result. It counts as applied, because the state may have
   * changed.
   */
  withoutResult(requestId: RequestId, error: unknown): void {
    const { sessionId } = this.#session;
    this.kept.push({
      requestId,
      index: this.#index,
      result: undefined,
      refusal: undefined,
      fingerprint: this.fingerprint,
    });
    this.#effects.push({ type: "stateMachineError", call: "apply", index: this.#index, sessionId, error });
    this.#effects.push({ type: "evicted", sessionId, requestId });
  }

  /**
   * Notes that a command waits for a migration. No answer is stored, so the command is applied when its client sends it
   * again.
   */
  postponed(requestId: RequestId): void {
    const { sessionId } = this.#session;
    this.#session.postponedIndex = this.#index;
    this.#effects.push({ type: "refused", sessionId, requestId, detail: "", isPostponed: true });
  }

  /** Notes that the replicated state has refused a request without calling the state machine. */
  failed(requestId: RequestId, failure: Failure): void {
    this.kept.push({
      requestId,
      index: this.#index,
      result: undefined,
      refusal: "",
      failure,
      fingerprint: this.fingerprint,
    });
    this.repeated(requestId, { state: "refused", detail: "", failure });
  }

  /**
   * Answers a command with the result that is stored under its idempotency key. `firstIndex`: the entry of the key's
   * first command.
   */
  fromKey(requestId: RequestId, kept: Uint8Array | undefined, firstIndex: number): void {
    const index = this.#index;
    if (kept === undefined) {
      this.kept.push({ requestId, index, result: undefined, refusal: undefined, fingerprint: this.fingerprint });
      this.repeated(requestId, { state: "evicted" });
      return;
    }
    const result = new Uint8Array(kept);
    this.kept.push({ requestId, index, result, refusal: undefined, firstIndex, fingerprint: this.fingerprint });
    this.repeated(requestId, { state: "answered", result, index, firstIndex });
  }

  /** Answers a command that was already applied or refused. */
  repeated(requestId: RequestId, known: CommandState): void {
    const { sessionId } = this.#session;
    const effects = this.#effects;
    if (known.state === "answered") {
      const { result, index, firstIndex } = known;
      if (firstIndex === undefined) this.#respond(requestId, result, index);
      else
        effects.push({ type: "respond", sessionId, firstRequestId: requestId, results: [result], index, firstIndex });
    } else if (known.state === "refused") {
      const { detail, failure, reason } = known;
      effects.push({
        type: "refused",
        sessionId,
        requestId,
        detail,
        ...(failure && { failure }),
        ...(reason && { reason }),
      });
    } else effects.push({ type: "evicted", sessionId, requestId });
  }

  /** Adds a result to those of the commands directly before it, or begins a new group. */
  #respond(requestId: RequestId, result: Uint8Array, index: number): void {
    const effects = this.#effects;
    const isNext = requestId === this.#joins && index === this.#joinsIndex && effects.length === this.#effectCount;
    this.#joins = requestId + 1;
    if (isNext) {
      this.#together.push(result);
      return;
    }
    this.#together = [result];
    this.#joinsIndex = index;
    const { sessionId } = this.#session;
    effects.push({ type: "respond", sessionId, firstRequestId: requestId, results: this.#together, index });
    this.#effectCount = effects.length;
  }
}
