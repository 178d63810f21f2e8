package choices;

import java.nio.ByteBuffer;
import java.util.Map;

/** The custom functions of the schema. */
public final class Functions {
  private Functions() {}

  /** ASCII that is written from back to front. */
  public record Backwards(String text) {}

  static Backwards readBackwards(ByteBuffer frame) {
    char[] text = new char[frame.get() & 0xff];
    for (int index = text.length - 1; index >= 0; index--) {
      text[index] = (char) (frame.get() & 0xff);
    }
    return new Backwards(new String(text));
  }

  static void writeBackwards(WireWriter out, Backwards value, Map<String, Integer> memory) {
    if (value.text().length() > 255) {
      throw new IllegalArgumentException("has more than 255 characters");
    }
    out.u8(value.text().length());
    new StringBuilder(value.text()).reverse().chars().forEach(out::u8);
  }

  /** Combines the even bytes, and the odd ones. */
  static byte[] xor(byte[] data) {
    byte[] sum = new byte[2];
    for (int index = 0; index < data.length; index++) {
      sum[index & 1] ^= data[index];
    }
    return sum;
  }
}
