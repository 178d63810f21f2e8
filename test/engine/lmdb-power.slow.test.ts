import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tries } from "../support/effort.ts";
import { MadeUpDisk } from "../support/made-up-disk.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { makeDirectory, startEngine } from "./data-directory.ts";
import { compiledLibrary } from "./holder.ts";

// A process notes each write and flush. From these notes the test makes disks as power cuts may leave them.

test("after a power cut every accepted proposal is there, once and in order", async (context) => {
  const library = await compiledLibrary(context, "note-writes.c");
  const place = await makeDirectory();
  const [notes, noted] = [join(place, "notes"), join(place, "noted")];
  const program = join(import.meta.dirname, "mark.child.ts");
  const writer = spawnSync(process.execPath, [...sourceFlags, program, noted, "600"], {
    env: { ...process.env, NOTED: noted, NOTES: notes, LD_PRELOAD: library, UV_USE_IO_URING: "0" },
    encoding: "utf8",
  });
  expect(writer.stderr).toBe("");

  const disk = new MadeUpDisk(notes);
  expect(disk.greatestMark("marks", disk.length)).toBe(600);
  const seed = anySeed();
  const random = seededRandom(seed);
  for (let attempt = 0; attempt < tries(40); attempt++) {
    const cut = Math.floor(random() * disk.length);
    const accepted = disk.greatestMark("marks", cut);
    if (accepted === 0) continue;
    const directory = await makeDirectory();
    disk.write(directory, cut, random);
    const { engine, application } = await startEngine(directory);
    await engine.stop();
    const what = `HAWSER_SEED=${seed}, attempt ${attempt}, cut ${cut}, ${accepted} accepted`;
    const numbers = application.payloads.map((payload) => Number(payload.split(" ")[0]));
    expect(numbers, what).toEqual(numbers.map((_, position) => position + 1));
    expect(numbers.length, what).toBeGreaterThanOrEqual(accepted);
  }
});
