import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { Counter } from "../../examples/counter/counter.ts";
import { serverCodec } from "../../examples/counter/generated/codec.ts";
import { MadeUpDisk } from "../support/made-up-disk.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { makeDirectory } from "./data-directory.ts";
import { compiledLibrary } from "./holder.ts";

test("an end at any write of the change to format 6 loses nothing", async (context) => {
  const library = await compiledLibrary(context, "note-writes.c");
  const place = await makeDirectory();
  const [notes, noted] = [join(place, "notes"), join(place, "noted")];
  const program = join(import.meta.dirname, "lmdb-format-change.child.ts");
  const writer = spawnSync(process.execPath, [...sourceFlags, program, noted], {
    env: { ...process.env, NOTED: noted, NOTES: notes, LD_PRELOAD: library, UV_USE_IO_URING: "0" },
    encoding: "utf8",
  });
  expect(writer.stderr).toBe("");

  const disk = new MadeUpDisk(notes);
  expect(disk.greatestMark("marks", disk.length)).toBe(4);
  const random = seededRandom(anySeed());
  const keptAgain = new Set<boolean>();
  for (let cut = 0; cut < disk.length; cut++) {
    const answered = disk.greatestMark("marks", cut);
    if (answered < 2) continue;
    // The disk of a power cut may lack what a kill leaves in the system's cache, so it is the harder case.
    const directory = await makeDirectory();
    disk.write(directory, cut, random);
    const counter = new Counter();
    const reports: string[] = [];
    await using server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory }),
      stateMachine: typed(serverCodec, counter),
      snapshotAtStop: false,
      onReport: ({ type }) => void reports.push(type),
    });
    expect([answered, answered + 1], `write ${cut}`).toContain(counter.query().total);
    expect(reports, `write ${cut}`).not.toContain("diverged");
    expect(server.status().logFormat, `write ${cut}`).toBe(6);
    keptAgain.add(reports.includes("stateKept"));
  }
  expect([...keptAgain]).toEqual([true, false]);
});
