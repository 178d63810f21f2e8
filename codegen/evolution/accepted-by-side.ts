import {
  type AcceptedValues,
  acceptedValues,
  type Bounds,
  hasPropertiesOf,
  propertiesText,
} from "../model/accepted-values.ts";
import { baseOf, checksOf } from "../model/measure.ts";
import type { Scaling, Step } from "../model/model.ts";
import { physicalText } from "../model/scaling.ts";
import type { ProjectedVersion } from "./projected-version.ts";
import { rangeText } from "./projection.ts";

/** The values that decoders and encoders accept. They differ if a constraint has `check: encode`. */
export interface AcceptedBySide {
  readonly decode: AcceptedValues;
  readonly encode: AcceptedValues;
  /** The bounds of the type itself, without constraints. */
  readonly natural: Bounds | undefined;
  readonly isNumber: boolean;
  /** If set, the bounds are raw numbers, which programs see with this scaling. */
  readonly scaling: Scaling | undefined;
  readonly form: AcceptedForm;
}

/** Restrictions on the encodings of a value that a decoder accepts. Each is absent by default. */
export interface AcceptedForm {
  readonly isShortest?: boolean | undefined;
  readonly bytesMax?: number | undefined;
  readonly keepsZeros?: boolean | undefined;
}

/** The values of a type after all constraints: those of the aliases, and its own. */
export function acceptedBySide(step: Step, { version }: ProjectedVersion): AcceptedBySide {
  const base = baseOf(step, version);
  const isNumber = base.kind === "number" && (base.value === "number" || base.value === "bigint");
  const isCounted = isNumber || base.kind === "list" || (base.kind === "bytes" && base.extent.kind !== "fixed");
  const checks = checksOf(step, version);
  const left = (own: typeof checks): AcceptedValues => {
    const values = acceptedValues(step, version, () => undefined, own);
    return isCounted ? values : { ...values, extent: undefined };
  };
  const decode = left(checks.filter(({ encodeOnly }) => encodeOnly !== true));
  const scaling = base.kind === "number" ? base.scaling : undefined;
  return { decode, encode: left(checks), natural: left([]).extent, isNumber, scaling, form: formOf(base) };
}

/** The accepted form of a varint, of a length prefix, or of a fixed-size string. */
function formOf(base: Step): AcceptedForm {
  if (base.kind === "number") return { isShortest: base.isShortest, bytesMax: base.bytesMax };
  if ("extent" in base && base.extent.kind === "prefix") return formOf(base.extent.number);
  return base.kind === "bytes" ? { keepsZeros: base.keepsZeros } : {};
}

/** Whether a decoder for `outer` accepts all encodings that a decoder for `inner` accepts, and reads them the same way. */
export function isFormWithin(inner: AcceptedForm, outer: AcceptedForm): boolean {
  return (
    (!outer.isShortest || inner.isShortest === true) &&
    (inner.bytesMax ?? Infinity) <= (outer.bytesMax ?? Infinity) &&
    (!inner.keepsZeros || outer.keepsZeros === true)
  );
}

/**
 * Whether one side of `outer` accepts every value of `inner`. Two different patterns cannot be compared, so they count as a difference.
 */
export function isWithin(inner: AcceptedValues, outer: AcceptedValues, { isNumber }: AcceptedBySide): boolean {
  const { extent } = inner;
  if (extent !== undefined && outer.extent !== undefined) {
    if (extent.min < outer.extent.min || extent.max > outer.extent.max) return false;
  }
  const isPossible = (value: string) => {
    const size = isNumber ? BigInt(value) : BigInt(Buffer.byteLength(value));
    return extent === undefined || (size >= extent.min && size <= extent.max);
  };
  return (
    hasPropertiesOf(inner, outer) &&
    outer.not.every((value) => inner.not.includes(value) || !isPossible(value)) &&
    outer.patterns.every((pattern) => inner.patterns.includes(pattern))
  );
}

/** Describes both sides for people: `1..36`, `1.., not "7"`, `texts like [A-Z]+`, or `any`. */
export function describeAccepted({ decode, encode, natural, scaling, form }: AcceptedBySide): string {
  const describe = (side: AcceptedValues) =>
    scaling && side.extent ? physicalText(side.extent, scaling) : describeSide(side, natural);
  const [decoded, encoded] = [describe(decode), describe(encode)];
  return [
    decoded === encoded ? decoded : `${decoded} (when encoding ${encoded})`,
    ...(form.isShortest ? ["in the shortest form"] : []),
    ...(form.bytesMax === undefined ? [] : [`in at most ${form.bytesMax} bytes`]),
    ...(form.keepsZeros ? ["with zeros"] : []),
  ].join(" ");
}

function describeSide(values: AcceptedValues, natural: Bounds | undefined): string {
  const { extent, not, patterns } = values;
  const parts = [
    ...(extent === undefined || natural === undefined ? [] : [boundsText(extent, natural)]),
    ...(not.length === 0 ? [] : [`not ${not.map((value) => JSON.stringify(value)).join(" or ")}`]),
    ...patterns.map((pattern) => `texts like ${pattern}`),
    propertiesText(values) ?? "",
  ].filter((part) => part !== "");
  return parts.length === 0 ? "any" : parts.join(", ");
}

function boundsText(extent: Bounds, natural: Bounds): string {
  const min = extent.min === natural.min ? undefined : extent.min;
  const max = extent.max === natural.max ? undefined : extent.max;
  return min === undefined && max === undefined ? "" : rangeText({ min, max });
}
