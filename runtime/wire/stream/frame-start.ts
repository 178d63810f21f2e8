import { WireError } from "../wire-error.ts";
import {
  type FrameFormat,
  type Framing,
  isLikelier,
  isListed,
  orWireError,
  type Reading,
  readAs,
} from "./frame-format.ts";

export type StreamFormat = FrameFormat & { readonly framing: Framing };

/** What a reader finds at an offset in a stream. */
export type Outcome =
  /** A frame, which need not be a valid message. Its size includes the prefix. */
  | { readonly kind: "frame"; readonly size: number; readonly reading: Reading }
  /** More bytes are needed. The size is set if a header has given it. */
  | { readonly kind: "unfinished"; readonly size: number | undefined }
  /** No frame begins with these bytes. */
  | { readonly kind: "none"; readonly problem: string };

/** A place in a stream at which a frame of one of several families may begin. */
export class FrameStart {
  readonly offset: number;
  readonly #tries: Try[];

  constructor(offset: number, formats: readonly StreamFormat[]) {
    this.offset = offset;
    this.#tries = formats.map((format) => ({ format, measure: format.framing.measurer(format.framing.maxSize) }));
  }

  /**
   * `bytes` are all that the stream has from this place on. The first family that reads a listed message wins. Another
   * frame counts only when no family waits for more, or when no more will come.
   */
  look(bytes: Uint8Array, isFinal: boolean): Outcome {
    let frame: (Outcome & { readonly kind: "frame" }) | undefined;
    let unfinished: Outcome | undefined;
    let refusal: WireError | undefined;
    for (const one of this.#tries) {
      one.size ??= orWireError(() => one.measure(bytes));
      const { format, size } = one;
      if (size instanceof WireError) {
        if (refusal === undefined || size.offset > refusal.offset) refusal = size;
      } else if (size === undefined || size > bytes.length) unfinished ??= { kind: "unfinished", size };
      else {
        one.reading ??= readAs(format, bytes.subarray(format.framing.prefixBytes, size));
        if (isListed(one.reading)) return { kind: "frame", size, reading: one.reading };
        if (isLikelier(one.reading, frame?.reading)) frame = { kind: "frame", size, reading: one.reading };
      }
    }
    // Senders mostly end a segment where a frame ends, so such a frame does not wait for the other families.
    const isDecided = isFinal || frame?.size === bytes.length;
    return (
      (isDecided ? (frame ?? unfinished) : (unfinished ?? frame)) ?? { kind: "none", problem: refusal?.message ?? "" }
    );
  }
}

/** Whether a frame is a message, listed or not. */
export function isValid({ reading }: Outcome & { readonly kind: "frame" }): boolean {
  return !(reading.result instanceof WireError);
}

export function problemOf(outcome: Outcome): string {
  if (outcome.kind === "none") return outcome.problem;
  if (outcome.kind === "unfinished")
    return `the bytes end within a frame${outcome.size === undefined ? "" : ` of ${outcome.size} bytes`}`;
  const { result } = outcome.reading;
  return result instanceof WireError ? result.message : "the schema does not list the message";
}

/** The size that a header gives to a frame which was refused only for this size. */
export function oversize(bytes: Uint8Array, formats: readonly StreamFormat[]): number | undefined {
  const sizes = formats.map(({ framing }) => orWireError(() => framing.measurer(Number.MAX_SAFE_INTEGER)(bytes)));
  return sizes.find((size) => typeof size === "number");
}

interface Try {
  readonly format: StreamFormat;
  readonly measure: (bytes: Uint8Array) => number | undefined;
  size?: number | WireError | undefined;
  reading?: Reading;
}
