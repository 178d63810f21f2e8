import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { encodeChunk } from "../../runtime/protocol/replicated/entry-format.ts";
import { formatOfSnapshot } from "../../runtime/protocol/replicated/log-formats.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import type { Entry } from "../../runtime/storage/engine/consensus.ts";
import {
  chunksWithoutRows,
  mayChangeState,
  openDirectorySource,
  readSnapshot,
  type SnapshotRecord,
} from "../../runtime/storage/engine/inspection/index.ts";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { dataFile } from "../../runtime/storage/engine/lmdb/lmdb-data-file.ts";
import { readLogEntry } from "../../runtime/storage/engine/log-reading.ts";
import { type Carried, type CarryTarget, carrySnapshot } from "./carry-snapshot.ts";
import { devFolder } from "./dev-folder.ts";
import { loaderOf, serviceDefinitionOf } from "./load-program.ts";
import { keepAsPrevious, type Previous } from "./previous-stores.ts";
import { type Program, storedProgram, storeProgram, withGeneratedCode } from "./program.ts";
import { removedValuesIn, storeRemovedValues } from "./removed-values.ts";
import { type ChangedMessage, changedMessages, conversionsOnlyIn } from "./schema-changes.ts";
import { OpenQuestion } from "./short-form-words.ts";
import { type Stalled, serviceNameIn, stalledIn, versionIn } from "./snapshot-facts.ts";

/** What a store needs before a program can start on it. */
export type Preparation =
  /** `program` must first apply the end of the log. */
  | { readonly type: "needsReplay"; readonly program: Program }
  | { readonly type: "refused"; readonly misfits: readonly string[] }
  /** The short form must say whether a change is a rename. */
  | { readonly type: "question"; readonly text: string }
  /** The store has run `version` of the service, and the program has only an older one. */
  | { readonly type: "tooNew"; readonly version: number }
  | Ready;

export interface Ready extends Pick<Carried, "changes" | "misfits"> {
  readonly type: "ready";
  readonly changedMessages: readonly ChangedMessage[];
  readonly stalled: Stalled;
  /** The service's name in the store, if the schema now has another one. */
  readonly formerName: string | undefined;
}

/**
 * Prepares the store for a program. A changed schema gets a new store with the same indexes, so clients find their sessions and the
 * entries that they have seen. The original stays until `keepStore`.
 */
export async function prepareStore(
  program: Program,
  service: CarryTarget | undefined,
  acceptsLoss: boolean,
): Promise<Preparation> {
  const { data, carried: copy, uncarried } = devFolder;
  undoCarry();
  const former = storedProgram(data);
  const from = former && service && (await changedDefinition(former, program, service.definition));
  const stored = former && (await readStore(from !== undefined));
  // An unchanged program needs the replay too, because the last entry may be the one that crashed it.
  if (former !== undefined && stored?.lastChange !== undefined) {
    const isOutdated = from !== undefined && service !== undefined && needsNewCodeFormat(from, service.definition);
    return { type: "needsReplay", program: isOutdated ? withGeneratedCode(former, program) : former };
  }
  const version = versionIn(stored?.records ?? []);
  const isDraftGone = from?.shortForm?.isReleased === false && version === (service?.version ?? 0) + 1;
  if (service !== undefined && version > service.version && !isDraftGone) return { type: "tooNew", version };
  const storedName = serviceNameIn(stored?.records ?? []);
  const ready = {
    type: "ready",
    formerName: storedName === service?.definition.name ? undefined : storedName,
    changedMessages: from && service ? changedMessages(from, service.definition) : [],
  } as const;
  if (former === undefined || from === undefined || service === undefined || !stored?.records.length) {
    mkdirSync(data, { recursive: true, mode: 0o700 });
    if (!isDeepStrictEqual(former, program)) storeProgram(data, program);
    return { ...ready, changes: [], misfits: [], stalled: stalledIn(stored?.records ?? []) };
  }
  const undoesConversion = conversionsOnlyIn(from, service.definition).some(({ since }) => since === version);
  const source = undoesConversion ? await serviceDefinitionOf(former) : from;
  const carried = await carrySnapshot(stored.records, source, service, removedValuesIn(data)).catch(
    (error: unknown) => {
      if (error instanceof OpenQuestion) return error;
      throw error;
    },
  );
  if (carried instanceof OpenQuestion) return { type: "question", text: carried.message };
  const { records, misfits } = carried;
  // The upgrade may delete values, so the store from before it stays too.
  const isUpgrade = service.definition.shortForm !== undefined && versionIn(records) < service.version;
  const changes = [...carried.changes, ...(isUpgrade ? [upgradeText(service)] : [])];
  if (misfits.length > 0 && !acceptsLoss) return { type: "refused", misfits };
  await writeStore(copy, records, stored.tail);
  storeProgram(copy, program);
  storeRemovedValues(copy, carried.removedValues);
  renameSync(data, uncarried);
  renameSync(copy, data);
  return { ...ready, changes, misfits, stalled: stalledIn(records) };
}

