import { HandlerFault } from "../../../protocol/replicated/handler-fault.ts";
import { tooNewMessageIn } from "../../../protocol/shared/old-protocols/error-texts.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { withRefusal } from "../../../protocol/shared/refusal.ts";
import { lacksFieldOf } from "../../../protocol/shared/removed-fields.ts";
import { converted } from "../../../wire/json/converted-values.ts";
import { WireError } from "../../../wire/wire-error.ts";
import { ConversionError } from "../conversions/conversion-error.ts";
import {
  type FamilyCodec,
  type FlowDefinition,
  isConverted,
  type Message,
  type ServiceDefinition,
  type ServiceFamily,
} from "../definition.ts";
import { isSameValue } from "./same-value.ts";

/** Reads and writes the messages of a service, and checks them against its flows. */
export class ServiceMessages {
  /** Counts the messages in the log whose values a conversion has computed. */
  readonly converted: { count: number } = { count: 0 };
  readonly #definition: ServiceDefinition;
  readonly #flows: ReadonlyMap<string, FlowDefinition>;

  constructor(definition: ServiceDefinition) {
    this.#definition = definition;
    this.#flows = new Map(definition.flows.map((flow) => [flow.ask, flow]));
  }

  codec(family: ServiceFamily): FamilyCodec {
    const codec = this.#definition.codecs[family];
    if (codec !== undefined) return codec;
    throw ownError(new TypeError(`the schema ${this.#definition.name} has no family ${family}`));
  }

  /**
   * Decodes a message from the log, which must not be newer than the active version. During an upgrade only some
   * members know the next version, and all must refuse its messages with the same text. So the details are in `cause`.
   */
  decodeLogged(family: ServiceFamily, bytes: Uint8Array, versionInForce: number): ReturnType<FamilyCodec["decode"]> {
    let cause: unknown;
    try {
      const decoded = this.codec(family).decode(bytes);
      if (decoded.version < versionInForce) this.#noteOlder(family, decoded, versionInForce);
      if (decoded.version <= versionInForce) return decoded;
      cause = new Error(`the message has version ${decoded.version}; upgrade the service first`);
    } catch (error) {
      // Every member can read a message of this version and fails at the same conversion, so its own text is safe to
      // use.
      if (error instanceof ConversionError && error.version <= versionInForce) throw error;
      if (error instanceof HandlerFault) throw error;
      cause = error;
    }
    const schema = `the schema ${this.#definition.name}`;
    const message = `the ${family} is not valid in ${schema} up to version ${versionInForce}, which is in force`;
    const error = new Error(message, { cause });
    // Outside the log every version is allowed, so another version would not help.
    if (!Number.isFinite(versionInForce)) throw error;
    throw withRefusal(error, { kind: "NotInActiveVersion", activeVersion: versionInForce });
  }

