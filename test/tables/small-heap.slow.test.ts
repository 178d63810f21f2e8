import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { type AnyCodec, writeService } from "../support/build-service.ts";
import { Child } from "../support/child-process.ts";
import { newDirectory } from "../support/directories.ts";
import { someOf } from "../support/effort.ts";
import { eventually, until } from "../support/until.ts";

/** Real servers whose heap is far smaller than their limits. */
const HEAP_MIB = 96;
const MiB = 2 ** 20;
const generated = writeService(readFileSync(join(import.meta.dirname, "heap.yaml"), "utf8"));
const codec: AnyCodec = (await import(join(generated, "codec.ts"))).clientCodec(1);
afterAll(() => rmSync(generated, { recursive: true }));

function newStore(): string {
  const directory = newDirectory();
  return directory;
}

/** The manual prescribes this semi-space for small heaps. */
function launch(directory: string, heapMiB: number, semiSpaceMiB = 16): Child {
  const shell = `NODE_OPTIONS="--expose-gc --max-old-space-size=${heapMiB} --max-semi-space-size=${semiSpaceMiB}" exec "$@"`;
  const child = new Child("tables/heap-server.child.ts", [generated, directory], shell);
  onTestFinished(() => child.kill());
  return child;
}

async function start(directory: string, heapMiB = HEAP_MIB, semiSpaceMiB?: number) {
  const child = launch(directory, heapMiB, semiSpaceMiB);
  const members = { a: (await child.said("address")).slice("address ".length) };
  const client = await connect({ members, codec });
  onTestFinished(() => client.close());
  const add = (kind: string, first: number, count: number) => client.submit({ type: "Add", kind, first, count });
  return {
    child,
    members,
    client,
    add,
    /** Adds items until the server refuses them. */
    async fill(kind: string, count: number) {
      for (let first = 0; ; first += count) {
        const error = await add(kind, first, count).catch((error: Error) => error);
        if (error instanceof Error) return { count: first, error };
      }
    },
    /** Gives the server an order, and returns what it has said before it tells its heap. */
    async order(line: string) {
      const first = child.lines.length;
      child.tell(line);
      await until(
        () => child.lines.slice(first).some((said) => said.startsWith("heap")) || child.process.signalCode !== null,
      );
      return child.lines.slice(first);
    },
    async stop() {
      await client.close();
      child.process.stdin?.end();
      expect(await child.ended()).toEqual({ code: 0, signal: null });
    },
  };
}

test.each(
  someOf([
    ["orders", 1_000, "tablesBytesMax"],
    ["links", 1_000, "tablesBytesMax"],
    ["pages", 50, "tablesBytesMax"],
    ["timers", 1_000, "timersBytesMax"],
    ["work", 500, "workPendingMax"],
  ]),
)(
  "%s are refused before the heap ends, and the server starts again with the same heap",
  async (kind, batch, limit) => {
    const directory = newStore();
    const first = await start(directory);
    const { count, error } = await first.fill(kind, batch);
    expect(error).toMatchObject({ outcome: "not-applied" });
    expect(error.message).toMatch(new RegExp(`--max-old-space-size.*the heap has lowered limits.${limit}`));
    first.child.tell("heap?");
    const [real = 0, counted = 0] = (await first.child.said("heap")).split(" ").slice(1).map(Number);
    expect(error.message).toContain("add less in one command");
    expect(first.child.lines).toContain("report heapFillsUp");
    expect(first.child.lines).toContain(`report requestRefused ${limit}`);
    expect(first.child.lines).not.toContain("report stateMachineError");
    // Timers leave a reserve for the rows of their failures.
    expect(real).toBeGreaterThan((kind === "timers" ? 0.35 : 0.45) * HEAP_MIB * MiB);
    expect(real).toBeLessThan(1.05 * counted);
    expect(await first.order("problems")).toContainEqual(expect.stringMatching(/full: .*--max-old-space-size/));
    await first.stop();

    const second = await start(directory);
    await expect(second.add(kind, count, 20 * batch)).rejects.toThrow("the heap has lowered");
    const rows = limit === "tablesBytesMax" ? count : 0;
    expect(await second.client.query({ type: "GetSizes", page: 0 })).toEqual({ type: "Sizes", rows });
  },
  180_000,
);

test("a server warns of a young generation that is too large for its heap", async () => {
  const child = launch(newStore(), HEAP_MIB, 64);
  await expect.poll(() => child.errors).toContain("--max-semi-space-size to 16");
});

test("one command cannot fill the heap, and leaves its room to the next", async () => {
  const { add, fill } = await start(newStore());
  for (const kind of ["pages", "links", "timers", "work", "pages"]) {
    await expect(add(kind, 0, 1e9)).rejects.toThrow("the heap has lowered");
  }
  expect((await fill("orders", 1_000)).count).toBeGreaterThan(150_000);
}, 180_000);

test("a full store starts after a kill, takes rows after a deletion, and is refused by a heap that is too small", async () => {
  const directory = newStore();
  const first = await start(directory, 160);
  const { count } = await first.fill("orders", 1_000);
  await first.child.kill();
  const second = await start(directory, 160);
  await second.client.submit({ type: "Remove", first: 0, count: 2_000 });
  await second.add("orders", count, 1_000);
  await second.stop();
  const small = launch(directory, 80);
  expect([await small.ended(), small.errors]).toEqual([
    { code: 1, signal: null },
    expect.stringContaining("ERR_HEAP_TOO_SMALL"),
  ]);
}, 180_000);

