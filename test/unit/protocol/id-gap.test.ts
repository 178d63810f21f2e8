import { expect, test } from "vitest";
import { GAP_MIN, idGapSince } from "../../../runtime/protocol/shared/id-gap.ts";

test("the gap after a state without a time counts from 2025, and not from 1970", () => {
  expect(idGapSince(0, Date.UTC(2025, 0, 1, 0, 0, 1))).toBe(GAP_MIN + 1_000_000);
});
