/** A byte of a call can become an object of hundreds. The server has a heap of 128 MiB, which its rows have filled. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { sourceFlags } from "../../support/node-flags.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { Project, type Untyped } from "../../support/short-project.ts";
import { times } from "./library-process.ts";

const FALLBACKS = Array.from({ length: 30 }, (_, at) => `f${at}: { type: list<int>, fallback: [] }`).join(", ");
const SCHEMA = `service: wide
types:
  Wide: { fields: { flag: bool } }
  Tree: { depth: 30, fields: { left: Tree?, right: Tree? } }
  File: { fields: { name: string, data: bytes } }
tables: { notes: { fields: { id: id, text: string } } }
commands:
  Fill: {}
  Ask: {}
  Maps: { args: { items: list<map<int>> } }
  Bytes: { args: { items: list<bytes> } }
  Lists: { args: { items: list<list<bool>> } }
  Wides: { args: { items: list<Wide> } }
  Trees: { args: { items: Tree } }
  Files: { args: { items: list<File> } }
queries: { Find: { args: { items: list<map<int>> } }, Problem: { returns: { text: string } } }
jobs: { Collect: { returns: { items: list<map<int>> } } }
`;
const PROGRAM = `import { run, service } from "./server.ts";
function Fill(_, { tables: { notes } }) {
  for (let left = 1_000; left > 0; left--) notes.put({ id: notes.size, text: "x".repeat(200) });
}
const Ask = (_, { jobs }) => void jobs.add({ type: "Collect" });
const take = () => {};
const failed = (_, problem, { tables: { notes } }) => void notes.put({ id: 0, text: problem });
const Problem = (_, { tables: { notes } }) => ({ text: notes.get(0).text });
const commands = { Fill, Ask, Maps: take, Bytes: take, Lists: take, Wides: take, Trees: take, Files: take };
await run(service({ commands, queries: { Find: take, Problem }, jobs: { Collect: { done: take, failed } } }));
`;
const TOO_MANY = "of the server's heap: send fewer at a time";

async function startFullServer() {
  const project = await Project.released(SCHEMA);
  // The callers have the first release, so the server fills in the fallbacks.
  const build = await project.build();
  await project.edit("flag: bool", `flag: bool, ${FALLBACKS}`).release();
  const program = join(await project.generate(), "program.ts");
  writeFileSync(program, PROGRAM);
  const start = () =>
    new ServiceProcess(["--max-old-space-size=128", ...sourceFlags, program], {
      DATA: project.path("data"),
      ADDRESS: "tcp://127.0.0.1:0",
      HTTP_ADDRESS: "http://127.0.0.1:0",
      ADMIN_ADDRESS: "off",
    });
  const server = start();
  const { address, httpAddress } = await server.serving();
  const client = await build.connect(address);
  onTestFinished(() => client.$client.disconnect());
  await client.ask();
  const fill = async () => {
    for (;;) await client.fill();
  };
  await expect(fill()).rejects.toMatchObject({ refusal: { kind: "Full" } });

  const unlessEnded = <Result>(work: Promise<Result>) =>
    Promise.race([work, server.ended.then(({ stderr }) => expect.unreachable(`the server has ended: ${stderr}`))]);
  async function post(path: string, body: string | Uint8Array): Promise<number> {
    const type = typeof body === "string" ? "application/json" : "application/octet-stream";
    const response = await fetch(httpAddress + path, { method: "POST", headers: { "content-type": type }, body });
    await response.arrayBuffer();
    return response.status;
  }
  async function expectReplay(): Promise<void> {
    await server.end("SIGKILL");
    await start().serving();
  }
  return { build, address, client, post, unlessEnded, expectReplay };
}

/** Shrinks the call until it is admitted, and returns that count. Each larger one must get the right refusal. */
async function largestAdmitted(most: number, isAdmitted: (count: number) => Promise<boolean>): Promise<number> {
  let count = most;
  while (!(await isAdmitted(count))) count = Math.floor(count * 0.75);
  expect(count).toBeLessThan(most);
  return count;
}

function treeOf(count: number): object | undefined {
  const half = count >> 1;
  return count === 0 ? undefined : { left: treeOf(half), right: treeOf(count - 1 - half) };
}

const filled = (item: unknown) => (count: number) => Array(count).fill(item);

test("a client's call is refused before its values exhaust the heap", async () => {
  const { client, unlessEnded, expectReplay } = await startFullServer();
  const calls: [name: string, most: number, itemsOf: (count: number) => unknown][] = [
    ["maps", 1_040_000, filled({})],
    ["find", 1_040_000, filled({})],
    ["bytes", 520_000, filled(Uint8Array.of(1))],
    ["lists", 520_000, filled([true])],
    ["wides", 1_040_000, filled({ flag: true })],
    ["trees", 520_000, treeOf],
  ];
  for (const [name, most, itemsOf] of calls) {
    const send = (count: number) => unlessEnded<Untyped>(client[name]({ items: itemsOf(count) }));
    const count = await largestAdmitted(most, (count) =>
      send(count).then(
        () => true,
        (error) => {
          expect(error.message).toContain(TOO_MANY);
          return false;
        },
      ),
    );
    await Promise.all(times(8, () => send(count)));
  }
  // Only the values count, and not what the type would allow.
  await client.files({ items: times(3, () => ({ name: "a", data: new Uint8Array(340_000) })) });
  await expectReplay();
});

test("such a result fails its job, which does not run again", async () => {
  const { build, address, client, unlessEnded } = await startFullServer();
  const Collect = vi.fn(() => ({ items: filled({})(1_040_000) }));
  const worker = await build.connect(address, { jobs: { Collect } });
  onTestFinished(() => worker.$client.disconnect());
  await expect.poll(() => unlessEnded(client.problem())).toMatchObject({ text: expect.stringContaining(TOO_MANY) });
  expect(Collect).toHaveBeenCalledOnce();
});

test("many calls over HTTP hold no values while they wait", async () => {
  const { build, post, unlessEnded, expectReplay } = await startFullServer();
  const codec = build.api.definition.codecs.command as Untyped;
  const json = (item: unknown) => (count: number) => JSON.stringify({ items: filled(item)(count) });
  const batch = (count: number) =>
    JSON.stringify({ commands: [{ command: { type: "Maps", items: filled({})(count) } }] });
  const calls: [path: string, most: number, bodyOf: (count: number) => string | Uint8Array][] = [
    ["/commands/v1/Maps", 1_040_000, (count) => codec.encode({ type: "Maps", items: filled({})(count) }, 1)],
    ["/commands/v1/Maps", 1_040_000, json({})],
    ["/queries/v1/Find", 1_040_000, json({})],
    ["/commands/v1/Bytes", 520_000, json("00")],
    ["/commands/v1/Lists", 520_000, json([true])],
    ["/commands/v1/Wides", 250_000, json({ flag: true })],
    ["/commands/v1/batch", 1_040_000, batch],
  ];
  for (const [path, most, bodyOf] of calls) {
    const count = await largestAdmitted(most, async (count) => {
      const status = await unlessEnded(post(path, bodyOf(count)));
      expect([200, 413], path).toContain(status);
      return status === 200;
    });
    const body = bodyOf(count);
    const statuses = await unlessEnded(Promise.all(times(12, () => post(path, body))));
    expect(statuses, path).toContain(200);
    expect(
      statuses.filter((status) => ![200, 429, 503, 504].includes(status)),
      path,
    ).toEqual([]);
  }
  await expectReplay();
});
