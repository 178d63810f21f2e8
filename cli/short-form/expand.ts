import { type Command, onlySchema, parseOptions } from "../command.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";

export const expandCommand: Command = {
  name: "expand",
  summary: "print the long form of a service, with all its bytes and releases",
  usage: `Prints the long form of a schema: a service in the short form with its tags, widths and history, and with the types
that it imports. The result generates the same code.

Usage:
  hawser expand SCHEMA

Example:
  hawser expand schema.yaml`,

  async run(args, output) {
    const document = await loadSchemaFile(onlySchema("expand", parseOptions("expand", args, {}).positionals), output);
    if (document === undefined) return 1;
    const { asWritten, longText } = await import("../../codegen/schema/short/history.ts");
    output.print(longText(asWritten(document)).trimEnd());
    return 0;
  },
};
