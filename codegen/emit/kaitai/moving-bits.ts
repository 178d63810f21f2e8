import type { BitOrder } from "../../model/bit-layout.ts";
import type { ChoiceStep, Decider, ListStep, NumberStep, Part, Step } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { KnownNumbers, scaledText } from "./known-numbers.ts";
import { docPart, type KsyAttribute, withCondition } from "./ksy.ts";
import type { KsyFile, Owner } from "./ksy-file.ts";
import { fieldId } from "./names.ts";
import { argumentsOf, parametersOf } from "./parameters.ts";
import { type PlacedValue, placed, placedPart } from "./placed-value.ts";
import { ValueAttributes } from "./value-attributes.ts";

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
    const isSet = presence.number.bits === 1 ? `${has}.value` : `${has}.value == 1`;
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

  #list({ name, doc }: PlacedValue, { extent, item }: ListStep): KsyAttribute[] {
    const list = { id: fieldId(name), ...docPart(doc), type: this.#typeOf(item), repeat: "expr" } as const;
    if (extent.kind === "part") return [{ ...list, "repeat-expr": this.#known.scaled(extent.part, extent.scale) }];
    if (extent.kind !== "prefix") return [{ ...list, "repeat-expr": extent.kind === "fixed" ? extent.count : 0 }];
    const id = fieldId(name, "num");
    return [
      { id, type: this.#numberType(extent.number) },
      { ...list, "repeat-expr": scaledText(`${id}.value`, extent.scale) },
    ];
  }

  #typeOf(step: Step): string {
    return this.#type(placed("value", step, this.#file.version));
  }

  #type({ step, composite, notation }: PlacedValue): string {
    const [file, order] = [this.#file, this.#order];
    if (step.kind === "number") return this.#numberType(step);
    if (step.kind !== "sequence" || composite === undefined) {
      const owner = { key: `${this.#owner.key} ${order} bits ${notation}`, name: `${this.#owner.name}_bits` };
      const inner = new MovingBits(file, this.#known.inner(), owner, order);
      return file.type(owner.key, owner.name, () => ({ seq: inner.attributes([{ name: "value", step, since: 1 }]) }));
    }
    const owner = { key: `struct ${composite.name} among ${order} bits`, name: `b_${snakeCase(composite.name)}` };
    const name = file.type(owner.key, owner.name, () => {
      const { head, known } = parametersOf(file, composite, (part) =>
        new ValueAttributes(file, KnownNumbers.apart(), owner).outerType(part),
      );
      return { ...head, seq: new MovingBits(file, known, owner, order).attributes(step.parts) };
    });
    return name + argumentsOf(file, composite, this.#known);
  }

  #numberType({ bits }: NumberStep): string {
    const type = `b${bits}${this.#order === "little" ? "le" : ""}`;
    return this.#file.type(`number ${type}`, `n_${type}`, () => ({ seq: [{ id: "value", type }] }));
  }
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
