import type { TypeExpression } from "../../model/type-expression.ts";
import { phrase, terms, typePhrase } from "../vocabulary.ts";
import { type Field, type RuleContext, visitType } from "./rule-context.ts";

/** A001: the work to decode a frame is bounded by its size. */
export function checkLayout(context: RuleContext): void {
  const knownSizes = new Map<string, number>();
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      // A map's entries always take bytes, because a key has a length.
      if (part.kind !== "list" || bytesMin(context, part.element, knownSizes) > 0) return;
      const element = typePhrase(part.element);
      const message = phrase`an element of type ${element} can take no bytes, so a few bytes could announce millions of them`;
      const hint = phrase`give every element at least one byte, in every ${terms.version}`;
      context.reportType("A001", site, part.element, message, hint);
    });
  }
}

/**
 * The fewest bytes that a value takes in a byte-packed version. A value of one bit in a bit-packed version counts as 1.
 */
function bytesMin(context: RuleContext, type: TypeExpression, known: Map<string, number>): number {
  const base = context.baseOf(type)?.type;
  if (base?.kind !== "named") return 1;
  const size = known.get(base.name);
  if (size !== undefined) return size;
  // Ends the search in a type that contains itself.
  known.set(base.name, 1);
  const definition = context.typeNamed(base.name);
  if (definition === undefined || !("struct" in definition)) return 1;
  const fields = context.groupsOf(base.name)[0]?.fields ?? [];
  const isComplete = fields.length === Object.keys(definition.struct).length;
  // A field takes no bytes in versions that lack it. A retired version is never decoded, and may have lost its fields.
  const since = definition.since ?? 1;
  const sizes = context.versions
    .filter((version) => version >= since && context.document.versions[version]?.status !== "retired")
    .map((version) =>
      fields
        .filter((field) => isIn(field, version))
        .map((field) => (field.site.optional ? 1 : bytesMin(context, field.site.type, known))),
    )
    .map((lengths) => lengths.reduce((sum, length) => sum + length, 0));
  const sizeMin = isComplete ? Math.min(1, ...sizes) : 1;
  known.set(base.name, sizeMin);
  return sizeMin;
}

function isIn(field: Field, version: number): boolean {
  return version >= field.lifetime.since && version < field.lifetime.removed;
}
