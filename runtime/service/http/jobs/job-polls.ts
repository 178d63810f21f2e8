import type { Gateway, TakenJob } from "../../../client/gateway.ts";
import type { CallOptions } from "../../../client/options.ts";
import { readsIn, readsNotice } from "../../../protocol/shared/poll-notices.ts";
import { inNextTurn } from "../../../shared/shell/next-turn.ts";
import type { ClusterLink } from "../cluster/cluster-link.ts";
import { limits } from "../limits.ts";
import type { RequestLifetime } from "../requests/request-lifetime.ts";

/** Writes a job in the best of these versions of the schema; `undefined` if none can represent it without loss. */
export type Transcode = (frame: Uint8Array, versions: readonly number[]) => Uint8Array | undefined;

/** What a worker asks for. */
export interface PollRequest {
  /** The versions of the schema that the worker has named. */
  readonly versions: readonly number[] | undefined;
  /** The greatest number of jobs that the worker takes. */
  readonly count: number;
  readonly waitMs: number;
}

interface Poll extends Pick<PollRequest, "versions"> {
  /** Starts the poll's timeout. Until the cluster knows of the poll, the answer "no jobs" could be wrong. */
  known(): void;
  give(job: TakenJob): void;
  fail(error: unknown): void;
}

/**
 * The workers that wait for one job type. The cluster is asked for as many jobs as their polls want. Each change of
 * that number is an entry of the log, so a worker that polls again at once changes nothing, and an idle service writes
 * nothing.
 */
export class JobPolls {
  readonly #capability: string;
  readonly #link: ClusterLink;
  readonly #transcode: Transcode;
  /** Oldest first. */
  readonly #polls = new Set<Poll>();
  /** The polls that have named the versions which their workers read. */
  readonly #named = new Set<Poll>();
  /** How many more jobs the polls want. */
  #wanted = 0;
  /** How many more jobs the cluster will send; `undefined` if that is not known. */
  #asked: number | undefined = 0;
  /** What the leader knows about the versions that the polls read; `undefined` if that is not known. */
  #declared: string | undefined;
  /**
   * Whether a poll for several jobs has returned with fewer. The cluster still sends the others, and its worker polls
   * again soon.
   */
  #expectsPoll = false;
  /** The jobs that wait for that poll, with the instants of their arrival. */
  readonly #spare = new Map<TakenJob, number>();
  #spareTimer: NodeJS.Timeout | undefined;
  #isAsking = false;
  #withdrawal: NodeJS.Timeout | undefined;

  constructor(capability: string, link: ClusterLink, reword: Transcode) {
    this.#capability = capability;
    this.#link = link;
    this.#transcode = reword;
    this.#declared = this.#usualNotice;
  }

