import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { exportJWK, generateKeyPair as generateSigningKeys, SignJWT } from "jose";
import { expect, onTestFinished, test } from "vitest";
import { writeKeyFiles } from "../../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../../runtime/security/keys/key-pair.ts";
import { newDirectory } from "../../support/directories.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { writeSecret } from "../../support/secret-file.ts";
import { eventsOf, post } from "../stage.ts";
import { clientCodec } from "./generated/codec.ts";

/** Every listener must give every caller the same answer. The server is `runService` in a process, with settings alone. */
const listeners = ["http", "webSocket", "zmtp"] as const;
type Listener = (typeof listeners)[number];
type Ask = { readonly type: string; readonly [field: string]: unknown };

const claimsOf = {
  operator: { role: "Operator" },
  admin: { role: "Admin", tenant: "acme" },
  rival: { role: "Admin", tenant: "other" },
  ann: { role: "Customer", tenant: "acme", customer: "ann" },
  bob: { role: "Customer", tenant: "acme", customer: "bob" },
  worker: { role: "Worker" },
  exporter: { role: "Exporter" },
  claimless: undefined,
  misfit: { role: "King" },
};
type Name = keyof typeof claimsOf;
const names = Object.keys(claimsOf) as Name[];

const tenant = "acme";
const ann = { tenant, customer: "ann" };
const row = { ...ann, name: "Ann", email: "ann@example.org", balance: 0n };
const [operators, admins, owners] = [["operator"], ["operator", "admin"], ["operator", "admin", "ann"]];
const actions = (order: number): (readonly [kind: string, ask: Ask, allowed: readonly string[]])[] => [
  ["command", { type: "SetTenant", tenant }, admins],
  ["command", { type: "SetTenant", tenant: "new" }, operators],
  ["command", { type: "AddCustomer", ...ann, name: "Ann", email: row.email }, admins],
  ["command", { type: "Deposit", ...ann, amount: 5n }, admins],
  ["command", { type: "Subscribe", ...ann, plan: "pro", price: 1n }, admins],
  ["command", { type: "Unsubscribe", ...ann }, owners],
  ["command", { type: "SetItem", tenant, item: "cup", price: 1n, count: 0 }, admins],
  ["command", { type: "Checkout", ...ann, item: "cup" }, owners],
  ["command", { type: "Erase", tenant, customer: "nobody" }, admins],
  ["command", { type: "Import", customers: [], invoices: [] }, operators],
  ["command", { type: "Mend", row, expected: -1n }, operators],
  ["command", { type: "VoidInvoice", tenant, number: 999 }, admins],
  ["command", { type: "Suspend", owner: "user nobody" }, operators],
  ...["query", "watch"].flatMap((kind) => [
    [kind, { type: "GetCustomer", ...ann }, owners] as const,
    [kind, { type: "ListCustomers", tenant, limit: 5 }, admins] as const,
    [kind, { type: "ListInvoices", ...ann, limit: 5 }, owners] as const,
    [kind, { type: "GetOrder", tenant, order }, owners] as const,
  ]),
  ["work", { type: "Deliver" }, ["worker"]],
  ["work", { type: "Refund" }, ["worker"]],
  ["work", { type: "Export" }, ["exporter"]],
];

const json = (value: unknown) => JSON.stringify(value, (_, part) => (typeof part === "bigint" ? String(part) : part));
const codeOf = (error: unknown) => (error as { readonly code: string }).code;