test("a queue that fills the heap drains, though each job adds a next step or a row", async () => {
  const { fill, add, members, client } = await start(newStore(), 44);
  let { count } = await fill("work", 500);
  while (await add("work", count, 10).then(Boolean, () => false)) count += 10;
  let attempts = 0;
  const finish = () => {
    attempts += 1;
    return { type: "Finished" };
  };
  const worker = await connect({ members, codec, jobs: { First: finish, Next: finish }, jobConcurrency: 256 });
  onTestFinished(() => worker.close());
  await until(() => attempts >= 2 * count);
  await eventually(async () =>
    expect(await client.query({ type: "GetSizes", page: 0 })).toMatchObject({ rows: count }),
  );
  expect(attempts).toBe(2 * count);
}, 180_000);

test("idempotency keys, which lie outside the heap, need none to be loaded", async () => {
  const directory = newStore();
  const first = await start(directory, 40);
  const submit = ({ client }: typeof first, id: number, count: number) =>
    client.submit({ type: "Add", kind: "nothing", first: 0, count }, { idempotencyKey: `${id}` });
  for (let id = 0; id < 150_000; id += 1_000) {
    await Promise.all(Array.from({ length: 1_000 }, (_, next) => submit(first, id + next, 0)));
  }
  await first.stop();
  await expect(submit(await start(directory, 40), 7, 1)).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED" });
}, 180_000);

test("watches are refused before they fill the heap", async () => {
  const { child, members } = await start(newStore(), 44);
  for (let first = 0; !child.lines.includes("report overloaded"); first += 4_000) {
    const client = await connect({ members, codec });
    onTestFinished(() => client.close());
    const answers = Array.from({ length: 4_000 }, (_, next) =>
      client
        .watch({ type: "GetSizes", page: first + next })
        [Symbol.asyncIterator]()
        .next()
        .catch(() => {}),
    );
    await Promise.race([Promise.all(answers), child.said("report overloaded")]);
  }
  child.tell("heap?");
  expect(Number((await child.said("heap")).split(" ")[1])).toBeLessThan(0.8 * 44 * MiB);
}, 180_000);

test("full tables can go back a version", async () => {
  const { child, fill, order } = await start(newStore(), 64);
  await fill("orders", 1_000);
  expect(await order("back")).toContain("report versionComplete");
  expect(child.lines).toContain("report versionChanged");
}, 180_000);

test.each(
  someOf([
    ["blobs", "otherBlobs"],
    ["pages", "otherPages"],
  ]),
)(
  "one command replaces all %s of full tables, also when it is undone or replayed",
  async (kind, other) => {
    const directory = newStore();
    const first = await start(directory, 64);
    const hash = async ({ order }: typeof first) => (await order("hash")).find((line) => line.startsWith("hash"));
    const { count } = await first.fill(kind, 20);
    const before = await hash(first);
    await expect(first.add(other, 0, 1e9)).rejects.toThrow("no room for another row");
    expect(await hash(first)).toBe(before);
    await first.add(other, 0, count);
    const after = await hash(first);
    expect(after).not.toBe(before);
    await first.child.kill();
    expect(await hash(await start(directory, 64))).toBe(after);
  },
  180_000,
);

test("a heap of 64 MiB holds as much as in 0.2.0 with a smaller young generation, and survives a change of all rows", async () => {
  const { fill, add, stop } = await start(newStore(), 64, 4);
  const { count } = await fill("blobs", 20);
  // 0.2.0 gave rows 31/32 of what the process leaves of 70 % of the heap. These rows have 5,000 bytes.
  expect(count * 5_000).toBeGreaterThan(0.9 * (0.7 * 64 - 20) * MiB);
  await add("otherBlobs", 0, count);
  await stop();
}, 180_000);

test("a snapshot under way keeps its rows while all of them are replaced", async () => {
  const { fill, add, order } = await start(newStore(), 64);
  const { count } = await fill("blobs", 20);
  const before = (await order("hash")).find((line) => line.startsWith("hash"));
  await order("view");
  for (let first = 0; first < count; first += 20) await add("otherBlobs", first, 20);
  expect(await order("hash")).toContain(before);
}, 180_000);

test("a build that would exhaust the heap refuses the version, and long rows go back without it", async () => {
  const { fill, order } = await start(newStore(), 64);
  await fill("blobs", 20);
  expect(await order("back replacing")).toContainEqual(
    expect.stringMatching(/^refused .*version 2 stays active.*need a heap of.*--max-old-space-size/),
  );
  expect(await order("back")).toContain("report versionChanged");
}, 180_000);

test("a build that adds too many rows blames the heap, and passes with a larger one", async () => {
  const directory = newStore();
  const first = await start(directory, 64);
  await first.add("blobs", 0, 1);
  expect(await first.order("back adding")).toContainEqual(expect.stringMatching(/^refused .*--max-old-space-size/));
  await first.stop();
  expect(await (await start(directory, 512)).order("back adding")).toContain("report versionChanged");
}, 180_000);

test("a log that does not fit into the heap is refused, and a larger heap replays it", async () => {
  const directory = newStore();
  const first = await start(directory, 512);
  for (let id = 0; id < 20_000; id += 50) await first.add("blobs", id, 50);
  await first.child.kill();
  const small = launch(directory, 64);
  expect([await small.ended(), small.errors]).toEqual([
    { code: 1, signal: null },
    expect.stringContaining("ERR_HEAP_TOO_SMALL"),
  ]);
  const { client } = await start(directory, 512);
  expect(await client.query({ type: "GetSizes", page: 0 })).toMatchObject({ rows: 20_000 });
}, 180_000);
