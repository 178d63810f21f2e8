/** `npm run bench -- tables` compares the tables of a service with a `Map`. See bench/README.md. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { OrdersMeasurements } from "./show/tables.ts";
import { machines } from "./tables/machines.ts";

const { quick, rows = quick ? "10000" : "1000000" } = readOptions({ rows: "other numbers of rows than 1000000" });
report("tables", {
  rows: rows.split(",").flatMap((count) => Object.keys(machines).map((kind) => measure(kind, count))),
});

function measure(kind: string, count: string): OrdersMeasurements {
  progress(`${kind}, ${count} rows`);
  const args = [...process.execArgv, "--expose-gc", join(import.meta.dirname, "tables/measure.child.ts"), kind, count];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }));
}
