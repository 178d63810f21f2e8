import { fieldsOf } from "../../model/measure.ts";
import type { Extent, NumberStep, Part, Step } from "../../model/model.ts";
import { stepSearch } from "../../model/step-search.ts";
import { type Block, code, paragraph, type Row, row, type Section, section } from "./block.ts";
import { headerOf } from "./frame-header.ts";
import { describedIn, type ManualSource, messagesOf } from "./manual-source.ts";
import { numberName, numberText, trueText, writtenName } from "./notation.ts";
import { hasBits } from "./overview-sections.ts";
import { byteCount } from "./sizes.ts";

/** Explains the bytes of the types that the schema uses, and how to read the rulers. */
export function notationSection(source: ManualSource): Section {
  const notes = new TypeNotes(source);
  for (const { step } of allFields(source)) notes.add(step);
  for (const { step } of source.model.all.types) notes.add(step);
  return section("notation", "How to read this", [
    ...rulerNotes(source),
    ...numberNotes(source),
    {
      kind: "table",
      caption: "Types on the wire",
      columns: ["Type", "On the wire"],
      rows: notes.rows(),
      layout: "definitions",
    },
  ]);
}

function rulerNotes(source: ManualSource): Block[] {
  const bits = hasBits(source)
    ? "In a bit-packed version a flag is one bit. What follows the first flag of a message is not moved up to the next byte; the most significant bit of a byte comes first, and zeros fill the last byte. Places such as 6.1 are a byte and a bit in it."
    : undefined;
  return [
    paragraph(
      "Fields follow each other without padding and without tags of their own. In the pictures of bytes each box is one part of a message, from left to right and from line to line, with its name, its type and its size. Above it stands the byte at which it begins, as long as that is always the same.",
    ),
    { kind: "key" },
    ...(bits === undefined ? [] : [paragraph(bits)]),
  ];
}

const hasScaling = stepSearch((step) => step.kind === "number" && step.scaling !== undefined);

const hasLowBitsFirst = stepSearch((step) => step.kind === "number" && step.bits % 8 !== 0 && step.order === "little");

function numberNotes({ model: { all } }: ManualSource): Block[] {
  const steps = [...all.families.map(({ frame }) => frame), ...all.types.map(({ step }) => step)];
  const scaling =
    "Where a formula is given, raw is the integer on the wire, and programs see its value. Units, limits and examples are about this value. Encoders write the raw number whose value is nearest, and of two that are equally near the one further from 0. They refuse a value whose raw number is not allowed.";
  const orders =
    "The fields between two byte boundaries have the same bit order. If it is the lowest bits first, they fill each byte from its lowest bit up, although the pictures list them from left to right. A number of whole bytes that begins inside a byte has the order of the fields before it.";
  return [
    ...(steps.some((step) => hasScaling(step, all)) ? [paragraph(scaling)] : []),
    ...(steps.some((step) => hasLowBitsFirst(step, all)) ? [paragraph(orders)] : []),
  ];
}

/** Every field of the schema, including the fields of types. */
export function allFields({ model }: ManualSource): readonly Part[] {
  const { families, types } = model.all;
  const ofMessages = families.flatMap((family) => [
    ...headerOf(family).shared.filter(({ role }) => role?.kind !== "magic" && role?.kind !== "version"),
    ...messagesOf(family).flatMap(({ fields }) => fields),
  ]);
  const ofTypes = types.flatMap(({ step }) => {
    return step.kind === "sequence" ? fieldsOf(step) : describedIn(step).flatMap(({ fields }) => fields);
  });
  return [...ofMessages, ...ofTypes];
}

const hasEncoding = stepSearch((step) => step.kind === "bytes" && step.encoding !== undefined);

/** Collects what the table says about types. */
class TypeNotes {
  readonly #source: ManualSource;
  readonly #hasEncodings: boolean;
  readonly #texts = new Map<string, string>();

