/** Limits the heap that reading one message takes, because one byte in a list can become an object of hundreds. */
import { WireError } from "./wire-error.ts";

let leftBytes: number | undefined;

/** Counts the heap that a reader takes for a value. Outside `withHeapBudget` it does nothing. */
export function spendHeap(byteCount: number): void {
  if (leftBytes === undefined) return;
  leftBytes -= byteCount;
  if (leftBytes < 0) throw new WireError("ERR_WIRE_TOO_LARGE", "", 0, "has too many values");
}

/** @internal Returns `undefined` if the values that `read` makes would take more than `bytesMax`. */
export function withHeapBudget<Result extends object>(bytesMax: number, read: () => Result): Result | undefined {
  leftBytes = bytesMax;
  try {
    const result = read();
    // A decoder that keeps invalid cases has caught the error.
    return leftBytes < 0 ? undefined : result;
  } catch (error) {
    if (leftBytes < 0) return undefined;
    throw error;
  } finally {
    leftBytes = undefined;
  }
}
