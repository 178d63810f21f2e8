package dns;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of DNS, with their compression. */
public final class Functions {
  /** A length with these two bits is the first byte of a pointer. */
  private static final int POINTER = 0xc0;

  private static final Pattern ESCAPE = Pattern.compile("\\\\([.\\\\])");
  private static final Pattern FIRST_LABEL = Pattern.compile("((?:[^.\\\\]|\\\\[.\\\\])*)(\\.|\\z)");

  /** With this encoding any bytes come back as they were. */
  private static final WireEncoding LABELS = new WireEncoding.EscapedUtf8();

  private Functions() {}

  /** A name without a dot at its end. The root is empty. */
  public record DomainName(String text) {}

  /** A name that is written without a pointer. */
  public record FullName(String text) {}

  /** Takes no bytes. It lets a flag be a field that messages may leave out. */
  public record IsSet(boolean value) {}

  /** The data of a record, with its names expanded. */
  public record DataWithName(ByteBuffer bytes) {}

  /** The data of a record, with its names expanded. */
  public record DataWithTwoNames(ByteBuffer bytes) {}

  /** The data of a record, with its names expanded. */
  public record DataWithNumberAndName(ByteBuffer bytes) {}

  /** The data of a record, with its names expanded. */
  public record SignatureData(ByteBuffer bytes) {}

  /** The data of a record, with its names expanded. */
  public record MappingData(ByteBuffer bytes) {}

  /** The data of a record, with its names expanded. */
  public record NamingAuthorityData(ByteBuffer bytes) {}

  static DomainName readDomainName(ByteBuffer frame) {
    ByteBuffer labels = expandName(frame);
    ByteBuffer name = ByteBuffer.allocate(2 * labels.remaining());
    for (int length = labels.get(); length != 0; length = labels.get()) {
      if (name.position() > 0) {
        name.put((byte) '.');
      }
      for (int index = 0; index < length; index++) {
        byte letter = labels.get();
        if (letter == '.' || letter == '\\') {
          name.put((byte) '\\');
        }
        name.put(letter);
      }
    }
    return new DomainName(LABELS.text(take(name.flip(), name.limit())));
  }

  /** The memory has the offsets of the names that the frame already contains. */
  static void writeDomainName(WireWriter out, DomainName name, Map<String, Integer> memory) {
    String rest = name.text();
    require(WireValues.utf8Size(rest) >= 0, "is not valid UTF-8");
    require(lettersOf(rest).length <= 253, "has more than 253 characters");
    while (!rest.isEmpty()) {
      if (memory.containsKey(rest)) {
        out.u16(POINTER << 8 | memory.get(rest));
        return;
      }
      if (out.size() < 0x4000) {
        memory.put(rest, out.size());
      }
      Matcher label = FIRST_LABEL.matcher(rest);
      require(label.lookingAt(), "has a backslash that no dot or backslash follows");
      byte[] letters = lettersOf(label.group(1));
      rest = rest.substring(label.end());
      require(letters.length >= 1 && letters.length <= 63, "has a label that is not 1 to 63 characters long");
      require(label.group(2).isEmpty() || !rest.isEmpty(), "ends with a dot; leave it out");
      out.u8(letters.length);
      out.bytes(letters);
    }
    out.u8(0);
  }

  static FullName readFullName(ByteBuffer frame) {
    return new FullName(readDomainName(frame).text());
  }

  /** Later names can still point to this one. */
  static void writeFullName(WireWriter out, FullName name, Map<String, Integer> memory) {
    Map<String, Integer> endings = new HashMap<>();
    writeDomainName(out, new DomainName(name.text()), endings);
    endings.forEach(memory::putIfAbsent);
  }

  static IsSet readIsSet(ByteBuffer frame) {
    return new IsSet(true);
  }

  static void writeIsSet(WireWriter out, IsSet flag, Map<String, Integer> memory) {
    require(flag.value(), "is not true; leave it out");
  }

