/** Which changes of the code build an index again. After each deploy, all orders must equal those of a member in memory. */
import { service as longService } from "hawser/service";
import { expect, test } from "vitest";
import { HeapStore } from "../../support/heap-store.ts";
import { type Build, Project, type Untyped } from "../../support/short-project.ts";
import { BY_PRICE, ROW_COUNT, shelfBuild, shelfHandlers, shelfSchema } from "../shelf.ts";
import { LogMember } from "./log-member.ts";

const INDEXES = `${BY_PRICE}, byKind: kind, byName: { unique: name }`;

async function deployed(indexes = INDEXES) {
  const first = await shelfBuild(indexes);
  let memory = LogMember.filled(first.service(shelfHandlers));
  let disk = await LogMember.onDisk(first.service(shelfHandlers), await memory.save());
  return {
    first,
    members: () => [disk, memory] as const,
    /** Returns the names of the indexes that are built in the background. */
    async deploy(build: Build, handlers: object = {}, program?: string) {
      const service = () => build.service({ ...shelfHandlers, ...handlers }, { upgrade: "manual" });
      disk = await LogMember.onDisk(service(), await disk.save(), program);
      memory = await LogMember.inMemory(service(), await memory.save());
      const names = disk.unbuilt.map(({ name }) => name);
      disk.buildAll();
      expect(disk.orders()).toEqual(memory.orders());
      return names;
    },
  };
}

async function secondRelease(...edits: string[]): Promise<Build> {
  const project = await Project.released(shelfSchema(INDEXES));
  await project.edit(...edits).release();
  return project.build();
}

test.for<[string, string[], string[]]>([
  ["a new field", ["id: id, euros", "id: id, about: string?, euros"], []],
  ["a renamed field", ["euros: int", "cost: { type: int, was: euros }", BY_PRICE, "byPrice: cost"], []],
  ["a renamed index", ["byPrice", "byCost"], []],
  ["a renamed table", ["items: {", "goods: { was: items,"], []],
  ["a new enum value", ["Book, Toy", "Book, Toy, Game: { fallback: Toy }"], []],
  ["a renamed enum value", ["Book, Toy", "Book, Game: { was: Toy }"], []],
  ["other fields", [BY_PRICE, "byPrice: [euros, name]"], ["items.byPrice"]],
  ["swapped indexes", [`${BY_PRICE}, byKind: kind`, "byPrice: kind, byKind: euros"], ["items.byKind", "items.byPrice"]],
])("%s", async ([, edits, rebuilt]) => {
  const { deploy } = await deployed();
  expect((await deploy(await secondRelease(...edits), {}, "another program")).sort()).toEqual(rebuilt);
});

test("an index that was removed and added again has the changes in between", async () => {
  const { deploy, members, first } = await deployed(BY_PRICE);
  await deploy(await shelfBuild(""));
  for (const member of members()) member.replicated.applyEntry(member.command({ type: "Remove", id: 3 }));
  expect(await deploy(first)).toEqual(["items.byPrice"]);
});

test("another fallback counts only while rows lack the field", async () => {
  const { deploy, members } = await deployed();
  const withFallback = (value: number) =>
    secondRelease("euros: int", `euros: int, rank: { type: int, fallback: ${value} }`, BY_PRICE, "byPrice: rank");
  const first = await withFallback(1);
  expect(await deploy(first)).toEqual(["items.byPrice"]);
  expect(await deploy(await withFallback(2))).toEqual(["items.byPrice"]);
  for (const member of members()) member.changeVersion(2);
  expect(await deploy(first)).toEqual([]);
});

test("a converted index depends on the program until its rows are rewritten, and again after a rollback", async () => {
  const { deploy, members, first } = await deployed();
  const build = await secondRelease(
    "euros: int",
    "debt: { type: int, from: euros, via: toDebt }",
    BY_PRICE,
    "byPrice: debt",
  );
  const scaled = (factor: number) => ({
    conversions: {
      toDebt: { up: (euros: number) => 50 + euros * factor, down: (debt: number) => (debt - 50) / factor },
    },
  });
  expect(await deploy(build, { conversions: { toDebt: { up: (euros: number) => 9 - euros, down: null } } })).toEqual([
    "items.byPrice",
  ]);
  expect(await deploy(build, scaled(2))).toEqual(["items.byPrice"]);
  expect(await deploy(build, scaled(2))).toEqual([]);
  expect(await deploy(build, scaled(-2), "an edited constant")).toEqual(["items.byPrice"]);
  for (const member of members()) member.changeVersion(2);
  expect(await deploy(build, scaled(-2), "another program")).toEqual([]);
  for (const member of members()) member.changeVersion(1);
  expect(await deploy(first)).toEqual(["items.byPrice"]);
});

test("another key sorts the table again, unless two rows would share it", async () => {
  const { deploy } = await deployed(BY_PRICE);
  const keyed = async (key: string) =>
    (await Project.released(shelfSchema(BY_PRICE).replace("row: Item", `row: Item, key: ${key}`))).build();
  expect(await deploy(await keyed("name"))).toEqual(["items.byPrice"]);
  await expect(deploy(await keyed("kind"))).rejects.toThrow("two stored rows of items have the same key");
});

test("a start checks only the uniqueness that the former code has not enforced", async () => {
  const { deploy, members } = await deployed();
  const saved = await members()[0].save();
  let readCount = 0;
  const files = new HeapStore(() => readCount++);
  for (const [id, tree] of saved.files?.trees ?? []) files.trees.set(id, tree);
  const next = await secondRelease("id: id, euros", "id: id, about: string?, euros");
  await LogMember.onDisk(next.service(shelfHandlers), { ...saved, files });
  // A start samples the first rows, which are all of this table. The check would read them again, and their index.
  expect(readCount).toBeLessThan(2 * ROW_COUNT);
  for (const fields of ["euros", "[kind, euros]"])
    await expect(deploy(await shelfBuild(`byPrice: { unique: ${fields} }`))).rejects.toThrow("items.byPrice is unique");
});

test("without system tables a timer completes the index, because nothing would store the timer for a retry", async () => {
  const commands = Object.entries<Untyped>(shelfHandlers.commands).map(([name, handler]) => [
    name,
    (...args: unknown[]) => handler(...args) ?? { type: `${name}Result` },
  ]);
  const serviceWith = async (indexes: string) => {
    const { systemTablesSince: _, ...definition } = (await shelfBuild(indexes)).service(shelfHandlers).definition;
    return longService(definition, { ...shelfHandlers, commands: Object.fromEntries(commands) });
  };
  const former = await LogMember.onDisk(await serviceWith(""), await LogMember.filled(await serviceWith("")).save());
  const member = await LogMember.onDisk(await serviceWith(BY_PRICE), await former.save());
  expect(member.unbuilt).toHaveLength(1);
  for (const by of ["timer", "command"])
    member.replicated.applyEntry({ ...member.command({ type: "Note", by }), unbuiltIndexes: ["items.byPrice"] });
  expect(member.orders()).toContainEqual([JSON.stringify([{ by: "timer", count: 100 }])]);
});
