import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root, runProgram } from "../support/run-program.ts";

const conformance = "examples/own-engine/conformance.ts";
const demo = "examples/own-engine/demo.ts";
const read = (path: string) => readFileSync(join(root, path), "utf8");

test("the guide shows the programs of the example", () => {
  const blocks = read("docs/services/embedding.md").matchAll(/```typescript\n(.*?)```/gs);
  expect([read(conformance), read(demo)]).toEqual(Array.from(blocks, ([, code = ""]) => expect.stringContaining(code)));
});

test("the example's Raft passes the suite under Node's test runner", () => {
  expect(runProgram(conformance, [], root)).toMatchObject({ status: 0, stdout: expect.stringMatching(/pass [1-9]/) });
});

test("the demo keeps its state when the leadership moves", () => {
  const stdout = expect.stringMatching(/^ann: HoldResult\nmoved: { leader: '[abc]' }\nbob: SeatTaken\n/);
  expect(runProgram(demo, [], root)).toMatchObject({ status: 0, stdout });
});
