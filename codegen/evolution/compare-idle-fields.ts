import { isDeepStrictEqual } from "node:util";
import { baseOf } from "../model/measure.ts";
import type { Part, VersionModel } from "../model/model.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { inLongForm } from "../schema/vocabulary.ts";
import type { BaselineVersion } from "./baseline.ts";
import { exampleDigestsIn } from "./examples.ts";
import type { Findings } from "./findings.ts";
import { givenOrIdle } from "./idle-fields.ts";
import { resolveProjection } from "./projected-version.ts";
import { versionOf } from "./projection.ts";

/**
 * C002 and C030: a field of a frozen version becomes computed, or stops being computed, because a field of another
 * version refers to it.
 */
export function compareIdleFields(
  known: BaselineVersion,
  document: SchemaDocument,
  number: number,
  findings: Findings,
): void {
  const version = versionOf(document, number);
  const { idle = [] } = known.projection;
  const fields = givenOrIdle(version).filter(({ place, isIdle }) => isIdle !== idle.includes(inLongForm(place.label)));
  if (fields.length === 0) return;
  const given = new Set(
    givenOrIdle(resolveProjection(known.projection).version).map(({ place }) => inLongForm(place.label)),
  );
  for (const { place, part, isIdle } of fields) {
    if (!isIdle) {
      const change = "is now part of the message, because no field of another version uses it any more";
      findings.report("C030", "refused", place, change, "put that field back, or allow it with --allow-source");
    } else if (given.has(inLongForm(place.label)) && !examplesShowIdle(known, part, version)) {
      const base = baseOf(part.step, version);
      const [only, hint] =
        base.kind === "number" && base.value === "boolean"
          ? ["false", `write when: ${part.name}=true at that field, which leaves the flag in the message`]
          : ["0", "give that field a length or count of its own"];
      const change = `is no longer part of the message and must be ${only}, because a field of another version uses it`;
      findings.report("C002", "refused", place, change, hint);
    }
  }
}

/** Older locks do not list idle fields, but their examples can show that a field was already idle. */
function examplesShowIdle({ examples }: BaselineVersion, part: Part, version: VersionModel): boolean {
  const [copy, given] = structuredClone([version, part] as const);
  Reflect.deleteProperty(given, "role");
  const [ifIdle, ifGiven] = [exampleDigestsIn(version), exampleDigestsIn(copy)];
  const telling = Object.keys(ifGiven).filter((name) => ifGiven[name] !== ifIdle[name]);
  const among = (digests: typeof examples) => telling.map((name) => digests[name]);
  return telling.length > 0 && isDeepStrictEqual(among(examples), among(ifIdle));
}
