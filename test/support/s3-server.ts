import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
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

/** Two independent implementations. moto keeps its files in memory, and checks no signatures. */
const programs = { SeaweedFS: "weed", moto: "moto_server" } as const;
export type S3Kind = keyof typeof programs;

const credentials = { accessKey: "tester", secretKey: "a-secret-of-the-test" };

async function seaweedArguments(directory: string, port: number): Promise<string[]> {
  const flags = [`-s3.port=${port}`, `-s3.port.grpc=${await freePort()}`];
  for (const part of ["master", "volume", "filer"])
    flags.push(`-${part}.port=${await freePort()}`, `-${part}.port.grpc=${await freePort()}`);
  writeFileSync(
    join(directory, "s3.json"),
    JSON.stringify({ identities: [{ name: "tester", credentials: [credentials], actions: ["Admin"] }] }),
  );
  return [
    "server",
    "-ip=127.0.0.1",
    "-ip.bind=127.0.0.1",
    "-dir=.",
    "-s3",
    "-s3.config=s3.json",
    "-s3.port.iceberg=0",
    "-master.telemetry=false",
    "-master.volumeSizeLimitMB=64",
    "-volume.max=200",
    ...flags,
  ];
}

/** An S3 server on loopback. No request leaves the machine. */
export async function s3Server(
  kind: S3Kind,
  directory: string,
  atEnd: (end: () => Promise<void>) => void = onTestFinished,
): Promise<S3Server> {
  const port = await freePort();
  mkdirSync(directory);
  const args = kind === "moto" ? ["--host=127.0.0.1", `--port=${port}`] : await seaweedArguments(directory, port);
  const endpoint = `http://127.0.0.1:${port}`;
  vi.stubEnv("AWS_ACCESS_KEY_ID", credentials.accessKey);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", credentials.secretKey);
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  let child!: ChildProcess;
  let errors = "";
  const start = () => {
    // pyenv chooses the Python of a program by the current directory, and moto need not be installed for the project's.
    const cwd = kind === "moto" ? tmpdir() : directory;
    child = spawn(programs[kind], args, { cwd, stdio: ["ignore", "ignore", "pipe"] });
    child.stderr?.on("data", (text) => {
      errors = `${errors}${text}`.slice(-2_000);
    });
    endWithThisProcess(child);
  };
  const kill = async () => {
    if (child.kill("SIGKILL")) await once(child, "exit");
  };
  atEnd(() => kill().then(() => void vi.unstubAllEnvs()));
  start();
  const client = new S3Client({ endpoint, forcePathStyle: true, region: "us-east-1" });
  await eventually(async () => child.exitCode ?? client.send(new CreateBucketCommand({ Bucket: "backups" })));
  client.destroy();
  assert.equal(child.exitCode, null, `${programs[kind]} has exited: ${errors}`);
  return {
    address: `s3://backups/my shop?endpoint=${endpoint}`,
    port,
    credentials,
    start,
    kill,
    signal: (signal: NodeJS.Signals) => child.kill(signal),
  };
}

export function describeWithS3(
  title: string,
  tests: (kind: S3Kind) => void,
  kinds: readonly S3Kind[] = ["SeaweedFS", "moto"],
): void {
  for (const kind of kinds) {
    const isSkipped = process.env["CI"] === undefined && spawnSync(programs[kind], ["--help"]).error !== undefined;
    describe.skipIf(isSkipped)(`${title}, with ${kind}`, () => tests(kind));
  }
}
