// What generated codecs call. A generated source has only the definitions that it uses.

#include "wire.h"
#include <string.h>

/** The state of one call. A decoder's `memory` is the arena, and an encoder's is the frame. */
typedef struct {
  const uint8_t *data;
  uint8_t *memory;
  /** The memory between these offsets is free. */
  size_t used, top;
  proto_wire_error *error;
  proto_wire_code code;
  /** An encoder has run out of room. It goes on and only counts bytes, so that its steps need no checks. */
  bool is_full;
  /** The bytes for which there was no room. */
  size_t counted;
#ifdef PROTO_WIRE_TRIMS
  /** The end of the last counted byte that is not zero. */
  size_t content_end;
#endif
  _Static_assert(PTRDIFF_MAX >= INT32_MAX, "the codec needs a processor of at least 32 bits");
} wire_codec;

/** What functions return after an error. Otherwise a decoder returns the end of its value, and an encoder 0. */
#define WIRE_FAILED ((ptrdiff_t)-1)

/** No frame is larger, so that sums of offsets cannot overflow. */
#define WIRE_SIZE_MAX ((size_t)PTRDIFF_MAX / 2)

/** The largest integer that every language has without loss. */
#define WIRE_SAFE_MAX INT64_C(9007199254740991)

const char *proto_wire_code_name(proto_wire_code code) {
  const char *name = "OK\0ERR_WIRE_TRUNCATED\0ERR_WIRE_TRAILING_BYTES\0ERR_WIRE_BAD_SIGNATURE\0"
                     "ERR_WIRE_UNSUPPORTED_VERSION\0ERR_WIRE_UNKNOWN_DISCRIMINATOR\0ERR_WIRE_OUT_OF_RANGE\0"
                     "ERR_WIRE_INVALID_UTF8\0ERR_WIRE_INVALID_TEXT\0ERR_WIRE_INVALID_VALUE\0ERR_WIRE_TOO_LARGE\0"
                     "ERR_WIRE_TOO_DEEP\0ERR_WIRE_NOT_IN_VERSION\0ERR_WIRE_NO_ROOM\0MORE\0";
  for (unsigned left = (unsigned)code; left > 0 && *name != 0; left--) name += strlen(name) + 1;
  return name;
}

/** A copy at each check would take much flash. */
#ifdef __GNUC__
#define WIRE_SELDOM __attribute__((noinline, cold))
#else
#define WIRE_SELDOM
#endif

/** Some small processors have no division, and the compiler's own takes half a kilobyte of flash. */
static inline size_t wire_quotient(size_t number, size_t divisor) {
#if defined(__arm__) && !defined(__ARM_FEATURE_IDIV)
  size_t quotient = 0;
  int shift = 0;
  while (number >> shift >> 1 >= divisor) shift++;
  for (; shift >= 0; shift--) {
    if (number >> shift < divisor) continue;
    number -= divisor << shift;
    quotient |= (size_t)1 << shift;
  }
  return quotient;
#else
  return number / divisor;
#endif
}

WIRE_SELDOM static ptrdiff_t wire_refuse(wire_codec *w, proto_wire_code code, ptrdiff_t at) {
  w->code = code;
  if (w->error != NULL) {
    w->error->offset = (size_t)at;
    w->error->path[0] = 0;
  }
  return WIRE_FAILED;
}

#ifndef PROTO_WIRE_NO_PATHS
/** Paths grow at their front while the functions return. With `is_whole` a dot separates the text from a name. */
static void wire_prepend(wire_codec *w, const char *text, size_t size, bool is_whole) {
  if (w->error == NULL || size == 0) return;
  char *path = w->error->path;
  const size_t room = sizeof w->error->path - 1;
  if (is_whole && path[0] != 0 && path[0] != '.' && path[0] != '[') {
    memmove(path + 1, path, room);
    path[0] = '.';
  }
  if (size > room) size = room;
  memmove(path + size, path, room - size);
  memcpy(path, text, size);
  path[room] = 0;
}
#endif

#ifdef PROTO_WIRE_NO_PATHS
#define wire_in(w, failed, path) (failed)
#else
/** Puts the path of the whole before that of a part. */
WIRE_SELDOM static ptrdiff_t wire_in(wire_codec *w, ptrdiff_t failed, const char *path) {
  wire_prepend(w, path, strlen(path), true);
  return failed;
}
#endif

#ifdef PROTO_WIRE_NO_PATHS
#define wire_fail(w, code, at, path) wire_refuse(w, code, at)
#else
WIRE_SELDOM static ptrdiff_t wire_fail(wire_codec *w, proto_wire_code code, ptrdiff_t at, const char *path) {
  return wire_in(w, wire_refuse(w, code, at), path);
}
#endif

#ifdef PROTO_WIRE_NO_PATHS
#define wire_in_element(w, failed, index) (failed)
#else
static ptrdiff_t wire_in_element(wire_codec *w, ptrdiff_t failed, ptrdiff_t index) {
  wire_prepend(w, "]", 1, true);
  do {
    // This needs no division, and takes less time than the elements before it did.
    ptrdiff_t tens = 0;
    for (; index >= 10; index -= 10) tens++;
    wire_prepend(w, &"0123456789"[index], 1, false);
    index = tens;
  } while (index > 0);
  wire_prepend(w, "[", 1, false);
  return failed;
}
#endif

