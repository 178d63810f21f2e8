import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { reasonOf } from "../codegen/output.ts";
import { InvalidArgumentError } from "../runtime/protocol/shared/errors.ts";
import { type Command, CommandError, type CommandOutput, parseOptions } from "./command.ts";
import { jsonText, type LogLine, lineOfSnapshot, linesOfItem, type PayloadReader, plainText } from "./log-lines.ts";
import { ownFunctions } from "./own-functions.ts";
import { loadSchemaFile, requirePeers } from "./schema-file.ts";
import { type SelectedStore, selectedStore, storeOptions, storeUsage } from "./store-options.ts";

export const logCommand: Command = {
  name: "log",
  summary: "print the log of a service, or a backup",
  usage: `Prints the entries of a data directory or of etcd, with a line for each command and each change of a session. The
servers may run meanwhile. The command changes nothing.

A log begins after its last snapshot, and a clean stop takes one. --snapshot prints that instead: the sessions, their
kept answers, the work, timers, idempotency keys and the state. A backup consists of a snapshot.

Usage:
  hawser log DIR|BACKUP [--schema FILE] [--from INDEX] [--to INDEX] [--snapshot] [--json]
  hawser log --etcd URL,URL …

Options:
${storeUsage}
  --schema FILE           decodes payloads by its families command, result, serverRequest, work, workResult and snapshot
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
    const showsSnapshot = values.snapshot === true || source.kind === "backup";
    const range = rangeOf(values.from, values.to, showsSnapshot);
    const read = await payloadReader(values.schema, values.family, output);
    if (read === undefined) return 1;
    const lines = source.kind === "backup" ? backupLines(source.path, read) : storeLines(source, range, read);
    await printAll(lines, values.json ? jsonText : plainText, output);
    return 0;
  },
};

type Source = SelectedStore | { readonly kind: "backup"; readonly path: string };
type Range = { readonly from: number; readonly to: number } | "snapshot";

async function sourceOf(store: SelectedStore | undefined, operands: readonly string[]): Promise<Source> {
  const [path] = operands;
  if (store !== undefined && path === undefined) return store;
  if (store !== undefined || !path || operands.length > 1) {
    throw new CommandError("log needs one data directory, one backup, or --etcd (see hawser log --help)");
  }
  const stats = await stat(path).catch((cause: unknown) => {
    throw new CommandError(`cannot read ${path}: ${reasonOf(cause)}`, { cause });
  });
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
async function payloadReader(
  schema: string | undefined,
  family: string | undefined,
  output: CommandOutput,
): Promise<PayloadReader | undefined> {
  if (schema === undefined) {
    if (family !== undefined) throw new CommandError("--family belongs to --schema, which is missing");
    return () => undefined;
  }
  const document = await loadSchemaFile(schema, output);
  if (document === undefined) return undefined;
  const { lowerSchema } = await requirePeers(() => import("../codegen/model/lower.ts"));
  const { readFrame } = await import("../codegen/interpret/read-frame.ts");
  const model = lowerSchema(document);
  const families = model.all.families.map(({ name }) => name);
  const commands = family ?? "command";
  if (!families.includes(commands)) {
    throw new CommandError(`${schema} has no family "${commands}": give --family with one of ${families.join(", ")}`);
  }
  const functions = await ownFunctions(schema, model.functions);
  return (payload, kind) => {
    const name = kind === "command" ? commands : kind;
    if (!families.includes(name)) return undefined;
    const { value, problem } = readFrame(payload, model, name, functions);
    return value === undefined ? { problem: problem?.message ?? "" } : { message: value };
  };
}

// The readers need generated code. They are imported late, because the other commands must run without that code.

async function* storeLines(store: SelectedStore, range: Range, read: PayloadReader): AsyncIterable<LogLine> {
  const { extensionIn, openDirectorySource, readLog, readSnapshot } = await import(
    "../runtime/engine/inspection/index.ts"
  );
  const source =
    store.kind === "directory"
      ? await openDirectorySource(store.directory)
      : await (await import("../runtime/engine/inspection/etcd-source.ts")).openEtcdSource(store.options);
  try {
    if (range !== "snapshot") {
      for await (const item of readLog(source, range.from, range.to)) yield* linesOfItem(item, read, extensionIn);
      return;
    }
    const { snapshot } = source;
    if (snapshot === undefined) throw new CommandError("the store has no snapshot yet: leave --snapshot out");
    if (snapshot.chunks === undefined) {
      throw new CommandError("the snapshots are on the disks of the members: take a backup, and print that");
    }
    for await (const record of readSnapshot(snapshot.chunks(), snapshot.index)) yield lineOfSnapshot(record, read);
  } finally {
    await source.close();
  }
}

async function* backupLines(path: string, read: PayloadReader): AsyncIterable<LogLine> {
  const { readBackup } = await import("../runtime/server/backup/backup-file.ts");
  let isFirst = true;
  try {
    for await (const { records, info } of readBackup(createReadStream(path))) {
      if (isFirst) yield { place: {}, type: "Backup", fields: { takenAt: new Date(info.takenAtUnixMs).toISOString() } };
      isFirst = false;
      for (const record of records) yield lineOfSnapshot(record, read);
    }
  } catch (cause) {
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new CommandError(`cannot read ${path}: ${reasonOf(cause)}`, { cause });
  }
}

/** Prints no faster than the reader reads, so that a long log needs no memory, and ends if the reader does. */
async function printAll(lines: AsyncIterable<LogLine>, textOf: (line: LogLine) => string, output: CommandOutput) {
  const { EngineError } = await import("../runtime/engine/inspection/index.ts");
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
