import { startAdminEndpoint } from "hawser/admin";
import { type Client, connect } from "hawser/client";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { memoryEngine } from "hawser/server/memory";
import { afterEach, expect, test } from "vitest";
import { Notebook } from "../support/notebook.ts";

/** Tests texts from peers and users in errors, logs and terminals. */
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function serve(options: Partial<ServerOptions> = {}): Promise<Server> {
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Notebook(),
    ...options,
  });
  cleanups.push(() => server.stop());
  return server;
}

function open(address: string): Promise<Client> {
  return connect({ members: { a: address }, connectTimeoutMs: 500 });
}

test("a password in an address is in no error", async () => {
  await expect(open("tcp://alice:open-sesame@127.0.0.1:7000")).rejects.toThrow(
    'address "tcp://(hidden)@127.0.0.1:7000" cannot be used',
  );
});

test("a password of etcd is in no error, wherever it was put", () => {
  const options = { endpoints: ["http://127.0.0.1:2379"], memberId: "a", username: "root" };
  const wrong = 12_345_678 as unknown as string;
  expect(() => etcdEngine({ ...options, password: wrong })).toThrow("password is a number, it must be a string");
  const endpoints = ["https://root:open-sesame@127.0.0.1:2379"];
  expect(() => etcdEngine({ endpoints, memberId: "a" })).toThrow('an endpoint is "https://(hidden)@127.0.0.1:2379"');
});

test("a server's refusal cannot control the terminal of a client", async () => {
  const server = await serve({ authorize: () => ({ allow: false, reason: "\u001b[31mred\u001b[0m" }) });
  await expect(open(server.address)).rejects.toThrow("does not let this client have a session: ?[31mred?[0m");
});

test("a refused command cannot control the terminal of a client", async () => {
  const notebook = new Notebook();
  notebook.apply = () => {
    throw new Error("\u001b[31mno\u001b[0m");
  };
  const { address } = await serve({ stateMachine: notebook });
  const client = await open(address);
  cleanups.push(() => client.close());
  await expect(client.submit(Buffer.from("add a"))).rejects.toThrow("the command was refused: ?[31mno?[0m");
});

test("the log says what is wrong with an answer of authorize", async () => {
  const lines: unknown[] = [];
  const write = (fields: object, message: string) => lines.push({ ...fields, message });
  const server = await serve({
    authorize: (() => undefined) as unknown as () => boolean,
    logger: { debug: write, info: write, warn: write, error: write },
  });
  await expect(open(server.address)).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
  const message = expect.stringContaining("authorize answered undefined, it must answer");
  expect(lines).toContainEqual(expect.objectContaining({ error: expect.objectContaining({ message }) }));
});

test("an admin token may have the line break of the file that it was read from", async () => {
  const token = "b1946ac92492d2347c6235b4d2611184";
  const endpoint = await startAdminEndpoint({
    server: await serve(),
    address: "http://127.0.0.1:0",
    token: `${token}\n`,
  });
  cleanups.push(() => endpoint.stop());
  const answer = await fetch(`${endpoint.address}/metrics`, { headers: { authorization: `Bearer ${token}` } });
  expect(answer.status).not.toBe(401);
});
