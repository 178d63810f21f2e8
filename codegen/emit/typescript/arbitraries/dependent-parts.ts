import type { Values } from "../../../model/conditions.ts";
import { decisiveValues } from "../../../model/field-uses.ts";
import { baseOf, isProperty } from "../../../model/measure.ts";
import type {
  ChoiceStep,
  Decider,
  Extent,
  NumberName,
  Part,
  Plain,
  Presence,
  Step,
  VersionModel,
} from "../../../model/model.ts";

/** A property that must fit others: its value is made freely, and then adapted. */
export interface Dependent {
  readonly part: Part;
  /** The value that fits, from `value` with the independent properties and `more` with the other ones. */
  readonly adapted: string;
  /** Whether `more` has one value for each case of a choice. */
  readonly choice?: ChoiceStep | undefined;
}

/** A field whose value is known before the others are drawn, because a named type needs it. */
export interface DrawnField {
  readonly step: Step;
  readonly expression: string;
}

/** What the versions of a schema mean for the parts of one object. */
export interface PartVersions {
  /** The condition that the version has a part, or "always" or "never". */
  condition(part: Part): string;
  /** The expression of a part's value in a version that lacks it. */
  fallback(part: Part): string;
}

/** Finds the properties of an object that depend on others. */
export class DependentParts {
  readonly #parts: readonly Part[];
  readonly #all: VersionModel;
  readonly #drawn: ReadonlyMap<string, DrawnField>;
  readonly #versions: PartVersions;
  readonly #decisive = new Map<string | undefined, ReadonlySet<Plain>>();
  /** Expressions for flags that no property has, by their names in `more`. */
  readonly flags: Map<string, string> = new Map<string, string>();
  readonly dependents: readonly Dependent[];

