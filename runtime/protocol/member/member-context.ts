import type { MemberId } from "../../../generated/protocol/messages.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { Role, ServerReport } from "../server/server-events.ts";
import { NotLeaderError } from "./engine-errors.ts";
import type { MemberEffect, MemberOptions, MemberRequest, OwnEvent, Phase, ResultOf } from "./member-events.ts";
import { type Outcome, Pending, Procedures } from "./procedures.ts";

/** What the parts of `MemberCore` share: the member's role and phase, and the output of the present step. */
export class MemberContext {
  readonly options: MemberOptions;
  readonly replicated: ReplicatedState;
  readonly procedures: Procedures = new Procedures();
  /** Gives the endpoint an event. */
  readonly tell: (event: OwnEvent) => void;
  /** The time of the present step. */
  now = 0;
  phase: Phase = "starting";
  /** The engine's role. Clients may be told a different one. */
  role: Role = { role: "follower" };
  /** The state's index minus the engine's. Engines count from 1, also in a store that began with a backup. */
  indexBase = 0;
  /** The error that has stopped the member. */
  failure: Error | undefined;
  readonly #requests = new Map<number, Pending>();
  #lastRequestId = 0;
  #effects: MemberEffect[] = [];

  constructor(options: MemberOptions, tell: (event: OwnEvent) => void) {
    this.options = options;
    this.replicated = options.replicated;
    this.tell = tell;
  }

  get memberIds(): readonly MemberId[] {
    return this.options.memberIds();
  }

  get isLeader(): boolean {
    return this.role.role === "leader";
  }

  get isStopping(): boolean {
    return this.phase === "draining" || this.phase === "stopped";
  }

  assertLeader(): void {
    if (this.role.role !== "leader") throw new NotLeaderError(this.role.leader);
  }

  /** Stops the member because of an error. A clean shutdown goes on, because each of its waits has a limit. */
  fail(error: Error): void {
    if (this.phase === "stopped") return;
    this.failure = error;
    this.report({ type: "failed", error });
    if (this.phase !== "draining") this.stop();
  }

  stop(): void {
    this.phase = "stopped";
    this.emit({ type: "stopped" });
  }

  emit(effect: MemberEffect): void {
    this.#effects.push(effect);
  }

  report(event: ServerReport): void {
    this.emit({ type: "report", report: event });
  }

  ask<Request extends MemberRequest>(request: Request): Pending<ResultOf<Request["type"]>> {
    const pending = new Pending<ResultOf<Request["type"]>>();
    this.#lastRequestId += 1;
    this.#requests.set(this.#lastRequestId, pending);
    this.emit({ type: "request", requestId: this.#lastRequestId, request });
    return pending;
  }

  settled(requestId: number, outcome: Outcome): void {
    const pending = this.#requests.get(requestId);
    if (pending !== undefined) pending.outcome = outcome;
    this.#requests.delete(requestId);
  }

  /** Returns the collected effects and clears the list. */
  take(): MemberEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
