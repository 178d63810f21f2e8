import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { get } from "node:http";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import type { KeyPair } from "hawser/keys";
import { type SettingValues, type StartServiceOptions, startService } from "hawser/run";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { writeSecret } from "../support/secret-file.ts";
import { bank } from "./bank.ts";
import { api } from "./generated/http.ts";
import { Http2Caller } from "./http2-stage.ts";

let directory = "";
const stops: (() => Promise<void>)[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "hawser-start-"));
});
afterEach(async () => {
  await Promise.all(stops.splice(0).map((stop) => stop()));
  rmSync(directory, { recursive: true, maxRetries: 5 });
});

const logger = { debug() {}, info() {}, warn() {}, error() {} };

async function start(settings: SettingValues, options: Partial<StartServiceOptions> = {}) {
  const started = await startService({ stateMachine: bank(), api, webSocket: true, logger, settings, ...options });
  stops.push(started.stop);
  return started;
}

/** A directory and three ports. A second start with them succeeds only if the first has released all of them. */
async function place(name = "data") {
  return {
    data: join(directory, name),
    address: `tcp://127.0.0.1:${await freePort()}`,
    httpAddress: `http://127.0.0.1:${await freePort()}`,
    adminAddress: `http://127.0.0.1:${await freePort()}`,
  };
}

async function deposit(url: string | undefined, amount: number, headers = {}): Promise<unknown> {
  const body = JSON.stringify({ account: "a", amount });
  const init = {
    method: "POST",
    body,
    headers: { "content-type": "application/json", connection: "close", ...headers },
  };
  return (await fetch(`${url}/commands/Deposit`, init)).json();
}

test("two services run in one process, and each stops alone and keeps its data", async () => {
  const own = await place("one");
  const anyPort = {
    address: "tcp://127.0.0.1:0",
    httpAddress: "http://127.0.0.1:0",
    adminAddress: "http://127.0.0.1:0",
  };
  const [one, two] = await Promise.all([start(own), start({ ...anyPort, data: join(directory, "two") })]);
  expect(own).toMatchObject({ address: one.address, httpAddress: one.httpAddress, adminAddress: one.adminAddress });
  expect(await deposit(one.httpAddress, 5)).toMatchObject({ balance: 5 });
  expect(await deposit(two.httpAddress, 7)).toMatchObject({ balance: 7 });
  await Promise.all([one.stop(), one[Symbol.asyncDispose]()]);
  const again = await start({ ...own, mustExist: true });
  expect(await deposit(again.httpAddress, 1)).toMatchObject({ balance: 6 });
  expect(await deposit(two.httpAddress, 1)).toMatchObject({ balance: 8 });
  expect((await fetch(`${two.adminAddress}/readyz`)).status).toBe(200);
});

test("the process keeps its signals and its output, and its variables are not read", async () => {
  vi.stubEnv("MUST_EXIST", "true");
  onTestFinished(() => void vi.unstubAllEnvs());
  const listeners = () => [
    ...["SIGINT", "SIGTERM", "SIGHUP"].map((signal) => process.listenerCount(signal)),
    process.stdout.listenerCount("error"),
  ];
  const before = listeners();
  await start({ ...(await place()), logLevel: "error" }, { logger: undefined });
  expect(listeners()).toEqual(before);
});

test.each(["address", "httpAddress", "adminAddress"] as const)("a taken %s leaves nothing running", async (name) => {
  const settings = await place();
  const other = createServer().listen(Number(new URL(settings[name]).port), "127.0.0.1");
  await once(other, "listening");
  const error = await start(settings).catch((error: unknown) => error);
  await once(other.close(), "close");
  expect(error).toMatchObject({ name: "ListenError" });
  expect(await deposit((await start(settings)).httpAddress, 5)).toMatchObject({ balance: 5 });
});

test.each<[SettingValues, string, string]>([
  [{ mustExist: true }, "ERR_STORE_REPLACED", "store"],
  [{ httpOrigins: "nonsense" }, "ERR_INVALID_ARGUMENT", "settings.httpOrigins"],
  [{ logFormatMax: 9 }, "ERR_INVALID_ARGUMENT", "settings.logFormatMax is 9"],
  [{ httpCert: "cert.pem" }, "ERR_INVALID_ARGUMENT", "settings.httpCert needs settings.httpKey"],
  [
    { data: undefined, etcd: "http://127.0.0.1:1" },
    "ERR_INVALID_ARGUMENT",
    "needs settings.member and settings.members",
  ],
  [{ data: "" }, "ERR_INVALID_ARGUMENT", 'settings.data is ""'],
  [{ members: {} as never }, "ERR_INVALID_ARGUMENT", "settings.members is an object"],
  [{ date: "x" } as SettingValues, "ERR_INVALID_ARGUMENT", 'there is no option "date"'],
])("the settings %j are refused, and leave nothing running", async (wrong, code, text) => {
  const settings = await place();
  await expect(start({ ...settings, ...wrong })).rejects.toMatchObject({
    code,
    message: expect.stringContaining(text),
  });
  await start(settings);
});