#ifdef PROTO_WIRE_NO_PATHS
#define wire_in_entry(w, failed, key) ((void)(key), failed)
#else
/** The key is written as in JSON, so that paths are the same in every language. */
static ptrdiff_t wire_in_entry(wire_codec *w, ptrdiff_t failed, proto_wire_text key) {
  wire_prepend(w, "\"]", 2, true);
  for (size_t left = key.size < sizeof w->error->path ? key.size : sizeof w->error->path; left > 0; left--) {
    const uint8_t byte = (uint8_t)key.data[left - 1];
    char text[] = {'\\', key.data[left - 1], '0', '0', "01"[byte >> 4 & 1], "0123456789abcdef"[byte & 15]};
    if (byte < ' ') text[1] = "uuuuuuuubtnufruu"[byte < 16 ? byte : 0];
    if (byte >= ' ' && byte != '"' && byte != '\\')
      wire_prepend(w, text + 1, 1, false);
    else
      wire_prepend(w, text, text[1] == 'u' ? 6 : 2, false);
  }
  wire_prepend(w, "[\"", 2, false);
  return failed;
}
#endif

/** Refuses the first of some adjacent fields that does not fit. Commas separate their sizes, and their paths. */
static ptrdiff_t wire_cut_among(wire_codec *w, ptrdiff_t at, ptrdiff_t end, const char *sizes, const char *paths) {
  for (;; sizes++) {
    ptrdiff_t size = 0;
    while (*sizes > ',') size = size * 10 + (*sizes++ - '0');
    if (size > end - at || *sizes == 0) break;
    at += size;
    while (*paths != 0 && *paths++ != ',') continue;
  }
  wire_refuse(w, PROTO_WIRE_TRUNCATED, at);
#ifndef PROTO_WIRE_NO_PATHS
  size_t length = 0;
  while (paths[length] != 0 && paths[length] != ',') length++;
  wire_prepend(w, paths, length, false);
#endif
  return WIRE_FAILED;
}

#ifdef PROTO_WIRE_NO_PATHS
#define wire_cut(w, at, end, sizes, paths) wire_cut_among(w, at, end, sizes, "")
#else
#define wire_cut wire_cut_among
#endif

/** Gives an error in a copy of the bytes from `start` on its offset in the frame. */
static ptrdiff_t wire_shifted(wire_codec *w, ptrdiff_t failed, ptrdiff_t start) {
  if (w->error != NULL) w->error->offset += (size_t)start;
  return failed;
}

static proto_wire_code wire_outcome(const wire_codec *w, ptrdiff_t result) {
  const proto_wire_code code = result < 0 ? w->code : PROTO_WIRE_OK;
  if (w->error != NULL) w->error->code = code;
  return code;
}

static inline void wire_begin_decoding(wire_codec *w, const uint8_t *frame, const proto_wire_arena *arena,
                                       proto_wire_error *error) {
  const bool has_room = arena != NULL && arena->memory != NULL && arena->used < arena->size;
  w->data = frame == NULL ? (const uint8_t *)"" : frame;
  w->memory = has_room ? (uint8_t *)arena->memory : NULL;
  w->used = arena == NULL ? 0 : arena->used;
  w->top = has_room ? arena->size : w->used;
  w->error = error;
  w->code = PROTO_WIRE_OK;
}

static inline proto_wire_code wire_end_decoding(const wire_codec *w, ptrdiff_t result, proto_wire_arena *arena) {
  if (result >= 0 && arena != NULL) arena->used = w->used;
  return wire_outcome(w, result);
}

static inline void wire_begin_encoding(wire_codec *w, uint8_t *frame, size_t room, proto_wire_error *error) {
  w->memory = frame;
  w->used = 0;
  w->top = room < WIRE_SIZE_MAX ? room : WIRE_SIZE_MAX;
  w->error = error;
  w->code = PROTO_WIRE_OK;
  w->is_full = false;
  w->counted = 0;
#ifdef PROTO_WIRE_TRIMS
  w->content_end = 0;
#endif
}

/** Counting stops here, so that offsets cannot overflow. */
#define WIRE_COUNTED_MAX (WIRE_SIZE_MAX / 2)

/** Its address stands for bytes that are only counted. With it as the frame, an encoder gives the frame's size. */
static const uint8_t wire_no_bytes[1] = {0};

/** Refuses a frame that is larger than the schema's `maxSize`. More room would not help, so this replaces NO_ROOM. */
static ptrdiff_t wire_limit_frame(wire_codec *w, ptrdiff_t result, uint64_t max_size) {
  if (result < 0 || w->used + w->counted <= max_size) return result;
  w->is_full = false;
  return wire_fail(w, PROTO_WIRE_TOO_LARGE, 0, "frame");
}

static proto_wire_code wire_end_encoding(wire_codec *w, ptrdiff_t result, size_t *size) {
  if (w->is_full && (w->memory != wire_no_bytes || w->counted >= WIRE_COUNTED_MAX))
    result = wire_refuse(w, PROTO_WIRE_NO_ROOM, (ptrdiff_t)w->used);
  *size = result < 0 ? 0 : w->used + w->counted;
  return wire_outcome(w, result);
}

/** Returns zeros from the arena, or NULL and the code NO_ROOM. `align` is a power of two. */
static void *wire_take(wire_codec *w, size_t count, size_t size, size_t align) {
  const size_t start = w->used + (size_t)((0 - ((uintptr_t)w->memory + w->used)) & (align - 1));
  // Small processors divide slowly, and these products cannot overflow.
  const bool is_small = (count | size) >> (sizeof count * 4) == 0;
  if (w->memory == NULL || start > w->top ||
      (is_small ? count * size > w->top - start : count > wire_quotient(w->top - start, size))) {
    w->code = PROTO_WIRE_NO_ROOM;
    return NULL;
  }
  w->used = start + count * size;
  return memset(w->memory + start, 0, count * size);
}

/** Returns room for some bytes, or NULL and the code NO_ROOM. No bytes need no arena. */
static uint8_t *wire_take_bytes(wire_codec *w, size_t size) {
  static uint8_t none[1];
  return size == 0 ? none : wire_take(w, size, 1, 1);
}

