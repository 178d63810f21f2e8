import { WireError } from "../wire-error.ts";
import { framingOf, maxSizeOf, type StreamOptions } from "./frame-cutter.ts";
import { type Decoded, orWireError } from "./frame-format.ts";
import type { StreamFormat } from "./frame-start.ts";
import { type End, FrameWalk } from "./frame-walk.ts";
import type { FrameEnd } from "./instructions.ts";
import { searchLimits } from "./limits.ts";
import type { Line } from "./line.ts";
import { LineCutter } from "./line-cutter.ts";

/** Called when `count` bytes from `offset` on are not a message. The offset is counted from the start of the stream. */
export type SkipListener = (count: number, offset: number, reason: string) => void;

/** How a decoder reads the frames of a family. */
export interface StreamFamily<Message> {
  readonly frameEnd: FrameEnd;
  readonly decode: (bytes: Uint8Array, start: number, end: number) => Message;
}

/** Reads messages, and reports all other bytes in place of an error. */
export interface SkippingReader {
  /** Like `FrameCutter.heldBytes`. */
  readonly heldBytes: number;
  push(chunk: Uint8Array): void;
  read<Message>(family: StreamFamily<Message>, end: End): Message | undefined;
  rest(): Uint8Array;
  /** Like `FrameCutter.releaseChunks`. */
  releaseChunks(): void;
}

/** For frames that end where their fields do. After damage it searches the next frame. */
export class SearchingReader implements SkippingReader {
  readonly #options: StreamOptions;
  readonly #walk: FrameWalk;
  #family: StreamFamily<unknown> | undefined;
  #found: unknown;

  constructor(onSkip: SkipListener, options: StreamOptions) {
    const skipped = (offset: number, count: number, reason: string) => onSkip(count, offset, reason);
    this.#options = options;
    this.#walk = new FrameWalk(
      [],
      {
        frame: (offset, size, { result }) => {
          if (result instanceof WireError) skipped(offset, size, result.message);
          else this.#found = result.message;
        },
        oversized: skipped,
        skipped,
      },
      searchLimits,
    );
  }

  get heldBytes(): number {
    return this.#walk.bytes.length;
  }

  push(chunk: Uint8Array): void {
    // A walk keeps views of frames that it has not decided yet, and the caller may reuse the chunk meanwhile.
    this.#walk.append(new Uint8Array(chunk));
  }

  read<Message>(family: StreamFamily<Message>, end: End): Message | undefined {
    if (family !== this.#family) this.#walk.follow([this.#formatOf(family)]);
    this.#family = family;
    while (this.#found === undefined && this.#walk.step(end));
    const message = this.#found as Message | undefined;
    this.#found = undefined;
    if (message === undefined && end === "stream") this.#walk.skipRest();
    return message;
  }

  rest(): Uint8Array {
    return this.#walk.bytes.slice();
  }

  /** Does nothing, because `push` has copied the chunks. */
  releaseChunks(): void {}

  /** The next bytes are a frame that the caller has read. */
  pass(count: number): void {
    this.#walk.pass(count);
  }

  #formatOf({ frameEnd, decode }: StreamFamily<unknown>): StreamFormat {
    const unlisted = frameEnd.search?.unlisted;
    const decoded = (frame: Uint8Array): Decoded => {
      const message = decode(frame, 0, frame.length);
      return { message, version: undefined, isUnlisted: unlisted !== undefined && typeOf(message) === unlisted };
    };
    return { family: "", framing: framingOf(frameEnd, this.#options), decode: decoded };
  }
}

/** For frames on a line, where the next frame begins after the next delimiter. */
export class SkippingLineReader implements SkippingReader {
  readonly #cutter: LineCutter;
  readonly #onSkip: SkipListener;
  readonly #options: StreamOptions;

  constructor(line: Line, onSkip: SkipListener, options: StreamOptions) {
    this.#cutter = new LineCutter(line, 0);
    this.#onSkip = onSkip;
    this.#options = options;
  }

  get heldBytes(): number {
    return this.#cutter.heldBytes;
  }

  push(chunk: Uint8Array): void {
    this.#cutter.push(chunk);
  }

  read<Message>({ frameEnd, decode }: StreamFamily<Message>, end: End): Message | undefined {
    this.#cutter.maxSize = maxSizeOf(frameEnd, this.#options);
    for (;;) {
      const piece = this.#cutter.next() ?? (end === "stream" ? this.#cutter.cutRest() : undefined);
      if (piece === undefined) return undefined;
      const { offset, size, frame } = piece;
      const message = frame instanceof WireError ? frame : orWireError(() => decode(frame, 0, frame.length));
      if (!(message instanceof WireError)) return message;
      this.#onSkip(size, offset, message.message);
    }
  }

  rest(): Uint8Array {
    return this.#cutter.rest();
  }

  releaseChunks(): void {
    this.#cutter.releaseChunks();
  }
}

/** If frames carry a version, a decoder gives the message beside it. */
function typeOf(decoded: unknown): string | undefined {
  const { type, message } = decoded as { readonly type?: string; readonly message?: { readonly type: string } };
  return type ?? message?.type;
}
