import { acceptedValues, isAcceptedText } from "../model/accepted-values.ts";
import { placeAfter, wholeByte } from "../model/bit-layout.ts";
import { canEndEarly } from "../model/early-ends.ts";
import { frameOf } from "../model/frame.ts";
import { baseOf, fieldsOf, sequencesOf } from "../model/measure.ts";
import type { Family, Model, Part, Step, VersionModel } from "../model/model.ts";
import { paddedMessages, unmovedLengthMax } from "../model/nested-padding.ts";
import { stepsIn } from "../model/steps-in.ts";
import { type Diagnostic, DiagnosticSink } from "../schema/diagnostics.ts";
import { child } from "../schema/schema-source.ts";
import type { ProvenSchema } from "./failures.ts";

/**
 * T005, V010, P002, K021 and N002: warns of fields and cases that do not behave as their definitions suggest. These are not errors,
 * because released schemas have them.
 */
export function fieldWarnings({ source, text, file }: ProvenSchema, model: Model): readonly Diagnostic[] {
  const sink = new DiagnosticSink(text, file);
  for (const { name, step } of model.all.types) {
    if (step.kind !== "choice" || !step.keepsUnknown) continue;
    if (!sequencesOf(step).some(({ type }) => type?.name === "Unknown")) continue;
    const message = `C and Rust cannot be generated, because they call the unlisted cases of ${name} Unknown too`;
    sink.report("N002", source.key(`/types/${name}/cases/Unknown`), message, "give the case another name", "warning");
  }
  const seen = new Set<Step>();
  for (const version of model.versions) {
    for (const [pointer, parts, all, family] of sequencesIn(version, seen)) {
      const padded = paddedMessages(version, family).map(({ name }) => name);
      const ignored = ignoredOrders(all, version);
      const present = parts.filter(({ step, place }) => step.kind !== "lacking" && place !== "tail");
      for (const part of parts) {
        const warn = (rule: Diagnostic["rule"], message: string, hint: string) =>
          sink.report(rule, source.key(child(pointer, part.name ?? "")), message, hint, "warning");
        if (ignored.has(part)) {
          const message = `"${part.name}" begins inside a byte, so it has the bit order of the bits before it, not the order of ${ignored.get(part)}`;
          const otherwise =
            version.packing === "bit"
              ? "let the number begin at a whole byte"
              : "give it to all fields since the last whole byte";
          warn("K021", message, `leave the order out, or ${otherwise}`);
        }
        for (const text of impossibleTexts(part, all, version))
          warn(
            "P002",
            `the text that decides "${part.name}" is never ${JSON.stringify(text)}`,
            "list it as decoders return it: without its fill bytes, and within its size and encoding",
          );
        const lengthMax = padded.length === 0 ? undefined : lengthMaxOf(part, present, version);
        if (lengthMax !== undefined) {
          const message = `a longer length would move the padding of ${padded.join(" or ")}; so around such a message encoders refuse a length above ${lengthMax} in "${part.name}"`;
          warn("P002", message, "give the length a fixed size, such as u32");
        }
        const next = present.includes(part) ? present[present.indexOf(part) + 1] : undefined;
        const follower = followerOfEarlyEnd(part, next, version);
        if (follower !== undefined) {
          const message = `"${part.name}" holds a field with when: rest, which would read the bytes of ${follower}; so encoders refuse a value in which that field is absent`;
          warn("T005", message, "give the value a length with sized<L, T>, or make that field optional with ?");
        }
        const step = part.step.kind === "lacking" ? part.step.step : undefined;
        const choice = step?.kind === "optional" ? step.step : step;
        const hasDefault = part.default !== undefined && (part.default !== null || choice === step);
        if (choice?.kind === "choice" && choice.by.kind === "part" && hasDefault) {
          const message = `readers of a version without "${part.name}" see its default, also where "${choice.by.part}" chooses another type; only TypeScript has such a default`;
          warn(
            "V010",
            message,
            "make the field optional in place of the default, or put both fields into a new struct",
          );
        }
      }
    }
  }
  return sink.diagnostics;
}

