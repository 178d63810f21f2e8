import { baseOf, checksOf, isProperty } from "../../model/measure.ts";
import type { Extent, NumberStep, Part, Role, SequenceStep, Step } from "../../model/model.ts";
import { AnyPartsReader } from "../packages/any-parts-reader.ts";
import { type BitGroup, shiftOf } from "../typescript/bit-groups.ts";
import { after, distanceText, type Place, placeText } from "../typescript/codec-file.ts";
import { enumNameOf } from "../typescript/emit-enums.ts";
import { isTag } from "../typescript/framed-messages.ts";
import { bytesOf, literalOf, numberOf } from "../typescript/schema-literals.ts";
import { type FieldOwner, fieldValue, type Stretch, scalarSize, type WireValue } from "../typescript/wire-value.ts";
import { emitChecks } from "./checks.ts";
import { type Surroundings, structCode } from "./codec-module.ts";
import { hasDefault, keywordOnlyFrom } from "./emit-messages.ts";
import { emitContent, namedIn, sliceText } from "./expressions.ts";
import { fieldNames, LocalNames } from "./names.ts";
import { bytesLiteral, type PythonWriter, quoted } from "./python-text.ts";
import { ValueReader } from "./value-reader.ts";
import { propertiesOf } from "./value-types.ts";

/** Emits code that reads the parts of a message, struct or case, one after the other. */
export class PartsReader extends AnyPartsReader {
  readonly values: ValueReader;
  /** The variables that hold the fields, by the names of the schema. */
  readonly #locals = new Map<string, string>();
  /** Numbers that were read with those before them. */
  readonly #raws = new Map<Part, string>();
  readonly #writer: PythonWriter;
  readonly #surroundings: Surroundings;
  readonly #names = new LocalNames();

