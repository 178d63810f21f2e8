import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { jsonShapes } from "../../codegen/json/json-shapes.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { withSortedMaps } from "../../runtime/service/machine/messages/sorted-maps.ts";
import { jsonCodec } from "../../runtime/wire/index.ts";
import * as small from "../../runtime/wire/small.ts";
import { withFormerRules, withRepeatedKeys } from "../../runtime/wire/stored-rules.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { completed } from "../support/short-schema.ts";

const text = `
versions: [byte, byte]
frame: { version: u8, tag: u8 }
messages:
  Share:
    tag: 1
    fields:
      grants: { type: "map<u8, string<u8>, u8>", example: { a: 1 } }
      labels: { type: "map<u8, string<u8>, u8>", example: { a: 1 }, since: 2, default: { b: 2 } }
`;
const document = documentOf(JSON.stringify(completed(text)));
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));
const codec = (await buildCodec(document, folder)).get("m") as BuiltCodec;
const form = small.messages<Share>("M", {
  Share: [1, { grants: small.record(small.u8, small.text(small.u8), small.u8) }],
});

interface Share {
  readonly type: "Share";
  readonly grants: Readonly<Record<string, number>>;
  readonly labels?: Readonly<Record<string, number>>;
}

/** A frame of version 1, whose entries count from 1. */
function frameOf(...keys: readonly string[]): Uint8Array {
  const entries = keys.flatMap((key, index) => [key.length, ...Buffer.from(key), index + 1]);
  return Uint8Array.of(1, 1, keys.length, ...entries);
}

const decode = (frame: Uint8Array) => codec.decode(frame) as Share;

describe.each([
  ["the generated codec", decode],
  ["the small codec", (frame: Uint8Array) => small.decode({ magic: "", versions: { 1: form } }, frame, true).message],
])("%s", (_, read) => {
  test("gives a map that has only its entries", () => {
    const { grants } = read(frameOf("ann", "__proto__"));
    expect(Object.getPrototypeOf(grants)).toBeNull();
    expect(Object.entries(grants).join()).toBe("ann,1,__proto__,2");
  });

  test.each(["ann", "__proto__", "7"])("refuses the key %s twice", (key) => {
    const error = { code: "ERR_WIRE_INVALID_VALUE", path: "Share.grants", offset: 2, problem: "has a repeated key" };
    expect(() => read(frameOf(key, "bob", key))).toThrow(expect.objectContaining(error));
  });
});

test("a default and a map from JSON inherit nothing", () => {
  const checks = [{ encode: (message: Share) => codec.encode(message, 2), decode }];
  const json = jsonCodec<Share>(jsonShapes(lowerSchema(document)), "MMessage", () => checks);
  const { grants, labels } = json.fromJson('{"type":"Share","grants":{"__proto__":1}}');
  expect([grants, labels, decode(frameOf()).labels].map((map) => Object.getPrototypeOf(map))).toEqual([
    null,
    null,
    null,
  ]);
  expect(Object.keys(grants)).toEqual(["__proto__"]);
});

test("stored frames keep the last entry of a key, and only old entries of a log see a prototype", () => {
  const frame = frameOf("ann", "ann");
  expect(withFormerRules(() => decode(frame))).toStrictEqual({ type: "Share", grants: { ann: 2 }, labels: { b: 2 } });
  const { grants } = withRepeatedKeys(() => decode(frame));
  expect([grants["ann"], grants["constructor"]]).toEqual([2, undefined]);
  expect(() => decode(frame)).toThrow("repeated key");
});

test("the fingerprint of a command does not depend on the order of a map", () => {
  const family = { encode: codec.encode, decode: (frame: Uint8Array) => ({ version: 1, message: decode(frame) }) };
  expect([...withSortedMaps(family, frameOf("b", "a"))]).toEqual([1, 1, 2, 1, 97, 2, 1, 98, 1]);
});
