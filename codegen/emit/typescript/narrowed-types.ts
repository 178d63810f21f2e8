import { acceptedValues } from "../../model/accepted-values.ts";
import { isAmong } from "../../model/conditions.ts";
import { commentText } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import { baseOf } from "../../model/measure.ts";
import type { Case, ChoiceStep, Family, Model, Part, Plain, Step, VersionModel } from "../../model/model.ts";
import { serviceOf } from "../../model/service-model.ts";
import { type FieldDeclaration, type RecordDeclaration, type Shape, shapesIn, shapesOf } from "../../plan/shapes.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { shapeText } from "./value-type.ts";

/**
 * The types of what decoders return, in which a field with `by` is narrowed by the field that selects its case.
 *
 * `ResourceRecord` stays an interface that takes any pair of the two fields, so programs can build, spread and extend it.
 * `ExactResourceRecord` is a union with a member for each case. The members are instances of the interface itself, with the
 * narrower fields as its argument. The compiler relates such instances in both directions, so a variable that a decoder has
 * initialized still takes a `ResourceRecord`.
 *
 * A field with a default is optional in the interface, so that a program still compiles when a version adds one. Decoders
 * always give it, so the exact type requires it.
 */
export class NarrowedTypes {
  readonly areDefaultsOptional: boolean;
  readonly #all: VersionModel;
  readonly #declarations: ReadonlyMap<string, Declaration>;
  readonly #exactNames = new Map<string, string>();
  readonly #unions = new Map<string, string>();
  readonly #helper: string;
  readonly #parameter: string;

  constructor(all: VersionModel, areDefaultsOptional: boolean) {
    this.areDefaultsOptional = areDefaultsOptional;
    this.#all = all;
    this.#declarations = new Map(declarationsOf(all));
    this.#helper = this.#freeName("Narrowed");
    this.#parameter = this.#freeName("Case");
    const users = new Map<string, string[]>();
    const found = new Set<string>();
    for (const [name, { shapes, properties = [], fields = [] }] of this.#declarations) {
      const use = (used: string) => String(users.get(used)?.push(name) ?? users.set(used, [name]));
      for (const shape of shapes) shapeText(shape, { use });
      if (decisionsOf(properties).size > 0 || fields.some((field) => this.mayBeLeftOut(field))) found.add(name);
    }
    // The loop also visits the names that it adds.
    for (const name of found) {
      this.#exactNames.set(name, this.#freeName(`Exact${name}`));
      for (const user of users.get(name) ?? []) found.add(user);
    }
  }

  /** The type of the values that decoders return. It is the type itself if nothing in it narrows. */
  exact(name: string): string {
    return this.#exactNames.get(name) ?? name;
  }

  /** The type that a codec object gives. It stays the interface if that already requires every field that decoders give. */
  decoded(name: string): string {
    return this.hasFilledFields ? this.exact(name) : name;
  }

