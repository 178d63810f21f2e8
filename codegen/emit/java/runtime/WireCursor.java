package runtime;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads values of variable size. A method has one result, so readers leave the end of their value in {@link #next}. */
final class WireCursor {
  int next;

  static boolean refuses(Consumer<WireCursor> decoder) {
    try {
      decoder.accept(new WireCursor());
      return false;
    } catch (WireException error) {
      return true;
    }
  }

  long varint(byte[] data, int at, int end, int bits, String path) {
    long value = 0;
    for (int offset = at, shift = 0; offset < end; shift += 7) {
      int part = WireBytes.u8(data, offset++);
      if (shift + 7 >= bits && part >> (bits - shift) != 0) {
        String largest = Long.toUnsignedString(-1L >>> (64 - bits));
        throw WireErrors.outOfRange(path, at, "too long", "the largest is " + largest);
      }
      value |= (part & 0x7fL) << shift;
      if (part < 0x80) {
        next = offset;
        return value;
      }
    }
    throw WireErrors.truncatedValue(path, at, end, end + 1 - at);
  }

  long zigzag(byte[] data, int at, int end, int bits, String path) {
    long value = varint(data, at, end, bits, path);
    return value >>> 1 ^ -(value & 1);
  }

  /** Reads a number whose largest values announce longer forms with these sizes. A size of 0 refuses its value. */
  long longer(byte[] data, int at, int end, String path, int size, int... sizes) {
    int start = at + Math.abs(size);
    if (start > end) {
      throw WireErrors.truncatedValue(path, at, end, start - at);
    }
    next = start;
    long first = WireBytes.unsigned(data, at, size);
    long least = (1L << 8 * Math.abs(size)) - sizes.length;
    if (first < least) {
      return first;
    }
    int form = sizes[(int) (first - least)];
    if (form == 0) {
      throw WireErrors.outOfRange(path, at, Long.toString(first), "which is not allowed");
    }
    next += Math.abs(form);
    if (next > end) {
      throw WireErrors.truncatedValue(path, at, end, next - at);
    }
    return WireBytes.safeUnsigned(WireBytes.unsigned(data, start, form), path, start);
  }

  <T> T custom(Function<ByteBuffer, T> reader, byte[] data, int at, int end, String path) {
    ByteBuffer frame = ByteBuffer.wrap(data, at, end - at).asReadOnlyBuffer();
    T value;
    try {
      value = reader.apply(frame);
    } catch (RuntimeException error) {
      throw WireErrors.refusedByFunction(path, at, error);
    }
    next = frame.position();
    if (value == null || next < at || next > end) {
      throw WireErrors.invalidValue(path, at, value + " up to byte " + next, "a value within its bytes");
    }
    return value;
  }
}
