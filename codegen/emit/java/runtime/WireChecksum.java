package runtime;

import java.util.zip.CRC32;

/** The checksums of the schema language. */
interface WireChecksum {
  long of(byte[] data, int from, int to);

  static WireChecksum crc32() {
    return (data, from, to) -> {
      CRC32 crc = new CRC32();
      crc.update(data, from, to - from);
      return crc.getValue();
    };
  }

  /** The register is always reversed, so one loop serves every width and both bit orders. */
  static WireChecksum crc(int width, long poly, long init, boolean refin, boolean refout, long xorout) {
    long[] table = new long[256];
    for (int index = 0; index < table.length; index++) {
      long rest = index;
      for (int bit = 0; bit < 8; bit++) {
        rest = rest >>> 1 ^ (rest & 1) * reversed(poly, width);
      }
      table[index] = rest;
    }
    return (data, from, to) -> {
      long register = reversed(init, width);
      for (int at = from; at < to; at++) {
        long next = refin ? data[at] : reversed(data[at], 8);
        register = register >>> 8 ^ table[(int) (register ^ next) & 0xff];
      }
      return (refout ? register : reversed(register, width)) ^ xorout;
    };
  }

  static WireChecksum sum(int width, long init, boolean isSubtracted) {
    return (data, from, to) -> {
      long sum = 0;
      for (int at = from; at < to; at++) {
        sum += data[at] & 0xff;
      }
      return (isSubtracted ? init - sum : init + sum) & -1L >>> (64 - width);
    };
  }

  static WireChecksum xor() {
    return (data, from, to) -> {
      int sum = 0;
      for (int at = from; at < to; at++) {
        sum ^= data[at];
      }
      return sum & 0xff;
    };
  }

  /** The low half is the sum of the bytes, and the high half is the sum of those sums. */
  static WireChecksum fletcher(int width, long modulus, long init) {
    return (data, from, to) -> {
      long low = init;
      long high = 0;
      for (int at = from; at < to; at++) {
        low = (low + (data[at] & 0xff)) % modulus;
        high = (high + low) % modulus;
      }
      return high << width / 2 | low;
    };
  }

  /** The checksum of IP, over big-endian words. */
  static WireChecksum internet() {
    return (data, from, to) -> {
      long sum = 0;
      for (int at = from; at < to; at++) {
        sum += (data[at] & 0xff) << ((at - from) % 2 == 0 ? 8 : 0);
      }
      while (sum > 0xffff) {
        sum = (sum & 0xffff) + (sum >> 16);
      }
      return 0xffff - sum;
    };
  }

  private static long reversed(long value, int width) {
    return Long.reverse(value) >>> (64 - width);
  }
}
