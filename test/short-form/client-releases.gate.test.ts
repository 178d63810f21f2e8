/** A generated client has code only for its own release, and still reads and writes the others as `codec.ts` does. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { WireError } from "hawser/wire";
import { expect, test } from "vitest";
import { goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { tries } from "../support/effort.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { typeErrorsIn } from "../support/type-errors.ts";
import { RandomService } from "./random-service.ts";

const SHOP = `service: shop
types:
  Name: { type: string, characters: 1..4 }
  Code: { type: string, pattern: "[a-z]+", not: [none], length: 1..6, example: ab }
  Status: { enum: [Open, Doing, Closed] }
  Payment: { cases: { Card: { last4: string }, Cash: {} } }
  Tree: { fields: { label: string, children: list<Tree> }, depth: 3 }
tables:
  items: { row: Item, fields: { id: id, name: Name, status: Status, stock: u8, note: string, price: number } }
commands:
  Put: { args: { item: Item, key: uuid, code: Code }, returns: { item: Item } }
  Pay: { args: { payment: Payment, sums: map<i64>, few: { type: list<boolean>, count: 0..2 } }, returns: { payment: Payment } }
  Old: { args: { data: bytes } }
queries:
  Get: { args: { id: { type: int, range: 1..9 } }, returns: { item: Item?, tree: Tree, code: Code, key: uuid } }
jobs:
  Mail: { args: { item: Item }, returns: { status: Status } }
  Print: { args: { text: string } }
`;

test("all kinds of change", async () => {
  const project = await Project.released(SHOP);
  await project.edit("1..4", "1..8", "stock: u8", "stock: int", "1..9", "1..99", "0..2", "0..3").release();
  await project.edit("note: string", "note: string?", "Closed]", "Closed, Lost: { fallback: Closed }]").release();
  await project
    .edit("key: uuid, code: Code", "key: uuid, code: Code, tags: { type: list<string>, fallback: [a] }")
    .release();
  await project
    .edit("Cash: {}", "Cash: {}, Gift: { code: Code }", "price: number", "price: number, at: time?")
    .release();
  await project
    .edit("[Open, Doing,", "[Open: { replaces: Doing },", "name: Name", "title: { type: Name, was: name }")
    .release();
  await project.edit("  Old: { args: { data: bytes } }\n", "", "  Print: { args: { text: string } }\n", "").release();
  await project.edit(", at: time?", "", "queries:", "queries:\n  New: { returns: { data: bytes } }").release();
  await project.edit("price: number", "price: number, shelf: u8?").release();
  const folder = await expectSameAsCodec(project);
  const { command } = (await import(join(folder, "client-codec.ts"))).clientCodec(3);
  const item = { id: 1, title: "a", status: "Open", stock: 1, price: 1 };
  const put = { type: "Put", key: "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21", code: "ab", tags: ["a"], item };
  expect(command.encode(put)).toBeInstanceOf(Uint8Array);
  for (const wrong of [{ item: { ...item, id: 2 ** 53 } }, { item: { ...item, title: 7 } }, { key: `-${put.key}` }])
    expect(() => command.encode({ ...put, ...wrong })).toThrow(WireError);
  expect(typeErrorsIn(folder, { allowImportingTsExtensions: true, noUnusedLocals: true })).toBe("");
});

const seeds = Array.from({ length: tries(1) }, (_, at) => anySeed() * 1_000 + at);

test.each(seeds)("the random history %i", async (seed) => {
  const [service, project] = [new RandomService(seededRandom(seed)), new Project("")];
  for (let step = 1; step <= 5; step++) {
    if (step > 1) service.change(step);
    project.rewrite(service.text());
    await project.release("--bump");
    service.isReleased = true;
  }
  await expectSameAsCodec(project);
});

test("a service with an unusual type of the long form uses codec.ts", async () => {
  const project = await Project.released("service: shop\ncommands:\n  Put: { args: { address: ipv4 } }\n");
  await project.release("--bump");
  const folder = await project.generate();
  expect(existsSync(join(folder, "client-codec.ts"))).toBe(false);
  expect(readFileSync(join(folder, "client.ts"), "utf8")).toContain('import { clientCodec } from "./codec.ts"');
});

/** Tries the valid and the invalid vectors of every release. Returns the folder of the generated code. */
async function expectSameAsCodec(project: Project): Promise<string> {
  const folder = await project.generate();
  const model = lowerSchema((loadSchema(project.read(), project.schema) as Untyped).document);
  // All releases but one may be retired.
  if (model.versions.length === 1) return folder;
  expect(readFileSync(join(folder, "client.ts"), "utf8")).toContain('"./client-codec.ts"');
  const [whole, own] = await Promise.all(
    ["codec.ts", "client-codec.ts"].map(async (name) => (await import(join(folder, name))).clientCodec()),
  );
  const vectors = model.versions.flatMap((version) => [
    ...goldenVectors(model, version),
    ...refusedVectors(model, version),
  ]);
  const job = (version: number) => vectors.find((one) => one.family === "work" && one.version === version)?.hex ?? "";
  for (const { id, family, version, hex } of vectors) {
    const frame = bytesOf(hex);
    const expectSame = (what: string, use: (codec: Untyped) => unknown) =>
      expect(outcomeOf(use, own), `${id} of release ${version}: ${what}`).toStrictEqual(outcomeOf(use, whole));
    if (whole[family]?.decode) expectSame("decoded", (codec) => codec[family].decode(frame));
    for (const { number } of model.versions) {
      if (whole[family]?.reword) expectSame(`in release ${number}`, (codec) => codec[family].reword(frame, number));
      if (family === "workResult")
        expectSame(`for release ${number}`, (codec) => codec.work.answerInVersionOf(bytesOf(job(number)), frame));
    }
  }
  return folder;
}

function bytesOf(hex: string): Uint8Array {
  return Uint8Array.from(Buffer.from(hex, "hex"));
}

function outcomeOf(use: (codec: Untyped) => unknown, codec: unknown): unknown {
  try {
    return structuredClone(use(codec));
  } catch (error) {
    if (error instanceof WireError) return "refused";
    throw error;
  }
}
