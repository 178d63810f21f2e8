import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { SettingValues } from "hawser/run";
import { describe, expect, onTestFinished, test } from "vitest";
import { settingNames, settingOf } from "../../../runtime/run/setting-table.ts";
import { shellProblem } from "../../../runtime/run/variables.ts";
import { api } from "../../../templates/typescript/src/generated/http.ts";
import { warehouse } from "../../../templates/typescript/src/warehouse.ts";
import { newDirectory } from "../../support/directories.ts";
import { fileWith, jwks, Signer, serve, startMirror } from "./stage.ts";

/** Runs what the manual and examples/jwt say about JWTs. Only the places of the keys are replaced. */
const root = join(import.meta.dirname, "../../..");
const page = readFileSync(join(root, "examples/jwt/README.md"), "utf8");
const issuersPage = readFileSync(join(root, "docs/services/access.md"), "utf8");
const signer = new Signer("one");

const recipes = new Map(
  [...page.matchAll(/^## (\w+)\n\n```ini\n(.*?)\n```/gms)].map(([, name = "", block = ""]) => [name, block]),
);

function settingsOf(recipe: string): SettingValues {
  const entries = recipe.split("\n").map((line) => {
    const [, variable, value = ""] = /^(\w+)=(.*)$/.exec(line) ?? [];
    expect(shellProblem(value)).toBeUndefined();
    return [settingNames.find((name) => settingOf(name).variable === variable), value];
  });
  return Object.fromEntries(entries);
}

/** A token's claims, with its header under `header`. */
type Token = Readonly<Record<string, unknown>> & { readonly header?: object };

interface Provider {
  readonly usual: Token;
  readonly caller: object;
  /** Changes of the usual token. */
  readonly admitted: Readonly<Record<string, Token>>;
  readonly refused: Readonly<Record<string, Token>>;
}

const logout = { header: { typ: "logout+jwt" }, events: { "http://schemas.openid.net/event/backchannel-logout": {} } };
const entra = (tid: string) => ({ iss: `https://login.microsoftonline.com/${tid}/v2.0`, tid });

const providers: Readonly<Record<string, Provider>> = {
  Auth0: {
    usual: {
      ...{ iss: "https://DOMAIN/", aud: ["API_IDENTIFIER", "https://DOMAIN/userinfo"], azp: "app", org_id: "acme" },
      "https://example.com/roles": ["member"],
    },
    caller: { user: "ann", claims: { tenant: "acme", role: "Member" } },
    admitted: { "the profile of RFC 9068": { header: { typ: "at+jwt" }, azp: undefined, client_id: "app" } },
    refused: {
      "an ID token": { aud: "app" },
      "a token for the management API": { aud: "https://DOMAIN/api/v2/" },
      "a logout token": logout,
    },
  },
  Keycloak: {
    usual: {
      ...{ iss: "https://HOST/realms/REALM", aud: ["CLIENT", "account"], azp: "CLIENT", typ: "Bearer" },
      ...{ organization: { acme: {} }, realm_access: { roles: ["offline_access", "member"] } },
    },
    caller: { user: "ann", claims: { tenant: "acme", role: "Member" } },
    admitted: { "the header of RFC 9068": { header: { typ: "application/AT+JWT" } } },
    refused: {
      "an ID token": { aud: "CLIENT", typ: "ID" },
      "a logout token": { ...logout, aud: "CLIENT", typ: "Logout" },
      "a logout token by its header alone": logout,
      "a refresh token": { typ: "Refresh" },
      "a token that is bound to a key": { typ: "DPoP" },
      "a token without the mapper": { aud: "account" },
      "another realm": { iss: "https://HOST/realms/master" },
    },
  },
  Entra: {
    usual: { ...entra("acme"), aud: "APP_ID", oid: "77aa", scp: "User.Read SCOPE", roles: ["Member"] },
    caller: { user: "acme/77aa", claims: { tenant: "acme", role: "Member" } },
    admitted: {
      "another tenant": entra("globex"),
      "version 1": { iss: "https://sts.windows.net/acme/", aud: "api://APP_ID" },
    },
    refused: {
      "an ID token": { scp: undefined, nonce: "n" },
      "another scope": { scp: "SCOPE.other" },
      "a token for Graph": { aud: "00000003-0000-0000-c000-000000000000" },
      "the tid of another tenant": { tid: "globex" },
      "no tid": { tid: undefined },
      "the placeholder itself": entra("{tenantid}"),
      "a tid with a path": entra("acme/x"),
    },
  },
  Cognito: {
    usual: {
      ...{ header: { typ: undefined }, iss: "https://cognito-idp.REGION.amazonaws.com/POOL", aud: undefined },
      ...{ client_id: "APP_CLIENT", token_use: "access", "cognito:groups": ["member"] },
    },
    caller: { user: "ann", claims: { role: "Member" } },
    admitted: { "a token that is bound to this API": { aud: "API_URL" } },
    refused: {
      "an ID token": { token_use: "id", aud: "APP_CLIENT", client_id: undefined },
      "an ID token with client_id": { token_use: "id" },
      "a token that is bound to another API": { aud: "https://other-api.example.com" },
      "another app client": { client_id: "other" },
    },
  },
  Firebase: {
    usual: {
      ...{ iss: "https://securetoken.google.com/PROJECT", aud: "PROJECT", role: "member" },
      firebase: { sign_in_provider: "password", tenant: "acme" },
    },
    caller: { user: "ann", claims: { tenant: "acme", role: "Member" } },
    admitted: { "a sign-in with Google": { firebase: { sign_in_provider: "google.com" } } },
    refused: {
      "another project, which has the same keys": { iss: "https://securetoken.google.com/other", aud: "other" },
      "a session cookie": { iss: "https://session.firebase.google.com/PROJECT" },
      "an anonymous user": { firebase: { sign_in_provider: "anonymous" } },
    },
  },
  Supabase: {
    usual: {
      ...{ iss: "https://PROJECT.supabase.co/auth/v1", aud: "authenticated", role: "authenticated" },
      ...{ is_anonymous: false, app_metadata: { role: "member" }, user_metadata: { role: "tenant_admin" } },
    },
    caller: { user: "ann", claims: { role: "Member" } },
    admitted: { "a role that the schema lacks": { app_metadata: { role: "viewer" } } },
    refused: {
      "an anonymous user": { is_anonymous: true },
      "a token for an OAuth client": { client_id: "other" },
      "an ID token": { aud: "other", role: undefined },
      "a token of the service role": { role: "service_role" },
    },
  },
  Clerk: {
    usual: {
      ...{ iss: "https://FRONTEND_API", aud: undefined, azp: "PAGE_ORIGIN", sid: "sess_1", sts: "active" },
      o: { id: "acme", rol: "member" },
    },
    caller: { user: "ann", claims: { tenant: "acme", role: "Member" } },
    admitted: { "no status": { sts: undefined }, "a role that the schema lacks": { o: { id: "acme", rol: "viewer" } } },
    refused: {
      "a token for a third party": { aud: "https://third-party.example.org" },
      "a token of a template": { sid: undefined },
      "a sign-in that is not complete": { sts: "pending" },
      "an OAuth access token": { header: { typ: "at+jwt" } },
      "another page": { azp: "https://other.example.org" },
    },
  },
};

describe("the recipe for", () => {
  test("each provider has its tokens here", () => expect([...recipes.keys()]).toEqual(Object.keys(providers)));

  test.each(Object.entries(providers))("%s", async (name, { usual, caller, admitted, refused }) => {
    const mirror = await startMirror({ ...settingsOf(recipes.get(name) ?? ""), httpJwtKeys: fileWith(jwks(signer)) });
    expect(mirror.log.filter(({ level }) => level === "warn")).toEqual([]);
    const tokenWith = (changes: Token) => {
      const { header, ...claims } = { ...usual, ...changes };
      return signer.sign(claims, { typ: "JWT", ...header });
    };
    expect(await mirror.ask(await tokenWith({}))).toMatchObject(caller);
    for (const [tokens, status] of [
      [admitted, 200],
      [refused, 401],
    ] as const) {
      for (const [what, changes] of Object.entries(tokens))
        expect(await mirror.statuses(await tokenWith(changes)), what).toEqual([status]);
    }
  });
});

test("each provider of the file has only its own keys, rules and names", async () => {
  const [staff, partners] = [new Signer("one"), new Signer("one")];
  const file = JSON.parse(/```json\n(\{\n {2}"staff".*?)```/s.exec(issuersPage)?.[1] ?? "");
  file.staff.keys = await serve((_, response) => response.end(jwks(staff)));
  file.partners.keys = fileWith(partners.pem);
  const httpJwtProviders = fileWith(JSON.stringify(file));
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)), httpJwtProviders });
  const ofStaff = { iss: "https://sso.example.com", aud: "shop", typ: "Bearer" };
  const ofPartners = { iss: "https://partners.example.org", aud: "shop-api", org: "acme" };
  const answers = [];
  for (const key of [signer, staff, partners])
    for (const claims of [{}, ofStaff, ofPartners]) answers.push(await mirror.ask(await key.sign(claims)));
  expect(answers).toMatchObject([
    ...[{ user: "ann" }, 401, 401],
    ...[401, { user: "staff:ann" }, 401],
    ...[401, 401, { user: "partners:ann", claims: { tenant: "acme" } }],
  ]);
  const wrong = [
    staff.sign({ ...ofStaff, aud: "shop-api" }),
    staff.sign({ ...ofStaff, typ: "ID" }),
    signer.sign({ sub: "staff:ann" }),
  ];
  expect(await mirror.statuses(...(await Promise.all(wrong)))).toEqual([401, 401, 401]);

  const token = await partners.sign(ofPartners);
  expect(await mirror.statuses(token)).toEqual([200]);
  writeFileSync(file.partners.keys, staff.pem);
  mirror.reload();
  expect(await mirror.statuses(token, await staff.sign(ofStaff))).toEqual([401, 200]);
  expect(await (await startMirror({ httpJwtProviders })).statuses(await staff.sign(ofStaff), "")).toEqual([200, 401]);
});

