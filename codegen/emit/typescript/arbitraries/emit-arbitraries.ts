import { acceptedValues, isAcceptedText } from "../../../model/accepted-values.ts";
import { commentText } from "../../../model/documentation.ts";
import { usesOfField } from "../../../model/field-uses.ts";
import {
  baseOf,
  fieldsOf,
  fixedBits,
  isProperty,
  keepsTag,
  numberRange,
  takenTags,
  typeNamed,
} from "../../../model/measure.ts";
import type {
  Case,
  ChoiceStep,
  Extent,
  Family,
  Lifetime,
  Model,
  NamedType,
  NumberStep,
  Part,
  Plain,
  SequenceType,
  Step,
} from "../../../model/model.ts";
import { camelCase } from "../../../model/naming.ts";
import { containsMessages } from "../../../model/step-search.ts";
import { unlistedTag } from "../../../model/unused-tag.ts";
import { frameSizeMax } from "../../../plan/encoder-rules.ts";
import { literalOf } from "../../../plan/literals.ts";
import { referencesWithin } from "../../../plan/references.ts";
import { shapesOf } from "../../../plan/shapes.ts";
import { reservedWords } from "../../../schema/rules/name-rules.ts";
import type { GeneratedFile, GenerateOptions } from "../../generated-file.ts";
import { widenedTag } from "../earlier-parts.ts";
import { drawnText } from "../schema-literals.ts";
import { printSourceFile } from "../source-file.ts";
import { shapeText } from "../value-type.ts";
import { hasByteConditions } from "./byte-conditions.ts";
import { DependentParts, type DrawnField } from "./dependent-parts.ts";
import { neededByTypes, variableOf } from "./drawn-fields.ts";
import { Levels } from "./levels.ts";
import {
  type SharedFunction,
  unknownCaseExpression,
  unknownNumbers,
  unknownValueExpression,
  unnamedExpression,
  type ValueContext,
  valueExpression,
} from "./value-expressions.ts";
import { VersionConditions } from "./version-conditions.ts";

/**
 * Emits the text of `arbitraries.ts`: for every family, message and type a function that returns a fast-check
 * arbitrary.
 */
export function emitArbitraries(model: Model, options: GenerateOptions): readonly GeneratedFile[] {
  return [{ name: "arbitraries.ts", text: new ArbitrariesFile(model, options).text() }];
}

/** A message, or a case of a union, as an object. */
interface Owner {
  readonly type: SequenceType;
  /** All parts with names. */
  readonly parts: readonly Part[];
  readonly tag?: OwnerTag | undefined;
}

/** The tag of a message. With several, the value has it as a property. */
interface OwnerTag {
  readonly name: string;
  readonly step: Step;
  readonly isProperty: boolean;
  /** An arbitrary if it is a property, else its only value. */
  readonly expression: string;
}

class ArbitrariesFile {
  readonly #model: Model;
  readonly #options: GenerateOptions;
  readonly #conditions: VersionConditions;
  readonly #types = new Set<string>();
  readonly #sharedFunctions = new Set<SharedFunction>();
  /** Names of the codec's functions, which are taken. */
  readonly #functions = new Set<string>();
  /** Whether the function that is being emitted uses its parameter. */
  #isVersionUsed = false;
  #levels: Levels;
  /** The fields that have a value at the position of the current expression. */
  #drawn: ReadonlyMap<string, DrawnField> = new Map();

  constructor(model: Model, options: GenerateOptions) {
    this.#model = model;
    this.#options = options;
    this.#conditions = new VersionConditions(model);
    this.#levels = new Levels(model.all);
  }

