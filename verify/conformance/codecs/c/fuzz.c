// The target of libFuzzer. The first byte chooses a family, and the second the sizes of a reader and its chunks.

#include "calls.h"
#include "readers.h"

/** What an encoder writes for a decoded message is valid, and stays the same from then on. */
static void try_frame(const family_table *family, const uint8_t *bytes, size_t size) {
  const outcome found = decode(family, bytes, size);
  if (found.code != CODE(OK)) return;
  const outcome made = encode(family, found.message, found.version);
  if (made.code != CODE(OK)) return;
  const outcome read = decode(family, made.frame, made.size);
  REQUIRE(read.code == CODE(OK));
  const outcome again = encode(family, read.message, read.version);
  REQUIRE(again.code == CODE(OK) && again.size == made.size && memcmp(again.frame, made.frame, made.size) == 0);
}

#if HAS_STREAMS
/** A reader with little memory always takes more bytes, and the search leaves none at the end. */
static void try_stream(const family_table *family, stream_function *next, uint8_t sizes, WIRE(bytes) rest) {
  WIRE(reader) *reader = new_reader((size_t)8 << (sizes & 7), (size_t)1 << (sizes >> 3 & 3) * 2);
  WIRE(arena) arena = {reserve_odd(1024), 1024, 0};
  void *message = reserve(layouts[family->type].size);
  const size_t chunk_size = (size_t)1 << (sizes >> 5 & 3) * 3;
  for (int errors = 0, is_paused = 0, is_ended = 0; errors < 8; arena.used = 0) {
    WIRE(error) error;
    uint32_t version;
    const WIRE(code) code = next(reader, &arena, message, &version, &error);
    REQUIRE(code == error.code);
    REQUIRE(next != family->find || code == CODE(OK) || code == CODE(MORE) || code == CODE(NO_ROOM));
    if (code != CODE(MORE)) {
      errors += code != CODE(OK);
    } else if (is_ended) {
      REQUIRE(reader->head == reader->end);
      return;
    } else if ((is_ended = rest.size == 0)) {
      WIRE(end)(reader);
    } else {
      is_paused = sizes >= 0x80 && !is_paused;
      WIRE(bytes) chunk = {rest.data, is_paused ? 0 : smaller(chunk_size, rest.size)};
      feed(reader, &chunk);
      rest = (WIRE(bytes)){chunk.data, rest.size - (size_t)(chunk.data - rest.data)};
    }
  }
}
#endif

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size) {
  if (size < 2) return 0;
  const family_table *family = &families[bytes[0] % (sizeof families / sizeof *families)];
  try_frame(family, bytes + 2, size - 2);
#if HAS_STREAMS
  const WIRE(bytes) stream = {bytes + 2, size - 2};
  if (family->next != NULL) try_stream(family, family->next, bytes[1], stream);
  if (family->find != NULL) try_stream(family, family->find, bytes[1], stream);
#endif
  release();
  return 0;
}
