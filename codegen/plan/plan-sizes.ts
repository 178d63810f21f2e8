import { isUtf16 } from "../model/encodings.ts";
import { baseOf, fieldsOf } from "../model/measure.ts";
import type { ChoiceStep, Decider, Extent, Family, Model, Part, Step, VersionModel } from "../model/model.ts";
import { stepsIn } from "../model/steps-in.ts";
import type { Term, Variable } from "./encoder-program.ts";
import { isInVersion, propertyStep, scalarSize } from "./fields.ts";
import { headerOf } from "./frame-header.ts";
import { familyIn, messagesIn, messagesOf } from "./frame-parts.ts";
import { messageWriting } from "./framed-messages.ts";
import { type FunctionName, familyFunction, messageFunction, valueFunction } from "./function-names.ts";
import {
  type GivenFields,
  type Inherited,
  inheritedByAll,
  innerSteps,
  Nesting,
  nothingInherited,
  usesDepths,
} from "./inherited.ts";
import { literalOf } from "./literals.ts";
import { numberSizeMax } from "./numbers.ts";
import { givenFieldsOf } from "./plan-encoder.ts";
import { nullOf, type Shapes, shapesOf } from "./shapes.ts";
import type { Size, SizeBody, SizeFunction, SizeProgram, SizeTerm } from "./size-program.ts";
import { tagOf } from "./tags.ts";
import { anyOf, binary, bytesShape, offsetShape, plus, term, variable } from "./terms.ts";

/**
 * Plans the size functions of all families in all versions. Versions share the function of a type that has the same
 * layout.
 */
export function planSizes(model: Model): SizeProgram {
  const functions = new Map<string, SizeFunction>();
  const entriesOf = (family: Family) =>
    model.versions.map((version) => ({
      version: version.number,
      key: new SizePlanner(model, version, family, functions).messages(false),
    }));
  const entries = new Map(model.all.families.map((family) => [family.name, entriesOf(family)]));
  return { functions, header: headerOf(model).size, entries };
}

/** The planner needs these facts about the surroundings of a value to compute its size. */
interface Place {
  /** The name of a function that only this value needs. */
  readonly name: FunctionName;
  readonly given: GivenFields;
  /** The values of the given fields. */
  readonly earlier: ReadonlyMap<string, Term>;
  readonly nesting: Nesting<Variable>;
}

class SizePlanner {
  readonly #model: Model;
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #functions: Map<string, SizeFunction>;
  readonly #shapes: Shapes;

  constructor(model: Model, version: VersionModel, family: Family, functions: Map<string, SizeFunction>) {
    this.#model = model;
    this.#version = version;
    this.#family = family;
    this.#functions = functions;
    this.#shapes = shapesOf(model.all);
  }

