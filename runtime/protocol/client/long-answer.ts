import { answerHeadOf, type FrameLengths } from "../shared/message-head.ts";
import type { ClientEvent } from "./client-events.ts";

/**
 * The event for a frame that is too long to receive; `undefined` if `head` does not begin an answer. Only servers of
 * version 1 send such answers, so web pages do not load this module.
 */
export function longAnswerOf(frame: FrameLengths & { readonly head: Uint8Array }): ClientEvent | undefined {
  const answer = answerHeadOf(frame.head);
  const problem = `has ${frame.byteLength} bytes, this client's transport takes ${frame.byteLengthMax}: see its option frameBytesMax`;
  return answer && { type: "tooLong", answer, problem };
}
