// The generator copies these definitions into dns.h and dns.c. They use private functions of the codec for text
// (wire_encoding, wire_encoded, wire_character, wire_read_text), so a copy of this file may not fit a later hawser.

/** A name has no dot at its end, and the root is empty. A backslash stands before a dot or backslash in a label. */
typedef dns_wire_text dns_domain_name_value;

/** A name that is written without a pointer. */
typedef dns_wire_text dns_full_name_value;

/** It takes no bytes, and lets a flag be a field that messages may leave out. */
typedef bool dns_is_set_value;

/** The most bytes of a name without pointers. */
#define NAME_SIZE_MAX 255

/** The labels are utf-8-escaped, so any bytes come back as they were. */
static const wire_encoding label_encoding = {NULL, 0};

/**
 * Reads labels with their lengths, up to an empty one. The last ones can be a pointer to where the same stand already.
 * Gives the name as it would be without pointers, and returns where it ends in the frame.
 */
static ptrdiff_t expand_name(const uint8_t *data, ptrdiff_t at, ptrdiff_t end, uint8_t *labels, size_t *size) {
  ptrdiff_t after = -1;
  *size = 0;
  for (int pointers = 0; at < end;) {
    const uint8_t length = data[at];
    if (length >= 0xc0) {
      const ptrdiff_t target = end - at < 2 ? at : wire_big16(data + at) & 0x3fff;
      // Pointers lead to earlier bytes, so every name ends. Without their limit it could lead through all other names.
      if (target >= at || ++pointers > 127) break;
      if (after < 0) after = at + 2;
      end = at;
      at = target;
      continue;
    }
    if (length > 63 || length >= end - at || *size + length >= NAME_SIZE_MAX) break;
    memcpy(labels + *size, data + at, 1u + length);
    *size += 1u + length;
    at += 1 + length;
    if (length == 0) return after < 0 ? at : after;
  }
  return WIRE_FAILED;
}

static ptrdiff_t read_domain_name_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, dns_domain_name_value *name) {
  uint8_t labels[NAME_SIZE_MAX], letters[2 * NAME_SIZE_MAX] = {0};
  size_t size;
  ptrdiff_t count = 0;
  const ptrdiff_t after = expand_name(w->data, at, end, labels, &size);
  if (after < 0) return WIRE_FAILED;
  for (const uint8_t *label = labels; *label != 0; label += 1 + *label) {
    if (count > 0) letters[count++] = '.';
    for (int index = 1; index <= *label; index++) {
      if (label[index] == '.' || label[index] == '\\') letters[count++] = '\\';
      letters[count++] = label[index];
    }
  }
  return wire_read_text(w, &label_encoding, wire_bytes(letters, count), at, name) < 0 ? WIRE_FAILED : after;
}

static ptrdiff_t read_full_name_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, dns_full_name_value *name) {
  return read_domain_name_value(w, at, end, name);
}

/** Turns a name into labels with their lengths. `labels` begins as zeros. Returns false if the text is no name. */
static bool split_name(dns_wire_text name, uint8_t *labels) {
  const uint8_t *text = (const uint8_t *)name.data;
  size_t label = 0, size = 1;
  for (size_t at = 0, step; at < name.size; at += step) {
    uint32_t character;
    uint8_t letters[4];
    const bool is_escaped = text[at] == '\\';
    if (is_escaped && (++at == name.size || (text[at] != '.' && text[at] != '\\'))) return false;
    if ((step = wire_character(text + at, name.size - at, &character)) == 0) return false;
    const size_t count = wire_encoded(&label_encoding, letters, character);
    if (size + count >= NAME_SIZE_MAX) return false;
    if (character == '.' && !is_escaped) {
      if (labels[label] == 0) return false;
      label = size;
    } else {
      if (labels[label] + count > 63) return false;
      labels[label] = (uint8_t)(labels[label] + count);
      memcpy(labels + size, letters, count);
    }
    size += count;
  }
  return name.size == 0 || labels[label] != 0;
}

/** One bit for each offset that a pointer can hold says whether a label begins there. */
typedef struct {
  uint8_t starts[0x4000 / 8];
} writer_memory;

/** Says whether the name that an encoder has written at `at` has these labels. */
static bool is_name_at(dns_wire_bytes frame, size_t at, const uint8_t *labels) {
  while (at < frame.size) {
    if (frame.data[at] >= 0xc0) at = wire_big16(frame.data + at) & 0x3fffu;
    if (frame.data[at] != *labels || memcmp(frame.data + at, labels, 1u + *labels) != 0) return false;
    if (*labels == 0) return true;
    at += 1u + *labels;
    labels += 1 + *labels;
  }
  return false;
}

