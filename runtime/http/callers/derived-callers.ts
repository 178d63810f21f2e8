import type { IdentifiedClient } from "../../access/gate.ts";
import type { ClientIdentity } from "../../protocol/server/client-identity.ts";
import type { GatewayRoute } from "../../server/member/gateway-listener.ts";
import { limits } from "../limits.ts";

/**
 * Remembers what the gate has derived from the claims of a JWT: their bytes, the tenant and the account. It admits nobody:
 * the token's key and expiry, and the service's rules, are checked for each request.
 *
 * `shareOf` may read more than the claims, so an entry counts only as long as the admission of a single request does.
 */
export class DerivedCallers {
  readonly #route: Pick<GatewayRoute, "gate" | "accessReviews">;
  /** An entry goes when the verifier forgets its token. */
  readonly #byClaims = new WeakMap<object, Derived>();

  constructor(route: Pick<GatewayRoute, "gate" | "accessReviews">) {
    this.#route = route;
  }

  /** Like `Gate.enter`, for claims that never change. */
  enter(client: ClientIdentity, claims: unknown): IdentifiedClient {
    const { gate, accessReviews } = this.#route;
    // Without claims the gate asks a file or a function, whose answer can change at any time.
    if (typeof claims !== "object" || claims === null) return gate.enter(client, claims);
    const now = performance.now();
    const known = this.#byClaims.get(claims);
    if (known !== undefined && this.#holds(known, client, now)) return known.identified;
    const identified = gate.enter(client, claims);
    if (identified.denial === undefined)
      this.#byClaims.set(claims, { identified, derivedAt: now, reviewCount: accessReviews.reviewCount });
    return identified;
  }

  #holds({ identified, derivedAt, reviewCount }: Derived, client: ClientIdentity, now: number): boolean {
    const { gate, accessReviews } = this.#route;
    const { user, address, origin } = identified.client;
    const isSameClient = user === client.user && address === client.address && origin === client.origin;
    const isRecent = now - derivedAt < limits.httpRecheckMs && reviewCount === accessReviews.reviewCount;
    return isSameClient && isRecent && identified.version === gate.version;
  }
}

interface Derived {
  readonly identified: IdentifiedClient;
  readonly derivedAt: number;
  readonly reviewCount: number;
}
