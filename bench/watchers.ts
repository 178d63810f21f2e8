/** `npm run bench -- watchers` measures what a change costs a server with many watchers. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "hawser/client";
import { median, percentile } from "./measure.ts";
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { ChangeMeasurements, WatchCase } from "./show/watchers.ts";
import { killPeersAtExit, Peer } from "./transport/process.ts";
import { measureOwnWrites } from "./watchers/own-writes.ts";
import type { CrowdAnswers, CrowdRequest, RequestToServer, ServerAnswers } from "./watchers/requests.ts";

const options = readOptions({ watchers: "another number of watchers than 10000" });
const watchers = Number(options.watchers ?? (options.quick ? 200 : 10_000));
const rounds = options.quick ? 1 : 3;
/** A multiple of the answers after which a client renews its credit, so that each round includes that cost. */
const LONE_CHANGES = 4;
const RUN_CHANGES = 200;

const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
killPeersAtExit();
process.on("exit", () => rmSync(directory, { recursive: true, force: true }));

const hawser = await startSide("hawser");
const bare = await startSide("bare");
const writer = await connect({ members: { a: `tcp://127.0.0.1:${hawser.server.port}` } });
const samples = new Map<WatchCase, ChangeMeasurements[]>();
let commandsMs: number[] = [];
let bareWrites = 0;
for (let round = 1; round <= rounds; round++) {
  progress(`round ${round} of ${rounds}`);
  await measureRound();
}
const cases = {
  none: medians("none"),
  own: medians("own"),
  same: medians("same"),
  lone: medians("lone"),
  bare: medians("bare"),
};
report("watchers", { watchers, cases, ownWrites: await measureOwnWrites(directory, options.quick === true) });
await writer.close();
process.exit();

function medians(kind: WatchCase): ChangeMeasurements {
  const middle = (name: keyof ChangeMeasurements) => median((samples.get(kind) ?? []).map((sample) => sample[name]));
  return { cpuMs: middle("cpuMs"), answers: middle("answers"), commandP99Ms: middle("commandP99Ms") };
}

async function measureRound(): Promise<void> {
  await hawser.crowd.ask({ kind: "watch", keys: "none" });
  await measure("none", hawser, RUN_CHANGES, () => run(() => 0, 0));
  await hawser.crowd.ask({ kind: "watch", keys: "own" });
  await measure("own", hawser, RUN_CHANGES, () => run((n) => n % watchers, 1));
  await hawser.crowd.ask({ kind: "watch", keys: "same" });
  await measure("same", hawser, RUN_CHANGES, () => run(() => 0, watchers));
  await measure("lone", hawser, LONE_CHANGES, async () => {
    for (let count = 0; count < LONE_CHANGES; count++) {
      await hawser.crowd.ask({ kind: "await", change: await change(0), watchers });
    }
  });
  await measure("bare", bare, LONE_CHANGES, async () => {
    for (let count = 0; count < LONE_CHANGES; count++) {
      await bare.server.ask({ kind: "write" });
      bareWrites += 1;
      await bare.crowd.ask({ kind: "await", change: bareWrites, watchers });
    }
  });
}

/** Submits one change after the other, and waits until this many watchers have seen the last one. */
async function run(keyOf: (count: number) => number, concerned: number): Promise<void> {
  let last = 0;
  for (let count = 0; count < RUN_CHANGES; count++) last = await change(keyOf(count));
  await hawser.crowd.ask({ kind: "await", change: last, watchers: concerned });
}

async function change(key: number): Promise<number> {
  const began = performance.now();
  const result = await writer.submit(Buffer.from(String(key)));
  commandsMs.push(performance.now() - began);
  return Number(Buffer.from(result).toString());
}

async function measure(kind: WatchCase, side: Side, changes: number, act: () => Promise<void>): Promise<void> {
  const before = await settled(side);
  commandsMs = [];
  await act();
  const after = await settled(side);
  const cpuMs = (after.cpuMs - before.cpuMs) / changes;
  const answers = (after.answers - before.answers) / changes;
  const commandP99Ms = commandsMs.length === 0 ? 0 : percentile(commandsMs, 0.99);
  samples.set(kind, [...(samples.get(kind) ?? []), { cpuMs, answers, commandP99Ms }]);
}

/** The totals, once the server has read what the clients have sent in return. */
async function settled({ server, crowd }: Side): Promise<{ readonly cpuMs: number; readonly answers: number }> {
  for (let cpuMs = await server.ask({ kind: "cpu" }), earlierMs = -1e3; ; cpuMs = await server.ask({ kind: "cpu" })) {
    if (cpuMs - earlierMs < 2) return { cpuMs, answers: await crowd.ask({ kind: "await", change: 0, watchers: 0 }) };
    earlierMs = cpuMs;
    await sleep(100);
  }
}

interface Side {
  readonly server: Peer<RequestToServer, ServerAnswers>;
  readonly crowd: Peer<CrowdRequest, CrowdAnswers>;
}

async function startSide(kind: "hawser" | "bare"): Promise<Side> {
  const server = await Peer.start<RequestToServer, ServerAnswers>("../watchers/server.child.ts", kind, directory);
  const crowd = await Peer.start<CrowdRequest, CrowdAnswers>("../watchers/crowd.child.ts", kind, server.port, watchers);
  return { server, crowd };
}
