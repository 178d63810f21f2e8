// The readers of streams. A generated source has only the definitions that it uses.

#include "wire.c"

#include "stream.h"

/** One run of a finder over the bytes that are there. It stops with MORE, with an error, or with the size. */
typedef struct {
  wire_codec *w;
  proto_wire_finder *state;
  const uint8_t *data;
  int64_t available, size_max;
} wire_run;

/** How the frames of a family end, and what tells them from other bytes. */
typedef struct {
  proto_wire_code (*decode)(const uint8_t *frame, size_t size, proto_wire_arena *arena, void *message, void *version,
                            proto_wire_error *error);
  ptrdiff_t size_max;
#ifndef PROTO_WIRE_LINE
  void (*measure)(wire_run *run);
  /** Says whether a message is the one for all tags that the family does not list. */
  bool (*is_unlisted)(const void *message);
  proto_wire_bytes marker;
  ptrdiff_t marker_offset;
  int checked_bits;
#endif
} wire_family;

/** The arguments of a call that reads the next message. */
typedef struct {
  proto_wire_reader *reader;
  const wire_family *family;
  proto_wire_arena *arena;
  void *message, *version;
  proto_wire_error *error;
} wire_call;

/** How far the search looks ahead to judge a frame. */
#define WIRE_AHEAD 131072

/** So many times it may look at each byte for that, which keeps the work linear where damage is dense. */
#define WIRE_JUDGED_TIMES 16

