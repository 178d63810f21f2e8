import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import {
  type Server,
  type ServerOptions,
  type ServerReport,
  type StateMachine,
  startServer,
  typed,
} from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { copyStore } from "../support/copy-store.ts";
import { useLimits } from "../support/use-limits.ts";

/** Tests new releases of a state machine on one machine. */
const bytes = (text: string) => new TextEncoder().encode(text);
const text = (data: Uint8Array) => new TextDecoder().decode(data);
let folder: string;
let reports: ServerReport[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "hawser-releases-"));
  reports = [];
  return () => rmSync(folder, { recursive: true });
});

/** A shop with 100 coins, whose seats cost 50 and a fee that depends on the version. */
function shop(feeOf: (version: number) => number, more: Partial<StateMachine> = {}): StateMachine {
  let state = { left: 100, seats: [] as string[] };
  return {
    apply(seat, { version }) {
      if (state.left < 50 + feeOf(version)) throw new Error("no funds");
      state.left -= 50 + feeOf(version);
      state.seats.push(text(seat));
      return seat;
    },
    query: () => bytes(`${state.left} ${state.seats}`),
    snapshot: () => [bytes(JSON.stringify(state))],
    async restore(chunks) {
      for await (const chunk of chunks) state = JSON.parse(text(chunk));
    },
    ...more,
  };
}

async function start(stateMachine: StateMachine, more: Partial<ServerOptions> = {}, name = "data"): Promise<Server> {
  const engine = lmdbEngine({ directory: join(folder, name) });
  const onReport = (report: ServerReport) => reports.push(report);
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine,
    onReport,
    ...more,
  });
  onTestFinished(() => server.stop());
  return server;
}

/** Buys the seats, and returns the state afterwards. */
async function buy(server: Server, ...seats: string[]): Promise<string> {
  await using client = await connect({ members: { a: server.address } });
  for (const seat of seats) await client.submit(bytes(seat));
  return text(await client.query(bytes("")));
}

/** Leaves a store whose entries 2 and 3 have sold two seats without a fee. Without a snapshot it is replayed, as after a crash. */
async function sellTwo(more: Partial<StateMachine>, options: Partial<ServerOptions> = {}): Promise<void> {
  const server = await start(
    shop(() => 0, more),
    options,
  );
  expect(await buy(server, "A7", "A8")).toBe("0 A7,A8");
  await server.stop();
}

const replayed = { snapshotAtStop: false };
const reported = (type: ServerReport["type"]) => reports.filter((report) => report.type === type);

describe("after a clean stop", () => {
  test("changed code decides no answered command again", async () => {
    await sellTwo({});
    expect(await buy(await start(shop(() => 1)))).toBe("0 A7,A8");
    expect([...reported("diverged"), ...reported("entriesUnchecked")]).toEqual([]);
  });

  test("a new version needs no old branch, and the old code is refused afterwards", async () => {
    await sellTwo({ version: 1 });
    const changes: number[][] = [];
    const versionChanged = (from: number, { version }: { version: number }) => void changes.push([from, version]);
    const server = await start(shop(() => 1, { version: 3, versionChanged }));
    expect(changes).toEqual([[1, 3]]);
    expect(server.status()).toMatchObject({ version: 3, logFormat: newestLogFormat });
    expect(await buy(server)).toBe("0 A7,A8");
    await server.stop();
    await expect(start(shop(() => 0, { version: 1 }))).rejects.toMatchObject({
      code: "ERR_STATE_MACHINE_VERSION",
      message: expect.stringContaining("needs version 3 of the state machine"),
    });
  });
});

