import { once } from "node:events";
import { type AddressInfo, createServer, connect as dial, type Socket } from "node:net";
import { limits } from "hawser/client";
import { memoryEngine } from "hawser/server/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { TcpProxy } from "../support/proxy.ts";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";
import { open, StatusLog, serve, submit } from "./scenarios/stage.ts";

/** Periodic keep-alives and repetitions are too far away to rescue a call. */
const probesOnly = { keepAliveIntervalMs: 3_600_000, resendAfterMs: 3_600_000, requestTimeoutMs: 60_000 };

const transports = [
  { name: "tcp", server: () => ({}), client: () => ({}) },
  {
    name: "ws",
    server: () => ({ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer() }),
    client: () => ({ transport: webSocket() }),
  },
];

beforeEach(() => {
  const { probeAfterMs } = limits;
  Object.assign(limits, { probeAfterMs: 100 });
  return () => void Object.assign(limits, { probeAfterMs });
});

describe.each(transports)("over $name", (transport) => {
  /** Three members that share a log, each behind a link that can fail. The first one leads. */
  async function cluster() {
    const log = new SharedLog("a");
    const links: Record<string, TcpProxy> = {};
    const members: Record<string, string> = {};
    for (const memberId of ["a", "b", "c"]) {
      const server = await serve({ memberId, engine: log.member(memberId), ...transport.server() });
      const link = await TcpProxy.start(portOf(server.address));
      onTestFinished(() => link.close());
      links[memberId] = link;
      members[memberId] = withPort(server.address, link.port);
    }
    const client = await open("", { members, ...probesOnly, connectionTimeoutMs: 3_600_000, ...transport.client() });
    return { log, links, client, statuses: new StatusLog(client) };
  }

  test("a call finds the successor of a silent leader, and is applied once", async () => {
    const { log, links, client, statuses } = await cluster();
    await statuses.next("connected");
    links["a"]?.set("hold responses");
    const before = log.length;
    const result = submit(client, "add one");
    await until(() => log.length > before);
    await log.lead("c");
    expect(await result).toBe("1");
    expect(await statuses.next("connected")).toMatchObject({ memberId: "c", continued: true });
  });

  test("a leader that is silent and still leads keeps its client", async () => {
    const { links, client, statuses } = await cluster();
    let answers = 0;
    for (const follower of [links["b"], links["c"]]) {
      if (follower === undefined) continue;
      const seen = new WeakSet<Socket>();
      follower.passes = (bytes, from, { client: socket }) => {
        if (from === "server" && !seen.has(socket)) answers += 1;
        if (from === "server") seen.add(socket);
        return bytes;
      };
    }
    links["a"]?.set("blackhole");
    const result = submit(client, "add one");
    await until(() => answers > 4);
    links["a"]?.set("pass");
    expect(await result).toBe("1");
    expect(statuses.statuses.filter(({ type }) => type === "disconnected")).toEqual([]);
    await until(() => links["b"]?.connections === 0 && links["c"]?.connections === 0);
  });

  test("a dead connection to the only server is replaced", async () => {
    const server = await serve(transport.server());
    const link = await TcpProxy.start(portOf(server.address));
    onTestFinished(() => link.close());
    let first: Socket | undefined;
    let isDead = false;
    link.passes = (bytes, _from, { client }) => {
      first ??= client;
      return isDead && client === first ? Buffer.alloc(0) : bytes;
    };
    const options = { ...probesOnly, connectionTimeoutMs: 1_000, ...transport.client() };
    const client = await open(withPort(server.address, link.port), options);
    isDead = true;
    expect(await submit(client, "add one")).toBe("1");
  });

  test("a long frame crosses a slow link once in each direction, although that takes longer than every time limit", async () => {
    const echo = { apply: (command: Uint8Array) => command, query: () => new Uint8Array(), snapshot: () => [] };
    const stateMachine = { ...echo, restore: async () => {} };
    const server = await serve({ engine: memoryEngine(), stateMachine, ...transport.server() });
    const link = await slowLink(portOf(server.address));
    const times = { keepAliveIntervalMs: 200, connectionTimeoutMs: 1_500, resendAfterMs: 1_500 };
    const client = await open(withPort(server.address, link.port), { ...times, ...transport.client() });
    const statuses = new StatusLog(client);
    const payload = new Uint8Array(LONG_BYTES);
    expect(await client.submit(payload)).toHaveLength(LONG_BYTES);
    // A second copy would be ahead of this call.
    await client.query(new Uint8Array());
    expect(link.carried.map((bytes) => Math.round(bytes / LONG_BYTES))).toEqual([1, 1]);
    expect(statuses.statuses.filter(({ type }) => type === "disconnected")).toEqual([]);
  });
});

/** Takes 2.5 s on the slow link. */
const LONG_BYTES = 500_000;

/** Starts a link that carries 200 kB a second. `carried` counts its bytes to the server, and those to the client. */
async function slowLink(targetPort: number): Promise<{ readonly port: number; readonly carried: number[] }> {
  const carried = [0, 0];
  function carry(from: Socket, to: Socket, direction: number): void {
    const timer = setInterval(() => {
      const bytes: Buffer | null = from.read(Math.min(from.readableLength, 4_000) || undefined);
      if (bytes === null) return;
      carried[direction] = (carried[direction] ?? 0) + bytes.length;
      to.write(bytes);
    }, 20);
    from.on("error", () => {});
    from.on("close", () => {
      clearInterval(timer);
      to.destroy();
    });
  }
  const link = createServer((client) => {
    const target = dial(targetPort, "127.0.0.1");
    carry(client, target, 0);
    carry(target, client, 1);
  }).listen(0, "127.0.0.1");
  await once(link, "listening");
  onTestFinished(() => void link.close());
  return { port: (link.address() as AddressInfo).port, carried };
}

function portOf(address: string): number {
  return Number(new URL(address).port);
}

function withPort(address: string, port: number): string {
  return address.replace(/:\d+/, `:${port}`);
}
