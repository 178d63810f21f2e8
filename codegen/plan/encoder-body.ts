import type { BitOrder } from "../model/bit-layout.ts";
import type { Decider, Family, NamedStep, NumberStep, Plain, SequenceStep, VersionModel } from "../model/model.ts";
import { camelCase } from "../model/naming.ts";
import type { Block, Refusal, Site, Statement, Term, Variable, WritePath } from "./encoder-program.ts";
import { bytesFollow, type GivenFields, type Inherited, Nesting } from "./inherited.ts";
import type { Shapes } from "./shapes.ts";
import { binary, here, type Operand, offsetShape, plus, term, variable } from "./terms.ts";

/** What a function of an encoder is planned for. */
export interface EncoderContext {
  readonly shapes: Shapes;
  readonly version: VersionModel;
  /** `undefined` in types, which cannot hold messages. */
  readonly family: Family | undefined;
  /** These plan other functions, and return their keys. */
  readonly typeFunction: (step: NamedStep, inherited: Inherited) => string;
  readonly heldFunction: () => string;
  /** Plans the fields of a struct without a function of its own. `given` has the fields around it. */
  readonly inline: (
    body: EncoderBody,
    place: { readonly path: WritePath },
    step: SequenceStep,
    value: Term,
    given: GivenFields,
  ) => void;
}

/** Collects the statements of one function of an encoder, and knows the fields and depths around its value. */
export class EncoderBody {
  readonly context: EncoderContext;
  readonly inherited: Inherited;
  readonly parameters: readonly Variable[];
  /** The earlier fields that the program gives, and constants. */
  readonly given: Map<string, Term>;
  readonly nesting: Nesting<Term>;
  /** Set in a `bitRun`. `used` counts the bits of the last byte that are taken. */
  run: { readonly used: Variable; readonly order: BitOrder } | undefined;
  /** For each open length with the check `movesPadding`, whether it counts a message with padding. The innermost is last. */
  readonly paddingFlags: Variable[] = [];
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
    if (this.run === undefined) this.add({ op: "number", step, value });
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

  /** Plans a value after which bytes follow under a condition. */
  followedIf(condition: Term, plan: () => void): void {
    const outer = this.isFollowed;
    this.given.set(bytesFollow, condition);
    plan();
    this.given.set(bytesFollow, outer);
  }

  /** The variable is left out if nothing uses it. */
  let(name: string, role: string, value: Term): Variable {
    const into = variable(name, role, value.shape);
    this.add({ op: "let", into, value });
    return into;
  }

  /** Returns what `plan` adds. */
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
    return { kind: "field", of, name, shape: this.context.shapes.field(of.shape, name) };
  }

  earlier(name: string): Term {
    const found = name === bytesFollow ? this.isFollowed : this.given.get(name);
    if (found === undefined) throw new Error(`the field ${name} is used before it is written`);
    return found;
  }

  /** The earlier field, or the field of one, that decides on a value. */
  deciding({ part, path = [] }: Decider): Term {
    return path.reduce((of, name) => this.field(of, name), this.earlier(part));
  }

  /** What a decider is compared with: the numbers for the names of an enum, and other values as they are. */
  plainsFor({ shape }: Term, plains: readonly Plain[]): readonly Plain[] {
    const { shapes } = this.context;
    const names = shapes.resolved(shape).kind === "enum" ? shapes.declared("enum", shape).step.names : [];
    return plains.map((plain) => names?.find(({ name }) => name === plain)?.number ?? plain);
  }
}

/** A body without the variables that nothing reads. Some compilers refuse them. */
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
  return one.op === "each" ? { ...one, isUnused: !read.has(one.into) && !read.has(one.by) } : one;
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

/** The properties of statements and terms that have blocks, or parts of the model. */
const notRead: ReadonlySet<string> = new Set(["body", "otherwise", "cases", "shape", "step", "literal", "version"]);
