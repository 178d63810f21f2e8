import { randomUUID } from "node:crypto";
import type { WorkOutcome } from "../../../../generated/protocol/messages.ts";
import type { TakenJob } from "../../../client/gateway.ts";
import { attemptOver } from "../../../protocol/client/extension-calls.ts";
import { RecentMap } from "../../../protocol/collections/recent-map.ts";
import { isRequestError } from "../../../protocol/shared/errors.ts";
import { capabilityOf } from "../../../protocol/shared/job-names.ts";
import { hasEnded } from "../../../security/access/admission.ts";
import { Alarm } from "../../../shared/shell/alarm.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import type { FlowDefinition, ServiceDefinition } from "../../machine/definition.ts";
import { ServiceMessages } from "../../machine/messages/service-messages.ts";
import type { Allowances } from "../callers/allowances.ts";
import type { Caller } from "../callers/callers.ts";
import type { Report } from "../calls/batch-bodies.ts";
import { replyWithReservation, reservedJobOf } from "../calls/batch-replies.ts";
import type { ActiveVersion } from "../cluster/active-version.ts";
import type { ClusterLink } from "../cluster/cluster-link.ts";
import type { Incoming, Reply } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { Messages } from "../messages/messages.ts";
import { invalidToken, noLeader, Problem } from "../problem.ts";
import { type Format, jobVersionsOf } from "../requests/headers.ts";
import type { RequestLifetime } from "../requests/request-lifetime.ts";
import type { Attempt } from "../requests/routes.ts";
import {
  parametersOfReservation,
  type ReservationParameters,
  timeoutOfExtension,
  waitOfPoll,
} from "./job-parameters.ts";
import { JobPolls, type Transcode } from "./job-polls.ts";
import type { JobReceipts } from "./job-receipts.ts";
import type { JobTypes } from "./job-types.ts";
import { Reservations } from "./reservations.ts";

/** What the routes of workers need from the rest of the API. */
export interface WorkerRouteParts {
  readonly definition: ServiceDefinition;
  readonly link: ClusterLink;
  readonly version: ActiveVersion;
  readonly kinds: JobTypes;
  readonly receipts: JobReceipts;
  readonly allowances: Allowances;
}

/** A worker's request for jobs. */
export interface Polling {
  readonly incoming: Incoming;
  readonly caller: Caller;
  readonly messages: Messages;
}

/** The polls and reservations of one job type. */
interface JobTypeQueue {
  readonly polls: JobPolls;
  readonly reservations: Reservations;
}

/** Gives jobs to workers that poll, and takes their reports. */
export class WorkerRoutes {
  readonly #parts: WorkerRouteParts;
  readonly #queues = new Map<string, JobTypeQueue>();
  readonly #transcode: Transcode;
  /**
   * The attempts that went to workers which have named their versions, and so can read them. The leader knows only that some
   * polls have named versions.
   */
  readonly #named = new RecentMap<number, number>(limits.httpBegunJobsMax);
  readonly #alarm = new Alarm((asOf) => this.#expireReservations(asOf));
  /** The names of this API's reservations begin with this text, and no others do. */
  readonly #prefix = `${randomUUID()}.`;

