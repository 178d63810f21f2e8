import { limits } from "./limits.ts";

/**
 * Decides when one end of a connection sends a ping, and when it gives up a silent peer. A ping is due when either end
 * has been silent for one interval, so a proxy never sees a connection idle for longer. The peer is given up after
 * `limits.silentHeartbeatsMax` intervals of silence. Time in which this process was stalled and sent no ping does not
 * count.
 *
 * Units: instants are monotonic milliseconds.
 */
export class Heartbeat {
  readonly #intervalMs: number;
  #heardAt: number;
  #saidAt: number;
  #pingedAt: number;
  /** When the peer counts as lost; infinite while no ping waits for an answer. */
  #lostAt = Number.POSITIVE_INFINITY;

  constructor(intervalMs: number, now: number) {
    this.#intervalMs = intervalMs;
    this.#heardAt = now;
    this.#saidAt = now;
    this.#pingedAt = now;
  }

  /** When to call `take`. */
  get nextDeadline(): number {
    const pingAt = Math.max(this.#pingedAt, Math.min(this.#heardAt, this.#saidAt)) + this.#intervalMs;
    return Math.min(pingAt, this.#lostAt);
  }

  /** Notes that something was received from the peer. */
  heard(now: number): void {
    this.#heardAt = now;
    this.#lostAt = Number.POSITIVE_INFINITY;
  }

  /** Notes that something was sent to the peer. */
  said(now: number): void {
    this.#saidAt = now;
  }

  /** Takes what is due now. */
  take(now: number): "ping" | "lost" | undefined {
    if (now < this.nextDeadline) return undefined;
    if (now >= this.#lostAt) return "lost";
    this.#pingedAt = now;
    const lostAt = Math.max(now - this.#intervalMs, this.#heardAt) + limits.silentHeartbeatsMax * this.#intervalMs;
    this.#lostAt = Math.min(this.#lostAt, lostAt);
    return "ping";
  }
}

/** How late a ping or the end of a silent peer may come: one second by default. Coarse times let connections share timers. */
export function heartbeatStepMs(intervalMs: number): number {
  return intervalMs / 30;
}

/** Decides when to report that a long frame is still arriving: once in `limits.progressIntervalMs`. */
export class FrameProgress {
  #reportAt: number | undefined;

  /** Notes that a complete frame has arrived. */
  completed(): void {
    this.#reportAt = undefined;
  }

  /** Notes that bytes of an incomplete frame have arrived. Returns whether a report is due. */
  continued(now: number): boolean {
    if (this.#reportAt !== undefined && now < this.#reportAt) return false;
    const isDue = this.#reportAt !== undefined;
    this.#reportAt = now + limits.progressIntervalMs;
    return isDue;
  }
}

/**
 * Tells whether long frames have reached the peer. Kernels and proxies take megabytes at once, so only the answer to a ping
 * that follows those frames shows it. On a link that has just proven fast, frames count as arrived, which saves the pings.
 */
export class Receipts {
  #isDue = false;
  #count = 0;
  /** The data of the newest ping, while it has no answer. A peer may leave out the answers to older ones. */
  #awaited: { readonly data: Buffer; readonly askedAt: number } | undefined;
  #fastUntil = Number.NEGATIVE_INFINITY;
  #arrived: (() => void) | undefined;

  /** Notes that a frame is being sent. */
  sent(frame: Uint8Array): void {
    if (frame.byteLength >= limits.longFrameBytes) this.#isDue = true;
  }

  /** Makes a ping due, whatever was sent. Its answer calls `arrived`. */
  request(arrived: () => void): void {
    this.#isDue = true;
    this.#fastUntil = Number.NEGATIVE_INFINITY;
    this.#awaited = undefined;
    this.#arrived = arrived;
  }

  /** Takes the data of the ping to send behind all frames; `undefined` if none is needed. */
  take(now: number): Buffer | undefined {
    if (!this.#isDue) return undefined;
    this.#isDue = false;
    if (now < this.#fastUntil) return undefined;
    this.#count += 1;
    this.#awaited = { data: Buffer.from(String(this.#count)), askedAt: now };
    return this.#awaited.data;
  }

  /** Notes the answer to a ping. */
  answered(data: Uint8Array, now: number): void {
    if (this.#awaited?.data.equals(data) !== true) return;
    if (now - this.#awaited.askedAt < fastMs) this.#fastUntil = now + fastMs;
    this.#awaited = undefined;
    const arrived = this.#arrived;
    this.#arrived = undefined;
    arrived?.();
  }

  /** Whether a long frame is not known to have arrived. */
  isPending(now: number): boolean {
    return this.#isDue || (this.#awaited !== undefined && now < this.#awaited.askedAt + limits.receiptTimeoutMs);
  }
}

/** A link that has carried a long frame within this time counts as fast for as long again. */
const fastMs = 50;
