/**
 * `npm run bench -- timers` measures the replicated core with 100,000 and with a million timers and idempotency keys. It
 * shows whether the cost of each grows with their number. See bench/README.md.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { StateMachine } from "hawser/server";
import type { LogRecord } from "../generated/log/messages.ts";
import { ReplicatedState } from "../runtime/protocol/replicated/replicated-state.ts";
import { median } from "./measure.ts";
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import type { RetainedMeasurements } from "./show/timers.ts";

const counts = readOptions().quick ? [20_000] : [100_000, 1_000_000];
const ENTRY_COMMANDS = 1_000;
const DAY_MS = 86_400_000;
const RESULT = new Uint8Array(16);

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

/** An empty command does nothing. Any other sets the timer that it names, to a pseudo-random time within a day. */
const machine: StateMachine = {
  apply(command, { id, atUnixMs, timers }) {
    if (command.length > 0) timers.set(Buffer.from(command).toString(), atUnixMs + 1 + ((id * 2_654_435_761) % DAY_MS));
    return RESULT;
  },
  timerFired() {},
  query: (query) => query,
  snapshot: () => [],
  restore: async () => {},
};

class Stage {
  readonly table = new ReplicatedState(machine);
  nowUnixMs = Date.UTC(2030, 0);
  /** The time of the entries so far, and of the longest, in milliseconds. */
  #totalMs = 0;
  #longestMs = 0;
  #requestId = 0;

  constructor() {
    this.#apply([{ type: "CreateSession", sessionId: "s", nonce: 1n, capabilities: {}, owner: "user alice" }]);
  }

  /** Applies a command for each number below `count`, with a timer or with a key. */
  fill(kind: "timers" | "keys", count: number): void {
    for (let first = 0; first < count; first += ENTRY_COMMANDS) {
      const lowestPendingRequestId = this.#requestId + 1;
      const records = Array.from({ length: ENTRY_COMMANDS }, (_, position): LogRecord => {
        const name = `00000000-0000-4000-8000-${String(first + position).padStart(12, "0")}`;
        const common = {
          type: "Commands",
          sessionId: "s",
          firstRequestId: ++this.#requestId,
          lowestPendingRequestId,
        } as const;
        return kind === "timers"
          ? { ...common, payloads: [Buffer.from(name)] }
          : { ...common, payloads: [new Uint8Array()], key: { name, keptFor: DAY_MS } };
      });
      this.nowUnixMs += 1;
      this.#apply(records);
    }
  }

  /** Lets all timers fire, and all keys expire. */
  drain(): void {
    this.nowUnixMs += 2 * DAY_MS;
    while (this.table.figures.timers + this.table.figures.keys > 0) this.#apply([]);
  }

  /** The times since the last call. */
  takeTimes(): { readonly totalMs: number; readonly longestMs: number } {
    const times = { totalMs: this.#totalMs, longestMs: this.#longestMs };
    this.#totalMs = 0;
    this.#longestMs = 0;
    return times;
  }

  #apply(records: readonly LogRecord[]): void {
    const { table, nowUnixMs: proposedAt } = this;
    const service = records.length === 0 ? ([{ type: "Wake" }] as const) : undefined;
    const check = table.service.checks.next(table.appliedIndex);
    const ms = processorMs(() =>
      table.applyEntry({ index: table.appliedIndex + 1, proposedAt, format: 2, records, service, check }),
    );
    this.#totalMs += ms;
    this.#longestMs = Math.max(this.#longestMs, ms);
  }
}

function measure(kind: "timers" | "keys", count: number): RetainedMeasurements {
  const stage = new Stage();
  const before = heapBytes();
  stage.fill(kind, count);
  const filling = stage.takeTimes();
  const bytes = heapBytes() - before;
  const viewMs = median([1, 2, 3].map(() => processorMs(() => stage.table.snapshot().return())));
  const records = [...stage.table.snapshot()];
  const restoreMs = processorMs(() => new ReplicatedState(machine).restore(stage.table.appliedIndex, records));
  records.length = 0;
  stage.drain();
  return {
    kind,
    count,
    addUs: (filling.totalMs * 1_000) / count,
    endUs: (stage.takeTimes().totalMs * 1_000) / count,
    restoreUs: (restoreMs * 1_000) / count,
    heapBytes: bytes / count,
    pauseMs: viewMs,
    longestEntryMs: filling.longestMs,
  };
}

/** The processor time of all threads, so that it includes garbage collection. */
function processorMs(run: () => unknown): number {
  const before = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

function heapBytes(): number {
  // The second collection waits until the buffers that the first has found are freed.
  collectGarbage();
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const kinds = ["timers", "keys"] as const;
// The first round lets the engine compile the code.
for (const kind of kinds) measure(kind, 20_000);
report("timers", { rows: kinds.flatMap((kind) => counts.map((count) => measure(kind, count))) });
