/** A copy that nothing detects repeats no id of a call or a job. */

import { Readable } from "node:stream";
import { restoreBackup, type ServerOptions, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { copyOfStore, moveWallClock } from "../support/store-copy.ts";

const SCHEMA = `service: till
tables: { sales: { fields: { id: id } } }
commands: { Sell: { returns: { id: id, workId: id } } }
jobs: { Print: {} }
`;

const Sell = (_: unknown, { id, jobs }: Untyped) => ({ id, workId: jobs.add({ type: "Print" }) });
const DAY_MS = 86_400_000;

async function start(build: Build, directory: string, options: Partial<ServerOptions> = {}) {
  const stateMachine = build.service({ commands: { Sell }, jobs: { Print: {} } });
  const own = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {}, stateMachine };
  const server = await startServer({ ...own, engine: lmdbEngine({ directory }), ...options });
  const client = await build.connect(server.address);
  const stop = () => client.$client.close().then(() => server.stop());
  onTestFinished(stop);
  return { server, stop, sell: (): Promise<Sale> => client.sell() };
}

interface Sale {
  readonly id: number;
  readonly workId: number;
}

async function sellOnce(...where: Parameters<typeof start>): Promise<Sale> {
  const { sell, stop } = await start(...where);
  return sell().finally(stop);
}

function expectRising(sales: readonly Sale[]): void {
  for (const ids of [sales.map(({ id }) => id), sales.map(({ workId }) => workId)])
    expect(ids).toEqual([...new Set(ids)].sort((first, second) => first - second));
}

const buildTill = async () => (await Project.released(SCHEMA)).build();

test("ids rise through restarts, a restore, and the same copy started twice", async () => {
  const [build, directory, restored] = [await buildTill(), newDirectory(), newDirectory()];
  const first = await start(build, directory);
  const sales = [await first.sell()];
  await restoreBackup(lmdbEngine({ directory: restored }), Readable.from(first.server.backup()));
  await first.stop();
  for (const next of [directory, directory, restored, copyOfStore(directory), copyOfStore(directory)])
    sales.push(await sellOnce(build, next));
  for (const id of [sales[0]?.id, sales[0]?.workId]) expect(id).toBeGreaterThan(2 ** 41);
  expectRising(sales);
});

test("a log in format 5 begins with small ids, and its copies repeat none, also after the change to format 6", async () => {
  const [build, directory] = [await buildTill(), newDirectory()];
  const sales = [await sellOnce(build, directory, { logFormatMax: 5 })];
  expect(sales[0]?.workId).toBe(1);
  for (const next of [copyOfStore(directory), directory]) sales.push(await sellOnce(build, next, { logFormatMax: 5 }));
  const copies = [copyOfStore(directory), copyOfStore(directory)];
  for (const next of [directory, ...copies, copyOfStore(directory)]) sales.push(await sellOnce(build, next));
  expectRising(sales);
});

test.each([-DAY_MS, -20_000 * DAY_MS, 200_000 * DAY_MS])(
  "with a clock that is off by %i ms, ids differ and stay safe",
  async (offMs) => {
    const [build, directory] = [await buildTill(), newDirectory()];
    const before = await sellOnce(build, directory);
    moveWallClock(offMs);
    const ids = new Set<number>();
    for (let count = 0; count < 3; count++) ids.add((await sellOnce(build, copyOfStore(directory))).id);
    expect([...ids].map((id) => id > before.id && Number.isSafeInteger(2 * id))).toEqual([true, true, true]);
  },
);

test("a machine that is resumed skips the ids of its pause, and that log replays", async () => {
  const [build, directory] = [await buildTill(), newDirectory()];
  await sellOnce(build, directory);
  const { server, sell } = await start(build, directory);
  const before = await sell();
  server.status();
  moveWallClock(DAY_MS);
  const [resumed, next] = [await sell(), await sell()];
  expect(resumed.id - before.id).toBeGreaterThan(DAY_MS * 999);
  expect(next.id).toBe(resumed.id + 1);
  expectRising([next, await sellOnce(build, copyOfStore(directory))]);
});

test("an import of a slightly larger key leaves the ids with the clock", async () => {
  const [build, directory] = [await buildTill(), newDirectory()];
  await sellOnce(build, directory);
  const copy = copyOfStore(directory);
  const { server, sell } = await start(build, directory);
  const id = (await sell()).id + 500;
  moveWallClock(1_000);
  await server.order({ type: "ChangeRows", table: "sales", changes: [{ put: { id } }], onlyNew: false }, "test");
  const imported = await sell();
  expect(imported.id).toBeGreaterThan(id);
  expectRising([imported, await sellOnce(build, copy)]);
});
