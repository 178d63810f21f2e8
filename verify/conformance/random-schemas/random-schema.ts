import { seededRandom } from "../../../test/support/seeded-random.ts";
import { Shapes } from "./composites.ts";
import { type Definition, Draw, doc, nodesOf, withoutUnused } from "./draw.ts";
import { addEarlierForms } from "./earlier-forms.ts";
import { type Earlier, fieldOf, type Shape } from "./scalars.ts";
import { Sequence } from "./sequence.ts";

/**
 * Draws a schema. It follows the manual and imports nothing of the generator, so it shares no misunderstanding with it. Most schemas are
 * valid, and the others test the rules. `without` names features to leave out.
 */
export function randomSchema(seed: number, without: readonly string[] = []): Definition {
  const draw = new Draw(seed, without);
  const schema = structuredClone({
    protocol: `p${seed}`,
    doc,
    functions: "./own-functions.ts",
    ...new Protocol(draw).content(),
  });
  if (draw.may("mutation", 0.4)) mutate(draw, schema);
  if (!without.includes("earlier") && seed % 3 !== 0) addEarlierForms(schema, seededRandom(seed));
  return withoutUnused(schema);
}

/** A nearly valid schema tests the rules: one key goes, or is copied from one definition to another. */
function mutate(draw: Draw, schema: Definition): void {
  const definitions = [...nodesOf(schema)]
    .map(([node]) => node)
    .filter((node) => node["doc"] === doc && node !== schema);
  const from = draw.pick(definitions);
  const to = draw.pick(definitions.filter((node) => ["type", "tag"].every((key) => key in node === key in from)));
  const key = draw.pick(Object.keys(from).filter((one) => one !== "doc"));
  if (key === undefined) return;
  if (from === to) delete to[key];
  else to[key] = structuredClone(from[key]);
}

const lines = [
  { escaping: "slip" },
  { escaping: "cobs" },
  { escaping: "hdlc", escaped: ["0x00..0x1f"] },
  { delimiter: [13, 10] },
];

/** A header, and how many bits of its last byte it takes. */
interface Header {
  readonly sequence: Sequence;
  readonly bits: number;
}

class Protocol {
  readonly #draw: Draw;
  readonly #shapes: Shapes;
  readonly #hasTag: boolean;
  readonly #isTextTag: boolean;
  /** The bits of the trailer that share a byte with the fields. */
  readonly #tailBits: number;
  readonly #isVersionInHeader: boolean;

  constructor(draw: Draw) {
    this.#draw = draw;
    this.#shapes = new Shapes(draw);
    this.#hasTag = draw.isService || draw.chance(0.88);
    this.#isTextTag = this.#hasTag && !draw.isService && draw.may("tags", 0.25);
    this.#tailBits = !draw.isService && !draw.isPacked && draw.may("splitBytes", 0.2) ? draw.int(1, 7) : 0;
    this.#isVersionInHeader = draw.hasHeader && (draw.last > 1 || draw.chance(0.15));
  }

