import type { JobKeys, JobPort, JobScheduling } from "../../protocol/replicated/jobs/job-port.ts";
import type { ApplyContext, WorkId } from "../../protocol/replicated/state-machine.ts";
import { type AnyJobHandler, OPTIONS_OF_FORMAT_3, ownOption } from "../service-code.ts";
import type { Transactions } from "./transactions.ts";

/** Gives format 3 of the log the information that it needs about a service's jobs. */
export class ServiceJobs implements JobPort {
  readonly optionOfFormat3: string | undefined;
  readonly names: JobPort["names"];
  readonly unhandled: JobPort["unhandled"];
  /** A restore replaces `calls`. */
  readonly #current: { readonly calls: Transactions };

  constructor(present: { readonly calls: Transactions }) {
    this.#current = present;
    this.names = present.calls.code.jobNames;
    this.unhandled = present.calls.code.definition.unhandledJobs;
    this.optionOfFormat3 = Object.entries(present.calls.code.handlers.work ?? {}).flatMap(([capability, handler]) =>
      OPTIONS_OF_FORMAT_3.filter((name) => (ownOption(handler, name) ?? false) !== false).map(
        (name) => `work.${capability}.${name}`,
      ),
    )[0];
  }

  get hasCustomKeys(): boolean {
    for (const { key } of this.#current.calls.system.tables.jobDetails.all()) if (key !== undefined) return true;
    return false;
  }

  jobsWithPartKeys(): readonly WorkId[] {
    const tables = this.#current.calls.system.tables;
    const combined = Array.from(tables.jobParts.all(), ({ line }) => tables.heads.get(line)?.workId ?? []).flat();
    const split = Array.from(tables.jobDetails.all(), ({ workId, isSplit }) => (isSplit ? workId : [])).flat();
    return [...combined, ...split];
  }

  combinableJobs(): readonly WorkId[] {
    const { system, code } = this.#current.calls;
    return Array.from(system.tables.queued.all(), ({ workId, piece }) => {
      const type = code.messages.tryDecode("work", piece)?.message.type ?? "";
      return code.handlers.work?.[type]?.combine === undefined ? [] : workId;
    }).flat();
  }

  *startedJobs(isUncertain: (workId: WorkId) => boolean): Generator<WorkId> {
    const tables = this.#current.calls.system.tables;
    for (const { workId } of tables.failedJobs.all()) yield workId;
    for (const { event } of tables.waiting.all()) if (event.type === "Job") yield event.workId;
    for (const { workId, isSplit } of tables.jobDetails.all()) if (isSplit) yield workId;
    for (const table of [tables.queued, tables.jobParts])
      for (const { workId } of table.all()) if (isUncertain(workId)) yield workId;
  }

  schedulingOf(capability: string): JobScheduling {
    const { handlers, functions, messages, jobNames } = this.#current.calls.code;
    const type = jobNames.current(capability);
    const handler = Object.hasOwn(handlers.work ?? {}, type) ? handlers.work?.[type] : undefined;
    const priority = ownOption(handler, "priority");
    const priorityOf = (payload: Uint8Array) => {
      // Decoders return views, and the function must not change the stored job.
      const job = messages.codec("work").decode(payload.slice()).message;
      return this.#current.calls.runner.call(functions.priority.get(type), undefined, [job]) as number;
    };
    return {
      priority: typeof priority === "function" ? priorityOf : priority,
      concurrency: ownOption(handler, "concurrency"),
      attemptsPerSecond: ownOption(handler, "attemptsPerSecond"),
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

/** Throws `RangeError` for a wrong option of format 3. */
export function checkJobOptions(handler: AnyJobHandler): void {
  const [priority = 0, concurrency = 1, perSecond = 1, splits = false] = OPTIONS_OF_FORMAT_3.map((name): unknown =>
    ownOption(handler, name),
  );
  if (typeof priority !== "function" && !Number.isFinite(priority))
    throw new RangeError("priority must be a finite number or a function");
  if (!Number.isSafeInteger(concurrency) || (concurrency as number) < 1)
    throw new RangeError("concurrency must be a whole number from 1");
  if (!Number.isFinite(perSecond) || (perSecond as number) <= 0)
    throw new RangeError("attemptsPerSecond must be a finite number above 0");
  if (typeof splits !== "boolean") throw new RangeError("splitOnFailure must be true or false");
  if (splits && handler.combine === undefined) throw new RangeError("splitOnFailure needs combine");
}
