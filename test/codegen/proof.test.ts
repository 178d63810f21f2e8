import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../cli/command.ts";
import { generateCommand } from "../../cli/generate/generate.ts";
import { plain } from "../../codegen/paint.ts";
import type { ProvenSchema } from "../../codegen/proof/failures.ts";
import { proveSchema } from "../../codegen/proof/prove-schema.ts";
import type { Diagnostic } from "../../codegen/schema/diagnostics.ts";
import * as wire from "../../runtime/wire/index.ts";
import { load, textOf } from "../../verify/conformance/random-schemas/examined.ts";
import { sharedDirectory } from "../support/directories.ts";
import { completed } from "../support/short-schema.ts";

const folder = sharedDirectory();

/** What `check` says, each with the line that it points at. */
function said(schema: string, runtime: object = wire, change = (one: ProvenSchema) => one): readonly string[] {
  const loaded = load(completed(schema));
  const found = loaded.ok ? proveSchema(change({ ...loaded, file: "s.yaml" }), runtime) : loaded.diagnostics;
  return found.map(shown);
}

function shown({ severity = "error" as never, rule, sourceLine, message, hint }: Diagnostic): string {
  return `${severity} ${rule} at ${sourceLine.trim()} ${message} | ${hint}`;
}

const holding = (all: string) =>
  `messages: { A: { tag: 1, fields: { text: string<u8>, fill: align<2> } }, M: { tag: 2, fields: { ${all} } } }`;
const two = "messages: { A: { tag: 1, fields: { n: u8 } }, B: { tag: 2, fields: { n: u16 } } }";

// The generator has no known fault, so these tests put one into the runtime or the document.
test("a decoder that reads a vector wrongly is an error at its message", () => {
  expect(said(two)).toEqual([]);
  expect(said(two, { ...wire, readU16: () => 9 })).toEqual([
    expect.stringMatching(
      /^error G001 at B: B: the decoder reads 020001 as another value: .*"n":9.* \| describe these bytes/,
    ),
  ]);
});

test("an encoder that writes other bytes is only a warning, because a program may only decode", () => {
  const writeU16 = (target: wire.Target, at: number) => wire.setU16(target, at, 9);
  expect(said(two, { ...wire, writeU16 })).toEqual([
    expect.stringMatching(/^warning G002 at B: B: the encoder writes \w+ in place of 020001/),
  ]);
});

test("a message that cannot be planned is an error at that message", () => {
  const broken = (schema: ProvenSchema) => {
    const document = structuredClone(schema.document);
    Object.assign(document.messages["m"]?.["B"]?.fields?.["n"] ?? {}, { when: "gone=1" });
    return { ...schema, document };
  };
  expect(said(two, wire, broken)).toEqual([
    expect.stringMatching(/^error G001 at B: no codec can be generated for B: /),
  ]);
});

test("generate prints a failure at its message, and writes nothing", async () => {
  const schema = completed(
    `{ functions: ./own.js, messages: { A: { tag: 1 }, B: { tag: 2, fields: { n: { type: function<odd>, example: 1 } } } } }`,
  );
  writeFileSync(join(folder, "s.yaml"), textOf(schema));
  writeFileSync(
    join(folder, "own.js"),
    "export const odd = { read() {}, sizeMax() { throw new Error('no size'); }, write() {} };",
  );
  const errors: string[] = [];
  const output = { print: () => {}, printError: (text: string) => errors.push(text), paint: plain, paintError: plain };
  const args = [join(folder, "s.yaml"), "--out", join(folder, "out"), "--emit", "vectors"];
  expect(await runCommand("hawser", () => generateCommand.run(args, output), output)).toBe(1);
  expect(errors.join()).toMatch(/s\.yaml:\d+:5 G001 codec: no code can be generated for B: no size/);
  expect(readdirSync(folder).sort()).toEqual(["own.js", "s.yaml"]);
});

const versions = "versions: [byte, byte], frame: { version: u8, tag: u8 }";
const fields = (text: string, others = "frame: { tag: u8 }") =>
  `{ ${others}, messages: { M: { tag: 1, fields: { ${text} } } } }`;

