// What a driver knows about a schema. tables.ts writes the tables, and c-driver.ts the file that includes them.

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef enum { AS_NUMBER, AS_FLOAT, AS_ARRAY, AS_VIEW, AS_LIST, AS_MAP, AS_OPTION, AS_RECORD, AS_UNION } type_kind;

typedef struct {
  size_t offset;
  int type;
  bool is_boxed;
} type_member;

/** The layout of a type. The only member of a list is its element, and that of a map the value in its entry. */
typedef struct {
  type_kind kind;
  /** `other_size` is that of an element or entry, or of the member `type` of a union. */
  size_t size, other_size;
  int count;
  const type_member *members;
} type_layout;

typedef WIRE(code)
    stream_function(void *reader, WIRE(arena) * arena, void *message, uint32_t *version, WIRE(error) * error);

typedef struct {
  int type;
  WIRE(code) (*decode)(const uint8_t *, size_t, WIRE(arena) *, void *, uint32_t *, WIRE(error) *);
  WIRE(code) (*encode)(const void *, uint32_t, uint8_t *, size_t, size_t *, WIRE(error) *);
  WIRE(code) (*size_of)(const void *, uint32_t, size_t *, WIRE(error) *);
  /** What the header promises, or SIZE_MAX. */
  size_t (*arena_for)(size_t), arena_max, frame_max, line_max;
  stream_function *next, *find, *open;
} family_table;

/** Ends the program, so that the fuzzer keeps the input. */
#define REQUIRE(condition) ((condition) ? (void)0 : (fprintf(stderr, "not true: %s\n", #condition), abort()))
