import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { createServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { describe, expect, test } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import { bank } from "./bank.ts";
import { clientCodec, decodeResultMessage, encodeCommandMessage } from "./generated/codec.ts";
import { api } from "./generated/http.ts";
import { as, post, startBank, user } from "./stage.ts";

const deposit = { account: "savings", amount: 5 };
const BYTES = { "content-type": "application/octet-stream" };

describe("commands and queries", () => {
  test("take and give JSON, and share the state with other clients", async () => {
    const { url, server } = await startBank();
    const answer = await post(`${url}/commands/Deposit`, deposit);
    expect(answer).toMatchObject({ status: 200, body: { type: "Balance", balance: 5 } });
    expect(answer.headers.get("content-type")).toBe("application/json");
    await using client = await connect({ members: { a: server.address }, codec: clientCodec(2) });
    await client.submit({ type: "Deposit", ...deposit });
    expect((await post(`${url}/queries/GetBalance`, { account: "savings" })).body).toEqual({
      type: "Funds",
      balance: 10,
    });
  });

  test("a message without fields needs no body, and a body may name its type", async () => {
    const { url } = await startBank();
    expect((await post(`${url}/commands/Sign`)).body).toEqual({ type: "Signed" });
    expect((await post(`${url}/commands/Deposit`, { type: "Deposit", ...deposit })).status).toBe(200);
    expect((await post(`${url}/commands/Deposit`, `\uFEFF${JSON.stringify(deposit)}\r\n`)).status).toBe(200);
  });

  test("take and give the schema's bytes, in the version that asks", async () => {
    const { url } = await startBank();
    const send = async (type: "Deposit" | "Withdraw", amount: number, headers = {}) => {
      const body = encodeCommandMessage({ type, account: "savings", amount }, 1);
      return fetch(`${url}/commands/${type}`, { method: "POST", headers: { ...BYTES, ...headers }, body });
    };
    const frameOf = async (response: Response) => decodeResultMessage(new Uint8Array(await response.arrayBuffer()));
    expect(await frameOf(await send("Deposit", 5))).toEqual({ version: 1, message: { type: "Balance", balance: 5 } });
    const refused = await send("Withdraw", 6);
    expect([refused.status, (await frameOf(refused)).message]).toEqual([409, { type: "NoFunds", balance: 5 }]);
    const accept = "application/octet-stream;q=0.5, application/*";
    expect(await (await send("Deposit", 1, { accept })).json()).toEqual({ type: "Balance", balance: 6 });
  });

  test("the bytes of another command do not pass by a route", async () => {
    const { url } = await startBank();
    const body = encodeCommandMessage({ type: "Deposit", ...deposit }, 2);
    const response = await fetch(`${url}/commands/Sign`, { method: "POST", headers: BYTES, body });
    expect(await response.json()).toMatchObject({ status: 400, field: "type" });
  });

  test("a thousand callers at once are each applied once", async () => {
    const { http } = await startBank();
    const init = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(deposit) };
    const call = () => http.fetch(new Request("http://localhost/commands/Deposit", init), { address: "127.0.0.1" });
    const bodies = await Promise.all(Array.from({ length: 1_000 }, async () => (await call()).json()));
    const balances = bodies.map((body) => (body as { balance: number }).balance).sort((a, b) => a - b);
    expect(balances).toEqual(Array.from({ length: 1_000 }, (_, at) => 5 * (at + 1)));
  });

  test("the routes can stand below a path", async () => {
    const { url } = await startBank({ basePath: "/api/" });
    expect((await post(`${url}/api/commands/Sign`)).status).toBe(200);
    expect((await post(`${url}/commands/Sign`)).status).toBe(404);
    expect(await (await fetch(`${url}/api/openapi.json`)).json()).toMatchObject({
      servers: [{ url: "/api" }],
      security: [],
    });
  });
});

