import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Value, ValueRecord } from "../../../codegen/interpret/value.ts";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { awkwardBytes, awkwardTexts, encodingNames, encodingsSchema } from "../../../test/support/encoded-texts.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { run } from "../run-command.ts";
import { lacks, writePackage } from "./language.ts";
import { runCodecs } from "./run-codecs.ts";
import { type CheckedSchema, checkedSchema } from "./schemas.ts";

/**
 * Tests what random messages seldom or never have: every byte of every encoding, values that are too deep, and cyclic
 * values.
 */
const folder = sharedDirectory();

function texts(): CheckedSchema {
  const document = encodingsSchema();
  return {
    ...{ file: "texts.yaml", document, model: lowerSchema(document), randomMessages: 0 },
    frames: encodingNames.flatMap((_, tag) => awkwardBytes.map((bytes) => Uint8Array.of(tag, ...bytes))),
    messages: encodingNames.flatMap((_, tag) => awkwardTexts.map((text) => ({ type: `Text${tag}`, text }))),
  };
}

/** Messages around the depth of each type that contains itself. */
function deep(): CheckedSchema {
  const nested = <Item>(count: number, leaf: Item, wrap: (inner: Item) => Item): Item =>
    count === 1 ? leaf : wrap(nested(count - 1, leaf, wrap));
  const number: ValueRecord = { type: "Number", number: 1 };
  const least = { type: "Nested", revision: 2, value: number, chain: { link: 1 }, forest: [] };
  const messages = [3, 4, 5, 6].flatMap((count): ValueRecord[] => [
    { ...least, value: nested(count, number, (inner) => ({ type: "List", items: [number, inner] })) },
    { ...least, value: nested(count, number, (inner) => ({ type: "Table", entries: { k: inner } })) },
    { ...least, value: nested(count, number, (inner) => ({ type: "Pair", left: number, right: inner })) },
    { ...least, chain: nested<ValueRecord>(count, { link: 1 }, (next) => ({ link: 2, next })) },
    { ...least, forest: nested<readonly Value[]>(count, [], (inner) => [[], inner]) },
  ]);
  return { ...checkedSchema("test/codegen/emit/steps/composed.yaml", 0), messages };
}

/** Values of another case than the one that the earlier field chooses. */
function otherCases(): CheckedSchema {
  const select = { type: "Select", revision: 2, kind: -10 };
  const messages = [
    { ...select, form: 0, subject: "a label" },
    { ...select, form: 2, subject: "a label" },
  ];
  return { ...checkedSchema("verify/fuzz/composed.yaml", 0), messages };
}

test("all languages agree on each of them", async () => {
  for (const { name, failures, isSkipped } of await runCodecs(() => true, [texts(), deep(), otherCases()], anySeed())) {
    expect.soft(failures.slice(0, 20), name).toEqual([]);
    if (process.env["CI"] !== undefined) expect(isSkipped, `${name} is missing`).toBe(false);
  }
});

const growing = checkedSchema("verify/conformance/schemas/growing.yaml", 0);
const refusal = `ERR_WIRE_TOO_DEEP 202 Tree.root${".children[0]".repeat(100)}`;

test.skipIf(lacks("python3", "--version"))("Python refuses a cyclic value, also with a small stack", async () => {
  writePackage("python", folder, growing);
  const program = `
import sys
from growing import *
children = []
node = NodeBranch(children)
children += [node, node]
def show(call):
    try:
        call()
    except WireError as error:
        print(error.code, error.offset, error.path)
for limit in (1000, 100):
    sys.setrecursionlimit(limit)
    show(lambda: encode_any_message(Tree(node), 1))
    show(lambda: decode_any_message(b"\\x01\\x02" + b"\\x01" * 10000))
`;
  const { output, errors } = await run(folder, ["python3", "-B", "-c", program]);
  expect(output + errors).toBe(`${refusal}\n${refusal}\nERR_WIRE_TOO_DEEP 0 message\nERR_WIRE_TOO_DEEP 0 frame\n`);
});

test.skipIf(lacks("go", "version"))("Go refuses a cyclic value", async () => {
  writePackage("go", folder, growing);
  writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
  const program = `package main

import (
	"check/growing"
	"fmt"
)

func main() {
	node := &growing.NodeBranch{}
	node.Children = []growing.Node{node, node}
	_, err := growing.AppendAnyMessage(nil, &growing.Tree{Root: node}, growing.V1)
	found := err.(*growing.WireError)
	fmt.Println(found.Code, found.Offset, found.Path)
}
`;
  writeFileSync(join(folder, "main.go"), program);
  const { output, errors } = await run(folder, ["go", "run", "-trimpath", "."]);
  expect(output + errors).toBe(`${refusal}\n`);
});
