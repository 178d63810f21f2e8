import { service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { expect, test } from "vitest";
import { type AnyTypes, buildService } from "../support/build-service.ts";

const { definition, clientCodec } = await buildService<AnyTypes<never, never, "ends">>(`
protocol: holds
doc: A service with a timer whose key is a UUID.
frame: { version: u8, tag: u8 }
types:
  Id: { type: uuid, example: 0a1b2c3d-0000-4000-8000-000000000001, doc: Names a hold. }
timers: { ends: Id }
messages:
  command: { Run: { tag: 1, doc: Sets two timers and cancels one. } }
  result: { Done: { tag: 1, doc: Done. } }
flows:
  run: { ask: Run, answer: [Done] }
`);

test("a UUID names the same timer in capitals and in small letters, as it names the same row", async () => {
  const [cancelled, kept] = ["0a1b2c3d-0000-4000-8000-00000000000a", "0a1b2c3d-0000-4000-8000-00000000000b"];
  const fired = new Set<unknown>();
  const holds = () =>
    service(definition, {
      commands: {
        Run(_, { timers, atUnixMs }) {
          for (const id of [cancelled, kept]) timers.ends.set(id.toUpperCase(), atUnixMs + 10);
          timers.ends.cancel(cancelled);
          return { type: "Done" };
        },
      },
      queries: {},
      work: {},
      timers: { ends: (id) => void fired.add(id) },
    });
  const machine = testMachine(holds, { codec: clientCodec(1) });
  await (await machine.session()).submit({ type: "Run" });
  await machine.advance(100);
  expect([...fired]).toEqual([kept]);
});
