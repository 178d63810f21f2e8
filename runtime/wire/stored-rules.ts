/**
 * The rules by which codecs read and replay what 0.5.0 has stored. Its maps inherited from `Object.prototype`, the last entry
 * of a repeated key won, and its encoders ignored `olderAs`, `maxSize` and the unknown properties of rows and jobs.
 */

type Rules = "strict" | "repeatedKeys" | "former";

let rules: Rules = "strict";

/** The `olderAs` of an enum value, except in a replay of what 0.5.0 has answered. */
export function olderValue<Value>(value: Value, olderAs: Value): Value {
  return hasFormerRules() ? value : olderAs;
}

/** @internal Whether codecs follow the rules of 0.5.0 at present. */
export function hasFormerRules(): boolean {
  return rules === "former";
}

/** @internal */
export function refusesRepeatedKeys(): boolean {
  return rules === "strict";
}

/** @internal Lets the codecs that `run` calls follow the rules of 0.5.0. */
export function withFormerRules<Result>(run: () => Result): Result {
  return withRules("former", run);
}

/** @internal Lets the decoders that `run` calls keep the last entry of a repeated key, in a frame that 0.5.0 may have stored. */
export function withRepeatedKeys<Result>(run: () => Result): Result {
  return withRules(rules === "strict" ? "repeatedKeys" : rules, run);
}

function withRules<Result>(inner: Rules, run: () => Result): Result {
  const outer = rules;
  rules = inner;
  try {
    return run();
  } finally {
    rules = outer;
  }
}