#ifndef PROTO_WIRE_LINE
void proto_wire_reader_init(proto_wire_reader *reader, uint8_t *buffer, size_t size, proto_wire_candidate *candidates,
                            size_t count) {
  memset(reader, 0, sizeof *reader);
  reader->candidates = candidates;
  reader->candidates_max = count;
  reader->credit = WIRE_JUDGED_TIMES * WIRE_AHEAD;
#else
void proto_wire_reader_init(proto_wire_reader *reader, uint8_t *buffer, size_t size) {
  memset(reader, 0, sizeof *reader);
#endif
  reader->buffer = buffer;
  reader->room = (ptrdiff_t)(size < WIRE_SIZE_MAX ? size : WIRE_SIZE_MAX);
}

/** Offsets far before the buffer become one, so that they cannot overflow. */
static ptrdiff_t wire_moved(ptrdiff_t offset, ptrdiff_t by) { return offset < by ? -1 : offset - by; }

static void wire_move_candidate(proto_wire_candidate *candidate, ptrdiff_t by) {
  candidate->start = wire_moved(candidate->start, by);
  candidate->end = wire_moved(candidate->end, by);
  candidate->frame_end = wire_moved(candidate->frame_end, by);
  candidate->run_start = wire_moved(candidate->run_start, by);
}

size_t proto_wire_feed(proto_wire_reader *reader, const uint8_t *bytes, size_t size) {
  const ptrdiff_t head = reader->head;
  if (head > 0 && size > (size_t)(reader->room - reader->end)) {
    memmove(reader->buffer, reader->buffer + head, (size_t)(reader->end - head));
    reader->head = 0;
    reader->end -= head;
    reader->searched = wire_moved(reader->searched, head);
#ifndef PROTO_WIRE_LINE
    reader->confirmed = wire_moved(reader->confirmed, head);
    reader->run_start = wire_moved(reader->run_start, head);
    reader->last_start = wire_moved(reader->last_start, head);
    reader->doubt = wire_moved(reader->doubt, head);
    reader->paused_at = wire_moved(reader->paused_at, head);
    wire_move_candidate(&reader->arrived, head);
    for (size_t index = 0; index < reader->candidate_count; index++)
      wire_move_candidate(&reader->candidates[index], head);
#endif
  }
  if (size > (size_t)(reader->room - reader->end)) size = (size_t)(reader->room - reader->end);
  if (size == 0) return 0;
  memcpy(reader->buffer + reader->end, bytes, size);
  reader->end += (ptrdiff_t)size;
  reader->is_paused = reader->is_ended = false;
  return size;
}

void proto_wire_pause(proto_wire_reader *reader) { reader->is_paused = true; }

void proto_wire_end(proto_wire_reader *reader) { reader->is_ended = true; }

static proto_wire_code wire_report(const wire_call *call, proto_wire_code code, ptrdiff_t at) {
  wire_codec w;
  wire_begin_decoding(&w, NULL, NULL, call->error);
  return wire_outcome(&w, code == PROTO_WIRE_MORE ? wire_refuse(&w, code, 0) : wire_fail(&w, code, at, "frame"));
}

static proto_wire_code wire_decode(const wire_call *call, ptrdiff_t at, ptrdiff_t size) {
  return call->family->decode(call->reader->buffer + at, (size_t)size, call->arena, call->message, call->version,
                              call->error);
}

/** Says whether a frame stays in the reader, because it may fit the arena when that is empty. */
static bool wire_waits_for_arena(const wire_call *call, proto_wire_code code) {
  return code == PROTO_WIRE_NO_ROOM && call->arena != NULL && call->arena->used > 0;
}

static void wire_skip(proto_wire_reader *reader, ptrdiff_t count) {
  reader->head += count;
  reader->skipped += (uint64_t)count;
  reader->credit += (int64_t)count * WIRE_JUDGED_TIMES;
}

/** This number replaces all greater ones, so that sums do not overflow. No frame is so large. */
#define WIRE_BEYOND (INT64_C(1) << 56)

/** `limit` is WIRE_BEYOND / factor, which the compiler computes. */
#define wire_product(number, factor) (wire_clamped(number, WIRE_BEYOND / ((factor) > 1 ? (factor) : 1)) * (factor))

/** Says whether a frame can have this size. */
static bool wire_allows(wire_run *run, int64_t size) {
  return size <= run->size_max || wire_fail(run->w, PROTO_WIRE_TOO_LARGE, 0, "frame") >= 0;
}

/** Says whether so many more bits are there. A frame that is too short for its header is left to the decoder. */
static bool wire_require(wire_run *run, int64_t bits) {
  const int64_t needed = (run->state->bit + bits + 7) >> 3;
  if ((run->state->size >= 0 && needed > run->state->size) || !wire_allows(run, needed)) return false;
  if (needed > run->available) run->w->code = PROTO_WIRE_MORE;
  return needed <= run->available;
}

/** After a flag of a bit-packed version, eight bits are in two bytes. */
static uint8_t wire_byte_at(const wire_run *run, int64_t bit) {
  const uint8_t *at = run->data + (ptrdiff_t)(bit >> 3);
  const int used = (int)(bit & 7);
  if (used == 0) return at[0];
  return (uint8_t)(at[0] << used | at[1] >> (8 - used));
}

/** How a finder reads a number: its highest bit first, its lowest byte first, or its lowest bit first. */
typedef enum { WIRE_BIG, WIRE_LITTLE, WIRE_LOW_FIRST } wire_order;

static bool wire_step_read(wire_run *run, int bits, wire_order order, bool is_signed) {
  proto_wire_finder *state = run->state;
  if (!wire_require(run, bits)) return false;
  uint64_t number = 0;
  if (order == WIRE_LOW_FIRST || (bits & 7) != 0)
    number = wire_bits(run->data + (ptrdiff_t)(state->bit >> 3), (int)(state->bit & 7), bits, order == WIRE_LOW_FIRST);
  else
    for (int at = 0; at < bits; at += 8)
      number = number << 8 | wire_byte_at(run, state->bit + (order == WIRE_LITTLE ? bits - 8 - at : at));
  state->mark = state->bit;
  state->bit += bits;
  state->number = is_signed ? wire_clamped(wire_signed(number, bits), WIRE_BEYOND) : wire_at_most(number, WIRE_BEYOND);
  return true;
}

/** Refuses the frame at the last number or text. */
#define wire_step_refuse(run, code, path) (wire_fail((run)->w, code, (ptrdiff_t)((run)->state->mark >> 3), path) >= 0)

static bool wire_step_varint(wire_run *run, int size, bool is_signed, const char *path) {
  proto_wire_finder *state = run->state;
  uint64_t number = 0;
  (void)path;
  state->mark = state->bit;
  for (int at = 0; at < size; at++) {
    if (!wire_require(run, at * 8 + 8)) return false;
    const uint8_t byte = wire_byte_at(run, state->bit + at * 8);
    number |= (uint64_t)(at == 9 && byte > 1 ? 1 : byte & 0x7f) << (at * 7);
    if (byte >= 0x80) continue;
    state->bit += at * 8 + 8;
    state->number = is_signed ? wire_clamped(wire_from_zigzag(number), WIRE_BEYOND) : wire_at_most(number, WIRE_BEYOND);
    return true;
  }
  return wire_step_refuse(run, PROTO_WIRE_OUT_OF_RANGE, path);
}

static bool wire_step_expect(wire_run *run, const char *bytes, int size, proto_wire_code code, const char *path) {
  proto_wire_finder *state = run->state;
  (void)path;
  for (int at = 0; at < size; at++) {
    if (!wire_require(run, at * 8 + 8)) return false;
    if (wire_byte_at(run, state->bit + at * 8) != (uint8_t)bytes[at])
      return wire_fail(run->w, code, (ptrdiff_t)(state->bit >> 3), path) >= 0;
  }
  state->bit += size * 8;
  return true;
}

static bool wire_step_until(wire_run *run, int terminator) {
  while (wire_require(run, 8))
    if (wire_byte_at(run, (run->state->bit += 8) - 8) == terminator) return true;
  return false;
}

/** Says whether the text that was just passed over is this one. */
static bool wire_step_is(const wire_run *run, const char *text, int size, bool is_prefix) {
  const int64_t found = (run->state->bit - run->state->mark) >> 3;
  if (found != size && !(is_prefix && found > size)) return false;
  for (int at = 0; at < size; at++)
    if (wire_byte_at(run, run->state->mark + at * 8) != (uint8_t)text[at]) return false;
  return true;
}

static void wire_step_take(proto_wire_finder *state, int64_t size) {
  state->bit = wire_clamped(state->bit + size * 8, WIRE_BEYOND * 8);
}

static bool wire_step_end(wire_run *run, int64_t size) {
  if (!wire_allows(run, size)) return false;
  run->state->size = size;
  return true;
}

/** The stack grows down from the last slot. The generator has counted its height. */
static void wire_step_push(proto_wire_finder *state, int64_t value) {
  state->slots[PROTO_WIRE_SLOTS - ++state->height] = value;
}

static int64_t wire_step_pop(proto_wire_finder *state) { return state->slots[PROTO_WIRE_SLOTS - state->height--]; }

/** Begins a round of a loop, if there is one. */
static bool wire_step_repeat(proto_wire_finder *state, int64_t rounds) {
  if (rounds <= 0) return false;
  wire_step_push(state, rounds);
  wire_step_push(state, state->bit);
  return true;
}

/** Ends a round, and begins the next one. A round that took no bit is the last. */
static bool wire_step_next(proto_wire_finder *state) {
  const bool is_stuck = wire_step_pop(state) == state->bit;
  const int64_t rounds = wire_step_pop(state) - 1;
  return !is_stuck && wire_step_repeat(state, rounds);
}

/** Makes this round the last. */
static void wire_step_last(proto_wire_finder *state) { state->slots[PROTO_WIRE_SLOTS + 1 - state->height] = 1; }

static void wire_begin_frame(proto_wire_finder *state) {
  memset(state, 0, sizeof *state);
  state->size = -1;
}

/** Goes on where the finder has stopped. Returns OK if it knows the size, which may be more than the bytes up to `end`.
 */
static proto_wire_code wire_measure(const wire_call *call, void (*measure)(wire_run *), proto_wire_finder *state,
                                    ptrdiff_t at, ptrdiff_t end, int64_t size_max) {
  wire_codec w;
  wire_begin_decoding(&w, NULL, NULL, call->error);
  wire_run run = {&w, state, call->reader->buffer + at, end - at, size_max};
  if (at >= end) return PROTO_WIRE_MORE;
  measure(&run);
  return wire_outcome(&w, w.code == PROTO_WIRE_OK ? 0 : WIRE_FAILED);
}

static ptrdiff_t wire_size_max(const wire_call *call) {
  return call->reader->room < call->family->size_max ? call->reader->room : call->family->size_max;
}

/** Returns the next message of frames that end where their fields do. An opening leaves other bytes where they are. */
static proto_wire_code wire_next(const wire_call *call, bool is_opening) {
  proto_wire_reader *reader = call->reader;
  proto_wire_finder *state = &reader->finder;
  const ptrdiff_t unwanted = (ptrdiff_t)wire_clamped(reader->unwanted, reader->end - reader->head);
  reader->head += unwanted;
  reader->unwanted -= unwanted;
  if (reader->family != call->family) wire_begin_frame(state);
  reader->family = call->family;
  const ptrdiff_t head = reader->head;
  const bool is_cut = reader->is_ended && (head < reader->end || reader->unwanted > 0);
  proto_wire_code code = wire_measure(call, call->family->measure, state, head, reader->end, wire_size_max(call));
  if (code == PROTO_WIRE_MORE || (code == PROTO_WIRE_OK && state->size > reader->end - head))
    return wire_report(call, is_cut ? PROTO_WIRE_TRUNCATED : PROTO_WIRE_MORE, 0);
  if (code == PROTO_WIRE_OK) code = wire_decode(call, head, (ptrdiff_t)state->size);
  reader->family = NULL;
  if (state->size < 0 || (is_opening && code != PROTO_WIRE_OK) || wire_waits_for_arena(call, code)) return code;
  const ptrdiff_t taken = (ptrdiff_t)wire_clamped(state->size, reader->end - head);
  reader->head += taken;
  reader->unwanted = state->size - taken;
  reader->is_lost = false;
  return code;
}

/**
 * A search for the next frame, by the same rules as in the other languages. It tries every place, joins
 * frames that follow one another to chains, and believes the first chain with 6 points. If `across` is not -1, the
 * chain must begin before this place and cross it.
 */
typedef struct {
  const wire_call *call;
  ptrdiff_t across, limit;
} wire_search;

#define WIRE_POINTS 6

/**
 * Heartbeats and unlisted frames earn no points, so the search also believes a run of them that has this weight. The
 * reader has the run up to the searched place, and a candidate has the run up to its frame.
 */
#define WIRE_RUN_WEIGHT 128

/**
 * The reader's `crowd` is above 0 where unlisted frames end at more than half of the places, so that any bytes would
 * make a run. This bound makes it forget old places.
 */
#define WIRE_CROWD_MAX 64

/** The largest frame that the search finds. */
#define WIRE_CANDIDATE_BYTES 4194304

/**
 * The search waits for a frame of so many bytes around what it has found. The reader's `doubt` is where larger ones
 * end. Its `patience` doubles with each loss before that place.
 */
#define WIRE_FIRST_PATIENCE 1024

/** The search keeps so many bytes before the searched place, if the buffer holds them. */
static ptrdiff_t wire_kept_bytes(const wire_call *call) {
  return (ptrdiff_t)wire_clamped(8 * (int64_t)call->family->size_max + WIRE_RUN_WEIGHT, WIRE_CANDIDATE_BYTES);
}

static bool wire_is_kept(const wire_call *call, ptrdiff_t place) {
  return place >= call->reader->head && call->reader->searched - place <= wire_kept_bytes(call);
}

/** Frames whose first bytes are gone still show where the later ones begin. */
static ptrdiff_t wire_kept_start(const wire_call *call, ptrdiff_t start, ptrdiff_t last_start) {
  return wire_is_kept(call, start) ? start : wire_is_kept(call, last_start) ? last_start : call->reader->searched;
}

/** Says what begins at a place: a valid frame, MORE for an unfinished one, or an error. `size` is -1 if it is unknown.
 */
static proto_wire_code wire_look(const wire_call *call, ptrdiff_t at, ptrdiff_t end, int64_t size_max, int64_t *size) {
  proto_wire_finder state;
  wire_begin_frame(&state);
  const proto_wire_code code = wire_measure(call, call->family->measure, &state, at, end, size_max);
  *size = state.size;
  return state.size >= 0 ? PROTO_WIRE_OK : code;
}

/** Decodes a frame, and gives the arena its memory back. */
static proto_wire_code wire_check(const wire_call *call, ptrdiff_t at, ptrdiff_t size) {
  const size_t used = call->arena == NULL ? 0 : call->arena->used;
  const proto_wire_code code = wire_decode(call, at, size);
  if (call->arena != NULL) call->arena->used = used;
  return code;
}

static proto_wire_candidate wire_chain_at(ptrdiff_t place) {
  return (proto_wire_candidate){.start = place, .end = place, .frame_end = -1};
}

static bool wire_is_better(const proto_wire_candidate *one, const proto_wire_candidate *other) {
  if (one->points != other->points) return one->points > other->points;
  if (one->is_expected != other->is_expected) return one->is_expected;
  return one->refused != other->refused ? one->refused < other->refused : one->start < other->start;
}

static bool wire_is_believed(const wire_search *search, const proto_wire_candidate *chain, int end_points) {
  return chain->points > 0 && chain->end > search->across &&
         chain->points + (chain->is_expected ? 2 : 0) + end_points >= WIRE_POINTS;
}

/** `is_expected` says that the frames before have led to this place. */
static void wire_begin_search(proto_wire_reader *reader, ptrdiff_t from, bool is_expected) {
  reader->searched = from;
  reader->is_within = reader->is_held = false;
  reader->candidate_count = 0;
  reader->run = 0;
  reader->crowd = 0;
  reader->arrived = wire_chain_at(from);
  reader->has_arrived = reader->arrived.is_expected = is_expected;
}

/** Looks for the end of the frame behind a chain. Returns false if no frame can be there. */
static bool wire_measure_candidate(const wire_search *search, proto_wire_candidate *chain) {
  const ptrdiff_t place = chain->end;
  const ptrdiff_t reach = chain->is_expected || chain->start != place ? wire_kept_bytes(search->call) : 4096;
  if (place < search->call->reader->head) return false;
  int64_t size;
  const proto_wire_code code =
      wire_look(search->call, place, search->limit - place < reach ? search->limit : place + reach,
                chain->is_expected ? WIRE_SAFE_MAX : wire_size_max(search->call), &size);
  if (size < 0) return code == PROTO_WIRE_MORE && search->limit - place < reach;
  if (size > WIRE_CANDIDATE_BYTES) return false;
  chain->frame_end = place + (ptrdiff_t)size;
  return chain->frame_end > search->call->reader->searched;
}

/**
 * Says how little a candidate promises. One without earlier frames promises less the longer it would wait. Its lot
 * weighs in, because a fixed order could forget the true place in each of many equal frames.
 */
static int64_t wire_doubt(const wire_call *call, const proto_wire_candidate *chain) {
  const ptrdiff_t size = chain->frame_end < 0 ? wire_size_max(call) : chain->frame_end - chain->end;
  const int signs = size > wire_size_max(call) ? 0 : chain->points + chain->is_expected + (chain->run > 0);
  return (int64_t)size * chain->lot - signs * (INT64_C(1) << 48);
}

static void wire_try_place(const wire_search *search) {
  proto_wire_reader *reader = search->call->reader;
  const wire_family *family = search->call->family;
  const ptrdiff_t at = reader->searched + family->marker_offset;
  for (ptrdiff_t index = 0; index < (ptrdiff_t)family->marker.size && at + index < search->limit; index++)
    if (reader->buffer[at + index] != family->marker.data[index]) return;
  proto_wire_candidate chain = wire_chain_at(reader->searched);
  if (reader->has_arrived && !wire_is_better(&chain, &reader->arrived)) chain = reader->arrived;
  chain.frame_end = -1;
  chain.run = reader->run;
  chain.run_start = reader->run_start;
  reader->lots = reader->lots * 1664525u + 1013904223u;
  chain.lot = (uint16_t)(reader->lots >> 16);
  if (!wire_measure_candidate(search, &chain)) return;
  if (reader->candidate_count < reader->candidates_max) {
    reader->candidates[reader->candidate_count++] = chain;
    return;
  }
  proto_wire_candidate *worst = &chain;
  for (size_t index = 0; index < reader->candidate_count; index++) {
    proto_wire_candidate *one = &reader->candidates[index];
    if (wire_doubt(search->call, one) > wire_doubt(search->call, worst)) worst = one;
  }
  *worst = chain;
  // The forgotten frame may be valid.
  reader->crowd += 2;
}

static void wire_lengthen_run(const wire_call *call, const proto_wire_candidate *before, bool is_unlisted,
                              bool is_crowded) {
  proto_wire_reader *reader = call->reader;
  const ptrdiff_t size = reader->searched - before->end;
  const int bits = call->family->checked_bits;
  const bool is_unchecked = is_unlisted && bits == 0;
  if (is_unlisted ? is_unchecked && is_crowded : size > 4) return;
  const int64_t own = is_unchecked ? 2 : is_unlisted ? wire_clamped(size, bits < 8 ? 2 * bits : 16) : size;
  const uint8_t weight = (uint8_t)wire_clamped(before->run + own, UINT8_MAX);
  // Without checked bits the first frame can be the tail of other bytes.
  const ptrdiff_t first = is_unchecked ? reader->searched : before->end;
  const ptrdiff_t start = wire_kept_start(call, before->run > 0 ? before->run_start : first, before->end);
  if (weight < reader->run || (weight == reader->run && start < reader->run_start)) return;
  reader->run = weight;
  reader->run_start = start;
}

/** Adds the frame that ends at the searched place to a chain and its run. Returns whether the chain can go on so. */
static bool wire_lengthen(const wire_call *call, proto_wire_candidate *chain, bool is_crowded) {
  proto_wire_reader *reader = call->reader;
  const proto_wire_candidate before = *chain;
  const ptrdiff_t size = reader->searched - before.end;
  chain->start = wire_kept_start(call, before.start, before.end);
  chain->end = reader->searched;
  if (before.end < reader->head || size > wire_size_max(call) || wire_check(call, before.end, size) != PROTO_WIRE_OK) {
    if (chain->refused < UINT16_MAX) chain->refused++;
    return before.is_expected && (before.weak == 0 || before.refused == 0);
  }
  const uint8_t *frame = reader->buffer + before.end;
  const ptrdiff_t earlier = before.end - reader->head < 4 ? before.end - reader->head : 4;
  const bool is_unlisted = call->family->is_unlisted != NULL && call->family->is_unlisted(call->message);
  // Zeros pass many checksums.
  const bool is_blank = is_unlisted && memcmp(frame, frame + 1, (size_t)size - 1) == 0;
  if (!is_blank) wire_lengthen_run(call, &before, is_unlisted, is_crowded);
  if (is_unlisted && !is_blank) reader->crowd += 2;
  const int bits = call->family->checked_bits;
  uint8_t points = size > 4 ? 2 : size > 2 && (size > earlier || memcmp(frame - size, frame, (size_t)size) != 0);
  if (is_unlisted) points = before.is_expected;
  if (bits >= 32 || (bits >= 16 && !is_unlisted)) points = WIRE_POINTS;
  const bool has_zero_marker = call->family->marker.size > 0 && call->family->marker.data[0] == 0;
  const bool may_lead = before.is_expected || (bits >= 16 && !is_blank && !has_zero_marker);
  if (points == 0 && (before.refused > 1 || (!may_lead && before.points == 0 && before.weak >= 4))) return false;
  bool is_echo = false;
  for (ptrdiff_t back = 1; back <= earlier && size <= 4; back++) is_echo |= wire_has(frame, (size_t)size, frame[-back]);
  if (!may_lead && before.start == before.end && points < WIRE_POINTS && (is_unlisted || is_echo)) {
    *chain = wire_chain_at(reader->searched);
    chain->points = points;
    return points > 0;
  }
  if (chain->points < UINT8_MAX - WIRE_POINTS) chain->points = (uint8_t)(chain->points + points);
  if (points == 0 && chain->weak < UINT8_MAX) chain->weak++;
  return true;
}

/** Moves the search on by one byte, and keeps the best chain that ends there. */
static void wire_advance(const wire_call *call) {
  proto_wire_reader *reader = call->reader;
  const bool is_crowded = reader->crowd > 0;
  size_t kept = 0;
  reader->searched++;
  reader->has_arrived = false;
  reader->run = 0;
  for (size_t index = 0; index < reader->candidate_count; index++) {
    proto_wire_candidate chain = reader->candidates[index];
    const ptrdiff_t place = chain.end;
    if (chain.frame_end != reader->searched)
      reader->candidates[kept++] = chain;
    else if (wire_lengthen(call, &chain, is_crowded) &&
             (!reader->has_arrived || wire_is_better(&chain, &reader->arrived))) {
      reader->last_start = place;
      reader->arrived = chain;
      reader->has_arrived = true;
    }
  }
  reader->candidate_count = kept;
  reader->crowd = (int32_t)wire_clamped(reader->crowd - 1, WIRE_CROWD_MAX);
}

/** Makes the run the chain that has arrived, with the frames before it if those have points. */
static void wire_take_run(proto_wire_reader *reader) {
  const ptrdiff_t start = reader->run_start;
  proto_wire_candidate *chain = &reader->arrived;
  if (!reader->has_arrived || chain->points == 0 || chain->start >= start) {
    *chain = wire_chain_at(reader->searched);
    chain->start = start;
  }
  reader->has_arrived = true;
  reader->last_start = start;
}

/**
 * A payload can hold valid frames. So the search holds the chain that has arrived while frames with 16 checked bits are
 * open that begin before `last_start`. Returns that chain, or the first of those frames that is valid, or NULL.
 */
static const proto_wire_candidate *wire_hold_chain(const wire_call *call) {
  proto_wire_reader *reader = call->reader;
  const wire_family *family = call->family;
  if (!reader->is_lost || family->checked_bits < 16) return &reader->arrived;
  const ptrdiff_t size_max = (ptrdiff_t)wire_clamped(wire_size_max(call), WIRE_CANDIDATE_BYTES);
  const ptrdiff_t from = reader->last_start;
  const bool has_zero_marker = family->marker.size > 0 && family->marker.data[0] == 0;
  ptrdiff_t first_open = reader->end;
  size_t kept = 0;
  for (size_t index = 0; index < reader->candidate_count; index++) {
    const proto_wire_candidate before = reader->candidates[index];
    const ptrdiff_t place = before.end, end = before.frame_end < 0 ? reader->end + 1 : before.frame_end;
    if (place < reader->head || place >= from || end - place > size_max) continue;
    if (end - place > reader->patience) {
      const ptrdiff_t doubt = before.frame_end < 0 ? place + size_max : end;
      if (doubt > reader->doubt) reader->doubt = doubt;
    } else if (end > reader->end) {
      if (place < first_open) first_open = place;
      reader->candidates[kept++] = before;
    } else if (place < reader->last_start && wire_check(call, place, end - place) == PROTO_WIRE_OK &&
               !(has_zero_marker && family->is_unlisted != NULL && family->is_unlisted(call->message))) {
      reader->arrived.start = wire_kept_start(call, before.start, place);
      reader->arrived.end = end;
      reader->last_start = place;
    }
  }
  reader->candidate_count = kept;
  reader->is_held = first_open < reader->last_start && !reader->is_paused && !reader->is_ended;
  // A full buffer may have made room for the open frame.
  if (reader->arrived.start < reader->head) reader->arrived.start = reader->last_start;
  return reader->is_held ? NULL : &reader->arrived;
}

/** Returns the chain that the search believes, or NULL. */
static const proto_wire_candidate *wire_find_chain(const wire_call *call, ptrdiff_t across, ptrdiff_t limit) {
  proto_wire_reader *reader = call->reader;
  const wire_search search = {call, across, limit};
  const proto_wire_candidate *last = &reader->arrived;
  size_t kept = 0;
  for (size_t index = 0; index < reader->candidate_count; index++) {
    proto_wire_candidate chain = reader->candidates[index];
    if (chain.frame_end >= 0 || wire_measure_candidate(&search, &chain)) reader->candidates[kept++] = chain;
  }
  reader->candidate_count = kept;
  if (reader->is_held) return wire_hold_chain(call);
  while (reader->searched < limit) {
    if (across < 0 || reader->searched < across || (reader->searched > across && reader->has_arrived))
      wire_try_place(&search);
    else if (!reader->has_arrived && reader->candidate_count == 0)
      break;
    wire_advance(call);
    if (reader->has_arrived && wire_is_believed(&search, last, 0)) return wire_hold_chain(call);
    if (reader->run >= WIRE_RUN_WEIGHT && across < 0) {
      wire_take_run(reader);
      return wire_hold_chain(call);
    }
  }
  if (limit < reader->end || !(reader->is_paused || reader->is_ended)) return NULL;
  if (reader->has_arrived && last->end > last->start && (last->is_expected || wire_is_believed(&search, last, 4)))
    return last;
  const proto_wire_candidate *found = NULL;
  for (size_t index = 0; index < reader->candidate_count && reader->is_ended; index++) {
    const proto_wire_candidate *chain = &reader->candidates[index];
    if (!wire_is_kept(call, chain->start)) continue;
    if (wire_is_believed(&search, chain, 2) && (found == NULL || (found->frame_end < 0 && chain->frame_end >= 0)))
      found = chain;
  }
  return found;
}

static void wire_lose(const wire_call *call, bool is_expected, proto_wire_code cause) {
  proto_wire_reader *reader = call->reader;
  is_expected = is_expected && reader->head >= reader->confirmed;
  wire_begin_search(reader, reader->head + (is_expected ? 0 : 1), is_expected);
  if (reader->head >= reader->doubt)
    // Without a checksum a frame that was cut short is valid too, and would swallow the next ones.
    reader->patience = (size_t)call->family->checked_bits > 8 * call->family->marker.size ? WIRE_FIRST_PATIENCE : 1;
  else if (reader->patience < WIRE_FIRST_PATIENCE)
    reader->patience = WIRE_FIRST_PATIENCE;
  else if (reader->patience < WIRE_CANDIDATE_BYTES)
    reader->patience *= 2;
  reader->is_lost = true;
  reader->cause = cause;
  reader->confirmed = 0;
}

/** Makes room in a full buffer: it skips the bytes up to the next start of a run, a chain or its last frame. */
static void wire_make_room(proto_wire_reader *reader) {
  ptrdiff_t next = reader->run > 0 && reader->run_start > reader->head ? reader->run_start : reader->end;
  for (size_t index = 0; index <= reader->candidate_count; index++) {
    const bool is_last = index == reader->candidate_count;
    const proto_wire_candidate *chain = is_last ? &reader->arrived : &reader->candidates[index];
    const ptrdiff_t place = chain->start > reader->head ? chain->start : chain->end;
    if ((!is_last || reader->has_arrived) && place > reader->head && place < next) next = place;
    if (!is_last && chain->run > 0 && chain->run_start > reader->head && chain->run_start < next)
      next = chain->run_start;
  }
  wire_skip(reader, next - reader->head);
}

/** Judges a valid frame by what follows it, and begins a search if that speaks against the frame. */
static bool wire_is_whole(const wire_call *call, ptrdiff_t size) {
  proto_wire_reader *reader = call->reader;
  const ptrdiff_t end = reader->head + size;
  ptrdiff_t at = end;
  for (int index = 0; index < 8 && at < reader->end && call->family->checked_bits < 32; index++) {
    int64_t next;
    proto_wire_code code = wire_look(call, at, reader->end, wire_size_max(call), &next);
    if (code == PROTO_WIRE_OK) code = next > reader->end - at ? PROTO_WIRE_MORE : wire_check(call, at, (ptrdiff_t)next);
    if (code == PROTO_WIRE_OK && next <= 2) {
      at += (ptrdiff_t)next;
      continue;
    }
    if (code == PROTO_WIRE_OK || wire_waits_for_arena(call, code)) break;
    if (code == PROTO_WIRE_MORE && !reader->is_ended) break;
    if (size > 2) {
      const ptrdiff_t reach = (ptrdiff_t)wire_clamped(reader->credit, WIRE_AHEAD);
      reader->credit -= reach;
      wire_begin_search(reader, reader->head + (size - reach > 1 ? size - reach : 1), false);
      if (wire_find_chain(call, end, reader->end - end < reach ? reader->end : end + reach) != NULL)
        wire_lose(call, false, PROTO_WIRE_TRUNCATED);
    } else if (code != PROTO_WIRE_MORE || !reader->has_frames || reader->end - at >= WIRE_AHEAD)
      wire_lose(call, true, code == PROTO_WIRE_MORE ? PROTO_WIRE_TRUNCATED : code);
    break;
  }
  return !reader->is_lost;
}

/** Says whether one short listed frame is all that came since the last pause. Noise seldom looks so. */
static bool wire_has_frame_between_pauses(const wire_call *call) {
  const proto_wire_reader *reader = call->reader;
  const ptrdiff_t start = reader->paused_at, left = reader->end - start;
  if (!(reader->is_paused || reader->is_ended) || start < reader->head || left == 0 || left > 4) return false;
  int64_t size;
  wire_look(call, start, reader->end, wire_size_max(call), &size);
  if (size != left || wire_check(call, start, left) != PROTO_WIRE_OK) return false;
  return call->family->is_unlisted == NULL || !call->family->is_unlisted(call->message);
}

/** Ends a search if it finds a chain, and skips the bytes before it. */
static bool wire_recover(const wire_call *call) {
  proto_wire_reader *reader = call->reader;
  const proto_wire_candidate *chain = wire_find_chain(call, -1, reader->end);
  if (chain == NULL && wire_has_frame_between_pauses(call)) {
    reader->arrived.start = reader->paused_at;
    reader->arrived.end = reader->end;
    chain = &reader->arrived;
  }
  if (chain == NULL) {
    if (reader->end - reader->head == reader->room) wire_make_room(reader);
    return false;
  }
  // Before a pause, a full buffer may have made room since the chain's last frame.
  wire_skip(reader, (chain->start < reader->head ? chain->end : chain->start) - reader->head);
  reader->confirmed = chain->end;
  reader->is_lost = false;
  return true;
}

/** Says whether whole frames lie within the unfinished one, after the sender has fallen silent. */
static bool wire_holds_up_frames(const wire_call *call) {
  proto_wire_reader *reader = call->reader;
  if (!reader->is_paused || reader->end - reader->head > WIRE_AHEAD) return false;
  if (!reader->is_within) wire_begin_search(reader, reader->head + 1, false);
  reader->is_within = true;
  return wire_find_chain(call, -1, reader->end) != NULL || wire_has_frame_between_pauses(call);
}

/** Returns the next valid message or MORE, and skips all other bytes. */
static proto_wire_code wire_next_valid(const wire_call *call) {
  proto_wire_reader *reader = call->reader;
  proto_wire_finder *state = &reader->finder;
  if (reader->candidates_max == 0) return wire_report(call, PROTO_WIRE_INVALID_VALUE, 0);
  // A finder's steps belong to one family. This reader has its own key, so it never continues a strict frame.
  if (reader->family != &call->family->measure) {
    reader->family = &call->family->measure;
    reader->confirmed = 0;
    reader->is_within = false;
    wire_begin_frame(state);
    if (reader->is_lost) wire_begin_search(reader, reader->head, false);
  }
  while (reader->head < reader->end && (!reader->is_lost || wire_recover(call))) {
    const ptrdiff_t head = reader->head, left = reader->end - head;
    proto_wire_code code = PROTO_WIRE_OK;
    if (state->size < 0)
      code = wire_measure(call, call->family->measure, state, head, reader->end, wire_size_max(call));
    int64_t size = state->size;
    if (size > left) code = PROTO_WIRE_MORE;
    if (size >= 0 && size <= left) code = wire_check(call, head, (ptrdiff_t)size);
    if (wire_waits_for_arena(call, code)) return code;
    if (code == PROTO_WIRE_MORE && !reader->is_ended && !wire_holds_up_frames(call)) break;
    reader->is_within = false;
    wire_begin_frame(state);
    if (code == PROTO_WIRE_MORE && !reader->is_ended)
      wire_lose(call, false, PROTO_WIRE_TRUNCATED);
    else if (code != PROTO_WIRE_OK) {
      reader->cause = code == PROTO_WIRE_MORE ? PROTO_WIRE_TRUNCATED : code;
      wire_look(call, head, reader->end, WIRE_SAFE_MAX, &size);
      // A search would come back to a frame that is too large for the arena, and report it again.
      if ((head >= reader->confirmed && code != PROTO_WIRE_NO_ROOM) || size < 0 || size > left)
        wire_lose(call, true, reader->cause);
      else
        wire_skip(reader, (ptrdiff_t)size);
      if (code == PROTO_WIRE_NO_ROOM) return wire_report(call, code, 0);
    } else if (head < reader->confirmed || wire_is_whole(call, (ptrdiff_t)size)) {
      reader->has_frames = true;
      reader->head += (ptrdiff_t)size;
      reader->credit += size * WIRE_JUDGED_TIMES;
      return wire_decode(call, head, (ptrdiff_t)size);
    }
  }
  if (reader->is_paused) reader->paused_at = reader->end;
  if (reader->is_ended) {
    wire_skip(reader, reader->end - reader->head);
    reader->is_lost = false;
  }
  return wire_report(call, PROTO_WIRE_MORE, 0);
}

/** What stands between frames, and keeps those bytes out of them. */
typedef struct {
  proto_wire_bytes delimiter;
  /**
   * Turns the bytes between two delimiters into their frame, in place. Returns the frame's size, or sets the code and
   * returns the offset of the fault. It is NULL for a line without escaping.
   */
  ptrdiff_t (*unescape)(proto_wire_code *code, uint8_t *bytes, ptrdiff_t size);
} wire_line;

static ptrdiff_t wire_bad_escape(proto_wire_code *code, proto_wire_code found, ptrdiff_t at) {
  *code = found;
  return at;
}

static ptrdiff_t wire_from_slip(proto_wire_code *code, uint8_t *bytes, ptrdiff_t size) {
  ptrdiff_t next = 0;
  for (ptrdiff_t at = 0; at < size; at++) {
    uint8_t byte = bytes[at];
    if (byte == 0xdb) {
      if (at + 1 == size) return wire_bad_escape(code, PROTO_WIRE_TRUNCATED, at);
      if (bytes[at + 1] >> 1 != 0xdc >> 1) return wire_bad_escape(code, PROTO_WIRE_OUT_OF_RANGE, at);
      if (bytes[++at] == 0xdc) byte = 0xc0;
    }
    bytes[next++] = byte;
  }
  return next;
}

static ptrdiff_t wire_from_hdlc(proto_wire_code *code, uint8_t *bytes, ptrdiff_t size) {
  ptrdiff_t next = 0;
  for (ptrdiff_t at = 0; at < size; at++) {
    uint8_t byte = bytes[at];
    if (byte == 0x7d) {
      if (at + 1 == size) return wire_bad_escape(code, PROTO_WIRE_TRUNCATED, at);
      byte = bytes[++at] ^ 0x20;
    }
    bytes[next++] = byte;
  }
  return next;
}

static ptrdiff_t wire_from_cobs(proto_wire_code *code, uint8_t *bytes, ptrdiff_t size) {
  ptrdiff_t next = 0;
  for (ptrdiff_t at = 0; at < size;) {
    const ptrdiff_t block = bytes[at];
    if (block > size - at) return wire_bad_escape(code, PROTO_WIRE_TRUNCATED, at);
    memmove(bytes + next, bytes + at + 1, (size_t)(block - 1));
    next += block - 1;
    at += block;
    if (block < 0xff && at < size) bytes[next++] = 0;
  }
  return next;
}

/** What a reader does with bytes that are no message: it reports them, skips them, or leaves them to another family. */
typedef enum { WIRE_STRICT, WIRE_SKIPPING, WIRE_OPENING } wire_manner;

/** Decodes the bytes between two delimiters. A frame that stays in the reader has lost its escapes already. */
static proto_wire_code wire_decode_line(const wire_call *call, const wire_line *line, wire_manner manner, ptrdiff_t at,
                                        ptrdiff_t size) {
  proto_wire_reader *reader = call->reader;
  if (!reader->is_kept) {
    reader->kept_code = PROTO_WIRE_OK;
    reader->kept_size = line->unescape == NULL ? size : line->unescape(&reader->kept_code, reader->buffer + at, size);
  }
  proto_wire_code code = reader->kept_code;
  if (code != PROTO_WIRE_OK)
    wire_report(call, code, reader->kept_size);
  else if (reader->kept_size > call->family->size_max)
    code = wire_report(call, PROTO_WIRE_TOO_LARGE, 0);
  else
    code = wire_decode(call, at, reader->kept_size);
  reader->is_kept = (manner == WIRE_OPENING && code != PROTO_WIRE_OK) || wire_waits_for_arena(call, code);
  if (reader->is_kept) reader->head = at;
  return code;
}

/** Returns the next message of a line. */
static proto_wire_code wire_next_on_line(const wire_call *call, const wire_line *line, wire_manner manner) {
  proto_wire_reader *reader = call->reader;
  const bool is_skipping = manner == WIRE_SKIPPING;
  const ptrdiff_t delimiter_size = (ptrdiff_t)line->delimiter.size;
  for (;;) {
    const ptrdiff_t head = reader->head, last = reader->end - delimiter_size;
    const bool was_refused = reader->is_refused;
    ptrdiff_t at = reader->searched > head ? reader->searched : head;
    while (at <= last && (at = wire_find(reader->buffer, at, last + 1, line->delimiter.data[0])) <= last &&
           memcmp(reader->buffer + at, line->delimiter.data, line->delimiter.size) != 0)
      at++;
    reader->searched = at;
    proto_wire_code code = PROTO_WIRE_TOO_LARGE;
    if (at <= last) {
      reader->head = at + delimiter_size;
      reader->is_refused = false;
      if (at == head && line->unescape != NULL && !was_refused) continue;
      if (!was_refused) code = wire_decode_line(call, line, manner, head, at - head);
      if (code == PROTO_WIRE_OK || reader->is_kept || (!is_skipping && !was_refused)) return code;
    } else if (reader->end - head == reader->room && at > head) {
      if (manner == WIRE_OPENING && !was_refused) return wire_report(call, code, 0);
      // The rest of this frame is dropped as it comes.
      reader->head = at;
      reader->is_refused = true;
      if (!is_skipping && !was_refused) return wire_report(call, code, 0);
    } else if (reader->is_ended && head < reader->end) {
      code = PROTO_WIRE_TRUNCATED;
      if (!is_skipping) return wire_report(call, code, 0);
      reader->head = reader->end;
      reader->is_refused = false;
    } else
      return wire_report(call, PROTO_WIRE_MORE, 0);
    if (!is_skipping) continue;
    reader->skipped += (uint64_t)(reader->head - head);
    reader->cause = code;
    if (code == PROTO_WIRE_NO_ROOM) return code;
  }
}

/** SLIP and HDLC. HDLC also escapes the bytes of `escaped`. */
static ptrdiff_t wire_put_escaped(wire_codec *w, proto_wire_bytes frame, bool is_slip, proto_wire_bytes escaped) {
  const uint8_t flag = is_slip ? 0xc0 : 0x7e, lead = is_slip ? 0xdb : 0x7d;
  // Readers take an empty frame for an idle line.
  if (frame.size == 0) return wire_fail(w, PROTO_WIRE_INVALID_VALUE, 0, "frame");
  wire_put8(w, flag);
  for (size_t at = 0; at < frame.size; at++) {
    const uint8_t byte = frame.data[at];
    const bool is_plain = byte != flag && byte != lead && !wire_has(escaped.data, escaped.size, byte);
    if (!is_plain) wire_put8(w, lead);
    wire_put8(w, is_plain ? byte : !is_slip ? byte ^ 0x20u : byte == flag ? 0xdcu : 0xddu);
  }
  wire_put8(w, flag);
  return 0;
}

static ptrdiff_t wire_put_cobs(wire_codec *w, proto_wire_bytes frame) {
  ptrdiff_t block = 0;
  wire_put8(w, 0);
  for (size_t at = 0; at < frame.size; at++) {
    if (frame.data[at] != 0) wire_put8(w, frame.data[at]);
    if (frame.data[at] != 0 && (wire_here(w) - block < 0xff || at + 1 == frame.size)) continue;
    wire_set(w, block, (uint64_t)(wire_here(w) - block), 1);
    block = wire_here(w);
    wire_put8(w, 0);
  }
  wire_set(w, block, (uint64_t)(wire_here(w) - block), 1);
  wire_put8(w, 0);
  return 0;
}

static ptrdiff_t wire_put_delimited(wire_codec *w, proto_wire_bytes frame, proto_wire_bytes delimiter) {
  wire_put(w, frame.data, frame.size);
  wire_put(w, delimiter.data, delimiter.size);
  for (size_t at = 0; at < frame.size && !w->is_full; at++)
    if (memcmp(w->memory + at, delimiter.data, delimiter.size) == 0)
      return wire_fail(w, PROTO_WIRE_INVALID_VALUE, (ptrdiff_t)at, "frame");
  return 0;
}
