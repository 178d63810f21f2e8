import { hash } from "node:crypto";
import type { ReleaseRecord } from "../../runtime/shared/release/record.ts";
import { jsonLines } from "../json-lines.ts";
import { shapeErrorsOf } from "../json-shape.ts";
import { conditionOfEnding } from "../model/flow-messages.ts";
import { withoutUndefined } from "../model/lower-step.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { mergeConflictIn } from "../text-file.ts";
import { type Baseline, versionState } from "./baseline.ts";
import type { EvolutionRuleId } from "./evolution-rules.ts";
import type { FirstTags } from "./first-members.ts";
import { keyOrders } from "./key-orders.ts";
import { type ChangeTexts, recordsOfTexts } from "./old-formats/change-texts.ts";
import { withoutFormerKeys } from "./old-formats/former-keys.ts";
import { wasMisread } from "./old-formats/misread-versions.ts";
import { type ProjectedVersion, resolveProjection } from "./projected-version.ts";
import type { FlowProjection, TagProjection, VersionProjection } from "./projection.ts";
import { isSameTag, joinTaken, type Taken, takenIn } from "./taken.ts";
import type { Units } from "./units.ts";
import { digestsOf, type VersionDigests } from "./views.ts";

/**
 * The record of every frozen version as it was when it was frozen. Peers and programs rely on these. The lock of
 * `X.yaml` is `X.lock.json`.
 */
export interface Lock {
  readonly protocol: string;
  readonly versions: Readonly<Record<string, LockedVersion>>;
  /** Used tags and names. They stay even if their versions and definitions are removed. */
  readonly taken: Taken;
  /** For the short form: the record of each release but the first. It has no layouts, because `versions` has their bytes. */
  readonly records?: Readonly<Record<string, Pick<ReleaseRecord, "changes">>>;
}

/** A lock as its file has it, in any format. */
interface LockFile extends Lock {
  readonly lock: number;
  readonly changes?: ChangeTexts;
  /** The digest of `versions`, whose own digests were verified when it was written. Formats before 5 lack it. */
  readonly verified?: string;
}

/** The digests show whether a version has changed. The projection explains how. */
export interface LockedVersion extends VersionDigests {
  /** Changes that a person allowed, oldest first. */
  readonly allowed: readonly Allowance[];
  /** Digests of the examples, which are the version's test vectors. */
  readonly examples: Readonly<Record<string, string>>;
  /** These two are left out if they are empty. */
  readonly units?: Units;
  readonly firstTags?: FirstTags;
  /** The largest frame of a protocol, in bytes. Formats before 5 lack it. */
  readonly maxSize?: number;
  readonly projection: VersionProjection;
}

export interface Allowance {
  readonly rule: EvolutionRuleId;
  readonly because: string;
  /** The changes, worded as they were reported. */
  readonly changes: readonly string[];
}

/** The lock is unusable. The message explains why, and how to get a valid one. */
export class LockError extends Error {
  override readonly name = "LockError";
}

/** `schema/orders.lock.json` for `schema/orders.yaml` */
export function lockPathOf(schema: string): string {
  return `${schema.replace(/\.ya?ml$/, "")}.lock.json`;
}

/**
 * Parses the lock of a protocol in any format, and checks its shape, its digests and its references to types. Throws LockError. The schema
 * helps to read a lock whose keys a formatter has sorted.
 */
export function parseLock(text: string, protocol: string, document?: SchemaDocument): Lock {
  const { lock: format, changes, verified, ...lock } = parseShape(text);
  if (lock.protocol !== protocol) {
    throw new LockError(
      `it belongs to the protocol ${lock.protocol}, but the schema is ${protocol}; do not rename the protocol in either`,
    );
  }
  // Verifying a version means lowering it. After any edit that is done again, to find the version and explain the problem.
  const isVerified = verified !== undefined && verified === digestOfVersions(lock.versions);
  const versions = Object.entries(lock.versions).map(([number, locked]) => {
    const version = upToDate(number, isVerified ? locked : checkedVersion(number, locked, format, document));
    checkTakenHas(lock.taken, number, version.projection);
    return [number, version] as const;
  });
  const records = changes && { records: { ...recordsOfTexts(changes), ...lock.records } };
  return { ...lock, ...records, versions: Object.fromEntries(versions) };
}

