import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { Project } from "../support/short-project.ts";

const guide = readFileSync(join(import.meta.dirname, "../../docs/operating/releases.md"), "utf8");
const [schema = "", functions = ""] = [...guide.matchAll(/```(?:yaml|js)\n(.*?)```/gs)].map(([, text]) => text);

const FIRST = `service: market
tables:
  items: { fields: { id: id, euros: number } }
  users: { fields: { id: id, name: string, note: string?, age: int?, amount: int, currency: string, title: string } }
commands:
  AddItem: { args: { id: id, euros: number } }
`;

const USERS = `tables:
  users:
    fields:
      id: id
      first: { type: string, from: name, via: splitName }
      last: { type: string?, from: name, via: splitName }
      note: { type: string, via: withNote }
      months: { type: int?, from: age, via: toMonths }
      sum: { type: Sum, from: [amount, currency], via: toSum }
      title: string
      slug: { type: string, from: title, via: toSlug }
    indexes: { bySlug: slug }`;

const PROGRAM = `
import { testService } from "hawser/testing";
import { type Handlers, service } from "./generated-1/server.ts";

const guide: { conversions: Pick<Handlers["conversions"], "toCents"> } = { ${functions} };
const conversions: Handlers["conversions"] = {
  ...guide.conversions,
  splitName: { up: (name) => ({ first: name }), down: ({ first, last = "" }) => first + last },
  withNote: { up: (note) => note ?? "" },
  toMonths: { up: (age) => age * 12, down: (months) => months / 12, rounds: false },
  toSum: { up: ({ amount, currency }) => ({ amount, currency }), down: null },
  toSlug: { up: (title) => title.toLowerCase() },
};
const commands: Handlers["commands"] = { AddItem: ({ id, cents }, { tables }) => tables.items.put({ id, cents }) };
export const wrong: Handlers[] = [
  // @ts-expect-error
  { commands },
  // @ts-expect-error
  { commands, conversions: { ...conversions, toCents: { up: (euros) => euros.toFixed(2), down: null } } },
  // @ts-expect-error
  { commands, conversions: { ...conversions, toCents: { up: (euros) => Math.trunc(euros * 100) } } },
  // @ts-expect-error
  { commands, conversions: { ...conversions, withNote: { up: (note) => note } } },
  // @ts-expect-error
  { commands, conversions: { ...conversions, splitName: { up: (last) => ({ last }), down: null } } },
  // @ts-expect-error
  { conversions, commands: { AddItem: ({ id, euros }, { tables }) => tables.items.put({ id, cents: euros }) } },
  // @ts-expect-error
  { conversions, commands: { AddItem: ({ id }, { tables }) => tables.items.put({ id }) } },
];
const rows = { items: [{ id: 1, euros: 19.99 }] };
const machine = await testService(() => service({ conversions, commands }), { version: 1, rows: rows as never });
console.log(machine.tables.items.get(1)?.cents);
`;

test("the guide's conversions compile and run, and the types refuse wrong ones", async () => {
  const project = await Project.released(FIRST);
  const types = "types: { Sum: { fields: { amount: int, currency: string } } }";
  project.rewrite(`service: market\n${types}\n${schema.replace("tables:", USERS)}`);
  expect(await project.release()).toContain("cannot run beside release 1");
  await project.generate();
  project.write(PROGRAM, "program.ts");
  const config = {
    extends: "../../tsconfig.json",
    compilerOptions: { incremental: false },
    include: ["."],
    exclude: [],
  };
  project.write(JSON.stringify(config), "tsconfig.json");
  const run = (...args: string[]) => spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(run(join(import.meta.dirname, "../../node_modules/typescript/bin/tsc"), "-p", project.folder).stdout).toBe("");
  expect(run(...sourceFlags, project.path("program.ts"))).toMatchObject({ stdout: "1999\n", stderr: "" });
});
