import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tries } from "../support/effort.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { makeDirectory, startEngine } from "./data-directory.ts";
import { MadeUpDisk } from "./made-up-disk.ts";

// A process notes each write and flush. From these notes the test makes disks as power cuts may leave them.

test("after a power cut every accepted proposal is there, once and in order", async (context) => {
  if (process.platform !== "linux") context.skip("only Linux lets a program note the writes of another one");
  const place = await makeDirectory();
  const [library, notes, noted] = ["note-writes.so", "notes", "noted"].map((name) => join(place, name)) as [
    string,
    string,
    string,
  ];
  const source = join(import.meta.dirname, "note-writes.c");
  const compiler = spawnSync("gcc", ["-O2", "-shared", "-fPIC", "-o", library, source, "-ldl"], { encoding: "utf8" });
  if (compiler.error !== undefined && process.env["CI"] === undefined) context.skip("gcc is not installed");
  expect(compiler.stderr).toBe("");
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
