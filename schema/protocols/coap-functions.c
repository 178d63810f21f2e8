// The generator copies these definitions into coap.h and coap.c.

/** A class of three bits and a detail of five, as people write them: 4.04. */
typedef coap_wire_text coap_code_value;

typedef struct {
  uint64_t number;
  coap_wire_bytes value;
} coap_numbered_option;

/** The options go by rising number. */
typedef struct {
  const coap_numbered_option *items;
  size_t count;
} coap_options_value;

/** A payload is never empty. */
typedef coap_wire_bytes coap_payload_value;

static ptrdiff_t read_code_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, coap_code_value *code) {
  uint8_t *text = at < end ? wire_take_bytes(w, 4) : NULL;
  if (text == NULL) return WIRE_FAILED;
  const int detail = w->data[at] & 31;
  text[0] = (uint8_t)('0' + (w->data[at] >> 5));
  text[1] = '.';
  text[2] = (uint8_t)('0' + detail / 10);
  text[3] = (uint8_t)('0' + detail % 10);
  *code = wire_text(text, 4);
  return at + 1;
}

static bool write_code_value(wire_codec *w, const coap_code_value *code) {
  if (code->size != 4 || code->data[1] != '.') return false;
  const uint32_t kind = (uint32_t)(code->data[0] - '0'), tens = (uint32_t)(code->data[2] - '0'),
                 ones = (uint32_t)(code->data[3] - '0');
  if (kind > 7 || tens > 3 || ones > 9 || tens * 10 + ones > 31) return false;
  wire_put8(w, kind << 5 | (tens * 10 + ones));
  return true;
}

/** Returns the number that four bits and the bytes at `at` stand for, and passes these bytes. */
static ptrdiff_t read_extended(const uint8_t *data, ptrdiff_t *at, ptrdiff_t end, int bits) {
  if (bits < 13) return bits;
  if (bits == 15 || bits - 12 > end - *at) return WIRE_FAILED;
  *at += bits - 12;
  return bits == 13 ? data[*at - 1] + 13 : wire_big16(data + *at - 2) + 269;
}

/** Turns an option into the one that follows it, and returns its end. */
static ptrdiff_t read_next_option(const uint8_t *data, ptrdiff_t at, ptrdiff_t end, coap_numbered_option *option) {
  const uint8_t head = data[at++];
  const ptrdiff_t step = read_extended(data, &at, end, head >> 4);
  const ptrdiff_t size = read_extended(data, &at, end, head & 15);
  if (step < 0 || size < 0 || size > end - at) return WIRE_FAILED;
  option->number += (uint64_t)step;
  option->value = wire_bytes(data + at, size);
  return at + size;
}

/** Reads up to the end, or to the byte ff before the payload. The first pass counts the options. */
static ptrdiff_t read_options_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, coap_options_value *options) {
  coap_numbered_option option = {0};
  for (ptrdiff_t next = at; next < end && w->data[next] != 0xff; options->count++)
    if ((next = read_next_option(w->data, next, end, &option)) < 0) return WIRE_FAILED;
  if (options->count == 0) return at;
  coap_numbered_option *items = wire_take(w, options->count, sizeof option, _Alignof(coap_numbered_option));
  if (items == NULL) return WIRE_FAILED;
  option.number = 0;
  for (size_t index = 0; index < options->count; items[index++] = option)
    at = read_next_option(w->data, at, end, &option);
  options->items = items;
  return at;
}

static uint32_t four_bits_of(uint32_t number) { return number < 13 ? number : number < 269 ? 13 : 14; }

static void write_extended(wire_codec *w, uint32_t number) {
  if (four_bits_of(number) == 13) wire_put8(w, number - 13);
  if (four_bits_of(number) == 14) wire_put_big16(w, number - 269);
}

static bool write_options_value(wire_codec *w, const coap_options_value *options) {
  uint64_t last = 0;
  for (size_t index = 0; index < options->count; index++) {
    const coap_numbered_option *option = &options->items[index];
    // Four bits and two bytes hold no more.
    if (option->number < last || option->number - last > 0xffff + 269 || option->value.size > 0xffff + 269)
      return false;
    const uint32_t step = (uint32_t)(option->number - last), size = (uint32_t)option->value.size;
    wire_put8(w, four_bits_of(step) << 4 | four_bits_of(size));
    write_extended(w, step);
    write_extended(w, size);
    wire_put(w, option->value.data, size);
    last = option->number;
  }
  return true;
}

static ptrdiff_t read_payload_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, coap_payload_value *payload) {
  if (end - at < 2) return WIRE_FAILED;
  *payload = wire_bytes(w->data + at + 1, end - at - 1);
  return end;
}

static bool write_payload_value(wire_codec *w, const coap_payload_value *payload) {
  if (payload->size == 0) return false;
  wire_put8(w, 0xff);
  wire_put(w, payload->data, payload->size);
  return true;
}