function upToDate(number: string, locked: LockedVersion): LockedVersion {
  const projection = withoutFormerKeys(locked.projection);
  if (Object.keys(projection).length === Object.keys(locked.projection).length) return locked;
  return { ...locked, ...readProjection(number, projection).digests, projection };
}

/** A locked version, with the keys of its projection in the order that gives its digests. */
function checkedVersion(
  number: string,
  locked: LockedVersion,
  format: number,
  document?: SchemaDocument,
): LockedVersion {
  let problem: string | undefined;
  let corrected: LockedVersion | undefined;
  for (const projection of keyOrders(locked.projection, document, Number(number))) {
    const { resolved, digests } = readProjection(number, projection);
    const key = (["wire", "accept", "source"] as const).find((one) => digests[one] !== locked[one]);
    if (key === undefined) return { ...locked, projection };
    // The digests of a misread version cannot be verified, but its projection still records what was frozen.
    if (format === 1 && wasMisread(resolved)) corrected = { ...locked, ...digests, projection };
    problem = `${key} ${locked[key].slice(0, 15)}…, but its content gives ${digests[key].slice(0, 15)}…`;
  }
  if (corrected !== undefined) return corrected;
  throw new LockError(`version ${number} records ${problem}: it was edited; ${recoveryHint(number)}`);
}

/** The text of the lock file. Equal locks give the same text. */
export function lockText({ protocol, versions, taken, records }: Lock): string {
  const entries = Object.entries(versions).map(([number, locked]) => {
    const { wire, accept, source, allowed, examples, units, firstTags, maxSize, projection } = locked;
    return [
      number,
      withoutUndefined({ wire, accept, source, allowed, examples, units, firstTags, maxSize, projection }),
    ];
  });
  const written = Object.fromEntries(entries);
  const verified = entries.length > UNVERIFIED_VERSIONS_MAX ? digestOfVersions(written) : undefined;
  const format = verified !== undefined || Object.values(versions).some(needsNewestFormat) ? FORMAT : 4;
  const file = withoutUndefined({ lock: format, protocol, verified, versions: written, taken, records });
  return `${jsonLines(file, 160)}\n`;
}

/** It depends on the order of keys, as the digests of a version can. */
function digestOfVersions(versions: Lock["versions"]): string {
  return `sha256:${hash("sha256", JSON.stringify(versions))}`;
}

/** Format 5 adds `verified`, `maxSize`, and keys to flows. A lock without them keeps format 4, so that earlier releases can still read it. */
function needsNewestFormat({ maxSize, projection: { flows, negotiation } }: LockedVersion): boolean {
  const hasNewKey = ({ last, more, counter, cancel, failure }: FlowProjection) =>
    [conditionOfEnding(last), more, counter, cancel, failure].some((value) => value !== undefined);
  return maxSize !== undefined || negotiation !== undefined || Object.values(flows).some(hasNewKey);
}

/** Adds a version of the schema to the lock, or replaces its entry. */
export function withVersion(
  lock: Lock | undefined,
  document: SchemaDocument,
  number: number,
  allowed: readonly Allowance[],
): Lock {
  const { units, firstTags, maxSize, ...state } = versionState(document, number);
  const known = lock?.versions[String(number)];
  // The entry of an earlier release keeps its format until the schema states a limit.
  const hasLimit = known === undefined || known.maxSize !== undefined || document.frame.maxSize !== undefined;
  const resolved = resolveProjection(state.projection);
  const optional = Object.entries({ units, firstTags }).filter(([, entries]) => Object.keys(entries).length > 0);
  const version: LockedVersion = {
    ...digestsOf(resolved),
    allowed: [...(known?.allowed ?? []), ...allowed],
    ...state,
    ...Object.fromEntries(optional),
    ...(hasLimit && maxSize !== undefined && { maxSize }),
  };
  const nothing: Taken = { messages: {}, types: {} };
  return {
    ...lock,
    protocol: document.protocol,
    versions: { ...lock?.versions, [String(number)]: version },
    taken: joinTaken(lock?.taken ?? nothing, takenIn(document, [number])),
  };
}

