import { escapedUtf8, isUtf16 } from "../../model/encodings.ts";
import { endsAtZero } from "../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  FloatStep,
  ListStep,
  OuterPart,
  ScopeStep,
  Step,
} from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { KnownNumbers, scaledText } from "./known-numbers.ts";
import {
  docPart,
  innerMessage,
  type KsyAttribute,
  type KsySwitch,
  type KsyType,
  refusal,
  withCondition,
} from "./ksy.ts";
import { type KsyFile, namedKey, type Owner } from "./ksy-file.ts";
import { fieldId } from "./names.ts";
import { numberAttribute } from "./number-types.ts";
import { argumentsOf, parametersOf } from "./parameters.ts";
import { type PlacedValue, placed, usesEarlier } from "./placed-value.ts";
import { prefixAttribute, prefixNumber, sizeOf } from "./sizes.ts";
import { switchOn } from "./switches.ts";
import { unionType } from "./union-type.ts";

/** The parts of an attribute besides its name. */
type Nameless = Omit<KsyAttribute, "id" | "doc" | "if">;

/** Makes attributes for values that begin at a byte and are present. */
export class ValueAttributes {
  readonly #file: KsyFile;
  readonly #known: KnownNumbers;
  readonly #owner: Owner;

  constructor(file: KsyFile, known: KnownNumbers, owner: Owner) {
    this.#file = file;
    this.#known = known;
    this.#owner = owner;
  }

