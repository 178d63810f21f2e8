import { limits } from "../protocol/client/limits.ts";
import { type RetryOptions, RetryPolicy } from "../protocol/client/retry-policy.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { checkKeys, count, describe, optionalDuration } from "../shared/shell/check-options.ts";

/**
 * Creates the value of a client's option `retry`: its own delays between attempts to connect, its circuit breakers, and its
 * greatest number of attempts. This is a function so that a web page loads it only if it uses it.
 *
 * Throws `InvalidArgumentError` for a wrong option.
 *
 * @example
 * ```ts
 * const client = await connect({ members, retry: retryPolicy({ backoffMaxMs: 5_000, attemptsMax: 5 }) });
 * ```
 */
export function retryPolicy(options: RetryOptions): RetryPolicy {
  checkKeys(options, [...DURATIONS, ...COUNTS, "backoffFactor", "backoffJitter"], "the options of retryPolicy");
  for (const name of DURATIONS) optionalDuration(name, options[name]);
  for (const name of COUNTS) count(name, options[name], 1);
  checkRange("backoffFactor", options.backoffFactor, 1, FACTOR_MAX);
  checkRange("backoffJitter", options.backoffJitter, 0, 1);
  const policy = new RetryPolicy(options);
  const own = policy.applyTo(limits);
  for (const [min, max] of BOUNDS) {
    if (own[min] > own[max]) throw wrongOption(min, `is ${own[min]}, but ${max} is only ${own[max]}: set both`);
  }
  return policy;
}

function checkRange(name: string, value: number | undefined, min: number, max: number): void {
  if (value === undefined || (typeof value === "number" && value >= min && value <= max)) return;
  throw wrongOption(name, `is ${describe(value)}, it must be a number from ${min} to ${max}`);
}

const BOUNDS = [
  ["backoffMinMs", "backoffMaxMs"],
  ["circuitOpenMinMs", "circuitOpenMaxMs"],
] as const;
const DURATIONS = ["backoffMinMs", "backoffMaxMs", "circuitOpenMinMs", "circuitOpenMaxMs"] as const;
const COUNTS = ["circuitFailuresMax", "attemptsMax"] as const;
/** A greater factor is probably a percentage. */
const FACTOR_MAX = 100;
