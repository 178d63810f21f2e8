import type { Finding } from "../../codegen/evolution/findings.ts";
import type { Lock } from "../../codegen/evolution/lock.ts";
import type { Diagnostic } from "../../codegen/schema/diagnostics.ts";
import { isLibrary } from "../../codegen/schema/document.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { furtherErrors, printFindings } from "./check.ts";
import { printDiagnostics, readTextFile } from "./schema-file.ts";
import { type LoadedSchema, loadSchemaText, readLockOf, writeTextFile } from "./schema-state.ts";

export const freezeCommand: Command = {
  name: "freeze",
  summary: "lock a version, so that check refuses changes that break it",
  usage: `Locks a frozen version of a schema: writes its definition into the lock beside the schema (orders.lock.json for
orders.yaml), which belongs under version control. After that, hawser check refuses changes that would break it.

Usage:
  hawser freeze VERSION SCHEMA [--write]

Options:
  --write    if the version is a draft, first change its status to frozen in the schema, and add its packing

A frozen version needs the docs and examples that a draft may leave out. The command lists any that it lacks.
It also records harmless changes to other locked versions. Until then, check prints notes about them.
A locked version is never overwritten if check refuses or warns of a change. To allow a change, use:
hawser check SCHEMA --allow RULE --because TEXT

Exit codes: 0 locked; 1 the schema has errors, the version is a draft, or it differs from the lock; 2 the version could
not be locked.

Example:
  hawser freeze 2 schema/orders.yaml --write`,

  async run(args, output) {
    const { values, positionals } = parseOptions("freeze", args, { write: { type: "boolean" } });
    const [number, schema, ...more] = positionals;
    if (number === undefined || schema === undefined || more.length > 0) {
      throw usageError("freeze", "freeze needs a version and the path of a schema");
    }
    if (!/^[1-9][0-9]*$/.test(number)) {
      throw new CommandError(`freeze needs the number of a version first, such as 1, not "${number}"`);
    }
    return freezeVersion(Number(number), schema, values.write ?? false, output);
  },
};

async function freezeVersion(number: number, schema: string, write: boolean, output: CommandOutput): Promise<ExitCode> {
  const text = await readTextFile(schema);
  const loaded = await loadSchemaText(text, schema, output);
  if (loaded === undefined) return 1;
  if (loaded.short !== undefined) throw new CommandError(`${schema} is in the short form: use hawser release`);
  if (isLibrary(loaded.document))
    throw new CommandError(`${schema} has only types; freeze the schemas that import them`);
  const status = loaded.document.versions[String(number)]?.status;
  if (status === undefined) {
    const known = Object.keys(loaded.document.versions).join(", ");
    throw new CommandError(`${schema} has no version ${number}; it has ${known}`);
  }
  if (status === "retired") throw new CommandError(`version ${number} is retired: no peer uses it any more`);
  if (status === "frozen") return lockVersion(number, loaded, output);
  if (!write) {
    output.printError(
      `version ${number} is a draft; write status: frozen in ${schema}, or let hawser freeze ${number} ${schema} --write do it`,
    );
    return 1;
  }
  // This checks the text as it is, so that the diagnostics have the lines of the file.
  const { loadSchema } = await import("../../codegen/schema/load.ts");
  const released = loadSchema(text, schema, undefined, { toFreeze: number });
  if (!released.ok) {
    await printMissing(released.diagnostics, output);
    output.printError(`version ${number} stays a draft: only a draft can leave out docs and examples`);
    return 1;
  }
  const frozen = await loadSchemaText(withFrozenVersion(text, number, loaded), schema, output);
  if (frozen === undefined) return 1;
  const exitCode = await lockVersion(number, frozen, output);
  if (exitCode !== 0) return exitCode;
  await writeTextFile(schema, frozen.text);
  output.print(`version ${number} is frozen in ${schema}`);
  return 0;
}

