/** The pages of a table, and the live list that a client makes of them. */
import * as fc from "fast-check";
import { subscribePages } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect, test } from "vitest";
import { Random } from "../../verify/shared/random.ts";
import { post } from "../support/post.ts";
import { anySeed } from "../support/seed.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { board, boardHandlers, type Card, card, startBoard } from "./board.ts";

const idsOf = (rows: readonly Card[]) => rows.map(({ id }) => id);
const cards = (count: number, first = 1) => Array.from({ length: count }, (_, at) => card(first + at));

async function loaded(list: Untyped): Promise<number[]> {
  await expect.poll(() => list.state.isLoading, { interval: 1 }).toBe(false);
  return idsOf(list.state.rows);
}

test("a caller over HTTP pages in both directions, with a filter and a bounded scan", async () => {
  const { connect, deployment } = await startBoard();
  await (await connect()).apply({ put: [...cards(25), card(30, 1, "b")] });
  const walk = async (args: object) => {
    const pages: number[][] = [];
    let cursor: unknown;
    do {
      const { body } = await post(`${deployment.url}/queries/List`, { lane: "a", ...args, cursor });
      pages.push(idsOf(body?.["rows"] as Card[]));
      cursor = body?.["next"];
    } while (cursor !== undefined);
    return pages;
  };
  expect((await walk({})).map(({ length }) => length)).toEqual([20, 5]);
  expect((await walk({ limit: 5 })).map(({ length }) => length)).toEqual([5, 5, 5, 5, 5]);
  expect((await walk({ limit: 7, reverse: true })).flat()).toEqual(idsOf(cards(25)).reverse());
  expect(await walk({ every: 12, scanMax: 5 })).toEqual([[], [], [12], [], [24]]);
  expect((await post(`${deployment.url}/queries/List`, { lane: "a", limit: 0 })).status).toBe(400);
});

test("a page of long rows ends before the limit of an answer", async () => {
  const client = await (await startBoard()).connect();
  for (const row of cards(30))
    await client.apply({ put: [{ ...row, text: "x".repeat(row.id === 9 ? 900_000 : 60_000) }] });
  const list = client.list.pages({ lane: "a", limit: 30 }, () => {});
  expect(await loaded(list)).toEqual(idsOf(cards(30)));
  expect(list.state.error).toBeUndefined();
});

test("no cursor widens a range, and a damaged one is refused", async () => {
  const client = await (await startBoard()).connect();
  const others = [card(4, 1, "A"), card(5, 1, "b"), card(6, 2, "b"), card(7, 2, "A")];
  await client.apply({ put: [...cards(3), ...others] });
  const nextIn = async (lane: string, reverse = false) => (await client.list({ lane, limit: 1, reverse })).next;
  for (const reverse of [false, true]) {
    const cursors = [undefined, ...(await Promise.all(["A", "a", "b"].map((lane) => nextIn(lane, reverse))))];
    for (const bounds of cursors.flatMap((cursor) => cursors.map((until) => ({ cursor, until }))))
      expect([1, 2, 3]).toEqual(
        expect.arrayContaining(idsOf((await client.list({ lane: "a", reverse, ...bounds })).rows)),
      );
  }
  const next: string = await nextIn("b");
  const refuses = (cursor: string) =>
    expect(client.list({ lane: "a", cursor })).rejects.toThrow("the cursor is not one of this list");
  for (const cursor of ["", "end", `${next}=`, next.slice(0, -2), await nextIn("b", true)]) await refuses(cursor);
  const bytes = Buffer.from(next, "base64url");
  await fc.assert(
    fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), async (at, flipped) => {
      await refuses(
        Buffer.from(bytes.map((byte, offset) => (offset === at ? byte ^ flipped : byte))).toString("base64url"),
      );
    }),
  );
});

