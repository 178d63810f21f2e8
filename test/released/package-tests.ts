import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { expect, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { root } from "../support/run-program.ts";
import { brokenExports } from "./api-comparison.ts";
import { copyKeys } from "./keys.ts";
import { codecsWithVectors, compileOldPrograms, runBeside } from "./old-programs.ts";
import { inVersion1, inVersion2, notesAt, startServerIn } from "./peers.ts";
import { converse, type Talk } from "./programs/conversation.ts";
import { bytesOf } from "./programs/ledger.ts";
import { type Service, serve } from "./programs/serving.ts";
import type { Packages, Release } from "./released-code.ts";

/** Defines the tests that the programs, peers and stores of every release must pass with today's package. */
export function packageTests(release: Release, packages: () => Packages): void {
  const startReleased = (service: Service) => startServerIn(packages().released, service);

  test("today's package has a higher version, because npm keeps an installed file of the same version", () => {
    const versionIn = (folder: string): string =>
      JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).version;
    const [today, released] = [versionIn(root), versionIn(packages().sources)];
    expect(today.localeCompare(released, "en", { numeric: true }), `${today} after ${released}`).toBeGreaterThan(0);
  });

  test("every export of the package is there, and programs can use it as they did", () => {
    expect(brokenExports(packages(), release.grown)).toEqual([]);
  });

  test("its programs compile unchanged, with their generated code as it was and generated anew", async () => {
    expect(await compileOldPrograms(release, packages())).toBe("");
  });

  test.each(release.demos)("its example %s runs unchanged", async (name) => {
    const args = name === "key-value" ? ["--once", "--address", `tcp://127.0.0.1:${await freePort()}`] : [];
    const printed = await runBeside(packages().today, `examples/${name}/demo.ts`, ...args);
    expect(printed).not.toContain("NOT SO");
    expect(printed).toContain("✓");
  });

  test("codecs that it has generated work with today's hawser/wire, and today's write the same bytes", async () => {
    const printed = await runBeside(
      packages().today,
      "programs/check-codecs.child.ts",
      ...codecsWithVectors(packages()),
    );
    expect(printed).toMatch(/^\d{4,} vectors\n$/);
  });

  test("its client talks with today's servers", async () => {
    const keys = copyKeys();
    await using open = await serve({});
    await using closed = await serve({ keys });
    const talks = talksWith(open.address, closed.address, keys).map((talk) => JSON.stringify(talk));
    const printed = await runBeside(packages().released, "programs/converse.child.ts", ...talks);
    expect(printed.trim().split("\n")).toEqual(expected);
  });

  test("today's client talks with its servers", async () => {
    const keys = copyKeys();
    const [open, closed] = [await startReleased({}), await startReleased({ keys })];
    const said: string[] = [];
    for (const talk of talksWith(open.address, closed.address, keys)) said.push(...(await converse(talk)));
    expect(said).toEqual(expected);
  });

  test("a data directory goes from it to today's server and back", async () => {
    const directory = newDirectory();
    const service = { directory, snapshotEntries: 5 };
    const before = await startReleased(service);
    await converse({ members: { a: before.address } });
    await expect(serve(service)).rejects.toMatchObject({ code: "ERR_DATA_DIRECTORY_IN_USE" });
    await before.child.end("SIGTERM");

    const server = await serve(service);
    await converse({ members: { a: server.address } });
    await expect(startReleased(service)).rejects.toThrow("ERR_DATA_DIRECTORY_IN_USE");
    expect(await notesAt(server)).toHaveLength(6);
    await server.stop();

    const after = await startReleased(service);
    expect(await notesAt(after)).toHaveLength(6);
  });

  describeWithEtcd("its members and today's", () => {
    test("lead the same cluster in turns", async () => {
      const { endpoints } = await startEtcd(1);
      const addresses = [await freePort(), await freePort()].map((port) => `tcp://127.0.0.1:${port}`);
      const members = { old: addresses[0] ?? "", new: addresses[1] ?? "" };
      const common = { endpoints, members, snapshotEntries: 5 };
      const first = await startReleased({ ...common, memberId: "old", address: members.old });
      const second = await serve({ ...common, memberId: "new", address: members.new });
      await using client = await connect({ members });
      const submit = (note: string) => client.submit(bytesOf(`note ${note}`));
      for (const note of ["one", "two", "three", "four", "five", "six"]) await submit(note);
      await first.child.end("SIGTERM");
      for (const note of ["seven", "eight", "nine", "ten", "eleven", "twelve"]) await submit(note);
      expect(second.leadership.role).toBe("leader");

      const third = await startReleased({ ...common, memberId: "old", address: members.old });
      await second.stop();
      await submit("thirteen");
      expect(await notesAt(third)).toHaveLength(13);
    });
  });
}

/** Defines the tests for a release that has only format 1 of the log, and refuses format 2 with `newerLogError`. */
export function format1Tests(newerLogError: RegExp, packages: () => Packages): void {
  const startReleased = (service: Service) => startServerIn(packages().released, service);

  test("today's client says what its server cannot do, and goes on", async () => {
    const members = { a: (await startReleased({})).address };
    const unsupported = (feature: string) => ({
      code: "ERR_UNSUPPORTED",
      outcome: "not-applied",
      message: expect.stringContaining(`${feature} needs version 3 of the protocol`),
    });
    await expect(connect({ members, work: { job() {} } })).rejects.toMatchObject(unsupported("the option work"));
    await using client = await connect({ members });
    const note = Buffer.from("note one");
    await expect(client.submit(note, { idempotencyKey: "k" })).rejects.toMatchObject(unsupported("idempotencyKey"));
    const answers = client.watch(Buffer.from("all"))[Symbol.asyncIterator]();
    await expect(answers.next()).rejects.toMatchObject(unsupported("watch()"));
    expect(Buffer.from(await client.submit(note)).toString()).toBe("1");
  });

  test.each([
    ["entries", false],
    ["a snapshot", true],
  ])("it refuses a data directory with %s in format 2, which stays whole", async (_what, snapshotAtStop) => {
    const directory = mkdtempSync(join(packages().today, "data-"));
    const server = await serve({ directory, snapshotAtStop, logFormatMax: 2 });
    await converse({ members: { a: server.address } });
    await server.stop();
    await expect(startReleased({ directory })).rejects.toThrow(newerLogError);
    await using again = await serve({ directory });
    expect(await notesAt(again)).toHaveLength(3);
  });
}

/** Conversations in both versions of the protocol, with and without keys. */
function talksWith(open: string, closed: string, keys: string): readonly Talk[] {
  return [
    { members: { a: open }, protocolVersionMax: 1 },
    { members: { a: open }, protocolVersionMax: 2 },
    { members: { a: closed }, protocolVersionMax: 2, keys },
  ];
}

/** The expected result of these conversations with every server. */
const expected = [...inVersion1, ...inVersion2, ...inVersion2];
