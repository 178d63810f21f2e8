import type { Member } from "../../../generated/protocol/messages.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { REMOVED_SETTINGS } from "./removed-settings.ts";

/** Throws unless `options` is an object with only known keys, because a misspelt option would otherwise be ignored. */
export function checkKeys(options: object, known: readonly string[], what: string): void {
  if (typeof options !== "object" || options === null) {
    throw new InvalidArgumentError(`${what} must be an object, not ${options === null ? "null" : typeof options}`);
  }
  for (const key of Object.keys(options)) {
    if (known.includes(key)) continue;
    const removed = REMOVED_SETTINGS.find((setting) => setting.options.includes(key));
    const advice = removed?.advice ?? `known are ${known.join(", ")}`;
    throw new InvalidArgumentError(`${what}: there is no option "${key}"; ${advice}`);
  }
}

/** Checks a duration in milliseconds, or returns its default. */
export function duration(name: string, value: number | undefined, defaultMs: number): number {
  if (value === undefined) return defaultMs;
  if (typeof value !== "number" || !(value >= 1 && value <= DURATION_MAX_MS)) {
    throw wrongOption(name, `is ${describe(value)}, it must be a number of milliseconds from 1 to ${DURATION_MAX_MS}`);
  }
  return value;
}

/** Checks a duration in milliseconds that may be missing. */
export function optionalDuration(name: string, value: number | undefined): number | undefined {
  return value === undefined ? undefined : duration(name, value, value);
}

export function numberAmong<Allowed extends number>(
  name: string,
  value: unknown,
  allowed: readonly Allowed[],
): Allowed {
  const found = allowed.find((candidate) => candidate === value);
  if (found === undefined) throw wrongOption(name, `is ${describe(value)}, it must be ${alternativesText(allowed)}`);
  return found;
}

/** `1, 2 or 3` */
function alternativesText(numbers: readonly number[]): string {
  return numbers.join(", ").replace(/, (?=\d+$)/, " or ");
}

/** Checks a count of at least 1, or returns its default. */
export function count(name: string, value: number | undefined, defaultCount: number): number {
  if (value === undefined) return defaultCount;
  if (!Number.isSafeInteger(value) || value < 1) {
    throw wrongOption(name, `is ${describe(value)}, it must be a whole number from 1`);
  }
  return value;
}

/** Checks a boolean. Default: false. */
export function flag(name: string, value: boolean | undefined): boolean {
  if (value === undefined || typeof value === "boolean") return value === true;
  throw wrongOption(name, `is ${describe(value)}, it must be true or false`);
}

/** Checks a text that must not be empty. */
export function text(name: string, value: unknown): string {
  if (typeof value === "string" && value.length > 0) return value;
  throw wrongOption(name, `is ${describe(value)}, it must be a string that is not empty`);
}

/**
 * Checks the names and addresses of a cluster's members: `{ a: "tcp://127.0.0.1:7000" }`. `checkAddress` must throw for
 * an invalid address.
 */
export function memberList(
  value: Readonly<Record<string, string>>,
  checkAddress: (address: string) => void,
): readonly Member[] {
  return Object.entries(value).map(([memberId, address]) => {
    try {
      checkAddress(text(`members.${memberId}`, address));
    } catch (cause) {
      // Transports blame the option "address" for every invalid address, but here the wrong option is `members`.
      if (!(cause instanceof InvalidArgumentError) || cause.option !== "address") throw cause;
      throw Object.assign(new InvalidArgumentError(cause.message, { cause }), { option: "members" });
    }
    return { memberId, address };
  });
}

/** Throws unless the value is an object with these methods. */
export function withMethods(name: string, value: unknown, methods: readonly string[]): void {
  for (const method of methods) {
    const isMethod = typeof value === "object" && value !== null && typeof Reflect.get(value, method) === "function";
    if (!isMethod) throw wrongOption(name, `must be an object with a method ${method}()`);
  }
}

/** Describes a value on one short line, for an error message. */
export function describe(value: unknown): string {
  if (typeof value === "string") return value.length > 80 ? `a string of ${value.length} characters` : `"${value}"`;
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object" && value !== null) return "an object";
  return String(value);
}

/** The longest delay of a timer: about 24 days. */
const DURATION_MAX_MS = 2 ** 31 - 1;
