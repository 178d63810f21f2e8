// Makes and feeds readers of streams, with the memory of calls.h.

#if HAS_STREAMS
static WIRE(reader) * new_reader(size_t room, size_t candidates) {
  WIRE(reader) *reader = (void *)memset(reserve(sizeof *reader), 0xa5, sizeof *reader);
#if HAS_LINE
  WIRE(reader_init)(reader, reserve_odd(room), room);
#else
  WIRE(reader_init)(reader, reserve_odd(room), room, reserve(candidates * sizeof(WIRE(candidate))), candidates);
#endif
  return reader;
}

/** Feeds a reader that has returned MORE, so it must take at least one byte. An empty chunk is a pause. */
static void feed(WIRE(reader) * reader, WIRE(bytes) * chunk) {
  if (chunk->size == 0) {
    WIRE(pause)(reader);
    return;
  }
  const size_t taken = WIRE(feed)(reader, chunk->data, chunk->size);
  REQUIRE(taken > 0);
  *chunk = (WIRE(bytes)){chunk->data + taken, chunk->size - taken};
}
#endif