describe("an error is problem details", () => {
  const form = { "content-type": "application/x-www-form-urlencoded" };
  test.each([
    ["a refusal", "commands/Withdraw", deposit, {}, { status: 409, refusal: { type: "NoFunds", balance: 0 } }],
    ["a refused query", "queries/GetBalance", { account: "x" }, {}, { status: 409, refusal: { type: "Unknown" } }],
    ["a throw", "commands/Break", {}, {}, { status: 409, detail: expect.stringContaining("<b>broken</b>") }],
    ["a missing field", "commands/Deposit", { account: "a" }, {}, { status: 400, field: "amount" }],
    ["a number out of range", "commands/Deposit", { ...deposit, amount: 0 }, {}, { status: 400, field: "amount" }],
    ["a long text", "commands/Deposit", { ...deposit, note: "x".repeat(70_000) }, {}, { status: 400, field: "note" }],
    ["an unknown field", "commands/Deposit", { ...deposit, amuont: 1 }, {}, { status: 400, field: "amuont" }],
    ["an item", "queries/List", { order: "Up", limit: 1, without: ["a", 7] }, {}, { status: 400, field: "without[1]" }],
    ["another type", "commands/Deposit", { type: "Withdraw", ...deposit }, {}, { status: 400, field: "type" }],
    ["a key twice", "commands/Deposit", '{"account":"a","amount":1,"amount":2}', {}, { status: 400 }],
    ["broken JSON", "commands/Deposit", '{"account":', {}, { status: 400, code: "ERR_BAD_REQUEST" }],
    ["JSON that is no object", "commands/Sign", "false", {}, { status: 400 }],
    ["deep JSON", "commands/Deposit", "[".repeat(100_000), {}, { status: 413 }],
    ["a form", "commands/Deposit", deposit, form, { status: 415 }],
    [
      "another charset",
      "commands/Deposit",
      deposit,
      { "content-type": "application/json; charset=latin1" },
      { status: 415 },
    ],
    ["compression", "commands/Deposit", deposit, { "content-encoding": "gzip" }, { status: 415 }],
    ["an unknown format", "commands/Deposit", deposit, { accept: "text/html" }, { status: 406 }],
    ["two keys", "commands/Deposit", deposit, { "idempotency-key": "a, b" }, { status: 400 }],
    ["an unknown name", "commands/constructor", {}, {}, { status: 404, code: "ERR_NO_ROUTE" }],
    ["a query as a command", "commands/getBalance", {}, {}, { detail: expect.stringContaining("/queries/GetBalance") }],
    ["an attempt that cannot be", "work/Letter/1/0/done", { postage: 1 }, {}, { status: 404 }],
    ["a wrong method", "watch/GetMine", {}, {}, { status: 405 }],
  ])("for %s", async (_, path, body, headers, problem) => {
    const { url } = await startBank();
    const answer = await post(`${url}/${path}`, body, headers);
    expect(answer.body).toMatchObject({ ...problem, outcome: "not-applied", title: expect.any(String) });
    expect(answer.status).toBe(answer.body?.["status"]);
    expect(answer.headers.get("content-type")).toBe("application/problem+json");
    const accounts = await post(`${url}/queries/List`, { order: "Up", limit: 9 });
    expect(accounts.body).toEqual({ type: "Accounts", accounts: [] });
  });

  test("without a leader, and the command is then not applied", async () => {
    useLimits({ httpCallTimeoutMs: 50 });
    const server = createServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: memoryEngine(),
      stateMachine: bank(),
    });
    await using http = httpApi({ server, api });
    const url = await http.listen({ address: "http://127.0.0.1:0" });
    const early = await post(`${url}/commands/Deposit`, deposit);
    expect(early.body).toMatchObject({ status: 503, code: "ERR_NO_LEADER", outcome: "not-applied" });
    expect(early.headers.get("retry-after")).toBe("1");
    await using _ = server;
    await server.start();
    await expect.poll(async () => (await post(`${url}/queries/GetBalance`, { account: "savings" })).status).toBe(409);
  });

  test("for a command whose commit takes too long, and its repetition is applied once", async () => {
    const engine = memoryEngine();
    const propose = engine.propose.bind(engine);
    let gate = Promise.resolve();
    engine.propose = (...given) => gate.then(() => propose(...given));
    const { url } = await startBank({}, { engine });
    await post(`${url}/commands/Sign`);
    let open = () => {};
    gate = new Promise((resolve) => (open = resolve));
    useLimits({ httpCallTimeoutMs: 200 });
    const send = () => post(`${url}/commands/Deposit`, deposit, { "idempotency-key": "k" });
    expect((await send()).body).toMatchObject({ status: 504, outcome: "unknown" });
    open();
    await expect.poll(async () => (await send()).body).toEqual({ type: "Balance", balance: 5 });
  });
});

