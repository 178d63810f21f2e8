/** Edits that keep the bytes of a number, and could silently give it another meaning. */
import { expect, test } from "vitest";
import { Project } from "../support/short-project.ts";

function shop(field: string, types = ""): string {
  return `service: shop
${types && `types: { ${types} }`}
tables: { items: { row: Item, fields: { id: id, ${field} } } }
commands: { Add: { args: { euros: int } } }
`;
}

const [EUROS, CENTS] = ["{ type: int, unit: EUR }", "{ type: int, unit: cent }"];
const IN_CENTS = `Euros: { type: int, unit: cent, sameAs: int }, Cents: ${CENTS}`;

test.each([
  ["a field", shop(`price: ${EUROS}`), shop(`price: ${CENTS}`)],
  ["a renamed field", shop(`price: ${EUROS}`), shop("cents: { type: int, unit: cent, was: price }")],
  ["a named type", shop("prices: list<Money>", `Money: ${EUROS}`), shop("prices: list<Money>", `Money: ${CENTS}`)],
  ["a field with another type", shop("price: Euros", `Euros: ${EUROS}`), shop("price: Cents", `Cents: ${CENTS}`)],
])("a release cannot replace the unit of %s", async (_, before, after) => {
  const project = await Project.released(before);
  project.rewrite(after);
  const { exitCode, stderr } = await project.run("release", "--yes");
  expect(stderr).toContain("was released with the unit EUR, so its old values would be misread as cent");
  expect(exitCode).toBe(1);
});

test("a unit can be converted, removed and added", async () => {
  const project = await Project.released(shop(`price: ${EUROS}`));
  await project.edit(`price: ${EUROS}`, "cents: { type: int, unit: cent, from: price, via: toCents }").release();
  await project.edit("unit: cent, ", "sameAs: cent, ").release();
  await project.edit("sameAs: cent", "unit: ct, sameAs: int").release();
});

test("a release cannot convert a field in one record, and only rename it in another", async () => {
  const project = await Project.released(shop("euros: int"));
  project.edit("id, euros: int", "id, cents: { type: int, from: euros, via: toCents }");
  const { exitCode, stderr } = await project
    .edit("euros: int", "cents: { type: int, was: euros }")
    .run("release", "--yes");
  expect(stderr).toContain("Add.cents would keep the values of euros, although toCents converts them for Item.cents");
  expect(exitCode).toBe(1);
  await project.edit("was: euros", "from: euros, via: toCents").release();
});

test("a field that has the new type already is only renamed", async () => {
  const project = await Project.released(shop("euros: string"));
  project.edit("euros: string", "price: { type: int, from: euros, via: parse }");
  await project.edit("euros: int", "price: { type: int, was: euros }").release();
});

test("a release names a field that gets another named type", async () => {
  const project = await Project.released(shop("price: Euros", "Euros: string"));
  project.rewrite(shop("price: Cents", "Cents: string"));
  const { exitCode, stdout } = await project.run("release");
  expect(stdout).toMatch(/Item.price was Euros and is Cents\s+Its values are not converted/i);
  expect(exitCode).toBe(1);
});

test.each([false, true])("a number cannot get another named type, even with --yes (renamed: %s)", async (isRenamed) => {
  const project = await Project.released(shop(isRenamed ? "cost: int" : "price: Euros", "Euros: int, Cents: int"));
  if (isRenamed) {
    await project.edit("cost: int", "price: { type: int, was: cost }").release();
    await project.edit("{ type: int, was: cost }", "{ type: Euros, sameAs: int }").release();
    project.edit("{ type: Euros, sameAs: int }", "Euros");
  }
  expect(await project.edit("price: Euros", "price: Cents").run("release", "--yes")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("Item.price was released as Euros, so its old values could be misread as Cents"),
  });
  project.rewrite(shop("price: Euros", IN_CENTS));
  await project.release();
  await project.edit("price: Euros", "price: Cents").release();
});

test.each([
  ["has become optional", "Euros", "Euros?"],
  ["has a wider range", "{ type: Euros, range: 0..9 }", "{ type: Euros, range: 0..99 }"],
])("a number that %s cannot get another named type", async (_, first, grown) => {
  const withPrice = (type: string, types = "Euros: int, Cents: int") => shop(`price: ${type}`, types);
  const project = await Project.released(withPrice(first));
  project.rewrite(withPrice(grown));
  await project.release();
  const inCents = grown.replace("Euros", "Cents");
  project.rewrite(withPrice(inCents));
  expect((await project.run("release", "--yes")).stderr).toContain("could be misread as Cents");
  for (const type of [grown, inCents]) {
    project.rewrite(withPrice(type, IN_CENTS));
    await project.release();
  }
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
});

test("a type that a field gets after it has grown is protected too", async () => {
  const project = await Project.released(shop("price: int", "Euros: int, Cents: int"));
  await project.edit("price: int", "price: int?").release();
  await project.edit("int?", "{ type: Euros?, sameAs: int }").release();
  project.edit("{ type: Euros?, sameAs: int }", "Cents?");
  expect((await project.run("release", "--yes")).stderr).toContain("could be misread as Cents");
});

test("a renamed type is the same type", async () => {
  const project = await Project.released(shop("price: Euros", "Euros: int"));
  project.rewrite(shop("price: Money", "Money: { type: int, was: Euros }"));
  expect(await project.release()).not.toContain("Item.price");
});

test("a renamed field can lose the unit of its named type", async () => {
  const project = await Project.released(shop("price: Euros", `Euros: ${EUROS}, Cents: ${CENTS}`));
  await project.edit("price: Euros", "cost: { type: Euros, was: price }").release();
  await project.edit("{ type: Euros, was: price }", "{ type: int, sameAs: EUR }").release();
  await project.edit("{ type: int, sameAs: EUR }", "{ type: Cents, sameAs: int }").release();
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
});

test("a renamed field keeps the unit that a named type has given it", async () => {
  const project = await Project.released(shop("price: int", `Euros: ${EUROS}, Cents: ${CENTS}`));
  await project.edit("price: int", "cost: { type: int, was: price }").release();
  await project.edit("{ type: int, was: price }", "{ type: Euros, sameAs: int }").release();
  const { exitCode, stderr } = await project.edit("{ type: Euros, sameAs: int }", "Cents").run("release", "--yes");
  expect(stderr).toContain("Item.cost was released with the unit EUR");
  expect(exitCode).toBe(1);
  await project.edit("cost: Cents", "cost: { type: Cents, sameAs: EUR }").release();
});
