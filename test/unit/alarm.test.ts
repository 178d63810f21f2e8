import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Alarm, afterAwake } from "../../runtime/shared/shell/alarm.ts";

let rings: number[];
let alarm: Alarm;

beforeEach(() => {
  vi.useFakeTimers();
  rings = [];
  alarm = new Alarm(() => rings.push(performance.now()));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

test("it rings once, not before the time it was set to", () => {
  const at = performance.now() + 40;
  alarm.set(at);
  vi.advanceTimersByTime(1_000);
  expect(rings).toHaveLength(1);
  expect(rings[0]).toBeGreaterThanOrEqual(at);
});

test("a later time changes nothing, and an earlier one moves it", () => {
  const startedAt = performance.now();
  alarm.set(startedAt + 40);
  alarm.set(startedAt + 400);
  alarm.set(undefined);
  alarm.set(startedAt + 20);
  vi.advanceTimersByTime(30);
  expect(rings).toHaveLength(1);
  vi.advanceTimersByTime(1_000);
  expect(rings).toHaveLength(1);
});

test("the same time again and again takes one timer", () => {
  const set = vi.spyOn(globalThis, "setTimeout");
  for (let round = 1; round <= 5; round++) {
    alarm.set(performance.now() + 40);
    vi.advanceTimersByTime(50);
    expect(rings).toHaveLength(round);
  }
  expect(set).toHaveBeenCalledTimes(1);
});

test("once cleared it is silent, until it is set again", () => {
  alarm.set(performance.now() + 40);
  alarm.clear();
  vi.advanceTimersByTime(1_000);
  expect(rings).toEqual([]);
  alarm.set(performance.now() + 40);
  vi.advanceTimersByTime(1_000);
  expect(rings).toHaveLength(1);
});

test("it rings after sockets were read, and says what the time was before", async () => {
  vi.useRealTimers();
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const [[accepted], peer] = await Promise.all([once(server, "connection"), connectedTo(port)]);
  const order: string[] = [];
  accepted.on("data", () => order.push("reads"));
  const rung = new Promise<number>((resolve) => {
    const patient = new Alarm((asOf) => {
      order.push("rings");
      resolve(asOf);
    });
    patient.set(performance.now() + 5);
  });
  peer.write("a word");
  const until = performance.now() + 50;
  while (performance.now() < until);
  expect(await rung).toBeGreaterThanOrEqual(until);
  expect(order).toEqual(["reads", "rings"]);
  peer.destroy();
  accepted.destroy();
  server.close();
});

test("when it is late, it waits while more keeps coming, for as long as it was late", () => {
  let received = 0;
  const asked = vi.fn(() => (received < 10 ? ++received : received));
  const lateBy: number[] = [];
  const late = new Alarm((_, lateMs) => lateBy.push(lateMs), asked);
  const now = vi.spyOn(performance, "now");
  const startedAt = performance.now();
  late.set(startedAt + 40);
  now.mockReturnValue(startedAt + 540);
  vi.advanceTimersByTime(50);
  expect(received).toBe(10);
  expect(lateBy).toEqual([500]);

  received = 0;
  late.set(startedAt + 560);
  now.mockReturnValue(startedAt + 561);
  vi.advanceTimersToNextTimer();
  now.mockReturnValue(startedAt + 562);
  vi.advanceTimersByTime(50);
  expect(received).toBe(2);
  expect(lateBy).toEqual([500, 1]);
});

test("what is asked for while sockets are read is not forgotten", () => {
  const at = performance.now() + 40;
  let asked = 0;
  const patient: Alarm = new Alarm(
    () => rings.push(performance.now()),
    () => {
      // The alarm asks at the beginning of the reading, and again at its end.
      if (++asked === 1) for (const laterMs of [20, 10, 30]) patient.set(at + laterMs);
      return 0;
    },
  );
  patient.set(at);
  vi.advanceTimersByTime(1_000);
  expect(rings).toHaveLength(2);
  expect(rings[1]).toBeGreaterThanOrEqual(at + 10);
  expect(rings[1]).toBeLessThan(at + 20);
});

test("one that waits for a peer waits once more for as long as the process stood still", () => {
  const now = vi.spyOn(performance, "now");
  const startedAt = performance.now();
  const givenUp = vi.fn();
  afterAwake(1_000, givenUp, () => 0);
  now.mockReturnValue(startedAt + 4_000);
  vi.advanceTimersByTime(1_100);
  expect(givenUp).not.toHaveBeenCalled();
  now.mockReturnValue(startedAt + 7_000);
  vi.advanceTimersByTime(2_000);
  expect(givenUp).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2_000);
  expect(givenUp).toHaveBeenCalledTimes(1);
});

async function connectedTo(port: number): Promise<Socket> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  return socket;
}
