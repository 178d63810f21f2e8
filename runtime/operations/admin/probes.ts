import type { Server } from "../../server/server.ts";
import { problemsOf } from "../monitoring/problems.ts";
import type { Health, Readiness } from "./answers.ts";
import { type Answer, json } from "./http-answer.ts";
import { readinessOf } from "./readiness.ts";

/** Answers the probes of one member, at the admin endpoint and at the HTTP address. */
export class Probes {
  /** Whether the member is about to stop. It still serves, while load balancers learn that it is not ready. */
  isLeaving = false;
  readonly #server: Server;
  readonly #isLinked: (() => Promise<boolean>) | undefined;

  /** `isLinked`: whether the member's HTTP API has connected to the leader. */
  constructor(server: Server, isLinked?: () => Promise<boolean>) {
    this.#server = server;
    this.#isLinked = isLinked;
  }

  /**
   * A start that hangs is unhealthy, because a restart may help. A member that has started stays healthy, because it could
   * not start again without a snapshot from the others.
   */
  healthz(): Answer {
    const { phase, loading, appliedIndex } = this.#server.status();
    const health: Health = loading === undefined ? { phase } : { phase, loading: { ...loading, appliedIndex } };
    return json(phase === "starting" && loading?.isStalled === true ? 503 : 200, health);
  }

  async readyz(): Promise<Answer> {
    const readiness = await this.readiness();
    return json(readiness.ready ? 200 : 503, readiness);
  }

  async readiness(): Promise<Readiness> {
    if (this.isLeaving) return { ready: false, reason: "the server is about to stop" };
    const facts = this.#server.problemFacts();
    const readiness = readinessOf(problemsOf(facts));
    if (!readiness.ready || facts.leadership.role === "leader") return readiness;
    // Otherwise the first callers of a new member would be the ones who find out that its link does not work.
    return (await this.#isLinked?.()) === false ? readinessOf(problemsOf({ ...facts, isCutOff: true })) : readiness;
  }
}
