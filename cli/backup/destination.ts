import { createReadStream, fstatSync, fsync, ftruncateSync, statSync, write } from "node:fs";
import { promisify } from "node:util";
import type { BackupInfo } from "../../runtime/operations/backup/backup-file.ts";
import { messageOf } from "../../runtime/protocol/shared/errors.ts";
import { CommandError } from "../command.ts";
import { describeStore } from "../describe.ts";
import { replaceFile } from "../replace-file.ts";

export type Write = (bytes: Uint8Array) => Promise<void>;

/** Where a backup goes. */
export interface BackupPlace {
  readonly write: Write;
  /** Tests, as far as possible, that the destination accepts what `fill` writes. Later writes replace those bytes. */
  rehearse(fill: (write: Write) => Promise<unknown>): Promise<void>;
}

/** Lets `fill` write to the file `out`, or to standard output for `-`. A file is on the disk when this resolves. */
export function intoPlace<Result>(out: string, fill: (place: BackupPlace) => Promise<Result>): Promise<Result> {
  if (out !== "-") return intoFile(out, fill);
  return fstatSync(STANDARD_OUTPUT).isFile() ? intoRedirection(fill) : fill(pipe());
}

/** Whether standard output is a device that discards its input. */
export function dropsOutput(): boolean {
  const output = fstatSync(STANDARD_OUTPUT);
  const isOutput = (path: string) => statSync(path, { throwIfNoEntry: false })?.rdev === output.rdev;
  return output.isCharacterDevice() && ["/dev/null", "/dev/zero"].some(isOutput);
}

/** A server that has lost its data may start empty. The next scheduled backup must not destroy the only copy of that data. */
export async function assertReplaces(out: string, { identity: own }: BackupInfo): Promise<void> {
  const info = await infoInFile(out);
  // A store gets its id with its first entry, so a backup from before that entry has neither an id nor data.
  if (info === undefined || info.index === 0) return;
  const former = info.identity;
  if (former === undefined)
    throw new CommandError(`${out} is a backup that names no store. Name another file, or remove it`);
  if (former.storeId === own?.storeId) return;
  const other = own === undefined || former.service === own.service ? "store" : "service";
  const problem = `${out} is a backup of another ${other} (${describeStore(former)}) than this one (${describeStore(own)})`;
  throw new CommandError(
    `${problem}. If the server has lost its data, restore that file. Otherwise name another file, or remove it`,
  );
}

/** What the beginning of a backup file says; `undefined` if the file is missing or empty. */
async function infoInFile(path: string): Promise<BackupInfo | undefined> {
  if (!statSync(path, { throwIfNoEntry: false })?.size) return undefined;
  const { readBackup } = await import("../../runtime/operations/backup/backup-file.ts");
  try {
    for await (const { info } of readBackup(createReadStream(path))) return info;
  } catch (cause) {
    const problem = `${path} may be a backup of another store, or other data (${messageOf(cause)})`;
    throw new CommandError(`${problem}. Name another file, or remove it`, { cause });
  }
  return undefined;
}

function intoFile<Result>(out: string, fill: (place: BackupPlace) => Promise<Result>): Promise<Result> {
  return replaceFile(out, {
    noun: "backup",
    advice: "name a file, or write to standard output with --out -",
    async fill({ file }) {
      // The backup overwrites the test write, so no other program can take that disk space in between.
      const writer = new FileWriter(file.fd, 0);
      const result = await fill({
        write: writer.write,
        rehearse: (trial) => new FileWriter(file.fd, 0).flushed(trial),
      });
      await file.truncate(writer.writtenBytes);
      return result;
    },
  });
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
      // The rehearsal may have sent the first bytes already.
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
    for (let used = 0; used < bytes.length;) {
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