  text(): string {
    const { families, types } = this.#model.all;
    const functions = [
      ...families.flatMap((family) => [
        this.#family(family),
        ...messagesOf(family).map((message) => this.#message(message, family)),
        ...(family.held === undefined ? [] : [this.#held(family, family.held)]),
      ]),
      ...types.map((type) => this.#type(type)),
    ];
    const sharedFunctions = [...this.#sharedFunctions].map((name) => sharedFunctionTexts[name]);
    return printSourceFile([...this.#imports(), ...functions, ...sharedFunctions], this.#options);
  }

  #imports(): string[] {
    const { importExtension } = this.#options;
    const isTypeOnly = this.#functions.size === 0;
    const version = isTypeOnly ? "ProtocolVersion" : "type ProtocolVersion";
    const fromCodec = [...this.#functions, ...(this.#conditions.isVersioned ? [version] : [])];
    const codecNames = `${isTypeOnly ? "type " : ""}{ ${fromCodec.join(", ")} }`;
    const codec = `import ${codecNames} from "./codec${importExtension}";`;
    const names = [...this.#types].toSorted().map((name) => `  ${name},`);
    return [
      'import * as fc from "fast-check";',
      ...(fromCodec.length === 0 ? [] : [codec]),
      `import type {\n${names.join("\n")}\n} from "./messages${importExtension}";`,
    ];
  }

  #family(family: Family): string {
    const doc = `Any message of the family \`${family.name}\`${this.#conditions.isVersioned ? " that a version has" : ""}.`;
    return this.#function(
      functionName(family.typeName),
      family.typeName,
      this.#versionParameter,
      [doc],
      [`return fc.oneof(${this.#anyOf(messagesOf(family))});`],
    );
  }

  /** The messages that a `message<L>` can hold: those that hold no messages themselves. */
  #held(family: Family, held: ChoiceStep): string {
    const doc = `A message of the family \`${family.name}\` that another can hold.`;
    return this.#function(
      nestedName(family),
      family.typeName,
      this.#versionParameter,
      [doc],
      [`return fc.oneof(${this.#anyOf(ownersOf(held))});`],
      false,
    );
  }

  #anyOf(messages: readonly Owner[]): string {
    return this.#oneOf(
      messages.map(({ type }) => type),
      undefined,
      ({ typeName }) => `${functionName(typeName)}(${this.#versionArgument()})`,
    );
  }

  #message(message: Owner, family: Family): string {
    const { type } = message;
    const condition = this.#condition(type);
    const lacks = `throw new RangeError(\`version \${version} has no ${type.name}\`);`;
    this.#isVersionUsed ||= condition === "never";
    const refusal =
      condition === "always" ? [] : condition === "never" ? [lacks] : [`if (${negated(condition)}) ${lacks}`];
    const record = `return ${this.#record(message, type, family)}${this.#onlyWritable(message, family)};`;
    return this.#function(
      functionName(type.typeName),
      type.typeName,
      this.#versionParameter,
      [type.doc],
      [...refusal, ...(condition === "never" ? [] : [record])],
    );
  }

  #onlyWritable({ parts }: Owner, { typeName, held }: Family): string {
    const [own, { all }] = [{ kind: "sequence", parts } as const, this.#model];
    // A message can be writable alone and not inside another one, where its padding has another size.
    const inner = held !== undefined && containsMessages(own, all) ? [held] : [];
    const hasLimit = !this.#options.isForRuntime && frameSizeMax(this.#model) !== undefined;
    if (!hasLimit && ![own, ...inner].some((step) => hasByteConditions(step, all))) return "";
    this.#functions.add(`encode${typeName}`);
    this.#sharedFunctions.add("$writable");
    const version = this.#conditions.isVersioned ? `, ${this.#versionArgument()}` : "";
    return `.filter($writable((message: ${this.#use(typeName)}) => encode${typeName}(message${version})))`;
  }