/** Returns a copy of a value in the arena. */
static const void *wire_boxed(wire_codec *w, const void *value, size_t size, size_t align) {
  void *copy = wire_take(w, 1, size, align);
  return copy == NULL ? NULL : memcpy(copy, value, size);
}

/** The elements of a list without a count wait at the top of the arena, because their own lists take from its bottom.
 */
static void *wire_push(wire_codec *w, size_t size, size_t align) {
  const size_t needed = size + (size_t)(((uintptr_t)w->memory + w->top) & (align - 1));
  if (needed > w->top - w->used) return NULL;
  w->top -= needed;
  return memset(w->memory + w->top, 0, size);
}

/** Moves the waiting elements to the bottom, in their order. `top` is that from before the first. */
static inline const void *wire_settle(wire_codec *w, size_t top, size_t count, size_t size, size_t align) {
  if (count == 0) return NULL;
  uint8_t *last = w->memory + w->top, *items = w->memory + w->used;
  items += (0 - (uintptr_t)items) & (align - 1);
  if ((size_t)(last - items) >= count * size) {
    for (size_t index = 0; index < count; index++)
      memcpy(items + index * size, last + (count - 1 - index) * size, size);
  } else {
    for (uint8_t *low = last, *high = last + (count - 1) * size; low < high; low += size, high -= size)
      for (size_t at = 0; at < size; at++) {
        const uint8_t byte = low[at];
        low[at] = high[at];
        high[at] = byte;
      }
    memmove(items, last, count * size);
  }
  w->used = (size_t)(items - w->memory) + count * size;
  w->top = top;
  return items;
}

/** Compilers call a comparison with a bound useless if they see a narrower type. */
static inline int64_t wire_length(int64_t value) { return value; }

/** A number that is too large for a length stays too large. */
static inline int64_t wire_at_most(uint64_t value, int64_t limit) {
  return value > (uint64_t)limit ? limit : (int64_t)value;
}

static inline int64_t wire_clamped(int64_t value, int64_t limit) {
  return value > limit ? limit : value < -limit ? -limit : value;
}

static inline uint16_t wire_big16(const uint8_t *at) { return (uint16_t)((unsigned)at[0] << 8 | at[1]); }

static inline uint16_t wire_little16(const uint8_t *at) { return (uint16_t)((unsigned)at[1] << 8 | at[0]); }

