import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type ServerOptions, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { expect, onTestFinished, test, vi } from "vitest";
import { useLimits } from "../../support/use-limits.ts";
import { post, startBank, watch } from "../stage.ts";
import { billing } from "./billing.ts";
import { clientCodec } from "./generated/codec.ts";
import { api } from "./generated/http.ts";
import { definition } from "./generated/service.ts";
import { rules } from "./rules.ts";

/** A token is `ROLE.TENANT.NAME`. */
function user({ token }: { readonly token: string }) {
  const [role, tenant, name = ""] = token.split(".");
  return { name, claims: { role, tenant, customer: name } };
}
const as = (token: string) => ({ authorization: `Bearer ${token}` });

async function start(own: Partial<ServerOptions> = {}) {
  const stateMachine = billing();
  const place = { address: `ws://127.0.0.1:0/hawser`, transport: webSocketServer({ user }) };
  const server = await startServer({ memberId: "a", ...place, engine: memoryEngine(), stateMachine, ...own });
  const http = httpApi({ server, api, user });
  onTestFinished(() => http.stop().then(() => server.stop()));
  const url = await http.listen({ address: `http://127.0.0.1:0` });
  async function open(token: string) {
    const client = await connect({
      members: { a: server.address },
      transport: webSocket({ token }),
      codec: clientCodec(4),
    });
    onTestFinished(() => client.close().catch(() => {}));
    return client;
  }
  const root = await open("Operator.all.root");
  for (const tenant of ["acme", "other"]) {
    await root.submit({ type: "SetTenant", tenant });
    await root.submit({ type: "AddCustomer", tenant, customer: "ann", name: "n".repeat(1000), email: "a@b" });
  }
  return { url, open, root, stateMachine };
}

test("watchers with different claims share one run, and a forbidden one gets nothing of it", async () => {
  const { open, root, stateMachine } = await start();
  const ann = { tenant: "acme", customer: "ann" };
  const begin = async (token: string) =>
    (await open(token)).watch({ type: "GetCustomer", ...ann })[Symbol.asyncIterator]();
  const runs = vi.spyOn(stateMachine, "query");
  const watches = await Promise.all(
    ["Customer.acme.ann", "Admin.acme.eve", "Admin.acme.max", "Operator.all.ops"].map(begin),
  );
  await Promise.all(watches.map((one) => one.next()));
  await expect((await begin("Customer.acme.bob")).next()).rejects.toMatchObject({ code: "ERR_FORBIDDEN" });
  await root.submit({ type: "Deposit", ...ann, amount: 5n });
  for (const one of watches) expect((await one.next()).value).toMatchObject({ customer: { balance: 5n } });
  expect(runs).toHaveBeenCalledTimes(2);
});

test("two tokens of one user keep their own claims", async () => {
  const { open } = await start();
  const [high, low] = [await open("Admin.acme.ann"), await open("Customer.acme.ann")];
  const deposit = { type: "Deposit", tenant: "acme", customer: "ann", amount: 1n } as const;
  expect((await high.submit(deposit)).type).toBe("Balance");
  await expect(low.submit(deposit)).rejects.toMatchObject({ code: "ERR_FORBIDDEN", outcome: "not-applied" });
});

test("a rule that returns a promise allows nothing", async () => {
  vi.spyOn(rules.allow, "SetTenant").mockImplementation((async () => true) as never);
  onTestFinished(() => void vi.restoreAllMocks());
  const machine = testMachine(billing, { codec: clientCodec(4) });
  const root = await machine.session({ user: "root", claims: { role: "Operator" } });
  await expect(root.submit({ type: "SetTenant", tenant: "acme" })).rejects.toThrow("a rule must not be async");
});

test("a watch that waits for a change ends when its caller is shut out", async () => {
  useLimits({ callerReviewMs: 50 });
  const { url, root } = await start();
  const events = await watch(`${url}/watch/GetCustomer?tenant=acme&customer=ann`, as("Customer.acme.ann"));
  await events.next();
  await root.submit({ type: "Suspend", owner: "user ann" });
  expect(await events.next()).toMatchObject({ status: 403 });
});

