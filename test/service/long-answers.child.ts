/** A server with a large state. The query `long` has a long answer, and `collections` counts the full ones since the last time. */
import { GCProfiler } from "node:v8";
import { runService } from "hawser/run";

const state = Array.from({ length: 2_000_000 }, (_, id) => ({ id, name: `account ${id}` }));
let profiler: GCProfiler | undefined;

function query(bytes: Uint8Array): Uint8Array {
  if (new TextDecoder().decode(bytes) === "long") return new Uint8Array(200_000).fill(state.length);
  const full = profiler?.stop().statistics.filter(({ gcType }) => gcType === "MarkSweepCompact");
  profiler = new GCProfiler();
  profiler.start();
  return Uint8Array.of(full?.length ?? 0);
}

const { server } = await runService({
  stateMachine: { apply: (command) => command, query, *snapshot() {}, async restore() {} },
  defaults: { address: "tcp://127.0.0.1:0", adminAddress: "http://127.0.0.1:0", logLevel: "error" },
});
console.log(server.address);
