import { Fifo } from "../../protocol/collections/fifo.ts";
import type { Place } from "./chain.ts";
import { type Flow, idOf, type TypedMessage, type VersionedMessage } from "./flows.ts";
import type { PeerError } from "./peer-error.ts";

/**
 * What a server takes in order: a call, a message without an answer, the hook for a new connection, or a
 * question for a receipt, which the one for its versions is too.
 */
export interface Request extends VersionedMessage {
  readonly kind: "call" | "oneWay" | "setUp" | "receipt";
  /** Only a call has one. */
  readonly flow: Flow | undefined;
  /** Kept apart from the message, which a handler may change. */
  readonly id: unknown;
  readonly bytes: number;
  readonly upload: Upload | undefined;
  /** Gives a receipt. */
  confirm: (() => void) | undefined;
  /** Why a waiting call gets no handler. */
  verdict: PeerError | "cancelled" | undefined;
  /** Whether nothing more is sent for it. Its handler may still run. */
  isOver: boolean;
  /** Whether its handler has given its place up, and has yet to stop. */
  isStopping: boolean;
  /** Whether its handler waits for the connection to take an answer. */
  isSending: boolean;
  /** How many answers with a counter it has got. */
  answerCount: number;
  /** Present while its handler has a place. */
  running: Place<Request> | undefined;
  /** In a chain while its handler's time runs. */
  clock: Place<Request> | undefined;
  dueAt: number;
}

/** Gets the next of a call's several requests, or `undefined` after the last one. */
export interface MoreReader {
  resolve(message: TypedMessage | undefined): void;
  reject(error: unknown): void;
}

/** The further requests of a call. */
export class Upload {
  readonly unread: Fifo<{ readonly message: TypedMessage; readonly bytes: number }> = new Fifo();
  unreadBytes = 0;
  /** How many have arrived. */
  count = 0;
  isComplete = false;
  reader: MoreReader | undefined;
  /** Why the handler gets no more. */
  error: Error | undefined;
}

export function newRequest(
  kind: Request["kind"],
  { message, version }: VersionedMessage,
  flow: Flow | undefined,
  bytes: number,
): Request {
  return {
    kind,
    message,
    version,
    flow,
    id: flow && idOf(message, flow),
    bytes,
    upload: flow?.more === undefined ? undefined : new Upload(),
    confirm: undefined,
    verdict: undefined,
    isOver: false,
    isStopping: false,
    isSending: false,
    answerCount: 0,
    running: undefined,
    clock: undefined,
    dueAt: 0,
  };
}
