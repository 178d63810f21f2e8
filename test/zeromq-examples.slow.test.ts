import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { basename, join } from "node:path";
import { type ClientStatus, connect } from "hawser/client";
import { type ClientMessage, decodeClientMessage, decodeServerMessage } from "hawser/protocol";
import { describe, expect, onTestFinished, test } from "vitest";
import { encodeCommandMessage } from "../examples/key-value/generated/codec.ts";
import { ChildServer, freePort } from "./support/child-server.ts";
import { newDirectory } from "./support/directories.ts";
import { followPage } from "./support/follow-page.ts";
import { compileJava, isJavaMissing, javaCommand, javaSources, mavenJars } from "./support/java.ts";
import { PassingMessages } from "./support/passing-messages.ts";
import { TcpProxy } from "./support/proxy.ts";
import { isPythonMissing } from "./support/python.ts";
import { describeWithEtcd, startEtcd } from "./support/real-etcd.ts";
import { root, runProgram } from "./support/run-program.ts";
import { eventually } from "./support/until.ts";

describe.skipIf(isJavaMissing() || isPythonMissing())("examples with JeroMQ (needs javac, mvn and python3)", () => {
  const env = { NODE_OPTIONS: "--conditions=hawser-source" };
  const fromSources = { "npx hawser": `npx tsx ${join(root, "cli/main.ts")}` };

  test("the guide for three languages prints the example's programs, and works", async () => {
    const page = "docs/protocols/zeromq.md";
    const folder = copyOf("zeromq");
    for (const file of ["server.ts", "client.py"]) {
      expect(readFileSync(join(root, page), "utf8")).toContain(readFileSync(join(folder, file), "utf8"));
    }
    const port = `:${await freePort()}`;
    // The page only links to this file, so following the page does not write it.
    const javaClient = join(folder, "Client.java");
    writeFileSync(javaClient, readFileSync(javaClient, "utf8").replace(":7100", port));
    await followPage(page, { folder, env, replace: { ...fromSources, ":7100": port } });
  });

  test("the Java client's README works", async () => {
    await followPage("examples/java-client/README.md", {
      folder: copyOf("java-client"),
      env,
      replace: { ...fromSources, "../key-value": join(root, "examples/key-value"), ":7000": `:${await freePort()}` },
    });
  });

  describeWithEtcd("a cluster", () => {
    test("redirects the Java client, and applies its command once although the leader dies before it answers", async () => {
      const classPath = await buildJavaClient();
      const members = await startMembers();
      await using other = await connect({
        members: Object.fromEntries(members.map(({ name, address }) => [name, address])),
      });
      const leaderId = await leaderOf(other.status());
      const leader = members.find(({ name }) => name === leaderId) as Member;
      const followers = members.filter((member) => member !== leader);
      const java = startJavaClient(classPath, [...followers, leader]);
      const requestsAt = ({ received }: Member) => received.filter(({ type }) => type === "ClientRequest");

      // Without the redirection, the next member after the first follower would be the second one.
      await eventually(() => expect(leader.received.map(({ type }) => type)).toContain("KeepAlive"));
      expect(new Set(java.log.match(/NOT_LEADER, next is \w/g))).toEqual(
        new Set([`NOT_LEADER, next is ${leader.name}`]),
      );

      leader.losesResponses = true;
      java.process.stdin.end("set greeting hello\nget greeting\n");
      await eventually(() => expect(leader.hasLostResponse).toBe(true));
      // A second application of the command would overwrite this value.
      await other.submit(encodeCommandMessage({ type: "Set", key: "greeting", value: "bonjour" }));
      expect(java.output).toBe("");
      await leader.server.end("SIGKILL");

      expect(await java.ended, java.log).toEqual([0, null]);
      expect(java.output).toBe("ok\nbonjour\n");
      expect(requestsAt(leader)[0]).toMatchObject({ requestId: 1 });
      expect(followers.flatMap(requestsAt)).toContainEqual(requestsAt(leader)[0]);
      expect(new Set(java.log.match(/^session \S+/gm)).size).toBe(1);
    });
  });
});

