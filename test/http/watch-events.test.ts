import { expect, onTestFinished, test, vi } from "vitest";
import { Stream } from "../../runtime/client/stream.ts";
import { replyWithEvents } from "../../runtime/service/http/calls/watch-events.ts";
import { limits } from "../../runtime/service/http/limits.ts";
import { noLeader, problemOf } from "../../runtime/service/http/problem.ts";
import { RequestLifetime } from "../../runtime/service/http/requests/request-lifetime.ts";

test("a stream's time without answers counts from the first notice, and begins anew after each answer", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const answers = new Stream<Uint8Array>({ itemsMax: 1 });
  const lifetime = new RequestLifetime();
  let stall = (): void => {};
  answers.push(new Uint8Array());
  const { body } = await replyWithEvents({
    open(onStale) {
      stall = () => onStale({ cause: "disconnected", reason: "lost" });
      return answers;
    },
    lifetime,
    firstTimeoutMs: 1,
    unanswered: () => noLeader(),
    problemOf,
    jsonOf: () => "{}",
    ended: () => noLeader(),
  });
  void (async () => {
    for await (const _ of body as AsyncIterable<string>);
  })();
  const isOverAfter = async (stalledMs: number) => {
    await vi.advanceTimersByTimeAsync(0);
    stall();
    await vi.advanceTimersByTimeAsync(stalledMs);
    return lifetime.isOver;
  };
  expect(await isOverAfter(limits.httpLeaderWaitMs - 1)).toBe(false);
  answers.push(new Uint8Array());
  expect([await isOverAfter(limits.httpLeaderWaitMs - 1), await isOverAfter(1)]).toEqual([false, true]);
  answers.end();
});