  constructor(parts: WorkerRouteParts) {
    const frames = new ServiceMessages(parts.definition);
    // A worker answers in the version of its job, so the best one is the newest that is active.
    this.#transcode = (frame, versions) => {
      const activeVersion = parts.version.known ?? Number.POSITIVE_INFINITY;
      const older = versions.filter((version) => version <= activeVersion).reverse();
      for (const version of [...older, ...versions.filter((version) => version > activeVersion)]) {
        const reworded = frames.transcoded("work", frame, version);
        if (reworded !== undefined) return reworded;
      }
      return undefined;
    };
    this.#parts = parts;
  }

  async take(kind: string, polling: Polling, format: Format, lifetime: RequestLifetime): Promise<Reply> {
    const [job] = await this.#poll(
      kind,
      polling,
      { count: 1, waitMs: waitOfPoll(polling.incoming.target), format },
      lifetime,
    );
    if (job === undefined) return NO_CONTENT;
    const { workId, workKey, attempt, timeout } = job;
    const limit = timeout === undefined ? {} : { "work-timeout-ms": `${timeout}` };
    const receipt = this.#parts.receipts.of(job);
    return polling.messages.job(job.payload, format, {
      "work-id": `${workId}`,
      ...(workKey !== undefined && { "work-key": workKey }),
      ...partKeysHeader(job),
      "work-attempt": `${attempt}`,
      ...(receipt !== undefined && { "work-receipt": receipt }),
      ...limit,
    });
  }

  /** Each requested job counts as one waiting request, and so does each reserved job. */
  async reserve(kind: string, polling: Polling, lifetime: RequestLifetime): Promise<Reply> {
    const { account } = polling.caller;
    const { allowances } = this.#parts;
    const { count, waitMs, format } = parametersOfReservation(polling.incoming.target);
    const { polls, reservations } = this.#queueOf(kind);
    let reservedCount = 0;
    allowances.requests.take(account, count);
    try {
      const polled = await this.#poll(kind, polling, { count, waitMs, format }, lifetime);
      // The cluster may have taken a job back and sent it again while the poll was filled.
      const jobs = [...new Map(polled.map((job) => [job.workId, job])).values()];
      if (jobs.length === 0) return NO_CONTENT;
      if (lifetime.isOver) {
        void polls.handBack(jobs);
        return NO_CONTENT;
      }
      // Only the worker that gets the name can start the jobs.
      const name = this.#prefix + randomUUID();
      const readable = this.#readable(jobs, format, polling.messages);
      reservations.add(name, account, [...readable.keys()], performance.now());
      this.#alarm.set(reservations.nextDeadline);
      reservedCount = readable.size;
      return replyWithReservation(
        name,
        Array.from(readable, ([job, reply]) => reservedJobOf(job, this.#parts.receipts.of(job), reply)),
      );
    } finally {
      allowances.requests.giveBack(account, count - reservedCount);
    }
  }

  /**
   * A job that this member cannot decode is left out, so it costs its attempt and blocks no other job. Throws if none
   * is left.
   */
  #readable(jobs: readonly TakenJob[], format: Format, messages: Messages): ReadonlyMap<TakenJob, Reply> {
    const readable = new Map<TakenJob, Reply>();
    let failure: unknown;
    for (const job of jobs) {
      try {
        readable.set(job, messages.job(job.payload, format));
      } catch (error) {
        failure = error;
      }
    }
    if (readable.size === 0) throw failure;
    return readable;
  }

  /** Returns the function that starts a job of this reservation. Throws a `Problem` if only another member can. */
  beginningIn(kind: string, reservation: string): (workId: number) => Reply {
    if (!reservation.startsWith(this.#prefix)) {
      const detail = "another member has made the reservation, or this one before it has restarted";
      // A load balancer may choose a member only once for each connection.
      throw new Problem(421, "ERR_OTHER_MEMBER", detail, { headers: { connection: "close" } });
    }
    const { reservations } = this.#queueOf(kind);
    return (workId) => {
      const leftMs = reservations.begin(reservation, workId, performance.now());
      if (leftMs !== undefined) return { status: 200, headers: { "work-timeout-ms": `${leftMs}` } };
      const detail = `job ${workId} was not started in time, its attempt is over, or it is not in this reservation; do not start it`;
      throw new Problem(409, "ERR_ATTEMPT_OVER", detail);
    };
  }

  async report(
    flow: FlowDefinition,
    attempt: Attempt,
    report: Report,
    caller: Caller,
    messages: Messages,
  ): Promise<Reply> {
    const { kinds, receipts, version, allowances } = this.#parts;
    await receipts.check(attempt.workId, report.receipt);
    await kinds.check(attempt.workId, capabilityOf(flow));
    if ("problem" in report) {
      const cause = this.#named.get(attempt.workId) === attempt.attempt ? "Handler" : undefined;
      const { problem, isResultInvalid } = report;
      return this.#finish(flow, attempt, { type: "Failed", problem, cause, isResultInvalid }, caller);
    }
    try {
      return await version.run(
        caller,
        async (current, activeVersion) => {
          const result = messages.read(
            report.result,
            "workResult",
            [...flow.answers, ...flow.refusals],
            activeVersion,
          ).frame;
          allowances.beginCall(result, current);
          try {
            return await this.#finish(flow, attempt, { type: "Done", result }, current);
          } finally {
            allowances.endCall(result, current);
          }
        },
        true,
      );
    } catch (error) {
      // The leader has refused the result. Workers treat 409 as the end of their attempt.
      if (isRequestError(error) && error.code === "ERR_INVALID_REQUEST")
        throw new Problem(400, "ERR_BAD_REQUEST", error.message);
      throw error;
    }
  }

  async extend(
    flow: FlowDefinition,
    attempt: Attempt,
    { target }: Incoming,
    { caller, signal }: Caller,
  ): Promise<Reply> {
    const { kinds, link } = this.#parts;
    await kinds.check(attempt.workId, capabilityOf(flow));
    const timeoutMs = timeoutOfExtension(target);
    const gateway = await link.gateway();
    const leftMs = await gateway.extendJob(attempt, timeoutMs, { caller, timeoutMs: link.timeoutMs, signal });
    return { status: 204, headers: { "work-timeout-ms": `${leftMs}` } };
  }

  arrived(job: TakenJob): void {
    this.#queues.get(job.capability)?.polls.arrived(job);
  }

  /**
   * Hands back the jobs that no worker has started. Once the session has ended, a leader that is stopping too could not
   * take them back.
   */
  async stop(): Promise<void> {
    this.#alarm.clear();
    const gateway = this.#parts.link.connected;
    if (gateway === undefined) return;
    const stopping = [...this.#queues.values()].map(({ polls, reservations }) => {
      reservations.stop();
      return polls.stop(gateway);
    });
    await withTimeout(Promise.allSettled(stopping), limits.httpStopTimeoutMs);
  }

  reconnected(): void {
    for (const { polls } of this.#queues.values()) polls.reconnected();
  }

  async #poll(
    kind: string,
    { incoming: { headers }, caller: { user }, messages }: Polling,
    { count, waitMs, format }: ReservationParameters,
    lifetime: RequestLifetime,
  ): Promise<readonly TakenJob[]> {
    const named = jobVersionsOf(headers);
    const versions = this.#versionsOf(format === "json" && messages.version !== undefined ? [messages.version] : named);
    try {
      const { polls } = this.#queueOf(kind);
      const jobs = await polls.take({ versions, count, waitMs }, lifetime);
      for (const { workId, attempt } of jobs) {
        if (versions === undefined) this.#named.delete(workId);
        else this.#named.set(workId, attempt);
      }
      // In a busy process a job can arrive before the timer for the token's expiry has run.
      if (jobs.length === 0 || !hasEnded(user)) return jobs;
      void polls.handBack(jobs);
      throw invalidToken();
    } catch (error) {
      // A poll that got no job had no effect, whatever happened to its request for jobs.
      throw (error as { readonly outcome?: unknown }).outcome === "unknown" ? noLeader() : error;
    }
  }

  async #finish(
    flow: FlowDefinition,
    attempt: Attempt,
    outcome: WorkOutcome,
    { caller, signal }: Caller,
  ): Promise<Reply> {
    const { link } = this.#parts;
    const gateway = link.connected ?? (await link.gateway());
    if (!(await gateway.finishWork(attempt, outcome, { caller, timeoutMs: link.timeoutMs, signal })))
      throw attemptOver();
    this.#queues.get(capabilityOf(flow))?.reservations.reported(attempt);
    return NO_CONTENT;
  }

  #expireReservations(now: number): void {
    for (const { reservations } of this.#queues.values()) {
      reservations.expire(now);
      this.#alarm.set(reservations.nextDeadline);
    }
  }

  #queueOf(kind: string): JobTypeQueue {
    const known = this.#queues.get(kind);
    if (known !== undefined) return known;
    const { link, allowances } = this.#parts;
    const polls = new JobPolls(kind, link, this.#transcode);
    const reservations = new Reservations({
      handBack: (jobs) => void polls.handBack(jobs),
      released: (account, count) => allowances.requests.giveBack(account, count),
    });
    this.#queues.set(kind, { polls, reservations });
    return { polls, reservations };
  }

  /** The versions of this member's schema that a worker has named, oldest first. With version 1 alone there is no choice. */
  #versionsOf(named: readonly number[] | undefined): readonly number[] | undefined {
    const { versions } = this.#parts.definition;
    if (named === undefined || versions.at(-1) === 1) return undefined;
    return versions.filter((version) => named.includes(version));
  }
}

const NO_CONTENT: Reply = { status: 204, headers: {} };

/** Throws a `Problem` if custom keys do not fit. Default keys are then left out, because a released worker needs none. */
function partKeysHeader({ workId, partKeys, hasOwnPartKeys }: TakenJob): Readonly<Record<string, string>> {
  if (partKeys === undefined) return {};
  const text = JSON.stringify(partKeys);
  if (text.length <= (hasOwnPartKeys ? PART_KEYS_LENGTH_MAX : DEFAULT_KEYS_LENGTH_MAX))
    return { "work-part-keys": text };
  if (!hasOwnPartKeys) return {};
  const detail = `the keys of the parts of job ${workId} do not fit into a header: take such jobs by reserve, or lower combineMax`;
  throw new Problem(400, "ERR_BAD_REQUEST", detail);
}

/** Node's client accepts 16 KiB for all headers. */
const PART_KEYS_LENGTH_MAX = 12_000;
/** The proxy of a released worker may accept only 4 KiB for all headers, as nginx does. */
const DEFAULT_KEYS_LENGTH_MAX = 3_000;