test.each([{ limit: 3 }, { limit: 4, reverse: true }, { limit: 2, every: 5, scanMax: 4 }])(
  "each state of a live list is the beginning of the true one, with %o",
  async (args) => {
    const { connect, deployment } = await startBoard();
    const [client, other] = [await connect(), await connect()];
    const random = new Random(anySeed());
    const { every = 1, reverse = false } = args as { every?: number; reverse?: boolean };
    const whole = client.list.subscribe({ lane: "a", every, reverse, limit: 1_000 }, () => check());
    const list = client.list.pages({ lane: "a", ...args }, () => check());
    const wrong: unknown[] = [];
    let checks = 0;
    function check(): void {
      const [all, { rows, hasMore, isLoading }] = [whole.state.data?.rows, list.state];
      if (all === undefined || (isLoading && rows.length === 0)) return;
      checks += 1;
      const right = hasMore ? all.slice(0, rows.length) : all;
      if (JSON.stringify(rows) !== JSON.stringify(right)) wrong.push({ rows, right });
    }
    const change = () => {
      const ids = Array.from({ length: random.oneOf(1, 1, 2, 30) }, () => 1 + random.below(150));
      const put = ids.map((id) => card(id, random.below(random.oneOf(5, 100)), random.oneOf("a", "a", "a", "b")));
      return random.happens(0.6) ? { put } : { remove: ids };
    };
    for (let step = 0; step < 300; step++) {
      await Promise.all([other.apply(change()), client.apply(change())]);
      check();
      if (random.happens(0.1)) list.more();
    }
    while (list.state.hasMore) {
      list.more();
      await loaded(list);
    }
    expect([wrong, checks > 300, list.state.rows]).toEqual([[], true, whole.state.data.rows]);
    list.stop();
    await expect.poll(() => deployment.server.serviceStatus().watches).toBe(1);
  },
);

test("a list that grows at its head keeps its rows at first, and a bounded number of watches for ever", async () => {
  const { connect, deployment } = await startBoard();
  const client = await connect();
  await client.apply({ put: cards(10) });
  const list = client.list.pages({ lane: "a", limit: 5, reverse: true }, () => {});
  await loaded(list);
  let watchesMax = 0;
  for (let id = 11; id <= 400; id++) {
    await client.apply({ put: [card(id)] });
    expect(list.state.rows[0].id).toBe(id);
    if (id === 50) expect(list.state.rows.at(-1).id).toBe(6);
    watchesMax = Math.max(watchesMax, deployment.server.serviceStatus().watches);
  }
  expect(watchesMax).toBeLessThanOrEqual(18);
  await client.apply({ remove: idsOf(cards(399)) });
  await expect.poll(() => deployment.server.serviceStatus().watches).toBe(1);
  expect(await loaded(list)).toEqual([400]);
});

test("pages whose rows are removed while they are being split are joined again", async () => {
  const { connect, deployment } = await startBoard();
  const client = await connect();
  await client.apply({ put: cards(5) });
  // Holds back the watches of the two halves, so that they first load after the removal.
  const held: (() => void)[] = [];
  let isHolding = false;
  let opened = 0;
  const subscribe = (query: object, listener: () => void) => {
    const open = () => client.list.subscribe(query, listener);
    opened++;
    let watch = isHolding ? { state: { isLoading: true }, stop: () => {} } : open();
    if (isHolding) held.push(() => (watch = open()));
    return Object.defineProperty({ stop: () => watch.stop() }, "state", { get: () => watch.state });
  };
  const list = subscribePages({ subscribe } as Untyped, { lane: "a", limit: 5 } as Untyped, () => {});
  await loaded(list);
  await expect.poll(() => opened).toBe(2);
  isHolding = true;
  await client.apply({ put: cards(6, 6) });
  await expect.poll(() => held.length).toBe(2);
  await client.apply({ remove: idsOf(cards(10)) });
  isHolding = false;
  for (const open of held) open();
  await expect.poll(() => idsOf(list.state.rows)).toEqual([11]);
  await client.count();
  await expect.poll(() => deployment.server.serviceStatus().watches).toBe(1);
});

