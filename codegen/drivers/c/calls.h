// Calls codecs with memory of exactly the size that they are told, so that the sanitizer sees every byte beyond it.

static void **blocks;
static size_t block_count, block_room;

/** Returns zeros that live until `release`. */
static void *reserve(size_t size) {
  if (block_count == block_room) blocks = realloc(blocks, (block_room = 2 * block_room + 64) * sizeof *blocks);
  return blocks[block_count++] = calloc(1, size);
}

static void release(void) {
  while (block_count > 0) free(blocks[--block_count]);
}

/** Returns memory at an odd address that is not zeros. */
static uint8_t *reserve_odd(size_t size) { return (uint8_t *)memset(reserve(size + 1), 0xa5, size + 1) + 1; }

static size_t smaller(size_t one, size_t other) { return one < other ? one : other; }

typedef struct {
  WIRE(code) code;
  WIRE(error) error;
  void *message;
  uint32_t version;
  uint8_t *frame;
  size_t size;
} outcome;

/** Decodes with a growing arena. It checks the header's bounds, and that too small an arena gives nothing but NO_ROOM.
 */
static outcome decode(const family_table *family, const uint8_t *bytes, size_t size) {
  outcome found = {.message = reserve(layouts[family->type].size), .frame = reserve_odd(size), .size = size};
  if (size > 0) memcpy(found.frame, bytes, size);
  WIRE(arena) arena = {0};
  while ((found.code = family->decode(found.frame, size, &arena, found.message, &found.version, &found.error)) ==
         CODE(NO_ROOM)) {
    REQUIRE(arena.used == 0 && arena.size < 1u << 30);
    arena.size = 3 * arena.size + 9;
    arena.memory = reserve_odd(arena.size);
  }
  REQUIRE(found.code == found.error.code && arena.used <= arena.size);
  if (found.code != CODE(OK)) {
    REQUIRE(arena.used == 0 && family->decode(found.frame, size, &arena, found.message, NULL, NULL) == found.code);
    return found;
  }
  const size_t promised = smaller(family->arena_for(size), size > family->frame_max ? SIZE_MAX : family->arena_max);
  if (promised >= arena.size) return found;
  arena = (WIRE(arena)){reserve_odd(promised), promised, 0};
  REQUIRE(family->decode(found.frame, size, &arena, found.message, NULL, NULL) == CODE(OK));
  return found;
}

/** The size must be that of the frame, and the error that of the encoder, unless only the bytes can show it. */
static void compare_size(const family_table *family, const void *message, uint32_t version, const outcome *made) {
  size_t size = SIZE_MAX;
  WIRE(error) error;
  const WIRE(code) code = family->size_of(message, version, &size, &error);
  REQUIRE(code == error.code && (code == CODE(OK) || size == 0));
  REQUIRE(family->size_of(message, version, &(size_t){0}, NULL) == code);
  if (made->code == CODE(OK)) {
    REQUIRE(made->size > SIZE_OF_ROOM ? code == CODE(NO_ROOM) : code == CODE(OK) && size == made->size);
  } else if (code != made->code || error.offset != made->error.offset || strcmp(error.path, made->error.path) != 0) {
    const bool is_of_bytes = made->code == CODE(INVALID_VALUE) || made->code == CODE(OUT_OF_RANGE);
    REQUIRE((HAS_CHECKS_OF_BYTES && is_of_bytes) || (code == CODE(NO_ROOM) && SIZE_OF_ROOM < SIZE_MAX));
  }
}

/** Encodes into a growing buffer. The frame must also fit a buffer of its own size, and no smaller one. */
static outcome encode(const family_table *family, const void *message, uint32_t version) {
  outcome made = {.code = CODE(NO_ROOM)};
  for (size_t room = 0; made.code == CODE(NO_ROOM); room = 3 * room + 5) {
    REQUIRE(room < 1u << 30);
    made.code = family->encode(message, version, made.frame = reserve_odd(room), room, &made.size, &made.error);
  }
  REQUIRE(made.code == made.error.code);
  compare_size(family, message, version, &made);
  if (made.code != CODE(OK)) return made;
  size_t size;
  // Zeros that the encoder takes off the end need room at first.
  const size_t room = HAS_TRIMMING ? smaller(family->frame_max, made.size + 65536) : made.size;
  uint8_t *again = reserve_odd(room);
  REQUIRE(family->encode(message, version, again, room, &size, NULL) == CODE(OK));
  REQUIRE(size == made.size && memcmp(again, made.frame, size) == 0);
  if (size > 0)
    REQUIRE(family->encode(message, version, reserve_odd(size - 1), size - 1, &size, NULL) == CODE(NO_ROOM));
  return made;
}