  /** Whether some field is optional only for encoders. */
  get hasFilledFields(): boolean {
    return [...this.#declarations.values()].some(({ fields = [] }) => fields.some((field) => this.mayBeLeftOut(field)));
  }

  /** Whether a field is optional only for encoders. */
  mayBeLeftOut({ fallback, part }: FieldDeclaration): boolean {
    return this.areDefaultsOptional && fallback !== undefined && part.step.kind !== "optional";
  }

  /** The type parameters of an interface. */
  parameters(name: string): string[] {
    const declaration = this.#exactNames.has(name) ? this.#declarations.get(name) : undefined;
    const isNarrowed = declaration !== undefined && this.#members(declaration).some((member) => member.size > 0);
    return isNarrowed ? [`${this.#parameter} = unknown`] : [];
  }

  /** The type of a property of the interface `owner`. `wide` has all of its values. */
  property(owner: string, name: string, wide: string): string {
    const declaration = this.#exactNames.has(owner) ? this.#declarations.get(owner) : undefined;
    const isNarrowed = declaration !== undefined && this.#members(declaration).some((member) => member.has(name));
    return isNarrowed ? `${this.#helper}<${this.#parameter}, "${name}", ${wide}>` : wide;
  }

  /** The declarations of the exact types. */
  get statements(): readonly string[] {
    if (this.#exactNames.size === 0) return [];
    const helper = `
${commentText("The type of a field in one case, or all that the field can have if the case does not constrain it.")}
type ${this.#helper}<Fields, Name extends string, All> = Fields extends Record<Name, infer Type> ? Type : All;`;
    const declarations = [...this.#declarations.values()];
    const promise = [
      this.hasFilledFields && "no field with a default is left out",
      declarations.some(({ properties = [] }) => decisionsOf(properties).size > 0) &&
        "a check of a field narrows the fields that it decides",
    ]
      .filter(Boolean)
      .join(", and ");
    const types = [...this.#declarations].flatMap(([name, declaration]) => {
      if (!this.#exactNames.has(name)) return [];
      const members = this.#memberTexts(name, declaration).map((member) => `\n  | ${member}`);
      const docs = commentText(`${name} as decoders return it: ${promise}.`);
      return [`\n${docs}\nexport type ${this.exact(name)} =${members.join("")};`];
    });
    const hasCases = [...this.#exactNames.keys()].some((name) => this.parameters(name).length > 0);
    return [
      ...types,
      ...[...this.#unions].map(([union, name]) => `\ntype ${name} = ${union};`),
      ...(hasCases ? [helper] : []),
    ];
  }

  #memberTexts(name: string, declaration: Declaration): readonly string[] {
    if (declaration.properties === undefined) return declaration.shapes.map((shape) => this.#exactType(shape));
    const filled = (declaration.fields ?? []).filter((field) => this.mayBeLeftOut(field));
    return this.#members(declaration).map((member) => {
      const narrower = [...member].map(([field, type]) => `${field}: ${type}`);
      const required = filled.map(
        (field) => `readonly ${field.name}: ${member.get(field.name) ?? shapeText(field.shape)}`,
      );
      const type = narrower.length === 0 ? name : `${name}<{ ${narrower.join("; ")} }>`;
      return required.length === 0 ? type : `(${type} & { ${required.join("; ")} })`;
    });
  }

  /** The narrower fields of an interface, for each combination of its cases. */
  #members(declaration: Declaration): readonly Fields[] {
    if (declaration.members !== undefined) return declaration.members;
    const { properties, shapes } = declaration;
    if (properties === undefined) return [];
    const inner = shapes.flatMap((shape, index) => {
      const type = this.#exactType(shape);
      return type === shapeText(shape) ? [] : [[properties[index]?.name ?? "", type] as const];
    });
    let members: readonly Fields[] = [new Map(inner)];
    for (const [decider, decided] of decisionsOf(properties)) {
      const cases = this.#cases(decider, decided, declaration);
      if (members.length > 1 && members.length * cases.length > combinationsMax) continue;
      members = members.flatMap((member) => cases.map((one) => new Map([...member, ...one])));
    }
    declaration.members = members;
    return members;
  }

  /** Groups the values of a field by the types that they give to others. */
  #cases(decider: Part, decided: readonly Decided[], { family, tags = [] }: Declaration): readonly Fields[] {
    const listed = decided.flatMap(({ choice }) => choice.cases);
    const values = isTag(decider) && tags.length > 0 ? tags.map(plainValue) : valuesOf(decider.step, listed, this.#all);
    const groups = new Map<string, { readonly texts: Set<string>; readonly fields: Fields }>();
    for (const { plain, text, isCovered } of values) {
      const fields = decided.map(({ part: { name = "", step }, choice }) => {
        const found = choice.cases.find((one) => plain !== undefined && isAmong(plain, one))?.step ?? choice.otherwise;
        const type =
          found === undefined || isCovered ? "never" : this.#exactType(shapesOf(this.#all).of(found, family));
        return [name, step.kind === "optional" ? `${type} | undefined` : type] as const;
      });
      const key = JSON.stringify([fields, isCovered]);
      const group = groups.get(key) ?? { texts: new Set(), fields: new Map(fields) };
      group.texts.add(text);
      groups.set(key, group);
    }
    return [...groups.values()].map(
      ({ texts, fields }) => new Map([[decider.name ?? "", this.#unionOf([...texts])], ...fields]),
    );
  }

  /** A long union gets a name, because each combination of cases repeats it. */
  #unionOf(texts: readonly string[]): string {
    const union = texts.join(" | ");
    if (texts.length <= shownValuesMax) return union;
    const name = this.#unions.get(union) ?? this.#freeName(`Values${this.#unions.size + 1}`);
    this.#unions.set(union, name);
    return name;
  }

  #exactType(shape: Shape): string {
    return shapeText(shape, { use: (name) => this.exact(name) });
  }

  #freeName(wanted: string): string {
    return this.#declarations.has(wanted) ? this.#freeName(`${wanted}_`) : wanted;
  }
}

/**
 * The narrowed types of a schema, which are worked out once. A service must name every field, because a row that is built
 * field by field would otherwise lose the value of a new one.
 */
export function narrowedTypes(
  model: Model,
  { isForRuntime }: Pick<GenerateOptions, "isForRuntime"> = {},
): NarrowedTypes {
  const areDefaultsOptional = isForRuntime !== true && serviceOf(model) === undefined;
  const known = typesByModel.get(model);
  const types =
    known?.areDefaultsOptional === areDefaultsOptional ? known : new NarrowedTypes(model.all, areDefaultsOptional);
  typesByModel.set(model, types);
  return types;
}

const typesByModel = new WeakMap<Model, NarrowedTypes>();

/** The types of some fields, by name. */
type Fields = ReadonlyMap<string, string>;

/** A type of `messages.ts`: an interface if it has properties, each with its shape, else the union of the shapes. */
interface Declaration {
  readonly shapes: readonly Shape[];
  readonly properties?: readonly Part[];
  readonly fields?: readonly FieldDeclaration[];
  readonly family?: Family | undefined;
  readonly tags?: readonly Plain[] | undefined;
  members?: readonly Fields[];
}

function* declarationsOf(all: VersionModel): Iterable<[string, Declaration]> {
  const record = ({ fields }: RecordDeclaration): Declaration => ({
    shapes: fields.map(({ shape }) => shape),
    properties: fields.map(({ part }) => part),
    fields,
  });
  for (const one of shapesOf(all).typesFirst) {
    if (one.kind === "record") yield [one.name, record(one)];
    else if (one.kind !== "union") yield [one.name, { shapes: one.kind === "alias" ? [one.of] : [] }];
    else {
      const { name, family, variants } = one;
      yield [name, { shapes: shapesIn(one) }];
      for (const variant of variants)
        yield [variant.record.name, { ...record(variant.record), family, tags: variant.record.tags ?? [] }];
    }
  }
}

interface Decided {
  readonly part: Part;
  readonly choice: ChoiceStep;
}

/** The properties that select the types of other properties. A default, which older versions give, need not fit the case. */
function decisionsOf(properties: readonly Part[]): ReadonlyMap<Part, readonly Decided[]> {
  const decisions = new Map<Part, Decided[]>();
  for (const part of properties) {
    const choice = part.step.kind === "optional" ? part.step.step : part.step;
    if (choice.kind !== "choice" || choice.by.kind !== "part" || part.default !== undefined) continue;
    const { part: name, path } = choice.by;
    const decider = properties.find((one) => one.name === name && one.step.kind !== "optional");
    if (decider !== undefined && path === undefined)
      decisions.set(decider, [...(decisions.get(decider) ?? []), { part, choice }]);
  }
  return decisions;
}

/** A type for some values of a deciding field. Without `plain` these are the values that have no case. */
interface DeciderValue {
  readonly plain?: Plain | undefined;
  readonly text: string;
  /** Other entries have all values that can occur. This one only keeps the type of the field as wide as it is declared. */
  readonly isCovered?: boolean;
}

function valuesOf(step: Step, cases: readonly Case[], all: VersionModel): readonly DeciderValue[] {
  const base = baseOf(step, all);
  const listed = cases.flatMap(({ is }) => is);
  if (base.kind === "number" && base.names !== undefined) {
    const { names, keepsUnknown } = base;
    const unnamed = [...listed.filter((plain) => !names.some(({ number }) => number === plain)), undefined];
    return [
      ...names.map(({ number, name }) => ({ plain: number, text: JSON.stringify(name) })),
      ...(keepsUnknown ? unnamed.map((plain) => ({ plain, text: "{ readonly unknown: number }" })) : []),
    ];
  }
  const text = shapeText(shapesOf(all).of(step));
  if (base.kind === "bytes") return [...listed.map(plainValue), { text }];
  // The compiler has no type for "all numbers except these", so the remaining numbers are listed if they are few.
  const { min = 0n, max = 0n } = acceptedValues(step, all, () => undefined).extent ?? {};
  if (max - min >= listedNumbersMax) {
    const ranges = cases.flatMap(({ ranges = [] }) => ranges).map((range) => ({ plain: range.min, text }));
    return [...listed.map(plainValue), ...ranges, { text }];
  }
  const numbers = Array.from({ length: Number(max - min) + 1 }, (_, index) => plainValue(Number(min) + index));
  return [...numbers, { text, isCovered: true }];
}

function plainValue(plain: Plain): DeciderValue {
  return { plain, text: JSON.stringify(plain) };
}

/** So many values fit on a line. */
const shownValuesMax = 12;

/** All numbers of a byte. */
const listedNumbersMax = 256n;

/** The cases of several fields multiply. Further fields do not narrow above this number, so that the compiler stays fast. */
const combinationsMax = 256;
