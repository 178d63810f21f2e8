import { stringify } from "yaml";
import { emitC } from "../../../codegen/emit/c/emit-c.ts";
import { emitJava } from "../../../codegen/emit/java/emit-java.ts";
import { Unsupported } from "../../../codegen/emit/unsupported.ts";
import { generate } from "../../../codegen/generate.ts";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import { pascalCase } from "../../../codegen/model/naming.ts";
import type { SchemaDocument } from "../../../codegen/schema/document.ts";
import { type LoadResult, loadSchema } from "../../../codegen/schema/load.ts";
import type { CheckedSchema } from "./schemas.ts";

type Random = () => number;

/**
 * Schemas whose names, docs and defaults have a special meaning in Python, Go, Rust or Java. Names come from a list, and from
 * the code that was generated for the previous schema. Anything that the rules refuse is left out, so all the rest must
 * work.
 */
export function awkwardSchemas(random: Random, count: number): readonly CheckedSchema[] {
  const protocols = shuffled(random, [
    "time",
    "import",
    "types",
    "main",
    "aux",
    "documentation",
    "struct",
    "wire",
    "numbers",
    "core",
    "match",
  ]);
  let words = knownWords;
  return Array.from({ length: count }, (_, index) => {
    const document = awkwardDocument(random, protocols[index % protocols.length] as string, words);
    words = wordsIn(document);
    return { file: `awkward-${index}.yaml`, document, model: lowerSchema(document), randomMessages: 0 };
  });
}

function awkwardDocument(random: Random, protocol: string, words: readonly string[]): SchemaDocument {
  const doc = () =>
    `A ${shuffled(random, docParts)
      .slice(0, 3)
      .join(pick(random, [" ", "\n", "\n\n"]))}`;
  const typeNames = shuffled(random, [...new Set(words.map(pascalCase))]);
  let drawn = 0;
  const typeName = () => typeNames[drawn++ % typeNames.length] as string;
  const fieldNames = shuffled(random, [...new Set(words.map((word) => word.charAt(0).toLowerCase() + word.slice(1)))]);
  let drawnFields = 0;
  const fieldName = () => fieldNames[drawnFields++ % fieldNames.length] as string;
  const schema = { protocol, doc: doc(), versions, frame, types: {}, messages: { client: {} } };
  let document: SchemaDocument | undefined;
  const reasons: string[] = [];
  for (let tag = 1; tag <= 40 && Object.keys(schema.messages.client).length < 12; tag++) {
    const { types, values } = drawTypes(random, typeName, fieldName, doc);
    // The rules require every type to be used, which the first two values ensure.
    const chosen = [...values.slice(0, 2), ...shuffled(random, values.slice(2)).slice(0, 5)];
    const fields = shuffled(random, chosen).map(([type, value], index) => {
      const field = { type, example: value, doc: doc() };
      return [fieldName(), index < 3 ? field : { ...field, since: 2, default: value }] as const;
    });
    const message = { [typeName()]: { tag, doc: doc(), fields: Object.fromEntries(fields) } };
    const alone = load({ ...schema, types, messages: { client: message } });
    if (!alone.ok) reasons.push(...alone.diagnostics.map((one) => one.message));
    if (!alone.ok) continue;
    const grown = {
      types: { ...schema.types, ...types },
      messages: { client: { ...schema.messages.client, ...message } },
    };
    const loaded = load({ ...schema, ...grown });
    if (!loaded.ok || hasClash(loaded.document)) continue;
    Object.assign(schema, grown);
    document = loaded.document;
  }
  if (document === undefined) throw new Error(`the rules have refused every message:\n${reasons.join("\n")}`);
  return document;
}

/** C and Java refuse two things with one name, such as the value `Wire.Error` and the message `WireError`. */
function hasClash(document: SchemaDocument): boolean {
  try {
    emitC(lowerSchema(document), { sourceName: "awkward.yaml" });
    emitJava(lowerSchema(document), { sourceName: "awkward.yaml" });
    return false;
  } catch (error) {
    if (error instanceof Unsupported && error.message.includes("would be both")) return true;
    throw error;
  }
}

