import type { BeginAttempts, JobDecisions, JobLimits } from "../../../../generated/log/messages.ts";
import type { WorkId } from "../../../../generated/protocol/messages.ts";
import { Deadlines } from "../../collections/deadlines.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import { freeSlotsOf, JobType, type SlotGroup, type Slots, type TypeSlots } from "./job-type.ts";
import type { WaitingJob } from "./waiting-jobs.ts";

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
 *
 * Invariants, which `verify/simulator/jobs/` checks: (1) jobs begin in that order; (2) a slot group gets no more jobs than it
 * has room for; (3) no job begins while its type is paused, or beyond its type's concurrency or rate.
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
  readonly slowed: Deadlines<JobType> = new Deadlines();
  /** The slots and types that the present choice has touched. */
  readonly #touched = new Set<Slots | JobType>();
  /** The job types that were paused at the last call of `followPauses`. */
  #paused: ReadonlySet<string> | undefined;
  #lastTurn = 0;

  constructor(parts: SchedulerParts) {
    this.#parts = parts;
  }

  hasType(capability: string): boolean {
    return this.#types.has(capability);
  }

  isQueued({ capability, workId }: Job): boolean {
    return this.#types.get(capability)?.waiting.has(workId) === true;
  }

  slotGroupsOf(capability: string): readonly SlotGroup[] {
    return Array.from(this.#types.get(capability)?.typeSlots ?? [], ({ slots }) => slots.slotGroup);
  }

  join(slotGroup: SlotGroup, capabilities: readonly string[]): void {
    const slots: Slots = { slotGroup, typeSlots: [], chosen: [], freed: 0, choiceCount: 0, returnedCount: 0 };
    this.#slots.set(slotGroup, slots);
    for (const capability of capabilities) {
      const candidate = { slots, type: this.#typeOf(capability), hasTurn: false };
      slots.typeSlots.push(candidate);
      candidate.type.typeSlots.add(candidate);
    }
    // A worker with several types takes over `leftChoices` from its first type, and `leave` returns them there.
    const first = slots.typeSlots[0]?.type;
    if (first !== undefined) {
      slots.choiceCount = Math.min(first.leftChoices, FAIR_EVERY - 1);
      first.leftChoices -= slots.choiceCount;
    }
    this.wake(slotGroup);
  }

  /** Removes a slot group. Its `room` must allow no jobs from now on. */
  leave(slotGroup: SlotGroup): void {
    const { typeSlots = [], choiceCount = 0, returnedCount = 0 } = this.#slots.get(slotGroup) ?? {};
    // A returned job may have been chosen by a former leader.
    const keptCount = Math.max(0, choiceCount - returnedCount);
    if (typeSlots[0] !== undefined) typeSlots[0].type.leftChoices += keptCount % FAIR_EVERY;
    for (const candidate of typeSlots) {
      const { type } = candidate;
      type.typeSlots.delete(candidate);
      // Workers that come and go would otherwise pile up in the round-robin queue of an idle type.
      if (type.turns.size > 2 * type.typeSlots.size) type.dropFormerTurns();
      this.#forgetIfUnused(type);
    }
    this.#slots.delete(slotGroup);
  }

  /**
   * Notes that a worker has returned a job, which therefore was no turn of its type. A worker that stops returns the job that
   * follows its last report, so short-lived workers could otherwise waste every tenth choice.
   */
  returned(slotGroup: SlotGroup, capability: string): void {
    const [slots, type] = [this.#slots.get(slotGroup), this.#types.get(capability)];
    if (slots !== undefined) slots.returnedCount += 1;
    if (type !== undefined) type.lastTurn = 0;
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
    const job = this.#parts.replicated.jobs.get(workId);
    const type = job?.stage === "Waiting" ? this.#typeOf(capability) : this.#types.get(capability);
    if (type === undefined) return;
    type.waiting.delete(workId);
    if (job?.stage === "Waiting") type.waiting.add(job, this.#priorityOf(type, job));
    this.#markReady(type);
    this.#forgetIfUnused(type);
  }

  /** Looks at all job types again if an operator has paused or resumed one. */
  followPauses(): void {
    const { paused } = this.#parts.replicated.jobs;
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
    // `choose` has passed the turn on for each job that it chose, but could not know whether an offer would be used.
    const hasUsedOffer = slotGroup !== undefined && type.offered === slotGroup;
    if (!hasUsedOffer || type.turns.first?.slots.slotGroup !== slotGroup) return;
    type.offered = undefined;
    type.lastTurn = ++this.#lastTurn;
    type.passTurn();
  }

  deadline(now: number): void {
    for (let type = this.slowed.takeDue(now); type !== undefined; type = this.slowed.takeDue(now))
      this.#markReady(type);
  }

  /** Whether `choose` would give a job to a worker. */
  hasChoice(now: number): boolean {
    for (const type of this.#ready) if (this.#nextTypeSlots(type, now) !== undefined) return true;
    return false;
  }

  /** Tells the next `choose` that its entry ends an attempt. */
  ending(capability: string, slotGroup: SlotGroup | undefined): void {
    const type = this.#types.get(capability);
    const slots = slotGroup && this.#slots.get(slotGroup);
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
    const records = new Map<Slots, OpenRecord>();
    const limited = new Set<JobType>();
    const jobs: Job[] = [];
    const recordOf = (slots: Slots, type: JobType) => {
      const record = records.get(slots) ?? emptyRecord(slots);
      records.set(slots, record);
      // Members check the limits again when they apply the entry, also for jobs that begin by an offer.
      if (type.limits !== undefined) limited.add(type);
      return record;
    };
    for (const ready of this.#ready) {
      while (jobs.length < CHOICES_MAX) {
        const candidate = this.#nextTypeSlots(ready, now);
        if (candidate === undefined) break;
        ready.passTurn();
        // The worker may get a job of another of its types, if that job comes first.
        const job = this.#take(candidate.slots, now);
        recordOf(candidate.slots, this.#typeOf(job.capability)).workIds.push(job.workId);
        jobs.push(job);
      }
    }
    for (const { slots, type } of this.#offers(now)) recordOf(slots, type).offers.push(type.name);
    const slotGroups = Array.from(records.keys(), ({ slotGroup }) => slotGroup);
    for (const touched of this.#touched) {
      touched.chosen = [];
      touched.freed = 0;
    }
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
    const candidateCount = this.#mayBegin(type, now) ? turns.size : 0;
    for (let tried = 0; tried < candidateCount; tried++) {
      const candidate = turns.first as TypeSlots;
      candidate.hasTurn = freeSlotsOf(candidate.slots) > 0;
      if (candidate.hasTurn && this.#firstFor(candidate) !== undefined) return candidate;
      turns.shift();
      // A full worker leaves the queue until `wake`. A worker that only refuses the waiting jobs may accept the next one.
      if (candidate.hasTurn) turns.push(candidate);
    }
    this.#ready.delete(type);
    return undefined;
  }

  /** Takes the best job for a worker that has at least one to choose from. */
  #take(slots: Slots, now: number): Job {
    const ignoresPriority = ++slots.choiceCount % FAIR_EVERY === 0;
    let best: FirstJob | undefined;
    for (const candidate of slots.typeSlots) {
      const { type } = candidate;
      const item = this.#mayBegin(type, now) ? this.#firstFor(candidate) : undefined;
      if (item === undefined) continue;
      const first = { type, item };
      if (best === undefined || comesFirst(first, best, ignoresPriority)) best = first;
    }
    const { type, item } = best as FirstJob;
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
    if (type.waiting.size === 0 || this.#parts.replicated.jobs.paused.has(type.name)) return false;
    if (this.#parts.replicated.withholds(type.name)) return false;
    if (type.limits === undefined) return true;
    const { replicated, entryUnixMs } = this.#parts;
    const { counts, rates } = replicated.jobs;
    const { capability, concurrency = Number.POSITIVE_INFINITY, perSecond } = type.limits;
    const runningAfterEntry = (counts.get(capability)?.running ?? 0) - type.freed + type.chosen.length;
    if (runningAfterEntry >= concurrency) return false;
    if (perSecond === undefined) return true;
    const unixMs = Math.floor(entryUnixMs());
    if (rates.room(capability, perSecond, unixMs) > type.chosen.length) return true;
    // An operator may set the service's time, so the wait is capped and then checked again.
    this.slowed.set(type, now + Math.min(rates.waitMs(capability, perSecond, unixMs), RATE_WAIT_MAX_MS));
    return false;
  }

  /** For each type that is in use and has no waiting job, returns the next slots that are not all taken. */
  #offers(now: number): readonly TypeSlots[] {
    const offers: TypeSlots[] = [];
    for (const [type, until] of this.#offeredUntil) {
      if (until < now) this.#offeredUntil.delete(type);
      if (this.#parts.replicated.withholds(type.name)) continue;
      type.offered = undefined;
      // A new job must not overtake the waiting jobs.
      if (type.waiting.size > 0) continue;
      const candidate = type.firstFree();
      // A worker that takes no offers keeps its turn, and gets the next job in an entry of its own.
      if (!candidate?.slots.slotGroup.acceptsNew(type.name)) continue;
      type.offered = candidate.slots.slotGroup;
      offers.push(candidate);
    }
    return offers.sort((a, b) => b.type.priority - a.type.priority || a.type.lastTurn - b.type.lastTurn);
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

/** The attempts and offers of one slot group, while a choice adds to them. */
interface OpenRecord extends BeginAttempts {
  readonly workIds: WorkId[];
  readonly offers: string[];
}

function emptyRecord({ slotGroup, freed }: Slots): OpenRecord {
  const { sessionId, isGateway, room } = slotGroup;
  return { sessionId, isGateway, room: Math.min(room + freed, CHOICES_MAX), workIds: [], offers: [] };
}

/** The first job of a type that a worker accepts. */
interface FirstJob {
  readonly type: JobType;
  readonly item: WaitingJob;
}

function comesFirst({ type, item }: FirstJob, rival: FirstJob, ignoresPriority: boolean): boolean {
  if (!ignoresPriority && item.priority !== rival.item.priority) return item.priority > rival.item.priority;
  // Job types take turns, so that the backlog of one type cannot starve the others.
  if (type.lastTurn !== rival.type.lastTurn) return type.lastTurn < rival.type.lastTurn;
  return item.job.workId < rival.item.job.workId;
}

const NO_CHOICE: Choice = { begins: [], limits: [], jobs: [], slotGroups: [] };
/** Keeps the decisions of an entry below 256 KiB, even if each job goes to another worker. */
const CHOICES_MAX = 4_096;
const FAIR_EVERY = 10;
const OFFER_PERIOD_MS = 60_000;
const RATE_WAIT_MAX_MS = 60_000;
