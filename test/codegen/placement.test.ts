import { expect, test } from "vitest";
import { messageRuler, structRuler } from "../../codegen/emit/manual/ruler.ts";
import { rulerSize } from "../../codegen/emit/manual/ruler-size.ts";
import { frameOf } from "../../codegen/model/frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { typeNamed } from "../../codegen/model/measure.ts";
import type { SequenceStep } from "../../codegen/model/model.ts";
import { placementOf } from "../../codegen/model/placement.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { familiesWithEnds } from "../../codegen/stream/frame-ends.ts";
import { completed } from "../support/short-schema.ts";

test("positions go on from the header to the fields, and the first field of a byte decides its order", () => {
  const { version, family } = lowered(`{ versions: [bit],
    frame: { byteOrder: little, bitOrder: little, header: { urgent: bool, kind: tag<u16> } },
    messages: { M: { tag: 1, fields: { a: u7, b: u3, all: "list<u8, u3>", fill: align<1>, c: u16 } } } }`);
  const rows = frameOf(family)
    .messages.get("M")
    ?.parts.map(({ name, step }) => {
      const { form, startBit, endBit, bitOrder, integerOrder } = placementOf(step, version);
      return [name, form, startBit, endBit, bitOrder, integerOrder];
    });
  expect(rows).toEqual([
    ["urgent", "number", 0, 1, "big", "big"],
    ["kind", "shifted", 1, 1, "big", undefined],
    ["a", "number", 1, 0, "big", "big"],
    ["b", "number", 0, 3, "little", "little"],
    ["all", "bitwise", 3, undefined, "little", "little"],
    ["fill", "bitwise", undefined, 0, "little", "little"],
    ["c", "whole", 0, 0, "big", undefined],
  ]);
});

test("a reader of streams reads the length behind an unknown tag in its own order", () => {
  const { model } = lowered(`{ frame: { header: { kind: tag<u8>, size: length<u16le> } },
    messages: { M: { tag: 1, fields: { a: u3, b: u5 } } } }`);
  const { instructions } = familiesWithEnds(model)[0]!.end;
  expect(instructions.filter((read) => read.op === "read" && read.bits === 16)).toMatchObject([{ order: "little" }]);
});

test("the manual shows zeros only where a frame has them: before the trailer, and not after a struct", () => {
  const { version, family } = lowered(`{ versions: [bit], frame: { tag: u8, trailer: { stop: u8 } },
    types: { S: { struct: { on: bool, n: u8 } } }, messages: { M: { tag: 1, fields: { s: S } } } }`);
  const struct = structRuler(typeNamed("S", version).step as SequenceStep, version);
  expect(rulerSize(struct)).toBe("9 bits");
  const segments = messageRuler(family, "M", version).segments.map(({ name, start }) => `${start} ${name}`);
  expect(segments).toEqual(["0 tag", "8 s.on", "9 s.n", "17 fill", "24 stop"]);
});

function lowered(schema: string) {
  const loaded = loadSchema(JSON.stringify(completed(schema)), "schema.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const model = lowerSchema(loaded.document);
  const version = model.versions[0]!;
  return { model, version, family: version.families[0]! };
}
