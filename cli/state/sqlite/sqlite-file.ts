/** Writes a new SQLite database in place of a file. */
import { rmSync } from "node:fs";
import { type FileHandle, open, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { DatabaseSync } from "node:sqlite";
import { reasonOf } from "../../../codegen/output.ts";
import { CommandError, type CommandOutput } from "../../command.ts";
import { replaceFile } from "../../replace-file.ts";

export type SqliteValue = null | number | bigint | string | Uint8Array;

/** Throws a CommandError if the path has a file that no export has written. */
export async function checkTarget(path: string): Promise<void> {
  const existing = await stat(path).catch(() => undefined);
  // An empty file, as mktemp makes it, has nothing to lose.
  if (!existing?.isFile() || existing.size === 0) return;
  await using file = await open(path);
  const { buffer: header } = await file.read(Buffer.alloc(APPLICATION_ID_OFFSET + 4), { position: 0 });
  if (header.toString("latin1").startsWith(MAGIC) && header.readInt32BE(APPLICATION_ID_OFFSET) === APPLICATION_ID)
    return;
  throw new CommandError(`${path} was not written by hawser rows --sqlite: name another file, or remove it`);
}

/** The file at `path` is replaced only if `fill` succeeds. */
export async function writeDatabase<Result>(
  path: string,
  output: CommandOutput,
  fill: (database: DatabaseSync) => Promise<Result>,
): Promise<Result> {
  let isFilled = false;
  const replaced = replaceFile(path, {
    noun: "database",
    advice: "name a file",
    async fill(partial) {
      const result = await inTransaction(partial.path, fill).catch((error) => {
        throw explained(error, path);
      });
      isFilled = true;
      await keepAccess(path, partial.file, output);
      return result;
    },
    // SQLite finds these files by name, and would apply the old database's pages to the new one.
    beforeRename(target) {
      for (const suffix of ["-journal", "-wal", "-shm"]) rmSync(target + suffix, { force: true });
    },
  });
  return replaced.catch((cause) => {
    // Until the database is filled, such an error is about the source.
    if (!isFilled || !("syscall" in Object(cause))) throw cause;
    throw new CommandError(`${path} was not written: ${reasonOf(cause)}`, { cause });
  });
}

async function inTransaction<Result>(path: string, fill: (database: DatabaseSync) => Promise<Result>) {
  const database = new DatabaseSync(path);
  try {
    // An unfinished file is deleted, and a finished one is flushed once. So SQLite needs no journal file and no flush.
    database.exec("PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF");
    database.exec(`PRAGMA cache_size = -${CACHE_KIB}; PRAGMA application_id = ${APPLICATION_ID}; BEGIN`);
    const result = await fill(database);
    // The planner chooses the order of a join by these statistics.
    database.exec(`PRAGMA analysis_limit = ${ANALYZED_ROWS}; ANALYZE; COMMIT`);
    return result;
  } finally {
    database.close();
  }
}

/** A reporting tool under another user must be able to read each new file, once it was allowed to read the first. */
async function keepAccess(path: string, file: FileHandle, output: CommandOutput): Promise<void> {
  const former = await stat(path).catch(() => undefined);
  if (former === undefined) return;
  try {
    await file.chown(former.uid, former.gid);
    await file.chmod(former.mode & 0o777);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    output.printError(`warning: ${path} cannot keep its owner and group (${code}), so only you can read it`);
  }
}

function explained(error: unknown, path: string): unknown {
  const { code, errcode, message } = Object(error);
  if (code !== "ERR_SQLITE_ERROR") return error;
  // The lowest byte is the primary result code.
  const isOfDisk = [SQLITE_IOERR, SQLITE_FULL].includes(errcode & 0xff);
  const advice = isOfDisk ? `. It needs space beside the old file, and in ${tmpdir()} to sort its indexes` : "";
  return new CommandError(`${path} was not written: ${message}${advice}`, { cause: error });
}

const MAGIC = "SQLite format 3\0";
/** "hwsr" in ASCII. */
const APPLICATION_ID = 0x68777372;
const APPLICATION_ID_OFFSET = 68;
const SQLITE_IOERR = 10;
const SQLITE_FULL = 13;
/** This memory is outside the heap. It also limits how much of an index is sorted without a temporary file. */
const CACHE_KIB = 32 * 1024;
const ANALYZED_ROWS = 1_000;
