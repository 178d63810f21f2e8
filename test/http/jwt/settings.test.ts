import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { SettingValues, StartServiceOptions } from "hawser/run";
import { service } from "hawser/service";
import { describe, expect, test } from "vitest";
import { httpAddressOf } from "../../../runtime/run/http-settings.ts";
import { jwtRulesOf } from "../../../runtime/run/jwt/jwt-settings.ts";
import { ProviderKeys } from "../../../runtime/run/jwt/key-sources.ts";
import { logEndpoints } from "../../../runtime/run/open-listeners.ts";
import { DEFAULTS } from "../../../runtime/run/options.ts";
import { Settings } from "../../../runtime/run/settings.ts";
import { writeKeyFiles } from "../../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../../runtime/security/keys/key-pair.ts";
import { useLimits } from "../../support/use-limits.ts";
import { bank } from "../bank.ts";
import { api } from "../generated/http.ts";
import { definition } from "./generated/service.ts";
import { fileWith, ISSUER, jwks, Signer, serve, startMirror } from "./stage.ts";

const signer = new Signer("one");
const secret = { httpJwtSecret: "s".repeat(32) };
const TOKEN = "0123456789abcdef";
const withoutCaller = () => ({ stateMachine: bank(), api });

test("settings that contradict each other or cannot work are refused by name", async () => {
  const [httpUsers, callerClaims] = [fileWith(`ann ${TOKEN}`), fileWith('{"user ann": {"roles": [], "groups": []}}')];
  const cases: readonly (readonly [SettingValues, RegExp, Partial<StartServiceOptions>?])[] = [
    [{ httpJwtIssuer: "a" }, /^settings.httpJwtIssuer needs settings.httpJwtKeys$/],
    [
      { ...secret, httpJwtIssuer: undefined },
      /httpJwtSecret needs settings.httpJwtIssuer and settings.httpJwtAudience/,
    ],
    [{ ...secret, httpJwtAudience: "," }, /needs settings.httpJwtIssuer and settings.httpJwtAudience/],
    [{ ...secret, httpJwtKeys: "file" }, /httpJwtKeys and settings.httpJwtSecret are both set/],
    [{ httpJwtSecret: "hunter2" }, /^settings.httpJwtSecret must have 32 bytes or more[^2]*32$/],
    [{ httpJwtSecret: signer.pem }, /httpJwtSecret has a key and no secret/],
    [{ httpJwtKeys: fileWith('{"keys": []}') }, /the file of settings.httpJwtKeys has no key/],
    [{ ...secret, httpJwtToleranceMs: "5s" }, /httpJwtToleranceMs is "5s"/],
    [{ ...secret, httpJwtClaims: "role" }, /httpJwtClaims has "role", which is not of the form NAME=PATH/],
    [
      { ...secret, httpJwtClaims: "org=tenant" },
      /httpJwtClaims names "org", it can name sub, aud, role, roles, tenant/,
    ],
    [{ ...secret, httpJwtClaims: "role=a,role=b" }, /httpJwtClaims names role twice/],
    [{ ...secret, httpJwtClaims: "role=a" }, /without caller in the schema it can name sub, aud$/, withoutCaller()],
    [secret, /httpJwtSecret is given, but this program finds its users itself/, { user: () => "ann" }],
    [{ httpUsers, httpWorkers: "ann" }, /httpWorkers is given, but the schema has caller/],
    [{ httpUsers, callerClaims }, /callerClaims is given, but the schema has no caller/, withoutCaller()],
    [
      { httpUsers, callerClaims },
      /callerClaims is given, but this program finds the claims itself/,
      { claims: () => ({}) },
    ],
    [{ httpJwtRequire: "sid" }, /^settings.httpJwtRequire needs settings.httpJwtKeys$/],
    [{ ...secret, httpJwtIssuer: "," }, /httpJwtIssuer names no issuer/],
    [{ ...secret, httpJwtIssuer: "https://a.example https://b.example" }, /put commas between/],
    [{ ...secret, httpJwtIssuer: "https://a.example/{tenant}/v2.0" }, /the only placeholder is {tenantid}/],
    [{ ...secret, httpJwtIssuer: "https://*.example" }, /the only placeholder/],
    [{ ...secret, httpJwtIssuer: "https://login.microsoftonline.com/common/v2.0" }, /write the id of one tenant/],
    [{ ...secret, httpJwtIssuer: "https://a.example/.well-known/openid-configuration" }, /leave out \/.well-known/],
    [{ httpJwtKeys: "http://127.0.0.1/.well-known/openid-configuration" }, /give the URL in its jwks_uri/],
    [{ httpJwtKeys: "http://127.0.0.1/a,http://127.0.0.1/b" }, /it must be one URL/],
    [{ httpJwtKeys: "http://127.0.0.1/{tenantid}/keys" }, /only an issuer can have {tenantid}/],
    [{ ...secret, httpJwtRequire: "!aud" }, /has !aud, but every token needs aud/],
    [{ ...secret, httpJwtRequire: "o.id,!o" }, /has !o, but every token needs o/],
    [{ ...secret, httpJwtRequire: "!tid", httpJwtIssuer: "https://a.example/{tenantid}" }, /every token needs tid/],
    [{ ...secret, httpJwtRequire: "typ=ID,typ=Bearer" }, /names typ twice/],
    [{ ...secret, httpJwtRequire: "iss=other" }, /names iss/],
    [{ ...secret, httpJwtRequire: "scp=read write" }, /write scp=A,scp=B/],
    ...["typ=", "typ!=ID", "typ==ID", "!typ=ID", "sts?", "a=1 b=2", "a=1|"].map(
      (httpJwtRequire) =>
        [{ ...secret, httpJwtRequire }, /httpJwtRequire has .*, which is not of the form PATH/] as const,
    ),
    [{ ...secret, httpJwtClaims: "tenant?=org" }, /tenant is not an optional enum/],
    ...(
      [
        [{}, /must be an object with at least one provider/],
        [{ "A b": {} }, /has the provider "A b", but a name has/],
        [{ staff: {} }, /^staff.keys in the file of settings.httpJwtProviders is missing$/],
        [{ staff: { jwks: "x" } }, /there is no option "jwks"/],
        [{ staff: { keys: "x", issuer: ["a"] } }, /^staff.issuer .* is an array/],
        [{ staff: { secret: secret.httpJwtSecret, issuer: `${ISSUER}/`, audience: "b" } }, /another provider has/],
      ] as const
    ).map(([file, message]) => [{ ...secret, httpJwtProviders: fileWith(JSON.stringify(file)) }, message] as const),
    [{ ...secret, callerClaims }, /callerClaims names users, which needs settings.httpUsers/],
  ];
  for (const [settings, message, options] of cases) {
    await expect(startMirror(settings, options)).rejects.toMatchObject({
      code: "ERR_INVALID_ARGUMENT",
      message: expect.stringMatching(message),
    });
  }
});

