import { isRequestError } from "../../../protocol/shared/errors.ts";
import { tooManyValues } from "../../../protocol/shared/too-many-values.ts";
import { decodedBytesMax } from "../../../transport/network/peer-heap.ts";
import { parseJson, WireError } from "../../../wire/index.ts";
import type { VersionedValue } from "../../../wire/json/versions.ts";
import { withHeapBudget } from "../../../wire/reading-budget.ts";
import type { FamilyCodec, FlowDefinition, Message, ServiceFamily } from "../../machine/definition.ts";
import { attempt } from "../../machine/messages/service-messages.ts";
import { withSortedMaps } from "../../machine/messages/sorted-maps.ts";
import { offHeap, type Reply } from "../exchange.ts";
import { limits } from "../limits.ts";
import { Problem, tooNew, tooOld } from "../problem.ts";
import { type Format, mediaTypes } from "../requests/headers.ts";
import type { AnswerWriter, ApiDefinition, FamilyJson } from "./api-definition.ts";
import { type Decoded, FrameVersions, fieldOf } from "./frame-versions.ts";
import { fieldsOfUrl } from "./url-fields.ts";

/** The body of a request. */
export interface Body {
  readonly format: Format;
  readonly bytes: Uint8Array;
}

/** A message as a caller has written it: a whole body, or a part of a batch's JSON. */
export type Content = Body | { readonly format: "json"; readonly json: unknown };

/** A message that a caller has sent. */
export interface Sent {
  readonly format: Format;
  readonly frame: Uint8Array;
  /** Whether the frame is known to have no map that is unsorted. */
  readonly isSorted: boolean;
  /** Reads the message again. It is not kept while the call waits, because it can take a hundred times its bytes. */
  message(): Message;
}

interface Read {
  readonly message: Message;
  readonly frame: Uint8Array;
}

/** Turns bodies and URLs into the frames of a service's schema, and frames into replies. Wrong input throws a `Problem`. */
export class Messages {
  /** The version of the caller's JSON; `undefined` if it names none, and the server has no default. */
  readonly version: number | undefined;
  readonly #api: ApiDefinition;
  readonly #newest: number | undefined;
  readonly #heapBytesMax = decodedBytesMax();
  readonly #writers: ReadonlyMap<string, ReadonlyMap<string, AnswerWriter>>;

  constructor(api: ApiDefinition, version: number | undefined) {
    this.#api = api;
    this.version = version;
    this.#newest = api.definition.versions.at(-1);
    const families = Object.entries(api.writers ?? {});
    this.#writers = new Map(families.map(([family, writers]) => [family, new Map(Object.entries(writers))]));
  }

  /**
   * Reads one of the messages `names`. JSON is encoded in its own version, or else in the active one if that can
   * represent it. A body that is a frame is passed on unchanged.
   */
  read(content: Content, family: ServiceFamily, names: readonly string[], activeVersion: number): Sent {
    const read = (): Read => {
      if ("json" in content) return this.#readJson(withoutNulls(content.json), family, names, activeVersion);
      const { format, bytes } = content;
      if (format === "json")
        return this.#readJson(withoutNulls(bytes.length === 0 ? null : parseBody(bytes)), family, names, activeVersion);
      const { message } = this.#decodeSent(bytes, family);
      expectOneOf(names, message);
      return { message, frame: bytes };
    };
    const { message, frame } = checked(read);
    // This member has encoded the frame, and a message without objects has no map.
    const isSorted = content.format === "json" && family === "command" && !hasObjects(message);
    return { format: content.format, frame, isSorted, message: () => read().message };
  }

