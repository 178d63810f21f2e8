import { checksumAlgorithm, namedChecksums } from "../../model/checksums.ts";
import { caseFor, conditionOf, isMet } from "../../model/conditions.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import { child } from "../schema-source.ts";
import { headerOf, tagFieldOf } from "./field-sequences.ts";
import { integerRangeOf } from "./integer-range.ts";
import { integerOf } from "./number-rules.ts";
import { type Field, type FieldGroup, type RuleContext, visitType } from "./rule-context.ts";
import { roles } from "./value-fields.ts";

/**
 * P003 to P005: header and trailer fields are in positions where decoders can read them, and custom functions have a
 * module.
 */
export function checkFrame(context: RuleContext): void {
  checkRoles(context);
  checkKeys(context);
  for (const group of context.groups) {
    if (group.kind === "tail") for (const field of group.fields) checkTrailer(context, field);
    if (group.kind === "head") checkDecisions(context, group);
  }
  checkFunctions(context);
}

function checkRoles(context: RuleContext): void {
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      if (part === site.type || !roles.has(part.kind)) return;
      context.reportType(
        "P003",
        site,
        part,
        `${typeText(part)} is a field, not a part of another type`,
        "write it as a field",
      );
    });
  }
  for (const { site, name } of context.aliases.values()) {
    if (!roles.has(site.type.kind)) continue;
    const message = `${typeText(site.type)} describes the bytes around a field, so ${name} cannot be an alias of it`;
    context.reportType("P003", site, site.type, message, "write it in the field");
  }
  for (const group of context.groups) {
    const tag = group.kind === "head" ? tagFieldOf(group) : undefined;
    for (const field of group.fields) checkRole(context, group, field, tag);
  }
}

function checkRole(context: RuleContext, group: FieldGroup, field: Field, tag: Field | undefined): void {
  const { site, name } = field;
  const { type } = site;
  if (!roles.has(type.kind)) return;
  const report = (message: string, hint: string) => context.reportType("P003", site, type, message, hint);
  if (site.optional) report(`"${name}" cannot be optional`, "leave the ? out");
  if (type.kind === "length" && group.kind === "tail") {
    report(`nothing follows "${name}" that it could count`, "write it in the header");
  }
  if (type.kind !== "tag") return;
  if (group.kind !== "head") {
    report("a tag tells messages apart, so it is in the header of the frame", "write it in frame.head, or use a union");
  } else if (field !== tag) {
    report(`the tag is "${tag?.name}" already`, "one tag tells messages apart; give this field its own type");
  } else if (!canBeTag(type.content)) {
    const message = `${typeText(type.content)} cannot tell messages apart`;
    report(message, "a tag is an integer or a text of a fixed size, written as such: tag<u8>, tag<string[1]>");
  }
}

function canBeTag(type: TypeExpression): boolean {
  return integerRangeOf(type) !== undefined || (type.kind === "string" && typeof type.length === "number");
}

/** P004, for the keys of the frame. */
function checkKeys(context: RuleContext): void {
  const { frame, messages } = context.document;
  for (const key of ["magic", "version", "tag"] as const) {
    if (frame.head === undefined || frame[key] === undefined) continue;
    const message = `the header replaces ${key}`;
    const field = key === "magic" ? "value:" : `${key}<u8>`;
    context.reportKey("P004", `/frame/${key}`, message, `write it as a field of the header, with ${field}`);
  }
  const families = Object.keys(messages);
  for (const family of Object.keys(frame.heads ?? {})) {
    if (families.includes(family)) continue;
    const hint = didYouMean(family, families) ?? `families are ${families.join(", ")}`;
    context.reportKey("P004", child("/frame/heads", family), `there is no family "${family}"`, hint);
  }
}

