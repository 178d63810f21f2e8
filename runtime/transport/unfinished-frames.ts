import { limits } from "./limits.ts";
import { MemoryPool } from "./network/memory-pool.ts";

/**
 * Counts one connection's bytes of a frame whose end has not arrived, against `limits.unfinishedFramesBytesMax` for all servers
 * of the process. An ordinary frame is complete long before a peer could send that many bytes, so it is never the oldest.
 */
export class UnfinishedFrame {
  readonly #close: (reason: string) => void;
  #isCounted = false;

  /** `close` must end the connection and free its bytes. It can be called during `hold` of any connection. */
  constructor(close: (reason: string) => void) {
    this.#close = close;
  }

  /** Notes how many bytes the connection holds now. */
  hold(byteLength: number): void {
    if (byteLength <= freeBytes) {
      this.release();
      return;
    }
    this.#isCounted = true;
    pool.hold(this, byteLength);
  }

  /** Call this when a frame is complete, and when the connection has ended. */
  release(): void {
    if (this.#isCounted) pool.release(this);
    this.#isCounted = false;
  }

  evict(): void {
    this.#close(`the unfinished frames of all connections exceed ${limits.unfinishedFramesBytesMax} bytes`);
  }
}

const pool = new MemoryPool(() => limits.unfinishedFramesBytesMax);

/** This much costs less than the connection itself. It is not counted, so a peer with short frames is never closed. */
const freeBytes = 4_096;
