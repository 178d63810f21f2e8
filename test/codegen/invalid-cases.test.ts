import { expect, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { shippedCodecs } from "../support/shipped-codecs.ts";

const radius = await shippedCodecs("radius");

function request(attributes: string): Buffer {
  const frame = Buffer.from(`01070000${"00".repeat(16)}${attributes}`, "hex");
  frame.writeUInt16BE(frame.length, 2);
  return frame;
}

test.each(["", "0001", "0000000100"])("a RADIUS port with the bytes '%s' is kept, and so is the rest", (hex) => {
  const frame = request(`050${2 + hex.length / 2}${hex}050600000003`);
  const codec = radius.named("packet");
  const { message, version } = codec.decode(frame);
  expect(message).toMatchObject({ attributes: [{ unknown: 5 }, { type: "NasPort", value: 3 }] });
  expect(Buffer.from(codec.encode(message, version))).toEqual(frame);
});

test("a size beyond the packet still costs the packet", () => {
  expect(() => radius.named("packet").decode(request("05090001"))).toThrow("attributes[0]");
});

test("invalid: keep needs unknown: keep", () => {
  const union = "{ doc: A., union: u8, size: u8, invalid: keep, cases: { One: { tag: 1, doc: One. } } }";
  const text = `protocol: p\ndoc: P.\nframe: { tag: u8 }\ntypes: { A: ${union} }\nmessages: { any: { M: { tag: 1, doc: M., fields: { a: A } } } }`;
  expect(loadSchema(text, "p.yaml")).toMatchObject({ diagnostics: [{ rule: "P008", hint: "add unknown: keep" }] });
});
