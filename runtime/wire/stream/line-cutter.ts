import { WireError } from "../wire-error.ts";
import { ByteQueue } from "./byte-queue.ts";
import { orWireError } from "./frame-format.ts";
import { delimiterOf, indexOfDelimiter, type Line, unescaped } from "./line.ts";

/** The bytes of a line up to a delimiter, and the frame that they carry. */
export interface LinePiece {
  readonly offset: number;
  /** With the delimiter. */
  readonly size: number;
  readonly frame: Uint8Array | WireError;
}

/** Cuts the chunks of a line at its delimiters, and removes the escaping. */
export class LineCutter {
  /** The largest frame, without its escaping. */
  maxSize: number;
  readonly #line: Line;
  readonly #delimiter: readonly number[];
  readonly #queue = new ByteQueue();
  /** Where the current piece begins in the stream. */
  #offset = 0;
  /** The first bytes of a piece that is too large are only counted. */
  #dropped = 0;
  /** No delimiter begins in the queue before this place. */
  #searched = 0;
  /** `take` has reported the current piece already. */
  #isRefused = false;

  constructor(line: Line, maxSize: number) {
    this.#line = line;
    this.#delimiter = delimiterOf(line);
    this.maxSize = maxSize;
  }

  get heldBytes(): number {
    return this.#queue.length;
  }

  push(chunk: Uint8Array): void {
    // Decoders are faster if they never see a Buffer beside plain arrays.
    this.#queue.append(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
  }

  /** The next piece; `undefined` until its delimiter has come. With an escaping, delimiters in a row are an idle line. */
  next(): LinePiece | undefined {
    for (;;) {
      const bytes = this.#queue.view();
      const end = indexOfDelimiter(bytes, this.#delimiter, this.#searched);
      if (end === -1) {
        this.#searched = Math.max(0, bytes.length - this.#delimiter.length + 1);
        if (this.#dropped + this.#searched > 2 * this.maxSize) this.#drop(this.#searched);
        this.releaseChunks();
        return undefined;
      }
      const count = this.#dropped + end;
      // No escaping takes more than two bytes for one.
      const frame = this.#dropped > 0 || count > 2 * this.maxSize ? undefined : this.#frameIn(bytes.subarray(0, end));
      const piece = this.#cut(end + this.#delimiter.length, frame ?? this.#tooLarge());
      if (count > 0 || this.#line.kind === "delimiter") return piece;
    }
  }

  /** Discards the bytes after the last delimiter, after `next` has returned `undefined`. */
  cutRest(): LinePiece | undefined {
    return this.#dropped + this.#queue.length === 0 ? undefined : this.#cut(this.#queue.length, this.#truncated());
  }

  /** Like `FrameCutter.take`. */
  take<Result>(use: (bytes: Uint8Array, start: number, end: number) => Result): Result | undefined {
    for (let piece = this.next(); piece !== undefined; piece = this.next()) {
      const { frame } = piece;
      if (this.#isRefused) this.#isRefused = false;
      else if (frame instanceof WireError) throw frame;
      else return use(frame, 0, frame.length);
    }
    if (this.#dropped === 0 || this.#isRefused) return undefined;
    this.#isRefused = true;
    throw this.#tooLarge();
  }

  /** Like `FrameCutter.end`. */
  end(): void {
    if (indexOfDelimiter(this.#queue.view(), this.#delimiter, this.#searched) !== -1) throw unreadFrame();
    if (this.#dropped + this.#queue.length > 0) throw this.#truncated();
  }

  rest(): Uint8Array {
    return this.#queue.view().slice();
  }

  /** Like `FrameCutter.releaseChunks`. */
  releaseChunks(): void {
    this.#queue.shrink();
  }

  #frameIn(bytes: Uint8Array): Uint8Array | WireError | undefined {
    const frame = orWireError(() => unescaped(this.#line, bytes));
    return frame instanceof WireError || frame.length <= this.maxSize ? frame : undefined;
  }

  #drop(count: number): void {
    this.#queue.drop(count);
    this.#dropped += count;
    this.#searched = 0;
  }

  #cut(count: number, frame: Uint8Array | WireError): LinePiece {
    this.#drop(count);
    const piece = { offset: this.#offset, size: this.#dropped, frame };
    this.#offset += this.#dropped;
    this.#dropped = 0;
    return piece;
  }

  #tooLarge(): WireError {
    return new WireError("ERR_WIRE_TOO_LARGE", "frame", 0, `has more bytes than maxSize, which is ${this.maxSize}`);
  }

  #truncated(): WireError {
    const problem = `needs a delimiter, the stream ends after ${this.#dropped + this.#queue.length} bytes`;
    return new WireError("ERR_WIRE_TRUNCATED", "frame", 0, problem);
  }
}

export function unreadFrame(): WireError {
  return new WireError("ERR_WIRE_TRAILING_BYTES", "frame", 0, "was not read before the end of the stream");
}
