import { JobNames } from "../../runtime/protocol/shared/job-names.ts";
import { textOfThrown } from "../../runtime/protocol/shared/thrown-text.ts";
import { ConversionError } from "../../runtime/service/machine/conversions/conversion-error.ts";
import { Obstacle } from "../../runtime/service/machine/conversions/obstacle.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { ServiceMessages } from "../../runtime/service/machine/messages/service-messages.ts";
import { restored, viewOf } from "../../runtime/service/machine/snapshots/table-snapshots.ts";
import { checkRowLength, Database } from "../../runtime/service/machine/tables/database.ts";
import { bytesOf, textOf } from "../../runtime/service/machine/tables/row-text.ts";
import type { StoredTable } from "../../runtime/service/machine/tables/stored-table.ts";
import { rowName } from "../../runtime/service/machine/upgrades/row-fit.ts";
import { type SnapshotRecord, systemRowIn } from "../../runtime/storage/engine/inspection/index.ts";
import { FrameCarrier } from "./carry-frames.ts";
import { DraftFields } from "./draft-fields.ts";
import { type LateMigrations, lateMigrations } from "./late-migrations.ts";
import type { RemovedValues } from "./removed-values.ts";
import { changedMessages } from "./schema-changes.ts";
import { OpenQuestion } from "./short-form-words.ts";
import { jobOfTimer, versionIn } from "./snapshot-facts.ts";

/** A snapshot for the new schema, and how it differs from the old one. */
export interface Carried {
  readonly records: readonly SnapshotRecord[];
  /** The intended effects of the schema change, such as a removed field. Each text includes how often it occurred. */
  readonly changes: readonly string[];
  /** Data that the new schema still describes, but cannot hold. The records leave it out. */
  readonly misfits: readonly string[];
  readonly removedValues: RemovedValues;
}

/** The new revision of the schema. */
export interface CarryTarget {
  readonly definition: ServiceDefinition;
  readonly version: number;
  schemaVersionOf(version: number): number;
}

/**
 * Converts a snapshot of the schema `from` to another revision of that schema. Sessions, ids and indexes stay as they
 * are. Undoing a conversion needs its functions, so `from` must then be the definition of the former service.
 */
export async function carrySnapshot(
  records: readonly SnapshotRecord[],
  from: ServiceDefinition,
  to: CarryTarget,
  removedValues: RemovedValues = new Map(),
): Promise<Carried> {
  async function* chunks() {
    for (const record of records) if (record.type === "State") yield record.chunk;
  }
  const old = await restored(from, chunks(), undefined);
  const active = Math.min(versionIn(records), to.version);
  const late = lateMigrations(from, to.definition, active);
  const version = late.rewoundTables.length > 0 ? active - 1 : active;
  return new Carry(old, to.definition, to.schemaVersionOf(version), removedValues).run(records, version, late);
}

type SystemMessage = NonNullable<ReturnType<typeof systemRowIn>>;

class Carry {
  readonly #old: Database;
  readonly #oldMessages: ServiceMessages;
  readonly #new: Database;
  readonly #jobNames: JobNames;
  readonly #schemaVersion: number;
  readonly #frames: FrameCarrier;
  readonly #draft: DraftFields | undefined;
  readonly #changes = new Tally();
  readonly #misfits = new Tally();
  readonly #droppedJobs = new Set<number>();
  readonly #failedJobs = new Map<number, SystemMessage | undefined>();
  /** The new name of each timer, or `undefined` if it is left out. A timer can be in the snapshot and in three system tables. */
  readonly #timers = new Map<string, string | undefined>();
  readonly #timerNames = new Set<string>();
  /** The answers of the commands whose bytes have another meaning now. */
  readonly #doubtfulAnswers: ReadonlySet<string>;

