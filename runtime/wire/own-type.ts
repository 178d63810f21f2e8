/**
 * Reads and writes a value whose bytes no schema can describe, such as a compressed name. A module exports it, the schema names the module under
 * `functions`, and the type `function<name>` uses it. Anything that a function throws becomes a `WireError` of the value.
 */
export interface OwnType<Value> {
  /**
   * Reads the value that begins at `start`. The function may look at the whole frame, but the value must end by `end`,
   * where the enclosing bytes end.
   */
  read(frame: Uint8Array, start: number, end: number): { readonly value: Value; readonly end: number };
  /** An upper bound for the number of bytes that `write` needs. It must not throw. */
  sizeMax(value: Value): number;
  /** Writes the value at `start` and returns where it ends. */
  write(value: Value, target: Uint8Array, start: number, frame: WrittenFrame): number;
}

/** What a function can know about the frame that is being written. */
export interface WrittenFrame {
  /** Where the frame begins in the target. */
  readonly start: number;
  /** Storage for custom functions. It is empty when a frame begins, and keeps its entries until the frame ends. */
  readonly memory: Map<string, number>;
}

/** The type of the values of an `OwnType`. */
export type OwnValue<Type> = Type extends OwnType<infer Value> ? Value : never;

/** Computes a number or bytes from other bytes of a frame, for `check<T, name>`. */
export type Checksum = (bytes: Uint8Array) => number | bigint | Uint8Array;
