import { child } from "../schema-source.ts";
import { fieldSequences, headerOf, tagFieldOf, visitFieldLengths } from "./field-sequences.ts";
import { integerRangeOf } from "./integer-range.ts";
import type { FieldGroup, RuleContext } from "./rule-context.ts";
import { tagTypeOf } from "./tag-rules.ts";
import { valueFields } from "./value-fields.ts";

/** U004: the message with `unknown: keep` can be distinguished from the others, and can be decoded. */
export function checkUnlisted(context: RuleContext): void {
  for (const [family, members] of Object.entries(context.document.messages)) {
    const keepers = Object.entries(members).filter(([, { unknown }]) => unknown !== undefined);
    for (const [index, [name, { tag }]] of keepers.entries()) {
      const pointer = child(child("/messages", family), name);
      const report = (message: string, hint: string) => context.reportKey("U004", `${pointer}/unknown`, message, hint);
      const tagType = tagTypeOf(context, family);
      const range = integerRangeOf({ kind: "simple", name: tagType ?? "" });
      const listed = new Set(Object.values(members).flatMap((message) => message.tag ?? []));
      if (tagType === undefined) report("frames have no tag, so no message is unknown", "remove unknown");
      else if (tag !== undefined) report(`${name} is the message for all unlisted tags`, "remove its tag");
      else if (index > 0) report(`${keepers[0]?.[0]} has the unlisted tags already`, "give this message a tag");
      else if (range !== undefined && listed.size > range.max - range.min)
        report(`other messages have all tags of ${tagType}`, "remove this message");
      else checkHeader(context, headerOf(context.groups, family), pointer, report);
    }
  }
}

/**
 * Encoders compute a length before the tag in the same way for all messages. If this message did not use that length, the
 * length would have to be 0.
 */
function checkHeader(
  context: RuleContext,
  head: FieldGroup | undefined,
  pointer: string,
  report: (message: string, hint: string) => void,
): void {
  const tag = tagFieldOf(head);
  if (head === undefined || tag === undefined) return;
  const sequences = fieldSequences(context).filter(({ entries }) => entries.some(({ field }) => field === tag));
  const lengthsOf = (some: typeof sequences) => {
    const names = new Set<string>();
    for (const { type } of some.flatMap(({ entries }) => entries.flatMap(({ sites }) => sites)))
      visitFieldLengths(type, (_, { name }) => names.add(name));
    return names;
  };
  const own = sequences.filter(({ owner }) => owner.pointer === pointer);
  const inFamily = lengthsOf(sequences.filter(({ owner }) => owner.family === own[0]?.owner.family));
  const used = lengthsOf(own);
  for (const field of head.fields.slice(0, head.fields.indexOf(tag))) {
    if (!inFamily.has(field.name) || used.has(field.name) || valueFields(context).has(field)) continue;
    report(
      `no field of this message uses the length "${field.name}"`,
      `give it fields, with bytes<${field.name}> among them`,
    );
  }
}