test("a tenant has one rate for all its users and transports, and the refusal leaves others alone", async () => {
  const { url, open } = await start({ admission: { perClient: { requestsPerSecond: 0.01, burstSeconds: 1000 } } });
  const eve = await open("Admin.acme.eve");
  for (let count = 0; count < 6; count++) await eve.query({ type: "GetCustomer", tenant: "acme", customer: "ann" });
  const get = async (tenant: string) =>
    (await post(`${url}/queries/GetCustomer`, { tenant, customer: "ann" }, as(`Admin.${tenant}.max`))).status;
  const statuses = await Promise.all(Array.from({ length: 100 }, () => get("acme")));
  expect(statuses.filter((status) => status === 200).length).toBeLessThanOrEqual(5);
  expect(new Set(statuses)).toEqual(new Set([200, 429]));
  expect(await get("other")).toBe(200);
});

test("a tenant's watches leave memory for those of others", async () => {
  useLimits({ watchBytesMax: 100_000 });
  const { url } = await start();
  const begin = async (tenant: string, limit: number) =>
    (await watch(`${url}/watch/ListCustomers?tenant=${tenant}&limit=${limit}`, as(`Admin.${tenant}.u${limit}`)))
      .response.status;
  const statuses: number[] = [];
  for (let limit = 1; limit <= 60; limit++) statuses.push(await begin("acme", limit));
  expect(new Set(statuses)).toEqual(new Set([200, 429]));
  expect(await begin("other", 1)).toBe(200);
});

test("a group that is named like the account of a user takes nothing from that user's share", async () => {
  vi.spyOn(rules, "shareOf").mockImplementation(({ tenant }) => (tenant === "acme" ? "user ann" : undefined));
  onTestFinished(() => void vi.restoreAllMocks());
  useLimits({ watchBytesMax: 100_000 });
  const { url } = await start();
  const begin = async (tenant: string, name: string, limit: number) =>
    (await watch(`${url}/watch/ListCustomers?tenant=${tenant}&limit=${limit}`, as(`Admin.${tenant}.${name}`))).response
      .status;
  let limit = 1;
  while ((await begin("acme", "eve", limit)) === 200) limit += 1;
  for (const more of [0, 1, 2]) expect(await begin("other", "ann", limit + more)).toBe(200);
});

test("a service without `caller` asks `user` again at a review, for connections and polls", async () => {
  let isValid = true;
  const user = () => (isValid ? "bob" : undefined);
  const address = `ws://127.0.0.1:0/hawser`;
  const { server, url } = await startBank(
    { user, workers: ["bob"] },
    { address, transport: webSocketServer({ user }) },
  );
  const client = await connect({ members: { a: server.address }, transport: webSocket({ token: "bob" }) });
  const poll = post(`${url}/work/Letter?waitMs=60000`, undefined, as("bob"));
  await expect.poll(() => server.sessionCount).toBe(2);
  isValid = false;
  await server.reviewCallers();
  expect((await poll).status).toBe(401);
  await expect(client.query(new Uint8Array(1))).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
});

test("a call without a rule neither compiles nor starts", () => {
  const { Deposit, ...allow } = rules.allow;
  // @ts-expect-error: Deposit has no rule.
  const lacking: typeof rules = { allow };
  const all = (kind: string, handler: unknown) =>
    Object.fromEntries(definition.flows.filter((flow) => flow.kind === kind).map(({ ask }) => [ask, handler]));
  const none = () => {};
  const work = all("work", { done: none, failed: none });
  const handlers = {
    commands: all("command", none),
    queries: all("query", none),
    work,
    timers: { renew: none, renewPlan: none },
  };
  expect(() => service(definition, { ...handlers, ...lacking } as never)).toThrow("allow.Deposit is missing");
  expect(() => service(definition, { ...handlers, ...rules } as never, { oldestVersion: 3 })).toThrow(
    "callers were added in version 4",
  );
});

test("hawser/testing takes claims, and its twin agrees", async () => {
  const machine = testMachine(billing, { codec: clientCodec(4) });
  const root = await machine.session({ user: "root", claims: { role: "Operator" } });
  const nobody = await machine.session({ user: "with AQEB user root" });
  expect(await root.submit({ type: "SetTenant", tenant: "acme" })).toEqual({ type: "Done" });
  await expect(nobody.submit({ type: "SetTenant", tenant: "acme" })).rejects.toThrow("does not admit");
  await expect(nobody.query({ type: "ListCustomers", tenant: "acme", limit: 1 })).rejects.toThrow("does not admit");
});
