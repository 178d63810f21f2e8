/**
 * Refuses a handler whose results come from outside its arguments, before one of them is stored.
 *
 * The traps see only calls of the platform. They miss a module's counter, and a library's pool of random bytes that other code
 * has filled. So the first transaction of each handler that changes something is undone and run again, and fails unless both
 * runs agree. A handler that always uses such a value thus never succeeds, on any member or in any replay. The digest of a failure
 * has no reason, so it does not matter whether a trap or this check has found it.
 */
import { isDeepStrictEqual } from "node:util";
import { hasRepeatedCalls } from "../../../protocol/replicated/format-features.ts";
import { HandlerFault } from "../../../protocol/replicated/handler-fault.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import type { Handler } from "../calls/handler-table.ts";
import type { Database } from "../tables/database.ts";

/** What a transaction would commit and answer. */
export interface Effects {
  readonly rows: readonly Uint8Array[];
  readonly staged: readonly unknown[];
  readonly answer: Uint8Array | undefined;
}

/** The effects of the running transaction; `undefined` if it changes nothing, or if its entry has no such check. */
export function effectsOf(
  database: Database,
  { system }: ApplyContext & Partial<WithSystemCalls>,
  answer: Uint8Array | undefined,
): Effects | undefined {
  if (system === undefined || !hasRepeatedCalls(system.logFormat())) return undefined;
  const staged = system.stagedChanges();
  if (!database.hasChanges && staged.length === 0) return undefined;
  const rows = [database.sums, database.system.unlimitedSums].map((sums) => sums.digest().slice());
  return { rows, staged, answer };
}

export function checkRepeated(handler: Handler, first: Effects, second: Effects | undefined): void {
  if (!isDeepStrictEqual(first, second)) throw new HandlerFault(`${handler.path} ${DIFFERS}`);
  handler.isRepeatable = true;
}

const DIFFERS =
  "has given two results for the same call, so members and replays would differ: keep all state in tables, and take ids and random values from the context, not from a library";