  #type(type: NamedType): string {
    const { all } = this.#model;
    const { name, doc, outer = [] } = type;
    this.#levels = new Levels(all, name);
    this.#drawn = new Map(outer.map((part) => [part.name, { step: part.step, expression: variableOf(part.name) }]));
    // The default makes old calls, written before the type differed between versions, keep generating the same values.
    const version = `version: ProtocolVersion${outer.length === 0 ? ` = ${this.#conditions.firstOf(type)}` : ""}`;
    const parameters = [
      ...(this.#conditions.differ({ kind: "named", name }) ? [version] : []),
      ...outer.map((part) => `${variableOf(part.name)}: ${this.#typeText(part.step)}`),
      ...this.#levels.parameter(name),
    ];
    return this.#function(functionName(name), name, parameters.join(", "), [doc], [`return ${this.#body(type)};`]);
  }

  #body(type: NamedType): string {
    const { step, kind, example } = type;
    if (kind === "enum" && step.kind === "number") return this.#enum(type, step);
    if (kind === "union" && step.kind === "choice") return this.#union(type, step);
    if (kind === "struct" && step.kind === "sequence") return this.#record({ parts: fieldsOf(step) }, type, undefined);
    return this.#conditions.byForm(type, (one) => unnamedExpression(one, { ...this.#context(undefined, []), example }));
  }

