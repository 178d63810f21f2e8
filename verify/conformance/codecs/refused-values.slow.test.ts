import { expect, test } from "vitest";
import { rightBytes } from "../../../test/support/right-bytes.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { completed } from "../../../test/support/short-schema.ts";
import { Examined } from "../random-schemas/examined.ts";
import { runCodecs } from "./run-codecs.ts";
import { type CheckedSchema, checkedSchema } from "./schemas.ts";

/** Expects each language to refuse so many of the schema's `messages`, beyond the vectors that it refuses anyway. */
async function expectRefusals(schema: CheckedSchema, count: number) {
  const seed = anySeed();
  const ofVectors = await runCodecs(() => true, [{ ...schema, messages: [] }], seed);
  const outcomes = await runCodecs(() => true, [schema], seed);
  outcomes.forEach(({ name, isSkipped, failures, unwritable }, index) => {
    if (isSkipped) return;
    const all = (ofVectors[index]?.unwritable?.all ?? 0) + count;
    expect.soft({ failures, unwritable }, name).toEqual({ failures: [], unwritable: { passed: all, all } });
  });
}

test("all languages refuse the value of another case at the byte that TypeScript names", async () => {
  const valid = ["Several", "Wrapped"].map((type) => ({ type, kind: 255, one: 7 }));
  const messages = [...valid, ...[0, 64, 128].map((kind) => ({ type: "Wrapped", kind, one: 7 }))];
  const schema = { ...checkedSchema("verify/conformance/codecs/chosen-null.yaml", 0), messages };
  await expectRefusals(schema, 3);
});

test("all languages take only the codes of CoAP that their decoders give", async () => {
  const message = { type: "Message", messageType: "Reset", messageId: 1, token: new Uint8Array(), options: [] };
  const schema = {
    ...checkedSchema("schema/protocols/coap.yaml", 30),
    messages: ["4.04", "0.0x", "4.+4", "4.-4", "4. 4", "04.04", ".004", "٤.04", "8.00", "4.32"].map((code) => ({
      ...message,
      code,
    })),
  };
  const outcomes = await runCodecs(() => true, [schema], anySeed());
  expect(outcomes.flatMap(({ failures }) => failures)).toEqual([]);
});

test("all languages refuse an empty value that would read as absent", async () => {
  const { schema } = Examined.of(completed(rightBytes["empty values come at the end"]!.schema, "empties"))!;
  const messages = [
    { type: "Pair", m: {} },
    { type: "Open", text: "", more: [] },
    { type: "Last", l: [] },
  ];
  await expectRefusals({ ...schema, randomMessages: 0, messages }, 3);
});
