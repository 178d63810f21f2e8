/** Each listener, with each combination of protections, against an anonymous caller, a revoked user and another tenant. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { asCaller, startService } from "hawser/run";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { newDirectory } from "../support/directories.ts";
import { writeSecret } from "../support/secret-file.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { until } from "../support/until.ts";

const PROTECTIONS = ["users", "keys", "authorize", "insecure"] as const;
type Protections = Readonly<Record<(typeof PROTECTIONS)[number] | "rules", boolean>>;

const TENANTS = { ann: "acme", eve: "acme", gus: "globex", anonymous: undefined };
type Name = keyof typeof TENANTS;

const tokenOf = (name: Name) => name.padEnd(16, "-");
const KEYS: Untyped = Object.fromEntries(["server", ...Object.keys(TENANTS)].map((name) => [name, generateKeyPair()]));

const schemaOf = (hasRules: boolean) => `service: vault
${hasRules ? "caller: { tenant: string }" : ""}
commands: { Open: { args: { tenant: string }, returns: { secret: string } } }
`;

/** A connection that has tried to open acme's vault. `isClosed` is absent if the listener keeps no connection. */
type Visit = { readonly secret: string | undefined; readonly isClosed?: () => boolean };

async function start(build: Build, protections: Protections) {
  const folder = newDirectory();
  const at = (name: string) => join(folder, name);
  function writeCredentials(names: readonly Name[]): void {
    rmSync(at("clients"), { recursive: true, force: true });
    mkdirSync(at("clients"));
    for (const name of names) writeKeyFiles(KEYS[name], { directory: at("clients"), name, force: false });
    writeSecret(at("users"), names.map((name) => `${name} ${tokenOf(name)}`).join("\n"));
  }
  const known = ["ann", "eve", "gus"] as const;
  writeCredentials(known);
  const ownersOf = (name: Name) => [KEYS[name].publicKey, ...(protections.users ? [`user ${name}`] : [])];
  const claims = known.flatMap((name) => ownersOf(name).map((owner) => [owner, { tenant: TENANTS[name] }]));
  writeFileSync(at("claims"), JSON.stringify(Object.fromEntries(claims)));
  const allow = { Open: (caller: Untyped, { tenant }: Untyped) => caller.tenant === tenant };
  const commands = { Open: ({ tenant }: Untyped) => ({ secret: `of ${tenant}` }) };
  const started = await startService({
    stateMachine: build.service(protections.rules ? { allow, commands } : { commands }),
    api: build.api,
    webSocket: true,
    engine: memoryEngine(),
    logger: { debug() {}, info() {}, warn() {}, error() {} },
    // The manual's rate limiter, which refuses nobody.
    authorize: protections.authorize ? () => ({ allow: true, limits: { requestsPerSecond: 1_000 } }) : undefined,
    runAs: protections.rules ? { tenant: "acme" } : undefined,
    routes: {
      async "users POST /own"(request) {
        const caller: Untyped = await asCaller(request);
        return Response.json(await caller.open({ tenant: "acme" }, { idempotencyKey: KEY }));
      },
    },
    settings: {
      address: "tcp://127.0.0.1:0",
      httpAddress: "http://127.0.0.1:0",
      adminAddress: "http://127.0.0.1:0",
      insecure: protections.insecure,
      ...(protections.users && { httpUsers: at("users") }),
      ...(protections.rules && { callerClaims: at("claims") }),
      ...(protections.keys && {
        curveKeys: writeKeyFiles(KEYS.server, { directory: folder, name: "server", force: false }).secretPath,
        curveClients: at("clients"),
      }),
    },
  });
  onTestFinished(() => started.stop());

  async function post(path: string, name: Name): Promise<Visit> {
    const headers = {
      authorization: `Bearer ${tokenOf(name)}`,
      "content-type": "application/json",
      "idempotency-key": KEY,
    };
    const answer = await fetch(started.httpAddress + path, { method: "POST", headers, body: '{"tenant":"acme"}' });
    expect([200, 401, 403]).toContain(answer.status);
    return { secret: ((await answer.json()) as Untyped).secret };
  }
  async function visit(url: string | undefined, options: object): Promise<Visit> {
    // A client keeps trying with a key that is not listed, so the first refusal ends the attempt.
    const refused = new AbortController();
    const onStatus = (fields: object) => /not on the list/.test(JSON.stringify(fields)) && refused.abort();
    const logger = { debug: onStatus, info: onStatus, warn: onStatus, error: onStatus };
    const client = await build
      .connect(url as string, { ...options, logger, signal: refused.signal })
      .catch((error: Untyped) => {
        if (error !== refused.signal.reason) expect(error.code).toBe("ERR_UNAUTHORIZED");
      });
    if (client === undefined) return { secret: undefined };
    onTestFinished(() => client.$client.disconnect());
    const answer = await client.open({ tenant: "acme" }, { idempotencyKey: KEY }).catch((error: Untyped) => {
      expect(error.code).toBe("ERR_FORBIDDEN");
    });
    return { secret: answer?.secret, isClosed: () => client.$client.connectionState !== "connected" };
  }
  const curveOf = (name: Name) => ({ keys: KEYS[name], serverKey: KEYS.server.publicKey });
  const listeners = {
    tcp: (name: Name) => visit(started.address, protections.keys ? { curve: curveOf(name) } : {}),
    http: (name: Name) => post("/commands/Open", name),
    route: (name: Name) => post("/own", name),
    webSocket: (name: Name) => visit(started.httpAddress, { token: tokenOf(name) }),
  };
  function revokeEve(): void {
    writeCredentials(["ann", "gus"]);
    started.reload();
  }
  return { listeners, revokeEve, adminAddress: started.adminAddress };
}