/** An enum, a struct, a union and two aliases, and values of these and of the plain types. */
function drawTypes(random: Random, typeName: () => string, fieldName: () => string, doc: () => string) {
  const [kind, struct, union, list, alias, one, other] = Array.from({ length: 7 }, typeName) as string[] as Seven;
  const [first, second] = [fieldName(), fieldName()];
  const text = () => pick(random, texts);
  const fields = {
    [first]: { type: "string<u8>", example: "a", doc: doc() },
    [second]: { type: `${kind}?`, doc: doc() },
  };
  const types = {
    [alias]: { type: list, doc: doc() },
    [list]: { type: `list<u8, ${union}>`, example: [], doc: doc() },
    [kind]: { enum: "u8", doc: doc(), values: { [one]: { tag: 1, doc: doc() }, [other]: { tag: 2, doc: doc() } } },
    [struct]: { struct: fields, doc: doc() },
    [union]: {
      union: "u8",
      doc: doc(),
      cases: { [one]: { tag: 1, doc: doc() }, [other]: { tag: 2, doc: doc(), fields } },
    },
  };
  const values: readonly (readonly [string, unknown])[] = [
    [alias, [{ type: other, [first]: text(), [second]: other }]],
    [struct, { [first]: text(), [second]: one }],
    [kind, other],
    [union, { type: one }],
    [union, { type: other, [first]: text() }],
    ["string<u8>", text()],
    ["bytes<u8>", text()],
    ["list<u8, string<u8>>", texts],
    ["map<u8, string<u8>, u8>", Object.fromEntries(texts.map((key) => [key, 0]))],
    ["uuid", "00112233-4455-6677-8899-aabbccddeeff"],
    ["ipv4", "192.0.2.1"],
    ["ipv6", "2001:db8::1"],
    ["null<-1, i32>", 5],
    ["null<-1, string<i16>>", text()],
    ["u64", 2n ** 64n - 1n],
    ["z64", -(2n ** 63n)],
    ["f32", 0.1],
    ["bool", true],
  ];
  return { types, values };
}

type Seven = [string, string, string, string, string, string, string];

