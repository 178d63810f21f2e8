import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seedsToSearch } from "../shared/mutated-copy.ts";
import { withMutation } from "./mutated-copy.ts";
import type { Mutation } from "./mutations/mutation.ts";
import { mutations } from "./mutations.ts";
import type { Violation } from "./violation.ts";

/** A bug, and the effort of the simulator to find it. */
interface Finding extends Pick<Mutation, "name" | "doc"> {
  /** The number of worlds up to the one that shows the bug; undefined if none of `SEEDS_MAX` does. */
  readonly seeds: number | undefined;
  readonly guarantee: string | undefined;
}

/** Every bug must be found within this many worlds. */
const SEEDS_MAX = 1_000;
const writesTable = process.argv.includes("--write");

await findAll();

async function findAll(): Promise<void> {
  const findings: Finding[] = [];
  for (const mutation of mutations) {
    const finding = await findMutation(mutation);
    findings.push(finding);
    process.stdout.write(`${finding.name}: ${finding.seeds ?? "not found"} ${finding.guarantee ?? ""}\n`);
  }
  if (writesTable) writeTable(findings);
  if (findings.some(({ seeds }) => seeds === undefined)) process.exitCode = 1;
}

/** Runs worlds until one shows the bug. The table counts worlds, so its search always begins with the first. */
async function findMutation(mutation: Mutation): Promise<Finding> {
  const runWorld = await withMutation(mutation);
  const { name, doc } = mutation;
  for (const seed of seedsToSearch(SEEDS_MAX, writesTable ? undefined : mutation.seed)) {
    const { violation } = await runWorld(seed);
    if (violation === undefined) continue;
    const guarantee = violation.name === "Violation" ? (violation as Violation).guarantee : violation.message;
    return { name, doc, seeds: seed, guarantee };
  }
  return { name, doc, seeds: undefined, guarantee: undefined };
}

/** The table between the marks in verify/README.md. */
function mutationTable(findings: readonly Finding[]): string {
  const rows = findings.map(
    ({ name, doc, seeds, guarantee }) => `| \`${name}\` | ${doc} | ${seeds ?? "not found"} | ${guarantee ?? ""} |`,
  );
  return ["| Bug | What is wrong | Worlds | Broken guarantee |", "| --- | --- | ---: | --- |", ...rows].join("\n");
}

/** Writes the table between the marks in verify/README.md. */
function writeTable(findings: readonly Finding[]): void {
  const file = join(import.meta.dirname, "../README.md");
  const marked = /(<!-- mutations -->\n\n)[\s\S]*?(\n\n<!-- \/mutations -->)/;
  const text = readFileSync(file, "utf8");
  if (!marked.test(text)) throw new Error("verify/README.md lacks the marks of the table");
  writeFileSync(
    file,
    text.replace(marked, (_, before: string, after: string) => `${before}${mutationTable(findings)}${after}`),
  );
}