  of(value: PlacedValue): KsyAttribute[] {
    const { name, step, checks, doc, composite } = value;
    const named = { id: fieldId(name), ...docPart(doc) };
    switch (step.kind) {
      case "number": {
        const place = { checks, isOptional: value.presence !== undefined, enumName: composite?.name };
        return [{ ...named, ...numberAttribute(this.#file, step, place) }];
      }
      case "float":
        return [{ ...named, type: floatType(this.#file, step) }];
      case "bytes":
        return this.#bytes(value, step).map((one) => ({ ...one, ...(one.id === named.id ? docPart(doc) : {}) }));
      case "list":
        return this.#list(value, step);
      case "sequence":
        return this.#isEmpty(step) ? [] : [{ ...named, type: this.#structType(value) }];
      case "choice":
        return [
          {
            ...named,
            type:
              step.by.kind === "part"
                ? this.switchOf(step, step.by, (one) => this.#caseType(one))
                : unionType(this.#file, value, step, (part) => this.outerType(part)) +
                  argumentsOf(this.#file, composite, this.#known),
          },
        ];
      case "scope":
        return this.#scope(value, step);
      case "padding":
        return [{ ...named, size: `(${step.to} - ${this.#known.position} % ${step.to}) % ${step.to}` }];
      case "function":
      case "optional":
      case "held":
      case "lacking":
        throw new Error(`a ${step.kind} has no attributes of its own`);
    }
  }

  #bytes(value: PlacedValue, step: BytesStep): KsyAttribute[] {
    const { form, extent, fill } = step;
    const { name, checks, doc, presence } = value;
    const id = fieldId(name);
    const text = form === "utf8" ? { type: "str", encoding: encodingName(step.encoding) } : {};
    const pad = fill === undefined ? {} : { "pad-right": fill, ...(endsAtZero(step) ? { terminator: 0 } : {}) };
    const { sizes, where, condition } = sizeOf(this.#file, this.#known, {
      id: fieldId(name, "len"),
      extent,
      checks,
      isOptional: presence !== undefined,
    });
    // In UTF-16 `strz` ends at a code unit of zeros, while `terminator` would end at a single zero byte.
    const hasUnitEnd = isUtf16(step.encoding) && (extent.kind === "stop" || extent.kind === "fixed");
    const size = extent.kind === "fixed" ? where : {};
    const content = {
      id,
      ...docPart(doc),
      ...(hasUnitEnd ? { ...size, ...text, type: "strz" } : { ...where, ...pad, ...text }),
    };
    return [...sizes, condition === undefined ? content : withCondition(content, condition)];
  }

  #scope(value: PlacedValue, { extent, step, trimmed }: ScopeStep): KsyAttribute[] {
    const { name, checks, doc, presence } = value;
    const { sizes, where, condition } = sizeOf(this.#file, this.#known, {
      id: fieldId(name, "len"),
      extent,
      checks,
      isOptional: presence !== undefined,
    });
    const type = step.kind === "held" ? { type: innerMessage } : trimmed ? {} : this.#innerType(step);
    const notes = trimmed === undefined ? doc : [doc, trimmedNote(trimmed.size)].filter(Boolean).join("\n\n");
    const content = { id: fieldId(name), ...docPart(notes), ...where, ...type };
    return [...sizes, condition === undefined ? content : withCondition(content, condition)];
  }

  /** The content of a scope. A value that a function writes stays a sequence of bytes. */
  #innerType(step: Step): Pick<KsyAttribute, "type"> {
    if (step.kind === "function") return {};
    const inner = placed("value", step, this.#file.version);
    if (inner.step.kind === "sequence") return { type: this.#structType(inner) };
    return { type: this.#partType(step) };
  }

  #list(value: PlacedValue, step: ListStep): KsyAttribute[] {
    const { name, checks, doc } = value;
    const { extent } = step;
    const named = { id: fieldId(name), ...docPart(doc) };
    if (extent.kind === "stop") {
      const type = this.#terminatedType(value, step, extent.byte);
      return [{ ...named, type, repeat: "until", "repeat-until": "_.is_end" }];
    }
    const entry = step.key === undefined ? this.#element(step.item) : { type: this.#entryType(value, step, step.key) };
    if (extent.kind === "end") {
      if (extent.before === 0) return [{ ...named, ...entry, repeat: "eos" }];
      const isOver = `_io.pos >= _io.size - ${extent.before}`;
      return [{ ...named, if: `not (${isOver})`, ...entry, repeat: "until", "repeat-until": isOver }];
    }
    if (extent.kind === "fixed") return [{ ...named, ...entry, repeat: "expr", "repeat-expr": extent.count }];
    if (extent.kind === "part")
      return [{ ...named, ...entry, repeat: "expr", "repeat-expr": this.#known.scaled(extent.part, extent.scale) }];
    const id = fieldId(name, "num");
    const count = scaledText(prefixNumber(id, extent.number), extent.scale);
    const list = { ...named, ...entry, repeat: "expr", "repeat-expr": count } as const;
    const number = prefixAttribute(this.#file, { id, extent, checks, kind: "count" });
    return [
      number,
      extent.null === undefined ? list : withCondition(list, `${prefixNumber(id, extent.number)} != ${extent.null}`),
    ];
  }

  /** The type for an entry of a list with a terminator byte. The last entry has only that byte. */
  #terminatedType(value: PlacedValue, { item, key }: ListStep, byte: number): string {
    const { key: typeKey, name } = this.#partName(value.notation, value.type, item);
    return this.#file.type(`${typeKey} until`, `${name}_until`, () => {
      return {
        doc: `An entry, or the byte ${byte}, which ends the list.`,
        seq: [
          ...this.#inner({ ...(key === undefined ? {} : { key }), value: item }).map((one) =>
            withCondition(one, "not is_end"),
          ),
          { id: "end_mark", if: "is_end", type: "u1" },
        ],
        instances: { ahead: { pos: "_io.pos", type: "u1" }, is_end: { value: `ahead == ${byte}` } },
      };
    });
  }

  /** The element of a list. If it takes more than one attribute, it gets a type of its own. */
  #element(step: Step): Nameless {
    const element = placed("value", step, this.#file.version);
    const isPlain = ["number", "float", "sequence"].includes(element.step.kind);
    const isFixed = element.step.kind === "bytes" && element.step.extent.kind === "fixed";
    const isUnion = element.step.kind === "choice" && element.step.by.kind === "prefix";
    if (!isPlain && !isFixed && !isUnion) return { type: this.#partType(step) };
    const [{ id: _, doc: __, ...attribute } = { id: "" }] = this.of(element);
    return attribute;
  }

  /** A type for a value that takes several attributes: `{ len_value, value }`. */
  #partType(step: Step): string {
    const value = placed("value", step, this.#file.version);
    const { key, name } = this.#partName(value.notation, value.type, step);
    return this.#file.type(key, name, () => ({ ...docPart(value.type?.doc), seq: this.#inner({ value: step }) }));
  }

  /** The type of a map's entry. */
  #entryType(value: PlacedValue, { item }: ListStep, keyStep: Step): string {
    const { key, name } = this.#partName(value.notation, value.type, item);
    return this.#file.type(`${key} entry`, `${name}_entry`, () => ({
      seq: this.#inner({ key: keyStep, value: item }),
    }));
  }

  /** The attributes of a type that is made for one value, or a key and a value. */
  #inner(steps: Readonly<Record<string, Step>>): readonly KsyAttribute[] {
    const parts = Object.entries(steps).map(([name, step]) => ({ name, step, since: 1 }));
    return this.#file.attributes({ parts, known: this.#known.inner(), owner: this.#owner });
  }

  /** A type that refers to outer numbers is specific to its place. All others are shared. */
  #partName(notation: string, type: PlacedValue["type"], step: Step): Owner {
    if (type?.kind === "alias" && type.outer === undefined)
      return { key: namedKey(type), name: `a_${snakeCase(type.name)}` };
    const text = snakeCase(notation)
      .replaceAll(/[^a-z0-9]+/g, "_")
      .replace(/_$/, "");
    if (usesEarlier(step) || type?.outer !== undefined)
      return { key: `${this.#owner.key} part ${notation}`, name: `${this.#owner.name}_${text}` };
    return { key: `part ${notation}`, name: `p_${text}` };
  }

