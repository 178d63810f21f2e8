import { askFamilies, familiesIn } from "../../model/flow-messages.ts";
import { byteRangeOf, headerPartsOf } from "../../model/header-ranges.ts";
import { lowerVersion } from "../../model/lower.ts";
import { fixedBits } from "../../model/measure.ts";
import { withPlainBits } from "../../model/plain-bits.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import type { Lifetime } from "../document.ts";
import { type FieldSequence, headerOf } from "./field-sequences.ts";
import { versionFieldOf } from "./header-version-rules.ts";
import { integerRangeOf } from "./integer-range.ts";
import { laterTypes } from "./later-types.ts";
import { integerOf, type Problem } from "./number-rules.ts";
import { commonField } from "./required-fields.ts";
import { type Field, type RuleContext, sitesOfField, visitType } from "./rule-context.ts";
import { isScaled } from "./scale-rules.ts";

/** The fields in which a server names the versions that it speaks. */
export const versionFields = ["oldest", "newest"] as const;

const pointer = "/calls/versions";

/**
 * F014. A server answers a frame of an unknown version or tag without decoding it: it encodes the answer of
 * `calls.versions`, and copies the bytes of the version and of the id into it. So a peer of any version must be able to
 * find the end of that frame and to read that answer.
 */
export function checkNegotiation(context: RuleContext, ask: FieldSequence, answer: FieldSequence, match: string): void {
  const report = (...problem: Problem) => context.reportKey("F014", pointer, ...problem);
  const problem = headerProblem(context, ask, answer, match);
  if (problem !== undefined) {
    report(...problem);
    return;
  }
  for (const { owner, entries } of [ask, answer]) {
    if (owner.lifetime.since > 1 || Number.isFinite(owner.lifetime.removed)) {
      report(`not all versions have ${owner.name}`, "remove its since and removed");
      continue;
    }
    for (const { field } of entries.filter((entry) => isChanging(context, entry.field, new Set())))
      context.reportKey(
        "F014",
        field.pointer,
        `"${field.name}" changes, and all versions must read ${owner.name} alike`,
        "put the change into another message",
      );
    const checksum = entries.find(({ field }) => field.site.type.kind === "check")?.field;
    if (checksum !== undefined)
      context.reportKey(
        "F014",
        checksum.pointer,
        "a server copies bytes into the answer of calls.versions, which would break a checksum",
        `remove "${checksum.name}", or calls.versions`,
      );
  }
  const type = versionFieldOf(headerOf(context.groups, ask.owner.family))?.site.type;
  for (const name of versionFields) {
    const [entry] = commonField(context, [{ message: answer, pointer }], [name], report);
    if (entry === undefined || type?.kind !== "version" || holdsVersions(context, entry.field, type.content)) continue;
    const hint = `write ${name}: ${(integerOf(context, type.content)?.step.bits ?? 8) > 8 ? "u16" : "u8"}, without limits`;
    context.reportKey("F014", entry.field.pointer, `"${name}" cannot hold every version that the header can`, hint);
  }
}

function headerProblem(
  context: RuleContext,
  ask: FieldSequence,
  answer: FieldSequence,
  match: string,
): Problem | undefined {
  const { frame } = context.document;
  const head = headerOf(context.groups, ask.owner.family);
  if (head === undefined || head !== headerOf(context.groups, answer.owner.family) || frame.magic !== undefined)
    return [
      "requests and answers need one header with the length, the version, the id and the tag",
      `write the frame as header: { length: length<u32>, version: version<u8>, ${match}: u32, kind: tag<u8> }`,
    ];
  const usual = { length: "length<u32>", version: "version<u8>", tag: "tag<u8>" };
  for (const [kind, type] of Object.entries(usual)) {
    if (head.isComplete && !head.fields.some(({ site }) => site.type.kind === kind))
      return [`the header has no ${kind}<T>`, `add a field of the type ${type} to the header`];
  }
  if (!head.fields.some(({ name }) => name === match))
    return [`"${match}" is not in the header, so a server cannot find it in an unknown frame`, "move it there"];
  const varying = head.fields.find(({ definition: { when, by } }) => when !== undefined || by !== undefined);
  if (varying !== undefined) return [`"${varying.name}" is not the same in all headers`, "move it into the messages"];
  if (frame.tail !== undefined)
    return [
      "the frame has a trailer, which a server cannot check in a frame of an unknown version",
      "move the trailer's fields into the messages, or remove calls.versions and always deploy servers before clients",
    ];
  if (new Set(Object.values(context.document.versions).map(({ packing }) => packing)).size > 1)
    return ["the packing changes, and all versions must read the header alike", "give all versions the same packing"];
  return undefined;
}

