import { existsSync } from "node:fs";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { type Command, CommandError, type CommandOutput, parseOptions, usageError } from "../command.ts";
import { printFindings } from "../schema/check.ts";
import { readTextFile } from "../schema/schema-file.ts";
import { loadSchemaText, readLockOf } from "../schema/schema-state.ts";
import { writeRelease } from "./release.ts";

export const recoverCommand: Command = {
  name: "recover",
  summary: "recreate the lost history or lock of a service",
  usage: `Recreates the history and the lock of a service in the short form, if version control no longer has them.

Usage:
  hawser recover SCHEMA           writes the lock from the history
  hawser recover SCHEMA SOURCE    writes both from what is deployed

Options:
  --discard-later    forgets the releases after that of SOURCE. Use it only if no store has run them, and no client
                     has them

SOURCE is a data directory or a backup of the newest release, or the generated catalog.js of its build.

Exit codes: 0 written; 1 the history has errors; 2 it could not run.

Examples:
  hawser recover schema.yaml
  hawser recover schema.yaml last-night.backup`,

  async run(args, output) {
    const { values, positionals } = parseOptions("recover", args, { "discard-later": { type: "boolean" } });
    const [file, source, ...more] = positionals;
    if (file === undefined || more.length > 0)
      throw usageError("recover", "recover takes a schema, and perhaps a source");
    const { asReleased, historyPathOf } = await import("../../codegen/schema/short/history.ts");
    const [text, history] = [await readTextFile(file), historyPathOf(file)];
    // The file cannot be loaded without its history.
    const head = (await import("yaml")).parseDocument(text);
    const [service, release] = [head.get("service"), head.get("release") ?? 0];
    if (service === undefined)
      throw new CommandError(`${file} is not in the short form; hawser freeze writes its lock`);
    if (source === undefined && !existsSync(history))
      throw usageError("recover", `${history} is missing, so name a data directory, a backup or a catalog.js`);
    const document =
      source === undefined
        ? (await loadSchemaText(await readTextFile(history), history, output))?.document
        : await deployedSchema(source);
    if (document === undefined) return 1;
    const from = source ?? history;
    const last = Object.keys(document.versions).length;
    if (document.shortForm === undefined || document.protocol !== service)
      throw new CommandError(`${from} is not of the service ${service} in the short form`);
    if (last < Number(release) && !(values["discard-later"] && source !== undefined))
      throw new CommandError(
        `${from} has only release ${last}, and ${file} follows release ${release}: name a newer source. If the later releases were never deployed, add --discard-later`,
      );
    if (source === undefined && !(await fitsLock(file, history, output))) return 1;
    if (document.versions[last]?.status === "draft")
      output.printError(`warning: ${from} has changes that were never released. They now count as release ${last}`);
    output.print(`Release ${last} is recovered. Commit ${await writeRelease({ file, text }, asReleased(document))}.`);
    return 0;
  },
};

/** A readable lock is the reference for checking an edited history, so it is not overwritten. */
async function fitsLock(file: string, history: string, output: CommandOutput): Promise<boolean> {
  const { compareSchemas } = await import("../../codegen/evolution/compare-schemas.ts");
  const { lockBaseline } = await import("../../codegen/evolution/lock.ts");
  const { forShortForm } = await import("../../codegen/evolution/short-form-findings.ts");
  const loaded = await loadSchemaText(await readTextFile(history), history, output);
  const state = loaded && (await readLockOf({ ...loaded, file }, { ...output, printError() {} }));
  if (loaded === undefined || state?.kind !== "present") return true;
  const { mergedHistoryProblem } = await import("../schema/merged-history.ts");
  const problem = mergedHistoryProblem(file, loaded.document, state.lock, { comparesBytes: false });
  if (problem !== undefined) {
    output.printError(problem);
    return false;
  }
  if ((await printFindings(forShortForm(compareSchemas(lockBaseline(state.lock), loaded)), loaded, output)) === 0)
    return true;
  output.printError("The history differs from the lock. Take both from version control, or name a deployed source.");
  return false;
}

/** The catalog of a build is read as text, because importing it would run a file that the user has only named. */
async function deployedSchema(source: string): Promise<SchemaDocument> {
  const { loadStoredSchema } = await import("../../codegen/schema/stored-schema.ts");
  const { storedSchemaIn } = await import("../state/stored-state.ts");
  let schema = "";
  if (!/\.[cm]?[jt]s$/.test(source)) schema = await storedSchemaIn(source);
  else {
    const line = (await readTextFile(source)).split("\n").find((one) => /^\s*schema: ".*",\s*$/.test(one));
    try {
      schema = JSON.parse(line?.trim().slice("schema: ".length, -1) ?? "");
    } catch (cause) {
      throw new CommandError(`${source} is not the catalog.js that hawser generate writes`, { cause });
    }
  }
  const loaded = loadStoredSchema(schema);
  if (loaded.ok) return loaded.document;
  throw new CommandError(`this hawser cannot read the schema in ${source}: ${loaded.diagnostics[0]?.message}`);
}
