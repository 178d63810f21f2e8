import { isAlias, isCollection, isMap, isScalar, isSeq, LineCounter, type Node, type Pair, parseDocument } from "yaml";
import { isInClaimsFamily } from "./caller-claims.ts";
import type { DiagnosticSink, Span } from "./diagnostics.ts";
import type { SchemaDocument, SchemaValue } from "./document.ts";
import { pointerInTables } from "./table-rows.ts";
import { describeForeignText, describeYamlError, tokensOf } from "./yaml-errors.ts";

/**
 * Maximum length of a schema in UTF-16 code units. A history is a schema too, and each release adds the layouts of the messages
 * that it has changed, which can be tens of kilobytes.
 */
export const schemaLengthMax: number = 16 * 1024 * 1024;

/** Maximum nesting of YAML collections. The language needs 9 levels, examples may need more. */
export const nestingMax = 32;

/** The position of one value in the text. */
interface Place {
  /** The span of the key, or of the value if there is no key. */
  readonly key: Span;
  readonly value: Span;
  /** Offset of the value's first character, if the text contains the value unchanged. */
  readonly verbatimStart: number | undefined;
}

/** Plain data read from YAML, with the position of each part. Parts are named by JSON pointers (RFC 6901). */
export class SchemaSource {
  readonly data: SchemaValue;
  readonly #text: string;
  readonly #places: Map<string, Place>;
  /** The parts of imported definitions: their source, and their pointer in it. */
  readonly #imported = new Map<string, readonly [SchemaSource, string]>();
  /** Maps the pointer of a shared message's copy to the pointer of the original that the author wrote. */
  readonly #originals = new Map<string, string>();

  constructor(text: string, data: SchemaValue, places: Map<string, Place>) {
    this.data = data;
    this.#text = text;
    this.#places = places;
  }

  /**
   * Adds the positions of imported definitions. `definitions` maps their pointers here to their pointers in their own
   * file.
   */
  adopt(definitions: ReadonlyMap<string, string>, source: SchemaSource, origin: DiagnosticSink): void {
    const pointersHere = new Map<string, readonly string[]>();
    for (const [here, there] of definitions) pointersHere.set(there, [...(pointersHere.get(there) ?? []), here]);
    for (const [pointer, { key, value, verbatimStart }] of source.#places) {
      const there = pointer.split("/", pointer.startsWith("/types/") ? 3 : 4).join("/");
      for (const here of pointersHere.get(there) ?? []) {
        const inner = here + pointer.slice(there.length);
        this.#places.set(inner, { key: { ...key, origin }, value: { ...value, origin }, verbatimStart });
        this.#imported.set(inner, [source, pointer]);
      }
    }
  }

  /**
   * Gives the copies of shared messages the positions of their originals. `has` still reports only what the author
   * wrote.
   */
  locateCopies(messages: SchemaDocument["messages"]): void {
    for (const [family, members] of Object.entries(messages)) {
      for (const [name, { from }] of Object.entries(members)) {
        if (from === undefined) continue;
        this.#originals.set(child(`/messages/${family}`, name), child(`/messages/${from}`, name));
      }
    }
  }