describe("in a replay", () => {
  test.each([{ version: 1 }, {}])(
    "changed code with %j is refused, until the operator accepts that entry",
    async (more) => {
      await sellTwo(more, replayed);
      const changed = () => shop(() => 1, more);
      const error = await start(changed()).catch((thrown) => thrown);
      expect(error.code).toBe("ERR_DIVERGED");
      const index = Number(/acceptDivergence: (\d+)/.exec(error.message)?.[1]);
      await expect(start(changed(), { acceptDivergence: index + 1 })).rejects.toMatchObject({ code: "ERR_DIVERGED" });
      const accepting = await start(changed(), { acceptDivergence: index, ...replayed });
      expect(reported("divergenceAccepted")).toEqual([{ type: "divergenceAccepted", index }]);
      await accepting.stop();
      expect(await buy(await start(changed()))).toBe("49 A7");
    },
  );

  test("changed code is refused also for the last answer before a kill, which the log has no check for", async () => {
    useLimits({ lastCheckAfterMs: 3_600_000 });
    const { address } = await start(shop(() => 0));
    const client = await connect({ members: { a: address } });
    onTestFinished(() => client.disconnect());
    for (const seat of ["A7", "A8"]) await client.submit(bytes(seat));
    for (const copy of ["kept", "accepted"]) copyStore(join(folder, "data"), join(folder, copy));
    const startCopy = (name: string, fee: number, more = {}) =>
      start(
        shop(() => fee),
        more,
        name,
      );
    const refusal = { code: "ERR_DIVERGED", message: expect.stringContaining("diverges at entry 3") };
    for (let attempt = 0; attempt < 2; attempt++) await expect(startCopy("kept", 1)).rejects.toMatchObject(refusal);
    expect(await buy(await startCopy("kept", 0))).toBe("0 A7,A8");
    expect(reported("entriesUnchecked")).toEqual([]);
    expect(await buy(await startCopy("accepted", 1, { acceptDivergence: 3 }))).toBe("49 A7");
  });

  test("an accepted difference ends the sessions", async () => {
    const server = await start(
      shop(() => 0, { version: 1 }),
      replayed,
    );
    const client = await connect({ members: { a: server.address } });
    await client.submit(bytes("A7"));
    await client.disconnect();
    await server.stop();
    const changed = () => shop(() => 60, { version: 1 });
    await start(changed()).catch(() => {});
    const [{ index }] = reported("diverged") as [ServerReport & { index: number }];
    expect((await start(changed(), { acceptDivergence: index })).sessionCount).toBe(0);
  });

  test("a new version without the old branch is refused, and one with it gives the old answers", async () => {
    await sellTwo({ version: 1 }, replayed);
    await expect(start(shop(() => 1, { version: 2 }))).rejects.toMatchObject({
      code: "ERR_STATE_MACHINE_VERSION",
      message: expect.stringMatching(/as when it was killed.* start this code again.* set oldestVersion: 1/),
    });
    expect(await buy(await start(shop((version) => version - 1, { version: 2, oldestVersion: 1 })))).toBe("0 A7,A8");
  });

  test("the last answer of an idle server is checked, too", async () => {
    const server = await start(shop(() => 0, { version: 1 }));
    const client = await connect({ members: { a: server.address } });
    onTestFinished(() => client.disconnect());
    await client.submit(bytes("A7"));
    await expect.poll(() => server.appliedIndex).toBe(3);
    copyStore(join(folder, "data"), join(folder, "copy"));
    await expect(
      start(
        shop(() => 60, { version: 1 }),
        {},
        "copy",
      ),
    ).rejects.toMatchObject({ code: "ERR_DIVERGED" });
    expect(reported("diverged")).toEqual([{ type: "diverged", index: 2 }]);
  });
});

test("a version begins at upgrade, and can be taken back", async () => {
  await (await start(shop(() => 0, { version: 1 }))).stop();
  const first = await start(shop(() => 0, { version: 1 }));
  await buy(first);
  await first.stop();
  const server = await start(
    shop((version) => (version === 1 ? -40 : -30), { version: 2, oldestVersion: 1 }),
    replayed,
  );
  expect(await buy(server, "old")).toBe("90 old");
  expect(await server.upgrade()).toMatchObject({ version: 2 });
  expect(await buy(server, "new")).toBe("70 old,new");
  await expect(server.upgrade({ version: 3 })).rejects.toMatchObject({ code: "ERR_INVALID_ARGUMENT" });
  await server.upgrade({ version: 1 });
  await server.stop();
  expect(await buy(await start(shop(() => -40, { version: 1 })), "back")).toBe("60 old,new,back");
});

