import { execFile } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { request } from "node:http";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Certificates } from "../support/certificates.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { writeSecret } from "../support/secret-file.ts";

/** Tests `runService` in real processes. */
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

test("it serves the API, WebSocket, the program's routes, probes and metrics, and stops with code 0", async () => {
  const server = run();
  const { httpAddress, adminAddress } = await server.serving();
  expect(await deposit(httpAddress)).toMatchObject({ balance: 5 });
  expect(await (await fetch(`${httpAddress}/page`)).text()).toBe("the program's own /page");
  const client = await connect({
    members: { a: `${httpAddress.replace("http", "ws")}/hawser` },
    transport: webSocket(),
  });
  await client.close();
  expect((await fetch(`${adminAddress}/readyz`)).status).toBe(200);
  expect(await (await fetch(`${adminAddress}/metrics`)).text()).toContain("hawser_server_sessions");
  const events = (await fetch(`${httpAddress}/watch/GetMine`)).text();
  expect(await server.end("SIGTERM")).toBe(0);
  expect(await events).toContain("data:");
  expect(server.log.every(({ time, level, msg }) => time && level && msg)).toBe(true);
  expect((await server.ended).stderr).toBe("");
});

test("over WebSocket too, only the named users may be workers", async () => {
  writeSecret(join(directory, "users"), `ann ${"a".repeat(16)}\nmailer ${"m".repeat(16)}\n`);
  const { httpAddress } = await run(["--http-users", join(directory, "users"), "--http-workers", "mailer"]).serving();
  const open = (letter: string, capabilities: Record<string, number>) => {
    const members = { a: `${httpAddress.replace("http", "ws")}/hawser` };
    return connect({ members, capabilities, transport: webSocket({ token: letter.repeat(16) }) }).then((client) =>
      client.close(),
    );
  };
  await expect(open("a", { Letter: 1 })).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  await Promise.all([open("a", { page: 1 }), open("m", { Letter: 1 })]);
});

test("a setting with a value for another purpose refuses the start, and does not show it", async () => {
  const refusal = await run([], { STATE_STORAGE: "redis://:secret@cache" }).serving().catch(String);
  expect(refusal).toContain("STATE_STORAGE");
  expect(refusal).not.toContain("secret");
});

test("HTTP_LOG logs each request", async () => {
  const server = run([], { HTTP_LOG: "1" });
  await deposit((await server.serving()).httpAddress);
  expect(await server.logs("request")).toMatchObject({ route: "/commands/Deposit", status: 200 });
});

test("a key gives the first answer after a kill", async () => {
  const first = run();
  await deposit((await first.serving()).httpAddress, { "idempotency-key": "k" });
  await first.end("SIGKILL");
  const { httpAddress } = await run(["--must-exist"]).serving();
  expect(await deposit(httpAddress, { "idempotency-key": "k" })).toMatchObject({ balance: 5 });
});

test("a request that offers another protocol is answered as usual", async () => {
  const { httpAddress } = await run().serving();
  const headers = { connection: "Upgrade, HTTP2-Settings", upgrade: "h2c", "content-type": "application/json" };
  const asked = request(`${httpAddress}/commands/Deposit`, { method: "POST", headers }).end(
    '{"account":"a","amount":5}',
  );
  expect(await text((await once(asked, "response"))[0])).toContain('"balance":5');
});

test("SIGHUP reads users and certificate again, and keeps what a mistake does not touch", async () => {
  const [certificates, users] = [new Certificates(), join(directory, "users")];
  const [first, second] = [certificates.sign("first"), certificates.sign("second")];
  writeSecret(users, `ann ${"a".repeat(16)}\n`);
  const tls = { HTTP_ADDRESS: "https://127.0.0.1:0", HTTP_CERT: first.certFile, HTTP_KEY: first.keyFile };
  const server = run(["--http-users", users], tls);
  const { httpAddress } = await server.serving();
  const ask = async (letter: string) => {
    const options = {
      ca: readFileSync(certificates.ca.certFile),
      agent: false,
      headers: { authorization: `Bearer ${letter.repeat(16)}` },
    };
    const [response] = await once(get(`${httpAddress}/openapi.json`, options), "response");
    return `${response.socket.getPeerCertificate().subject.CN} ${response.resume().statusCode}`;
  };
  writeSecret(users, `bob short\nann ${"a".repeat(16)}\n`);
  copyFileSync(second.certFile, first.certFile);
  server.signal("SIGHUP");
  expect(await server.logs("reloadFailed")).toMatchObject({
    problem: expect.stringContaining("line 1 of the file of --http-users"),
  });
  expect(await ask("a")).toBe("first 200");
  writeSecret(users, `bob ${"b".repeat(16)}\n`);
  copyFileSync(second.keyFile, first.keyFile);
  server.signal("SIGHUP");
  await expect.poll(() => ask("b")).toBe("second 200");
  expect(await ask("a")).toBe("second 401");
});