test("keys come over TLS, unless they come from this machine or a switch allows it, which opens no port", () => {
  const warnings: object[] = [];
  const logger = { debug() {}, info() {}, warn: (fields: object) => void warnings.push(fields), error() {} };
  // This only reads the settings, and fetches nothing.
  const settingsOf = (httpJwtKeys: string, others: SettingValues = {}) =>
    Settings.of({ httpJwtKeys, httpJwtIssuer: "a", httpJwtAudience: "b", httpPort: 8080, ...others }, DEFAULTS);
  const read = (settings: Settings) => jwtRulesOf(settings, "", undefined, logger).source;
  expect([read(settingsOf("https://login.invalid/keys")), warnings]).toEqual([expect.any(ProviderKeys), []]);
  for (const url of ["http://login.invalid/keys", "http://localhost.invalid/keys"]) {
    expect(() => read(settingsOf(url))).toThrow(
      /^settings.httpJwtKeys is .* use https:.* or set settings.httpJwtPlainKeys$/,
    );
    expect(() => read(settingsOf(url, { insecure: true }))).toThrow("httpJwtPlainKeys");
    const plain = settingsOf(url, { httpJwtPlainKeys: true });
    expect([read(plain), httpAddressOf(plain).address]).toEqual([expect.any(ProviderKeys), "http://127.0.0.1:8080"]);
  }
  expect(warnings).toEqual(Array(2).fill({ event: "jwtKeysPlain" }));
  expect(() => read(settingsOf("https://a:b@login.invalid/keys"))).toThrow(/a URL without a user and a password$/);
});