  /**
   * Creates a source for the long form of this short file. `origins` maps pointers into the long form to pointers into
   * the file.
   */
  lowered(data: SchemaValue, origins: ReadonlyMap<string, string>): SchemaSource {
    const places = new Map<string, Place>();
    const visit = (value: SchemaValue, pointer: string, inherited: string) => {
      const origin =
        origins.get(pointer) ?? (this.#imported.has(pointer) && !this.has(inherited) ? pointer : inherited);
      const { key, value: span } = this.#nearest(origin);
      // If a field is written as just a type, the field's value is the position of that type.
      const isWritten = this.has(origin) || (pointer.endsWith("/type") && this.has(origin.slice(0, -"/type".length)));
      const short = (one: Span) => ({ ...one, isShortForm: true });
      places.set(pointer, { key: short(key), value: short(isWritten ? span : key), verbatimStart: undefined });
      if (typeof value !== "object" || value === null) return;
      for (const [name, inner] of Object.entries(value)) visit(inner, child(pointer, name), child(origin, name));
    };
    visit(data, "", "");
    return new SchemaSource(this.#text, data, places);
  }

  /** The pointers of all parts. */
  get pointers(): Iterable<string> {
    return this.#places.keys();
  }

  /** The span of the key at a pointer. If the part does not exist, the key of the nearest existing container. */
  key(pointer: string): Span {
    return this.#nearest(pointer).key;
  }

  /** The span of the value at a pointer, or of its key if the value is omitted. */
  value(pointer: string): Span {
    const place = this.#nearest(pointer);
    return place.value.end > place.value.start ? place.value : place.key;
  }

  /**
   * The span of some characters of a text. It is the whole value if the YAML writes the text differently, with escapes
   * or folded lines.
   */
  part(pointer: string, offset: number, length: number): Span {
    const { verbatimStart: start, value } = this.#places.get(this.#written(pointer)) ?? {};
    return start === undefined
      ? this.value(pointer)
      : { ...value, start: start + offset, end: start + offset + length };
  }

  /** The spans of all entries with a key, up to the end of their values, and of all elements of lists. */
  get extents(): readonly Span[] {
    const places = [...this.#places].filter(([pointer]) => pointer !== "" && !this.#imported.has(pointer));
    return places.map(([, { key, value }]) => ({ start: key.start, end: Math.max(key.end, value.end) }));
  }

  /** Whether there is anything at a pointer. */
  has(pointer: string): boolean {
    return this.#places.has(pointer);
  }

  /** The data at a pointer. */
  dataAt(pointer: string): SchemaValue | undefined {
    const written = this.#written(pointer);
    const [source, there] = this.#imported.get(written) ?? [this, written];
    return there
      .split("/")
      .slice(1)
      .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"))
      .reduce<SchemaValue | undefined>(entryOf, source.data);
  }

  /**
   * Whether this is a key without a value directly after a comma. An unquoted text with a comma in braces is parsed so.
   */
  isCutByComma(pointer: string): boolean {
    const place = this.#places.get(pointer);
    if (place === undefined || place.value.end > place.value.start) return false;
    return /,\s*$/.test(this.#text.slice(0, place.key.start));
  }

  #written(pointer: string): string {
    if (this.#originals.size === 0 || this.#places.has(pointer)) return pointer;
    const message = pointer.split("/", 4).join("/");
    return (this.#originals.get(message) ?? message) + pointer.slice(message.length);
  }

  #nearest(asked: string): Place {
    const pointer = this.#written(asked);
    const caller = isInClaimsFamily(pointer) && !this.#places.has(pointer) ? this.#places.get("/caller") : undefined;
    if (caller !== undefined) return caller;
    const isOfTable = this.#places.has("/tables") && !this.#places.has("/messages/row");
    for (let at = isOfTable ? pointerInTables(pointer) : pointer; at !== ""; at = at.slice(0, at.lastIndexOf("/"))) {
      const place = this.#places.get(at);
      if (place !== undefined) return place;
    }
    return this.#places.get("") ?? { key: { start: 0, end: 0 }, value: { start: 0, end: 0 }, verbatimStart: undefined };
  }
}

/** The pointer to an entry of a mapping or sequence. */
export function child(pointer: string, key: string | number): string {
  return `${pointer}/${String(key).replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

/** The keys that a pointer consists of. */
export function keysOf(pointer: string): readonly string[] {
  const keys = pointer.split("/").slice(1);
  return keys.map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/**
 * Reads YAML into plain data. Integers beyond the safe ones become bigints. A duplicate key is reported, and its first
 * value is kept. Other errors are reported and give `undefined`.
 */
export function readSchemaSource(text: string, sink: DiagnosticSink): SchemaSource | undefined {
  if (text.length > schemaLengthMax) {
    const message = `the file has ${text.length} characters, the limit is ${schemaLengthMax}`;
    sink.report("S006", { start: 0, end: 1 }, message, "split the protocol into several schemas");
    return undefined;
  }
  const tooDeep = tooDeepAt(text);
  if (tooDeep !== undefined) {
    const message = `collections nest at most ${nestingMax} deep`;
    sink.report(
      "S006",
      { start: tooDeep, end: tooDeep + 1 },
      message,
      "a schema needs a few levels; is a bracket missing before?",
    );
    return undefined;
  }
  const document = parseDocument(text, { lineCounter: new LineCounter(), intAsBigInt: true, uniqueKeys: false });
  const errors = [...document.errors, ...document.warnings];
  const foreign = errors.length > 0 || !isMap(document.contents) ? describeForeignText(text) : undefined;
  if (foreign !== undefined) {
    sink.report(foreign.rule, foreign.span, foreign.message, foreign.hint);
    return undefined;
  }
  let reportedLine = 0;
  for (const error of errors) {
    const { rule, span, message, hint, isWhole } = describeYamlError(error, text);
    const line = sink.lineOf(span.start);
    // Further errors on the same line are nearly always consequences of the first one.
    if (line !== reportedLine) sink.report(rule, span, message, hint);
    reportedLine = line;
    if (isWhole) break;
  }
  if (errors.length > 0) return undefined;
  const root = document.contents;
  if (isMap(root)) return new Converter(text, sink).convert(root);
  const start = root?.range?.[0] ?? 0;
  const span = { start, end: root?.range?.[1] ?? start };
  if (root === null || (isScalar(root) && root.value === null)) {
    sink.report("S005", span, "the file is empty", "a schema begins with protocol: and a name");
  } else {
    const found = isSeq(root) ? "a list" : "a single text";
    const isGlued = isScalar(root) && String(root.value).includes(":");
    const hint = isGlued ? "a colon needs a space after it" : "write name: value lines, beginning with protocol:";
    sink.report("S005", span, `a schema is a mapping, this is ${found}`, hint);
  }
  return undefined;
}

/** The usual words for keys of `frame`, which mean the same as the shorter ones. */
const frameAliases: ReadonlyMap<string, string> = new Map([
  ["header", "head"],
  ["headers", "heads"],
  ["trailer", "tail"],
]);

/** Converts YAML nodes to plain data, and records their positions. */
class Converter {
  readonly #text: string;
  readonly #sink: DiagnosticSink;
  readonly #places = new Map<string, Place>();
  #refused = false;

  constructor(text: string, sink: DiagnosticSink) {
    this.#text = text;
    this.#sink = sink;
  }

  convert(root: Node): SchemaSource | undefined {
    const data = this.#value(root, "", undefined);
    return this.#refused ? undefined : new SchemaSource(this.#text, data, this.#places);
  }

  #value(node: unknown, pointer: string, key: Span | undefined): SchemaValue {
    if (isAlias(node))
      return this.#refuse(spanOf(node), "aliases are not part of the language", "write the value here");
    if (!isScalar(node) && !isCollection(node)) {
      const span = key ?? { start: 0, end: 0 };
      this.#places.set(pointer, { key: span, value: { start: span.end, end: span.end }, verbatimStart: undefined });
      return null;
    }
    const value = spanOf(node);
    const verbatimStart = isScalar(node) ? this.#verbatimStart(node.value, value.start) : undefined;
    this.#places.set(pointer, { key: key ?? value, value, verbatimStart });
    if (node.anchor !== undefined) {
      const start = this.#text.lastIndexOf(`&${node.anchor}`, value.start);
      const span = { start, end: start + node.anchor.length + 1 };
      const message = `the anchor "&${node.anchor}" is not part of the language`;
      return this.#refuse(span, message, "give the value a name under types");
    }
    if (node.tag !== undefined) {
      return this.#refuse(value, `the tag "${node.tag}" is not part of the language`, "leave it out");
    }
    if (isMap(node)) return this.#mapping(node.items, pointer);
    if (isSeq(node)) return node.items.map((item, index) => this.#value(item, child(pointer, index), undefined));
    return isScalar(node) ? scalarValue(node.value) : null;
  }

  #mapping(pairs: readonly Pair<unknown, unknown>[], pointer: string): SchemaValue {
    const entries = new Map<string, SchemaValue>();
    for (const { key, value } of pairs) {
      if (!isScalar(key) || key.value === null || key.anchor !== undefined || key.tag !== undefined) {
        const span =
          isScalar(key) || isCollection(key) || isAlias(key) ? spanOf(key) : this.#places.get(pointer)?.value;
        const word = isScalar(key) && key.value === null ? key.source : undefined;
        const hint = word ? `YAML does not read this as text: put it in quotes, "${word}"` : "write name: value";
        this.#refuse(span ?? { start: 0, end: 1 }, "a key is a plain name", hint);
        continue;
      }
      const written = typeof key.value === "string" ? key.value : (key.source ?? String(key.value));
      const name = (pointer === "/frame" ? frameAliases.get(written) : undefined) ?? written;
      const span = spanOf(key);
      const first = this.#places.get(child(pointer, name));
      if (first !== undefined) {
        const line = this.#sink.lineOf(first.key.start);
        this.#sink.report("S003", span, `"${written}" is a duplicate key`, `the first is on line ${line}`);
        continue;
      }
      entries.set(name, this.#value(value, child(pointer, name), span));
    }
    return Object.fromEntries(entries);
  }

  /** The offset of a one-line text in the file, if the file contains it unchanged. */
  #verbatimStart(value: unknown, start: number): number | undefined {
    if (typeof value !== "string") return undefined;
    const quote = this.#text[start] === '"' || this.#text[start] === "'" ? 1 : 0;
    return this.#text.startsWith(value, start + quote) ? start + quote : undefined;
  }

  #refuse(span: Span, message: string, hint: string): null {
    this.#sink.report("S004", span, message, hint);
    this.#refused = true;
    return null;
  }
}

function entryOf(value: SchemaValue | undefined, key: string): SchemaValue | undefined {
  if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
  return (value as Readonly<Record<string, SchemaValue>>)[key];
}

function spanOf(node: Node): Span {
  return { start: node.range?.[0] ?? 0, end: node.range?.[1] ?? 0 };
}

function scalarValue(value: unknown): SchemaValue {
  if (typeof value === "bigint") return isSafe(value) ? Number(value) : value;
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return value;
  return null;
}

function isSafe(value: bigint): boolean {
  return value >= BigInt(Number.MIN_SAFE_INTEGER) && value <= BigInt(Number.MAX_SAFE_INTEGER);
}

/**
 * The first offset at which collections nest too deep for the YAML parser, which is recursive. Counts brackets, and the
 * "- " and "? " that open collections within one line. Nesting by indentation cannot get too deep in a file of the
 * maximum length.
 */
function tooDeepAt(text: string): number | undefined {
  let offset = 0;
  let brackets = 0;
  let indicators = 0;
  for (const token of tokensOf(text)) {
    if (token === "[" || token === "{") brackets++;
    else if (token === "]" || token === "}") brackets = Math.max(0, brackets - 1);
    else if (token === "-" || token === "?") indicators++;
    else if (token.includes("\n")) indicators = 0;
    if (brackets > nestingMax || indicators > nestingMax) return offset;
    offset += token.length;
  }
  return undefined;
}
