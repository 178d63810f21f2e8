import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { WireError } from "../../wire/index.ts";
import { errorOf, type Progress } from "./call.ts";
import {
  type CallFrame,
  type Calls,
  countAt,
  type Flow,
  idOf,
  isEnd,
  type TypedMessage,
  withField,
  withId,
} from "./flows.ts";
import { firstId } from "./id-table.ts";
import type { VersionChoice } from "./version-choice.ts";

/**
 * Encodes a client's requests. A request that waits is kept in the newest version that has its flow, because the version of its
 * connection may not be known yet.
 */
export class RequestFrames {
  readonly #calls: Calls;
  readonly #choice: VersionChoice;

  constructor(calls: Calls, choice: VersionChoice) {
    this.#calls = calls;
    this.#choice = choice;
  }

  /** Encodes a new request at once, unless the client chooses its id. */
  prepare(progress: Progress): void {
    const { flow, message } = progress.call;
    const { newest } = this.#choice;
    progress.version = flow?.versions.findLast((version) => version <= newest) ?? newest;
    const given = flow && idOf(message, flow);
    if (flow?.ids !== undefined && given === undefined) return;
    if (this.#choice.hasOwnId(message)) {
      const { ask, match, id } = this.#calls.negotiation ?? {};
      throw new InvalidArgumentError(`${message.type}.${match} is ${id}, which is reserved for ${ask}`);
    }
    progress.frame = this.#calls.requests.encode(message, progress.version);
    // The answer has the decoder's spelling of the id, which differs for a UUID in capitals.
    if (flow?.match !== undefined) progress.id = idOf(this.#calls.requests.decode(progress.frame).message, flow);
  }

  /** Copies a request that is not encoded yet. Only the codec can copy every value, including those of custom types. */
  copy({ call, frame, version }: Progress): void {
    const { flow, message } = call;
    if (frame !== undefined || flow?.ids === undefined) return;
    const { encode, decode } = this.#calls.requests;
    call.message = decode(encode(withId(message, flow, firstId(flow.ids)), version)).message;
  }

  /** The request in the connection's version. Throws `ERR_UNSUPPORTED` if that version cannot say it. */
  request(progress: Progress, id: unknown): Uint8Array {
    const { call, frame } = progress;
    const { flow } = call;
    const { version } = this.#choice;
    if (version === undefined) throw this.#unsupported(progress, "the two sides share no version");
    if (flow !== undefined && !flow.versions.includes(version)) {
      throw this.#unsupported(progress, `version ${version} has no flow ${flow.method}`);
    }
    if (frame !== undefined && version === progress.version) return frame;
    const { encode, decode } = this.#calls.requests;
    const given = frame === undefined ? call.message : decode(frame).message;
    const message = flow === undefined ? given : withId(given, flow, id);
    try {
      return encode(message, version);
    } catch (cause) {
      if (!(cause instanceof WireError) || version === progress.version) throw cause;
      // This throws if the request is invalid in any version.
      encode(message, progress.version);
      throw this.#unsupported(progress, cause.message, cause);
    }
  }

  /** The next of a call's several requests. */
  more(progress: Progress, flow: Flow, given: unknown): CallFrame {
    const { more, counter } = flow;
    const message = given as TypedMessage | null | undefined;
    if (!message || !more?.types.includes(message.type)) {
      const expected = more?.types.join(" or ");
      throw new InvalidArgumentError(
        `a request of ${flow.method}() has the type ${message?.type}, it must be ${expected}`,
      );
    }
    const counted = counter ? withField(message, counter.field, countAt(progress.requestCount++, counter)) : message;
    const { encode, decode } = this.#calls.requests;
    const frame = encode(withId(counted, flow, progress.id), progress.version);
    return { frame, isLast: isEnd(message, more, () => decode(frame).message) };
  }

  #unsupported({ call }: Progress, problem: string, cause?: unknown): Error {
    return errorOf(call, "waiting", { code: "ERR_UNSUPPORTED", reason: this.#choice.explain(problem), cause });
  }
}
