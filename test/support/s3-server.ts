import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CreateBucketCommand, S3Client } from "@aws-sdk/client-s3";
import { describe, onTestFinished, vi } from "vitest";
import { endWithThisProcess } from "../../examples/owned-process.ts";
import { freePort } from "./child-server.ts";
import { eventually } from "./until.ts";

export interface S3Server {
  readonly address: string;
  readonly port: number;
  readonly credentials: { readonly accessKey: string; readonly secretKey: string };
  start(): void;
  kill(): Promise<void>;
  signal(signal: NodeJS.Signals): void;
}

/** SeaweedFS on loopback. It asks for credentials, and no request leaves the machine. */
export async function s3Server(
  directory: string,
  atEnd: (end: () => Promise<void>) => void = onTestFinished,
): Promise<S3Server> {
  const ports = await Promise.all(Array.from({ length: 8 }, freePort));
  const flags = ["master", "volume", "filer", "s3"].flatMap((part, at) => [
    `-${part}.port=${ports[2 * at]}`,
    `-${part}.port.grpc=${ports[2 * at + 1]}`,
  ]);
  const credentials = { accessKey: "tester", secretKey: "a-secret-of-the-test" };
  mkdirSync(directory);
  writeFileSync(
    join(directory, "s3.json"),
    JSON.stringify({ identities: [{ name: "tester", credentials: [credentials], actions: ["Admin"] }] }),
  );
  const own = [
    "-ip=127.0.0.1",
    "-ip.bind=127.0.0.1",
    "-dir=.",
    "-s3",
    "-s3.config=s3.json",
    "-s3.port.iceberg=0",
    "-master.telemetry=false",
    "-master.volumeSizeLimitMB=64",
    "-volume.max=200",
  ];
  const endpoint = `http://127.0.0.1:${ports[6]}`;
  vi.stubEnv("AWS_ACCESS_KEY_ID", credentials.accessKey);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", credentials.secretKey);
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  let child: ChildProcess;
  const start = () => {
    child = spawn("weed", ["server", ...own, ...flags], { cwd: directory, stdio: "ignore" });
    endWithThisProcess(child);
  };
  const kill = async () => {
    if (child.kill("SIGKILL")) await once(child, "exit");
  };
  atEnd(() => kill().then(() => void vi.unstubAllEnvs()));
  start();
  const client = new S3Client({ endpoint, forcePathStyle: true, region: "us-east-1" });
  await eventually(() => client.send(new CreateBucketCommand({ Bucket: "backups" })));
  client.destroy();
  return {
    address: `s3://backups/my shop?endpoint=${endpoint}`,
    port: ports[6] as number,
    credentials,
    start,
    kill,
    signal: (signal: NodeJS.Signals) => child.kill(signal),
  };
}

export function describeWithS3(title: string, tests: () => void): void {
  describe.skipIf(spawnSync("weed", ["version"]).status !== 0 && process.env["CI"] === undefined)(title, tests);
}
