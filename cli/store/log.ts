import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import type { Model } from "../../codegen/model/model.ts";
import { reasonOf } from "../../codegen/output.ts";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import type { SnapshotRecord } from "../../runtime/storage/engine/inspection/index.ts";
import type { LogSource } from "../../runtime/storage/engine/inspection/log-source.ts";
import { type Command, CommandError, type CommandOutput, parseOptions, usageError } from "../command.ts";
import { ownFunctions } from "../schema/own-functions.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";
import { storedModel } from "../state/stored-schema.ts";
import {
  jsonText,
  type LogLine,
  linesOfItem,
  linesOfSnapshot,
  type PayloadReader,
  plainText,
  textIn,
} from "./log-lines.ts";
import { type SelectedStore, selectedStore, storeOptions, storeUsage } from "./store-options.ts";

export const logCommand: Command = {
  name: "log",
  summary: "print the log of a service, or a backup",
  usage: `Prints the entries of a data directory or of etcd, with a line for each command and each change of a session. The
servers may run meanwhile. The command changes nothing.

A log begins after its last snapshot, and a clean stop takes one. --snapshot prints that instead: the sessions, their
stored answers, the jobs, timers, idempotency keys and the state. A backup and a member's SNAPSHOTS have only that.

The snapshot of a service with system tables has its schema, so commands, rows and admin commands need no --schema.

Usage:
  hawser log DIR|SNAPSHOTS|BACKUP [--schema FILE] [--from INDEX] [--to INDEX] [--snapshot] [--json]
  hawser log --etcd URL,URL …

Options:
${storeUsage}
  --schema FILE           decodes payloads by its families command, result, serverRequest, work, workResult,
                          row and snapshot, and claims by its caller
  --family NAME           the family of the commands, if it has another name
  --from INDEX            the first entry to print
  --to INDEX              the last entry to print
  --snapshot              prints the snapshot instead of the entries
  --json                  prints one JSON object on each line

Exit codes: 0 printed, even if the schema refuses some payloads; 1 the schema has errors; 2 the store cannot be read.

Example:
  hawser log data --schema schema.yaml --from 120`,

  async run(args, output) {
    const { values, positionals } = parseOptions("log", args, {
      ...storeOptions,
      schema: { type: "string" },
      family: { type: "string" },
      from: { type: "string" },
      to: { type: "string" },
      snapshot: { type: "boolean" },
      json: { type: "boolean" },
    });
    const source = await sourceOf(selectedStore(values), positionals);
    const showsSnapshot = values.snapshot === true || source.kind === "backup" || source.kind === "member";
    const range = rangeOf(values.from, values.to, showsSnapshot);
    const { schema, family } = values;
    if (schema === undefined && family !== undefined) throw new CommandError("--family needs --schema");
    const read = schema === undefined ? undefined : await schemaReader(schema, family ?? "command", output);
    if (schema !== undefined && read === undefined) return 1;
    const noReader = values.json ? NO_READER : hintingReader(output);
    const readerFor: ReaderChoice = async (records) =>
      read ?? (records && (await catalogReader(records, output))) ?? noReader;
    const lines = source.kind === "backup" ? backupLines(source.path, readerFor) : storeLines(source, range, readerFor);
    await printAll(lines, values.json ? jsonText : plainText, output);
    return 0;
  },
};

type Store = SelectedStore | { readonly kind: "member"; readonly path: string };
type Source = Store | { readonly kind: "backup"; readonly path: string };
type Range = { readonly from: number; readonly to: number } | "snapshot";
/** Chooses the reader of payloads. `records` is the store's snapshot, if that can be read in advance. */
type ReaderChoice = (records: AsyncIterable<SnapshotRecord> | undefined) => Promise<PayloadReader>;

async function sourceOf(store: SelectedStore | undefined, operands: readonly string[]): Promise<Source> {
  const [path] = operands;
  if (store !== undefined && path === undefined) return store;
  if (store !== undefined || !path || operands.length > 1) {
    throw usageError("log", "log needs one data directory, one backup, or --etcd");
  }
  const stats = await stat(path).catch((cause: unknown) => {
    const hint = path.includes("://") ? ". hawser log takes a data directory or a backup file, not a URL" : "";
    throw new CommandError(`cannot read ${path}: ${reasonOf(cause)}${hint}`, { cause });
  });
  const { isMemberSource } = await import("../../runtime/storage/engine/inspection/index.ts");
  if (await isMemberSource(path)) return { kind: "member", path };
  return stats.isDirectory() ? { kind: "directory", directory: path } : { kind: "backup", path };
}

function rangeOf(first: string | undefined, last: string | undefined, showsSnapshot: boolean): Range {
  if (showsSnapshot) {
    if (first === undefined && last === undefined) return "snapshot";
    throw new CommandError("--from and --to select entries, and a snapshot or a backup has none");
  }
  const [from = 1, to = Number.MAX_SAFE_INTEGER] = [indexOf("from", first), indexOf("to", last)];
  if (from > to) throw new CommandError(`--from ${from} is after --to ${to}`);
  return { from, to };
}

function indexOf(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text)) && Number(text) > 0) return Number(text);
  throw new CommandError(`--${option} is "${text}", it must be the index of an entry, from 1`);
}

/** Returns `undefined` after it has printed the errors of the schema. */
async function schemaReader(schema: string, commands: string, output: CommandOutput) {
  const document = await loadSchemaFile(schema, output);
  if (document === undefined) return undefined;
  const { lowerSchema } = await import("../../codegen/model/lower.ts");
  const model = lowerSchema(document);
  const families = model.all.families.map(({ name }) => name);
  if (!families.includes(commands)) {
    throw new CommandError(`${schema} has no family "${commands}": give --family with one of ${families.join(", ")}`);
  }
  return readerOf(model, commands, await ownFunctions(schema, model.functions));
}

