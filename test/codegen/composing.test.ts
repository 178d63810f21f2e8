import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { renderExplanation } from "../../codegen/explain/render-explanation.ts";
import { shownContent } from "../../codegen/interpret/forms.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { hexOf, type ValueRecord } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { decodeText, encodeText } from "../../codegen/model/encodings.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

/** The bytes here are worked out from the schemas without the generator. Vectors then hold every codec to the interpreter. */
const models = { open: modelOf("open"), composed: modelOf("composed") };

function modelOf(name: string): Model {
  const file = join(import.meta.dirname, `emit/steps/${name}.yaml`);
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return lowerSchema(loaded.document);
}

function bytes(hex: string): Uint8Array {
  return Uint8Array.from(Buffer.from(hex.replaceAll(" ", ""), "hex"));
}

function written(schema: keyof typeof models, message: ValueRecord, family = "client"): string {
  return hexOf(writeFrame(models[schema].versions[0]!, family, message).bytes);
}

const unlisted = { type: "Unlisted", id: 7, kind: -16, keyLength: 1, bytes: bytes("6b 76") };
const row = { id: 9, cells: [3, 4], own: 8 };
const table = { type: "Table", revision: 1, columns: 2, hasLabels: false, unit: "Metres", widths: [1, 2] };
const oldRow = { ...row, old: 5, scale: 6 };
const attitude = { roll: 1, pitch: 2, name: "" };

test.each<[string, keyof typeof models, ValueRecord, string]>([
  ["an unlisted tag, with the lengths of its header", "open", unlisted, "07 f0 01 0003 6b76 7e"],
  [
    "negative tags and enums",
    "open",
    {
      type: "Close",
      id: 1,
      status: "Lost",
      first: "Down",
      second: "Up",
      change: { unknown: -128, bytes: bytes("aa") },
    },
    "01 fe 00 0007 fffc f1 80 01 aa 7e",
  ],
  [
    "a range of tags, and of an enum's numbers",
    "open",
    { type: "Failure", id: 1, kind: 0x72, status: { unknown: -3 }, reason: "é" },
    "01 72 00 0005 fffd e900 7e",
  ],
  [
    "rows that see the header and their table",
    "composed",
    { ...table, rows: [oldRow] },
    "01 01 000c 02 00 01 0102 01 09 0304 05 06 08",
  ],
  [
    "the same with other outer fields",
    "composed",
    {
      ...table,
      revision: 2,
      hasLabels: true,
      unit: "Hours",
      title: "t",
      rows: [{ ...row, quality: 7, label: "l", scale: 6 }],
    },
    "02 01 0013 02 01 03 0174 0102 01 09 0304 07 016c 00000006 08",
  ],
  [
    "fields of an earlier struct",
    "composed",
    {
      type: "Note",
      revision: 0,
      kind: 3,
      flags: { hasText: false, width: 9 },
      number: 4,
      extra: { type: "Sized" },
      late: 6,
    },
    "00 03 0004 09 04 01 06",
  ],
  [
    "padding that is kept",
    "composed",
    { type: "Padded", revision: 0, name: "", pad: bytes("00 ff"), after: 1 },
    "00 05 0005 00 00ff00 01",
  ],
  [
    "values without trailing zeros, in the byte order of their own file",
    "composed",
    {
      type: "Trimmed",
      revision: 0,
      samples: [attitude, { ...attitude, roll: 0, pitch: 0 }],
      roll: 0,
      pitch: 0,
      name: "",
      after: 7,
    },
    "00 06 0009 02 03010002 00 01 00 07",
  ],
])("%s", (_, schema, message, hex) => {
  expect(written(schema, message)).toBe(hex.replaceAll(" ", ""));
  expect(readFrame(bytes(hex), models[schema], "client").value).toEqual(message);
});

