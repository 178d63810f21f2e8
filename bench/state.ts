/** `npm run bench -- state` measures snapshots and restarts of a server with a large state. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { ObserverAnswers, ObserverRequest } from "./sessions/requests.ts";
import type { SnapshotMeasurements } from "./show/state.ts";
import type { StateAnswers, StateRequest } from "./state/requests.ts";
import { killPeersAtExit, Peer } from "./transport/process.ts";

const options = readOptions({ mebibytes: "another length of the state than 1024" });
const mebibytes = Number(options.mebibytes ?? (options.quick ? 20 : 1_024));
killPeersAtExit();
report("state", { mebibytes, view: await measure("view"), copy: await measure("copy") });

async function measure(kind: "view" | "copy"): Promise<SnapshotMeasurements> {
  progress(kind === "view" ? "with snapshotView" : "without");
  const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
  const startServerPeer = () =>
    Peer.start<StateRequest, StateAnswers>("../state/server.child.ts", directory, mebibytes, kind);
  try {
    const server = await startServerPeer();
    const observer = await Peer.start<ObserverRequest, ObserverAnswers>(
      "../sessions/observer.child.ts",
      server.port,
      1_024,
    );
    const beganAt = Date.now();
    await observer.ask({ kind: "begin" });
    const { from, until, grownBytes } = await server.ask({ kind: "snapshot" });
    // The period starts 100 ms early, because the state machine makes its view before the engine is called.
    const during = await observer.ask({ kind: "end", from: from - 100, until });
    const calm = await observer.ask({ kind: "end", from: beganAt, until: from - 1_000 });
    await observer.stop();
    await server.stop();
    const next = await startServerPeer();
    const { tookMs, values } = await next.ask({ kind: "start" });
    await next.stop();
    if (values !== mebibytes * 1_024) throw new Error(`${values} values are left`);
    return {
      calmMaxMs: calm.maxMs,
      duringP50Ms: during.p50Ms,
      duringMaxMs: during.maxMs,
      snapshotMs: until - from,
      grownMebibytes: grownBytes / 2 ** 20,
      restartMs: tookMs,
    };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
