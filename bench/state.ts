/** `npm run bench -- state` measures snapshots and restarts of a server with a large state. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { StateFigures } from "./charts/recorded.ts";
import { recordFigures } from "./figures.ts";
import type { ObserverAnswers, ObserverQuestion } from "./sessions/questions.ts";
import type { StateAnswers, StateQuestion } from "./state/questions.ts";
import { killPeers, Peer } from "./transport/process.ts";

const help = `npm run bench -- state [--mebibytes N[,N]] [--only view|copy]

--mebibytes   other lengths of the state than ${[100, 1_024]}
--only        only a state machine with, or without, the method snapshotView

The table goes to standard output. A run without options also writes the part "state" of bench/figures.json.`;

process.on("exit", killPeers);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => process.exit(130));
await main();

async function main(): Promise<void> {
  const options = { mebibytes: { type: "string" }, only: { type: "string" }, help: { type: "boolean" } } as const;
  const { values } = parseArgs({ options });
  if (values.help) {
    console.log(help);
    return;
  }
  const lengths = values.mebibytes?.split(",").map(Number) ?? [100, 1_024];
  const kinds = values.only === undefined ? ["view", "copy"] : [values.only];
  const rows: StateFigures[] = [];
  for (const mebibytes of lengths) for (const kind of kinds) rows.push(await measure(mebibytes, kind));
  console.table(rows);
  if (values.mebibytes === undefined && values.only === undefined) recordFigures("state", { rows });
}

async function measure(mebibytes: number, kind: string): Promise<StateFigures> {
  const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
  const startServerPeer = () =>
    Peer.start<StateQuestion, StateAnswers>("../state/server.child.ts", directory, mebibytes, kind);
  try {
    const server = await startServerPeer();
    const observer = await Peer.start<ObserverQuestion, ObserverAnswers>(
      "../sessions/observer.child.ts",
      server.port,
      1_024,
    );
    const beganAt = Date.now();
    await observer.ask({ kind: "begin" });
    const { from, until, grownBytes } = await server.ask({ kind: "snapshot" });
    // The state machine gives its view before the engine is called.
    const during = await observer.ask({ kind: "end", from: from - 100, until });
    const calm = await observer.ask({ kind: "end", from: beganAt, until: from - 1_000 });
    await observer.stop();
    await server.stop();
    const next = await startServerPeer();
    const { tookMs, values } = await next.ask({ kind: "start" });
    await next.stop();
    if (values !== mebibytes * 1_024) throw new Error(`${values} values are left`);
    return {
      mebibytes,
      kind,
      calmMaxMs: calm.maxMs,
      duringP50Ms: during.p50Ms,
      duringP99Ms: during.p99Ms,
      duringMaxMs: during.maxMs,
      snapshotMs: until - from,
      grownMebibytes: grownBytes / 2 ** 20,
      restartMebibytesPerSecond: (mebibytes * 1_000) / tookMs,
    };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
