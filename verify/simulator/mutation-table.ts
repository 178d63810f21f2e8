import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seedsToSearch } from "../shared/mutated-copy.ts";
import { withMutation } from "./mutated-copy.ts";
import type { Mutation } from "./mutations/mutation.ts";
import { mutations } from "./mutations.ts";
import type { Violation } from "./violation.ts";

/** A bug, and how the simulator has found it. */
interface Finding extends Pick<Mutation, "name" | "doc"> {
  /** Undefined if none of `SEEDS_MAX` seeds shows the bug. */
  readonly seed: number | undefined;
  readonly guarantee: string | undefined;
}

/** Every bug must be found within this many worlds. */
const SEEDS_MAX = 1_000;
const file = join(import.meta.dirname, "../README.md");
const readme = readFileSync(file, "utf8");

await findAll();

async function findAll(): Promise<void> {
  const findings: Finding[] = [];
  for (const mutation of mutations) {
    const finding = await findMutation(mutation);
    findings.push(finding);
    process.stdout.write(`${finding.name}: ${finding.seed ?? "not found"} ${finding.guarantee ?? ""}\n`);
  }
  if (process.argv.includes("--write")) writeTable(findings);
  if (findings.some(({ seed }) => seed === undefined)) process.exitCode = 1;
}

/** Runs worlds until one shows the bug. The seed in the table comes first, which saves the search until the worlds change. */
async function findMutation(mutation: Mutation): Promise<Finding> {
  const runWorld = await withMutation(mutation);
  const { name, doc } = mutation;
  const known = new RegExp(`^\\| \`${name}\` \\|.*\\| (\\d+) \\|`, "m").exec(readme)?.[1];
  for (const seed of seedsToSearch(SEEDS_MAX, known === undefined ? undefined : Number(known))) {
    const { violation } = await runWorld(seed);
    if (violation === undefined) continue;
    // An edit that no longer fits the code around it only crashes, which says nothing about the checks.
    if (violation.name !== "Violation") return { name, doc, seed: undefined, guarantee: violation.message };
    return { name, doc, seed, guarantee: (violation as Violation).guarantee };
  }
  return { name, doc, seed: undefined, guarantee: undefined };
}

/** The table between the marks in verify/README.md. */
function mutationTable(findings: readonly Finding[]): string {
  const rows = findings.map(
    ({ name, doc, seed, guarantee }) => `| \`${name}\` | ${doc} | ${seed ?? "not found"} | ${guarantee ?? ""} |`,
  );
  return ["| Bug | What is wrong | Seed | Broken guarantee |", "| --- | --- | ---: | --- |", ...rows].join("\n");
}

/** Writes the table between the marks in verify/README.md. */
function writeTable(findings: readonly Finding[]): void {
  const marked = /(<!-- mutations -->\n\n)[\s\S]*?(\n\n<!-- \/mutations -->)/;
  if (!marked.test(readme)) throw new Error("verify/README.md lacks the marks of the table");
  writeFileSync(
    file,
    readme.replace(marked, (_, before: string, after: string) => `${before}${mutationTable(findings)}${after}`),
  );
}