test.each(["address", "args", "defaults"])("the option %s is refused", async (name) => {
  const refusal = { code: "ERR_INVALID_ARGUMENT", message: expect.stringContaining(`"${name}"`) };
  await expect(start(await place(), { [name]: [] })).rejects.toMatchObject(refusal);
});

test("HTTP stops when the server has stopped", async () => {
  const settings = await place();
  await (await start(settings)).server.stop();
  const status = () =>
    fetch(settings.httpAddress, { method: "HEAD" }).then(
      ({ status }) => status,
      ({ cause }) => cause.code,
    );
  await expect.poll(status, { timeout: 10_000 }).toBe("ECONNREFUSED");
});

test("reload reads the users again", async () => {
  const httpUsers = join(directory, "users");
  writeSecret(httpUsers, `ann ${"a".repeat(16)}\n`);
  const { httpAddress, reload } = await start({ ...(await place()), httpUsers });
  writeSecret(httpUsers, `bob ${"b".repeat(16)}\n`);
  const asBob = () => deposit(httpAddress, 5, { authorization: `Bearer ${"b".repeat(16)}` });
  expect(await asBob()).not.toHaveProperty("balance");
  reload();
  expect(await asBob()).toMatchObject({ balance: 5 });
});

test("a logger that throws does not fail the start", async () => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warnings.mockRestore());
  const fail = () => {
    throw new Error("the log is full");
  };
  const { httpAddress } = await start(await place(), { logger: { debug: fail, info: fail, warn: fail, error: fail } });
  expect(await deposit(httpAddress, 5)).toMatchObject({ balance: 5 });
  expect(warnings).toHaveBeenCalledOnce();
});

test("without users a proxy's request gets 403 over both transports, unless the server is insecure", async () => {
  async function statuses(settings: SettingValues): Promise<unknown[]> {
    const { httpAddress } = await start(settings);
    const forwarded = { "x-forwarded-for": "192.0.2.7" };
    const upgrade = get(`${httpAddress}/hawser`, {
      headers: {
        ...forwarded,
        connection: "upgrade",
        upgrade: "websocket",
        "sec-websocket-version": "13",
        "sec-websocket-key": Buffer.alloc(16).toString("base64"),
        "sec-websocket-protocol": "hawser.1",
      },
    });
    const [{ statusCode, socket }] = await Promise.race([once(upgrade, "response"), once(upgrade, "upgrade")]);
    socket.destroy();
    const headers = { ...forwarded, connection: "close" };
    return [(await fetch(`${httpAddress}/commands/Sign`, { method: "POST", headers })).status, statusCode];
  }
  expect(await statuses(await place())).toEqual([403, 403]);
  expect(await statuses({ ...(await place("other")), insecure: true })).toEqual([200, 101]);
});

test("the HTTP address has probes, and leaves the short paths to a program with routes", async () => {
  const plain = await start(await place("plain"), { user: () => undefined });
  const own = await start(await place("own"), { onRequest: (_, response) => response.end("own") });
  const read = async (url: string) => (await fetch(url)).text();
  expect(await read(`${plain.httpAddress}/readyz`)).toContain('"ready":true');
  expect(await read(`${plain.httpAddress}/healthz?from=balancer`)).toContain('"phase":"serving"');
  expect(await read(`${own.httpAddress}/hawser/readyz`)).toContain('"ready":true');
  expect(await read(`${own.httpAddress}/readyz`)).toBe("own");
});

test("during the delay of a stop it is not ready, serves on, and keeps no connection", async () => {
  const { httpAddress, adminAddress, stop, server } = await start({ ...(await place()), shutdownDelayMs: 3_600_000 });
  const stopped = stop();
  try {
    for (const url of [httpAddress, adminAddress]) expect((await fetch(`${url}/readyz`)).status).toBe(503);
    const signed = await fetch(`${httpAddress}/commands/Sign`, { method: "POST" });
    expect([signed.status, signed.headers.get("connection")]).toEqual([200, "close"]);
  } finally {
    await server.stop();
  }
  await stopped;
});

