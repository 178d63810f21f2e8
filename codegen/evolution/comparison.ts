import { versionPartOf } from "../model/header-version.ts";
import type { Step } from "../model/model.ts";
import { matchHint } from "../schema/rules/history-rules.ts";
import { type Phrase, phrase, terms } from "../schema/vocabulary.ts";
import type { Findings, Place } from "./findings.ts";
import type { ProjectedVersion } from "./projected-version.ts";

/** Two states of one version, and their context. */
export interface Comparison {
  /** The number of the version. */
  readonly number: number;
  readonly before: ProjectedVersion;
  readonly after: ProjectedVersion;
  readonly findings: Findings;
  readonly isDraft: boolean;
  readonly isService: boolean;
  /** Pairs of named types that were already compared. Types share parts, and each pair is compared only once. */
  readonly comparedTypes: Set<string>;
  /** The version that new members can be added to; `undefined` if every version is frozen. */
  readonly draftVersion: number | undefined;
  /** Whether the newer schema has anything at a pointer, in any version. */
  readonly isDeclared: (pointer: string) => boolean;
  /** Compares the types used at one place. It is passed as a value because fields have types, and types have fields. */
  readonly compareUse: (comparison: Comparison, before: Step, after: Step, place: Place) => void;
}

/** Whether frames carry no version. Such a protocol never gets a second one, and grows by new messages instead. */
export function isVersionless({ before }: Comparison): boolean {
  const { frame } = before.projection;
  return frame.version === undefined && versionPartOf(before.version) === undefined;
}

const newMessageHint = "put it back as it was; frames carry no version, so add a new message with the new form";

/** Suggests how to add something that a frozen version cannot get. */
export function newVersionHint(comparison: Comparison): Phrase {
  if (isVersionless(comparison)) return newMessageHint;
  const { draftVersion } = comparison;
  return draftVersion === undefined
    ? phrase`add a new ${terms.version}, with status: draft, and write its number as since`
    : `write since: ${draftVersion}`;
}

/** Follows "put it back" for a field that cannot change. */
export function otherFieldHint(comparison: Comparison, field: string): string {
  return isVersionless(comparison)
    ? "frames carry no version, so add a new message with the new form"
    : `a new version can have ${field}`;
}

/** Suggests how to keep the form that a frozen version has. `keys`: what it had, such as `type: u16`. */
export function earlierFormHint(comparison: Comparison, keys: string): string {
  if (isVersionless(comparison)) return newMessageHint;
  const { draftVersion } = comparison;
  return `${draftVersion === undefined ? "add a new version N, and " : ""}keep the old form with before: { ${draftVersion ?? "N"}: { ${keys} } }`;
}

/** The hint for a changed field that a flow matches on, which cannot have `before`; `undefined` for other places. */
export function matchedFieldHint({ after }: Comparison, { pointer }: Place): string | undefined {
  const [, name] = /^\/messages\/[^/]+\/[^/]+\/fields\/([^/]+)$/.exec(pointer) ?? [];
  const isMatched = name !== undefined && Object.values(after.projection.flows).some(({ match }) => match === name);
  return isMatched ? matchHint : undefined;
}

/** Suggests what to do instead of deleting something from a frozen version. */
export function removalHint(comparison: Comparison): Phrase {
  if (isVersionless(comparison)) return "put it back; frames carry no version, so peers can always send it";
  const { draftVersion } = comparison;
  const version =
    draftVersion === undefined ? phrase`with the number of a new draft ${terms.version}` : String(draftVersion);
  return phrase`put it back, and write removed: ${version}`;
}

/** Suggests what to do about a name that programs use. */
export function renameHint(name: string): string {
  return `keep ${name}, or allow it with --allow-source and release a new major version of the package`;
}
