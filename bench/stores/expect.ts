/** A store's answer or state differs from the model. */
export class WrongResultError extends Error {
  override readonly name = "WrongResultError";
}

export function expect(what: string, actual: unknown, expected: unknown): void {
  if (actual !== expected) throw new WrongResultError(`${what} is ${actual}, it must be ${expected}`);
}
