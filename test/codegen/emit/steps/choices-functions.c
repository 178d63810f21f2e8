/** The text stands on the wire from back to front, in ASCII. */
typedef choices_wire_text choices_backwards_value;

static ptrdiff_t read_backwards_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, choices_backwards_value *text) {
  if (at >= end || w->data[at] >= end - at) return WIRE_FAILED;
  const ptrdiff_t last = at + w->data[at];
  uint8_t *letters = wire_take_bytes(w, 2u * w->data[at]);
  if (letters == NULL) return WIRE_FAILED;
  size_t size = 0;
  for (ptrdiff_t next = last; next > at; next--) size += wire_set_character(letters + size, w->data[next]);
  *text = wire_text(letters, (ptrdiff_t)size);
  return last + 1;
}

static bool write_backwards_value(wire_codec *w, const choices_backwards_value *text) {
  uint8_t letters[255];
  size_t count = 0;
  for (size_t at = 0, step; at < text->size; at += step) {
    uint32_t character;
    step = wire_character((const uint8_t *)text->data + at, text->size - at, &character);
    if (step == 0 || count == sizeof letters) return false;
    letters[count++] = (uint8_t)character;
  }
  wire_put8(w, (uint32_t)count);
  while (count > 0) wire_put8(w, letters[--count]);
  return true;
}

/** Gives the xor of both halves of all bytes. */
static size_t compute_xor(choices_wire_bytes bytes, uint8_t *sum) {
  for (size_t at = 0; at < bytes.size; at++) sum[at & 1] ^= bytes.data[at];
  return 2;
}
