import { type BitPlace, bitFormOf, orderAt, placeAfter, wholeByte } from "../model/bit-layout.ts";
import { bodyOf } from "../model/frame.ts";
import { baseOf, fieldsOf, fixedBits, isProperty } from "../model/measure.ts";
import type { NumberStep, Part, Step } from "../model/model.ts";
import { type BitGroup, bitGroupAt, sharesByte, shiftOf } from "./bit-groups.ts";
import { bytesOf } from "./constants.ts";
import type { Field, ValuePlanner } from "./decode-values.ts";
import {
  type Condition,
  compare,
  distance,
  type Expression,
  type FixedField,
  flattened,
  type Local,
  literal,
  type Offset,
  offsetOf,
  plus,
} from "./decoder-operations.ts";
import { isInVersion, isSized, propertyStep, scalarSize } from "./fields.ts";
import type { UnusedField } from "./unused-fields.ts";

/** Plans the fields of a header, message, struct or case. */
export class FieldPlanner {
  readonly values: Map<string, Local> = new Map();
  /** The offset at which each field starts, for checksums. */
  readonly starts: Map<string, Offset> = new Map();
  /** Callbacks that plan the checksums which cover everything after them, innermost first. */
  readonly checksums: ((to: Offset) => void)[] = [];
  /** The position within the next byte. */
  place: BitPlace = wholeByte;
  /** Whether the planned function itself can start inside a byte. All its positions then count bits. */
  readonly #isAmongBits: boolean;
  readonly #body: ValuePlanner;
  readonly #owner: string;
  readonly #functionName: string;
  /** The length and flag fields that a frame may leave unused. `#paths` has their paths once they are read. */
  #unused: readonly UnusedField[] = [];
  readonly #paths = new Map<string, string>();

  /** `owner` is the prefix of the fields' paths. */
  constructor(body: ValuePlanner, owner: string, functionName: string) {
    this.#body = body;
    this.#isAmongBits = body.run !== undefined;
    this.#owner = owner;
    this.#functionName = functionName;
  }

  /** Starts to track the fields that a frame may leave unused. `header` names those that were read before the tag. */
  watch(unused: readonly UnusedField[], header: ReadonlySet<string> = new Set()): void {
    this.#unused = unused;
    for (const field of unused) if (header.has(field.name)) this.#beginWatch(field, `frame.${field.name}`);
  }

