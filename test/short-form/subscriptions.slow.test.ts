/** Watches that show a client's own writes, change together, and recover. */
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import type { Untyped } from "../support/short-project.ts";
import { boardHandlers, card, startBoard } from "./board.ts";

const nothing = () => {};

test("when a command resolves, subscriptions and loops show it, and all show one moment", async () => {
  const { connect } = await startBoard();
  const [client, other] = [await connect(), await connect()];
  const differences = new Set<number>();
  const compare = () =>
    list.state.data && count.state.data && differences.add(count.state.data.count - list.state.data.rows.length);
  const list = client.list.subscribe({ lane: "a", limit: 1_000 }, compare);
  const count = client.count.subscribe({}, compare);
  let looped: number | undefined;
  void (async () => {
    for await (const answer of client.count.watch()) looped = answer.count;
  })();
  // A loop that nobody reads holds nothing up.
  await client.count.watch()[Symbol.asyncIterator]().next();
  for (let id = 1; id <= 100; id++) {
    void other.apply({ put: [card(1_000 + id)] });
    await client.apply({ put: [card(id)] });
    expect(list.state.data.rows.map((row: Untyped) => row.id)).toContain(id);
    expect(looped).toBeGreaterThanOrEqual(id);
  }
  expect([[...differences], client.$client.hasConsistentWatches]).toEqual([[0], true]);
});

test("a command that was sent while the server was away waits for the new connection's answers", async () => {
  const { connect, deploy, deployment } = await startBoard();
  const client = await connect();
  const count = client.count.subscribe({}, nothing);
  await expect.poll(() => count.state.data?.count).toBe(0);
  await deployment.server.stop();
  await expect.poll(() => count.state.isStale).toBe(true);
  const shown = client.apply({ put: [card(1)] }).then(() => count.state);
  await deploy();
  expect(await shown).toMatchObject({ data: { count: 1 }, isStale: false });
});

test("a subscription recovers when its query stops throwing, and a loop ends", async () => {
  const client = await (await startBoard()).connect();
  const states: unknown[] = [];
  client.get.subscribe({ id: 1 }, ({ data, error }: Untyped) => states.push(data?.card.rank ?? error.message));
  await expect(client.get.watch({ id: 1 })[Symbol.asyncIterator]().next()).rejects.toThrow("no such card");
  for (const change of [{ put: [card(2)] }, { put: [card(1, 7)] }, { remove: [1] }, { put: [card(1, 7)] }])
    await client.apply(change);
  const failure = "the query was refused: no such card";
  expect(states).toEqual([failure, 7, failure, 7]);
});

test("a watch of a test recovers too", async () => {
  const build = await (await startBoard()).project.build();
  const machine: Untyped = await testService(() => build.service(boardHandlers) as Untyped, {
    rows: { cards: [card(1)] },
  } as Untyped);
  const session = await machine.session();
  const watch = await session.watch({ type: "Get", id: 1 });
  await session.submit({ type: "Apply", remove: [1] });
  expect(() => watch.latest).toThrow("no such card");
  await session.submit({ type: "Apply", put: [card(1, 7)] });
  expect(watch.latest.card.rank).toBe(7);
});

test("a client can tell that an older protocol gives no guarantee, and its subscriptions still work", async () => {
  const client = await (await startBoard()).connect({ protocolVersionMax: 3 });
  const count = client.count.subscribe({}, nothing);
  for (let id = 1; id <= 30; id++) {
    await client.apply({ put: [card(id)] });
    await expect.poll(() => count.state.data?.count, { interval: 1 }).toBe(id);
  }
  expect(client.$client.hasConsistentWatches).toBe(false);
});

test("subscribe needs the option", async () => {
  const client = await (await startBoard()).connect({ consistentWatches: false });
  expect(() => client.count.subscribe({}, nothing)).toThrow("subscribe needs consistentWatches: true");
});

test("patch changes the fields that it gets, and clears by null", async () => {
  const { project } = await startBoard();
  const build = await project.build();
  const change = (changes: object, id = 1) => ({
    ...boardHandlers,
    commands: {
      ...boardHandlers.commands,
      Edit: (_: Untyped, { tables }: Untyped) => ({ card: tables.cards.patch(id, changes) }),
    },
  });
  const first = { ...card(1), text: "a", due: 5 };
  const edit = async (handlers: object, args: object = {}) => {
    const machine = await testService(() => build.service(handlers) as Untyped, {
      rows: { cards: [first] },
      expectedErrors: /key/,
    } as Untyped);
    const session: Untyped = await machine.session();
    return (await session.submit({ type: "Edit", id: 1, ...args })).card;
  };
  expect(await edit(boardHandlers, { rank: 2 })).toEqual({ ...first, rank: 2 });
  expect(await edit(boardHandlers, { clearText: true })).toEqual({ ...first, text: undefined });
  expect(await edit(change({ due: null }))).toEqual({ ...first, due: null });
  await expect(edit(change({}, 2))).rejects.toThrow("cards has no such row");
  await expect(edit(change({ id: 2 }))).rejects.toThrow("cards.patch cannot change a key");
  await expect(edit(change({ rank: null }))).rejects.toThrow("rank is missing");
});
