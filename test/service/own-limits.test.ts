import { connect } from "hawser/client";
import { limits, type ServerOptions, type StateMachine, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { testMachine } from "hawser/testing";
import { expect, onTestFinished, test } from "vitest";
import { decodeLogMessage } from "../../generated/log/codec.ts";

test("a limit of one server holds neither for another server nor for the process", async () => {
  const before = { ...limits };
  const [small, usual] = [await start({ limits: { timersBytesMax: 1 } }), await start({})];
  await expect((await clientOf(small)).submit(COMMAND)).rejects.toThrow("timersBytesMax");
  await expect((await clientOf(usual)).submit(COMMAND)).resolves.toBeDefined();
  expect({ ...limits }).toEqual(before);
});

test("a leader writes its own limits into the log, so that members with others follow them", async () => {
  const engine = memoryEngine();
  const logged: unknown[] = [];
  const propose = engine.propose.bind(engine);
  engine.propose = (payload) => {
    const { service = [] } = decodeLogMessage(payload).message;
    for (const record of service) if (record.type === "Limits") logged.push(record.values["workPendingMax"]);
    return propose(payload);
  };
  await clientOf(await start({ engine, limits: { workPendingMax: 7 } }));
  expect(logged).toEqual([7]);
});

test("a test machine and its twin take the server's limits", async () => {
  const session = await testMachine(timerMachine, { limits: { timersBytesMax: 1 } }).session();
  await expect(session.submit(COMMAND)).rejects.toThrow("timersBytesMax");
});

test.each([
  [{ sessionMax: 1 }, "limits.sessionMax"],
  [{ payloadBytesMax: 1 }, "limits.payloadBytesMax"],
  [{ sessionsPerSecond: 1 }, "limits.sessionsPerSecond"],
  [{ sessionsMax: "5" }, "limits.sessionsMax"],
  [{ sessionsMax: Number.NaN }, "limits.sessionsMax"],
  [{ batchBytesMax: 2 ** 30 }, "limits.batchBytesMax"],
  [{ runBytesMax: 2 ** 30 }, "limits.runBytesMax"],
  [{ drainTimeoutMs: Number.POSITIVE_INFINITY }, "limits.drainTimeoutMs"],
  [{ drainTimeoutMs: 0.5 }, "limits.drainTimeoutMs"],
  [{ deadlinesPerEntryMax: 0 }, "limits.deadlinesPerEntryMax"],
  [{ deadlineLookMs: 2 ** 31 }, "limits.deadlineLookMs"],
  [5, "limits"],
])("the limits %j are refused", async (given, option) => {
  await expect(start({ limits: given as never })).rejects.toMatchObject({ name: "InvalidArgumentError", option });
});

test.each(["idempotencyKeptMs", "snapshotEntries", "snapshotBytes"])("%s is only an option", async (name) => {
  const options = { limits: { [name]: 60_000 } };
  const message = `limits.${name} is an option of its own: write ${name} beside limits`;
  await expect(start(options)).rejects.toThrow(message);
  expect(() => testMachine(timerMachine, options)).toThrow(message);
});

function timerMachine(): StateMachine {
  return {
    apply(command, context) {
      context.timers.set("soon", context.atUnixMs + 3_600_000);
      return command;
    },
    timerFired() {},
    query: (query) => query,
    snapshot: () => [],
    async restore() {},
  };
}

async function start(options: Partial<ServerOptions>) {
  const stateMachine = timerMachine();
  const address = "tcp://127.0.0.1:0";
  const server = await startServer({ memberId: "a", address, engine: memoryEngine(), stateMachine, ...options });
  onTestFinished(() => server.stop());
  return server;
}

async function clientOf({ address }: { address: string }) {
  const client = await connect({ members: { a: address } });
  onTestFinished(() => client.close());
  return client;
}

const COMMAND = new Uint8Array([1]);
