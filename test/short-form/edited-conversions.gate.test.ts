/** A converted value that callers may have got does not change because `up` was edited. */

import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { copyStore } from "../support/copy-store.ts";
import type { Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";

const schema = `service: shop
tables: { items: { fields: { id: id, euros: int } } }
commands: { Fill: { args: { count: int }, returns: { euros: int } } }
`;
const CENTS = "cents: { type: int, from: euros, via: toCents }";

function Fill({ count }: Untyped, { tables }: Untyped): object {
  for (let id = 1; id <= count; id++) tables.items.put({ id, euros: id });
  return { euros: count };
}

/** A store of the first release with this many rows. */
async function storeWith(count: number) {
  const { project, first, second } = await twoReleases(schema, "euros: int", CENTS, "euros: int", CENTS);
  const start = async (stateMachine: Untyped, name: string, options: object) => {
    const engine = lmdbEngine({ directory: project.path(name) });
    const own = { memberId: "a", address: "tcp://127.0.0.1:0" };
    const server = await startServer({ ...own, engine, stateMachine, onReport() {}, ...options });
    onTestFinished(() => server.stop());
    return server;
  };
  const old = await start(first.service({ commands: { Fill } }), "data", {});
  const client = await first.connect(old.address);
  await client.fill({ count }, { idempotencyKey: "fill" }).finally(() => client.$client.disconnect());
  await old.stop();
  const run = (up: (euros: number) => number, options: object = {}, name = "data") => {
    const toCents = { up, down: (cents: number) => Math.floor(cents / 100) };
    return start(second.service({ commands: { Fill }, conversions: { toCents } }), name, options);
  };
  return { project, run };
}

const original = (euros: number) => euros * 100;
const reworded = (euros: number) => 10 * euros * 10;
const editedFor = (one: number) => (euros: number) => euros * 100 + (euros === one ? 1 : 0);

test.each([
  ["a kill right after the upgrade", true],
  ["a stop without a snapshot", false],
])("for rows, after %s", async (_, isKilled) => {
  const { project, run } = await storeWith(2_000);
  const server = await run(original, { snapshotAtStop: false });
  if (!isKilled) await server.stop();
  copyStore(project.path("data"), project.path("copy"));
  const edited = await run(editedFor(2_000), {}, "copy");
  expect([...(edited.inspect()?.rows("items") ?? [])].at(-1)).toMatchObject({ id: 2_000, cents: 200_000 });
});

test("for an old caller's command that was answered just before a kill", async () => {
  const pay = schema.replace("commands: {", "commands: { Pay: { args: { euros: int } },");
  const { project, first, second } = await twoReleases(pay, "args: { euros: int", `args: { ${CENTS}`);
  const Pay = ({ cents }: Untyped, { tables }: Untyped) => void tables.items.put({ id: 1, euros: cents });
  const run = async (up: (euros: number) => number, name: string) => {
    const stateMachine = second.service({ commands: { Fill, Pay }, conversions: { toCents: { up, down: null } } });
    const engine = lmdbEngine({ directory: project.path(name) });
    // No idle leader writes a check by itself in this test.
    const limits = { lastCheckAfterMs: 1e6 };
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      limits,
      engine,
      stateMachine,
      onReport() {},
    });
    onTestFinished(() => server.stop());
    return server;
  };
  const client = await first.connect((await run(original, "data")).address);
  onTestFinished(() => client.$client.disconnect());
  await client.pay({ euros: 5 });
  copyStore(project.path("data"), project.path("killed"));
  await expect(run(editedFor(5), "killed")).rejects.toMatchObject({ code: "ERR_DIVERGED" });
  await run(reworded, "killed");
});
