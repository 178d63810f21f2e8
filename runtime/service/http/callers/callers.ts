import type { Capabilities } from "../../../../generated/protocol/messages.ts";
import { isBug } from "../../../protocol/replicated/state-machine-event.ts";
import { readDecision } from "../../../protocol/server/authorization.ts";
import { accountKey } from "../../../protocol/server/client-accounts.ts";
import { limits as endpointLimits } from "../../../protocol/server/limits.ts";
import type { Rates } from "../../../protocol/server/rates.ts";
import { bugDetail } from "../../../protocol/shared/bug-detail.ts";
import type { ClientIdentity } from "../../../protocol/shared/client-identity.ts";
import { isOtherTenant } from "../../../protocol/shared/identity.ts";
import { isLockedTable } from "../../../protocol/shared/locked-tables.ts";
import type { TraceContext } from "../../../protocol/shared/trace-context.ts";
import type { Reviewable } from "../../../security/access/access-reviews.ts";
import { atEndOfToken, hasEnded, identify, proofOf } from "../../../security/access/admission.ts";
import { exposureProblem } from "../../../security/access/exposure.ts";
import type { Denial, Ending, IdentifiedClient } from "../../../security/access/gate.ts";
import {
  addressOf,
  bearerToken,
  isOriginAdmitted,
  type Visitor,
  type WebSocketUser,
  withFixedClaims,
} from "../../../security/access/visitor.ts";
import { jobTypes } from "../../../server/access.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import { SharedTimeout } from "../../../shared/shell/shared-timeout.ts";
import type { CatchUp } from "../cluster/catch-up.ts";
import type { Incoming } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { CheckedHttpApiOptions } from "../options.ts";
import {
  callerLeft,
  invalidToken,
  migrating,
  missingToken,
  noLeader,
  Problem,
  problemOf,
  versionChanged,
} from "../problem.ts";
import type { RequestLifetime } from "../requests/request-lifetime.ts";
import type { ObservedRequest } from "../requests/request-observer.ts";
import { DerivedCallers } from "./derived-callers.ts";
import { WrongTokens } from "./quotas.ts";

/** The sender of a request. */
export interface Caller extends IdentifiedClient {
  /** The user that the caller's token names; `undefined` if the API has no users. */
  readonly user: WebSocketUser | undefined;
  /** The rates that `authorize` has set for this caller. */
  readonly rates: Rates | undefined;
  /** The span of the request, if it is sampled. */
  readonly trace: TraceContext | undefined;
  /** When the caller was admitted, in monotonic milliseconds, and how many reviews of all callers had run by then. */
  readonly admittedAt: number;
  readonly reviewCount: number;
  /** Aborts with a `Problem` if the caller loses access while its request waits for a leader. */
  readonly signal?: AbortSignal;
}

/**
 * Finds the credentials in a request, and checks them with the gate and `authorize`. Its methods throw a `Problem` to
 * refuse.
 */
export class Callers {
  readonly #options: CheckedHttpApiOptions;
  readonly #route: GatewayRoute;
  readonly #workers: readonly string[];
  readonly #wrongTokens: WrongTokens;
  readonly #catchUp: CatchUp;
  readonly #derived: DerivedCallers | undefined;
  readonly #timeout = new SharedTimeout(() => endpointLimits.authorizationTimeoutMs);

  constructor(options: CheckedHttpApiOptions, route: GatewayRoute, catchUp: CatchUp) {
    this.#catchUp = catchUp;
    this.#options = options;
    this.#route = route;
    this.#derived = options.user && withFixedClaims.has(options.user) ? new DerivedCallers(route) : undefined;
    this.#wrongTokens = new WrongTokens(route);
    this.#workers = route.gate.addApi(jobTypes(options.api), options.workers, options.user !== undefined);
    // The server may have had no users until now, and anonymous clients must not stay.
    route.accessReviews.judgeAll();
  }