/** Makes a baseline from a lock. */
export function lockBaseline(lock: Lock): Baseline {
  const versions = Object.entries(lock.versions).map(([number, locked]) => {
    const { projection, examples, units = {}, firstTags = {}, maxSize } = locked;
    return [Number(number), { status: "frozen", projection, examples, units, firstTags, maxSize }] as const;
  });
  return { versions: new Map(versions), taken: lock.taken, document: undefined };
}

/**
 * A schema may delete the definitions of a retired version, so only the lock records that version. This matters when
 * the version is frozen again, for example by a service that still stores data in it.
 */
export function withRetiredVersionsOf(lock: Lock | undefined, baseline: Baseline): Baseline {
  if (lock === undefined) return baseline;
  const retired = [...lockBaseline(lock).versions].filter(
    ([number]) => baseline.versions.get(number)?.status === "retired",
  );
  if (retired.length === 0) return baseline;
  const versions = retired.map(([number, version]) => [number, { ...version, status: "retired" }] as const);
  return {
    ...baseline,
    versions: new Map([...baseline.versions, ...versions]),
    taken: joinTaken(lock.taken, baseline.taken),
  };
}

function parseShape(text: string): LockFile {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    const conflict = mergeConflictIn(text);
    if (conflict !== undefined) throw new LockError(`line ${conflict.line} begins a merge conflict; ${mergeHint}`);
    const reason = error instanceof Error ? error.message : String(error);
    throw new LockError(`it is not valid JSON (${reason}); ${recoveryHint("N")}`, { cause: error });
  }
  const format: unknown = Object(data).lock;
  if (Number.isInteger(format) && Number(format) > FORMAT)
    throw new LockError(`it has format ${format}, which a later hawser wrote; upgrade hawser`);
  const [error] = shapeErrorsOf("lock", data);
  if (error !== undefined) {
    const place = error.instancePath === "" ? "it" : error.instancePath;
    throw new LockError(`${place} ${error.message}; ${recoveryHint("N")}`);
  }
  return data as LockFile;
}

function readProjection(
  number: string,
  projection: VersionProjection,
): { resolved: ProjectedVersion; digests: VersionDigests } {
  try {
    const resolved = resolveProjection(projection);
    return { resolved, digests: digestsOf(resolved) };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new LockError(`version ${number} is invalid (${reason}): it was edited; ${recoveryHint(number)}`, {
      cause: error,
    });
  }
}

function checkTakenHas(taken: Taken, number: string, { messages, types }: VersionProjection): void {
  const check = (groups: Taken["messages"], group: string, name: string, tag: TagProjection | undefined) => {
    const known = groups[group]?.tags[name];
    if (tag === undefined || (known !== undefined && isSameTag(known, tag))) return;
    throw new LockError(`"taken" lacks ${group}.${name} of version ${number}: it was edited; ${recoveryHint(number)}`);
  };
  for (const [family, members] of Object.entries(messages)) {
    for (const [name, { tag }] of Object.entries(members)) check(taken.messages, family, name, tag);
  }
  for (const [type, definition] of Object.entries(types)) {
    if ("enum" in definition) {
      for (const [name, tag] of Object.entries(definition.values)) check(taken.types, type, name, tag);
    } else if ("union" in definition) {
      for (const [name, { tag }] of Object.entries(definition.cases)) check(taken.types, type, name, tag);
    }
  }
}

/** The newest format. Those before 4 are converted when they are read. */
const FORMAT = 5;

/** So few versions are quick to verify at each command, and their lock does not need format 5 for `verified`. */
const UNVERIFIED_VERSIONS_MAX = 8;

/** Explains how to merge two locks. Without the lock, removed names and tags could be used again. */
const mergeHint =
  "take the entire lock from one side (git checkout --ours or --theirs), with its history if it has one, merge the schema, and run hawser check to see what differs";

function recoveryHint(number: string): string {
  return `restore the file from version control, or delete it and lock every frozen version again: hawser freeze ${number}`;
}
