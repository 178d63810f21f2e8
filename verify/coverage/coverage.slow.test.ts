import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sourceFlags } from "../../test/support/node-flags.ts";
import { changedLines } from "./changed-lines.ts";
import { addReports, FileCoverage } from "./coverage.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "hawser-coverage-test-")));
afterAll(() => rmSync(folder, { recursive: true }));

const source = `interface Removed {
  readonly byTheCompiler: "so that the lines move";
}
/** Größe: offsets count characters, and not bytes. */
function sign(text: string | undefined): string {
  const value = Number(text ?? "größer");
  if (value < 0) throw new Error("negative");
  if (value === 0) {
    return "zero";
  }
  return "positive";
}
function unused(): void {
  // A comment is not code.
  sign("1");
}
sign(process.argv[2]);
`;
const path = join(folder, "sign.ts");

/** Runs the program once for each list of arguments, and returns the folder of the reports. */
function reportsOf(...runs: readonly (readonly string[])[]): string {
  writeFileSync(path, source);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  const reports = mkdtempSync(join(folder, "reports-"));
  for (const args of runs) execFileSync(process.execPath, args, { env: { ...process.env, NODE_V8_COVERAGE: reports } });
  return reports;
}

function listed(file: FileCoverage): readonly string[] {
  return file.neverRunLines().map(({ line, text }) => `${line} ${text}`);
}

test("a line is listed if no process has run it, or a part of it", () => {
  const reports = reportsOf([...sourceFlags, path, "0"], [...sourceFlags, path, "1"]);
  writeFileSync(join(reports, "killed.json"), '{"result":[');
  const file = new FileCoverage(path);
  addReports([file], reports);
  expect(listed(file)).toEqual([
    '6 const value = Number(text ?? »"größer");',
    '7 if (value < 0) »throw new Error("negative");',
    "13 function unused(): void {",
    '15 sign("1");',
  ]);

  const restored = new FileCoverage(path, JSON.parse(JSON.stringify(file.save())));
  expect([restored.isMeasured, listed(restored)]).toEqual([true, listed(file)]);
  writeFileSync(path, `\n${source}`);
  expect(new FileCoverage(path, file.save()).isMeasured).toBe(false);
});

test("a process with another loader counts for nothing, because its offsets differ", () => {
  const reports = reportsOf(["--import", "tsx", path, "0"]);
  const file = new FileCoverage(path);
  addReports([file], reports);
  expect(listed(file)).toEqual(listed(new FileCoverage(path)));
  expect(listed(file)).toContain("17 sign(process.argv[2]);");
});

test("a diff gives the changed lines of each file", () => {
  const diff = [
    ...["--- a/old.ts", "+++ b/new.ts", "@@ -3 +3 @@ class A {", "-a", "+b", "@@ -7,2 +6,0 @@", "-c", "-d"],
    ...["--- a/gone.ts", "+++ /dev/null", "@@ -1 +0,0 @@", "-e"],
    ...["--- /dev/null", "+++ b/added.ts", "@@ -0,0 +1,2 @@", "+f", "+g"],
  ];
  const changed = changedLines(diff.join("\n"));
  expect([changed.get("new.ts"), changed.get("added.ts")]).toEqual([new Set([3]), new Set([1, 2])]);
});
