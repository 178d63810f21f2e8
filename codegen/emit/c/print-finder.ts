import type { Instruction } from "../../stream/instructions.ts";
import { type CWriter, quoted, sized } from "./c-text.ts";
import type { CodecFile } from "./codec-file.ts";

/**
 * Prints the function that finds the end of a frame, and returns its name. The function can stop for more bytes and
 * resume at the step `state->next`, so it reads each byte once.
 */
export function printFinder(file: CodecFile, wanted: string, instructions: readonly Instruction[]): string {
  const name = file.names.internal(`finder ${JSON.stringify(instructions)}`, `measure_${wanted}`);
  const resumed = instructions.flatMap(({ op }, at) => (waiting.includes(op) ? [at] : op === "call" ? [at + 1] : []));
  const labels = new Set([...resumed, ...instructions.flatMap(targetsOf)]);
  const body = (writer: CWriter) => {
    writer.line(`${file.runtime("finder")} *state = run->state;`);
    if (instructions.some(({ op }) => op === "return")) writer.line("resume:");
    writer.block("switch (state->next)", () => {
      for (const at of new Set(resumed)) writer.line(`case ${at + 1}: goto step${at};`);
      writer.line("default: break;");
    });
    for (const [at, instruction] of instructions.entries()) {
      if (labels.has(at)) writer.line(`step${at}:`);
      if (waiting.includes(instruction.op)) writer.line(`state->next = ${at + 1};`);
      for (const line of linesOf(file, instruction, at)) writer.line(line);
    }
    if (labels.has(instructions.length)) writer.line(`step${instructions.length}:;`);
  };
  return file.function(name, () => `static void ${name}(wire_run *run)`, body);
}

/** The instructions that can need more bytes. A finder that has reached `end` is asked again until the whole frame is there. */
const waiting: readonly Instruction["op"][] = ["read", "varint", "expect", "until", "match", "end"];

function targetsOf(instruction: Instruction): readonly number[] {
  if (!("target" in instruction)) return [];
  return [instruction.target, ...(instruction.op === "branch" ? instruction.ranges.map(([, , target]) => target) : [])];
}

function linesOf(file: CodecFile, one: Instruction, at: number): readonly string[] {
  const unless = (call: string) => [`if (!${call}) return;`];
  const code = (name: string) => file.code(name.replace("ERR_WIRE_", ""));
  switch (one.op) {
    case "read": {
      const order = { big: "WIRE_BIG", little: "WIRE_LITTLE", lowFirst: "WIRE_LOW_FIRST" }[one.order];
      return unless(`wire_step_read(run, ${one.bits}, ${order}, ${one.isSigned})`);
    }
    case "varint":
      return unless(`wire_step_varint(run, ${one.size}, ${one.isSigned}, ${quoted(one.path)})`);
    case "expect":
      return unless(`wire_step_expect(run, ${sized(one.bytes)}, ${code(one.code)}, ${quoted(one.path)})`);
    case "until":
      return unless(`wire_step_until(run, ${one.byte})`);
    case "match": {
      // A text that the encoding lacks has the byte 256.
      const texts = [...one.texts.entries()].filter(([, text]) => !text.includes(256));
      const found = texts.map(([index, text]) => `wire_step_is(run, ${sized(text)}, ${one.isPrefix}) ? ${index} : `);
      return [...unless("wire_require(run, 0)"), `state->number = ${found.join("")}-1;`];
    }
    case "branch": {
      const isIn = (min: number, max: number) =>
        file.literals.among(
          "state->number",
          { kind: "length" },
          min === max ? { is: [min] } : { ranges: [{ min, max }] },
        );
      return [
        ...one.ranges.map(([min, max, to]) => `if (${isIn(min, max)}) goto step${to};`),
        `goto step${one.target};`,
      ];
    }
    case "skip":
      return [`state->bit += ${one.bits};`];
    case "take":
      return [`wire_step_take(state, wire_product(state->number, ${one.size}));`];
    case "align":
      return [`state->bit += (${one.size * 8} - state->bit % ${one.size * 8}) % ${one.size * 8};`];
    case "scale":
      return [
        `state->number = wire_product(state->number, ${one.times}) - ${one.more};`,
        `if (state->number < 0 && !wire_step_refuse(run, ${code("out_of_range")}, ${quoted(one.path)})) return;`,
      ];
    case "length":
      return unless("wire_step_end(run, (state->bit >> 3) + state->number)");
    case "end":
      return ["if (state->size < 0) wire_step_end(run, (state->bit + 7) >> 3);", "return;"];
    case "mark":
      return ["state->mark = state->bit;"];
    case "refuse":
      return unless(`wire_step_refuse(run, ${code(one.code)}, ${quoted(one.path)})`);
    case "store":
      return [`state->slots[${one.register}] = state->number;`];
    case "load":
      return [`state->number = state->slots[${one.register}];`];
    case "save":
      return [`wire_step_push(state, state->slots[${one.register}]);`];
    case "restore":
      return [`state->slots[${one.register}] = wire_step_pop(state);`];
    case "call":
      return [`wire_step_push(state, ${at + 2});`, `goto step${one.target};`];
    case "return":
      return ["state->next = (unsigned)wire_step_pop(state);", "goto resume;"];
    case "last":
      return ["wire_step_last(state);"];
    case "repeat":
      return [
        `if (!wire_allows(run, (state->bit >> 3) + wire_product(state->number, ${one.size}))) return;`,
        `if (!wire_step_repeat(state, state->number)) goto step${one.target};`,
      ];
    case "next":
      return [`if (wire_step_next(state)) goto step${one.target};`];
  }
}

/** How many numbers the registers and the stack of some instructions can have. `depth` bounds the calls of routines by themselves. */
export function slotsOf(instructions: readonly Instruction[], depth: number): number {
  const starts = [0, ...instructions.flatMap((one) => (one.op === "call" ? [one.target] : []))];
  const sorted = [...new Set(starts)].toSorted((one, other) => one - other);
  const heights = new Map<number, number | undefined>();
  let isRecursive = false;
  const heightOf = (start: number): number => {
    isRecursive ||= heights.has(start) && heights.get(start) === undefined;
    if (heights.has(start)) return heights.get(start) ?? 0;
    heights.set(start, undefined);
    let [height, most] = [0, 0];
    for (const one of instructions.slice(start, sorted[sorted.indexOf(start) + 1])) {
      height += growth[one.op] ?? 0;
      most = Math.max(most, height + (one.op === "call" ? 1 + heightOf(one.target) : 0));
    }
    heights.set(start, most);
    return most;
  };
  const height = heightOf(0);
  const registers = instructions.reduce(
    (most, one) => ("register" in one ? Math.max(most, one.register + 1) : most),
    0,
  );
  // Between two values of a type with a depth, no routine is entered twice.
  const all = instructions.reduce((sum, { op }) => sum + (op === "call" ? 1 : Math.max(0, growth[op] ?? 0)), 0);
  return registers + (isRecursive ? all * (depth + 2) : height);
}

const growth: Partial<Record<Instruction["op"], number>> = { save: 1, restore: -1, repeat: 2, next: -2 };