function checkTrailer(context: RuleContext, field: Field): void {
  const { site, name } = field;
  const base = context.baseOf(site.type)?.type;
  const type = base?.kind === "check" ? context.baseOf(base.content)?.type : base;
  if (type === undefined || type.kind === "length") return;
  const isFixed = !site.optional && field.definition.when === undefined && field.cases.length === 0;
  const integer = integerOf(context, base?.kind === "check" ? base.content : site.type);
  if (isFixed && (integer === undefined ? hasFixedSize(type) : !integer.varies)) return;
  const message = `"${name}" has no fixed size, so a reader cannot tell where the trailer begins`;
  context.reportKey("P004", field.pointer, message, "use a number, or bytes[n]");
}

export function hasFixedSize(type: TypeExpression): boolean {
  if (type.kind === "fixedBytes") return true;
  if (type.kind === "string") return typeof type.length === "number";
  return (type.kind === "primitive" || type.kind === "simple") && !/^[vz]/.test(type.name);
}

/** P002: every condition or case on the tag applies to at least one message. */
function checkDecisions(context: RuleContext, head: FieldGroup): void {
  const tag = tagFieldOf(head);
  if (tag === undefined) return;
  const messages = Object.entries(context.document.messages)
    .filter(([family]) => headerOf(context.groups, family) === head)
    .flatMap(([, members]) => Object.values(members));
  if (messages.some(({ unknown }) => unknown !== undefined)) return;
  const tags = messages.flatMap((message) => message.tag ?? []);
  for (const { pointer, definition } of head.fields) {
    const { when, by, cases = {} } = definition;
    const condition = when === undefined ? undefined : conditionOf(when);
    if (condition?.part === tag.name && !tags.some((one) => isMet(condition, one))) {
      context.reportValue(
        "P002",
        `${pointer}/when`,
        "no message has such a tag",
        "remove the field, or add the message",
      );
    }
    if (by !== tag.name) continue;
    const used = new Set(tags.map((one) => caseFor(cases, one)));
    for (const key of Object.keys(cases)) {
      if (used.has(key)) continue;
      const at = child(`${pointer}/cases`, key);
      context.reportKey("P002", at, `no message has the tag ${key}`, "remove the case, or add the message");
    }
  }
}

/** P005. */
function checkFunctions(context: RuleContext): void {
  const { functions } = context.document;
  let isUsed = false;
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      const name = part.kind === "function" ? part.name : part.kind === "check" ? part.function : undefined;
      // crc32 counts as a use of the module, because released schemas may name a module although they use only crc32.
      isUsed ||= name === "crc32" || (name !== undefined && checksumAlgorithm(name) === undefined);
      if (name === undefined || (part.kind === "check" && checksumAlgorithm(name) !== undefined)) return;
      if (!/^[a-z][A-Za-z0-9]*$/.test(name)) {
        const hint =
          checksumHint(name) ?? "give a CRC by its parameters, as crc(width=16 poly=0x8005 …), or name a function";
        context.reportType("P005", site, part, `the language has no checksum "${name}"`, hint);
        return;
      }
      if (functions !== undefined) return;
      const message = `the schema names no module for the function "${name}"`;
      const known = part.kind === "check" ? checksumHint(name) : undefined;
      const hint = known ?? "name its module at the root of the schema: functions: ./functions.ts";
      context.reportType("P005", site, part, message, hint);
    });
  }
  if (functions === undefined || isUsed) return;
  context.reportKey("P005", "/functions", "no type uses a function of this module", "remove functions");
}

/** The hint for a checksum name that is neither built in nor a valid function name. */
function checksumHint(name: string): string | undefined {
  const letters = (text: string) => text.toLowerCase().replaceAll(/[^a-z0-9]/g, "");
  if (/^crc(?:16)?ccitt$/.test(letters(name)))
    return "several CRCs have this name; for 123456789 crc-16/ccitt-false gives 0x29b1, crc-16/kermit 0x2189, crc-16/xmodem 0x31c3";
  const names = [...namedChecksums.keys()];
  const same = names.find((known) => letters(known) === letters(name));
  if (same !== undefined) return `did you mean "${same}"?`;
  const longer = letters(name).length < 3 ? [] : names.filter((known) => letters(known).includes(letters(name)));
  return longer.length === 0 ? didYouMean(name, names) : `the language has ${longer.join(", ")}`;
}
