import type CodeBlockWriter from "code-block-writer";
import type { Family, Plain, VersionModel } from "../../model/model.ts";
import type { Term, Variable } from "../../plan/encoder-program.ts";
import type { Size, SizeBody, SizeCase, SizeFunction, SizeTerm } from "../../plan/size-program.ts";
import { amongText, hasRanges, typeScriptOperators } from "../among-text.ts";
import { type CodecFile, lineLengthMax } from "./codec-file.ts";
import { depthName, outerName } from "./earlier-parts.ts";
import { customSizer } from "./emit-custom-codecs.ts";
import { literalText } from "./schema-literals.ts";
import { codecType } from "./value-type.ts";
import { writtenField } from "./written-values.ts";

/** How the writer of a family's messages measures the variable `message`, once it knows its type. */
export interface MessageSizes {
  /** The statement that must run before any measuring. */
  readonly reset: string | undefined;
  /** An upper bound for the size of the frame, as terms of a sum. */
  termsOf(message: string): readonly string[];
}

export function messageSizes(file: CodecFile, family: Family, version: VersionModel): MessageSizes {
  const { header, entries, functions } = file.sizes;
  const entry = entries.get(family.name)?.find((one) => one.version === version.number);
  const planned = functions.get(entry?.key ?? "") as SizeFunction & { readonly body: { readonly kind: "union" } };
  const cases = new Map(planned.body.cases.map((one) => [one.name, one]));
  const printer = new Printer(file, planned);
  return {
    reset: planned.resetsTooDeep ? `${file.isTooDeep()} = false;` : undefined,
    termsOf(message) {
      const { into, size } = cases.get(message) as SizeCase;
      return printer.caseTerms({ into, size: { ...size, constant: header + size.constant } }, "message");
    },
  };
}

/** Prints a function of the plan, and those that it calls. Returns its name. */
function printSizer(file: CodecFile, key: string): string {
  const planned = file.sizes.functions.get(key) as SizeFunction;
  const { value, outer, depths, body } = planned;
  return file.function(file.nameFor(`sizeMax${planned.name}`, `size of ${key}`), () => {
    const printer = new Printer(file, planned);
    const declare = (one: Variable, name = one.name) => `${printer.bind(one, name)}: ${codecType(one.shape, file)}`;
    const isUnused = body.kind === "chosen" && [...body.cases, body.otherwise].every((one) => !one?.size.terms.length);
    return {
      ...(value.name === "message" && { doc: ["An upper bound on the bytes of a message inside another one."] }),
      parameters: [...(body.kind === "chosen" ? [declare(body.selector)] : []), declare(value)],
      inherited: [
        ...outer.map((one) => declare(one, outerName(one.name))),
        ...depths.map((one) => declare(one, depthName(one.name))),
      ],
      returns: "number",
      body: (writer) => printer.print(writer),
      unused: () => (isUnused ? [value.name] : []),
    };
  });
}

class Printer {
  readonly #file: CodecFile;
  readonly #planned: SizeFunction;
  readonly #texts = new Map<Term, string>();

  constructor(file: CodecFile, planned: SizeFunction) {
    this.#file = file;
    this.#planned = planned;
  }

  /** Lets an expression stand for a variable. */
  bind(variable: Variable, text: string): string {
    this.#texts.set(variable, text);
    return text;
  }

  print(writer: CodeBlockWriter): unknown {
    const { value, body } = this.#planned;
    if (body.kind === "list") return this.#list(writer, body);
    if (body.kind === "chosen") return this.#chosen(writer, body);
    writer.writeLine(`if (!wire.isObject(${value.name})) return 0;`);
    if (body.kind === "record") return returnSum(writer, this.#terms(body.size));
    const termsOf = (one: SizeCase) => this.caseTerms(one, value.name);
    if (body.unknown) writer.writeLine(`if (wire.isUnknownTag(value)) return ${termsOf(body.unknown).join(" + ")};`);
    return writer.write(`switch (${value.name}.type)`).block(() => {
      for (const one of body.cases)
        writer.writeLine(`case "${one.name}":`).indent(() => returnSum(writer, termsOf(one)));
      writer.writeLine("default:").indent(() => writer.writeLine("return 0;"));
    });
  }

  #chosen(writer: CodeBlockWriter, { selector, cases, otherwise }: SizeBody & { kind: "chosen" }): void {
    const { shapes } = this.#file;
    const step = shapes.resolved(selector.shape).kind === "enum" ? shapes.declared("enum", selector.shape).step : null;
    const tag = step?.keepsUnknown ? "wire.isUnknownTag(selector) ? selector.unknown : selector" : "selector";
    const labelsOf = (is: readonly Plain[] = []) => [
      ...(step?.names ?? []).filter(({ number }) => is.includes(number)).map(({ name }) => JSON.stringify(name)),
      ...(step === null || step.keepsUnknown ? is.map((plain) => JSON.stringify(plain)) : []),
    ];
    const branch = (one: SizeCase | undefined) =>
      returnSum(writer, one ? this.caseTerms(one, `(value as ${codecType(one.into.shape, this.#file)})`) : ["0"]);
    const isRanged = hasRanges(cases);
    // Comparing these with a bound can throw, before the encoder has had the chance to name the wrong field.
    if (isRanged) writer.writeLine(`if (typeof (${tag}) === "symbol" || typeof (${tag}) === "object") return 0;`);
    writer.write(`switch (${isRanged ? "true" : tag})`).block(() => {
      for (const one of cases) {
        for (const label of isRanged ? [amongText(tag, one, typeScriptOperators)] : labelsOf(one.is))
          writer.writeLine(`case ${label}:`);
        writer.indent(() => branch(one));
      }
      writer.writeLine("default:").indent(() => branch(otherwise));
    });
  }

