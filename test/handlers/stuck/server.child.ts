/** Runs the probe. A file, which is read at each call, says which handler misbehaves. */

import { spawnSync } from "node:child_process";
import fs, { readFileSync } from "node:fs";
import { open, url } from "node:inspector";
import { syncBuiltinESMExports } from "node:module";
import { Worker } from "node:worker_threads";
import { runService, startService } from "hawser";
import { limits } from "hawser/server";
import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import { withBatchedMigrations } from "../../../verify/shared/batched-migrations.ts";
import { built, Probe, type ProbeContext } from "../probe.ts";
import type { ChildOptions, Fault } from "./stage.ts";

const options: ChildOptions = JSON.parse(process.argv[2] as string);
const { faultFile, isEmbedded, isDebugged, delaysChecks, hasBusyThread, lacksProc, settings } = options;
const readFault = (): Partial<Fault> => JSON.parse(readFileSync(faultFile, "utf8"));

const behaviours = {
  loops({ tables }: Partial<ProbeContext> = {}) {
    if (probe.path === "commands.Run") tables.items.put({ number: 1_000, text: "must be undone" });
    for (let left = 100; left > 0; left -= 0);
  },
  backtracks: () => /^(a+)+$/.test(`${"a".repeat(60)}!`),
  allocates() {
    for (const parts = []; ;) parts.push(JSON.stringify({ count: parts.length }));
  },
  growsOneArray() {
    for (const numbers = []; ;) numbers.push(1);
  },
  fillsOneArray: () => new Array(200_000_000).fill(0).length,
  crashes: () => process.kill(process.pid, "SIGKILL"),
  lasts() {
    console.log("began");
    while (readFault().path !== undefined);
    return "done";
  },
  breaks() {
    // biome-ignore lint/suspicious/noDebugger: the test attaches a debugger
    debugger;
    return "done";
  },
  sleeps: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  // Like a handler that reads rows from a slow disk.
  waitsInSteps() {
    console.log("began");
    while (readFault().path !== undefined) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    return "done";
  },
  // `cat` ends when the test closes this process's input.
  waitsNatively: () => spawnSync("cat", { stdio: ["inherit", "ignore", "ignore"] }).status,
};

const probe = new Probe(1);
// Only a migration that begins as in 0.5.0 calls handlers within entries of the log.
const stateMachine = withBatchedMigrations(probe.service(), () => readFault().isLogged === true);
migratorOf(stateMachine)?.watchCalls({
  began(_, context) {
    const { path = "", isLogged, behaviour = "loops" } = readFault();
    probe.path = isLogged === (context !== undefined) ? path : "";
    probe.action = behaviours[behaviour];
  },
  ended() {},
});

if (isDebugged) {
  open(0, "127.0.0.1");
  console.log(`inspector ${url()}`);
}
if (delaysChecks) Object.assign(limits, { lastCheckAfterMs: 3_600_000 });
if (hasBusyThread) new Worker("for (;;);", { eval: true, execArgv: [] }).unref();
if (lacksProc) {
  const { openSync } = fs;
  fs.openSync = (path, ...rest) => openSync(path === "/proc/thread-self/stat" ? "/no-proc" : path, ...rest);
  syncBuiltinESMExports();
}
const program = { stateMachine, api: built.api };
if (isEmbedded) {
  const running = await startService({ ...program, settings });
  process.once("SIGTERM", () => void running.stop().then(() => process.exit(0)));
} else await runService({ ...program, defaults: settings, args: [] });
console.log("serving");
