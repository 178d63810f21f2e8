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
  [{ type: "v32" }, [0, 127, 128, 300, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1]],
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

function subjectOf(name: string, schema: object): Subject {
  const file = `${name}.yaml`;
  const [subject] = subjectsOf(file, stringify(completed(stringify(schema), name)), () => []) as [Subject];
  // The file for Java or Rust, if there is one, suits all languages.
  const { text } = emitKaitai(subject.model, { sourceName: file }).findLast(
    ({ name }) => !name.includes("/javascript/"),
  )!;
  // The programs that print readings understand few conditions, so these attributes do without `if`.
  const ksy = parse(text, (_, value) => {
    const { id = "", if: condition } = value as { id?: string; if?: string };
    if (id === "fill_bits") return { id, type: "b1" };
    return ["some", "listed", "large"].includes(id) ? { id, size: `${condition} ? 1 : 0` } : value;
  });
  return { ...subject, ksy: stringify(ksy) };
}

type Frames = readonly { id: string; frame: Uint8Array }[];

function withFrames(subject: Subject, complete: Frames, truncated: Frames): Subject {
  return {
    ...subject,
    vectors: complete.map((one) => ({ ...one, message: undefined, decodeOnly: true, expected: undefined })),
    refusals: truncated.map((one) => ({ ...one, code: "ERR_WIRE_TRUNCATED", rule: undefined })),
  };
}

/** Each message has its number a second time, as a plain `i64`. If the two differ, the reader asks for a byte too many. */
function comparing(
  subject: Subject,
  messages: readonly { type: string; plain: bigint }[],
  number = "joined.value",
): Subject {
  const ksy = parse(subject.ksy);
  const bodies = Object.values<{ seq: object[] }>(ksy.types).filter(({ seq }) => /"plain"/.test(JSON.stringify(seq)));
  expect(bodies).toHaveLength(new Set(messages.map(({ type }) => type)).size);
  for (const { seq } of bodies) seq.push({ id: "missing", size: `${number}.as<s8> == plain.as<s8> ? 0 : 1` });
  const framesWith = (flipped: bigint) =>
    messages.map((message) => ({
      id: `${message.type} ${message.plain}`,
      frame: writeFrame(subject.version, "m", { ...message, plain: message.plain ^ flipped }, {}).bytes,
    }));
  return withFrames({ ...subject, ksy: stringify(ksy) }, framesWith(0n), framesWith(2n ** 40n));
}

function joinedSubject(): Subject {
  const types = Object.fromEntries(numbers.map(([type], tag) => [`N${tag}`, { ...type, example: 1 }]));
  const messages = numbers.map((_, tag) => [`M${tag}`, { tag, fields: { joined: `N${tag}`, plain: "i64" } }]);
  return comparing(
    subjectOf("joined", { types, messages: Object.fromEntries(messages) }),
    numbers.flatMap(([, values], tag) => values.map((joined) => ({ type: `M${tag}`, joined, plain: BigInt(joined) }))),
  );
}

/** A little-endian float among big-endian bits is joined from its bytes. */
function swappedSubject(): Subject {
  const fields = { plain: "i64", flags: "list<u8, bool>", joined: { type: "f64le", example: 1 }, fill: "align<1>" };
  const bitsOf = (float: number) => new BigInt64Array(Float64Array.of(float).buffer)[0]!;
  return comparing(
    subjectOf("swapped", { versions: ["bit"], messages: { M0: { tag: 0, fields } } }),
    [0, 0.1, 1e300].map((joined) => ({ type: "M0", flags: [true], joined, plain: bitsOf(joined) })),
  );
}

/** Kaitai reads bits without a sign. With `isWrapped` they share a byte with a list, so the number has a type of its own. */
function signedSubject(isWrapped: boolean): Subject {
  const widths = isWrapped ? ["i8", "i16", "i32"] : ["i4", "i12", "i16", "i31", "i32"];
  const cases = widths.map((joined, tag) => {
    const bits = Number.parseInt(joined.slice(1), 10);
    const around = isWrapped ? { flags: "list<u8, bool>", joined, fill: "align<1>" } : { flag: "bool", joined };
    const values = [-1, 0, 2 ** (bits - 1) - 1, -(2 ** (bits - 1))];
    return { type: `M${tag}`, tag, fields: { plain: "i64", ...around }, values };
  });
  const messages = Object.fromEntries(cases.map(({ type, tag, fields }) => [type, { tag, fields }]));
  return comparing(
    subjectOf(isWrapped ? "wrapped" : "signs", { versions: ["bit"], messages }),
    cases.flatMap(({ type, values }) =>
      values.map((joined) => ({ type, flag: true, flags: [true], joined, plain: BigInt(joined) })),
    ),
    isWrapped ? "joined.value" : "joined",
  );
}

