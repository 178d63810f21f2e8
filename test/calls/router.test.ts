import { PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type PeerError, type RouterSocket, serveZeromq } from "hawser/calls";
import { expect, onTestFinished, test, vi } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { type ClientHandlers, clientCalls } from "./generated/shelf/calls.ts";
import { encodeClientMessage } from "./generated/shelf/codec.ts";
import { shelf } from "./shelf.ts";

test.each([
  ["has left", ["push", "a", "b", "c"]],
  ["has sent bad frames", ["a", "b", "bad", "c", "bad", "bad", "d"]],
  ["was ended by a handler", ["end", "a", "b"]],
])("a ROUTER keeps the order and the limit of a peer that %s", async (_, keys) => {
  const input = new PassThrough({ objectMode: true });
  const arrived = deferred();
  const events: string[] = [];
  const Note: ClientHandlers["Note"] = async ({ key }, { peer }) => {
    events.push(`start ${key}`);
    await nextTurn();
    if (key === "push") await peer.send({ type: "Changed", key });
    if (key === "end") peer.end();
    await arrived.promise;
    events.push(`finish ${key}`);
  };
  const options = { inFlightMax: 1, onError() {} };
  await using _server = serveZeromq(clientCalls, routerWithoutPeers(input), { ...shelf, Note }, options);
  for (const key of keys) {
    input.write([Uint8Array.of(1), key === "bad" ? Uint8Array.of(9) : encodeClientMessage({ type: "Note", key }, 2)]);
    await nextTurn();
  }
  arrived.resolve();

  const expected = keys.filter((key) => key !== "bad").flatMap((key) => [`start ${key}`, `finish ${key}`]);
  await expect.poll(() => events.length).toBe(expected.length);
  expect(events).toEqual(expected);
});

test.each(["push", "end"])("a handler that hangs after %s blocks its routing id only for a while", async (first) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const input = new PassThrough({ objectMode: true });
  const [hung, later] = [deferred(), deferred()];
  const started: string[] = [];
  const Note: ClientHandlers["Note"] = async ({ key }, { peer }) => {
    started.push(key);
    if (key === "push") await peer.send({ type: "Changed", key });
    if (key === "end") peer.end();
    await (key === first ? hung : later).promise;
  };
  const startedAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    await nextTurn();
    return started;
  };
  const options = { inFlightMax: 1, handlerTimeoutMs: 1000, onError() {} };
  const server = serveZeromq(clientCalls, routerWithoutPeers(input), { ...shelf, Note }, options);
  for (const key of [first, "a", "b"]) {
    input.write([Uint8Array.of(1), encodeClientMessage({ type: "Note", key }, 2)]);
    await nextTurn();
  }

  expect(await startedAfter(900)).toEqual([first]);
  expect(await startedAfter(200)).toEqual([first, "a"]);
  // Its late end must not free a second slot.
  hung.resolve();
  expect(await startedAfter(500)).toEqual([first, "a"]);
  later.resolve();
  expect(await startedAfter(0)).toEqual([first, "a", "b"]);
  await server.close();
});

test("an ending connection stays for as long as its handlers make progress", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const input = new PassThrough({ objectMode: true });
  const events: string[] = [];
  const Note: ClientHandlers["Note"] = async ({ key }, { peer }) => {
    await new Promise((resolve) => setTimeout(resolve, 600));
    peer.end();
    events.push(key);
  };
  const options = { inFlightMax: 1, stallTimeoutMs: 1000, onError: ({ code }: PeerError) => events.push(code) };
  const server = serveZeromq(clientCalls, routerWithoutPeers(input), { ...shelf, Note }, options);
  for (const key of "abcde") input.write([Uint8Array.of(1), encodeClientMessage({ type: "Note", key }, 2)]);
  for (let ms = 0; ms < 4000; ms += 100) {
    await nextTurn();
    await vi.advanceTimersByTimeAsync(100);
  }

  expect(events).toEqual([..."abcde"]);
  await server.close();
});

test("a handler that holds up later requests is reported once, and none of them is dropped", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const input = new PassThrough({ objectMode: true });
  const events: string[] = [];
  const Note: ClientHandlers["Note"] = ({ key }) => {
    events.push(key);
    return new Promise((resolve) => setTimeout(resolve, Number(key)));
  };
  const options = { inFlightMax: 1, stallTimeoutMs: 1000, onError: ({ message }: Error) => events.push(message) };
  const server = serveZeromq(clientCalls, routerWithoutPeers(input), { ...shelf, Note }, options);
  for (const key of ["700", "800", "3000", "2000"])
    input.write([Uint8Array.of(1), encodeClientMessage({ type: "Note", key }, 2)]);
  for (let ms = 0; ms < 7000; ms += 100) {
    await nextTurn();
    await vi.advanceTimersByTimeAsync(100);
  }

  expect(events).toEqual(["700", "800", "3000", expect.stringContaining("1000 ms for the handlers of Note"), "2000"]);
  await server.close();
});

/** libzmq still delivers the queued messages of a peer to which it can no longer send. */
function routerWithoutPeers(input: PassThrough): RouterSocket {
  return {
    type: 6,
    closed: false,
    linger: 0,
    mandatory: false,
    receiveTimeout: -1,
    sendTimeout: -1,
    send: () => Promise.reject({ code: "EHOSTUNREACH" }),
    close: () => input.end(),
    [Symbol.asyncIterator]: () => input[Symbol.asyncIterator](),
  };
}
