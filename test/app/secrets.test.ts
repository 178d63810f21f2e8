/** Tokens, passwords and the log leave the machine only with TLS, and their files are private. No test here sends anything. */
import { chmodSync, readFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { etcdEngine } from "hawser/server/etcd";
import { webSocket } from "hawser/transport/websocket";
import { expect, onTestFinished, test, vi } from "vitest";
import { refuseClearText } from "../../cli/store/store-options.ts";
import { checkReach } from "../../runtime/operations/admin/options.ts";
import { checkContinuousBackup } from "../../runtime/operations/archive/options.ts";
import { leavesMachineInClearText } from "../../runtime/shared/shell/clear-text.ts";
import { Certificates } from "../support/certificates.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { writeSecret } from "../support/secret-file.ts";
import { connect } from "./generated/client.ts";
import { start } from "./stage.ts";

const TOKEN = "0123456789abcdef";

test.each([
  ["http://localhost:1", false],
  ["ws://127.9.0.1", false],
  ["http://[::1]", false],
  ["http://[::ffff:127.0.0.1]", false],
  ["http://0x7f000001", false],
  ["https://shop.invalid", false],
  ["ws://shop.invalid", true],
  ["http://127.0.0.1.invalid", true],
  ["http://localhost.invalid", true],
  ["http://localhost@shop.invalid", true],
  ["http://[::ffff:192.0.2.1]", true],
])("%s leaves the machine in clear text: %s", (url, leaves) => {
  expect(leavesMachineInClearText(new URL(url))).toBe(leaves);
});

test("a client sends no token in clear text, unless it is insecure", async () => {
  await expect(connect("http://shop.invalid", { token: TOKEN })).rejects.toThrow("in clear text");
  const address = "ws://shop.invalid/hawser";
  const withFunction = webSocket({ token: () => TOKEN });
  expect(() => withFunction.connect(address, { received() {}, lost() {} })).toThrow("in clear text");
  webSocket({ token: TOKEN, insecure: true }).checkAddress(address);
  webSocket().checkAddress(address);
});

test("a server reaches no etcd of another machine without TLS, unless it is insecure", async () => {
  const options = { endpoints: ["http://127.0.0.1:2379", "http://etcd.invalid:2379"], memberId: "a" };
  expect(() => etcdEngine(options)).toThrow("http://etcd.invalid:2379, to which the log would travel in clear text");
  etcdEngine({ ...options, insecure: true });
  const settings = { etcd: "http://etcd.invalid:2379", member: "a", members: "a=tcp://127.0.0.1:1" };
  await expect(start({ engine: undefined, settings })).rejects.toThrow("or set settings.insecure");
});

test("nor an object store, unless the files are encrypted", () => {
  const to = "s3://bucket/shop?endpoint=http://store.invalid&region=r";
  expect(() => checkContinuousBackup({ to })).toThrow("in clear text");
  for (const options of [{ key: TOKEN + TOKEN }, { insecure: true }])
    checkContinuousBackup({ to, ...options }).archive.close();
});

test("neither does a command, nor does it send a token there", async () => {
  const tokenFile = join(newDirectory(), "token");
  writeSecret(tokenFile, TOKEN);
  for (const args of [
    ["log", "--etcd", "http://etcd.invalid:2379"],
    ["upgrade", "http://shop.invalid:7001", "--token-file", tokenFile],
    ["status", "http://shop.invalid:7001", "--token-file", tokenFile],
  ]) {
    const { exitCode, printed } = await runHawser(args);
    expect([exitCode > 0, printed]).toEqual([true, expect.stringContaining("in clear text")]);
  }
  vi.stubEnv("INSECURE", "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  refuseClearText(new URL("http://shop.invalid"), "the token");
});

test("beyond this machine the admin endpoint needs TLS, unless it is insecure", () => {
  const reach = (options: object) => () => checkReach({ address: "A", token: {}, ...options } as never, "0.0.0.0");
  expect(reach({})).toThrow("in clear text");
  expect(reach({ token: undefined, insecure: true })).toThrow("there is no token");
  for (const options of [{ tls: {} }, { insecure: true }]) reach(options)();
});

test("the admin endpoint speaks TLS", async () => {
  const authority = new Certificates();
  const { certFile, keyFile } = authority.sign("admin");
  const settings = { adminAddress: "https://127.0.0.1:0", adminCert: certFile, adminKey: keyFile, adminToken: TOKEN };
  const { adminAddress } = await start({ settings });
  const options = {
    ca: readFileSync(authority.ca.certFile),
    headers: { authorization: `Bearer ${TOKEN}` },
    agent: false,
  };
  const status = await new Promise((resolve) =>
    get(`${adminAddress}/metrics`, options, (answer) => resolve(answer.resume().statusCode)),
  );
  expect(status).toBe(200);
});

test.each([
  ["httpUsers", `ann ${TOKEN}`],
  ["httpJwtProviders", JSON.stringify({ own: { secret: TOKEN + TOKEN, issuer: "a", audience: "b" } })],
])("the file of %s is refused if others can read it", async (setting, content) => {
  const path = join(newDirectory(), "file");
  writeSecret(path, content);
  await start({ user: undefined, settings: { [setting]: path } });
  chmodSync(path, 0o604);
  await expect(start({ user: undefined, settings: { [setting]: path } })).rejects.toThrow("has the mode 0604");
});

test("so are a private key, and the token of a command", async () => {
  const { certFile, keyFile } = new Certificates().sign("http");
  chmodSync(keyFile, 0o644);
  const settings = { httpAddress: "https://127.0.0.1:0", httpCert: certFile, httpKey: keyFile };
  await expect(start({ settings })).rejects.toThrow("the file of settings.httpKey has the mode 0644");
  expect((await runHawser(["upgrade", "http://127.0.0.1:1", "--token-file", keyFile])).printed).toContain("mode 0644");
});