test("a failure while it serves ends it with code 1 and the reason", async () => {
  const server = run();
  const { httpAddress } = await server.serving();
  rmSync(join(directory, "data/data.mdb"));
  await deposit(httpAddress).catch(() => {});
  expect(await server.ended).toEqual({ code: 1, stderr: expect.stringMatching(/^[^\n]*ERR_STORE_FAILED[^\n]*\n$/) });
});

test("a signal during the start ends it with code 0", async () => {
  const server = run(
    [
      "--etcd",
      "http://127.0.0.1:1",
      "--member",
      "a",
      "--members",
      "a=tcp://127.0.0.1:1",
      "--address",
      "tcp://127.0.0.1:0",
    ],
    { DATA: "" },
  );
  await server.logs("starting");
  expect(await server.end("SIGINT")).toBe(0);
});

test.each([
  [["--adress", "x"], {}, "Unknown option '--adress'; --help lists the settings"],
  [["--must-exist"], {}, "ERR_STORE_REPLACED"],
  [
    [],
    { HTTP_ADDRESS: "http://0.0.0.0:0" },
    "callers must prove who they are (--http-users), and their tokens need TLS",
  ],
  [[], { HTTP_PROXIES: "1" }, "(--http-users); or set --insecure"],
  [
    [],
    { HTTP_ADDRESS: "https://127.0.0.1:0" },
    'HTTP_ADDRESS is "https://127.0.0.1:0": give a certificate by --http-cert',
  ],
  [[], { HTTP_ORIGINS: "example.com" }, "HTTP_ORIGINS has"],
  [["--http-origins", "example.com"], {}, "--http-origins has"],
  [["--http-origins", "the option address"], {}, '--http-origins has "the option address"'],
  [["--admin-address", "nowhere"], {}, '--admin-address is "nowhere", it must be written like'],
  [
    ["--etcd", "http://127.0.0.1:1", "--member", "a"],
    { DATA: "", MEMBERS: "a=nowhere" },
    'MEMBERS: address "nowhere" cannot',
  ],
  [[], { HTTP_WORKERS: "mailer" }, "HTTP_WORKERS needs --http-users"],
  [[], { ADMIN_ADDRESS: "http://0.0.0.0:0" }, "HAWSER_ADMIN_TOKEN"],
  [[], { HAWSER_OPERATOR_TOKEN: "short" }, "HAWSER_OPERATOR_TOKEN has 5 characters"],
  [[], { ETCD: "http://127.0.0.1:1" }, "DATA and ETCD are two places for the data"],
  [[], { SNAPSHOTS: "x" }, "SNAPSHOTS needs --etcd"],
  [[], { HTTP_USERS_FILE: "users" }, "HTTP_USERS_FILE is not a setting: write HTTP_USERS"],
  [["--state-storage", "redis"], {}, "--state-storage"],
  [[], { STATE_STORAGE: "Disk" }, "STATE_STORAGE"],
  [[], { SKIP_CALLS: "commands.Pay@12" }, "SKIP_CALLS must list calls"],
  [[], { LOG_LEVEL: "loud" }, 'LOG_LEVEL is "loud"'],
])("%j with %j ends with code 2 and one line", async (flags, environment, problem) => {
  const { code, stderr } = await run(flags, environment).ended;
  expect([code, stderr.trimEnd().split("\n")]).toEqual([2, [expect.stringContaining(problem)]]);
});

test("--help names every variable, and starts nothing", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [...program, "--help"], {
    env: { ...process.env, DATA: "/dev/null/x" },
  });
  for (const variable of ["ADDRESS", "HTTP_ADDRESS", "DATA", "ETCD", "MEMBERS", "CURVE_KEYS", "SNAPSHOTS"]) {
    expect(stdout).toContain(`, ${variable}\n`);
  }
  expect(Math.max(...stdout.split("\n").map((line) => line.length))).toBeLessThanOrEqual(120);
});