/** Returns the callers whom a listener lets open acme's vault. */
function admittedAt(listener: string, { users, keys, rules }: Protections): readonly Name[] {
  if (listener === "tcp" ? keys : users) return rules ? ["ann", "eve"] : ["ann", "eve", "gus"];
  return users || keys || rules ? [] : ["ann", "eve", "gus", "anonymous"];
}

const combinations = Array.from({ length: 2 ** PROTECTIONS.length }, (_, bits) =>
  Object.fromEntries(PROTECTIONS.map((name, at) => [name, ((bits >> at) & 1) === 1])),
);

test.each([false, true])("every listener admits only whom its protections name (rules: %s)", async (rules) => {
  const build = await (await Project.released(schemaOf(rules))).build();
  for (const combination of combinations) {
    const protections = { ...combination, rules } as Protections;
    const { listeners, revokeEve, adminAddress } = await start(build, protections);
    const ofEve = new Map<string, Visit>();
    for (const [listener, visit] of Object.entries(listeners)) {
      const admitted: Name[] = [];
      for (const name of Object.keys(TENANTS) as Name[]) {
        const outcome = await visit(name);
        if (outcome.secret !== undefined) admitted.push(name);
        if (name === "eve") ofEve.set(listener, outcome);
      }
      expect(admitted, `${listener} with ${JSON.stringify(protections)}`).toEqual(admittedAt(listener, protections));
    }
    const isClosed = protections.users || protections.keys;
    expect((await fetch(`${adminAddress}/api/sessions`)).status).toBe(isClosed ? 403 : 200);
    if (!isClosed) continue;
    revokeEve();
    for (const [listener, visit] of Object.entries(listeners)) {
      await until(() => ofEve.get(listener)?.isClosed?.() !== false);
      expect((await visit("eve")).secret, `${listener} with ${JSON.stringify(protections)}`).toBeUndefined();
    }
  }
});

/** All callers use one key, so a stored answer that crosses callers would show. */
const KEY = "0b7c1f0e-5d3a-4c58-9a41-6f2e8d7b3c10";
