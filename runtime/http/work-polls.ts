import type { Gateway, TakenJob } from "../client/gateway.ts";
import type { CallOptions } from "../client/options.ts";
import { readsIn, readsNotice } from "../protocol/shared/work-notices.ts";
import type { ClusterLink } from "./cluster-link.ts";
import type { Lasting } from "./lasting.ts";

/** Writes a job in the best of these versions of the schema; `undefined` if none says it without loss. */
export type Reword = (frame: Uint8Array, versions: readonly number[]) => Uint8Array | undefined;

interface Poll {
  /** The versions of the schema that the worker has named. */
  readonly versions: readonly number[] | undefined;
  /** Starts the poll's own time. Until the cluster knows of a poll, "no work" would not be true. */
  known(): void;
  end(job: TakenJob | undefined): void;
  fail(error: unknown): void;
}

/**
 * The workers that wait for one kind of work. The cluster is asked for as many jobs as there are polls. Each change of that
 * number is an entry of the log, so a worker that polls again at once changes nothing, and an idle service writes nothing.
 */
export class WorkPolls {
  readonly #capability: string;
  readonly #link: ClusterLink;
  readonly #reword: Reword;
  /** Oldest first. */
  readonly #polls = new Set<Poll>();
  /** The polls that have named the versions which their workers read. */
  readonly #named = new Set<Poll>();
  /** How many more jobs the cluster will send; `undefined` if that is not known. */
  #asked: number | undefined = 0;
  /** What the leader knows about the versions that the polls read; `undefined` if that is not known. */
  #declared: string | undefined;
  /** The jobs that are kept from a leader of an earlier release for a while. */
  readonly #kept = new Set<TakenJob>();
  #isAsking = false;
  #withdrawal: NodeJS.Timeout | undefined;

  constructor(capability: string, link: ClusterLink, reword: Reword) {
    this.#capability = capability;
    this.#link = link;
    this.#reword = reword;
    this.#declared = this.#usualNotice;
  }

  /** Resolves with `undefined` after `waitMs` without work, and when `lasting` ends. Rejects if the cluster cannot be asked. */
  take(versions: Poll["versions"], waitMs: number, lasting: Lasting): Promise<TakenJob | undefined> {
    return new Promise((resolve, reject) => {
      if (lasting.isOver) return resolve(undefined);
      let timer: NodeJS.Timeout | undefined;
      const giveUp = () => poll.end(undefined);
      const leave = (): void => {
        clearTimeout(timer);
        if (!this.#polls.delete(poll)) return;
        this.#named.delete(poll);
        this.#withdrawal ??= setTimeout(() => this.#withdraw(), WITHDRAW_AFTER_MS).unref();
      };
      const poll: Poll = {
        versions,
        known: () => {
          if (this.#polls.has(poll)) timer ??= setTimeout(giveUp, Math.max(waitMs, ARRIVAL_MS));
        },
        end(job) {
          leave();
          resolve(job);
        },
        fail(error) {
          leave();
          reject(error);
        },
      };
      lasting.whenOver(giveUp);
      this.#polls.add(poll);
      if (versions !== undefined) this.#named.add(poll);
      if (this.#isAsking || this.#polls.size > (this.#asked ?? 0) || this.#isNews(poll)) void this.#ask();
      else poll.known();
    });
  }

  /** Gives a job to the oldest poll that reads it, or hands it back, which does not count as an attempt. */
  arrived(job: TakenJob): void {
    // An attempt that is over has used up a part of the number all the same.
    if (job.timeout === 0) {
      this.askAgain();
      return;
    }
    const isGiven = this.#give(job);
    this.#asked = !isGiven || !this.#asked ? undefined : this.#asked - 1;
    if (isGiven) return;
    if (job.hasNotices || this.#polls.size === 0) {
      void this.#handBack(job);
      return;
    }
    // A leader of an earlier release would send the job straight back. Meanwhile it sends those behind it.
    this.#kept.add(job);
    setTimeout(
      () => this.#kept.delete(job) && this.#handBack(job),
      Math.min(UNREAD_KEPT_MS, (job.timeout ?? 0) / 2),
    ).unref();
    void this.#ask();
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

  /** Call this after the last poll has ended. Resolves when the cluster sends no more jobs, and has got back those without a poll. */
  async stop(gateway: Gateway): Promise<void> {
    for (const job of this.#kept) void this.#handBack(job);
    this.#kept.clear();
    // The jobs that were on their way arrive before the first answer, and are handed back before the second.
    await this.#tell(gateway);
    await this.#tell(gateway);
  }

  /** A poll that has named its versions comes first, because another may be unable to decode the job. */
  #give(job: TakenJob): boolean {
    const frames = new Map<string, Uint8Array | undefined>();
    for (const poll of this.#named) {
      const versions = poll.versions ?? [];
      if (!frames.has(`${versions}`)) frames.set(`${versions}`, this.#reword(job.payload, versions));
      const payload = frames.get(`${versions}`);
      if (payload === undefined) continue;
      poll.end({ ...job, payload });
      return true;
    }
    for (const poll of this.#polls) {
      if (poll.versions !== undefined) continue;
      poll.end(job);
      return true;
    }
    return false;
  }

  /** What a leader assumes about polls. */
  get #usualNotice(): string {
    return readsNotice(this.#capability, { named: [], hasUnnamed: true });
  }

  get #notice(): string {
    const named = [...new Set([...this.#named].flatMap(({ versions = [] }) => versions))].sort((a, b) => a - b);
    return readsNotice(this.#capability, { named, hasUnnamed: this.#named.size < this.#polls.size });
  }

  /** Whether the leader does not know that a poll reads what this one reads. */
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
        gateway.takeWork(this.#capability, this.#polls.size, options),
      ]);
    } catch (error) {
      this.#declared = undefined;
      throw error;
    }
  }

  #withdraw(): void {
    this.#withdrawal = undefined;
    void this.#ask();
  }

  async #handBack(job: TakenJob): Promise<void> {
    try {
      const gateway = await this.#link.gateway();
      // Requests of a session keep their order, so the job does not come straight back.
      await Promise.all([this.#tell(gateway), gateway.finishWork(job, { type: "Returned" })]);
    } catch {
      // The job comes again after its time limit.
    }
  }

  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    let polls = [...this.#polls];
    try {
      const gateway = await this.#link.gateway();
      const isKnown = () => this.#asked === polls.length && !polls.some((poll) => this.#isNews(poll));
      for (polls = [...this.#polls]; !isKnown(); polls = [...this.#polls]) {
        this.#asked = polls.length;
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
/** How long a job that no poll reads stays here, if the leader cannot keep it. */
const UNREAD_KEPT_MS = 1_000;
/** A job that waits follows the cluster's answer within this time. */
const ARRIVAL_MS = 20;
