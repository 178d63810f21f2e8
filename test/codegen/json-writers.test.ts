/** The printed writers must give the text of the runtime's writer, which walks the shapes. */
import { transformSync } from "esbuild";
import { type JsonShapes, jsonCodec } from "hawser/wire";
import { expect, test } from "vitest";
import { printJsonWriters } from "../../codegen/emit/typescript/emit-json-writers.ts";
import { jsonShapes } from "../../codegen/json/json-shapes.ts";
import type { Model } from "../../codegen/model/model.ts";
import { buildService } from "../support/build-service.ts";
import { tries } from "../support/effort.ts";
import { RandomMessages } from "../support/random-message.ts";
import { codecs } from "../support/schema-codecs.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

test("random messages of the project's schemas get the same JSON from both writers", () => {
  const compared = new Set<string>();
  for (const { model, family, version, encode, decode } of codecs) {
    if (version !== model.versions.at(-1)) continue;
    const writers = writersOf(model, family.name);
    const { toJson } = jsonCodec(jsonShapes(model) as JsonShapes, family.typeName, () => []);
    const random = new RandomMessages(seededRandom(anySeed()), version, { bytes: 20, entries: 3 });
    for (let count = 0; count < tries(60); count++) {
      const message = decode(encode(random.message(family.name))) as { type: string };
      const writer = writers[message.type];
      if (writer === undefined) continue;
      const view = { version: version.number, source: version.number, showsAll: !writer.hidesFields };
      expect(writer.write(message)).toBe(toJson(message, { view }));
      compared.add(`${family.typeName}.${message.type}`);
    }
  }
  expect(compared.size).toBeGreaterThan(40);
});

test("writes each usual kind of value, and leaves the other messages to the runtime", async () => {
  const { api } = await buildService(SCHEMA);
  const writers = api.writers?.["queryResult"] ?? {};
  expect(Object.entries(writers).map(([type, { hidesFields }]) => [type, hidesFields])).toEqual([
    ["Usual", false],
    ["Changed", true],
  ]);
  const { encode, decode } = api.definition.codecs.queryResult!;
  const written = (message: { type: string }) => writers[message.type]?.write(decode(encode(message, 2)).message);
  const texts = ["", 'a "quote" and a \\', "\n\u0000\u007f", "ü €", "😀", "\uffff"];
  const id = "3F2C9A7E-5B1D-4C08-9E6A-100000000001";
  const usual = { type: "Usual", texts, big: -(2n ** 63n), id, size: "Large", none: null };
  const notes = [{}, { second: false }, { first: 0, second: true }];
  expect(written({ ...usual, notes } as never)).toBe(
    JSON.stringify({ ...usual, big: "-9223372036854775808", id: id.toLowerCase(), notes }),
  );
  expect(written({ type: "Changed", inner: { kept: 1 } } as never)).toBe('{"type":"Changed","inner":{"kept":1}}');
});

function writersOf(
  model: Model,
  name: string,
): Record<string, { write(message: unknown): string; hidesFields: boolean }> {
  const { functions, entries } = printJsonWriters(
    model,
    model.all.families.filter((family) => family.name === name),
  );
  const source = `${functions.join("\n")}\nconst writers = { ${[...entries.values()].flat().join("\n")} };`;
  return new Function(`${transformSync(source, { loader: "ts" }).code} return writers;`)();
}

const SCHEMA = `
protocol: kinds
versions:
  1: { status: draft, packing: byte }
  2: { status: draft, packing: byte }
frame: { version: u8, tag: u8 }
types:
  Size: { enum: u8, values: { Small: { tag: 1 }, Large: { tag: 2 } } }
  Note: { struct: { first: u8?, second: bool? } }
  Inner: { struct: { kept: u8, gone: { type: u8, removed: 2, default: 7 } } }
  Tree: { depth: 4, struct: { children: "list<u8, Tree>" } }
messages:
  command:
    Do: { tag: 1 }
  result:
    Done: { tag: 1 }
  query:
    Get: { tag: 1 }
  queryResult:
    Usual:
      tag: 1
      fields: { texts: "list<u8, string<u8>>", big: i64, id: uuid, size: Size, none: "null<255, u8>", notes: "list<u8, Note>" }
    Changed: { tag: 2, fields: { inner: Inner } }
    Deep: { tag: 3, fields: { tree: Tree } }
    Raw: { tag: 4, fields: { notes: "list<u8, Note>", bytes: bytes<u8> } }
flows:
  do: { ask: Do, answer: [Done] }
  get: { ask: Get, answer: [Usual, Changed, Deep, Raw] }
`;
