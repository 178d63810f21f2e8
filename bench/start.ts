/** `npm run bench -- start` measures the starts of a new project's server and of the command `hawser`. See bench/README.md. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { median } from "./measure.ts";
import { HAWSER, newProject } from "./new-project.ts";
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import type { StartCost } from "./show/start.ts";

/** A module that makes a process print its resource usage when it exits. */
const METER = `data:text/javascript,process.on("SIGUSR2", () => process.exit()).on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  console.error(JSON.stringify({ cpuMs: (userCPUTime + systemCPUTime) / 1000, mebibytes: maxRSS / 1024 }));
});`;
const ADDRESSES = {
  ADDRESS: "tcp://127.0.0.1:0",
  ADMIN_ADDRESS: "http://127.0.0.1:0",
  HTTP_ADDRESS: "http://127.0.0.1:0",
};
const PROGRAMS = {
  "a new project serves": ["dist/server.js"],
  "`hawser check`": [HAWSER, "check", "schema.yaml"],
  "`hawser --version`": [HAWSER, "--version"],
  "an empty Node": ["--eval", "0"],
};

const rounds = readOptions().quick ? 1 : 9;
const folder = newProject();
try {
  execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "--noCheck"], { cwd: folder, stdio: "inherit" });
  const runs: StartCost[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const [what, args] of Object.entries(PROGRAMS)) runs.push({ what, ...(await measure(args, `data-${round}`)) });
  }
  const rows = Object.keys(PROGRAMS).map((what) => {
    const middle = (name: Exclude<keyof StartCost, "what">) =>
      median(runs.filter((run) => run.what === what).map((run) => run[name]));
    return { what, elapsedMs: middle("elapsedMs"), cpuMs: middle("cpuMs"), mebibytes: middle("mebibytes") };
  });
  report("start", { rows });
} finally {
  rmSync(folder, { recursive: true });
}

/** Runs a program until it exits, or until it logs that it serves. */
async function measure(args: readonly string[], data: string): Promise<Omit<StartCost, "what">> {
  const startedAt = performance.now();
  const env = { ...process.env, ...ADDRESSES, DATA: data };
  const child = spawn(process.execPath, ["--import", METER, ...args], { cwd: folder, env, timeout: 60_000 });
  createInterface(child.stdout).on("line", (line) => line.includes('"event":"serving"') && child.kill("SIGUSR2"));
  const [errors, [status]] = await Promise.all([text(child.stderr), once(child, "exit")]);
  if (status !== 0 || performance.now() - startedAt > 60_000) throw new Error(`${args.join(" ")} failed: ${errors}`);
  return { elapsedMs: performance.now() - startedAt, ...JSON.parse(errors.trim().split("\n").at(-1) ?? "") };
}
