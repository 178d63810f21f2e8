package ntp;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The extension fields of NTP. */
public final class Functions {
  private static final int MAC_BYTES_MAX = 24;

  private Functions() {}

  /** The value ends with zeros, up to a multiple of four bytes. Unlike an array, a buffer compares by its content. */
  public record ExtensionField(int type, ByteBuffer value) {}

  /** The fields have no count on the wire. */
  public record ExtensionFields(List<ExtensionField> items) {}

  static ExtensionFields readExtensionFields(ByteBuffer frame) {
    List<ExtensionField> fields = new ArrayList<>();
    while (frame.remaining() > MAC_BYTES_MAX) {
      int type = frame.getChar();
      byte[] value = new byte[checkedLength(frame.getChar()) - 4];
      frame.get(value);
      fields.add(new ExtensionField(type, ByteBuffer.wrap(value)));
    }
    return new ExtensionFields(fields);
  }

  static void writeExtensionFields(WireWriter out, ExtensionFields fields, Map<String, Integer> memory) {
    for (ExtensionField field : fields.items()) {
      if (field.type() < 0 || field.type() > 0xffff) {
        throw new IllegalArgumentException("has the type " + field.type() + ", not 0 to 65535");
      }
      out.u16(field.type());
      out.u16(checkedLength(4 + field.value().remaining()));
      out.bytes(field.value());
    }
  }

  private static int checkedLength(int length) {
    if (length < 16 || length > 0xffff || length % 4 != 0) {
      throw new IllegalArgumentException("has " + length + " bytes, not a multiple of 4 from 16 on");
    }
    return length;
  }
}
