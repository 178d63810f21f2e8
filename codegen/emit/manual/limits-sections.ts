import { versionPlaceOf } from "../../model/header-version.ts";
import { fieldsOf, flagOf } from "../../model/measure.ts";
import type { Checks, NamedType, Part, Role, Step } from "../../model/model.ts";
import { frameSizeMax } from "../../plan/encoder-rules.ts";
import { anchorOfHead, anchorOfMessage, anchorOfType, anchorWithin } from "./anchors.ts";
import { code, codeLink, type Inline, type Lines, paragraph, type Row, row, type Section, section } from "./block.ts";
import { headerOf } from "./frame-header.ts";
import { headerGroups } from "./frame-section.ts";
import { describedIn, isVersioned, type ManualSource, messagesOf, messageTitle } from "./manual-source.ts";
import { allFields } from "./notation-section.ts";
import { maxSizeText } from "./sizes.ts";
import { elementChecks, limitLines, withoutOptional } from "./type-facts.ts";

/** Lists every constraint besides the type, and the error that a decoder reports for a violation. */
export function limitsSection(source: ManualSource): Section {
  const { maxSize } = source.model;
  const rows = limitedThings(source).flatMap(({ name, checks }) => {
    const lines = limitLines(checks);
    return lines.length === 0 ? [] : [row([[name]], lines, codeLines(checks))];
  });
  const size =
    maxSize === undefined
      ? "The schema sets no limit for the size of a frame."
      : `A frame has up to ${maxSizeText(maxSize)} unless a program sets another limit. ${frameSizeMax(source.model) === undefined ? "No codec enforces it" : "Encoders refuse a larger frame"}.`;
  const columns = ["Of", "Limit", "A decoder says"];
  const none = paragraph("No value has a limit beyond its type.");
  return section("limits", "Limits", [
    paragraph(size),
    rows.length === 0 ? none : { kind: "table", caption: "Limits of values", columns, rows, layout: "definitions" },
  ]);
}

interface Limited {
  readonly name: Inline;
  readonly checks: Checks;
}

function limitedThings(source: ManualSource): Limited[] {
  const { families, types } = source.model.all;
  const heads = headerGroups(source).flatMap(([family]) =>
    family === undefined ? [] : limitedFields("frame", anchorOfHead(family.name), headerOf(family).shared),
  );
  const messages = families.flatMap((family) =>
    messagesOf(family).flatMap((message) =>
      limitedFields(messageTitle(family, message, source), anchorOfMessage(family.name, message.name), message.fields),
    ),
  );
  return [...types.flatMap(limitedInType), ...heads, ...messages];
}

function limitedFields(owner: string, anchor: string, fields: readonly Part[]): Limited[] {
  return fields.flatMap(({ name = "", step }) => {
    const value = withoutOptional(step);
    const checks = [...(value.checks ?? []), ...elementChecks(value)];
    return checks.map((one) => ({ name: codeLink(anchorWithin(anchor, name), `${owner}.${name}`), checks: one }));
  });
}

function limitedInType({ name, kind, step }: NamedType): Limited[] {
  const anchor = anchorOfType(name);
  if (kind === "alias")
    return [...(step.checks ?? []), ...elementChecks(step)].map((checks) => ({ name: codeLink(anchor, name), checks }));
  if (step.kind === "sequence") return limitedFields(name, anchor, fieldsOf(step));
  return describedIn(step).flatMap((one) =>
    limitedFields(`${name}.${one.name}`, anchorWithin(anchor, one.name), one.fields),
  );
}

/** The error code for each line of the limits. */
function codeLines({ range, length, count, not, pattern, characters, finite, encodeOnly }: Checks): Lines {
  const outOfRange = [range, length, count].filter((found) => found !== undefined).length + (not !== undefined ? 1 : 0);
  const codes = [
    ...Array<string>(outOfRange).fill("ERR_WIRE_OUT_OF_RANGE"),
    ...[characters, finite, pattern].flatMap((found) => (found === undefined ? [] : "ERR_WIRE_INVALID_VALUE")),
  ];
  return codes.map((name) => (encodeOnly ? ["no error"] : [code(name)]));
}

/** Lists the error codes of this schema's decoder and encoder. */
export function errorsSection(source: ManualSource): Section {
  const columns = ["Code", "When decoding", "Place"];
  const hasHeader = headerGroups(source).length > 0;
  return section("errors", "Errors", [
    paragraph(
      `A decoder looks at ${hasHeader ? "the parts of a frame" : "the magic, the version, the tag, and then at the fields"} in their order. Bytes that are not a message give one error: its code, the path of the value, and the byte at which that begins.`,
    ),
    { kind: "table", caption: "Errors of decoding", columns, rows: decodingRows(source), layout: "definitions" },
    {
      kind: "table",
      caption: "Errors of encoding",
      columns: ["Code", "When encoding"],
      rows: encodingRows(source),
      layout: "definitions",
    },
  ]);
}

