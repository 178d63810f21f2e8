package coap;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The code, options and payload of CoAP. */
public final class Functions {
  private static final Pattern CODE = Pattern.compile("[0-7]\\.(?:[0-2][0-9]|3[01])");
  private static final byte PAYLOAD_MARKER = (byte) 0xff;

  /** The largest number that four bits and two more bytes hold. */
  private static final int EXTENDED_MAX = 0xffff + 269;

  private Functions() {}

  /** A class of three bits and a detail of five, as people write them: 4.04. */
  public record Code(String text) {}

  /** An option with its number. */
  public record Option(long number, ByteBuffer value) {}

  /** The options in the order of their numbers. */
  public record Options(List<Option> items) {}

  /** A payload is never empty. */
  public record Payload(ByteBuffer bytes) {}

  static Code readCode(ByteBuffer frame) {
    int code = frame.get() & 0xff;
    int detail = code & 31;
    return new Code((code >> 5) + (detail < 10 ? ".0" : ".") + detail);
  }

  static void writeCode(WireWriter out, Code code, Map<String, Integer> memory) {
    if (!CODE.matcher(code.text()).matches()) {
      throw new IllegalArgumentException("is no code such as 4.04");
    }
    out.u8((code.text().charAt(0) - '0') << 5 | Integer.parseInt(code.text().substring(2)));
  }

  /** Each option begins with two numbers of four bits: the step from the last number, and the length. */
  static Options readOptions(ByteBuffer frame) {
    List<Option> options = new ArrayList<>();
    long number = 0;
    while (frame.hasRemaining() && frame.get(frame.position()) != PAYLOAD_MARKER) {
      int head = frame.get() & 0xff;
      number += readExtended(frame, head >> 4);
      options.add(new Option(number, copy(frame, readExtended(frame, head & 15))));
    }
    return new Options(options);
  }

  static void writeOptions(WireWriter out, Options options, Map<String, Integer> memory) {
    long last = 0;
    for (Option option : options.items()) {
      long number = option.number();
      int length = option.value().remaining();
      if (number < last) {
        throw new IllegalArgumentException("option " + number + " follows " + last + "; they go by rising number");
      }
      if (Math.max(number - last, length) > EXTENDED_MAX) {
        throw new IllegalArgumentException("option " + number + " with " + length + " bytes does not fit");
      }
      out.u8(nibbleOf(number - last) << 4 | nibbleOf(length));
      writeExtended(out, number - last);
      writeExtended(out, length);
      out.bytes(option.value());
      last = number;
    }
  }

  static Payload readPayload(ByteBuffer frame) {
    if (frame.remaining() < 2) {
      throw new IllegalArgumentException("is empty behind its marker");
    }
    frame.get();
    return new Payload(copy(frame, frame.remaining()));
  }

  static void writePayload(WireWriter out, Payload payload, Map<String, Integer> memory) {
    if (!payload.bytes().hasRemaining()) {
      throw new IllegalArgumentException("is empty; leave it out");
    }
    out.u8(PAYLOAD_MARKER);
    out.bytes(payload.bytes());
  }

  private static ByteBuffer copy(ByteBuffer frame, int length) {
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static int readExtended(ByteBuffer frame, int nibble) {
    return switch (nibble) {
      case 13 -> (frame.get() & 0xff) + 13;
      case 14 -> frame.getChar() + 269;
      case 15 -> throw new IllegalArgumentException("has f in the head of an option, which is reserved");
      default -> nibble;
    };
  }

  private static long nibbleOf(long number) {
    return number < 269 ? Math.min(number, 13) : 14;
  }

  private static void writeExtended(WireWriter out, long number) {
    if (number >= 269) {
      out.u16(number - 269);
    } else if (number >= 13) {
      out.u8(number - 13);
    }
  }
}