  content(): Definition {
    const draw = this.#draw;
    const header = draw.hasHeader ? this.#header() : undefined;
    const hasSecond = !draw.isService && draw.chance(0.15);
    const other =
      hasSecond && draw.last === 1 && !this.#isVersionInHeader && draw.may("header", 0.6) ? this.#header() : undefined;
    const trailer = this.#trailer(other === undefined ? header?.sequence.own : undefined);
    const messages = () => ({ m: this.#family(header), ...(hasSecond && { n: this.#family(other ?? header) }) });
    const content = draw.isService ? this.#service() : { messages: messages() };
    const frame = {
      ...(header === undefined ? this.#opening() : { header: header.sequence.finished().fields }),
      ...(other && { headers: { n: other.sequence.finished().fields } }),
      ...(trailer && { trailer }),
      ...draw.orders,
      ...(draw.has("trueByte") && { trueByte: 255 }),
      ...draw.maybe(0.1, { trailing: "ignore" }),
      ...draw.maybe(0.1, { maxSize: "1MiB" }),
      ...(draw.may("line") && { line: draw.pick(lines) }),
      ...(hasSecond && draw.may("line") && { openings: { m: ["n"] } }),
    };
    const reserved = this.#hasTag &&
      !this.#isTextTag &&
      !draw.isService &&
      draw.may("notes") && { reserved: { m: ["Gone"] } };
    return {
      ...this.#versions("version" in frame || this.#isVersionInHeader),
      frame,
      types: draw.types,
      ...content,
      ...reserved,
    };
  }

  #versions(isOnWire: boolean): Definition {
    const draw = this.#draw;
    const [isRetired, hasWire] = [draw.last > 1 && draw.may("notes", 0.3), isOnWire && draw.may("notes", 0.3)];
    const versions = draw.times(draw.last, draw.last, (index) => {
      const packing = draw.isPacked && (index === 0 || draw.chance(0.5)) ? "bit" : "byte";
      const status = isRetired && index === 0 ? "retired" : "draft";
      return [index + 1, { status, packing, doc, ...(hasWire && { wire: 4 * index + 5 }) }];
    });
    return draw.last > 1 || draw.isPacked ? { versions: Object.fromEntries(versions) } : {};
  }

  #opening(): Definition {
    const draw = this.#draw;
    return {
      ...draw.maybe(0.3, { magic: "hw" }),
      ...((draw.last > 1 || draw.chance(0.2)) && { version: draw.pick(["u8", "u16"]) }),
      ...(this.#hasTag && { tag: this.#isTextTag ? "string<u8>" : draw.pick(["u8", "u8", "i8", "u16", "u32"]) }),
    };
  }

  #header(): Header {
    const [draw, { scalars }] = [this.#draw, this.#shapes];
    const sequence = new Sequence(this.#shapes, { depth: 1, earlier: [] });
    const length = () => {
      if (!draw.may("bits", 0.4)) return sequence.addType(`length<${scalars.lengthType()}>`);
      const width = draw.pick([10, 11, 13]);
      sequence.bits(16 - width, false);
      return sequence.addType(`length<u${width}${draw.pick(["", "+1", "-1"])}>`);
    };
    const isLengthFirst = draw.chance(0.2);
    const hasFlag = draw.isPacked && draw.chance(0.4);
    const tagBits = this.#hasTag && !this.#isTextTag && draw.may("bits") ? draw.pick([3, 4, 7, 12]) : 0;
    const versionAt = this.#isVersionInHeader ? draw.int(0, hasFlag || tagBits > 0 ? 1 : 2) : undefined;
    if (versionAt === 0) this.#addVersion(sequence);
    if (draw.chance(versionAt ? 0.1 : 0.3)) sequence.any();
    if (isLengthFirst) length();
    if (versionAt === 1) this.#addVersion(sequence);
    if (hasFlag) sequence.add(scalars.flag());
    const types = ["u8", "u8", "i8", "u16", "u32", ...(draw.has("varints") ? ["v32"] : [])];
    const type = this.#isTextTag ? "string[2]" : tagBits > 0 ? `u${tagBits}` : draw.order(draw.pick(types));
    const tests = this.#isTextTag ? ["K1", "20"] : [1, 2];
    if (this.#hasTag)
      sequence.add({ type: `tag<${type.replace(/^(v32)..$/, "$1")}>`, isNamed: true, tests }, {}, "tag");
    if (versionAt === 2) this.#addVersion(sequence);
    if (hasFlag) return { sequence, bits: (1 + tagBits) % 8 };
    if (tagBits > 0 && draw.may("splitBytes")) return { sequence, bits: tagBits % 8 };
    if (tagBits > 0) sequence.bits(8 - (tagBits % 8));
    if (draw.chance(0.3)) sequence.any();
    if (!isLengthFirst && draw.chance(0.4)) length();
    const bits = draw.may("splitBytes") ? draw.int(1, 7) : 0;
    if (bits > 0) sequence.bits(bits);
    else if (!this.#hasTag || draw.chance(0.2)) sequence.add(scalars.integer());
    return { sequence, bits };
  }

  #addVersion(sequence: Sequence): void {
    const draw = this.#draw;
    const before = draw.may("bits", 0.5) ? draw.int(0, 4) : undefined;
    if (before) sequence.bits(before, false);
    sequence.addType(`version<${before === undefined ? draw.order(draw.pick(["u8", "u8", "u16"])) : "u4"}>`);
    if (before !== undefined && before < 4) sequence.bits(4 - before, false);
  }

  #trailer(header: readonly Earlier[] = []): Definition | undefined {
    const draw = this.#draw;
    if (draw.isService || (this.#tailBits === 0 && !draw.may("trailer", 0.8))) return undefined;
    const sequence = new Sequence(this.#shapes, { depth: 1, earlier: header, isFixed: true });
    if (this.#tailBits > 0) sequence.bits(this.#tailBits);
    sequence.any();
    if (header.length > 0 && draw.chance(0.5)) sequence.checksum(true);
    return sequence.fields;
  }

  #message(header: Header | undefined, keys: Definition, canHold = false): Definition {
    const draw = this.#draw;
    const canHoldMessages = canHold && header === undefined && this.#hasTag && this.#tailBits === 0;
    const place = { depth: 0, earlier: header?.sequence.own ?? [], isLast: this.#tailBits === 0, canHoldMessages };
    const sequence = new Sequence(this.#shapes, place);
    if (header !== undefined && header.bits > 0) {
      if (draw.may("bitValues", 0.3)) sequence.addType("align<1>");
      else sequence.bits(8 - header.bits);
    }
    if (draw.isPacked && draw.chance(0.4)) sequence.packedValues();
    else if (draw.chance(0.9)) sequence.filled();
    if (this.#tailBits > 0) sequence.bits(8 - this.#tailBits);
    const { fields, value = {} } = sequence.finished();
    const examples = Object.keys(value).length > 0 && draw.may("notes") && { examples: { Other: value } };
    return { ...keys, doc, ...(Object.keys(fields).length > 0 && { fields }), ...examples };
  }

  #family(header: Header | undefined): Definition {
    const draw = this.#draw;
    const tagOf = (index: number) => {
      if (this.#isTextTag) return ["K1", "20", "K3"][index];
      return index === 1 && draw.may("tags") ? draw.pick([[2, 6], "5..7"]) : index + 1;
    };
    const all = draw.times(1, this.#hasTag ? 3 : 1, (index) =>
      this.#message(header, this.#hasTag ? { tag: tagOf(index), ...draw.lifetime(index && 0.3) } : {}, index > 0),
    );
    if (this.#hasTag && draw.may("unlisted")) {
      const isBare = draw.chance(0.6) && !header?.bits && this.#tailBits === 0;
      all.push(isBare ? { unknown: "keep", doc } : this.#message(header, { unknown: "keep" }));
    }
    return Object.fromEntries(all.map((one) => [draw.name("M"), one]));
  }

  #service(): Definition {
    const [draw, shapes, { scalars }] = [this.#draw, this.#shapes, this.#shapes];
    const [messages, flows]: [Definition, Definition] = [{}, {}];
    const kinds = [
      ["command", "result"],
      ["query", "queryResult"],
      ["work", "workResult"],
    ] as const;
    for (const [ask, answer] of kinds.filter((_, index) => index === 0 || draw.chance(0.5))) {
      const [call, done, isShared] = [draw.name("M"), draw.name("M"), ask === "query" && draw.chance(0.5)];
      const copy = isShared && draw.chance(0.5) && { No: { tag: 9, from: "result", doc } };
      const no = ask === "command" ? { No: this.#message(undefined, { tag: 2 }) } : copy;
      messages[ask] = { [call]: this.#message(undefined, { tag: 1 }) };
      messages[answer] = { [done]: this.#message(undefined, { tag: ask === "command" ? 1 : 3 }), ...no };
      flows[ask] = { ask: call, answer: [done], ...((ask === "command" || isShared) && { refusal: ["No"] }) };
    }
    const nowhere = { depth: 1, earlier: [] };
    const key = () =>
      draw.oneOf<Shape>({
        any: () => ({ type: draw.pick(["u8", "i32", "u64", "v32"]), value: 1 }),
        ...{ enums: () => scalars.enumeration(), texts: () => ({ type: "string<u8>", value: "ab" }) },
      });
    const { fields } = new Sequence(shapes, { ...nowhere, isLast: true }).filled();
    const row = draw.declare({ struct: { id: fieldOf(key()), rank: fieldOf(key()), ...fields } });
    const indexes = draw.maybe(0.5, { indexes: { byRank: draw.pick([["rank"], { fields: ["rank"], unique: true }]) } });
    return {
      ...{ messages, flows, tables: { rows: { tag: 1, row, key: ["id"], ...indexes } } },
      ...(draw.chance(0.4) && { timers: { due: scalars.named(key()).type } }),
      ...(draw.chance(0.3) && { caller: shapes.struct(nowhere).type }),
      ...draw.maybe(0.5, { systemTables: { since: 1 } }),
      ...draw.maybe(0.3, { statuses: { No: 404 } }),
    };
  }
}
