/** Short files with random mistakes. None of their names is a term of the long form. */
import * as fc from "fast-check";

/** A valid service. Each `$name` is a place for one of the `choices` of that name. */
const template = `service: s
caller: $caller
types:
  Alias: $field
  Kind: { enum: $values }
  Part: { fields: { a: $field, b: $field } }
  Shape: { cases: { Dot: {}, Box: { $name: $field } } }
tables:
  items: { fields: { id: $field, alias: Alias, $name: $field }, indexes: { byOne: $index } }
  parts: { row: $row, key: a }
timers: { due: $row }
commands:
  $call: { args: { a: $field, $name: $field, shape: Shape }, returns: { $answer: { kind: Kind, $name: $field } } }
queries:
  Get: { returns: { items: list<ItemsRow> } }
jobs:
  Mail: { args: { part: Part } }
`;

const types = [
  ...["int", "id", "time", "number", "boolean", "string", "bytes", "int?", "string?", "Alias", "Part", "Kind"],
  ...["list<int>", "map<boolean>", "list<number>", "u8", "u64", "u4", "bit", "list<u4>", "map<u4>", "bytes[0]"],
  ...["bytes<a>", "bytes<rest>", "list<list<rest, int>>", "list<i8, string>", "map<u8, int, int>", "list<bytes[0]>"],
  ...["null<-1, id>", "null<5, string>", "null<0, boolean>", "sized<u8, list<u4>>", "bytes<u64>", "list<0, int>"],
];

const keys = [
  ...["range: 1..5", "range: 0..", "range: -1..0.5", "range: ..99999999999999999999", "length: 0..", "count: 2..3"],
  ...["length: ..99999999999", "unit: s", "unit: ms", "scale: 0.5", "encoding: ascii", "finite: true, example: .inf"],
  ...["example: x", "example: -1", "example: null", "not: [1, x], example: 2", "fallback: 1", "fallback: x"],
  ...["was: null, fallback: 1", "was: null, fallback: 2", "was: c", "depth: 2"],
];

const type = fc.constantFrom(...types).map((text) => JSON.stringify(text));
const typeWithKey = fc.tuple(type, fc.constantFrom(...keys)).map(([text, key]) => `{ type: ${text}, ${key} }`);
const field = fc.oneof(type, typeWithKey);

/** The valid text of each place, and its replacements. */
const choices: Readonly<Record<string, readonly [string, fc.Arbitrary<string>]>> = {
  $field: ["int", field],
  $name: [
    "c",
    fc.oneof(
      fc.constantFrom("d", "type"),
      field.map((text) => `d: ${text}, c`),
    ),
  ],
  $caller: ["{ role: u8 }", fc.constantFrom("Kind", "Part", "{ role: u64 }", "{ other: { type: u8?, was: null } }")],
  $values: ["[A, B]", fc.constantFrom("[A]", "[A, B, C: { fallback: A }]", "[A, B, C: { fallback: B }]", "[A, B, C]")],
  $index: ["alias", fc.constantFrom("c", "{ unique: c }", "{ unique: d }")],
  $row: ["Part", fc.constantFrom("Alias", "Shape", "ItemsRow")],
  $call: ["Put", fc.constantFrom("Part", "ShapeBox", "Done", "GetResult")],
  $answer: ["Done", fc.constantFrom("Put", "Mail", "Get", "ShapeDot")],
};

const pieces = template.split(/(\$\w+)/);
const validPieces = pieces.map((piece) => choices[piece]?.[0] ?? piece);
const edits = pieces.flatMap((piece, at) => choices[piece]?.[1].map((text) => ({ at, text })) ?? []);

export const validService: string = validPieces.join("");

export const editedService: fc.Arbitrary<string> = fc
  .array(fc.oneof(...edits), { minLength: 1, maxLength: 3 })
  .map((chosen) => chosen.reduce((all, { at, text }) => all.with(at, text), validPieces).join(""));
