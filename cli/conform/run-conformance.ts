import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { missingVectors } from "../../codegen/emit/vectors/example-frame.ts";
import { reasonOf } from "../../codegen/output.ts";
import { inStyleOf } from "../../codegen/text-file.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import type { FamilyCodecs } from "../frames/family-codecs.ts";
import { countText, readTextFile } from "../schema/schema-file.ts";
import { shortened } from "./differences.ts";
import { KnownFailures, matches, type Statuses } from "./known-failures.ts";
import { TestRun } from "./test-run.ts";
import type { Test } from "./vector-tests.ts";

export interface ConformanceOptions {
  readonly timeoutSeconds: number;
  readonly only: readonly string[];
  readonly knownFailuresPath: string | undefined;
  readonly update: boolean;
}

/** Runs the tests of a schema, compares their results with the known failures, and prints a summary. The command starts at the first request. */
export async function runConformance(
  codecs: FamilyCodecs,
  tests: readonly Test[],
  [program = "", ...args]: readonly string[],
  { timeoutSeconds, only, knownFailuresPath: path, update }: ConformanceOptions,
  output: CommandOutput,
): Promise<ExitCode> {
  const knownText = path === undefined || (update && !existsSync(path)) ? "" : await readTextFile(path);
  let known = new KnownFailures(knownText);
  for (const { family, message, version, problem } of missingVectors(codecs.model, codecs.functions))
    output.printError(`warning: ${family}.${message} has no vectors in version ${version}: ${problem}`);

  const selected = selectTests(tests, only);
  const run = new TestRun({ program, args, timeoutSeconds }, known, output);
  for (const test of tests) if (!selected.has(test)) run.skip(test, "not selected by --only", "unselected");
  const exitedCleanly = await run.run([...selected]);

  if (update && path !== undefined) {
    const text = known.updated(run.statuses);
    await writeFile(path, inStyleOf(knownText, text)).catch((error: unknown) => {
      throw new CommandError(`cannot write ${path}: ${reasonOf(error)}`, { cause: error });
    });
    known = new KnownFailures(text);
    output.print(`wrote ${path}`);
  }
  const outdated = known.problems(run.statuses);
  for (const problem of outdated) output.print(`FAIL ${path}:${problem} (--update removes it)`);
  for (const [reason, count] of run.skips) output.print(`skipped ${count}: ${shortened(reason)}`);
  const unlisted = known.unlisted(run.statuses, ["skipped"]);
  if (unlisted.length > 0) {
    const skips = `${countText(unlisted.length, "skipped test")}, such as ${unlisted[0]}`;
    output.print(`FAIL no file lists ${skips} (--known-failures FILE --update lists them)`);
  }
  const { passed, failed, expected, skipped, unselected } = countStatuses(run.statuses, known);
  if (passed === 0) output.print("FAIL no test passed");
  const counts = `${passed} passed, ${failed} failed, ${countText(expected, "known failure")}, ${skipped + unselected} skipped`;
  output.print(`${codecs.model.protocol}: ${counts}`);
  return passed > 0 && failed === 0 && outdated.length + unlisted.length === 0 && exitedCleanly ? 0 : 1;
}

function selectTests(tests: readonly Test[], patterns: readonly string[]): ReadonlySet<Test> {
  if (patterns.length === 0) return new Set(tests);
  const unused = patterns.find((pattern) => !tests.some(({ id }) => matches(pattern, id)));
  if (unused !== undefined)
    throw new CommandError(`--only ${unused} matches no test; ids look like ${tests[0]?.id}, and * is any text`);
  return new Set(tests.filter(({ id }) => patterns.some((pattern) => matches(pattern, id))));
}

function countStatuses(statuses: Statuses, known: KnownFailures) {
  const counts = { passed: 0, failed: 0, expected: 0, skipped: 0, unselected: 0 };
  for (const [id, status] of statuses) counts[status === "failed" && known.has(id) ? "expected" : status]++;
  return counts;
}
