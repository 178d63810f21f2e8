import { writeFileSync } from "node:fs";
import type { SettingValues } from "hawser/run";
import { describe, expect, test } from "vitest";
import { useLimits } from "../../support/use-limits.ts";
import { AUDIENCE, fileWith, ISSUER, inSeconds, jwks, Signer, signed, startMirror } from "./stage.ts";

const signer = new Signer("one");
const rsa = new Signer("rsa", "RS256");
const SECRET = "a secret of thirty-two bytes, or more";
const part = (json: unknown) => Buffer.from(JSON.stringify(json)).toString("base64url");

test("a wrong or ended token is refused as such over HTTP and WebSocket, and the log says why", async () => {
  useLimits({ logIntervalMs: 0 });
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer, rsa)) });
  const good = await signer.sign();
  const [header, payload, signature] = good.split(".");
  const wrongClaims = [
    ...[{ exp: inSeconds(-60) }, { exp: undefined }, { nbf: inSeconds(60) }],
    ...[{ iss: `${ISSUER}.evil` }, { iss: undefined }, { aud: "shop" }, { aud: [] }, { aud: undefined }],
    ...[{ sub: undefined }, { sub: "" }, { sub: {} }, { sub: "\ud800" }],
  ];
  const wrong = [
    ...["", "rubbish", "a.b.c", `${header}.${payload}`, `${header}.${payload}.`, `${good}.x.y`, `${good}!`],
    `${header}.${part({ iss: ISSUER, aud: AUDIENCE, sub: "bob", exp: inSeconds(60) })}.${signature}`,
    ...[{ alg: "none" }, { alg: 7 }, { alg: "ES256", kid: {} }, { alg: "ES256", crit: ["x"], x: 1 }, null].map(
      (other) => `${part(other)}.${payload}.${signature}`,
    ),
    await new Signer("one").sign(),
    await new Signer("unknown").sign(),
    await signed(Buffer.from(rsa.pem), { alg: "HS256", kid: "rsa" }),
    ...(await Promise.all(wrongClaims.map((claims) => signer.sign(claims)))),
  ];
  expect(await mirror.statuses(good, ...wrong)).toEqual([200, ...wrong.map(() => 401)]);
  expect(await Promise.all([good, ...wrong].map(mirror.connect))).toEqual([
    "connected",
    ...wrong.map(() => "ERR_UNAUTHORIZED"),
  ]);
  expect(mirror.log.map(({ problem }) => problem)).toContain('its aud is "shop", expected "mirror"');
  expect(JSON.stringify(mirror.log)).not.toContain(signature);
});

test("clocks may differ by the tolerance, and a token that was valid ends all the same", async () => {
  const httpJwtKeys = fileWith(jwks(signer));
  const tolerant = await startMirror({ httpJwtKeys, httpJwtToleranceMs: 3_600_000 });
  const claims = [{ exp: inSeconds(-600) }, { nbf: inSeconds(600) }, { exp: 1e300 }, { exp: inSeconds(-3601) }];
  expect(await tolerant.statuses(...(await Promise.all(claims.map((one) => signer.sign(one)))))).toEqual([
    200, 200, 200, 401,
  ]);

  const strict = await startMirror({ httpJwtKeys, httpJwtToleranceMs: 0 });
  const now = Date.now;
  const token = await signer.sign();
  expect(await strict.statuses(token)).toEqual([200]);
  Date.now = () => now() + 3_600_000;
  const later = await strict.statuses(token).finally(() => Object.assign(Date, { now }));
  expect(later).toEqual([401]);
});

test.each<[string, SettingValues, object, object, number]>([
  ["an access token", {}, {}, { typ: "application/AT+JWT" }, 200],
  ["a logout token", {}, { events: { "http://schemas.openid.net/event/backchannel-logout": {} } }, {}, 401],
  ["a token of another type", {}, {}, { typ: "logout+jwt" }, 401],
  ["a type that is no text", {}, {}, { typ: ["JWT"] }, 401],
  ["another type beside other requirements", { httpJwtRequire: "header.typ,!act" }, {}, { typ: "dpop+jwt" }, 401],
  ["a type that the settings name", { httpJwtRequire: "header.typ=own+jwt" }, {}, { typ: "own+jwt" }, 200],
  ["a token that is bound to a key", { httpJwtRequire: "cnf.jkt?=a" }, { cnf: { jkt: "a" } }, {}, 401],
  ["a list of types", {}, { typ: ["Bearer", "Logout"] }, {}, 401],
  ["a refresh token", {}, { typ: "Refresh" }, { typ: "JWT" }, 401],
  ["an ID token that the settings name", { httpJwtRequire: "typ=ID" }, { typ: "ID" }, {}, 200],
  ["an audience in another claim", { httpJwtClaims: "aud=azp" }, { azp: "mirror", aud: undefined }, {}, 200],
  ["a token for another API", { httpJwtClaims: "aud=azp" }, { azp: "mirror", aud: "other" }, {}, 401],
  [
    "an API that the settings name",
    { httpJwtClaims: "aud=azp", httpJwtRequire: "aud=api" },
    { azp: "mirror", aud: "api" },
    {},
    200,
  ],
])("the kind of a token: %s", async (_, settings, claims, header, status) => {
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)), ...settings });
  expect(await mirror.statuses(await signer.sign(claims, header))).toEqual([status]);
});

