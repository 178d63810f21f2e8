import { checksumIdentity } from "../model/checksums.ts";
import type { Values } from "../model/conditions.ts";
import { fieldsOf, sequencesOf, typeNamed } from "../model/measure.ts";
import type {
  ChoiceStep,
  Decider,
  Extent,
  FloatStep,
  NamedStep,
  NumberStep,
  Part,
  Presence,
  Scale,
  Step,
} from "../model/model.ts";
import { lengthText } from "../model/type-notation.ts";
import type { JsonValue } from "./canonical-json.ts";
import type { ProjectedVersion } from "./projected-version.ts";

/** Numbers for the parts that others refer to. The view must show which part is meant, but not depend on its name. */
type References = ReadonlyMap<string, number>;

const none: References = new Map();

/** The bytes of consecutive parts. A struct counts as its fields, because nothing on the wire marks its beginning. */
export function wireOfParts(parts: readonly Part[], from: ProjectedVersion): JsonValue[] {
  return new WireView(from, referencesIn(parts)).parts(parts);
}

/** The bytes of a value. */
export function wireOf(step: Step, from: ProjectedVersion): JsonValue[] {
  return new WireView(from, none).step(step);
}

/** An integer type in the notation of schemas. */
export function numberText(
  { bits, coding, isSigned, order, value }: NumberStep,
  { projection }: ProjectedVersion,
): string {
  if (value === "boolean" && (bits === 8 || projection.packing === "bit")) return "bool";
  if (coding !== "fixed") return `${coding === "zigzag" ? "z" : "v"}${bits}`;
  const { byteOrder, bitOrder = "big" } = projection.frame;
  const usual = bits % 8 === 0 ? byteOrder : bitOrder;
  const width = bits === 64 && value === "number" ? 53 : bits;
  const name = value === "boolean" ? "bit" : `${isSigned ? "i" : "u"}${width}`;
  return `${name}${bits === 8 || order === usual ? "" : orderText(order)}`;
}

/** Where something ends, in the notation of schemas. An earlier part is called `$0`. */
export function extentText(extent: Extent, from: ProjectedVersion, references: References = none): string {
  switch (extent.kind) {
    case "fixed":
      return String(extent.count);
    case "prefix":
      return `${scaledText(numberText(extent.number, from), extent.scale)}${nullText(extent.null)}`;
    case "part":
      return scaledText(`$${references.get(extent.part) ?? extent.part}`, extent.scale);
    case "stop":
      return extent.byte === 0 ? "zero" : `stop ${extent.byte}`;
    case "end":
      return extent.before === 0 ? "rest" : `rest-${extent.before}`;
  }
}

class WireView {
  readonly #from: ProjectedVersion;
  readonly #references: References;

  constructor(from: ProjectedVersion, references: References) {
    this.#from = from;
    this.#references = references;
  }

  parts(parts: readonly Part[]): JsonValue[] {
    return parts.flatMap((part): JsonValue[] => {
      const own = this.#part(part);
      const number = part.name === undefined ? undefined : this.#references.get(part.name);
      return number === undefined ? own : [{ part: number, is: own }];
    });
  }

