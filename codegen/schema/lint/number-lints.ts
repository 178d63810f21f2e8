import type { Scaling } from "../../model/model.ts";
import { parsePhysicalRange, physicalOf, rawOf, rawRange } from "../../model/scaling.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import type { AliasDefinition } from "../document.ts";
import { cutRange, type IntegerRange, integerRangeOf, parseRange } from "../rules/integer-range.ts";
import { isScaled, scalingIn } from "../rules/scale-rules.ts";
import { phrase, typePhrase } from "../vocabulary.ts";
import { type LintContext, type TypedThing, typedThings } from "./lint-context.ts";

/** L012, L014 for ranges, L015 and L024: numbers have a unit and a type of suitable size. */
export function lintNumbers(context: LintContext): void {
  for (const thing of typedThings(context)) {
    const base = context.schema.baseOf(thing.site.type);
    const { longer = base?.longer } = thing.definition as Pick<AliasDefinition, "longer">;
    const carried = base && integerRangeOf(base.type, longer);
    if (carried === undefined) continue;
    lintUnit(context, thing);
    lintSafety(context, thing);
    const { range } = thing.definition;
    if (range === undefined || (base?.type.kind === "null" && isScaled(context.schema, base.type.content))) continue;
    const scaling = scalingIn([...(base?.constraints ?? []), thing.definition]);
    const { min = carried.min, max = carried.max } = scaling
      ? rawRange(parsePhysicalRange(range), scaling)
      : parseRange(range);
    if (scaling !== undefined) lintEnds(context, thing, scaling, carried);
    if (min > carried.min || max < carried.max) continue;
    const message = phrase`every ${typePhrase(thing.definition.type.replace("?", ""))} is in the range ${range}`;
    context.reportValue("L014", `${thing.pointer}/range`, message, "leave the range out");
  }
}

/** A rounded scale, as DBC files have them, can put the last step just beyond the range. */
function lintEnds(
  context: LintContext,
  { pointer, definition }: TypedThing,
  scaling: Scaling,
  all: IntegerRange,
): void {
  const range = parsePhysicalRange(definition.range ?? "..");
  for (const [end, inwards] of [
    [range.min, 1],
    [range.max, -1],
  ] as const) {
    if (end === undefined) continue;
    const raw = rawOf(end, scaling);
    const nearest = physicalOf(raw, scaling);
    if ((end - nearest) * inwards <= 0 || raw < all.min || raw > all.max) continue;
    const last = physicalOf(raw + inwards * Math.sign(scaling.times), scaling);
    const message = `${end} is refused, because it rounds to ${nearest} (raw ${raw}); the range ends at ${last}`;
    const hint = `write ${nearest} or ${last} as this end, or give the scale as an exact fraction`;
    context.reportValue("L024", `${pointer}/range`, message, hint);
  }
}

function lintUnit(context: LintContext, { name, pointer, site, definition }: TypedThing): void {
  if (!measureName.test(name) || definition.unit !== undefined || inheritsUnit(context, site.type)) return;
  // Skipped if the type's name is a measure, because the type itself was already reported.
  if (site.type.kind === "named" && measureName.test(site.type.name)) return;
  const message = `"${name}" looks like a time or a size, but has no unit`;
  context.reportKey("L012", pointer, message, "add a unit, such as unit: ms or unit: bytes");
}

/** Names of times and sizes, recognized by their last word. */
const measureName =
  /(?:^|[a-z0-9])(?:At|Age|Bytes|Deadline|Delay|Duration|Elapsed|Interval|Latency|Micros|Millis|Ms|Nanos|Seconds|Time|Timeout|Timestamp|Ttl|Uptime)$|^(?:age|bytes|deadline|delay|duration|interval|latency|time|timeout|timestamp|ttl|uptime)$/;

function inheritsUnit(context: LintContext, type: TypeExpression): boolean {
  if (type.kind !== "named") return false;
  const definition = context.schema.typeNamed(type.name);
  if (definition === undefined || !("type" in definition)) return false;
  const target = context.schema.aliases.get(type.name)?.site.type;
  return definition.unit !== undefined || (target !== undefined && inheritsUnit(context, target));
}

/** Only reports the place where the type is written. An alias stands for all its uses. */
function lintSafety(context: LintContext, { name, site, definition, lifetime }: TypedThing): void {
  const { type } = site;
  if (type.kind !== "primitive" || (type.name !== "i64" && type.name !== "u64") || !context.isOpen(lifetime)) return;
  const safe = integerRangeOf({ kind: "primitive", name: type.name === "i64" ? "i53" : "u53" });
  const carried = integerRangeOf(type);
  if (safe === undefined || carried === undefined) return;
  const allowed = cutRange(carried, definition.range);
  const isSafe = allowed !== undefined && allowed.min >= safe.min && allowed.max <= safe.max;
  // In nanoseconds a safe integer reaches only 104 days, too few for a point in time.
  const isMeasure = ["us", "ms", "s", "bytes"].includes(definition.unit ?? "");
  if (!isSafe && !isMeasure) return;
  const why = isSafe ? `with the range ${definition.range}` : `of ${definition.unit}`;
  const hint = phrase`write ${typePhrase(type.name.replace("64", "53"))}: the same bytes, and a number in TypeScript`;
  context.reportType("L015", site, type, `"${name}" ${why} is always a safe integer`, hint);
}