  constructor(old: Database, to: ServiceDefinition, schemaVersion: number, removedValues: RemovedValues) {
    this.#old = old;
    this.#oldMessages = new ServiceMessages(old.definition);
    this.#new = new Database(to);
    this.#jobNames = new JobNames(to.flows);
    this.#schemaVersion = schemaVersion;
    this.#draft = to.shortForm && new DraftFields(old.definition, to, removedValues);
    this.#frames = new FrameCarrier(old.definition, to, this.#draft, (text) => this.#changes.add(text));
    const commands = changedMessages(old.definition, to).filter(({ family }) => family === "command");
    const flows = old.definition.flows.filter(
      ({ kind, ask }) => kind === "command" && commands.some(({ name }) => name === ask),
    );
    this.#doubtfulAnswers = new Set(flows.flatMap(({ answers, refusals }) => [...answers, ...refusals]));
  }

  run(records: readonly SnapshotRecord[], version: number, late: LateMigrations): Carried {
    if (this.#old.rewrittenUpTo !== undefined || this.#old.system.migration.size)
      this.#misfits.add("a migration is in progress, and cannot continue with another schema");
    if (late.problem !== undefined) this.#misfits.add(late.problem);
    for (const table of this.#old.stored) if (table.rows.tree.size > 0) this.#carryTable(table, late);
    // Jobs come first, because their timers and errors are dropped with them.
    const withJobs = records.flatMap((record) => (record.type === "Work" ? this.#work(record) : record));
    for (const table of this.#old.system.stored) this.#carrySystemTable(table);
    const chunks = viewOf(this.#new, { service: version, schema: this.#schemaVersion });
    const state = [...chunks].map((chunk): SnapshotRecord => ({ type: "State", chunk }));
    const others = withJobs.flatMap((record) =>
      record.type === "Service" ? { ...record, version } : this.#other(record),
    );
    const body = [...others, ...state];
    const end: SnapshotRecord = { type: "End", recordCount: body.length - 1 };
    return {
      records: [...body, end],
      changes: this.#changes.texts,
      misfits: this.#misfits.texts,
      removedValues: this.#draft?.remembered ?? new Map(),
    };
  }

  #carryTable(old: StoredTable, { rewoundTables }: LateMigrations): void {
    const { name } = old.definition;
    const successor = rewoundTables.includes(name) ? name : this.#frames.successorOf("row", name);
    const versionMax = rewoundTables.includes(successor ?? "") ? this.#schemaVersion : undefined;
    const table = this.#new.stored.find(({ definition }) => definition.name === successor);
    for (const [key, text] of old.rows.tree.walk()) {
      const place = { id: `row ${old.definition.tag} ${key}`, versionMax };
      if (table === undefined) this.#changes.add(`rows of ${name} are dropped with their table`);
      else
        this.#tried(
          `rows of ${name} do not fit`,
          () => rowName(old, old.decode(text)),
          () => this.#insert(table, this.#frames.stored("row", bytesOf(text), name, table.definition.name, place)),
        );
    }
  }

  #insert(table: StoredTable, bytes: Uint8Array): void {
    checkRowLength(table, bytes);
    const row = table.decodeBytes(bytes);
    const key = table.keyOf(row);
    if (table.rows.get(key) !== undefined) throw new Error("another row has the same new key");
    for (const unique of table.uniques) if (unique.holdsIn(this.#schemaVersion)) unique.check(row, undefined);
    table.replace(key, undefined, textOf(bytes), row);
  }

  #work(record: SnapshotRecord & { readonly type: "Work" }): readonly SnapshotRecord[] {
    const job = this.#job(record.workId, record.payload);
    return job === undefined
      ? []
      : [{ ...record, capability: this.#jobNames.capability(job.name), payload: job.frame }];
  }

  #job(workId: number, frame: Uint8Array): { readonly name: string; readonly frame: Uint8Array } | undefined {
    const name = this.#frames.nameIn("work", frame);
    const successor = this.#frames.successorOf("work", name);
    if (successor === undefined) this.#changes.add(`jobs of ${name} are dropped with their message`);
    const carry = (to: string) => ({
      name: to,
      frame: this.#frames.stored("work", frame, name, to, { id: `job ${workId}` }),
    });
    const job =
      successor &&
      this.#tried(
        `jobs of ${name} do not fit`,
        () => `job ${workId}`,
        () => carry(successor),
      );
    if (!job) this.#droppedJobs.add(workId);
    return job || undefined;
  }

  #carrySystemTable(old: StoredTable): void {
    // Every service has the same system tables.
    const table = this.#new.system.stored.find(
      ({ definition }) => definition.tag === old.definition.tag,
    ) as StoredTable;
    for (const text of old.rows.walk({})) {
      const row = this.#systemRow(systemRowIn(bytesOf(text)) as SystemMessage);
      if (row === undefined) continue;
      this.#insert(table, table.encode(row, 2));
    }
  }

  #systemRow(row: SystemMessage): SystemMessage | undefined {
    switch (row.type) {
      case "Head":
        return this.#isDropped(row.workId) ? undefined : row;
      case "Queued": {
        const job = this.#withJob(row);
        if (job === undefined || this.#new.system.heads.get(row.line) !== undefined) return job;
        this.#misfits.add("jobs wait in the ordered queue of a dropped job");
        return undefined;
      }
      case "JobPart":
        return this.#new.system.heads.get(row.line) === undefined ? undefined : this.#withJob(row);
      case "JobDetail":
        return this.#isDropped(row.workId) ? undefined : row;
      case "HandledJob":
        return this.#withJob(row);
      case "FailedJob":
        return this.#failedJob(row);
      case "FailedTimer":
      case "Schedule":
      case "Problem": {
        const name = this.#timer(row.name);
        return name === undefined ? undefined : { ...row, name };
      }
      case "Migration":
      case "Waiting":
      case "UndoPart":
      case "UndoTimer":
        return undefined;
      default:
        return row;
    }
  }

  #isDropped(workId: number): boolean {
    const failed = this.#old.system.failedJobs.get(workId);
    if (failed !== undefined) this.#failedJob({ ...failed, type: "FailedJob" });
    return this.#droppedJobs.has(workId);
  }

  /** The first job of an ordered queue can be a failed job, so it is looked up twice. */
  #failedJob(row: SystemMessage & { readonly type: "FailedJob" }): SystemMessage | undefined {
    const { workId, end } = row;
    if (this.#failedJobs.has(workId)) return this.#failedJobs.get(workId);
    const carryEnd = () => {
      if (end.type !== "Done") return end;
      const name = this.#frames.nameIn("workResult", end.result);
      const successor = this.#frames.successorOf("workResult", name);
      if (successor === undefined) throw new Error(`the schema lacks ${name}`);
      const result = this.#frames.stored("workResult", end.result, name, successor);
      return { ...end, result, claims: end.claims && this.#frames.plain("callerClaims", end.claims) };
    };
    const job = this.#withJob(row);
    const carried = job && this.#tried("results of failed jobs do not fit", () => `job ${workId}`, carryEnd);
    if (carried === undefined) this.#droppedJobs.add(workId);
    this.#failedJobs.set(workId, job && carried && { ...job, end: carried });
    return this.#failedJobs.get(workId);
  }

  #withJob<Kept extends { readonly workId: number; readonly piece: Uint8Array }>(row: Kept): Kept | undefined {
    const job = this.#job(row.workId, row.piece);
    return job && { ...row, piece: job.frame };
  }

  #timer(name: string): string | undefined {
    // The names of the schema's timers are arrays in JSON. The others are hawser's own.
    if (!name.startsWith('["')) return this.#isOfDroppedJob(name) ? undefined : name;
    if (this.#timers.has(name)) return this.#timers.get(name);
    const [kind] = JSON.parse(name);
    const carried = this.#tried(
      `timers of ${kind} do not fit`,
      () => `the timer ${name}`,
      () => {
        const own = this.#frames.timer(name);
        if (own === undefined) this.#changes.add(`timers of ${kind} are dropped with their type`);
        else if (this.#timerNames.has(own)) throw new Error("another timer has the same new key");
        else this.#timerNames.add(own);
        return own;
      },
    );
    this.#timers.set(name, carried);
    return carried;
  }

  #isOfDroppedJob(timer: string): boolean {
    const workId = jobOfTimer(timer);
    return workId !== undefined && this.#droppedJobs.has(workId);
  }

