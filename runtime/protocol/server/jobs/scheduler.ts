import type { BeginAttempts, JobDecisions, JobLimits } from "../../../../generated/log/messages.ts";
import type { SessionId, WorkId } from "../../../../generated/protocol/messages.ts";
import { Deadlines } from "../../collections/deadlines.ts";
import { Fifo } from "../../collections/fifo.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import type { JobScheduling } from "../../replicated/jobs/job-port.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import { type WaitingJob, WaitingJobs } from "./waiting-jobs.ts";

/** Slots for jobs that one or more job types of a session share. */
export interface SlotGroup {
  readonly sessionId: SessionId;
  readonly isGateway: boolean;
  /**
   * How many more jobs it can take now; `-Infinity` if it takes none, even when jobs end. Call `Scheduler.wake` when
   * this may have grown.
   */
  readonly room: number;
  /** Whether the group accepts the job. `chosen`: the other jobs that the group gets in the same entry. */
  accepts(job: Job, chosen: readonly Job[]): boolean;
  /** Whether the group would accept any job of a type that a handler adds next. */
  acceptsNew(capability: string): boolean;
}

export interface SchedulerParts {
  readonly replicated: ReplicatedState;
  readonly entryUnixMs: () => number;
  /**
   * A grouping key: jobs with the same key are accepted by the same slot groups. It is called when a slot group has refused a
   * job.
   */
  groupOf(job: Job): string;
  /** Called when a job type first appears, so that slot groups for it can join. */
  typeAdded(capability: string): void;
  priorityFailed(job: Job, error: unknown): void;
}

/**
 * Chooses which waiting job goes to which worker. It knows nothing of connections or time limits.
 *
 * The workers of a job type are served round-robin. A worker with several types gets the job with the highest priority,
 * and among equals the type that was served longest ago. Every tenth job of a worker is chosen without regard to
 * priorities, so no type starves.
 *
 * The cost of a choice does not depend on idle types or full workers: it checks only types that have gained a job or a
 * free slot.
 */
export class Scheduler {
  readonly #parts: SchedulerParts;
  readonly #types = new Map<string, JobType>();
  readonly #slots = new Map<SlotGroup, Slots>();
  /** The types for which a choice may be possible. */
  readonly #ready = new Set<JobType>();
  /**
   * Until when each type gets offers. An offer lets a job start in the entry that adds it. It costs bytes in every
   * entry, so only types that are in use get one.
   */
  readonly #offeredUntil = new Map<JobType, number>();
  /** When each type that has used up its rate may start jobs again. */
  readonly #slowed = new Deadlines<JobType>();
  /** The slots and types that the present choice has touched. */
  readonly #touched = new Set<Slots | JobType>();
  /** The job types that were paused at the last call of `followPauses`. */
  #paused: ReadonlySet<string> | undefined;
  #lastTurn = 0;

  constructor(parts: SchedulerParts) {
    this.#parts = parts;
  }

  /** When a rate allows another job, in monotonic milliseconds. */
  get nextDeadline(): number | undefined {
    return this.#slowed.next;
  }

  hasType(capability: string): boolean {
    return this.#types.has(capability);
  }

