import { guardOf } from "../protocol/replicated/migrator.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import type { AuthorizationRequest, Decision } from "../protocol/server/authorization.ts";
import { type Admission, allowancesOf, defaultAllowances, type Rates, ratesProblem } from "../protocol/server/rates.ts";
import type { ServerEvent } from "../protocol/server/server-events.ts";
import { capabilityOf } from "../protocol/shared/job-names.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { checkKeys, describe } from "../shared/shell/check-options.ts";

/**
 * Decides whether a client gets the session that it asks for. The server calls this function for every handshake,
 * including those of clients that connect again. If it throws, rejects, returns an invalid answer or takes longer than
 * `limits.authorizationTimeoutMs`, the client is refused.
 */
export type Authorize = (request: AuthorizationRequest) => Decision | Promise<Decision>;

/**
 * Greatest rates of clients. Requests above a rate are refused until the rate allows more. One long request may exceed
 * a rate, and in a service without `caller` so may the requests of one frame.
 */
export interface AdmissionOptions {
  /**
   * Rates of one client: of one group if the service has `shareOf`, or else of one key or user, or else of one address.
   * IPv6 addresses with the same first 64 bits count as one. If the transport knows neither keys nor addresses, as
   * `"zeromq"` and the transport in memory do, all clients count as one. Default: 2,000 connections and 2,000 handshakes
   * a second, and 50 seconds' worth of them at once, so that all clients of a cluster can connect again together. Other
   * rates are not limited.
   */
  readonly perClient?: Rates | undefined;
  /** Rates of all clients together. Default: nothing is limited. */
  readonly total?: Rates | undefined;
}

/** Throws `InvalidArgumentError` if the value is not a function. */
export function checkAuthorize(authorize: Authorize | undefined): Authorize | undefined {
  if (authorize === undefined || typeof authorize === "function") return authorize;
  throw wrongOption("authorize", `is ${describe(authorize)}, it must be a function`);
}

/** Throws `InvalidArgumentError` if the value is not a function, or if nothing would read its claims. */
export function checkClaims<Find>(claims: Find | undefined, machine: StateMachine): Find | undefined {
  if (claims === undefined) return undefined;
  if (typeof claims !== "function") throw wrongOption("claims", `is ${describe(claims)}, it must be a function`);
  if (guardOf(machine) === undefined) throw wrongOption("claims", "is given, but the service's schema has no `caller`");
  return claims;
}

/** Fills in the defaults. Throws `InvalidArgumentError` for an invalid rate. */
export function checkAdmission(options: AdmissionOptions = {}): Admission {
  checkKeys(options, ["perClient", "total"], "admission");
  const { perClient = {}, total = {} } = options;
  for (const [name, rates] of Object.entries({ perClient, total })) {
    const problem = ratesProblem(rates);
    if (problem !== undefined) throw wrongOption(`admission.${name}`, (option) => `${option}: ${problem}`);
  }
  return { perClient: allowancesOf(perClient, defaultAllowances()), total: allowancesOf(total) };
}

/** Asks the application's function about a handshake, and reports exactly one event with the outcome. */
export function askHook(
  authorize: Authorize,
  authorizationId: number,
  request: AuthorizationRequest,
  answered: (event: ServerEvent & { readonly type: "authorized" | "authorizationFailed" }) => void,
): void {
  // The function runs in a later turn, because the core has not finished the step that asks for the decision.
  Promise.resolve(request)
    .then(authorize)
    .then(
      (decision: unknown) => answered({ type: "authorized", authorizationId, decision }),
      (error: unknown) => answered({ type: "authorizationFailed", authorizationId, error }),
    );
}

/** The job types in the schema of a state machine that `service()` has made. */
export function jobTypes(stateMachine: object): readonly string[] {
  const flows: unknown = Reflect.get(stateMachine, "definition")?.flows;
  return Array.isArray(flows) ? flows.filter((flow) => flow?.kind === "work").map(capabilityOf) : [];
}
