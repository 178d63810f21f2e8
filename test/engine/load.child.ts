import { writeSync } from "node:fs";
import { lmdbEngine } from "../../runtime/storage/engine/lmdb/index.ts";
import { lmdbLimits } from "../../runtime/storage/engine/lmdb/limits.ts";
import { Recorder } from "./recorder.ts";

// Proposes without end, 16 at a time. Arguments: DIRECTORY NAME SNAPSHOTS HALT. It prints "leads" and "ack INDEX PAYLOAD".
// If SNAPSHOTS is any text, it also takes snapshots, and prints "saving INDEX" before each. With HALT, the first later
// snapshot that has so many chunks prints "halts" when they are stored, and never ends. Write-ahead files are short, so
// there are many.

const [directory = "", name = "", snapshots = "", halt = ""] = process.argv.slice(2);
Object.assign(lmdbLimits, { aheadFileBytes: 65_536, transactionChunkBytes: halt === "" ? 65_536 : 1 });
const recorder = new Recorder();
const engine = lmdbEngine({ directory });
await engine.start(recorder);
say("leads");
let count = 0;
let savedCount = 0;
for (let lane = 0; lane < 16; lane++) void proposeForEver();
if (snapshots !== "") void snapshotForEver();

async function proposeForEver(): Promise<void> {
  for (;;) {
    const payload = `${name}-${count++}-${"x".repeat((count * 733) % 2000)}`;
    const { index } = await engine.propose(Buffer.from(payload));
    say(`ack ${index} ${payload}`);
  }
}

async function snapshotForEver(): Promise<void> {
  for (;;) {
    const payload = `${name}-${count++}-snapshot`;
    const { index } = await engine.propose(Buffer.from(payload));
    say(`ack ${index} ${payload}`);
    await engine.readBarrier();
    // The snapshot has the state after the last applied entry, which is `index` or a later one.
    const applied = recorder.entries.at(-1)?.index ?? index;
    say(`saving ${applied}`);
    await engine.saveSnapshot(applied, halting(recorder.chunks(20)));
    savedCount += 1;
  }
}

async function* halting(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  let number = 0;
  for await (const chunk of chunks) {
    yield chunk;
    number += 1;
    if (savedCount === 0 || `${number}` !== halt) continue;
    say("halts");
    await new Promise(() => {});
  }
}

/** Writes synchronously, so that output before a kill is not lost. */
function say(line: string): void {
  for (;;) {
    try {
      writeSync(1, `${line}\n`);
      return;
    } catch (error) {
      // The pipe is full while the test is busy.
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    }
  }
}