  slotGroupsOf(capability: string): readonly SlotGroup[] {
    return Array.from(this.#types.get(capability)?.typeSlots ?? [], ({ slots }) => slots.slotGroup);
  }

  join(slotGroup: SlotGroup, capabilities: readonly string[]): void {
    const slots: Slots = { slotGroup, typeSlots: [], chosen: [], freed: 0, choiceCount: 0 };
    this.#slots.set(slotGroup, slots);
    for (const capability of capabilities) {
      const candidate = { slots, type: this.#typeOf(capability), hasTurn: false };
      slots.typeSlots.push(candidate);
      candidate.type.typeSlots.add(candidate);
    }
    const first = slots.typeSlots[0]?.type;
    if (first !== undefined) {
      slots.choiceCount = Math.min(first.leftChoices, FAIR_EVERY - 1);
      first.leftChoices -= slots.choiceCount;
    }
    this.wake(slotGroup);
  }

  /** Removes a slot group. Its `room` must allow no jobs from now on. */
  leave(slotGroup: SlotGroup): void {
    const { typeSlots = [], choiceCount = 0 } = this.#slots.get(slotGroup) ?? {};
    if (typeSlots[0] !== undefined) typeSlots[0].type.leftChoices += choiceCount % FAIR_EVERY;
    for (const candidate of typeSlots) {
      const { type } = candidate;
      type.typeSlots.delete(candidate);
      // Workers that come and go would otherwise pile up in the round-robin queue of an idle type.
      if (type.turns.size > 2 * type.typeSlots.size)
        for (const other of type.turns.takeAll()) if (type.typeSlots.has(other)) type.turns.push(other);
      this.#forgetIfUnused(type);
    }
    this.#slots.delete(slotGroup);
  }

  /** Notes that a slot group may have more free slots, or may accept more jobs. */
  wake(slotGroup: SlotGroup): void {
    for (const candidate of this.#slots.get(slotGroup)?.typeSlots ?? []) {
      if (!candidate.hasTurn) candidate.type.turns.push(candidate);
      candidate.hasTurn = true;
      this.#markReady(candidate.type);
    }
  }

  /** Updates the queue to match a job of the replicated state, which may have ended. */
  follow(workId: WorkId, capability: string): void {
    const job = this.#parts.replicated.work.get(workId);
    const type = job?.stage === "Waiting" ? this.#typeOf(capability) : this.#types.get(capability);
    if (type === undefined) return;
    type.waiting.delete(workId);
    if (job?.stage === "Waiting") type.waiting.add(job, this.#priorityOf(type, job));
    this.#markReady(type);
    this.#forgetIfUnused(type);
  }

  /** Looks at all job types again if an operator has paused or resumed one. */
  followPauses(): void {
    const { paused } = this.#parts.replicated.work;
    if (paused === this.#paused) return;
    this.#paused = paused;
    for (const type of this.#types.values()) this.#markReady(type);
  }

  /**
   * Lets the next jobs of a type begin in the entry that adds them. `slotGroup` has just got a job, and moves to the end of
   * the round-robin queue.
   */
  expectJobs(capability: string, now: number, slotGroup?: SlotGroup): void {
    const type = this.#types.get(capability);
    if (type === undefined) return;
    this.#offeredUntil.set(type, now + OFFER_PERIOD_MS);
    if (type.offered !== slotGroup || type.turns.first?.slots.slotGroup !== slotGroup || slotGroup === undefined)
      return;
    type.offered = undefined;
    type.lastTurn = ++this.#lastTurn;
    type.turns.push(type.turns.shift() as TypeSlots);
  }

  deadline(now: number): void {
    for (let type = this.#slowed.takeDue(now); type !== undefined; type = this.#slowed.takeDue(now))
      this.#markReady(type);
  }

  /** Whether `choose` would give a job to a worker. */
  hasChoice(now: number): boolean {
    for (const type of this.#ready) if (this.#nextTypeSlots(type, now) !== undefined) return true;
    return false;
  }

  /** Tells the next `choose` that its entry ends an attempt. */
  ending(capability: string, slotGroup: SlotGroup | undefined): void {
    const [type, slots] = [this.#types.get(capability), slotGroup && this.#slots.get(slotGroup)];
    if (type !== undefined) {
      type.freed += 1;
      this.#touched.add(type);
      this.#markReady(type);
    }
    if (slots === undefined) return;
    slots.freed += 1;
    this.#touched.add(slots);
    this.wake(slots.slotGroup);
  }

  /**
   * Chooses the jobs that start in the next entry. When that entry is applied or has failed, call `follow` for each chosen
   * job and `wake` for each slot group.
   */
  choose(now: number): Choice {
    if (this.#ready.size + this.#offeredUntil.size + this.#touched.size === 0) return NO_CHOICE;
    const records = new Map<Slots, BeginAttempts & { readonly offers: string[] }>();
    const limited = new Set<JobType>();
    const jobs: Job[] = [];
    const recordOf = (slots: Slots, type: JobType) => {
      const { sessionId, isGateway, room } = slots.slotGroup;
      const known = records.get(slots);
      const record = known ?? {
        sessionId,
        isGateway,
        room: Math.min(room + slots.freed, CHOICES_MAX),
        workIds: [],
        offers: [],
      };
      if (known === undefined) records.set(slots, record);
      if (type.limits !== undefined) limited.add(type);
      return record;
    };
    for (const ready of this.#ready) {
      while (jobs.length < CHOICES_MAX) {
        const candidate = this.#nextTypeSlots(ready, now);
        if (candidate === undefined) break;
        ready.turns.push(ready.turns.shift() as TypeSlots);
        const job = this.#take(candidate.slots, now);
        (recordOf(candidate.slots, this.#typeOf(job.capability)).workIds as WorkId[]).push(job.workId);
        jobs.push(job);
      }
    }
    for (const { slots, type } of this.#offers(now)) recordOf(slots, type).offers.push(type.name);
    const slotGroups = Array.from(records.keys(), ({ slotGroup }) => slotGroup);
    for (const touched of this.#touched) Object.assign(touched, { chosen: [], freed: 0 });
    this.#touched.clear();
    return {
      begins: [...records.values()],
      limits: Array.from(limited, (type) => type.limits as JobLimits),
      jobs,
      slotGroups,
    };
  }

  /**
   * The next slots in round-robin order that can get a job of its type. If there is none, the type is skipped until
   * `#markReady` marks it again.
   */
  #nextTypeSlots(type: JobType, now: number): TypeSlots | undefined {
    const { turns } = type;
    for (let left = this.#mayBegin(type, now) ? turns.size : 0; left > 0; left--) {
      const candidate = turns.first as TypeSlots;
      candidate.hasTurn = freeSlotsOf(candidate.slots) > 0;
      if (candidate.hasTurn && this.#firstFor(candidate) !== undefined) return candidate;
      turns.shift();
      if (candidate.hasTurn) turns.push(candidate);
    }
    this.#ready.delete(type);
    return undefined;
  }

  /** Takes the best job for a worker that has at least one to choose from. */
  #take(slots: Slots, now: number): Job {
    const isFair = ++slots.choiceCount % FAIR_EVERY === 0;
    let best: { readonly type: JobType; readonly item: WaitingJob } | undefined;
    for (const candidate of slots.typeSlots) {
      const { type } = candidate;
      const item = this.#mayBegin(type, now) ? this.#firstFor(candidate) : undefined;
      if (item === undefined) continue;
      const byPriority = best === undefined ? -1 : isFair ? 0 : item.atUnixMs - best.item.atUnixMs;
      const order = byPriority || type.lastTurn - (best?.type.lastTurn ?? 0) || item.name - (best?.item.name ?? 0);
      if (order < 0) best = { type, item };
    }
    const { type, item } = best as NonNullable<typeof best>;
    type.waiting.delete(item.name);
    type.lastTurn = ++this.#lastTurn;
    for (const touched of [slots, type]) {
      touched.chosen.push(item.job);
      this.#touched.add(touched);
    }
    return item.job;
  }

  #firstFor({ slots: { slotGroup, chosen }, type }: TypeSlots): WaitingJob | undefined {
    return type.waiting.first((job) => slotGroup.accepts(job, chosen), this.#parts.groupOf);
  }

  /** Whether a job of this type waits, and neither a pause nor its limits prevent another attempt. */
  #mayBegin(type: JobType, now: number): boolean {
    if (type.waiting.size === 0 || this.#parts.replicated.work.paused.has(type.name)) return false;
    if (this.#parts.replicated.withholds(type.name)) return false;
    if (type.limits === undefined) return true;
    const { replicated, entryUnixMs } = this.#parts;
    const { counts, rates } = replicated.work;
    const { capability, concurrency = Number.POSITIVE_INFINITY, perSecond } = type.limits;
    if ((counts.get(capability)?.running ?? 0) - type.freed + type.chosen.length >= concurrency) return false;
    if (perSecond === undefined) return true;
    const unixMs = Math.floor(entryUnixMs());
    if (rates.room(capability, perSecond, unixMs) > type.chosen.length) return true;
    // An operator may set the service's time, so the wait is capped and then checked again.
    this.#slowed.set(type, now + Math.min(rates.waitMs(capability, perSecond, unixMs), RATE_WAIT_MAX_MS));
    return false;
  }

  /** For each type that is in use and has no waiting job, returns the next slots that are not all taken. */
  #offers(now: number): readonly TypeSlots[] {
    const typeSlots: TypeSlots[] = [];
    for (const [type, until] of this.#offeredUntil) {
      if (until < now) this.#offeredUntil.delete(type);
      const { turns, waiting, name } = type;
      if (this.#parts.replicated.withholds(name)) continue;
      for (let left = waiting.size === 0 ? turns.size : 0; left > 0; left--) {
        const candidate = turns.first as TypeSlots;
        candidate.hasTurn = freeSlotsOf(candidate.slots) > 0;
        if (candidate.hasTurn && candidate.slots.slotGroup.acceptsNew(name)) typeSlots.push(candidate);
        // A worker that takes no offers keeps its turn, and gets the next job in an entry of its own.
        if (candidate.hasTurn) break;
        turns.shift();
      }
      type.offered = typeSlots.at(-1)?.type === type ? typeSlots.at(-1)?.slots.slotGroup : undefined;
    }
    return typeSlots.sort(
      ({ type: one }, { type: other }) => other.priority - one.priority || one.lastTurn - other.lastTurn,
    );
  }

  #priorityOf(type: JobType, job: Job): number {
    const { priority } = type.scheduling;
    if (typeof priority !== "function") return type.priority;
    try {
      const value: unknown = priority(job.payload);
      if (Number.isFinite(value)) return value as number;
      throw new TypeError(
        `a priority must be a finite number, not ${typeof value === "number" ? value : typeof value}`,
      );
    } catch (error) {
      this.#parts.priorityFailed(job, error);
      return 0;
    }
  }

  #markReady(type: JobType): void {
    if (type.waiting.size > 0) this.#ready.add(type);
  }

  #typeOf(capability: string): JobType {
    const known = this.#types.get(capability);
    if (known !== undefined) return known;
    const type = new JobType(capability, this.#parts.replicated.jobPort?.schedulingOf(capability) ?? {});
    this.#types.set(capability, type);
    this.#parts.typeAdded(capability);
    return type;
  }

  /** Drops an unused type, because applications choose the names and could keep adding new ones. */
  #forgetIfUnused(type: JobType): void {
    if (type.typeSlots.size + type.waiting.size > 0) return;
    this.#types.delete(type.name);
    this.#offeredUntil.delete(type);
  }
}

/** The decisions that begin attempts, with the jobs and the slot groups that they name. */
export interface Choice extends Omit<JobDecisions, "ends"> {
  readonly jobs: readonly Job[];
  readonly slotGroups: readonly SlotGroup[];
}

class JobType {
  readonly name: string;
  readonly scheduling: JobScheduling;
  /** The priority of all its jobs, unless a function gives each its own. */
  readonly priority: number;
  readonly limits: JobLimits | undefined;
  readonly waiting: WaitingJobs = new WaitingJobs();
  readonly typeSlots: Set<TypeSlots> = new Set();
  /** The slots that may be free, in round-robin order. */
  readonly turns: Fifo<TypeSlots> = new Fifo();
  /** A sequence number that shows when this type last got a slot. */
  lastTurn = 0;
  /**
   * How many choices former workers made after their last choice that ignored priorities. New workers continue the count,
   * because otherwise short-lived workers would never make such a choice.
   */
  leftChoices = 0;
  /** The worker that got the last offer of this type. It loses its turn if a job begins by that offer. */
  offered: SlotGroup | undefined;
  /** The attempts that the present choice begins, and the number of attempts that its entry ends. */
  chosen: Job[] = [];
  freed = 0;

  constructor(name: string, scheduling: JobScheduling) {
    const { priority, concurrency, attemptsPerSecond: perSecond } = scheduling;
    this.name = name;
    this.scheduling = scheduling;
    this.priority = typeof priority === "number" ? priority : 0;
    this.limits = (concurrency ?? perSecond) === undefined ? undefined : { capability: name, concurrency, perSecond };
  }
}

/** What the scheduler knows of a slot group. `chosen` and `freed` are like those of a type. */
interface Slots {
  readonly slotGroup: SlotGroup;
  readonly typeSlots: TypeSlots[];
  chosen: Job[];
  freed: number;
  choiceCount: number;
}

/** A slot group's place in one job type. */
interface TypeSlots {
  readonly slots: Slots;
  readonly type: JobType;
  hasTurn: boolean;
}

function freeSlotsOf({ slotGroup, freed, chosen }: Slots): number {
  return slotGroup.room + freed - chosen.length;
}

const NO_CHOICE: Choice = { begins: [], limits: [], jobs: [], slotGroups: [] };
/** Keeps the decisions of an entry below 256 KiB, even if each job goes to another worker. */
const CHOICES_MAX = 4_096;
const FAIR_EVERY = 10;
const OFFER_PERIOD_MS = 60_000;
const RATE_WAIT_MAX_MS = 60_000;
