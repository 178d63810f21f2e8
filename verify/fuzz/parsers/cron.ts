import assert from "node:assert/strict";
import type * as cron from "../../../runtime/service/machine/system/cron.ts";
import type { Parser } from "../parser-targets.ts";

const HOUR_MS = 3_600_000;
const SPRING = Date.UTC(2030, 2, 31, 1);
const AUTUMN = Date.UTC(2030, 9, 27, 1);
const periods = [
  { from: 0, offsetSeconds: 3_600 },
  { from: SPRING, offsetSeconds: 7_200 },
  { from: AUTUMN, offsetSeconds: 3_600 },
];

const expression: Parser<typeof cron> = {
  name: "text.cron",
  module: "runtime/service/machine/system/cron.ts",
  seeds: [
    "30 2 * * *",
    "*/15 * * * * *",
    "0 9 L * *",
    "0 0 * JAN-MAR MON#2",
    "0 0 0 15W * ? 2031",
    "@daily",
    "0 0 30 2 *",
  ],
  dictionary: [" ", "*", "/", "-", ",", "#", "?", "+", "L", "W", "@", "SUN", "DEC"],
  run({ nextOfCron }, input) {
    for (const after of [SPRING - HOUR_MS, AUTUMN - 1, AUTUMN + HOUR_MS / 2]) {
      const next = nextOfCron(Buffer.from(input).toString(), periods, after);
      // An earlier time would let a timer fire without a pause.
      assert.ok(next === undefined || (Number.isSafeInteger(next) && next > after), `${next} follows ${after}`);
    }
  },
  isRefusal: ({ name, message }) => name === "TypeError" && message.includes("is no cron expression"),
};

export const parsers: readonly Parser[] = [expression];
