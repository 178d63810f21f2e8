import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeService } from "../support/build-service.ts";
import { root } from "../support/run-program.ts";

const SCHEMA = `
service: ledger
strict: true
tables:
  entries: { fields: { token: uuid, cents: int }, key: token, indexes: { byCents: cents } }
timers: { draw: int }
commands: { Add: {} }
queries: { Total: { returns: { cents: int } } }
`;

const PROGRAM = `
import { testService } from "hawser/testing";
import { type Context, type Handlers, service } from "./server.ts";

const add = (_: unknown, { tables, random }: Context) => tables.entries.insert({ token: random.uuid(), cents: 1 });
const handlers: Handlers = {
  budgets: { "queries.Total": { rowsRead: 500_000 } },
  commands: { Add: add },
  timers: { draw: add },
  queries: {
    Total(_, context) {
      // @ts-expect-error
      context.random;
      let cents = 0;
      for (const entry of context.tables.entries.byCents.iterate({ from: [1] })) cents += entry.cents;
      return { cents };
    },
  },
};
// @ts-expect-error
service({ ...handlers, budgets: { "queries.Add": {} } });
(await testService(() => service(handlers))).tables.entries.iterate();
`;

test("a strict schema has types for random, iterate and budgets", () => {
  const folder = writeService(SCHEMA);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const config = {
    extends: "../../tsconfig.json",
    compilerOptions: { incremental: false },
    include: ["."],
    exclude: [],
  };
  writeFileSync(join(folder, "program.ts"), PROGRAM);
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  expect(spawnSync(process.execPath, [tsc, "-p", folder], { encoding: "utf8" }).stdout).toBe("");
});
