import type { Loss } from "../../runtime/operations/backup/salvage/losses.ts";
import type { Gap } from "../../runtime/operations/backup/salvage/readable-pairs.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { stateJsonOf } from "../../runtime/service/machine/inspection/state-json.ts";
import { systemCodec } from "../../runtime/service/machine/system/system-tables.ts";
import { Database } from "../../runtime/service/machine/tables/database.ts";
import { keyPartsOf, rowIn, type StoredTable } from "../../runtime/service/machine/tables/stored-table.ts";
import { type SnapshotRecord, StateChunks } from "../../runtime/storage/engine/inspection/index.ts";
import { bytesOf } from "../../runtime/storage/state/byte-text.ts";
import { recordOf } from "../../runtime/storage/state/stored-keys.ts";
import type { Pair } from "../../runtime/storage/state/tree.ts";
import { timeOf } from "../describe.ts";

/** Describes losses for the operator. Without a definition, a table is named by its tag, and a row by its bytes. */
export class LossLines {
  readonly #definition: ServiceDefinition | undefined;
  readonly #tables: readonly StoredTable[];

  constructor(definition: ServiceDefinition | undefined) {
    this.#definition = definition;
    this.#tables = definition === undefined ? [] : new Database(definition).all;
  }

  of(loss: Loss): readonly string[] {
    switch (loss.type) {
      case "rows": {
        const ranges = rangesOf(loss.gaps, ([, row]) => this.#rowName(bytesOf(row), loss.table.isSystem));
        return [`lost: ${loss.count} of the rows of ${this.#tableName(loss.table)}`, ...ranges];
      }
      case "key":
        return [`lost: ${keyName(loss.key)}`];
      case "unnamedKeys": {
        const ranges = rangesOf(loss.gaps, (pair) => `the expiry ${timeOf(recordOf(pair).expiresAt)}`);
        return [`lost: ${loss.count} of the idempotency keys, with their names`, ...ranges];
      }
      case "records": {
        const before = loss.before === undefined ? SNAPSHOT_END : this.#recordName(loss.before, 0);
        const line = `lost: all that the snapshot had between ${this.#recordName(loss.after, -1)} and ${before}`;
        const sections = SECTIONS.slice(sectionOf(loss.after), sectionOf(loss.before) + 1);
        return sections.length === 0
          ? [line]
          : [line, `  which may include ${sections.map(({ name }) => name).join("; ")}`];
      }
      case "entries": {
        const { from, to } = loss;
        if (to === undefined) return [`lost: the entries from ${from} on, of which some are damaged`];
        return [`lost: the entries ${from} to ${to}, which only the service can apply; hawser log prints them`];
      }
    }
  }

  #tableName({ isSystem, tag }: (Loss & { readonly type: "rows" })["table"]): string {
    const table = this.#tables.find((each) => each.isSystem === isSystem && each.definition.tag === tag);
    return `the ${isSystem ? "system " : ""}table ${table?.definition.name ?? `with the tag ${tag}`}`;
  }

  #rowName(frame: Uint8Array, isSystem: boolean): string {
    const codec = isSystem ? systemCodec : this.#definition?.codecs.row;
    if (this.#definition === undefined || codec === undefined) return `the row ${Buffer.from(frame).toString("hex")}`;
    const { message } = codec.decode(frame);
    const isOwner = (table: StoredTable) => table.isSystem === isSystem && table.definition.message === message.type;
    const { definition: table } = this.#tables.find(isOwner) as StoredTable;
    const key = isSystem
      ? JSON.stringify(keyPartsOf(table, rowIn(message)))
      : stateJsonOf(this.#definition).keyText(table.name, undefined, rowIn(message));
    return `${table.name} ${key}`;
  }

  /** `rowPosition` chooses among the rows of a chunk. */
  #recordName(record: SnapshotRecord, rowPosition: 0 | -1): string {
    if (record.type === "Work") return `the job ${record.workId}`;
    if (record.type === "Timer") return `the timer ${record.name} at ${timeOf(record.at)}`;
    if (record.type === "Key") return `${keyName(record)} with the expiry ${timeOf(record.expiresAt)}`;
    if (record.type === "End") return SNAPSHOT_END;
    if (record.type !== "State") return `a record ${record.type}`;
    const message = new StateChunks().read(record.chunk);
    if (message?.type === "Rows" || message?.type === "SystemRows")
      return this.#rowName(message.rows.at(rowPosition) as Uint8Array, message.type === "SystemRows");
    return message?.type === "Catalog" ? "the start of the tables" : "the end of the service's own tables";
  }
}

function rangesOf(gaps: readonly Gap[], nameOf: (pair: Pair) => string): readonly string[] {
  return gaps.map(
    ({ after, before }) =>
      `  between ${after ? nameOf(after) : "the start"} and ${before ? nameOf(before) : "the end"}`,
  );
}

function keyName({ name, owner, tenant }: (Loss & { readonly type: "key" })["key"]): string {
  return `the idempotency key ${JSON.stringify({ name, owner, tenant })}`;
}

function sectionOf(record: SnapshotRecord | undefined): number {
  const position = SECTIONS.findIndex(({ types }) => record !== undefined && types.includes(record.type));
  return position < 0 ? SECTIONS.length : position;
}

/** The records before the tables, in the order of a snapshot. */
const SECTIONS: readonly { readonly name: string; readonly types: readonly SnapshotRecord["type"][] }[] = [
  {
    name: "sessions, whose end no handler will see",
    types: ["Start", "Service", "Checkpoint", "Session", "Response", "ServerRequest"],
  },
  { name: "jobs", types: ["Worker", "Route", "SilentWorker", "Work"] },
  {
    name: "the pauses of job types, and the default keys of the remaining jobs",
    types: ["JobRate", "KeyPrefix", "PausedJobs", "WorkEnd"],
  },
  { name: "timers", types: ["Timer"] },
  { name: "idempotency keys", types: ["Key"] },
  { name: "skipped calls", types: ["SkippedCall"] },
];
const SNAPSHOT_END = "its end, including the system tables";
