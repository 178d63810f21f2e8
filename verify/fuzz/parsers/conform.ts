import assert from "node:assert/strict";
import type * as answers from "../../../cli/conform/answers.ts";
import type * as failures from "../../../cli/conform/known-failures.ts";
import type { Parser } from "../parser-targets.ts";

const answer: Parser<typeof answers> = {
  name: "conform.answer",
  module: "cli/conform/answers.ts",
  seeds: ['{"id":"a","hex":"00Ff"}', '{"id":"a","message":{"type":"M"}}', '{"id":"a","error":"no","offset":1}'],
  dictionary: ['"skip":', "null", "9007199254740993"],
  run({ parseAnswer }, input) {
    const parsed = parseAnswer(Buffer.from(input).toString(), "a");
    if (parsed.kind === "hex") assert.equal(Buffer.from(parsed.hex, "hex").toString("hex"), parsed.hex);
  },
  isRefusal: ({ name }) => name === "AdapterError",
};

const statuses: failures.Statuses = new Map([
  ["v1/a", "passed"],
  ["v1/b", "failed"],
  ["v2/b", "skipped"],
]);

const knownFailures: Parser<typeof failures> = {
  name: "conform.knownFailures",
  module: "cli/conform/known-failures.ts",
  seeds: ["\ufeff# why\r\nv1/a\r\n*/b # why\r\nv*/*\r\n"],
  dictionary: ["*", " #", "\n"],
  run({ KnownFailures }, input) {
    const updated = new KnownFailures(new KnownFailures(Buffer.from(input).toString()).updated(statuses));
    assert.deepEqual(updated.problems(statuses), []);
    assert.ok(updated.has("v1/b"));
  },
  isRefusal: () => false,
};

export const parsers: readonly Parser[] = [answer, knownFailures];