  #other(record: SnapshotRecord): readonly SnapshotRecord[] {
    switch (record.type) {
      case "State":
      case "End":
        return [];
      case "Timer": {
        const name = this.#timer(record.name);
        return name === undefined ? [] : [{ ...record, name }];
      }
      case "Key":
      case "Response": {
        // The record stays without its answer, so that a retry is still not applied.
        const kept = record.type === "Key" ? "idempotency keys" : "commands of sessions";
        const lost = `${kept} lose their stored answers, so a retry gets an error`;
        const own = record.type === "Key" ? this.#key(record) : record;
        return [{ ...own, result: record.result && this.#plain("result", record.result, lost) }];
      }
      case "ServerRequest": {
        // The numbers of a session's server requests have no gaps.
        const unfit = "server requests do not fit, and are sent as they were";
        return [{ ...record, payload: this.#plain("serverRequest", record.payload, unfit) ?? record.payload }];
      }
      default:
        return [record];
    }
  }

  /**
   * A key knows its command only by a hash of the bytes, which another command may have now. The stored answer tells
   * which commands it can be from. If one of them has changed, the key gets a hash that matches nothing.
   */
  #key(key: SnapshotRecord & { readonly type: "Key" }): SnapshotRecord & { readonly type: "Key" } {
    if (this.#doubtfulAnswers.size === 0 || key.fingerprint === NO_COMMAND) return key;
    const answer = key.result && this.#oldMessages.asWritten("result", key.result);
    if (answer !== undefined && !this.#doubtfulAnswers.has(answer.message.type)) return key;
    // An answer has the release of its command, and only the newest release can have changed.
    if (this.#draft && answer && answer.version < (this.#old.definition.versions.at(-1) ?? 1)) return key;
    this.#changes.add("idempotency keys may be those of a changed command, so a retry gets an error");
    return { ...key, fingerprint: NO_COMMAND };
  }

  #plain(family: "result" | "serverRequest", frame: Uint8Array, change: string): Uint8Array | undefined {
    // The answer to a worker's report is hawser's own, and not a message of the schema.
    if (this.#oldMessages.asWritten(family, frame) === undefined) return frame;
    try {
      return this.#frames.plain(family, frame);
    } catch {
      this.#changes.add(change);
      return undefined;
    }
  }

  #tried<Result>(misfit: string, subject: () => string, carry: () => Result): Result | undefined {
    try {
      return carry();
    } catch (error) {
      if (error instanceof OpenQuestion) throw error;
      this.#misfits.add(misfit, () => `${subject()}: ${problemOf(error)}`);
      return undefined;
    }
  }
}

function problemOf(error: unknown): string {
  if (error instanceof ConversionError) return error.reason;
  if (error instanceof Obstacle && error.cause !== undefined) return `${error.message} (${textOfThrown(error.cause)})`;
  return error instanceof Error ? error.message.replace(/^\w+\.row\./, "") : String(error);
}

/** Counts equal findings. Each keeps its first case as an example. */
class Tally {
  readonly #found = new Map<string, { count: number; readonly example: string | undefined }>();

  add(text: string, example?: () => string): void {
    const known = this.#found.get(text);
    if (known === undefined) this.#found.set(text, { count: 1, example: example?.() });
    else known.count += 1;
  }

  get texts(): readonly string[] {
    return [...this.#found].map(([text, { count, example }]) => `${text} (${count})${example ? `; ${example}` : ""}`);
  }
}

const NO_COMMAND = 0;
