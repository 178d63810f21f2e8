import { WireError } from "../wire-error.ts";
import { propertyOf } from "./deciders.ts";
import { JsonReader } from "./json-reader.ts";
import { JsonWriter } from "./json-writer.ts";
import { checkOwnValue } from "./own-values.ts";
import { type JsonLimits, parseJson } from "./parse-json.ts";
import type { JsonShapes, JsonUnionShape } from "./shapes.ts";

/** Turns the messages of a family into JSON, and JSON into messages. Its functions throw WireError, whose `path` names the field. */
export interface JsonCodec<Message, Read = Message> {
  /** One line of JSON. */
  readonly toJson: (message: Message) => string;
  /** The message of a JSON text. The encoder of some version accepts the result. */
  readonly fromJson: (text: string | Uint8Array, options?: JsonOptions) => Read;
  /** The same for JSON that `parseJson` has parsed, or `JSON.parse`, which does not notice duplicate keys. */
  readonly fromJsonValue: (json: unknown, options?: Omit<JsonOptions, keyof JsonLimits>) => Read;
}

export interface JsonOptions extends JsonLimits {
  /** The only message to accept. The JSON may then leave `type` out. */
  readonly type?: string | undefined;
  /**
   * Takes bytes as `hawser decode --text` prints them: as their text in UTF-8, or as `{"$bytes": "00ff"}`.
   * @internal
   */
  readonly bytesAsText?: boolean | undefined;
  /** Takes a missing field of the type `null<n, T>` for null, because some encoders never write null. */
  readonly missingAsNull?: boolean | undefined;
}

/** The encoder and decoder of one version. */
export interface JsonCheck<Message> {
  readonly encode: (message: Message) => Uint8Array;
  readonly decode: (frame: Uint8Array) => Message;
}

/** Generated code calls this for each family. `versions` check what was read, and begin with the newest one. */
export function jsonCodec<Message, Read extends Message = Message>(
  shapes: JsonShapes,
  family: string,
  versions: () => readonly JsonCheck<Message>[],
): JsonCodec<Message, Read> {
  const union = shapes[family] as JsonUnionShape;
  let checks: readonly JsonCheck<Message>[] | undefined;
  const fromJsonValue: JsonCodec<Message, Read>["fromJsonValue"] = (
    json,
    { type, bytesAsText = false, missingAsNull = false } = {},
  ) => {
    const reader = new JsonReader(shapes, bytesAsText, missingAsNull);
    const message = reader.message(json, union, type) as Read;
    checks ??= versions();
    const decode = encoded<Message>(message, checks);
    const readBack = reader.ownPlaces.length === 0 ? undefined : decode();
    for (const { keys, path, value } of reader.ownPlaces) {
      const found = keys.reduce<unknown>(propertyOf, readBack);
      // A version can drop the field.
      if (found !== undefined) checkOwnValue(value, found, path);
    }
    return message;
  };
  return {
    toJson: (message) => new JsonWriter(shapes).message(message, union),
    fromJson: (text, options) => fromJsonValue(parseJson(text, options), options),
    fromJsonValue,
  };
}

/**
 * Encodes a message in the first version that accepts it. Returns a function that decodes the frame. An older version can accept
 * a wrong value by dropping it, so it overrules a refusal only if its own form of the message gets the same one.
 */
function encoded<Message>(message: Message, versions: readonly JsonCheck<Message>[]): () => Message {
  let refusal: WireError | undefined;
  let refuser: JsonCheck<Message> | undefined;
  for (const version of versions) {
    const frame = outcome(() => version.encode(message));
    if (!(frame instanceof WireError)) {
      const read = () => version.decode(frame);
      if (refuser === undefined) return read;
      const again = outcome(() => refuser?.encode(read()));
      if (again instanceof WireError && again.message === refusal?.message) return read;
    } else if (refuser === undefined && frame.code !== "ERR_WIRE_NOT_IN_VERSION") [refusal, refuser] = [frame, version];
    else refusal ??= frame;
  }
  throw refusal;
}

function outcome<Result>(run: () => Result): Result | WireError {
  try {
    return run();
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}
