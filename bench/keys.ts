/**
 * `npm run bench -- keys` measures the sustained rate of keyed commands with the default limits. See bench/README.md.
 */
import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Reading } from "./keys/server.child.ts";
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { KeysSpan } from "./show/keys.ts";
import { killPeersAtExit, Peer } from "./transport/process.ts";

const options = readOptions({ rate: "commands a second that the client tries to send. Default: 6000" });
const offeredPerSecond = Number(options.rate ?? 6_000);
const [spanCount, spanSeconds] = options.quick ? [2, 3] : [4, 60];

const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
killPeersAtExit();
process.on("exit", () => rmSync(directory, { recursive: true, force: true }));

cpSync(join(import.meta.dirname, "../templates/go"), directory, { recursive: true });
cpSync(join(import.meta.dirname, "keys/main.go"), join(directory, "main.go"));
execFileSync("go", ["build", "-trimpath", "-o", "load", "."], { cwd: directory, stdio: "inherit" });

const server = await Peer.start<{ kind: "read" }, { read: Reading }>(
  "../keys/server.child.ts",
  join(directory, "data"),
);
const env = { URLS: `http://127.0.0.1:${server.port}`, TOKEN: "ann", RATE: String(offeredPerSecond) };
const client = spawn(join(directory, "load"), { env, stdio: "inherit" }).on("exit", () => process.exit(1));
process.on("exit", () => client.kill());

const spans: KeysSpan[] = [];
let before = await server.ask({ kind: "read" });
for (let span = 1; span <= spanCount; span++) {
  progress(`span ${span} of ${spanCount}`);
  await sleep(1_000 * spanSeconds);
  const after = await server.ask({ kind: "read" });
  const commands = after.commands - before.commands;
  spans.push({
    untilSeconds: span * spanSeconds,
    perSecond: (1_000 * commands) / (after.atMs - before.atMs),
    serverUs: (after.cpuUs - before.cpuUs) / commands,
    refusals: after.refusals - before.refusals,
    keysMebibytes: after.keyBytes / 2 ** 20,
  });
  before = after;
}
report("keys", { offeredPerSecond, spans });
process.exit();
