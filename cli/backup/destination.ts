import { randomUUID } from "node:crypto";
import { fstatSync, fsync, ftruncateSync, rmSync, statSync, write } from "node:fs";
import { open, readlink, realpath, rename, stat } from "node:fs/promises";
import { dirname, isAbsolute, sep } from "node:path";
import { promisify } from "node:util";
import { CommandError } from "../command.ts";

export type Write = (bytes: Uint8Array) => Promise<void>;

/** Where a backup goes. */
export interface BackupPlace {
  readonly write: Write;
  /** Tests, as far as possible, that the destination accepts what `fill` writes. Later writes replace those bytes. */
  rehearse(fill: (write: Write) => Promise<unknown>): Promise<void>;
}

/** Lets `fill` write to the file `out`, or to standard output for `-`. A file is on the disk when this resolves. */
export function intoPlace<Result>(out: string, fill: (place: BackupPlace) => Promise<Result>): Promise<Result> {
  if (out !== "-") return atomically(out, fill);
  return fstatSync(STANDARD_OUTPUT).isFile() ? intoRedirection(fill) : fill(pipe());
}

/** Whether standard output is a device that discards its input. */
export function dropsOutput(): boolean {
  const output = fstatSync(STANDARD_OUTPUT);
  const isOutput = (path: string) => statSync(path, { throwIfNoEntry: false })?.rdev === output.rdev;
  return output.isCharacterDevice() && ["/dev/null", "/dev/zero"].some(isOutput);
}

/**
 * Follows symbolic links, even to a missing file. Replacing such a link with a file would put the backup on the wrong
 * disk.
 */
async function targetOf(path: string): Promise<string> {
  try {
    return await realpath(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ELOOP") throw error;
    const target = await readlink(path).catch(() => undefined);
    // The path is not built with `join`, which would collapse a `..` that follows another link.
    return target === undefined ? path : targetOf(isAbsolute(target) ? target : dirname(path) + sep + target);
  }
}

/** The file keeps its former content unless `fill` succeeds, even if the power fails. */
async function atomically<Result>(out: string, fill: (place: BackupPlace) => Promise<Result>): Promise<Result> {
  const path = await targetOf(out);
  if ((await stat(path).catch(() => undefined))?.isFile() === false || /[/\\]$/.test(path) || /[/\\]$/.test(out)) {
    throw new CommandError(`${out} is not a regular file: name a file, or write to standard output with --out -`);
  }
  const partial = `${path}.${randomUUID().slice(0, 8)}.partial`;
  const file = await open(partial, "wx", 0o600).catch((error: NodeJS.ErrnoException) => {
    throw new CommandError(`no file can be created in ${dirname(path)} (${error.code})`, { cause: error });
  });
  const remove = () => rmSync(partial, { force: true });
  const interrupted = (signal: NodeJS.Signals) => {
    remove();
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.once(signal, interrupted);
  let result: Result;
  try {
    // The backup overwrites the test write, so no other program can take that disk space in between.
    const writer = new FileWriter(file.fd, 0);
    result = await fill({ write: writer.write, rehearse: (trial) => new FileWriter(file.fd, 0).flushed(trial) });
    await file.truncate(writer.writtenBytes);
    await file.sync();
  } catch (error) {
    await file.close();
    remove();
    throw error;
  } finally {
    for (const signal of SIGNALS) process.off(signal, interrupted);
  }
  await file.close();
  await rename(partial, path).catch((error: NodeJS.ErrnoException) => {
    // The new file is not deleted, because it may be the only backup of a retired store.
    const problem = `${path} cannot be replaced (${error.code})`;
    throw new CommandError(`${problem}. The complete backup is in ${partial}`, { cause: error });
  });
  // Windows cannot flush a directory.
  if (process.platform !== "win32") {
    await using directory = await open(dirname(path));
    await directory.sync();
  }
  return result;
}

/**
 * Writes to a redirected standard output directly, because Node's file stream does not notice a write cut short by a full
 * disk.
 */
async function intoRedirection<Result>(fill: (place: BackupPlace) => Promise<Result>): Promise<Result> {
  const { size } = fstatSync(STANDARD_OUTPUT);
  const rehearse: BackupPlace["rehearse"] = (trial) =>
    new FileWriter(STANDARD_OUTPUT, size).flushed(trial).finally(() => ftruncateSync(STANDARD_OUTPUT, size));
  const result = await fill({ write: new FileWriter(STANDARD_OUTPUT, undefined).write, rehearse });
  await flush(STANDARD_OUTPUT);
  return result;
}

/** A write to a pipe cannot be undone, so the test writes only the first bytes, which are the same in every backup. */
function pipe(): BackupPlace {
  const send: Write = (bytes) =>
    new Promise((resolve, reject) => process.stdout.write(bytes, (error) => (error ? reject(error) : resolve())));
  let aheadBytes = 0;
  return {
    write(bytes) {
      const rest = bytes.subarray(aheadBytes);
      aheadBytes -= bytes.length - rest.length;
      return send(rest);
    },
    async rehearse(trial) {
      let first: Uint8Array | undefined;
      await trial(async (bytes) => {
        first ??= Uint8Array.from(bytes.subarray(0, MAGIC_BYTES));
      });
      aheadBytes = first?.length ?? 0;
      if (first !== undefined) await send(first);
    },
  };
}

/**
 * Writes bytes in order, from `start` on. Without `start` it writes at the descriptor's own position, and advances that
 * position.
 */
class FileWriter {
  writtenBytes = 0;
  readonly #descriptor: number;
  readonly #start: number | undefined;

  constructor(descriptor: number, start: number | undefined) {
    this.#descriptor = descriptor;
    this.#start = start;
  }

  readonly write: Write = async (bytes) => {
    for (let used = 0; used < bytes.length; ) {
      const position = this.#start === undefined ? null : this.#start + this.writtenBytes;
      const { bytesWritten } = await writeAt(this.#descriptor, bytes, used, bytes.length - used, position);
      used += bytesWritten;
      this.writtenBytes += bytesWritten;
    }
  };

  /** Some file systems report a lack of space only when a file is flushed. */
  async flushed(fill: (write: Write) => Promise<unknown>): Promise<void> {
    await fill(this.write);
    await flush(this.#descriptor);
  }
}

const writeAt = promisify(write);
const flush = promisify(fsync);
const STANDARD_OUTPUT = 1;
const MAGIC_BYTES = 4;
const SIGNALS = ["SIGINT", "SIGTERM"] as const;
