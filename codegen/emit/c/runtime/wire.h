// What every generated header has. The generator replaces the prefix with the name of the protocol.

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** The outcome of a call. The codes up to NOT_IN_VERSION are those of the other languages. */
typedef enum {
  PROTO_WIRE_OK,
  PROTO_WIRE_TRUNCATED,
  PROTO_WIRE_TRAILING_BYTES,
  PROTO_WIRE_BAD_SIGNATURE,
  PROTO_WIRE_UNSUPPORTED_VERSION,
  PROTO_WIRE_UNKNOWN_DISCRIMINATOR,
  PROTO_WIRE_OUT_OF_RANGE,
  PROTO_WIRE_INVALID_UTF8,
  PROTO_WIRE_INVALID_TEXT,
  PROTO_WIRE_INVALID_VALUE,
  PROTO_WIRE_TOO_LARGE,
  PROTO_WIRE_TOO_DEEP,
  PROTO_WIRE_NOT_IN_VERSION,
  /** The arena or the buffer is too small. The frame or message may be valid. */
  PROTO_WIRE_NO_ROOM,
  /** A reader has no whole frame, and needs more bytes. */
  PROTO_WIRE_MORE
} proto_wire_code;

/** Says why a call has failed. Every function takes NULL in its place, and is faster then when it fails. */
typedef struct {
  proto_wire_code code;
  /** The byte of the frame at which the value begins or would begin. */
  size_t offset;
  /** The place in the message, as the schema names it: Batch.items[3].name. A longer path loses its end. */
  char path[128];
} proto_wire_error;

/** Decoded bytes point into the frame or the arena. */
typedef struct {
  const uint8_t *data;
  size_t size;
} proto_wire_bytes;

/** UTF-8 without a zero at its end, so print it with "%.*s". A decoded text points into the frame or the arena. */
typedef struct {
  const char *data;
  size_t size;
} proto_wire_text;

/** Initializes a text with a string literal. */
#define PROTO_WIRE_TEXT(literal)                                                                                       \
  { "" literal, sizeof(literal) - 1 }

/**
 * Encloses the members of a struct with a field `_or_default`, so that GCC refuses an initializer without their names:
 * a number in that field's place would only set `has_value`. `{0}` stays valid, because GCC does not check the first
 * member of an inner struct.
 */
#if defined(__GNUC__) && !defined(__clang__) && !defined(__cplusplus)
#pragma GCC diagnostic error "-Wdesignated-init"
#define PROTO_WIRE_BY_NAME struct __attribute__((designated_init)) {
#define PROTO_WIRE_BY_NAME_END                                                                                         \
  }                                                                                                                    \
  ;
#else
#define PROTO_WIRE_BY_NAME
#define PROTO_WIRE_BY_NAME_END
#endif

/** The caller's memory for the lists of decoded messages. It needs no alignment. Set `used` to 0 to free them all. */
typedef struct {
  void *memory;
  size_t size;
  size_t used;
} proto_wire_arena;

/** The bytes of a UUID, in the order of its text. */
typedef struct {
  uint8_t bytes[16];
} proto_wire_uuid;

/** The bytes of an address, in the order of the network. */
typedef struct {
  uint8_t bytes[4];
} proto_wire_ipv4;

/** The bytes of an address, in the order of the network. */
typedef struct {
  uint8_t bytes[16];
} proto_wire_ipv6;

/** A case of a union that the schema does not know. */
typedef struct {
  int64_t tag;
  proto_wire_bytes bytes;
} proto_wire_unknown_case;

/** The physical value of a raw number is (raw * times + plus) / over. Encoders write the raw numbers least to most. */
typedef struct {
  double times, plus, over, least, most;
} proto_wire_scale;

/** Returns the name that a code has in all languages, such as "ERR_WIRE_TRUNCATED". */
const char *proto_wire_code_name(proto_wire_code code);

/** Returns the physical value that a decoder gives for a raw number. */
double proto_wire_from_raw(const proto_wire_scale *scale, int64_t raw);

/** Gives the raw number that an encoder writes: the nearest, and of two that are as near the one further from 0. */
proto_wire_code proto_wire_to_raw(const proto_wire_scale *scale, double value, int64_t *raw);