/** Whether this hawser refuses the former generated code, and the current code describes the same release. */
function needsNewCodeFormat(former: ServiceDefinition, current: ServiceDefinition): boolean {
  return (
    former.codeFormat !== current.codeFormat &&
    isDeepStrictEqual(former.versions, current.versions) &&
    changedMessages(former, current).length === 0
  );
}

function upgradeText({ definition, version }: CarryTarget): string {
  if (!definition.migrationPlans?.runsPrevious) return `the store is upgraded to release ${version}`;
  const advice = `run hawser upgrade with the admin address and --token-file ${devFolder.token}, or leave out that option`;
  return `release ${version} is not active, and its new fields are not stored, because of upgrade: "manual": ${advice}`;
}

/**
 * Completes a store conversion once the server serves. The previous store is kept if the conversion has made `changes`.
 */
export function keepStore(changes: readonly string[]): Previous | undefined {
  const { uncarried, root, carried } = devFolder;
  if (!existsSync(uncarried)) return undefined;
  if (changes.length > 0) return keepAsPrevious(uncarried, root, changes);
  // The rename comes first, because a kill must not leave half of a store that the next start would put back.
  renameSync(uncarried, carried);
  remove(carried);
  return undefined;
}

/** Puts the store back if no server has started on its copy. */
export function undoCarry(): void {
  const { data, carried, uncarried } = devFolder;
  remove(carried);
  if (!existsSync(uncarried)) return;
  remove(data);
  renameSync(uncarried, data);
}

/** The last entry after the snapshot that changes the state. A clean shutdown leaves none. */
export async function lastChangeInStore(): Promise<number | undefined> {
  return (await readStore(false))?.lastChange;
}

/** The definition of the former program, unless it has the same schema and code format. */
async function changedDefinition(
  former: Program,
  program: Program,
  own: ServiceDefinition,
): Promise<ServiceDefinition | undefined> {
  const catalogsOf = ({ modules, definitions }: Program) =>
    definitions.flatMap((path) => [modules[path], modules[path.replace(/service\.ts$/, "catalog.ts")]]);
  if (isDeepStrictEqual(catalogsOf(former), catalogsOf(program))) return undefined;
  const load = loaderOf(former, "former");
  const all = await Promise.all(
    former.definitions.map(async (path) => (await load(path))["definition"] as ServiceDefinition),
  );
  const from = all.find(({ name }) => name === own.name) ?? all[0];
  return isDeepStrictEqual(from?.catalog, own.catalog) && from?.codeFormat === own.codeFormat ? undefined : from;
}

async function readStore(needsRows: boolean) {
  if (!existsSync(`${devFolder.data}/${dataFile}`)) return undefined;
  const source = await openDirectorySource(devFolder.data);
  try {
    const index = source.snapshot?.index ?? 0;
    const chunks = needsRows ? source.snapshot?.chunks?.() : chunksWithoutRows(source.snapshot);
    const records: SnapshotRecord[] = [];
    for await (const record of chunks === undefined ? [] : readSnapshot(chunks, index)) {
      if (!needsRows && record.type === "State") break;
      records.push(record);
    }
    // The engine of a converted store counts from 1, and its snapshot names the index that the service has.
    const base = records[0]?.type === "Start" ? records[0].appliedIndex - index : 0;
    const tail: Entry[] = [];
    while (index + tail.length < source.lastIndex) {
      const entries = await source.entriesFrom(index + tail.length + 1);
      if (entries.length === 0) break;
      for (const entry of entries) tail.push({ ...entry, payload: new Uint8Array(entry.payload) });
    }
    const lastChange = tail.map((entry) => readLogEntry(entry, base)).findLast(mayChangeState)?.index;
    return { records, tail, lastChange };
  } finally {
    await source.close();
  }
}

/** `tail` are the entries after the snapshot. They change nothing, but clients may have seen their indexes. */
async function writeStore(
  directory: string,
  records: readonly SnapshotRecord[],
  tail: readonly Entry[],
): Promise<void> {
  const format = formatOfSnapshot(records.find((record) => record.type === "Service"));
  async function* chunks(): AsyncGenerator<Uint8Array> {
    let [from, bytes] = [0, 0];
    for (const [at, record] of records.entries()) {
      for (const value of Object.values(record)) bytes += typeof value?.length === "number" ? value.length : 8;
      if (bytes < CHUNK_BYTES && at < records.length - 1) continue;
      yield encodeChunk(records.slice(from, at + 1), format);
      [from, bytes] = [at + 1, 0];
    }
  }
  const engine = lmdbEngine({ directory });
  await engine.start({ onEntry() {}, async onSnapshot() {}, onLeadership() {}, onFatal() {} });
  try {
    // A snapshot needs an entry that it replaces.
    await engine.propose(Uint8Array.of(0));
    await engine.saveSnapshot((await engine.readBarrier()).index, chunks());
    for (const { payload } of tail) await engine.propose(payload);
  } finally {
    await engine.stop();
  }
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true });
}

const CHUNK_BYTES = 64 * 1024;