  #structType(value: PlacedValue): string {
    return this.#structName(value) + argumentsOf(this.#file, value.composite, this.#known);
  }

  outerType({ name, step }: OuterPart): string {
    return this.#structName(placed(name, step, this.#file.version));
  }

  #structName({ composite, notation, step }: PlacedValue): string {
    if (step.kind !== "sequence") throw new Error(`a ${step.kind} is not a struct`);
    const name = composite?.name ?? notation;
    const owner = { key: namedKey({ kind: "struct", name }), name: `s_${snakeCase(name)}` };
    return this.#file.type(owner.key, owner.name, (): KsyType => {
      const { head = {}, known = KnownNumbers.apart() } =
        composite === undefined ? {} : parametersOf(this.#file, composite, (part) => this.outerType(part));
      return { ...head, seq: this.#file.attributes({ parts: step.parts, known, owner }) };
    });
  }

  #isEmpty(step: Step): boolean {
    return step.kind === "sequence" && step.parts.every((part) => part.step.kind === "lacking");
  }

  /** The switch for a value whose type is selected by an earlier number. */
  switchOf(step: ChoiceStep, by: Decider, typeOf: (step: Step) => string): KsySwitch {
    const { version } = this.#file;
    // A case of Kaitai has one value, so with ranges the switch is on the position of the case.
    const hasRanges = step.cases.some(({ ranges }) => ranges !== undefined);
    const cases = step.cases.flatMap((one, index) =>
      (hasRanges ? [index] : one.is).map((is) => [JSON.stringify(is), typeOf(one.step)] as const),
    );
    const position = () =>
      step.cases.map((one, index) => `(${this.#known.condition(by, one, version)}) ? ${index} : `).join("") +
      step.cases.length;
    const otherwise = step.otherwise === undefined ? noCaseType(this.#file) : typeOf(step.otherwise);
    const all = [...cases, ["_", otherwise] as const];
    if (hasRanges) return { "switch-on": position(), cases: Object.fromEntries(all) };
    const listed = step.cases.flatMap(({ is }) => is);
    const decider = this.#known.deciding(by, listed, version);
    return switchOn(this.#file, decider.expression, decider.step, all);
  }

  #caseType(step: Step): string {
    const value = placed("value", step, this.#file.version);
    return value.step.kind === "sequence" ? this.#structType(value) : this.#partType(step);
  }
}

/** The type for the default of a switch that refuses all other numbers. */
export function noCaseType(file: KsyFile): string {
  return file.type("no case", "no_case", () => ({ seq: [refusal("refused", "No other number has a case.")] }));
}

/** An attribute with all remaining bytes, for where readers cannot parse any further. */
export function rawAttribute({ name, doc }: PlacedValue, why: string): KsyAttribute {
  const reason = `From here on these are plain bytes. ${why}`;
  return { id: fieldId(name), doc: doc === undefined ? reason : `${doc}\n\n${reason}`, "size-eos": true };
}

/** Why the content of a scope stays unread. */
export function trimmedNote(size: number): string {
  return `Plain bytes, because the zeros at their end are left out, which Kaitai Struct cannot add. With them there are ${size}.`;
}

/** Kaitai's name for an encoding. Kaitai cannot escape invalid bytes, so `utf-8-escaped` becomes plain UTF-8. */
function encodingName(encoding: string | undefined): string {
  if (encoding === undefined || encoding === escapedUtf8) return "UTF-8";
  if (encoding === "latin1") return "ISO-8859-1";
  return encoding.startsWith("windows") ? encoding : encoding.toUpperCase();
}

function floatType(file: KsyFile, { bits, order }: FloatStep): string {
  const suffix = order === file.order ? "" : order === "little" ? "le" : "be";
  return `f${bits / 8}${suffix}`;
}
