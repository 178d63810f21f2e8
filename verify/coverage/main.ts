/** `npm run verify -- coverage` lists the lines of the product that no test and no simulator runs. See verify/README.md. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { gatePlan } from "../runs/checks.ts";
import { type Plan, runPlan } from "../runs/steps.ts";
import { readOptions } from "../shared/options.ts";
import { changedLines } from "./changed-lines.ts";
import { addReports, FileCoverage, type Saved } from "./coverage.ts";

const usage = `npm run verify -- coverage [options] [PATH …]

Runs the tests and simulators of the gate, and lists the lines in runtime, cli and codegen that nothing has run.

  PATH            lists only the lines in this file or folder
  --since COMMIT  lists only the lines that have changed since this commit
  --add FILTER    runs only the tests whose paths match, slow ones too, and adds them to the last measurement; can be repeated
  --list          runs nothing, and lists the last measurement
`;

const root = join(import.meta.dirname, "../..");
const savedPath = join(import.meta.dirname, ".measurement");
const product = ["runtime", "cli", "codegen"];
const gate: Plan = {
  ...gatePlan,
  together: gatePlan.together.filter((step) => /-- (disk|simulate)/.test(step)),
};

const options = await readOptions(usage, () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      since: { type: "string" },
      add: { type: "string", multiple: true },
      list: { type: "boolean" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return undefined;
  if (values.list && values.add) throw new Error("--list runs nothing, so it cannot be combined with --add");
  if (values.list && !existsSync(savedPath)) throw new Error("there is no measurement yet; run without --list first");
  // A wrong path or commit is reported now, and not after minutes of tests.
  const listed = sourcesIn(positionals.length > 0 ? positionals : product);
  if (listed.length === 0) throw new Error(`${positionals.join(", ")}: no source of ${product.join(", ")} is there`);
  return { ...values, listed, isListed: values.since === undefined ? () => true : changedSince(values.since) };
});

if (options !== undefined) {
  if (options.add) await measure({ alone: [`npx vitest run ${options.add.join(" ")}`], together: [] }, readSaved());
  else if (!options.list) await measure(gate, {});
  list(options.listed, options.isListed);
}

async function measure(plan: Plan, before: Saved): Promise<void> {
  const files = sourcesIn(product).map((file) => new FileCoverage(join(root, file), before));
  const reports = mkdtempSync(join(tmpdir(), "hawser-coverage-"));
  try {
    process.env["NODE_V8_COVERAGE"] = reports;
    process.exitCode = await runPlan(plan);
    addReports(files, reports);
    writeFileSync(savedPath, JSON.stringify(Object.assign({}, ...files.map((file) => file.save()))));
  } finally {
    rmSync(reports, { recursive: true, force: true });
  }
}

function list(paths: readonly string[], isListed: (file: string, line: number) => boolean): void {
  const saved = readSaved();
  let count = 0;
  for (const path of paths) {
    const file = new FileCoverage(join(root, path), saved);
    const lines = file.neverRunLines().filter(({ line }) => isListed(path, line));
    if (lines.length === 0) continue;
    if (!file.isMeasured) console.log(`${path}  has changed since the measurement, so its lines are unknown`);
    else for (const { line, text } of lines) console.log(`${path}:${line}  ${text}`);
    if (file.isMeasured) count += lines.length;
  }
  console.log(`lines that never ran, in whole or in part: ${count}`);
}

function readSaved(): Saved {
  return existsSync(savedPath) ? JSON.parse(readFileSync(savedPath, "utf8")) : {};
}

function changedSince(commit: string): (file: string, line: number) => boolean {
  const changed = changedLines(
    git("diff", "--unified=0", "--find-renames", "--dst-prefix=b/", commit, "--", ...product),
  );
  const untracked = new Set(git("ls-files", "--others", "--exclude-standard").split("\n"));
  return (file, line) => untracked.has(file) || changed.get(file)?.has(line) === true;
}

function sourcesIn(paths: readonly string[]): readonly string[] {
  return git("ls-files", "--cached", "--others", "--exclude-standard", "--", ...paths)
    .split("\n")
    .filter((file) => product.some((folder) => file.startsWith(`${folder}/`)) && /(?<!\.d)\.ts$/.test(file))
    .filter((file) => existsSync(join(root, file)));
}

function git(...args: readonly string[]): string {
  return execFileSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 28, stdio: "pipe" });
}