test("the key decides the algorithm", async () => {
  const [edwards, pinned] = [new Signer("ed", "EdDSA"), { ...rsa.jwk, kid: "pinned", alg: "RS256" }];
  const keys = [rsa.jwk, pinned, { ...rsa.jwk, kid: "enc", use: "enc" }, edwards.jwk, { kty: "future" }];
  const mirror = await startMirror({ httpJwtKeys: fileWith(JSON.stringify({ keys })) });
  const headers = [{}, { alg: "PS256" }, { kid: "pinned" }, { kid: "pinned", alg: "PS256" }, { kid: "enc" }];
  const tokens = await Promise.all([edwards.sign(), ...headers.map((header) => rsa.sign({}, header))]);
  expect(await mirror.statuses(...tokens)).toEqual([200, 200, 200, 200, 401, 401]);
});

test("a secret admits only its own tokens", async () => {
  const mirror = await startMirror({ httpJwtSecret: SECRET });
  const by = (secret: string, alg: string) => signed(Buffer.from(secret), { alg, kid: "any" });
  const tokens = await Promise.all([
    by(SECRET, "HS256"),
    by(SECRET, "HS512"),
    by(`${SECRET}!`, "HS256"),
    signer.sign(),
  ]);
  expect(await mirror.statuses(...tokens)).toEqual([200, 200, 401, 401]);
});

test("a reload takes a key of a PEM file away from a token that is known, and a broken file changes nothing", async () => {
  const httpJwtKeys = fileWith(rsa.pem + signer.pem);
  const next = new Signer();
  const mirror = await startMirror({ httpJwtKeys });
  const tokens = await Promise.all([signer.sign(), next.sign()]);
  const after = (text: string) => {
    writeFileSync(httpJwtKeys, text);
    mirror.reload();
    return mirror.statuses(...tokens);
  };
  expect(await mirror.statuses(...tokens)).toEqual([200, 401]);
  expect(await after(signer.pem + next.pem)).toEqual([200, 200]);
  expect(await after(next.pem)).toEqual([401, 200]);
  expect(await after('{"keys": [')).toEqual([401, 200]);
  expect(mirror.log.filter(({ event }) => event === "reloadFailed")).toHaveLength(1);
});

test.each([
  ["an empty JWKS", () => '{"keys": []}', 401],
  ["an empty file", () => "", 401],
  ["an empty object", () => "{}", 401],
  ["a file with only a comment", () => "# The key has leaked.\n", 401],
  ["a PEM file whose only BEGIN line is a comment", () => `# ${signer.pem}`, 401],
  ["a JWKS with a secret", () => jwks(rsa).replace("[", '[{"kty": "oct", "k": "AA"},'), 200],
  ["a PEM file with an invalid block", () => `-----BEGIN PUBLIC KEY-----\n${rsa.pem}`, 200],
])("a reload of %s takes a removed key away", async (_, textOf, statusOfOther) => {
  const httpJwtKeys = fileWith(rsa.pem + signer.pem);
  const mirror = await startMirror({ httpJwtKeys });
  const tokens = await Promise.all([signer.sign(), rsa.sign()]);
  expect(await mirror.statuses(...tokens)).toEqual([200, 200]);
  writeFileSync(httpJwtKeys, textOf());
  mirror.reload();
  expect([await mirror.statuses(...tokens), mirror.problems()]).toEqual([[401, statusOfOther], ["reload_failed"]]);
});

test("a key whose BEGIN line is a comment does not count, as in OpenSSL", async () => {
  const mirror = await startMirror({ httpJwtKeys: fileWith(`${rsa.pem}# ${signer.pem}`) });
  expect(await mirror.statuses(await signer.sign(), await rsa.sign())).toEqual([401, 200]);
});

test("a long subject gets a short name that no other subject has", async () => {
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)) });
  const nameOf = async (sub: unknown) =>
    Object(await mirror.ask(await signer.sign({ sub, tenant: "t".repeat(60) }))).user;
  // Stores keep these names. The digest is that of `openssl dgst -sha256`.
  const name = "sha256:0iYJ2jrjlWykh3BWqOWA7tdEpvfXz6WxndiNUvzA1DU";
  expect(await Promise.all(["x".repeat(128), "x".repeat(255), 42].map(nameOf))).toEqual(["x".repeat(128), name, "42"]);
  expect(await nameOf(name)).toMatch(/^sha256:/);
  expect(await nameOf(name)).not.toBe(name);
});

