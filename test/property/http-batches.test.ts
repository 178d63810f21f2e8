import * as fc from "fast-check";
import { expect, test } from "vitest";
import { beginningOf, commandItemOf, itemsOf, reportItemOf } from "../../runtime/service/http/calls/batch-bodies.ts";
import { outcomeOf, replyWithOutcomes } from "../../runtime/service/http/calls/batch-replies.ts";
import { Problem } from "../../runtime/service/http/problem.ts";

const bodyOf = (json: unknown) => ({ format: "json", bytes: Buffer.from(JSON.stringify(json)) }) as const;
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const text = fc.string({ unit: "grapheme" });
const message = fc.record({ type: text, count: fc.maxSafeInteger() }, { noNullPrototype: true });
const content = fc.oneof(
  message.map((json) => ({ format: "json", json }) as const),
  fc.uint8Array().map((bytes) => ({ format: "bytes", bytes }) as const),
);

test("commands come back in their order, with their keys", async () => {
  const key = fc.option(fc.string({ minLength: 1, maxLength: 255 }), { nil: undefined });
  await fc.assert(
    fc.property(fc.array(fc.record({ content, key }), { minLength: 1 }), (items) => {
      const commands = items.map(({ content, key = null }) => ({
        idempotencyKey: key,
        ...(content.format === "json" ? { command: content.json } : { frame: hex(content.bytes), command: null }),
      }));
      expect(itemsOf(bodyOf({ commands }), "commands").map(commandItemOf)).toEqual(items);
    }),
  );
});

test("reports come back with their attempts", async () => {
  const attempt = fc.record({
    workId: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
    attempt: fc.integer({ min: 1, max: 2 ** 32 - 1 }),
  });
  const report = fc.oneof(fc.record({ result: content }), fc.record({ problem: text }));
  await fc.assert(
    fc.property(fc.array(fc.record({ attempt, report }), { minLength: 1 }), (items) => {
      const reports = items.map(({ attempt, report }) => {
        if ("problem" in report) return { ...attempt, ...report };
        const { result } = report;
        return { ...attempt, ...(result.format === "json" ? { result: result.json } : { frame: hex(result.bytes) }) };
      });
      expect(itemsOf(bodyOf({ reports }), "reports").map(reportItemOf)).toEqual(items);
    }),
  );
});

test("any other JSON is read, or refused with a problem of the caller", async () => {
  const names = ["commands", "command", "frame", "idempotencyKey", "workId", "attempt", "result", "problem"];
  const name = fc.constantFrom(...names, "reservation", "workIds", "__proto__");
  const value = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.nat(), fc.constantFrom("00", "0"));
  const readers = [
    commandItemOf,
    reportItemOf,
    (json: unknown) => itemsOf(bodyOf(json), "commands"),
    (json: unknown) => beginningOf(bodyOf(json)),
  ];
  await fc.assert(
    fc.property(fc.oneof(value, fc.dictionary(name, value, { maxKeys: 3, noNullPrototype: true })), (json) => {
      for (const read of readers) {
        try {
          read(json);
        } catch (error) {
          expect(error instanceof Problem ? error.status : error).toBe(400);
        }
      }
    }),
  );
});

test("the answer is JSON that has each outcome", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(message, text), { minLength: 1 }), (pairs) => {
      const replies = pairs.flatMap(([answer, detail]) => [
        { status: 200, headers: { "content-type": "application/json" }, body: JSON.stringify(answer) },
        new Problem(429, "ERR_OVERLOADED", detail, { headers: { "retry-after": "2" } }).reply,
      ]);
      expect(JSON.parse(`${replyWithOutcomes(replies.map(outcomeOf)).body}`)).toMatchObject({
        outcomes: pairs.flatMap(([answer, detail]) => [
          { status: 200, answer },
          { status: 429, retryAfterSeconds: 2, problem: { detail } },
        ]),
      });
    }),
  );
});
