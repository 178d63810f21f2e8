import { limits as clientSessionLimits } from "../../runtime/protocol/client/limits.ts";
import type { CurveOptions } from "../../runtime/security/keys/curve-options.ts";
import { parseTcpAddress } from "../../runtime/transport/network/tcp-address.ts";
import { Curve } from "../../runtime/transport/zmtp/curve/index.ts";
import type { MechanismMaker } from "../../runtime/transport/zmtp/mechanism.ts";
import { nullMechanism } from "../../runtime/transport/zmtp/null-mechanism.ts";
import { clockOutcome } from "./clock.ts";
import { type Finding, type Outcome, problem, warning } from "./finding.ts";
import { type ServerLink, shakeHands } from "./handshake.ts";
import { openSocket, resolveName } from "./network.ts";
import { recheck } from "./recheck.ts";
import { SessionCheck } from "./session-check.ts";
import { type CreatedSession, type Redirection, sessionOutcome } from "./session-problem.ts";
import { StepTime } from "./step-time.ts";

/** Options of `examine`. */
export interface ExaminationOptions {
  /** The address of the first member to examine: `tcp://HOST:PORT`. */
  readonly endpoint: string;
  /** This client's keys and the servers' keys; `undefined` for no encryption. */
  readonly curve: CurveOptions | undefined;
  /** Time limit for each step. */
  readonly timeoutMs: number;
  /** Ends the examination. An open session is closed first. */
  readonly signal: AbortSignal;
  /** Reads this machine's wall clock. */
  readonly unixMs: () => number;
  /** Called with each step when it is done. */
  readonly onStep: (step: Step) => void;
}

/** The steps in their order. */
export type StepName = "resolve" | "connect" | "handshake" | "session" | "clock" | "close";

/** The result of one step. */
export interface Step {
  /** The address of the member. */
  readonly address: string;
  readonly name: StepName;
  readonly status: "fine" | "warning" | "failed";
  /** Left out for steps that take no time. */
  readonly durationMs?: number;
  readonly detail: string;
}

/** A finding, with the address of the member. */
export interface LocatedFinding extends Finding {
  readonly address: string;
}

/** All steps and findings. */
export interface Examination {
  readonly endpoint: string;
  /** Whether clients are served. This is the case if there are no problems, even if there are warnings. */
  readonly healthy: boolean;
  readonly steps: readonly Step[];
  readonly findings: readonly LocatedFinding[];
}

/**
 * Connects to the cluster like a client, step by step, from member to member until one leads. Rejects with the reason
 * of `signal`, and with `InvalidArgumentError` for an invalid endpoint or key.
 */
export async function examine(options: ExaminationOptions): Promise<Examination> {
  const steps: Step[] = [];
  const findings: LocatedFinding[] = [];
  const visited = new Set<string>();
  let address: string | undefined = options.endpoint;
  while (address !== undefined) {
    visited.add(address);
    const visit = new MemberCheck(address, options, steps, findings);
    const leader: Redirection | undefined = await visit.run(visited);
    address = leader?.leader.address;
  }
  return {
    endpoint: options.endpoint,
    healthy: !findings.some(({ severity }) => severity === "problem"),
    steps,
    findings,
  };
}

/** The steps at one member. */
class MemberCheck {
  readonly #address: string;
  readonly #options: ExaminationOptions;
  readonly #steps: Step[];
  readonly #findings: LocatedFinding[];

  constructor(address: string, options: ExaminationOptions, steps: Step[], findings: LocatedFinding[]) {
    this.#address = address;
    this.#options = options;
    this.#steps = steps;
    this.#findings = findings;
  }

