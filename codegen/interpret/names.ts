import { isAmong as hasValue, type Values } from "../model/conditions.ts";
import { baseOf } from "../model/measure.ts";
import type { ChoiceStep, Decider, NamedStep, Part, Presence, Step, VersionModel } from "../model/model.ts";
import { integerOf } from "./number-form.ts";
import { isRecord, type Value } from "./value.ts";

/** The value of an earlier part, for the parts that use it as a length, count, tag or flag. */
export interface Known {
  readonly number: number | bigint | undefined;
  /** The name of the number, or the text. */
  readonly value: Value | undefined;
  /** Offset in the frame. */
  readonly at?: number;
  /** The path of a length, count or flag that encoders compute. */
  readonly computedAs?: string | undefined;
}

/** The earlier parts by name. */
export type Names = Map<string, Known> & { unused?: Watcher };

/** Records which earlier parts are used, and reports those that are not. */
interface Watcher {
  readonly use: (name: string) => void;
  readonly after: (field: Part | undefined, names: ReadonlyMap<string, Known>) => Error | undefined;
}

/** A value that is not a number. */
export function known(value: Value | undefined): Known {
  return { value, number: undefined };
}

/** Converts the value of a part to a `Known`. */
export function knownAs(value: Value | undefined, step: Step | undefined, version: VersionModel): Known {
  const base = step && baseOf(step.kind === "optional" ? step.step : step, version);
  if (base?.kind === "number" && value !== undefined && value !== null)
    return { value, number: integerOf(base, value) };
  return { value, number: typeof value === "number" ? value : undefined };
}

/** The value that a `when` or `by` refers to: an earlier part, or a property of its struct. */
export function deciding(
  { path, decider }: Decider,
  part: Known | undefined,
  version: VersionModel,
): Known | undefined {
  if (path === undefined) return part;
  const value = path.reduce((outer, name) => (isRecord(outer) ? outer[name] : undefined), part?.value);
  return value === undefined ? undefined : knownAs(value, decider, version);
}

/** Whether a field's `when` holds. */
export function isAnnounced(by: Extract<Presence, Decider>, decider: Known | undefined): boolean {
  return by.is === undefined
    ? Number(decider?.number ?? 0) !== 0
    : isAmong(decider, by.is, by.ranges) !== (by.isNot === true);
}

/** The step that an earlier part chooses. */
export function chosenBy({ cases, otherwise }: ChoiceStep, decider: Known | undefined): Step | undefined {
  return cases.find(({ is, ranges }) => isAmong(decider, is, ranges))?.step ?? otherwise;
}

/** Whether an earlier part has one of the numbers or texts of a case or condition. */
export function isAmong(known: Known | undefined, is: Values["is"], ranges?: Values["ranges"]): boolean {
  if (typeof known?.value === "string" && hasValue(known.value, { is })) return true;
  return known?.number !== undefined && hasValue(Number(known.number), { is, ranges });
}

/** The outer fields that a named type refers to. */
export function outerEntries<Entry>({ outer = [] }: NamedStep, around: ReadonlyMap<string, Entry>): [string, Entry][] {
  return outer.flatMap((name) => {
    const entry = around.get(name);
    return entry === undefined ? [] : [[name, entry]];
  });
}
