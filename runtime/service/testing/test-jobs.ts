import type { EndAttempt, JobDecisions, LogRecord } from "../../../generated/log/messages.ts";
import type { SessionId, WorkId } from "../../../generated/protocol/messages.ts";
import { isRunning, type Job } from "../../protocol/replicated/jobs/job.ts";
import { hasCustomKey } from "../../protocol/replicated/jobs/job-port.ts";
import type { ReplicatedState, StateEffect } from "../../protocol/replicated/replicated-state.ts";
import { Schedule } from "../../protocol/replicated/schedule.ts";
import type { SlotGroup } from "../../protocol/server/jobs/job-type.ts";
import { ENDS_MAX } from "../../protocol/server/jobs/leases.ts";
import { type Choice, Scheduler } from "../../protocol/server/jobs/scheduler.ts";
import { roomForRequests } from "../../protocol/server/jobs/worker-slots.ts";
import { StateMachineFault } from "./fault.ts";
import { textOf } from "./test-member.ts";

/**
 * The leader's decisions about jobs in a test. The scheduler is that of a server, so priorities and limits
 * work alike. A test has no connections and no outages, so an attempt ends exactly at its time limit.
 */
export class TestJobs {
  readonly #replicated: ReplicatedState;
  readonly #unixMs: () => number;
  readonly #scheduler: Scheduler;
  readonly #timeLimits = new Schedule<WorkId>();
  /** The sessions that get jobs as server requests, with their slots by job type. */
  readonly #clients = new Map<SessionId, Map<string, ClientSlots>>();
  /** The sessions that missed a time limit. As on a server, they get no jobs until they are heard from again. */
  readonly #silent = new Set<SessionId>();
  #choice: Choice | undefined;

