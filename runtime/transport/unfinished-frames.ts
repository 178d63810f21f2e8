import { limits } from "./limits.ts";

/**
 * Counts one connection's bytes of a frame whose end has not arrived, against `limits.unfinishedFramesBytesMax` for all servers
 * of the process.
 *
 * Beyond the limit, the connections with the oldest frames are closed. An ordinary frame is complete long before a peer could send
 * that many bytes. Refusing the newest frame instead would let peers that stall shut all others out.
 */
export class UnfinishedFrame {
  readonly #close: (reason: string) => void;
  #bytes = 0;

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
    allBytes += byteLength - this.#bytes;
    this.#bytes = byteLength;
    oldestFirst.add(this);
    const { unfinishedFramesBytesMax } = limits;
    for (const oldest of oldestFirst) {
      // One frame alone is bounded by the limit for a frame, which a program may have set higher.
      if (allBytes <= unfinishedFramesBytesMax || oldestFirst.size === 1) return;
      oldest.release();
      oldest.#close(`the unfinished frames of all connections exceed ${unfinishedFramesBytesMax} bytes`);
    }
  }

  /** Call this when a frame is complete, and when the connection has ended. */
  release(): void {
    if (this.#bytes === 0) return;
    allBytes -= this.#bytes;
    this.#bytes = 0;
    oldestFirst.delete(this);
  }
}

const oldestFirst = new Set<UnfinishedFrame>();
let allBytes = 0;

/** This much costs less than the connection itself. It is not counted, so a peer with short frames is never closed. */
const freeBytes = 4_096;
