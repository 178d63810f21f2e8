import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { type Command, CommandError, onlySchema, parseOptions } from "../command.ts";
import { checkLoaded } from "../schema/check.ts";
import { printDiagnostics, readTextFile } from "../schema/schema-file.ts";
import { loadSchemaText } from "../schema/schema-state.ts";
import { writeRelease } from "./release.ts";

export const adoptCommand: Command = {
  name: "adopt",
  summary: "rewrite a service in the short form, without changing a byte",
  usage: `Rewrites the schema of a service in the short form. Its versions, including a draft, become the releases of its history,
so existing stores and clients keep working. The command verifies that, and changes nothing if it does not hold.

Docs become comments with ##, and imported types become the file's own. Other comments are not kept, so commit the
schema first.

Usage:
  hawser adopt SCHEMA

Exit codes: 0 rewritten; 1 the schema has errors, or something that the short form cannot express; 2 it could not run.

Example:
  hawser adopt schema.yaml`,

  async run(args, output) {
    const file = onlySchema("adopt", parseOptions("adopt", args, {}).positionals);
    const loaded = await loadSchemaText(await readTextFile(file), file, output);
    if (loaded === undefined) return 1;
    if (loaded.short !== undefined) throw new CommandError(`${file} is in the short form already`);
    const permissions = { rules: [], source: false, because: undefined };
    if ((await checkLoaded(loaded, { older: [], permissions, isBrief: true }, output)) !== 0) return 1;
    const { asReleased, historyPathOf, historyText } = await import("../../codegen/schema/short/history.ts");
    const { obstaclesIn, shortText } = await import("../../codegen/schema/short/shorten.ts");
    const { loadSchema } = await import("../../codegen/schema/load.ts");
    const { lockPathOf } = await import("../../codegen/evolution/lock.ts");
    const refuse = (reasons: readonly string[]) => {
      output.printError(`${file} stays in the long form:\n${reasons.map((reason) => `  ${reason}`).join("\n")}`);
      return 1 as const;
    };
    if (existsSync(historyPathOf(file))) return refuse([`${historyPathOf(file)} exists already`]);
    const history = asReleased(loaded.document);
    const obstacles = obstaclesIn(history);
    if (obstacles.length > 0) return refuse(obstacles);
    const text = shortText(history);
    const short = loadSchema(text, `the short form of ${file}`, { path: file, read: () => historyText(history) });
    if (!short.ok) await printDiagnostics(short.diagnostics, output);
    if (!short.ok || !(await hasSameVersions(loaded.document, short.document)))
      return refuse(["the short form cannot express all of it"]);
    const hasDraft = Object.values(loaded.document.versions).some(({ status }) => status === "draft");
    const keepsLock = !hasDraft && existsSync(lockPathOf(file));
    const files = await writeRelease({ file, text }, asReleased(short.document), { keepsLock });
    output.print(`${file} is in the short form, and all bytes are as they were. Commit ${files}.`);
    return 0;
  },
};

async function hasSameVersions(long: SchemaDocument, short: SchemaDocument): Promise<boolean> {
  const { withVersion } = await import("../../codegen/evolution/lock.ts");
  const bytesOf = (document: SchemaDocument) =>
    Object.entries(document.versions).map(([number, { status }]) => {
      const locked =
        status === "retired" ? undefined : withVersion(undefined, document, Number(number), []).versions[number];
      return [locked?.wire, locked?.accept];
    });
  return isDeepStrictEqual(bytesOf(long), bytesOf(short));
}
