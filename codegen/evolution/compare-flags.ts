import { isDeepStrictEqual } from "node:util";
import { isFlagBit } from "../model/bit-layout.ts";
import { baseOf } from "../model/measure.ts";
import type { Step, VersionModel } from "../model/model.ts";
import { withPlainBits } from "../model/plain-bits.ts";
import { stepsIn } from "../model/steps-in.ts";
import { child } from "../schema/schema-source.ts";
import type { Comparison } from "./comparison.ts";

/**
 * C001 in a bit-packed version, where the byte order of an integer after a flag depends on the kinds of later fields. Digests
 * do not show that order: an enum and a union of empty cases look alike there, and so do a struct and its fields.
 */
export function compareFlags({ before, after, findings }: Comparison): void {
  if (before.version.packing !== "bit" || after.version.packing !== "bit") return;
  const [was, is] = [withPlainBits(before.version), withPlainBits(after.version)];
  if (isDeepStrictEqual([was, is], [before.version, after.version])) return;
  for (const { name, frame } of is.families) {
    const old = was.families.find((family) => family.name === name);
    const marks = new Map(old && flagsIn(old.frame, was));
    const [place] = flagsIn(frame, is).find(([at, isPlain]) => marks.get(at) === !isPlain) ?? [];
    if (place === undefined) continue;
    findings.report(
      "C001",
      "refused",
      { label: name, pointer: child("/messages", name) },
      `has an integer in another byte order after ${place}, because a later field has become structured or plain`,
      "put back the enum, union or struct",
    );
  }
}

/** Each flag with its place, which does not depend on names or on structs, and whether it is a plain bit. */
function flagsIn(frame: Step, version: VersionModel): readonly (readonly [place: string, isPlain: boolean])[] {
  const flags: [string, boolean][] = [];
  const counts = new Map<string, number>();
  const visit = (step: Step, tags: string, outer: readonly Step[]): void => {
    const base = baseOf(step, version);
    if (outer.includes(base)) return;
    if (base.kind === "number" && isFlagBit({ ...base, isPlainBit: false })) {
      counts.set(tags, (counts.get(tags) ?? 0) + 1);
      flags.push([`flag ${counts.get(tags)}${tags}`, base.isPlainBit === true]);
    }
    for (const [at, inner] of stepsIn(base).entries()) {
      const tag = base.kind === "choice" ? ` of tag ${base.cases[at]?.is[0] ?? "other"}` : "";
      visit(inner, tag + tags, [...outer, base]);
    }
  };
  visit(frame, "", []);
  return flags;
}