/** Whether a field, or anything in its type, differs between versions. */
function isChanging(context: RuleContext, field: Field, seen: Set<string>): boolean {
  const isTemporary = ({ since = 1, removed }: Lifetime) => since > 1 || removed !== undefined;
  let isFound = isTemporary(field.definition) || field.definition.before !== undefined;
  const visit = (type: TypeExpression): void => {
    if (type.kind !== "named" || seen.has(type.name)) return;
    seen.add(type.name);
    const definition = context.typeNamed(type.name);
    if (definition === undefined) return;
    const members = "values" in definition ? definition.values : "cases" in definition ? definition.cases : {};
    const fields = context.groupsOf(type.name).flatMap((group) => group.fields);
    const alias = context.aliases.get(type.name);
    if (alias !== undefined) visitType(alias.site.type, visit);
    isFound ||=
      "before" in definition ||
      Object.values(members).some(isTemporary) ||
      fields.some((inner) => isChanging(context, inner, seen));
  };
  for (const { type } of sitesOfField(field)) visitType(type, visit);
  return isFound;
}

/** The answer can never change, so it must have room for all versions from the start. */
function holdsVersions(context: RuleContext, { site, definition }: Field, version: TypeExpression): boolean {
  const base = context.baseOf(site.type);
  if (base === undefined) return true;
  const { max = 0n } = integerRangeOf(base.type) ?? {};
  return (
    max >= (integerRangeOf(version)?.max ?? 0n) &&
    max < 2n ** 32n &&
    !typeText(base.type).startsWith("bit") &&
    !isScaled(context, site.type, definition) &&
    [definition, ...base.constraints].every(({ range, not, bytesMax }) => (range ?? not ?? bytesMax) === undefined)
  );
}

/** F014, for the sizes of the header's fields. The schema must satisfy all other rules. */
export function checkNegotiationHeader(context: RuleContext): void {
  const { document } = context;
  const hello = document.calls?.versions?.ask;
  const number = context.versions.at(-1) ?? 1;
  if (hello === undefined || laterTypes(context, number).length > 0) return;
  const familiesOf = familiesIn(document);
  const [family] = askFamilies(hello, familiesOf);
  const match = Object.values(document.flows ?? {}).find(
    ({ ask }) => askFamilies(ask, familiesOf)[0] === family,
  )?.match;
  const { packing = "byte" } = document.versions[String(number)] ?? {};
  const version = withPlainBits(lowerVersion(document, { number, packing, doc: "" }));
  const parts = headerPartsOf(version, family, hello);
  const fields = headerOf(context.groups, family)?.fields ?? [];
  const unfit = parts.find((part, index) => {
    const kind = fields.find(({ name }) => name === part.name)?.site.type.kind ?? "";
    const needsBytes = part.name === match || ["length", "version", "tag"].includes(kind);
    return needsBytes ? byteRangeOf(parts, index, version) === undefined : fixedBits(part.step, version) === undefined;
  });
  const at = fields.find(({ name }) => name === unfit?.name)?.pointer ?? pointer;
  const hint = "give it a type of a fixed size, such as u32, and let it begin at a byte boundary";
  if (unfit !== undefined)
    context.reportKey("F014", at, `calls.versions needs "${unfit.name}" in whole bytes at a fixed place`, hint);
  else if ((fixedBits({ kind: "sequence", parts }, version) ?? 0) % 8 !== 0)
    context.reportKey("F014", at, "the header ends inside a byte", "fill that byte with a constant");
}
