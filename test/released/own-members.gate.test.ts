import { connect } from "hawser/client";
import { type StateMachine, startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { contentOf, unpack } from "./open-store.ts";
import { notesAt } from "./peers.ts";
import { bytesOf, Ledger, textOf } from "./programs/ledger.ts";

/** A state machine for e0564ad may have members whose names hawser has taken since. */
const store = "e0564ad/lmdb-write-ahead";
const options = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {} };

async function formatAfterCommand(stateMachine: StateMachine): Promise<number | undefined> {
  const engine = lmdbEngine({ directory: unpack(store) });
  await using server = await startServer({ ...options, engine, stateMachine });
  await using client = await connect({ members: { a: server.address } });
  expect(textOf(await client.submit(bytesOf("note more")))).toBe(String(contentOf(store).notes.length + 1));
  return server.status().logFormat;
}

test.each([
  { workDone: 0 },
  { workDone: 7 },
  { workFailed: ["a job"] },
  { timerFired: false },
  { version: "1.4.0" },
  { version: 0, oldestVersion: 0 },
  { definition: "a ledger", tableMemory: 5, versionChanged: true },
  { guard: { name: "Ann" }, definition: { flows: 3 } },
])("its store stays in format 1 with %j", async (own) => {
  const ledger = () => Object.assign(new Ledger(), own as object);
  expect([await formatAfterCommand(ledger()), await formatAfterCommand(typed({}, ledger()))]).toEqual([1, 1]);
});

test("its store stays in format 1 with a counter named version, which the replay raises", async () => {
  class CountingLedger extends Ledger {
    version = 0;

    override apply(...given: Parameters<Ledger["apply"]>): Uint8Array {
      this.version += 1;
      return super.apply(...given);
    }
  }
  expect(await formatAfterCommand(new CountingLedger())).toBe(1);
});

test("a version above 1 is refused with advice that helps, and the store stays as it is", async () => {
  const directory = unpack(store);
  const start = (own: object) => {
    const stateMachine = Object.assign(new Ledger(), own);
    return startServer({ ...options, engine: lmdbEngine({ directory }), stateMachine });
  };
  await expect(start({ version: 3 })).rejects.toThrow("rename the property version if it is your own data");
  await using server = await start({ revision: 3 });
  expect(server.status().logFormat).toBe(1);
  expect(await notesAt(server)).toEqual(contentOf(store).notes);
});

test.each([{ version: 1 }, { timerFired() {} }, { workDone: 0, workFailed() {} }])(
  "a program for 8c7fee1 with %o still gets format 2",
  async (own) => expect(await formatAfterCommand(Object.assign(new Ledger(), own as object))).toBe(2),
);

test("versions that are texts by mistake are still refused", () => {
  const ledger = Object.assign(new Ledger(), { version: "2", oldestVersion: "1" } as object);
  expect(() => typed({}, ledger)).toThrow("both must be whole numbers");
});
