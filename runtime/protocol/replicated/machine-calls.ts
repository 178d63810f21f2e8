import type { RequestId, SessionId } from "../../../generated/protocol/messages.ts";
import { isBytes } from "../shared/own-bytes.ts";
import { ownError } from "../shared/own-errors.ts";
import { readableError } from "../shared/refusal.ts";
import { copyOfPayload } from "./application-bytes.ts";
import type { ChangeCollector } from "./entry-changes.ts";
import { hasStagedCalls } from "./format-features.ts";
import { planOf } from "./jobs/job.ts";
import type { WithLimits } from "./logged-limits.ts";
import type { ServiceState } from "./service-state.ts";
import type { Session } from "./session.ts";
import { SkippedCalls } from "./skipped-calls.ts";
import { type ChangedParts, StagedChanges } from "./staged-changes.ts";
import type { ApplyContext, CommandContext, SessionInfo, StateMachine, Timers, Work } from "./state-machine.ts";
import type { SystemCalls, WithSystemCalls } from "./system-calls.ts";

/** What `MachineCalls` needs from the replicated state. */
export interface CallParts extends ChangedParts {
  readonly machine: StateMachine;
  readonly service: ServiceState;
  readonly changes: ChangeCollector;
}

/**
 * Makes the context for each call of the state machine, and carries out what the call asks of it.
 *
 * In format 2 of the log, sends, jobs and timers take effect at `commit`, and a context works only during its own call.
 * Entries of format 1 keep the rules by which they were answered, because members of older releases apply them that way
 * and workers have seen those ids: changes take effect at once, and a context's `send` and `work` can be used during
 * any call.
 */
export class MachineCalls {
  readonly skipped: SkippedCalls = new SkippedCalls();
  readonly #service: ServiceState;
  readonly #parts: CallParts;
  readonly #staged: StagedChanges;
  readonly #system: SystemCalls;
  /** The id of the call that runs; 0 between calls. */
  #runningId = 0;
  /** The last call that has used its context in format 1, where that cannot be undone. */
  #unstagedId = 0;
  /** The session whose command is being applied. */
  #callingSession: SessionId | undefined;

