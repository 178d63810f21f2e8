import { decodeAnswerHeadMessage, decodeRequestHeadMessage } from "../../../generated/message-head/codec.ts";
import type { AnswerHeadMessage, RequestHeadMessage } from "../../../generated/message-head/messages.ts";
import { WireError } from "../../wire/index.ts";

/**
 * Reads the beginning of messages of version 1, to identify a request or answer that is too long to receive. Peers of
 * that version have no length limit. If such a message cost them the connection, they would send it again and again.
 */
export type RequestHead = RequestHeadMessage;
export type AnswerHead = AnswerHeadMessage;

/** The length of a frame, and the greatest allowed length. */
export interface FrameLengths {
  readonly byteLength: number;
  readonly byteLengthMax: number;
}

/** Reads the beginning of a client's frame. Returns `undefined` if the frame is not a request of version 1. */
export function requestHeadOf(head: Uint8Array): RequestHead | undefined {
  return readHead(() => decodeRequestHeadMessage(head).message);
}

/** Reads the beginning of a server's frame. Returns `undefined` if the frame is not an answer of version 1. */
export function answerHeadOf(head: Uint8Array): AnswerHead | undefined {
  return readHead(() => decodeAnswerHeadMessage(head).message);
}

function readHead<Head>(decode: () => Head): Head | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