  /** Checks where a request comes from. */
  visitorOf(incoming: Incoming): Visitor {
    if (incoming.wasReset) throw callerLeft();
    const { headers, peer } = incoming;
    const { origins, proxies } = this.#options;
    const token = bearerToken(headers.authorization);
    const visitor = { token, origin: headers.origin, address: addressOf(headers, peer.address, proxies), headers };
    const problem = isOriginAdmitted(visitor, origins, proxies)
      ? exposureProblem(headers, peer, this.#options)
      : "the server does not admit pages of this origin";
    if (problem === undefined) return visitor;
    this.#route.report({ type: "connectionRefused", client: identityOf(visitor, undefined), reason: problem });
    throw new Problem(403, "ERR_FORBIDDEN", problem);
  }

  /** `jobType`: the job type that the request takes or finishes, if any. `earlier`: the result of an earlier call. */
  async admit(
    visitor: Visitor,
    jobType: string | undefined,
    request: ObservedRequest,
    earlier?: Caller,
  ): Promise<Caller> {
    // The count is read before any wait, so that a review during this admission makes the caller outdated.
    const { reviewCount } = this.#route.accessReviews;
    const isForOneUse = earlier?.user?.recheck === false;
    const finding = isForOneUse ? earlier.user : this.#options.user && this.#userOf(visitor);
    const user = finding instanceof Promise ? await finding : finding;
    if (earlier !== undefined && user?.name !== earlier.user?.name) throw invalidToken();
    request.user = user?.name;
    let { identified, denial } = this.#judged(identityOf(visitor, user?.name), user?.claims, jobType);
    // This member may lag behind the entry that has granted the access, so it catches up before it refuses.
    if (denial !== undefined && this.#dependsOnState(denial) && (await this.#catchUp.hasAdvanced()))
      ({ identified, denial } = this.#judged(identified.client, identified.proven, jobType));
    if (denial !== undefined) throw this.#problemOf(denial);
    if (isOtherTenant(earlier?.tenant, identified.tenant)) throw invalidToken();
    const rates =
      this.#route.authorize &&
      (await this.#authorize(identified.client, jobType === undefined ? {} : { [jobType]: "1" }));
    // The token may have expired during the waits above.
    if (hasEnded(user)) throw invalidToken();
    const { client, proven, caller, version, account, tenant } = identified;
    const [trace, admittedAt] = [request.span?.context, performance.now()];
    return { client, proven, caller, version, account, tenant, user, rates, trace, admittedAt, reviewCount };
  }

  /** Whether a caller must be admitted again before its request takes effect. */
  isOutdated({ user, admittedAt, reviewCount }: Caller): boolean {
    const isOld = performance.now() - admittedAt >= limits.httpRecheckMs;
    return isOld || reviewCount !== this.#route.accessReviews.reviewCount || hasEnded(user);
  }

  /** Ends a watch or a poll with a `Problem` when its caller loses access, or its token expires. */
  keep(visitor: Visitor, caller: Caller, jobType: string | undefined, lifetime: RequestLifetime): void {
    if (lifetime.isOver) return;
    const { accessReviews, authorize } = this.#route;
    const end = (ending: Ending) => {
      const denial = ending.type === "outdated" ? ending.failure : ending.type === "forbidden" ? ending : undefined;
      if (denial !== undefined) lifetime.end(this.#confirmed(denial, caller, jobType));
      else if (ending.type === "outdated" && ending.isOfVersion) lifetime.end(versionChanged());
      else lifetime.end(invalidToken());
    };
    // A hook that cannot decide at present does not end the request.
    const objection = () =>
      this.#authorize(caller.client, jobType === undefined ? {} : { [jobType]: "1" }).then(
        () => undefined,
        (problem: Problem) => (problem.status === 403 ? problem.message : undefined),
      );
    const stay: Reviewable = {
      identified: caller,
      proof: caller.user && proofOf(visitor, caller.user, this.#options),
      objection: authorize && objection,
      jobTypes: jobType === undefined ? [] : [jobType],
      end,
    };
    const until = caller.user?.until;
    const stopWaiting = until && atEndOfToken(until, () => end({ type: "outdated" }));
    lifetime.whenOver(() => {
      accessReviews.leave(stay);
      stopWaiting?.();
    });
    accessReviews.keep(stay);
  }

  #judged(
    client: ClientIdentity,
    proven: unknown,
    jobType: string | undefined,
  ): { identified: IdentifiedClient; denial: Denial | undefined } {
    const { gate } = this.#route;
    const identified = (this.#derived ?? gate).enter(client, proven);
    return { identified, denial: gate.refusal(identified, jobType === undefined ? [] : [jobType], this.#workers) };
  }

  /** Whether a caller would give up because of rows or a version that may be stale on this member. */
  #dependsOnState(denial: Denial): boolean {
    if (!this.#route.gate.hasRules) return false;
    return denial.type === "forbidden" || (denial.isOfRule === true && isBug(denial.error));
  }

  /** The problem for a watch or poll that a log entry has ended. Later entries may have undone the cause. */
  async #confirmed(denial: Denial, { client, proven }: Caller, jobType: string | undefined): Promise<Problem> {
    try {
      const hasAdvanced = this.#dependsOnState(denial) && (await this.#catchUp.hasAdvanced());
      if (!hasAdvanced || this.#judged(client, proven, jobType).denial !== undefined) return this.#problemOf(denial);
      return noLeader("this member was behind the leader; try again");
    } catch (error) {
      return problemOf(error);
    }
  }

  #problemOf(denial: Denial): Problem {
    if (denial.type === "forbidden") return new Problem(403, "ERR_FORBIDDEN", denial.reason);
    if (denial.lacksState) return noLeader("the state of this member is not loaded; try again, or ask another member");
    if (isLockedTable(denial.error)) return migrating();
    this.#route.report({ type: "authorizationFailed", error: denial.error });
    if (denial.isOfRule === true && isBug(denial.error)) return new Problem(500, "ERR_INTERNAL", bugDetail);
    return undecided("the server could not decide about this caller");
  }

  #userOf(visitor: Visitor): WebSocketUser | Promise<WebSocketUser> {
    const now = performance.now();
    this.#wrongTokens.check(accountKey(identityOf(visitor, undefined)), visitor, now);
    const finding = identify(visitor, this.#options);
    if (!(finding instanceof Promise)) return this.#accepted(visitor, finding);
    return this.#timeout.limit(finding, now).then((found) => this.#accepted(visitor, found));
  }

  #accepted(visitor: Visitor, found: Awaited<ReturnType<typeof identify>>): WebSocketUser {
    if (found !== undefined && "name" in found) {
      // A JWT is noted once a second, because hashing it costs more than the rest of its admission.
      if (this.#derived?.recentOf(found.claims) === undefined) this.#wrongTokens.valid(visitor);
      return found;
    }
    const anonymous = identityOf(visitor, undefined);
    const { cause, reason, detail } = found ?? { cause: "undecided", reason: "the token could not be checked in time" };
    this.#route.report({
      type: "connectionRefused",
      client: anonymous,
      reason: detail ? `${reason}: ${detail}` : reason,
    });
    // A token that could not be checked may be valid, so it does not count as a wrong guess.
    if (cause === "undecided") throw undecided(reason);
    this.#wrongTokens.wrong(accountKey(anonymous), visitor, performance.now());
    throw visitor.token === "" ? missingToken() : invalidToken(reason);
  }

  async #authorize(client: ClientIdentity, capabilities: Capabilities): Promise<Rates | undefined> {
    const request = { ...client, action: "create", capabilities, sessionId: undefined } as const;
    const asked = Promise.resolve(request).then(this.#route.authorize);
    const decision = await this.#timeout.limit(asked, performance.now()).then(readDecision, (error) => {
      return { type: "rubbish", error } as const;
    });
    if (decision.type === "yes") return decision.limits;
    if (decision.type === "rubbish") throw this.#problemOf({ type: "undecided", error: decision.error });
    const { detail } = decision;
    this.#route.report({ type: "unauthorized", action: "create", client, sessionId: undefined, detail });
    throw new Problem(403, "ERR_FORBIDDEN", detail);
  }
}

function identityOf({ address, origin }: Visitor, user: string | undefined): ClientIdentity {
  return { address, publicKey: undefined, user, origin };
}

function undecided(detail: string): Problem {
  return new Problem(503, "ERR_INTERNAL", detail, { headers: { "retry-after": "1" } });
}
