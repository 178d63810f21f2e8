import { type LintId, lints } from "../../codegen/schema/lint/lints.ts";
import { type Command, type CommandOutput, parseOptions, someSchemas, usageError } from "../command.ts";
import { countText, printDiagnostics, readTextFile } from "./schema-file.ts";

export const lintCommand: Command = {
  name: "lint",
  summary: "suggest improvements of valid schemas",
  usage: `Suggests improvements of valid schemas. If a schema has errors, reports these first, like hawser check.

Usage:
  hawser lint SCHEMA... [--allow ID]...

Options:
  --allow ID    do not report this; can be repeated

To keep a definition as it is, write a comment above or beside it, with the reason:
  # lint: allow L012, it counts hops
The bytes of a frozen version are not checked, because they cannot change.

${Object.entries(lints)
  .map(([id, { summary, reason }]) => [`  ${id}  ${summary}`, ...reason.split(/(?<=\.) /)].join("\n        "))
  .join("\n")}

Example:
  hawser lint schema/*.yaml`,

  async run(args, output) {
    const { values, positionals } = parseOptions("lint", args, { allow: { type: "string", multiple: true } } as const);
    const allowed = (values.allow ?? []).map(lintNamed);
    const schemas = someSchemas("lint", positionals);
    let found = 0;
    for (const schema of schemas) found += await lint(schema, allowed, output);
    return found === 0 ? 0 : 1;
  },
};

/** Prints the lints of one schema, and returns their number. */
async function lint(path: string, allowed: readonly LintId[], output: CommandOutput): Promise<number> {
  const text = await readTextFile(path);
  const { lintSchema } = await import("../../codegen/schema/lint/lint-schema.ts");
  const { isValid, diagnostics } = lintSchema(text, path, allowed);
  if (diagnostics.length === 0) return 0;
  await printDiagnostics(diagnostics, output);
  output.printError(`${path} has ${countText(diagnostics.length, isValid ? "warning" : "error")}`);
  return diagnostics.length;
}

function lintNamed(id: string): LintId {
  const known = Object.keys(lints).find((name): name is LintId => name === id);
  if (known === undefined) throw usageError("lint", `there is no lint "${id}"`);
  return known;
}
