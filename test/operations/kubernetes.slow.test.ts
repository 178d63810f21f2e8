import { execFile } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { Certificates } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { ServiceProcess } from "../support/running-service.ts";

const root = join(import.meta.dirname, "../..");
const template = join(root, "templates/typescript");
const manifests = ["one-server", "three-servers"];
const fileOf = (name: string) =>
  join(root, "templates", name === "one-server" ? "typescript" : "cluster", `deploy/kubernetes/${name}.yaml`);
const run = promisify(execFile);

test("a public validator accepts the manifests, and refuses a misspelt field", async () => {
  const folder = newDirectory();
  await run("python3", ["-m", "venv", folder]);
  await run(join(folder, "bin/pip"), ["install", "--quiet", "kubernetes-validate==1.37.0"]);
  const validate = (...files: string[]) => run(join(folder, "bin/kubernetes-validate"), ["--strict", ...files]);
  expect((await validate(...manifests.map(fileOf))).stdout.match(/passed for resource/g)).toHaveLength(9);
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
  const trusted = getCACertificates();
  setDefaultCACertificates([...trusted, readFileSync(join(secrets, "admin.pem"), "utf8")]);
  onTestFinished(() => setDefaultCACertificates(trusted));
  const authority = new Certificates();
  const [ca, { certFile, keyFile }] = [authority.ca.certFile, authority.sign("etcd")];
  for (const [name, file] of Object.entries({ "etcd-ca": ca, etcd: certFile, "etcd-key": keyFile }))
    copyFileSync(file, join(secrets, `${name}.pem`));
  const flags = ["--cert-file", certFile, "--key-file", keyFile, "--trusted-ca-file", ca, "--client-cert-auth"];
  return { secrets, etcd: (await startEtcd(1, { clientScheme: "https", flags })).endpoints.join() };
}

/** The pods of a manifest as processes, with the settings that the manual has made. */
async function podsOf(name: string) {
  const folder = newDirectory();
  const { secrets, etcd } = await prepare(folder);
  const { spec } =
    parseAllDocuments(readFileSync(fileOf(name), "utf8"))
      .at(-1)
      ?.toJS() ?? {};
  const [container] = spec.template.spec.containers;
  expect(spec.podManagementPolicy).toBe("Parallel");
  expect(container.env).toContainEqual({ name: "ADMIN_ADDRESS", value: "https://0.0.0.0:7001" });
  const lines = readFileSync(join(folder, "settings.env"), "utf8").trim().split("\n");
  const archive = { BACKUP_TO: join(folder, "archive"), BACKUP_SAME_DISK: "1" };
  const settings = { ...Object.fromEntries(lines.map((line) => line.split("="))), ...archive };
  const ports = await Promise.all(Array.from({ length: spec.replicas }, () => freePort()));
  const snapshotPorts = await Promise.all(ports.map(() => freePort()));
  expect(container.volumeMounts).toContainEqual({
    name: spec.volumeClaimTemplates[0].metadata.name,
    mountPath: "/state",
  });
  const envs = ports.map((port, at) => {
    const env: NodeJS.ProcessEnv = {
      ...settings,
      ADDRESS: `tcp://127.0.0.1:${port}`,
      HTTP_ADDRESS: "http://127.0.0.1:0",
    };
    const references: Record<string, string> = {
      "metadata.name": `my-service-${at}`,
      "metadata.namespace": "production",
      "metadata.labels['app']": spec.template.metadata.labels.app,
      "my-service-cluster": "5d1c0a52",
    };
    for (const {
      name,
      valueFrom,
      value = references[valueFrom.fieldRef?.fieldPath ?? valueFrom.configMapKeyRef.name],
    } of container.env) {
      env[name] = (name === "ETCD" ? etcd : `${value}`)
        .replace("/etc/my-service", secrets)
        .replace(/^\/state/, join(folder, `volume-${at}`))
        // Kubernetes expands only variables that come earlier in the list.
        .replace(/\$\((\w+)\)/g, (reference, variable) => env[variable] ?? reference)
        .replace(`my-service-${at}.${spec.serviceName}:7100`, `127.0.0.1:${snapshotPorts[at]}`)
        .replace("0.0.0.0:7100", `127.0.0.1:${snapshotPorts[at]}`)
        .replace("0.0.0.0:7000", `127.0.0.1:${port}`)
        .replace("0.0.0.0:7001", "127.0.0.1:0")
        .replace(new RegExp(`my-service-(\\d)\\.${spec.serviceName}:7000`, "g"), (_, pod) => `127.0.0.1:${ports[pod]}`);
    }
    return env;
  });
  const launch = (env: NodeJS.ProcessEnv, project = template) =>
    new ServiceProcess([...sourceFlags, join(project, "src/server.ts")], env, folder);
  const authorization = readFileSync(join(secrets, "users"), "utf8").trim().replace("alice", "Bearer");
  async function add(pod: ServiceProcess, item = "a"): Promise<unknown> {
    const headers = { authorization, "content-type": "application/json" };
    const options = { method: "POST", headers, body: JSON.stringify({ item, count: 1 }) };
    const { httpAddress, adminAddress } = await pod.serving();
    await expect.poll(async () => (await fetch(`${adminAddress}/readyz`)).status).toBe(200);
    return ((await (await fetch(`${httpAddress}/commands/Add`, options)).json()) as { count: unknown }).count;
  }
  /** Another directory or prefix is as good as a lost one. */
  const emptyStore = (store: string) => (name === "one-server" ? { DATA: store } : { ETCD_PREFIX: `${store}/` });
  return { container, envs, launch, add, emptyStore };
}

/** Two releases of a service whose command `Add` stores 5 MB for the item "large". Release 2 counts in hundreds. */
async function twoReleases(): Promise<readonly [string, string]> {
  const folder = newDirectory(join(root, "test/tmp-"));
  const [first, second] = [join(folder, "1"), join(folder, "2")];
  mkdirSync(join(first, "src"), { recursive: true });
  await release(first, 1);
  cpSync(first, second, { recursive: true });
  await release(second, 2);
  return [first, second];
}

async function release(project: string, version: 1 | 2): Promise<void> {
  const schema = join(project, "schema.yaml");
  writeFileSync(
    schema,
    `service: stock
${version === 2 ? "release: 1" : ""}
caller: { role: Role }
types: { Role: { enum: [Admin] } }
tables: { blobs: { fields: { n: int, text: string${version === 2 ? ", note: string?" : ""} }, key: n } }
commands: { Add: { args: { item: string, count: int }, returns: { Done: { count: int } } } }
`,
  );
  writeFileSync(
    join(project, "src/server.ts"),
    `import { run, service } from "./generated/server.ts";
function Add({ item }, { tables: { blobs } }) {
  for (let left = item === "large" ? 100 : 0; left > 0; left--) blobs.put({ n: blobs.size, text: "x".repeat(50_000) });
  return { count: blobs.size * ${version === 2 ? 100 : 1} };
}
await run(service({ allow: { Add: () => true }, commands: { Add } }));
`,
  );
  const generate = ["generate", schema, "--out", join(project, "src/generated"), "--import-extension", ".ts"];
  for (const args of [["release", schema], generate]) {
    const { exitCode, printed } = await runHawser(args);
    expect(exitCode, printed).toBe(0);
  }
}

describeWithEtcd("three servers with more than 64 MiB", () => {
  test("report failing snapshots without volumes; with the manifest's, they take a release and restore themselves", async () => {
    const { envs, launch, add, emptyStore } = await podsOf("three-servers");
    const [first, second] = await twoReleases();
    const tokenFile = `${envs[0]?.["HAWSER_OPERATOR_TOKEN_FILE"]}`;
    const headers = { authorization: `Bearer ${readFileSync(tokenFile, "utf8").trim()}` };
    const withoutVolume = (env: NodeJS.ProcessEnv) =>
      Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith("SNAPSHOTS")));
    // No load balancer has to notice a stop here.
    for (const env of envs) env["SHUTDOWN_DELAY_MS"] = "0";
    let pods = envs.map((env) => launch(withoutVolume(env), first));
    const urls = () => Promise.all(pods.map(async (pod) => (await pod.serving()).adminAddress));
    const status = async () => (await runHawser(["status", ...(await urls()), "--token-file", tokenFile])).printed;
    async function stopAndStart(project: string, changes: NodeJS.ProcessEnv = {}): Promise<void> {
      expect(await Promise.all(pods.map((pod) => pod.end("SIGTERM")))).toEqual([0, 0, 0]);
      pods = await Promise.all(envs.map((env) => restarting(() => launch({ ...env, ...changes }, project))));
    }

    for (let round = 0; round < 5; round++) for (const pod of pods) await add(pod, "large");
    for (const url of await urls()) await fetch(`${url}/api/snapshot`, { method: "POST", headers });
    expect(await status()).toMatch(/problem: my-service-\d: snapshots fail/);
    expect(JSON.stringify(pods.map(({ log }) => log))).toContain(
      "SNAPSHOTS, SNAPSHOTS_ADDRESS and SNAPSHOTS_IN_ETCD=false",
    );
    for (const [at, env] of [...envs.entries()].reverse()) {
      await pods[at]?.end("SIGTERM");
      pods[at] = launch(env, first);
      expect(await add(pods[at])).toBe(1_500);
    }

    await stopAndStart(second);
    for (const pod of pods) await expect.poll(() => add(pod)).toBe(150_000);
    // The archive can restore the new release once it has a snapshot of that release.
    await expect.poll(status, { timeout: 60_000, interval: 500 }).toMatch(/backup +0.0 s behind.*no problems/s);
    expect(
      pods.flatMap(({ log }) => log).filter(({ event }) => event === "snapshotFailed" || event === "backupFailed"),
    ).toEqual([]);

    await stopAndStart(second, { CREATE_UNTIL: "2026-01-01T00:00:00Z", ...emptyStore("lost") });
    for (const pod of pods) expect(await add(pod)).toBe(150_000);
    await expect.poll(status).toContain("no problems");
  }, 400_000);
});