test("users of the file have the claims of the file, beside users with JWTs, and a reload changes them", async () => {
  const callerClaims = fileWith('{"user ann": {"role": "Member", "roles": [], "groups": []}}');
  const httpUsers = fileWith(`ann ${TOKEN}`);
  const mirror = await startMirror({ httpJwtKeys: fileWith(jwks(signer)), httpUsers, callerClaims });
  const after = (text: string) => {
    writeFileSync(callerClaims, text);
    mirror.reload();
    return mirror.ask(TOKEN);
  };
  expect(await mirror.ask(TOKEN)).toMatchObject({ user: "ann", claims: { role: "Member" } });
  const bob = { type: "You", user: "bob", claims: { roles: [], groups: [] } };
  expect(await mirror.ask(await signer.sign({ sub: "bob" }))).toEqual(bob);
  const disguised = await signer.sign();
  // The second request finds the token in the cache.
  expect([await mirror.ask(disguised), await mirror.ask(disguised)]).toEqual([401, 401]);
  const admin = { claims: { role: "TenantAdmin" } };
  expect(await after('{"user ann": {"role": "TenantAdmin", "roles": [], "groups": []}}')).toMatchObject(admin);
  expect(await after('{"user ann": {')).toMatchObject(admin);
  expect(await after('{"user ann": {"tenat": "acme", "roles": [], "groups": []}}')).toBe(403);
  expect(mirror.log.find(({ event }) => event === "claimsLeftOut")?.["problem"]).toMatch(
    /^entry "user ann" of the file of settings.callerClaims: claims.tenat is no field/,
  );
});

test("a service without caller and without an API ends the WebSockets of a withdrawn key by itself", async () => {
  useLimits({ callerReviewMs: 20, jwtKeysRefreshMs: 20 });
  let keys = jwks(signer);
  const httpJwtKeys = await serve((_, response) => response.end(keys));
  const mirror = await startMirror({ httpJwtKeys }, { stateMachine: bank(), api: undefined });
  const client = await mirror.open(await signer.sign());
  const query = api.definition.codecs.query.encode({ type: "GetBalance", account: "a" }, 2);
  const answers = client.watch(query)[Symbol.asyncIterator]();
  await answers.next();
  keys = jwks();
  await expect(answers.next()).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
});

