import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type ConsensusEngine, restoreBackup, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, test } from "vitest";
import { bytes, desk, text } from "../support/desk.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";

const start = (engine: ConsensusEngine) =>
  startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: desk({ version: 1 }) });

describeWithEtcd("a restore that is killed at its first traces", () => {
  test.each([
    ["LMDB", "."],
    ["LMDB", ".sock"],
    ["LMDB", "data.mdb"],
    ["LMDB", "entry"],
    ["etcd", "write"],
    ["etcd", "entry"],
  ])("leaves a place in %s that servers refuse, until it is repeated (%s)", async (kind, trace) => {
    const folder = newDirectory();
    const [backup, directory] = [join(folder, "backup"), join(folder, "data")];
    await using original = await start(memoryEngine());
    await using writer = await connect({ members: { a: original.address } });
    await writer.submit(bytes("kept"));
    await writeFile(backup, original.backup());

    const endpoints = kind === "etcd" ? (await startEtcd(1)).endpoints : undefined;
    const engine = (mustExist: boolean) =>
      endpoints === undefined
        ? lmdbEngine({ directory, mustExist })
        : etcdEngine({ endpoints, prefix: "shop/", memberId: "a", mustExist, electionTimeoutMs: 400 });
    const place = endpoints === undefined ? [directory] : ["shop/", ...endpoints];
    const program = [...sourceFlags, join(import.meta.dirname, "restore-kill.child.ts"), trace, backup, ...place];
    expect(await once(spawn(process.execPath, program, { stdio: "inherit" }), "exit")).toEqual([null, "SIGKILL"]);
    // A kill within the call that makes LMDB's two files leaves them empty.
    if (trace === ".sock") for (const name of ["lock.mdb", "data.mdb"]) await writeFile(join(directory, name), "");
    for (const mustExist of [true, false]) {
      const started = start(engine(mustExist)).then((server) => server.stop());
      await expect(started).rejects.toMatchObject({ code: "ERR_RESTORE_UNFINISHED" });
    }

    await restoreBackup(engine(false), createReadStream(backup));
    await using restored = await start(engine(true));
    await using reader = await connect({ members: { a: restored.address } });
    expect(text(await reader.query(bytes("")))).toBe("kept");
  });
});
