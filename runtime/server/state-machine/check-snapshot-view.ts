import { isDeepStrictEqual } from "node:util";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/** The part of a `StateMachine` or `TypedStateMachine` that gives its state. */
export interface SnapshotSource {
  snapshot(): Iterable<unknown> | AsyncIterable<unknown>;
  snapshotView?(): Iterable<unknown> | AsyncIterable<unknown>;
}

/**
 * For the tests of a state machine: checks that `snapshotView` returns the same chunks as `snapshot`, and that they stay the
 * same while commands are applied. `change` must apply commands that change every kind of value in the state.
 *
 * Rejects with an error that names the first wrong chunk, and with `InvalidArgumentError` if there is no view or no change.
 *
 * @example
 * ```ts
 * const seats = new Seats();
 * await checkSnapshotView(seats, () => seats.apply(new TextEncoder().encode("A1"), context));
 * ```
 */
export async function checkSnapshotView(machine: SnapshotSource, change: () => unknown): Promise<void> {
  if (machine.snapshotView === undefined) throw new InvalidArgumentError("the state machine has no snapshotView()");
  const before = await copiesOf(machine.snapshot());
  const view = machine.snapshotView();
  await change();
  const seen = await copiesOf(view);
  const wrong = Array.from({ length: Math.max(before.length, seen.length) }, (_, position) => position).find(
    (position) => !isDeepStrictEqual(seen[position], before[position]),
  );
  if (wrong !== undefined) {
    const causes = "snapshotView() reads the state after it has returned, or a command has changed a value in place";
    throw new Error(`chunk ${wrong} of the view is not that of the snapshot before: ${causes}`);
  }
  if (isDeepStrictEqual(await copiesOf(machine.snapshot()), before)) {
    throw new InvalidArgumentError("the snapshot is the same after the change, so the test shows nothing");
  }
}

/** Copies the chunks, because the state machine may reuse or change them. */
async function copiesOf(chunks: Iterable<unknown> | AsyncIterable<unknown>): Promise<readonly unknown[]> {
  const copies: unknown[] = [];
  for await (const chunk of chunks) copies.push(structuredClone(chunk));
  return copies;
}