/** An earlier field selects the type that comes before the number. */
function chosenSubject(): Subject {
  const chosen = { by: "kind", cases: { 1: "u16", 2: "string<u8>" }, type: "u8" };
  const fields = { kind: "u8", chosen, joined: { type: "v32", example: 1 }, plain: "i64" };
  return comparing(
    subjectOf("chosen", { messages: { M0: { tag: 0, fields } } }),
    [1, 2, 3].map((kind) => ({ type: "M0", kind, chosen: kind === 2 ? "ab" : 7, joined: kind, plain: BigInt(kind) })),
  );
}

/** The reader gets these numbers as halves or bytes, and must join them to know whether the last bytes are there. */
function decidingSubject(byteOrder: "big" | "little"): Subject {
  const deciders = [
    ["u53", [0, 1, 300, 2 ** 40, 2 ** 40 + 300]],
    ["u32", [0, 1, 300, 2 ** 31]],
  ] as const;
  const messages = deciders.map(([type], tag) => {
    const fields = {
      flag: "bool",
      joined: type,
      fill: "u7",
      some: { type: "u8", when: "joined" },
      listed: { type: "u8", when: "joined=300" },
      large: { type: "u8", when: "joined>300" },
    };
    return [`M${tag}`, { tag, fields }];
  });
  const subject = subjectOf(`deciding${byteOrder}`, {
    frame: { tag: "u8", byteOrder },
    versions: ["bit"],
    messages: Object.fromEntries(messages),
  });
  const frames = deciders.flatMap(([type, values], tag) =>
    values.map((joined) => {
      const message = {
        type: `M${tag}`,
        flag: true,
        joined,
        fill: 0,
        some: joined > 0 ? 7 : undefined,
        listed: joined === 300 ? 7 : undefined,
        large: joined > 300 ? 7 : undefined,
      };
      return { id: `${type} ${joined}`, frame: writeFrame(subject.version, "m", message, {}).bytes };
    }),
  );
  const truncated = frames.map(({ id, frame }) => ({ id, frame: frame.subarray(0, -1) }));
  return withFrames(subject, frames, truncated);
}

/** A condition compares a number that does not fit an `int`. */
function wideSubject(): Subject {
  const fields = { joined: { type: "v32", example: 301 }, large: { type: "u8", when: "joined>300" }, plain: "i64" };
  return comparing(
    subjectOf("wide", { messages: { M0: { tag: 0, fields } } }),
    [2 ** 31, 2 ** 32 - 1].map((joined) => ({ type: "M0", joined, large: 7, plain: BigInt(joined) })),
  );
}

/** The wide `value` is also a length and a count. */
function sizingSubject(): Subject {
  const fields = {
    text: "string<v32>",
    items: "list<v32, u8>",
    joined: { type: "v32", example: 1 },
    plain: "i64",
  };
  return comparing(
    subjectOf("sizing", { messages: { M0: { tag: 0, fields } } }),
    [1, 2].map((joined) => ({ type: "M0", text: "ab", items: [1, 2, 3], joined, plain: BigInt(joined) })),
  );
}

/** `Inner` gets such a number as a parameter. */
function parameterSubject(): Subject {
  const types = { Inner: { struct: { first: "u8", large: { type: "u8", when: "joined>300" } } } };
  const fields = { joined: { type: "v32", example: 301 }, inner: "Inner", plain: "i64" };
  const inner = { first: 1, large: 7 };
  return comparing(
    subjectOf("passed", { types, messages: { M0: { tag: 0, fields } } }),
    [2 ** 31, 2 ** 32 - 1].map((joined) => ({ type: "M0", joined, inner, plain: BigInt(joined) })),
  );
}

test.for(languages)("readers in $name compute varints and numbers of odd widths", async (language, { skip }) => {
  const { buildWriters: _, ...reader } = language;
  const subjects = [
    joinedSubject(),
    wideSubject(),
    sizingSubject(),
    swappedSubject(),
    signedSubject(false),
    signedSubject(true),
    chosenSubject(),
    decidingSubject("big"),
    decidingSubject("little"),
  ];
  // Our driver for Rust cannot pass parameters.
  if (language.name !== "Rust") subjects.push(parameterSubject());
  const { failures, isSkipped, toolchain } = await runLanguage(reader, subjects);
  skip(isSkipped && process.env["CI"] === undefined, toolchain);
  expect({ failures, isSkipped }).toEqual({ failures: [], isSkipped: false });
});
