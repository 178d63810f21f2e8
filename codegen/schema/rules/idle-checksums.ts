import { checksumAlgorithm, tagAsField } from "../../model/checksums.ts";
import { fieldSequences, headerOf, type SequenceEntry } from "./field-sequences.ts";
import type { Problem } from "./number-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";

/** A checksum that is the same in every frame, because it has no start field and nothing that varies follows it. */
export interface IdleChecksum {
  readonly field: Field;
  readonly problem: Problem;
  /** `crc32` and a schema's own functions were released without this rule, so they only get the lint L023. */
  readonly isTolerated: boolean;
}

/**
 * Finds the idle checksums. A checksum in a header is fine if it covers something in at least one message, because other
 * messages can be empty.
 */
export function idleChecksums(context: RuleContext): readonly IdleChecksum[] {
  const idle = new Map<Field, IdleChecksum>();
  const useful = new Set<Field>();
  for (const { owner, entries, isComplete } of fieldSequences(context)) {
    for (const [index, { field }] of entries.entries()) {
      const { type } = field.site;
      if (type.kind !== "check" || type.from !== undefined) continue;
      const later = entries.slice(index + 1);
      if (!isComplete || !later.every(isConstant)) useful.add(field);
      else if (!idle.has(field)) {
        const covered = later.length === 0 ? "no bytes" : "only constants";
        const message = `"${field.name}" covers ${covered}: without a start field a checksum covers what follows it`;
        const isTagApart = owner.kind === "message" && headerOf(context.groups, owner.family) === undefined;
        const hint = cure(field, entries.slice(0, index), isTagApart && context.document.frame.tag !== undefined);
        const isTolerated = type.function === "crc32" || checksumAlgorithm(type.function) === undefined;
        idle.set(field, { field, problem: [message, hint], isTolerated });
      }
    }
  }
  return [...idle.values()].filter(({ field }) => !useful.has(field));
}

function isConstant({ field: { definition, site } }: SequenceEntry): boolean {
  return definition.value !== undefined || site.type.kind === "align";
}

function cure({ definition }: Field, earlier: readonly SequenceEntry[], isTagApart: boolean): string {
  const example = definition.type.replace(/ *>$/, `, ${earlier[0]?.field.name ?? "first"}>`);
  return `name the first field that it covers, as in ${example}${isTagApart ? `; ${tagAsField}` : ""}`;
}
