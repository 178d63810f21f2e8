import { expect, test } from "vitest";
import { anySeed } from "../../../test/support/seed.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { completed } from "../../../test/support/short-schema.ts";
import { compiledFaults } from "./compiled.ts";
import { examine } from "./examine.ts";
import { Examined } from "./examined.ts";

/** A number with one valid value, so that a reader that takes other bits refuses the frame. */
const only = (type: string, value: number) => ({ type, range: `${value}..${value}`, example: value });

const kinds = [
  { type: "bool", example: true },
  { type: "bit", example: true },
  only("u3", 6),
  only("u4", 13),
  only("u5", 11),
  only("u7", 83),
  only("u8", 178),
  only("u12", 2_851),
  only("u16", 45_617),
  only("u3?", 6),
  only("u8?", 178),
  only("u16?", 45_617),
  { type: "u3", value: 6 },
  { type: "bytes<u8>?" },
  { type: "bytes<u16>" },
  { type: "list<2, u4>", example: [3, 13] },
];

/** Stream readers only look at fields that a size depends on. */
const dependent = {
  has: "bool",
  size: "u3",
  fill: "align<1>",
  more: { type: "u8", when: "has" },
  text: "bytes<size>",
};

const seed = anySeed();

// Flags of a bit-packed version take the highest bit of a new byte, whatever the frame's bit order. Random schemas
// rarely put them beside other bit fields.
test.each([
  ["big", { kind: "tag<u8>" }],
  ["little", { kind: "tag<u8>" }],
  ["little", { flag: "bool", kind: "tag<u12>" }],
])(
  `all readers agree on flags among fields with bitOrder little and byteOrder %s, after %j (HAWSER_SEED=${seed})`,
  async (byteOrder, header) => {
    const random = seededRandom(seed);
    const draw = () => kinds[Math.floor(random() * kinds.length)];
    const schemaOf = (all: readonly object[]) => {
      const messages = Object.fromEntries(all.map((fields, index) => [`M${index}`, { tag: index + 1, fields }]));
      const frame = { header, byteOrder, bitOrder: "little" };
      return completed(JSON.stringify({ versions: ["bit"], frame, messages }));
    };
    const drawn = Array.from({ length: 200 }, () => ({
      a: draw(),
      b: draw(),
      c: draw(),
      d: draw(),
      ...(random() < 0.3 && dependent),
    }));
    const valid = drawn.filter((fields) => Examined.of(schemaOf([fields])) !== undefined);
    expect(valid.length).toBeGreaterThan(40);
    expect(valid.filter((fields) => "text" in fields)).not.toEqual([]);
    const found = examine(schemaOf(valid));
    expect(found instanceof Examined ? await compiledFaults([found], ["all"], seed) : found).toEqual([]);
  },
);
