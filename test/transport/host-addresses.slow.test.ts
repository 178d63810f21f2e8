import { once } from "node:events";
import { createServer } from "node:net";
import { connect } from "hawser/client";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { afterEach, describe, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { HostAddresses } from "../../runtime/transport/host-addresses.ts";
import { parseTcpAddress } from "../../runtime/transport/network/tcp-address.ts";
import type { Transport } from "../../runtime/transport/transport.ts";
import { ZmtpConnection } from "../../runtime/transport/zmtp/connection.ts";
import { Curve } from "../../runtime/transport/zmtp/curve/index.ts";
import { zmtp } from "../../runtime/transport/zmtp/index.ts";
import type { MechanismMaker } from "../../runtime/transport/zmtp/mechanism.ts";
import { nullMechanism } from "../../runtime/transport/zmtp/null-mechanism.ts";
import { freePort } from "../support/child-server.ts";
import { portIn, Stage } from "../support/interop.ts";
import { Notebook } from "../support/notebook.ts";
import { engineThat } from "../support/practice.ts";

/** Tests names with several addresses from a resolver. Servers listen at different addresses of this machine. */
const stage = new Stage();
afterEach(() => stage.clear());

const target = { host: "many.test", port: 7000 };

describe("the choice of an address", () => {
  test("as many attempts as there are addresses reach each of them", async () => {
    const addresses = new HostAddresses(async () => ["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
    const tried = [];
    for (let count = 0; count < 6; count++) tried.push(await fail(addresses));
    expect(tried).toEqual(["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.1", "10.0.0.2", "10.0.0.3"]);
  });

  test("one that has served a client stays the first choice", async () => {
    const addresses = new HostAddresses(async () => ["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
    await fail(addresses);
    const attempt = addresses.attempt(target);
    expect(await attempt.address()).toBe("10.0.0.2");
    attempt.received();
    attempt.received();
    attempt.ended();
    attempt.ended();
    expect(await fail(addresses)).toBe("10.0.0.2");
    expect(await fail(addresses)).toBe("10.0.0.3");
  });

  test("one that sends clients away does not", async () => {
    const addresses = new HostAddresses(async () => ["10.0.0.1", "10.0.0.2"]);
    const attempt = addresses.attempt(target);
    await attempt.address();
    attempt.received();
    attempt.ended();
    expect(await fail(addresses)).toBe("10.0.0.2");
  });

  test("another port, another name and an address that is new are looked at afresh", async () => {
    let found = ["10.0.0.1", "10.0.0.2"];
    const addresses = new HostAddresses(async () => found);
    await fail(addresses);
    expect(await addresses.attempt({ ...target, port: 7001 }).address()).toBe("10.0.0.1");
    expect(await addresses.attempt({ ...target, host: "other.test" }).address()).toBe("10.0.0.1");
    await fail(addresses);
    found = ["10.0.0.1", "10.0.0.2", "10.0.0.9"];
    expect(await fail(addresses)).toBe("10.0.0.9");
  });

  test("a name that has no address is said to have none", async () => {
    const addresses = new HostAddresses(async () => []);
    await expect(addresses.attempt(target).address()).rejects.toThrow("the name many.test has no address");
  });

  async function fail(addresses: HostAddresses): Promise<string> {
    const attempt = addresses.attempt(target);
    const address = await attempt.address();
    attempt.ended();
    return address;
  }
});

describe("a client of a name", () => {
  test("whose first address is down reaches the server behind the second", async () => {
    const port = portIn((await serve({ address: "tcp://127.0.0.3:0" })).address);
    const transport = resolving(["127.0.0.2", "127.0.0.3"]);
    await using client = await connect({ members: { service: `tcp://many.test:${port}` }, transport });
    expect(client.sessionId).toEqual(expect.any(String));
  });

  test("whose first address belongs to a server with another key reaches the one that it means", async () => {
    const [client, meant, other] = [generateKeyPair(), generateKeyPair(), generateKeyPair()];
    const clientKeys = [client.publicKey];
    const port = await freePort();
    const first = await serve({ address: `tcp://127.0.0.2:${port}`, curve: { keys: other, clientKeys } });
    const second = await serve({ address: `tcp://127.0.0.3:${port}`, curve: { keys: meant, clientKeys } });
    const curve = new Curve({ keys: client, serverKey: meant.publicKey });
    const transport = resolving(["127.0.0.2", "127.0.0.3"], (address) => curve.clientMechanism(address));
    await using _client = await connect({ members: { service: `tcp://many.test:${port}` }, transport });
    expect([first.sessionCount, second.sessionCount]).toEqual([0, 1]);
  });

  test("that names several members finds the one that leads", async () => {
    const follower = engineThat({ role: "follower", leader: "b" }, () => Promise.reject(new Error("it follows")));
    const port = await freePort();
    await serve({ address: `tcp://127.0.0.2:${port}`, engine: follower });
    const leader = await serve({ address: `tcp://127.0.0.3:${port}`, memberId: "b" });
    const transport = resolving(["127.0.0.2", "127.0.0.3"]);
    const members = { a: `tcp://many.test:${port}`, b: `tcp://many.test:${port}` };
    await using _client = await connect({ members, transport });
    expect(leader.sessionCount).toBe(1);
  });

  test("whose first address takes connections and says nothing goes on to the second", async () => {
    const port = await freePort();
    const silent = createServer((socket) => socket.on("error", () => {})).listen(port, "127.0.0.2");
    await once(silent, "listening");
    stage.defer(async () => silent.close());
    await serve({ address: `tcp://127.0.0.3:${port}` });
    const transport = resolving(["127.0.0.2", "127.0.0.3"]);
    const members = { service: `tcp://many.test:${port}` };
    await using client = await connect({ members, transport, connectionTimeoutMs: 500 });
    expect(client.sessionId).toEqual(expect.any(String));
  });
});

async function serve(options: Partial<ServerOptions>): Promise<Server> {
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Notebook(),
    ...options,
  });
  stage.defer(() => server.stop());
  return server;
}

/** The default transport with a resolver that returns a fixed answer. */
function resolving(found: readonly string[], mechanism?: (address: string) => MechanismMaker): Transport {
  const addresses = new HostAddresses(async () => found);
  return {
    ...zmtp,
    connect(address, handlers) {
      const settings = {
        socketType: "CLIENT",
        mechanism: mechanism?.(address) ?? nullMechanism,
        frameBytesMax: limits.frameBytesMax,
        queueBytesMax: limits.connectionQueueBytesMax,
        handshakeTimeoutMs: limits.handshakeTimeoutMs,
        heartbeatIntervalMs: limits.heartbeatIntervalMs,
      } as const;
      return new ZmtpConnection(parseTcpAddress(address, "connect"), settings, handlers, addresses);
    },
  };
}
