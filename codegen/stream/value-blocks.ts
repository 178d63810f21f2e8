import type { Values } from "../model/conditions.ts";
import { isUtf16 } from "../model/encodings.ts";
import { bodyOf as fieldsBeforeTrailer } from "../model/frame.ts";
import { baseOf, fixedBits, leastEntryBits, trueNumber, typeNamed } from "../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  Extent,
  ListStep,
  NamedStep,
  NumberRange,
  NumberStep,
  OptionalStep,
  Part,
  Plain,
  ScopeStep,
  Step,
  VersionModel,
} from "../model/model.ts";
import { placementOf } from "../model/placement.ts";
import { type Block, merged, only, registersIn, type Statement, switchOn } from "./instructions.ts";
import { namesOf, type References, referenceOf } from "./references.ts";
import { fixedNumber, matchOf, refusal, ScalarBlocks, scaled } from "./scalar-blocks.ts";
import { matchUnits, untilZeroUnit } from "./utf16-blocks.ts";

/** Thrown if a frame's bytes do not show where it ends, so that only the transport can delimit it. */
export class NoEnd extends Error {}

/** A value that later parts use: its register, and the fields that lead to it from the current value. */
interface Want {
  readonly register: string;
  readonly fields: readonly string[];
}

/**
 * Makes the blocks that skip the values of one version. They read only constants and the fields that sizes depend on.
 */
export class ValueBlocks {
  readonly scalars: ScalarBlocks;
  readonly #version: VersionModel;
  readonly #references: References["texts"];
  readonly #toParts: References["toParts"];
  readonly #routines: Map<string, Block>;
  /** The latest part of each name. */
  readonly #steps = new Map<string, Step>();

  /** `routines` gets the blocks of named types. */
  constructor(version: VersionModel, { texts, toParts }: References, routines: Map<string, Block>) {
    this.scalars = new ScalarBlocks(version);
    this.#version = version;
    this.#references = texts;
    this.#toParts = toParts;
    this.#routines = routines;
  }

