import { WireError } from "../wire-error.ts";
import { propertyOf } from "./deciders.ts";
import { JsonReader } from "./json-reader.ts";
import { JsonWriter } from "./json-writer.ts";
import { checkOwnValue } from "./own-values.ts";
import { type JsonLimits, parseJson } from "./parse-json.ts";
import type { JsonField, JsonShapes, JsonUnionShape } from "./shapes.ts";
import type { JsonView, VersionedValue } from "./versions.ts";

/** Turns the messages of a family into JSON, and JSON into messages. Its functions throw WireError, whose `path` names the field. */
export interface JsonCodec<Message, Read = Message> {
  /**
   * Returns a message as one line of JSON. With a `version` the JSON has the fields and names of that version, whose
   * encoder must accept the message.
   */
  readonly toJson: ((message: Message, options: ToJsonOptions) => string) & ((message: Message) => string);
  /**
   * Parses a JSON text into a message. The encoder of `options.version`, or else of some version, accepts the result.
   */
  readonly fromJson: (text: string | Uint8Array, options?: JsonOptions) => Read;
  /** The same for JSON that `parseJson` has parsed, or `JSON.parse`, which does not notice duplicate keys. */
  readonly fromJsonValue: (json: unknown, options?: Omit<JsonOptions, keyof JsonLimits>) => Read;
}

export interface ToJsonOptions {
  /** Default: the JSON has the fields of all versions, under their current names. */
  readonly version?: number | undefined;
  /**
   * Skips the check by an encoder. Use it to show a message that was already decoded.
   * @internal
   */
  readonly view?: JsonView | undefined;
}

export interface JsonOptions extends JsonLimits {
  /** The JSON has only the fields of this version, under the names that they have there. */
  readonly version?: number | undefined;
  /**
   * Receives the values that only some versions can hold. The JSON may then use the former names of fields.
   * @internal
   */
  readonly versioned?: VersionedValue[] | undefined;
  /**
   * Skips the check by an encoder, because the caller encodes the message in `version` next.
   * @internal
   */
  readonly isEncodedNext?: boolean | undefined;
  /** The only message to accept. The JSON may then leave `type` out. */
  readonly type?: string | undefined;
  /**
   * Accepts bytes as `hawser decode --text` prints them: as their text in UTF-8, or as `{"$bytes": "00ff"}`.
   * @internal
   */
  readonly bytesAsText?: boolean | undefined;
  /** Treats a missing field of the type `null<n, T>` as null, because some encoders never write null. */
  readonly missingAsNull?: boolean | undefined;
}

/** The encoder and decoder of one version. */
export interface JsonCheck<Message> {
  readonly encode: (message: Message) => Uint8Array;
  readonly decode: (frame: Uint8Array) => Message;
}

/**
 * Generated code calls this for each family. The codecs in `versions` validate what was read. `versions` and `numbers`
 * list the newest version first. With `fillsDefaults`, a message may leave out a field that has a default.
 */
export function jsonCodec<Message, Read extends Message = Message>(
  shapes: JsonShapes,
  family: string,
  versions: () => readonly JsonCheck<Message>[],
  numbers: readonly number[] = [],
  { fillsDefaults = false }: { readonly fillsDefaults?: boolean } = {},
): JsonCodec<Message, Read> {
  const union = shapes[family] as JsonUnionShape;
  let checks: readonly JsonCheck<Message>[] | undefined;
  const checksOf = (version: number | undefined): readonly JsonCheck<Message>[] => {
    checks ??= versions();
    if (version === undefined) return checks;
    const check = checks[numbers.indexOf(version)];
    if (check !== undefined) return [check];
    const expected =
      numbers.length === 0
        ? "but this code has none: generate it again"
        : `expected ${numbers.toReversed().join(", ")}`;
    throw new WireError("ERR_WIRE_UNSUPPORTED_VERSION", "version", 0, `is ${version}, ${expected}`);
  };
  const defaultOf = fillsDefaults
    ? (field: JsonField) => new JsonReader(shapes, false, false).defaultOf(field)
    : undefined;
  const toJson = (message: Message, { version, view }: ToJsonOptions = {}): string => {
    if (version === undefined) return new JsonWriter(shapes, false, view, defaultOf).message(message, union);
    // The decoder gives a case that the version lacks in the form that its readers know.
    return new JsonWriter(shapes, false, { version }).message(encoded(message, checksOf(version))(), union);
  };
  const fromJsonValue: JsonCodec<Message, Read>["fromJsonValue"] = (
    json,
    { type, bytesAsText = false, missingAsNull = false, version, versioned, isEncodedNext = false } = {},
  ) => {
    const accepting = checksOf(version);
    const reader = new JsonReader(shapes, bytesAsText, missingAsNull, version, versioned);
    const message = reader.message(json, union, type) as Read;
    if (isEncodedNext && reader.ownPlaces.length === 0) return message;
    const decode = encoded<Message>(message, accepting);
    const readBack = reader.ownPlaces.length === 0 ? undefined : decode();
    for (const { keys, path, value } of reader.ownPlaces) {
      const found = keys.reduce<unknown>(propertyOf, readBack);
      // A version can drop the field.
      if (found !== undefined) checkOwnValue(value, found, path);
    }
    return message;
  };
  return {
    toJson,
    fromJson: (text, options) => fromJsonValue(parseJson(text, options), options),
    fromJsonValue,
  };
}

/**
 * Encodes a message in the first version that accepts it. Returns a function that decodes the frame. An older version
 * can accept a wrong value by dropping it, so an older version is used after a refusal only if its own form of the message
 * gets the same refusal.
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