async function start() {
  const directory = newDirectory();
  const path = (name: string) => join(directory, name);
  const [serverKeys, signing] = [generateKeyPair(), await generateSigningKeys("ES256")];
  const keys = Object.fromEntries(names.map((name) => [name, generateKeyPair()]));
  const keysOf = (name: Name) => keys[name] ?? serverKeys;
  mkdirSync(path("clients"));
  writeKeyFiles(serverKeys, { directory, name: "server", force: false });
  for (const name of names) writeKeyFiles(keysOf(name), { directory: path("clients"), name, force: false });
  writeFileSync(path("jwks"), JSON.stringify({ keys: [await exportJWK(signing.publicKey)] }));
  // A JWT cannot name a user of the file.
  const listed = (name: Name) => `listed-token-of-${name}`;
  function writeFiles(changed: Partial<Record<Name, object>> = {}, without: readonly Name[] = []): void {
    const kept = names.filter((name) => !without.includes(name));
    const all = { ...claimsOf, ...changed };
    const lines = kept.flatMap((name) =>
      [`user listed-${name}`, keysOf(name).publicKey].map((owner) => [owner, all[name]]),
    );
    writeFileSync(path("claims"), JSON.stringify(Object.fromEntries(lines)));
    writeSecret(path("users"), kept.map((name) => `listed-${name} ${listed(name)}`).join("\n"));
  }
  writeFiles();
  const run = () =>
    new ServiceProcess([...sourceFlags, join(import.meta.dirname, "billing.child.ts")], {
      DATA: path("data"),
      ADDRESS: "tcp://127.0.0.1:0",
      HTTP_ADDRESS: "http://127.0.0.1:0",
      ADMIN_ADDRESS: "off",
      CURVE_KEYS: path("server.key"),
      CURVE_CLIENTS: path("clients"),
      CALLER_CLAIMS: path("claims"),
      HTTP_USERS: path("users"),
      HTTP_JWT_KEYS: path("jwks"),
      HTTP_JWT_ISSUER: "issuer",
      HTTP_JWT_AUDIENCE: "billing",
      HTTP_JWT_CLAIMS: "tenant=org.id",
    });
  let server = run();
  let addresses = await server.serving();

  function jwt(name: Name, other: object = {}): Promise<string> {
    const { tenant: id, ...rest } = { tenant: undefined, ...claimsOf[name] };
    const standard = { sub: name, iss: "issuer", aud: "billing", exp: Math.floor(Date.now() / 1000) + 3600 };
    return new SignJWT({ ...standard, ...rest, org: { id }, ...other })
      .setProtectedHeader({ alg: "ES256" })
      .sign(signing.privateKey);
  }

  /** One caller on one transport. Each method resolves with the type of the answer, or rejects with an error that has a `code`. */
  function enter(listener: Listener, name: Name, token: string, more: object = {}) {
    const { address, httpAddress } = addresses;
    const headers = { authorization: `Bearer ${token}` };
    const closing = new AbortController();
    onTestFinished(() => closing.abort());
    const way =
      listener === "zmtp"
        ? { members: { a: address }, curve: { keys: keysOf(name), serverKey: serverKeys.publicKey } }
        : { members: { a: `${httpAddress.replace("http", "ws")}/hawser` }, transport: webSocket({ token }) };
    async function open(extra: object = {}) {
      const client = await connect({ ...way, codec: clientCodec(4), ...more, ...extra });
      onTestFinished(() => client.close().catch(() => {}));
      return client;
    }
    let session: ReturnType<typeof open> | undefined;
    const client = () => (session ??= open());
    async function call(route: string, ask?: Ask, own = {}) {
      const { status, body } = await post(`${httpAddress}/${route}`, ask && json(ask), { ...headers, ...own });
      if (status >= 300 && body?.["code"] !== "ERR_REFUSED") throw body;
      return (body?.["refusal"] ?? body) as Ask;
    }
    async function* watch({ type, ...fields }: Ask): AsyncGenerator<Ask> {
      if (listener !== "http") return yield* (await client()).watch({ type, ...fields } as never) as AsyncIterable<Ask>;
      const url = `${httpAddress}/watch/${type}?${new URLSearchParams(fields as Record<string, string>)}`;
      const response = await fetch(url, { headers, signal: closing.signal });
      if (!response.ok) throw await response.json();
      for await (const { event, data } of eventsOf(response)) {
        if (event === "problem") throw data;
        yield data as Ask;
      }
    }
    return {
      watch,
      call,
      open,
      async command(ask: Ask, key?: string): Promise<Ask> {
        if (listener === "http") return call(`commands/${ask.type}`, ask, key ? { "idempotency-key": key } : {});
        return (await client()).submit(ask as never, { idempotencyKey: key }) as Promise<Ask>;
      },
      async query(ask: Ask): Promise<Ask> {
        return listener === "http"
          ? call(`queries/${ask.type}`, ask)
          : ((await client()).query(ask as never) as Promise<Ask>);
      },
      async work({ type }: Ask): Promise<unknown> {
        if (listener === "http") return call(`work/${type}?waitMs=0`);
        return (await open({ jobs: { [type]: () => ({ type: "Accepted" }) } })).close();
      },
    };
  }

  const root = enter("http", "operator", await jwt("operator"));
  await root.command({ type: "SetTenant", tenant });
  await root.command({ type: "AddCustomer", ...ann, name: "Ann", email: row.email });
  await root.command({ type: "SetItem", tenant, item: "mug", price: 900n, count: 1 });
  const order = (await root.command({ type: "Checkout", ...ann, item: "mug" }))["order"] as number;
  return {
    ...{ enter, jwt, listed, root, order, keysOf, url: () => addresses.httpAddress, log: () => server.log },
    reload(...changes: Parameters<typeof writeFiles>): void {
      writeFiles(...changes);
      server.signal("SIGHUP");
    },
    async killAndStart(): Promise<void> {
      await server.end("SIGKILL");
      server = run();
      addresses = await server.serving();
    },
  };
}