function decodingRows(source: ManualSource): Row[] {
  const { versions, all } = source.model;
  const magic = all.families[0]?.frame.parts.find(({ role }) => role?.kind === "magic")?.role;
  const magicLength = magic?.kind === "magic" ? magic.value.length : 0;
  const numbers = versions.map(({ number }) => number).join(" or ");
  const encodings = stepsIn(source).flatMap((step) =>
    step.kind === "bytes" && step.form === "utf8" ? [step.encoding] : [],
  );
  const [trueByte = 1] = stepsIn(source).flatMap((step) => flagOf(step)?.trueByte ?? []);
  const invalid = invalidValues(source);
  const error = (name: string, when: string, place: string): Row =>
    row([[code(`ERR_WIRE_${name}`)]], [[when]], [[place]]);
  return [
    ...(magicLength === 0
      ? []
      : [error("BAD_SIGNATURE", "the frame does not begin with the magic", "frame.signature, byte 0")]),
    ...(!isVersioned(source)
      ? []
      : [
          error(
            "UNSUPPORTED_VERSION",
            `the version is not ${numbers}`,
            `frame.version, byte ${versionPlaceOf(source.model)?.offset ?? magicLength}`,
          ),
        ]),
    error(
      "UNKNOWN_DISCRIMINATOR",
      "the version has no such tag: of a message, an enum that is closed, or a union",
      `${headerGroups(source).length > 0 ? "the tag" : "frame.tag"}, or the field`,
    ),
    error(
      "TRUNCATED",
      "the frame ends inside a value, or a count announces more entries than fit in the rest of the frame",
      "the value that is cut off",
    ),
    error(
      "OUT_OF_RANGE",
      `a number, length or count outside its limits; a negative length; a flag other than 0 or ${trueByte}; a number that is not a safe integer`,
      "the value, at its length or count",
    ),
    ...(encodings.includes(undefined) ? [error("INVALID_UTF8", "a text is not UTF-8", "the text, at its length")] : []),
    ...(encodings.some((one) => one !== undefined)
      ? [error("INVALID_TEXT", "a text is not in its encoding", "the text, at its length")]
      : []),
    ...(hasDepths(source) ? [error("TOO_DEEP", tooDeepText, "the innermost value")] : []),
    ...(invalid === undefined ? [] : [invalid]),
    ...(all.trailing === "refuse"
      ? [
          error(
            "TRAILING_BYTES",
            "bytes follow the last field, or the bits that fill the last byte are not zeros",
            "the byte after the last field",
          ),
        ]
      : []),
  ];
}

/** The row for values that break another rule than a limit. */
function invalidValues(source: ManualSource): Row | undefined {
  const roles = new Set<Role["kind"] | undefined>(allFields(source).map(({ role }) => role?.kind));
  const has = (key: keyof Checks) =>
    limitedThings(source).some(({ checks }) => checks[key] !== undefined && !checks.encodeOnly);
  const hasPattern = has("pattern");
  const reasons = [
    ...(hasPattern ? ["a text does not match its pattern"] : []),
    ...(has("characters") ? ["a text has too few or too many characters"] : []),
    ...(has("finite") ? ["a float that must be finite is NaN or infinite"] : []),
    ...(roles.has("constant") ? ["a constant has the wrong value"] : []),
    ...(roles.has("check") ? ["a checksum does not match its bytes"] : []),
  ];
  if (reasons.length === 0) return undefined;
  const place = reasons.length === 1 && hasPattern ? "the text, at its length" : "the value";
  return row([[code("ERR_WIRE_INVALID_VALUE")]], [[reasons.join("; ")]], [[place]]);
}

function encodingRows(source: ManualSource): Row[] {
  const error = (name: string, when: string): Row => row([[code(`ERR_WIRE_${name}`)]], [[when]]);
  return [
    error("OUT_OF_RANGE", "a number, length or count outside its limits"),
    error("INVALID_VALUE", "a value that is missing, of another type, or does not match its pattern"),
    error(
      "TOO_LARGE",
      `a value that is too long for its length or count${frameSizeMax(source.model) === undefined ? "" : ", or a frame above the limit"}`,
    ),
    ...(hasDepths(source) ? [error("TOO_DEEP", tooDeepText)] : []),
    ...(source.model.versions.length === 1 ? [] : [error("NOT_IN_VERSION", "a value that the version does not carry")]),
    ...(!isVersioned(source) ? [] : [error("UNSUPPORTED_VERSION", "a version that the schema does not have")]),
  ];
}

function hasDepths({ model }: ManualSource): boolean {
  return model.all.types.some(({ depth }) => depth !== undefined);
}

const tooDeepText = "values of a type are nested deeper than the type allows";

/** The steps of every field and type, and those in them. */
function stepsIn(source: ManualSource): readonly Step[] {
  return [...allFields(source), ...source.model.all.types].flatMap(({ step }) => innerSteps(step));
}

function innerSteps(step: Step): Step[] {
  switch (step.kind) {
    case "list":
      return [step, ...innerSteps(step.item), ...(step.key === undefined ? [] : innerSteps(step.key))];
    case "optional":
    case "scope":
      return [step, ...innerSteps(step.step)];
    case "choice": {
      const chosen = step.by.kind === "part" ? step.cases.flatMap((one) => innerSteps(one.step)) : [];
      return [step, ...chosen, ...(step.otherwise === undefined ? [] : innerSteps(step.otherwise))];
    }
    default:
      return [step];
  }
}
