package runtime;

import java.nio.ByteBuffer;

/** The bytes of a stream that no frame has taken. It grows with the bytes that arrive, not with announced sizes. */
final class WireQueue {
  /** A buffer up to this size is kept for the next frames. */
  private static final int KEPT_BYTES = 64 << 10;

  boolean isEnded;

  /** The size of a first frame that has been reported as invalid, and is dropped when it is complete. */
  int refusedSize;

  /** Whether the bytes up to the next delimiter of a line have been reported as too many. */
  boolean isOverlong;

  private byte[] data = new byte[0];
  private int start;
  private int end;
  private long position;

  int size() {
    return end - start;
  }

  /** Returns the offset of the first byte in the stream. */
  long position() {
    return position;
  }

  int get(int index) {
    return data[start + index] & 0xff;
  }

  byte[] copy(int count) {
    return WireBytes.slice(data, start, start + count);
  }

  /** Returns the first index of some bytes, or -1. */
  int indexOf(byte[] wanted, int from) {
    for (int at = start + from; at <= end - wanted.length; at++) {
      if (data[at] == wanted[0] && WireBytes.hasBytes(data, at, wanted)) {
        return at - start;
      }
    }
    return -1;
  }

  void push(ByteBuffer chunk) {
    int count = chunk.remaining();
    if (count > data.length - end) {
      resize((long) size() + count);
    }
    chunk.get(data, end, count);
    end += count;
  }

  void drop(int count) {
    start += count;
    position += count;
    // An idle connection must not keep a large frame in memory.
    if (data.length > KEPT_BYTES && size() < data.length / 8) {
      resize(size());
    }
  }

  /** Leaves as much space as it moves bytes, so that the work for a stream is linear. */
  private void resize(long needed) {
    if (needed > WireBytes.SIZE_MAX) {
      throw WireErrors.frameTooLarge("is among " + needed + " unread bytes, which no array can hold");
    }
    int capacity = (int) Math.min(needed + size(), WireBytes.SIZE_MAX);
    byte[] target = capacity <= data.length && data.length <= KEPT_BYTES ? data : new byte[capacity];
    System.arraycopy(data, start, target, 0, size());
    data = target;
    end -= start;
    start = 0;
  }
}
