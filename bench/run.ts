import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { benchmarks, type Name } from "./benchmarks.ts";

/** Installs the compared libraries in bench/node_modules, and hawser as a link to this clone. */
export function installPackages(): void {
  npm("install", "--prefix", import.meta.dirname, "--loglevel", "error");
}

/** Writes the generated code, and compiles the package. */
export function build(): void {
  npm("run", "--silent", "build");
}

/** Runs a benchmark, and returns its exit code. It writes its results to `resultFile` too, if there is one. */
export function runBenchmark(name: Name, args: readonly string[], resultFile?: string): number {
  const conditions = benchmarks[name].runsBuild ? [] : ["--conditions=hawser-source"];
  const program = [...conditions, "--import", "tsx", join(import.meta.dirname, `${name}.ts`), ...args];
  const env = { ...process.env, HAWSER_BENCH_RESULT: resultFile };
  const status = spawnSync(process.execPath, program, { stdio: "inherit", env }).status ?? 1;
  if (status === 1) warnOfLowFileLimit();
  return status;
}

/** Warns about a low limit of file descriptors, because clients would only report that they cannot connect. */
function warnOfLowFileLimit(): void {
  if (process.platform !== "linux") return;
  const max = Number(/^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1]);
  if (max < 11_000)
    console.error(`A process may open only ${max} files, and benchmarks need up to 11,000: raise \`ulimit -n\`.`);
}

/** If npm fails, this process ends too. */
function npm(...args: readonly string[]): void {
  const { status } = spawnSync("npm", args, { stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
}