  /** A frame of a newer version in the active one; `undefined` if it is not newer, or the active version cannot hold it. */
  olderFrame(frame: Uint8Array, family: ServiceFamily, activeVersion: number): Uint8Array | undefined {
    const given = this.#decodeSent(frame, family);
    if (given.version <= activeVersion) return undefined;
    return attempt(() => new FrameVersions(this.#api.definition, family, true).upTo(given, activeVersion));
  }

  /** The `type` that a command claims, which may be any JSON value. */
  typeOfCommand(content: Content): unknown {
    if ("json" in content) return Reflect.get(Object(content.json), "type");
    return checked(() => this.#decodeSent(content.bytes, "command").message.type);
  }

  /** The frame of a query whose fields are the parameters of a request's target. */
  frameOfUrl(target: string, query: string, activeVersion: number): Uint8Array {
    const { textFields, listFields } = { ...this.#api, ...this.#api.versions?.[this.version ?? 0] };
    const fields = fieldsOfUrl(target, textFields[query] ?? [], listFields[query] ?? []);
    return checked(() => this.#readJson(fields, "query", [query], activeVersion)).frame;
  }

  /**
   * The command in the active version, or an older one. Throws a `Problem` if only a newer version can represent it.
   */
  commandUpTo(command: Uint8Array, activeVersion: number): Uint8Array {
    return this.#versionsOf("command").upTo(this.#codec("command").decode(command), activeVersion);
  }

  /**
   * If the version of a caller's `frame` cannot hold the answer, a caller that named its version gets a specific error
   * code.
   */
  explained(error: unknown, family: "command" | "query", frame: Uint8Array): unknown {
    if (this.version === undefined || !isRequestError(error) || error.cause !== "Outdated") return error;
    return this.#codec(family).decode(frame).version < this.version ? tooNew(error.message) : tooOld(error.message);
  }

  /** The frame that is stored with a new idempotency key: the one with sorted maps. */
  frameForKey({ isSorted, frame }: Sent): Uint8Array {
    return isSorted ? frame : withSortedMaps(this.#codec("command"), frame);
  }

  /**
   * The frames besides `tried` that a key may have stored for this command. Other clients do not
   * sort, and the first attempt may have had another version of the schema.
   */
  *otherFramesForKey(sent: Sent, tried: Uint8Array): Generator<Uint8Array> {
    const codec = this.#codec("command");
    const others = this.#versionsOf("command").others(sent.frame, sent.message(), sent.format === "json");
    const seen = [tried];
    for (const command of [sent.frame, ...others])
      for (const frame of [withSortedMaps(codec, command), command]) {
        if (seen.some((one) => Buffer.compare(one, frame) === 0)) continue;
        seen.push(frame);
        yield frame;
      }
  }

  /** Replies with the answer to a command or query. A refusal has the status that the schema gives it, or 409. */
  answer(frame: Uint8Array, flow: FlowDefinition, format: Format, headers?: Reply["headers"]): Reply {
    const family = flow.kind === "command" ? "result" : "queryResult";
    const decoded = this.#decoded(frame, family);
    const { message } = decoded;
    if (!flow.refusals.includes(message.type)) return this.#reply(200, frame, decoded, family, format, headers);
    const { statuses = {} } = this.#api.definition;
    const status = statuses[message.type] ?? 409;
    if (format === "bytes") return this.#reply(status, frame, decoded, family, format, headers);
    const details = { refusal: this.#toJson(family, decoded), headers };
    return new Problem(status, "ERR_REFUSED", `${flow.ask} was refused with ${message.type}`, details).reply;
  }

  job(frame: Uint8Array, format: Format, headers?: Reply["headers"]): Reply {
    return this.#reply(200, frame, this.#decoded(frame, "work"), "work", format, headers);
  }

  jsonOfQueryResult(frame: Uint8Array): string {
    return this.#toJson("queryResult", this.#decoded(frame, "queryResult"));
  }

  #reply(
    status: number,
    frame: Uint8Array,
    decoded: Decoded,
    family: ServiceFamily,
    format: Format,
    headers: Reply["headers"] | undefined,
  ): Reply {
    const body = format === "bytes" ? frame : offHeap(this.#toJson(family, decoded));
    return { status, headers: Object.assign({ "content-type": mediaTypes[format] }, headers), body };
  }

  #readJson(json: unknown, family: ServiceFamily, names: readonly string[], activeVersion: number): Read {
    const type = names.length === 1 ? names[0] : undefined;
    const { version } = this;
    const versioned: VersionedValue[] | undefined = version === undefined ? [] : undefined;
    const options = { type, missingAsNull: true, version, versioned, isEncodedNext: version !== undefined };
    const message = this.#withinHeap(() => this.#json(family).fromJsonValue(json, options));
    expectOneOf(names, message);
    const versions = this.#versionsOf(family);
    const frame =
      version === undefined
        ? versions.guessed(message, versioned ?? [], activeVersion)
        : versions.named(message, version, activeVersion);
    return { message, frame };
  }

  #decodeSent(frame: Uint8Array, family: ServiceFamily): Decoded {
    return this.#withinHeap(() => this.#codec(family).decode(frame));
  }

  #withinHeap<Result extends object>(read: () => Result): Result {
    const result = withHeapBudget(this.#heapBytesMax, read);
    if (result !== undefined) return result;
    throw new Problem(
      413,
      "ERR_PAYLOAD_TOO_LARGE",
      `the message is refused, because ${tooManyValues(this.#heapBytesMax)}`,
    );
  }

  #versionsOf(family: ServiceFamily): FrameVersions {
    return new FrameVersions(this.#api.definition, family, this.version !== undefined);
  }

  #decoded(frame: Uint8Array, family: ServiceFamily): Decoded {
    try {
      return this.#codec(family).decode(frame);
    } catch (error) {
      const detail = `this member's schema cannot decode the service's answer: ${(error as Error).message}`;
      throw new Problem(500, "ERR_INVALID_RESULT", detail, {
        outcome: family === "result" ? "applied" : "not-applied",
      });
    }
  }

  /**
   * A job's frame is lossless. The frame of an answer may have dropped ignorable fields, whose defaults would be wrong.
   */
  #toJson(family: ServiceFamily, { version: source, message }: Decoded): string {
    const { version } = this;
    const own = version === undefined ? undefined : { version };
    const showsAll = own === undefined;
    // A generated writer knows only the newest version, and is used only where it gives the same text as the general one.
    const writer = source === this.#newest ? this.#writers.get(family)?.get(message.type) : undefined;
    if (writer !== undefined && (showsAll ? !writer.hidesFields : version === source)) return writer.write(message);
    const view = family === "work" ? own : { version: version ?? source, showsAll, source };
    return this.#json(family).toJson(message as never, { view });
  }

  // The generator writes both codecs for each family that a flow uses.
  #codec(family: ServiceFamily): FamilyCodec {
    return this.#api.definition.codecs[family] as FamilyCodec;
  }

  #json(family: ServiceFamily): FamilyJson {
    return this.#api.json[family] as FamilyJson;
  }
}

/** Parses a body whose JSON is not a message. */
export function jsonOf(bytes: Uint8Array): unknown {
  return checked(() => parseBody(bytes));
}

/** The values that a body of JSON may have. Two bytes can make one, so a small heap allows fewer than a body can hold. */
export function bodyValuesMax(): number {
  return Math.floor(decodedBytesMax() / JSON_VALUE_BYTES);
}

function parseBody(bytes: Uint8Array): unknown {
  return parseJson(bytes, { valuesMax: bodyValuesMax() });
}

function hasObjects(message: Message): boolean {
  for (const value of Object.values(message)) if (typeof value === "object") return true;
  return false;
}

function expectOneOf(names: readonly string[], { type }: Message): void {
  if (names.includes(type)) return;
  throw new Problem(400, "ERR_BAD_REQUEST", `the body is ${type}, this route takes ${names.join(" or ")}`, {
    field: "type",
  });
}

/** Treats `null` as absent, because many encoders write it for missing values, even for the whole body and for its `type`. */
function withoutNulls(json: unknown): unknown {
  if (json === null) return {};
  return Reflect.get(Object(json), "type") === null ? { ...json, type: undefined } : json;
}

function checked<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const field = fieldOf(error.path);
    if (error.code === "ERR_WIRE_TOO_LARGE" && field === undefined)
      throw new Problem(413, "ERR_PAYLOAD_TOO_LARGE", error.message);
    throw new Problem(400, "ERR_BAD_REQUEST", error.message, { field });
  }
}

export function checkBodyLength(byteLength: number): void {
  if (!(byteLength > limits.httpBodyBytesMax)) return;
  throw new Problem(413, "ERR_PAYLOAD_TOO_LARGE", `the body has more than ${limits.httpBodyBytesMax} bytes`);
}

/** What a parsed value takes of the heap. */
const JSON_VALUE_BYTES = 80;