  /**
   * An answer that does not fit the schema is a bug of its handler, unless only the caller's version cannot represent the
   * answer.
   */
  encodeAnswer(family: ServiceFamily, answer: Message, version: number): Uint8Array {
    try {
      return this.#encode(family, answer, version);
    } catch (cause) {
      if (!(cause instanceof Error)) throw cause;
      if (Reflect.get(cause, "code") === "ERR_WIRE_NOT_IN_VERSION") throw withRefusal(cause, { kind: "AnswerTooNew" });
      const fitsNewer = (other: number) => other > version && attempt(() => this.#encode(family, answer, other));
      // A limit may have grown since the caller's version.
      if (this.#definition.hasGrown && this.#definition.versions.some(fitsNewer))
        throw tooNew(cause as WireError, version);
      throw ownError(
        new TypeError(cause.message, { cause }),
        `the answer does not fit the schema at ${Reflect.get(cause, "path")}${expectationIn(cause)}`,
      );
    }
  }

  /**
   * Whether a refusal with this text says that an answer cannot be represented in the caller's version, or that the
   * call is removed.
   */
  saysAnswerTooNew(text: string): boolean {
    const type = tooNewMessageIn(text) ?? "";
    return this.#definition.flows.some(
      ({ kind, ask }) => kind !== "work" && (ask === type || this.belongsTo({ type: ask }, type)),
    );
  }

  #noteOlder(family: ServiceFamily, { version, message }: ReturnType<FamilyCodec["decode"]>, active: number): void {
    const isLogged = Number.isFinite(active);
    if (isLogged && isConverted(this.#definition, family, message.type, version)) this.converted.count++;
  }

  #encode(family: ServiceFamily, message: Message, version: number): Uint8Array {
    const codec = this.codec(family);
    // A codec that converts chooses the substitutes itself.
    return codec.encode(
      codec.unconverted ? message : withSubstitutes(this.#definition, family, message, version),
      version,
    );
  }

  /** Decodes a frame. Returns `undefined` if the frame cannot be read. */
  tryDecode(family: ServiceFamily, frame: Uint8Array): ReturnType<FamilyCodec["decode"]> | undefined {
    return attempt(() => this.codec(family).decode(frame));
  }

  /**
   * Transcodes a message to another version; `undefined` if the frame cannot be read, or that version cannot represent
   * all of it.
   */
  transcoded(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined {
    const given = this.tryDecode(family, frame);
    if (given === undefined || given.version === version) return given && frame;
    const codec = this.codec(family);
    const other = attempt(() => codec.encode(given.message, version));
    return other && isLossless(codec, other, given) ? other : undefined;
  }

  /**
   * Transcodes a newer frame down to this version, which may drop ignorable fields and substitute values. Other frames
   * stay as they are.
   */
  atMost(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined {
    const given = this.asWritten(family, frame);
    if (given === undefined || given.version <= version) return given && frame;
    return attempt(() => this.#encode(family, this.codec(family).decode(frame).message, version));
  }

  /** Like `tryDecode`, but converts nothing. */
  asWritten(family: ServiceFamily, frame: Uint8Array): ReturnType<FamilyCodec["decode"]> | undefined {
    return attempt(() => (this.codec(family).unconverted ?? this.codec(family)).decode(frame));
  }

  /**
   * A stored answer for a caller of this version; `undefined` if it would need a conversion, or has a field that this version
   * has replaced. An answer must never change, whereas a conversion can be edited, and a fallback is not the true value.
   */
  storedAnswer(frame: Uint8Array, version: number): Uint8Array | undefined {
    const given = this.asWritten("result", frame);
    if (given === undefined) return undefined;
    const { type } = given.message;
    const [older, newer] = [Math.min(given.version, version), Math.max(given.version, version)];
    const isReplaced = lacksFieldOf(given.version, version, this.#definition.removedFields?.result?.[type]);
    if (isReplaced || isConverted(this.#definition, "result", type, older, newer)) return undefined;
    return this.atMost("result", frame, version);
  }

  /**
   * Transcodes a message to this version if nothing is lost, or else like `atMost`. If both fail, the frame stays as it
   * is.
   */
  nearest(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array {
    return this.transcoded(family, frame, version) ?? this.atMost(family, frame, version) ?? frame;
  }

  /**
   * The frames that mean the same in other versions. After a rollback the code lacks the newer versions, but a message that
   * those versions did not change differs only in its version number.
   */
  otherFrames(family: ServiceFamily, frame: Uint8Array): readonly Uint8Array[] {
    const { versions } = this.#definition;
    const transcoded = versions.flatMap(
      (version) => this.transcoded(family, frame, version) ?? this.#directly(family, frame, version) ?? [],
    );
    const known = [...transcoded, ...transcoded.flatMap((other) => this.#renumbered(family, frame, other) ?? [])];
    return [...known, ...this.#inFutureVersions(family, frame)];
  }

  /**
   * The frame with each of the next version numbers. The codec shows which byte is the version, by refusing another value
   * there. Definitions from released generators lack that offset, and this one way works for them too.
   */
  #inFutureVersions(family: ServiceFamily, frame: Uint8Array): readonly Uint8Array[] {
    const newest = this.#definition.versions.at(-1) ?? 1;
    const last = this.transcoded(family, frame, newest);
    if (last === undefined) return [];
    const isVersion = (byte: number, offset: number) =>
      byte === newest && this.lacksVersion(family, withByte(last, offset, newest + 1));
    const versionOffset = last.subarray(0, HEAD_BYTES_MAX).findIndex(isVersion);
    if (versionOffset < 0) return [];
    return Array.from({ length: NEWER_VERSIONS }, (_, step) => withByte(last, versionOffset, newest + 1 + step));
  }

  /** Like `transcoded`, for a message that has no equivalent in the newest release. */
  #directly(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined {
    const codec = this.codec(family);
    const other = attempt(() => codec.transcode?.(frame, version));
    const own = other && this.asWritten(family, frame)?.version;
    const back = other && own !== undefined ? attempt(() => codec.transcode?.(other, own)) : undefined;
    return back !== undefined && Buffer.compare(back, frame) === 0 ? other : undefined;
  }

  /**
   * Returns the frame with the version number of `other`, if its meaning stays the same. A message can end before a new
   * field with `when: rest`, whereas a transcoded one has the default there.
   */
  #renumbered(family: ServiceFamily, frame: Uint8Array, other: Uint8Array): Uint8Array | undefined {
    if (other.length <= frame.length) return undefined;
    const at = frame.findIndex((byte, position) => byte !== other[position]);
    const renumbered = withByte(frame, at, other[at] ?? 0);
    const given = this.tryDecode(family, frame);
    const back = given && this.atMost(family, renumbered, given.version);
    return back !== undefined && Buffer.compare(back, frame) === 0 ? renumbered : undefined;
  }

  /** Whether the frame has a version that the schema has retired, or does not have yet. */
  lacksVersion(family: ServiceFamily, frame: Uint8Array): boolean {
    try {
      this.codec(family).decode(frame);
      return false;
    } catch (error) {
      return Reflect.get(Object(error), "code") === "ERR_WIRE_UNSUPPORTED_VERSION";
    }
  }

  /** Whether messages of this type answer or refuse `ask`. */
  belongsTo(ask: Message, type: string): boolean {
    return this.answers(ask, type) || this.#flows.get(ask.type)?.refusals.includes(type) === true;
  }

  /** Whether the answer is a refusal. Throws `TypeError` if it does not belong to the message's flow. */
  isRefusal(ask: Message, answer: Message | undefined): boolean {
    const type = answer?.type ?? (answer === undefined ? "nothing" : "a value without a type");
    if (this.answers(ask, type)) return false;
    if (this.#flows.get(ask.type)?.refusals.includes(type)) return true;
    throw ownError(new TypeError(`${ask.type} returned ${type}, which is not among its answers or refusals`));
  }

  /** Whether messages of this type answer `ask`, and are not refusals. */
  answers(ask: Message, type: string): boolean {
    return this.#flows.get(ask.type)?.answers.includes(type) === true;
  }
}

/** A copy of an answer in which each enum value that `version` lacks is replaced by its `olderAs`. */
export function withSubstitutes(
  { substitutes }: ServiceDefinition,
  family: ServiceFamily,
  answer: Message,
  version: number,
): Message {
  if (substitutes === undefined || version >= substitutes.since) return answer;
  return converted(answer, substitutes.shapes, family, {
    value(given, _, { olderAs = {} }) {
      let name = given;
      while (Object.hasOwn(olderAs, name) && version < (olderAs[name]?.since ?? 0)) name = olderAs[name]?.name ?? name;
      return name;
    },
  });
}

/** The error for a call that needs a newer client. */
export function tooNew(
  { path, offset, problem }: Pick<WireError, "path" | "offset" | "problem">,
  version: number,
): WireError {
  const text = `${problem}, version ${version} has no place for it`;
  return withRefusal(new WireError("ERR_WIRE_NOT_IN_VERSION", path, offset, text), { kind: "AnswerTooNew" });
}

/**
 * Whether a frame of another version holds all of a message. The two frames may read differently without a loss: a version
 * without a field gives its default even where its `when` does not hold, and the message's own version drops that default
 * again.
 */
export function isLossless(
  codec: FamilyCodec,
  frame: Uint8Array,
  { version, message }: ReturnType<FamilyCodec["decode"]>,
): boolean {
  const read = attempt(() => codec.decode(frame).message);
  if (read === undefined) return false;
  if (isSameValue(read, message)) return true;
  return isSameValue(
    attempt(() => codec.decode(codec.encode(read, version)).message),
    message,
  );
}

export function attempt<Result>(run: () => Result): Result | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}

function withByte(frame: Uint8Array, offset: number, byte: number): Uint8Array {
  return Uint8Array.from(frame).fill(byte, offset, offset + 1);
}

const HEAD_BYTES_MAX = 64;
/** A rollback over more versions than this is not expected within the lifetime of idempotency keys. */
const NEWER_VERSIONS = 8;

/** The end of a codec's message that names the expected type. The value before it may be a caller's, so it is not logged. */
function expectationIn({ message }: Error): string {
  return /, expected an? [a-z ]+$/.exec(message)?.[0] ?? "";
}
