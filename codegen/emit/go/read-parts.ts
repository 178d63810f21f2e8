import { baseOf, isProperty } from "../../model/measure.ts";
import type { Extent, Part, Role, Step } from "../../model/model.ts";
import { AnyPartsReader } from "../packages/any-parts-reader.ts";
import { type BitGroup, shiftOf } from "../typescript/bit-groups.ts";
import { isTag } from "../typescript/framed-messages.ts";
import { checksumStarts } from "../typescript/references.ts";
import { bytesOf, numberOf } from "../typescript/schema-literals.ts";
import {
  type FieldOwner,
  fieldValue,
  isThere,
  type Stretch,
  scalarSize,
  type WireValue,
} from "../typescript/wire-value.ts";
import type { Surroundings } from "./codec-file.ts";
import { bytesText, type GoWriter, quoted } from "./go-text.ts";
import { fieldNames, goName, LocalNames } from "./names.ts";
import { lengthText, readText } from "./numbers.ts";
import type { Earlier, Returned } from "./size-reader.ts";
import { ValueReader } from "./value-reader.ts";
import { literalOf, needsPointer, numberType } from "./value-types.ts";

/** Emits code that reads the parts of a message, struct or case, one after the other, into the fields of `target`. */
export class PartsReader extends AnyPartsReader {
  readonly values: ValueReader;
  readonly #writer: GoWriter;
  readonly #surroundings: Surroundings;
  readonly #target: string;
  readonly #returned: Returned;
  readonly #fields: ReadonlyMap<string, string>;
  readonly #checksumStarts = checksumStarts(this.owner.parts);

