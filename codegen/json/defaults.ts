import { ExampleValues } from "../interpret/example-values.ts";
import { hexOf, isList, isRecord, type Value } from "../interpret/value.ts";
import { baseOf } from "../model/measure.ts";
import type { Part, Step, VersionModel } from "../model/model.ts";
import { stepSearch, stepsIn } from "../model/step-search.ts";
import { canHold } from "../plan/literals.ts";
import { shapesOf } from "../plan/shapes.ts";
import { hasNull } from "./records.ts";

/**
 * The JSON text of the default for an omitted field. An optional field has no default, because omitting the field means
 * that it is absent.
 */
export function defaultText({ step, default: given }: Part, all: VersionModel): string | undefined {
  // Kept padding is empty if it has only zeros.
  if (step.kind === "padding") return '""';
  if (given === undefined || step.kind === "optional") return undefined;
  // The default of a field with `by` can have any of its types.
  const shapes = shapesOf(all);
  const types = step.kind === "choice" ? [...(step.otherwise ? [step.otherwise] : []), ...stepsIn(step)] : [];
  const holder = types.find((one) => canHold(shapes.of(one), given, shapes));
  const own = holder ?? types.find((one) => hasFunction(one, all)) ?? step;
  const value = new ExampleValues(all).given(own, given);
  return value === undefined ? undefined : valueText(value, hasFunction(own, all));
}

/** Whether `null` means the same as leaving the field out. That is so unless `null` is a valid value of the field. */
export function isNullAbsent(part: Part, all: VersionModel): boolean {
  return (part.step.kind === "optional" || defaultText(part, all) !== undefined) && !takesNull(part.step, all);
}

function takesNull(step: Step, all: VersionModel): boolean {
  const base = baseOf(step, all);
  if (base.kind === "function" || hasNull(base)) return true;
  const isWrapper = base.kind === "optional" || base.kind === "scope" || base.kind === "lacking";
  const isChosen = base.kind === "choice" && base.by.kind === "part";
  return (isWrapper || isChosen) && stepsIn(base).some((inner) => takesNull(inner, all));
}

const hasFunction = stepSearch(({ kind }) => kind === "function");

/** The JSON of a value. With `isOwn` it is the value of a custom function, whose JSON marks its types. */
export function valueText(value: Value, isOwn: boolean): string {
  const marked = (mark: string, text: string) => (isOwn ? `{"${mark}":"${text}"}` : `"${text}"`);
  if (typeof value === "bigint") return marked("$bigint", String(value));
  if (typeof value === "number" && !Number.isFinite(value)) return marked("$float", String(value));
  if (value instanceof Uint8Array) return marked("$bytes", hexOf(value));
  if (isList(value)) return `[${value.map((item) => valueText(item, isOwn))}]`;
  if (!isRecord(value)) return Object.is(value, -0) ? "-0.0" : JSON.stringify(value);
  const entries = Object.entries(value).flatMap(([key, item]) =>
    item === undefined ? [] : [`${JSON.stringify(key)}:${valueText(item, isOwn)}`],
  );
  return `{${entries}}`;
}
