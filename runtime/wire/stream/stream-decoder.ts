import { isBytes } from "../strings.ts";
import { invalidValue, WireError } from "../wire-error.ts";
import { FrameCutter, maxSizeOf, type StreamOptions } from "./frame-cutter.ts";
import type { FrameEnd } from "./instructions.ts";
import { unreadFrame } from "./line-cutter.ts";
import {
  SearchingReader,
  type SkipListener,
  SkippingLineReader,
  type SkippingReader,
  type StreamFamily,
} from "./skipping-readers.ts";

/** Decodes the frame from `start` to `end`. */
export type DecodeAt<Message> = (bytes: Uint8Array, start: number, end: number) => Message;

export interface DecoderOptions extends StreamOptions {
  /**
   * With this function, bytes that are not a message cause no error. The reader reports them here, and finds the next
   * frame.
   */
  readonly onSkip?: SkipListener | undefined;
}

/** Names a family: `clientMessageStream` and the like, of the generated `stream.ts`. */
export interface FamilyStream<Message> {
  readonly decoder: (options?: DecoderOptions) => StreamDecoder<Message>;
}

/** Turns the chunks of a stream into messages, without waiting for anything: `for (const message of decoder.push(chunk))`. */
export class StreamDecoder<Message> implements Iterable<Message> {
  readonly #family: StreamFamily<Message>;
  readonly #options: StreamOptions;
  readonly #frames: FrameCutter | SkippingReader;
  #end: "arrival" | "pause" | "stream" = "arrival";
  /** Reads a copy of the bytes while an opening is awaited, so that a frame of another family stays unread. */
  #trial: { readonly family: StreamFamily<unknown>; readonly cutter: FrameCutter } | undefined;

  constructor(frameEnd: FrameEnd, decode: DecodeAt<Message>, options: DecoderOptions = {}) {
    const { onSkip } = options;
    if (onSkip !== undefined && typeof onSkip !== "function") throw invalidValue("onSkip", 0, onSkip, "a function");
    maxSizeOf(frameEnd, options);
    this.#family = { frameEnd, decode };
    this.#options = options;
    if (onSkip === undefined) this.#frames = new FrameCutter(frameEnd, options);
    else if (frameEnd.line === undefined) this.#frames = new SearchingReader(onSkip, options);
    else this.#frames = new SkippingLineReader(frameEnd.line, onSkip, options);
  }

  /**
   * Like `FrameCutter.heldBytes`.
   * @internal
   */
  get heldBytes(): number {
    return this.#frames.heldBytes;
  }

  /**
   * Adds the next bytes of the stream. They must not change until reading returns `undefined`, nor while messages are
   * in use, because payloads are views of them.
   */
  push(chunk: Uint8Array): this {
    if (!isBytes(chunk)) throw invalidValue("chunk", 0, chunk, "a Uint8Array");
    if (chunk.length > 0) this.#end = "arrival";
    // The frames stay unread while an opening is awaited, which can take longer than the chunk lasts.
    this.#frames.push(this.#trial === undefined ? chunk : new Uint8Array(chunk));
    this.#trial?.cutter.push(chunk);
    return this;
  }

  /**
   * The next message; `undefined` until its frame is complete. Without `onSkip` it throws WireError for a bad frame. If
   * the end of this frame is known, the next call continues after it. Otherwise each later call throws the same error.
   */
  read(): Message | undefined {
    return this.#read(this.#family);
  }

  /**
   * Like `read`, for a frame of another family of the schema. If that family is an opening and the next bytes are not
   * such a frame, it throws WireError even with `onSkip`, and the bytes stay for the next call.
   */
  readAs<Other>(stream: FamilyStream<Other>): Other | undefined {
    const family = (families.get(stream) ?? stream.decoder().#family) as StreamFamily<Other>;
    families.set(stream, family);
    if (family.frameEnd.line !== this.#family.frameEnd.line)
      throw new WireError("ERR_WIRE_INVALID_VALUE", "stream", 0, "has another line than the decoder");
    const isOpening = family.frameEnd.isOpening === true && family.frameEnd !== this.#family.frameEnd;
    return isOpening ? this.#readOpening(family) : this.#read(family);
  }

  /** Reads the messages that are complete. */
  [Symbol.iterator](): Iterator<Message> {
    return {
      next: () => {
        const value = this.read();
        return { done: value === undefined, value } as IteratorResult<Message>;
      },
    };
  }

  /**
   * Says that the sender has gone idle. With `onSkip`, reading then returns the messages that were waiting behind
   * damaged bytes.
   */
  pause(): this {
    if (this.#end === "arrival") this.#end = "pause";
    return this;
  }

  /** Says that the stream has ended. Reading then gives the last messages, and reports an end within a frame. */
  finish(): this {
    this.#end = "stream";
    return this;
  }

  /**
   * Says that the stream has ended, after its messages were read. Throws `ERR_WIRE_TRUNCATED` if it ended within a frame. With
   * `onSkip` use `finish`, because the end can reveal messages.
   */
  end(): void {
    if (this.#frames instanceof FrameCutter) this.#frames.end();
    else if (this.finish().read() !== undefined) throw unreadFrame();
  }

  /** A copy of the bytes that no message has taken. */
  rest(): Uint8Array {
    return this.#frames.rest();
  }

  #readOpening<Result>(family: StreamFamily<Result>): Result | undefined {
    const known = this.#trial?.family === family ? this.#trial.cutter : undefined;
    const cutter = known ?? new FrameCutter(family.frameEnd, this.#options);
    if (known === undefined) cutter.push(this.rest());
    this.#trial = undefined;
    const message = cutter.take(family.decode);
    if (message === undefined) {
      if (this.#end === "stream") cutter.end();
      if (known === undefined) this.#frames.releaseChunks();
      this.#trial = { family, cutter };
      return undefined;
    }
    if (!(this.#frames instanceof SearchingReader)) return this.#read(family);
    // The search would doubt a short opening, because no second one follows it.
    this.#frames.pass(this.rest().length - cutter.rest().length);
    return message;
  }

  #read<Result>(family: StreamFamily<Result>): Result | undefined {
    const frames = this.#frames;
    this.#trial = undefined;
    if (!(frames instanceof FrameCutter)) return frames.read(family, this.#end);
    frames.follow(family.frameEnd);
    const message = frames.take(family.decode);
    if (message === undefined && this.#end === "stream") frames.end();
    return message;
  }
}

const families = /* @__PURE__ */ new WeakMap<object, StreamFamily<unknown>>();
