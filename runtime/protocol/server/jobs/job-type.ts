import type { JobLimits } from "../../../../generated/log/messages.ts";
import type { SessionId } from "../../../../generated/protocol/messages.ts";
import { Fifo } from "../../collections/fifo.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import type { JobScheduling } from "../../replicated/jobs/job-port.ts";
import { WaitingJobs } from "./waiting-jobs.ts";

/** The scheduler's state for one job type: its waiting jobs, and the workers that take turns at them. */
export class JobType {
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
    const isLimited = concurrency !== undefined || perSecond !== undefined;
    this.limits = isLimited ? { capability: name, concurrency, perSecond } : undefined;
  }

  /** Moves the first worker to the end of the round-robin queue. */
  passTurn(): void {
    this.turns.push(this.turns.shift() as TypeSlots);
  }

  /** The next worker that has a free slot. Full workers leave the queue until they are woken. */
  firstFree(): TypeSlots | undefined {
    const { turns } = this;
    for (let candidate = turns.first; candidate !== undefined; candidate = turns.first) {
      candidate.hasTurn = freeSlotsOf(candidate.slots) > 0;
      if (candidate.hasTurn) return candidate;
      turns.shift();
    }
    return undefined;
  }

  /** Removes the workers that have left from the round-robin queue. */
  dropFormerTurns(): void {
    for (const turn of this.turns.takeAll()) if (this.typeSlots.has(turn)) this.turns.push(turn);
  }
}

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

/** The scheduler's state for a slot group. `chosen` and `freed` are like those of a type. */
export interface Slots {
  readonly slotGroup: SlotGroup;
  readonly typeSlots: TypeSlots[];
  chosen: Job[];
  freed: number;
  choiceCount: number;
  /** How many jobs the worker has returned without starting them. */
  returnedCount: number;
}

/** A slot group's place in one job type. */
export interface TypeSlots {
  readonly slots: Slots;
  readonly type: JobType;
  /** Whether the type's round-robin queue has this place. */
  hasTurn: boolean;
}

export function freeSlotsOf({ slotGroup, freed, chosen }: Slots): number {
  return slotGroup.room + freed - chosen.length;
}
