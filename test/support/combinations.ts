import { stringify } from "yaml";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { type LoadResult, loadSchema } from "../../codegen/schema/load.ts";
import {
  bitsBefore,
  type Combination,
  doc,
  ends,
  type Fields,
  field,
  last,
  namedTypes,
  numbers,
  oneCase,
  scales,
  type Uses,
  values,
} from "./combination-parts.ts";
import {
  composedLength,
  composedNumber,
  composedTogether,
  composedValue,
  encodings,
  usesOfEncoding,
} from "./composed-combinations.ts";

function combinations(): readonly Combination[] {
  const lengths = numbers.flatMap((number) => scales.map((scale) => ({ number, scale })));
  return [
    ...numbers.flatMap((number) => named(number, { ...usesOfNumber(number), ...composedNumber(number) })),
    ...lengths.flatMap(({ number, scale }) =>
      named(number + scale, { ...usesOfLength(number, scale), ...composedLength(number, scale) }),
    ),
    ...named("together", { ...constructsTogether(), ...composedTogether() }),
    ...encodings.flatMap((encoding) => named(encoding.replaceAll("-", " "), usesOfEncoding(encoding))),
    ...ends.flatMap((end) => named(end, usesOfEnd(end))),
    ...Object.entries(values).flatMap(([type, example]) =>
      named(type, { ...usesOfValue(type, example), ...composedValue(type, example) }),
    ),
  ];
}

/** Schemas with every combination that the rules accept, in each kind of frame. */
export function allCombined(): readonly SchemaDocument[] {
  const all = combinations();
  // Compilers need much memory for longer schemas.
  const pieces = Array.from({ length: Math.ceil(all.length / 150) }, (_, at) => all.slice(at * 150, (at + 1) * 150));
  return frames.flatMap((frame) => pieces.map((piece) => accepted(piece, frame)));
}

/** A schema with about `count` random combinations, less those that the rules refuse. */
export function someCombined(random: () => number, count: number): SchemaDocument {
  const all = combinations();
  const frame = frames[Math.floor(random() * frames.length)] ?? {};
  return accepted(
    all.filter(() => random() < count / all.length),
    frame,
  );
}

function accepted(chosen: readonly Combination[], frame: object): SchemaDocument {
  const loaded = schemaOf(
    chosen.filter((one) => schemaOf([one], frame).ok),
    frame,
  );
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return loaded.document;
}

/** What the frames of a schema can have around the combinations. */
const frames: readonly object[] = [
  {},
  { byteOrder: "little", bitOrder: "little", tail: { end: { type: "u32", value: 0x7e } } },
];

/** One schema with a family for each combination. */
function schemaOf(chosen: readonly Combination[], frame: object): LoadResult {
  const types: Record<string, object> = {};
  const heads: Record<string, Fields> = {};
  const messages: Record<string, object> = {};
  for (const [index, combination] of chosen.entries()) {
    const text = JSON.stringify(combination).replaceAll(/\b(Own|Inner)\b/g, `$1${index}`);
    const { name, fields, head, own, inner, tag = 1, keepsUnlisted }: Combination = JSON.parse(text);
    const family = familyName(name);
    if (own !== undefined) types[`Own${index}`] = { doc, ...own };
    if (inner !== undefined) types[`Inner${index}`] = { doc, ...inner };
    for (const [type, definition] of Object.entries(namedTypes))
      if (text.includes(type)) types[type] = { doc, ...definition };
    heads[family] = head ?? { first: field("u8", 1) };
    messages[family] = {
      [`Only${index}`]: { ...((head?.["kind"] ?? head?.["tag"]) && { tag }), doc, fields },
      ...(keepsUnlisted && { [`Unlisted${index}`]: { unknown: "keep", doc } }),
    };
  }
  const schema = { protocol: "combinations", doc, frame: { ...frame, heads }, types, messages };
  return loadSchema(stringify(schema, { aliasDuplicateObjects: false }), "combinations.yaml");
}

/** Failures name the family, so its name says what is combined. */
function familyName(name: string): string {
  const spelled = name.replace("+", " plus").replace("-", " minus").replace("*", " times");
  return spelled.replaceAll(/\W+(\w?)/g, (_, letter: string) => letter.toUpperCase());
}

function named(what: string, uses: Uses): readonly Combination[] {
  return Object.entries(uses).map(([use, combination]) => ({ name: `${use} ${what}`, ...combination }));
}