test("with typed, the codec of answers changes with the active version, also in a replay", async () => {
  const codecOf = (version: number) => {
    const encoder = { encode: (answer: Uint8Array) => bytes(`v${version} ${text(answer)}`) };
    return { result: encoder, queryResult: encoder };
  };
  const machine = (versions: Partial<StateMachine>) =>
    typed(
      codecOf,
      shop(() => -40, versions),
    );
  const first = await start(machine({ version: 1 }), replayed);
  expect(await buy(first, "A7")).toBe("v1 90 A7");
  await first.stop();
  const second = await start(machine({ version: 2, oldestVersion: 1 }));
  await using client = await connect({ members: { a: second.address } });
  expect(text(await client.submit(bytes("A8")))).toBe("v1 A8");
  await second.upgrade();
  expect(text(await client.query(bytes("")))).toBe("v2 80 A7,A8");
});

test("a snapshot on demand has what was answered, and is not repeated", async () => {
  let count = 0;
  const machine = shop(() => 0);
  const snapshot = () => {
    count += 1;
    return machine.snapshot();
  };
  const server = await start({ ...machine, snapshot }, replayed);
  expect(await server.snapshot()).toEqual({ index: 0 });
  await buy(server, "A7", "A8");
  const { index } = await server.snapshot();
  expect(await server.snapshot()).toEqual({ index });
  expect(count).toBe(1);
  await server.stop();
  await expect(server.snapshot()).rejects.toMatchObject({ code: "ERR_UNAVAILABLE" });
  expect(await buy(await start(shop(() => 1)))).toBe("0 A7,A8");
});

test.each([5, 6] as const)("a refused entry stays refused without the option, in format %d", async (logFormatMax) => {
  useLimits({ lastCheckAfterMs: 3_600_000 });
  const options = { logFormatMax, ...replayed };
  const first = await start(
    shop(() => 0),
    options,
  );
  const client = await connect({ members: { a: first.address } });
  onTestFinished(() => client.disconnect());
  await client.submit(bytes("A7"));
  // As after a kill, no later entry shows that the command was answered. Refusing it would be a divergence otherwise.
  copyStore(join(folder, "data"), join(folder, "copy"));
  const startCopy = (more = {}) =>
    start(
      shop(() => 0),
      { ...options, ...more },
      "copy",
    );
  await expect(startCopy({ refuseEntries: [2] })).rejects.toThrow("names entry 2, which this server has answered");
  // As if the process had crashed in that entry.
  rmSync(join(folder, "copy", "last-answered"));
  await (await startCopy({ refuseEntries: [2] })).stop();
  expect(await buy(await startCopy())).toBe("100 ");
});

test("a server that cannot note its answers gives none", async () => {
  await sellTwo({}, replayed);
  const note = join(folder, "data", "last-answered");
  rmSync(note);
  symlinkSync(join(folder, "missing", "note"), note);
  await expect(start(shop(() => 0))).rejects.toMatchObject({
    code: "ERR_STORE_FAILED",
    message: expect.stringContaining(`cannot write to ${note}`),
  });
});

test.each([0, "1.2", 1.5])("a state machine's own property version, %j, declares none", async (version) => {
  await sellTwo({ version: version as number }, replayed);
  const server = await start(shop(() => 0, { version: version as number }));
  expect(server.status().version).toBe(1);
  expect(await buy(server)).toBe("0 A7,A8");
});

test.each([
  [{ version: 1, oldestVersion: 2 }, {}, "oldestVersion must not be the greater one"],
  [{ oldestVersion: 1 }, {}, "both must be whole numbers"],
  [{}, { logFormatMax: 4 }, "logFormatMax is 4"],
])("%j with %j is refused", async (machine, options, problem) => {
  await expect(
    start(
      shop(() => 0, machine),
      options as Partial<ServerOptions>,
    ),
  ).rejects.toThrow(problem);
});
