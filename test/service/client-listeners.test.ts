import { subscribePages } from "hawser/client";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { until } from "../support/until.ts";
import { open, serve, submit } from "./scenarios/stage.ts";

function throwing(): never {
  throw new Error("a bug in the listener");
}

/** An unhandled rejection would fail the run. */
describe.for([throwing, async () => throwing()])("the error of listener %#", (listener) => {
  /** Returns a client, and a function that waits for this many warnings with the listener's stack. */
  async function start(codec?: object) {
    const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    const client = await open((await serve()).address, { consistentWatches: true, codec } as never);
    const warning = expect.stringMatching(
      /listener of a client has failed: Error: a bug in the listener\n +at throwing/,
    );
    const warned = (count: number) =>
      expect.poll(() => warn.mock.calls.map(([text]) => text)).toEqual(Array(count).fill(warning));
    return { client, warned };
  }

  test("is a warning, and its subscription continues", async () => {
    const { client, warned } = await start();
    client.subscribe(Buffer.from("count"), listener);
    await warned(1);
    await submit(client, "add one");
    await warned(2);
  });

  test("is a warning for a live list", async () => {
    const codec = { query: { encode: () => Buffer.from("count") }, queryResult: { decode: () => ({ rows: [] }) } };
    const { client, warned } = await start(codec);
    const counted = vi.fn(listener);
    const list = subscribePages(client, {} as never, counted);
    await until(() => counted.mock.calls.length > 0 && !list.state.isLoading);
    list.stop();
    await warned(counted.mock.calls.length);
  });

  test("is a warning in onCommitted, and the command gets its result", async () => {
    const { client, warned } = await start();
    const result = await client.submit(Buffer.from("add one"), { onCommitted: listener });
    expect(Buffer.from(result).toString()).toBe("1");
    await warned(1);
  });
});
