import type { Capabilities, SessionId } from "../../../generated/protocol/messages.ts";
import type { ClientIdentity } from "../shared/client-identity.ts";
import { InvalidArgumentError } from "../shared/errors.ts";
import { refusalOf } from "../shared/refusal.ts";
import { type Rates, ratesProblem } from "./rates.ts";

/** A client's request for a session, on which `authorize` decides. */
export interface AuthorizationRequest extends ClientIdentity {
  /** Whether the client wants a new session, or wants to continue a session that it created before. */
  readonly action: "create" | "continue";
  /**
   * The capabilities that the client states. When the client continues a session, these are the capabilities that it stated
   * at the session's creation.
   */
  readonly capabilities: Capabilities;
  /** The session that the client wants to continue; `undefined` for a new session. */
  readonly sessionId: SessionId | undefined;
}

/**
 * The answer of `authorize`. `true` or `false` allows or refuses the session. An object can also give the client its
 * own rates, or a reason that the client receives. The rates apply to the client's key or user (or to its address if it
 * has neither), and not to others of its group. Each replaces the same rate of `admission.perClient`. They stay until a
 * later answer has other `limits`, and `limits: {}` restores those of the server.
 */
export type Decision =
  | boolean
  | { readonly allow: true; readonly limits?: Rates | undefined }
  | { readonly allow: false; readonly reason: string };

/** A checked decision. */
export type ReadDecision =
  | { readonly type: "yes"; readonly limits: Rates | undefined }
  | { readonly type: "no"; readonly detail: string }
  | { readonly type: "rubbish"; readonly error: Error };

/** Checks the answer of `authorize`. An invalid answer never allows a session. */
export function readDecision(answer: unknown): ReadDecision {
  if (answer === true) return { type: "yes", limits: undefined };
  if (answer === false) return { type: "no", detail: DEFAULT_REASON };
  if (typeof answer !== "object" || answer === null || !("allow" in answer)) return rubbish(typeof answer);
  if (answer.allow === false) {
    const reason = "reason" in answer ? answer.reason : undefined;
    return { type: "no", detail: typeof reason === "string" && reason !== "" ? refusalOf(reason) : DEFAULT_REASON };
  }
  if (answer.allow !== true) return rubbish(typeof answer);
  // A misspelt `limits` would disable a rate limit.
  const unknown = Object.keys(answer).find((name) => name !== "allow" && name !== "limits" && name !== "reason");
  if (unknown !== undefined) return rubbish(`with the property ${JSON.stringify(unknown)}`);
  const limits: unknown = Reflect.get(answer, "limits");
  if (limits === undefined) return { type: "yes", limits };
  const problem = ratesProblem(limits);
  if (problem !== undefined) return { type: "rubbish", error: new TypeError(`limits of authorize: ${problem}`) };
  return { type: "yes", limits: limits as Rates };
}

function rubbish(answered: string): ReadDecision {
  const forms = "true, false, { allow: true, limits } or { allow: false, reason }";
  return {
    type: "rubbish",
    error: new InvalidArgumentError(`authorize answered ${answered}, it must answer ${forms}`),
  };
}

const DEFAULT_REASON = "the server does not let this client in";
