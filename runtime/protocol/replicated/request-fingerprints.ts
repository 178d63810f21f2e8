/**
 * Fingerprints tell apart two requests with the same id, which come from two processes that use one session. A session stores
 * one with each answer. They guard against accidents only, because both processes have the same owner. Snapshots have them, so
 * these functions never change.
 */
import type { FinishWork, TakeWork } from "../../../generated/protocol/messages.ts";
import { extensionIn } from "./jobs/job-extensions.ts";

/**
 * A hash of 53 bits. `owner`: for whom the command runs. Its claims are left out, because a new token may change them before a
 * retry.
 *
 * Each step multiplies and rotates, as in xxHash. The two halves rotate differently, so a difference that cancels in one of them
 * stays in the other. This runs for every command, so one loop takes all three inputs without a call.
 */
export function fingerprintOfCommand(bytes: Uint8Array, owner = "", key = ""): number {
  const { length } = bytes;
  const wordCount = (length + 3) >> 2;
  const ownerEnd = wordCount + owner.length;
  const end = ownerEnd + key.length;
  let high = Math.imul(length + 1, PRIME_1);
  let low = Math.imul(owner.length + 1, PRIME_2) ^ length;
  for (let step = 0; step < end; step++) {
    const at = step * 4;
    let word = 0;
    if (at + 4 <= length) {
      word =
        (bytes[at] as number) |
        ((bytes[at + 1] as number) << 8) |
        ((bytes[at + 2] as number) << 16) |
        ((bytes[at + 3] as number) << 24);
    } else if (step < wordCount) {
      for (let rest = at; rest < length; rest++) word = (word << 8) | (bytes[rest] as number);
    } else {
      word = step < ownerEnd ? owner.charCodeAt(step - wordCount) : key.charCodeAt(step - ownerEnd);
    }
    high = Math.imul(high ^ word, PRIME_1);
    high = (high << 13) | (high >>> 19);
    low = Math.imul((low + word) | 0, PRIME_2);
    low = (low << 17) | (low >>> 15);
  }
  return (high >>> 0) * 2 ** 21 + (Math.imul(low ^ (low >>> 15), PRIME_1) >>> 11);
}

/**
 * The kind of request takes the place of the owner. The outcome of a report is left out, because the leader may log another one
 * than the worker has sent.
 */
export function fingerprintOfJobRequest(
  request:
    | Pick<FinishWork, "type" | "workId" | "attempt" | "outcome">
    | Pick<TakeWork, "type" | "capability" | "count">,
): number {
  if (request.type === "TakeWork")
    return fingerprintOfCommand(NO_BYTES, "TakeWork", `${request.count} ${request.capability}`);
  const extension = extensionIn(request);
  const { workId, attempt } = extension ?? request;
  return fingerprintOfCommand(NO_BYTES, extension === undefined ? "FinishWork" : "Extend", `${workId} ${attempt}`);
}

const NO_BYTES = new Uint8Array(0);
const PRIME_1 = 0x9e37_79b1 | 0;
const PRIME_2 = 0x85eb_ca77 | 0;
