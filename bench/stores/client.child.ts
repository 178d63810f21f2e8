/** The client process of one stack. It answers each message `[name, ...arguments]` of its parent by that call of `calls`. */
import { percentile } from "../measure.ts";
import { callAt, type Delays, poissonTimes } from "./arrivals.ts";
import { openLoad } from "./clients.ts";
import { WrongResultError } from "./expect.ts";
import type { Caller, Load } from "./loads.ts";
import type { TailPercentiles } from "./measurements.ts";
import type { WorkloadName } from "./plan.ts";
import { type Place, range, type Shape } from "./task.ts";

export interface ClientCalls {
  open(workload: WorkloadName, stack: string, place: Place): Promise<void>;
  /** Opens the connections for the next turns. */
  connect(shape: Shape): Promise<void>;
  disconnect(): Promise<void>;
  /** Like `turn`, but makes exactly `count` operations, however long they take, and measures nothing. */
  warmUp(count: number): Promise<void>;
  /** Each caller begins an operation when its last one has ended, until the time is over. */
  turn(durationMs: number): Promise<Turn>;
  /** The percentiles of all turns since the last call. */
  takeLatencies(): Promise<{ readonly p50Ms: number; readonly p99Ms: number }>;
  /** Operations begin when they are due, on one connection after the other. */
  pacedTurn(pace: Pace): Promise<PacedTurn>;
  /** Like `pacedTurn`, but without a measurement. */
  leadIn(pace: Pace): Promise<void>;
  /** The percentiles of all paced turns since the last call. */
  takeTail(): Promise<TailPercentiles>;
  check(): Promise<void>;
  /** Changes the store without the model, and resolves with what the check then says. */
  sabotage(): Promise<string>;
}

/** A turn includes the wait for its last answers. */
export interface Turn {
  readonly count: number;
  readonly durationMs: number;
  readonly clientUs: number;
  readonly p50Ms: number;
}

export interface Pace {
  readonly perSecond: number;
  readonly durationMs: number;
  readonly seed: number;
}

export interface PacedTurn {
  readonly count: number;
  readonly p99Ms: number;
}

let load: Load;
let callers: Caller[] = [];
let inFlight = 0;
let latencies: number[] = [];
const pacedTurns: Delays[] = [];

const calls: ClientCalls = {
  async open(workload, name, place) {
    load = await openLoad(workload, name, place);
  },
  async connect(shape) {
    inFlight = shape.inFlight;
    while (callers.length < shape.connections) {
      const count = Math.min(CONNECTING_MAX, shape.connections - callers.length);
      callers.push(...(await Promise.all(range(count).map(() => load.connect(shape)))));
    }
  },
  async disconnect() {
    await Promise.all(callers.map((caller) => caller.close?.()));
    callers = [];
  },
  async warmUp(count) {
    let left = count;
    await closedLoop(() => left-- > 0);
    latencies = [];
  },
  async turn(durationMs) {
    const countBefore = latencies.length;
    const usedBefore = process.cpuUsage();
    const startedAt = performance.now();
    await closedLoop((now) => now < startedAt + durationMs);
    const { user, system } = process.cpuUsage(usedBefore);
    return {
      count: latencies.length - countBefore,
      durationMs: performance.now() - startedAt,
      clientUs: user + system,
      p50Ms: percentile(latencies.slice(countBefore), 0.5),
    };
  },
  async takeLatencies() {
    const taken = latencies;
    latencies = [];
    return { p50Ms: percentile(taken, 0.5), p99Ms: percentile(taken, 0.99) };
  },
  async pacedTurn(pace) {
    const delays = await paced(pace);
    pacedTurns.push(delays);
    return { count: delays.latencyMs.length, p99Ms: percentile(delays.latencyMs, 0.99) };
  },
  leadIn: async (pace) => void (await paced(pace)),
  async takeTail() {
    const taken = pacedTurns.splice(0);
    const all = (name: keyof Delays) => Float64Array.from(taken.flatMap((delays) => [...delays[name]]));
    const [latency, lateness] = [all("latencyMs"), all("latenessMs")];
    return {
      p50Ms: percentile(latency, 0.5),
      p99Ms: percentile(latency, 0.99),
      p999Ms: percentile(latency, 0.999),
      lateP50Ms: percentile(lateness, 0.5),
      lateP99Ms: percentile(lateness, 0.99),
    };
  },
  check: () => load.check(),
  async sabotage() {
    await load.sabotage();
    try {
      await load.check();
    } catch (error) {
      if (error instanceof WrongResultError) return error.message;
      throw error;
    }
    throw new Error("the check has not noticed the sabotage");
  },
};

async function closedLoop(mayBegin: (now: number) => boolean): Promise<void> {
  await Promise.all(callers.flatMap((caller) => range(inFlight).map(() => repeat(caller, mayBegin))));
}

async function repeat(caller: Caller, mayBegin: (now: number) => boolean): Promise<void> {
  let now = performance.now();
  while (mayBegin(now)) {
    const sentAt = now;
    await caller.operate();
    now = performance.now();
    latencies.push(now - sentAt);
  }
}

function paced({ perSecond, durationMs, seed }: Pace): Promise<Delays> {
  return callAt(poissonTimes(perSecond, durationMs, seed), (index) => callers[index % callers.length]!.operate());
}

// An error ends this process with its stack on the terminal, and the parent then ends the run.
process.on("message", ([name, ...args]: [keyof ClientCalls, ...unknown[]]) => {
  void Reflect.apply(calls[name], calls, args).then((result: unknown) => process.send?.({ result }));
});
process.on("disconnect", () => process.exit(0));

/** More connections at once would overflow the backlog of some servers. */
const CONNECTING_MAX = 100;
