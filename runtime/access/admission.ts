import { inspect, types } from "node:util";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { describe } from "../shell/check-options.ts";
import type { Proof } from "./visitor.ts";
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

/** Pages of apps and browser extensions have schemes of their own, such as `capacitor://localhost`. */
function checkOrigin(origin: unknown): void {
  const url = typeof origin === "string" && URL.canParse(origin) ? new URL(origin) : undefined;
  if (url !== undefined && url.host !== "" && `${url.protocol}//${url.host}` === origin) return;
  throw wrongOption("origins", `has ${describe(origin)}, an origin is written like https://example.com`);
}

/** Why a visitor is refused. Only the operator sees `detail`. */
export interface Refusal {
  /** `ended`: a new token will help. `undecided`: the server could not check the token, so a later attempt may pass. */
  readonly cause: "refused" | "ended" | "undecided";
  readonly reason: string;
  readonly detail?: string;
}

/** Finds out who the visitor is. Resolves with `undefined` if the server identifies nobody. Never rejects. */
export async function identify(
  visitor: Visitor,
  { user, origins, proxies }: AdmissionRules,
): Promise<WebSocketUser | Refusal | undefined> {
  if (!isOriginAdmitted(visitor, origins, proxies)) {
    return { cause: "refused", reason: "the server does not admit pages of this origin" };
  }
  if (user === undefined) return undefined;
  try {
    const found = await user(visitor);
    if (found === undefined || found === null) return { cause: "refused", reason: "the token is not valid" };
    const checked = checkedUser(found);
    const hasEnded = checked.until !== undefined && checked.until.getTime() <= Date.now();
    return hasEnded ? { cause: "ended", reason: "the token has ended" } : checked;
  } catch (error) {
    const detail = error instanceof Error ? String(error) : inspect(error);
    return { cause: "undecided", reason: "the token could not be checked", detail };
  }
}

/** The function `again` of a visitor's proof. */
export function identifyAgain(visitor: Visitor, rules: AdmissionRules): Proof["again"] {
  return async () => {
    const found = await identify(visitor, rules);
    if (found === undefined) return { name: undefined };
    if ("name" in found) return found;
    return found.cause === "undecided" ? undefined : "refused";
  };
}

function checkedUser(found: string | WebSocketUser): WebSocketUser {
  const { name, until, claims }: WebSocketUser = typeof found === "string" ? { name: found } : found;
  if (typeof name !== "string" || name === "" || !name.isWellFormed() || Buffer.byteLength(name) > userNameBytesMax) {
    throw new TypeError(`the option user must return a name of 1 to ${userNameBytesMax} bytes of UTF-8`);
  }
  if (until === undefined || (types.isDate(until) && !Number.isNaN(until.getTime()))) return { name, until, claims };
  throw new TypeError("the option user must return a Date as until");
}
