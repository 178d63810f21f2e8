import type { ClientBatch } from "../../../../generated/protocol/messages.ts";
import type { Charge } from "../client-accounts.ts";
import { isRequest, payloadOf } from "../commands.ts";

/** What each request of a batch is charged: its payload, and an equal part of the frame's other bytes. */
export function chargesOf({ items }: ClientBatch, byteLength: number): readonly Charge[] {
  const lengths = items.filter(isRequest).map((item) => payloadOf(item)?.length ?? 0);
  const rest = lengths.reduce((rest, length) => rest - length, byteLength) / lengths.length;
  return lengths.map((length) => ({ requestsPerSecond: 1, bytesPerSecond: length + rest }));
}
