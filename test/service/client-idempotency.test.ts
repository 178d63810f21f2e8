import { InvalidArgumentError, limits } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../support/until.ts";
import { bytesOf, openWorkshop, textOf } from "./workshop.ts";

const add = bytesOf("add");

test("a key gives the first answer in any session, and refuses other bytes", async () => {
  const { open, machine } = await openWorkshop();
  const [one, other] = [await open(), await open()];
  const answers = await Promise.all([one, other, one].map((client) => client.submit(add, { idempotencyKey: "ü" })));
  await one.close();
  answers.push(await (await open()).submit(add, { idempotencyKey: "ü" }));
  expect(answers.map(textOf)).toEqual(["1", "1", "1", "1"]);
  await expect(other.submit(bytesOf("add more"), { idempotencyKey: "ü" })).rejects.toMatchObject({
    code: "ERR_IDEMPOTENCY_KEY_REUSED",
    outcome: "not-applied",
  });
  expect(machine.count).toBe(1);
});

test("commands with and without keys keep their order", async () => {
  const client = await (await openWorkshop()).open();
  const numbers = Array.from({ length: 1_000 }, (_, index) => String(index + 1));
  const answers = numbers.map((number, index) => client.submit(add, index % 3 === 0 ? {} : { idempotencyKey: number }));
  expect((await Promise.all(answers)).map(textOf)).toEqual(numbers);
});

test("a keyed command whose answer was lost with its session gets that answer in the renewed session", async () => {
  const { openBehindProxy, proxy, machine, sessionCount } = await openWorkshop({ sessionTimeoutMs: 1_000 });
  const client = await openBehindProxy({ renewSession: true });
  const first = client.sessionId;
  proxy.set("hold responses");
  const calls = Promise.allSettled([client.submit(add, { idempotencyKey: "k" }), client.submit(add)]);
  await until(() => machine.count === 2);
  proxy.set("refuse");
  proxy.cut();
  await until(() => sessionCount() === 0);
  proxy.set("pass");
  expect(await calls).toMatchObject([
    { value: bytesOf(1) },
    { reason: { code: "ERR_SESSION_EXPIRED", outcome: "unknown" } },
  ]);
  expect(client.sessionId).not.toBe(first);
  expect(machine.count).toBe(2);
});

test.each(["", "x".repeat(256), "ü".repeat(128), "\ud800", 7, null])(
  "%j is no key, and nothing is sent",
  async (key) => {
    const { open, machine } = await openWorkshop();
    const client = await open();
    await expect(client.submit(add, { idempotencyKey: key as string })).rejects.toBeInstanceOf(InvalidArgumentError);
    await client.submit(add, { idempotencyKey: `${"😀".repeat(63)}abc` });
    expect(machine.count).toBe(1);
  },
);

test.each<[unknown, string]>([
  ["event 1", "must be an object, not string"],
  [{ key: "event 1", timeoutMs: 60_000 }, 'there is no option "key"; known are idempotencyKey'],
])("a command with the options %j is not sent without its key", async (options, problem) => {
  const { open, machine } = await openWorkshop();
  const client = await open();
  await expect(client.submit(add, options as never)).rejects.toMatchObject({
    code: "ERR_INVALID_ARGUMENT",
    message: expect.stringContaining(problem),
  });
  await client.submit(add);
  expect(machine.count).toBe(1);
});

test("a cluster without room for keys says so, and still repeats answers", async () => {
  const { idempotencyKeysBytesMax } = limits;
  onTestFinished(() => void Object.assign(limits, { idempotencyKeysBytesMax }));
  Object.assign(limits, { idempotencyKeysBytesMax: 1 });
  const client = await (await openWorkshop()).open();
  await client.submit(add, { idempotencyKey: "a" });
  await expect(client.submit(add, { idempotencyKey: "b" })).rejects.toMatchObject({
    code: "ERR_IDEMPOTENCY_KEYS_FULL",
    outcome: "not-applied",
  });
  expect(textOf(await client.submit(add, { idempotencyKey: "a" }))).toBe("1");
});

test.each([
  [{ protocolVersionMax: 1 }, "needs version 3 of the protocol, and the connection has version 1"],
  [{ protocolVersionMax: 2 }, "needs version 3 of the protocol, and the connection has version 2"],
] as const)("a server with %j refuses a key, and applies the commands around it", async (options, reason) => {
  const client = await (await openWorkshop(options)).open();
  const calls = [client.submit(add), client.submit(add, { idempotencyKey: "k" }), client.submit(add)];
  expect(await Promise.allSettled(calls)).toMatchObject([
    { value: bytesOf(1) },
    { reason: { code: "ERR_UNSUPPORTED", outcome: "not-applied", message: expect.stringContaining(reason) } },
    { value: bytesOf(2) },
  ]);
});
