import { expect, test } from "vitest";
import { anySeed } from "../../../test/support/seed.ts";
import { completed } from "../../../test/support/short-schema.ts";
import { Examined } from "../random-schemas/examined.ts";
import { runCodecs } from "./run-codecs.ts";

const text = `
messages:
  Counted: { tag: 1, fields: { map: { type: "map<u8, string<u8>, u8>", example: { a: 1 } } } }
  Apart: { tag: 2, fields: { keyCount: u8, map: { type: "map<keyCount, string<u8>, u8>", example: { a: 1 } } } }
  Nullable: { tag: 3, fields: { map: { type: "null<-1, map<i16, string<u8>, u8>>", example: { a: 1 } } } }
`;

/** The keys of 200 entries that do not ascend, so that C needs several blocks. */
const many = Array.from({ length: 200 }, (_, index) => `key ${(index * 7) % 200}`);
const repeating = [
  ["a", "a"],
  ["", "b", ""],
  ["__proto__", "__proto__"],
  many.with(199, "key 0"),
  many.with(41, "key 80"),
];

test("all languages refuse a repeated key at the start of its map", async () => {
  const { schema } = Examined.of(completed(text, "keys"))!;
  const frames = [...repeating, ["a", "aa"], ["constructor", "toString"], many.toSorted()].flatMap((keys) => {
    const entries = keys.flatMap((key) => [key.length, ...Buffer.from(key), 1]);
    return [
      [1, keys.length],
      [2, keys.length],
      [3, 0, keys.length],
    ].map((head) => Uint8Array.of(...head, ...entries));
  });
  const outcomesOf = (given: typeof frames) =>
    runCodecs(() => true, [{ ...schema, randomMessages: 0, frames: given }], anySeed());
  const [without] = await runCodecs((name) => name === "TypeScript", [{ ...schema, randomMessages: 0 }], anySeed());
  for (const { name, failures, rejected } of (await outcomesOf(frames)).filter(({ isSkipped }) => !isSkipped))
    expect
      .soft({ failures, rejected }, name)
      .toEqual({ failures: [], rejected: (without?.rejected ?? 0) + 3 * repeating.length });
});
