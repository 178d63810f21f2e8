import { testMachine } from "hawser/testing";
import { describe, expect, expectTypeOf, onTestFinished, test, vi } from "vitest";
import { codec, shop } from "./shop.ts";

const A1 = { type: "Seat", seat: "A1" } as const;
const hold = (seat = "A1") => ({ type: "Hold", seat }) as const;

async function opened() {
  const machine = testMachine(shop, { codec });
  return { machine, ann: await machine.session({ user: "ann" }), bob: await machine.session({ user: "bob" }) };
}

describe("a session", () => {
  test("gets the answers of a command's flow, and the errors of a real client", async () => {
    const { ann, bob } = await opened();
    const held = await ann.submit({ type: "Hold", seat: "A1" });
    expectTypeOf(held.type).toEqualTypeOf<"Held">();
    await expect(bob.submit(hold())).rejects.toMatchObject({
      code: "ERR_INVALID_REQUEST",
      outcome: "not-applied",
      message: "the command was refused: A1 is taken",
      cause: new Error("A1 is taken"),
    });
    expect([await bob.query(A1), await bob.query({ type: "Me" })]).toEqual(["held by ann", "bob"]);
  });

  test("shares an entry with the calls that are made before the next await", async () => {
    const { ann, bob } = await opened();
    const [first, second] = await Promise.all([ann.submit(hold("A1")), bob.submit(hold("A2"))]);
    const third = await ann.submit(hold("A3"));
    expect([second.index, third.index]).toEqual([first.index, first.index + 1]);
    expect(second.id).toBeGreaterThan(first.id);
  });

  test("is answered in the order of its calls, also without awaits between them", async () => {
    const { machine, ann } = await opened();
    const calls = [ann.query(A1), ann.submit(hold()), ann.query(A1), machine.advance(60_000), ann.query(A1)];
    expect(await Promise.all(calls)).toMatchObject(["free", { type: "Held" }, "held by ann", undefined, "free"]);
  });

  test("collects server requests, each once", async () => {
    const { ann, bob } = await opened();
    for (let count = 0; count < 3; count++) await ann.submit({ type: "Ping" });
    expect([ann.serverRequests, bob.serverRequests]).toEqual([["pong", "pong", "pong"], []]);
  });

  test("keeps a key for the time that it asks for", async () => {
    const { machine, ann } = await opened();
    const key = { idempotencyKey: "hawser-ttl-2s:k" };
    await ann.submit(hold(), key);
    await machine.advance(1_900);
    await expect(ann.submit(hold("A2"), key)).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED" });
    await machine.advance(100);
    await ann.submit(hold("A2"), key);
  });

  test("gets the first answer of its user's key until the key expires", async () => {
    const { machine, ann, bob } = await opened();
    const key = { idempotencyKey: "k" };
    const first = await ann.submit(hold(), key);
    const again = await machine.session({ user: "ann" });
    expect(await again.submit(hold(), key)).toEqual(first);
    await expect(again.submit(hold("A2"), key)).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED" });
    await expect(bob.submit(hold(), key)).rejects.toThrow("is taken");
    await machine.advance(86_400_000);
    expect(await again.submit(hold(), key)).not.toEqual(first);
  });

  test("refuses calls after its end", async () => {
    const { ann } = await opened();
    await ann.expire();
    for (const call of [ann.submit(hold()), ann.query(A1)])
      await expect(call).rejects.toMatchObject({ code: "ERR_SESSION_EXPIRED" });
  });
});

test("a timer fires when the clock reaches it, and a watch hears of it", async () => {
  const { machine, ann, bob } = await opened();
  const watch = await bob.watch(A1);
  await ann.submit(hold());
  await ann.submit(hold("A2"));
  await machine.advance(59_999);
  expect([watch.latest, machine.figures.timers]).toEqual(["held by ann", 2]);
  await machine.advance(1);
  expect(watch.answers).toEqual(["free", "held by ann", "free"]);
});

test("the test plays the worker", async () => {
  const { machine, ann, bob } = await opened();
  await Promise.all([ann.submit(hold()), ann.submit({ type: "Buy", seat: "A1" })]);
  const first = await bob.takeWork("Charge");
  expect(first).toMatchObject({ piece: { type: "Charge", seat: "A1" }, attempt: 1 });
  await first?.fail("declined");
  expect(await bob.takeWork("Charge")).toBeUndefined();
  await machine.advance(1_000);
  const second = await bob.takeWork("Charge");
  await machine.advance(5_000 + 2_000);
  const third = await bob.takeWork("Charge");
  expect([await second?.done({ type: "Charged" }), await ann.query(A1)]).toEqual([false, "held by ann"]);
  expect([await third?.done({ type: "Charged" }), await ann.query(A1)]).toEqual([true, "sold"]);
});

test("a release begins in its old version, and is upgraded", async () => {
  const seen: number[][] = [];
  const make = () => ({
    ...shop(),
    version: 2,
    oldestVersion: 1,
    versionChanged: (from: number, { version }: { version: number }) => void seen.push([from, version]),
  });
  await testMachine(make, { version: 1, twin: false }).upgrade();
  expect(seen).toEqual([[1, 2]]);
  expect(() => testMachine(make, { version: 3 })).toThrow("the version is 3, the state machine has 1 to 2");
});

test("fake timers do not stop it, and stay in place", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [fakeDate, fakeNow] = [Date, Date.now];
  const { ann } = await opened();
  expect(await ann.submit(hold())).toMatchObject({ type: "Held" });
  expect([Date, Date.now]).toEqual([fakeDate, fakeNow]);
});

test("wrong arguments are named", async () => {
  const one = shop();
  expect(() => testMachine(one as never)).toThrow("must be a function that makes a state machine");
  expect(() => testMachine(() => one)).toThrow("must make a new state machine at each call");
  expect(() => testMachine(shop, { clock: 1 } as never)).toThrow('there is no option "clock"');
  const { machine, ann } = await opened();
  await expect(machine.advance(-1)).rejects.toThrow("must be a whole number of milliseconds");
  await expect(ann.submit(hold(), { idempotencyKey: "é".repeat(200) })).rejects.toThrow("at most 255 bytes");
  expect(await ann.query(A1)).toBe("free");
});

test("a server request is listed once, although an upgrade follows it", async () => {
  const machine = testMachine(() => ({ ...shop(), version: 2, oldestVersion: 1 }), { codec, version: 1 });
  const session = await machine.session();
  await session.submit({ type: "Ping" });
  await machine.upgrade(2);
  await session.submit({ type: "Ping" });
  expect(session.serverRequests).toEqual(["pong", "pong"]);
});