describe("the log says for each listener who can do what without proof", () => {
  async function lines(settings: SettingValues, options: Partial<StartServiceOptions> = withoutCaller()) {
    const { log } = await startMirror(settings, options);
    return log
      .filter(({ event }) => event === "door")
      .map(({ level, msg }) => `${level} ${msg}`.replace(/127.0.0.1:\d+/, "here"));
  }
  const everything = "needs no credentials: every program of this machine can make every call and take every job";

  test("by default", async () => {
    expect(await lines({ adminAddress: "http://127.0.0.1:0" })).toEqual([
      `info tcp://here ${everything}`,
      `info http://here ${everything}`,
      `info ws://here/hawser ${everything}`,
      "info http://here needs no credentials: every program of this machine can read the status, the sessions and the metrics",
    ]);
  });

  test("a listener without credentials admits nobody beside users", async () => {
    expect(await lines(secret, { ...withoutCaller(), onRequest: () => {} })).toEqual([
      "info tcp://here needs a key, and the settings list none",
      "info http://here needs a token, except that every program of this machine can call the program's public routes and onRequest",
      "info ws://here/hawser needs a token",
    ]);
  });

  test("with rules, the line says whether they admit a caller without claims", async () => {
    const opening = "tcp://here needs no credentials: every program of this machine can";
    expect((await lines({ ...secret, admitAnonymous: true }, {}))[0]).toBe(
      `info ${opening} connect, but the service admits no caller without claims`,
    );
    const stateMachine = service(definition, {
      allow: { WhoAmI: () => true },
      caller: (proven) => proven ?? { roles: [], groups: [] },
      queries: { WhoAmI: (_, { caller }) => ({ type: "You", user: "", claims: caller }) },
    });
    expect((await lines({ ...secret, admitAnonymous: true }, { stateMachine }))[0]).toBe(
      `info ${opening} call with the claims that the service's function caller gives it`,
    );
  });

  test("HTTP that gives claims to every caller is a warning, because a proxy may stand before it", async () => {
    const [, http] = await lines({}, { claims: () => ({ roles: [], groups: [] }) });
    expect(http).toMatch(
      /^warn http:..here needs no credentials.* So can everybody who reaches a proxy that adds no header/,
    );
  });

  test("devClaims give nothing outside hawser dev, and the log says that nobody can call", async () => {
    const mirror = await startMirror({}, { devClaims: { roles: [], groups: [] } });
    expect([await mirror.ask(""), await mirror.connect("")]).toEqual([403, "ERR_UNAUTHORIZED"]);
    expect(mirror.log.filter(({ event }) => event === "nobodyAdmitted")).toMatchObject([{ level: "warn" }]);
    expect((await startMirror(secret)).log.filter(({ level }) => level === "warn")).toEqual([]);
  });

  test.each([
    ["http://0.0.0.0:8080", false, "ws://0.0.0.0:8080", true],
    ["http://192.0.2.1:8080", true, "wss://192.0.2.1:8080", true],
    ["http://127.0.0.1:8080", true, "wss://127.0.0.1:8080", false],
    ["https://0.0.0.0:8080", false, "wss://0.0.0.0:8080", false],
  ])("tokens in clear text at %s, with a proxy: %s", (address, hasProxy, webSocket, isExposed) => {
    const warnings: string[] = [];
    const endpoints = {
      program: { ...withoutCaller(), webSocket: true },
      settings: Settings.of({ curveKeys: "server.key", adminToken: TOKEN }, {}),
      admitsAnonymous: false,
      addresses: ["tcp://127.0.0.1:7000", webSocket],
      http: { address, hasUsers: true, hasProxy },
      adminAddress: isExposed ? "http://0.0.0.0:7001" : "http://127.0.0.1:7001",
    };
    logEndpoints(endpoints, "a", { debug() {}, info() {}, error() {}, warn: (_, message) => warnings.push(message) });
    const exposed = isExposed ? [address, webSocket, endpoints.adminAddress] : [];
    expect(warnings).toEqual(
      exposed.map((one) => expect.stringMatching(`^${one} needs .* tokens arrive in clear text`)),
    );
  });

  test.each([
    [{ httpProxies: 1 }, { "x-forwarded-proto": "https, http" }, 401],
    [{ httpProxies: 1 }, { "x-forwarded-proto": "http" }, 403],
    [{ httpProxies: 1 }, { forwarded: "for=192.0.2.1;proto=http" }, 403],
    [{ httpProxies: 1 }, { forwarded: "for=192.0.2.1;proto=https" }, 401],
    [{ httpProxies: 2 }, { "x-forwarded-proto": "http" }, 401],
    [{ httpProxies: 2 }, { "x-forwarded-proto": "http, http" }, 403],
    [{ httpProxies: 1, insecure: true }, { "x-forwarded-proto": "http" }, 401],
  ])("a request that has reached its proxy without TLS is refused: %j, %j", async (settings, headers, status) => {
    const { url } = await startMirror({ ...secret, ...settings });
    const request = { method: "POST", headers: { ...headers, connection: "close" } };
    expect((await fetch(`${url}/queries/WhoAmI`, request)).status).toBe(status);
  });

  test("with keys, and a proxy without users", async () => {
    const { secretPath } = writeKeyFiles(generateKeyPair(), {
      directory: dirname(fileWith("")),
      name: "a",
      force: false,
    });
    const open = "needs no credentials: everybody who reaches it can make every call and take every job";
    expect(await lines({ curveKeys: secretPath, httpProxies: 1, insecure: true })).toEqual([
      "info tcp://here needs a listed key",
      `warn http://here ${open}`,
      `warn wss://here/hawser ${open}`,
    ]);
  });

  test("in a cluster without keys", () => {
    const lines: string[] = [];
    const endpoints = {
      program: withoutCaller(),
      settings: Settings.of({ members: "a=tcp://192.0.2.1:7000,b=tcp://192.0.2.2:7000" }, {}),
      admitsAnonymous: false,
      addresses: ["tcp://192.0.2.1:7000"],
      http: { address: "https://192.0.2.1:8080", hasUsers: true, hasProxy: false },
      adminAddress: undefined,
    };
    logEndpoints(endpoints, "a", { debug() {}, info: (_, message) => lines.push(message), error() {}, warn() {} });
    expect(lines[0]).toBe("tcp://192.0.2.1:7000 needs a key, and the settings list none");
  });
});