async function leaderOf(statuses: AsyncIterable<ClientStatus>): Promise<string> {
  for await (const status of statuses) if (status.type === "connected") return status.memberId;
  throw new Error("the client has closed");
}

function copyOf(example: string): string {
  const folder = newDirectory(join(root, "test/tmp-example-"));
  const filter = (path: string) => !["generated", "target", "venv", "data"].includes(basename(path));
  cpSync(join(root, "examples", example), folder, { recursive: true, filter });
  return folder;
}

async function buildJavaClient(): Promise<readonly string[]> {
  const folder = copyOf("java-client");
  for (const schema of ["schema/messages.yaml", "examples/key-value/kv.yaml"]) {
    const args = ["generate", join(root, schema), "--out", "generated", "--emit", "java"];
    expect(runProgram(join(root, "cli/main.ts"), args, folder)).toMatchObject({ status: 0 });
  }
  const jars = await mavenJars("org.zeromq:jeromq:0.6.0");
  await compileJava(javaSources(folder), join(folder, "classes"), jars);
  return [join(folder, "classes"), ...jars];
}

function startJavaClient(classPath: readonly string[], members: readonly Member[]) {
  const list = members.map(({ name, link }) => `${name}=${link.address}`).join();
  const [program = "", ...args] = javaCommand(classPath, "Client", list);
  const child = spawn(program, args);
  onTestFinished(() => void child.kill());
  const java = { process: child, ended: once(child, "close"), output: "", log: "" };
  child.stdout.on("data", (text) => (java.output += text));
  child.stderr.on("data", (text) => (java.log += text));
  return java;
}

/** A server process, and the link through which only the Java client reaches it. */
interface Member {
  readonly name: string;
  readonly address: string;
  readonly server: ChildServer;
  readonly link: TcpProxy;
  readonly received: ClientMessage[];
  /** Lets the link lose the next answer to a command, and all later bytes of the server. */
  losesResponses?: boolean;
  hasLostResponse?: boolean;
}

async function startMembers(): Promise<readonly Member[]> {
  const etcd = await startEtcd(1);
  const ports = Object.entries({ a: await freePort(), b: await freePort(), c: await freePort() });
  const list = ports.map(([name, port]) => `${name}=tcp://127.0.0.1:${port}`).join();
  const script = new URL("../examples/key-value/server.ts", import.meta.url);
  const starts = ports.map(async ([name, port]) => {
    const server = new ChildServer(script, [
      "--accept-dealers",
      "--etcd",
      etcd.endpoints.join(),
      "--member",
      name,
      "--members",
      list,
    ]);
    const link = await TcpProxy.start(port);
    onTestFinished(async () => void (await Promise.all([server.end("SIGKILL"), link[Symbol.asyncDispose]()])));
    await server.start();
    return watched({ name, address: `tcp://127.0.0.1:${port}`, server, link, received: [] });
  });
  return Promise.all(starts);
}

function watched(member: Member): Member {
  const readers = new Map<Socket, PassingMessages>();
  member.link.passes = (bytes, from, { client, target }) => {
    const socket = from === "client" ? client : target;
    const reader = readers.get(socket) ?? new PassingMessages();
    readers.set(socket, reader);
    for (const frame of reader.push(bytes)) {
      if (from === "client") member.received.push(decodeClientMessage(frame).message);
      else if (member.losesResponses && hasResponse(frame)) member.hasLostResponse = true;
    }
    return from === "server" && member.hasLostResponse ? Buffer.alloc(0) : bytes;
  };
  return member;
}

function hasResponse(frame: Uint8Array): boolean {
  const { message } = decodeServerMessage(frame);
  return (message.type === "Batch" ? message.items : [message]).some(({ type }) => type === "ClientResponse");
}
