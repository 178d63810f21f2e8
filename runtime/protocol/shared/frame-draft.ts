import type {
  ClientMessage,
  QueryFailure,
  RequestFailure,
  ServerMessage,
  WorkRequest,
} from "../../../generated/protocol/messages.ts";
import { limits } from "./limits.ts";
import { hasDetail } from "./refusal.ts";

/**
 * A frame to one connection that can still take more messages during the present step. With a second message it becomes
 * a `Batch`. One frame costs both sides little more than the bytes of its messages, whatever their number.
 */
export class FrameDraft<Message> {
  /** Index of the frame's effect in the list of effects. */
  readonly position: number;
  readonly items: Message[];
  #byteLength: number;

  constructor(position: number, first: Message, byteLength: number) {
    this.position = position;
    this.items = [first];
    this.#byteLength = byteLength;
  }

  /** Adds a message of this length. Returns false if the message needs another frame. */
  add(message: Message, byteLength: number): boolean {
    if (this.items.length >= limits.frameMessagesMax) return false;
    if (this.#byteLength + byteLength > limits.frameMessageBytesMax) return false;
    this.items.push(message);
    this.#byteLength += byteLength;
    return true;
  }
}

/**
 * Whether the frame of a batch is longer than its estimate allows, so that its messages must be sent alone. The estimates below do not
 * know a field that a change of the protocol has added.
 */
export function isLongBatch(frame: Uint8Array): boolean {
  return frame.length > limits.frameMessageBytesMax;
}

/**
 * The approximate length of a client's message in a batch; `undefined` for a message that must be sent alone. Handshakes
 * are sent alone because they set the version of later frames. Messages that end a session are sent alone because
 * nothing follows them.
 */
export function clientBytesInBatch(message: ClientMessage): number | undefined {
  switch (message.type) {
    case "ClientRequest":
      return MESSAGE_BYTES + message.payload.length + textBytes(message.idempotencyKey) + textBytes(message.caller);
    case "Query":
      return MESSAGE_BYTES + textBytes(message.correlationId) + message.payload.length + textBytes(message.caller);
    case "Watch":
      return MESSAGE_BYTES + message.payload.length + textBytes(message.caller);
    case "FinishWork": {
      const { outcome, caller } = message;
      const outcomeBytes = outcome.type === "Done" ? outcome.result.length : limits.refusalBytesMax;
      return MESSAGE_BYTES + outcomeBytes + textBytes(caller);
    }
    case "WatchCredit":
    case "Unwatch":
    case "GroupWatches":
    case "KeepAlive":
    case "ServerRequestAck":
    case "RequestTrace":
      return MESSAGE_BYTES;
    default:
      return undefined;
  }
}

/**
 * The same for a server's message. It is a separate function so that browser bundles, which need only the other one,
 * leave it out.
 */
export function serverBytesInBatch(message: ServerMessage): number | undefined {
  switch (message.type) {
    case "ServerRequest":
      return MESSAGE_BYTES + message.payload.length;
    case "WorkRequest":
      return MESSAGE_BYTES + textBytes(message.capability) + message.payload.length + keyBytes(message);
    case "ClientResponse":
    case "WatchAnswer":
      return MESSAGE_BYTES + message.result.length;
    case "QueryResponse":
      return MESSAGE_BYTES + textBytes(message.correlationId) + message.result.length;
    case "QueryError":
      return MESSAGE_BYTES + textBytes(message.correlationId) + reasonBytes(message.reason);
    case "RequestError":
    case "WatchError":
    case "WatchRefused":
      return MESSAGE_BYTES + reasonBytes(message.reason);
    case "KeepAliveResponse":
    case "WatchesCurrent":
      return MESSAGE_BYTES;
    default:
      return undefined;
  }
}

function reasonBytes(reason: RequestFailure | QueryFailure): number {
  if (!hasDetail(reason)) return reason.type === "NotLeader" ? textBytes(reason.leaderId) : 0;
  const { detail, refusal } = reason;
  return textBytes(detail) + (refusal ? MESSAGE_BYTES + textBytes(refusal.detail) + textBytes(refusal.limit) : 0);
}

/** An upper bound for the encoded bytes of a job's key and parts. */
export function keyBytes({ key, parts }: Pick<WorkRequest, "key" | "parts">): number {
  return textBytes(key) + (parts?.reduce((sum, part) => sum + partBytes(part.key), 0) ?? 0);
}

/** The bytes of one part of a combined job. Keys are ASCII. */
export function partBytes(key: string | undefined): number {
  return 10 + (key?.length ?? 0);
}

/** The greatest length of a text in UTF-8. */
function textBytes(text = ""): number {
  return text.length * 3;
}

/** Length of a message's tag, length field and numbers. */
const MESSAGE_BYTES = 40;
