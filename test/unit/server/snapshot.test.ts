import { expect, test } from "vitest";
import { limits } from "../../../runtime/limits.ts";
import type { MemberState } from "../../../runtime/protocol/member/member-events.ts";
import { versionsOf } from "../../../runtime/protocol/replicated/machine-versions.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../../runtime/protocol/replicated/state-machine.ts";
import { restoreSnapshot, snapshotChunks, viewOf } from "../../../runtime/server/snapshots/snapshot.ts";

test("no chunk is longer than its bound, whatever sessions can do, but for one record that is", async () => {
  const state = replicatedState([
    new Uint8Array(200 * 1024),
    new Uint8Array(limits.payloadBytesMax),
    new Uint8Array(9),
  ]);
  const records = Array.from({ length: 300 }, (_, number) => ({
    type: "CreateSession" as const,
    sessionId: `session ${number}`,
    nonce: BigInt(number),
    capabilities: number % 3 === 0 ? { [`resize ${"x".repeat(10_000)}`]: "y".repeat(6_000) } : {},
    sessionTimeout: undefined,
  }));
  state.replicated.applyEntry({ index: 1, proposedAt: 0, records });

  const chunks: Uint8Array[] = [];
  for await (const chunk of snapshotChunks(viewOf(state))) chunks.push(chunk);
  const long = chunks.filter(({ length }) => length > limits.snapshotChunkBytesMax + 1024);
  expect(long.map(({ length }) => Math.floor(length / 1024))).toEqual([1024]);
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(limits.entryBytesMax);

  const restored = replicatedState([]);
  await restoreSnapshot(restored, {
    index: 1,
    chunks: (async function* () {
      yield* chunks;
    })(),
  });
  expect([...restored.replicated.sessions.keys()]).toEqual(records.map(({ sessionId }) => sessionId));
});

test("a view is stored as the same bytes as a snapshot without one", async () => {
  const chunks = Array.from({ length: 900 }, (_, length) => new Uint8Array(length).fill(length));
  const state = replicatedState(chunks);
  const viewed = { ...state, stateMachine: { ...state.stateMachine, snapshotView: () => chunks } };
  const stored = async (from: MemberState) => {
    const all: Uint8Array[] = [];
    for await (const chunk of snapshotChunks(viewOf(from))) all.push(chunk);
    return Buffer.concat(all);
  };
  expect(viewOf(viewed).isStable).toBe(true);
  expect((await stored(viewed)).equals(await stored(state))).toBe(true);
});

/** A replicated state whose application returns these chunks. */
function replicatedState(chunks: readonly Uint8Array[]): MemberState {
  const stateMachine: StateMachine = {
    apply: (command) => command,
    query: (query) => query,
    snapshot: () => chunks,
    restore: async (given) => {
      for await (const _ of given);
    },
  };
  return { replicated: new ReplicatedState(stateMachine), stateMachine, versions: versionsOf(stateMachine) };
}