  /** `wants`: what is used after the end of the struct that has these parts. */
  parts(parts: readonly Part[], owner: string, wants: readonly Want[] = []): Block {
    const lengthAt = parts.findIndex(({ role, step }) => role?.kind === "length" && step.kind !== "lacking");
    const walked = lengthAt === -1 ? parts : parts.slice(0, lengthAt + 1);
    return merged([
      ...walked.flatMap((part) => this.part(part, owner, wants)),
      ...(lengthAt === -1 ? [] : this.#counted(parts.slice(lengthAt + 1), owner, wants)),
    ]);
  }

  /** Skips the parts after a length, which is the current number. A part is read only if a field after the struct uses it. */
  #counted(parts: readonly Part[], owner: string, wants: readonly Want[]): Block {
    const lastUsed = parts.findLastIndex((part) => leadingInto(part, wants).length > 0);
    if (lastUsed === -1) return [takeBytes];
    const bitsOf = (count: number) => fixedBits({ kind: "sequence", parts: parts.slice(0, count) }, this.#version);
    const last = parts.findIndex((_, index) => index >= lastUsed && (bitsOf(index + 1) ?? 1) % 8 === 0);
    if (last === -1) return this.parts(parts, owner, wants);
    // Store the length, because it gives the end even if the last field is a `rest`.
    const name = `length of ${owner}`;
    return [
      { op: "store", name },
      ...parts.slice(0, last + 1).flatMap((part) => this.part(part, owner, wants)),
      { op: "load", name },
      { op: "scale", times: 1, more: (bitsOf(last + 1) ?? 0) / 8, path: owner },
      takeBytes,
    ];
  }

  /** The block for one part. If the part is a length, the current number is then the number of bytes that follow. */
  part(part: Part, owner: string, wants: readonly Want[] = []): Block {
    const own = [...(this.#toParts.get(part) ?? [])]
      .filter((register) => this.#references.has(register))
      .map((register) => ({ register, fields: register.split(".") }));
    const all = [...own, ...leadingInto(part, wants)];
    const fields = fieldsBeforeTrailer(part);
    if (fields === undefined) return this.scalars.field(part.step, () => this.#part(part, owner, all));
    const block = this.parts(fields, owner, all);
    const rest = -(placementOf(part.step, this.#version).endBit ?? 0) & 7;
    return merged([...block, { op: "skip", bits: rest }]);
  }

  #part(part: Part, owner: string, all: readonly Want[]): Block {
    const { name, role, step, place } = part;
    if (name === undefined) return this.#value(step, owner, all);
    const path = `${place === "head" ? "frame" : owner}.${name}`;
    const base = baseOf(step, this.#version);
    if (role?.kind === "length" && base.kind === "number")
      return [
        ...this.scalars.read(base, path),
        ...this.scalars.inRange(step, path),
        ...scaled(role.scale, base.isSigned, path),
      ];
    this.#steps.set(name, step);
    const wants = all.map(({ register, fields }) => ({ register, fields: fields.slice(1) }));
    const isChecked = role?.kind === "constant" && wants.length === 0;
    return (
      (isChecked ? this.scalars.constant(step, role.value, path, "ERR_WIRE_INVALID_VALUE") : undefined) ??
      this.#value(step, path, wants)
    );
  }

  /** Reads the tag of a choice and goes to its case. `others` is for the tags that have no case. */
  tagged(
    { by, cases }: ChoiceStep,
    path: string,
    bodyOf: (step: Step) => Block,
    others: (shown: string) => Block,
  ): Block {
    if (by.kind !== "prefix") throw new Error("the choice has no tag of its own");
    const { tag, name = "" } = by;
    const values = cases.flatMap(({ is }) => is);
    this.#steps.set(name, tag);
    const { read, numbers } = this.scalars.field(tag, () => this.#tag(tag, values, path, name));
    const indexes = new Map(values.map((one, index) => [one, numbers[index]]));
    const other = cases.find(({ isOther }) => isOther);
    const otherwise = merged(
      other === undefined ? others(tag.kind === "number" ? "is {}, which is" : "is the tag of") : bodyOf(other.step),
    );
    const listed = cases
      .filter((one) => one !== other)
      .map(({ is, step }) => ({
        ranges: is.flatMap((one) => only(indexes.get(one) ?? 0)),
        body: merged(bodyOf(step)),
      }));
    return [...read, ...switchOn(listed, otherwise)];
  }

  /** Reads a tag. Returns the number that each of its values gives. */
  #tag(
    tag: NumberStep | BytesStep,
    values: readonly Plain[],
    path: string,
    name: string,
  ): { read: Block; numbers: readonly number[] } {
    if (tag.kind === "number")
      return { read: [...this.scalars.read(tag, path), ...this.#stores([name])], numbers: values.map(Number) };
    const match = matchOf(tag, values.map(String), true);
    const size = tag.extent.kind === "fixed" ? tag.extent.count : Number.POSITIVE_INFINITY;
    if (size > 4 || this.#references.has(name))
      return { read: [...this.#text(tag, path, [name]), match], numbers: [...values.keys()] };
    // A short text is found faster as a number.
    const numbers = match.texts.map((text) => text.reduce((number, byte) => number * 256 + byte, 0));
    return { read: [{ op: "read", bits: size * 8, isSigned: false, order: "big" }], numbers };
  }

  #value(step: Step, path: string, wants: readonly Want[]): Block {
    const base = baseOf(step, this.#version);
    const isScalar = base.kind === "number" || base.kind === "float" || base.kind === "bytes";
    if (step.kind === "named" && !isScalar) return this.#named(step, wants);
    switch (base.kind) {
      case "number": {
        const stores = this.#stores(registersOf(wants));
        return stores.length === 0 ? this.scalars.skip(base, path) : [...this.scalars.read(base, path), ...stores];
      }
      case "float":
        return [{ op: "skip", bits: base.bits }];
      case "bytes":
        return wants.length > 0 ? this.#text(base, path, registersOf(wants)) : this.#content(base, path);
      case "list":
        return this.#list(base, path);
      case "sequence":
        return this.parts(base.parts, path, wants);
      case "optional":
        return this.#optional(base, path, wants);
      case "choice":
        return base.by.kind === "part" ? this.#chosen(base, base.by, path, wants) : this.#union(base, path);
      case "scope":
        return this.#scope(base, path, wants);
      case "padding":
        return [{ op: "align", size: base.to }];
      case "lacking":
        return [];
      case "function":
        throw new NoEnd(`only the function ${base.name} knows where ${path} ends`);
      case "held":
        throw new NoEnd(`${path} reaches to the end of the frame`);
    }
  }

  /** Skips a value with a length. It looks inside only for parts that later parts may use. */
  #scope(scope: ScopeStep, path: string, wants: readonly Want[]): Block {
    const { extent, step, trimmed } = scope;
    if (wants.length === 0 || extent.kind === "stop") return this.#bytes(extent, path);
    if (trimmed !== undefined) throw new NoEnd(`later fields depend on a value in ${path} that can lack its zeros`);
    return [...this.#amount(extent, path), ...this.#value(step, path, wants)];
  }

  #stores(names: readonly string[]): Block {
    return names.filter((name) => this.#references.has(name)).map((name) => ({ op: "store", name }));
  }

  /** A named type is a routine, so that the instructions grow with the schema, and a type can contain itself. */
  #named({ name }: NamedStep, wants: readonly Want[]): Block {
    const { step, depth, outer = [] } = typeNamed(name, this.#version);
    const blockOf = () => {
      const before = [...this.#steps];
      for (const part of outer) this.#steps.set(part.name, part.step);
      const block = [...(depth === undefined ? [] : depthCheck(name, depth)), ...this.#value(step, name, wants)];
      for (const [part, earlier] of before) this.#steps.set(part, earlier);
      // The type's parts shadow outer parts of the same name only inside the type.
      const hidden = [...new Set(registersIn(block, "store"))].filter((one) => !registersOf(wants).includes(one));
      const each = (op: "save" | "restore") => hidden.map((one) => ({ op, name: one }));
      return [...each("save"), ...block, ...each("restore").reverse()];
    };
    const key = [this.#version.number, name, this.scalars.shared?.bitOrder, JSON.stringify(wants)].join(" ");
    const call: Block = [{ op: "call", name: key }];
    if (!this.#routines.has(key)) {
      this.#routines.set(key, call);
      this.#routines.set(key, blockOf());
    }
    const block = this.#routines.get(key) ?? call;
    return block.length <= 2 && block.every(({ op }) => op !== "switch" && op !== "loop") ? block : call;
  }

  /** Skips a text that later parts depend on. */
  #text(step: BytesStep, path: string, names: readonly string[]): Block {
    const used = names.filter((name) => this.#references.has(name));
    const texts = new Map(used.map((name) => [name, this.#references.get(name) ?? []]));
    const { extent, encoding } = step;
    if (extent.kind === "stop" && isUtf16(encoding)) return matchUnits(step, texts);
    const stores = [...texts].flatMap(([name, all]): Block => [matchOf(step, all, false), { op: "store", name }]);
    if (extent.kind !== "stop") return [...this.#amount(extent, path), { op: "mark" }, takeBytes, ...stores];
    return [{ op: "mark" }, ...this.#content(step, path), ...stores];
  }

  #content({ extent, encoding }: BytesStep, path: string): Block {
    return extent.kind === "stop" && isUtf16(encoding) ? untilZeroUnit : this.#bytes(extent, path);
  }

  #bytes(extent: Extent, path: string): Block {
    if (extent.kind === "fixed") return [{ op: "skip", bits: extent.count * 8 }];
    return extent.kind === "stop" ? [{ op: "until", byte: extent.byte }] : [...this.#amount(extent, path), takeBytes];
  }

  /** Sets the current number to a length or count. For null it is 0. */
  #amount(extent: Exclude<Extent, { readonly kind: "stop" }>, path: string): Block {
    if (extent.kind === "end") throw new NoEnd(`${path} reaches to the end of the frame`);
    if (extent.kind === "fixed") return [fixedNumber(extent.count)];
    if (extent.kind === "part") return [{ op: "load", name: extent.part }, ...scaled(extent.scale, true, path)];
    const { number, scale } = extent;
    const none = extent.null === undefined ? [] : [{ ranges: only(extent.null), body: [fixedNumber(0)] }];
    return [...this.scalars.read(number, path), ...switchOn(none, scaled(scale, number.isSigned, path))];
  }

  #list(step: ListStep, path: string): Block {
    const { extent, key, item } = step;
    const element = () =>
      merged([...(key === undefined ? [] : [key]), item].flatMap((one) => this.#value(one, path, [])));
    if (extent.kind === "stop") {
      const cases = [{ ranges: only(extent.byte), body: [{ op: "last" } as const] }];
      const body: Block = [
        { op: "read", bits: 8, isSigned: false, order: "big" },
        ...switchOn(cases, [{ op: "skip", bits: -8 }, ...element()]),
      ];
      return [fixedNumber(Number.MAX_SAFE_INTEGER), { op: "loop", size: 0, body }];
    }
    const count = this.#amount(extent, path);
    const body = element();
    const [first] = body;
    if (body.length === 1 && first?.op === "skip" && first.bits % 8 === 0)
      return [...count, { op: "take", size: first.bits / 8 }];
    return [...count, { op: "loop", size: Math.floor(leastEntryBits(step, this.#version) / 8), body }];
  }

  #optional({ by, step }: OptionalStep, path: string, wants: readonly Want[]): Block {
    if (by.kind === "rest") throw new NoEnd(`${path} is present only if the frame has more bytes`);
    if (by.kind === "prefix") {
      const flag = this.scalars.read(by.number, path);
      const cases = [
        { ranges: only(0), body: [] },
        { ranges: only(trueNumber(by.number)), body: this.#value(step, path, wants) },
      ];
      return [
        ...flag,
        ...switchOn(cases, [refusal("ERR_WIRE_OUT_OF_RANGE", path, `is {}, a flag is 0 or ${trueNumber(by.number)}`)]),
      ];
    }
    const isAny = by.is === undefined && by.ranges === undefined;
    const ranges = isAny ? only(0) : this.#ranges(by, by);
    const present = this.#value(step, path, wants);
    const [body, otherwise] = isAny || by.isNot ? [[], present] : [present, []];
    return [{ op: "load", name: referenceOf(by) }, ...switchOn([{ ranges, body }], otherwise)];
  }

  #chosen({ cases, otherwise }: ChoiceStep, by: Decider, path: string, wants: readonly Want[]): Block {
    const bodyOf = (step: Step) => merged(this.#value(step, path, wants));
    const listed = cases.map((one) => ({ ranges: this.#ranges(one, by), body: bodyOf(one.step) }));
    const refused = [refusal("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, `has no type for this ${referenceOf(by)}`)];
    return [
      { op: "load", name: referenceOf(by) },
      ...switchOn(listed, otherwise === undefined ? refused : bodyOf(otherwise)),
    ];
  }

  #union(step: ChoiceStep, path: string): Block {
    const { size, keepsUnknown } = step;
    const content = () => (size === undefined ? [] : this.#bytes(size, path));
    const bodyOf = (one: Step) => (size === undefined ? this.#value(one, path, []) : content());
    const refused = (shown: string) => [refusal("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, `${shown} no ${path}`)];
    return this.tagged(step, path, bodyOf, keepsUnknown ? content : refused);
  }

  /** The register values that stand for `is` and `ranges`. A text is represented by its index. */
  #ranges({ is = [], ranges = [] }: Values, by: Decider): readonly NumberRange[] {
    const step = by.decider ?? this.#steps.get(by.part);
    const base = step && baseOf(step.kind === "optional" ? step.step : step, this.#version);
    const texts = this.#references.get(referenceOf(by)) ?? [];
    const numberOf = (text: string) =>
      (base?.kind === "number" ? base.names?.find(({ name }) => name === text)?.number : undefined) ??
      texts.indexOf(text);
    return [...is.flatMap((one) => only(typeof one === "number" ? one : numberOf(one))), ...ranges];
  }
}

function leadingInto(part: Part, wants: readonly Want[]): readonly Want[] {
  return wants.filter(({ fields }) => namesOf(part).includes(fields[0]));
}

function registersOf(wants: readonly Want[]): readonly string[] {
  return [...new Set(wants.map(({ register }) => register))];
}

const takeBytes: Statement = { op: "take", size: 1 };

/** Counts the values of a type that are inside one another. */
function depthCheck(type: string, depth: number): Block {
  const name = `depth of ${type}`;
  const tooDeep = refusal("ERR_WIRE_TOO_DEEP", type, `is nested more than ${depth} deep`);
  return [
    { op: "load", name },
    { op: "scale", times: 1, more: -1, path: "" },
    { op: "store", name },
    ...switchOn([{ ranges: only(depth + 1), body: [tooDeep] }], []),
  ];
}
