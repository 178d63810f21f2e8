import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { afterEach, beforeEach, expect, test } from "vitest";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { writeSecret } from "../support/secret-file.ts";

/** Tests whom `runService` admits, and the order of its stop. `npm test` runs these; run-service.slow.test.ts has the slow rest. */
const program = [...sourceFlags, join(import.meta.dirname, "bank.child.ts")];
let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "hawser-run-"));
});
afterEach(() => rmSync(directory, { recursive: true, maxRetries: 5 }));

const run = (flags: readonly string[] = [], environment = {}) =>
  new ServiceProcess([...program, ...flags], { DATA: join(directory, "data"), ...environment });

async function deposit(url: string, headers = {}): Promise<unknown> {
  const body = JSON.stringify({ account: "a", amount: 5 });
  const init = { method: "POST", body, headers: { "content-type": "application/json", ...headers } };
  return (await fetch(`${url}/commands/Deposit`, init)).json();
}

test("over WebSocket too, the program's authorize is asked", async () => {
  writeSecret(join(directory, "users"), `ann ${"a".repeat(16)}\nbob ${"b".repeat(16)}\n`);
  const { httpAddress } = await run(["--http-users", join(directory, "users")], { BARRED_USER: "bob" }).serving();
  const members = { a: `${httpAddress.replace("http", "ws")}/hawser` };
  const open = (letter: string) => connect({ members, transport: webSocket({ token: letter.repeat(16) }) });
  await expect(open("b")).rejects.toMatchObject({
    code: "ERR_UNAUTHORIZED",
    message: expect.stringContaining("barred"),
  });
  await (await open("a")).close();
});

test("a token in Base64 from the file of users opens HTTP and WebSocket", async () => {
  const token = "q+/9Zr0/Jk3vT8u+Wm2xYg==";
  writeSecret(join(directory, "users"), `ann ${token}\n`);
  const { httpAddress } = await run(["--http-users", join(directory, "users")]).serving();
  const members = { a: `${httpAddress.replace("http", "ws")}/hawser` };
  await (await connect({ members, transport: webSocket({ token }) })).close();
  expect(await deposit(httpAddress, { authorization: `Bearer ${token}` })).toMatchObject({ balance: 5 });
});

test("a server with a key and without a list of clients admits no key", async () => {
  const [keys, stranger] = [generateKeyPair(), generateKeyPair()];
  const { secretPath } = writeKeyFiles(keys, { directory, name: "server", force: false });
  const server = run([], { CURVE_KEYS: secretPath });
  const { address, httpAddress } = await server.serving();
  const curve = { keys: stranger, serverKey: keys.publicKey };
  // A client that is refused in the handshake tries again until its time is over.
  const giveUp = new AbortController();
  const connecting = connect({ members: { a: address }, curve, signal: giveUp.signal });
  const first = await Promise.race([server.logs("connectionRefused"), connecting.then(() => "admitted")]);
  giveUp.abort();
  expect(first).toMatchObject({ reason: "the key of the client is not on the list of this server" });
  expect(await deposit(httpAddress)).toMatchObject({ balance: 5 });
});

test("a request that is under way at SIGTERM is answered before the server stops", async () => {
  const server = run([], { LIMITS: JSON.stringify({ httpStopTimeoutMs: 3_600_000 }) });
  const { address, httpAddress } = await server.serving();
  const headers = { expect: "100-continue", "content-type": "application/json" };
  const asked = request(`${httpAddress}/commands/Deposit`, { method: "POST", headers });
  const answered = once(asked, "response");
  await once(asked, "continue");
  server.signal("SIGTERM");
  await server.logs("stopping");
  await (await connect({ members: { a: address } })).close();
  asked.end('{"account":"a","amount":5}');
  expect(JSON.parse(await text((await answered)[0]))).toMatchObject({ status: 503, outcome: "not-applied" });
  expect((await server.ended).code).toBe(0);
});
