import { createHash, randomBytes } from "node:crypto";
import { closeSync, existsSync, mkdtempSync, openSync, rmSync, type Stats, statSync, symlinkSync } from "node:fs";
import { chmod, readdir, rm, stat } from "node:fs/promises";
import { connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { EngineError } from "./consensus.ts";
import { errorCodeOf, isShortage, unusableDirectory } from "./data-directory.ts";
import { lmdbLimits } from "./lmdb/limits.ts";

/**
 * Ensures that only one process uses a data directory. The process that holds the directory listens on a socket.
 *
 * Node has no file locks, and a listening socket is the best substitute. The kernel closes it however the process ends,
 * so connections to a dead holder fail at once. The socket's file may remain, but nothing listens on it again.
 *
 * The method is "raise your flag, then look around". Every starting process first listens on a socket file of its own,
 * its flag, and then connects to every other flag in the directory. If two processes start together, at least one
 * raised its flag before the other looked, so they cannot both miss each other. There is no stale lock to take over,
 * and so no race for it. If both see each other while both are starting, the one with the lower name goes first. Any
 * process may remove dead flags.
 *
 * On Windows a named pipe, named after the directory, does the same, because it can have only one owner.
 */
export interface DirectoryLock {
  /**
   * Whether it is certain that no other process has taken the lock. Another process can miss the flag only if its file
   * is gone or was replaced, for example by a copy of the directory. A pipe gives no such proof.
   */
  isUncontested(): boolean;
  release(): Promise<void>;
}

/**
 * Takes the lock of an existing directory.
 *
 * Errors: `ERR_DATA_DIRECTORY_IN_USE`, with the holder's process id if the holder answers;
 * `ERR_DATA_DIRECTORY_UNUSABLE` if no socket can be created in the directory.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  return process.platform === "win32" ? lockByPipe(directory) : lockByFlags(directory);
}

/**
 * Whether a process may hold the directory. Unlike `lockDirectory` it changes nothing there. Windows always gives true,
 * because checking would need the pipe.
 */
export async function mayBeLocked(directory: string): Promise<boolean> {
  if (process.platform === "win32") return true;
  const address = new SocketAddress(directory);
  try {
    for (const name of await readdir(directory)) {
      if (!isFlag(name)) continue;
      if ((await ask(address.of(name)).catch(() => "")) !== "dead") return true;
    }
    return false;
  } finally {
    address.close();
  }
}

/** Whether a name in a data directory is that of a lock's socket. */
export function isFlag(name: string): boolean {
  return name.startsWith(flagPrefix) && name.endsWith(flagSuffix);
}

async function lockByFlags(directory: string): Promise<DirectoryLock> {
  const address = new SocketAddress(directory);
  let flag: Flag | undefined;
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      flag = await raiseFlag(address);
      if (flag === undefined) continue;
      const holder = await findRival(address, flag.name);
      if (holder !== undefined) throw inUse(directory, holder);
      // Another starting process may have found this flag after its file was created but before the socket listened. That
      // process would then have taken the flag for dead and removed it.
      const path = join(directory, flag.name);
      const raised = statSync(path, { throwIfNoEntry: false });
      if (raised !== undefined) {
        flag.state.holds = true;
        return { isUncontested: () => isStillThere(path, raised), release: flag.lower };
      }
      await flag.lower();
    }
    throw inUse(directory, { pid: undefined });
  } catch (error) {
    await flag?.lower();
    throw error instanceof EngineError ? error : unusableDirectory(directory, error);
  } finally {
    address.close();
  }
}

function isStillThere(path: string, { ino, dev }: Stats): boolean {
  try {
    const now = statSync(path);
    return now.ino === ino && now.dev === dev;
  } catch {
    return false;
  }
}

/** The socket of a process that holds the directory or wants to hold it. */
interface Flag {
  readonly name: string;
  /** Whether the process holds the directory or is still looking around. The socket answers with this. */
  readonly state: { holds: boolean };
  lower(): Promise<void>;
}

/** The process behind another flag, as far as it has answered. */
interface Holder {
  readonly pid: string | undefined;
}

