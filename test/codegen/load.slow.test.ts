import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { schemaLengthMax } from "../../codegen/schema/schema-source.ts";
import { documentOf } from "../support/document-of.ts";
import { tries } from "../support/effort.ts";
import { minimalSchema } from "./minimal-schema.ts";
import { ownSchemas, protocolSchemas } from "./project-schemas.ts";

const root = new URL("../../", import.meta.url);

function rendered(text: string): string {
  const result = loadSchema(text, "bad.yaml");
  return result.ok ? "" : renderDiagnostics(result.diagnostics);
}

describe("loadSchema", () => {
  test.each(ownSchemas)("finds nothing wrong with %s", (path) => {
    expect(rendered(readFileSync(new URL(path, root), "utf8"))).toBe("");
  });

  test("keeps the order of types, families, messages and fields", () => {
    const document = documentOf(readFileSync(new URL("schema/messages.yaml", root), "utf8"));
    expect(Object.keys(document.messages)).toEqual(["client", "server"]);
    expect(Object.keys(document.messages["client"]?.["ClientRequest"]?.fields ?? {})).toEqual([
      "requestId",
      "lowestPendingRequestId",
      "payload",
      "createdAt",
      "idempotencyKey",
      "caller",
    ]);
  });

  test("keeps every digit of a 64-bit number, and gives a number where one is exact", () => {
    const { types } = documentOf(
      minimalSchema({
        types: `
          Small: { type: i64, not: [0, 9223372036854775807], example: 9007199254740991, doc: "A number." }
          Large: { type: i64, example: -9223372036854775808, doc: "A number." }`,
        fields: `
          small: Small
          large: Large`,
      }),
    );
    expect(types["Small"]).toMatchObject({ not: [0, 9223372036854775807n], example: 9007199254740991 });
    expect(types["Large"]).toMatchObject({ example: -9223372036854775808n });
  });

  test("reads tags in hexadecimal", () => {
    const document = documentOf(readFileSync(new URL("examples/key-value/kv.yaml", root), "utf8"));
    expect(document.messages["command"]?.["Set"]?.tag).toBe(0x53);
  });

  test("accepts lines that end as on Windows, and shows them without their end", () => {
    const text = minimalSchema({ more: "zebra: 1" }).replaceAll("\n", "\r\n");
    expect(rendered(text)).toMatch(/^bad\.yaml:\d+:1 S011 key: unknown key "zebra"\n +\|\n\d+ \| zebra: 1\n/);
  });

  test("accepts a byte order mark", () => {
    expect(rendered(`\ufeff${minimalSchema({})}`)).toBe("");
  });

  test("refuses a file that is too large before it parses it", () => {
    const text = minimalSchema({}) + "#".repeat(schemaLengthMax);
    expect(rendered(text)).toContain(`S006 too large: the file has ${text.length} characters, the limit is 16777216`);
  });

  test.each(["[", "{a: ", "- ", "? ", "[[[{"])("survives %j a hundred thousand times", (text) => {
    expect(rendered(text.repeat(100_000))).toContain("S006 too large: collections nest at most 32 deep");
  });

  test("does not take a key for the prototype of an object", () => {
    expect(rendered(minimalSchema({ more: "__proto__: { polluted: true }" }))).toContain('unknown key "__proto__"');
    expect(({} as { polluted?: boolean }).polluted).toBeUndefined();
  });

  test("does not find types, families and keys among the members that every object has", () => {
    expect(rendered(minimalSchema({ fields: "a: constructor\nb: hasOwnProperty" }))).toContain(
      'there is no type "constructor"',
    );
    expect(rendered(minimalSchema({ more: "toString: 1" }))).toContain('unknown key "toString"');
    const text = minimalSchema({}).replace("  client:", "  constructor:");
    expect(rendered(text)).toContain('N002 reserved name: every object of JavaScript has a "constructor"');
  });

  test("reports everything that is wrong, in the order of the file", () => {
    const text = minimalSchema({ fields: "a: Missing\n          b: u99\n          c: string", more: "zebra: 1" });
    const result = loadSchema(text, "bad.yaml");
    if (result.ok) throw new Error("the schema is bad");
    expect(result.diagnostics.map(({ rule }) => rule)).toEqual(["T002", "T002", "T001", "S011"]);
    expect(result.diagnostics.map(({ line }) => line)).toEqual(
      result.diagnostics.map(({ line }) => line).toSorted((a, b) => a - b),
    );
  });

  test("throws nothing, and points into the text, whatever is done to a schema", async () => {
    const sources = ownSchemas.map((path) => readFileSync(new URL(path, root), "utf8"));
    const pieces = [
      "{",
      "}",
      "[",
      "]",
      ":",
      ", ",
      "\n",
      "  ",
      '"',
      "'",
      "?",
      "<",
      ">",
      "0",
      "-",
      "#",
      "&a ",
      "*a",
      "!t ",
      "null",
      "\t",
    ];
    const edit = fc.record({
      at: fc.nat(),
      length: fc.nat({ max: 12 }),
      insert: fc.oneof(fc.constantFrom(...pieces), fc.constantFrom("type", "u8", "since: 2", "removed: 1", "example")),
    });
    await fc.assert(
      fc.property(fc.constantFrom(...sources), fc.array(edit, { minLength: 1, maxLength: 3 }), (source, edits) => {
        const text = edits.reduce((before, { at, length, insert }) => {
          const start = at % before.length;
          return before.slice(0, start) + insert + before.slice(start + length);
        }, source);
        const result = loadSchema(text, "bad.yaml");
        if (result.ok) return;
        expect(result.diagnostics.length).toBeGreaterThan(0);
        const lines = text.split(/\r\n|\n|\r/);
        for (const { line, column, length, sourceLine } of result.diagnostics) {
          expect(lines[line - 1]).toBe(sourceLine);
          expect(column).toBeLessThanOrEqual(sourceLine.length + 1);
          expect(length).toBeGreaterThanOrEqual(1);
        }
        renderDiagnostics(result.diagnostics);
      }),
      { numRuns: tries(150) },
    );
  });

  test("a schema without errors has a model, whatever types its fields get", async () => {
    const sources = protocolSchemas.map((path) => readFileSync(new URL(path, root), "utf8"));
    const types = fc.constantFrom(
      ...[
        "u3",
        "u8",
        "i16",
        "u64",
        "bit",
        "bool",
        "v32",
        "f32",
        "ipv4",
        "uuid",
        "u8?",
        "align<4>",
        "length<u16>",
        "tag<u8>",
      ],
      ...[
        "string<zero>",
        "string<rest>",
        "bytes[4]",
        "string[8]",
        "list<zero, u8>",
        "list<rest, bit>",
        "bytes<length>",
      ],
      ...["sized<u8, string<rest>>", "null<-1, string<i16>>", "null<0, f32>", "check<u32, crc32>", "message<u16>"],
    );
    await fc.assert(
      fc.property(fc.constantFrom(...sources), fc.nat(), types, (source, at, type) => {
        const places = [...source.matchAll(/(?<=\{ type: )(?:"[^"]+"|[^",}]+)/g)];
        const place = places[at % places.length];
        if (place === undefined) throw new Error("every protocol has fields");
        const edited = `${source.slice(0, place.index)}"${type}"${source.slice(place.index + place[0].length)}`;
        const result = loadSchema(edited, "edited.yaml");
        // Most edits are refused, and do not count as runs.
        fc.pre(result.ok);
        expect(lowerSchema(result.document).versions).toHaveLength(1);
      }),
      { numRuns: tries(6) },
    );
  });
});
