import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { JobTypesCommand } from "../../../runtime/protocol/replicated/system-port.ts";
import type { Random } from "../../shared/random.ts";
import type { Profile } from "../profile.ts";
import { Depot } from "../service/depot.ts";
import type { Step } from "../service/generated/messages.ts";
import { ending, handlers } from "../service/handlers.ts";
import { drawServiceProfile } from "../service/profile.ts";
import { Requests } from "../service/requests.ts";
import { ServiceWorld } from "../service/world.ts";
import { DecisionChecks } from "./decision-checks.ts";
import { CHORE_PRIORITY, priorityOfJob, type Scheduling, SchedulingChecks } from "./scheduling-checks.ts";

/** The world of a service with more jobs and two types of them, which have priorities and limits. An operator pauses job types. */
export class JobWorld extends ServiceWorld {
  override readonly workersSaveSessions: boolean = this.random.happens(0.5);
  readonly #scheduling: Scheduling;
  readonly #decisions = new DecisionChecks(this);

  constructor(seed: number, trace?: (line: string) => void) {
    super(seed ^ JOBS, trace, drawJobProfile);
    const { random, oracle } = this;
    this.#scheduling = {
      concurrency: random.oneOf(undefined, 1, 3),
      attemptsPerSecond: random.oneOf(undefined, undefined, 2, 60),
    };
    const decisions = this.#decisions;
    const scheduling = new SchedulingChecks(oracle.replicated, this.#scheduling, this);
    this.requests = new JobRequests(random, () => oracle.present.lastWorkId);
    this.checks = {
      ...this.checks,
      said: (_member, _link, message) => decisions.said(message),
      did: (member, effect) => decisions.did(member, effect),
      appends(member, entry) {
        decisions.appends(member, entry);
        scheduling.appends(member, entry);
      },
    };
    oracle.onEntry = (entry, effects) => {
      decisions.committed(entry, effects);
      scheduling.committed(entry, effects);
    };
  }

  override newApplication(): Depot {
    const Job = { ...ending, ...this.#scheduling, priority: priorityOfJob };
    return new Depot({ ...handlers, work: { Job, Chore: { ...ending, priority: CHORE_PRIORITY } } });
  }

  override started(workId: number, workKey: string | undefined): void {
    this.#decisions.started(workId, workKey);
  }

  override protocolVersion(): ProtocolVersion {
    return this.random.oneOf(3, 4, 5, 5);
  }

  protected override startClients(): void {
    super.startClients();
    if (this.random.happens(0.5)) this.#pauseJobs();
  }

  /** Once the world is calm, the operator only resumes, so that all jobs can end. */
  #pauseJobs(): void {
    const { consensus, random, oracle } = this;
    this.after(random.around(700), () => this.#pauseJobs());
    const paused = [...oracle.replicated.jobs.paused];
    const pauses = !this.isCalm && random.happens(0.3);
    if (!consensus.leader?.isUp || (!pauses && paused.length === 0)) return;
    const order: JobTypesCommand = pauses
      ? { type: "PauseJobs", capabilities: [random.oneOf("Job", "Chore")] }
      : { type: "ResumeJobs", capabilities: paused };
    consensus.leader.call({ type: "order", order, operator: "operator" });
  }
}

/** Some commands add a backlog of one job type. */
class JobRequests extends Requests {
  readonly #random: Random;

  constructor(random: Random, lastWorkId: () => number) {
    super(random, lastWorkId);
    this.#random = random;
  }

  protected override steps(): readonly Step[] {
    const random = this.#random;
    const steps = super
      .steps()
      .map((step) => (step.type === "AddJob" ? { ...step, isChore: random.happens(0.3) } : step));
    if (!random.happens(0.02)) return steps;
    const options = { delayMs: 0, timeoutMs: 3_000, retryAfterMs: 0, attemptsMax: 1 };
    const job = (slot: number) => ({ type: "AddJob", slot, behaviour: "Good", ...options, isChore: slot > 2 }) as const;
    return Array.from({ length: 24 }, (_, at) => job(Math.min(at, 7)));
  }
}

function drawJobProfile(random: Random): Profile {
  const drawn = drawServiceProfile(random);
  const everyMs = random.oneOf(1, 4);
  return {
    ...drawn,
    memberVersions: drawn.memberVersions.map(() => 5),
    faultEveryMs: new Map([...drawn.faultEveryMs].map(([kind, meanMs]) => [kind, everyMs * meanMs])),
  };
}

/** Separates the random numbers of this world from those of the seed's other worlds. */
const JOBS = 0x10b5_0000;
