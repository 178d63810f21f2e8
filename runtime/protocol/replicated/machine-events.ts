import type { ServiceRecord, SkippedInput } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { copyOut } from "../shared/own-bytes.ts";
import { readableError, refusalOf } from "../shared/refusal.ts";
import { refusePromise } from "./application-bytes.ts";
import type { CurrentEntry } from "./current-entry.ts";
import type { Job } from "./jobs/job.ts";
import type { MachineCalls } from "./machine-calls.ts";
import { isHook } from "./machine-versions.ts";
import { hasSystemTables } from "./migrator.ts";
import type {
  ApplyContext,
  SessionEndReason,
  SessionInfo,
  StateMachine,
  WorkContext,
  WorkDoneContext,
} from "./state-machine.ts";
import { entryRefusedError, isProgrammingError } from "./state-machine-event.ts";
import { type ErrorPlace, systemCallsOf } from "./system-calls.ts";

/**
 * Calls the state machine's event hooks, which is everything except commands. An error that a hook throws is reported and
 * does not stop the log. Only a worker's result can be refused; in other events, what the state machine has sent before the
 * error still takes effect.
 */
export class MachineEvents {
  readonly #machine: StateMachine;
  readonly #calls: MachineCalls;
  readonly #entry: CurrentEntry;

  constructor(machine: StateMachine, calls: MachineCalls, entry: CurrentEntry) {
    this.#machine = machine;
    this.#calls = calls;
    this.#entry = entry;
  }

  sessionCreated(session: SessionInfo): void {
    this.#notify({ call: "sessionCreated" }, session.sessionId, (context) =>
      this.#machine.sessionCreated?.(session, context),
    );
  }

  sessionEnded(session: SessionInfo, reason: SessionEndReason): void {
    this.#notify({ call: "sessionEnded" }, session.sessionId, (context) =>
      this.#machine.sessionEnded?.(session, reason, context),
    );
  }

  versionChanged(from: number, { mode, isInBatches, build }: ServiceRecord & { readonly type: "Version" }): void {
    this.#notify({ event: "versionChanged" }, undefined, (context) =>
      this.#machine.versionChanged?.(
        from,
        Object.assign(
          context,
          mode && { migrationMode: mode },
          isInBatches && { isInBatches },
          build && { isBuilt: true },
        ),
      ),
    );
  }

  timerFired(name: string, dueAtUnixMs: number): void {
    this.#notify({ event: "timerFired", timer: name }, undefined, (context) =>
      this.#machine.timerFired?.(name, Object.assign(context, { dueAtUnixMs })),
    );
  }

  /** Returns the reason if the state machine refuses the result. */
  workDone(job: Job, result: Uint8Array, session: SessionInfo): string | undefined {
    const context = withJob(this.#calls.beginEvent(), job) as Writable<WorkDoneContext>;
    context.session = session;
    try {
      if (this.#isHidden(context) && isHook(this.#machine.workDone)) throw entryRefusedError(context.index);
      refusePromise(this.#machine.workDone?.(copyOut(job.payload), result, context), "workDone");
    } catch (thrown) {
      this.#calls.drop();
      const error = readableError(thrown);
      if (!isProgrammingError(error)) return refusalOf(error);
      this.#report({ event: "workDone", workId: job.workId, capability: job.capability }, session.sessionId, error);
      // Leave out the error's text, because `workFailed` may store the reason, and such texts differ between versions of
      // Node.
      return `workDone has failed with a ${(error as Error).constructor.name}, which the server has reported`;
    } finally {
      this.#storeSkipped({ workId: job.workId, job: job.payload, result });
    }
    this.#calls.commit();
    return undefined;
  }

  workFailed(job: Job, problem: string, isFinal: boolean): void {
    this.#notify(
      { event: "workFailed", workId: job.workId, capability: job.capability },
      undefined,
      (context) =>
        this.#machine.workFailed?.(copyOut(job.payload), problem, Object.assign(withJob(context, job), { isFinal })),
      job.payload,
    );
  }

  #notify(
    where: ErrorPlace,
    sessionId: SessionId | undefined,
    notify: (context: ApplyContext) => unknown,
    job?: Uint8Array,
  ): void {
    try {
      const context = this.#calls.beginEvent();
      if (!this.#isHidden(context)) refusePromise(notify(context), where.call ?? where.event ?? "");
    } catch (error) {
      this.#report(where, sessionId, readableError(error));
    }
    this.#storeSkipped({ timer: where.timer, workId: where.workId, job, sessionId });
    this.#calls.commit();
  }

  #isHidden(context: ApplyContext): boolean {
    if (!this.#calls.skipped.isEntryRefused) return false;
    return !hasSystemTables(this.#machine, context.version, systemCallsOf(context).logFormat());
  }

  #storeSkipped(input: SkippedInput): void {
    const { skipped } = this.#calls;
    if (skipped.planned !== undefined) skipped.store(input, this.#entry.atUnixMs);
  }

  #report(where: ErrorPlace, sessionId: SessionId | undefined, error: unknown): void {
    const { index, effects } = this.#entry;
    effects.push({ type: "stateMachineError", ...where, index, sessionId, error });
  }
}

type Writable<Fields> = { -readonly [Name in keyof Fields]: Fields[Name] };

/** Extends the context field by field, because spreading it or `Object.assign` takes ten times as long. */
function withJob(context: ApplyContext, { workId, capability, begun, policy }: Job): WorkContext {
  const extended = context as Writable<WorkContext & Pick<Job, "policy">>;
  extended.workId = workId;
  extended.capability = capability;
  extended.attempt = begun;
  extended.policy = policy;
  return extended;
}
