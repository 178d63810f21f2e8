import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeSnapshotMessage, encodeSnapshotMessage } from "../../generated/log/codec.ts";
import { encodeServerMessage } from "../../generated/protocol/codec.ts";
import type { Refusal } from "../../generated/protocol/messages.ts";
import * as webCodec from "../../generated/protocol/web-codec.ts";
import { refusedError } from "../../runtime/protocol/client/call-errors.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import { invalidRequest } from "../../runtime/protocol/server/invalid-request.ts";
import {
  parseStoredRefusal,
  printStoredRefusal,
  saysStepFailed,
  stepFailureStart,
  tooNewMessageIn,
} from "../../runtime/protocol/shared/old-protocols/error-texts.ts";
import { refusalOf, withRefusal } from "../../runtime/protocol/shared/refusal.ts";
import { thrownTexts } from "../support/thrown-texts.ts";

const refusals = fc.record({
  kind: fc.constantFrom("Declined", "Forbidden", "Migrating", "Bug"),
  detail: thrownTexts().map(refusalOf),
});

test("the released text of a refusal keeps its kind and fits its field, whatever the words", async () => {
  const service = { saysAnswerTooNew: (text: string) => tooNewMessageIn(text) === "Mark" };
  const property = fc.property(refusals, (refusal) => {
    const text = printStoredRefusal(refusal, service);
    expect(parseStoredRefusal(text, service).kind).toBe(refusal.kind);
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(1_024);
    if (refusal.kind === "Declined") expect(text.toLowerCase()).toBe(refusal.detail.toLowerCase());
  });
  await fc.assert(property, { numRuns: 1_000 });
});

test.each([2, 3, 4] as const)("a snapshot in format %i keeps the kind of a refusal", async (format) => {
  await fc.assert(fc.property(refusals, (refusal) => afterSnapshot(refusal, format).kind === refusal.kind));
});

test("a snapshot in format 4 keeps every field", async () => {
  await fc.assert(fc.property(refusals, (refusal) => void expect(afterSnapshot(refusal, 4)).toEqual(refusal)));
  const refusal = { kind: "Full", detail: "no", limit: "tablesBytesMax", retryAfter: 5, activeVersion: 2 } as const;
  expect(afterSnapshot(refusal, 4)).toEqual(refusal);
});

test("a kind of a later release is a plain refusal, also in a browser", () => {
  const reason = invalidRequest({ kind: { unknown: 200 }, detail: "[hawser:share] new" });
  const message = { type: "RequestError", requestId: 1, reason } as const;
  const frame = encodeServerMessage(message, 5);
  expect(webCodec.decodeServerMessage(frame).message).toEqual(message);
  expect([...webCodec.encodeServerMessage(message, 5)]).toEqual([...frame]);
  expect(refusedError("command", reason).code).toBe("ERR_INVALID_REQUEST");
});

test("a migration step that names another row in its error has not failed at that row", () => {
  const text = `Error: ${stepFailureStart("toCents", "row 1")}Error: ${stepFailureStart("toCents", "row 2")}`;
  expect(["row 1", "row 2"].filter((row) => saysStepFailed(text, "toCents", row))).toEqual(["row 1"]);
});

/** Refuses a command, and returns what a member that has loaded the encoded snapshot knows of it. */
function afterSnapshot(refusal: Refusal, format: 2 | 3 | 4): Refusal {
  const refuse = () => {
    throw withRefusal(new Error(), refusal);
  };
  const machine = { apply: refuse, query: refuse, snapshot: () => [], restore: async () => {} };
  const state = new ReplicatedState(machine);
  state.applyEntry({
    index: 1,
    proposedAt: 1,
    format,
    service: format > 2 ? [{ type: "Format", format }] : [],
    records: [
      { type: "CreateSession", sessionId: "s", nonce: 1n, capabilities: { a: "1" } },
      { type: "Commands", sessionId: "s", firstRequestId: 1, lowestPendingRequestId: 1, payloads: [Uint8Array.of(1)] },
    ],
  });
  const chunk = encodeSnapshotMessage({ type: "SnapshotChunk", records: [...state.snapshot()] }, format);
  const { message } = decodeSnapshotMessage(chunk);
  const restored = new ReplicatedState(machine);
  restored.restore(1, message.records);
  const known = restored.sessions.get("s")?.lookup(1);
  if (known?.state !== "refused") throw new Error("the snapshot has lost the refusal");
  return known.reason ?? { kind: "Declined", detail: known.detail };
}