  #list(writer: CodeBlockWriter, { extent, isNullable, key, item, each }: SizeBody & { kind: "list" }): unknown {
    const isOther = `${isNullable ? "value === null || " : ""}!wire.${key ? "isRecord" : "isList"}(value)`;
    writer.writeLine(`if (${isOther}) return ${isNullable ? extent : 0};`);
    if (key === undefined) {
      const [, ...terms] = this.caseTerms({ into: item, size: each }, "item");
      const elements = each.constant === 0 ? [] : [`value.length * ${each.constant}`];
      const fixed = [...(extent === 0 ? [] : [extent]), ...elements].join(" + ") || "0";
      if (terms.length === 0) return writer.writeLine(`return ${fixed};`);
      writer.writeLine(`let size = ${fixed};`).writeLine(`for (const item of value) size += ${terms.join(" + ")};`);
    } else {
      this.bind(key, "key");
      const terms = this.caseTerms({ into: item, size: each }, `value[key] as ${codecType(item.shape, this.#file)}`);
      // Inherited properties are counted too. That keeps the upper bound correct, and leaving them out would take longer.
      // Types with a depth limit are the exception: an inherited property that is nested too deep would stop the measuring,
      // but not the writing.
      const keys = this.#planned.depths.length === 0 ? "in value" : "of Object.keys(value)";
      writer.writeLine(`let size = ${extent};`).writeLine(`for (const key ${keys}) size += ${terms.join(" + ")};`);
    }
    return writer.writeLine("return size;");
  }

  caseTerms({ into, size }: SizeCase, text: string): readonly string[] {
    this.bind(into, text);
    return this.#terms(size);
  }

  #terms({ constant, terms }: Size): readonly string[] {
    return [String(constant), ...terms.map((one) => this.#size(one))];
  }

  #size(term: SizeTerm): string {
    const file = this.#file;
    switch (term.kind) {
      case "content":
        return `wire.${contentSizers[term.form]}(${this.#text(term.of)})`;
      case "custom":
        return `${customSizer(file, term.name)}(${this.#text(term.of)})`;
      case "call":
        return `${printSizer(file, term.key)}(${term.values.map((one) => this.#text(one)).join(", ")})`;
      case "tooDeep":
        return `((${file.isTooDeep()} ||= ${this.#text(term.condition)}) ? 0 : ${this.#size(term.otherwise)})`;
      case "ifPresent": {
        const of = this.bind(term.into, this.#text(term.of));
        // The runtime's functions take null.
        if (term.none === "null" && term.size.kind === "content") return this.#size(term.size);
        // A comparison narrows a variable or a property, but not a cast.
        if (of.includes(" as ")) this.bind(term.into, `(${of} as ${codecType(term.into.shape, file)})`);
        return `(${of} === ${term.none === "null" ? "null" : "undefined"} ? 0 : ${this.#size(term.size)})`;
      }
    }
  }

  #text(term: Term): string {
    if (term.kind === "literal") return String(term.value);
    if (term.kind === "constant") return literalText(term.literal);
    if (term.kind === "binary") return `${this.#text(term.left)} ${term.operator} ${this.#text(term.right)}`;
    if (term.kind === "field") {
      const of = this.#text(term.of);
      // Only the function's own value is known to be an object.
      const access = `${of}${of === this.#planned.value.name ? "." : "?."}${term.name}`;
      return term.version === undefined
        ? access
        : writtenField(this.#file, term.version, access, term.of.shape, term.name);
    }
    const text = this.#texts.get(term);
    if (text === undefined) throw new Error(`a size cannot depend on this ${term.kind}`);
    return text;
  }
}

/** `return 31 + wire.bytesSize(message.payload);`, with one term on each line if it is too long. */
function returnSum(writer: CodeBlockWriter, terms: readonly string[]): unknown {
  const line = `return ${terms.join(" + ")};`;
  if (line.length + writer.getIndentationLevel() * 2 + 2 <= lineLengthMax) return writer.writeLine(line);
  writer.writeLine("return (").indent(() => writer.writeLine(terms.join(" +\n")));
  return writer.writeLine(");");
}

const contentSizers = { bytes: "bytesSize", utf8: "stringSizeMax", utf16: "utf16Size" };
