import { inspect, types } from "node:util";
import type { ClientIdentity } from "../../protocol/shared/client-identity.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { Alarm } from "../../shared/shell/alarm.ts";
import { warn } from "../../shared/shell/call-safely.ts";
import { describe } from "../../shared/shell/check-options.ts";
import type { Finding } from "./gate.ts";
import { type FindUser, isOriginAdmitted, userNameBytesMax, type Visitor, type WebSocketUser } from "./visitor.ts";

/** The rules that decide which pages and users may connect. */
export interface AdmissionRules {
  readonly user: FindUser | undefined;
  readonly origins: readonly string[];
  readonly proxies: number;
}

/** Fills in the defaults. Throws `InvalidArgumentError`. */
export function checkAdmissionRules(
  options: { readonly [Key in keyof AdmissionRules]?: AdmissionRules[Key] | undefined },
): AdmissionRules {
  const { user, origins = [], proxies = 0 } = options;
  if (user !== undefined && typeof user !== "function") {
    throw wrongOption("user", `is ${describe(user)}, it must be a function`);
  }
  if (!Array.isArray(origins)) throw wrongOption("origins", `is ${describe(origins)}, it must be an array`);
  for (const origin of origins) checkOrigin(origin);
  if (!Number.isSafeInteger(proxies) || proxies < 0) {
    throw wrongOption("proxies", `is ${describe(proxies)}, it must be a whole number from 0`);
  }
  return { user, origins, proxies };
}

/**
 * Checks the option `workers`. Throws `InvalidArgumentError` if the list is invalid, or if the service has rules, because
 * nothing would enforce the list then.
 */
export function checkWorkers(workers: readonly string[], hasRules: boolean): readonly string[] {
  if (!Array.isArray(workers) || !workers.every((name) => typeof name === "string")) {
    throw wrongOption("workers", `is ${describe(workers)}, it must be an array of names of users`);
  }
  if (!hasRules || workers.length === 0) return [...workers];
  throw wrongOption("workers", "is given, but the schema has `caller`, so the rules in `allow` say who may run jobs");
}

/** Pages of apps and browser extensions have schemes of their own, such as `capacitor://localhost`. */
function checkOrigin(origin: unknown): void {
  if (typeof origin === "string" && origin.includes("://*"))
    warn(`the origin ${describe(origin)} admits no page, because * matches nothing`);
  const url = typeof origin === "string" && URL.canParse(origin) ? new URL(origin) : undefined;
  if (url !== undefined && url.host !== "" && `${url.protocol}//${url.host}` === origin) return;
  throw wrongOption("origins", `has ${describe(origin)}, an origin is written like https://example.com`);
}

/** Why a peer is refused. Only the operator sees `detail`. */
export interface Refusal {
  /** `ended`: a new token will help. `undecided`: the server could not check the token, so a later attempt may pass. */
  readonly cause: "refused" | "ended" | "undecided";
  readonly reason: string;
  readonly detail?: string;
}

/**
 * Authenticates a peer, and gives `undefined` if the server identifies nobody. It returns a promise only if `user` does, and
 * never fails.
 */
export function identify(
  visitor: Visitor,
  { user, origins, proxies }: AdmissionRules,
): WebSocketUser | Refusal | undefined | Promise<WebSocketUser | Refusal> {
  if (!isOriginAdmitted(visitor, origins, proxies)) {
    return { cause: "refused", reason: "the server does not admit pages of this origin" };
  }
  if (user === undefined) return undefined;
  try {
    const found = user(visitor);
    if (!isThenable(found)) return verdictOn(found, visitor);
    return Promise.resolve(found)
      .then((awaited) => verdictOn(awaited, visitor))
      .catch(undecided);
  } catch (error) {
    return undecided(error);
  }
}

/** Whether a user's token has reached its `until`. */
export function hasEnded(user: WebSocketUser | undefined): boolean {
  return user?.until !== undefined && user.until.getTime() <= Date.now();
}

/** What a transport has learned from a token. It is kept apart from `ClientIdentity`, which reports and logs show. */
export interface Proof extends Pick<WebSocketUser, "claims" | "recheck"> {
  /** Checks the token again. Never rejects. */
  again(): Promise<Finding>;
}

/**
 * The proof behind each identity that a transport reports. Through this map the proof reaches the gate even if a program
 * wraps the transport.
 */
export const proofs: WeakMap<ClientIdentity, Proof> = new WeakMap();

export function proofOf(visitor: Visitor, user: WebSocketUser | undefined, rules: AdmissionRules): Proof {
  const again = async () => (await identify(visitor, rules)) ?? { name: undefined };
  return { claims: user?.claims, recheck: user?.recheck, again };
}

/** Calls `ended` when a token expires. Returns a function that stops the wait. */
export function atEndOfToken(until: Date, ended: () => void): () => void {
  // The alarm may ring early: a timer has a longest delay, and the machine's clock can be set.
  const alarm = new Alarm((asOf) => {
    const leftMs = until.getTime() - Date.now();
    if (leftMs > 0) alarm.set(asOf + leftMs);
    else ended();
  });
  alarm.set(performance.now() + until.getTime() - Date.now());
  return () => alarm.clear();
}

function verdictOn(found: string | WebSocketUser | undefined, { token }: Visitor): WebSocketUser | Refusal {
  if (found === undefined || found === null)
    return { cause: "refused", reason: `the token is not valid${token === "" ? ": none was given" : ""}` };
  const checked = checkedUser(found);
  return hasEnded(checked) ? { cause: "ended", reason: "the token has ended" } : checked;
}

function undecided(error: unknown): Refusal {
  const detail = error instanceof Error ? String(error) : inspect(error);
  return { cause: "undecided", reason: "the token could not be checked", detail };
}

/** A database library may return its own kind of promise. */
function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === "function";
}

function checkedUser(found: string | WebSocketUser): WebSocketUser {
  const { name, until, claims, recheck }: WebSocketUser = typeof found === "string" ? { name: found } : found;
  if (typeof name !== "string" || name === "" || !name.isWellFormed() || Buffer.byteLength(name) > userNameBytesMax) {
    throw new TypeError(`the option user must return a name of 1 to ${userNameBytesMax} bytes of UTF-8`);
  }
  if (until !== undefined && !(types.isDate(until) && !Number.isNaN(until.getTime()))) {
    throw new TypeError("the option user must return a Date as until");
  }
  if (recheck === undefined || typeof recheck === "boolean") return { name, until, claims, recheck };
  throw new TypeError("the option user must return true or false as recheck");
}
