import { type MemberLimits, limits as member } from "../protocol/member/limits.ts";
import { type ReplicatedLimits, limits as replicated } from "../protocol/replicated/limits.ts";
import { limits as endpoint, type ServerEndpointLimits } from "../protocol/server/limits.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { count, describe } from "../shared/shell/check-options.ts";

/** The limits that one server can have of its own. The other limits belong to parts that the whole process shares. */
export interface GivenLimits
  extends Partial<
    Omit<MemberLimits & ReplicatedLimits & ServerEndpointLimits, (typeof SHARED | typeof OPTIONS)[number]>
  > {}

/** The limits of a server's three cores. */
export interface OwnLimits {
  readonly member: MemberLimits;
  readonly replicated: ReplicatedLimits;
  readonly endpoint: ServerEndpointLimits;
}

/** A limit that is not given follows that of the process. Throws `InvalidArgumentError`. */
export function checkLimits(given: GivenLimits = {}): OwnLimits {
  if (typeof given !== "object" || given === null || Array.isArray(given))
    throw wrongOption("limits", `is ${describe(given)}, it must be an object such as { sessionsMax: 100 }`);
  const values: [string, unknown][] = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of values) {
    const isName = (one: string) => one === name;
    if (OPTIONS.some(isName))
      throw wrongOption(`limits.${name}`, `is an option of its own: write ${name} beside limits`);
    if (SHARED.some(isName) || ![member, replicated, endpoint].some((part) => Object.hasOwn(part, name))) {
      const advice = "if it is a limit of the whole process, set it in the exported object limits";
      throw wrongOption(`limits.${name}`, `is not a per-server limit: ${advice}`);
    }
    const most = MOST[name] ?? Number.MAX_SAFE_INTEGER;
    if (count(`limits.${name}`, value as number, 1) > most)
      throw wrongOption(`limits.${name}`, `is ${value}, it must be at most ${most}`);
  }
  const own = <Part extends object>(part: Part): Part => {
    const changed = values.filter(([name]) => Object.hasOwn(part, name));
    return changed.length === 0 ? part : Object.assign(Object.create(part), Object.fromEntries(changed));
  };
  return { member: own(member), replicated: own(replicated), endpoint: own(endpoint) };
}

/**
 * Upper bounds: an entry cannot hold a longer batch or record than the default, and a Node timer cannot wait longer.
 */
const MOST: Readonly<Record<string, number>> = {
  batchBytesMax: member.batchBytesMax,
  runBytesMax: endpoint.runBytesMax,
  deadlineLookMs: 2 ** 31 - 1,
};

/**
 * These limits cannot be set for one server: the HTTP API reads the first of them too, and the option `admission` sets the
 * others.
 */
const SHARED = [
  "authorizationTimeoutMs",
  "connectionsPerSecond",
  "sessionsPerSecond",
  "admissionBurstSeconds",
] as const;

/** These are the defaults of options with the same names. */
const OPTIONS = ["idempotencyKeptMs", "snapshotEntries", "snapshotBytes"] as const;
