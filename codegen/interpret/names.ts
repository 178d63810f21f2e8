import type { Part, Plain } from "../model/model.ts";
import type { Value } from "./value.ts";

/** What an earlier part says, for the parts that use it as a length, count, tag or flag. */
export interface Known {
  readonly number: number | bigint | undefined;
  /** The name of the number, or the text. */
  readonly value: Value | undefined;
  /** Offset in the frame. */
  readonly at?: number;
  /** The path of a length, count or flag that encoders compute. */
  readonly computedAs?: string | undefined;
}

/** The earlier parts by name. */
export type Names = Map<string, Known> & { unused?: Watcher };

/** Is told which earlier parts are used, and finds those that are not. */
interface Watcher {
  readonly use: (name: string) => void;
  readonly after: (field: Part | undefined, names: ReadonlyMap<string, Known>) => Error | undefined;
}

/** A value that is not a number. */
export function known(value: Value | undefined): Known {
  return { value, number: undefined };
}

/** Whether an earlier part is one of the numbers or names that a case or condition lists. */
export function isAmong(known: Known | undefined, plains: readonly Plain[]): boolean {
  return plains.some((plain) => {
    if (typeof plain === "string") return known?.value === plain;
    return known?.number !== undefined && BigInt(known.number) === BigInt(plain);
  });
}