  #enum(type: NamedType, step: NumberStep): string {
    const { names = [] } = step;
    const unknown = step.keepsUnknown === true ? [unknownValueExpression(step)] : [];
    const value = ({ name }: { readonly name: string }) => `fc.constant(${JSON.stringify(name)} as const)`;
    return `fc.oneof(${this.#oneOf(names, type, value, unknown)})`;
  }

  #union(type: NamedType, step: ChoiceStep): string {
    const cases = ownersOf(step);
    const unknown = unknownCaseExpression(step);
    const lines = cases.map((one) => ({ ...one.type, one }));
    const record = ({ one }: { readonly one: Owner }) => this.#record(one, one.type, undefined, "    ");
    const room = ({ one }: { readonly one: Owner }) => this.#levels.condition({ kind: "sequence", parts: one.parts });
    return `fc.oneof(${this.#oneOf(lines, type, record, unknown === undefined ? [] : [unknown], room)})`;
  }

  /** A choice, with one alternative on each line. Alternatives that not every version has get a condition. */
  #oneOf<Member extends Lifetime>(
    members: readonly Member[],
    owner: Lifetime | undefined,
    expression: (member: Member) => string,
    further: readonly string[] = [],
    roomFor: (member: Member) => string | undefined = () => undefined,
  ): string {
    const lines = members.flatMap((member) => {
      const condition = this.#condition(member, owner);
      if (condition === "never") return [];
      const conditions = [condition === "always" ? undefined : condition, roomFor(member)].filter(Boolean).join(" && ");
      return [conditions === "" ? expression(member) : `...(${conditions} ? [${expression(member)}] : [])`];
    });
    return `\n${[...lines, ...further].map((line) => `    ${line},\n`).join("")}  `;
  }

  /** An object. The fields that named types in it need are drawn first. */
  #record(
    { parts, tag }: Pick<Owner, "parts" | "tag">,
    owner: SequenceType | Lifetime,
    family: Family | undefined,
    indentation = "  ",
  ): string {
    const around = this.#drawn;
    const drawn = new Map(around);
    const needed = neededByTypes(parts);
    const chains: string[] = [];
    const draw = (name: string, step: Step, arbitrary: string, expression = variableOf(name)) => {
      chains.push(`${arbitrary}.chain((${variableOf(name)}) => `);
      drawn.set(name, { step, expression });
    };
    this.#drawn = drawn;
    if (tag?.isProperty && (needed.has(tag.name) || referencesWithin(parts).has(tag.name)))
      draw(tag.name, tag.step, tag.expression, widenedTag(variableOf(tag.name), tag.step.kind === "number"));
    // In a frame without a header, a field can have the name of the tag.
    else if (tag?.isProperty === false && !parts.some(({ name }) => name === tag.name)) drawn.set(tag.name, tag);
    for (const part of parts.filter(isProperty)) {
      const { name = "", step } = part;
      // A header's length that other messages pass on to their types is a property here too.
      const uses = needed.has(name) || part.place === "head" ? usesOfField(name, parts, this.#model.all) : undefined;
      if (uses === undefined || !(needed.has(name) || uses.isSize)) continue;
      const present = () => this.#needed(part, uses, this.#context(family, parts));
      const lacking = () => `fc.constant(${this.#fallback(part, owner, family)})`;
      const condition = this.#condition(part, owner);
      if (condition === "always") draw(name, step, present());
      else draw(name, step, condition === "never" ? lacking() : `fc.oneof(${condition} ? ${present()} : ${lacking()})`);
    }
    const object = this.#object({ parts, tag }, owner, family, indentation);
    this.#drawn = around;
    return `${chains.join("")}${object}${")".repeat(chains.length)}`;
  }

  /** A field that types need. If it is a size, it stays small, because every list that it counts gets that many elements. */
  #needed(
    { step, example }: Part,
    { isSize, decisive }: ReturnType<typeof usesOfField>,
    context: ValueContext,
  ): string {
    const sizes = isSize ? [0, 1, 2, 3, ...(typeof example === "number" ? [example] : [])] : [];
    const least = isSize ? [Number(acceptedValues(step, context.all, context.numberNamed).extent?.min)] : [];
    const plains = [...new Set([...sizes, ...least, ...decisive])].filter(
      (plain) => isAccepted(plain, step, context) && (!isSize || Math.abs(Number(plain)) <= sizeMax),
    );
    const some = `fc.constantFrom<${typeof plains[0]}>(${plains.map(plainText).join(", ")})`;
    if (plains.length === 0) return valueExpression(step, context);
    return isSize ? some : `fc.oneof(${some}, ${valueExpression(step, context)})`;
  }

  /** Messages and cases have a `type`. */
  #object(
    { parts, tag }: Pick<Owner, "parts" | "tag">,
    owner: SequenceType | Lifetime,
    family: Family | undefined,
    indentation: string,
  ): string {
    const fitting = new DependentParts(parts, this.#model.all, this.#drawn, {
      condition: (part) => this.#condition(part, owner),
      fallback: (part) => this.#fallback(part, owner, family),
    });
    const known = (name = "") => (this.#drawn.has(name) ? `fc.constant(${variableOf(name)})` : undefined);
    const dependents = new Set(fitting.dependents.map(({ part }) => part));
    const fields = (some: readonly Part[]) =>
      some.map(
        (part) =>
          `${part.name}: ${known(part.name) ?? this.#field(part, owner, fitting, this.#context(family, parts))}`,
      );
    const type = "typeName" in owner ? [`type: fc.constant(${JSON.stringify(owner.name)} as const)`] : [];
    const tags = tag?.isProperty ? [`${tag.name}: ${known(tag.name) ?? tag.expression}`] : [];
    const independent = parts.filter((part) => isProperty(part) && !dependents.has(part));
    const record = recordText([...type, ...tags, ...fields(independent)], indentation);
    if (dependents.size === 0) return record;
    const flags = [...fitting.flags].map(([name, expression]) => `${name}: ${expression}`);
    const more = recordText([...flags, ...fields([...dependents])], indentation);
    const adapted = fitting.dependents.map(({ part, adapted: text }) => `${part.name}: ${text}`);
    const object = [`...value`, ...adapted].map((line) => `${indentation}  ${line},\n`).join("");
    return `fc.tuple(${record}, ${more}).map(([value, more]) => ({\n${object}${indentation}}))`;
  }

  #field(part: Part, owner: Lifetime, fitting: DependentParts, context: ValueContext): string {
    const formed = (step: Step) => {
      const isOptional = step.kind === "optional";
      const value = this.#value(part, isOptional ? step.step : step, fitting, { ...context, example: part.example });
      if (!isOptional) return value;
      if (step.by.kind !== "prefix") return this.#levels.guarded(step.step, value, unwritable);
      return this.#levels.guarded(step.step, `fc.option(${value}, { nil: undefined })`, "fc.constant(undefined)");
    };
    const present = () => this.#conditions.byForm(part, formed);
    const condition = this.#condition(part, owner);
    if (condition === "always") return present();
    const isDependent = fitting.dependents.some((dependent) => dependent.part === part);
    const lacking = isDependent ? unwritable : `fc.constant(${this.#fallback(part, owner, context.family)})`;
    return condition === "never" ? lacking : `${condition} ? ${present()} : ${lacking}`;
  }

  /** The value of a field in a version that lacks it. */
  #fallback(part: Part, owner: Lifetime, family: Family | undefined): string {
    const { step, default: given, isAbsentElsewhere, since, removed } = part;
    // With `elsewhere: absent`, the default is only for the versions before the field was added.
    const hasEnd = given !== undefined && isAbsentElsewhere && removed !== undefined;
    const hasDefault = hasEnd ? this.#condition({ since: 1, removed: since }, owner) : "always";
    if (given === undefined || hasDefault === "never") return "undefined";
    const shapes = shapesOf(this.#model.all);
    const text = drawnText(literalOf(given, shapes.of(step, family), shapes));
    const value = `${text} as ${this.#typeText(step, family)}`;
    return hasDefault === "always" ? value : `${hasDefault} ? (${value}) : undefined`;
  }

  #typeText(step: Step, family?: Family): string {
    return shapeText(shapesOf(this.#model.all).of(step, family), { use: (name) => this.#use(name) });
  }

  #value(part: Part, step: Step, fitting: DependentParts, context: ValueContext): string {
    if (step.kind === "choice" && step.by.kind === "part") {
      const steps = [...step.cases.map((one) => one.step), ...(step.otherwise === undefined ? [] : [step.otherwise])];
      return `fc.tuple(${steps.map((one) => this.#levels.guarded(one, valueExpression(one, context), unwritable)).join(", ")})`;
    }
    const expression = fitting.withDecisiveTexts(part.name, valueExpression(step, context));
    const decisive = fitting.decisive(part.name).filter((plain) => isAccepted(plain, step, context));
    if (decisive.length === 0) return expression;
    return `fc.oneof(fc.constantFrom(${decisive.map(plainText).join(", ")}), ${expression})`;
  }

  #call(name: string, family: Family | undefined): string {
    const { all } = this.#model;
    const { step, outer = [] } = typeNamed(name, all);
    const version = this.#conditions.differ({ kind: "named", name }) ? [this.#versionArgument()] : [];
    const given = outer.map((part) => this.#drawn.get(part.name)?.expression ?? variableOf(part.name));
    const call = `${functionName(name)}(${[...version, ...given, ...this.#levels.argument(name)].join(", ")})`;
    // A struct that is only inlined has no fields around it, so its own arbitrary draws them.
    const lacking = outer.filter((part) => !this.#drawn.has(part.name));
    return lacking.reduce((inner, part) => {
      const uses = usesOfField(part.name, [{ step, since: 1 }], all);
      const arbitrary = this.#needed({ step: part.step, since: 1 }, uses, this.#context(family, []));
      return `${arbitrary}.chain((${variableOf(part.name)}) => ${inner})`;
    }, call);
  }

  #context(family: Family | undefined, parts: readonly Part[]): ValueContext {
    const { all } = this.#model;
    return {
      all,
      family,
      call: (name) => this.#call(name, family),
      levels: this.#levels,
      drawn: new Map([...this.#drawn].map(([name, { expression }]) => [name, expression])),
      callNested: (extent) => this.#callNested(extent, family),
      canNest: () => {
        const conditions = ownersOf(family?.held as ChoiceStep).map(({ type }) => this.#condition(type));
        if (conditions.includes("always")) return undefined;
        return conditions.filter((condition) => condition !== "never").join(" || ") || "false";
      },
      record: (step) => this.#record({ parts: fieldsOf(step) }, { since: 1 }, family),
      use: (name) => {
        this.#sharedFunctions.add(name);
        return name;
      },
      numberNamed: (name) => {
        const part = parts.findLast((one) => one.name === name);
        const base = part === undefined ? undefined : baseOf(part.step, all);
        return base?.kind === "number" ? base : undefined;
      },
    };
  }

  /**
   * Calls the function for messages inside another message. Generated messages never reach the limit of a longer length
   * type.
   */
  #callNested(extent: Extent, family: Family | undefined): string {
    if (family === undefined) throw new Error("only fields of messages hold messages");
    const version = this.#versionArgument();
    const call = `${nestedName(family)}(${version})`;
    if (extent.kind !== "prefix" || extent.number.bits > 8) return call;
    const header = family.frame.parts.filter(({ role }) => role !== undefined);
    const headerBits = header.reduce((sum, { step }) => sum + (fixedBits(step, this.#model.all) ?? 0), 0);
    const byteLength = `byteLengthOf${family.typeName}`;
    this.#functions.add(byteLength);
    const size = `${byteLength}(message${version === "" ? "" : `, ${version}`})`;
    return `${call}.filter((message) => ${size} <= ${numberRange(extent.number).max + BigInt(headerBits / 8)})`;
  }

  get #versionParameter(): string {
    return this.#conditions.isVersioned ? "version: ProtocolVersion" : "";
  }

  #versionArgument(): string {
    this.#isVersionUsed = true;
    return this.#conditions.isVersioned ? "version" : "";
  }

  #condition(member: Lifetime, owner?: Lifetime): string {
    const condition = this.#conditions.of(member, owner);
    this.#isVersionUsed ||= condition !== "always" && condition !== "never";
    return condition;
  }

  #use(name: string): string {
    this.#types.add(name);
    return name;
  }

  #function(
    name: string,
    type: string,
    parameters: string,
    doc: readonly string[],
    lines: readonly string[],
    isExported = true,
  ): string {
    // Strict compilers and linters refuse an unused parameter.
    const isUsed = (one: string) =>
      one === "version" ? this.#isVersionUsed : lines.some((line) => line.includes(one));
    const names = parameters.match(/\bversion(?=:)|\w+\$(?=:)|\$levels(?= =)/g) ?? [];
    const unused = names.filter((one) => !isUsed(one)).map((one) => `void ${one};`);
    this.#isVersionUsed = false;
    const text = [...unused, ...lines].map((line) => `  ${line}`).join("\n");
    const start = `${isExported ? "export " : ""}function ${name}(${parameters}): fc.Arbitrary<${this.#use(type)}> {`;
    return ["", commentText(...doc), start, text, "}"].join("\n");
  }
}

