import type { NumberRange } from "../model/model.ts";

/** What a reader of streams does to find the end of a frame. `FrameInstruction` of hawser/wire explains each instruction. */
export type Instruction =
  | Simple
  | Readonly<
      | { op: "store" | "load" | "save" | "restore"; register: number }
      | { op: "branch"; ranges: readonly (readonly [number, number, number])[]; target: number }
      | { op: "repeat"; size: number; target: number }
      | { op: "next" | "call"; target: number }
    >;

type Simple = Readonly<
  | { op: "skip"; bits: number }
  | { op: "take" | "align"; size: number }
  | { op: "until"; byte: number }
  | { op: "expect"; bytes: readonly number[]; code: RefusalCode; path: string }
  | { op: "read"; bits: number; isSigned: boolean; order: "big" | "little" | "lowFirst" }
  | { op: "varint"; size: number; isSigned: boolean; path: string }
  | { op: "match"; texts: readonly (readonly number[])[]; isPrefix: boolean }
  | { op: "scale"; times: number; more: number; path: string }
  | { op: "mark" | "last" | "return" | "length" | "end" }
  | { op: "refuse"; code: RefusalCode; path: string; problem: string }
>;

export type RefusalCode =
  `ERR_WIRE_${"BAD_SIGNATURE" | "UNSUPPORTED_VERSION" | "UNKNOWN_DISCRIMINATOR" | "OUT_OF_RANGE" | "INVALID_VALUE" | "TOO_DEEP"}`;

/** Instructions as a tree, with names in the place of registers and targets. */
export type Statement =
  | Simple
  | Readonly<
      | { op: "store" | "load" | "save" | "restore"; name: string }
      | { op: "switch"; cases: readonly SwitchCase[]; otherwise: Block }
      | { op: "loop"; size: number; body: Block }
      | { op: "call"; name: string }
    >;

export type Block = readonly Statement[];

export interface SwitchCase {
  readonly ranges: readonly NumberRange[];
  readonly body: Block;
}

/** A switch on the current number. Cases with the same body share it. */
export function switchOn(cases: readonly SwitchCase[], otherwise: Block): Block {
  const byBody = new Map<string, SwitchCase>();
  for (const { ranges, body } of cases) {
    const key = JSON.stringify(body);
    byBody.set(key, { ranges: [...(byBody.get(key)?.ranges ?? []), ...ranges], body });
  }
  byBody.delete(JSON.stringify(otherwise));
  return byBody.size === 0 ? otherwise : [{ op: "switch", cases: [...byBody.values()], otherwise }];
}

export function only(number: number): readonly NumberRange[] {
  return [{ min: number, max: number }];
}

/** The registers that a block writes or reads, without its calls. */
export function registersIn(block: Block, op: "store" | "load"): readonly string[] {
  return block.flatMap((statement) => {
    if (statement.op === op) return [statement.name];
    if (statement.op === "loop") return registersIn(statement.body, op);
    if (statement.op !== "switch") return [];
    return [...statement.cases.map(({ body }) => body), statement.otherwise].flatMap((body) => registersIn(body, op));
  });
}

/** Joins neighbouring skips. */
export function merged(block: Block): Block {
  const statements: Statement[] = [];
  for (const statement of block) {
    const last = statements.at(-1);
    if (statement.op === "skip" && last?.op === "skip")
      statements.splice(-1, 1, { op: "skip", bits: last.bits + statement.bits });
    else if (statement.op !== "skip" || statement.bits !== 0) statements.push(statement);
  }
  return statements;
}

/** Lays out a frame's block, then the blocks that it calls. */
export function assemble(main: Block, routines: ReadonlyMap<string, Block>): readonly Instruction[] {
  const assembler = new Assembler();
  assembler.block(main, "end");
  const starts = new Map<string, number>();
  // The list grows while routines call further ones.
  for (const { name } of assembler.calls) {
    if (starts.has(name)) continue;
    starts.set(name, assembler.code.length);
    assembler.block(routines.get(name) ?? [], "return");
  }
  for (const { name, at } of assembler.calls) assembler.code[at] = { op: "call", target: starts.get(name) ?? 0 };
  return assembler.code;
}

class Assembler {
  readonly code: Instruction[] = [];
  readonly calls: { readonly name: string; readonly at: number }[] = [];
  readonly #registers = new Map<string, number>();
  /** Where each case starts that ends its frame or routine. Equal cases, as of one message in many versions, share their code. */
  readonly #finalCases = new Map<string, number>();

  /** `last` follows the block. The cases of a final switch each get their own copy of it, which saves a jump. */
  block(block: Block, last?: "end" | "return"): void {
    const statements = merged(block);
    const final = statements.at(-1);
    for (const statement of statements) this.#statement(statement, statement === final ? last : undefined);
    if (last !== undefined && final?.op !== "switch" && final?.op !== "refuse") this.code.push({ op: last });
  }

  #statement(statement: Statement, last: "end" | "return" | undefined): void {
    const { code } = this;
    const at = code.length;
    if (statement.op === "switch") this.#switch(statement.cases, statement.otherwise, last);
    else if (statement.op === "loop") {
      code.push(placeholder);
      this.block(statement.body);
      code.push({ op: "next", target: at + 1 });
      code[at] = { op: "repeat", size: statement.size, target: code.length };
    } else if (statement.op === "call") {
      this.calls.push({ name: statement.name, at });
      code.push(placeholder);
    } else if ("name" in statement) {
      const register = this.#registers.get(statement.name) ?? this.#registers.size;
      this.#registers.set(statement.name, register);
      code.push({ op: statement.op, register });
    } else code.push(statement);
  }

  #switch(cases: readonly SwitchCase[], otherwise: Block, last: "end" | "return" | undefined): void {
    const { code } = this;
    const at = code.push(placeholder) - 1;
    const bodies = [otherwise, ...cases.map(({ body }) => body)];
    const jumps: number[] = [];
    const starts = bodies.map((body, index) => {
      const start = code.length;
      // The default case must follow its branch.
      const isShareable = last !== undefined && index > 0;
      const shared = isShareable ? this.#finalCases.getOrInsert(`${last} ${JSON.stringify(body)}`, start) : start;
      if (shared !== start) return shared;
      this.block(body, last);
      const goesOn = last === undefined && body.at(-1)?.op !== "refuse" && index < bodies.length - 1;
      if (goesOn) jumps.push(code.push(placeholder) - 1);
      return start;
    });
    for (const jump of jumps) code[jump] = { op: "branch", ranges: [], target: code.length };
    const ranges = cases.flatMap((one, index) =>
      one.ranges.map(({ min, max }): Target => [min, max, starts[index + 1] ?? 0]),
    );
    code[at] = { op: "branch", ranges: joined(ranges), target: at + 1 };
  }
}

type Target = [min: number, max: number, target: number];

/** Sorts ranges, and joins neighbours that have the same target. */
function joined(ranges: readonly Target[]): readonly Target[] {
  const all: Target[] = [];
  for (const range of ranges.toSorted(([one], [other]) => one - other)) {
    const last = all.at(-1);
    if (last !== undefined && last[2] === range[2] && range[0] <= last[1] + 1) last[1] = Math.max(last[1], range[1]);
    else all.push(range);
  }
  return all;
}

const placeholder: Instruction = { op: "end" };