  constructor(
    replicated: ReplicatedState,
    unixMs: () => number,
    isExpected: (error: unknown) => boolean = () => false,
  ) {
    this.#replicated = replicated;
    this.#unixMs = unixMs;
    this.#scheduler = new Scheduler({
      replicated,
      entryUnixMs: unixMs,
      groupOf: () => "with a custom key",
      typeAdded: (capability) => {
        for (const sessionId of replicated.jobs.routes.sessionsWith(capability)) this.#slotsOf(sessionId, capability);
      },
      priorityFailed({ capability }, cause) {
        if (isExpected(cause)) return;
        throw new StateMachineFault(`work.${capability}.priority has failed: ${textOf(cause)}`, { cause });
      },
    });
    for (const { workId, capability, policy } of replicated.jobs.jobs())
      if (policy !== undefined) this.#follow(workId, capability);
  }

  /** When the next time limit ends, or a rate allows another job. */
  get nextUnixMs(): number {
    return Math.min(this.#timeLimits.first?.atUnixMs ?? NEVER, this.#scheduler.slowed.next ?? NEVER);
  }

  /** Whether another entry would begin an attempt. */
  get hasChoice(): boolean {
    this.#scheduler.deadline(this.#unixMs());
    return this.#scheduler.hasChoice(this.#unixMs());
  }

  decide(records: readonly LogRecord[]): JobDecisions | undefined {
    const ends: EndAttempt[] = [];
    for (const { name: workId, atUnixMs: until } of this.#timeLimits.due(this.#unixMs())) {
      const { begun: attempt, holder } = this.#replicated.jobs.get(workId) as Job;
      ends.push({ workId, attempt, until, counts: true });
      if (holder !== undefined) this.#silent.add(holder);
    }
    ends.sort((one, other) => one.until - other.until || one.workId - other.workId);
    ends.splice(Math.min(this.#replicated.limits.active.deadlinesPerEntryMax, ENDS_MAX));
    for (const { sessionId } of records) {
      this.#silent.delete(sessionId);
      for (const slots of this.#clients.get(sessionId)?.values() ?? []) this.#scheduler.wake(slots);
    }
    this.#choice = this.#scheduler.choose(this.#unixMs());
    const { begins, limits } = this.#choice;
    return ends.length + begins.length === 0 ? undefined : { ends, begins, limits };
  }

  applied(effects: readonly StateEffect[]): void {
    const { jobs, sessions } = this.#replicated;
    for (const effect of effects) {
      if (effect.type === "extended") this.#follow(effect.attempt.workId, effect.attempt.capability);
      else if (effect.type === "ended") this.#sessionEnded(effect.sessionId);
      else if (effect.type === "created") {
        const capabilities = Object.keys(sessions.get(effect.sessionId)?.capabilities ?? {});
        for (const name of capabilities) if (this.#scheduler.hasType(name)) this.#slotsOf(effect.sessionId, name);
      }
    }
    for (const { workId, capability } of this.#choice?.jobs ?? []) this.#follow(workId, capability);
    for (const slotGroup of this.#choice?.slotGroups ?? []) this.#scheduler.wake(slotGroup);
    this.#choice = undefined;
    for (const [workId, capability] of jobs.moved) this.#follow(workId, capability);
    for (const all of this.#clients.values()) for (const slots of all.values()) this.#scheduler.wake(slots);
  }

  /** Lets a session take a job in each entry, as a gateway does, until the returned function is called. */
  ask(sessionId: SessionId, capability: string, accepts: SlotGroup["accepts"] = () => true): () => void {
    const slotGroup = { sessionId, isGateway: true, room: 1, accepts, acceptsNew: () => false };
    this.#scheduler.join(slotGroup, [capability]);
    return () => {
      slotGroup.room = 0;
      this.#scheduler.leave(slotGroup);
    };
  }

  #follow(workId: WorkId, capability: string): void {
    const job = this.#replicated.jobs.get(workId);
    this.#scheduler.follow(workId, capability);
    if (job === undefined || !isRunning(job)) this.#timeLimits.delete(workId);
    else this.#timeLimits.set({ name: workId, atUnixMs: job.until ?? 0, position: 0 });
  }

  #slotsOf(sessionId: SessionId, capability: string): void {
    const all = this.#clients.get(sessionId) ?? new Map<string, ClientSlots>();
    if (all.has(capability)) return;
    const slots = new ClientSlots(this.#replicated, this.#silent, sessionId, capability);
    this.#clients.set(sessionId, all.set(capability, slots));
    this.#scheduler.join(slots, [capability]);
  }

  #sessionEnded(sessionId: SessionId): void {
    for (const slots of this.#clients.get(sessionId)?.values() ?? []) this.#scheduler.leave(slots);
    this.#clients.delete(sessionId);
  }
}

class ClientSlots implements SlotGroup {
  readonly sessionId: SessionId;
  readonly isGateway = false;
  readonly #replicated: ReplicatedState;
  readonly #silent: ReadonlySet<SessionId>;
  readonly #capability: string;

  constructor(replicated: ReplicatedState, silent: ReadonlySet<SessionId>, sessionId: SessionId, capability: string) {
    this.sessionId = sessionId;
    this.#replicated = replicated;
    this.#silent = silent;
    this.#capability = capability;
  }

  get room(): number {
    const { jobs, sessions, limits } = this.#replicated;
    if (!sessions.has(this.sessionId) || this.#silent.has(this.sessionId)) return 0;
    const given = [...(jobs.givenTo(this.sessionId) ?? [])];
    const heldCount = given.filter(
      ({ stage, capability }) => stage === "Held" && capability === this.#capability,
    ).length;
    return roomForRequests(this.#replicated, this.sessionId, limits.active.workHeldMax - heldCount);
  }

  /** A server request has no field for a custom key. */
  accepts({ workId }: Job): boolean {
    return !hasCustomKey(this.#replicated.jobPort?.keysOf(workId));
  }

  acceptsNew(): boolean {
    return false;
  }
}

const NEVER = Number.POSITIVE_INFINITY;
