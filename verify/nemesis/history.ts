import type { Outcome } from "hawser/client";
import type { Chance } from "../shared/chance.ts";

/**
 * One operation on a register as its client saw it; one line of a history. Times are microseconds of one monotonic
 * clock. Each key is a register that begins with 0. Every write and swap of a run writes a different number.
 */
export interface Operation {
  /** A process has one operation at a time. If it does not learn the result of an operation, it never appears again. */
  readonly process: number;
  readonly f: "write" | "read" | "cas";
  readonly key: string;
  /** The written value, the expected and new value of a `cas`, or null for a read. */
  readonly in: number | readonly [expected: number, written: number] | null;
  /** The value of a read, or whether a `cas` took effect. `null` for a write, and if the result is unknown. */
  readonly out: number | boolean | null;
  readonly invoke: number;
  /** `null` if the operation may take effect at any time after `invoke`, or never. */
  readonly return: number | null;
  /** The outcome and error code that the client got instead of a result. */
  readonly failure?: { readonly outcome: Outcome; readonly code: string };
}

/** Processes are numbered by client: the callers of client 3 are 3,000,001, 3,000,002, … */
export const PROCESSES_PER_CLIENT = 1_000_000;

/** The client to which an operation belongs. */
export function clientOf({ process }: Operation): number {
  return Math.floor(process / PROCESSES_PER_CLIENT);
}

/** Whether the client learned the result. */
export function isAnswered(operation: Operation): boolean {
  return operation.return !== null && operation.failure === undefined;
}

/** The value that an operation writes, if any. */
export function writtenBy({ f, in: input }: Operation): number | undefined {
  if (f === "read") return undefined;
  return typeof input === "number" ? input : input?.[1];
}

/** The value that an operation needs in the register: the result of a read, or the expected value of a `cas`. */
export function lookedForBy({ f, in: input, out }: Operation): number | undefined {
  if (f === "read") return typeof out === "number" ? out : undefined;
  return typeof input === "object" && input !== null ? input[0] : undefined;
}

/**
 * The operations by key that a checker needs. Operations that were not applied, and reads without an answer, are
 * omitted.
 */
export function registersOf(history: Iterable<Operation>): ReadonlyMap<string, readonly Operation[]> {
  const byKey = new Map<string, Operation[]>();
  for (const operation of history) {
    if (operation.failure?.outcome === "not-applied" || (operation.f === "read" && operation.out === null)) continue;
    const operations = byKey.get(operation.key) ?? [];
    operations.push(operation);
    byKey.set(operation.key, operations);
  }
  return byKey;
}

/** One line of a history. */
export function toLine(operation: Operation): string {
  return `${JSON.stringify(operation)}\n`;
}

/** A description for people: `process 3: cas k7 12 → 15 was true, 1.204 to 1.209 s`. */
export function describeOperation({ process, f, key, in: input, out, ...times }: Operation): string {
  const what = typeof input === "object" && input !== null ? input.join(" → ") : input;
  const result = out === null ? "" : ` ${f === "read" ? "saw" : "was"} ${out}`;
  const end = times.return === null ? "no answer" : seconds(times.return);
  return `process ${process}: ${f} ${key}${what === null ? "" : ` ${what}`}${result}, ${seconds(times.invoke)} to ${end}`;
}

function seconds(microseconds: number): string {
  return `${(microseconds / 1e6).toFixed(6)} s`;
}

/** One of the registers that are in use at this time of the history. */
export function anyRegister(atUs: number, chance: Chance): string {
  return `r${Math.floor(atUs / REGISTERS_FOR_US)}.${chance.below(REGISTERS)}`;
}

/** Number of registers in use. After some time others replace them, so that the history of each stays short. */
const REGISTERS = 24;
const REGISTERS_FOR_US = 10_000_000;
