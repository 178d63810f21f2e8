import { versionPartOf } from "../model/header-version.ts";
import type { Model, NumberStep, VersionModel } from "../model/model.ts";
import { partWith } from "./frame-parts.ts";
import { bytesOfNumber } from "./numbers.ts";

/** The start of every frame: the magic bytes, then the number of `frame.version`. A `version<T>` comes later. */
export interface Header {
  readonly magic: readonly number[];
  readonly version: NumberStep | undefined;
  readonly size: number;
}

/** The header, which is the same for all families. */
export function headerOf(model: Model): Header {
  const [family] = model.all.families;
  if (family === undefined) return { magic: [], version: undefined, size: 0 };
  const magic = [...(partWith(family.frame, "magic")?.role.value ?? "")].map((character) => character.charCodeAt(0));
  const step = partWith(family.frame, "version")?.part.step;
  const version = step?.kind === "number" ? step : undefined;
  return { magic, version, size: magic.length + (version === undefined ? 0 : version.bits / 8) };
}

/** The number that frames of a version carry. */
export function wireNumberOf(version: VersionModel): number {
  return versionPartOf(version)?.number ?? version.number;
}

/** The bytes that begin every frame of a version. */
export function headerBytes(model: Model, version: VersionModel): Uint8Array {
  const { magic, version: step } = headerOf(model);
  return Uint8Array.of(...magic, ...(step === undefined ? [] : bytesOfNumber(wireNumberOf(version), step)));
}
