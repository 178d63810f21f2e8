package runtime;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects the bytes of one frame. Callers have checked that each number fits. */
final class WireWriter {
  private byte[] data = new byte[64];
  private int size;

  /** Returns the offset of the next byte in the frame. */
  int size() {
    return size;
  }

  /** Returns the buffer, which is valid until the next write. */
  byte[] array() {
    return data;
  }

  byte[] finish() {
    return size == data.length ? data : Arrays.copyOf(data, size);
  }

  void u8(long value) {
    int at = claim(1);
    data[at] = (byte) value;
  }

  void u16(long value) {
    int at = claim(2);
    WireBytes.SHORTS.set(data, at, (short) value);
  }

  void u16le(long value) {
    u16(Integer.reverseBytes((int) value) >>> 16);
  }

  void u32(long value) {
    int at = claim(4);
    WireBytes.INTS.set(data, at, (int) value);
  }

  void u32le(long value) {
    u32(Integer.reverseBytes((int) value));
  }

  void u64(long value) {
    int at = claim(8);
    WireBytes.LONGS.set(data, at, value);
  }

  void u64le(long value) {
    u64(Long.reverseBytes(value));
  }

  /** Appends a number of up to eight bytes. A negative width means that the lowest byte comes first. */
  void unsigned(long value, int width) {
    int at = claim(Math.abs(width));
    if (width > 0 && data.length - at >= 8) {
      // One store is faster than a loop. The bytes after the number stay zero.
      WireBytes.LONGS.set(data, at, value << (64 - 8 * width));
    } else {
      unsignedAt(at, value, width);
    }
  }

  void unsignedAt(int at, long value, int width) {
    if (width == 4) {
      WireBytes.INTS.set(data, at, (int) value);
      return;
    }
    for (int index = 0; index < Math.abs(width); index++) {
      data[width < 0 ? at + index : at + width - 1 - index] = (byte) (value >>> 8 * index);
    }
  }

  void varint(long value) {
    varintAt(claim(1), value);
  }

  /** Writes into one reserved byte, and moves the later bytes if the number needs more. */
  void varintAt(int at, long value) {
    int more = (63 - Long.numberOfLeadingZeros(value | 1)) / 7;
    if (more > 0) {
      insert(at + 1, more);
    }
    for (int index = 0; index < more; index++) {
      data[at + index] = (byte) (value >>> 7 * index | 0x80);
    }
    data[at + more] = (byte) (value >>> 7 * more);
  }

  void zigzag(long value) {
    zigzagAt(claim(1), value);
  }

  void zigzagAt(int at, long value) {
    varintAt(at, value << 1 ^ value >> 63);
  }

  void longer(long value, int width, int... widths) {
    longerAt(claim(Math.abs(width)), value, width, widths);
  }

  /** Writes the shortest form of a number that {@link WireCursor#longer} reads. */
  void longerAt(int at, long value, int width, int... widths) {
    long least = (1L << 8 * Math.abs(width)) - widths.length;
    if (value < least) {
      unsignedAt(at, value, width);
      return;
    }
    int form = 0;
    while (8 * Math.abs(widths[form]) < 64 - Long.numberOfLeadingZeros(value | 1)) {
      form++;
    }
    unsignedAt(at, least + form, width);
    insert(at + Math.abs(width), Math.abs(widths[form]));
    unsignedAt(at + Math.abs(width), value, widths[form]);
  }

  void bytes(byte[] value) {
    bytesAt(claim(value.length), value);
  }

  /** Appends the remaining bytes of a buffer, and leaves its position unchanged. */
  void bytes(ByteBuffer value) {
    int at = claim(value.remaining());
    value.get(value.position(), data, at, value.remaining());
  }

  /** Also reserves the bytes that are known to follow, so that a frame with a large payload is allocated only once. */
  void bytes(byte[] value, int following) {
    if (value.length > data.length - size - following) {
      grow((long) value.length + following);
    }
    bytes(value);
  }

  void bytesAt(int at, byte[] value) {
    System.arraycopy(value, 0, data, at, value.length);
  }

  /** The deprecated method drops the high byte of each character. That is right for ASCII, and allocates nothing. */
  @SuppressWarnings("deprecation")
  void utf8(String value, int utf8Size) {
    if (utf8Size == value.length()) {
      int at = claim(utf8Size);
      value.getBytes(0, utf8Size, data, at);
    } else {
      bytes(WireValues.utf8Bytes(value));
    }
  }

  /** The bytes after the frame's end are always zero, so zeros need no write. */
  void fill(int count, int filler) {
    int at = claim(count);
    if (filler != 0) {
      Arrays.fill(data, at, size, (byte) filler);
    }
  }

  void trimZeros(int from) {
    size = WireBytes.trimEnd(data, from, size, 0);
  }

  /** Appends a number after the used bits of the last byte, and returns how many are used then. */
  int bigBits(int used, int bits, long value) {
    bigBitsAt(claimBits(used, bits), used, bits, value);
    return (used + bits) % 8;
  }

  int littleBits(int used, int bits, long value) {
    littleBitsAt(claimBits(used, bits), used, bits, value);
    return (used + bits) % 8;
  }

  void bigBitsAt(int at, int offset, int bits, long value) {
    for (int index = 0; index < bits; index++) {
      int bit = offset + bits - 1 - index;
      data[at + bit / 8] |= (byte) ((value >>> index & 1) << (7 - bit % 8));
    }
  }

  void littleBitsAt(int at, int offset, int bits, long value) {
    for (int index = 0; index < bits; index++) {
      int bit = offset + index;
      data[at + bit / 8] |= (byte) ((value >>> index & 1) << bit % 8);
    }
  }

  /** Shifts the bytes after {@code from} left, so that they follow the used bits of the byte before them. */
  void pack(int from, int used) {
    for (int at = from; used > 0 && at < size; at++) {
      data[at - 1] |= (byte) (WireBytes.u8(data, at) >> used);
      data[at] = (byte) (data[at] << (8 - used));
    }
  }

  private int claimBits(int used, int bits) {
    int shared = Math.min(used, 1);
    return claim((used + bits + 7) / 8 - shared) - shared;
  }

  private void insert(int at, int count) {
    int end = claim(count);
    System.arraycopy(data, at, data, at + count, end - at);
  }

  /** Extends the frame, and returns the offset of the new bytes. It can replace {@link #data}. */
  private int claim(int count) {
    int at = size;
    if (count > data.length - at) {
      grow(count);
    }
    size = at + count;
    return at;
  }

  private void grow(long count) {
    if (size + count > WireBytes.SIZE_MAX) {
      throw WireErrors.frameTooLarge("has at least " + (size + count) + " bytes, which no array can hold");
    }
    data = Arrays.copyOf(data, (int) Math.min(Math.max(size + count, 2L * data.length), WireBytes.SIZE_MAX));
  }
}
