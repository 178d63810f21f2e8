import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { FamilyCodec, VersionedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";

/** One connection as clients and servers use it. Byte streams, transports and ZeroMQ sockets each implement it. */
export interface Link {
  /** After false, `LinkEvents.writable` says when to ask again. */
  canWrite(): boolean;
  /** Whether no written frame waits in this process. After false, `LinkEvents.writable` says when to ask again. */
  isFlushed(): boolean;
  /** Lets `isFlushed` say false until the peer has read the written frames, if the connection has a ping to show that. */
  requestReceipt?(): void;
  write(frame: Uint8Array): void;
  /** False as long as no frame can have left. `LinkEvents.writable` follows the change. A link that cannot tell says true. */
  isEstablished(): boolean;
  /** Pauses or resumes the input. Returns false if it turns out that the connection cannot. */
  readonly setReading?: ((isReading: boolean) => unknown) | undefined;
  /** Ends this side after the written frames. Resolves to true if the peer then ends its side within the time, which may be infinite. */
  readonly confirm?: ((withinMs: number) => Promise<boolean>) | undefined;
  /** Discards the written frames, and ends the connection so that the peer sees a failure. `close` follows. */
  readonly abort?: (() => void) | undefined;
  /** Closes after the written frames have left, or after a time limit. */
  close(): Promise<void>;
}

/** No event comes before the function that opens the link has returned. */
export interface LinkEvents {
  received(decoded: VersionedMessage, frameBytes: number): void;
  badFrame(cause: unknown): void;
  writable(): void;
  /** The peer sends nothing more, but may still read. */
  ended(): void;
  /** Nothing more can be sent or received. An orderly close has no cause. */
  lost(cause?: unknown): void;
}

export type OpenLink = (events: LinkEvents) => Link;

/** Waits before the next look at a queue that has no event. */
export function pause(failedLooks = 0): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, pollDelayMs(failedLooks)));
}

/** A peer may leave its queue full for hours, which must not keep the processor busy. */
export function pollDelayMs(failedLooks: number): number {
  const { flowPollIntervalMs, flowPollIntervalMsMax } = limits;
  return Math.min(flowPollIntervalMs + Math.floor(failedLooks / 4), flowPollIntervalMsMax);
}

/** Decodes a frame, and passes the message or the error on. */
export function deliverFrame(frame: Uint8Array, codec: FamilyCodec, events: LinkEvents): void {
  let decoded: VersionedMessage;
  try {
    decoded = codec.decode(frame);
  } catch (error) {
    events.badFrame(error);
    return;
  }
  events.received(decoded, frame.length);
}

/** Whether a frame is what a socket with `ZMQ_PROBE_ROUTER` sends when it connects, and not a message of the schema. */
export function isProbe(frame: Uint8Array, codec: FamilyCodec): boolean {
  if (frame.length > 0) return false;
  try {
    codec.decode(frame);
    return false;
  } catch {
    return true;
  }
}

/** Throws if the stream or socket has an owner. Two owners would each take the other's messages. */
export function takeOwnership(socket: object): void {
  if (owned.has(socket)) {
    throw new InvalidArgumentError(
      "this connection belongs to another client or server: share that one, or connect again",
    );
  }
  owned.add(socket);
}

const owned = new WeakSet<object>();
