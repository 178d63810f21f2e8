/** `npm run bench -- system` fills the system tables of a service, and gives its rows a new key. See bench/README.md. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { chosen, readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import { KEPT, type MigrationMeasurements, type RetainedMeasurements } from "./show/system.ts";

const MIGRATIONS = ["new field", "new key", "new field on disk", "new key on disk"] as const;
const parts = [...KEPT, ...MIGRATIONS] as const;
const options = readOptions({
  items: "other numbers than 100000 system rows, and 1000000 rows in a migration",
  only: `some of: ${parts.join(",")}`,
});
const { quick, items = quick ? "10000" : undefined, only } = options;
const wanted = chosen(only, parts);
const measureAll = <Measurements>(part: string, usual: string) =>
  (items ?? usual).split(",").flatMap((count) => measure<Measurements>(part, count));
report("system", {
  kept: KEPT.filter((part) => wanted.includes(part)).flatMap((part) =>
    measureAll<RetainedMeasurements>(part, "100000"),
  ),
  migrations: MIGRATIONS.filter((part) => wanted.includes(part)).flatMap((part) =>
    measureAll<MigrationMeasurements>(part, "1000000"),
  ),
});

function measure<Measurements>(part: string, count: string): readonly Measurements[] {
  progress(`${part}, ${count}`);
  const args = [...process.execArgv, "--expose-gc", join(import.meta.dirname, "system/measure.child.ts"), part, count];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }));
}
