import { openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { limits } from "../../runtime/limits.ts";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { Recorder } from "./recorder.ts";

// Proposes "1 …", "2 …" and so on, three at a time, with a snapshot now and then. After each acceptance it writes a byte to
// the file "marks", at the position of the number that was accepted last. Write-ahead files are short, so there are many.

const [directory = "", count = ""] = process.argv.slice(2);
Object.assign(limits, { aheadFileBytes: 65_536 });
const recorder = new Recorder();
const engine = lmdbEngine({ directory });
await engine.start(recorder);
const marks = openSync(join(directory, "marks"), "w");
for (let number = 1; number <= Number(count); number += 3) {
  await Promise.all([0, 1, 2].map((more) => engine.propose(payloadOf(number + more))));
  writeSync(marks, "x", number + 2);
  if (number % 100 === 1) {
    const { index } = await engine.readBarrier();
    void engine.saveSnapshot(index, recorder.chunks(20));
  }
}
process.exit(0);

function payloadOf(number: number): Uint8Array {
  return Buffer.from(`${number} ${"x".repeat((number * 37) % 3000)}`);
}