  /** `drawn` has the expressions of the fields whose values are known before the object is drawn. */
  constructor(
    parts: readonly Part[],
    all: VersionModel,
    drawn: ReadonlyMap<string, DrawnField>,
    versions: PartVersions,
  ) {
    this.#versions = versions;
    this.#drawn = drawn;
    this.#parts = parts;
    this.#all = all;
    for (const part of parts) this.#noteDecisive(part);
    this.dependents = parts.filter(isProperty).flatMap((part) => this.#dependent(part) ?? []);
  }

  /** The numbers and texts that other parts depend on. Arbitraries should generate them often. */
  decisive(name: string | undefined): readonly Plain[] {
    return [...(this.#decisive.get(name) ?? [])];
  }

  /** Sets the text in a struct that a later field's `by` needs, because random texts never have a case. */
  withDecisiveTexts(name: string | undefined, arbitrary: string): string {
    if (!this.#decisive.has(name)) return arbitrary;
    return this.#parts.reduce((inner, { step }) => {
      const choice = withoutOptional(step);
      if (choice.kind !== "choice" || choice.by.kind !== "part" || choice.otherwise !== undefined) return inner;
      const { part, path = [], decider } = choice.by;
      const base = decider && baseOf(decider, this.#all);
      if (part !== name || path.length === 0 || base?.kind !== "bytes" || base.form === "bytes") return inner;
      const texts = choice.cases.flatMap(({ is }) => is.map((text) => JSON.stringify(text)));
      const changed = path.reduceRight(
        (value, key, depth) => `{ ...${["struct", ...path.slice(0, depth)].join(".")}, ${key}: ${value} }`,
        "text",
      );
      return `fc.tuple(${inner}, fc.constantFrom(${texts.join(", ")})).map(([struct, text]) => (${changed}))`;
    }, arbitrary);
  }

  #noteDecisive({ step }: Part): void {
    const note = (name: string, plains: readonly Plain[]) =>
      this.#decisive.set(name, new Set([...(this.#decisive.get(name) ?? []), ...plains]));
    const choice = withoutOptional(step);
    if (choice.kind === "choice" && choice.by.kind === "part")
      note(choice.by.part, choice.cases.flatMap(decisiveValues));
    if (step.kind === "optional" && step.by.kind === "part")
      note(step.by.part, step.by.is === undefined ? [0] : decisiveValues(step.by));
  }

  #dependent(part: Part): Dependent | undefined {
    const { name = "", step } = part;
    const inVersion = this.#versions.condition(part);
    if (inVersion === "never") return undefined;
    const inner = withoutOptional(step);
    const isChoice = inner.kind === "choice" && inner.by.kind === "part";
    const content = isChoice
      ? this.#chosen(inner, `more.${name}${canBeAbsent(part) ? "?." : ""}`)
      : this.#sharedSize(part, inner, `more.${name}`);
    const condition = step.kind === "optional" ? this.#condition(step.by, part) : undefined;
    if (content === undefined && condition === undefined) return undefined;
    const value = content ?? `more.${name}`;
    const fitting = condition === undefined ? value : `${condition} ? ${value} : undefined`;
    // A version without the field gives its default, whatever the other fields say.
    const adapted = inVersion === "always" ? fitting : `${inVersion} ? (${fitting}) : ${this.#versions.fallback(part)}`;
    return { part, adapted, choice: isChoice ? inner : undefined };
  }

  /** `undefined` if the value has a flag of its own. */
  #condition(by: Presence, part: Part): string | undefined {
    if (by.kind === "prefix") return undefined;
    if (by.kind === "rest") {
      const last = this.#parts.filter(({ step }) => step.kind === "optional" && step.by.kind === "rest");
      this.flags.set("$count", `fc.nat(${last.length})`);
      return `more.$count > ${last.indexOf(part)}`;
    }
    const earlier = this.#parts.findLast(({ name }) => name === by.part);
    if (earlier !== undefined && !isProperty(earlier)) {
      this.flags.set(`$${by.part}`, "fc.boolean()");
      // An empty value is read as absent if its own length is the condition.
      const isOwnLength = countingPart(baseOf(withoutOptional(part.step), this.#all)) === by.part;
      return `more.$${by.part}${isOwnLength ? ` && more.${part.name}.length > 0` : ""}`;
    }
    const is = this.#isAmong(by, by.is === undefined ? { is: [0] } : by);
    return by.is === undefined || by.isNot === true ? `!(${is})` : is;
  }

  #chosen({ by, cases, otherwise }: ChoiceStep, values: string): string {
    const choices =
      by.kind === "part" ? cases.map((one, index) => `${this.#isAmong(by, one)} ? ${values}[${index}] : `) : [];
    // Without a type for other numbers, the encoder refuses them and the message is drawn again.
    return `(${choices.join("")}${values}[${otherwise === undefined ? 0 : cases.length}])`;
  }

  /** Lists with the same count get the greatest number that all of them can fill. */
  #sharedSize(part: Part, step: Step, value: string): string | undefined {
    const counter = countingPart(baseOf(step, this.#all));
    if (counter === undefined || step.kind === "scope" || this.#drawn.has(counter)) return undefined;
    const sharing = this.#parts.filter((other) => {
      return isProperty(other) && countingPart(baseOf(withoutOptional(other.step), this.#all)) === counter;
    });
    if (sharing.length < 2 || !sharing.includes(part)) return undefined;
    const scaleOf = (one: Part, base = baseOf(withoutOptional(one.step), this.#all)) =>
      "extent" in base && base.extent.kind === "part" ? base.extent.scale : { times: 1, more: 0 };
    const isScaled = sharing.some((one) => scaleOf(one).times !== 1 || scaleOf(one).more !== 0);
    const lengths = sharing.flatMap((other) => {
      const inVersion = this.#versions.condition(other);
      const own = `more.${other.name}${canBeAbsent(other) ? "?.length ?? Infinity" : ".length"}`;
      const { times, more } = scaleOf(other);
      const length = isScaled ? `Math.floor(((${own}) + ${more}) / ${times})` : own;
      if (inVersion === "never") return [];
      return [inVersion === "always" ? length : `${inVersion} ? (${length}) : Infinity`];
    });
    const least = `Math.min(${lengths.join(", ")})`;
    const size = isScaled ? `${least} * ${scaleOf(part).times} - ${scaleOf(part).more}` : least;
    return `${value}${canBeAbsent(part) ? "?" : ""}.slice(0, ${size})`;
  }

  /** Where the value of an earlier property is. Dependent ones are adapted first. */
  #valueOf(name: string): string {
    const drawn = this.#drawn.get(name);
    if (drawn !== undefined) return drawn.expression;
    const part = this.#parts.findLast((one) => one.name === name);
    const dependent = part === undefined ? undefined : this.#dependent(part);
    return dependent === undefined ? `value.${name}` : `(${dependent.adapted})`;
  }

  #isAmong({ part, path = [], decider }: Decider, { is = [], ranges = [] }: Values): string {
    const step = decider ?? (this.#parts.findLast(({ name }) => name === part) ?? this.#drawn.get(part))?.step;
    if (!this.#drawn.has(part) && !this.#parts.some(({ name }) => name === part)) {
      // A struct that is only inlined cannot see the selecting field, so any case will do.
      const flag = `$case${this.flags.size}`;
      this.flags.set(flag, "fc.boolean()");
      return `more.${flag}`;
    }
    const value = [this.#valueOf(part), ...path].join(".");
    const base = step === undefined ? undefined : baseOf(withoutOptional(step), this.#all);
    const conditions = [
      ...is.map((plain) => isPlain(base, value, plain)),
      ...ranges.map(({ min, max }) => `(${value} >= ${min} && ${value} <= ${max})`),
    ];
    return conditions.length === 1 ? conditions.join() : `(${conditions.join(" || ")})`;
  }
}

/** The condition that a value is a number, or the text, that a schema lists. */
function isPlain(step: Step | undefined, value: string, plain: Plain): string {
  if (typeof plain === "string") return `${value} === ${JSON.stringify(plain)}`;
  if (step?.kind !== "number" || step.value === "number") return `${value} === ${plain}`;
  if (step.value === "boolean") return plain === 0 ? `!${value}` : value;
  return step.value === "bigint" ? `${value} === ${plain}n` : isNamed(step.names ?? [], value, plain);
}

/** A number without a name is in an object. */
function isNamed(names: readonly NumberName[], value: string, number: number): string {
  const name = names.find((one) => one.number === number)?.name;
  if (name !== undefined) return `${value} === ${JSON.stringify(name)}`;
  return `(typeof ${value} === "object" && ${value}.unknown === ${number})`;
}

/** Whether a part is drawn as absent now and then. A `when` is applied later. */
function canBeAbsent({ step }: Part): boolean {
  return step.kind === "optional" && step.by.kind === "prefix";
}

function withoutOptional(step: Step): Step {
  return step.kind === "optional" ? step.step : step;
}

/** The earlier part with the length or count of a value. */
function countingPart(step: Step): string | undefined {
  const isList = step.kind === "list" && step.key === undefined;
  const extent: Extent | undefined = isList || step.kind === "bytes" ? step.extent : undefined;
  return extent?.kind === "part" ? extent.part : undefined;
}
