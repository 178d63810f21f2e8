/** The twin of a large handwritten state machine defers the checks that need snapshots, and still finds each kind of bug. */
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { atKey, codec, type Flaw, largeRegister } from "./register.ts";
import { json } from "./shop.ts";

/** Collects the unhandled rejections of this test, in place of the test runner. */
function catchRejections(): unknown[] {
  const rejections: unknown[] = [];
  const listeners = process.listeners("unhandledRejection");
  process.removeAllListeners("unhandledRejection").on("unhandledRejection", (error) => rejections.push(error));
  onTestFinished(() => {
    process.removeAllListeners("unhandledRejection");
    for (const listener of listeners) process.on("unhandledRejection", listener);
  });
  return rejections;
}

const nextTurn = () => new Promise(setImmediate);

/** Makes the calls at which the flaws act, between harmless ones. None of them is checked at once. */
async function withDeferredCalls(flaw: Flaw) {
  const session = await largeRegister(flaw);
  await session.submit({ type: "Put", key: "before" });
  await session.submit({ type: "Put", key: "bad" });
  await expect(session.submit({ type: "Put", key: "no" })).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
  await session.query({ type: "Get", key: "bad" });
  await session.submit({ type: "Put", key: "after" });
  return session;
}

const flaws: Record<string, readonly [Flaw, RegExp]> = {
  "a random id in the state": [
    atKey("bad", (values) => values.set("id", { text: randomUUID() })),
    /a restarted member reaches another state.* any call after entry \d+.*"id"/,
  ],
  "a change before a throw": [
    atKey("no", (values) => values.set("left", { text: "behind" })),
    /changed the state and then thrown.*"left"/,
  ],
  "a query that changes the state": [
    (values, good) => ({
      query(bytes, context) {
        if (codec.query.decode(bytes).key === "bad") values.set("asked", { text: "yes" });
        return good.query(bytes, context);
      },
    }),
    /the state has changed in a query.*"asked"/,
  ],
  "a restore that drops one value": [
    (values, good) => ({
      async restore(chunks, context) {
        await good.restore(chunks, context);
        values.delete("bad");
      },
    }),
    /does not bring back all.*"bad"/,
  ],
  "a restore that only adds": [
    (values, good) => ({
      ...atKey("bad", () => values.delete("a"))(values, good),
      async restore(chunks) {
        for await (const chunk of chunks) values.set(...json<[string, { text: string }]>().decode(chunk));
      },
    }),
    /keeps parts of the state that it must replace.*"a"/,
  ],
  "a change in place under a view": [
    (values, good) => ({
      ...atKey("bad", () => Object.assign(values.get("a") ?? {}, { text: "changed" }))(values, good),
      snapshotView: () => Iterator.from([...values]).map(json().encode),
    }),
    /changes a value in place.*changed/,
  ],
};

test.each(Object.entries(flaws))("the end of the test finds %s", async (_name, [flaw, message]) => {
  const rejections = catchRejections();
  const session = await withDeferredCalls(flaw);
  await nextTurn();
  expect(rejections).toMatchObject([{ code: "ERR_STATE_MACHINE_FAULT", message: expect.stringMatching(message) }]);
  await expect(session.query({ type: "Get", key: "a" })).rejects.toBe(rejections[0]);
});

test.each(Object.entries(flaws))("a test that goes on finds %s", async (_name, [flaw, message]) => {
  const session = await withDeferredCalls(flaw);
  async function goOn(): Promise<void> {
    for (let count = 0; count < 1_000; count++) await session.submit({ type: "Put", key: "more" });
  }
  await expect(goOn()).rejects.toThrow(message);
});

test("a bug in the last call fails the run of node:test", () => {
  const program = join(import.meta.dirname, "last-call.child.ts");
  const { status, stdout } = spawnSync(process.execPath, [...sourceFlags, program], { encoding: "utf8" });
  expect([status, stdout]).toEqual([1, expect.stringContaining("a restarted member reaches another state")]);
});

test("a forgotten field shows at the first call of a type that reads it", async () => {
  const session = await largeRegister((_values, good) => {
    let lastKey = "";
    return {
      apply(bytes, context) {
        const { type, key } = codec.command.decode(bytes);
        if (type === "Copy") return codec.result.encode(lastKey);
        lastKey = key;
        return good.apply(bytes, context);
      },
    };
  });
  await session.submit({ type: "Put", key: "last" });
  await expect(session.submit({ type: "Copy", key: "" })).rejects.toThrow("gives 'last', and on a restarted member ''");
});

test("a frozen state machine that changes its state before a throw fails at once", async () => {
  const session = await largeRegister(
    atKey("no", (values) => values.set("left", { text: "behind" })),
    Object.freeze,
  );
  await expect(session.submit({ type: "Put", key: "no" })).rejects.toThrow("changed the state and then thrown");
});

test("a state machine without a bug passes, and 300 calls take the snapshots of one check", async () => {
  const rejections = catchRejections();
  let snapshotCount = 0;
  const session = await withDeferredCalls((_values, good) => ({
    snapshot(context) {
      snapshotCount += 1;
      return good.snapshot(context);
    },
  }));
  snapshotCount = 0;
  for (let count = 0; count < 150; count++) {
    await session.submit({ type: "Put", key: `key ${count}` });
    await session.query({ type: "Get", key: "a" });
  }
  await nextTurn();
  expect([snapshotCount, rejections]).toEqual([6, []]);
});