test("a list shows a refusal and recovers, and starts again when a release has changed its index", async () => {
  const { connect, project, deploy } = await startBoard();
  const client = await connect();
  await client.apply({ put: cards(10) });
  const list = client.list.pages({ lane: "a", limit: 3 }, () => {});
  await loaded(list);
  list.more();
  expect(await loaded(list)).toEqual([1, 2, 3, 4, 5, 6]);
  await client.apply({ put: [{ ...card(0, 0, "z"), text: "closed" }] });
  expect(list.state).toMatchObject({ rows: [], refusal: { type: "Closed" } });
  await client.apply({ remove: [0] });
  expect(await loaded(list)).toEqual([1, 2, 3, 4, 5, 6]);

  const lengths = new Set<number>();
  const other = client.list.pages({ lane: "a", limit: 3 }, ({ rows }: Untyped) => lengths.add(rows.length));
  await loaded(other);
  expect(await project.edit("[lane, rank]", "lane").release()).toMatch(/~ index cards.byRank\n.*\n.* FAIL/);
  await deploy();
  await client.apply({ put: [card(1, 99)] });
  await expect.poll(() => list.state.rows.map(({ rank }: Card) => rank)).toEqual([99, 2, 3, 4, 5, 6]);
  expect([...lengths]).toEqual([3]);
});

test("a list starts again when its handler changes the direction", async () => {
  const { connect, deploy } = await startBoard();
  const List = (request: Untyped, { tables }: Untyped) =>
    tables.cards.byRank.page(request, { prefix: ["a"], reverse: tables.cards.has(0) });
  await deploy({ ...boardHandlers, queries: { ...boardHandlers.queries, List } });
  const client = await connect();
  await client.apply({ put: cards(12) });
  const list = client.list.pages({ lane: "a", limit: 3 }, () => {});
  while ((await loaded(list)).length < 9) list.more();
  await client.apply({ put: [card(0, 0, "z")] });
  await expect.poll(() => list.state.isStale).toBe(false);
  expect(await loaded(list)).toEqual([12, 11, 10, 9, 8, 7, 6, 5, 4]);
});

test("a burst of rows pushes no loaded row out", async () => {
  const client = await (await startBoard()).connect();
  await client.apply({ put: cards(20) });
  const list = client.list.pages({ lane: "a", limit: 10, reverse: true }, () => {});
  await loaded(list);
  list.more();
  await loaded(list);
  await client.apply({ put: cards(100, 21) });
  const all = idsOf(cards(120)).reverse();
  for (let count = 0; count < 30; count++) {
    expect(idsOf(list.state.rows)).toEqual(all);
    await client.count();
  }
});

test("a rate limit delays a list, and takes none of its rows", async () => {
  const build = await new Project(`${board}caller: { role: string }\n`).build();
  const allow = Object.fromEntries(["Apply", "Edit", "Get", "Count", "List"].map((name) => [name, () => true]));
  const admission = { perClient: { requestsPerSecond: 4 } };
  const options = {
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    admission,
    claims: () => ({ role: "a" }),
  };
  await using server = await startServer({ ...options, stateMachine: build.service({ ...boardHandlers, allow }) });
  const client = await build.connect(server.address);
  await client.apply({ put: cards(8) });
  const lengths: number[] = [];
  const list = client.list.pages({ lane: "a", limit: 2 }, ({ rows }: Untyped) => lengths.push(rows.length));
  for (await loaded(list); list.state.hasMore; await loaded(list)) list.more();
  await client.$client.disconnect();
  await client.$client.connect();
  await expect.poll(() => list.state.isStale).toBe(false);
  await client.$close();
  expect([lengths.at(-1), lengths]).toEqual([8, lengths.toSorted()]);
});
