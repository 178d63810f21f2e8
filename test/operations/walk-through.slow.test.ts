import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readKeyPair, readPublicKey } from "hawser/keys";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { copyClone } from "../support/copy-clone.ts";
import { root } from "../support/run-program.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { buildImage } from "./image.ts";
import { Ledger } from "./ledger.ts";
import { Machines } from "./machines.ts";

/**
 * Executes the pages on operations with a new project of `hawser init`, from one machine to a cluster. Units run as processes
 * on loopback, and commands run in order, section by section. On the cluster a client works meanwhile, and none of its commands
 * may fail, be lost, or be applied twice.
 */
const STORY = [
  "one-machine: Deploy under systemd",
  "backups: Back up",
  "backups: Restore",
  "etcd: Certificates",
  "etcd: Start etcd",
  "security: Keys",
  "cluster: Start the servers",
  "cluster: Restart the servers",
  "etcd: Monitor etcd",
  "etcd: Upgrade or restart etcd",
  "etcd: Replace or add a member",
  "cluster: Replace a server",
  "etcd: Back up etcd",
  "etcd: Restore etcd",
  "etcd: When etcd is full",
  "etcd: When a certificate is not valid",
];

const sections = ["one-machine", "backups", "security", "cluster", "etcd"]
  .flatMap((page) =>
    readFileSync(join(root, `docs/operating/${page}.md`), "utf8")
      .split(/^## /m)
      .slice(1)
      .map((text) => ({ title: `${page}: ${text.slice(0, text.indexOf("\n"))}`, blocks: blocksOf(text) })),
  )
  .filter(({ blocks }) => blocks.length > 0)
  .sort((one, other) => STORY.indexOf(one.title) - STORY.indexOf(other.title));

test("the story has every section with commands", () => {
  expect(sections.map(({ title }) => title)).toEqual(STORY);
});

const programs = ["etcd", "etcdctl", "openssl", "curl", "bash"];
const missing = programs.filter((program) => !isInstalled(program));

describe.skipIf(missing.length > 0)("the pages on operations", () => {
  let directory: string;
  let machines: Machines;
  let ledger: Ledger | undefined;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "hawser-operations-"));
    machines = await Machines.start(directory);
    copyClone(join(directory, "clone"));
    await machines.run(`cd ${directory}/clone && npm run --silent hawser -- init /opt/my-service`);
  });

  afterAll(async () => {
    await ledger?.close();
    await machines[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true });
  });

  test.each(sections)("$title", async ({ title, blocks }) => {
    await before[title]?.();
    let printed = "";
    for (const block of blocks) printed += (await carryOut(block)) ?? "";
    await after[title]?.(printed);
    await ledger?.goesOn();
  });

  test.skipIf(!isInstalled("systemd-analyze"))("systemd accepts the project's unit, which does not run as root", () => {
    const unit = machines.file("/etc/systemd/system/my-service.service");
    const { status, stderr } = spawnSync("systemd-analyze", ["verify", unit], { encoding: "utf8" });
    expect([status, stderr.split("\n").filter((line) => line.includes("my-service"))]).toEqual([0, []]);
    expect(readFileSync(unit, "utf8")).toContain("\nUser=%p\n");
  });

  test("the steps of the project's Dockerfile make a server that is closed by default, and healthy with settings", async () => {
    const image = await buildImage(machines.file("/opt/my-service"), join(directory, "stages"));
    const start = (settings: NodeJS.ProcessEnv) =>
      new ServiceProcess(image.entryPoint.slice(1), { ...image.environment, ...settings }, image.directory);
    expect(await start({}).ended).toMatchObject({ code: 2, stderr: expect.stringContaining("--http-users") });
    const server = start({
      ADDRESS: "tcp://127.0.0.1:0",
      HTTP_ADDRESS: "http://127.0.0.1:0",
      ADMIN_ADDRESS: "http://127.0.0.1:0",
    });
    const { adminAddress } = await server.serving();
    const check = image.healthCheck.slice(1).map((word) => word.replace("http://127.0.0.1:7001", adminAddress));
    expect(spawnSync(process.execPath, check).status).toBe(0);
    expect(await server.end("SIGTERM")).toBe(0);
    expect(spawnSync(process.execPath, check).status).toBe(1);
  });

  function carryOut(block: Block): Promise<string> | undefined {
    if (block.kind === "commands") return machines.run(block.text);
    for (const { machine, text } of onEveryMachine(block)) {
      if (block.kind === "etcd") machines.setEtcd(machine, text);
      else machines.setSettings(machine, text, block.kind === "changed" ? "10.0.0.1" : undefined);
    }
    return undefined;
  }

  /** Conditions before the commands of a section. */
  const before: Readonly<Record<string, () => Promise<void>>> = {
    "backups: Restore": async () => expect(await overHttp("10.0.0.1", "commands/Add", 1_000)).toBe(1_005),
    "etcd: Certificates": async () => expect(await overHttp("10.0.0.1", "commands/Add", 2)).toBe(7),
    "etcd: Back up etcd": async () => void (await overHttp("10.0.0.1", "commands/Add", 10)),
    "etcd: Restore etcd": async () => {
      await ledger?.close();
      ledger = undefined;
    },
    "etcd: When etcd is full": async () => {
      const fill = 'for at in $(seq 200); do head -c 1000000 /dev/zero | tr "\\\\0" x | etcdctl put filler; done';
      await expect(machines.run(fill)).rejects.toThrow("database space exceeded");
      expect(await machines.run("etcdctl alarm list")).toContain("NOSPACE");
    },
  };

  /** Conditions after the commands of a section. */
  const after: Readonly<Record<string, (printed: string) => Promise<void>>> = {
    "one-machine: Deploy under systemd": async (printed) => expect(printed).toContain(FIRST_ANSWER),
    "cluster: Start the servers": async (printed) => {
      expect(printed).toContain(FIRST_ANSWER);
      for (const machine of ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
        expect(await overHttp(machine, "queries/Read")).toBe(7);
      ledger = await startLedger();
    },
    "etcd: Back up etcd": async () => expect(await overHttp("10.0.0.2", "commands/Add", 100)).toBe(117),
    "etcd: Restore etcd": async () => {
      expect(await overHttp("10.0.0.4", "queries/Read")).toBe(17);
      ledger = await startLedger();
    },
    "etcd: When etcd is full": async () => {
      expect(await machines.run("etcdctl alarm list")).not.toContain("NOSPACE");
    },
  };

  /** Adds or reads apples, and resolves with their count. */
  async function overHttp(machine: string, path: string, count?: number): Promise<number> {
    const headers = `-H "Authorization: Bearer $TOKEN" -H "Idempotency-Key: add-${count}" -H "Content-Type: application/json"`;
    const curl = `curl -s --fail --retry 60 --retry-delay 1 --cacert /etc/my-service/http.pem ${headers}`;
    const printed = await machines.run(
      `${curl} https://${machine}:8443/${path} -d '${JSON.stringify({ item: "apples", count })}'`,
    );
    return JSON.parse(printed).count;
  }

  /** Its members are machines that exist until the end. */
  function startLedger(): Promise<Ledger> {
    const members = { a: machines.address("10.0.0.1:7000"), b: machines.address("10.0.0.2:7000") };
    const keys = readKeyPair(machines.file("/etc/hawser/alice.key"));
    return Ledger.start(members, { keys, serverKey: readPublicKey(machines.file("/etc/my-service/server.pub")) });
  }
});

