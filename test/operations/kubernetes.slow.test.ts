import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { generateKeyPair } from "hawser/keys";
import { expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { writeKeyFiles } from "../../runtime/security/key-file-writing.ts";
import { Certificates } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { useRegistry } from "../support/registry.ts";
import { ServiceProcess } from "../support/running-service.ts";

const root = join(import.meta.dirname, "../..");
const template = join(root, "templates/typescript");
const manifests = ["one-server", "three-servers"];
const fileOf = (name: string) => join(template, `deploy/kubernetes/${name}.yaml`);
const run = promisify(execFile);

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "hawser-kubernetes-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("a public validator accepts the manifests, and refuses a misspelt field", async () => {
  useRegistry();
  const folder = newFolder();
  await run("python3", ["-m", "venv", folder]);
  await run(join(folder, "bin/pip"), ["install", "--quiet", "kubernetes-validate==1.37.0"]);
  const validate = (...files: string[]) => run(join(folder, "bin/kubernetes-validate"), ["--strict", ...files]);
  expect((await validate(...manifests.map(fileOf))).stdout.match(/passed for resource/g)).toHaveLength(7);
  writeFileSync(join(folder, "wrong.yaml"), readFileSync(fileOf("one-server"), "utf8").replace("fsGroup", "fsGrup"));
  await expect(validate(join(folder, "wrong.yaml"))).rejects.toHaveProperty("code", 1);
});

/** Makes the secrets as the manual says, and starts an etcd that asks for certificates. */
async function prepare(folder: string) {
  const page = readFileSync(join(root, "docs/operating/kubernetes.md"), "utf8");
  mkdirSync(join(folder, "project"));
  await run("sh", ["-ec", /```sh\n(.*?)```/s.exec(page)?.[1] ?? ""], { cwd: join(folder, "project") });
  const secrets = join(folder, "secrets");
  writeKeyFiles(generateKeyPair(), { directory: secrets, name: "server", force: false });
  const authority = new Certificates();
  const [ca, { certFile, keyFile }] = [authority.ca.certFile, authority.sign("etcd")];
  for (const [name, file] of Object.entries({ "etcd-ca": ca, etcd: certFile, "etcd-key": keyFile }))
    copyFileSync(file, join(secrets, `${name}.pem`));
  const flags = ["--cert-file", certFile, "--key-file", keyFile, "--trusted-ca-file", ca, "--client-cert-auth"];
  return { secrets, etcd: (await startEtcd(1, { clientScheme: "https", flags })).endpoints.join() };
}

/** The pods of a manifest as processes, with the settings that the manual has made. */
async function podsOf(name: string) {
  const folder = newFolder();
  const { secrets, etcd } = await prepare(folder);
  const { spec } =
    parseAllDocuments(readFileSync(fileOf(name), "utf8"))
      .at(-1)
      ?.toJS() ?? {};
  const [container] = spec.template.spec.containers;
  expect(spec.podManagementPolicy).toBe("Parallel");
  expect(container.env).toContainEqual({ name: "ADMIN_ADDRESS", value: "http://0.0.0.0:7001" });
  const lines = readFileSync(join(folder, "settings.env"), "utf8").trim().split("\n");
  const archive = { BACKUP_TO: join(folder, "archive"), BACKUP_SAME_DISK: "1" };
  const settings = { ...Object.fromEntries(lines.map((line) => line.split("="))), ...archive };
  const ports = await Promise.all(Array.from({ length: spec.replicas }, () => freePort()));
  const envs = ports.map((port, at) => {
    const env: NodeJS.ProcessEnv = {
      ...settings,
      ADDRESS: `tcp://127.0.0.1:${port}`,
      HTTP_ADDRESS: "http://127.0.0.1:0",
    };
    for (const { name, value = `my-service-${at}` } of container.env) {
      env[name] = (name === "ETCD" ? etcd : `${value}`)
        .replace("/etc/my-service", secrets)
        .replace("0.0.0.0:7000", `127.0.0.1:${port}`)
        .replace("0.0.0.0:7001", "127.0.0.1:0")
        .replace(new RegExp(`my-service-(\\d)\\.${spec.serviceName}:7000`, "g"), (_, pod) => `127.0.0.1:${ports[pod]}`);
    }
    return env;
  });
  const launch = (env: NodeJS.ProcessEnv) =>
    new ServiceProcess([...sourceFlags, join(template, "src/server.ts")], env, folder);
  const authorization = readFileSync(join(secrets, "users"), "utf8").trim().replace("alice", "Bearer");
  async function add(pod: ServiceProcess): Promise<unknown> {
    const headers = { authorization, "content-type": "application/json" };
    const options = { method: "POST", headers, body: '{"item":"a","count":1}' };
    const { httpAddress, adminAddress } = await pod.serving();
    await expect.poll(async () => (await fetch(`${adminAddress}/readyz`)).status).toBe(200);
    return ((await (await fetch(`${httpAddress}/commands/Add`, options)).json()) as { count: unknown }).count;
  }
  /** Another directory or prefix is as good as a lost one. */
  const emptyStore = (store: string) => (name === "one-server" ? { DATA: store } : { ETCD_PREFIX: `${store}/` });
  return { container, envs, launch, add, emptyStore };
}

describeWithEtcd("as processes on loopback", () => {
  test.each(manifests)("the pods of %s pass their probes, serve a user, and show their status", async (name) => {
    const { container, envs, launch, add } = await podsOf(name);
    const endpoints: string[] = [];
    for (const pod of envs.map(launch)) {
      const { adminAddress } = await pod.serving();
      endpoints.push(adminAddress);
      for (const probe of ["startupProbe", "livenessProbe", "readinessProbe"]) {
        const { path, port } = container[probe].httpGet;
        expect(container.ports).toContainEqual({ name: port, containerPort: 7_001 });
        await expect.poll(async () => (await fetch(adminAddress + path)).status).toBe(200);
      }
      expect(await add(pod)).toBe(endpoints.length);
    }
    const status = [...sourceFlags, join(root, "cli/main.ts"), "status", ...endpoints];
    const { stdout } = await run(process.execPath, status, { env: { ...process.env, ...envs[0] } });
    expect(stdout).toContain("no problems");
  });

  test.each(manifests)("the pods of %s restore a lost store once, and never begin empty later", async (name) => {
    const { envs, launch, add, emptyStore } = await podsOf(name);
    const first = envs.map(launch);
    for (const pod of first) await add(pod);
    for (const pod of first) await pod.end("SIGTERM");

    const later = { CREATE_UNTIL: "2026-01-01T00:00:00Z", ...emptyStore("lost") };
    const withoutArchive = launch({ ...envs[0], ...later, BACKUP_TO: "elsewhere" });
    expect(await withoutArchive.ended).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("ERR_STORE_REPLACED"),
    });
    const second = envs.map((env) => launch({ ...env, ...later }));
    for (const [at, pod] of second.entries()) expect(await add(pod)).toBe(envs.length + at + 1);
    expect(second.flatMap(({ log }) => log).filter(({ event }) => event === "restored")).toHaveLength(1);

    const mistyped = launch({ ...envs[0], ...later, ...emptyStore("mistyped"), ADDRESS: "tcp://127.0.0.1:0" });
    let isOver = false;
    void mistyped.ended.then(() => {
      isOver = true;
    });
    while (!isOver && name === "one-server") await add(second[0] as ServiceProcess);
    expect(await mistyped.ended).toMatchObject({ code: 2, stderr: expect.stringContaining("but the service runs") });
  });
});
