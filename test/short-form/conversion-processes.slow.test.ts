import { expect, onTestFinished, test } from "vitest";
import { Child } from "../support/child-process.ts";
import { post } from "../support/post.ts";
import { Project } from "../support/short-project.ts";

const schemaWith = (field: string) => `service: shop
tables: { items: { row: Item, fields: { id: id, ${field} } } }
commands: { Add: { args: { item: Item } } }
queries: { List: { returns: { items: list<Item> } } }`;

const programOf = (release: number) => `import { run, service } from "./generated-${release}/server.ts";
const toCents = {
  up(euros) { while (euros === 666); return Math.round(euros * 100); },
  down: (cents) => cents / 100,
};
const { httpAddress } = await run(service({
  conversions: { ${release === 1 ? "" : "toCents"} },
  commands: { Add: ({ item }, { tables }) => tables.items.put(item) },
  queries: { List: (_, { tables }) => ({ items: tables.items.range({ limit: 9 }) }) },
}));
console.log("serving", httpAddress);`;

test("a conversion that does not end is named and skipped, and --roll-back takes its rows back", async () => {
  const project = new Project("");
  for (const [at, field] of ["euros: number", "cents: { type: int, from: euros, via: toCents }"].entries()) {
    project.rewrite(schemaWith(field));
    await project.release();
    await project.generate();
    project.write(programOf(at + 1), `server-${at + 1}.ts`);
  }
  const addresses = "--address tcp://127.0.0.1:0 --http-address http://127.0.0.1:0 --admin-address off".split(" ");
  const start = (release: number, ...flags: string[]) => {
    const child = new Child(project.path(`server-${release}.ts`), [
      ...addresses,
      "--data",
      project.path("data"),
      ...flags,
    ]);
    onTestFinished(() => child.kill());
    const call = async (path: string, args = {}) =>
      post(`${(await child.said("serving")).split(" ")[1]}/${path}`, args);
    return { child, call };
  };

  const stuck = start(2);
  await stuck.call("commands/v2/Add", { item: { id: 1, cents: 1999 } });
  await expect(stuck.call("commands/v1/Add", { item: { id: 2, euros: 666 } })).rejects.toThrow("fetch failed");
  await stuck.child.ended();
  expect(stuck.child.lines.join() + stuck.child.errors).toMatch(/conversions\.toCents\.up.*server-2\.ts:\d/);

  const restarted = start(2);
  expect((await restarted.call("queries/v2/List")).body).toMatchObject({ items: [{ id: 1, cents: 1999 }] });
  await restarted.child.kill();
  expect(await start(2, "--roll-back").child.ended()).toMatchObject({ code: 0 });
  expect((await start(1).call("queries/List")).body).toMatchObject({ items: [{ id: 1, euros: 19.99 }] });
}, 120_000);
