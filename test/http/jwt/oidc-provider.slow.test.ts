import type { RequestListener } from "node:http";
import Provider, { type JWK } from "oidc-provider";
import { expect, test } from "vitest";
import { useLimits } from "../../support/use-limits.ts";
import { Signer, serve, startMirror } from "./stage.ts";

const RESOURCE = "https://mirror.example.com";

/** A real provider of OpenID Connect. It signs with the first of its keys, and publishes all. */
function providerWith(issuer: string, signers: readonly Signer[]): RequestListener {
  const client = { client_id: "shop", client_secret: "secret", redirect_uris: [], response_types: [] };
  return new Provider(issuer, {
    jwks: { keys: signers.map(({ privateKey, kid }) => ({ ...privateKey.export({ format: "jwk" }), kid }) as JWK) },
    clients: [{ ...client, grant_types: ["client_credentials"] }],
    cookies: { keys: ["no cookie is used"] },
    ttl: { ClientCredentials: 600 },
    extraTokenClaims: () => ({ "https://example.com/org": { id: "acme", roles: ["tenant_admin", "other"] } }),
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        enabled: true,
        getResourceServerInfo: (_, audience) => ({ audience, scope: "read write", accessTokenFormat: "jwt" }),
      },
    },
  }).callback();
}

test("the tokens of a real provider work through a change of its keys and an outage", async () => {
  useLimits({ jwtKeysRefreshMs: 3_600_000, jwtKeysPauseMs: 0 });
  const [old, next] = [new Signer("old", "RS256"), new Signer("next", "RS256")];
  let provider: RequestListener;
  const issuer = await serve((request, response) => provider(request, response));
  provider = providerWith(issuer, [old]);
  const { jwks_uri, token_endpoint } = Object(await (await fetch(`${issuer}/.well-known/openid-configuration`)).json());
  async function newToken(resource = RESOURCE): Promise<string> {
    const body = new URLSearchParams({ grant_type: "client_credentials", scope: "read write", resource });
    const headers = { authorization: `Basic ${btoa("shop:secret")}` };
    return Object(await (await fetch(token_endpoint, { method: "POST", body, headers })).json()).access_token;
  }
  const mirror = await startMirror({
    httpJwtKeys: jwks_uri,
    httpJwtIssuer: issuer,
    httpJwtAudience: RESOURCE,
    httpJwtClaims: "tenant=https://example.com/org.id,role=https://example.com/org.roles,groups=scope",
  });

  const first = await newToken();
  const claims = { tenant: "acme", role: "TenantAdmin", roles: [], groups: ["read", "write"] };
  expect(await mirror.ask(first)).toEqual({ type: "You", user: "shop", claims });
  const foreign = await newToken("https://other.example.com");
  expect([foreign.split(".").length, await mirror.ask(foreign)]).toEqual([3, 401]);
  const { ended } = await mirror.watch(first);

  // The provider signs with a new key, which the server has never seen.
  useLimits({ jwtKeysRefreshMs: 200 });
  provider = providerWith(issuer, [next, old]);
  const second = await newToken();
  expect(await mirror.statuses(first, second)).toEqual([200, 200]);

  // It withdraws the old key. Nobody tells the server.
  provider = providerWith(issuer, [next]);
  expect(await ended).toEqual([expect.stringContaining("ERR_UNAUTHORIZED"), "ERR_UNAUTHORIZED"]);
  expect(await mirror.statuses(first, second)).toEqual([401, 200]);

  const third = await newToken();
  provider = (_, response) => void response.destroy();
  await expect.poll(() => mirror.log.some(({ event }) => event === "jwtKeysFailed")).toBe(true);
  expect(await mirror.statuses(first, second, third)).toEqual([401, 200, 200]);
  expect([await mirror.connect(first), await mirror.connect(third)]).toEqual(["ERR_UNAUTHORIZED", "connected"]);
});