test("during that delay connections of HTTP/2 are sent away, and their requests are answered", async () => {
  const authority = new Certificates();
  const { certFile: httpCert, keyFile: httpKey } = authority.sign("server");
  const tls = { httpAddress: "https://127.0.0.1:0", httpCert, httpKey };
  const { httpAddress = "", stop, server } = await start({ ...(await place()), ...tls, shutdownDelayMs: 3_600_000 });
  stops.push(() => server.stop());
  const call = () => new Http2Caller(httpAddress, pemOf(authority.ca.certFile));
  const early = call();
  const upload = early.open("POST /commands/Sign", { "content-type": "application/json" });
  await early.flush();
  void stop();
  await expect.poll(() => early.session.closed).toBe(true);
  upload.stream.end("{}");
  const late = call();
  expect([await late.post("/commands/Sign"), await upload.closed]).toMatchObject([{ status: 200 }, { status: 200 }]);
  await expect.poll(() => late.session.closed).toBe(true);
});

test("a backup can be switched off, and is refused within the data", async () => {
  const settings = await place();
  await expect(start({ ...settings, backupTo: join(settings.data, "copy") })).rejects.toThrow("within the data");
  for (const backupTo of ["none", "false", "TRUE"])
    await expect(start({ ...settings, backupTo })).rejects.toThrow("it must be a place or off");
  expect((await start({ ...settings, backupTo: "OFF" })).server.status()).not.toHaveProperty("hasContinuousBackup");
});

test("settings give idempotency keys their time and their room", async () => {
  const brief = await start({ ...(await place("brief")), idempotencyKeptMs: 1 }, { idempotencyKeptMs: 3_600_000 });
  await expect.poll(() => deposit(brief.httpAddress, 1, { "idempotency-key": "k" })).toMatchObject({ balance: 2 });
  const small = await start({ ...(await place("small")), idempotencyKeysBytesMax: 100 });
  await deposit(small.httpAddress, 1, { "idempotency-key": "first" });
  const second = await deposit(small.httpAddress, 1, { "idempotency-key": "second" });
  expect(second).toMatchObject({ code: "ERR_IDEMPOTENCY_KEYS_FULL" });
});

test("a list of workers is refused if the program has its own", async () => {
  const settings = { ...(await place()), httpWorkers: "b" };
  await expect(start(settings, { user: () => "a", workers: ["a"] })).rejects.toThrow("names its workers itself");
});

test("a worker who is no user is named, and so is a list without commas", async () => {
  const httpUsers = join(directory, "users");
  writeSecret(httpUsers, `w1 ${"a".repeat(16)}\n`);
  const settings = { ...(await place()), httpUsers };
  await expect(start({ ...settings, httpWorkers: "w1 w2" })).rejects.toThrow("with commas between them");
  const warn = vi.fn();
  await start({ ...settings, httpWorkers: "w1,w2" }, { logger: { ...logger, warn } });
  const unused = warn.mock.calls.filter(([{ event }]) => event === "settingUnused").map(([, message]) => message);
  expect(unused).toEqual([expect.stringContaining("names w2, who is not in the file")]);
});

test("a server with two pairs of keys proves the one that a client expects, and its callers keep their keys", async () => {
  const [first, second, client] = [generateKeyPair(), generateKeyPair(), generateKeyPair()];
  const files = (keys: KeyPair, name: string) => writeKeyFiles(keys, { directory, name, force: false });
  const [one, other] = [files(first, "first").secretPath, files(second, "second").secretPath];
  const settings = { ...(await place()), curveClients: files(client, "client").publicPath, admitAnonymous: true };
  for (const [curveKeys, curveOtherKeys] of [
    [one, other],
    [other, one],
  ]) {
    const { address, httpAddress, stop } = await start({ ...settings, curveKeys, curveOtherKeys });
    const visit = ({ publicKey: serverKey }: KeyPair, connectTimeoutMs?: number) =>
      connect({ members: { a: address }, curve: { keys: client, serverKey }, connectTimeoutMs });
    for (const keys of [first, second]) await (await visit(keys)).close();
    await expect(visit(generateKeyPair(), 200)).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
    expect(await deposit(httpAddress, 1, { "idempotency-key": "k" })).toMatchObject({ balance: 1 });
    await stop();
  }
});

test("an error in onRequest is logged with its place, and without its secrets", async () => {
  const error = vi.fn();
  function webhook(): never {
    throw new Error("refused with token=hunter2");
  }
  const { httpAddress } = await start(await place(), { onRequest: webhook, logger: { ...logger, error } });
  expect((await fetch(`${httpAddress}/hook`)).status).toBe(500);
  expect(error.mock.calls[0]?.[0]).toMatchObject({
    event: "requestFailed",
    error: { message: "refused with token=(hidden)", at: expect.stringMatching(/webhook .*start-service.test.ts:\d+/) },
  });
});