  constructor(parts: CallParts) {
    this.#service = parts.service;
    this.#parts = parts;
    const staged = new StagedChanges(parts);
    this.#staged = staged;
    this.#system = {
      skipped: this.skipped,
      timerAt: (name) => staged.timerAt(name),
      keepTimer: (name, atUnixMs) => staged.keepTimer(name, atUnixMs),
      hasCapacityForJob: (byteLength, capability) => staged.hasCapacityForJob(byteLength, capability),
      jobBytesOf: (capability) => staged.jobBytesOf(capability),
      tablesCapacityBytes: () => parts.service.limits?.["tablesCapacityBytes"],
      reserveWorkId: () => staged.reserveWorkId(),
      resume: (job) => staged.resume(job),
      reschedule: (workId, delayMs) => staged.reschedule(workId, delayMs),
      logFormat: () => parts.service.format,
      job: (workId) => staged.job(workId),
      mayHaveRun: (workId) => parts.jobs.mayHaveRun(workId),
      seed: () => parts.entry.seed,
      aheadMode: () => parts.entry.aheadMode,
      unbuiltIndexes: () => parts.entry.unbuiltIndexes,
      nextId: () => parts.service.nextId(),
      returnIds: (count) => parts.service.skipIds(-count),
      stagedChanges: () => staged.changes,
      commitChanges: () => staged.commit(),
      report: (where, error) => {
        const { index, effects } = parts.entry;
        effects.push({ type: "stateMachineError", ...where, index, sessionId: undefined, error: readableError(error) });
      },
    };
  }

  /** Whether a session's outbox has a free slot that no staged send has reserved. */
  hasRoom(session: Session): boolean {
    return this.#staged.hasRoom(session);
  }

  beginCommand(session: SessionInfo, requestId: RequestId): CommandContext & WithLimits & WithSystemCalls {
    const id = this.#begin(session.sessionId);
    const { index, atUnixMs } = this.#parts.entry;
    // The fields are written out, because spreading the context of an event would take longer than a short command.
    return {
      id,
      index,
      version: this.#service.version,
      atUnixMs,
      send: this.#send(id),
      work: this.#jobsOf(id),
      timers: { set: this.#setTimer(id), cancel: this.#cancelTimer(id) },
      changed: this.#changed(id),
      discard: this.#discard(id),
      addToDigest: this.#addToDigest(id),
      limits: this.#parts.limits,
      system: this.#system,
      session,
      requestId,
    };
  }

  beginEvent(): ApplyContext & WithLimits & WithSystemCalls {
    const id = this.#begin(undefined);
    const { index, atUnixMs } = this.#parts.entry;
    return {
      id,
      index,
      version: this.#service.version,
      atUnixMs,
      send: this.#send(id),
      work: this.#jobsOf(id),
      timers: { set: this.#setTimer(id), cancel: this.#cancelTimer(id) },
      changed: this.#changed(id),
      discard: this.#discard(id),
      addToDigest: this.#addToDigest(id),
      limits: this.#parts.limits,
      system: this.#system,
    };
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
    this.#callingSession = commander;
    this.#parts.changes.hasCalls = true;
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

  #jobsOf(id: number): Work {
    return {
      add: (capability, payloadOf, options) => {
        if (options === undefined) {
          return this.#stages(id)
            ? this.#staged.add(capability, payloadOf)
            : this.#parts.jobs.add(capability, payloadOf);
        }
        this.#needFormat2(id, "work with options");
        return this.#staged.add(capability, payloadOf, planOf(options));
      },
      complete: (workId) => {
        const isStaged = this.#stages(id);
        const holder = this.#callingSession;
        if (holder === undefined) return false;
        return isStaged ? this.#staged.end(workId, holder) : this.#parts.jobs.complete(workId, holder);
      },
      cancel: (workId) => (this.#stages(id) ? this.#staged.end(workId) : this.#parts.jobs.cancel(workId)),
    };
  }

  #setTimer(id: number): Timers["set"] {
    return (name, atUnixMs) => {
      this.#needFormat2(id, "a timer");
      if (this.#parts.machine.timerFired === undefined) {
        throw ownError(new TypeError("a state machine that sets timers must have the method timerFired"));
      }
      this.#staged.setTimer(name, atUnixMs);
    };
  }

  #cancelTimer(id: number): Timers["cancel"] {
    return (name) => this.#isStaged(id) && this.#staged.cancelTimer(name);
  }

  #changed(id: number): ApplyContext["changed"] {
    return (topic, key) => {
      this.#checkRunning(id);
      this.#parts.changes.add(topic, key);
    };
  }

  #discard(id: number): ApplyContext["discard"] {
    return () => {
      this.#checkRunning(id);
      if (this.#unstagedId === id) throw formatError("discarding sends and work");
      this.#staged.drop();
    };
  }

  #addToDigest(id: number): ApplyContext["addToDigest"] {
    return (bytes) => {
      this.#checkRunning(id);
      if (!isBytes(bytes)) throw ownError(new TypeError(`addToDigest takes a Uint8Array, not ${typeof bytes}`));
      this.#parts.digest.added(bytes);
    };
  }

  /** Like `#isStaged`, for a change that format 1 makes at once. */
  #stages(id: number): boolean {
    const isStaged = this.#isStaged(id);
    if (!isStaged) this.#unstagedId = this.#runningId;
    return isStaged;
  }

  /** Whether changes wait for the end of the call. Throws if the context with this id is no longer valid. */
  #isStaged(id: number): boolean {
    const isStaged = hasStagedCalls(this.#service.format);
    if (isStaged ? id === this.#runningId : this.#runningId !== 0) return isStaged;
    throw deadContext();
  }

  #needFormat2(id: number, what: string): void {
    if (!this.#isStaged(id)) throw formatError(what);
  }

  #checkRunning(id: number): void {
    if (this.#runningId !== id) throw deadContext();
  }
}

function deadContext(): TypeError {
  return ownError(
    new TypeError(
      "a context works only during the call that received it; send requests and add jobs before you return",
    ),
  );
}

function formatError(what: string): Error {
  const advice = "run `hawser upgrade`, or call `upgrade()` on the leader";
  return new Error(`${what} needs format 2 of the log, and this store has format 1: ${advice}`);
}
