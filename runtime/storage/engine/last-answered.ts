import { closeSync, constants, existsSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { decodeAnsweredMessage, encodeAnsweredMessage } from "../../../generated/last-answered/codec.ts";
import type { LastAnswered as Note } from "../../../generated/last-answered/messages.ts";
import type { Answered } from "../../protocol/member/skip-plan.ts";
import { messageOf } from "../../protocol/shared/errors.ts";
import { WireError } from "../../wire/index.ts";
import { EngineError } from "./consensus.ts";
import { FILE_MODE } from "./data-directory.ts";

/**
 * The file in which a single server notes each entry before it answers it. The note only has to outlive a process, so it is
 * never flushed. It is overwritten in place, which takes one system call, and no space on a full disk. A file without an
 * intact note says that any entry may have been answered.
 */
export class LastAnswered {
  readonly #path: string;
  #descriptor: number | undefined;

  constructor(directory: string) {
    this.#path = join(directory, LAST_ANSWERED_FILE);
  }

  /** Returns `undefined` if there is no file. */
  read(): Answered | undefined {
    if (!existsSync(this.#path)) return undefined;
    try {
      return decodeAnsweredMessage(readFileSync(this.#path)).message;
    } catch (error) {
      if (error instanceof WireError) return { index: 0, refusedEntries: [], unreadableFile: this.#path };
      throw error;
    }
  }

  /** Throws `EngineError`, and only if the file may still name an earlier entry. */
  write(note: Omit<Note, "type">): void {
    const bytes = encodeAnsweredMessage({ type: "LastAnswered", ...note }, 1);
    try {
      // The file is not truncated, because a kill would then leave it empty.
      this.#descriptor ??= openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, FILE_MODE);
      // A server with a full disk must still start and answer.
      if (!overwrites(this.#descriptor, bytes)) ftruncateSync(this.#descriptor);
    } catch (cause) {
      const advice = "check the disk and the rights of that file, and start the server again";
      throw new EngineError("ERR_STORE_FAILED", `cannot write to ${this.#path}: ${messageOf(cause)}; ${advice}`, {
        cause,
      });
    }
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}

function overwrites(descriptor: number, bytes: Uint8Array): boolean {
  try {
    return writeSync(descriptor, bytes, 0, bytes.length, 0) === bytes.length;
  } catch {
    return false;
  }
}

export const LAST_ANSWERED_FILE = "last-answered";
