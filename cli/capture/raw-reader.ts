import { ByteQueue } from "../../runtime/wire/stream/byte-queue.ts";
import type { FrameFormat } from "../../runtime/wire/stream/frame-format.ts";
import { hasFraming, readDatagram } from "./datagram.ts";
import { CaptureError, type Findings, noteRival } from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";
import { type Splitter, splitterFor } from "./line-splitter.ts";

/** Finds the frames in a raw stream. If no family says where its frames end, the whole input is one frame. */
export class RawReader {
  readonly #formats: readonly FrameFormat[];
  readonly #findings: Findings;
  readonly #limits: CaptureLimits;
  readonly #splitter: Splitter | undefined;
  readonly #whole = new ByteQueue();

  constructor(formats: readonly FrameFormat[], findings: Findings, limits: CaptureLimits) {
    this.#formats = formats;
    this.#findings = findings;
    this.#limits = limits;
    const framed = formats.filter(hasFraming);
    if (framed.length > 0) this.#splitter = splitterFor({ formats: framed, isComplete: true }, findings, limits);
  }

  push(chunk: Uint8Array): void {
    if (this.#splitter !== undefined) this.#splitter.data(chunk);
    else if (this.#whole.length + chunk.length <= this.#limits.heldBytesMax) this.#whole.append(chunk);
    else {
      this.#whole.drop(this.#whole.length);
      throw new CaptureError(`the input would be one frame, and has more than ${this.#limits.heldBytesMax} bytes`);
    }
  }

  tick(isSilent: boolean): void {
    this.#splitter?.tick?.(isSilent);
  }

  end(): void {
    this.#splitter?.end();
    if (this.#whole.length === 0) return;
    for (const reading of readDatagram(this.#whole.view(), this.#formats)) {
      noteRival({ offset: 0 }, reading, this.#formats, this.#findings);
      this.#findings.frame({ offset: 0 }, reading);
    }
  }
}