/** The messages of a family. The parts of a frame before the tag belong to each of them. */
function messagesOf({ frame }: Family): readonly Owner[] {
  if (frame.type !== undefined) return [{ type: frame.type, parts: fieldsOf(frame) }];
  const opening = fieldsOf(frame);
  return frame.parts
    .flatMap(({ step }) => (step.kind === "choice" ? ownersOf(step) : []))
    .map((owner) => {
      return { ...owner, parts: [...opening, ...owner.parts] };
    });
}

/** The messages or cases of a choice. */
function ownersOf(choice: ChoiceStep): readonly Owner[] {
  return choice.cases.flatMap((one) => {
    const { step } = one;
    if (step.kind !== "sequence" || step.type === undefined) return [];
    return [{ type: step.type, parts: fieldsOf(step), tag: tagOf(choice, one) }];
  });
}

function tagOf(choice: ChoiceStep, one: Case): OwnerTag | undefined {
  const { by } = choice;
  if (by.kind !== "prefix" || by.name === undefined) return undefined;
  const tag = { name: by.name, step: by.tag, isProperty: keepsTag(one) };
  if (one.isOther && by.tag.kind === "number") return { ...tag, expression: unknownNumbers(by.tag, takenTags(choice)) };
  const tags = (one.isOther ? [unlistedTag(choice) ?? ""] : one.is).map(plainText).join(", ");
  return {
    ...tag,
    expression: tag.isProperty ? `fc.constantFrom(${tags})` : widenedTag(tags, by.tag.kind === "number"),
  };
}