  step(step: Step): JsonValue[] {
    switch (step.kind) {
      case "named":
        return this.#named(step);
      case "number":
        return [this.#number(step)];
      case "float":
        return [this.#float(step)];
      case "bytes": {
        const { form, extent, fill = 0, encoding } = step;
        if (form !== "utf8" && form !== "bytes") return [form];
        const text = this.#extent(extent);
        const brackets = extent.kind === "fixed" ? `[${text}]` : `<${text}>`;
        const whole = `${form === "utf8" ? "string" : "bytes"}${brackets}${encoding === undefined ? "" : ` in ${encoding}`}`;
        return [fill === 0 ? whole : { fill, is: whole }];
      }
      case "list": {
        const extent = this.#extent(step.extent);
        if (step.key === undefined) return [{ list: extent, element: this.step(step.item) }];
        return [{ map: extent, key: this.step(step.key), value: this.step(step.item) }];
      }
      case "optional":
        return [{ ...this.#presence(step.by), optional: this.step(step.step) }];
      case "choice":
        return [this.#choice(step)];
      case "scope":
        if (step.step.kind === "held") return [`message<${this.#extent(step.extent)}>`];
        return [
          {
            sized: this.#extent(step.extent),
            ...(step.trimmed && { bytesMin: step.trimmed.bytesMin }),
            is: this.step(step.step),
          },
        ];
      case "sequence":
        return this.parts(step.parts);
      case "padding":
        return [{ align: step.to }];
      case "function":
        return [{ function: step.name }];
      case "held":
      case "lacking":
        return [];
    }
  }

  #named(step: NamedStep): JsonValue[] {
    const { step: named } = typeNamed(step.name, this.#from.version);
    const own = this.#from.visits.once(step, () =>
      named.kind === "sequence" ? wireOfParts(named.parts, this.#from) : new WireView(this.#from, none).step(named),
    );
    return step.outer === undefined ? own : [{ outer: step.outer.map((name) => this.#reference(name)), is: own }];
  }

  #part({ role, step }: Part): JsonValue[] {
    const own = this.step(step);
    switch (role?.kind) {
      case "constant":
        return [{ constant: role.value as JsonValue, is: own }];
      case "length":
        return [{ length: scaledText("L", role.scale), is: own }];
      case "check": {
        const first = role.from === undefined ? undefined : this.#reference(role.from);
        const covered = { ...(first === undefined ? {} : { from: first }), ...(role.isAround && { around: true }) };
        return [{ check: checksumIdentity(role.function), ...covered, is: own }];
      }
      default:
        return own;
    }
  }

  #number(step: NumberStep): JsonValue {
    const text = numberText(step, this.#from);
    if (step.value === "name") return { tag: text, cases: [] };
    const { scaling } = step;
    if (step.longer === undefined && step.null === undefined && scaling === undefined) return text;
    const longer = step.longer?.map((one) => (one === null ? null : numberText(one, this.#from)));
    return {
      number: text,
      ...(longer === undefined ? {} : { longer }),
      ...(step.null === undefined ? {} : { null: String(step.null) }),
      ...(scaling && { scaling: [scaling.times, scaling.plus, scaling.over] }),
    };
  }

  #float({ bits, order }: FloatStep): string {
    return `f${bits}${order === this.#from.projection.frame.byteOrder ? "" : orderText(order)}`;
  }

  #presence(by: Presence): { readonly [key: string]: JsonValue } {
    if (by.kind === "prefix") return {};
    if (by.kind === "rest") return { when: "rest" };
    const values = by.is === undefined ? {} : { [by.isNot === true ? "isNot" : "is"]: valuesOf(by) };
    return { when: this.#decider(by), ...values };
  }

  #decider({ part, path }: Decider): JsonValue {
    return path === undefined ? this.#reference(part) : [this.#reference(part), ...path];
  }

  #choice({ by, cases, size, otherwise }: ChoiceStep): JsonValue {
    if (by.kind === "part") {
      const known = cases.map((one): JsonValue => [valuesOf(one), this.step(one.step)]);
      return { by: this.#decider(by), cases: known, otherwise: otherwise && this.step(otherwise) } as JsonValue;
    }
    const tag = by.tag.kind === "number" ? numberText(by.tag, this.#from) : (this.step(by.tag)[0] ?? null);
    // A case without fields is described by its tag alone.
    const known = cases.flatMap(({ is, step }): JsonValue[] => {
      const [sequence] = sequencesOf(step);
      return sequence === undefined || sequence.parts.length === 0
        ? []
        : [[is[0] ?? null, wireOfParts(sequence.parts, this.#from)]];
    });
    return { tag, ...(size === undefined ? {} : { size: this.#extent(size) }), cases: sorted(known) };
  }

  #extent(extent: Extent): string {
    return extentText(extent, this.#from, this.#references);
  }

  #reference(name: string): JsonValue {
    return this.#references.get(name) ?? name;
  }
}

function valuesOf({ is = [], ranges = [] }: Values): JsonValue {
  return [...is, ...ranges.map(({ min, max }) => [min, max])];
}

/** Sorts values without an order of their own by their JSON. */
export function sorted(values: readonly JsonValue[]): JsonValue[] {
  return values.toSorted((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
}

/** Numbers the parts that others refer to, in their order. */
function referencesIn(parts: readonly Part[]): References {
  const names = new Set<unknown>();
  JSON.stringify(parts, (key, value: unknown) => {
    if (key === "part" || key === "from") names.add(value);
    if (key === "outer") for (const name of value as readonly string[]) names.add(name);
    return typeof value === "bigint" ? null : value;
  });
  if (names.size === 0) return none;
  const referred = fieldsOf({ kind: "sequence", parts }).filter(({ name }) => names.has(name));
  return new Map(referred.map(({ name = "" }, index) => [name, index]));
}

function scaledText(name: string, { times, more }: Scale): string {
  return lengthText({ name, times, more });
}

function nullText(number: number | undefined): string {
  return number === undefined ? "" : ` or ${number} for null`;
}

function orderText(order: "big" | "little"): string {
  return order === "big" ? "be" : "le";
}
