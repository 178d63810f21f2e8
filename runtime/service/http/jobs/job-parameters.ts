import { limits as sharedLimits } from "../../../protocol/shared/limits.ts";
import { limits } from "../limits.ts";
import { Problem } from "../problem.ts";
import type { Format } from "../requests/headers.ts";
import { parametersOf } from "../requests/routes.ts";

/** Reads the parameters in the targets of workers' requests. Wrong input throws a `Problem`. */

export function waitOfPoll(target: string): number {
  return waitIn(onlyParameters(target, ["waitMs"]));
}

export function timeoutOfExtension(target: string): number {
  return wholeNumber(onlyParameters(target, ["timeoutMs"]), "timeoutMs", [1, sharedLimits.workExtensionMaxMs]);
}

export interface ReservationParameters {
  readonly count: number;
  readonly waitMs: number;
  readonly format: Format;
}

export function parametersOfReservation(target: string): ReservationParameters {
  const parameters = onlyParameters(target, ["count", "waitMs", "frames"]);
  const frames = parameters.get("frames") ?? "false";
  if (frames !== "true" && frames !== "false") throw wrong("frames", "the parameter frames must be true or false");
  const count = wholeNumber(parameters, "count", [1, limits.httpBatchItemsMax]);
  return { count, waitMs: waitIn(parameters), format: frames === "true" ? "bytes" : "json" };
}

type Parameters = ReadonlyMap<string, string>;

function onlyParameters(target: string, names: readonly string[]): Parameters {
  const parameters = parametersOf(target);
  const stray = [...parameters.keys()].find((name) => !names.includes(name));
  if (stray === undefined) return parameters;
  throw wrong(stray, `this route has no other parameters than ${names.join(", ")}`);
}

function waitIn(parameters: Parameters): number {
  return wholeNumber(parameters, "waitMs", [0, limits.httpPollMaxMs], limits.httpPollMs);
}

/** Without `usual` the parameter is required. */
function wholeNumber(
  parameters: Parameters,
  name: string,
  [least, most]: readonly [number, number],
  usual?: number,
): number {
  const text = parameters.get(name) ?? `${usual}`;
  const number = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (number >= least && number <= most) return number;
  throw wrong(name, `the parameter ${name} must be a whole number from ${least} to ${most}`);
}

function wrong(field: string, detail: string): Problem {
  return new Problem(400, "ERR_BAD_REQUEST", detail, { field });
}