/** Decodes nothing, and names --schema at the first payload that appears in hexadecimal. */
function hintingReader(output: CommandOutput): PayloadReader {
  let hasHinted = false;
  return (payload) => {
    if (hasHinted || textIn(payload) !== undefined) return undefined;
    hasHinted = true;
    output.printError("payloads are not decoded, because no snapshot with a schema was found: give --schema FILE");
    return undefined;
  };
}

/**
 * Returns a reader that decodes payloads with the snapshot's schema; `undefined` if the snapshot has none. If the schema
 * cannot be used, payloads stay bytes.
 */
async function catalogReader(records: AsyncIterable<SnapshotRecord>, output: CommandOutput) {
  const { catalogIn } = await import("../../runtime/storage/engine/inspection/index.ts");
  // The log of a store with a damaged snapshot is still of use, and printing the snapshot names the damage.
  const catalog = await catalogIn(records).catch(() => undefined);
  if (catalog === undefined) return undefined;
  try {
    const model = await storedModel(catalog);
    if (model.functions === undefined) return await readerOf(model, "command", {});
    throw new CommandError("the stored schema has custom functions, so give --schema");
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    output.printError(`payloads are not decoded: ${error.message}`);
    return NO_READER;
  }
}

async function readerOf(model: Model, commands: string, functions: OwnFunctions): Promise<PayloadReader> {
  const { readFrame } = await import("../../codegen/interpret/read-frame.ts");
  const families = model.all.families.map(({ name }) => name);
  return (payload, kind) => {
    const name = kind === "command" ? commands : kind;
    if (!families.includes(name)) return undefined;
    const { value, problem } = readFrame(payload, model, name, functions);
    return value === undefined ? { problem: problem?.message ?? "" } : { message: value };
  };
}

// The readers need generated code. They are imported late, because the other commands must run without that code.

async function openStore(store: Store): Promise<LogSource> {
  const { openDirectorySource, openMemberSource } = await import("../../runtime/storage/engine/inspection/index.ts");
  if (store.kind === "directory") return openDirectorySource(store.directory);
  if (store.kind === "member") return openMemberSource(store.path);
  return (await import("../../runtime/storage/engine/inspection/etcd-source.ts")).openEtcdSource(store.options);
}

async function* storeLines(store: Store, range: Range, readerFor: ReaderChoice): AsyncIterable<LogLine> {
  const inspection = await import("../../runtime/storage/engine/inspection/index.ts");
  const { chunksWithoutRows, readLog, readSnapshot } = inspection;
  const source = await openStore(store);
  try {
    const { snapshot } = source;
    const chunks = snapshot?.chunks;
    const records = chunks && (() => readSnapshot(chunks(), snapshot.index));
    const head = chunksWithoutRows(snapshot);
    const read = await readerFor(snapshot && head && readSnapshot(head, snapshot.index));
    if (range !== "snapshot") {
      for await (const item of readLog(source, range.from, range.to)) yield* linesOfItem(item, read, inspection);
      return;
    }
    if (snapshot === undefined) throw new CommandError("the store has no snapshot yet: leave --snapshot out");
    if (records === undefined) {
      throw new CommandError("the snapshots are on the disks of the members: give a member's SNAPSHOTS, or a backup");
    }
    yield* linesOfSnapshot(records(), read, inspection);
  } finally {
    await source.close();
  }
}

async function* backupLines(path: string, readerFor: ReaderChoice): AsyncIterable<LogLine> {
  const inspection = await import("../../runtime/storage/engine/inspection/index.ts");
  const { readBackup } = await import("../../runtime/operations/backup/backup-file.ts");
  let takenAt = "";
  async function* records(): AsyncGenerator<SnapshotRecord> {
    for await (const part of readBackup(createReadStream(path))) {
      takenAt = new Date(part.info.takenAtUnixMs).toISOString();
      yield* part.records;
    }
  }
  let isFirst = true;
  try {
    // The catalog comes after the jobs and the stored answers, and a pipe can be read only once.
    const read = await readerFor((await stat(path)).isFile() ? records() : undefined);
    for await (const line of linesOfSnapshot(records(), read, inspection)) {
      if (isFirst) yield { place: {}, type: "Backup", fields: { takenAt } };
      isFirst = false;
      yield line;
    }
  } catch (cause) {
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new CommandError(`cannot read ${path}: ${reasonOf(cause)}`, { cause });
  }
}

/**
 * Prints no faster than the reader reads, so that a long log needs no memory, and stops when the reader closes the output.
 */
async function printAll(lines: AsyncIterable<LogLine>, textOf: (line: LogLine) => string, output: CommandOutput) {
  const { EngineError } = await import("../../runtime/storage/engine/inspection/index.ts");
  let waiting = 0;
  try {
    for await (const line of lines) {
      const text = textOf(line);
      output.print(text);
      waiting += text.length;
      if (waiting < waitingCharactersMax) continue;
      if ((await output.drained?.()) === false) return;
      waiting = 0;
    }
  } catch (cause) {
    if (!(cause instanceof EngineError || cause instanceof InvalidArgumentError)) throw cause;
    throw new CommandError(cause.message, { cause });
  }
}

const waitingCharactersMax = 65_536;
const NO_READER: PayloadReader = () => undefined;