/** Starts a pod again if it exits, as Kubernetes does. */
async function restarting(launch: () => ServiceProcess): Promise<ServiceProcess> {
  for (let attempt = 1; ; attempt++) {
    const pod = launch();
    try {
      await pod.serving();
      return pod;
    } catch (error) {
      if (attempt === 3) throw error;
    }
  }
}

describeWithEtcd("as processes on loopback", () => {
  test.each(manifests)("the pods of %s pass their probes, serve a user, and show their status", async (name) => {
    const { container, envs, launch, add } = await podsOf(name);
    const endpoints: string[] = [];
    for (const pod of envs.map((env) => launch(env))) {
      const { adminAddress } = await pod.serving();
      endpoints.push(adminAddress);
      for (const probe of ["startupProbe", "livenessProbe", "readinessProbe"]) {
        const { path, port, scheme } = container[probe].httpGet;
        expect(scheme).toBe("HTTPS");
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
    const first = envs.map((env) => launch(env));
    for (const pod of first) await add(pod);
    for (const pod of first) await pod.end("SIGTERM");

    const later = { CREATE_UNTIL: "2026-01-01T00:00:00Z", ...emptyStore("lost") };
    const withoutArchive = launch({ ...envs[0], ...later, BACKUP_TO: "elsewhere" });
    expect(await withoutArchive.ended).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(name === "one-server" ? "ERR_STORE_REPLACED" : "ERR_ARCHIVE_OUTDATED"),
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