test("a key of one tenant signs for no other, and an issuer in full keeps its users' names", async () => {
  const [common, consumers] = [new Signer("common"), new Signer("consumers")];
  const template = entra("{tenantid}").iss;
  const keys = [
    { ...common.jwk, issuer: template },
    { ...consumers.jwk, issuer: entra("home").iss },
  ];
  const httpJwtIssuer = `${template}, ${entra("own").iss}`;
  const mirror = await startMirror({ httpJwtKeys: fileWith(JSON.stringify({ keys })), httpJwtIssuer });
  const tokens = [
    common.sign(entra("acme")),
    common.sign(entra("own")),
    consumers.sign(entra("home")),
    consumers.sign(entra("acme")),
    consumers.sign(entra("own")),
    common.sign({ ...entra("own"), tid: "acme" }),
    common.sign({ ...entra("own"), sub: "acme/ann" }),
  ];
  expect(await Promise.all(tokens.map(async (token) => mirror.ask(await token)))).toMatchObject([
    ...[{ user: "acme/ann" }, { user: "ann" }, { user: "home/ann" }],
    ...[401, 401, 401, 401],
  ]);
});

test("one issuer may have commas", async () => {
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)), httpJwtIssuer: "CN=login,O=Acme" });
  const tokens = await Promise.all(["CN=login,O=Acme", "CN=login"].map((iss) => signer.sign({ iss })));
  expect(await mirror.statuses(...tokens)).toEqual([200, 401]);
});

