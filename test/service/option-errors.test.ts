import { connect } from "hawser/client";
import { type ServerOptions, type StateMachine, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";

const stateMachine: StateMachine = {
  apply: (command) => command,
  query: (query) => query,
  snapshot: () => [],
  restore: async () => {},
};

function start(options: Partial<ServerOptions>) {
  return startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine, ...options });
}

test.each<[string, Partial<ServerOptions>]>([
  ["address", { address: "nowhere" }],
  ["members", { members: { a: "nowhere" } }],
  ["members", { members: { b: "tcp://127.0.0.1:1" } }],
  ["sessionTimeoutMs", { sessionTimeoutMs: 0 }],
  ["admission.total", { admission: { total: { commandsPerSecond: -1 } as never } }],
])("the error of a server names the option %s", async (option, options) => {
  await expect(async () => start(options)).rejects.toMatchObject({ code: "ERR_INVALID_ARGUMENT", option });
});

test("the error for an address that is in use names the option", async () => {
  const server = await start({});
  onTestFinished(() => server.stop());
  await expect(start({ address: server.address })).rejects.toMatchObject({ name: "ListenError", option: "address" });
});

test("the errors of a client and of an engine name the option", async () => {
  await expect(async () => connect({ members: {} })).rejects.toMatchObject({ option: "members" });
  const snapshots = { directory: "unused", address: "https://127.0.0.1:1" };
  expect(() => etcdEngine({ endpoints: ["http://127.0.0.1:1"], memberId: "a", snapshots })).toThrow(
    expect.objectContaining({ option: "snapshots.address" }),
  );
});
