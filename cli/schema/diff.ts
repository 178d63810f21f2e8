import { type Command, parseOptions, usageError } from "../command.ts";
import { loadSchemaState } from "./schema-state.ts";

export const diffCommand: Command = {
  name: "diff",
  summary: "describe the changes between two revisions of a schema, as Markdown",
  usage: `Describes the changes between two revisions of a schema, as Markdown for a pull request: a table of versions, refused
changes with reasons, warnings, and release notes. For the short form it lists the changes as hawser release does.

Usage:
  hawser diff OLD NEW

OLD and NEW are files, git:REF:PATH with a path from the root of the repository (or from here, as git:REF:./PATH), or
git:REF, which means the other file at that commit.

Exit codes: 0 for any changes (hawser check judges them); 1 one of the schemas has errors; 2 one could not be read.

Examples:
  hawser diff git:origin/main schema/orders.yaml
  hawser diff git:v1.0:schema/orders.yaml git:v1.1:schema/orders.yaml`,

  async run(args, output) {
    const { positionals } = parseOptions("diff", args, {});
    const [old, current, ...more] = positionals;
    if (old === undefined || current === undefined || more.length > 0) {
      throw usageError("diff", "diff needs two revisions of a schema, the older one first");
    }
    const fileOf = (operand: string) => (operand.startsWith("git:") ? undefined : operand);
    const before = await loadSchemaState(old, fileOf(current), output);
    const after = await loadSchemaState(current, fileOf(old), output);
    if (before === undefined || after === undefined) return 1;
    if (before.short !== undefined && after.short !== undefined) {
      const { releaseNotes } = await import("../../codegen/evolution/release-notes.ts");
      const notes = releaseNotes(before.document, after.document);
      const lines = notes.flatMap(({ title, effects }) => [`- \`${title}\``, ...effects.map((one) => `  - ${one}`)]);
      output.print(
        [`## Changes of ${after.document.protocol}`, "", ...(lines.length > 0 ? lines : ["None."])].join("\n"),
      );
      return 0;
    }
    const { markdownReport } = await import("../../codegen/evolution/markdown-report.ts");
    output.print(markdownReport(before, after));
    return 0;
  },
};
