import type { MessageDefinition, ReservedEntry } from "../document.ts";
import { child } from "../schema-source.ts";
import type { LintContext } from "./lint-context.ts";

/** L017 and L019: gaps between tags are reserved, and the schema says how unknown tags are treated. */
export function lintTags(context: LintContext): void {
  const { types, messages, reserved = {} } = context.document;
  for (const [name, type] of Object.entries(types)) {
    const pointer = child("/types", name);
    if ("enum" in type) {
      lintGaps(context, `${pointer}/values`, Object.values(type.values), type.reserved, "add reserved:");
      if (type.unknown === undefined && context.isOpen(context.lifetimeOf(name))) {
        const message = `${name} does not say how to treat an unlisted number`;
        const hint = "unknown: reject refuses the message; unknown: keep gives { unknown: number }";
        context.reportKey("L019", pointer, message, `add one: ${hint}`);
      }
    } else if ("union" in type) {
      lintGaps(context, `${pointer}/cases`, Object.values(type.cases), type.reserved, "add reserved:");
    }
  }
  for (const [family, members] of Object.entries(messages)) {
    // A family with a shared answer is exempt: the answer brings its tag from another family, so the tags before it were
    // never used here.
    if (
      Object.entries(members).some(
        ([name, { from }]) => from && !context.schema.source.has(`/messages/${family}/${name}`),
      )
    )
      continue;
    const taken = Object.hasOwn(reserved, family) ? reserved[family] : undefined;
    lintGaps(
      context,
      child("/messages", family),
      Object.values(members),
      taken,
      `add to reserved at the root: ${family}:`,
    );
  }
}

function lintGaps(
  context: LintContext,
  pointer: string,
  members: readonly Pick<MessageDefinition, "tag">[],
  reserved: readonly ReservedEntry[] = [],
  advice: string,
): void {
  // An existing protocol is exempt, because the author cannot choose its tags.
  if (context.isGiven) return;
  const used = members.flatMap(({ tag = [] }) => [tag].flat().filter((one) => typeof one === "number"));
  const taken = [...used.map((tag) => [tag, tag] as const), ...reserved.flatMap(reservedRange)];
  const gaps = gapsBetween(taken.toSorted((a, b) => a[0] - b[0]));
  const count = gaps.reduce((sum, [first, last]) => sum + last - first + 1, 0);
  // Tags that are letters, bits or groups of hundreds are exempt, because they have more gaps than values on purpose.
  if (count === 0 || count > used.length) return;
  const text = gaps.map(([first, last]) => (first === last ? String(first) : `${first}..${last}`)).join(", ");
  const verb = count === 1 ? "tag" : "tags";
  const message = `${verb} ${text} ${count === 1 ? "is" : "are"} neither used nor reserved`;
  context.reportKey("L017", pointer, message, `${advice} [${text}], or use ${count === 1 ? "it" : "them"}`);
}

/** The first and last tag of each gap between sorted ranges. */
function gapsBetween(taken: readonly (readonly [number, number])[]): [number, number][] {
  const gaps: [number, number][] = [];
  let next = taken[0]?.[0] ?? 0;
  for (const [first, last] of taken) {
    if (first > next) gaps.push([next, first - 1]);
    next = Math.max(next, last + 1);
  }
  return gaps;
}

function reservedRange(entry: ReservedEntry): (readonly [number, number])[] {
  if (typeof entry === "number") return [[entry, entry]];
  const [, first, last] = /^(-?[0-9]+)\.\.(-?[0-9]+)$/.exec(entry) ?? [];
  return first === undefined ? [] : [[Number(first), Number(last)]];
}
