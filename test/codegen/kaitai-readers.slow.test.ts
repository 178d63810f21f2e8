import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import compiler from "kaitai-struct-compiler";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { emitKaitai } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import { goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { textOf } from "../../verify/conformance/random-schemas/examined.ts";
import { rightBytes } from "../support/right-bytes.ts";
import { completed } from "../support/short-schema.ts";
import { composingSchemas } from "./project-schemas.ts";

/** Compiles the .ksy files of schemas with parameters, ranges, encodings and unlisted messages, and runs their readers in JavaScript. */
const require = createRequire(import.meta.url);
const KaitaiStream: new (bytes: Uint8Array) => unknown = require("kaitai-struct/KaitaiStream");

type Read = (hex: string) => unknown;

async function readersOf(path: string, schema?: string) {
  const file = join(import.meta.dirname, "../..", path);
  const loaded = loadSchema(schema ?? readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${path} has problems`);
  const model = lowerSchema(loaded.document);
  const readers = new Map<string, Read>();
  // A file in `javascript/` follows the usual one, and replaces it here.
  for (const { name, text } of emitKaitai(model, { sourceName: path })) {
    if (/\/(java|rust)\//.test(name)) continue;
    const ksy = parse(text);
    const [source = ""] = Object.values(await compiler.compile("javascript", ksy, null, false));
    const exported: Record<string, new (stream: unknown) => unknown> = {};
    compileFunction(source, ["exports", "module", "require"])(exported, { exports: exported }, require);
    const [Reader = Object] = Object.values(exported);
    readers.set(ksy.meta.id, (hex) => new Reader(new KaitaiStream(Buffer.from(hex.replaceAll(" ", ""), "hex"))));
  }
  return { model, readers };
}

const wideSchemas = ["verify/conformance/schemas/numbers.yaml", "test/codegen/emit/every-type.yaml", "schema/log.yaml"];

function hasUnsafeNumber(message: unknown): boolean {
  const numbers = JSON.stringify(message).matchAll(/"\$bigint":"(-?\d+)"/g);
  return numbers.some(([, digits]) => !Number.isSafeInteger(Number(digits)));
}

test.each([...composingSchemas, ...wideSchemas])(
  "the readers of %s take every golden vector to its end",
  async (path) => {
    const { model, readers } = await readersOf(path);
    const refused = model.versions.flatMap((version) =>
      goldenVectors(model, version).flatMap(({ id, family, hex, message }) => {
        try {
          (readers.get(`${model.protocol}_v${version.number}_${family}`) as Read)(hex);
          return [];
        } catch (error) {
          return hasUnsafeNumber(message) ? [] : [`${id}: ${error}`];
        }
      }),
    );
    // In JavaScript a number that fills no whole bytes has at most 32 bits.
    expect(refused.filter((text) => !/^bus\.Odometer.*tried to read 44 bits/.test(text))).toEqual([]);
  },
);

test("signals of both orders are read as their raw numbers", async () => {
  const { readers } = await readersOf("test/codegen/emit/steps/signals.yaml");
  const engine = { running: true, speed: 1625, coolant: 130, torque: -401, voltage: 13_800, counter: 6 };
  expect(readers.get("signals_v1_bus")?.("2468b30cc1bcde6bd1dd")).toMatchObject({ message: { body: engine } });
});

test.each(["python", "lua"])("the file of a draft without docs compiles for %s", async (language) => {
  const schema = "protocol: ping\nframe: { tag: u8 }\nmessages: { client: { Ping: { tag: 1, fields: { id: u32 } } } }";
  const { model } = await readersOf("ping.yaml", schema);
  for (const { text } of emitKaitai(model, { sourceName: "ping.yaml" }))
    expect(Object.values(await compiler.compile(language, parse(text), null, false))).toHaveLength(1);
});

test("a number that a frame may end before is not lost", async () => {
  const schema = "protocol: last\nframe: {}\nmessages: { m: { Last: { fields: { n: { type: i64, when: rest } } } } }";
  const { readers } = await readersOf("last.yaml", schema);
  expect(readers.get("last_v1_m")?.("fffffffffffffffe")).toMatchObject({ message: { n: { value: -2 } } });
});

test("a struct gets the fields around it as parameters", async () => {
  const { readers } = await readersOf("test/codegen/emit/steps/composed.yaml");
  const table = readers.get("composed_v1_client")?.("02 01 0013 02 01 03 0174 0102 01 09 0304 07 016c 00000006 08");
  const row = { id: 9, cells: [3, 4], quality: 7, label: "l", scale: { value: 6 }, own: 8 };
  expect(table).toMatchObject({ message: { body: { body: { rows: [row] } } } });
});

async function readerOf(name: string): Promise<Read> {
  const { readers } = await readersOf("short.yaml", textOf(completed(rightBytes[name]!.schema)));
  return readers.get("short_v1_m")!;
}

test("lengths after a byte of flags are read and checked", async () => {
  const read = await readerOf("lengths of several kinds follow a byte of flags");
  expect(read("01 81 00000161 0162 0363 0000")).toMatchObject({ message: { body: { s: [0x61], t: "b", u: "c" } } });
  expect(() => read("01 81 00000161 0162 0363 0001")).toThrow("requested 1 bytes");
});

test("a text that is read as an array of bytes decides", async () => {
  const read = await readerOf("texts after a flag decide");
  const body = { s: { x: 5 }, w: 6, y: { value: 7 } };
  expect(read("01 8130b101 616200 05 06 0007")).toMatchObject({ message: { body } });
  expect(read("01 80b081 616263 07")).toMatchObject({ message: { body: { y: { value: 7 } } } });
});

test("readers give the texts, structs and unions that follow a flag", async () => {
  const { readers } = await readersOf("verify/conformance/scodec/packed.yaml");
  const bits = (number: number, count: number) => number.toString(2).padStart(count, "0");
  const text = bits(1, 32) + bits(0x61, 8);
  const order = ["0", bits(1, 32), text, "1", "0", bits(0, 16), bits(0, 8), bits(200, 8), text, "11", "000"].join("");
  const frame = readers.get("packed_v1_command")?.(BigInt(`0b${bits(0x4f, 8)}${order}`).toString(16));
  const body = {
    hasFirst: { value: false },
    items: [{ name: { value: [0x61] }, isGift: { value: true }, hasNote: { value: false } }],
    payment: { tag: { value: 200 }, body: { holder: { value: [0x61] }, isVerified: { value: true } } },
  };
  expect(frame).toMatchObject({ message: { body } });
});