test.each<[keyof typeof models, string, string]>([
  ["open", "07 01 01 0002 e9 7e", "ERR_WIRE_INVALID_TEXT 5 Get.key is not valid ascii"],
  [
    "composed",
    "00 04 0008 0105 0701 0701 0701",
    "ERR_WIRE_TOO_DEEP 12 Nested.chain.next.next.next is nested more than 3 deep",
  ],
  ["composed", "00 03 0002 0a 04", "ERR_WIRE_UNKNOWN_DISCRIMINATOR 5 Note.number has no type if flags.width is 10"],
  [
    "composed",
    "00 06 0008 00 05 0000000002 07",
    "ERR_WIRE_OUT_OF_RANGE 8 Trimmed.pitch is 131072, the largest is 100000",
  ],
  [
    "composed",
    "00 06 000e 00 0b 0000000000000000000001 07",
    "ERR_WIRE_TRAILING_BYTES 16 Trimmed ends at byte 16, the bytes go on to 17",
  ],
])("%s refuses %s", (schema, hex, text) => {
  const { problem } = readFrame(bytes(hex), models[schema], "client");
  expect(`${problem?.code} ${problem?.offset} ${problem?.message}`).toBe(text);
});

test.each<[keyof typeof models, ValueRecord, string]>([
  ["open", { ...unlisted, kind: 1 }, ".kind is 1, which another message has"],
  ["open", { type: "Get", id: 1, key: "é" }, ".key has a character that ascii lacks"],
  ["composed", { ...table, rows: [{ ...oldRow, cells: [1] }] }, ".rows[0].cells does not fit columns, which is 2"],
  ["composed", { ...table, rows: [{ ...oldRow, quality: 1 }] }, ".rows[0].quality does not fit revision"],
  [
    "composed",
    { type: "Padded", revision: 0, name: "ab", pad: bytes("ff ff"), after: 1 },
    ".pad has 2 bytes, but only 1 fit",
  ],
])("%s cannot write %o", (schema, message, text) => {
  expect(() => written(schema, message)).toThrow(text);
});

test("explain shows the values whose bytes are left out, and goes on after them", () => {
  const frame = bytes("00 06 0004 00 01 05 07");
  const text = renderExplanation(readFrame(frame, models.composed, "client"), frame, models.composed);
  expect(text).toMatch(
    /6 {2}05 +Trimmed\.roll +5 .*\n +7 +Trimmed\.pitch +0 \(left out\).*\n.*\n +7 {2}07 +Trimmed\.after +7/,
  );
});

test("explain shows the bytes that are no UTF-8 as bytes", () => {
  const step = { kind: "bytes", form: "utf8", encoding: "utf-8-escaped", extent: { kind: "end", before: 0 } } as const;
  const content = bytes("6b e9 c3a9");
  expect(shownContent(step, content, decodeText(content, step.encoding))).toBe('"k\\xe9é"');
});

describe("encodings", () => {
  const all = Uint8Array.from({ length: 256 }, (_, byte) => byte);

  test.each(["windows-1250", "windows-1251", "windows-1252", "iso-8859-2", "iso-8859-15", "koi8-r"])(
    "%s has the characters of the Encoding Standard",
    (encoding) => {
      for (const byte of all) {
        const expected = new TextDecoder(encoding).decode(Uint8Array.of(byte));
        // The standard gives control characters to the bytes that Windows leaves unassigned.
        const isUnassigned = encoding.startsWith("windows") && /[\x80-\x9f]/.test(expected);
        expect(decodeText(Uint8Array.of(byte), encoding)).toBe(isUnassigned ? undefined : expected);
      }
    },
  );

  test.each(["latin1", "ibm437", "utf-8-escaped", "utf-16le", "utf-16be", "windows-1252"])(
    "what %s reads comes back as the same bytes",
    async (encoding) => {
      const piece = fc.oneof(
        fc.uint8Array({ maxLength: 4 }),
        fc.constantFrom(bytes("f48fba80"), bytes("c3a9"), bytes("d83dde00")),
      );
      await fc.assert(
        fc.property(fc.array(piece), (pieces) => {
          const some = Buffer.concat(pieces);
          const text = decodeText(some, encoding);
          if (text === undefined) expect(encoding).toMatch(/^utf-16|^windows/);
          else expect(hexOf(encodeText(text, encoding) ?? all)).toBe(hexOf(some));
        }),
      );
    },
  );
});
