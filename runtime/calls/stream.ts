import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { withMethods } from "../shared/shell/check-options.ts";
import { deferred } from "../shared/shell/deferred.ts";
import { inMicrotask, nextTurn } from "../shared/shell/next-turn.ts";
import { withTimeout } from "../shared/shell/with-timeout.ts";
import { UnfinishedFrame } from "../transport/unfinished-frames.ts";
import { type DecoderOptions, type FrameEnd, frameOnLine, StreamDecoder } from "../wire/index.ts";
import { takeFromReader } from "../wire/stream/message-reader.ts";
import { joinWaitingChunks } from "../wire/stream/small-chunks.ts";
import { type CallClient, type CallClientOptions, openClient } from "./client.ts";
import { requestsOfServer } from "./core/answer-frames.ts";
import type { Calls, CallTypes, FamilyCodec, VersionedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { type Link, type LinkEvents, takeOwnership } from "./link.ts";
import { PendingLink } from "./pending-link.ts";
import { ServerShell } from "./server.ts";
import type { CallServer, CallServerOptions, RefusalOptions } from "./server-types.ts";

/** The members of Node's `Duplex` that calls use. TCP and TLS sockets and serial ports have them. */
export interface ByteStream {
  allowHalfOpen: boolean;
  readonly destroyed: boolean;
  readonly readableEnded: boolean;
  readonly writableLength: number;
  readonly writableNeedDrain: boolean;
  /** Only sockets have it. */
  readonly connecting?: boolean;
  readonly remoteAddress?: string | undefined;
  on(event: "data", listener: (chunk: Uint8Array) => void): unknown;
  on(event: "error", listener: (error: Error) => void): unknown;
  on(event: "end" | "close" | "drain", listener: () => void): unknown;
  setNoDelay?(): unknown;
  write(chunk: Uint8Array, written?: () => void): unknown;
  pause(): unknown;
  resume(): unknown;
  end(): unknown;
  destroy(): unknown;
}

/**
 * Makes calls over a byte stream, which may still be connecting. The client owns the stream from now on. With `reconnect`,
 * give a function that opens a new stream. It may be asynchronous, for example to exchange openings first.
 */
export function connectStream<Types extends CallTypes>(
  calls: Calls<Types>,
  stream: ByteStream | (() => ByteStream | Promise<ByteStream>),
  options: CallClientOptions<NoInfer<Types>> & DecoderOptions = {},
): CallClient<Types> {
  const { maxSize, onSkip, ...clientOptions } = options;
  if (options.reconnect === true && typeof stream !== "function") {
    throw wrongOption("reconnect", "needs a function that opens a stream, such as () => connect(port, host)");
  }
  const onStream = { ...calls, requests: withLine(calls.requests) };
  return openClient(onStream, clientOptions, (events) => {
    const decoder = decoderOf(calls.answers, { maxSize, onSkip });
    const opened = typeof stream === "function" ? stream() : stream;
    const linkTo = (given: ByteStream) => new StreamLink(given, decoder, events);
    return opened instanceof Promise ? new PendingLink(opened.then(linkTo), events) : linkTo(opened);
  });
}

/** Answers the calls of one byte stream, such as an accepted socket. The server owns the stream from now on. */
export function serveStream<Types extends CallTypes>(
  calls: Calls<Types>,
  stream: ByteStream,
  handlers: NoInfer<Types>["handlers"],
  options: CallServerOptions & RefusalOptions<NoInfer<Types>> & DecoderOptions = {},
): CallServer {
  const { maxSize, onSkip, ...serverOptions } = options;
  const { line } = frameEndOf(calls.answers);
  const requests = requestsOfServer(calls, line && ((frame) => frameOnLine(line, frame)));
  const decoder = decoderOf(requests, { maxSize, onSkip });
  const shell = new ServerShell({ ...calls, answers: withLine(calls.answers) }, handlers, serverOptions, "stream");
  const identity = { address: stream?.remoteAddress, publicKey: undefined };
  const connection = shell.accept(
    identity,
    (events) => new StreamLink(stream, decoder, events, () => brokenFrameOf(calls)),
  );
  const server = shell.asServer(() => {});
  connection.begin();
  void connection.closed.promise.then(server.close);
  return server;
}

/** Further members of Node's streams and sockets. They are not part of `ByteStream`, which programs may implement. */
interface Socket {
  readonly encrypted?: boolean;
  readonly writableEnded?: boolean;
  readonly writableFinished?: boolean;
  on(event: "connect" | "secure", listener: () => void): unknown;
  resetAndDestroy?(): unknown;
  setKeepAlive?(isOn: boolean, idleMs: number): unknown;
  /** The TCP socket beneath a server's TLS socket. */
  readonly _parent?: (ByteStream & Socket) | null;
}

type Decoder = StreamDecoder<{ readonly decoded: VersionedMessage; readonly frameBytes: number }>;

class StreamLink implements Link {
  readonly #stream: ByteStream;
  readonly #events: LinkEvents;
  readonly #brokenFrame: (() => Uint8Array | undefined) | undefined;
  readonly #closed = deferred();
  /** Only a server has it, because a client chooses its servers. */
  readonly #unfinished: UnfinishedFrame | undefined;
  #isDecoding = true;
  /** A stream that flows before it has a listener loses its bytes. */
  #isListening = false;
  #isReading = true;
  #isEstablished: boolean;

  /** Only a server gives `brokenFrame`, for the bytes with which `abort` ends a stream that it cannot reset. */
  constructor(stream: ByteStream, decoder: Decoder, events: LinkEvents, brokenFrame?: () => Uint8Array | undefined) {
    withMethods("stream", stream, ["on", "write", "pause", "resume", "end", "destroy"]);
    takeOwnership(stream);
    this.#stream = stream;
    this.#events = events;
    this.#brokenFrame = brokenFrame;
    this.#unfinished = brokenFrame && new UnfinishedFrame((reason) => this.#shed(reason));
    joinWaitingChunks(stream);
    // Node would otherwise end this side as soon as the peer ends its own, before the last answers.
    stream.allowHalfOpen = true;
    stream.setNoDelay?.();
    // Only the kernel can tell a dead peer from a silent one.
    (stream as ByteStream & Socket).setKeepAlive?.(true, limits.flowPingIntervalMs);
    this.#isEstablished = stream.connecting !== true;
    if (!this.#isEstablished) this.#awaitConnection(stream as ByteStream & Socket);
    stream.on("drain", () => events.writable());
    stream.on("error", (error) => events.lost(error));
    stream.on("close", () => {
      this.#unfinished?.release();
      this.#closed.resolve();
    });
    const takeRest = takeFromReader(stream);
    if (takeRest === undefined) this.#listen(decoder);
    // A chunk may still be on its way to that reader.
    else void nextTurn().then(() => this.#listen(decoder, takeRest()));
  }

  #listen(decoder: Decoder, rest?: Uint8Array): void {
    const [stream, events] = [this.#stream, this.#events];
    const end = () => {
      this.#deliver(() => decoder.finish());
      events.ended();
    };
    stream.on("data", (chunk) => this.#deliver(() => decoder.push(chunk)));
    stream.on("end", end);
    stream.on("close", () => events.lost());
    this.#isListening = true;
    this.setReading(this.#isReading);
    if (rest !== undefined) this.#deliver(() => decoder.push(rest));
    // A stream that has ended already may emit nothing more, and a link must report no event before it is returned.
    if (stream.destroyed) inMicrotask(() => events.lost());
    else if (stream.readableEnded) inMicrotask(end);
  }

  canWrite(): boolean {
    return !this.#stream.writableNeedDrain && !this.#stream.destroyed;
  }

  isFlushed(): boolean {
    if (this.#stream.writableLength === 0) return true;
    // Node emits "drain" only after a full buffer.
    this.#stream.write(new Uint8Array(0), () => this.#events.writable());
    return false;
  }

  isEstablished(): boolean {
    return this.#isEstablished;
  }

  write(frame: Uint8Array): void {
    this.#stream.write(frame);
  }

  readonly setReading = (isReading: boolean): void => {
    this.#isReading = isReading;
    if (!this.#isListening) return;
    if (isReading) this.#stream.resume();
    else this.#stream.pause();
  };

  readonly confirm = async (withinMs: number): Promise<boolean> => {
    const stream = this.#stream as ByteStream & Socket;
    const hasRead = new Promise<boolean>((resolve) => {
      // The decoder sees the end first, and stops if that is within a frame.
      stream.on("end", () => resolve(stream.writableFinished === true && this.#isDecoding));
      if (stream.readableEnded) resolve(false);
      void this.#closed.promise.then(() => resolve(false));
    });
    this.setReading(true);
    stream.end();
    return (await (Number.isFinite(withinMs) ? withTimeout(hasRead, withinMs) : hasRead)) === true;
  };

  readonly abort = (): void => {
    const stream = this.#stream as ByteStream & Socket;
    const isOpen = this.#isEstablished && !stream.writableEnded && !stream.destroyed;
    const start = isOpen && !reset(stream) ? this.#brokenFrame?.() : undefined;
    if (start === undefined) {
      stream.destroy();
      return;
    }
    stream.write(start);
    stream.end();
  };

  async close(): Promise<void> {
    if (this.#stream.destroyed) return;
    // Unread bytes would make the kernel reset the connection, and lose the last frames.
    this.setReading(true);
    this.#stream.end();
    await withTimeout(this.#closed.promise, limits.flowCloseLingerMs);
    this.#closed.resolve();
    this.#stream.destroy();
  }

  /** TLS holds written bytes back until it has accepted the certificate. Otherwise it destroys the socket in this event. */
  #awaitConnection(socket: ByteStream & Socket): void {
    socket.on(socket.encrypted ? "secure" : "connect", () => {
      this.#isEstablished ||= !socket.destroyed;
      this.#events.writable();
    });
  }

  #deliver(read: () => Decoder): void {
    if (!this.#isDecoding) return;
    try {
      const decoder = read();
      for (const { decoded, frameBytes } of decoder) {
        this.#unfinished?.release();
        this.#events.received(decoded, frameBytes);
      }
      if (!this.#stream.destroyed) this.#unfinished?.hold(decoder.heldBytes);
    } catch (error) {
      // After a bad frame, the start of the next one in the stream is unknown.
      this.#isDecoding = false;
      this.#events.badFrame(error);
    }
  }

  #shed(reason: string): void {
    this.#isDecoding = false;
    this.abort();
    this.#events.lost(new RangeError(reason));
  }
}

/** Returns false for a stream that has no TCP beneath it, such as a Unix socket or a pipe. */
function reset(stream: ByteStream & Socket): boolean {
  const beneathTls = stream.encrypted ? stream._parent : undefined;
  try {
    beneathTls?.write(TLS_FATAL_ALERT);
    return (beneathTls ?? stream).resetAndDestroy?.() !== undefined;
  } catch {
    return false;
  }
}

/**
 * A byte that is no complete answer. A stream that ends with it has broken off, so its client takes the end for no evidence.
 * Only the sender of a message without an answer needs that sign.
 */
function brokenFrameOf({ answers, hasOneWay }: Calls): Uint8Array | undefined {
  const isBroken = (bytes: Uint8Array) => {
    try {
      Array.from(decoderOf(answers, {}).push(bytes).finish());
      return false;
    } catch {
      return true;
    }
  };
  return hasOneWay === false ? undefined : Array.from({ length: 256 }, (_, byte) => Uint8Array.of(byte)).find(isBroken);
}

/**
 * Node takes a reset for an orderly end if it meets it while it ends its own side of TLS. This record comes first, and is an error
 * in every version of TLS: the alert `internal_error` (RFC 8446, section 6), without encryption.
 */
const TLS_FATAL_ALERT = Uint8Array.of(21, 3, 3, 0, 2, 2, 80);

function decoderOf(codec: FamilyCodec, options: DecoderOptions): Decoder {
  const frameEnd = frameEndOf(codec);
  if (options.onSkip !== undefined && frameEnd.line === undefined) {
    throw wrongOption("onSkip", "needs a schema with frame.line, because a search for frames holds messages back");
  }
  const decode = (bytes: Uint8Array, start: number, end: number) => ({
    decoded: codec.decode(bytes.subarray(start, end)),
    frameBytes: end - start,
  });
  return new StreamDecoder(frameEnd, decode, options);
}

/** Makes the line a part of the codec, so that a frame which the line cannot carry fails like any invalid message. */
function withLine(codec: FamilyCodec): FamilyCodec {
  const frameEnd = frameEndOf(codec);
  const { line } = frameEnd;
  if (line === undefined) return codec;
  return {
    frameEnd,
    encode: (message, version) => frameOnLine(line, codec.encode(message, version)),
    decode: (bytes) => decoderOf(codec, { maxSize: bytes.length }).push(bytes).read()?.decoded as VersionedMessage,
  };
}

function frameEndOf({ frameEnd }: FamilyCodec): FrameEnd {
  if (!("reason" in frameEnd)) return frameEnd;
  const remedy = "add a length to the frame's header, or use a transport";
  throw new InvalidArgumentError(`a byte stream cannot carry these frames, because ${frameEnd.reason}: ${remedy}`);
}