  constructor(
    writer: PythonWriter,
    surroundings: Surroundings,
    owner: FieldOwner,
    start: Place,
    outer: readonly string[] = [],
  ) {
    super(surroundings.version, owner);
    this.#writer = writer;
    this.#surroundings = surroundings;
    const numbers = new Map(outer.map((name) => [name, this.#names.declare(name)]));
    this.values = new ValueReader(writer, surroundings, this.#names, start, { numbers });
  }

  /** The object with all fields. `all` has those of every version. */
  object(name: string, all: SequenceStep): string {
    const fields = fieldNames(propertiesOf(all));
    const keywordOnly = keywordOnlyFrom([...fields.keys()]);
    let isKeyword = false;
    const given: string[] = [];
    for (const [part, field] of fields) {
      isKeyword ||= part === keywordOnly;
      const local = this.#locals.get(part.name ?? "");
      if (local === undefined && hasDefault(part)) isKeyword = true;
      else given.push(`${isKeyword ? `${field}=` : ""}${local ?? "None"}`);
    }
    return `${this.#surroundings.file.type(name)}(${given.join(", ")})`;
  }

  // ---------------------------------------------------------------- many at once

  /** Emits one call that reads the numbers from a part on, as far as they are known to be there. */
  protected override ahead(parts: readonly Part[], index: number): void {
    if (this.#raws.has(parts[index] as Part)) return;
    const { file } = this.#surroundings;
    let room = this.values.checked;
    let codes = "";
    let order: "big" | "little" | undefined;
    const found: { readonly part: Part; readonly name: string }[] = [];
    for (let next = index; next < parts.length; next++) {
      const part = parts[next] as Part;
      const ahead = aheadOf(part, this.#surroundings);
      if (ahead === undefined || ahead.size > room || isTag(part)) break;
      if (ahead.order !== undefined && order !== undefined && ahead.order !== order) break;
      order ??= ahead.order;
      codes += ahead.code;
      room -= ahead.size;
      const { name } = fieldValue(part, this.owner);
      found.push({ part, name: ahead.isPlain ? name : `${name}${ahead.suffix}` });
      if (!ahead.isWhole || part.role?.kind === "length") break;
    }
    if (found.length < 2) return;
    for (const { part, name } of found) this.#raws.set(part, this.#names.declare(name));
    const locals = found.map(({ part }) => this.#raws.get(part)).join(", ");
    const struct = file.struct(codes, order ?? "big");
    this.#writer.line(`${locals} = ${struct}.unpack_from(data, ${placeText(this.values.place)})`);
  }

  // ----------------------------------------------------------------------- parts

  protected part(part: Part, value: WireValue, base: Step, behind: readonly Stretch[]): void {
    const { role, step } = part;
    const at = this.values.place;
    const raw = this.#raws.get(part);
    if (step.kind === "optional") {
      this.#locals.set(value.name, this.values.optional(value, step.by, raw));
      return;
    }
    if (role?.kind === "constant" && base.kind === "bytes" && base.form === "bytes" && base.extent.kind === "fixed") {
      this.#constantBytes(value, bytesOf(role.value), raw);
      return;
    }
    const ahead = aheadOf(part, this.#surroundings);
    const local = this.values.value(value, behind, {
      ...(ahead?.isPlain && raw !== undefined ? { local: raw } : {}),
      raw,
    });
    if (isProperty(part) || isTag(part)) this.#locals.set(value.name, local);
    if (role !== undefined) this.#role(role, value, local, at);
  }

  protected begin(name: string): void {
    this.starts.set(name, placeText(this.values.place));
  }

  protected refuseShort({ path }: WireValue, first: number, end: number): void {
    const { values } = this;
    const at = placeText(after(values.place, first));
    this.#writer.raiseIf(
      `${distanceText(values.end, values.place)} < ${end}`,
      `wire.truncated_value(${path}, ${at}, ${values.end}, ${end - first})`,
    );
  }

  protected refuseTrailing(path: string, end: string): void {
    this.#writer.raiseIf(`${end} != end`, `wire.trailing_bytes(${path}, ${end}, end)`);
  }

  protected within(body: WireValue, extent: Extent, emit: () => void): void {
    this.values.within(body, extent, emit);
  }

  protected quoted(text: string): string {
    return quoted(text);
  }

  #constantBytes(value: WireValue, constant: Uint8Array, raw: string | undefined): void {
    this.values.require([{ value, size: constant.length }]);
    const at = placeText(this.values.place);
    const found = raw ?? `data[${at} : ${placeText(after(this.values.place, constant.length))}]`;
    const expected = bytesLiteral(constant);
    this.#writer.raiseIf(`${found} != ${expected}`, `wire.wrong_bytes(${value.path}, ${at}, ${found}, ${expected})`);
    this.values.skip(constant.length);
  }

  #role(role: Role, value: WireValue, local: string, place: Place): void {
    const at = placeText(place);
    const { version, file } = this.#surroundings;
    if (role.kind === "constant") this.#constant(value, role, local, at);
    if (role.kind === "length") {
      const base = baseOf(value.step, version);
      this.hasLength = true;
      this.values.bound(value, at, local, role.scale, base.kind === "number" && base.isSigned);
    }
    if (role.kind === "check") {
      const start = placeText(this.values.place);
      const verify = (first: string, end: string) =>
        this.#writer.line(
          `wire.check_sum(${local}, ${file.checksum(role.function)}, data[${sliceText(first, end)}], ${value.path}, ${at})`,
        );
      if (role.from === undefined) this.atEnd.push(() => verify(start, placeText(this.values.place)));
      else verify(this.starts.get(role.from) ?? "0", at);
    }
  }

  #constant(value: WireValue, role: Extract<Role, { readonly kind: "constant" }>, local: string, at: string): void {
    const { version } = this.#surroundings;
    const base = baseOf(value.step, version);
    const expected = quoted(literalOf(role.value, value.step, version));
    const constant =
      base.kind === "number" ? constantNumber(role, value.step, this.#surroundings) : quoted(String(role.value));
    this.#writer.raiseIf(`${local} != ${constant}`, `wire.invalid_value(${value.path}, ${at}, ${local}, ${expected})`);
  }

  protected group({ members, size, order, rest }: BitGroup): void {
    const { values } = this;
    const start = values.place;
    const firstName = members[0]?.part.name ?? "first";
    const isAlone = members.length === 1;
    const read =
      size === 1
        ? `data[${placeText(start)}]`
        : `int.from_bytes(data[${placeText(start)} : ${placeText(after(start, size))}], "${order}")`;
    const all = isAlone ? read : this.#names.declare(`${firstName}Bits`);
    if (!isAlone) this.#writer.line(`${all} = ${read}`);
    for (const member of members) {
      const { part, step, offset } = member;
      if (isTag(part) && part.role !== undefined) continue;
      const value = fieldValue(part, this.owner);
      const at = placeText(after(start, Math.floor(offset / 8)));
      this.starts.set(value.name, at);
      const shift = shiftOf(member, { members, size, order, rest });
      const shifted = shift === 0 ? all : `${all} >> ${shift}`;
      const mask = 2n ** BigInt(step.bits) - 1n;
      const unsigned = `${shifted} & ${mask}`;
      const local = this.#names.declare(value.name);
      values.number(value, step, step.isSigned ? `wire.signed(${unsigned}, ${step.bits})` : unsigned, local, at);
      values.numbers.set(value.name, local);
      if (isProperty(part) || isTag(part)) this.#locals.set(value.name, local);
      if (part.role?.kind === "constant") this.#constant(value, part.role, local, at);
    }
    values.skip(rest === 0 ? size : size - 1);
    this.usedBits = rest;
  }

  protected packed(parts: readonly Part[]): void {
    const { file, family, version } = this.#surroundings;
    const writer = this.#writer;
    writer.line("# From here on flags are single bits, and what follows them is not moved up to the next byte.");
    writer.line(`bits = wire.BitReader(data, ${placeText(this.values.place)}, ${this.values.end})`);
    for (const part of parts) {
      const value = fieldValue(part, this.owner);
      const local = this.#names.declare(value.name);
      this.#locals.set(value.name, local);
      if (part.step.kind === "optional") {
        writer.line(`${local}: ${file.annotation(part.step, family)} = None`);
        writer.block(`if bits.flag(${value.path})`, () => this.#packedValue(value, local));
      } else this.#packedValue(value, local);
    }
    if (version.trailing === "refuse") writer.line(`bits.finish(${quoted(this.owner.pathPrefix)})`);
  }

  #packedValue(value: WireValue, local: string): void {
    const writer = this.#writer;
    const { file, version } = this.#surroundings;
    const base = baseOf(value.step, version);
    if (base.kind === "number" && base.value === "boolean") {
      writer.line(`${local} = bits.flag(${value.path})`);
      return;
    }
    const at = this.#names.declare(`${value.name}At`);
    writer.line(`${at} = bits.at`);
    const raw = this.#names.declare(`${value.name}Data`);
    const size = scalarSize(base, version);
    if (size !== undefined) {
      writer.line(`${raw} = bits.take(${size}, ${value.path}, ${at})`);
      if (base.kind === "number") this.values.number(value, base, packedNumber(base, raw), local, at);
      else if (base.kind === "float")
        this.values.content(
          value,
          base,
          `${file.struct(structCode(base) ?? "", base.order)}.unpack(${raw})[0]`,
          local,
          at,
        );
      else this.values.content(value, base, raw, local, at);
      return;
    }
    if (base.kind !== "bytes" || base.extent.kind !== "prefix") throw new Error(`${value.name} cannot follow a flag`);
    const { number } = base.extent;
    const length = this.#names.declare(`${value.name}Length`);
    writer.line(`${length} = ${packedNumber(number, `bits.take(${number.bits / 8}, ${value.path}, ${at})`)}`);
    if (number.isSigned)
      writer.raiseIf(`${length} < 0`, `wire.bad_length(${value.path}, ${at}, ${length}, "the smallest is 0")`);
    writer.line(`${raw} = bits.take(${length}, ${value.path}, ${at})`);
    emitContent(writer, local, value, { form: base.form === "utf8" ? "utf8" : "bytes" }, raw, at);
    emitChecks(file, writer, "read", checksOf(value.step, version), {
      ...{ value: local, size: length, path: value.path, at },
      named: namedIn(this.#surroundings, value.step),
    });
  }
}

/** The expression for a number that fills all of some bytes. */
function packedNumber({ order, isSigned }: NumberStep, data: string): string {
  return `int.from_bytes(${data}, "${order}"${isSigned ? ", signed=True" : ""})`;
}

/** What stands at the beginning of a part and can be read with the parts around it. */
interface Ahead {
  readonly code: string;
  readonly size: number;
  readonly order: "big" | "little" | undefined;
  /** Nothing else belongs to the part. */
  readonly isWhole: boolean;
  /** The number on the wire is the value. */
  readonly isPlain: boolean;
  readonly suffix: string;
}

function aheadOf(part: Part, { version }: Surroundings): Ahead | undefined {
  const base = baseOf(part.step, version);
  const aheadOfNumber = (step: NumberStep, suffix: string): Ahead | undefined => {
    const code = structCode(step);
    const order = step.bits === 8 ? undefined : step.order;
    return code === undefined
      ? undefined
      : { code, size: step.bits / 8, order, isWhole: false, isPlain: false, suffix };
  };
  if (base.kind === "optional") return base.by.kind === "prefix" ? aheadOfNumber(base.by.number, "Flag") : undefined;
  if ((base.kind === "bytes" || base.kind === "scope") && base.extent.kind === "prefix")
    return aheadOfNumber(base.extent.number, "Length");
  const code = structCode(base);
  const size = scalarSize(base, version);
  if (code === undefined || size === undefined) return undefined;
  if (base.kind === "number") {
    const isPlain = enumNameOf(part.step, version) === undefined && base.value !== "boolean" && base.null === undefined;
    return { ...(aheadOfNumber(base, "Number") as Ahead), isWhole: true, isPlain };
  }
  const order = base.kind === "float" ? base.order : undefined;
  const isPlain = base.kind === "float" || (base.kind === "bytes" && base.form === "bytes" && base.fill === undefined);
  return { code, size, order, isWhole: true, isPlain, suffix: "Data" };
}

/** A constant as code compares it. */
export function constantNumber(
  { value }: Extract<Role, { readonly kind: "constant" }>,
  step: Step,
  { version }: Surroundings,
): string {
  if (typeof value === "boolean") return value ? "1" : "0";
  return String(numberOf(value, step, version));
}