  /** `target` is empty if the values are only read to find the tag. */
  constructor(writer: GoWriter, surroundings: Surroundings, owner: FieldOwner, target: string, returned: Returned) {
    super(surroundings.version, owner);
    this.#writer = writer;
    this.#surroundings = surroundings;
    this.#target = target;
    this.#returned = returned;
    this.#fields = new Map(
      [...fieldNames({ kind: "sequence", parts: owner.parts })].map(([part, field]) => [part.name ?? "", field]),
    );
    this.values = new ValueReader(writer, surroundings, new LocalNames(), returned);
  }

  /** Emits the message. Small optional values have their place beside it, so that one allocation is enough for all. */
  allocate(type: string): void {
    const { file, family, version } = this.#surroundings;
    const rooms = this.owner.parts.filter(isThere).flatMap((part) => {
      if (part.step.kind !== "optional") return [];
      const shape = file.shape(part.step.step, family);
      const isSmall = ["number", "float", "bytes"].includes(baseOf(part.step.step, version).kind);
      return isSmall && needsPointer(shape) ? [{ part, type: shape.text }] : [];
    });
    const writer = this.#writer;
    if (rooms.length === 0) {
      writer.line(`${this.#target} := &${type}{}`);
      return;
    }
    const fields: (readonly [name: string, type: string])[] = [["message", type]];
    for (const { part, type: text } of rooms) {
      const name = this.values.names.declare(part.name ?? "", "Room");
      fields.push([name, text]);
      this.values.rooms.set(this.#fieldOf(part), `memory.${name}`);
    }
    const width = Math.max(...fields.map(([name]) => name.length));
    writer.line("memory := new(struct {");
    writer.indented(() => {
      for (const [name, text] of fields) writer.line(`${name.padEnd(width)} ${text}`);
    });
    writer.line("})");
    writer.line(`${this.#target} := &memory.message`);
  }

  override parts(parts: readonly Part[]): void {
    for (const part of parts) if (!isThere(part)) this.#default(part);
    super.parts(parts);
  }

  /** A field that the version lacks has its default. */
  #default(part: Part): void {
    if (part.default === undefined || part.default === null || !isProperty(part) || this.#target === "") return;
    const { file, family } = this.#surroundings;
    const { all } = file.model;
    const text = literalOf(part.default, part.step, { all, names: file.names, family });
    if (!/^(?:0|false|"")$/.test(text)) this.#writer.line(`${this.#fieldOf(part)} = ${text}`);
  }

  #fieldOf({ name = "" }: Part): string {
    return `${this.#target}.${this.#fields.get(name) ?? goName(name)}`;
  }

  protected refuseShort({ path }: WireValue, first: number, end: number): void {
    const at = first === 0 ? "at" : `at+${first}`;
    this.values.refuse(
      `${this.values.end}-at < ${end}`,
      `truncated(${at}, ${this.values.end}, part{${path}, ${end - first}})`,
    );
  }

  protected refuseTrailing(path: string, end: string): void {
    this.values.refuse(`${end} != end`, `trailingBytes(${path}, ${end}, end)`);
  }

  protected within(body: WireValue, extent: Extent, emit: () => void): void {
    this.values.within(body, extent, [], emit);
  }

  protected quoted(text: string): string {
    return quoted(text);
  }

  /** Remembers where a part begins if a checksum covers the bytes from there on. */
  protected begin(name: string, at: string = "at"): void {
    const isNeeded = this.#checksumStarts.has(name) || this.owner.tag?.name === name;
    if (!isNeeded || this.starts.has(name)) return;
    const start = this.values.names.declare(name, "From");
    this.#writer.line(`${start} := ${at.replace("+", " + ")}`);
    this.starts.set(name, start);
  }

  // ----------------------------------------------------------------------- parts

  protected part(part: Part, value: WireValue, _base: Step, behind: readonly Stretch[]): void {
    const { role, step } = part;
    const target = this.#declare(part);
    if (step.kind === "optional") {
      this.values.earlier.set(value.name, this.#optionalText(target, step.step));
      this.values.optional(value, step.by, target);
      return;
    }
    const needsStart = role !== undefined && role.kind !== "used";
    const start = needsStart ? this.values.start(value) : "at";
    this.values.read(value, target, behind);
    if (role !== undefined) this.#role(role, value, target, start);
  }

  /** The place for a value: a field, or a variable for what is no property. */
  #declare(part: Part): string {
    if (this.#target !== "" && isProperty(part)) return this.#fieldOf(part);
    const { file, family, version } = this.#surroundings;
    const local = this.values.names.declare(part.name ?? "", "Value");
    const base = baseOf(part.step, version);
    const type =
      base.kind === "number" && base.value !== "name" && base.null === undefined
        ? numberType(base)
        : file.shape(part.step, family).text;
    this.#writer.line(`var ${local} ${type}`);
    return local;
  }

  #optionalText(target: string, step: Step): Earlier {
    const { version } = this.#surroundings;
    return { text: target, type: "", step: baseOf(step, version) };
  }

  #role(role: Role, value: WireValue, local: string, start: string): void {
    const { version } = this.#surroundings;
    const base = baseOf(value.step, version);
    if (role.kind === "constant") this.#constant(value, role, local, start);
    if (role.kind === "length") {
      this.hasLength = true;
      const number = this.values.earlierPart(value.name);
      this.values.bound(value, start, number, role.scale, base.kind === "number" && base.isSigned);
    }
    if (role.kind === "check") {
      const verify = (first: string, end: string) => {
        const sum = this.values.names.declare(value.name, "Sum");
        const compute = role.function === "crc32" ? "crc32.ChecksumIEEE" : role.function;
        this.#writer.line(`${sum} := ${compute}(data[${first}:${end}])`);
        if (base.kind === "bytes")
          this.values.refuse(
            `!bytes.Equal(${local}, ${sum})`,
            `wrongBytes(${value.path}, ${start}, string(${local}), string(${sum}))`,
          );
        else
          this.values.refuse(
            `uint64(${local}) != uint64(${sum})`,
            `invalidValue(${value.path}, ${start}, shown(${local}), shown(${sum}))`,
          );
      };
      if (role.from !== undefined) verify(this.startOf(role.from), start);
      else {
        const first = this.values.names.declare(value.name, "Covers");
        this.#writer.line(`${first} := at`);
        this.atEnd.push(() => verify(first, "at"));
      }
    }
  }

  #constant(value: WireValue, role: Extract<Role, { readonly kind: "constant" }>, local: string, at: string): void {
    const { version } = this.#surroundings;
    const base = baseOf(value.step, version);
    if (base.kind === "bytes") {
      const expected = bytesText(bytesOf(role.value));
      const found = base.form === "bytes" ? `string(${local})` : local;
      if (base.form === "bytes" || base.form === "utf8")
        this.values.refuse(
          `${found} != ${expected}`,
          base.form === "bytes"
            ? `wrongBytes(${value.path}, ${at}, ${found}, ${expected})`
            : `invalidValue(${value.path}, ${at}, shownText(${local}), ${expected})`,
        );
      else {
        const { file, family } = this.#surroundings;
        const literal = literalOf(role.value, value.step, { all: file.model.all, names: file.names, family });
        this.values.refuse(
          `${local} != ${literal}`,
          `invalidValue(${value.path}, ${at}, "another value", ${quoted(String(role.value))})`,
        );
      }
      return;
    }
    const number = constantText(role, value.step, this.#surroundings);
    const expected = quoted(String(role.value));
    const shown =
      base.kind === "number" && base.value === "boolean" ? `strconv.FormatBool(${local})` : `shown(${local})`;
    this.values.refuse(`${local} != ${number}`, `invalidValue(${value.path}, ${at}, ${shown}, ${expected})`);
  }

  protected group(group: BitGroup): void {
    const { members, size, order, rest } = group;
    const { values } = this;
    for (const member of members) {
      const { part, step, offset } = member;
      if (isTag(part) && part.role !== undefined) continue;
      const value = fieldValue(part, this.owner);
      const at = offset < 8 ? "at" : `at+${Math.floor(offset / 8)}`;
      this.begin(value.name, at);
      const target = this.#declare(part);
      const shift = shiftOf(member, group);
      const [text, type] =
        size === 1
          ? [`bitsIn(data[at], ${shift}, ${step.bits})`, "uint8"]
          : size > 8
            ? [`${order}BitsAt(data[at:], ${offset}, ${step.bits})`, "uint64"]
            : [`${order}Bits(data[at:], ${size}, ${shift}, ${step.bits})`, "uint64"];
      const signed = step.isSigned ? [`signed(uint64(${text}), ${step.bits})`, "int64"] : [text, type];
      const { file, family, version } = this.#surroundings;
      const base = baseOf(value.step, version);
      const goType =
        base.kind === "number" && base.value !== "name" ? numberType(base) : file.shape(value.step, family).text;
      values.earlier.set(value.name, { text: target, type: goType, step: base });
      values.meaning(value, step, signed[0] ?? text, signed[1] ?? type, target, at);
      if (part.role?.kind === "constant") this.#constant(value, part.role, target, at);
    }
    values.skip(rest === 0 ? size : size - 1);
    this.usedBits = rest;
  }

  protected packed(parts: readonly Part[]): void {
    const { version } = this.#surroundings;
    const writer = this.#writer;
    writer.line("// From here on flags are single bits, and what follows them is not moved up to the next byte.");
    writer.line(`bits := bitReader{data: data, at: at, end: ${this.values.end}}`);
    for (const part of parts) {
      const value = fieldValue(part, this.owner);
      const target = this.#declare(part);
      if (part.step.kind === "optional") {
        const { step } = part.step;
        const flag = this.values.names.declare(value.name, "Flag");
        writer.line(`var ${flag} bool`);
        this.values.refuse(`${flag}, err = bits.flag(${value.path}); err != nil`, "err");
        writer.block(`if ${flag}`, () =>
          this.values.present(value, step, target, (inner) => this.#packedValue(value, inner)),
        );
      } else this.#packedValue(value, target);
    }
    if (version.trailing === "refuse")
      this.values.refuse(`err = bits.finish(${quoted(this.owner.pathPrefix)}); err != nil`, "err");
    if (this.#returned === "at, ") writer.line("at = bits.next()");
  }

  #packedValue(value: WireValue, target: string): void {
    const writer = this.#writer;
    const { version } = this.#surroundings;
    const { values } = this;
    const base = baseOf(value.step, version);
    if (base.kind === "number" && base.value === "boolean") {
      values.refuse(`${target}, err = bits.flag(${value.path}); err != nil`, "err");
      return;
    }
    const start = values.names.declare(value.name, "Start");
    const data = values.names.declare(value.name, "Data");
    const source = { first: `${data}[0]`, rest: data };
    writer.line(`${start} := bits.at`);
    writer.line(`var ${data} []byte`);
    const take = (size: string) =>
      values.refuse(`${data}, err = bits.take(${size}, ${value.path}, ${start}); err != nil`, "err");
    const size = scalarSize(base, version);
    if (size !== undefined) {
      take(String(size));
      if (base.kind === "number") values.meaning(value, base, ...readText(base, source), target, start);
      else if (base.kind === "bytes") values.content(value, base, data, target, start);
      else if (base.kind === "float") {
        writer.line(`${target} = ${readText(base, source)[0]}`);
        values.checks(value, base, target, "0", start);
      }
      return;
    }
    if (base.kind !== "bytes" || base.extent.kind !== "prefix") throw new Error(`${value.name} cannot follow a flag`);
    const { number } = base.extent;
    take(String(number.bits / 8));
    const length = values.names.declare(value.name, "Length");
    const [text, type] = readText(number, source);
    writer.line(`${length} := ${lengthText(text, type)}`);
    if (number.isSigned)
      values.refuse(`${length} < 0`, `badLength(${value.path}, ${start}, ${length}, "the smallest is 0")`);
    take(length);
    values.content(value, base, data, target, start);
  }
}

/** A constant number as code compares and writes it. */
export function constantText(
  { value }: Extract<Role, { readonly kind: "constant" }>,
  step: Step,
  { version }: Surroundings,
): string {
  return typeof value === "boolean" ? String(value) : String(numberOf(value, step, version));
}
