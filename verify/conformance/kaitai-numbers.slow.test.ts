/** Numbers that Kaitai Struct does not have are computed by expressions, whose types differ between the languages. */
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { emitKaitai } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { completed } from "../../test/support/short-schema.ts";
import { languages } from "./languages.ts";
import { runLanguage } from "./run-language.ts";
import { type Subject, subjectsOf } from "./subjects.ts";

const numbers = [
  [{ type: "v32" }, [0, 127, 128, 300, 2 ** 31 - 1]],
  [{ type: "z32" }, [0, -1, 64, -65, 2 ** 31 - 1, -(2 ** 31)]],
  [{ type: "v64" }, [1n, 2n ** 31n, 1_767_225_600_000n, 2n ** 63n - 1n]],
  [{ type: "z64" }, [-1n, 2n ** 31n, -1_767_225_600_000n, 2n ** 63n - 1n, -(2n ** 63n)]],
  [{ type: "i24" }, [-1, 2 ** 23 - 1, -(2 ** 23)]],
  [{ type: "u40" }, [1, 2 ** 31, 2 ** 40 - 1]],
  [{ type: "u48" }, [1_767_225_600_000, 2 ** 48 - 1]],
  [{ type: "i48" }, [-1, -1_767_225_600_000, -(2 ** 47)]],
  [{ type: "u56" }, [1_767_225_600_000n, 2n ** 56n - 1n]],
  [{ type: "v32", bytesMax: 4, overlong: "reject" }, [0, 2 ** 28 - 1]],
  [{ type: "u8", longer: ["u16", "u32", "u53"], overlong: "reject" }, [252, 253, 2 ** 32 - 1, 2 ** 53 - 1]],
] as const;

/** Each frame has its number a second time, as a plain `i64`. If the two differ, the reader asks for a byte too many. */
function comparingSubject(): Subject {
  const types = Object.fromEntries(numbers.map(([type], tag) => [`N${tag}`, { ...type, example: 1 }]));
  const messages = numbers.map((_, tag) => [`M${tag}`, { tag, fields: { joined: `N${tag}`, plain: "i64" } }]);
  const schema = completed(stringify({ types, messages: Object.fromEntries(messages) }), "joined");
  const [subject] = subjectsOf("joined.yaml", stringify(schema), () => []) as [Subject];
  // The last file is that for Java, whose names suit all languages.
  const ksy = parse(emitKaitai(subject.model, { sourceName: "joined.yaml" }).at(-1)!.text);
  const bodies = Object.values<{ seq: object[] }>(ksy.types).filter(({ seq }) => /"plain"/.test(JSON.stringify(seq)));
  expect(bodies).toHaveLength(numbers.length);
  for (const { seq } of bodies) seq.push({ id: "missing", size: "joined.value.as<s8> == plain.as<s8> ? 0 : 1" });

  const frameOf = (tag: number, joined: number | bigint, plain: bigint) => ({
    id: `${numbers[tag]![0].type} ${joined}`,
    frame: writeFrame(subject.version, "m", { type: `M${tag}`, joined, plain }, {}).bytes,
  });
  const cases = numbers.flatMap(([, values], tag) => values.map((value) => ({ tag, value })));
  const vectors = cases.map(({ tag, value }) => frameOf(tag, value, BigInt(value)));
  const unequal = cases.map(({ tag, value }) => frameOf(tag, value, BigInt(value) ^ (2n ** 40n)));
  return {
    ...subject,
    ksy: stringify(ksy),
    vectors: vectors.map((one) => ({ ...one, message: undefined, decodeOnly: true, expected: undefined })),
    refusals: unequal.map((one) => ({ ...one, code: "ERR_WIRE_TRUNCATED", rule: undefined })),
  };
}

test.for(languages)("readers in $name compute varints and numbers of odd widths", async (language, { skip }) => {
  const { buildWriters: _, ...reader } = language;
  const { failures, isSkipped, toolchain } = await runLanguage(reader, [comparingSubject()]);
  skip(isSkipped && process.env["CI"] === undefined, toolchain);
  expect({ failures, isSkipped }).toEqual({ failures: [], isSkipped: false });
});
