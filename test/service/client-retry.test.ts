import { connect, type RetryOptions, retryPolicy } from "hawser/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePort } from "../support/child-server.ts";
import { create, StatusLog, serve, submit } from "./scenarios/stage.ts";

const deadAddress = async () => `tcp://127.0.0.1:${await freePort()}`;

test("each client has its own delays and jitter, and others keep the defaults", async () => {
  const random = vi.spyOn(Math, "random").mockReturnValue(1);
  onTestFinished(() => random.mockRestore());
  const address = await deadAddress();
  async function delaysOf(options: RetryOptions | undefined, count: number): Promise<unknown[]> {
    const client = create(address, { retry: options && retryPolicy(options) });
    client.connect().catch(() => {});
    const log = new StatusLog(client);
    const delays = [];
    while (delays.length < count) delays.push((await log.next("disconnected")).retryInMs);
    return delays;
  }
  const own = { backoffMinMs: 2, backoffFactor: 3, backoffMaxMs: 20 };
  expect(
    await Promise.all([
      delaysOf({ ...own, backoffJitter: 0 }, 4),
      delaysOf({ ...own, backoffJitter: 0.5 }, 4),
      delaysOf({ backoffMinMs: undefined }, 2),
      delaysOf(undefined, 2),
    ]),
  ).toEqual([
    [2, 6, 18, 20],
    [3, 9, 27, 30],
    [125, 250],
    [125, 250],
  ]);
});

test("after attemptsMax attempts the client is idle, until it is told to connect again", async () => {
  const address = await deadAddress();
  const client = create(address, { retry: retryPolicy({ attemptsMax: 3, backoffMinMs: 1 }) });
  const log = new StatusLog(client);
  const gaveUp = { code: "ERR_DISCONNECTED", message: expect.stringMatching(/^attemptsMax is reached; last: /) };
  await Promise.all([
    expect(submit(client, "add one")).rejects.toMatchObject({ ...gaveUp, outcome: "not-applied" }),
    expect(client.connect()).rejects.toMatchObject(gaveUp),
  ]);
  expect(client.connectionState).toBe("idle");
  await expect.poll(() => log.statuses.at(-1)).toEqual({ type: "disconnected", reason: gaveUp.message });
  expect(log.statuses.filter(({ type }) => type === "connecting")).toHaveLength(3);

  await serve({ address });
  await client.connect();
  expect(await submit(client, "add two")).toBe("1");
});

test("connect rejects after attemptsMax attempts", async () => {
  const options = {
    members: { a: await deadAddress() },
    retry: retryPolicy({ attemptsMax: 1 }),
    connectTimeoutMs: 1e9,
  };
  await expect(connect(options)).rejects.toMatchObject({ code: "ERR_DISCONNECTED" });
});

test.each<[unknown, string]>([
  [{ maxRetries: 5 }, 'there is no option "maxRetries"'],
  [{ attemptsMax: 0 }, "attemptsMax is 0, it must be a whole number from 1"],
  [{ circuitFailuresMax: 1.5 }, "circuitFailuresMax is 1.5"],
  [{ backoffMinMs: "1s" }, 'backoffMinMs is "1s"'],
  [{ backoffFactor: 0.5 }, "backoffFactor is 0.5, it must be a number from 1"],
  [{ backoffJitter: 25 }, "backoffJitter is 25, it must be a number from 0 to 1"],
  [{ backoffJitter: Number.NaN }, "backoffJitter is NaN"],
  [{ backoffMaxMs: 50 }, "backoffMinMs is 100, but backoffMaxMs is only 50"],
  [{ circuitOpenMinMs: 20_000 }, "circuitOpenMinMs is 20000, but circuitOpenMaxMs is only 10000"],
  [undefined, "must be an object"],
])("retryPolicy refuses %j", (options, text) => {
  const refusal = { code: "ERR_INVALID_ARGUMENT", message: expect.stringContaining(text) };
  expect(() => retryPolicy(options as RetryOptions)).toThrow(expect.objectContaining(refusal));
});

test("a plain object is refused as the option retry", () => {
  // @ts-expect-error The compiler refuses it too.
  expect(() => create("tcp://127.0.0.1:1", { retry: { attemptsMax: 5 } })).toThrow("it must come from retryPolicy()");
});