/** Listens on a new socket file. Returns `undefined` if the random name is already taken; try again then. */
async function raiseFlag(address: SocketAddress): Promise<Flag | undefined> {
  const name = `${flagPrefix}${randomBytes(4).toString("hex")}${flagSuffix}`;
  const state = { holds: false };
  const server = answeringServer(() => (state.holds ? holdsWord : startsWord));
  const shortPath = address.of(name);
  try {
    await listen(server, shortPath);
  } catch (error) {
    if (isCode(error, "EADDRINUSE")) return undefined;
    // The user may write to the directory, so EPERM is the answer of a file system that has no sockets.
    if (isShortage(error) && !isCode(error, "EPERM")) throw error;
    const problem = `${errorCodeOf(error)}; its lock is a Unix socket, so give a directory on a file system that has them`;
    throw unusable(address.directory, problem, error);
  }
  const path = join(address.directory, name);
  // Every user who can reach the directory may connect. Otherwise a dead flag left by root would block the directory's
  // owner.
  await chmod(path, 0o666).catch(ignore);
  // Closing the server removes the socket's file only by the path at which it began to listen, which may be gone.
  return { name, state, lower: () => close(server).then(() => rm(path, { force: true }).catch(ignore)) };
}

/** Finds a live flag of another process that goes first. Removes dead flags. */
async function findRival(address: SocketAddress, ownName: string): Promise<Holder | undefined> {
  for (const name of await readdir(address.directory)) {
    if (name === ownName || !isFlag(name)) continue;
    const deadline = performance.now() + lmdbLimits.directoryLockAnswerMs;
    for (;;) {
      const path = join(address.directory, name);
      const answer = await ask(address.of(name)).catch((error: unknown) => {
        if (!isCode(error, "EACCES") && !isCode(error, "EPERM")) throw error;
        const problem = `${errorCodeOf(error)} for ${path}, the lock of another user; remove that file if no server runs there`;
        throw unusable(address.directory, problem, error);
      });
      if (answer === "dead") {
        // A dead flag that cannot be removed does no harm.
        await rm(path, { force: true }).catch(ignore);
        break;
      }
      const [word, pid] = answer.split(" ");
      // The other process is starting too, and yields to the lower name unless it scanned the directory before this
      // flag existed. Or its flag was just lowered, and the next attempt finds it dead.
      const isGoing = word === loweredWord || (word === startsWord && name > ownName);
      if (!isGoing || performance.now() >= deadline) return { pid };
      await delay(pollMs);
    }
  }
  return undefined;
}

/**
 * Returns the answer of the socket at `path`. The answer is "" if the socket is alive but does not answer in time, like
 * that of a suspended process.
 */
function ask(path: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let said = "";
    let isConnected = false;
    const socket = connect(path);
    socket.setTimeout(lmdbLimits.directoryLockAnswerMs, () => socket.destroy());
    socket.on("connect", () => {
      isConnected = true;
    });
    socket.on("data", (bytes) => {
      said += bytes.toString();
    });
    socket.on("error", (error) => {
      // The kernel resets a connection whose listener closes before accepting it, even after "connect".
      if (isCode(error, "ECONNRESET")) resolve(loweredWord);
      else if (isConnected || isCode(error, "EAGAIN")) resolve("");
      else if (isCode(error, "ECONNREFUSED") || isCode(error, "ENOENT")) resolve("dead");
      else reject(error);
    });
    socket.on("close", () => resolve(said.trim()));
  });
}

/**
 * Creates paths of sockets in a directory. The system allows only about a hundred bytes and would cut a longer path. So a
 * long path is replaced by one through a descriptor of the directory on Linux, and through a temporary link elsewhere.
 * The paths are valid until `close`.
 */
class SocketAddress {
  readonly directory: string;
  #shortcut: Shortcut | undefined;

  constructor(directory: string) {
    this.directory = directory;
  }

