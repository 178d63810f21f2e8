import { decodeServerMessage } from "hawser/protocol";
import type { ServerReport } from "hawser/server";
import { expect, test } from "vitest";
import { FrameEncoder } from "../../../runtime/server/member/frame-encoder.ts";

const known = { type: "KeepAliveResponse", timestamp: 7 } as const;
const lacking = { type: "WatchesCurrent", logIndex: 1 } as const;
const unsent = {
  type: "protocolViolation",
  isUnsent: true,
  problem: expect.stringContaining("WatchesCurrent was not sent to a client of version 3: ERR_WIRE_NOT_IN_VERSION"),
};

test("a message that the version lacks is reported, and gives no frame", () => {
  const reports: ServerReport[] = [];
  const encoder = new FrameEncoder((report) => reports.push(report));
  expect(encoder.encode(lacking, 3)).toBeUndefined();
  expect(encoder.encode({ type: "Batch", items: [lacking, lacking] }, 3)).toBeUndefined();
  expect(encoder.encode(lacking, 4)).toBeDefined();
  expect(reports).toEqual([unsent, unsent, unsent]);
});

test.each([1, 2])("the %d other messages of its batch are sent", (count) => {
  const reports: ServerReport[] = [];
  const others = Array.from({ length: count }, () => known);
  const frame = new FrameEncoder((report) => reports.push(report)).encode(
    { type: "Batch", items: [lacking, ...others] },
    3,
  );
  expect(frame && decodeServerMessage(frame).message).toEqual({ type: "Batch", items: others });
  expect(reports).toEqual([unsent]);
});
