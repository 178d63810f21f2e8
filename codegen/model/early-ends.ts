import { baseOf, leastBits } from "./measure.ts";
import type { Part, Step, VersionModel } from "./model.ts";
import { stepsIn } from "./steps-in.ts";

/**
 * Whether a value contains a field with `when: rest` that no length encloses. If that field is absent, decoders would read
 * the bytes after the value as the field, so encoders must know whether any bytes follow.
 */
export function canEndEarly(step: Step, version: VersionModel, seen: Set<Step> = new Set()): boolean {
  const base = baseOf(step, version);
  if (seen.has(base)) return false;
  seen.add(base);
  if (base.kind === "optional" && base.by.kind === "rest") return true;
  const hasLength =
    base.kind === "scope" ||
    (base.kind === "choice" && base.size !== undefined) ||
    (base.kind === "sequence" && base.parts.some(({ role }) => role?.kind === "length"));
  return !hasLength && stepsIn(base).some((inner) => canEndEarly(inner, version, seen));
}

/** The condition under which a field takes any bytes. If an encoder cannot tell, the result is `always`. */
export function takesBytesIf({ step }: Part, version: VersionModel): "always" | "present" | "notEmpty" {
  const base = baseOf(step, version);
  if (leastBits(step, version) > 0) return "always";
  if (base.kind === "optional") return "present";
  return base.kind === "bytes" || base.kind === "list" ? "notEmpty" : "always";
}

/** Whether a text, bytes, list or map takes no bytes when it is empty. With `when: rest` it then needs later bytes to be read. */
export function vanishesIfEmpty(step: Step, version: VersionModel): boolean {
  const base = baseOf(step, version);
  return (base.kind === "bytes" || base.kind === "list") && leastBits(base, version) === 0;
}
