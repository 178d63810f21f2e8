// Answers each line of its input with a line of JSON. A task is `F family "frame"` or `M family version message`, with
// the form of values that c-value.ts describes.

#include "calls.h"

/** The rest of the line. */
static const char *input;

/** Passes the punctuation before a value, and the character `mark` if it comes next. */
static bool accept(char mark) {
  input += strspn(input, " ,:");
  return *input == mark && input++;
}

static uint64_t read_number(void) {
  char *end;
  accept('"');
  const uint64_t number = strtoull(input, &end, 16);
  input = end + (*end == '"');
  return number;
}

static WIRE(bytes) read_bytes(void) {
  REQUIRE(accept('"'));
  const size_t size = (size_t)(strchr(input, '"') - input) / 2;
  uint8_t *bytes = size == 0 ? NULL : reserve(size);
  for (size_t at = 0; at < 2 * size; at++, input++)
    bytes[at / 2] = (uint8_t)(bytes[at / 2] << 4 | (*input <= '9' ? *input - '0' : *input - 'a' + 10));
  input++;
  return (WIRE(bytes)){bytes, size};
}

static void print_bytes(const void *bytes, size_t size) {
  putchar('"');
  for (size_t at = 0; at < 2 * size; at++)
    putchar("0123456789abcdef"[((const uint8_t *)bytes)[at / 2] >> (~at & 1) * 4 & 15]);
  putchar('"');
}

/** Where a number of `size` bytes lies within a uint64_t. */
static void *low_bytes(uint64_t *number, size_t size) {
  return (char *)number + (*(const char *)&(const int){1} == 1 ? 0 : 8 - size);
}

static uint64_t load(const void *value, size_t size) {
  uint64_t number = 0;
  memcpy(low_bytes(&number, size), value, size);
  return number;
}

static void read_value(int type, char *value);

static void read_member(const type_member *member, char *owner) {
  char *value = owner + member->offset;
  if (member->is_boxed) value = *(char **)(void *)value = reserve(layouts[member->type].size);
  read_value(member->type, value);
}

static void read_list(const type_layout *layout, char *value) {
  WIRE(bytes) list = {NULL, read_number()};
  char *item = list.size == 0 ? NULL : reserve(list.size * layout->other_size);
  list.data = (const uint8_t *)item;
  for (size_t index = 0; index < list.size; index++, item += layout->other_size) {
    if (layout->kind == AS_MAP) memcpy(item, (WIRE(bytes)[]){read_bytes()}, sizeof list);
    read_member(layout->members, item);
  }
  memcpy(value, &list, sizeof list);
}

static void read_value(int type, char *value) {
  const type_layout *layout = &layouts[type];
  if (layout->kind <= AS_FLOAT) {
    memcpy(value, low_bytes(&(uint64_t){read_number()}, layout->size), layout->size);
  } else if (layout->kind <= AS_VIEW) {
    const WIRE(bytes) bytes = read_bytes();
    memcpy(value, layout->kind == AS_VIEW ? (const void *)&bytes : bytes.data, layout->size);
  } else {
    REQUIRE(accept('['));
    if (accept(']')) return;
    if (layout->kind <= AS_MAP) read_list(layout, value);
    for (int index = 0; layout->kind == AS_RECORD && index < layout->count; index++)
      read_member(&layout->members[index], value);
    if (layout->kind == AS_OPTION || layout->kind == AS_UNION) {
      uint64_t number = layout->kind == AS_OPTION ? 1 : read_number();
      memcpy(value, low_bytes(&number, layout->other_size), layout->other_size);
      read_member(&layout->members[number - 1], value);
    }
    REQUIRE(accept(']'));
  }
}

static void print_value(int type, const char *value);

static void print_member(const type_member *member, const char *owner) {
  const char *value = owner + member->offset;
  if (member->is_boxed) value = *(const char *const *)(const void *)value;
  if (value == NULL)
    printf("[]");
  else
    print_value(member->type, value);
}

static void print_list(const type_layout *layout, const char *value) {
  WIRE(bytes) list, key;
  memcpy(&list, value, sizeof list);
  if (list.size > 0) printf("\"%zx\"", list.size);
  for (size_t index = 0; index < list.size; index++) {
    const char *item = (const char *)list.data + index * layout->other_size;
    putchar(',');
    if (layout->kind == AS_MAP) {
      memcpy(&key, item, sizeof key);
      print_bytes(key.data, key.size);
      putchar(',');
    }
    print_member(layout->members, item);
  }
}

static void print_value(int type, const char *value) {
  const type_layout *layout = &layouts[type];
  if (layout->kind <= AS_FLOAT) {
    uint64_t number = load(value, layout->size);
    const uint64_t infinity = layout->size == 4 ? 0x7f800000 : UINT64_C(0x7ff) << 52;
    // Every NaN becomes the usual one.
    if (layout->kind == AS_FLOAT && (number & (infinity | (infinity - 1))) > infinity)
      number = infinity | infinity >> 1;
    printf("\"%" PRIx64 "\"", number);
  } else if (layout->kind <= AS_VIEW) {
    WIRE(bytes) bytes = {(const uint8_t *)value, layout->size};
    if (layout->kind == AS_VIEW) memcpy(&bytes, value, sizeof bytes);
    print_bytes(bytes.data, bytes.size);
  } else {
    putchar('[');
    if (layout->kind <= AS_MAP) print_list(layout, value);
    for (int index = 0; layout->kind == AS_RECORD && index < layout->count; index++) {
      if (index > 0) putchar(',');
      print_member(&layout->members[index], value);
    }
    const uint64_t number = layout->kind == AS_OPTION || layout->kind == AS_UNION ? load(value, layout->other_size) : 0;
    if (number > 0 && layout->kind == AS_UNION) printf("\"%" PRIx64 "\",", number);
    if (number > 0) print_member(&layout->members[number - 1], value);
    putchar(']');
  }
}

/** Prints the frame or the error. */
static void print_outcome(outcome found) {
  if (found.code == CODE(OK)) {
    printf("\"hex\":");
    print_bytes(found.frame, found.size);
    return;
  }
  printf("\"code\":\"%s\",\"offset\":%zu,\"path\":", WIRE(code_name)(found.code), found.error.offset);
  print_bytes(found.error.path, strlen(found.error.path));
}

/** Decodes a frame, and encodes its message again. */
static void answer_frame(const family_table *family) {
  const WIRE(bytes) frame = read_bytes();
  outcome found = decode(family, frame.data, frame.size);
  if (found.code == CODE(OK)) {
    printf("\"version\":%" PRIu32 ",\"frameMax\":%zu,\"message\":", found.version, family->frame_max);
    print_value(family->type, found.message);
    putchar(',');
    found = encode(family, found.message, found.version);
  }
  print_outcome(found);
}

static void answer_message(const family_table *family) {
  const uint32_t version = (uint32_t)read_number();
  char *message = reserve(layouts[family->type].size);
  read_value(family->type, message);
  print_outcome(encode(family, message, version));
}

#ifdef STREAM_TASKS
#include STREAM_TASKS
#endif

int main(void) {
  char *line = NULL;
  for (size_t room = 0; getline(&line, &room, stdin) > 0; release()) {
    input = line + 1;
    const family_table *family = &families[read_number()];
    putchar('{');
    if (line[0] == 'F') answer_frame(family);
    if (line[0] == 'M') answer_message(family);
#if defined(STREAM_TASKS) && HAS_STREAMS
    if (line[0] == 'S') answer_stream(family);
#endif
    puts("}");
    fflush(stdout);
  }
  free(line);
  return 0;
}