  /** Plans the function that measures a message from its tag on, or with `isNestedMessage` a nested message. */
  messages(isNestedMessage: boolean): string {
    const [model, version, family] = [this.#model, this.#version, this.#family];
    const { held } = familyIn(version, family.name);
    const messages = isNestedMessage && held !== undefined ? messagesOf(held) : messagesIn(version, family);
    const name = familyFunction(model, version, family, isNestedMessage);
    const head = {
      value: this.#variable("message", { kind: "held" }),
      resetsTooDeep: !isNestedMessage && usesDepths(version),
    };
    return this.#define(name, head, nothingInherited, (place) => {
      const cases = messages.map(({ type }) => {
        const into = variable("message", "", { kind: "record", name: type.typeName });
        const { owner, tag } = messageWriting(version, family, type.name, isNestedMessage);
        const inner = { ...place, name: messageFunction(model, version, family, type.name, isNestedMessage) };
        const size = this.#fields(owner.parts, into, inner, tag.length);
        return { name: type.name, into, size };
      });
      return { kind: "union", cases, unknown: undefined };
    });
  }

  #define(
    name: FunctionName,
    head: Pick<SizeFunction, "value" | "resetsTooDeep">,
    inherited: Inherited,
    plan: (place: Place) => SizeBody,
  ): string {
    if (this.#functions.has(name.key)) return name.key;
    const outer = [...inherited.fields].map(([field, step]) => this.#variable(field, step));
    const depths = inherited.depths.map((type) => variable(type, "", offsetShape));
    const byName = (variables: readonly Variable[]) => new Map(variables.map((one) => [one.name, one]));
    const signature = { ...head, name: name.name, outer, depths };
    // Register the function first, because planning a recursive type asks for the same function again.
    this.#functions.set(name.key, { ...signature, body: { kind: "record", size: sum() } });
    const body = plan({ name, given: inherited.fields, earlier: byName(outer), nesting: new Nesting(byName(depths)) });
    this.#functions.set(name.key, { ...signature, body });
    return name.key;
  }

  #variable(name: string, step: Step): Variable {
    return variable(name, "", this.#shapes.of(step, this.#family));
  }

  /** The size of a message, struct or case. Its tag and length prefix take `before` bytes. */
  #fields(parts: readonly Part[], record: Term, around: Place, before: number): Size {
    const given = givenFieldsOf({ parts }, around.given);
    const earlier = new Map(around.earlier);
    for (const part of fieldsOf({ kind: "sequence", parts }))
      if (given.has(part.name ?? "")) earlier.set(part.name ?? "", this.#field(record, part));
    const size = this.#parts(parts, record, { ...around, given, earlier });
    return whole(sum(before, size));
  }

  #field(of: Term, part: Part): Term {
    const { name = "", role } = part;
    const shape = this.#shapes.of(propertyStep(part), this.#family);
    if (role?.kind !== "constant") return { kind: "field", of, name, shape, version: this.#version };
    return { kind: "constant", literal: literalOf(role.value, shape, this.#shapes), shape };
  }

  #parts(parts: readonly Part[], record: Term, around: Place): Size {
    const unnamed = (step: Step): Size => {
      if (step.kind === "sequence") return this.#parts(step.parts, record, around);
      if (step.kind !== "scope") throw new Error(`a ${step.kind} has no fields`);
      return sum(extentSize(step.extent), whole(unnamed(step.step)));
    };
    const sizes = parts.filter(isInVersion).map((part) => {
      if (part.name === undefined) return unnamed(part.step);
      return this.#value(propertyStep(part), this.#field(record, part), within(around, part.name));
    });
    return sum(...sizes);
  }

  #value(step: Step, of: Term, place: Place): Size {
    return place.nesting.inside(step, this.#version, (checks) => {
      const size = this.#content(step, of, place);
      if (checks.length === 0) return size;
      const condition = anyOf(checks.map(({ parameter, least }) => binary(parameter, ">=", least)));
      return { ...size, terms: size.terms.map((otherwise) => ({ kind: "tooDeep", condition, otherwise })) };
    });
  }

  #content(step: Step, of: Term, place: Place): Size {
    const base = baseOf(step, this.#version);
    const orNull = (size: (present: Term) => Size) => (nullOf(base) ? this.#ifPresent(of, "null", size) : size(of));
    const fixed = scalarSize(base, this.#version);
    if (fixed !== undefined) return sum(fixed);
    switch (base.kind) {
      case "number":
        return sum(numberSizeMax(base));
      case "padding":
        return sum(base.to === 1 ? 7 / 8 : base.to - 1);
      case "bytes": {
        const form = base.form !== "utf8" ? "bytes" : isUtf16(base.encoding) ? "utf16" : "utf8";
        const extent = base.extent.kind === "stop" && form === "utf16" ? 2 : extentSize(base.extent);
        return orNull((present) => sum(extent, { kind: "content", form, of: present }));
      }
      case "optional": {
        const flag = base.by.kind === "prefix" ? 1 : 0;
        return this.#ifPresent(of, "absent", (present) => sum(flag, this.#value(base.step, present, place)));
      }
      case "scope":
        return orNull((present) => sum(extentSize(base.extent), this.#value(base.step, present, place)));
      case "held":
        return sum({ kind: "call", key: this.messages(true), values: [of] });
      case "function":
        return sum({ kind: "custom", name: base.name, of });
      default:
        if (base.kind === "choice" && base.by.kind === "part") return sum(this.#chosen(base, base.by, of, place));
        return sum(this.#composite(step, of, place));
    }
  }

  #ifPresent(of: Term, none: "absent" | "null", plan: (present: Term) => Size): Size {
    const into = variable("present", "", this.#shapes.inside(of.shape));
    const { constant, terms } = plan(into);
    return { constant, terms: terms.map((size) => ({ kind: "ifPresent", of, none, into, size })) };
  }

  #chosen(choice: ChoiceStep, by: Decider, of: Term, around: Place): SizeTerm {
    const member = (struct: Term, name: string): Term => {
      return { kind: "field", of: struct, name, shape: this.#shapes.field(struct.shape, name), version: this.#version };
    };
    const deciding = (by.path ?? []).reduce(member, earlierIn(around, by.part));
    const inherited = inheritedByAll(stepsIn(choice), this.#version, around.given);
    const head = { value: variable("value", "", of.shape), resetsTooDeep: false };
    const key = this.#define(around.name, head, inherited, (place) => {
      const caseOf = (step: Step) => {
        const into = this.#variable("value", step);
        return { into, size: whole(this.#value(step, into, place)) };
      };
      const cases = choice.cases.map(({ is, ranges, step }) => ({ is, ranges, ...caseOf(step) }));
      const otherwise = choice.otherwise && caseOf(choice.otherwise);
      return { kind: "chosen", selector: variable("selector", "", deciding.shape), cases, otherwise };
    });
    return { kind: "call", key, values: [deciding, of, ...argumentsFor(inherited, around)] };
  }

  /** The call of the function for a list, struct or union. */
  #composite(step: Step, of: Term, around: Place): SizeTerm {
    const inherited = inheritedByAll(innerSteps(step, this.#version), this.#version, around.given);
    const name = valueFunction(this.#model, this.#version, step, around.name);
    const value = variable("value", "", of.shape);
    const plan = (place: Place) => this.#body(baseOf(step, this.#version), value, place);
    const key = this.#define(name, { value, resetsTooDeep: false }, inherited, plan);
    return { kind: "call", key, values: [of, ...argumentsFor(inherited, around)] };
  }

  #body(step: Step, value: Term, place: Place): SizeBody {
    if (step.kind === "sequence") return { kind: "record", size: this.#fields(step.parts, value, place, 0) };
    if (step.kind === "choice") {
      const before = numberSizeMax(tagOf(step)) + (step.size === undefined ? 0 : extentSize(step.size));
      const cases = messagesOf(step).map((one) => {
        const [{ name }, into] = [one.type, this.#variable("value", one)];
        return { name, into, size: this.#fields(one.parts, into, within(place, name), before) };
      });
      const into = variable("value", "", { kind: "unknownCase" });
      const of: Term = { kind: "field", of: into, name: "bytes", shape: bytesShape };
      const size = sum(before, { kind: "content", form: "bytes", of });
      return { kind: "union", cases, unknown: step.keepsUnknown ? { into, size } : undefined };
    }
    if (step.kind !== "list") throw new Error(`expected a struct, union or list, found a ${step.kind}`);
    const [key, item] = [step.key && this.#variable("key", step.key), this.#variable("item", step.item)];
    const keySize = step.key && key ? this.#value(step.key, key, within(place, "key")) : 0;
    const each = whole(sum(keySize, this.#value(step.item, item, within(place, key ? "value" : "element"))));
    return { kind: "list", extent: extentSize(step.extent), isNullable: nullOf(step) !== undefined, key, item, each };
  }
}

/** The place of a field, case or element. */
function within(place: Place, part: string): Place {
  const { name, key } = place.name;
  return { ...place, name: { name: name + part.charAt(0).toUpperCase() + part.slice(1), key: `${key}.${part}` } };
}

function earlierIn({ earlier }: Place, name: string): Term {
  const found = earlier.get(name);
  if (found === undefined) throw new Error(`no earlier field is called ${name}`);
  return found;
}

function argumentsFor({ fields, depths }: Inherited, place: Place): readonly Term[] {
  const counts = depths.map((type) => place.nesting.depthOf(type));
  return [
    ...[...fields.keys()].map((name) => earlierIn(place, name)),
    ...counts.map(({ parameter, more }) => (parameter === undefined ? term(more) : plus(parameter, more))),
  ];
}

function sum(...parts: readonly (number | Size | SizeTerm)[]): Size {
  const constantOf = (one: (typeof parts)[number]) =>
    typeof one === "number" ? one : "kind" in one ? 0 : one.constant;
  return {
    constant: parts.reduce<number>((total, one) => total + constantOf(one), 0),
    terms: parts.flatMap((one) => (typeof one === "number" ? [] : "kind" in one ? one : one.terms)),
  };
}

/** Rounds up to whole bytes. The constant is fractional if integers share bytes. */
function whole({ constant, terms }: Size): Size {
  return { constant: Math.ceil(constant), terms };
}

/** The maximum size in bytes of a length prefix or terminator. */
function extentSize(extent: Extent): number {
  if (extent.kind === "stop") return 1;
  return extent.kind === "prefix" ? numberSizeMax(extent.number) : 0;
}
