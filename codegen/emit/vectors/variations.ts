import type { OuterValues } from "../../interpret/example-values.ts";
import { chosenBy, deciding, knownAs } from "../../interpret/names.ts";
import { familyOf } from "../../interpret/read-frame.ts";
import { isList, isRecord, type Value, type ValueRecord } from "../../interpret/value.ts";
import { baseOf, checksOf } from "../../model/measure.ts";
import type { Checks, ChoiceStep, Family, ListStep, Part, Step } from "../../model/model.ts";
import type { TypeHomes } from "./type-homes.ts";
import { contentOf, isField, typeNameOf, type VectorMessage, type VectorSource } from "./vector-source.ts";

/** A value that differs from an example in one place. */
export interface Variation<Kind> {
  /** The place, and a name for its new value: `.items[0].sku/empty`. */
  readonly id: string;
  /** `undefined` means absent. Only the value of a field can be absent. */
  readonly value: Value | undefined;
  readonly note: string;
  readonly kind: Kind;
}

/** A variation of a value with fields. */
export interface RecordVariation<Kind> extends Variation<Kind> {
  readonly value: ValueRecord;
}

/** One place of an example. */
export interface ValueSite {
  /** The step of the value, without the presence of an optional one. */
  readonly step: Step;
  readonly checks: readonly Checks[];
  readonly isOptional: boolean;
  /** The name of a field. */
  readonly name?: string;
  readonly value: Value;
  /** The message that contains the place. */
  readonly message: VectorMessage;
  /** The parts around the place, of which some can say its length. */
  readonly parts: readonly Part[];
  /** The values of the outer fields. */
  readonly outer: OuterValues;
}

/** Returns the variations of one place, with their names. It does not look at the places inside. */
export type ValuesHere<Kind> = (site: ValueSite) => readonly Variation<Kind>[];

/** Finds the variations of an example in all of its places. */
export class Variations<Kind> {
  readonly #source: VectorSource;
  readonly #homes: TypeHomes;
  readonly #refits: boolean;
  readonly #valuesHere: ValuesHere<Kind>;
  /** The types around the present place. A type that contains itself is varied only in its outermost value. */
  readonly #open = new Set<Step>();

  /** With `refits`, the fields that depend on a varied one get new examples. */
  constructor(source: VectorSource, homes: TypeHomes, valuesHere: ValuesHere<Kind>, refits = false) {
    this.#refits = refits;
    this.#source = source;
    this.#homes = homes;
    this.#valuesHere = valuesHere;
  }

  ofMessage(message: VectorMessage, value: ValueRecord): readonly RecordVariation<Kind>[] {
    const tag = tagNameOf(familyOf(this.#source.version, message.family));
    const outer = new Map(
      tag === undefined ? [] : [[tag, knownAs(value[tag] ?? message.tag, undefined, this.#source.version)]],
    );
    return this.#ofFields(message.parts, value, { message, outer });
  }

  #ofFields(
    parts: readonly Part[],
    value: ValueRecord,
    around: Pick<ValueSite, "message" | "outer">,
  ): readonly RecordVariation<Kind>[] {
    const { version, examples } = this.#source;
    const { message } = around;
    const own = parts
      .filter(isField)
      .map(({ name = "", step }) => [name, knownAs(value[name], step, version)] as const);
    const outer = new Map([...around.outer, ...own]);
    return parts.filter(isField).flatMap(({ name = "", step }) => {
      const part = value[name];
      const base = baseOf(step, version);
      const inner = base.kind === "optional" ? base.step : step;
      const by = inner.kind === "choice" && inner.by.kind === "part" ? inner.by : undefined;
      const chosen = inner.kind === "choice" && by ? chosenBy(inner, deciding(by, outer.get(by.part), version)) : inner;
      if (part === undefined || chosen === undefined) return [];
      const isOptional = base.kind === "optional";
      const variations = this.#of({ ...this.#typed(chosen), isOptional, name, value: part, message, parts, outer });
      return variations.map((one) => {
        const varied = { ...value, [name]: one.value };
        const fitting = this.#refits ? examples.refitted(parts, varied, name, message.family, around.outer) : varied;
        return { ...one, id: `.${name}${one.id}`, value: fitting };
      });
    });
  }

  #typed(step: Step): Pick<ValueSite, "step" | "checks"> {
    return { step, checks: checksOf(step, this.#source.version) };
  }

  #of(site: ValueSite): readonly Variation<Kind>[] {
    const content = contentOf(site.step, this.#source.version);
    if (this.#open.has(content)) return [];
    this.#open.add(content);
    const variations = [...this.#valuesHere(site), ...this.#inside(site)];
    this.#open.delete(content);
    return variations;
  }

  #inside(site: ValueSite): readonly Variation<Kind>[] {
    const { step, value, message } = site;
    const { version } = this.#source;
    const base = contentOf(step, version);
    const isHome = this.#homes.isHome(message, typeNameOf(step, version));
    switch (base.kind) {
      case "sequence":
        return isRecord(value) && isHome ? this.#ofFields(base.parts, value, site) : [];
      case "choice":
        return isHome && base.by.kind === "prefix" ? this.#inCases(base, site) : [];
      case "list":
        return base.key === undefined ? this.#inElement(base, site) : this.#inEntry(base, base.key, site);
      default:
        return [];
    }
  }

  #inCases(union: ChoiceStep, site: ValueSite): readonly Variation<Kind>[] {
    const { value, message, outer } = site;
    return union.cases.flatMap(({ step }) => {
      if (step.kind !== "sequence" || step.type === undefined) return [];
      const { name } = step.type;
      const isGiven = isRecord(value) && value["type"] === name;
      const example = isGiven ? value : this.#source.examples.ofCase(union, name, message.family, outer);
      if (example === undefined) return [];
      const variations = this.#ofFields(step.parts, example, site);
      return variations.map((one) => ({ ...one, id: `.${name}${one.id}` }));
    });
  }

  #inElement({ item }: ListStep, site: ValueSite): readonly Variation<Kind>[] {
    const [first, ...rest] = isList(site.value) ? site.value : [];
    if (first === undefined) return [];
    return this.#part(site, item, first).flatMap((one) => {
      return one.value === undefined ? [] : [{ ...one, id: `[0]${one.id}`, value: [one.value, ...rest] }];
    });
  }

  #inEntry({ item }: ListStep, keyStep: Step, site: ValueSite): readonly Variation<Kind>[] {
    const [first, ...rest] = isRecord(site.value) ? Object.entries(site.value) : [];
    const [key, value] = first ?? [];
    if (key === undefined || value === undefined) return [];
    return [
      ...this.#part(site, keyStep, key).flatMap((one) => {
        if (typeof one.value !== "string" || rest.some(([other]) => other === one.value)) return [];
        return [{ ...one, id: `.key${one.id}`, value: Object.fromEntries([[one.value, value], ...rest]) }];
      }),
      ...this.#part(site, item, value).map((one) => {
        return { ...one, id: `.value${one.id}`, value: Object.fromEntries([[key, one.value], ...rest]) };
      }),
    ];
  }

  /** The variations of an entry of a list or map. */
  #part({ message, parts, outer }: ValueSite, step: Step, value: Value): readonly Variation<Kind>[] {
    return this.#of({ ...this.#typed(step), isOptional: false, value, message, parts, outer });
  }
}

function tagNameOf({ frame }: Family): string | undefined {
  const step = frame.parts.at(-1)?.step;
  return step?.kind === "choice" && step.by.kind === "prefix" ? step.by.name : undefined;
}
