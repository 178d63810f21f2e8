import { closeSync, constants, existsSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { decodeAnsweredMessage, encodeAnsweredMessage } from "../../generated/last-answered/codec.ts";
import type { Answered } from "../protocol/member/skip-plan.ts";
import { WireError } from "../wire/index.ts";
import { FILE_MODE } from "./data-directory.ts";

/**
 * The file in which a single server notes each entry before it answers it. The note only has to outlive a process, so it is
 * never flushed. It is overwritten in place, which takes one system call, and no space on a full disk.
 */
export class LastAnswered {
  readonly #path: string;
  #descriptor: number | undefined;

  constructor(directory: string) {
    this.#path = join(directory, LAST_ANSWERED_FILE);
  }

  /** Returns `undefined` if there is no note, or if a loss of power has damaged it. */
  read(): Answered | undefined {
    if (!existsSync(this.#path)) return undefined;
    try {
      return decodeAnsweredMessage(readFileSync(this.#path)).message;
    } catch (error) {
      if (error instanceof WireError) return undefined;
      throw error;
    }
  }

  write(index: number, refusedEntries: readonly number[]): void {
    const bytes = encodeAnsweredMessage({ type: "LastAnswered", index, refusedEntries }, 1);
    // The file is not truncated, because a kill would then leave it empty.
    this.#descriptor ??= openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, FILE_MODE);
    writeSync(this.#descriptor, bytes, 0, bytes.length, 0);
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}

export const LAST_ANSWERED_FILE = "last-answered";