describe("Idempotency-Key", () => {
  test("a repetition gets the first answer, in any spelling of key and body, and also at the same time", async () => {
    const { url } = await startBank();
    const send = (key: string, body: unknown) => post(`${url}/commands/Deposit`, body, { "idempotency-key": key });
    const answers = await Promise.all([
      send("k", deposit),
      send('"k"', deposit),
      send("k", '{ "amount": 5.0, "account": "savings" }'),
    ]);
    expect(answers.map(({ body }) => body)).toEqual(Array(3).fill({ type: "Balance", balance: 5 }));
    expect(answers.map(({ headers }) => headers.get("idempotent-replayed")).sort()).toEqual([null, "true", "true"]);
    expect((await send("other", deposit)).body).toEqual({ type: "Balance", balance: 10 });
  });

  test("a refusal is repeated too, and another command with the key is refused", async () => {
    const { url } = await startBank();
    const key = { "idempotency-key": "k" };
    await post(`${url}/commands/Withdraw`, deposit, key);
    await post(`${url}/commands/Deposit`, deposit);
    expect((await post(`${url}/commands/Withdraw`, deposit, key)).body).toMatchObject({ refusal: { balance: 0 } });
    const misused = { status: 422, code: "ERR_IDEMPOTENCY_KEY_REUSED", outcome: "not-applied" };
    expect((await post(`${url}/commands/Withdraw`, { ...deposit, amount: 1 }, key)).body).toMatchObject(misused);
    expect((await post(`${url}/commands/Deposit`, deposit, key)).body).toMatchObject(misused);
  });

  test("each user has keys of their own", async () => {
    const { url } = await startBank({ user });
    const sign = async (name: string) =>
      (await post(`${url}/commands/Sign`, {}, { ...as(name), "idempotency-key": "k" })).body;
    expect([await sign("ann"), await sign("bob")]).toMatchObject([{ user: "ann" }, { user: "bob" }]);
  });

  test("a repetition gets the first answer after an upgrade of the schema", async () => {
    const { url } = await startBank();
    const key = { "idempotency-key": "k" };
    const body = encodeCommandMessage({ type: "Deposit", ...deposit }, 1);
    await fetch(`${url}/commands/Deposit`, { method: "POST", headers: { ...BYTES, ...key }, body });
    expect((await post(`${url}/commands/Deposit`, deposit, key)).body).toEqual({ type: "Balance", balance: 5 });
    expect((await post(`${url}/commands/Deposit`, { ...deposit, note: "rent" }, key)).status).toBe(422);
  });
});

test("the first command of a new store may have the fields of the newest version", async () => {
  const { url } = await startBank();
  expect((await post(`${url}/commands/Deposit`, { ...deposit, note: "rent" })).status).toBe(200);
});

test("JSON is passed on in the active version of the schema", async () => {
  const { url } = await startBank({}, { stateMachine: bank({ version: 1 }) });
  expect((await post(`${url}/commands/Deposit`, deposit)).status).toBe(200);
  expect((await post(`${url}/commands/Deposit`, { ...deposit, note: "rent" })).body).toMatchObject({
    status: 400,
    field: "note",
  });
});