const FIRST_ANSWER = '{"type":"Done","count":5}';

/** Commands of the operator, the command of etcd's unit, all settings of a server, or some that have changed. */
interface Block {
  readonly kind: "commands" | "etcd" | "settings" | "changed";
  /** The machine, if the block is only for one. */
  readonly machine: string | undefined;
  readonly text: string;
}

function blocksOf(text: string): readonly Block[] {
  const fences =
    /^```(sh|sh unit=etcd|ini settings|ini settings=changed)(?:(?: machine)?=([\d.]+))?\n([\s\S]*?)^```$/gm;
  const kinds = {
    sh: "commands",
    "sh unit=etcd": "etcd",
    "ini settings": "settings",
    "ini settings=changed": "changed",
  } as const;
  return [...text.matchAll(fences)].map(([, fence, machine, body = ""]) => ({
    kind: kinds[fence as keyof typeof kinds],
    machine,
    text: body,
  }));
}

/**
 * The block for each machine. `a` and 10.0.0.1 are replaced by the machine's own values, except in lists of all
 * machines.
 */
function onEveryMachine({ machine, text }: Block): readonly { readonly machine: string; readonly text: string }[] {
  if (machine !== undefined) return [{ machine, text }];
  const names = [...text.matchAll(/\b(\w)=(?:https|tcp):\/\/(10\.0\.0\.\d)/g)];
  return names.map(([, name = "", address = ""]) => ({
    machine: address,
    text: text.replace(/\S+,\S+|\ba\b|\b10\.0\.0\.1\b/g, (found) =>
      found.includes(",") ? found : found === "a" ? name : address,
    ),
  }));
}

function isInstalled(program: string): boolean {
  try {
    execFileSync("bash", ["-c", `command -v ${program}`], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}
