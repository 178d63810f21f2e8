// The task `S` of check.c, which feeds a reader of streams.

#include "readers.h"

#if HAS_STREAMS
static size_t work;

/** With -fsanitize-coverage=trace-pc the compiler calls this in each block of code. */
__attribute__((no_sanitize_coverage)) void __sanitizer_cov_trace_pc(void) { work++; }

/** Prints a message as it is in the stream. */
static void print_sent(const family_table *family, const void *message, uint32_t version) {
  outcome made = encode(family, message, version);
#if HAS_LINE
  const size_t room = smaller(2 * made.size + 8, made.size > family->frame_max ? SIZE_MAX : family->line_max);
  const uint8_t *frame = made.frame;
  if (made.code == CODE(OK))
    made.code = WIRE(to_line)(frame, made.size, made.frame = reserve(room), room, &made.size, NULL);
#endif
  print_bytes(made.frame, made.code == CODE(OK) ? made.size : 0);
}

/**
 * The task has two families that take turns, whether the reader skips, its room, its number of candidates, and the
 * chunks. An empty chunk is a pause. The answer has messages, codes, and counts of skipped bytes. It ends at the third
 * error.
 */
static void answer_stream(const family_table *first) {
  const family_table *turns[] = {first, &families[read_number()]};
  const bool skips = read_number();
  const size_t room = read_number(), count = read_number();
  WIRE(reader) *reader = new_reader(room, count);
  WIRE(arena) arena = {reserve(room * 64), room * 64, 0};
  void *messages[] = {reserve(layouts[turns[0]->type].size), reserve(layouts[turns[1]->type].size)};
  WIRE(bytes) chunk = {0};
  uint64_t skipped = 0;
  work = 0;
  printf("\"found\":[0");
  for (int turn = 0, errors = 0, is_ended = 0; errors < 3; arena.used = 0) {
    const family_table *family = turns[turn];
    const bool is_opening = family != first && family->open != NULL;
    uint32_t version = 0;
    stream_function *next = is_opening ? family->open : skips ? family->find : family->next;
    const WIRE(code) code = next(reader, &arena, messages[turn], &version, NULL);
    if (reader->skipped > skipped && (code != CODE(MORE) || is_ended)) {
      printf(",%" PRIu64, reader->skipped - skipped);
      skipped = reader->skipped;
    }
    if (code != CODE(MORE)) {
      putchar(',');
      if (code == CODE(OK))
        print_sent(family, messages[turn], version);
      else
        printf("\"%s\"", WIRE(code_name)(code));
      if (code == CODE(OK) || is_opening)
        turn = !turn;
      else
        errors++;
    } else if (is_ended) {
      break;
    } else if (chunk.size == 0 && (is_ended = accept('\n'))) {
      WIRE(end)(reader);
    } else {
      if (chunk.size == 0) chunk = read_bytes();
      feed(reader, &chunk);
    }
  }
  printf("],\"work\":%zu", work);
}
#endif
