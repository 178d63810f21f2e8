import { describe, expect, test } from "vitest";
import { refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { hexOf, jsonOfValue, type ValueRecord } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { jsonSchemaDefinitions } from "../../codegen/json/json-schema.ts";
import type { VersionModel } from "../../codegen/model/model.ts";
import { validatorOf } from "../../verify/conformance/json-streams/properties.ts";
import { outcome, type Subject } from "../../verify/conformance/json-streams/subjects.ts";
import { Examined, load } from "../../verify/conformance/random-schemas/examined.ts";
import { rightBytes } from "../support/right-bytes.ts";
import { completed } from "../support/short-schema.ts";

/** verify/conformance/random-schemas/right-bytes.slow.test.ts holds the same schemas against all laws, and in the other languages. */
function subjectOf(name: string): Subject {
  const written = completed(rightBytes[name]?.schema ?? "");
  expect(load(written)).toMatchObject({ ok: true });
  return Examined.of(written)!.subjects[0]!;
}

test.each(Object.entries(rightBytes))("%s", (name, { frames }) => {
  const { codec, schema } = subjectOf(name);
  for (const [spaced, message, version = 1] of frames) {
    const hex = spaced.replaceAll(" ", "");
    expect(hexOf(codec.encode(message, version))).toBe(hex);
    expect(codec.decode(Uint8Array.from(Buffer.from(hex, "hex")))).toEqual(message);
    const layout = schema.model.versions[version - 1] as VersionModel;
    expect(hexOf(writeFrame(layout, "m", message as ValueRecord).bytes)).toBe(hex);
    // The interpreter leaves out the fields that the version lacks.
    const { value = { isRefused: true } } = readFrame(Uint8Array.from(Buffer.from(hex, "hex")), schema.model, "m");
    expect(jsonOfValue(message as ValueRecord)).toMatchObject(jsonOfValue(value) as object);
  }
});

test.each([
  ["0101ff0000", "M.on"],
  ["0100ff0100", "M.text"],
])("where ff is true, %s is refused", (hex, path) => {
  const { codec } = subjectOf("ff is true in a bool, a constant and the flags of optional fields");
  expect(() => codec.decode(Buffer.from(hex, "hex"))).toThrow(`${path} is 1, a flag is 0 or 255`);
});

test("a version without a field with by gives its default of null, which Rust and C cannot express", () => {
  const examined = Examined.of(
    completed(`{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { N: { type: "null<255, u8>", example: 1 } },
      messages: { M: { tag: 1, fields: { k: u8, x: { type: N, by: k, cases: { 2: bool }, since: 2, default: null } } } } }`),
  )!;
  const { codec, json } = examined.subjects[0]!;
  const message = { type: "M", k: 1, x: null };
  expect(codec.decode(Uint8Array.of(1, 1, 1))).toStrictEqual(message);
  expect([1, 2].map((version) => hexOf(codec.encode(message, version)))).toEqual(["010101", "020101ff"]);
  expect(() => codec.encode({ ...message, x: 3 }, 1)).toThrow("M.x");
  expect(json.toJson(codec.decode(Uint8Array.of(1, 1, 2)))).toBe('{"type":"M","k":2}');
  for (const language of ["rust", "c"] as const) expect(() => examined.files(language)).toThrow("cannot express");
});

describe("with unknown: keep", () => {
  const name = "a number of an enum and a tag of a union get a name";
  const [old, named] = (rightBytes[name]?.frames ?? []).map(([, message]) => message);

  test("a number and its later name are one value in every version", () => {
    const { codec, json } = subjectOf(name);
    for (const version of [1, 2])
      for (const message of [old, named])
        expect(hexOf(codec.encode(message, version))).toBe(`0${version}01020203010005`);
    expect(json.fromJson('{"type":"M","colour":{"unknown":2},"shape":{"type":"Dot"}}')).toMatchObject({
      colour: "Blue",
    });
  });

  test("the bytes of a case are refused in a version that has changed its layout", () => {
    const changed = `{ versions: [byte, byte, byte], frame: { version: u8, tag: u8 }, types: {
      Event: { union: u8, size: u8, unknown: keep, cases: { Boot: { tag: 1 }, Stop: { tag: 3, since: 2, fields: { n: u8 } },
        Fault: { tag: 2, since: 2, fields: { code: { type: u6, before: { 3: { type: u4 } } }, fill: align<1> } } } } },
      messages: { M: { tag: 1, fields: { event: Event } } } }`;
    const { codec } = Examined.of(completed(changed))!.subjects[0]!;
    const relayed = (event: object, version: number) =>
      codec.decode(codec.encode(codec.decode(codec.encode({ type: "M", event }, 1)), version));
    const [fault, stop] = [
      { type: "Fault", code: 3 },
      { type: "Stop", n: 7 },
    ];
    expect([relayed(fault, 2), relayed(stop, 3)]).toMatchObject([{ event: fault }, { event: stop }]);
    expect(() => relayed(fault, 3)).toThrow("M.event.unknown is 2, which has a name");
  });

  test("bytes that are not the fields of the later case are refused", () => {
    const message = { ...old, shape: { unknown: 2, bytes: Uint8Array.of(9) } };
    expect(() => subjectOf(name).codec.encode(message, 2)).toThrow(
      "M.shape.unknown is 2, which has a name, and these bytes are not that case",
    );
  });
});

test("a field with `when: rest` cannot be absent where bytes follow", () => {
  const { codec } = subjectOf("a struct in a list can end before a field");
  const encode =
    (l: readonly object[], ...t: number[]) =>
    () =>
      codec.encode({ type: "M", l, t: Uint8Array.from(t) }, 1);
  expect(encode([{ a: 1 }, { a: 2 }])).toThrow("M.l[0].b");
  expect(encode([{ a: 1 }], 7)).toThrow("M.l[0].b");
});

test("a length does not grow where it would move the padding of a held message", () => {
  const { codec } = subjectOf("a varint counts a held message with padding");
  const holding = (length: number) => ({ type: "M", m: { type: "A", text: "a".repeat(length) } });
  expect(codec.decode(codec.encode(holding(124), 1))).toEqual(holding(124));
  expect(() => codec.encode(holding(125), 1)).toThrow(/M\.m has 128 bytes.* 127/);
  const long = { type: "B", text: "a".repeat(126) };
  expect(() => codec.encode({ type: "N", l: [long, holding(1).m] }, 1)).toThrow(/N\.size has \d+ bytes.* 127/);
});

test("the size of a case does not grow where it would move padding", () => {
  const { codec } = subjectOf("a varint is the size of a case with padding");
  expect(() => codec.encode({ type: "M", u: { type: "A", text: "a".repeat(128) } }, 1)).toThrow(
    /M\.u has \d+ bytes.* 127/,
  );
});

test("an empty value is refused where it would read as absent", () => {
  const { codec } = subjectOf("an empty text comes before another field at the end");
  expect(() => codec.encode({ type: "M", text: "" }, 1)).toThrow("M.last is missing, expected a value, as text says");
});

test.each([
  [{ type: "Pair", m: {} }, "Pair.last is missing"],
  [{ type: "Open", text: "", more: [] }, "the empty text would be read as absent"],
])("the encoder and the JSON Schema refuse %j, whose empty value would read as absent", (message, problem) => {
  const subject = subjectOf("empty values come at the end");
  expect(() => subject.codec.encode(message, 1)).toThrow(problem);
  expect(validatorOf(subject)(JSON.stringify(message))).toBe(false);
});

test("an empty list that only ignored bytes make present is read, but cannot be written", () => {
  const { codec } = subjectOf("empty values come at the end");
  const message = codec.decode(Uint8Array.of(3, 0, 9));
  expect(message).toEqual({ type: "Last", l: [] });
  expect(() => codec.encode(message, 1)).toThrow("Last.l has 0 entries, the smallest is 1");
});

test("a signed length is never negative, also if its offset would make up for that", () => {
  const { codec, schema } = subjectOf("signed lengths have an offset");
  for (const frame of [1, 2, 3, 4, 5].map((tag) => Uint8Array.of(tag, 0xff))) {
    const { problem } = readFrame(frame, schema.model, "m");
    expect(problem?.message).toMatch(/has (a length of 0 bytes|0 entries), the smallest is 1$/);
    expect(outcome(() => codec.decode(frame))).toMatchObject({ message: problem?.message, offset: problem?.offset });
  }
  expect(() => codec.encode({ type: "Given", given: -1, s: { b: new Uint8Array() } }, 1)).toThrow("the smallest is 1");
});

test("a stream reader finds a field that decides behind the length of its struct", () => {
  const name = "a field behind the length of a struct decides";
  const { stream } = subjectOf(name);
  const frames = rightBytes[name]?.frames ?? [];
  const decoder = stream!.decoder();
  decoder.push(Buffer.from(frames.map(([hex]) => hex.replaceAll(" ", "")).join(""), "hex"));
  expect([...decoder]).toEqual(frames.map(([, message]) => message));
});

test("the vector of an unknown tag has a tag that no message has", () => {
  const hexOfVector = (text: string) =>
    Examined.of(completed(text))!
      .subjects.flatMap(({ schema: { model } }) => refusedVectors(model, model.versions[0]!))
      .find(({ rule }) => rule === "tag")?.hex;
  expect(hexOfVector("messages: { M: { tag: 5..7 } }")).toBe("08");
  const other = `{ types: { E: { enum: u8, values: { A: { tag: 0 } } } },
    messages: { M: { tag: 1, fields: { n: u8 } }, Other: { unknown: keep, fields: { e: E } } } }`;
  expect(hexOfVector(other)).toBeUndefined();
});

test("the interpreter reports what decoders do if a constant is wrong and the frame too short", () => {
  const { codec, schema } = subjectOf("a trailer begins with constant bytes");
  const frame = Uint8Array.of(1, 9, 9);
  const { problem, hasHiddenProblem } = readFrame(frame, schema.model, "m");
  expect([problem?.code, hasHiddenProblem]).toEqual(["ERR_WIRE_TRUNCATED", true]);
  expect(() => codec.decode(frame)).toThrow(problem?.message);
});

test.each([
  ["f0", "frame.t"],
  ["5001f0", "M.n"],
])("the interpreter reports what decoders do if the bit group in %s is invalid and truncated", (hex, path) => {
  const { codec, schema } = subjectOf("constants share bytes with later fields and with the tag");
  const frame = Uint8Array.from(Buffer.from(hex, "hex"));
  const { problem, hasHiddenProblem } = readFrame(frame, schema.model, "m");
  expect([problem?.code, problem?.path, hasHiddenProblem]).toEqual(["ERR_WIRE_TRUNCATED", path, true]);
  expect(() => codec.decode(frame)).toThrow(problem?.message);
});

test("the JSON Schema refuses a gap between fields at the end, and an empty value that would read as absent", () => {
  const isValid = validatorOf(subjectOf("an empty text comes before another field at the end"));
  const texts = ['"text":"","last":7', '"text":"a"', '"last":7', '"text":""'];
  expect(texts.map((fields) => isValid(`{"type":"M",${fields}}`))).toEqual([true, true, false, false]);
});

test("the bits that fill a byte count for the memory that a frame needs", () => {
  const codec = Examined.of(completed(rightBytes["padding fills several bytes"]?.schema ?? ""))!.module("./codec.js");
  const encodeInto = codec["encodeMMessageInto"] as (message: object, target: Uint8Array, offset: number) => number;
  const message = { type: "M", a: 1, b: 0, c: 1 };
  expect(outcome(() => encodeInto(message, new Uint8Array(3), 0))).toMatchObject({ name: "WireError" });
  expect(encodeInto(message, new Uint8Array(4), 0)).toBe(4);
});

test("a retired version may use a type that only later versions have", () => {
  const written =
    completed(`{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { N: { type: u8, since: 2 } },
    messages: { M: { tag: 1, fields: { a: u4, k: u4, x: { type: u8, by: k, cases: { 2: N } } } } } }`);
  expect(load(written)).toMatchObject({ diagnostics: [{ rule: "V008" }] });
  Object.assign((written["versions"] as Record<string, object>)["1"]!, { status: "retired" });
  expect(load(written)).toMatchObject({ ok: true });
});

test("with `trailing: ignore` decoders pass over bytes before the trailer", () => {
  const { codec } = subjectOf("bytes before a trailer are ignored");
  expect(codec.decode(Uint8Array.of(1, 0, 0xff, 5))).toEqual({ type: "M", f: 5 });
});

test("a default of a field with `by` has the field's type, and JSON leaves it out beside another case", () => {
  const written = completed(`{ versions: [byte, byte], frame: { version: u8, tag: u8 }, types: { Flag: { type: bool } },
    messages: { M: { tag: 1, fields: { kind: u8, x: { type: bytes<u8>, by: kind, cases: { 2: Flag }, since: 2, default: a } } } } }`);
  const { codec, json } = Examined.of(written)!.subjects[0]!;
  expect(json.toJson(codec.decode(Uint8Array.of(1, 1, 1)))).toBe('{"type":"M","kind":1,"x":"61"}');
  expect(json.toJson(codec.decode(Uint8Array.of(1, 1, 2)))).toBe('{"type":"M","kind":2}');
});

test.each(["m", "n"])("the magic begins the frames of all families, if %s has its own header", (family) => {
  const headers = { [family]: { t: { type: "tag<u8>", doc: "d" } } };
  const messages = { m: { A: { tag: 1, doc: "d" } }, n: { B: { tag: 2, doc: "d" } } };
  const { subjects } = Examined.of({ protocol: "p", doc: "d", frame: { magic: "hw", tag: "u8", headers }, messages })!;
  const [m, n] = subjects as [Subject, Subject];
  expect([m.codec.encode({ type: "A" }, 1), n.codec.encode({ type: "B" }, 1)].map(hexOf)).toEqual(["687701", "687702"]);
  expect(hexOf(writeFrame(n.schema.model.versions[0]!, "n", { type: "B" }).bytes)).toBe("687702");
});

test("the JSON Schema refuses a tag as unknown that only a retired version lacks", () => {
  const written = completed(`{ versions: [byte, byte], frame: { version: u8, tag: u8 },
    messages: { A: { tag: 1 }, B: { tag: 5..6, since: 2 }, Other: { unknown: keep } } }`);
  const unknownTags = () => jsonSchemaDefinitions(Examined.of(written)!.subjects[0]!.schema.model)["Other"];
  expect(unknownTags()).toMatchObject({ properties: { tag: { not: { enum: [1] } } } });
  Object.assign((written["versions"] as Record<string, object>)["1"]!, { status: "retired" });
  expect(unknownTags()).toMatchObject({ properties: { tag: { not: { enum: [1, 5, 6] } } } });
});