  /**
   * Resolves with the first jobs that arrive together, and with none after `waitMs` without a job or when `lifetime`
   * ends. Rejects if the cluster cannot be asked.
   */
  take({ versions, count, waitMs }: PollRequest, lifetime: RequestLifetime): Promise<readonly TakenJob[]> {
    return new Promise((resolve, reject) => {
      const jobs: TakenJob[] = [];
      if (lifetime.isOver) return resolve(jobs);
      let byteLength = 0;
      let extraCount = 0;
      let timer: NodeJS.Timeout | undefined;
      const leave = (): void => {
        if (!this.#polls.delete(poll)) return;
        clearTimeout(timer);
        this.#named.delete(poll);
        this.#wanted -= count - jobs.length;
        this.#expectsPoll ||= jobs.length > 0 && jobs.length < count;
        this.#withdrawal ??= setTimeout(() => this.#withdraw(), WITHDRAW_AFTER_MS).unref();
      };
      const end = (): void => {
        leave();
        resolve(jobs);
      };
      const endUnlessJobComes = (): void => {
        if (this.#link.connected?.awaitsJobs(this.#capability) && extraCount++ < EXTRA_WAITS_MAX)
          timer = setTimeout(endUnlessJobComes, ARRIVAL_MS);
        else end();
      };
      const poll: Poll = {
        versions,
        known: () => {
          if (this.#polls.has(poll)) timer ??= setTimeout(endUnlessJobComes, Math.max(waitMs, ARRIVAL_MS));
        },
        give: (job) => {
          this.#wanted -= 1;
          byteLength += job.payload.length;
          if (jobs.push(job) === count || byteLength >= limits.httpCallerMessagesBytesMax) end();
          else if (jobs.length === 1) inNextTurn(end);
        },
        fail(error) {
          if (jobs.length === 0) reject(error);
          end();
        },
      };
      lifetime.whenOver(end);
      this.#polls.add(poll);
      if (versions !== undefined) this.#named.add(poll);
      this.#wanted += count;
      this.#giveSpare();
      if (jobs.length > 0) return;
      if (this.#isAsking || this.#wanted > (this.#asked ?? 0) || this.#isNews(poll)) void this.#ask();
      else poll.known();
    });
  }

  /** Gives a job to the oldest poll that reads it, or hands it back. */
  arrived(job: TakenJob): void {
    // An attempt that is already over has still used up one of the requested jobs.
    if (job.timeout === 0) {
      this.askAgain();
      return;
    }
    const isWanted = this.#give(job) || this.#keepSpare(job);
    this.#asked = !isWanted || !this.#asked ? undefined : this.#asked - 1;
    if (!isWanted) void this.handBack([job]);
  }

  /** Returns jobs that no worker has started to the cluster. This does not count as an attempt. Never rejects. */
  async handBack(jobs: readonly TakenJob[]): Promise<void> {
    this.#asked = undefined;
    try {
      const gateway = await this.#link.gateway();
      // Requests of a session keep their order, so the jobs come straight back only if polls want them.
      await Promise.all([this.#tell(gateway), ...jobs.map((job) => gateway.finishWork(job, { type: "Returned" }))]);
    } catch {
      // The jobs are delivered again after their timeouts.
    }
  }

  /** Asks again, because the cluster may have forgotten the number, or have sent jobs that were lost. */
  askAgain(): void {
    this.#asked = undefined;
    void this.#ask();
  }

  /** Asks again, after a handshake at which the leader has forgotten the versions of the polls. */
  reconnected(): void {
    if (this.#declared !== this.#usualNotice) this.#declared = undefined;
    this.askAgain();
  }

  /**
   * Call this after the last poll has ended. Resolves when the cluster sends no more jobs, and has taken back those
   * that no poll took.
   */
  async stop(gateway: Gateway): Promise<void> {
    this.#handBackSpare();
    // The jobs that were on their way arrive before the first answer, are confirmed before the second, and handed back before the third.
    await this.#tell(gateway);
    await this.#tell(gateway);
    await this.#tell(gateway);
  }

  /**
   * Gives the job to a poll, and returns whether one took it. A poll that has named its versions comes first, because other
   * polls may be unable to decode the job.
   */
  #give(job: TakenJob): boolean {
    let frames: Map<string, Uint8Array | undefined> | undefined;
    for (const poll of this.#named) {
      const versions = poll.versions ?? [];
      frames ??= new Map();
      if (!frames.has(`${versions}`)) frames.set(`${versions}`, this.#transcode(job.payload, versions));
      const payload = frames.get(`${versions}`);
      if (payload === undefined) continue;
      poll.give({ ...job, payload });
      return true;
    }
    for (const poll of this.#polls) {
      if (poll.versions !== undefined) continue;
      poll.give(job);
      return true;
    }
    return false;
  }

  /** To hand a job back and to get it again would take two entries of the log. */
  #keepSpare(job: TakenJob): boolean {
    if (!this.#expectsPoll || this.#polls.size > 0 || (job.timeout ?? 0) < SPARE_TIMEOUT_MIN_MS) return false;
    this.#spare.set(job, performance.now());
    this.#spareTimer ??= setTimeout(() => this.#handBackSpare(), SPARE_KEPT_MS).unref();
    return true;
  }

  #giveSpare(): void {
    for (const [job, arrivedAt] of this.#spare) {
      const timeout = Math.floor((job.timeout ?? 0) - (performance.now() - arrivedAt));
      if (timeout <= 0 || !this.#give({ ...job, timeout })) return;
      this.#spare.delete(job);
    }
    clearTimeout(this.#spareTimer);
    this.#spareTimer = undefined;
  }

  #handBackSpare(): void {
    clearTimeout(this.#spareTimer);
    this.#spareTimer = undefined;
    this.#expectsPoll = false;
    if (this.#spare.size > 0) void this.handBack([...this.#spare.keys()]);
    this.#spare.clear();
  }

  /** What a leader assumes about polls. */
  get #usualNotice(): string {
    return readsNotice(this.#capability, { named: [], hasUnnamed: true });
  }

  get #notice(): string {
    const named = [...new Set([...this.#named].flatMap(({ versions = [] }) => versions))].sort((a, b) => a - b);
    return readsNotice(this.#capability, { named, hasUnnamed: this.#named.size < this.#polls.size });
  }

  /** Whether this poll reads versions that the leader has not been told about. */
  #isNews({ versions }: Poll): boolean {
    const known = this.#declared === undefined ? undefined : readsIn(this.#declared);
    if (known === undefined) return true;
    return versions === undefined ? !known.hasUnnamed : versions.some((version) => !known.named.includes(version));
  }

  /** Tells the leader how many jobs the polls want, and in which versions. */
  async #tell(gateway: Gateway, options: CallOptions = {}): Promise<void> {
    const notice = this.#polls.size === 0 ? this.#declared : this.#notice;
    const isNews = notice !== undefined && notice !== this.#declared;
    this.#declared = notice;
    try {
      await Promise.all([
        isNews && gateway.takeWork(notice, 0, options),
        gateway.takeWork(this.#capability, this.#wanted, options),
      ]);
    } catch (error) {
      this.#declared = undefined;
      throw error;
    }
  }

  #withdraw(): void {
    this.#withdrawal = undefined;
    this.#expectsPoll = false;
    void this.#ask();
  }

  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    let polls = [...this.#polls];
    try {
      const gateway = await this.#link.gateway();
      const isKnown = () => this.#asked === this.#wanted && !polls.some((poll) => this.#isNews(poll));
      for (polls = [...this.#polls]; !isKnown(); polls = [...this.#polls]) {
        this.#asked = this.#wanted;
        await this.#tell(gateway, { timeoutMs: this.#link.timeoutMs });
        for (const poll of polls) poll.known();
      }
      for (const poll of polls) poll.known();
    } catch (error) {
      this.#asked = undefined;
      for (const poll of [...this.#polls]) poll.fail(error);
    } finally {
      this.#isAsking = false;
    }
  }
}

/** A worker that has got no job, or a quick one, polls again within this time. */
const WITHDRAW_AFTER_MS = 1_000;
/** How long a job waits here for the next poll of a worker. Jobs with less time left than the next constant do not wait. */
const SPARE_KEPT_MS = 50;
const SPARE_TIMEOUT_MIN_MS = 1_000;
/** A job that waits follows the cluster's answer within this time. */
const ARRIVAL_MS = 20;
/** How often a poll waits that long again for a job whose confirmation is on its way. */
const EXTRA_WAITS_MAX = 50;