  static DataWithName readDataWithName(ByteBuffer frame) {
    return new DataWithName(expandData(frame, 0, 0, 1));
  }

  static void writeDataWithName(WireWriter out, DataWithName data, Map<String, Integer> memory) {
    out.bytes(data.bytes());
  }

  static DataWithTwoNames readDataWithTwoNames(ByteBuffer frame) {
    return new DataWithTwoNames(expandData(frame, 0, 0, 2));
  }

  static void writeDataWithTwoNames(WireWriter out, DataWithTwoNames data, Map<String, Integer> memory) {
    out.bytes(data.bytes());
  }

  static DataWithNumberAndName readDataWithNumberAndName(ByteBuffer frame) {
    return new DataWithNumberAndName(expandData(frame, 2, 0, 1));
  }

  static void writeDataWithNumberAndName(WireWriter out, DataWithNumberAndName data, Map<String, Integer> memory) {
    out.bytes(data.bytes());
  }

  static SignatureData readSignatureData(ByteBuffer frame) {
    return new SignatureData(expandData(frame, 18, 0, 1));
  }

  static void writeSignatureData(WireWriter out, SignatureData data, Map<String, Integer> memory) {
    out.bytes(data.bytes());
  }

  static MappingData readMappingData(ByteBuffer frame) {
    return new MappingData(expandData(frame, 2, 0, 2));
  }

  static void writeMappingData(WireWriter out, MappingData data, Map<String, Integer> memory) {
    out.bytes(data.bytes());
  }

  static NamingAuthorityData readNamingAuthorityData(ByteBuffer frame) {
    return new NamingAuthorityData(expandData(frame, 4, 3, 1));
  }

  static void writeNamingAuthorityData(WireWriter out, NamingAuthorityData data, Map<String, Integer> memory) {
    out.bytes(data.bytes());
  }

  /** Reads data in which names follow some bytes and strings, with labels in place of pointers (RFC 3597, 4). */
  private static ByteBuffer expandData(ByteBuffer frame, int bytes, int strings, int names) {
    int at = frame.position() + bytes;
    for (int count = 0; count < strings && at < frame.limit(); count++) {
      at += 1 + (frame.get(at) & 0xff);
    }
    WireWriter data = new WireWriter();
    data.bytes(take(frame, Math.min(at, frame.limit()) - frame.position()));
    for (int count = 0; count < names && frame.hasRemaining(); count++) {
      data.bytes(expandName(frame));
    }
    data.bytes(take(frame, frame.remaining()));
    return ByteBuffer.wrap(data.finish());
  }

  /** Reads labels with their lengths up to an empty one, and returns them as they would be without pointers. */
  private static ByteBuffer expandName(ByteBuffer frame) {
    ByteBuffer labels = ByteBuffer.allocate(255);
    ByteBuffer source = frame;
    int pointers = 0;
    for (int length = source.get() & 0xff; length != 0; length = source.get() & 0xff) {
      if (length >= POINTER) {
        int at = source.position() - 1;
        int target = (length & 0x3f) << 8 | source.get() & 0xff;
        // Only pointers to earlier bytes are allowed, so that every name ends.
        require(target < at, "points forward, not to an earlier name");
        // Without a limit, every name could lead through all earlier ones.
        require(++pointers <= 127, "has more than 127 pointers");
        source = (source == frame ? frame.duplicate() : source).limit(at).position(target);
      } else {
        require(length <= 63, "has a label of more than 63 bytes");
        require(labels.position() + length <= 253, "has more than 253 characters");
        labels.put((byte) length);
        source.get(labels.array(), labels.position(), length);
        labels.position(labels.position() + length);
      }
    }
    return labels.put((byte) 0).flip();
  }

  private static byte[] take(ByteBuffer frame, int length) {
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return bytes;
  }

  private static byte[] lettersOf(String text) {
    return LABELS.bytes(ESCAPE.matcher(text).replaceAll("$1"));
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
