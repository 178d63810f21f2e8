import { TIME_PREFIX } from "./key-time.ts";

/**
 * Why a service with access rules refuses the idempotency key of a caller without a user or a public key; `undefined` if it does
 * not. All such callers share their keys, so whoever guesses one gets its answer.
 */
export function guessableKeyProblem(name: string | undefined, lengthMin: number): string | undefined {
  if (name === undefined) return undefined;
  const { length } = name.replace(TIME_PREFIX, "");
  if (length >= lengthMin) return undefined;
  return `the idempotency key of an anonymous caller has ${length} characters, and needs ${lengthMin}: use a random UUID`;
}
