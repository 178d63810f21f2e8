import { expect, test } from "vitest";
import { encodeExtensionMessage } from "../../../generated/work-extension/codec.ts";
import {
  fingerprintOfCommand,
  fingerprintOfJobRequest,
} from "../../../runtime/protocol/replicated/request-fingerprints.ts";
import { extensionWorkId } from "../../../runtime/protocol/shared/job-notices.ts";

const report = { type: "FinishWork", workId: 7, attempt: 1, outcome: { type: "Returned" } } as const;
const extension = encodeExtensionMessage({ type: "Extend", workId: 7, attempt: 1, timeout: 1_000 }, 1);
const jobRequests = [
  report,
  { ...report, workId: 8 },
  { ...report, attempt: 2 },
  { ...report, workId: extensionWorkId, outcome: { type: "Done", result: extension } },
  { type: "TakeWork", capability: "pay", count: 1 },
  { type: "TakeWork", capability: "pay", count: 2 },
] as const;

test("fingerprints never change, because snapshots have them", () => {
  expect([
    fingerprintOfCommand(new Uint8Array(), undefined, undefined),
    fingerprintOfCommand(Buffer.from("add one apple"), "user ann", "order-4711"),
    ...jobRequests.map(fingerprintOfJobRequest),
  ]).toMatchInlineSnapshot(`
    [
      5566755266938511,
      295370490704890,
      291722770530102,
      7658003036483629,
      7526833190367441,
      2188042155580350,
      394042189056596,
      8490645388894694,
    ]
  `);
});

test("commands that differ in one or two bits, or in their length, have other fingerprints", () => {
  const fingerprints: number[] = [];
  for (let length = 0; length <= 21; length++) {
    const withBits = (...bits: number[]) => {
      const bytes = new Uint8Array(length);
      for (const bit of bits) bytes[bit >> 3] = (bytes[bit >> 3] as number) | (1 << (bit & 7));
      return fingerprintOfCommand(bytes, undefined, undefined);
    };
    fingerprints.push(withBits());
    for (let one = 0; one < length * 8; one++)
      for (let other = one; other < length * 8; other++) fingerprints.push(withBits(one, other));
  }
  expect(new Set(fingerprints).size).toBe(fingerprints.length);
  expect(fingerprints.every(Number.isSafeInteger)).toBe(true);
});

test("the owner, the key and the kind of request count", () => {
  const labels = [
    [undefined, undefined],
    ["ab", undefined],
    [undefined, "ab"],
    ["a", "b"],
    ["a", "c"],
  ] as const;
  const fingerprints = [
    ...labels.map(([owner, key]) => fingerprintOfCommand(new Uint8Array(), owner, key)),
    ...jobRequests.map(fingerprintOfJobRequest),
  ];
  expect(new Set(fingerprints).size).toBe(fingerprints.length);
});