test("transport by caller by action, and the log replays without the tokens", async () => {
  const { enter, jwt, order, root, killAndStart, reload, log } = await start();
  const [seen, expected]: [string[], string[]] = [[], []];
  for (const listener of listeners) {
    for (const name of names) {
      const caller = enter(listener, name, await jwt(name));
      for (const [kind, given, allowed] of actions(order)) {
        const ask = given["tenant"] === "new" ? { ...given, tenant: `new-${listener.toLowerCase()}-${name}` } : given;
        const done = kind === "watch" ? caller.watch(ask).next() : caller[kind as "command" | "query" | "work"](ask);
        const isHandshake = listener !== "http" && (kind === "work" || name === "claimless" || name === "misfit");
        const cell = `${listener} ${name} ${kind} ${ask.type}`;
        seen.push(`${cell}: ${await done.then(() => "allowed", codeOf)}`);
        expected.push(
          `${cell}: ${allowed.includes(name) ? "allowed" : isHandshake ? "ERR_UNAUTHORIZED" : "ERR_FORBIDDEN"}`,
        );
      }
    }
  }
  expect(seen).toEqual(expected);
  expect(seen).toHaveLength(648);
  const before = await root.query({ type: "GetCustomer", ...ann });
  reload({ admin: claimsOf.bob });
  await killAndStart();
  expect(await enter("http", "ann", await jwt("ann")).query({ type: "GetCustomer", ...ann })).toEqual(before);
  expect(log().filter(({ level }) => level === "error")).toEqual([]);
});