/** The names in the code for Python, Go, Rust and Java, as a schema could write them. */
function wordsIn(document: SchemaDocument): readonly string[] {
  const options = {
    emit: ["python", "go", "rust", "java"],
    wireImport: "",
    importExtension: ".ts",
    sourceName: "words.yaml",
  } as const;
  const names = generate(document, options).flatMap(
    ({ text }) => text.match(/\b[A-Za-z]\w{0,19}(?=[(.[]| :?= )/g) ?? [],
  );
  return [...new Set(names.map((name) => name.replaceAll(/_+(.?)/g, (_, next: string) => next.toUpperCase())))];
}

/** A schema with one message for each pattern, and messages with strings that may or may not match. */
export function patternSchema(random: Random, count: number): CheckedSchema {
  const strings = [...fixedStrings, ...alphabet, ...Array.from({ length: 400 }, () => drawString(random))];
  const patterns = [...knownPatterns, ...Array.from({ length: count }, () => drawPattern(random, 2))].flatMap(
    (pattern) => {
      const regex = compiled(pattern);
      const matching = regex === undefined || pattern.length > 200 ? [] : strings.filter((one) => regex.test(one));
      return matching.length === 0 ? [] : [{ pattern, matching }];
    },
  );
  // The length keeps the vectors short, and with them the time that backtracking takes.
  const definitions = patterns.map(({ pattern, matching }, tag) => [
    `Match${tag}`,
    {
      tag,
      doc: "Has a pattern.",
      fields: { text: { type: "string<u8>", length: "..16", pattern, example: matching[0], doc: "Must match." } },
    },
  ]);
  const loaded = load({
    protocol: "patterns",
    doc: "Patterns.",
    frame: { tag: "u16" },
    types: {},
    messages: { client: Object.fromEntries(definitions) },
  });
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const messages = patterns.flatMap(({ matching }, tag) =>
    [...matching.slice(0, 20), ...strings.slice(0, 80)].map((text) => ({ type: `Match${tag}`, text })),
  );
  return {
    file: "patterns.yaml",
    document: loaded.document,
    model: lowerSchema(loaded.document),
    randomMessages: 0,
    messages,
  };
}

/** Only the innermost groups repeat, because backtracking through more repetitions takes minutes. */
function drawPattern(random: Random, depth: number): string {
  const term = () => {
    const quantifier = pick(random, ["", "", "", "*", "+", "?", "*?", "+?", "{2}", "{0,2}", "{1,1001}"]);
    const kind = random();
    if (kind < 0.1) return pick(random, ["^", "$", "\\b", "\\B"]);
    if (kind < 0.6 || depth === 0) return pick(random, atoms) + quantifier;
    const inner = drawPattern(random, depth - 1);
    return kind < 0.85
      ? `(${pick(random, ["", "?:"])}${inner})${depth === 1 ? quantifier : ""}`
      : `(?${pick(random, ["=", "!", "<=", "<!"])}${inner})`;
  };
  const sequence = () => Array.from({ length: 1 + Math.floor(random() * 3) }, term).join("");
  return random() < 0.3 ? `${sequence()}|${sequence()}` : sequence();
}

function drawString(random: Random): string {
  return Array.from({ length: 2 + Math.floor(random() * 3) }, () =>
    pick(random, random() < 0.7 ? ["a", "b"] : alphabet),
  ).join("");
}

function compiled(pattern: string): RegExp | undefined {
  try {
    return new RegExp(`^(?:${pattern})$`, "u");
  } catch {
    return undefined;
  }
}

function load(schema: object): LoadResult {
  return loadSchema(
    stringify(schema, { aliasDuplicateObjects: false, defaultStringType: "QUOTE_DOUBLE", lineWidth: 0 }),
    "awkward.yaml",
  );
}

function pick<Item>(random: Random, items: readonly Item[]): Item {
  return items[Math.floor(random() * items.length)] as Item;
}

function shuffled<Item>(random: Random, items: readonly Item[]): Item[] {
  return items
    .map((item) => ({ item, order: random() }))
    .sort((one, other) => one.order - other.order)
    .map(({ item }) => item);
}

const versions = {
  1: { status: "draft", packing: "byte", doc: "One." },
  2: { status: "draft", packing: "byte", doc: "Two." },
};
const frame = { version: "u8", tag: "u8" };

const knownWords: readonly string[] =
  `UUID IPv4Address IPv6Address KeyError UnicodeDecodeError TypeError ValueError AttributeError
  AssertionError Exception TypeVar Any Callable Literal Sequence Mapping None True Null Buffer Pattern WireError UnknownCase IntEnum
  AppendClientMessage DecodeClientMessage CodeTruncated FrameLength V1 ClientMessageWriters ClientMessageReaders String Error Header B
  from lambda def pass is not self cls field dataclass int str bytes float list dict len type isinstance struct wire functions builtins re
  cast bits packed parts at data header message value key item count offset path memory tag name func go chan map range select defer nil
  err b start end used index entry slice within shown bit part signed fail invalid wrong truncated other trailing binary math utf8 netip
  id ID userId userID x1 default class new interface private function arguments print match annotations lazy
  Self Option Some Ok Err Result Vec Box Cow BTreeMap Default From TryFrom Debug Clone Copy Ipv4Addr Unknown ProtocolVersion Writer
  crate fn impl loop mod move mut ref use gen try out one error frame used
  Object List Optional Record Math System Versioned WireException Aux hashCode wait encode cursor refusal that yield java long`.split(
    /\s+/,
  );

const docParts: readonly string[] = [
  "class selector: 0 to 7.",
  "Width: TypeAlias = int",
  "def encode_it(): pass",
  'quotes """ and """"',
  "a backslash \\",
  "\\N{x} \\u12 \\x",
  "a zero \0 and \x1b and \x7f and \x85",
  "a mark \ufeff and \u2028 and \u202e",
  "a return \r within",
  "*/ and /* and ]] and -->",
  "+build ignore",
  "@deprecated {@link x `a}` `\\u002a/` &nope;",
  "go:generate true",
  "a fence\n```\npanic!()\n```\n    and an indent",
  "a list\n- of [links] and <tags>\nthat goes on",
  "math.Pi, netip.Addr, field(x), functions.y, Sequence and Null",
  "é, € and 😀",
];

const texts: readonly string[] = [
  "application/vnd.example+json",
  "a-b + c*d",
  'say "so" (or [not',
  "x == y && z",
  "back\\slash, $& and {it}",
  "\ufeffmark\u2028",
  "zero\0 and\nline",
  "math.Pi 😀",
];

const knownPatterns: readonly string[] =
  String.raw`([0-9a-f]{2}){1,512}  ([a-z]{1,63}\.){1,127}[a-z]{2,63}  [^\u{1F600}-\u{1F64F}]*
  [a-z]+(?<!-|--|ab)  \S+  [\s\S]*  [A-Za-z0-9+/]{0,1000}  \uD83D\uDE00  [\S ]+  [\b]  [[:alpha:]+  \cJ  \p{L}+  \P{Lu}  \p{Script=Greek}
  (?<x>[ab])\k<x>  (?:(a)|b)\1  (?:(a)|b)*\1  (?=(a+?))\1b  ..(?<=\1(.))  \0  [^]  a[]|b  a$\n?  \B  [a&&b~~]  a{0,99999999999}  a)|(b`.split(
    /\s{2,}/,
  );

const atoms: readonly string[] = String.raw`a a b b . [ab] [^a] \w \W \d \s \S \- \n é \u{1F600} \p{L} \1 \1 \2`.split(
  " ",
);
const alphabet: readonly string[] = [..."ab-1 _[A\n\r\b\0éλ\u00a0\u2028\ufeff😀\u{10ffff}"];
const fixedStrings: readonly string[] = ["", "a\n", "aa", "ab", "aab", "aba", "ab.ab", "0a1b", "a--"];