/** A draft can lack dozens of docs and examples, so they get one line for each line of the schema. */
async function printMissing(diagnostics: readonly Diagnostic[], output: CommandOutput): Promise<void> {
  const keys: Partial<Record<Diagnostic["rule"], string>> = { S012: "a doc", L002: "a doc", E004: "an example" };
  const others = diagnostics.filter(({ rule }) => keys[rule] === undefined);
  if (others.length > 0) await printDiagnostics(others, output);
  const missing = diagnostics.filter((diagnostic) => !others.includes(diagnostic));
  const nameOf = ({ sourceLine, column, length }: Diagnostic) =>
    sourceLine.slice(column - 1, column - 1 + length).split(":")[0];
  for (const [place, ofLine] of Map.groupBy(missing, ({ file, line }) => `${file}:${line}`)) {
    const lists = [...Map.groupBy(ofLine, ({ rule }) => keys[rule])].map(
      ([key, all]) => `${key} to ${all.map(nameOf).join(", ")}`,
    );
    output.printError(`${place}: add ${lists.join("; ")}`);
  }
}

/** The schema's text with the version frozen. A schema without a list of versions gets one, with its only version. */
function withFrozenVersion(text: string, number: number, { source, document }: LoadedSchema): string {
  const version = `/versions/${number}`;
  const pointer = `${version}/status`;
  if (source.has(pointer)) {
    const { start, end } = source.value(pointer);
    const frozen = `${text.slice(0, start)}frozen${text.slice(end)}`;
    if (source.has(`${version}/packing`)) return frozen;
    const packing = `packing: ${document.versions[number]?.packing}`;
    if (text[source.value(version).start] === "{") return `${text.slice(0, start)}frozen, ${packing}${text.slice(end)}`;
    // The new line goes before that of the status, so that a comment stays beside the status.
    const key = source.key(pointer).start;
    const margin = /\r?\n *$/.exec(text.slice(0, key))?.[0] ?? "\n";
    return `${frozen.slice(0, key)}${packing}${margin}${frozen.slice(key)}`;
  }
  const { start } = source.key("/frame");
  const versions = `versions:\n  ${number}: { status: frozen, packing: byte, doc: "The first version." }\n\n`;
  return `${text.slice(0, start)}${versions}${text.slice(start)}`;
}

async function lockVersion(number: number, schema: LoadedSchema, output: CommandOutput): Promise<ExitCode> {
  const { lockText, withVersion } = await import("../../codegen/evolution/lock.ts");
  const state = await readLockOf(schema, output);
  if (state.kind === "unusable") return 1;
  const { path, lock } = state;
  const findings = lock === undefined ? [] : await findingsAgainst(lock, schema);
  // In the version whose entry is about to be overwritten, warnings count too. A changed unit counts in any version,
  // because the lock would then have two units for one definition.
  const grave = findings.filter(
    ({ verdict, version, rule }) =>
      verdict === "refused" || (verdict === "warning" && (version === number || rule === "C045")),
  );
  if ((await printFindings(grave, schema, output, await furtherErrors(schema))) !== 0 || grave.length > 0) {
    output.printError(`${path} stays as it is`);
    return 1;
  }
  const current = onlyNoted(findings).reduce((all, version) => withVersion(all, schema.document, version, []), lock);
  const next = lockText(withVersion(current, schema.document, number, []));
  if (lock !== undefined && next === lockText(lock)) {
    output.print(`version ${number} is locked in ${path} already`);
    return 0;
  }
  const { releaseReport } = await import("../../codegen/evolution/release-report.ts");
  const report = lock?.versions[number] === undefined ? releaseReport(schema.document, number) : undefined;
  if (report !== undefined) output.print(report);
  await writeTextFile(path, next);
  output.print(`version ${number} is locked in ${path}`);
  return 0;
}

async function findingsAgainst(lock: Lock, schema: LoadedSchema): Promise<readonly Finding[]> {
  const { compareSchemas } = await import("../../codegen/evolution/compare-schemas.ts");
  const { lockBaseline } = await import("../../codegen/evolution/lock.ts");
  return compareSchemas(lockBaseline(lock), schema);
}

/** The versions that have only harmless changes. */
function onlyNoted(findings: readonly Finding[]): readonly number[] {
  const versions = new Set(findings.flatMap(({ version }) => version ?? []));
  return [...versions].filter((one) => findings.every(({ version, verdict }) => version !== one || verdict === "note"));
}