  of(name: string): string {
    const path = join(this.directory, name);
    if (Buffer.byteLength(path) <= socketPathBytesMax) return path;
    const hasProc = process.platform === "linux" && existsSync("/proc/self/fd");
    this.#shortcut ??= hasProc ? descriptorOf(this.directory) : linkTo(this.directory);
    return join(this.#shortcut.path, name);
  }

  close(): void {
    this.#shortcut?.close();
    this.#shortcut = undefined;
  }
}

/** A short path of a directory. */
interface Shortcut {
  readonly path: string;
  close(): void;
}

function descriptorOf(directory: string): Shortcut {
  const descriptor = openSync(directory, "r");
  return { path: `/proc/self/fd/${descriptor}`, close: () => closeSync(descriptor) };
}

function linkTo(directory: string): Shortcut {
  const parent = Buffer.byteLength(tmpdir()) <= temporaryPathBytesMax ? tmpdir() : "/tmp";
  try {
    const folder = mkdtempSync(join(parent, flagPrefix));
    const path = join(folder, "d");
    symlinkSync(resolve(directory), path);
    return { path, close: () => rmSync(folder, { recursive: true, force: true }) };
  } catch (error) {
    const problem = `its path is too long for a socket, and no link to it can be made in ${parent} (${errorCodeOf(error)})`;
    throw unusable(directory, `${problem}; set TMPDIR to a writable directory, or give a shorter path`, error);
  }
}

async function lockByPipe(directory: string): Promise<DirectoryLock> {
  const { dev, ino } = await stat(directory, { bigint: true });
  const path = `\\\\.\\pipe\\hawser-${createHash("sha256").update(`${dev}:${ino}`).digest("hex").slice(0, 32)}`;
  const server = answeringServer(() => holdsWord);
  try {
    await listen(server, path);
  } catch (error) {
    if (!isCode(error, "EADDRINUSE") && !isCode(error, "EACCES")) throw unusableDirectory(directory, error);
    const [, pid] = (await ask(path)).split(" ");
    throw inUse(directory, { pid });
  }
  return { isUncontested: () => false, release: () => close(server) };
}

function unusable(directory: string, problem: string, cause: unknown): EngineError {
  return new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `cannot use data directory ${directory}: ${problem}`, {
    cause,
  });
}

function inUse(directory: string, { pid }: Holder): EngineError {
  const holder = pid === undefined ? "another process" : pid === `${process.pid}` ? "this process" : `process ${pid}`;
  const message = `data directory ${directory} is in use by ${holder}; stop it or give another directory`;
  return Object.defineProperty(new EngineError("ERR_DATA_DIRECTORY_IN_USE", message), "holderPid", { value: pid });
}

/** Answers every connection with one word and this process's id. The server does not keep the process alive. */
function answeringServer(word: () => string): Server {
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    // The socket is destroyed after the answer, so that a peer that does not close it cannot delay the release.
    socket.end(`${word()} ${process.pid}\n`, () => socket.destroy());
    socket.unref();
  });
  return server.unref();
}

function listen(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    // The listener stays, because a connection that cannot be accepted, as for lack of descriptors, is an error too.
    server.on("error", reject);
    // Without `exclusive` the primary process of node:cluster would listen for its workers, and share the socket.
    server.listen({ path, exclusive: true }, resolve);
  });
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

function isCode(error: unknown, code: string): boolean {
  return error instanceof Error && "code" in error && error.code === code;
}

/** Ignores an error without consequences. */
function ignore(): void {}

const flagPrefix = "hawser-";
const flagSuffix = ".sock";
const holdsWord = "holds";
const startsWord = "starts";
/** No process sends this word. It means that the flag was lowered before its answer arrived. */
const loweredWord = "lowered";

/** `sun_path` has 104 bytes on macOS and BSD and 108 on Linux, including a zero at the end. */
const socketPathBytesMax = 103;
/** Leaves room in the path of a socket for the folder of a link, the link, and the name of a flag. */
const temporaryPathBytesMax = 64;
/**
 * Number of attempts. An attempt fails only by chance, or in a race with a process that gives up, so a few are always
 * enough.
 */
const attemptsMax = 5;
/** The polling interval while waiting for another starting process to yield. */
const pollMs = 10;
