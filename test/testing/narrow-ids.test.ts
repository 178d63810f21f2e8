import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { Project, type Untyped } from "../support/short-project.ts";

const SCHEMA = `service: till
tables: { sales: { fields: { id: u32 } } }
commands: { Sell: { returns: { id: u32 } } }
jobs: { Print: {} }
`;

async function sell(Sell: (context: Untyped) => unknown, nowUnixMs?: number): Promise<unknown> {
  const build = await new Project(SCHEMA).build();
  const commands = { Sell: (_: unknown, context: Untyped) => Sell(context) };
  const machine: Untyped = await testService(() => build.service({ commands, jobs: { Print: {} } }), { nowUnixMs });
  return (await machine.session()).submit({ type: "Sell" });
}

const CURE = "give the field the type id or int";

test.each<[string, (context: Untyped) => unknown]>([
  ["context.id in a row", ({ id, tables }) => tables.sales.put({ id })],
  ["newId in a row", ({ newId, tables }) => tables.sales.put({ id: newId() })],
  ["a job's id in a row", ({ jobs, tables }) => tables.sales.put({ id: jobs.add({ type: "Print" }) })],
  ["context.id in an answer", ({ id }) => ({ id })],
])("%s fails in a narrow field, and the error names the cure", async (_, Sell) => {
  await expect(sell(Sell)).rejects.toThrow(CURE);
});

test.each([0, Date.UTC(2025, 0), Date.UTC(2200, 0)])("ids are large if a test starts at the time %d", async (now) => {
  await expect(sell(({ id }) => ({ id }), now)).rejects.toThrow(CURE);
});

test("another large number gets no advice about ids", async () => {
  const refused = sell(({ id, tables }) => tables.sales.put({ id: id + 1_000 }));
  await expect(refused).rejects.toThrow("the largest is 4294967295");
});
