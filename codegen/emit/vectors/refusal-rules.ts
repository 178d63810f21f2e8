/** The rules that a frame can break, with the code of the error, in the order in which a decoder checks them. */
export const refusalRules = {
  /** The wrong magic bytes. */
  magic: "ERR_WIRE_BAD_SIGNATURE",
  /** An unknown or retired version. */
  version: "ERR_WIRE_UNSUPPORTED_VERSION",
  /** A tag that this version lacks. */
  tag: "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
  /** An end inside a value, for each kind of value in each message, and in the last of several elements. */
  truncated: "ERR_WIRE_TRUNCATED",
  /** Neither 0 nor 1 before an optional value. */
  presence: "ERR_WIRE_OUT_OF_RANGE",
  /** Neither 0 nor 1. */
  bool: "ERR_WIRE_OUT_OF_RANGE",
  /** A `u53` or `i53` beyond 2^53 - 1. */
  safe: "ERR_WIRE_OUT_OF_RANGE",
  /** A number outside its `range`, or a varint with more bits than its type. */
  range: "ERR_WIRE_OUT_OF_RANGE",
  not: "ERR_WIRE_OUT_OF_RANGE",
  /** An unlisted value. */
  enum: "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
  /** An unlisted case. */
  case: "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
  /** A length beyond the frame: by one, by 2^16 or 2^32, by the most, or with a factor that overflows 64 bits. */
  "length-beyond": "ERR_WIRE_TRUNCATED",
  /** A length of -1. */
  "length-negative": "ERR_WIRE_OUT_OF_RANGE",
  /** Breaks `length`, also with a text that has too many bytes but not too many characters. */
  length: "ERR_WIRE_OUT_OF_RANGE",
  /** An invalid byte, an overlong form, a surrogate, or beyond U+10FFFF. */
  utf8: "ERR_WIRE_INVALID_UTF8",
  /** Bytes that are not a character in the encoding. */
  encoding: "ERR_WIRE_INVALID_TEXT",
  /** A text with too few or too many characters. */
  characters: "ERR_WIRE_INVALID_VALUE",
  /** NaN or an infinity in a finite float. */
  finite: "ERR_WIRE_INVALID_VALUE",
  /** A text that does not match its pattern. */
  pattern: "ERR_WIRE_INVALID_VALUE",
  /** As `length-beyond`, for a count; or only its sign bit, before no element. */
  "count-beyond": "ERR_WIRE_TRUNCATED",
  /** A count of -1. */
  "count-negative": "ERR_WIRE_OUT_OF_RANGE",
  count: "ERR_WIRE_OUT_OF_RANGE",
  /** A map has a key twice, in neighbouring entries or apart. */
  "repeated-key": "ERR_WIRE_INVALID_VALUE",
  /** A varint has more bytes than its type, `bytesMax` or `overlong: reject` allows. */
  overlong: "ERR_WIRE_OUT_OF_RANGE",
  /** One level too many, through each field that leads back to the type. */
  depth: "ERR_WIRE_TOO_DEEP",
  /** An unused length, count or flag is set. */
  unused: "ERR_WIRE_INVALID_VALUE",
  /** A wrong constant. */
  constant: "ERR_WIRE_INVALID_VALUE",
  /** A wrong checksum. */
  check: "ERR_WIRE_INVALID_VALUE",
  /** An inner message is invalid, or contains messages. */
  "held-tag": "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
  /** An inner message ends early. */
  "held-truncated": "ERR_WIRE_TRUNCATED",
  /** Bytes after an inner message. */
  "held-trailing": "ERR_WIRE_TRAILING_BYTES",
  /** Set bits after a bit-packed message. */
  padding: "ERR_WIRE_TRAILING_BYTES",
  /** Bytes after the last field. */
  trailing: "ERR_WIRE_TRAILING_BYTES",
} as const;

export type RefusalRule = keyof typeof refusalRules;
