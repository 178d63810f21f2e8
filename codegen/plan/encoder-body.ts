import type { BitOrder } from "../model/bit-layout.ts";
import type { Decider, Family, NamedStep, NumberStep, Plain, SequenceStep, VersionModel } from "../model/model.ts";
import { camelCase } from "../model/naming.ts";
import type { Block, Refusal, Site, Statement, Term, Variable, WritePath } from "./encoder-program.ts";
import type { Substitute } from "./encoder-rules.ts";
import { bytesFollow, type GivenFields, type Inherited, Nesting } from "./inherited.ts";
import { literalOf } from "./literals.ts";
import { flagAsInteger } from "./numbers.ts";
import { type IntegerShape, integerShape, type Shapes } from "./shapes.ts";
import { binary, here, type Operand, offsetShape, plus, term, variable } from "./terms.ts";

/** Describes a language whose types hold more values than their shapes. Its encoders need further checks. */
export interface WiderTypes {
  /** Whether a map can have a key twice. */
  readonly repeatsKeys?: boolean;
  /** The integer type in which programs hold a number. */
  readonly holderOf?: (shape: IntegerShape) => IntegerShape;
  /** The condition that a field or an element is a null reference; `undefined` if it cannot be one. */
  readonly isNull?: (value: Term, isElement: boolean) => Term | undefined;
}

/** What the planner of an encoder function needs from its surroundings. */
export interface EncoderContext extends WiderTypes {
  readonly shapes: Shapes;
  readonly version: VersionModel;
  /** `undefined` inside named types, which cannot contain messages. */
  readonly family: Family | undefined;
  readonly substitutesOf: (enumName: string) => readonly Substitute[];
  /** These two plan other functions, and return their keys. */
  readonly typeFunction: (step: NamedStep, inherited: Inherited) => string;
  readonly nestedFunction: () => string;
  /** Plans the fields of a struct inline, without a separate function. `given` has the outer fields. */
  readonly inline: (
    body: EncoderBody,
    place: { readonly path: WritePath },
    step: SequenceStep,
    value: Term,
    given: GivenFields,
  ) => void;
}

/**
 * Collects the statements of one encoder function, and tracks the outer fields and nesting depths that are in scope.
 */
export class EncoderBody {
  readonly context: EncoderContext;
  readonly inherited: Inherited;
  readonly parameters: readonly Variable[];
  /** The earlier fields whose values the program supplies, and the constants. */
  readonly given: Map<string, Term>;
  readonly nesting: Nesting<Term>;
  /** Set inside a `bitRun`. `used` counts the bits of the last byte that are already written. */
  run: { readonly used: Variable; readonly order: BitOrder } | undefined;
  /**
   * One flag for each enclosing length with the check `movesPadding`: whether it counts a padded message. The innermost
   * is last.
   */
  readonly paddingFlags: Variable[] = [];
  readonly #substituted = new Set<Term>();
  #statements: Statement[] = [];

  constructor(context: EncoderContext, inherited: Inherited) {
    const fields = [...inherited.fields].map(([name, step]) => variable(camelCase(name), "", context.shapes.of(step)));
    const depths = inherited.depths.map((type) => [type, variable(`depthOf${type}`, "", offsetShape)] as const);
    this.context = context;
    this.inherited = inherited;
    this.parameters = [...fields, ...depths.map(([, parameter]) => parameter)];
    this.given = new Map([...inherited.fields.keys()].map((name, index) => [name, fields[index] as Term]));
    this.nesting = new Nesting<Term>(depths);
  }

  add(statement: Statement): void {
    this.#statements.push(statement);
  }

  /** The offset of the byte in which the next value begins. */
  get here(): Term {
    return this.run === undefined ? here : binary(here, "-", binary(plus(this.run.used, 7), "/", 8));
  }

  /** Appends an integer that is known to fit. */
  number(step: NumberStep, value: Term): void {
    if (step.trueByte !== undefined) {
      const byte = flagAsInteger(step);
      const into = this.let("flag", "Byte", { ...term(0), shape: integerShape(byte) });
      this.add({ op: "if", condition: value, body: [{ op: "set", into, value: term(step.trueByte) }] });
      this.number(byte, into);
    } else if (this.run === undefined) this.add({ op: "number", step, value });
    else {
      const isNumber = value.kind === "literal" && typeof value.value === "bigint";
      const bits = isNumber ? term(BigInt.asUintN(step.bits, value.value as bigint)) : value;
      this.add({ op: "putBits", ...this.run, bits: step.bits, value: bits });
    }
  }

  /** Whether bytes follow the value that is being planned. */
  get isFollowed(): Term {
    return this.given.get(bytesFollow) ?? term(false);
  }

  /** Runs `plan` for a value that is followed by more bytes if `condition` holds. */
  followedIf(condition: Term, plan: () => void): void {
    const outer = this.isFollowed;
    this.given.set(bytesFollow, condition);
    plan();
    this.given.set(bytesFollow, outer);
  }

  /** Declares a variable. `withoutUnused` later removes it if nothing reads it. */
  let(name: string, role: string, value: Term): Variable {
    const into = variable(name, role, value.shape);
    this.add({ op: "let", into, value });
    return into;
  }