/** The limit on a part's length if it counts a nested message with padding. */
function lengthMaxOf(part: Part, parts: readonly Part[], version: VersionModel): bigint | undefined {
  const base = baseOf(part.step, version);
  const later = parts.slice(parts.indexOf(part) + 1).map(({ step }) => step);
  if (part.role?.kind === "length" && base.kind === "number") return unmovedLengthMax(base, later, version);
  const within = (step: Step): bigint | undefined => {
    if (step.kind === "named" || step.kind === "lacking") return undefined;
    const own = step.kind === "scope" && step.extent.kind === "prefix" ? step.extent.number : undefined;
    return (own && unmovedLengthMax(own, [step], version)) ?? stepsIn(step).map(within).find(Boolean);
  };
  return within(part.step);
}

/** Describes the bytes that a decoder would mistake for an absent `when: rest` field inside a part. */
function followerOfEarlyEnd({ step }: Part, next: Part | undefined, version: VersionModel): string | undefined {
  const contentOf = (one: Step): Step => (one.kind === "optional" || one.kind === "scope" ? contentOf(one.step) : one);
  const isInList = (one: Step, base = baseOf(contentOf(one), version)) =>
    base.kind === "list" && canEndEarly(base.item, version);
  if (step.kind === "lacking") return undefined;
  if (isInList(step)) return "the next element";
  return next !== undefined && canEndEarly(step.kind === "optional" ? step.step : step, version)
    ? `"${next.name}"`
    : undefined;
}

/** The numbers of whole bytes whose written order has no effect, each with its type. */
function ignoredOrders(parts: readonly Part[], version: VersionModel): ReadonlyMap<Part, string> {
  const found = new Map<Part, string>();
  let place = wholeByte;
  for (const part of parts) {
    const base = baseOf(part.step, version);
    const isOther = base.kind === "number" && base.order !== place.order && /\d[lb]e$/.test(base.notation ?? "");
    if (isOther && place.bit !== 0 && !place.isAfterFlag) found.set(part, base.notation ?? "");
    place = placeAfter(part.step, place, version);
  }
  return found;
}

/** The texts in a part's `when` and `cases` that decoders can never return for the deciding field. */
function impossibleTexts({ step }: Part, parts: readonly Part[], version: VersionModel): readonly string[] {
  const choice = step.kind === "optional" ? step.step : step;
  const decisions = [
    ...(step.kind === "optional" && step.by.kind === "part" ? [{ by: step.by, is: step.by.is ?? [] }] : []),
    ...(choice.kind === "choice" && choice.by.kind === "part"
      ? [{ by: choice.by, is: choice.cases.flatMap(({ is }) => is) }]
      : []),
  ];
  return decisions.flatMap(({ by, is }) => {
    const decider = by.decider ?? parts.findLast(({ name }) => name === by.part)?.step;
    const base = decider && baseOf(decider, version);
    if (base?.kind !== "bytes") return [];
    const accepted = acceptedValues(base, version, () => undefined, []);
    const hasFill = (text: string) => base.fill !== undefined && text.endsWith(String.fromCharCode(base.fill));
    return is.map(String).filter((text) => hasFill(text) || !isAcceptedText(text, accepted));
  });
}

/**
 * The fields of each message, struct and case, with their pointer and the header fields that precede them. It leaves out the
 * steps in `seen`, and adds the others there.
 */
function sequencesIn(
  { families, types }: VersionModel,
  seen: Set<Step>,
): readonly (readonly [string, readonly Part[], readonly Part[], Family?])[] {
  const isNew = (step: Step) => {
    if (seen.has(step)) return false;
    seen.add(step);
    return true;
  };
  const messages = families.flatMap((family) =>
    [...frameOf(family).messages]
      .filter(([, { step }]) => isNew(step))
      .map(([name, { step, parts }]) => {
        const all = fieldsOf({ kind: "sequence", parts });
        return [`${child(child("/messages", family.name), name)}/fields`, fieldsOf(step), all, family] as const;
      }),
  );
  const others = types.flatMap(({ name, step }) =>
    sequencesOf(step)
      .filter(isNew)
      .map((one) => {
        const path = one.type === undefined ? "struct" : `cases/${one.type.name}/fields`;
        return [`${child("/types", name)}/${path}`, fieldsOf(one), fieldsOf(one)] as const;
      }),
  );
  return [...messages, ...others];
}
