import type { RequestId, SessionId } from "../../../generated/protocol/messages.ts";
import { copyOfPayload } from "./application-bytes.ts";
import type { ServiceState } from "./service-state.ts";
import type { Session } from "./session.ts";
import { type ChangedParts, StagedChanges } from "./staged-changes.ts";
import type { ApplyContext, CommandContext, Work } from "./state-machine.ts";

/**
 * Makes the context for each call of the state machine, and carries out what the call asks of it.
 *
 * In format 2 of the log, sends and work take effect at `commit`, and a context works only during its own call. Entries
 * of format 1 keep the rules by which they were answered, because released members apply them so and workers have seen
 * those ids: changes take effect at once, and a context works during any call.
 */
export class MachineCalls {
  readonly #service: ServiceState;
  readonly #parts: ChangedParts;
  readonly #staged: StagedChanges;
  /** The id of the call that runs; 0 between calls. */
  #runningId = 0;
  /** The session whose command is being applied. */
  #commander: SessionId | undefined;

  constructor(parts: ChangedParts & { readonly service: ServiceState }) {
    this.#service = parts.service;
    this.#parts = parts;
    this.#staged = new StagedChanges(parts);
  }

  /** Whether a session's outbox has a place that no staged send was promised. */
  hasRoom(session: Session): boolean {
    return this.#staged.hasRoom(session);
  }

  beginCommand(index: number, atUnixMs: number, session: Session, requestId: RequestId): CommandContext {
    const id = this.#begin(session.sessionId);
    const { version } = this.#service;
    return {
      id,
      index,
      version,
      atUnixMs,
      send: this.#send(id),
      work: this.#work(id),
      session: session.info,
      requestId,
    };
  }

  beginEvent(index: number, atUnixMs: number): ApplyContext {
    const id = this.#begin(undefined);
    return { id, index, version: this.#service.version, atUnixMs, send: this.#send(id), work: this.#work(id) };
  }

  /** Ends the call, and lets its changes take effect. */
  commit(): void {
    this.#runningId = 0;
    this.#staged.commit();
  }

  /** Ends the call of a refused command. */
  drop(): void {
    this.#runningId = 0;
    this.#staged.drop();
  }

  #begin(commander: SessionId | undefined): number {
    this.#commander = commander;
    this.#runningId = this.#service.nextId();
    return this.#runningId;
  }

  #send(id: number): ApplyContext["send"] {
    return (sessionId, payload) => {
      const isStaged = this.#stages(id);
      const copy = copyOfPayload(payload, "the payload of a server request");
      return isStaged ? this.#staged.send(sessionId, copy) : this.#parts.send(sessionId, copy);
    };
  }

  #work(id: number): Work {
    return {
      add: (capability, payloadOf) =>
        this.#stages(id)
          ? this.#staged.add(capability, payloadOf)
          : this.#parts.work.add(capability, payloadOf, this.#parts.send),
      complete: (workId) => {
        const isStaged = this.#stages(id);
        const holder = this.#commander;
        if (holder === undefined) return false;
        return isStaged
          ? this.#staged.end(workId, holder)
          : this.#parts.work.complete(workId, holder, this.#parts.send);
      },
      cancel: (workId) =>
        this.#stages(id) ? this.#staged.end(workId) : this.#parts.work.cancel(workId, this.#parts.send),
    };
  }

  /** Whether changes wait for the end of the call. Throws if the context with this id is dead. */
  #stages(id: number): boolean {
    const isStaged = this.#service.format > 1;
    if (isStaged ? id === this.#runningId : this.#runningId !== 0) return isStaged;
    throw new TypeError("a context works only during the call that received it; send and add work before you return");
  }
}
