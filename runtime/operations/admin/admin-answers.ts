import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import type { Server } from "../../server/server.ts";
import type { PrometheusTelemetry } from "../../shared/telemetry/prometheus.ts";
import { problemsOf } from "../monitoring/problems.ts";
import type { AdminStatus, MemberStatus, Readiness, SessionsAnswer } from "./answers.ts";
import { limits } from "./limits.ts";
import { Sampler } from "./sampler.ts";
import { seriesIds } from "./series.ts";
import { serviceAnswer } from "./service-answer.ts";
import { type SessionsQuestion, sessionsPage } from "./session-page.ts";

/** Creates the endpoint's answers about a server. */
export class AdminAnswers {
  readonly #server: Server;
  readonly #telemetry: PrometheusTelemetry | undefined;
  readonly #sampler: Sampler;
  readonly #instanceId: string = randomUUID();
  readonly #startedAtUnixMs: number = Date.now();
  readonly #hawserVersion: string = hawserVersion();
  #scan: Promise<unknown> = Promise.resolve();
  #scansWaiting = 0;

  constructor(server: Server, telemetry: PrometheusTelemetry | undefined) {
    this.#server = server;
    this.#telemetry = telemetry;
    this.#sampler = new Sampler(server.status().memberId);
  }

  /** Takes one sample of the metrics for the charts. */
  takeSample(): void {
    if (this.#telemetry === undefined) return;
    this.#sampler.take(this.#telemetry.figures(), Date.now(), performance.now());
  }

  /** Every metric for Prometheus, with its media type; `undefined` without telemetry. */
  metrics(): { readonly text: string; readonly contentType: string } | undefined {
    const telemetry = this.#telemetry;
    return telemetry && { text: telemetry.text(), contentType: telemetry.contentType };
  }

  /** The server's status, with the samples after the one with this number. */
  status(afterSample: number, readiness: Readiness): AdminStatus {
    const intervalMs = limits.adminSampleIntervalMs;
    const facts = this.#server.problemFacts();
    return {
      instanceId: this.#instanceId,
      hawserVersion: this.#hawserVersion,
      startedAtUnixMs: this.#startedAtUnixMs,
      nowUnixMs: Date.now(),
      member: this.#memberStatus(),
      readiness,
      problems: problemsOf(facts),
      service: serviceAnswer(this.#server.serviceStatus()),
      samples: this.#telemetry ? { intervalMs, series: seriesIds, samples: this.#sampler.after(afterSample) } : null,
    };
  }

  /**
   * A page of sessions. Returns `undefined` if the answer is no longer wanted, and `busy` if too many searches are
   * waiting.
   */
  async sessions(question: SessionsQuestion, isWanted: () => boolean): Promise<SessionsAnswer | "busy" | undefined> {
    if (this.#scansWaiting >= limits.adminScansWaitingMax) return "busy";
    this.#scansWaiting += 1;
    const before = this.#scan;
    // Only one search runs at a time, because several together could take too much of the server's time.
    const scan = before.then(() => {
      this.#scansWaiting -= 1;
      return isWanted() ? sessionsPage(this.#server.eachSession(), question, isWanted) : undefined;
    });
    this.#scan = scan.catch(() => {});
    return scan;
  }

  #memberStatus(): MemberStatus {
    // Only operators get `logId`, because the secret of the members can be computed from it.
    const { leadership, committedIndex = null, logId, ...status } = this.#server.status();
    const { role } = leadership;
    return {
      ...status,
      committedIndex,
      role,
      leader: leadership.role === "leader" ? status.memberId : (leadership.leader ?? null),
      term: leadership.role === "leader" ? leadership.term : null,
    };
  }
}

function hawserVersion(): string {
  try {
    const { version }: { readonly version: string } = createRequire(import.meta.url)("hawser/package.json");
    return version;
  } catch {
    // The package's own files are missing, because a bundler has included only its code.
    return "unknown";
  }
}
