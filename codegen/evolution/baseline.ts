import type { SchemaDocument, VersionDefinition } from "../schema/document.ts";
import { documentIn } from "../schema/earlier-forms.ts";
import { exampleDigests } from "./examples.ts";
import { type FirstTags, firstTagsOf } from "./first-members.ts";
import { maxSizeOf } from "./frame-limits.ts";
import { projectVersion, type VersionProjection } from "./projection.ts";
import { type Taken, takenIn } from "./taken.ts";
import { type Units, unitsOf } from "./units.ts";

/** The state that a schema is compared with: its lock, or another state of the schema. */
export interface Baseline {
  readonly versions: ReadonlyMap<number, BaselineVersion>;
  readonly taken: Taken;
  /** Present if the baseline is a schema. A lock records only frozen versions. */
  readonly document: SchemaDocument | undefined;
}

export interface BaselineVersion {
  readonly status: VersionDefinition["status"];
  readonly projection: VersionProjection;
  /** Digests by name, as `exampleDigests` gives them. */
  readonly examples: Readonly<Record<string, string>>;
  readonly units: Units;
  readonly firstTags: FirstTags;
  readonly maxSize?: number | undefined;
}

/** All that a comparison needs to know of one version of a schema. */
export function versionState(document: SchemaDocument, number: number): Omit<BaselineVersion, "status"> {
  const projection = projectVersion(document, number);
  const [units, firstTags] = [unitsOf(documentIn(document, number), projection), firstTagsOf(document, projection)];
  return { projection, examples: exampleDigests(document, number), units, firstTags, maxSize: maxSizeOf(document) };
}

/** Makes a baseline from a schema. Tags and names of drafts may change freely. */
export function schemaBaseline(document: SchemaDocument): Baseline {
  const entries = Object.entries(document.versions).map(([key, { status }]) => {
    const number = Number(key);
    return [number, { status, ...versionState(document, number) }] as const;
  });
  const given = entries.filter(([, { status }]) => status !== "draft").map(([number]) => number);
  return { versions: new Map(entries), taken: takenIn(document, given), document };
}
