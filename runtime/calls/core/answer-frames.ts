import { WireError } from "../../wire/index.ts";
import {
  type CallFrame,
  type Calls,
  countAt,
  type FamilyCodec,
  type Flow,
  isPartial,
  type Negotiation,
  type TypedMessage,
  type VersionedMessage,
  withField,
  withId,
} from "./flows.ts";
import type { Request } from "./request.ts";

/** Encodes a result of the program as the next answer to a call. Throws if it is no answer of the flow. */
export function encodeAnswer(codec: FamilyCodec, request: Request, flow: Flow, result: unknown): CallFrame {
  const answer = result as TypedMessage | null | undefined;
  if (!answer || !flow.answers.includes(answer.type)) {
    throw new TypeError(`its result has the type ${answer?.type}, it must be ${flow.answers.join(" or ")}`);
  }
  const counter = flow.counter?.answers.includes(answer.type) ? flow.counter : undefined;
  const counted = counter ? withField(answer, counter.field, countAt(request.answerCount, counter)) : answer;
  const frame = codec.encode(withId(counted, flow, request.id), request.version);
  if (counter !== undefined) request.answerCount++;
  return { frame, isLast: !isPartial(answer, flow, () => codec.decode(frame).message) };
}

/**
 * The codec with which a server reads requests. With `calls.versions`, the question for the versions gets a `reply`, and so
 * does each frame that the server does not know. `onWire` adds what the connection needs around a frame.
 */
export function requestsOfServer(calls: Calls, onWire = (frame: Uint8Array): Uint8Array => frame): FamilyCodec {
  const { negotiation, requests } = calls;
  if (negotiation === undefined) return requests;
  const replyTo = (frame: Uint8Array, isVersionKnown: boolean): VersionedMessage => {
    const reply = rangeFrame(calls, negotiation, frame);
    const version = isVersionKnown ? calls.answers.decode(reply).version : (calls.versions.at(-1) as number);
    return { message: { type: negotiation.ask }, version, reply: onWire(reply) };
  };
  const decode = (frame: Uint8Array): VersionedMessage => {
    try {
      const decoded = requests.decode(frame);
      return decoded.message.type === negotiation.ask ? replyTo(frame, true) : decoded;
    } catch (error) {
      const code = error instanceof WireError ? error.code : undefined;
      const isUnknown = code === "ERR_WIRE_UNSUPPORTED_VERSION" || code === "ERR_WIRE_UNKNOWN_DISCRIMINATOR";
      if (!isUnknown || negotiation.repeated.some(({ end }) => end > frame.length)) throw error;
      return replyTo(frame, code !== "ERR_WIRE_UNSUPPORTED_VERSION");
    }
  };
  return { ...requests, decode };
}

/** The answer has the same bytes in all versions. It repeats the version of the request, so that every client can read it. */
function rangeFrame({ answers, versions }: Calls, negotiation: Negotiation, request: Uint8Array): Uint8Array {
  const [oldest, newest] = [versions[0] as number, versions.at(-1) as number];
  const range = { type: negotiation.answer, oldest, newest };
  const frame = answers.encode(withId(range, negotiation, negotiation.id), newest);
  for (const { start, end } of negotiation.repeated) frame.set(request.subarray(start, end), start);
  return frame;
}