function usesOfNumber(type: string): Uses {
  const bits = bitsBefore(type);
  const number = field(type, 1);
  return {
    plain: { fields: { ...bits, number, last } },
    constant: { fields: { ...bits, number: { type, value: 5 }, last } },
    nullable: { fields: { ...bits, number: field(`null<5, ${type}>`, 1), last } },
    ranged: { fields: { ...bits, number: { ...number, range: "1..9" }, last } },
    scaled: { fields: { ...bits, number: { ...number, scale: 0.25, offset: -1, range: "-0.5..2.5" }, last } },
    element: { fields: { items: field(`list<u8, ${type}>`, [1]), last } },
    condition: {
      fields: { ...bits, number, maybe: { ...last, when: "number=1" }, other: { ...last, when: "number" } },
    },
    chooser: { fields: { ...bits, number, chosen: { ...last, by: "number", cases: { 2: "u32" } }, last } },
    tagged: { head: { ...bits, kind: field(`tag<${type}>`) }, fields: { last } },
    summed: { fields: { ...bits, sum: field(`check<${type}, crc32>`), last } },
    listed: { own: { enum: type, values: { One: { tag: 1, doc } } }, fields: { ...bits, one: field("Own"), last } },
    united: { own: { union: type, cases: oneCase }, fields: { one: field("Own"), last } },
    unaligned: { fields: { text: field(`string<${type}>`, "abcd"), last } },
  };
}

function usesOfLength(number: string, scale: string): Uses {
  const bits = bitsBefore(number);
  const length = number + scale;
  const only = (type: string, example: unknown) => ({ fields: { ...bits, content: field(type, example), last } });
  const apart = (type: string, example: unknown) => ({
    fields: { ...bits, size: field(number), last, content: field(type, example) },
  });
  const counted = { ...bits, size: field(`length<${length}>`) };
  const rest = { content: field("bytes<rest>", "abcd") };
  return {
    text: only(`string<${length}>`, "abcd"),
    items: only(`list<${length}, u16>`, [1, 2, 3, 4]),
    entries: only(`map<${length}, string<u8>, u8>`, { a: 1, b: 2, c: 3, d: 4 }),
    scope: only(`sized<${length}, list<rest, u16>>`, [1, 2]),
    absent: only(`null<${/^[iz]/.test(number) ? -1 : 0}, bytes<${length}>>`, "abcd"),
    bytesApart: apart(`bytes<size${scale}>`, "abcd"),
    itemsApart: apart(`list<size${scale}, u16>`, [1, 2, 3, 4]),
    framed: { head: counted, fields: rest },
    inner: { own: { struct: { ...counted, ...rest } }, fields: { one: field("Own"), last } },
    option: {
      own: { union: "u8", size: length, unknown: "keep", cases: oneCase },
      fields: { one: field("Own"), last },
    },
  };
}

function usesOfEnd(end: string): Uses {
  const only = (type: string, example?: unknown) => ({ fields: { content: field(type, example), last } });
  return {
    text: only(`string<${end}>`, "abcd"),
    raw: only(`bytes<${end}>`, "abcd"),
    items: only(`list<${end}, u16>`, [0x102]),
    texts: only(`list<${end}, string<u8>>`, ["a"]),
    options: { own: { union: "u8", size: "u8", unknown: "keep", cases: oneCase }, ...only(`list<${end}, Own>`) },
  };
}

function usesOfValue(type: string, example: unknown): Uses {
  const one = field(type, example);
  return {
    fixed: { fields: { one: { type, value: example }, last } },
    optional: { fields: { one: field(`${type}?`, example), last } },
    flagged: { fields: { has: field("bit"), spare: field("u7", 1), one: { ...one, when: "has" }, last } },
    trailing: { fields: { last, one: { ...one, when: "rest" } } },
    chosen: { fields: { number: field("u8", 1), one: { ...one, by: "number", cases: { 2: "u32" } }, last } },
    repeated: { fields: { items: field(`list<rest, ${type}>`, [example]) } },
    pair: { fields: { items: field(`list[2, ${type}]`, [example, example]), last } },
    mapped: { fields: { entries: field(`map<u8, string<zero>, ${type}>`, { a: example }), last } },
    wrapped: { fields: { one: field(`sized<v32, ${type}>`, example), last } },
    headed: { head: { one, kind: field("tag<u8>") }, fields: { last } },
    padded: { fields: { one, padding: field("align<4>"), last } },
    covered: { fields: { one, sum: field("check<u32, crc32, one>"), last } },
  };
}

