import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ConnectOptions } from "hawser/client";
import { type KeyPair, readPublicKey } from "hawser/keys";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import { freePorts, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { KeyValueClient } from "../../examples/key-value/key-value-client.ts";
import { OwnedProcess } from "../../examples/owned-process.ts";
import { publicCertificate } from "../../runtime/security/keys/certificate.ts";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { eventually } from "../support/until.ts";

/** Tests examples/key-value/server.ts as a system service, as docs/operating/cluster.md describes it. */
const directory = mkdtempSync(join(tmpdir(), "hawser-service-"));
const running: OwnedProcess[] = [];
afterEach(() => Promise.all(running.splice(0).map((process) => process.kill())));
afterAll(() => rmSync(directory, { recursive: true }));

const script = join(import.meta.dirname, "../../examples/key-value/server.ts");
const program = [...sourceFlags, script];

test.skipIf(!isInstalled("python3", "systemd-notify"))(
  "systemd is told when it serves",
  async () => {
    const socket = join(directory, "notify");
    const systemd = start("python3", ["-c", LISTEN, socket]);
    await systemd.says("bound");
    const [port] = await freePorts(1);
    const address = `tcp://127.0.0.1:${port}`;
    const server = serve(["--address", address, "--data", join(directory, "notified")], { NOTIFY_SOCKET: socket });
    await systemd.says("READY=1");
    expect(JSON.parse(server.lines.at(-1) ?? "")).toMatchObject({ level: "info", event: "serving", address });
  },
  60_000,
);

test("keys of clients come and go at SIGHUP, and a file that holds none is left out", async () => {
  const [alice, bob] = [generateKeyPair(), generateKeyPair()];
  const keys = writeKeyFiles(generateKeyPair(), { directory, name: "server", force: false });
  const clients = join(directory, "clients");
  mkdirSync(clients);
  writeFileSync(join(clients, "alice.pub"), publicCertificate(alice));
  const address = `tcp://127.0.0.1:${(await freePorts(1))[0]}`;
  const flags = ["--curve-keys", keys.secretPath, "--curve-clients", clients];
  const server = serve(["--address", address, "--data", join(directory, "guarded"), ...flags]);
  await server.says("the server serves");
  const options = (own: KeyPair): ConnectOptions => ({
    members: { a: address },
    curve: { keys: own, serverKey: readPublicKey(keys.publicPath) },
  });
  const client = await KeyValueClient.connect(options(alice));

  writeFileSync(join(clients, "bob.pub"), "no key");
  server.signal("SIGHUP");
  await server.says("the keys of clients were read again, but not all of them count");
  await client.set("mark", "hers");
  await client.session.close();

  writeFileSync(join(clients, "bob.pub"), publicCertificate(bob));
  rmSync(join(clients, "alice.pub"));
  server.signal("SIGHUP");
  await server.says('"the keys of clients were read again"');
  await using other = await KeyValueClient.connect(options(bob));
  expect(await other.get("mark")).toBe("hers");
  await expect(KeyValueClient.connect({ ...options(alice), connectTimeoutMs: 1_000 })).rejects.toThrow(
    "is not on the list",
  );
});

describe("a server that cannot listen names the flag that helps", () => {
  test("at an address that is in use", async () => {
    const address = `tcp://127.0.0.1:${(await freePorts(1))[0]}`;
    await serve(["--address", address, "--data", join(directory, "first")]).says("the server serves");
    const second = serve(["--address", address, "--data", join(directory, "second")]);
    await second.says("or choose another port by --address");
  });

  test("where other machines could come in without a key", async () => {
    const server = serve(["--address", "tcp://0.0.0.0:0", "--data", join(directory, "open")]);
    await server.says("give the server keys (--curve-keys), or set --insecure");
  });
});

test.skipIf(!isInstalled("etcd"))(
  "services with prefixes of their own share an etcd",
  async () => {
    await using etcd = await startEtcdCluster(1);
    const ports = await freePorts(2);
    const members = ports.map((port) => ({ a: `tcp://127.0.0.1:${port}` }));
    for (const [at, { a }] of members.entries()) {
      const store = ["--etcd", etcd.endpoints.join(","), "--prefix", `service-${at}/`];
      await serve([...store, "--member", "a", "--members", `a=${a}`]).says("the server serves");
    }
    const [first, second] = await Promise.all(members.map((each) => KeyValueClient.connect({ members: each })));
    await first?.set("mark", "of the first");
    expect(await second?.get("mark")).toBeUndefined();
    expect(await first?.get("mark")).toBe("of the first");
    await Promise.all([first?.session.close(), second?.session.close()]);
  },
  90_000,
);

function serve(flags: readonly string[], environment: NodeJS.ProcessEnv = {}): Spoken {
  return start(process.execPath, [...program, ...flags], { ...process.env, ...environment });
}

function start(command: string, args: readonly string[], environment = process.env): Spoken {
  const lines: string[] = [];
  const keep = (line: string) => lines.push(line);
  const started = new OwnedProcess({ program: command, args, environment, onOutput: keep, onError: keep });
  running.push(started);
  return {
    lines,
    signal: (name) => process.kill(started.pid ?? 0, name),
    says: (words) => eventually(() => expect(lines.join("\n")).toContain(words)),
  };
}

/** A process and its output. */
interface Spoken {
  readonly lines: readonly string[];
  signal(name: NodeJS.Signals): void;
  says(words: string): Promise<void>;
}

function isInstalled(...programs: readonly string[]): boolean {
  return programs.every((each) => spawnSync("sh", ["-c", `command -v ${each}`]).status === 0);
}

/** Does the same as systemd: it reads from a datagram socket, which Node does not support. */
const LISTEN = `
import socket, sys
notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
notify.bind(sys.argv[1])
print("bound", flush=True)
while True: print(notify.recv(4096).decode(), flush=True)
`;
