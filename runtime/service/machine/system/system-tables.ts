import { decodeSystemMessage, encodeSystemMessage } from "../../../../generated/tables/codec.ts";
import type { SystemMessage } from "../../../../generated/tables/messages.ts";
import type { SystemMeasurements } from "../../../protocol/replicated/system-port.ts";
import { KEYED_TIMER } from "../../../protocol/replicated/timer-table.ts";
import type { StateStore } from "../../../storage/state/state-store.ts";
import type { FamilyCodec, KeyField, ServiceDefinition } from "../definition.ts";
import { GroupSizes } from "../tables/group-sizes.ts";
import type { RowOrder } from "../tables/row-order.ts";
import { RowSums } from "../tables/row-sums.ts";
import { rowIn, StoredTable } from "../tables/stored-table.ts";
import type { Range } from "../tables/table-types.ts";

export type SystemRow<Type extends SystemMessage["type"]> = Omit<
  Extract<SystemMessage, { readonly type: Type }>,
  "type"
>;

/** What the system tables need of their `Database`. */
interface RowWriter {
  readonly definition: ServiceDefinition;
  readonly sums: RowSums;
  put(table: StoredTable, row: unknown): void;
  delete(table: StoredTable, key: readonly unknown[]): boolean;
}

/** The tables in which hawser stores what a service has not finished. `schema/tables.yaml` describes their rows. */
export class SystemTables {
  readonly heads: SystemTable<"Head">;
  readonly queued: SystemTable<"Queued">;
  readonly failedJobs: SystemTable<"FailedJob">;
  readonly handledJobs: SystemTable<"HandledJob">;
  readonly failedTimers: SystemTable<"FailedTimer">;
  readonly schedules: SystemTable<"Schedule">;
  readonly zones: SystemTable<"Zone">;
  readonly wantedZones: SystemTable<"WantedZone">;
  readonly migration: SystemTable<"Migration">;
  readonly problems: SystemTable<"Problem">;
  readonly waiting: SystemTable<"Waiting">;
  readonly undoLog: SystemTable<"UndoPart">;
  readonly undoTimers: SystemTable<"UndoTimer">;
  readonly jobDetails: SystemTable<"JobDetail">;
  readonly jobParts: SystemTable<"JobPart">;
  readonly stored: StoredTable[] = [];
  /**
   * These sums cover the rows to which no limit applies. If such rows counted, failures caused by full tables would keep the
   * tables full.
   */
  readonly unlimitedSums: RowSums = new RowSums();
  /** These sums cover the texts of errors. No digest has them, because versions of Node word errors differently. */
  readonly problemSums: RowSums = new RowSums();

  constructor(database: RowWriter, store?: StateStore) {
    const table = <Type extends SystemMessage["type"]>(
      message: Type,
      tag: number,
      sums: RowSums,
      key: readonly KeyField[],
      index?: KeyField,
    ) => {
      const definition = { name: message, message, tag, since: 1, key, indexes: index ? { [INDEX]: [index] } : {} };
      const stored = new StoredTable(definition, systemCodec, sums, true, store);
      this.stored.push(stored);
      return new SystemTable<Type>(stored, database);
    };
    const [limited, unlimited] = [database.sums, this.unlimitedSums];
    this.heads = table("Head", 1, limited, [text("line")], number("workId"));
    this.queued = table("Queued", 2, limited, [text("line"), number("workId")], number("workId"));
    this.failedJobs = table("FailedJob", 3, unlimited, [number("workId")]);
    this.handledJobs = table("HandledJob", 4, unlimited, [number("workId")], number("failedAt"));
    this.failedTimers = table("FailedTimer", 5, unlimited, [text("name")]);
    this.schedules = table("Schedule", 6, limited, [text("name")]);
    this.zones = table("Zone", 7, unlimited, [text("zone")]);
    this.wantedZones = table("WantedZone", 8, unlimited, [text("zone")]);
    this.migration = table("Migration", 9, unlimited, [number("to")]);
    this.problems = table("Problem", 10, this.problemSums, [text("name")]);
    this.waiting = table("Waiting", 11, unlimited, [number("at"), number("position")], text("name"));
    this.undoLog = table("UndoPart", 12, unlimited, [number("batch"), number("part")]);
    this.undoTimers = table("UndoTimer", 13, unlimited, [text("name")]);
    this.jobDetails = table("JobDetail", 14, limited, [number("workId")]);
    this.jobParts = table("JobPart", 15, unlimited, [text("line"), number("workId")], number("workId"));
    const { codecs } = database.definition;
    const byJobType = () => new GroupSizes((row) => jobTypeOf(row as SystemRow<"Queued" | "FailedJob">, codecs.work));
    this.failedJobs.stored.groups = byJobType();
    this.queued.stored.groups = byJobType();
  }

  /** The version of `schema/tables.yaml` for the chunks with these rows. Each row also has a version of its own. */
  get format(): 2 | 3 {
    return this.migration.first()?.isOrdered || this.jobDetails.size + this.jobParts.size > 0 ? 3 : 2;
  }

  get isEmpty(): boolean {
    return this.stored.every(({ bytes }) => bytes === 0);
  }