  constructor(source: ManualSource) {
    this.#source = source;
    this.#hasEncodings = [...allFields(source), ...source.model.all.types].some(({ step }) =>
      hasEncoding(step, source.model.all),
    );
  }

  rows(): Row[] {
    const sorted = [...this.#texts].sort(([a], [b]) => (a < b ? -1 : 1));
    return sorted.map(([name, text]) => row([[code(name)]], [[text]]));
  }

  add(step: Step): void {
    switch (step.kind) {
      case "number":
        // Enums have sections of their own.
        if (step.value !== "name") this.#number(step);
        return;
      case "float":
        this.#note(step.notation ?? `f${step.bits}`, `${step.bits / 8} bytes, IEEE 754${orderText(step.notation)}`);
        return;
      case "bytes":
        this.#bytes(step);
        return;
      case "list":
        this.#list(step);
        return;
      case "scope": {
        const name = step.step.kind === "held" ? "message" : "sized";
        const content =
          step.step.kind === "held" ? "a message of the same family: its tag and its fields" : "the value";
        const extent = extentText(step.extent, "length in bytes", lengthName(step));
        this.#note(`${name}<${lengthName(step)}${name === "sized" ? ", T" : ""}>`, `${extent}, then ${content}`);
        this.add(step.step);
        return;
      }
      case "optional":
        if (step.by.kind === "prefix") this.#note("T?", optionalText(this.#source, step.by.number));
        this.add(step.step);
        return;
      case "choice":
        if (step.by.kind === "part") for (const one of step.cases) this.add(one.step);
        if (step.otherwise !== undefined) this.add(step.otherwise);
        return;
      case "padding":
        this.#note(
          `align<${step.to}>`,
          `zeros up to the next multiple of ${byteCount(step.to)} from the start of the frame`,
        );
        return;
      case "function":
        this.#note(
          "function<name>",
          `as the function of this name reads and writes it, in ${this.#source.model.functions}`,
        );
        return;
      default:
        // Structs and other named types have sections of their own.
        return;
    }
  }

  #number(step: NumberStep): void {
    const { notation = numberName(step), longer } = step;
    const [, role] = /^(tag|length|check)</.exec(notation) ?? [];
    if (step.null !== undefined) this.#note("null<N, T>", nullText);
    if (longer !== undefined || step.null !== undefined) return;
    const name = role === undefined ? notation : writtenName(step);
    this.#note(name, numberText(step) + (step.bits % 8 === 0 ? orderText(name) : bitOrderText(step, name)));
  }

  #bytes(step: Extract<Step, { readonly kind: "bytes" }>): void {
    const { extent, form, fill } = step;
    if (isNullable(extent)) this.#note("null<N, T>", nullText);
    if (form !== "bytes" && form !== "utf8") {
      this.#note(form, formTexts[form]);
      return;
    }
    const type = form === "utf8" ? "string" : "bytes";
    const unless = this.#hasEncodings ? " unless the field names another encoding" : "";
    if (extent.kind === "fixed") {
      // A field says what fills it if that is not zero.
      const text =
        form === "utf8" ? `: a text in UTF-8${unless}${fill === undefined ? "" : ", and a filler behind it"}` : "";
      this.#note(`${type}[${extent.count}]`, byteCount(extent.count) + text);
      return;
    }
    const content = form === "utf8" ? `UTF-8${unless}; a decoder refuses anything else` : "the bytes";
    const length = extentText(extent, form === "utf8" ? "length in bytes" : "length", lengthName(step));
    const text =
      extent.kind === "stop" ? `${content.replace(/^the/, "")}, ${length}`.trim() : `${length}, then ${content}`;
    this.#note(`${type}<${lengthName(step)}>`, text);
  }

  #list(step: Extract<Step, { readonly kind: "list" }>): void {
    const { extent, key, item } = step;
    if (isNullable(extent)) this.#note("null<N, T>", nullText);
    const content = key === undefined ? "the elements" : "key and value of each entry";
    const count = extentText(extent, "count", lengthName(step));
    const name = `${key === undefined ? "list" : "map"}<${lengthName(step)}, ${key === undefined ? "T" : "K, V"}>`;
    const fixed =
      extent.kind === "fixed" ? { name: `list[${extent.count}, T]`, text: `${extent.count} elements` } : undefined;
    const text = extent.kind === "stop" ? `${content}, ${count}` : `${count}, then ${content}`;
    this.#note(fixed?.name ?? name, fixed?.text ?? text);
    if (key !== undefined) this.add(key);
    this.add(item);
  }

  #note(name: string, text: string): void {
    if (!this.#texts.has(name)) this.#texts.set(name, text);
  }
}

/** The length as the schema writes it. All lengths in earlier fields share a row. */
function lengthName({ notation = "", ...step }: Extract<Step, { readonly extent: Extent }>): string {
  const { extent } = step;
  if (extent.kind === "part") return "field";
  if (extent.kind === "end") return "rest";
  if (extent.kind === "stop") return extent.byte === 0 ? "zero" : `until 0x${Buffer.of(extent.byte).toString("hex")}`;
  const [, written] = /^(?:null<[^,]+, )?\w+<([^,>]+)/.exec(notation) ?? [];
  return written ?? (extent.kind === "prefix" ? numberName(extent.number) : "");
}

/** `u16 length, up to 65535`; empty for a value that reaches to the end of the message. */
function extentText(extent: Extent, what: string, name: string): string {
  switch (extent.kind) {
    case "end":
      return "up to the end of the message";
    case "stop":
      return `up to a byte ${extent.byte.toString(16).padStart(2, "0")}`;
    case "part":
      return `${what} in an earlier field`;
    case "fixed":
      return `always ${extent.count}`;
    case "prefix": {
      const { number, scale } = extent;
      const signed = number.isSigned ? ", never negative" : "";
      if (number.coding !== "fixed" || number.longer !== undefined || scale.times !== 1 || scale.more !== 0)
        return `${what} as ${name}`;
      const max = 2n ** BigInt(number.bits - (number.isSigned ? 1 : 0)) - 1n;
      return `${what} in ${byteCount(number.bits / 8)} (${numberName(number)}, up to ${max}${signed})`;
    }
  }
}

function isNullable(extent: Extent): boolean {
  return extent.kind === "prefix" && extent.null !== undefined;
}

/** Describes the byte order of a number that has its own; otherwise returns an empty text. */
function orderText(notation = ""): string {
  if (notation.endsWith("be")) return "; the most significant byte comes first";
  return notation.endsWith("le") ? "; the least significant byte comes first" : "";
}

function bitOrderText({ order }: NumberStep, name: string): string {
  if (order === "little") return "; the lowest bits come first, in the number and in each byte";
  return name.endsWith("be") ? "; the highest bits come first, in the number and in each byte" : "";
}

function optionalText(source: ManualSource, flag: NumberStep): string {
  const bit = hasBits(source) ? "; in a bit-packed version the flag is one bit" : "";
  return `a presence flag, 00 or ${trueText(flag)} in one byte, then the value if it is ${trueText(flag)}${bit}`;
}

const nullText = "the number N, in place of the value or its length, stands for null";

const formTexts = {
  uuid: "16 bytes, in the order of the digits",
  ipv4: "4 bytes, an address of IPv4",
  ipv6: "16 bytes, an address of IPv6",
} as const;
