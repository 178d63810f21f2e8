import type { JsonField, JsonFormerNames, JsonVersions } from "./shapes.ts";

/** A value in a JSON text that only some versions can hold. */
export interface VersionedValue extends JsonVersions {
  readonly path: string;
}

/** Which fields a writer shows, and under which names. */
export interface JsonView {
  /** The version whose names the JSON has. */
  readonly version: number;
  /** Whether it also has the fields that this version lacks. */
  readonly showsAll?: boolean;
  /**
   * The version that the message was decoded from. An ignorable field that this version lacks is left out, because its real
   * value is unknown.
   */
  readonly source?: number;
}

export function isInVersion({ since, removed = Number.POSITIVE_INFINITY }: JsonVersions, version: number): boolean {
  return since <= version && version < removed;
}

/** The key of a field in a view; `undefined` if the view lacks the field. Without a view the JSON covers all versions. */
export function keyIn({ name, versions }: JsonField, view: JsonView | undefined): string | undefined {
  if (view === undefined || versions === undefined) return name;
  const { version, showsAll, source } = view;
  if (!showsAll && !isInVersion(versions, version)) return undefined;
  if (source !== undefined && versions.isIgnorable && !isInVersion(versions, source)) return undefined;
  return versions.formerNames?.find(({ before }) => version < before)?.name ?? name;
}

/** The name that a value or a message has in a view. */
export function nameIn(formerNames: JsonFormerNames | undefined, name: string, view: JsonView | undefined): string {
  return (view && formerNames?.[name]?.find(({ before }) => view.version < before)?.name) ?? name;
}

/**
 * Maps a former name to the current one. A name never gets another meaning, so readers accept former names in any version.
 * Tokens and stored files contain them too.
 */
export function currentName(formerNames: JsonFormerNames | undefined, json: unknown): unknown {
  if (formerNames === undefined) return json;
  return Object.keys(formerNames).find((name) => formerNames[name]?.some((former) => former.name === json)) ?? json;
}
