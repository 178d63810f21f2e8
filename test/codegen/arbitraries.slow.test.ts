import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import * as fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { manyMessages } from "../../bench/many-messages/many-messages.ts";
import { yamlOf } from "../../bench/many-messages/yaml.ts";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { sequencesOf } from "../../codegen/model/measure.ts";
import type { Model } from "../../codegen/model/model.ts";
import { camelCase } from "../../codegen/model/naming.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { type BuiltCodec, codecsOf } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { tries } from "../support/effort.ts";
import { RandomEdits, type SchemaData } from "../support/random-edits.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { composingSchemas, emittedSchemas, ownSchemas, protocolSchemas, rareSchema } from "./project-schemas.ts";

/**
 * Checks that generated arbitraries compile, and that the generated codec accepts their messages. `HAWSER_SEED=…`
 * repeats a run.
 */
const root = join(import.meta.dirname, "../..");
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const seed = anySeed();
const RUNS = tries(10);
const SCHEMAS = tries(1);

const schemas = [
  ...ownSchemas,
  "examples/tickets/tickets.yaml",
  "verify/fuzz/packed.yaml",
  ...protocolSchemas,
  rareSchema,
  ...emittedSchemas,
  ...composingSchemas,
];

const lateFields = `
protocol: late
doc: Fields that depend on others, and that version 1 lacks.
versions:
  1: { status: draft, packing: byte, doc: One. }
  2: { status: draft, packing: byte, doc: Two. }
frame: { version: u8, tag: u8 }
messages:
  late:
    Late:
      tag: 1
      doc: A condition, a choice and a shared count.
      fields:
        kind: { type: u8, example: 1, doc: Decides. }
        count: { type: u8, doc: Counts. }
        first: { type: "list<count, u8>", example: [1], doc: Is in both versions. }
        second: { type: "list<count, u8>", since: 2, default: [], example: [1], doc: Has the same count. }
        scale: { type: u8, when: kind, since: 2, default: 7, example: 3, doc: Has a condition. }
        body: { type: u8, by: kind, cases: { 1: u16, 2: "string<u8>" }, since: 2, default: 0, example: 3, doc: Is chosen. }
`;

interface Built {
  readonly model: Model;
  readonly codecs: ReadonlyMap<string, BuiltCodec>;
  readonly arbitraries: Readonly<Record<string, (version?: number) => fc.Arbitrary<unknown>>>;
}

const built = new Map<string, Built>();

beforeAll(async () => {
  for (const file of schemas)
    built.set(file, await build(documentOf(readFileSync(join(root, file), "utf8"), file), file));
  await build(documentOf(yamlOf(manyMessages(), 2)), "trade.yaml");
  built.set("late", await build(documentOf(lateFields), "late.yaml"));
});

test("they compile under this project's own rules", () => {
  const settings = { extends: join(root, "tsconfig.json"), exclude: [], include: ["."] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(settings));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const { stdout, status } = spawnSync(process.execPath, [tsc, "-p", folder], { encoding: "utf8" });
  expect(stdout).toBe("");
  expect(status).toBe(0);
});

test.each(schemas)(`what they make of %s is written and read (HAWSER_SEED=${seed})`, async (file) => {
  await expectSurvival(built.get(file) as Built, RUNS);
});

test(`what they make of random schemas is written and read (HAWSER_SEED=${seed})`, async () => {
  const edits = new RandomEdits(seededRandom(seed));
  const sources = ["versions.yaml", "every-type.yaml", "text-tags.yaml", "signed.yaml"];
  for (let count = 0; count < SCHEMAS;) {
    const text = readFileSync(join(import.meta.dirname, "emit", sources[count % sources.length] ?? ""), "utf8");
    const data: SchemaData = parse(text);
    for (let edit = 0; edit < 3; edit++) edits.edit(data);
    const loaded = loadSchema(stringify(data, { aliasDuplicateObjects: false }), "schema.yaml");
    if (!loaded.ok || !isEverythingPossible(lowerSchema(loaded.document))) continue;
    count++;
    await expectSurvival(await build(loaded.document, "schema.yaml"), 20);
  }
});

test(`a version that lacks a field gives its default, whatever the fields before it say (HAWSER_SEED=${seed})`, async () => {
  await expectSurvival(built.get("late") as Built, 300);
});

test(`a case with a function of its own does not get the example of another case (HAWSER_SEED=${seed})`, async () => {
  await expectSurvival(built.get("schema/protocols/dns.yaml") as Built, 150);
});

test("what a version lacks is refused by name", () => {
  const { arbitraries } = built.get("test/codegen/emit/versions.yaml") as Built;
  expect(() => arbitraries["cancel"]?.(1)).toThrow(new RangeError("version 1 has no Cancel"));
});

test(`every case of a union and value of an enum comes up (HAWSER_SEED=${seed})`, async () => {
  const { arbitraries } = built.get("test/codegen/emit/versions.yaml") as Built;
  const states = async (version: number) => {
    // Among few samples one of three values can be missing by chance.
    const orders = await fc.sample(arbitraries["order"]?.(version) ?? fc.constant({}), { seed, numRuns: 500 });
    return new Set(orders.map((order) => Reflect.get(order as object, "state")));
  };
  expect(await states(1)).toEqual(new Set(["Open", "Sent"]));
  expect(await states(2)).toEqual(new Set(["Open", "Sent", "Lost"]));
});

/** Checks that messages of every family and version are unchanged after encoding and decoding. */
async function expectSurvival({ model, codecs, arbitraries }: Built, numRuns: number): Promise<void> {
  for (const version of model.versions) {
    for (const family of version.families.filter(({ frame }) => sequencesOf(frame).length > 0)) {
      const codec = codecs.get(family.name) as BuiltCodec;
      const messages = arbitraries[camelCase(family.typeName)]?.(version.number) ?? fc.constant(undefined);
      await fc.assert(
        fc.property(messages, (message) => {
          expect(codec.decode(codec.encode(message, version.number))).toEqual(message);
        }),
        { seed, numRuns },
      );
    }
  }
}

async function build(document: SchemaDocument, file: string): Promise<Built> {
  const target = mkdtempSync(join(folder, "schema-"));
  const wireImport = "../../../../../runtime/wire/index.ts";
  const emit = ["typescript", "arbitraries"] as const;
  const schemaFolder = relative(target, join(root, dirname(file)));
  const options = { emit, wireImport, schemaFolder, importExtension: ".ts", sourceName: basename(file) } as const;
  for (const { name, text } of generate(document, options)) writeFileSync(join(target, name), text);
  const codecs = codecsOf(document, await import(join(target, "codec.ts")));
  const arbitraries: Built["arbitraries"] = await import(join(target, "arbitraries.ts"));
  return { model: lowerSchema(document), codecs, arbitraries };
}

/** Whether each union and enum has at least one value in each version. Otherwise no value can be made. */
function isEverythingPossible({ versions }: Model): boolean {
  return versions.every(({ types }) =>
    types.every(({ step }) => {
      if (step.kind === "choice") return step.cases.length > 0;
      return step.kind !== "number" || step.names === undefined || step.keepsUnknown === true || step.names.length > 0;
    }),
  );
}