  #beginWatch(field: UnusedField, path: string): void {
    const body = this.#body;
    this.#paths.set(field.name, path);
    if (field.lastUser === undefined) this.#requireUsed(field);
    else {
      const isUsed = body.local(`${field.name}IsUsed`, { ...unsigned(8), value: "boolean" });
      body.add({ op: "declare", into: isUsed, value: literal(false) });
      body.watched.set(field.name, { isUsed, unused: field.unused });
    }
  }

  #requireUsed({ name, isFlag, unused, empty }: UnusedField): void {
    const body = this.#body;
    const [local, isUsed] = [body.earlierField(name), body.watched.get(name)?.isUsed];
    const accepted = empty === undefined ? [unused] : [unused, empty];
    const isUnexpected = isFlag ? [flag(local, true)] : accepted.map((number) => compare(local, "!=", literal(number)));
    // If no operation sets `isUsed`, the condition leaves that flag out, so that pruning removes its declaration.
    const isSet = flattened(body.operations).some((one) => one.op === "set" && one.into === isUsed);
    const condition = {
      kind: "all",
      of: isUsed && isSet ? [flag(isUsed, false), ...isUnexpected] : isUnexpected,
    } as const;
    const expected = isFlag ? "false, because it announces nothing" : `${unused}, because it counts nothing`;
    const [path = "", at = body.at] = [this.#paths.get(name), this.starts.get(name)];
    body.fail(condition, "invalidValue", path, at, local, literal(expected));
  }

  /** Plans the parts in order. `tag` does not share a bounds check with the fields before it. */
  plan(parts: readonly Part[], tag?: Part): void {
    const body = this.#body;
    const { version } = body;
    const present = parts.filter(isInVersion);
    const firstShared = present.findIndex((part) => part === tag || sharesByte(part, version));
    const merged = firstShared === -1 ? present : present.slice(0, firstShared);
    for (let index = 0; index < present.length; index++) {
      const part = present[index] as Part;
      const form = bitFormOf(part.step, this.place, version);
      if (part.name === undefined) this.#inline(part);
      else if (body.run !== undefined || form === "bitwise") this.#amongBits(part);
      else if (form === "number") {
        const group = bitGroupAt(present, index, this.place, version);
        this.#bitFields(group);
        index += group.members.length - 1;
      } else if (form === "shifted") {
        const { at } = body;
        this.starts.set(part.name, at);
        this.#role(part, this.#shifted(this.#field(part), this.place.bit ?? 0), at);
        this.place = placeAfter(part.step, this.place, version);
      } else {
        const isChecked = (scalarSize(part.step, version) ?? Number.POSITIVE_INFINITY) <= body.checked;
        this.#part(part, isChecked || part.role?.kind === "length" ? [] : this.#fixedFields(merged, index + 1));
      }
    }
  }

  /** Skips the zero bits that fill the last byte of a message in a bit-packed version. */
  fillByte(): void {
    const body = this.#body;
    const { bit = 0, order } = this.place;
    if (bit === 0) return;
    const rest = this.#bitsOfByte("rest", unsigned(8 - bit), order === "big" ? 0 : bit);
    if (body.version.trailing === "refuse")
      body.fail(compare(rest, "!=", literal(0)), "trailingBytes", this.#owner, body.at, body.end);
    body.moveTo(plus(body.at, 1));
    this.place = wholeByte;
  }

  /** Plans reading some bits of the next byte. An earlier bounds check must cover that byte. */
  #bitsOfByte(name: string, step: NumberStep, shift: number): Local {
    const body = this.#body;
    const word = body.let(`${name}Bits`, unsigned(8), { kind: "byte", at: body.at });
    return body.let(name, step, { kind: "bitField", step, word, wordBits: 8, shift });
  }

  /**
   * Plans a value with positions that count bits. Positions count bytes again as soon as the bit offset is the same in
   * all frames.
   */
  #amongBits(part: Part): void {
    const body = this.#body;
    if (body.run === undefined) body.beginBits(this.place.bit ?? 0, orderAt(part.step, this.place, body.version));
    const [field, at] = [this.#field(part), body.byte()];
    this.starts.set(field.name, at);
    if (baseOf(part.step, body.version).kind !== "padding") this.#role(part, body.value(field), at);
    else body.moveTo(offsetOf(body.let(`${field.name}End`, "offset", { kind: "aligned", at: body.at, to: 8 })));
    if (this.#isAmongBits) return;
    this.place = placeAfter(part.step, this.place, body.version);
    if (this.place.bit !== undefined) body.endBits();
  }

  /** The decoded record with all its properties. A field that this version lacks gets its default. */
  record(step: Step, parts: readonly Part[]): Expression {
    const properties = fieldsOf({ kind: "sequence", parts }).filter(isProperty);
    const fields = properties.map((part) => {
      const value = this.values.get(part.name ?? "");
      if (value !== undefined) return { part, value: part.isOptionalLater ? this.#present(part, value) : value };
      if (part.default === undefined) return { part };
      return { part, value: { kind: "constant", value: part.default, step: part.step } as const };
    });
    return { kind: "record", step, fields };
  }

  /** Wraps a field that is required in this version in the optional type that later versions give it. */
  #present(part: Part, value: Local): Local {
    const into = this.#body.local(`${part.name}Given`, propertyStep(part));
    this.#body.add({ op: "declare", into, isSetAtOnce: true });
    this.#body.add({ op: "set", into, value, isOptional: true });
    return into;
  }

  #field({ name = "", step }: Part): Field & { readonly path: string } {
    const functionName = this.#functionName + name.charAt(0).toUpperCase() + name.slice(1);
    return { name, path: `${this.#owner}.${name}`, step, functionName };
  }

  /**
   * The fixed-size fields from index `from` on, and the length prefix or presence flag after them. They can share one
   * bounds check.
   */
  #fixedFields(parts: readonly Part[], from: number): readonly FixedField[] {
    const { version } = this.#body;
    const fields: FixedField[] = [];
    for (let part = parts[from]; part?.name !== undefined; part = parts[from + fields.length]) {
      const base = baseOf(part.step, version);
      const size = scalarSize(base, version);
      const hasFlag = base.kind === "optional" && base.by.kind === "prefix";
      const prefixBits = isSized(base) ? fixedBits(base.extent.number) : hasFlag ? 8 : undefined;
      const first = size ?? (prefixBits === undefined ? undefined : prefixBits / 8);
      if (first !== undefined) fields.push({ path: this.#field(part).path, size: first });
      // The fields after a `length<L>` are checked against that length, so they cannot share this bounds check.
      if (size === undefined || part.role?.kind === "length") break;
    }
    return fields;
  }

  /** Plans a part without a name: the message body before a trailer, or an inlined struct with a length. */
  #inline(part: Part): void {
    const body = this.#body;
    const { step } = part;
    if (step.kind !== "scope" || step.step.kind !== "sequence")
      throw new Error(`a part without a name is a ${step.kind}`);
    const { parts } = step.step;
    const fields = () => {
      this.plan(parts);
      this.fillByte();
      if (bodyOf(part) !== undefined && body.version.trailing === "skip") body.moveTo(body.end);
    };
    body.region({ name: "body", path: this.#owner }, step.extent, [], (to) =>
      body.fill(this.#owner, to, fields, step.trimmed),
    );
  }

  #part(part: Part, following: readonly FixedField[]): void {
    const body = this.#body;
    const field = this.#field(part);
    const { name, path } = field;
    const { at, end } = body;
    const base = baseOf(part.step, body.version);
    this.starts.set(name, at);
    if (base.kind === "padding") {
      const to = offsetOf(body.let(`${name}End`, "offset", { kind: "aligned", at, to: base.to }));
      body.fail(compare(to, ">", end), "truncatedValue", path, at, end, distance(at, to));
      if (base.isKept) {
        const last = offsetOf(body.let(`${name}Last`, "offset", { kind: "trim", from: at, to, byte: 0 }));
        this.values.set(name, body.let(name, part.step, { kind: "slice", from: at, to: last }));
      }
      body.moveTo(to);
    } else if (
      part.role?.kind === "constant" &&
      base.kind === "bytes" &&
      base.form === "bytes" &&
      base.extent.kind === "fixed"
    ) {
      const { value } = part.role;
      body.need({ path, size: base.extent.count }, following);
      body.skip(base.extent.count);
      const [found, expected] = [
        { kind: "slice", from: at, to: body.at },
        { kind: "constant", value, step: base },
      ] as const;
      body.fail({ kind: "bytesDiffer", at, bytes: [...bytesOf(value)] }, "wrongBytes", path, at, found, expected);
    } else this.#role(part, body.value(field, following), at);
  }

  #role(part: Part, local: Local, at: Offset): void {
    const body = this.#body;
    const { name, path, step } = this.#field(part);
    const { role } = part;
    this.values.set(name, local);
    if (baseOf(step, body.version).kind !== "number") body.earlier.set(name, local);
    for (const field of this.#unused) {
      if (field.name === name) this.#beginWatch(field, path);
      if (field.lastUser === part) this.#requireUsed(field);
    }
    if (role?.kind === "constant") {
      const { value } = role;
      const expected = literal(typeof value === "string" ? JSON.stringify(value) : String(value));
      body.fail({ kind: "differs", local, value, step }, "invalidValue", path, at, local, expected);
    } else if (role?.kind === "length") {
      const extent = { kind: "part", part: name, scale: role.scale } as const;
      body.end = body.span({ name: "body", path }, at, body.length("bodyLength", path, extent), extent);
      body.checked = 0;
    } else if (role?.kind === "check") {
      const ownSize = role.isAround ? scalarSize(step, body.version) : undefined;
      const verify = (from: Offset, to: Offset) =>
        body.add({ op: "checksum", name: role.function, found: local, from, to, ownSize, path, at });
      const [from, after] = [this.starts.get(role.from ?? ""), body.at];
      if (from === undefined || role.isAround) this.checksums.unshift((to) => verify(from ?? after, to));
      else verify(from, at);
    }
  }

  /** Plans numbers that share bytes. */
  #bitFields(group: BitGroup): void {
    const body = this.#body;
    const { members, size, order } = group;
    const { at, end } = body;
    const isShort = (bytes: number) => compare(distance(at, end), "<", literal(bytes));
    const refusals = body.branch(() => {
      let checked = 0;
      for (const { part, offset, step } of members) {
        const [first, needed] = [Math.floor(offset / 8), Math.ceil((offset + step.bits) / 8)];
        const { path } = this.#field(part);
        if (needed > checked)
          body.fail(isShort(needed), "truncatedValue", path, plus(at, first), end, literal(needed - first));
        checked = needed;
      }
    });
    if (size > body.checked) body.operations.push(...refusals);
    body.checked = Math.max(size, body.checked);
    const wordStep = unsigned(size * 8, order);
    const word = size > 4 ? undefined : body.local(`${members[0]?.part.name}Bits`, wordStep);
    if (word !== undefined) body.add({ op: "readNumber", into: word, step: wordStep, path: "", at });
    // Move on before planning the members: the last one can be a length, which counts the bytes after the group.
    body.skip(group.end.bit === 0 ? size : size - 1);
    this.place = group.end;
    for (const member of members) {
      const field = this.#field(member.part);
      const first = plus(at, Math.floor(member.offset / 8));
      this.starts.set(field.name, first);
      const local = body.interpret(field, first, (step, into) => {
        const value: Expression =
          word === undefined
            ? { kind: "longBitField", step, at, bit: literal(member.offset), order }
            : { kind: "bitField", step, word, wordBits: size * 8, shift: shiftOf(member, group) };
        body.add({ op: "let", into, value });
        body.requireSafe(into, step, field.path, first);
      });
      this.#role(member.part, local, first);
    }
  }

  /** Plans a value of whole bytes that starts `bit` bits into the next byte, or whose presence bit is there. */
  #shifted(field: Field, bit: number): Local {
    const body = this.#body;
    const { name, path, step } = field;
    const base = baseOf(step, body.version);
    if (base.kind === "optional") {
      const inner = { ...field, name: `${name}Value`, step: base.step };
      if (base.by.kind !== "prefix")
        return body.optional(field, body.presence(field, base.by), () => this.#shifted(inner, bit));
      body.need({ path, size: 1 });
      const isPresent = flag(this.#bitsOfByte(`${name}Flag`, base.by.number, 7 - bit), true);
      if (bit === 7) body.skip(1);
      return body.optional(field, isPresent, () => this.#shifted(inner, (bit + 1) % 8));
    }
    return body.shifted(field, literal(bit));
  }
}

export function unsigned(bits: number, order: "big" | "little" = "big"): NumberStep {
  return { kind: "number", bits, coding: "fixed", isSigned: false, order, value: "number" };
}

function flag(local: Local, is: boolean): Condition {
  return { kind: "flag", local, is };
}
