import type { BitOrder } from "../../model/bit-layout.ts";
import { trueNumber } from "../../model/measure.ts";
import type { BytesStep, ChoiceStep, Decider, FloatStep, ListStep, NumberStep, Part, Step } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { numberOrder } from "../../model/placement.ts";
import { messagesOf } from "../../plan/frame-parts.ts";
import { tagOf } from "../../plan/tags.ts";
import { inexactRefusal } from "./javascript-numbers.ts";
import { joinedNumber } from "./joined-number.ts";
import { KnownNumbers, scaledText } from "./known-numbers.ts";
import { docPart, type KsyAttribute, withCondition } from "./ksy.ts";
import type { KsyFile, Owner } from "./ksy-file.ts";
import { fieldId } from "./names.ts";
import { argumentsOf, parametersOf } from "./parameters.ts";
import { type PlacedValue, placed, placedPart } from "./placed-value.ts";
import { needsSign } from "./signed-bits.ts";
import { switchOn } from "./switches.ts";
import { noCaseType, ValueAttributes } from "./value-attributes.ts";

/**
 * Attributes for values that share bytes with a struct, a list, a condition or a choice. Kaitai Struct skips to the
 * next byte between a bit field and a type, but not between two types. So each number here is wrapped in a type, as its
 * `value`.
 */
export class MovingBits {
  readonly #file: KsyFile;
  readonly #known: KnownNumbers;
  readonly #owner: Owner;
  readonly #order: BitOrder;

  constructor(file: KsyFile, known: KnownNumbers, owner: Owner, order: BitOrder) {
    this.#file = file;
    this.#known = known;
    this.#owner = owner;
    this.#order = order;
  }

  attributes(parts: readonly Part[]): KsyAttribute[] {
    return parts.flatMap((part) =>
      part.step.kind === "lacking" ? [] : this.#part(placedPart(part, this.#file.version)),
    );
  }

  #part(value: PlacedValue): KsyAttribute[] {
    const { name, step, presence } = value;
    const attributes = this.#present(value);
    const has = fieldId(name, "has");
    const condition = presence?.kind === "part" && this.#known.condition(presence, presence, this.#file.version);
    this.#known.add(name, { id: fieldId(name), step, isNamed: false, form: { kind: "wrapped" } });
    if (presence?.kind !== "prefix")
      return condition ? attributes.map((one) => withCondition(one, condition)) : attributes;
    const flag = { id: has, doc: `Whether ${fieldId(name)} is there.`, type: this.#numberType(presence.number) };
    const isSet = presence.number.bits === 1 ? `${has}.value` : `${has}.value == ${trueNumber(presence.number)}`;
    return [flag, ...attributes.map((one) => withCondition(one, isSet))];
  }

