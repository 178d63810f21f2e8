import { connect } from "hawser/client";
import { type StateMachine, startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { contentOf, unpack } from "./open-store.ts";
import { bytesOf, Ledger, textOf } from "./programs/ledger.ts";

/** A state machine for e0564ad may have members whose names hawser has taken since. */
const store = "e0564ad/lmdb-write-ahead";

async function formatAfterCommand(stateMachine: StateMachine): Promise<number | undefined> {
  const engine = lmdbEngine({ directory: unpack(store) });
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {} };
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
])("its store stays in format 1 with %j", async (own) => {
  const ledger = () => Object.assign(new Ledger(), own as object);
  expect([await formatAfterCommand(ledger()), await formatAfterCommand(typed({}, ledger()))]).toEqual([1, 1]);
});

test.each([{ version: 1 }, { timerFired() {} }, { workDone: 0, workFailed() {} }])(
  "a program for 8c7fee1 with %o still gets format 2",
  async (own) => expect(await formatAfterCommand(Object.assign(new Ledger(), own as object))).toBe(2),
);

test("versions that are texts by mistake are still refused", () => {
  const ledger = Object.assign(new Ledger(), { version: "2", oldestVersion: "1" } as object);
  expect(() => typed({}, ledger)).toThrow("both must be whole numbers");
});