test("claims that the schema cannot hold are forbidden, and a renamed claim has no second source", async () => {
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)), httpJwtClaims: "role=app.role" });
  const misfits = [
    { app: { role: "King" } },
    { tenant: 2 ** 53 },
    { tenant: ["a", "b"] },
    { groups: Array(50).fill("staff") },
  ];
  expect(await mirror.statuses(...(await Promise.all(misfits.map((one) => signer.sign(one)))))).toEqual([
    403, 403, 403, 403,
  ]);
  expect(
    await mirror.ask(await signer.sign({ role: "TenantAdmin", tenant: null, account: "18446744073709551615" })),
  ).toEqual({
    type: "You",
    user: "ann",
    claims: { roles: [], groups: [], account: "18446744073709551615" },
  });
});

test("a claim may be a number, an unknown role, the name in an object, or left out of a long token", async () => {
  const httpJwtClaims = "role?=role,tenant=organization.*";
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)), httpJwtClaims });
  const claimsOf = async (payload: object) => {
    const answer = await mirror.ask(await signer.sign(payload));
    return Object(answer).claims ?? answer;
  };
  const none = { roles: [], groups: [] };
  expect(await claimsOf({ role: "viewer", organization: 42 })).toEqual({ ...none, tenant: "42" });
  expect(await claimsOf({ role: "member", organization: { acme: { id: "1" } } })).toEqual({
    ...none,
    role: "Member",
    tenant: "acme",
  });
  expect(await claimsOf({ organization: ["acme"] })).toEqual({ ...none, tenant: "acme" });
  expect(await claimsOf({ organization: { acme: {}, globex: {} } })).toBe(403);

  const moved = () => mirror.log.filter(({ event }) => event === "jwtClaimMoved");
  expect([await claimsOf({ _claim_names: { photos: "src1" } }), moved()]).toEqual([none, []]);
  expect(await claimsOf({ _claim_names: { groups: "src1" } })).toEqual(none);
  expect(moved()).toMatchObject([{ level: "warn", claim: "groups", user: "ann" }]);
});

describe("tokens in the form of", () => {
  const admin = { role: "TenantAdmin", tenant: "acme" };
  test.each([
    {
      provider: "Auth0",
      settings: {
        httpJwtClaims: "roles=https://example.com/roles, tenant=https://example.com/app.org.id, groups=scope",
      },
      payload: {
        ...{
          iss: `${ISSUER}/`,
          aud: [AUDIENCE, `${ISSUER}/userinfo`],
          sub: "google-oauth2|1",
          scope: "openid read:all",
        },
        "https://example.com/roles": ["member", "tenant-admin"],
        "https://example.com/app": { org: { id: "acme" } },
      },
      user: "google-oauth2|1",
      claims: { roles: ["TenantAdmin", "Member"], tenant: "acme", groups: ["openid", "read:all"] },
    },
    {
      provider: "Keycloak",
      settings: { httpJwtClaims: "role=realm_access.roles,roles=resource_access.shop.example.com.roles" },
      payload: {
        ...{ aud: ["account", AUDIENCE], tenant: ["acme"] },
        realm_access: { roles: ["offline_access", "member", "TENANT_ADMIN"] },
        resource_access: { "shop.example.com": { roles: ["uma_protection", "member", "ten-antadmin"] } },
      },
      claims: { ...admin, roles: ["Member"] },
    },
    {
      provider: "Entra",
      settings: {
        httpJwtIssuer: `${ISSUER}/`,
        httpJwtAudience: "4f1c, api://4f1c",
        httpJwtClaims: "sub=oid,tenant=tid",
      },
      payload: { aud: "api://4f1c", oid: "77aa", tid: "acme", roles: ["Tenant.Admin"], groups: "Not Admins" },
      user: "77aa",
      claims: { tenant: "acme", roles: ["TenantAdmin"], groups: ["Not Admins"] },
    },
    {
      provider: "Cognito",
      settings: { httpJwtClaims: "aud=client_id,role=cognito:groups,tenant=custom:tenant" },
      payload: { aud: undefined, client_id: AUDIENCE, "cognito:groups": ["eu_Google"], "custom:tenant": "acme" },
      claims: { tenant: "acme" },
    },
    {
      provider: "Firebase",
      settings: { httpJwtClaims: "tenant=firebase.tenant" },
      payload: { role: "tenantAdmin", firebase: { tenant: "acme", identities: {} } },
      claims: admin,
    },
    {
      provider: "Supabase",
      settings: { httpJwtAudience: "authenticated", httpJwtClaims: "role=app_metadata.role" },
      payload: { aud: "authenticated", role: "authenticated", app_metadata: { role: "member" } },
      claims: { role: "Member" },
    },
    {
      provider: "Clerk",
      settings: { httpJwtAudience: "https://example.com", httpJwtClaims: "aud=azp,tenant=o.id,role=o.rol" },
      payload: { aud: undefined, azp: "https://example.com", o: { id: "acme", rol: "tenant_admin" } },
      claims: admin,
    },
  ])("$provider", async ({ settings, payload, user = "ann", claims }) => {
    const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer, rsa)), ...settings });
    expect(await mirror.ask(await rsa.sign(payload))).toEqual({
      type: "You",
      user,
      claims: { roles: [], groups: [], ...claims },
    });
    expect(await mirror.ask(await rsa.sign({ ...payload, aud: "x", client_id: "x", azp: "x" }))).toBe(401);
  });
});
