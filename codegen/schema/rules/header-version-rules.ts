import { isDeepStrictEqual } from "node:util";
import { frameOf } from "../../model/frame.ts";
import { type VersionPlace, versionPlaceIn } from "../../model/header-version.ts";
import { lowerVersion } from "../../model/lower.ts";
import { withPlainBits } from "../../model/plain-bits.ts";
import { typeText } from "../../model/type-notation.ts";
import { child } from "../schema-source.ts";
import { fieldSequences, headerOf, namesUsedBy } from "./field-sequences.ts";
import { laterTypes } from "./later-types.ts";
import type { Field, FieldGroup, RuleContext } from "./rule-context.ts";

/** The field of a header that has the type `version<T>`. */
export function versionFieldOf(head: FieldGroup | undefined): Field | undefined {
  return head?.kind === "head" ? head.fields.find(({ site }) => site.type.kind === "version") : undefined;
}

/** The first `version<T>` of any header. */
export function anyVersionField({ groups }: RuleContext): Field | undefined {
  return groups.map(versionFieldOf).find((field) => field !== undefined);
}

/** P003 and V007: `version<T>` is a plain field, and either all headers have it or none. */
export function checkHeaderVersion(context: RuleContext): void {
  for (const group of context.groups) {
    for (const field of group.fields) checkField(context, group, field);
  }
  const first = anyVersionField(context);
  if (first === undefined) return;
  if (context.document.frame.version !== undefined) {
    context.reportKey("V007", "/frame/version", `"${first.name}" has the version already`, "remove one of them");
    return;
  }
  for (const family of Object.keys(context.document.messages)) {
    const head = headerOf(context.groups, family);
    if (versionFieldOf(head) !== undefined || head?.isComplete === false) continue;
    const hint = `give them a header with ${first.name}: ${typeText(first.site.type)}, at the same place`;
    context.reportKey("V007", child("/messages", family), `the frames of ${family} do not carry the version`, hint);
  }
  for (const { entries } of fieldSequences(context)) {
    const name = entries.find(({ field }) => field.site.type.kind === "version")?.field.name;
    for (const entry of entries) {
      if (entry.field.name === name || name === undefined || !namesUsedBy(entry).includes(name)) continue;
      const hint = "write since or removed on the fields that only some versions have";
      context.reportKey("P002", entry.field.pointer, `"${entry.field.name}" cannot depend on the version`, hint);
    }
  }
}

function checkField(context: RuleContext, group: FieldGroup, field: Field): void {
  const { name, pointer, site, definition } = field;
  if (site.type.kind !== "version") return;
  const report = (message: string, hint: string) => context.reportType("P003", site, site.type, message, hint);
  if (group.kind !== "head") report("the version is in the header of the frame", "write it in frame.header");
  else if (field !== versionFieldOf(group))
    report(`the version is "${versionFieldOf(group)?.name}" already`, "give this field its own type");
  else if (!/^u(?:[1-8]|16)(?:le|be)?$/.test(typeText(site.type.content)))
    report(
      `${typeText(site.type.content)} cannot be a version`,
      "write version<u8>, version<u16>, or a part of a byte such as version<u4>",
    );
  for (const key of Object.keys(definition).filter((one) => one !== "type" && one !== "doc"))
    context.reportKey(
      "P003",
      `${pointer}/${key}`,
      `"${name}" is the version of every frame, so it has no ${key}`,
      `remove ${key}`,
    );
}

/** V007: a decoder finds the version before it knows anything else. The schema must satisfy all other rules. */
export function checkVersionPlace(context: RuleContext): void {
  if (anyVersionField(context) === undefined) return;
  const { document, groups } = context;
  let first: VersionPlace | undefined;
  for (const number of context.versions.filter((one) => laterTypes(context, one).length === 0)) {
    const { packing = "byte" } = document.versions[String(number)] ?? {};
    const version = withPlainBits(lowerVersion(document, { number, packing, doc: "" }));
    for (const family of version.families) {
      for (const [message, { parts }] of frameOf(family).messages) {
        const place = versionPlaceIn(parts, version);
        first ??= place;
        if (place !== undefined && isDeepStrictEqual(place, first)) continue;
        const { name, pointer = "/frame" } = versionFieldOf(headerOf(groups, family.name)) ?? {};
        const problem =
          place === undefined
            ? `"${name}" has no fixed place in ${message}, or begins inside a byte and ends in the next`
            : `"${name}" has another place or type in ${message} of version ${number}`;
        const hint = "put it first, or after fields that have the same size in all frames of all versions";
        context.reportKey("V007", pointer, problem, hint);
        return;
      }
    }
  }
}
