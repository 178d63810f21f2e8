import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { decodeStoreMessage, encodeStoreMessage } from "../../../generated/log/codec.ts";
import { decodeSuspectMessage, encodeSuspectMessage } from "../../../generated/suspect-call/codec.ts";
import type { Marks } from "../../protocol/member/skip-plan.ts";
import { WireError } from "../../wire/index.ts";
import { EngineError } from "./consensus.ts";
import { FILE_MODE } from "./data-directory.ts";
import { LAST_ANSWERED_FILE } from "./last-answered.ts";

/**
 * The files in which a single server tells its next process which calls to skip, and which one has lasted.
 * The methods are synchronous, because a call waits for them.
 */
export class CallMarks {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  read(): Marks {
    const calls = this.#read(CALLS, (bytes) => {
      const { message } = decodeStoreMessage(bytes);
      if (message.type !== "StuckCalls") throw this.#damaged(CALLS);
      return { stuck: message.stuck, skipped: message.skipped };
    });
    const suspect = this.#read(SUSPECT, (bytes) => {
      const { handler, index, id, epoch } = decodeSuspectMessage(bytes).message;
      return { handler, index, id, epoch };
    });
    return { stuck: [], skipped: [], ...calls, ...(suspect && { suspect }) };
  }

  /** Replaces the marks, so that they survive a loss of power. */
  store(marks: Marks): void {
    // Windows cannot flush a directory.
    if (this.#change(marks) && process.platform !== "win32") withFile(this.#directory, "r", fsyncSync);
  }

  /** Returns false if the former marks remain, as on a full disk. A loss of power may bring them back too. */
  tryToStore(marks: Marks): boolean {
    try {
      this.#change(marks);
      return true;
    } catch {
      return false;
    }
  }

  /** Returns whether a file has changed. A start that changes nothing must also work on a full disk. */
  #change({ stuck, skipped, suspect }: Marks): boolean {
    const stored = this.read();
    const changeCalls = () => {
      if (stuck.length + skipped.length === 0) return this.#remove(CALLS);
      if (isDeepStrictEqual([stuck, skipped], [stored.stuck, stored.skipped])) return false;
      return this.#replace(CALLS, encodeStoreMessage({ type: "StuckCalls", inode: 0n, stuck, skipped }, 4));
    };
    const changeSuspect = () => {
      if (suspect === undefined) return this.#remove(SUSPECT);
      if (isDeepStrictEqual(suspect, stored.suspect)) return false;
      return this.#replace(SUSPECT, encodeSuspectMessage({ type: "SuspectCall", inode: 0n, ...suspect }, 1));
    };
    // Both changes must run, so they cannot be joined by `||`.
    return [changeCalls(), changeSuspect()].includes(true);
  }

  #read<Content>(name: string, decode: (bytes: Uint8Array) => Content): Content | undefined {
    const path = join(this.#directory, name);
    if (!existsSync(path)) return undefined;
    try {
      return decode(readFileSync(path));
    } catch (error) {
      throw error instanceof WireError ? this.#damaged(name) : error;
    }
  }

  #damaged(name: string): EngineError {
    const advice = "delete it, and start with the same code as before, which names any call that must be skipped";
    return new EngineError("ERR_STORE_CORRUPT", `${join(this.#directory, name)} is damaged: ${advice}`);
  }

  #remove(name: string): boolean {
    const path = join(this.#directory, name);
    if (!existsSync(path)) return false;
    rmSync(path);
    return true;
  }

  #replace(name: string, bytes: Uint8Array): true {
    const draft = join(this.#directory, DRAFT);
    withFile(draft, "w", (descriptor) => {
      writeFileSync(descriptor, bytes);
      fsyncSync(descriptor);
    });
    renameSync(draft, join(this.#directory, name));
    return true;
  }
}

export function isCallMark(name: string): boolean {
  return name === CALLS || name === SUSPECT || name === DRAFT || name === LAST_ANSWERED_FILE;
}

function withFile(path: string, flags: string, use: (descriptor: number) => void): void {
  const descriptor = openSync(path, flags, FILE_MODE);
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const CALLS = "call-marks";
const SUSPECT = "call-suspect";
const DRAFT = "call-marks.new";
