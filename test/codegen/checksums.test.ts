import { readFileSync } from "node:fs";
import { deflateSync } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { customFunctions } from "../../codegen/emit/custom-functions.ts";
import { resolveProjection } from "../../codegen/evolution/projected-version.ts";
import { projectVersion } from "../../codegen/evolution/projection.ts";
import { digestsOf } from "../../codegen/evolution/views.ts";
import { checksum } from "../../codegen/interpret/functions.ts";
import { crcText, namedChecksums } from "../../codegen/model/checksums.ts";
import { parseCrc } from "../../codegen/model/crc-parameters.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { planChecksum } from "../../codegen/plan/checksums.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import * as wire from "../../runtime/wire/index.ts";

const reference = readFileSync(new URL("../../docs/reference/schema-frames.md", import.meta.url), "utf8");
const documented = [...reference.matchAll(/^\| (`[a-z].*?) \| `(0x[0-9a-f]+)` \|/gm)].flatMap(
  ([, names = "", check = ""]) => names.split(", ").map((name) => [name.slice(1, -1), BigInt(check)] as const),
);

test("the reference lists every checksum of the language", () => {
  expect(documented.map(([name]) => name)).toEqual([...namedChecksums.keys()]);
});

test.each(documented)("%s gives its check value, in the interpreter and in the runtime", (name, check) => {
  const text = Buffer.from("123456789");
  expect([interpreted(name, text), computed(name, text)]).toEqual([check, check]);
  const long = Buffer.alloc(6_000, 0xff);
  expect(computed(name, long)).toBe(interpreted(name, long));
});

test("the runtime computes any CRC as its definition says", async () => {
  const crc = fc.integer({ min: 1, max: 64 }).chain((width) => {
    const number = fc.bigInt(0n, 2n ** BigInt(width) - 1n);
    const numbers = { width: fc.constant(width), poly: number, init: number, xorout: number };
    return fc.record({ ...numbers, refin: fc.boolean(), refout: fc.boolean() });
  });
  await fc.assert(
    fc.property(crc, fc.uint8Array({ maxLength: 40 }), (parameters, bytes) => {
      const name = crcText({ kind: "crc", ...parameters });
      expect(computed(name, bytes)).toBe(interpreted(name, bytes));
    }),
  );
});

test("a line of a catalogue can be pasted, and its test values are verified", () => {
  const x25 = "width=16 poly=0x1021 init=0xffff refin=true refout=true xorout=0xffff";
  const genibus = x25.replaceAll("true", "false");
  expect(parseCrc(`${x25} check=0x906e residue=0xf0b8 name="CRC-16/IBM-SDLC"`)).toEqual(parseCrc(x25));
  expect(parseCrc(`${genibus} check=0xd64e residue=0x1d0f`)).toEqual(parseCrc(genibus));
  expect(parseCrc(`${x25} check=0x6f91`)).toMatchObject({ problem: "these parameters give check=0x906e, not 0x6f91" });
  expect(parseCrc(`${x25} residue=0`)).toMatchObject({ problem: "these parameters give residue=0xf0b8, not 0" });
});

test("Adler-32 is that of zlib", () => {
  const bytes = Uint8Array.from({ length: 20_000 }, (_, index) => 255 - (index % 7));
  expect(computed("adler-32", bytes)).toBe(BigInt(deflateSync(bytes).subarray(-4).readUInt32BE()));
});

test("a function keeps its name beside the checksums of the language", () => {
  const document = schemaWith("check<u16, crc16Modbus>", "functions: ./own.ts");
  expect(customFunctions(lowerSchema(document)).checksums).toEqual(["crc16Modbus"]);
});

test("a lock knows a CRC by its parameters, and notices what it covers", () => {
  const digest = (type: string) => digestsOf(resolveProjection(projectVersion(schemaWith(type), 1))).wire;
  const spelled = "crc(poly=0x8005, width=16, init=65535, refin=true, refout=true, xorout=0)";
  expect(digest(`check<u16, ${spelled}>`)).toBe(digest("check<u16, crc-16/modbus>"));
  expect(digest("check<u32, crc-32>")).toBe(digest("check<u32, crc32>"));
  const others = ["crc-16/modbus", "crc-16/arc", "crc-16/arc, first", "crc-16/arc, first..", "sum-16"];
  expect(new Set(others.map((one) => digest(`check<u16, ${one}>`))).size).toBe(others.length);
});

function schemaWith(type: string, more = "") {
  const fields = `{ first: { type: u8, example: 1, doc: A number. }, sum: "${type}", last: { type: u8, example: 2, doc: A number. } }`;
  const text = `protocol: sums\ndoc: Sums.\nframe: { tag: u8 }\n${more}\nmessages: { any: { One: { tag: 1, doc: One., fields: ${fields} } } }`;
  const loaded = loadSchema(text, "sums.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return loaded.document;
}

function interpreted(name: string, bytes: Uint8Array): bigint {
  return BigInt(String(checksum({}, name)(bytes)));
}

/** Makes the function as generated code does. */
function computed(name: string, bytes: Uint8Array): bigint {
  const plan = planChecksum(name);
  const compute: wire.Checksum =
    plan.kind === "made"
      ? Reflect.apply(Reflect.get(wire, `${plan.maker}Checksum`), undefined, plan.parameters)
      : wire.crc32;
  return BigInt(String(compute(bytes)));
}
