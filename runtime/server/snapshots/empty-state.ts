import { SnapshotSkippedError } from "../../protocol/member/snapshots.ts";
import type { SnapshotView } from "./snapshot.ts";

/**
 * Wraps a view so that reading it fails at the end if the state machine returned no bytes, because its `snapshot` method may
 * not be implemented yet.
 */
export function refusingEmptyState(view: SnapshotView): SnapshotView {
  const { application } = view;
  return { ...view, application: Symbol.iterator in application ? checked(application) : checkedLater(application) };
}

/** A synchronous iterable stays synchronous, because that is much faster to read. */
function* checked(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  let isEmpty = true;
  for (const chunk of chunks) {
    yield chunk;
    isEmpty &&= chunk.length === 0;
  }
  if (isEmpty) throw new SnapshotSkippedError(EMPTY);
}

async function* checkedLater(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let isEmpty = true;
  for await (const chunk of chunks) {
    yield chunk;
    isEmpty &&= chunk.length === 0;
  }
  if (isEmpty) throw new SnapshotSkippedError(EMPTY);
}

const EMPTY = "the state machine has returned no state, so the log is kept";