/**
 * A placeholder for a value that would be too deep, or that the version lacks. If an earlier field requires the value,
 * the encoder refuses the message, which is drawn again.
 */
const unwritable = "fc.constant(undefined as never)";

/** The greatest size that a field gives to the lists of other types. */
const sizeMax = 64;

function nestedName({ typeName }: Family): string {
  return `$held${typeName.replace(/Message$/, "")}`;
}

function recordText(lines: readonly string[], indentation: string): string {
  const inner = `${indentation}    `;
  const properties = lines.map((line) => `${inner}${line},\n`).join("");
  const object = lines.length === 0 ? "{}" : `{\n${properties}${indentation}  }`;
  return `fc.record(\n${indentation}  ${object},\n${indentation}  { noNullPrototype: true },\n${indentation})`;
}

function plainText(plain: Plain): string {
  return typeof plain === "string" ? JSON.stringify(plain) : String(plain);
}

/** Whether a number or text is a value of a step. Names and flags come up often enough by themselves. */
function isAccepted(plain: Plain, step: Step, { all, numberNamed }: ValueContext): boolean {
  const base = baseOf(step, all);
  if (base.kind === "bytes" && typeof plain === "string")
    return isAcceptedText(plain, acceptedValues(step, all, numberNamed));
  if (base.kind !== "number" || base.value !== "number" || typeof plain !== "number") return false;
  const { extent, not } = acceptedValues(step, all, numberNamed);
  const isWithin = extent === undefined || (plain >= extent.min && plain <= extent.max);
  return isWithin && !not.includes(String(plain));
}

