import { mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { describe, expect, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { generatorTests } from "./generator-tests.ts";
import { runBeside } from "./old-programs.ts";
import { format1Tests, packageTests } from "./package-tests.ts";
import { inVersion2, notesAt, startServerIn } from "./peers.ts";
import { converse, type Talk } from "./programs/conversation.ts";
import { isLogCut } from "./programs/etcd-dump.ts";
import { bytesOf } from "./programs/ledger.ts";
import { serve } from "./programs/serving.ts";
import { projectTests } from "./project-tests.ts";
import { describeWithReleasedCode, e0564ad } from "./released-code.ts";
import { surfaceTests } from "./surface-tests.ts";

describeWithReleasedCode(e0564ad, "the code of e0564ad", (packages) => {
  packageTests(e0564ad, packages);
  format1Tests(/written by a newer hawser[\s\S]*ERR_STORE_VERSION/, packages);
  projectTests(e0564ad, packages);
  surfaceTests(e0564ad, () => packages().sources);
  generatorTests(e0564ad, () => packages().sources);

  describe("over WebSocket, with a good and a bad token", () => {
    const service = { address: "ws://127.0.0.1:0/ledger" };
    const talksWith = (a: string): readonly Talk[] => ["anna", "nobody"].map((token) => ({ members: { a }, token }));
    const expected = [...inVersion2, "no session: ERR_UNAUTHORIZED"];

    test("its client talks with today's server", async () => {
      await using server = await serve(service);
      const talks = talksWith(server.address).map((talk) => JSON.stringify(talk));
      const printed = await runBeside(packages().released, "programs/converse.child.ts", ...talks);
      expect(printed.trim().split("\n")).toEqual(expected);
    });

    test("today's client talks with its server", async () => {
      const { address } = await startServerIn(packages().released, service);
      const said = await Promise.all(talksWith(address).map(converse));
      expect(said.flat()).toEqual(expected);
    });
  });

  test("it opens the write-ahead files that a kill of today's server leaves", async () => {
    const directory = newDirectory();
    const { address, child } = await startServerIn(packages().today, { directory, logFormatMax: 1 });
    await converse({ members: { a: address } });
    await child.end("SIGKILL");
    expect(readdirSync(directory).join()).toContain(".ahead");
    expect(await notesAt(await startServerIn(packages().released, { directory }))).toHaveLength(3);
  });

  describeWithEtcd("its members and today's", () => {
    test.each([
      ["released", "today"],
      ["today", "released"],
    ] as const)("fetch a snapshot: from %s to %s", async (giver, taker) => {
      const { endpoints } = await startEtcd(1);
      const members = { a: await tcpAddress(), b: await tcpAddress(), c: await tcpAddress() };
      const start = (folder: string, memberId: keyof typeof members) => {
        const snapshots = { directory: newDirectory(), address: "http://127.0.0.1:0", inEtcd: false };
        const address = members[memberId];
        const format = folder === packages().today && ({ logFormatMax: 1 } as const);
        return startServerIn(folder, {
          ...format,
          endpoints,
          members,
          memberId,
          address,
          snapshots,
          snapshotEntries: 5,
        });
      };
      const givers = await Promise.all([start(packages()[giver], "a"), start(packages()[giver], "b")]);
      await using client = await connect({ members });
      let count = 0;
      for (; !(await isLogCut(endpoints[0] ?? "")); count++) await client.submit(bytesOf("note more"));

      const late = await start(packages()[taker], "c");
      for (const { child } of givers) await child.end("SIGTERM");
      expect(await notesAt(late)).toHaveLength(count);
    });
  });

  /** Makes a directory that is removed with the packages. */
  function newDirectory(): string {
    return mkdtempSync(join(packages().today, "data-"));
  }
});

async function tcpAddress(): Promise<string> {
  return `tcp://127.0.0.1:${await freePort()}`;
}
