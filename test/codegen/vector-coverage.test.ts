import { describe, expect, test } from "vitest";
import { goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { documentOf } from "../support/document-of.ts";

/** The bytes of each vector by its id, for a protocol with the one message `Put`. */
function vectorsOf(types: string, value: string, frame = "{ tag: u8 }"): Readonly<Record<string, string>> {
  const schema = `protocol: shelf
frame: ${frame}
types: { ${types} }
messages: { client: { Put: { tag: 1, fields: { value: ${value} } } } }
`;
  const model = lowerSchema(documentOf(schema));
  const all = model.versions.flatMap((one) => [...goldenVectors(model, one), ...refusedVectors(model, one)]);
  return Object.fromEntries(all.map(({ id, hex }) => [id.replace("client.Put", ""), hex]));
}

describe("a type that contains itself has vectors at and beyond its depth", () => {
  const tree = (children: string) => `Tree: { depth: 3, struct: { children: ${children} } }`;
  const list = tree('"list<u8, Tree>"');

  test.each([
    ["through a map", tree('"map<u8, string<u8>, Tree>"'), "Tree", "01", "010161"],
    ["as a map", 'Tree: { depth: 3, type: "map<u8, string<u8>, Tree>", example: {} }', "Tree", "01", "010161"],
    [
      "if its own field has an example",
      tree('{ type: "list<u8, Tree>", example: [{ children: [] }] }'),
      "Tree",
      "01",
      "01",
    ],
    ["if the message's field has an example", list, "{ type: Tree, example: { children: [] } }", "01", "01"],
    ["inside a map", list, '"map<u8, string<u8>, Tree>"', "01010161", "01"],
    [
      "in a later case of a union",
      `${list}, Shape: { union: u8, cases: { None: { tag: 1 }, Some: { tag: 2, fields: { tree: Tree } } } }`,
      "Shape",
      "0102",
      "01",
    ],
  ])("%s", (_, types, value, head, level) => {
    expect(vectorsOf(types, value)).toMatchObject({
      "/deepest-Tree": `${head}${level.repeat(2)}00`,
      "/too-deep-Tree": `${head}${level.repeat(3)}00`,
    });
  });

  test("through each of its cases", () => {
    const cases =
      'Leaf: { tag: 0 }, Row: { tag: 2, fields: { row: "list<u8, Item>" } }, Named: { tag: 3, fields: { table: Table } }';
    const types = `Table: { type: "map<u8, string<u8>, Item>" }, Item: { depth: 2, union: u8, cases: { ${cases} } }`;
    expect(vectorsOf(types, "Item")).toMatchObject({
      "/too-deep-Item": "010201020100",
      "/too-deep-Item.Named.table": "01030101610301016100",
    });
  });

  test("through each of its fields", () => {
    expect(vectorsOf("Tree: { depth: 2, struct: { left: Tree?, right: Tree? } }", "Tree")).toMatchObject({
      "/too-deep-Tree": "01010100000000",
      "/too-deep-Tree.right": "01000100010000",
    });
  });

  test("through the second of two required fields", () => {
    const cases = "Leaf: { tag: 0 }, Both: { tag: 2, fields: { left: Expr, right: Expr } }";
    expect(vectorsOf(`Expr: { depth: 2, union: u8, cases: { ${cases} } }`, "Expr")).toMatchObject({
      "/too-deep-Expr": "010202000000",
      "/too-deep-Expr.Both.right": "010200020000",
    });
  });

  test("if its levels are large", () => {
    const types = 'Tree: { depth: 100, struct: { name: "bytes[64]", children: "list<u8, Tree>" } }';
    const vectors = vectorsOf(types, "Tree");
    expect(vectors["/deepest-Tree"]).toHaveLength(2 * (1 + 100 * 65));
    expect(vectors["/too-deep-Tree"]).toHaveLength(2 * (1 + 101 * 65));
  });
});

describe("a defect also has a vector whose lengths and checksums fit", () => {
  const insideOf = (...args: Parameters<typeof vectorsOf>) =>
    Object.fromEntries(Object.entries(vectorsOf(...args)).filter(([id]) => id.endsWith("-inside")));
  const number = "{ type: u16, example: 258 }";

  test.each([
    ["u8", "010101", "0103010200"],
    ["u8+2", "010301", "0105010200"],
  ])("behind a length<%s> in the header", (length, truncated, trailing) => {
    expect(insideOf("", number, `{ head: { kind: tag<u8>, length: "length<${length}>" } }`)).toMatchObject({
      ".value/truncated-value-inside": truncated,
      "/trailing-inside": trailing,
    });
  });

  test("in a struct with its own length", () => {
    expect(insideOf(`Box: { struct: { size: ${number} } }`, '"sized<u8, Box>"')).toEqual({
      ".value.size/truncated-value-inside": "010101",
      ".value/trailing-inside": "0103010200",
    });
  });

  test("before a checksum", () => {
    const frame = '{ head: { kind: tag<u8> }, tail: { sum: "check<u16le, crc-16/modbus, kind>" } }';
    expect(insideOf("", "bool", frame)).toMatchObject({ ".value/bool-inside": "010281e1" });
  });

  test("unless the frame has none", () => {
    expect(insideOf("", number)).toEqual({});
  });
});

test.each([
  ['{ type: "list<u8, string<u16>>", example: [ab] }', ".value[2]/truncated-length-last", "0103000261620002616200"],
  [
    '{ type: "map<u8, string<u8>, u16>", example: { keys: 1 } }',
    ".value[4].value/truncated-value-last",
    "0105046b6579730001016200010161000101430001086b6579736b65797300",
  ],
])("%s has a vector that ends in its last element", (value, id, hex) => {
  expect(vectorsOf("", value)).toMatchObject({ [id]: hex });
});

test("a field that the example lacks has invalid vectors too", () => {
  const box = 'Box: { struct: { rev: { type: u8, example: 1 }, more: { type: u16, when: "rev>=3", example: 258 } } }';
  expect(vectorsOf(box, "Box")).toMatchObject({ ".value.more/truncated-value": "010301" });
});

test("so has each case of a field whose type another field decides", () => {
  const types =
    'Small: { type: u8, example: 9 }, Wide: { type: u16, example: 258 }, Text: { type: "string<u8>", example: a }';
  const box = `Box: { struct: { kind: { type: u8, example: 1 }, body: { by: kind, cases: { 1: Small, 2: Wide, 3: Text } } } }`;
  expect(Object.values(vectorsOf(`${types}, ${box}`, "Box"))).toEqual(
    expect.arrayContaining(["0101", "010201", "010301ff"]),
  );
});

test("the size of a union can reach beyond the frame", () => {
  const shape = "Shape: { union: u8, size: u8, cases: { One: { tag: 1, fields: { a: { type: u8, example: 9 } } } } }";
  expect(vectorsOf(shape, "Shape")).toMatchObject({ ".value/length-beyond": "01010209" });
});

describe("a number has a vector with needless bytes", () => {
  const overlongOf = (...args: Parameters<typeof vectorsOf>) =>
    Object.fromEntries(Object.entries(vectorsOf(...args)).filter(([id]) => id.includes("/overlong-")));

  test.each([
    ["{ type: v32, example: 1 }", { ".value/overlong-value": "018180808000" }],
    ["{ type: z32, bytesMax: 2, example: -1 }", { ".value/overlong-value": "018100" }],
    ['{ type: "string<v32>", example: a }', { ".value/overlong-length": "01818080800061" }],
    ['{ type: "list<u8, v32>", example: [1, 2] }', { ".value[0]/overlong-value": "0102818080800002" }],
    ["{ type: v32, overlong: reject, example: 1 }", {}],
    ["u16", {}],
  ])("%s", (value, expected) => {
    expect(overlongOf("", value)).toEqual(expected);
  });

  test("in the last form of a longer", () => {
    const vectors = overlongOf("Size: { type: u8, longer: [u16, u32, none], example: 1 }", "Size");
    expect(vectors).toEqual({ ".value/overlong-value": "01fe00000001" });
  });

  test("in a later case of a union", () => {
    const some = "Some: { tag: 2, fields: { size: { type: v32, example: 1 } } }";
    const vectors = overlongOf(`Shape: { union: u8, cases: { None: { tag: 1 }, ${some} } }`, "Shape");
    expect(vectors).toEqual({ ".value.Some.size/overlong-value": "01028180808000" });
  });

  test("which the length around it counts", () => {
    const vectors = overlongOf("", "{ type: v32, example: 1 }", "{ header: { kind: tag<u8>, length: length<v32> } }");
    // The last one has a byte too many, so decoders must refuse it.
    expect(Object.values(vectors)).toEqual(["01818080800001", "01058180808000", "0106818080808000"]);
  });
});

test.each([
  ["utf-8", "abcd", ["e09fbf64", "f08fbfbf", "c3c36364", "eda08064", "edbfbf64", "f4908080"]],
  ["utf-16le", "ab", ["dcdc6200", "d8d8d8d8", "dcdcdcdc"]],
])("a text in %s has a vector for each check of its decoder", (encoding, example, texts) => {
  const vectors = vectorsOf("", `{ type: string<u8>, encoding: ${encoding}, example: ${example} }`);
  expect(Object.values(vectors)).toEqual(expect.arrayContaining(texts.map((hex) => `0104${hex}`)));
});
