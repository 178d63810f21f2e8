// The generator copies these definitions into ntp.h and ntp.c.

/** The value has zeros at its end, up to a multiple of four bytes. */
typedef struct {
  uint16_t type;
  ntp_wire_bytes value;
} ntp_extension_field;

typedef struct {
  const ntp_extension_field *items;
  size_t count;
} ntp_extension_fields_value;

static bool is_extension_length(size_t length) { return length >= 16 && length <= 0xffff && length % 4 == 0; }

/** Goes on as long as more bytes are left than the longest MAC has. The first pass counts the fields. */
static ptrdiff_t read_extension_fields_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end,
                                             ntp_extension_fields_value *fields) {
  for (ptrdiff_t next = at; end - next > 24; fields->count++) {
    const uint16_t length = wire_big16(w->data + next + 2);
    if (!is_extension_length(length) || length > end - next) return WIRE_FAILED;
    next += length;
  }
  if (fields->count == 0) return at;
  ntp_extension_field *items = wire_take(w, fields->count, sizeof *items, _Alignof(ntp_extension_field));
  if (items == NULL) return WIRE_FAILED;
  for (size_t index = 0; index < fields->count; index++) {
    const uint16_t length = wire_big16(w->data + at + 2);
    items[index] = (ntp_extension_field){wire_big16(w->data + at), wire_bytes(w->data + at + 4, length - 4)};
    at += length;
  }
  fields->items = items;
  return at;
}

static bool write_extension_fields_value(wire_codec *w, const ntp_extension_fields_value *fields) {
  for (size_t index = 0; index < fields->count; index++) {
    const ntp_extension_field *field = &fields->items[index];
    if (!is_extension_length(4 + field->value.size)) return false;
    wire_put_big16(w, field->type);
    wire_put_big16(w, (uint32_t)(4 + field->value.size));
    wire_put(w, field->value.data, field->value.size);
  }
  return true;
}
