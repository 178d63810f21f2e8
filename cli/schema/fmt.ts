import { writeFile } from "node:fs/promises";
import { reasonOf } from "../../codegen/output.ts";
import { inStyleOf } from "../../codegen/text-file.ts";
import { type Command, CommandError, type CommandOutput, parseOptions, someSchemas } from "../command.ts";
import { countText, printDiagnostics, readTextFile } from "./schema-file.ts";

export const fmtCommand: Command = {
  name: "fmt",
  summary: "format schemas",
  usage: `Formats schemas, and keeps every comment and the meaning. Lists the files that it has changed.

Usage:
  hawser fmt SCHEMA... [--check]

Options:
  --check    write nothing; list files that are not formatted and exit with 1 (for continuous integration)

The layout: two spaces for each level; lines of up to 120 columns; keys of definitions in a fixed order; one empty line
between messages and between types of several lines; quotes around docs in braces. Definitions in braces stay there if
they fit on one line. The order of types, fields, values and messages does not change, and neither do the line ends.

Example:
  hawser fmt schema/*.yaml`,

  async run(args, output) {
    const { values, positionals } = parseOptions("fmt", args, { check: { type: "boolean" } } as const);
    const schemas = someSchemas("fmt", positionals);
    const outcomes: Outcome[] = [];
    for (const schema of schemas) outcomes.push(await format(schema, values.check ?? false, output));
    const unformatted = outcomes.filter((outcome) => outcome === "unformatted").length;
    if (unformatted > 0) {
      const verb = unformatted === 1 ? "is" : "are";
      output.printError(
        `${countText(unformatted, "schema")} ${verb} laid out differently; run hawser fmt without --check`,
      );
    }
    return unformatted > 0 || outcomes.includes("unreadable") ? 1 : 0;
  },
};

type Outcome = "formatted" | "unformatted" | "unreadable" | "written";

async function format(path: string, isCheck: boolean, output: CommandOutput): Promise<Outcome> {
  const text = await readTextFile(path);
  const { formatSchema, FormatError } = await import("../../codegen/schema/format/format-schema.ts");
  try {
    const result = formatSchema(text, path);
    if (!result.ok) {
      await printDiagnostics(result.diagnostics, output);
      return "unreadable";
    }
    const laidOut = inStyleOf(text, result.text);
    if (laidOut === text) return "formatted";
    output.print(path);
    if (isCheck) return "unformatted";
    await replaceText(path, laidOut);
    return "written";
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    throw new CommandError(`${error.message}, which is a bug of hawser fmt; nothing was written`, { cause: error });
  }
}

/** Replaces the file's content and keeps the file itself, with its permissions. */
async function replaceText(path: string, text: string): Promise<void> {
  try {
    await writeFile(path, text);
  } catch (error) {
    throw new CommandError(`cannot write ${path}: ${reasonOf(error)}`, { cause: error });
  }
}
