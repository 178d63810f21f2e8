/**
 * A server with a large state. The query `long` has a long answer, `cache` keeps a large buffer, and `garbage` makes short-lived
 * objects. `flags` gives a hash of V8's flags, and `collections` counts the full ones since the last time.
 */
import { cachedDataVersionTag, GCProfiler } from "node:v8";
import { runService } from "hawser/run";

const state = Array.from({ length: 2_000_000 }, (_, id) => ({ id, name: `account ${id}` }));
const cache: Uint8Array[] = [];
let profiler: GCProfiler | undefined;

function query(bytes: Uint8Array): Uint8Array {
  const name = new TextDecoder().decode(bytes);
  if (name === "long") return new Uint8Array(200_000).fill(state.length);
  if (name === "cache") return Uint8Array.of(cache.push(new Uint8Array(100 * 2 ** 20)));
  if (name === "flags") return new TextEncoder().encode(`${cachedDataVersionTag()}`);
  if (name === "garbage") return Uint8Array.of(state.slice(0, 20_000).map(({ id }) => ({ id })).length);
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