/** Returns where the frame first has a name, or -1. */
static ptrdiff_t find_name(dns_wire_bytes frame, const writer_memory *memory, const uint8_t *labels) {
  for (size_t first = 0; first < frame.size && first < 0x4000; first += 8)
    for (size_t at = first, bits = memory->starts[first / 8]; bits != 0; at++, bits >>= 1)
      if ((bits & 1) != 0 && is_name_at(frame, at, labels)) return (ptrdiff_t)at;
  return -1;
}

static bool write_name(wire_codec *w, dns_wire_text name, writer_memory *memory, bool is_full) {
  uint8_t labels[NAME_SIZE_MAX] = {0};
  if (!split_name(name, labels)) return false;
  for (const uint8_t *label = labels; *label != 0; label += 1 + *label) {
    const ptrdiff_t at = wire_here(w), known = is_full ? -1 : find_name(wire_written(w, 0, at), memory, label);
    if (known >= 0) {
      wire_put_big16(w, 0xc000 | (uint32_t)known);
      return true;
    }
    if (at < 0x4000) memory->starts[at / 8] |= (uint8_t)(1 << at % 8);
    wire_put(w, label, 1u + *label);
  }
  wire_put8(w, 0);
  return true;
}

static bool write_domain_name_value(wire_codec *w, const dns_domain_name_value *name, writer_memory *memory) {
  return write_name(w, *name, memory, false);
}

/** Later names can point to this one. */
static bool write_full_name_value(wire_codec *w, const dns_full_name_value *name, writer_memory *memory) {
  return write_name(w, *name, memory, true);
}

static ptrdiff_t read_is_set_value(wire_codec *w, ptrdiff_t at, ptrdiff_t end, dns_is_set_value *flag) {
  (void)w, (void)end;
  *flag = true;
  return at;
}

static bool write_is_set_value(wire_codec *w, const dns_is_set_value *flag, writer_memory *memory) {
  (void)w, (void)memory;
  return *flag;
}

/** Reads bytes in which names follow so many bytes and texts, with labels in place of pointers (RFC 3597, 4). */
static ptrdiff_t read_expanded(wire_codec *w, ptrdiff_t start, ptrdiff_t end, int before, int texts, int names,
                               dns_wire_bytes *bytes) {
  uint8_t labels[2 * NAME_SIZE_MAX];
  ptrdiff_t at = start + before;
  for (; texts > 0 && at < end; texts--) at += 1 + w->data[at];
  if (at > end) at = end;
  const size_t head = (size_t)(at - start);
  size_t middle = 0;
  for (size_t size; names > 0 && at < end; names--, middle += size)
    if ((at = expand_name(w->data, at, end, labels + middle, &size)) < 0) return WIRE_FAILED;
  const size_t tail = (size_t)(end - at);
  uint8_t *whole = wire_take_bytes(w, head + middle + tail);
  if (whole == NULL) return WIRE_FAILED;
  memcpy(whole, w->data + start, head);
  memcpy(whole + head, labels, middle);
  memcpy(whole + head + middle, w->data + at, tail);
  *bytes = wire_bytes(whole, (ptrdiff_t)(head + middle + tail));
  return end;
}

static bool write_expanded(wire_codec *w, const dns_wire_bytes *bytes, writer_memory *memory) {
  (void)memory;
  wire_put(w, bytes->data, bytes->size);
  return true;
}

/** The data of a record, with its names expanded. */
typedef dns_wire_bytes dns_data_with_name_value;

#define read_data_with_name_value(w, at, end, bytes) read_expanded(w, at, end, 0, 0, 1, bytes)
#define write_data_with_name_value write_expanded

/** The data of a record, with its names expanded. */
typedef dns_wire_bytes dns_data_with_two_names_value;

#define read_data_with_two_names_value(w, at, end, bytes) read_expanded(w, at, end, 0, 0, 2, bytes)
#define write_data_with_two_names_value write_expanded

/** The data of a record, with its names expanded. */
typedef dns_wire_bytes dns_data_with_number_and_name_value;

#define read_data_with_number_and_name_value(w, at, end, bytes) read_expanded(w, at, end, 2, 0, 1, bytes)
#define write_data_with_number_and_name_value write_expanded

/** The data of a record, with its names expanded. */
typedef dns_wire_bytes dns_signature_data_value;

#define read_signature_data_value(w, at, end, bytes) read_expanded(w, at, end, 18, 0, 1, bytes)
#define write_signature_data_value write_expanded

/** The data of a record, with its names expanded. */
typedef dns_wire_bytes dns_mapping_data_value;

#define read_mapping_data_value(w, at, end, bytes) read_expanded(w, at, end, 2, 0, 2, bytes)
#define write_mapping_data_value write_expanded

/** The data of a record, with its names expanded. */
typedef dns_wire_bytes dns_naming_authority_data_value;

#define read_naming_authority_data_value(w, at, end, bytes) read_expanded(w, at, end, 4, 3, 1, bytes)
#define write_naming_authority_data_value write_expanded
