import type { ClientIdentity } from "../../../protocol/shared/client-identity.ts";
import type { IdentifiedClient } from "../../../security/access/gate.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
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
    const known = this.recentOf(claims);
    const { user, address, origin } = known?.client ?? {};
    if (known !== undefined && user === client.user && address === client.address && origin === client.origin)
      return known;
    const identified = gate.enter(client, claims);
    if (identified.denial === undefined)
      this.#byClaims.set(claims, { identified, derivedAt: performance.now(), reviewCount: accessReviews.reviewCount });
    return identified;
  }

  /** What was derived from these claims, if it still counts. */
  recentOf(claims: unknown): IdentifiedClient | undefined {
    const { gate, accessReviews } = this.#route;
    const known = this.#byClaims.get(claims as object);
    if (known === undefined || performance.now() - known.derivedAt >= limits.httpRecheckMs) return undefined;
    const isCurrent = known.reviewCount === accessReviews.reviewCount && known.identified.version === gate.version;
    return isCurrent ? known.identified : undefined;
  }
}

interface Derived {
  readonly identified: IdentifiedClient;
  readonly derivedAt: number;
  readonly reviewCount: number;
}