  /** Runs `plan`, and returns the statements that it adds as a separate block. */
  block(plan: () => void): Block {
    const outer = this.#statements;
    this.#statements = [];
    plan();
    const inner = this.#statements;
    this.#statements = outer;
    return inner;
  }

  fail(condition: Term | undefined, name: Refusal["name"], { path, at }: Site, ...details: readonly Operand[]): void {
    this.add({ op: "fail", condition, error: { name, path, at, details: details.map(term) } });
  }

  refuseNull(value: Term, path: WritePath, isElement: boolean): void {
    const isNull = this.context.isNull?.(value, isElement);
    if (isNull !== undefined) this.fail(isNull, "invalidValue", { path, at: this.here }, "null", "a value");
  }

  ifPresent(name: string, value: Term, plan: (present: Term) => void, otherwise = (): void => {}): void {
    const into = variable(name, "", this.context.shapes.inside(value.shape));
    this.add({ op: "ifPresent", value, into, body: this.block(() => plan(into)), otherwise: this.block(otherwise) });
  }

  call(key: string, value: Term, { fields, depths }: Inherited, path: WritePath | undefined): void {
    const counts = depths
      .map((type) => this.nesting.depthOf(type))
      .map(({ parameter, more }) => (parameter === undefined ? term(more) : plus(parameter, more)));
    const inherited = [...[...fields.keys()].map((name) => this.earlier(name)), ...counts];
    this.add({ op: "call", key, value, inherited, path });
  }

  field(of: Term, name: string): Term {
    const { shapes } = this.context;
    const { shape, isWrapped } = shapes.declaredField(of.shape, name);
    return { kind: "field", of, name, shape: isWrapped ? shapes.inside(shape) : shape };
  }

  /** The value with its `olderAs`, if it is a value of an enum that the version lacks. */
  substituted(name: string, value: Term): Term {
    const { shapes, substitutesOf } = this.context;
    const { shape } = value;
    const substitutes =
      shapes.resolved(shape).kind === "enum" ? substitutesOf(shapes.declared("enum", shape).name) : [];
    if (substitutes.length === 0 || this.#substituted.has(value)) return value;
    const constant = (one: string): Term => ({ kind: "constant", literal: literalOf(one, shape, shapes), shape });
    const into = this.let(name, "Older", value);
    for (const { lacking, written } of substitutes) {
      const set = { op: "set", into, value: constant(written.name) } as const;
      this.add({ op: "if", condition: binary(into, "==", constant(lacking.name)), body: [set] });
    }
    this.#substituted.add(into);
    return into;
  }

  earlier(name: string): Term {
    const found = name === bytesFollow ? this.isFollowed : this.given.get(name);
    if (found === undefined) throw new Error(`the field ${name} is used before it is written`);
    return found;
  }

  /** The earlier field, or the property of one, that a `when` or `by` refers to. */
  deciding({ part, path = [] }: Decider): Term {
    const value = path.reduce((of, name) => this.field(of, name), this.earlier(part));
    // An earlier field has been substituted when it was written, but its properties have not.
    return path.length === 0 ? value : this.substituted(part, value);
  }

  /**
   * The values to compare with the field that a `when` or `by` refers to. Names of enum values become their numbers, and
   * other values stay.
   */
  plainsFor({ shape }: Term, plains: readonly Plain[]): readonly Plain[] {
    const { shapes } = this.context;
    const names = shapes.resolved(shape).kind === "enum" ? shapes.declared("enum", shape).step.names : [];
    return plains.map((plain) => names?.find(({ name }) => name === plain)?.number ?? plain);
  }
}

/** Removes the variables that nothing reads, because some compilers refuse them. */
export function withoutUnused(body: Block, read: Set<unknown> = new Set()): Block {
  return body
    .toReversed()
    .flatMap((one): Statement[] => {
      if (one.op === "let" && !read.has(one.into)) return [];
      const pruned = markedIfUnused(
        withBlocks(one, (block) => withoutUnused(block, read)),
        read,
      );
      for (const [name, value] of Object.entries(one)) if (!notRead.has(name)) noteVariables(value, read);
      return [pruned];
    })
    .reverse();
}

/** Marks a statement that must stay although nothing reads its variables. */
function markedIfUnused(one: Statement, read: ReadonlySet<unknown>): Statement {
  if (one.op === "narrow") return { ...one, isUnused: !read.has(one.into) };
  if (one.op !== "each") return one;
  const isItemUnused = !read.has(one.into);
  return { ...one, isItemUnused, isUnused: isItemUnused && !read.has(one.by) };
}

function withBlocks(one: Statement, change: (block: Block) => Block): Statement {
  return {
    ...one,
    ...("body" in one ? { body: change(one.body) } : {}),
    ...("otherwise" in one ? { otherwise: change(one.otherwise) } : {}),
    ...("cases" in one ? { cases: one.cases.map((each) => ({ ...each, body: change(each.body) })) } : {}),
  } as Statement;
}

function noteVariables(value: unknown, read: Set<unknown>): void {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return;
  if ("kind" in value && value.kind === "variable") read.add(value);
  else for (const [name, inner] of Object.entries(value)) if (!notRead.has(name)) noteVariables(inner, read);
}

/**
 * Properties of statements and terms that the search for reads skips, because they hold blocks or parts of the model.
 */
const notRead: ReadonlySet<string> = new Set(["body", "otherwise", "cases", "shape", "step", "literal", "version"]);
