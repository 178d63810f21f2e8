/** Measures what `consistentWatches` costs a server, beside one whose clients lack it. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../measure.ts";
import { progress } from "../report.ts";
import type { OwnWritesMeasurements } from "../show/watchers.ts";
import { Peer } from "../transport/process.ts";
import type { CrowdAnswers, CrowdRequest, RequestToServer, ServerAnswers } from "./requests.ts";

/** A multiple of the answers after which a client renews its credit. */
const COMMANDS_EACH = 4;

const CASES = [
  { label: "no watches", keys: "none", isLone: false, changes: "own" },
  { label: "commands change no watch", keys: "same", isLone: false, changes: "unwatched" },
  { label: "each command changes its own client's watch", keys: "own", isLone: false, changes: "own" },
  { label: "all commands change the watch of all", keys: "same", isLone: false, changes: "same" },
  { label: "lone commands change the watch of all", keys: "same", isLone: true, changes: "same" },
] as const;

export async function measureOwnWrites(directory: string, isQuick: boolean): Promise<OwnWritesMeasurements> {
  const [watchers, rounds] = isQuick ? [50, 1] : [1_000, 11];
  const sides = [
    await startSide("hawser", directory, watchers),
    await startSide("consistent", directory, watchers),
  ] as const;
  const cases: OwnWritesMeasurements["cases"][number][] = [];
  for (const each of CASES) {
    progress(each.label);
    for (const { crowd } of sides) await crowd.ask({ kind: "watch", keys: each.keys });
    const pairs: [number, number][] = [];
    // The first round warms up.
    for (let round = 0; round <= rounds; round++) {
      const pair: [number, number] = [0, 0];
      for (const at of round % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const))
        pair[at] = await measure(sides[at], each);
      if (round > 0) pairs.push(pair);
    }
    cases.push({
      label: each.label,
      plainUs: median(pairs.map(([plain]) => plain)),
      consistentUs: median(pairs.map(([, consistent]) => consistent)),
      ratio: median(pairs.map(([plain, consistent]) => consistent / plain)),
    });
  }
  return { watchers, cases };
}

async function measure(side: Side, { isLone, changes }: (typeof CASES)[number]): Promise<number> {
  const { crowd, watchers } = side;
  const [before, writers] = [await settledCpuMs(side), isLone ? 1 : watchers];
  for (let count = 0; count < COMMANDS_EACH; count++) {
    const change = await crowd.ask({ kind: "submit", writers, changes });
    if (changes === "same") await crowd.ask({ kind: "await", change, watchers });
  }
  return (1_000 * ((await settledCpuMs(side)) - before)) / (COMMANDS_EACH * writers);
}

async function settledCpuMs({ server }: Side): Promise<number> {
  for (let cpuMs = await server.ask({ kind: "cpu" }), earlierMs = -1e3; ; cpuMs = await server.ask({ kind: "cpu" })) {
    if (cpuMs - earlierMs < 2) return cpuMs;
    earlierMs = cpuMs;
    await sleep(50);
  }
}

interface Side {
  readonly watchers: number;
  readonly server: Peer<RequestToServer, ServerAnswers>;
  readonly crowd: Peer<CrowdRequest, CrowdAnswers>;
}

async function startSide(kind: "hawser" | "consistent", directory: string, watchers: number): Promise<Side> {
  const server = await Peer.start<RequestToServer, ServerAnswers>(
    "../watchers/server.child.ts",
    "hawser",
    join(directory, `own-${kind}`),
  );
  return { watchers, server, crowd: await Peer.start("../watchers/crowd.child.ts", kind, server.port, watchers) };
}
