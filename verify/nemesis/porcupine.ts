import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** One operation on a register, which begins with 0. Every write and swap of a run writes another number. */
export interface Operation {
  readonly client: number;
  readonly f: "write" | "read" | "cas";
  readonly key: string;
  /** The written value, the expected and the new value of a `cas`, or null for a read. */
  readonly in: number | readonly [expected: number, written: number] | null;
  /** The value of a read, or whether a write or a `cas` took effect. `null` if that is unknown. */
  out: number | boolean | null;
  readonly invoke: number;
  /** `null` if the operation may take effect at any time after `invoke`, or never. */
  readonly return: number | null;
}

/**
 * The registers for whose operations [Porcupine](https://github.com/anishathalye/porcupine) finds no valid order. Needs
 * Go.
 */
export function notLinearizable(operations: readonly Operation[]): readonly { key: string; verdict: string }[] {
  const cwd = join(import.meta.dirname, "porcupine");
  return JSON.parse(execFileSync("go", ["run", "."], { cwd, input: JSON.stringify(operations), encoding: "utf8" }));
}
