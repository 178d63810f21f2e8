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

describeWithEtcd("as processes on loopback", () => {
  test.each(manifests)("the pods of %s pass their probes, serve a user, and show their status", async (name) => {
    const folder = newFolder();
    const { secrets, etcd } = await prepare(folder);
    const { spec } =
      parseAllDocuments(readFileSync(fileOf(name), "utf8"))
        .at(-1)
        ?.toJS() ?? {};
    const [container] = spec.template.spec.containers;
    expect(container.env).toContainEqual({ name: "ADMIN_ADDRESS", value: "http://0.0.0.0:7001" });
    const ports = await Promise.all(Array.from({ length: spec.replicas }, () => freePort()));
    const pods = ports.map((port, at) => {
      const env: NodeJS.ProcessEnv = { ADDRESS: `tcp://127.0.0.1:${port}`, HTTP_ADDRESS: "http://127.0.0.1:0" };
      for (const { name, value = `my-service-${at}` } of container.env) {
        env[name] = (name === "ETCD" ? etcd : `${value}`)
          .replace("/etc/my-service", secrets)
          .replace("0.0.0.0:7000", `127.0.0.1:${port}`)
          .replace("0.0.0.0:7001", "127.0.0.1:0")
          .replace(
            new RegExp(`my-service-(\\d)\\.${spec.serviceName}:7000`, "g"),
            (_, pod) => `127.0.0.1:${ports[pod]}`,
          );
      }
      return { env, server: new ServiceProcess([...sourceFlags, join(template, "src/server.ts")], env, folder) };
    });
    const authorization = readFileSync(join(secrets, "users"), "utf8").trim().replace("alice", "Bearer");
    const endpoints: string[] = [];
    for (const { server } of pods) {
      const { adminAddress, httpAddress } = await server.serving();
      endpoints.push(adminAddress);
      for (const probe of ["startupProbe", "livenessProbe", "readinessProbe"]) {
        const { path, port } = container[probe].httpGet;
        expect(container.ports).toContainEqual({ name: port, containerPort: 7_001 });
        await expect.poll(async () => (await fetch(adminAddress + path)).status).toBe(200);
      }
      const headers = { authorization, "content-type": "application/json" };
      const added = await fetch(`${httpAddress}/commands/Add`, {
        method: "POST",
        headers,
        body: '{"item":"a","count":1}',
      });
      expect(await added.json()).toMatchObject({ count: endpoints.length });
    }
    const status = [...sourceFlags, join(root, "cli/main.ts"), "status", ...endpoints];
    const { stdout } = await run(process.execPath, status, { env: { ...process.env, ...pods[0]?.env } });
    expect(stdout).toContain("no problems");
  });
});
