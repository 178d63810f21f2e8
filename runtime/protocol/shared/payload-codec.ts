/**
 * Converts between an application's values and payloads. The functions that `hawser generate` writes fit without
 * changes: `{ encode: encodeCommandMessage, decode: decodeCommandMessage }`. Each side needs only one direction for
 * each kind of payload, and also accepts a codec for both.
 */
export interface PayloadCodec<Value> extends PayloadEncoder<Value>, PayloadDecoder<Value> {}

/** Encodes values as payloads. An error that it throws counts as the caller's fault. */
export interface PayloadEncoder<Value> {
  encode(value: Value): Uint8Array;
}

/** Decodes payloads to values. It throws for invalid bytes. The bytes do not change afterwards. */
export interface PayloadDecoder<Value> {
  decode(bytes: Uint8Array): Value;
}

/** The type that an encoder takes; `Uint8Array` without an encoder. */
export type Encoded<Encoder> = Encoder extends PayloadEncoder<infer Value> ? Value : Uint8Array;

/** The type that a decoder returns; `Uint8Array` without a decoder. */
export type Decoded<Decoder> = Decoder extends PayloadDecoder<infer Value> ? Value : Uint8Array;

/**
 * Adds the `type` to an answer. The handler of a call with only one answer type may leave `type` out, or return
 * nothing. Any other value is returned unchanged.
 */
export function withSoleAnswer(type: string, answer: unknown = {}): unknown {
  const isUntyped =
    typeof answer === "object" &&
    answer !== null &&
    typeof Reflect.get(answer, "then") !== "function" &&
    !Reflect.get(answer, "type");
  return isUntyped ? { ...answer, type } : answer;
}
