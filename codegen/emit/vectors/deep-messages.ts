import { ExampleGrowth, type GrowthGoal } from "../../interpret/example-growth.ts";
import { ExampleValues } from "../../interpret/example-values.ts";
import { readFrame } from "../../interpret/read-frame.ts";
import type { ValueRecord } from "../../interpret/value.ts";
import { acceptedValues } from "../../model/accepted-values.ts";
import type { Step, VersionModel } from "../../model/model.ts";
import { cycleOf, namesIn } from "../../model/recursion.ts";
import { refusalRules } from "./refusal-rules.ts";
import { addressSamples, textSamples } from "./sample-values.ts";
import type { TypeHomes } from "./type-homes.ts";
import type { RecordVariation } from "./variations.ts";
import { contentOf, encoded, type VectorMessage, type VectorSource } from "./vector-source.ts";

/** Examples of a message in which a type contains itself as often as it may, or once more. */
export function deepMessages(
  source: VectorSource,
  homes: TypeHomes,
  message: VectorMessage,
  more: 0 | 1,
): readonly RecordVariation<"depth">[] {
  const { version } = source;
  return version.types.flatMap(({ name, depth, kind, step }) => {
    // A list or map has no home message (see `TypeHomes`), because it has no fields to vary.
    if (depth === undefined || (kind !== "alias" && !homes.isHome(message, name))) return [];
    // The schema's examples stay wherever they allow the right depth, because a frozen version keeps its vectors.
    const keepsExamples = isTooDeep(source, message, grown(version, message, { type: name, depth: depth + 1 }));
    const keyOf = keepsExamples ? undefined : (key: Step) => sampleKey(key, version);
    const value = grown(version, message, { type: name, depth: depth + more, keyOf });
    if (value === undefined) return [];
    const note = `${depth + more} values of ${name} inside one another.`;
    const usual = { id: `/${more === 0 ? "deepest" : "too-deep"}-${name}`, value, note, kind: "depth" as const };
    // A decoder may count the levels in each field that leads back to the type, and forget that in one of them.
    const cycle = cycleOf(name, version).map((type) => type.name);
    const ways = more === 0 ? [] : fieldsLeadingTo(cycle, step, "");
    const others = ways.flatMap((way) => {
      const closed = ways.filter((other) => other !== way).map((other) => other.step);
      const goal = { type: name, depth: depth + more, keyOf: (key: Step) => sampleKey(key, version), closed };
      const other = closed.length > 0 ? grown(version, message, goal) : undefined;
      return other === undefined ? [] : [{ ...usual, id: usual.id + way.path, value: other }];
    });
    return [usual, ...others];
  });
}

function fieldsLeadingTo(types: readonly string[], step: Step, path: string): readonly { path: string; step: Step }[] {
  if (step.kind === "choice")
    return step.cases.flatMap(({ step: inner }) => {
      return inner.kind === "sequence" ? fieldsLeadingTo(types, inner, `${path}.${inner.type?.name}`) : [];
    });
  if (step.kind !== "sequence") return [];
  const parts = step.parts.filter((part) => namesIn(part.step).some((name) => types.includes(name)));
  return parts.map((part) => ({ path: `${path}.${part.name}`, step: part.step }));
}

function grown(version: VersionModel, { family, name }: VectorMessage, goal: GrowthGoal): ValueRecord | undefined {
  const growth = new ExampleGrowth(version, goal);
  const [example] = new ExampleValues(version, growth).ofMessage(family, name);
  return growth.isAtGoal ? example?.value : undefined;
}

function isTooDeep(source: VectorSource, { family }: VectorMessage, value: ValueRecord | undefined): boolean {
  const frame = value && encoded(source, family, value);
  const problem = frame && readFrame(frame.bytes, source.model, family, source.functions).problem;
  return problem?.code === refusalRules.depth;
}

function sampleKey(key: Step, version: VersionModel): string | undefined {
  const base = contentOf(key, version);
  if (base.kind !== "bytes" || base.form === "bytes") return undefined;
  if (base.form !== "utf8") return addressSamples[base.form].order;
  const accepted = acceptedValues(key, version, () => undefined);
  return textSamples(accepted, "a", 1).find(({ value }) => value !== "")?.value;
}
