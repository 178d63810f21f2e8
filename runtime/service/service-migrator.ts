import type {
  FirstCommand,
  KeptMessages,
  Migrator,
  RewordedResult,
  Rewording,
  VersionChange,
  VersionTrial,
} from "../protocol/replicated/migrator.ts";
import type { ApplyContext } from "../protocol/replicated/state-machine.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { Database } from "./database.ts";
import type { FamilyCodec } from "./definition.ts";
import { Findings } from "./findings.ts";
import { keptProblems, type ServiceCode } from "./kept-message-checks.ts";
import { hasTable, rowName, visitRows } from "./row-fit.ts";
import { bytesOf, textOf } from "./row-text.ts";
import { RowTrial } from "./row-trial.ts";
import type { ServiceMessages } from "./service-messages.ts";
import { rowIn } from "./stored-table.ts";
import { viewOf } from "./table-snapshots.ts";

/** What `ServiceMigrator` needs of its service. */
export interface MigratedService extends ServiceCode {
  schemaVersionOf(version: number): number;
  database(): Database;
  forgetRows(): void;
  /** Calls the handler `versionChanged` on another database than the service's own. */
  tryHandler(from: number, context: ApplyContext, database: Database, tables: Database["tables"]): void;
}

/** Tries a service's changes of version, and carries its work and idempotency keys over them. */
export class ServiceMigrator implements Migrator {
  readonly #service: MigratedService;
  readonly #messages: ServiceMessages;

  constructor(service: MigratedService) {
    this.#service = service;
    this.#messages = service.messages;
  }

  get rowBytes(): number {
    return this.#service.database().sums.bytes;
  }

  unreadable(kept: KeptMessages): readonly string[] {
    return keptProblems(this.#service, kept);
  }

  async leftBehind(serviceVersion: number): Promise<readonly string[]> {
    const version = this.#service.schemaVersionOf(serviceVersion);
    if (this.#service.definition.versions.at(-1) === 1) return [];
    const findings = new Findings();
    for (const table of this.#service.database().copy().stored) {
      const isInVersion = hasTable(version, table.definition);
      await visitRows(table, (text) => {
        const stored = this.#rowCodec.decode(bytesOf(text));
        if (isInVersion && stored.version === version) return;
        const problem = () =>
          `${rowName(table, rowIn(stored.message))} is still in version ${stored.version} of the schema: let versionChanged of a next version mend, copy or delete it`;
        findings.add(table.definition.name, problem);
      });
    }
    return findings.texts;
  }

  async beginTrial({ to, acceptsLoss }: VersionChange): Promise<VersionTrial> {
    const service = this.#service;
    const version = service.schemaVersionOf(to);
    const rows = new RowTrial(service.database(), { codec: this.#rowCodec, version, acceptsLoss });
    await rows.lookAhead();
    return {
      finish: ({ from, isRewriting, context, kept, tablesBytesMax }) => {
        const change = { from: service.schemaVersionOf(from), to: version, isRewriting };
        const problems = rows.finish(service.database(), change, tablesBytesMax, (database, tables) =>
          service.tryHandler(from, context, database, tables),
        );
        const wayBack = version < change.from ? { version, acceptsLoss } : undefined;
        return [...problems, ...keptProblems(service, kept, { context, wayBack })];
      },
    };
  }

  rewording(fromVersion: number, toVersion: number): Rewording | undefined {
    const [from, to] = [this.#service.schemaVersionOf(fromVersion), this.#service.schemaVersionOf(toVersion)];
    const messages = this.#messages;
    if (from === to) return undefined;
    // Results stay on the way forwards, because the clients of the older version may still repeat their commands.
    if (from < to) return { piece: (payload) => messages.reworded("work", payload, to) ?? payload, result: undefined };
    return {
      piece: (payload) => messages.atMost("work", payload, to) ?? payload,
      result: (result) => this.#resultIn(to, result),
    };
  }

  repetition(
    command: Uint8Array,
    { result, neededVersion, hadBytes }: FirstCommand,
  ): ReturnType<Migrator["repetition"]> {
    const messages = this.#messages;
    const asked = messages.tryDecode("command", command);
    if (asked === undefined) return undefined;
    const answer = result && messages.tryDecode("result", result)?.message;
    const isComparable = neededVersion <= (this.#service.definition.versions.at(-1) ?? 1);
    const couldBeSame = !isComparable && (answer === undefined || messages.belongsTo(asked.message, answer.type));
    if (!couldBeSame && !messages.otherFrames("command", command).some(hadBytes)) return undefined;
    return { bytes: result && messages.atMost("result", result, asked.version) };
  }

  forgetRows(): void {
    this.#service.forgetRows();
  }

  snapshotOf(rows: Readonly<Record<string, readonly object[]>>, serviceVersion: number): Iterable<Uint8Array> {
    const database = new Database(this.#service.definition);
    const version = this.#service.schemaVersionOf(serviceVersion);
    for (const [name, given] of Object.entries(rows)) {
      const table = database.stored.find(({ definition }) => definition.name === name);
      if (table === undefined) throw new InvalidArgumentError(`the schema has no table ${name}`);
      for (const row of given) {
        const bytes = table.encode(row, version);
        const key = table.keyOf(table.decodeBytes(bytes));
        table.replace(key, table.rows.tree.get(key), textOf(bytes));
      }
    }
    return viewOf(database);
  }

  #resultIn(version: number, frame: Uint8Array): RewordedResult | undefined {
    const given = this.#messages.tryDecode("result", frame);
    if (given === undefined || given.version <= version) return undefined;
    const isComparable = this.#service.definition.flows.every(
      ({ kind, ask, changedIn }) =>
        kind !== "command" ||
        !this.#messages.belongsTo({ type: ask }, given.message.type) ||
        changedIn?.every((changed) => changed <= version || changed > given.version),
    );
    return { result: this.#messages.atMost("result", frame, version), neededVersion: isComparable ? 0 : given.version };
  }

  /** A schema without this family has no tables, so the codec is never used. */
  get #rowCodec(): FamilyCodec {
    return this.#service.definition.codecs.row as FamilyCodec;
  }
}