/** Constructs that depend on one another, as in the heads of real protocols. */
function constructsTogether(): Uses {
  const kind = field("tag<u8>");
  const size = field("u8");
  const number = field("u8", 1);
  const content = field("bytes<size>", "abcd");
  const rest = field("bytes<rest>", "abcd");
  const flag = { has: field("bit"), spare: field("u7", 1) };
  const sum = field("check<u32, crc32>");
  const lists = { 2: "list<u8, u32>", 3: "list<u16, string<u8>>" };
  return {
    lengthBeforeTag: { head: { size, kind }, fields: { content } },
    flagBeforeTag: { head: { ...flag, kind }, fields: { one: { ...last, when: "has" } } },
    chooserBeforeTag: { head: { number, kind }, fields: { one: { ...last, by: "number", cases: { 2: "u32" } } } },
    sumBeforeTag: { head: { sum, kind }, fields: { rest } },
    sumFromTag: { head: { number, kind }, fields: { last, sum: field("check<u32, crc32, kind>") } },
    sumFromLoneTag: { head: { tag: kind }, fields: { last, sum: field("check<u32, crc32, tag>") } },
    loneVaryingTag: { head: { tag: field("tag<v32>") }, fields: { last } },
    enumBeforeTag: {
      own: { enum: "u8", values: { One: { tag: 1, doc }, Two: { tag: 2, doc } } },
      head: { mode: field("Own"), kind },
      fields: { last: { ...last, when: "mode=One" } },
    },
    sumFromHead: { head: { number, kind }, fields: { last, sum: field("check<u32, crc32, number>") } },
    sumFromBits: { fields: { ...flag, last, sum: field("check<u32, crc32, spare>") } },
    twoSums: { fields: { number, one: field("check<u32, crc32, number>"), other: field("check<u32, crc32, number>") } },
    varyingHead: { head: { size: field("length<v32>"), kind: field("tag<v32>") }, fields: { rest } },
    fixedAroundVarying: { head: { all: field("length<u32>") }, fields: { size: field("length<v32>"), rest } },
    varyingAroundVarying: { head: { all: field("length<v32>") }, fields: { size: field("length<v32>"), rest } },
    twoLengths: { head: { all: field("length<u32>") }, fields: { size: field("length<u16>"), rest } },
    sumBehindVarying: { head: { all: field("length<v32>") }, fields: { sum, rest } },
    lengthAsChooser: { fields: { size, content: { ...content, by: "size", cases: { 255: "bytes<u16>" } } } },
    lengthAsCondition: { fields: { size, content: { ...content, when: "size" }, last } },
    lengthAsOtherCondition: { fields: { size, content, last: { ...last, when: "size=4" } } },
    frameLengthAsCondition: { fields: { size: field("length<u8>"), last: { ...last, when: "size=2" } } },
    frameLengthAsLength: { fields: { size: field("length<u8>"), content } },
    constantAsLength: { fields: { size: { type: "u8", value: 4 }, content } },
    constantAsCondition: { fields: { number: { type: "u8", value: 4 }, last: { ...last, when: "number=4" } } },
    conditionalLength: { fields: { ...flag, size: { ...size, when: "has" }, content: { ...content, when: "has" } } },
    conditionalConstant: { fields: { number, mark: { type: "u8", value: 4, when: "number=1" }, last } },
    conditionalChooser: {
      fields: {
        ...flag,
        number: { ...number, when: "has" },
        last: { ...last, when: "has", by: "number", cases: lists },
      },
    },
    nullAsLength: { fields: { size: field("null<255, u8>"), content } },
    nullAsCondition: { fields: { number: field("null<255, u8>", 1), last: { ...last, when: "number=255" } } },
    rangedLength: { fields: { size: { ...size, range: "2..9" }, content } },
    lengthOfElements: { fields: { size, items: field("list<u8, bytes<size>>", ["ab"]) } },
    lengthInCase: { fields: { number, size, content: { ...content, by: "number", cases: { 2: "string<size>" } } } },
    listsAsCases: { fields: { number, items: { ...field("list<u8, u8>", [1]), by: "number", cases: lists }, last } },
    textAsChooser: { fields: { name: field("string<u8>", "a"), last: { ...last, by: "name", cases: { b: "u32" } } } },
    textAsCondition: { fields: { name: field("string[2]", "a"), last: { ...last, when: "name=a" } } },
    twoAtTheEnd: { fields: { one: { ...last, when: "rest" }, other: { ...last, when: "rest" } } },
    greatestAsNull: {
      fields: { text: field("null<255, string<u8>>", "a"), items: field("null<0, list<v32+1, u8>>", [1]) },
    },
    scopeOrNull: { fields: { one: field("null<0, sized<u8, list<rest, u8>>>", [1]), last } },
    widthOfRowsAndFooter: {
      fields: { size, items: field("list<u8, sized<size, u16>>", [7]), content: field("bytes<size>", "ab") },
    },
    widthBeforeTag: { head: { size, kind }, fields: { items: field("list<u8, sized<size, u16>>", [7]) } },
    widthOfAbsentRows: {
      fields: { number, size, items: { ...field("list<u8, sized<size, u16>>", [7]), when: "number=1" }, last },
    },
    lengthOfAbsent: { fields: { number, size, content: { ...content, when: "number=1" }, rest } },
    lengthInOneCase: { fields: { number, size, content: { ...content, by: "number", cases: { 2: "u8" } }, rest } },
    lengthWithinNull: { fields: { size, content: field("null<255, sized<u8, bytes<size>>>", "abcd"), rest } },
    refusedLength: { fields: { size: { ...size, not: [3] }, content } },
    onlyCases: { fields: { number, one: { by: "number", cases: { 1: "u16", 2: "u32" }, example: 7, doc }, last } },
    enumAsChooser: {
      own: { enum: "u8", values: { Short: { tag: 1, doc }, Long: { tag: 2, doc } } },
      fields: { mode: field("Own"), one: { ...number, by: "mode", cases: { Long: "u16" } } },
    },
    longBits: { fields: { base: field("u33", 1), spare: field("u6", 1), more: field("u9", 1), wide: field("u56", 1) } },
    stoppedTag: { head: { kind: field("tag<string<zero>>"), number }, tag: "a", fields: { last } },
    countedTag: { head: { number, kind: field("tag<string<u8>>") }, tag: "a", fields: { last } },
  };
}
