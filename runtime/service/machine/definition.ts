import type { UnhandledJobs } from "../../protocol/replicated/jobs/job-port.ts";
import type { RemovedFields } from "../../protocol/shared/removed-fields.ts";
import type { Removals } from "../../wire/json/converted-values.ts";
import type { JsonShapes } from "../../wire/json/shapes.ts";
import type { ConversionFunctions } from "./conversions/functions.ts";
import type { ConversionPlan } from "./conversions/plan.ts";
import type { FormerDraft } from "./old-formats/former-draft.ts";
import type { MigrationPlans } from "./old-formats/unfilled/plans.ts";
import type { ServiceCatalog } from "./upgrades/layouts.ts";

/**
 * Describes a service as data. `hawser generate` writes it as `definition` in `service.ts`, from the flows, tables and
 * timers of a schema.
 */
export interface ServiceDefinition<Types extends ServiceTypes = ServiceTypes> {
  /** The format of the generated code. `service` refuses a definition without it, which 0.5.0 or earlier has generated. */
  readonly codeFormat?: 1;
  /** The schema's `protocol`. */
  readonly name: string;
  /** The versions of the schema that are not retired, oldest first. */
  readonly versions: readonly number[];
  /** A codec for each of these families that the schema has. */
  readonly codecs: { readonly [Family in ServiceFamily]?: FamilyCodec };
  /** One flow for each command, query and job type. */
  readonly flows: readonly FlowDefinition[];
  readonly tables: readonly TableDefinition[];
  readonly timers: readonly TimerDefinition[];
  /** Before format 6 of the log: the first version of the service with system tables. */
  readonly systemTablesSince?: number;
  /** Before format 6 of the log: the first version of the service in edition 1. */
  readonly strictSince?: number;
  /** Before format 6 of the log: the first version of the service in each later edition. */
  readonly editionsSince?: Readonly<Record<number, number>>;
  /** The description of the schema that is saved in the store. */
  readonly catalog: ServiceCatalog;
  /** If the schema has `caller`: the first version with it. */
  readonly callerSince?: number;
  /** The HTTP status of each refusal whose status is not 409. */
  readonly statuses?: Readonly<Record<string, number>>;
  /** The shapes of the answers that can have a value with `olderAs`, and the newest `since` of such a value. */
  readonly substitutes?: { readonly since: number; readonly shapes: JsonShapes };
  /** The schema has `before`, so an answer that is invalid in one version may fit a newer one. */
  readonly hasGrown?: boolean;
  /**
   * The digest of each call's and server request's layout, in each version. `hawser dev` and short-form services
   * announce them, so that a client notices another schema with the same version number.
   */
  readonly layoutDigests?: readonly number[];
  /** By message. Results and rows have them only in the short form, in which no author has chosen the default of a removed field. */
  readonly removedFields?: { readonly [Family in ServiceFamily]?: Readonly<Record<string, RemovedFields>> };
  /** The releases that convert a field of each command, stored answer, result or row. */
  readonly convertedIn?: { readonly [Family in ServiceFamily]?: Readonly<Record<string, readonly number[]>> };
  /** Present if the schema is in the short form. */
  readonly shortForm?: { readonly isReleased: boolean; readonly checkedSince?: number };
  /** What the short form has removed, if `codecs` hide it. */
  readonly removals?: Removals | undefined;
  /** The short form has migrations, conversions or removals, which only the generated `service` of `server.ts` applies. */
  readonly needsOwnService?: boolean;
  /** @internal Only in the short form. */
  readonly migrationPlans?: MigrationPlans;
  /** @internal The functions that `codecs` call. */
  readonly conversions?: ConversionFunctions;
  /** @internal The first release that hawser 0.5.0 or later has made. Before format 6, earlier ones had fewer digests. */
  readonly guardedSince?: number | undefined;
  /** @internal Only in the short form. */
  readonly formerDraft?: FormerDraft;
  /** @internal The fields that `codecs` convert or remove. */
  readonly conversionPlan?: ConversionPlan;
  /** @internal Only in the short form. */
  readonly unhandledJobs?: UnhandledJobs;
  /** Never set. It only carries the types. */
  readonly types?: Types;
}

/** The families of messages that have a meaning in a service. The generator makes `row` from the tables. */
export type ServiceFamily =
  "command" | "result" | "query" | "queryResult" | "work" | "workResult" | "serverRequest" | "row" | "callerClaims";

/** Any message. */
export interface Message {
  readonly type: string;
}

/** Encodes and decodes the messages of one family. If frames carry no version, all messages have version 1. */
export interface FamilyCodec {
  encode(message: Message, version: number): Uint8Array;
  decode(frame: Uint8Array): { readonly version: number; readonly message: Message };
  /** @internal If this codec converts between releases: one whose messages have the shape of their frame's release. */
  readonly unconverted?: FamilyCodec;
  /** @internal Like `decode`, without the conversions after this release. */
  decodeUpTo?(frame: Uint8Array, release: number): ReturnType<FamilyCodec["decode"]>;
  /** @internal Converts a frame through the releases between its version and this one, and no later ones. */
  transcode?(frame: Uint8Array, version: number): Uint8Array;
  /** @internal What conversions leave of a message on the way to this older version and back. */
  nearest?(message: Message, version: number): Message;
  /** @internal Says which value of a readable frame a conversion rounds, unless its author has allowed that. */
  rounding?(frame: Uint8Array): string | undefined;
}

