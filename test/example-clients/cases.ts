import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { connect } from "hawser/client";
import { type ConsensusEngine, startServer, UnavailableError } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { expect, onTestFinished, type TestContext, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { freePort } from "../support/child-server.ts";
import { TcpProxy } from "../support/proxy.ts";
import { slowed } from "../support/slowed-engine.ts";

/**
 * Starts a program of this folder with the arguments HOST:PORT TASK NUMBER. It prints "ready" when it has a session, and
 * an error before it ends with 1, or with 3 if a call is forbidden. Every time limit that the task does not name is an hour.
 *
 * - `count`: submits NUMBER commands.
 * - `wait`: submits one command, with a time limit of NUMBER ms.
 * - `work`: answers each job with a command.
 * - `idle`: waits for work, and bears a silence of NUMBER ms.
 */
export type StartClient = (context: TestContext, args: readonly string[]) => ChildProcessWithoutNullStreams;

/** What the example clients in all languages must do. */
export function testExampleClient(start: StartClient): void {
  function run(context: TestContext, port: number, task: string, number = 0) {
    const child = start(context, [`127.0.0.1:${port}`, task, `${number}`]);
    onTestFinished(() => void child.kill());
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
    return {
      ready: () => expect.poll(() => output).toContain("ready\n"),
      ended: once(child, "close").then(([code]) => `${output}exit ${code}`),
    };
  }

  test("submits more commands than the server's window of request ids has", async (context) => {
    const { requestWindow } = limits;
    Object.assign(limits, { requestWindow: 2_048 });
    onTestFinished(() => void Object.assign(limits, { requestWindow }));
    const { port, commands } = await serve();
    expect(await run(context, port, "count", 3_000).ended).toBe("ready\nexit 0");
    expect(commands.length).toBe(3_000);
  });

  test("is a worker, which submits while it handles a server request", async (context) => {
    const { server, port, commands, workIds } = await serve();
    await using customer = await connect({ members: { a: server.address } });
    const jobs = Array.from({ length: 40 }, (_, number) => `piece ${number + 1}`);
    await Promise.all(jobs.map((job) => customer.submit(Buffer.from(job))));
    expect(workIds).toHaveLength(40);
    run(context, port, "work");
    await expect.poll(() => commands.slice(40)).toEqual(workIds.map((id) => `done ${id}`));
    await expect
      .poll(() => server.sessions().map(({ serverRequestsPending }) => serverRequestsPending))
      .toEqual([0, 0]);
  });

  test("sends a command again that the server could not take", async (context) => {
    let proposals = 0;
    const { port, commands } = await serve(async () => {
      if (++proposals === 2) throw new UnavailableError("the disk is full");
    });
    expect(await run(context, port, "count", 3).ended).toBe("ready\nexit 0");
    expect(commands.length).toBe(3);
  });

  test("tells a forbidden command from other failures", async (context) => {
    const { definition } = await buildService<AnyTypes<never> & { caller: { rank: number } }>(COUNTING);
    const stateMachine = service(definition, {
      allow: { Count: () => false },
      commands: { Count: () => ({ type: "Counted" }) },
      queries: {},
      work: {},
    });
    const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport: () => {} };
    await using server = await startServer({
      ...options,
      acceptDealers: true,
      stateMachine,
      claims: () => ({ rank: 1 }),
    });
    const { ended } = run(context, Number(new URL(server.address).port), "count", 1);
    expect(await ended).toMatch(/^ready\nforbidden: [^[]*Count.*\nexit 3$/);
  });

  test("gives up a call that gets no answer", async (context) => {
    let release = () => {};
    const stall = new Promise<void>((resolve) => {
      release = resolve;
    });
    let proposals = 0;
    const { port } = await serve(async () => (++proposals === 2 ? stall : undefined));
    // The same limit holds for the handshake, for which a JVM on a busy machine needs seconds.
    expect(await run(context, port, "wait", 6_000).ended).toMatch(/^ready\nthe server has not answered .*\nexit 1$/);
    release();
  });

  test("is a client of a server that speaks only version 1", async (context) => {
    const { port, commands } = await serve(undefined, { protocolVersionMax: 1 });
    expect(await run(context, port, "count", 3).ended).toBe("ready\nexit 0");
    expect(commands.length).toBe(3);
  });

  test.for(["nobody is there", "the server takes no DEALER"])(
    "says in a line what to check if %s",
    async (kind, context) => {
      const port =
        kind === "nobody is there" ? await freePort() : (await serve(undefined, { acceptDealers: false })).port;
      expect(await run(context, port, "wait", 1_000).ended).toMatch(
        /^the server has not answered .*--accept-dealers.*\nexit 1$/,
      );
    },
  );

  test("connects again when its server falls silent", async (context) => {
    await using link = await TcpProxy.start((await serve()).port);
    const client = run(context, link.port, "idle", 2_000);
    await client.ready();
    link.set("blackhole");
    await expect.poll(() => link.connections).toBeGreaterThan(1);
  });

  test("ends when the server goes away, and the next one does not know the session", async (context) => {
    const first = await serve();
    await using link = await TcpProxy.start(first.port);
    const client = run(context, link.port, "work");
    await client.ready();
    link.lead((await serve()).port);
    await first.server.stop();
    expect(await client.ended).toMatch(/^ready\n.+\nexit 1$/);
  });
}

/** Magic, version and tag spell "count", so that the command of the programs is a frame of this schema. */
const COUNTING = `
protocol: counting
doc: Has one command.
versions: { 1: { status: draft, packing: byte, wire: 0x6e, doc: First. } }
frame: { magic: cou, version: u8, tag: u8 }
caller: Claims
types: { Claims: { doc: Of a caller., struct: { rank: { type: u8, example: 1, doc: A number. } } } }
messages:
  command: { Count: { tag: 0x74, doc: Counts. } }
  result: { Counted: { tag: 1, doc: Done. } }
flows: { count: { ask: Count, answer: [Counted] } }
`;

/** A service that notes its commands. "piece" adds work, and "done ID" completes it. */
async function serve(beforeProposal: () => Promise<void> = async () => {}, options = {}) {
  const commands: string[] = [];
  const workIds: (number | undefined)[] = [];
  const engine: ConsensusEngine = slowed(memoryEngine(), beforeProposal);
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    acceptDealers: true,
    ...options,
    onReport: () => {},
    stateMachine: {
      apply(command, { work }) {
        const text = Buffer.from(command).toString();
        commands.push(text);
        if (text.startsWith("piece")) workIds.push(work.add("work", (id) => Buffer.from(`${id}`)));
        if (text.startsWith("done")) work.complete(Number(text.slice(5)));
        return command;
      },
      query: (query) => query,
      *snapshot() {},
      async restore() {},
    },
  });
  onTestFinished(() => server.stop());
  return { server, port: Number(new URL(server.address).port), commands, workIds };
}