  /** Performs the steps. Returns the member to visit next, if there is one. */
  async run(visited: ReadonlySet<string>): Promise<Redirection | undefined> {
    const { host, port } = parseTcpAddress(this.#address, "connect");
    const mechanism = this.#mechanism();
    const hosts = await this.#take("resolve", (time) => resolveName(host, time));
    if (hosts === undefined) return undefined;
    const open = await this.#take("connect", (time) => openSocket(hosts, port, time));
    if (open === undefined) return undefined;
    const link = await this.#take("handshake", async (time) => {
      const outcome = await shakeHands(open.socket, mechanism, time);
      return "problem" in outcome ? await this.#recheck(outcome.problem, open.host, port) : outcome;
    });
    if (link === undefined) return undefined;
    try {
      return await this.#askForSession(link, visited);
    } finally {
      await link.finish();
    }
  }

  /** Returns the problem, or a more precise one if a second connection shows it. */
  async #recheck(found: Finding, host: string, port: number): Promise<Outcome<never>> {
    const { curve, signal: interruption } = this.#options;
    const mechanism = curve === undefined ? "NULL" : "CURVE";
    return (await recheck(found.code, { host, port, mechanism, interruption })) ?? { problem: found };
  }

  #mechanism(): MechanismMaker {
    const { curve } = this.#options;
    return curve === undefined ? nullMechanism : new Curve(curve).clientMechanism(this.#address);
  }

  async #askForSession(link: ServerLink, visited: ReadonlySet<string>): Promise<Redirection | undefined> {
    const { signal, timeoutMs, unixMs } = this.#options;
    const address = this.#address;
    signal.throwIfAborted();
    const visit = new SessionCheck(link, { address, timeoutMs, unixMs });
    const answer = await this.#take<CreatedSession | Redirection>("session", async () => {
      const said = await visit.open(signal);
      if (signal.aborted && said.type === "created") await visit.close();
      signal.throwIfAborted();
      return withoutCircles(sessionOutcome(said, { address, timeoutMs }), visited);
    });
    if (answer === undefined || answer.type === "redirected") return answer;
    await this.#take("clock", async () => clockOutcome(answer));
    await this.#take("close", () => closeSession(visit, answer));
    signal.throwIfAborted();
    return undefined;
  }

  /** Performs one step and notes its result. Returns `undefined` if the visit ends with it. */
  async #take<Value>(name: StepName, work: (time: StepTime) => Promise<Outcome<Value>>): Promise<Value | undefined> {
    const { timeoutMs, signal } = this.#options;
    const time = new StepTime(timeoutMs, signal);
    const startedAt = performance.now();
    try {
      const outcome = await work(time);
      const durationMs = name === "clock" ? undefined : performance.now() - startedAt;
      this.#note(name, outcome, durationMs);
      return "value" in outcome ? outcome.value : undefined;
    } finally {
      time.end();
    }
  }

  #note(name: StepName, outcome: Outcome<unknown>, durationMs: number | undefined): void {
    const address = this.#address;
    const found = "value" in outcome ? [...(outcome.warnings ?? []), ...slowness(name, durationMs)] : [outcome.problem];
    for (const finding of found) this.#findings.push({ address, ...finding });
    const step: Step = {
      address,
      name,
      status: "problem" in outcome ? "failed" : found.length > 0 ? "warning" : "fine",
      ...(durationMs === undefined ? {} : { durationMs: Math.round(durationMs * 1_000) / 1_000 }),
      detail: "problem" in outcome ? outcome.problem.code : outcome.detail,
    };
    this.#steps.push(step);
    this.#options.onStep(step);
  }
}

/** If the members redirect a client in a loop, none of them leads. */
function withoutCircles(
  outcome: Outcome<CreatedSession | Redirection>,
  visited: ReadonlySet<string>,
): Outcome<CreatedSession | Redirection> {
  if ("problem" in outcome || outcome.value.type !== "redirected") return outcome;
  const { address } = outcome.value.leader;
  if (!visited.has(address) && visited.size <= clientSessionLimits.redirectsMax) return outcome;
  return problem(
    "leaders-in-circle",
    `The members redirect clients in a loop: ${[...visited, address].join(" → ")}.`,
    "An election may be in progress, so try again. If the problem persists, compare the option members of all servers. One of them may give a name the address of another member.",
  );
}

async function closeSession(visit: SessionCheck, { message, version }: CreatedSession): Promise<Outcome<void>> {
  if (await visit.close()) return { value: undefined, detail: "the session is closed" };
  const after = version === 1 ? "its session timeout" : `${message.sessionTimeout} ms`;
  const finding = warning(
    "not-closed",
    `The server did not confirm that the session is closed, but it ends by itself after ${after}.`,
    "Try again. If the problem persists, the server cannot commit the end of the session: check its store and its load.",
  );
  return { value: undefined, detail: "not confirmed", warnings: [finding] };
}

function slowness(name: StepName, durationMs: number | undefined): readonly Finding[] {
  const { limitMs, cure } = slow[name];
  if (durationMs === undefined || durationMs <= limitMs) return [];
  const what = `The step ${name} took ${durationMs.toFixed(0)} ms; more than ${limitMs} ms is slow.`;
  return [warning("slow", what, cure)];
}

/** The time after which each step counts as slow, and what to check then. */
const slow: Readonly<Record<StepName, { readonly limitMs: number; readonly cure: string }>> = {
  resolve: { limitMs: 200, cure: "Check this machine's name servers: the first one may be down." },
  connect: {
    limitMs: 300,
    cure: "This step is one round trip, so check the network. A time of about 1, 3 or 7 s shows that packets are lost.",
  },
  handshake: {
    limitMs: 1_000,
    cure: "This step is one to three round trips and little work. Either the network is slow, or the server is overloaded.",
  },
  session: {
    limitMs: 1_000,
    cure: "Creating a session commits a log entry. Check the server's disk or store, its load, and the function in its option authorize.",
  },
  clock: { limitMs: Number.POSITIVE_INFINITY, cure: "" },
  close: { limitMs: 1_000, cure: "Closing a session commits a log entry. Check the server's disk or store." },
};
