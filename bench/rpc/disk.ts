import { closeSync, fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Stack } from "../transport/stack.ts";

/**
 * No service, only the disk: the client writes each message into a file that has its length already, flushes it, and takes
 * the next one. It shows how much of a durable command the disk needs. The server process does nothing.
 */
export const diskFlush: Stack = {
  serve: async () => 0,
  async connect(_port, received) {
    const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
    process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
    const file = openSync(join(directory, "flushes"), "w");
    const byteLength = 4 * 1_024 * 1_024;
    writeSync(file, new Uint8Array(byteLength).fill(1));
    fdatasyncSync(file);
    let position = 0;
    return (message) => {
      if (position + message.length > byteLength) position = 0;
      writeSync(file, message, 0, message.length, position);
      fdatasyncSync(file);
      position += message.length;
      queueMicrotask(() => received(message));
    };
  },
};

/** Measures how often a second the disk with the temporary directory can write and flush 4 KiB. */
export function syncsPerSecond(durationMs: number): number {
  const directory = mkdtempSync(join(tmpdir(), "hawser-bench-"));
  const file = openSync(join(directory, "syncs"), "w");
  try {
    const page = new Uint8Array(4_096);
    const startedAt = performance.now();
    let count = 0;
    while (performance.now() - startedAt < durationMs) {
      writeSync(file, page, 0, page.length, (count % 1_024) * page.length);
      fdatasyncSync(file);
      count += 1;
    }
    return (count * 1_000) / (performance.now() - startedAt);
  } finally {
    closeSync(file);
    rmSync(directory, { recursive: true });
  }
}
