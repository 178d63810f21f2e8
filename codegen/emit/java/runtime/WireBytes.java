package runtime;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads numbers, strings and bits from a frame. Callers have checked the bounds. */
final class WireBytes {
  static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** The length of the largest array that every JVM can allocate. */
  static final int SIZE_MAX = Integer.MAX_VALUE - 8;

  /** The largest integer that every language holds without loss. */
  private static final long SAFE_MAX = (1L << 53) - 1;

  private WireBytes() {}

  static int u8(byte[] data, int at) {
    return data[at] & 0xff;
  }

  static int u16(byte[] data, int at) {
    return (short) SHORTS.get(data, at) & 0xffff;
  }

  static int u16le(byte[] data, int at) {
    return Integer.reverseBytes(u16(data, at)) >>> 16;
  }

  static long u32(byte[] data, int at) {
    return Integer.toUnsignedLong((int) INTS.get(data, at));
  }

  static long u32le(byte[] data, int at) {
    return Integer.toUnsignedLong(Integer.reverseBytes((int) INTS.get(data, at)));
  }

  static long u64(byte[] data, int at) {
    return (long) LONGS.get(data, at);
  }

  static long u64le(byte[] data, int at) {
    return Long.reverseBytes(u64(data, at));
  }

  /** Reads a number of up to eight bytes. A negative size means that the lowest byte comes first. */
  static long unsigned(byte[] data, int at, int size) {
    long value = 0;
    for (int index = 0; index < Math.abs(size); index++) {
      value = value << 8 | u8(data, size < 0 ? at - size - 1 - index : at + index);
    }
    return value;
  }

  static long signed(long value, int bits) {
    return value << (64 - bits) >> (64 - bits);
  }

  static long safeUnsigned(long value, String path, int at) {
    if (value >>> 53 != 0) {
      throw unsafeInteger(value, false, path, at);
    }
    return value;
  }

  static long safeSigned(long value, String path, int at) {
    if (value < -SAFE_MAX || value > SAFE_MAX) {
      throw unsafeInteger(value, value < 0, path, at);
    }
    return value;
  }

  private static WireException unsafeInteger(long value, boolean isNegative, String path, int at) {
    return isNegative
        ? WireErrors.outOfRange(path, at, Long.toString(value), "the smallest safe integer is " + -SAFE_MAX)
        : WireErrors.outOfRange(path, at, Long.toUnsignedString(value), "the largest safe integer is " + SAFE_MAX);
  }

  /** Turns an unsigned number into a length. A length that no frame has stays too large. */
  static long lengthOf(long value) {
    return value >>> 53 == 0 ? value : SAFE_MAX + 1;
  }

  static long clamped(long value, long limit) {
    return Math.clamp(value, -limit, limit);
  }

  static boolean flag(long value, String path, int at) {
    if (value > 1) {
      throw WireErrors.outOfRange(path, at, Long.toString(value), "a flag is 0 or 1");
    }
    return value == 1;
  }

  static int bit(boolean value) {
    return value ? 1 : 0;
  }

  static long bigBits(byte[] data, int at, int offset, int bits) {
    long value = 0;
    for (int bit = offset; bit < offset + bits; bit++) {
      value = value << 1 | data[at + (bit >> 3)] >> (7 - (bit & 7)) & 1;
    }
    return value;
  }

  static long littleBits(byte[] data, int at, int offset, int bits) {
    long value = 0;
    for (int bit = offset + bits - 1; bit >= offset; bit--) {
      value = value << 1 | data[at + (bit >> 3)] >> (bit & 7) & 1;
    }
    return value;
  }

  /** Returns the offset of the byte that contains a bit. Bits count from the byte {@code from}. */
  static int byteOfBit(int from, int bit) {
    return from + (advanceBits(bit, 0) >> 3);
  }

  static int advanceBits(int bit, int bytes) {
    if (bit < 0 || bit + 8L * bytes > Integer.MAX_VALUE) {
      throw WireErrors.frameTooLarge("has more packed bits in a row than an int can count");
    }
    return bit + 8 * bytes;
  }

  /** Returns bytes that begin after the used bits of a byte. Errors report {@code path} and {@code start}. */
  static byte[] unpack(byte[] data, int at, int used, int end, long size, String path, int start) {
    long needed = size + Math.min(used, 1);
    if (needed > end - at) {
      throw WireErrors.truncatedValue(path, start, end, at - start + needed);
    }
    byte[] bytes = slice(data, at, at + (int) size);
    for (int index = 0; used > 0 && index < bytes.length; index++) {
      bytes[index] = (byte) (u16(data, at + index) >> (8 - used));
    }
    return bytes;
  }

  static byte[] slice(byte[] data, int from, int to) {
    return Arrays.copyOfRange(data, from, to);
  }

  static byte[] zeroExtended(byte[] data, int from, int to, int size) {
    byte[] bytes = new byte[size];
    System.arraycopy(data, from, bytes, 0, Math.min(size, to - from));
    return bytes;
  }

  /** Returns a copy with zeros in place of a checksum that covers itself. */
  static byte[] zeroed(byte[] data, int from, int to, int at, int size) {
    byte[] bytes = slice(data, from, to);
    Arrays.fill(bytes, at - from, at - from + size, (byte) 0);
    return bytes;
  }

  static boolean hasBytes(byte[] data, int at, byte[] expected) {
    return Arrays.equals(data, at, at + expected.length, expected, 0, expected.length);
  }

  static boolean hasByte(byte[] data, int wanted) {
    return endAtFirst(data, 0, data.length, wanted) < data.length;
  }

  static boolean endsWith(byte[] data, int wanted) {
    return data.length > 0 && u8(data, data.length - 1) == wanted;
  }

  static int aligned(int at, int unit) {
    return at + (unit - at % unit) % unit;
  }

  static int trimEnd(byte[] data, int from, int to, int filler) {
    int end = to;
    while (end > from && u8(data, end - 1) == filler) {
      end--;
    }
    return end;
  }

  /** Returns the offset of the first terminator, or {@code to} if there is none. */
  static int endAtFirst(byte[] data, int from, int to, int terminator) {
    int at = from;
    while (at < to && u8(data, at) != terminator) {
      at++;
    }
    return at;
  }

  static int find(byte[] data, int from, int to, int terminator, String path) {
    int at = endAtFirst(data, from, to, terminator);
    if (at >= to) {
      throw WireErrors.truncatedValue(path, from, to, to - from + 1);
    }
    return at;
  }

  /** Returns the offset of the first zero code unit of UTF-16, or the end of the last complete unit. */
  static int findZeroUnit(byte[] data, int from, int to) {
    int at = from;
    while (at + 2 <= to && u16(data, at) != 0) {
      at += 2;
    }
    return at;
  }

  static String utf8(byte[] data, int from, int to, String path, int at) {
    String text = lenientUtf8(data, from, to);
    // The JDK replaces invalid bytes with U+FFFD, which a valid string can also contain.
    if (text.indexOf(0xfffd) >= 0 && !Arrays.equals(WireValues.utf8Bytes(text), slice(data, from, to))) {
      throw WireErrors.invalidUtf8(path, at);
    }
    return text;
  }

  static String lenientUtf8(byte[] data, int from, int to) {
    return new String(data, from, to - from, StandardCharsets.UTF_8);
  }
}
