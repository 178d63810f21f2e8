import { writeFileSync } from "node:fs";
import { benchmarks, type Measurements, type Name } from "./benchmarks.ts";

/** Ends a benchmark: prints its tables, and hands its results to `npm run bench -- all` if that has started it. */
export function report<Each extends Name>(name: Each, measured: Measurements[Each]): void {
  const json = JSON.stringify(measured, rounded);
  const resultFile = process.env["HAWSER_BENCH_RESULT"];
  if (resultFile !== undefined) writeFileSync(resultFile, json);
  const measurements: Measurements[Each] = JSON.parse(json);
  const { show } = benchmarks[name];
  console.log(`\n${show.result(measurements)}\n\n${show.details(measurements)}\n`);
}

/** Prints what a benchmark is doing. */
export function progress(text: string): void {
  console.error(`${(performance.now() / 1_000).toFixed(0)} s: ${text}`);
}

/** JSON would write `null` for a result that was not measured, and a table would show that as 0. */
function rounded(key: string, value: unknown): unknown {
  if (typeof value !== "number" || Number.isInteger(value)) return value;
  if (!Number.isFinite(value)) throw new Error(`the figure "${key}" is ${value}`);
  return value >= 1_000 ? Math.round(value) : Number(value.toPrecision(4));
}
