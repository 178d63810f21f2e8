/** Services and typed state machines wrap the application, and a client must only hear of a `sessionEnded` that the application has. */
import { typed } from "hawser/server";
import { service } from "hawser/service";
import { expect, test } from "vitest";
import { KeyValueStore, storeCodec } from "../../../examples/key-value/state-machine.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { type AnyTypes, buildService } from "../../support/build-service.ts";

const { definition } = await buildService<AnyTypes<"locks">>(`
protocol: locks
doc: Locks.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u8, tag: u8 }
types:
  Lock: { doc: A lock., struct: { id: { type: u8, example: 1, doc: Its name. } } }
tables:
  locks: { tag: 1, row: Lock, key: [id] }
messages:
  command: { Take: { tag: 1, doc: Takes it. } }
  result: { Taken: { tag: 1, doc: Done. } }
flows:
  take: { ask: Take, answer: [Taken] }
`);

test.each([
  [true, () => {}],
  [false, undefined],
])("hasEndHandler is %s", (expected, sessionEnded) => {
  const handlers = { commands: { Take: () => ({ type: "Taken" }) }, queries: {}, work: {} };
  const machines = [
    service(definition, { ...handlers, ...(sessionEnded && { sessionEnded }) }),
    typed(storeCodec, Object.assign(new KeyValueStore(), { sessionEnded } as object)),
  ];
  expect(machines.map((machine) => new ReplicatedState(machine).hasEndHandler)).toEqual([expected, expected]);
});