test("the example combines JWTs with guests and API keys, and a wrong token makes no guest", async () => {
  const folder = newDirectory(join(root, "test/tmp-example-"));
  const program = (/```ts\n(import \{ type FindUser, jwtUsers.*?)```/s.exec(page)?.[1] ?? "")
    .replace("./generated/", `${pathToFileURL(root)}/templates/typescript/src/generated/`)
    .replace("https://login.example.com/jwks.json", await serve((_, response) => response.end(jwks(signer))))
    .replace("definition,", "definition, logger: { debug() {}, info() {}, warn() {}, error() {} },")
    .replace(/declare function findApiKey.*/, 'const findApiKey = async (key) => ({ key_1: "robot" })[key];');
  writeFileSync(join(folder, "example.ts"), program);
  const { user, jwts } = await import(pathToFileURL(join(folder, "example.ts")).href);
  onTestFinished(jwts.stop);
  const { url } = await startMirror({}, { stateMachine: warehouse(), api, user });
  const statusOf = async (path: string, body: object, token: string) => {
    const headers = {
      "content-type": "application/json",
      connection: "close",
      ...(token && { authorization: `Bearer ${token}` }),
    };
    return (await fetch(`${url}/${path}`, { method: "POST", headers, body: JSON.stringify(body) })).status;
  };
  const admin = await signer.sign({ aud: "warehouse", role: "admin", sub: "guest" });
  const statuses = [];
  for (const token of [admin, "", "key_1", "key_2", await signer.sign({ role: "admin" }), "rubbish"])
    statuses.push([
      await statusOf("queries/Read", { item: "a" }, token),
      await statusOf("commands/Add", { item: "a", count: 1 }, token),
    ]);
  expect(statuses).toEqual([[200, 200], [200, 403], [200, 403], ...Array(3).fill([401, 401])]);
  expect(await user({ token: "", headers: { authorization: "Basic YTpi" } })).toBeUndefined();
  expect(await user({ token: admin })).toMatchObject({ name: "login:guest" });
});
