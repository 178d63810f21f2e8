import { writeSync } from "node:fs";

/** Node's own warnings need the event loop. */
export function warnAtOnce(text: string): void {
  writeAtOnce(2, `HawserWarning: ${text}`);
}

/** Writes a line without a stream, so it runs no code of the program, and works in any thread. */
export function writeAtOnce(descriptor: 1 | 2, line: string): void {
  try {
    writeSync(descriptor, `${line}\n`);
  } catch {
    // The output is closed or full, and there is no other place to say so.
  }
}
