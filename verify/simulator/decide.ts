import type { AuthorizationRequest } from "../../runtime/protocol/server/authorization.ts";
import type { Link } from "./network.ts";
import type { SimulatedProcess } from "./process.ts";
import { check } from "./violation.ts";

/** The result of a decision. */
export type Answer =
  | { readonly type: "authorized"; readonly decision: unknown }
  | { readonly type: "authorizationFailed"; readonly error: unknown };

/**
 * Decides about a handshake after some time, or fails to. The decision does not depend on the client, so it cannot
 * protect other clients' sessions. At the end of a world every client is allowed.
 */
export function decide(
  member: SimulatedProcess & { readonly memberId: string },
  link: Link,
  request: AuthorizationRequest,
  answer: (answer: Answer) => void,
): void {
  const { random, profile } = member.world;
  const { access } = profile;
  const { address, publicKey } = link.client.identity;
  check(request.address === address && request.publicKey === publicKey, "authorized", () => {
    return `${member.memberId} asks about ${request.publicKey} at ${request.address}, it is ${publicKey} at ${address}`;
  });
  if (access === undefined || (!member.world.isCalm && random.happens(access.silent))) return;
  member.after(random.around(access.decideMs), () => {
    if (!member.world.isCalm && random.happens(access.fails)) {
      answer({ type: "authorizationFailed", error: new Error("the directory is down") });
      return;
    }
    link.isAllowed = member.world.isCalm || !random.happens(access.refuses);
    const yes = access.decidedLimits === undefined ? true : { allow: true, limits: access.decidedLimits };
    answer({ type: "authorized", decision: link.isAllowed ? yes : false });
  });
}
