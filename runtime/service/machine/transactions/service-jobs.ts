import type { JobKeys, JobPort, JobScheduling } from "../../../protocol/replicated/jobs/job-port.ts";
import type { ApplyContext, WorkId } from "../../../protocol/replicated/state-machine.ts";
import type { AnyJobHandler } from "../service-code.ts";
import type { Transactions } from "./transactions.ts";

/** Gives the leader and the replicated state what they need to know about a service's jobs. */
export class ServiceJobs implements JobPort {
  readonly names: JobPort["names"];
  readonly unhandled: JobPort["unhandled"];
  /** A restore replaces `calls`. */
  readonly #current: { readonly calls: Transactions };

  constructor(present: { readonly calls: Transactions }) {
    this.#current = present;
    this.names = present.calls.code.jobNames;
    this.unhandled = present.calls.code.definition.unhandledJobs;
  }

  get hasCustomKeys(): boolean {
    for (const { key } of this.#current.calls.system.tables.jobDetails.all()) if (key !== undefined) return true;
    return false;
  }

  schedulingOf(capability: string): JobScheduling {
    const { handlers, functions, messages, jobNames } = this.#current.calls.code;
    const type = jobNames.current(capability);
    const handler = Object.hasOwn(handlers.work ?? {}, type) ? handlers.work?.[type] : undefined;
    const priority = handler?.priority;
    const priorityOf = (payload: Uint8Array) => {
      // Decoders return views, and the function must not change the stored job.
      const job = messages.codec("work").decode(payload.slice()).message;
      return this.#current.calls.runner.call(functions.priority.get(type), undefined, [job]) as number;
    };
    return {
      priority: typeof priority === "function" ? priorityOf : priority,
      concurrency: handler?.concurrency,
      attemptsPerSecond: handler?.attemptsPerSecond,
    };
  }

  keysOf(workId: WorkId): JobKeys | undefined {
    return this.#current.calls.system.jobs.keysOf(workId);
  }

  leaveFormat3(context: ApplyContext): void {
    const { calls } = this.#current;
    if (calls.system.tables.format === 3) calls.run(context, () => calls.system.jobs.leaveFormat3());
  }
}

/** Throws `RangeError` for a wrong option of scheduling. */
export function checkJobOptions(handler: AnyJobHandler): void {
  const { priority = 0, concurrency = 1, attemptsPerSecond: perSecond = 1, splitOnFailure: splits = false } = handler;
  if (typeof priority !== "function" && !Number.isFinite(priority))
    throw new RangeError("priority must be a finite number or a function");
  if (!Number.isSafeInteger(concurrency) || concurrency < 1)
    throw new RangeError("concurrency must be a whole number from 1");
  if (!Number.isFinite(perSecond) || perSecond <= 0)
    throw new RangeError("attemptsPerSecond must be a finite number above 0");
  if (typeof splits !== "boolean") throw new RangeError("splitOnFailure must be true or false");
  if (splits && handler.combine === undefined) throw new RangeError("splitOnFailure needs combine");
}
