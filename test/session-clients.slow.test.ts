/** The example clients in all languages, with a cluster whose leader is killed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { type ClientStatus, connect } from "hawser/client";
import { type ClientMessage, decodeClientMessage, decodeServerMessage, type ServerMessage } from "hawser/protocol";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { encodeCommandMessage } from "../examples/key-value/generated/codec.ts";
import { type ExampleProgram, examplePrograms } from "./example-clients/programs.ts";
import { ChildServer, freePort } from "./support/child-server.ts";
import { sharedDirectory } from "./support/directories.ts";
import { PassingMessages } from "./support/passing-messages.ts";
import { TcpProxy } from "./support/proxy.ts";
import { describeWithEtcd, startEtcd } from "./support/real-etcd.ts";
import { eventually } from "./support/until.ts";

describeWithEtcd("a cluster", () => {
  for (const [language, example] of Object.entries(examplePrograms)) {
    describe.skipIf(example.isMissing())(`and the client in ${language}`, () => {
      const folder = sharedDirectory();
      let program: Program;
      beforeAll(async () => {
        program = await example.build(folder);
      }, 300_000);

      test("the client follows the leader, whose death before its answer does not apply a command twice", async () => {
        const { client, leader, followers, set } = await startAll(program);
        // Without the redirection, the next member after the first follower would be the second one.
        expect(new Set(client.log.match(/(?<=next is )\w/g))).toEqual(new Set([leader.name]));

        leader.loses = "ClientResponse";
        client.process.stdin.end("set greeting hello\nget greeting\n");
        await eventually(() => expect(leader.hasLost).toBe(true));
        // A second application of the command would overwrite this value.
        await set("bonjour");
        expect(client.output).toBe("");
        await leader.server.end("SIGKILL");

        expect(await client.ended, client.log).toEqual([0, null]);
        expect(client.output).toBe("ok\nbonjour\n");
        const requestsAt = ({ received }: Member) => received.filter(({ type }) => type === "ClientRequest");
        expect(requestsAt(leader)[0]).toMatchObject({ requestId: 1 });
        expect(followers.flatMap(requestsAt)).toContainEqual(requestsAt(leader)[0]);
        expect(new Set(client.log.match(/^session \S+/gm)).size).toBe(1);
      });

      test("an idle client continues its session, and takes each server request once and in order", async () => {
        const { client, leader, followers, set } = await startAll(program);
        client.process.stdin.write("watch greeting\n");
        await eventually(() => expect(client.output).toBe("ok\n"));
        // The next leader repeats the first request, and the second has never reached the client.
        leader.losesAcks = true;
        await set("one");
        await eventually(() => expect(client.output).toContain("one\n"));
        leader.loses = "ServerRequest";
        await set("two");
        await leader.server.end("SIGKILL");
        await set("three");

        const news = ["one", "two", "three"].map((value) => `greeting is now ${value}\n`).join("");
        await expect.poll(() => client.output, { timeout: 60_000 }).toBe(`ok\n${news}`);
        const acknowledged = { type: "ServerRequestAck", requestId: 3 };
        await eventually(() => expect(followers.flatMap(({ received }) => received)).toContainEqual(acknowledged));
        client.process.stdin.end("get greeting\nget nobody\n");
        expect(await client.ended, client.log).toEqual([0, null]);
        expect(client.output).toBe(`ok\n${news}three\n(not set)\n`);
        expect(new Set(client.log.match(/^session \S+/gm)).size).toBe(1);
      });
    });
  }
});

type Program = Awaited<ReturnType<ExampleProgram["build"]>>;

/** A server process, and the link through which only the example reaches it. */
interface Member {
  readonly name: string;
  readonly address: string;
  readonly server: ChildServer;
  readonly link: TcpProxy;
  readonly received: ClientMessage[];
  /** Lets the link lose the server's next message of this type, and all of its later bytes. */
  loses?: ServerMessage["type"];
  hasLost?: boolean;
  /** The same for the client's next acknowledgement. */
  losesAcks?: boolean;
  hasLostAck?: boolean;
}

/** The example tries the followers first. This returns when it has its session. */
async function startAll(program: Program) {
  const members = await startMembers();
  const other = await connect({ members: Object.fromEntries(members.map(({ name, address }) => [name, address])) });
  onTestFinished(() => other.close());
  const leaderId = await leaderOf(other.status());
  const leader = members.find(({ name }) => name === leaderId) as Member;
  const followers = members.filter((member) => member !== leader);
  const client = startClient(program, [...followers, leader]);
  await eventually(() => expect(leader.received.map(({ type }) => type)).toContain("KeepAlive"));
  const set = (value: string) => other.submit(encodeCommandMessage({ type: "Set", key: "greeting", value }));
  return { client, leader, followers, set };
}

async function leaderOf(statuses: AsyncIterable<ClientStatus>): Promise<string> {
  for await (const status of statuses) if (status.type === "connected") return status.memberId;
  throw new Error("the client has closed");
}

function startClient({ command: [program = "", ...args], env }: Program, members: readonly Member[]) {
  const child = spawn(program, [...args, members.map(({ name, link }) => `${name}=${link.address}`).join()], { env });
  onTestFinished(() => void child.kill());
  const client = { process: child, ended: once(child, "close"), output: "", log: "" };
  child.stdout.on("data", (text) => (client.output += text));
  child.stderr.on("data", (text) => (client.log += text));
  return client;
}

async function startMembers(): Promise<readonly Member[]> {
  const etcd = await startEtcd(1);
  const ports = Object.entries({ a: await freePort(), b: await freePort(), c: await freePort() });
  const list = ports.map(([name, port]) => `${name}=tcp://127.0.0.1:${port}`).join();
  const script = new URL("../examples/key-value/server.ts", import.meta.url);
  const starts = ports.map(async ([name, port]) => {
    const args = ["--accept-dealers", "--etcd", etcd.endpoints.join(), "--member", name, "--members", list];
    const server = new ChildServer(script, args);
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
    const reader = readers.getOrInsertComputed(from === "client" ? client : target, () => new PassingMessages());
    for (const frame of reader.push(bytes)) {
      if (from === "server") {
        const { message } = decodeServerMessage(frame);
        const messages = message.type === "Batch" ? message.items : [message];
        member.hasLost ||= messages.some(({ type }) => type === member.loses);
      } else {
        const { message } = decodeClientMessage(frame);
        member.received.push(message);
        member.hasLostAck ||= member.losesAcks === true && message.type === "ServerRequestAck";
      }
    }
    return (from === "server" ? member.hasLost : member.hasLostAck) ? Buffer.alloc(0) : bytes;
  };
  return member;
}