static inline uint32_t wire_big32(const uint8_t *at) {
  return (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
}

static inline uint32_t wire_little32(const uint8_t *at) {
  return (uint32_t)at[3] << 24 | (uint32_t)at[2] << 16 | (uint32_t)at[1] << 8 | at[0];
}

static inline uint64_t wire_big64(const uint8_t *at) { return (uint64_t)wire_big32(at) << 32 | wire_big32(at + 4); }

static inline uint64_t wire_little64(const uint8_t *at) {
  return (uint64_t)wire_little32(at + 4) << 32 | wire_little32(at);
}

/** Here and below, a size under zero is that of a number whose lowest byte comes first. */
static inline int wire_size_of(int size) { return size < 0 ? -size : size; }

static uint64_t wire_number(const uint8_t *at, int size) {
  uint64_t value = 0;
  for (int index = 0; index < wire_size_of(size); index++)
    value = value << 8 | at[size < 0 ? -size - 1 - index : index];
  return value;
}

/** Gives a number of some bits its sign. */
static inline int64_t wire_signed(uint64_t value, int bits) {
  const uint64_t sign = (uint64_t)1 << (bits - 1);
  return (int64_t)((value ^ sign) - sign);
}

static uint64_t wire_bits(const uint8_t *data, ptrdiff_t offset, int bits, bool is_little) {
  uint64_t value = 0;
  for (int index = 0; index < bits; index++) {
    const ptrdiff_t at = is_little ? offset + bits - 1 - index : offset + index;
    value = value << 1 | (uint64_t)(data[at >> 3] >> (is_little ? at & 7 : 7 - (at & 7)) & 1);
  }
  return value;
}

static inline float wire_float32(uint32_t bits) {
  float value;
  memcpy(&value, &bits, sizeof bits);
  return value;
}

static inline double wire_float64(uint64_t bits) {
  _Static_assert(sizeof(double) == sizeof bits, "f64 needs a double of 64 bits");
  double value;
  memcpy(&value, &bits, sizeof bits);
  return value;
}

static inline uint32_t wire_bits32(float value) {
  uint32_t bits;
  memcpy(&bits, &value, sizeof bits);
  return bits;
}

static inline uint64_t wire_bits64(double value) {
  _Static_assert(sizeof value == sizeof(uint64_t), "f64 needs a double of 64 bits");
  uint64_t bits;
  memcpy(&bits, &value, sizeof bits);
  return bits;
}

// These are not from math.h, which a device may lack.
#ifdef __GNUC__
#define WIRE_NAN __builtin_nan("")
#define WIRE_INFINITY __builtin_inf()
#else
#define WIRE_INFINITY ((double)1e300L * (double)1e300L)
#define WIRE_NAN (WIRE_INFINITY * 0)
#endif

/** Compares the bits, so that 0 is not -0. Any NaN is the same as another. */
static bool wire_same_float(double one, double other) {
  return wire_bits64(one) == wire_bits64(other) || (one != one && other != other);
}

/** NaN and the infinities have all bits of the exponent set. */
static inline bool wire_is_finite(double value) { return (wire_bits64(value) >> 52 & 0x7ff) != 0x7ff; }

/** Counts the code points of a text in UTF-8. */
static inline uint64_t wire_characters(const void *data, size_t size) {
  uint64_t count = 0;
  for (size_t at = 0; at < size; at++) count += (((const uint8_t *)data)[at] & 0xc0) != 0x80;
  return count;
}

/** Reads a varint, and returns its end. */
static inline ptrdiff_t wire_varint(wire_codec *w, ptrdiff_t at, ptrdiff_t end, int bits, uint64_t *value) {
  *value = 0;
  for (ptrdiff_t next = at, shift = 0; next < end; shift += 7) {
    const uint8_t byte = w->data[next++];
    if (shift + 7 >= bits && byte >> (bits - shift) != 0) return wire_refuse(w, PROTO_WIRE_OUT_OF_RANGE, at);
    *value |= (uint64_t)(byte & 0x7f) << shift;
    if (byte < 0x80) return next;
  }
  return wire_refuse(w, PROTO_WIRE_TRUNCATED, at);
}

static inline int64_t wire_from_zigzag(uint64_t value) { return (int64_t)(value >> 1) ^ -(int64_t)(value & 1); }

static inline uint64_t wire_to_zigzag(int64_t value) { return (uint64_t)value << 1 ^ (value < 0 ? UINT64_MAX : 0); }

/** A number whose `count` largest values select longer forms. A size of 0 refuses the value. */
typedef struct {
  int size, count;
  const signed char *sizes;
} wire_forms;

static uint64_t wire_first_selector(const wire_forms *forms) {
  return (UINT64_MAX >> (64 - 8 * wire_size_of(forms->size))) - (uint64_t)(forms->count - 1);
}

static ptrdiff_t wire_longer(wire_codec *w, ptrdiff_t at, ptrdiff_t end, const wire_forms *forms, uint64_t *value) {
  const ptrdiff_t next = at + wire_size_of(forms->size);
  *value = 0;
  if (next > end) return wire_refuse(w, PROTO_WIRE_TRUNCATED, at);
  *value = wire_number(w->data + at, forms->size);
  if (*value < wire_first_selector(forms)) return next;
  const int size = forms->sizes[*value - wire_first_selector(forms)];
  if (size == 0) return wire_refuse(w, PROTO_WIRE_OUT_OF_RANGE, at);
  if (wire_size_of(size) > end - next) return wire_refuse(w, PROTO_WIRE_TRUNCATED, at);
  *value = wire_number(w->data + next, size);
  return *value > WIRE_SAFE_MAX ? wire_refuse(w, PROTO_WIRE_OUT_OF_RANGE, next) : next + wire_size_of(size);
}

double proto_wire_from_raw(const proto_wire_scale *scale, int64_t raw) {
  // Without `volatile`, compilers fuse the product with the sum, which gives other bits than the other languages.
  const volatile double product = (double)raw * scale->times;
  return (product + scale->plus) / scale->over;
}

proto_wire_code proto_wire_to_raw(const proto_wire_scale *scale, double value, int64_t *raw) {
  *raw = 0;
  if (value - value != 0) return PROTO_WIRE_INVALID_VALUE;
  volatile double product = value * scale->over;
  const double quotient = (product - scale->plus) / scale->times;
  if (!(quotient > -1e18 && quotient < 1e18)) return PROTO_WIRE_OUT_OF_RANGE;
  double below = (double)(int64_t)quotient;
  if (below > quotient) below -= 1;
  // The quotient would miss halves such as 1.005, whose double is a little less.
  product = (below + 0.5) * scale->times;
  const double half = (product + scale->plus) / scale->over;
  const double nearest = (value == half ? below >= 0 : (value > half) == (scale->times > 0)) ? below + 1 : below;
  if (nearest < scale->least || nearest > scale->most) return PROTO_WIRE_OUT_OF_RANGE;
  *raw = (int64_t)nearest;
  return PROTO_WIRE_OK;
}

static inline proto_wire_bytes wire_bytes(const void *data, ptrdiff_t size) {
  return (proto_wire_bytes){data, (size_t)size};
}

static inline proto_wire_text wire_text(const void *data, ptrdiff_t size) {
  return (proto_wire_text){data, (size_t)size};
}

static inline bool wire_is(const void *data, size_t size, const char *other, size_t other_size) {
  return size == other_size && (size == 0 || memcmp(data, other, size) == 0);
}

/** Orders the entries of a map by their keys, which are their first members. */
static int wire_compare_keys(const void *one, const void *other) {
  const proto_wire_text *left = one, *right = other;
  const size_t common = left->size < right->size ? left->size : right->size;
  const int order = common == 0 ? 0 : memcmp(left->data, right->data, common);
  return order != 0 ? order : (left->size > right->size) - (left->size < right->size);
}

static void wire_sift_down(const void **heap, size_t parent, size_t count) {
  for (size_t child; (child = 2 * parent + 1) < count; parent = child) {
    if (child + 1 < count && wire_compare_keys(heap[child], heap[child + 1]) < 0) child++;
    if (wire_compare_keys(heap[parent], heap[child]) >= 0) return;
    const void *entry = heap[parent];
    heap[parent] = heap[child];
    heap[child] = entry;
  }
}

/** A heapsort, because `qsort` may allocate, and may take quadratic time for keys that a peer has chosen. */
static void wire_sort_entries(const void **entries, size_t count) {
  for (size_t parent = count / 2; parent > 0; parent--) wire_sift_down(entries, parent - 1, count);
  for (; count > 1; count--) {
    const void *largest = entries[0];
    entries[0] = entries[count - 1];
    entries[count - 1] = largest;
    wire_sift_down(entries, 0, count - 1);
  }
}

static bool wire_is_among(const void *entry, const void *const *sorted, size_t count) {
  for (size_t low = 0, high = count; low < high;) {
    const size_t middle = low + (high - low) / 2;
    const int order = wire_compare_keys(entry, sorted[middle]);
    if (order == 0) return true;
    if (order < 0)
      high = middle;
    else
      low = middle + 1;
  }
  return false;
}

/** How many entries are sorted at once on the stack. */
#define WIRE_SORTED_MAX 32

/**
 * Whether two entries of `size` bytes have the same key. Ascending keys take one pass. Others are sorted in blocks, for
 * which `sorted` has `room` pointers, and each later entry is looked up in each block.
 */
static bool wire_has_repeated_key(const void *items, size_t count, size_t size, const void **sorted, size_t room) {
  const char *entries = items;
  size_t ascending = 1;
  while (ascending < count && wire_compare_keys(entries + (ascending - 1) * size, entries + ascending * size) < 0)
    ascending++;
  if (ascending >= count) return false;
  const void *on_stack[WIRE_SORTED_MAX];
  if (room < WIRE_SORTED_MAX) {
    sorted = on_stack;
    room = WIRE_SORTED_MAX;
  }
  for (size_t next = 0; next < count;) {
    size_t taken = 0;
    while (taken < room && next < count) sorted[taken++] = entries + next++ * size;
    wire_sort_entries(sorted, taken);
    for (size_t index = 1; index < taken; index++)
      if (wire_compare_keys(sorted[index - 1], sorted[index]) == 0) return true;
    for (size_t later = next; later < count; later++)
      if (wire_is_among(entries + later * size, sorted, taken)) return true;
  }
  return false;
}

/** The same for a decoder, which sorts in the free part of its arena. */
static bool wire_read_repeated_key(const wire_codec *w, const void *items, size_t count, size_t size) {
  if (count < 2) return false;
  const size_t start = w->used + (size_t)((0 - ((uintptr_t)w->memory + w->used)) & (_Alignof(const void *) - 1));
  if (start > w->top) return wire_has_repeated_key(items, count, size, NULL, 0);
  return wire_has_repeated_key(items, count, size, (void *)(w->memory + start), (w->top - start) / sizeof(void *));
}

static bool wire_same_bytes(proto_wire_bytes one, proto_wire_bytes other) {
  return wire_is(one.data, one.size, (const char *)other.data, other.size);
}

static inline bool wire_has(const void *data, size_t size, int byte) {
  return size > 0 && memchr(data, byte, size) != NULL;
}

/** Returns the index of the last entry of a map that has a key, or `count`. Each entry begins with its key. */
static size_t wire_index_of(const void *entries, size_t count, size_t size, const char *key, size_t key_size) {
  for (size_t index = count; index-- > 0;) {
    const proto_wire_text *found = (const void *)((const char *)entries + index * size);
    if (wire_is(found->data, found->size, key, key_size)) return index;
  }
  return count;
}

/** Returns where the bytes begin that fill the rest. */
static ptrdiff_t wire_trimmed(const uint8_t *data, ptrdiff_t from, ptrdiff_t to, int fill) {
  while (to > from && data[to - 1] == fill) to--;
  return to;
}

/** Returns the offset of the first terminator, or `to`. */
static inline ptrdiff_t wire_find(const uint8_t *data, ptrdiff_t from, ptrdiff_t to, int byte) {
  const uint8_t *found = from < to ? memchr(data + from, byte, (size_t)(to - from)) : NULL;
  return found == NULL ? to : found - data;
}

/** Returns the offset of the first code unit of UTF-16 that is zero, or the end of the last whole unit. */
static ptrdiff_t wire_zero_unit(const uint8_t *data, ptrdiff_t from, ptrdiff_t to) {
  while (to - from >= 2 && (data[from] | data[from + 1]) != 0) from += 2;
  return from;
}

/** Returns `size` bytes: those of the frame, and zeros if they are fewer. Returns NULL if the arena is too small. */
static const uint8_t *wire_zero_extended(wire_codec *w, ptrdiff_t from, ptrdiff_t to, ptrdiff_t size) {
  if (to - from >= size) return w->data + from;
  uint8_t *whole = wire_take_bytes(w, (size_t)size);
  return whole == NULL ? NULL : memcpy(whole, w->data + from, (size_t)(to - from));
}

/** Copies bytes that begin after the `used` bits of a byte. Passes on a target that is NULL. */
static const uint8_t *wire_unpacked(uint8_t *target, const uint8_t *data, int used, ptrdiff_t size) {
  for (ptrdiff_t at = 0; target != NULL && at < size; at++)
    target[at] = (uint8_t)(data[at] << used | data[at + 1] >> (8 - used));
  return target;
}

/** Reads the first character of some bytes. Returns its size, or 0 if the bytes are no UTF-8. */
static size_t wire_character(const uint8_t *data, size_t left, uint32_t *character) {
  const uint8_t first = data[0];
  const size_t size = first < 0x80 ? 1 : first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf5 ? 4 : 0;
  uint32_t value = size == 1 ? first : first & (0x7fu >> size);
  *character = 0;
  if (size > left) return 0;
  for (size_t at = 1; at < size; at++) {
    if (data[at] >> 6 != 2) return 0;
    value = value << 6 | (data[at] & 0x3fu);
  }
  if (size > 2 && (value < (size == 3 ? 0x800u : 0x10000u) || value >> 11 == 0x1b || value > 0x10ffff)) return 0;
  *character = value;
  return size;
}

static bool wire_is_utf8(const void *text, size_t size) {
  const uint8_t *data = text;
  uint32_t character;
  size_t at = 0;
#ifndef __OPTIMIZE_SIZE__
  // Most texts are ASCII, which words show faster than bytes. The last word overlaps the one before it.
  for (uint32_t word; size >= sizeof word && at < size; at += sizeof word) {
    if (size - at < sizeof word) at = size - sizeof word;
    memcpy(&word, data + at, sizeof word);
    if ((word & 0x80808080u) != 0) break;
  }
#endif
  for (size_t step; at < size; at += step)
    if ((step = data[at] < 0x80 ? 1 : wire_character(data + at, size - at, &character)) == 0) return false;
  return true;
}

/** Writes a character in UTF-8, and returns its size. */
static size_t wire_set_character(uint8_t *target, uint32_t character) {
  const size_t size = character < 0x80 ? 1 : character < 0x800 ? 2 : character < 0x10000 ? 3 : 4;
  for (size_t at = size - 1; at > 0; at--, character >>= 6) target[at] = (uint8_t)(0x80 | (character & 0x3f));
  target[0] = (uint8_t)(size == 1 ? character : character | 0xf00u >> size);
  return size;
}

/**
 * An encoding of texts. With `upper_half` it has one byte for each character, and these are the characters from 0x80
 * on. With `unit` it is UTF-16. With neither it is UTF-8 in which a byte that is no part of a character stands for
 * U+10FE00 plus its number.
 */
typedef struct {
  const uint16_t *upper_half;
  int unit;
} wire_encoding;

static inline bool wire_is_escape(uint32_t character) { return character >> 7 == 0x10fe80 >> 7; }

/** Reads the first character of some bytes. Returns its size, or 0 if they begin with none. */
static size_t wire_decoded(const wire_encoding *encoding, const uint8_t *data, size_t left, uint32_t *character) {
  if (encoding->upper_half != NULL) {
    *character = data[0] < 0x80 ? data[0] : encoding->upper_half[data[0] - 0x80];
    return *character == 0xfffd ? 0 : 1;
  }
  if (encoding->unit == 0) {
    const size_t size = wire_character(data, left, character);
    if (size > 0 && !wire_is_escape(*character)) return size;
    *character = 0x10fe00u + data[0];
    return 1;
  }
  if (left < 2) return 0;
  *character = (uint32_t)wire_number(data, encoding->unit);
  if (*character >> 11 != 0x1b) return 2;
  const uint32_t low = left < 4 ? 0 : (uint32_t)wire_number(data + 2, encoding->unit);
  if (*character >= 0xdc00 || low >> 10 != 0x37) return 0;
  *character = 0x10000 + ((*character & 0x3ff) << 10 | (low & 0x3ff));
  return 4;
}

/** Puts a text into the arena as UTF-8. `at` is the offset for an error. */
static ptrdiff_t wire_read_text(wire_codec *w, const wire_encoding *encoding, proto_wire_bytes bytes, ptrdiff_t at,
                                proto_wire_text *text) {
  uint8_t room[4];
  uint32_t character = 0;
  size_t size = 0, step;
  for (size_t next = 0; next < bytes.size; next += step) {
    if ((step = wire_decoded(encoding, bytes.data + next, bytes.size - next, &character)) == 0)
      return wire_refuse(w, PROTO_WIRE_INVALID_TEXT, at);
    size += wire_set_character(room, character);
  }
  uint8_t *target = wire_take_bytes(w, size);
  if (target == NULL) return wire_refuse(w, PROTO_WIRE_NO_ROOM, at);
  *text = wire_text(target, (ptrdiff_t)size);
  for (size_t next = 0; next < bytes.size; next += step) {
    step = wire_decoded(encoding, bytes.data + next, bytes.size - next, &character);
    target += wire_set_character(target, character);
  }
  return 0;
}

static void wire_store(uint8_t *at, uint64_t value, int size) {
  for (int index = 0; index < wire_size_of(size); index++, value >>= 8)
    at[size < 0 ? index : size - 1 - index] = (uint8_t)value;
}

/** Writes a character, and returns its size, or 0 if the encoding lacks it. */
static size_t wire_encoded(const wire_encoding *encoding, uint8_t *target, uint32_t character) {
  if (encoding->upper_half != NULL) {
    uint32_t byte = character < 0x80 ? character : 0x80;
    while (byte >= 0x80 && byte < 0x100 && encoding->upper_half[byte - 0x80] != character) byte++;
    target[0] = (uint8_t)byte;
    return byte == 0x100 || character == 0xfffd ? 0 : 1;
  }
  if (encoding->unit == 0) {
    target[0] = (uint8_t)character;
    return wire_is_escape(character) ? 1 : wire_set_character(target, character);
  }
  wire_store(target, character < 0x10000 ? character : 0xd7c0 + (character >> 10), encoding->unit);
  if (character < 0x10000) return 2;
  wire_store(target + 2, 0xdc00 | (character & 0x3ff), encoding->unit);
  return 4;
}

#ifdef PROTO_WIRE_TRIMS
/** Notes where the content of counted bytes ends, so that `wire_trim` needs no frame. They begin at `at`. */
WIRE_SELDOM static void wire_note(wire_codec *w, size_t at, const void *data, size_t size) {
  if (w->memory != wire_no_bytes || data == wire_no_bytes || w->counted >= WIRE_COUNTED_MAX) return;
  const size_t content = (size_t)wire_trimmed(data, 0, (ptrdiff_t)size, 0);
  if (content > 0 && at + content > w->content_end) w->content_end = at + content;
}

WIRE_SELDOM static void wire_note_number(wire_codec *w, uint64_t value, int size) {
  uint8_t room[8] = {0};
  wire_store(room, value, size);
  wire_note(w, w->counted - (size_t)wire_size_of(size), room, (size_t)wire_size_of(size));
}
#endif

/**
 * Converts valid UTF-8, or returns false if the encoding lacks a character. The bytes wait at the end of the frame's
 * buffer. What comes before them in the frame reaches them only if the frame does not fit. Without room, only their
 * size is known.
 */
static bool wire_encode_text(wire_codec *w, const wire_encoding *encoding, proto_wire_text text,
                             proto_wire_bytes *bytes) {
  uint8_t room[4];
  uint32_t character;
  size_t size = 0;
  *bytes = wire_bytes("", 0);
  for (size_t next = 0, step; next < text.size; size += step) {
    next += wire_character((const uint8_t *)text.data + next, text.size - next, &character);
    if ((step = wire_encoded(encoding, room, character)) == 0) return false;
  }
  if (size == 0) return true;
  if (size > w->top - w->used) {
    // `wire_put` has no room for these bytes either, so it never reads them.
    w->is_full = true;
    *bytes = wire_bytes(wire_no_bytes, (ptrdiff_t)size);
#ifdef PROTO_WIRE_TRIMS
    for (size_t next = 0, at = w->counted, step; next < text.size; at += step) {
      next += wire_character((const uint8_t *)text.data + next, text.size - next, &character);
      wire_note(w, at, room, step = wire_encoded(encoding, room, character));
    }
#endif
    return true;
  }
  uint8_t *target = w->memory + w->top - size;
  *bytes = wire_bytes(target, (ptrdiff_t)size);
  for (size_t next = 0; next < text.size; target += wire_encoded(encoding, target, character))
    next += wire_character((const uint8_t *)text.data + next, text.size - next, &character);
  return true;
}

/** The offset of the next byte that an encoder writes. */
static inline ptrdiff_t wire_here(const wire_codec *w) { return (ptrdiff_t)(w->used + w->counted); }

WIRE_SELDOM static void wire_count(wire_codec *w, size_t size) {
  w->is_full = true;
  if (w->counted < WIRE_COUNTED_MAX) w->counted += size < WIRE_COUNTED_MAX ? size : WIRE_COUNTED_MAX;
}

/** With -Os a compiler would make a call for each number. */
#ifdef __GNUC__
#define WIRE_OFTEN __attribute__((always_inline))
#else
#define WIRE_OFTEN
#endif

/** Makes the frame longer by at least one byte. Returns false if there is no room. */
WIRE_OFTEN static inline bool wire_grow(wire_codec *w, size_t size, uint8_t **at) {
  if (size > w->top - w->used) {
    wire_count(w, size);
    return false;
  }
  *at = w->memory + w->used;
  w->used += size;
  return true;
}

#ifdef PROTO_WIRE_TRIMS
/** The same for a number, whose bytes can be zeros at the end. */
WIRE_OFTEN static inline bool wire_grow_for(wire_codec *w, uint64_t value, int size, uint8_t **at) {
  if (wire_grow(w, (size_t)wire_size_of(size), at)) return true;
  wire_note_number(w, value, size);
  return false;
}
#else
#define wire_grow_for(w, value, size, at) wire_grow(w, (size_t)((size) < 0 ? -(size) : (size)), at)
#endif

static inline void wire_put(wire_codec *w, const void *data, size_t size) {
  uint8_t *at;
  if (size > 0 && wire_grow(w, size, &at)) memmove(at, data, size);
#ifdef PROTO_WIRE_TRIMS
  if (w->is_full) wire_note(w, w->counted - size, data, size);
#endif
}

static inline void wire_fill(wire_codec *w, ptrdiff_t count, int byte) {
  uint8_t *at;
  if (count > 0 && wire_grow(w, (size_t)count, &at)) memset(at, byte, (size_t)count);
#ifdef PROTO_WIRE_TRIMS
  if (count > 0 && byte != 0 && w->is_full) w->content_end = w->counted;
#endif
}

static inline void wire_put8(wire_codec *w, uint32_t value) {
  uint8_t *at;
  if (wire_grow_for(w, value, 1, &at)) at[0] = (uint8_t)value;
}

static inline void wire_put_big16(wire_codec *w, uint32_t value) {
  uint8_t *at;
  if (!wire_grow_for(w, value, 2, &at)) return;
  at[0] = (uint8_t)(value >> 8);
  at[1] = (uint8_t)value;
}

static inline void wire_put_little16(wire_codec *w, uint32_t value) {
  uint8_t *at;
  if (!wire_grow_for(w, value, -2, &at)) return;
  at[0] = (uint8_t)value;
  at[1] = (uint8_t)(value >> 8);
}

static inline void wire_put_big32(wire_codec *w, uint32_t value) {
  uint8_t *at;
  if (!wire_grow_for(w, value, 4, &at)) return;
  at[0] = (uint8_t)(value >> 24);
  at[1] = (uint8_t)(value >> 16);
  at[2] = (uint8_t)(value >> 8);
  at[3] = (uint8_t)value;
}

static inline void wire_put_little32(wire_codec *w, uint32_t value) {
  uint8_t *at;
  if (!wire_grow_for(w, value, -4, &at)) return;
  at[0] = (uint8_t)value;
  at[1] = (uint8_t)(value >> 8);
  at[2] = (uint8_t)(value >> 16);
  at[3] = (uint8_t)(value >> 24);
}

static inline void wire_put_big64(wire_codec *w, uint64_t value) {
  wire_put_big32(w, (uint32_t)(value >> 32));
  wire_put_big32(w, (uint32_t)value);
}

static inline void wire_put_little64(wire_codec *w, uint64_t value) {
  wire_put_little32(w, (uint32_t)value);
  wire_put_little32(w, (uint32_t)(value >> 32));
}

static void wire_put_number(wire_codec *w, uint64_t value, int size) {
  uint8_t *at;
  if (wire_grow_for(w, value, size, &at)) wire_store(at, value, size);
}

static inline void wire_put_varint(wire_codec *w, uint64_t value) {
  for (; value >= 0x80; value >>= 7) wire_put8(w, (uint32_t)value | 0x80);
  wire_put8(w, (uint32_t)value);
}

/** Writes a number in its shortest form. */
static void wire_put_longer(wire_codec *w, uint64_t value, const wire_forms *forms) {
  int size = forms->size;
  for (int index = 0; index < forms->count && value >= wire_first_selector(forms); index++) {
    size = forms->sizes[index];
    if (size == 0 || value > UINT64_MAX >> (64 - 8 * wire_size_of(size))) continue;
    wire_put_number(w, wire_first_selector(forms) + (uint64_t)index, forms->size);
    break;
  }
  wire_put_number(w, value, size);
}

/** This function and the next ones write into room that was left. */
static inline void wire_set(wire_codec *w, ptrdiff_t at, uint64_t value, int size) {
  if (!w->is_full) wire_store(w->memory + at, value, size);
}

/** Bytes that need more than their room move what follows. */
static inline void wire_insert(wire_codec *w, ptrdiff_t at, size_t room, const uint8_t *data, size_t size) {
  uint8_t *end;
  if ((size > room && !wire_grow(w, size - room, &end)) || w->is_full || size == 0) return;
  uint8_t *target = w->memory + at;
  if (size > room) memmove(target + size, target + room, w->used - (size_t)at - size);
  memcpy(target, data, size);
}

static inline void wire_set_varint(wire_codec *w, ptrdiff_t at, uint64_t value) {
  uint8_t room[10];
  size_t size = 0;
  for (; value >= 0x80; value >>= 7) room[size++] = (uint8_t)(value | 0x80);
  room[size++] = (uint8_t)value;
  if (size == 1)
    wire_set(w, at, value, 1);
  else
    wire_insert(w, at, 1, room, size);
}

static void wire_set_longer(wire_codec *w, ptrdiff_t at, uint64_t value, const wire_forms *forms) {
  uint8_t room[16];
  wire_codec number;
  wire_begin_encoding(&number, room, sizeof room, NULL);
  wire_put_longer(&number, value, forms);
  wire_insert(w, at, (size_t)wire_size_of(forms->size), room, number.used);
}

static void wire_set_bits(wire_codec *w, ptrdiff_t start, ptrdiff_t offset, int bits, bool is_little, uint64_t value) {
#ifdef PROTO_WIRE_TRIMS
  for (int index = 0; index < bits && w->is_full; index++) {
    const ptrdiff_t at = is_little ? offset + index : offset + bits - 1 - index;
    wire_note(w, (size_t)(start + (at >> 3)), &(uint8_t){(uint8_t)(value >> index & 1)}, 1);
  }
#endif
  for (int index = 0; index < bits && !w->is_full; index++, value >>= 1) {
    const ptrdiff_t at = is_little ? offset + index : offset + bits - 1 - index;
    w->memory[start + (at >> 3)] |= (uint8_t)((value & 1) << (is_little ? at & 7 : 7 - (at & 7)));
  }
}

static inline proto_wire_bytes wire_written(const wire_codec *w, ptrdiff_t from, ptrdiff_t to) {
  return w->is_full || from >= to ? wire_bytes("", 0) : wire_bytes(w->memory + from, to - from);
}

static inline uint8_t wire_written_at(const wire_codec *w, ptrdiff_t at) {
  return !w->is_full && at < wire_here(w) ? w->memory[at] : 0;
}

#ifdef PROTO_WIRE_TRIMS
/** Takes zeros off the end of the frame, but none before `from`. */
static void wire_trim(wire_codec *w, ptrdiff_t from) {
  if (!w->is_full)
    w->used = (size_t)wire_trimmed(w->memory, from, wire_here(w), 0);
  else if (w->memory == wire_no_bytes && w->counted < WIRE_COUNTED_MAX)
    w->counted = w->content_end > (size_t)from ? w->content_end : (size_t)from;
}
#endif

/** Puts a number after the `used` bits of the last byte, and returns how many are used then. */
static ptrdiff_t wire_put_bits(wire_codec *w, ptrdiff_t used, int bits, bool is_little, uint64_t value) {
  const ptrdiff_t start = wire_here(w) - (used > 0);
  wire_fill(w, ((used + bits + 7) >> 3) - (used > 0), 0);
  wire_set_bits(w, start, used, bits, is_little, value);
  return (used + bits) & 7;
}

/** Moves the bytes from `start` on up to the `used` bits of the byte before them. */
static void wire_pack(wire_codec *w, ptrdiff_t start, ptrdiff_t used) {
  for (ptrdiff_t at = start; used > 0 && !w->is_full && at < wire_here(w); at++) {
    w->memory[at - 1] |= (uint8_t)(w->memory[at] >> used);
    w->memory[at] = (uint8_t)(w->memory[at] << (8 - used));
  }
}

/** The bytes of a checksum that covers itself count as zeros. */
static inline uint8_t wire_covered(proto_wire_bytes bytes, size_t at, size_t hole, size_t hole_size) {
  return at - hole < hole_size ? 0 : bytes.data[at];
}

/** Returns a copy with zeros in place of a checksum that covers itself, or NULL if the arena is too small. */
static const uint8_t *wire_zeroed(wire_codec *w, proto_wire_bytes bytes, size_t hole, size_t hole_size) {
  uint8_t *copy = wire_take_bytes(w, bytes.size);
  for (size_t at = 0; copy != NULL && at < bytes.size; at++) copy[at] = wire_covered(bytes, at, hole, hole_size);
  return copy;
}

static uint64_t wire_reversed(uint64_t value, int bits) {
  uint64_t reversed = 0;
  for (; bits > 0; bits--, value >>= 1) reversed = reversed << 1 | (value & 1);
  return reversed;
}

/** `size_of` encodes into so many bytes of the stack, because the schema's own functions read the frame. */
#ifndef PROTO_WIRE_SIZE_OF_ROOM
#define PROTO_WIRE_SIZE_OF_ROOM 4096
#endif

/** The most bytes that a checksum of the schema's own functions can have. */
#define WIRE_SUM_MAX 64

static proto_wire_bytes wire_own_sum(size_t (*compute)(proto_wire_bytes, uint8_t *), proto_wire_bytes bytes,
                                     uint8_t *room) {
  return wire_bytes(room, (ptrdiff_t)compute(bytes, room));
}