test("access that is taken away ends on every transport", async () => {
  const { enter, jwt, listed, root, reload, keysOf } = await start();
  const getAnn = { type: "GetCustomer", ...ann };
  /** The codes with which open watches end, once `change` has happened. */
  async function ends(
    name: Name,
    token: string,
    change: () => unknown,
    at: readonly Listener[] = listeners,
  ): Promise<unknown> {
    const watches = at.map((listener) => enter(listener, name, token).watch(getAnn));
    await Promise.all(watches.map((watch) => watch.next()));
    const rests = watches.map((watch) => watch.next().then(() => "an answer", codeOf));
    await change();
    return Promise.all(rests);
  }
  const [unauthorized, forbidden] = ["ERR_UNAUTHORIZED", "ERR_FORBIDDEN"];

  // A role changes: the session stays the caller's own, and the idempotency key keeps its answer from the new role.
  const deposit = { type: "Deposit", ...ann, amount: 7n };
  const admin = listeners.map((listener) => enter(listener, "admin", listed("admin")));
  await Promise.all(admin.map((one, index) => one.command(deposit, `key-${index}`)));
  expect(await ends("admin", listed("admin"), () => reload({ admin: claimsOf.bob }))).toEqual([
    unauthorized,
    forbidden,
    forbidden,
  ]);
  expect(await Promise.all(admin.map((one) => one.command(deposit).catch(codeOf)))).toEqual([
    forbidden,
    forbidden,
    forbidden,
  ]);
  const retries = admin.map((one, index) => one.command(deposit, `key-${index}`).catch(codeOf));
  expect(await Promise.all(retries)).toEqual(listeners.map(() => "ERR_IDEMPOTENCY_KEY_REUSED"));

  // Lines leave the files, also that of a worker with an open poll.
  const poll = enter("http", "worker", listed("worker")).call("work/Ship?waitMs=60000").catch(codeOf);
  expect(await ends("ann", listed("ann"), () => reload({}, ["ann", "worker"]))).toEqual([
    unauthorized,
    unauthorized,
    unauthorized,
  ]);
  expect(await poll).toBe(unauthorized);
  reload();

  // The token ends.
  const brief = await jwt("ann", { exp: Math.floor(Date.now() / 1000) + 3 });
  expect(await ends("ann", brief, () => {}, ["http", "webSocket"])).toEqual([unauthorized, unauthorized]);

  // A row shuts out a user whose JWT is still good. The change after it must not be seen.
  const codes = await ends("ann", await jwt("ann"), async () => {
    for (const owner of ["user ann", keysOf("ann").publicKey]) await root.command({ type: "Suspend", owner });
    await root.command(deposit);
  });
  // The connections end, and their next handshakes are refused.
  expect(codes).toEqual([forbidden, unauthorized, unauthorized]);
});

test("statuses, wrong tokens, reports of another kind, and old versions of the protocol", async () => {
  const { enter, jwt, url, order } = await start();
  const status = async (route: string, body: object, token: string) =>
    (await post(`${url()}/${route}`, body, { authorization: `Bearer ${token}` })).status;
  const get = (token: string, customer = "ann") => status("queries/GetCustomer", { tenant, customer }, token);
  expect([await get(await jwt("admin"), "nobody"), await get(await jwt("bob")), await get(await jwt("ann"))]).toEqual([
    404, 403, 200,
  ]);
  const wrong = [
    { exp: 1 },
    { exp: undefined },
    { aud: "shop" },
    { iss: "other" },
    { sub: undefined },
    { nbf: 2 ** 32 },
  ];
  const tokens = [
    "",
    "rubbish",
    `${(await jwt("ann")).slice(0, -4)}AAAA`,
    ...(await Promise.all(wrong.map((one) => jwt("ann", one)))),
  ];
  expect(await Promise.all(tokens.map((token) => get(token)))).toEqual(tokens.map(() => 401));

  const [worker, exporter] = [await jwt("worker"), await jwt("exporter")];
  const { headers } = await post(`${url()}/work/Charge`, undefined, { authorization: `Bearer ${worker}` });
  const attempt = `${headers.get("work-id")}/${headers.get("work-attempt")}`;
  expect(await status(`work/Export/${attempt}/done`, {}, exporter)).toBe(403);
  expect(await status(`work/Export/${attempt}/failed`, { problem: "none" }, exporter)).toBe(403);
  expect(await status(`work/Charge/${attempt}/done`, { type: "Accepted" }, worker)).toBe(204);
  await enter("zmtp", "worker", "").open({ jobs: { Ship: () => ({ type: "Accepted" }) } });
  const buyer = enter("http", "ann", await jwt("ann"));
  await expect
    .poll(() => buyer.query({ type: "GetOrder", tenant, order }))
    .toMatchObject({ order: { step: "Complete" } });

  for (const protocolVersionMax of [1, 2]) {
    const deposit = { type: "Deposit", ...ann, amount: 1n };
    expect((await enter("zmtp", "admin", "", { protocolVersionMax }).command(deposit)).type).toBe("Balance");
    await expect(enter("zmtp", "bob", "", { protocolVersionMax }).command(deposit)).rejects.toMatchObject({
      // Version 1 has no message for a refusal, so the server ends the session.
      code: protocolVersionMax === 1 ? "ERR_SESSION_EXPIRED" : "ERR_FORBIDDEN",
    });
  }
  expect(await buyer.query({ type: "GetCustomer", ...ann })).toMatchObject({ customer: { balance: "2" } });
});
