import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { startService } from "hawser/run";
import { service } from "hawser/service";
import { expect, onTestFinished, test } from "vitest";
import { clientCodec } from "../examples/export/generated/codec.ts";
import type { Order } from "../examples/export/generated/messages.ts";
import { definition } from "../examples/export/generated/service.ts";
import { freePort } from "../examples/free-ports.ts";
import { OwnedProcess } from "../examples/owned-process.ts";
import { PostgresClient, type PostgresOptions } from "../examples/postgresql/client.ts";
import { findPostgres, startPostgres } from "../examples/postgresql/postgres-server.ts";
import { newDirectory } from "./support/directories.ts";
import { sourceFlags } from "./support/node-flags.ts";

const example = (file: string) => join(import.meta.dirname, "../examples/export", file);
const programs = findPostgres();
if (programs === undefined && process.env["CI"] !== undefined)
  throw new Error("PostgreSQL was not found: sudo apt-get install postgresql");

/** More than one batch of the migration. Each tenth was shipped long ago. */
const FIRST: readonly Order[] = Array.from({ length: 2_500 }, (_, at) => ({
  id: 2 ** 40 + at,
  item: `item ${at}`,
  isShipped: at % 10 === 0,
  changedAt: Date.UTC(2001, 0) + at,
}));

test("the guide shows the code of the example", () => {
  const words = (text: string) => text.replace(/\s+/g, " ").trim();
  const code = words(["orders.ts", "worker.ts"].map((file) => readFileSync(example(file), "utf8")).join(""));
  const guide = readFileSync(join(import.meta.dirname, "../docs/services/exporting.md"), "utf8");
  const blocks = [...guide.matchAll(/```js\n([\s\S]*?)```/g)].map(([, block = ""]) => words(block));
  expect(blocks.length).toBeGreaterThan(3);
  expect(blocks.filter((block) => !code.includes(block))).toEqual([]);
});

test.skipIf(programs === undefined)(
  "PostgreSQL gets each change once, over a kill of the server and its worker",
  async () => {
    const postgres = await startPostgres();
    onTestFinished(() => Promise.resolve(postgres[Symbol.asyncDispose]()));
    const data = newDirectory();
    const address = `tcp://127.0.0.1:${await freePort()}`;
    const environment = { ...process.env, ...variablesOf(postgres.options) };
    const psql = ["--quiet", "--set=ON_ERROR_STOP=1", "--file", example("database.sql")];
    execFileSync(join(programs ?? "", "psql"), psql, { env: environment });
    const [database, blocker] = [new PostgresClient(postgres.options), new PostgresClient(postgres.options)];
    onTestFinished(async () => void (await Promise.all([database.close(), blocker.close()])));
    const numberOf = async (query: string) => Number(Object.values((await database.query(query)).rows[0] ?? {})[0]);
    const start = (file: string, ...args: string[]) => {
      const program = process.execPath;
      const child = new OwnedProcess({
        program,
        args: [...sourceFlags, example(file), ...args],
        environment,
        onError: console.error,
      });
      onTestFinished(() => child.kill());
      return child;
    };
    const startServer = () =>
      start(
        "server.ts",
        "--data",
        data,
        "--address",
        address,
        "--admin-address",
        "off",
        "--http-address",
        "http://127.0.0.1:0",
      );

    await storeFirstOrders(data, address);
    const server = startServer();
    await expect.poll(() => numberOf("SELECT count(*) FROM order_changes")).toBeGreaterThanOrEqual(FIRST.length);
    const client = await connect({ members: { "node-1": address }, codec: clientCodec(2), renewSession: true });
    onTestFinished(() => client.close());
    const expected = FIRST.map(({ id, isShipped }) => `${id} ${isShipped}`);
    const trade = async () => {
      for (let round = 0; round < 30; round++) {
        const { id } = await client.submit({ type: "Place", item: `'); -- "açaí" \\ ${round}` });
        expected.push(`${id} false`);
        if (round % 3 === 0) continue;
        await client.submit({ type: round % 3 === 1 ? "Ship" : "Cancel", id });
        expected.push(`${id} ${round % 3 === 1 ? true : null}`);
      }
    };

    // The statement of the killed worker waits for this lock, and so commits after the kill, without a report.
    await blocker.query("BEGIN");
    await blocker.query("LOCK TABLE order_changes IN EXCLUSIVE MODE");
    await trade();
    const waiting = () => numberOf("SELECT count(*) FROM pg_locks WHERE NOT granted");
    await expect.poll(waiting).toBe(1);
    await server.kill();
    startServer();
    await trade();
    await expect.poll(waiting).toBe(2);
    await blocker.query("COMMIT");
    await trade();

    await expect.poll(() => numberOf("SELECT count(*) FROM order_changes")).toBeGreaterThanOrEqual(expected.length);
    const apply = (change: object) => database.query("SELECT apply_changes($1)", [JSON.stringify([change])]);
    const history = (await database.query("SELECT change FROM order_changes ORDER BY serial")).rows;
    const changes = history.map(({ change }) => JSON.parse(change ?? ""));
    expect(changes.map(({ id, order }) => `${id} ${order?.isShipped ?? null}`)).toEqual(expected);
    // A worker that is very late places an order that was shipped since.
    await apply(changes[FIRST.length + 1]);
    await expect(apply({ ...changes[0], at: 1 })).rejects.toThrow("the database has another change 1");
    await expect(apply({ ...changes[0], serial: changes.length + 2 })).rejects.toThrow(
      "the database lacks the changes",
    );

    const inService = async (after = 0): Promise<readonly Order[]> => {
      const { orders } = await client.query({ type: "GetOrders", after });
      return orders.length === 0 ? [] : [...orders, ...(await inService(orders.at(-1)?.id))];
    };
    const old = FIRST.filter(({ isShipped }) => isShipped);
    await expect.poll(async () => (await inService()).length).toBe(FIRST.length - old.length + 60);
    const columns = `id, item, is_shipped AS "isShipped", (extract(epoch FROM changed_at) * 1000)::bigint AS "changedAt"`;
    const copied = await database.query(`SELECT to_json(one) FROM (SELECT ${columns} FROM orders) one ORDER BY id`);
    expect(copied.rows.map(({ to_json }) => JSON.parse(to_json ?? ""))).toEqual(
      [...(await inService()), ...old].sort((one, other) => one.id - other.id),
    );
  },
);

function variablesOf({ host, port, user, password, database }: PostgresOptions): NodeJS.ProcessEnv {
  return { PGHOST: host, PGPORT: String(port), PGUSER: user, PGPASSWORD: password, PGDATABASE: database };
}

/** Runs a release of version 1, which exports nothing. */
async function storeFirstOrders(data: string, address: string): Promise<void> {
  const stateMachine = service(
    { ...definition, needsOwnService: false },
    {
      commands: {
        Place(_, { tables }) {
          for (const order of FIRST) tables.orders.put(order);
          return { type: "Done", id: 0 };
        },
        Ship: () => ({ type: "NotOpen" }),
        Cancel: () => ({ type: "NotOpen" }),
      },
      queries: { GetOrders: () => ({ type: "Orders", orders: [] }) },
      timers: { cleanUp() {} },
      work: { Export: {} },
    },
    { version: 1, schemaVersionOf: () => 1 },
  );
  const first = await startService({
    stateMachine,
    settings: { data, address, adminAddress: "off", logLevel: "error" },
  });
  const client = await connect({ members: { "node-1": address }, codec: clientCodec(1) });
  await client.submit({ type: "Place", item: "all" });
  await client.close();
  await first.stop();
}