/** A command, query or job type, and the names of the messages that answer it. */
export interface FlowDefinition {
  /** The flow's name in the schema: `hold`. */
  readonly name: string;
  readonly kind: "command" | "query" | "work";
  /** The request message: `Hold`. For a job this is also the job type, whose first name workers announce as a capability. */
  readonly ask: string;
  /** The names of that message in earlier releases, oldest first. The routes for these names still work. */
  readonly formerNames?: readonly string[];
  /** The answers that are not refusals. */
  readonly answers: readonly string[];
  readonly refusals: readonly string[];
  /** For a job in a schema with several versions: the oldest version since which the answers have not changed. */
  readonly answersSince?: number;
  /** For a job: the versions whose results the service refuses, so that their workers must not run it. */
  readonly unanswerableIn?: readonly number[];
  /**
   * For a command: the versions in which its bytes differ from those of the version before. If absent, the bytes may differ
   * in any version.
   */
  readonly changedIn?: readonly number[];
}

export interface TableDefinition {
  readonly name: string;
  /** Identifies the table in snapshots. */
  readonly tag: number;
  /** The message of the family `row` that holds a row in its field `row`. */
  readonly message: string;
  /** The first version of the schema that has the table. */
  readonly since: number;
  /** The first version that no longer has it. */
  readonly removed?: number;
  /** The versions in which the bytes or the constraints of its rows change. If absent, they may change in any version. */
  readonly changedIn?: readonly number[];
  /** The versions in `changedIn` that only add to the row, so that every older row fits. */
  readonly extendedIn?: readonly number[];
  readonly key: readonly KeyField[];
  /** The fields of each index, without those of the table's key. */
  readonly indexes: Readonly<Record<string, readonly KeyField[]>>;
  /** If fields of the key or of an index were renamed: their names in each older version, by their current names. */
  readonly formerKeyNames?: readonly Readonly<Record<string, string>>[];
  /**
   * The unique indexes, each with the first version of the schema in which it is unique, and the first version in which it
   * is no longer unique.
   */
  readonly unique?: Readonly<Record<string, { readonly since: number; readonly removed?: number }>>;
}

export interface TimerDefinition {
  readonly name: string;
  /** The type of the timer's key, or the fields of the key if it is a struct. */
  readonly key: KeyType | readonly KeyField[];
  /** The first version of the schema in which the timer can be set. Default: 1. */
  readonly since?: number;
  /** The first version in which it can no longer be set. Timers from earlier versions still fire. */
  readonly removed?: number;
  /** The name in stored timers, if the timer was renamed. */
  readonly storedAs?: string;
}

/** How a value is checked and sorted in a key. An enum has the tags of its values, by which it sorts. */
export type KeyType =
  | { readonly kind: "string" | "uuid" | "bytes" | "number" | "bigint" | "boolean" }
  | {
      readonly kind: "enum";
      readonly tags: Readonly<Record<string, number>>;
      /** The first version of each value that version 1 lacks. */
      readonly since?: Readonly<Record<string, number>>;
    };

export type KeyField = KeyType & { readonly name: string };

/** The types of a service. The generated `service.ts` has them as `Types`. */
export interface ServiceTypes {
  /** The flows of each kind, by the name of their request message. */
  readonly commands: Readonly<Record<string, FlowTypes>>;
  readonly queries: Readonly<Record<string, FlowTypes>>;
  readonly work: Readonly<Record<string, FlowTypes>>;
  readonly tables: Readonly<Record<string, TableTypes>>;
  /** The key of each timer type. */
  readonly timers: Readonly<Record<string, unknown>>;
  /** The names of the timers that a version of the schema has removed. */
  readonly removedTimers?: string;
  readonly serverRequest: unknown;
  /** The claims of a caller. Present if the schema has `caller`. */
  readonly caller?: object;
}

export interface FlowTypes {
  readonly ask: Message;
  /** All answers, including the refusals. */
  readonly answer: Message;
}

export interface TableTypes {
  readonly row: object;
  readonly key: readonly unknown[];
  /** The key of each index: its own fields, then those of the table's key. */
  readonly indexes: Readonly<Record<string, readonly unknown[]>>;
  /** The fields of each unique index, without those of the table's key. */
  readonly unique?: Readonly<Record<string, readonly unknown[]>>;
}

/** The versions of the schema that have a table, a timer or the uniqueness of an index. */
export interface VersionSpan {
  readonly since?: number;
  readonly removed?: number;
}

export function existsIn(version: number, { since = 1, removed = Number.POSITIVE_INFINITY }: VersionSpan): boolean {
  return since <= version && version < removed;
}

/** Whether a release after `older`, up to `newer`, converts a field of this message. */
export function isConverted(
  { convertedIn }: ServiceDefinition,
  family: ServiceFamily,
  type: string,
  older: number,
  newer: number = Number.POSITIVE_INFINITY,
): boolean {
  return convertedIn?.[family]?.[type]?.some((release) => older < release && release <= newer) === true;
}

export function namesOf({ ask, formerNames = [] }: FlowDefinition): readonly string[] {
  return [ask, ...formerNames];
}