  /** The heap of the rows that `limits.tablesBytesMax` does not count. */
  get failureHeapBytes(): number {
    return this.unlimitedSums.heapBytes + this.problemSums.heapBytes;
  }

  get figures(): SystemMeasurements {
    const { waiting, failedTimers } = this;
    const waitingJobs = waiting.countNamed(JOB_TIMER);
    return {
      waitingJobs,
      otherTimers: waiting.size - waitingJobs + failedTimers.size - failedTimers.countNamed(KEYED_TIMER),
      failedTimers: this.failedTimers.size,
      failedJobs: this.failedJobs.size,
      failedJobBytes: this.failedJobs.stored.bytes,
      handledJobs: this.handledJobs.size,
      lines: this.heads.size,
      queuedJobs: this.queued.size,
      repeatingTimers: this.schedules.size,
      zones: this.zones.size,
      errors: this.problems.size,
    };
  }
}

/** The start of the name under which a job's handler is retried, or waits for a migration. */
export const JOB_TIMER = "job ";

/** One system table. It changes only in a transaction, and can be read at any time. */
export class SystemTable<Type extends SystemMessage["type"]> {
  readonly stored: StoredTable;
  readonly #database: RowWriter;

  constructor(stored: StoredTable, database: RowWriter) {
    this.stored = stored;
    this.#database = database;
  }

  get size(): number {
    return this.stored.rows.tree.size;
  }

  /** The size of a job type's rows. It is counted for failed and queued jobs. */
  bytesOfJobType(jobType: string): number {
    return this.stored.groups?.bytesOf(jobType) ?? 0;
  }

  get(...key: readonly unknown[]): SystemRow<Type> | undefined {
    const { tree, keys } = this.stored.rows;
    return this.#decoded(tree.size === 0 ? undefined : tree.get(keys.ofParts(key)));
  }

  first(range: Range<unknown[]> = {}): SystemRow<Type> | undefined {
    return this.#first(this.stored.rows, range);
  }

  /** The first row with this value in the table's index, or the first of the index. */
  firstInIndex(value?: number | string): SystemRow<Type> | undefined {
    return this.#first(this.stored.indexes.get(INDEX) as RowOrder, value === undefined ? {} : { prefix: [value] });
  }

  /** Counts the rows whose names begin with `start`, without reading them. The name is the table's index, or else its key. */
  countNamed(start: string): number {
    if (this.size === 0) return 0;
    const byName = this.stored.indexes.get(INDEX) ?? this.stored.rows;
    const end = `${start.slice(0, -1)}${String.fromCharCode(start.charCodeAt(start.length - 1) + 1)}`;
    return byName.count({ from: [start], to: [end] }, undefined);
  }

  /** Yields the rows of a range. The table may change meanwhile. */
  *all(range: Range<unknown[]> = {}): Generator<SystemRow<Type>, void, undefined> {
    for (const row of this.stored.rows.walk(range)) yield this.#decoded(row) as SystemRow<Type>;
  }

  put(row: SystemRow<Type>): void {
    this.#database.put(this.stored, row);
  }

  delete(...key: readonly unknown[]): boolean {
    return this.size > 0 && this.#database.delete(this.stored, key);
  }

  #first(order: RowOrder, range: Range<unknown[]>): SystemRow<Type> | undefined {
    return this.#decoded(this.size === 0 ? undefined : order.texts({ ...range, limit: 1 })[0]);
  }

  #decoded(row: string | undefined): SystemRow<Type> | undefined {
    return row === undefined ? undefined : (this.stored.decode(row) as SystemRow<Type>);
  }
}

/** Gives the messages of the family `system` the form of those of the family `row`. */
export const systemCodec: FamilyCodec = {
  encode(message) {
    const row = { ...rowIn(message), type: message.type } as SystemMessage;
    if (hasFinalEnd(row)) return encodeSystemMessage(row, 5);
    const needsFormat3 = row.type === "Migration" ? row.isOrdered : FORMAT_3.has(row.type);
    return encodeSystemMessage(row, needsFormat3 ? 3 : 2);
  },
  decode(frame) {
    const { version, message: row } = decodeSystemMessage(frame);
    const message = { type: row.type, row };
    return { version, message };
  },
};

function hasFinalEnd(row: SystemMessage): boolean {
  const job = row.type === "Waiting" ? row.event : row;
  return "end" in job && job.end.type === "Failed" && job.end.isFinal === true;
}

/** A job that this code cannot read has no type. The checks of a start report it after the snapshot is loaded. */
function jobTypeOf({ piece }: { readonly piece: Uint8Array }, codec: FamilyCodec | undefined): string {
  try {
    return codec?.decode(piece).message.type ?? "";
  } catch {
    return "";
  }
}

function text(name: string): KeyField {
  return { name, kind: "string" };
}

function number(name: string): KeyField {
  return { name, kind: "number" };
}

const INDEX = "index";
const FORMAT_3: ReadonlySet<SystemMessage["type"]> = new Set([
  "Waiting",
  "UndoPart",
  "UndoTimer",
  "JobDetail",
  "JobPart",
] as const);
