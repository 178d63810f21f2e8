import { join } from "node:path";
import { expect, test } from "vitest";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { formatSchema } from "../../codegen/schema/format/format-schema.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";

/** Parts of formats that have no schema in this project. Their bytes follow from the formats, not from any code of ours. */
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

test.each([
  ["a text of Avro", "string<z32>", "foo", "06666f6f"],
  ["a long text of Avro", "string<z32>", "a".repeat(64), `8001${"61".repeat(64)}`],
  ["a map with a count in zigzag", "map<z32, string<z32>, z32>", { a: -1 }, "02026101"],
  ["a compact array of Kafka", "null<0, list<v32+1, i32>>", [7], "0200000007"],
  ["an empty compact array of Kafka", "null<0, list<v32+1, i32>>", [], "01"],
  ["a line", "string<until 0x0a>", "OK", "4f4b0a"],
  ["a list up to ff", "list<until 0xff, u8>", [0, 1], "0001ff"],
  ["a length of eight bytes", "string<u53le>", "a", "010000000000000061"],
])("%s", async (_name, type, content, hex) => {
  await expectFrame({}, { fields: { content: { type, example: content, doc } } }, { content }, hex);
});

test("the last chunk of a PNG file has a checksum from its tag on", async () => {
  const frame = { head: { length: "length<u32-8>", kind: "tag<string[4]>" }, tail: { sum: "check<u32, crc32, kind>" } };
  await expectFrame(frame, { tag: "IEND" }, {}, "0000000049454e44ae426082");
});

test("a checksum before the tag is checked", async () => {
  const frame = { head: { sum: "check<u32, crc32>", kind: "tag<string[4]>" } };
  const codec = await expectFrame(frame, { tag: "IEND" }, {}, "ae42608249454e44");
  expect(() => codec.decode(Buffer.from("ae42608349454e44", "hex"))).toThrow(/^frame\.sum is/);
});

test("a constant text has its length", async () => {
  await expectFrame({}, { fields: { name: { type: "string<u16>", value: "MQTT" } } }, {}, "00044d515454");
});

test("a value whose length stands for null is refused", async () => {
  const fields = { content: { type: "null<255, string<u8>>", example: "a", doc } };
  const codec = await expectFrame({}, { fields }, { content: null }, "ff");
  expect(() => codec.encode({ type: "Only", content: "a".repeat(255) }, 1)).toThrow("the largest is 254");
});

test("the wrong count of a map is named before a wrong entry, because its byte comes first", async () => {
  const content = { a: 1, b: 2 };
  const fields = { content: { type: "map<u8-2, string<u8>, u8>", example: content, doc } };
  const codec = await expectFrame({}, { fields }, { content }, "00016101016202");
  expect(() => codec.encode({ type: "Only", content: { a: 256 } }, 1)).toThrow("has 1 entries, the smallest is 2");
});

/** Checks that the codec and the interpreter read and write a message as these bytes. */
async function expectFrame(frame: object, definition: object, fields: object, hex: string) {
  const schema = { protocol: "other", doc, frame, messages: { any: { Only: { doc, ...definition } } } };
  const loaded = loadSchema(JSON.stringify(schema), "other.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  const codec = (await buildCodec(loaded.document, folder)).get("any")!;
  const model = lowerSchema(loaded.document);
  const message = { type: "Only", ...fields };
  const written = [codec.encode(message, 1), writeFrame(model.versions[0]!, "any", message).bytes];
  expect(written.map((bytes) => Buffer.from(bytes).toString("hex"))).toEqual([hex, hex]);
  const bytes = Buffer.from(hex, "hex");
  expect([codec.decode(bytes), readFrame(bytes, model, "any").value]).toEqual([message, message]);
  return codec;
}

const doc = "For a test.";

test.each([
  ["ping.proto", 'syntax = "proto3";\nmessage Ping { uint32 id = 1; }\n', "Protocol Buffers"],
  ["ping.ksy", "meta: { id: ping }\nseq: [{ id: id, type: u1 }]\n", "Kaitai Struct"],
])("%s gets one error, which names its format", (file, text, format) => {
  for (const read of [loadSchema, formatSchema])
    expect(read(text, file)).toMatchObject({
      diagnostics: [{ rule: "S007", message: expect.stringContaining(format) }],
    });
});
