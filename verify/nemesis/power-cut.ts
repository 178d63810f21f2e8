import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Random } from "../shared/random.ts";

/**
 * Simulates a power cut for a tree of files that are only appended to, linked and renamed. Each name and each end of a
 * file that was not flushed may be lost. Deleted files do not come back. It works only on Linux.
 */
export class PowerCut {
  /** The variables with which the process must start. */
  readonly environment: Readonly<Record<"LD_PRELOAD" | "STATE" | "FLUSHES" | "UV_USE_IO_URING", string>>;

  /** Everything that is in `directory` now counts as flushed. The library and its notes go into `scratch`. */
  constructor(directory: string, scratch: string) {
    const library = join(scratch, "note-flushes.so");
    const notes = join(scratch, `flushes-of-${basename(directory)}`);
    const source = join(import.meta.dirname, "note-flushes.c");
    if (!existsSync(library)) execFileSync("gcc", ["-shared", "-fPIC", "-o", library, source, "-ldl"]);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const lines = pathsIn(directory).map((path) => `${entryOf(path)}\nfile ${idOf(path)} ${statSync(path).size}\n`);
    writeFileSync(notes, lines.join(""));
    this.environment = { LD_PRELOAD: library, STATE: directory, FLUSHES: notes, UV_USE_IO_URING: "0" };
  }

  /** Changes the directory, after the process was killed. Returns the number of losses. */
  loseUnflushed(random: Random): number {
    const lines = new Set(readFileSync(this.environment.FLUSHES, "utf8").split("\n"));
    const flushedBytes = new Map<string | undefined, number>();
    for (const [kind, id, length] of Array.from(lines, (line) => line.split(" "))) {
      if (kind === "file") flushedBytes.set(id, Number(length));
    }
    let losses = 0;
    for (const path of pathsIn(this.environment.STATE)) {
      const status = statSync(path, { throwIfNoEntry: false });
      if (status === undefined) continue;
      const flushed = flushedBytes.get(idOf(path)) ?? 0;
      if (!lines.has(entryOf(path)) && random.oneIn(2)) rmSync(path, { recursive: true });
      else if (status.isFile() && flushed < status.size)
        truncateSync(path, flushed + random.below(status.size - flushed));
      else continue;
      losses += 1;
    }
    return losses;
  }
}

function pathsIn(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) => join(directory, name));
}

function entryOf(path: string): string {
  return `entry ${idOf(dirname(path))} ${basename(path)}`;
}

function idOf(path: string): string {
  const { ino, birthtimeNs } = statSync(path, { bigint: true });
  return `${ino}-${birthtimeNs}`;
}
