import type { CodeBlockWriter } from "ts-morph";
import type { NumberStep, Scale } from "../../model/model.ts";
import { maxValueOf } from "../../plan/numbers.ts";
import { throwIf } from "./codec-file.ts";
import { setFunction } from "./number-functions.ts";

/** What a number counts. Every member but the last is an expression. */
export interface Counted {
  readonly path: string;
  readonly at: string;
  readonly length: string;
  readonly unit: "bytes" | "entries";
}

/** An earlier number that the code sets when it knows what the number counts. */
export interface LaterNumber {
  readonly step: NumberStep;
  /** The statement that sets it. */
  readonly set: (number: string) => string;
  /** The variable with what was said, if several parts say it. */
  readonly said: string | undefined;
}

/** Numbers and flags that follow from later values. */
export class LaterNumbers {
  readonly #writer: CodeBlockWriter;
  readonly #numbers = new Map<string, LaterNumber>();
  readonly #flags = new Map<string, string>();

  constructor(writer: CodeBlockWriter) {
    this.#writer = writer;
  }

  add(name: string, number: LaterNumber): void {
    this.#numbers.set(name, number);
  }

  has(name: string): boolean {
    return this.#numbers.has(name);
  }

  /** A flag is set if there is a value in the variable `first`. */
  addFlag(name: string, first: string): void {
    this.#flags.set(name, first);
  }

  flag(name: string): { readonly first: string } | undefined {
    const first = this.#flags.get(name);
    return first === undefined ? undefined : { first };
  }

  /** Emits code that sets an earlier number. */
  say(name: string, scale: Scale, counted: Counted): void {
    const later = this.#numbers.get(name);
    if (later === undefined) return;
    const { said, step, set } = later;
    const number = emitNumberChecks(this.#writer, step, scale, counted);
    if (said !== undefined) {
      const error = `wire.otherNumber(${counted.path}, ${counted.at}, ${JSON.stringify(name)}, ${number}, ${said})`;
      throwIf(this.#writer, `${said} !== -1 && ${said} !== ${number}`, error);
      this.#writer.writeLine(`${said} = ${number};`);
    }
    this.#writer.writeLine(set(number));
  }
}

/** Emits code that writes the number for a length or count at `place`. `check` emits what else is checked before. */
export function emitNumber(
  writer: CodeBlockWriter,
  step: NumberStep,
  scale: Scale,
  counted: Counted,
  place: string,
  check?: () => void,
): void {
  const number = emitNumberChecks(writer, step, scale, counted);
  check?.();
  writer.writeLine(`${setFunction(step)}(target, ${place}, ${number});`);
}

/** Whether a number can say every length, so that nothing is checked. */
export function saysEveryLength(step: NumberStep, { times, more }: Scale): boolean {
  return times === 1 && more >= 0 && maxValueOf(step) - more >= Number.MAX_SAFE_INTEGER;
}

/** Emits checks that a number can say a length or count, and returns the expression for it. */
export function emitNumberChecks(
  writer: CodeBlockWriter,
  step: NumberStep,
  { times, more }: Scale,
  { path, at, length, unit }: Counted,
): string {
  const max = maxValueOf(step) * times - more;
  const outOfRange = unit === "bytes" ? "lengthOutOfRange" : "countOutOfRange";
  const refuse = (condition: string, limit: string) =>
    throwIf(writer, condition, `wire.${outOfRange}(${path}, ${at}, ${length}, ${JSON.stringify(limit)})`);
  if (max < Number.MAX_SAFE_INTEGER)
    throwIf(writer, `${length} > ${max}`, `wire.tooLarge(${path}, ${at}, ${length}, "${unit}", ${max})`);
  if (more < 0) refuse(`${length} < ${-more}`, `the smallest is ${-more}`);
  const sum = more === 0 ? length : more > 0 ? `${length} + ${more}` : `${length} - ${-more}`;
  if (times === 1) return sum;
  refuse(`(${sum}) % ${times} !== 0`, `which is no multiple of ${times}${more === 0 ? "" : ` less ${more}`}`);
  return `(${sum}) / ${times}`;
}