test.each<[string, RegExp]>([
  [
    "messages: { M: { tag: [1, 2], fields: { tag: u16 } } }",
    /^error N003 at tag: M has several tags, so its property "tag" says which one a frame has/,
  ],
  ["messages: { M: { unknown: keep, fields: { tag: u8 } } }", /^error N003 at tag:/],
  [
    fields('a: u8, x: "check<u16, crc-16/modbus>", b: u8, y: "check<u16, crc-16/modbus, a>"'),
    /^error P002 at .* it covers "x", which covers it too/,
  ],
  [
    fields("kind: { type: u8, removed: 2, default: 1 }, extra: { type: u8, when: kind=1 }", versions),
    /^error P002 at when: kind=1 "kind" is removed in version 2, .* \| write removed: 2 on "extra" too/,
  ],
  [
    fields("kind: { type: u8, removed: 2, default: 1 }, extra: { type: u8, by: kind, cases: { 2: bool } }", versions),
    /^error P002 at by: kind "kind" is removed in version 2/,
  ],
  [
    fields('a: { type: u8, removed: 2, default: 1 }, b: u8, sum: "check<u8, xor-8, a>"', versions),
    /^error P002 .* "a" is removed in version 2/,
  ],
  [
    fields("on: bool, x: { type: u8, when: on=false }"),
    /^error P002 .* \| give "on" an integer type .* write when: on=0$/,
  ],
  [
    fields("on: bool, x: { type: u8, when: rest }", "versions: [bit]"),
    /^error K020 at x: "x" \(u8\) starts inside a byte in version 1, after "on" \| fill the byte before it/,
  ],
  [
    fields("s: S", "types: { S: { union: u4, cases: { A: { tag: 1 } } } }"),
    /^error P009 .* \| write two fields: kind: u4, and one with by: kind/,
  ],
  [
    fields('n: u4, all: "list<n, u3>"'),
    /^error K020 at all: M ends at a bit offset that differs .* \| .* fill: align<1>$/,
  ],
  [
    fields('n: u3, all: "list<n, i15>", pad: align<4>'),
    /^error K020 at pad: .* \| fill the byte directly before "pad": fill: align<1>$/,
  ],
  [fields("a: { type: u8, when: rest }, pad: align<2>"), /^error T005 at pad: .* \| move both into a struct/],
  [
    fields("u: U", "types: { U: { union: u8, size: u8, unknown: keep, cases: { Unknown: { tag: 1 } } } }"),
    /^warning N002 at Unknown: C and Rust cannot be generated/,
  ],
  [fields("n: u4, length: length<u10>, m: u2"), /^error K020 at length: "length" counts bytes, but ends inside one/],
  [
    fields('all: "list[2, S]"', "frame: { tag: u8, byteOrder: little }, types: { S: { struct: { a: u4, b: u16 } } }"),
    /^error K021 at all: "all" has a u16 of the order little among bits of the order big \| write u16be/,
  ],
  [
    "{ frame: { tag: u8, trailer: { n: u8 } }, messages: { A: { tag: 1 }, B: { tag: 2, fields: { m: message<u8> } } } }",
    /^error T004 .* one inside another has no trailer/,
  ],
  [
    fields('l: "list<u8, S>"', "types: { S: { struct: { a: u8, b: { type: u8, when: rest } } } }"),
    /^warning T005 at l: "l" holds a field with when: rest, which would read the bytes of the next element/,
  ],
  [
    fields("s: S, t: u8", "types: { S: { struct: { a: u8, b: { type: u8, when: rest } } } }"),
    /^warning T005 at s: .* would read the bytes of "t"/,
  ],
  [
    fields("kind: u8, x: { type: u8, by: kind, cases: { 2: bool }, since: 2, default: 1 }", versions),
    /^warning V010 at x: readers of a version without "x" see its default/,
  ],
  [holding("m: message<v32>"), /^warning P002 at m: .* encoders refuse a length above 127/],
  [holding("size: length<v32>, m: message<u16>"), /^warning P002 at size: .* encoders refuse a length above 127/],
  [
    fields("a: u1, b: u16le, c: u7, on: bool, d: u16le", "versions: [bit]"),
    /^warning K021 at b: .* begin at a whole byte$/,
  ],
  [fields('a: bit, b: u16le, c: u7, d: "list<u8, u8>"', "versions: [bit]"), /^warning K021 at b: /],
  [fields("a: u4, text: string<u16le>", "versions: [bit]"), /^error K020 at text: .* fill the byte before it/],
  [
    fields(
      't: { type: "sized<u8, Z>", trailingZeros: omit }',
      'types: { Z: { struct: { a: u8, sum: "check<u8, sum-8, a>" } } }',
    ),
    /^error P012 .* Z has a length or a checksum/,
  ],
  [fields("a: u4, b: u16le, c: u4"), /^warning K021 at b: "b" begins inside a byte, .* not the order of u16le/],
  [
    fields('k: { type: "string[4]", fill: 32 }, x: { type: u8, by: k, cases: { "fmt ": bool, data: bool } }'),
    /^warning P002 at x: the text that decides "x" is never "fmt "/,
  ],
  [fields('k: "string[2]", x: { type: u8, when: k=abc }'), /^warning P002 at x: .* is never "abc"/],
  [
    fields("s: S", "types: { S: { struct: { a: u4, text: string<u8>, b: u4 } } }"),
    /^error K020 at text: "text" .* starts inside a byte/,
  ],
  [fields("s: S", "types: { S: { depth: 2, struct: { next: S?, a: u2 } } }"), /^error K020 at a: S ends inside a byte/],
  [fields("on: bool, n: u7"), /^error K020 at n: .* \| "on" is a bool, which takes a byte; a flag of one bit is a bit/],
  [fields('all: "list<rest, u6>"'), /^error K020 at all: .* read bytes<rest> and split it/],
  [fields("a: u4, f: { type: f32, example: 1 }, b: u4"), /^error K020 at f: .* \| read it as u32/],
  [
    fields('on: bool, all: { type: "list<u8, string<v32>>", example: [a] }', "versions: [bit]"),
    /^error K020 at all: "all" .* starts inside a byte in version 1, after "on"/,
  ],
  [fields("k: bit, x: { type: u7, by: k, cases: { 1: i7 } }"), /^error P002 .* for cases, give it an integer type/],
  [
    fields("a: u4, mode: { type: u4, since: 2, default: 0 }, b: u8, c: u8", versions),
    /^error V004 at b: .* keep their constant beside "mode" with removed: 2$/,
  ],
])("%s", (schema, expected) => {
  expect(said(schema)).toEqual([expect.stringMatching(expected)]);
});
