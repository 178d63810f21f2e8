import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { decodeStoreMessage, encodeStoreMessage } from "../../generated/log/codec.ts";
import type { Marks } from "../protocol/member/skip-plan.ts";
import { WireError } from "../wire/index.ts";
import { EngineError } from "./consensus.ts";

/**
 * The file in which a single server tells its next process which calls to skip. The methods are synchronous, because the
 * event loop does not turn while a handler is stuck.
 */
export class CallMarks {
  readonly #directory: string;
  readonly #path: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.#path = join(directory, FILE);
  }

  read(): Marks | undefined {
    if (!existsSync(this.#path)) return undefined;
    try {
      const { message } = decodeStoreMessage(readFileSync(this.#path));
      if (message.type === "StuckCalls") {
        const isCopy = message.inode !== statSync(this.#path, { bigint: true }).ino;
        return { stuck: isCopy ? [] : message.stuck, skipped: message.skipped };
      }
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
    const advice = "delete it, and start with the same code as before, which names any call that must be skipped";
    throw new EngineError("ERR_STORE_CORRUPT", `${this.#path} is damaged: ${advice}`);
  }

  /** Replaces the marks, so that they survive a loss of power. */
  store(marks: Marks): void {
    // A start that changes nothing must also work on a full disk.
    if (marks.skipped.length > 0 && isDeepStrictEqual(marks, this.read())) return;
    if (marks.stuck.length + marks.skipped.length > 0) this.#replace(marks);
    else if (existsSync(this.#path)) rmSync(this.#path);
    else return;
    // Windows cannot flush a directory.
    if (process.platform !== "win32") withFile(this.#directory, "r", fsyncSync);
  }

  /** Returns false if the former marks remain, as on a full disk. A loss of power may bring them back too. */
  tryToStore(marks: Marks): boolean {
    try {
      this.#replace(marks);
      return true;
    } catch {
      return false;
    }
  }

  #replace(marks: Marks): void {
    const draft = join(this.#directory, DRAFT);
    withFile(draft, "w", (descriptor) => {
      const inode = fstatSync(descriptor, { bigint: true }).ino;
      writeFileSync(descriptor, encodeStoreMessage({ type: "StuckCalls", inode, ...marks }, 4));
      fsyncSync(descriptor);
    });
    renameSync(draft, this.#path);
  }
}

export function isCallMark(name: string): boolean {
  return name === FILE || name === DRAFT;
}

function withFile(path: string, flags: string, use: (descriptor: number) => void): void {
  const descriptor = openSync(path, flags);
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const FILE = "call-marks";
const DRAFT = "call-marks.new";