  #present(value: PlacedValue): KsyAttribute[] {
    const { name, step, doc } = value;
    const named = { id: fieldId(name), ...docPart(doc) };
    if (step.kind === "padding") return toWholeByte(named.id);
    if (step.kind === "list") return this.#list(value, step);
    if (step.kind !== "choice" || step.by.kind !== "part") return [{ ...named, type: this.#type(value) }];
    return [{ ...named, type: this.#switch(step, step.by) }];
  }

  #switch(step: ChoiceStep, by: Decider): NonNullable<KsyAttribute["type"]> {
    return new ValueAttributes(this.#file, this.#known, this.#owner).switchOf(step, by, (one) => this.#typeOf(one));
  }

  #list({ name, doc }: PlacedValue, { extent, item, key }: ListStep): KsyAttribute[] {
    const type =
      key === undefined ? this.#typeOf(item) : this.#holder(`${key.notation} ${item.notation}`, { key, value: item });
    const list = { id: fieldId(name), ...docPart(doc), type, repeat: "expr" } as const;
    if (extent.kind === "part")
      return [{ ...list, "repeat-expr": scaledText(asCount(this.#known.number(extent.part)), extent.scale) }];
    if (extent.kind !== "prefix") return [{ ...list, "repeat-expr": extent.kind === "fixed" ? extent.count : 0 }];
    const id = fieldId(name, "num");
    return [
      { id, type: this.#numberType(extent.number) },
      { ...list, "repeat-expr": scaledText(asCount(`${id}.value`), extent.scale) },
    ];
  }

  #typeOf(step: Step): string {
    return this.#type(placed("value", step, this.#file.version));
  }

  #type(value: PlacedValue): string {
    const { step, composite, notation } = value;
    if (step.kind === "number" || step.kind === "float") return this.#orderedType(step, value, needsSign(step));
    if (step.kind === "bytes") return this.#bytesType(step, value);
    if (composite === undefined) return this.#holder(notation, { value: step });
    const file = this.#file;
    const owner = { key: `struct ${composite.name} among ${this.#order} bits`, name: `b_${snakeCase(composite.name)}` };
    const name = file.type(owner.key, owner.name, () => {
      const { head, known } = parametersOf(file, composite, (part) =>
        new ValueAttributes(file, KnownNumbers.apart(), owner).outerType(part),
      );
      const inner = new MovingBits(file, known, owner, this.#order);
      return {
        ...head,
        seq: step.kind === "sequence" ? inner.attributes(step.parts) : inner.#union(step as ChoiceStep),
      };
    });
    return name + argumentsOf(file, composite, this.#known);
  }

  /** A type for values that have no type of their own, such as a list in a list, or the entry of a map. */
  #holder(notation: string, steps: Readonly<Record<string, Step>>): string {
    const parts = Object.entries(steps).map(([name, step]) => ({ name, step, since: 1 }));
    return this.#innerType(`${this.#order} bits ${notation}`, "bits", parts);
  }

  #innerType(key: string, name: string, parts: readonly Part[]): string {
    const owner = { key: `${this.#owner.key} ${key}`, name: `${this.#owner.name}_${name}` };
    const inner = new MovingBits(this.#file, this.#known.inner(), owner, this.#order);
    return this.#file.type(owner.key, owner.name, () => ({ seq: inner.attributes(parts) }));
  }

  #union(step: ChoiceStep): KsyAttribute[] {
    const tag = tagOf(step);
    const cases = messagesOf(step).map(({ type, parts }, index): [string, string] => [
      String(BigInt.asUintN(tag.bits, BigInt(step.cases[index]?.is[0] ?? 0))),
      this.#innerType(`case ${type.name}`, snakeCase(type.name), parts),
    ]);
    return [
      { id: "tag", type: this.#numberType(tag) },
      { id: "body", type: switchOn(this.#file, "tag.value", tag, [...cases, ["_", noCaseType(this.#file)]]) },
    ];
  }

  /** A text or bytes, as an array of numbers. */
  #bytesType({ extent }: BytesStep, value: PlacedValue): string {
    const array = { id: "value", type: "b8", repeat: "expr" } as const;
    const define = (name: string, seq: KsyAttribute[]) => this.#file.type(`bytes ${name}`, name, () => ({ seq }));
    if (extent.kind === "fixed") return define(`a_${extent.count}`, [{ ...array, "repeat-expr": extent.count }]);
    if (extent.kind !== "prefix") throw new Error(`${value.notation} cannot begin inside a byte`);
    const length = { id: "len_value", type: this.#orderedType(extent.number, value) };
    const counted = { ...array, "repeat-expr": asCount("len_value.value") };
    if (extent.null === undefined) return define(`a_${length.type}`, [length, counted]);
    const none = BigInt.asUintN(extent.number.bits, BigInt(extent.null));
    return define(`a_${length.type}_null_${none}`, [length, withCondition(counted, `len_value.value != ${none}`)]);
  }

  /** A little-endian number keeps its byte order after a flag, so it is put together from its bytes. */
  #orderedType(step: NumberStep | FloatStep, { placement }: PlacedValue, isSigned = false): string {
    if (step.bits <= 8 || numberOrder(step, placement) === this.#order) return this.#numberType(step, isSigned);
    const count = step.bits / 8;
    const bytes = Array.from({ length: count }, (_, index) => ({ expression: `groups[${index}]`, bits: 8 }));
    return this.#file.type(`swapped ${count}`, `n_swapped_${step.bits}`, () => ({
      seq: [
        { id: "groups", type: "b8", repeat: "expr", "repeat-expr": count },
        ...inexactRefusal(this.#file, step.bits),
      ],
      instances: { value: { value: joinedNumber(bytes.toReversed(), step.bits) } },
    }));
  }

  /** Tags and lengths stay unsigned, as the expressions that use them expect. */
  #numberType({ bits }: NumberStep | FloatStep, isSigned = false): string {
    const type = `b${bits}${this.#order === "little" ? "le" : ""}`;
    const name = `n_${isSigned ? "signed_" : ""}${type}`;
    const value = { id: "value", type, ...(isSigned ? { signedBits: bits } : {}) };
    return this.#file.type(`number ${name}`, name, () => ({ seq: [value] }));
  }
}

/** C# holds bit fields in an unsigned type, which it cannot compare with the counter of a loop. */
function asCount(number: string): string {
  return `${number}.as<s8>`;
}

/**
 * Attributes that skip to the next byte boundary. They work because readers drop the rest of a byte where bytes follow
 * bits.
 */
export function toWholeByte(id: string): KsyAttribute[] {
  return [
    { id: `${id}_bits`, if: "false", type: "b1" },
    { id, doc: "Passes over the rest of the byte.", size: 0 },
  ];
}