/** `createSession` for `CreateSession`. Names that TypeScript or the file itself uses get an underscore. */
function functionName(typeName: string): string {
  const name = camelCase(typeName);
  return reservedWords.has(name) || name === "fc" || name === "version" ? `${name}_` : name;
}

/** `version < 2` for `version >= 2` */
function negated(condition: string): string {
  const parts = condition.split(" && ");
  return parts.map((part) => part.replace(/>=|</, (sign) => (sign === "<" ? ">=" : "<"))).join(" || ");
}

const sharedFunctionTexts: Readonly<Record<SharedFunction, string>> = {
  $text: `
/** Texts of a length in UTF-8: printable ASCII, or any characters where there is room for four bytes each. */
function $text(min: number, max: number): fc.Arbitrary<string> {
  const limit = (value: number) => (value === Infinity ? {} : { maxLength: value });
  const ascii = fc.string({ unit: "grapheme-ascii", minLength: min, ...limit(max) });
  const charactersMax = Math.floor(max / 4);
  if (charactersMax < min) return ascii;
  return fc.oneof(ascii, fc.string({ unit: "binary", minLength: min, ...limit(charactersMax) }));
}`,
  $singleBytes: `
/** Texts of an encoding with one byte for each character: ASCII, and the characters of the bytes above it. */
function $singleBytes(upper: readonly number[], min: number, max: number): fc.Arbitrary<string> {
  const codes = [...Array.from({ length: 128 }, (_, code) => code), ...upper];
  const unit = fc.constantFrom(...codes.map((code) => String.fromCharCode(code)));
  return fc.string({ unit, minLength: min, ...(max === Infinity ? {} : { maxLength: max }) });
}`,
  $writable: `
/** A filter for the messages that an encoder takes. It throws the encoder's error if hardly any message passes. */
function $writable<Message>(encode: (message: Message) => unknown): (message: Message) => boolean {
  let refusals = 0;
  return (message) => {
    try {
      encode(message);
      refusals = 0;
    } catch (error) {
      if (++refusals > 10_000) throw error;
    }
    return refusals === 0;
  };
}`,
  $matching: `
/** Texts like a pattern, of a length in UTF-8. */
function $matching(pattern: globalThis.RegExp, min: number, max: number): fc.Arbitrary<string> {
  const bytes = (character: string) => (character < "\u0080" ? 1 : character < "\u0800" ? 2 : character.length === 1 ? 3 : 4);
  return fc.stringMatching(pattern).filter((text) => {
    const length = Array.from(text).reduce((sum, character) => sum + bytes(character), 0);
    return length >= min && length <= max;
  });
}`,
};
