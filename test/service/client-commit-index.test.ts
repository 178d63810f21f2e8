import type { Client } from "hawser/client";
import { expect, test } from "vitest";
import { open, relayTo, serve, submit } from "./scenarios/stage.ts";

/** Submits a command, and returns what `onCommitted` has got by the time that the result arrives. */
async function indexesOf(client: Client, command: string): Promise<readonly number[]> {
  const indexes: number[] = [];
  await client.submit(Buffer.from(command), { onCommitted: (commitIndex) => indexes.push(commitIndex) });
  return [...indexes];
}

test("commands whose answers arrive together each learn their own index", async () => {
  const server = await serve();
  const relay = await relayTo(server);
  const [client, observer] = [await open(relay.address), await open(server.address)];
  const isApplied = async (count: number) =>
    `${Buffer.from(await observer.query(Buffer.from("count")))}` === `${count}`;
  relay.holdAnswers();
  const first = indexesOf(client, "add one");
  await expect.poll(() => isApplied(1)).toBe(true);
  await submit(observer, "add two");
  const third = indexesOf(client, "add three");
  await expect.poll(() => isApplied(3)).toBe(true);
  relay.heal();

  const [[firstIndex], [thirdIndex]] = await Promise.all([first, third]);
  expect(firstIndex).toBeGreaterThan(0);
  expect(firstIndex).toBeLessThan(observer.commitIndex);
  expect(thirdIndex).toBeGreaterThan(observer.commitIndex);
  expect(thirdIndex).toBe(client.commitIndex);
});

test("a result that waits for the watches has its index too", async () => {
  const client = await open((await serve()).address, { consistentWatches: true });
  await new Promise((resolve) => client.subscribe(Buffer.from("count"), resolve));
  expect(await indexesOf(client, "add one")).toEqual([client.commitIndex]);
});

test("version 1 of the protocol has no index", async () => {
  const client = await open((await serve()).address, { protocolVersionMax: 1 });
  expect(await indexesOf(client, "add one")).toEqual([0]);
});

test("a refused command has no index, and a wrong callback is refused", async () => {
  const client = await open((await serve()).address);
  const indexes: number[] = [];
  const refused = client.submit(Buffer.from("refuse"), { onCommitted: (commitIndex) => indexes.push(commitIndex) });
  await expect(refused).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
  expect(indexes).toEqual([]);
  await expect(client.submit(Buffer.from("add one"), { onCommitted: 1 as never })).rejects.toMatchObject({
    code: "ERR_INVALID_ARGUMENT",
    option: "onCommitted",
  });
});
