import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { emitKaitai } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import type { Value } from "../../codegen/interpret/value.ts";
import { hexOf } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { newDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { tries } from "../support/effort.ts";
import { root, runProgram } from "../support/run-program.ts";
import { anySeed } from "../support/seed.ts";
import { completed } from "../support/short-schema.ts";

const safe = { min: 1n - 2n ** 53n, max: 2n ** 53n - 1n };
const [signed, unsigned] = [
  (bits: number) => BigInt.asIntN.bind(BigInt, bits),
  (bits: number) => BigInt.asUintN.bind(BigInt, bits),
];

/** Each field with what its bytes make of a number, and the numbers that it accepts. */
const fields: readonly (readonly [object, (number: bigint) => bigint, typeof safe?])[] = [
  ...["i64", "i64le", "i53", "z64", "i64?", "list<u8, i64>"].map((type) => [{ type }, signed(64)] as const),
  ...["u64", "u64le", "u53", "v64", "u64?", "list<u8, u64>"].map((type) => [{ type }, unsigned(64)] as const),
  [{ type: "i56" }, signed(56)],
  [{ type: "u56" }, unsigned(56)],
  [{ type: "v32" }, unsigned(32)],
  [{ type: "i64", range: "-4294967296..5" }, signed(64), { min: -(2n ** 32n), max: 5n }],
];

const edges = [0n, 31n, 32n, 33n, 52n, 53n, 54n, 55n, 63n].flatMap((bit) =>
  [-1n, 0n, 1n].flatMap((step) => [2n ** bit + step, step - 2n ** bit]),
);
const random = fc.tuple(fc.bigInt(-(2n ** 63n), 2n ** 63n), fc.nat(40)).map(([bits, shift]) => bits >> BigInt(shift));
const numbers = [...edges, ...(await fc.sample(random, { seed: anySeed(), numRuns: tries(50) }))];

test("Kaitai's own runtime for JavaScript gives each wide number exactly, or refuses it", () => {
  const messages = fields.map(([value], tag) => [`M${tag}`, { tag, fields: { value } }]);
  const schema = completed(JSON.stringify({ messages: Object.fromEntries(messages) }));
  const model = lowerSchema(documentOf(JSON.stringify(schema), "wide.yaml"));
  const ksy = join(newDirectory(), "wide.ksy");
  const files = emitKaitai(model, { sourceName: "wide.yaml" });
  writeFileSync(ksy, files.find(({ name }) => name.startsWith("kaitai/javascript/"))?.text ?? "");
  const cases = fields.flatMap(([field, fitted, { min, max } = safe], tag) =>
    numbers.map(fitted).map((number) => {
      const value: Value = JSON.stringify(field).includes("list<") ? [number] : number;
      const { bytes } = writeFrame(model.versions[0]!, "m", { type: `M${tag}`, value });
      return { field, hex: hexOf(bytes), read: number < min || number > max ? "refused" : String(number) };
    }),
  );
  const program = join(import.meta.dirname, "kaitai-javascript.child.ts");
  const { status, stdout, stderr } = runProgram(program, [ksy, ...cases.map(({ hex }) => hex)], root);
  expect(status, stderr).toBe(0);
  const lines = stdout.split("\n");
  expect(cases.map((one, index) => ({ ...one, read: lines[index] }))).toEqual(cases);
});
