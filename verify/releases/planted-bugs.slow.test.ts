import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { newDirectory } from "../../test/support/directories.ts";
import { root } from "../../test/support/run-program.ts";
import { edited } from "../shared/mutated-copy.ts";
import { expectNoViolation, expectViolation } from "./expect-violation.ts";
import { plantedBugs } from "./planted-bugs.ts";

test.each(Object.entries(plantedBugs))("the check %s fails only with its planted bug", async (check, bug) => {
  const options = { plan: bug.plan, only: bug.only, steps: 40 };
  await expectNoViolation({ ...options, sources: root, worlds: [1] });

  const sources = newDirectory();
  symlinkSync(join(root, "node_modules"), join(sources, "node_modules"));
  for (const path of ["package.json", "cli", "codegen", "generated", "runtime", "schema", "scripts", "test/support"])
    cpSync(join(root, path), join(sources, path), { recursive: true });
  writeFileSync(join(sources, bug.file), edited(readFileSync(join(root, bug.file), "utf8"), bug));
  await expectViolation({ ...options, sources }, new RegExp(`^${check}:`));
});
