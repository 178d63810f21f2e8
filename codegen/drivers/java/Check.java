import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * Tests generated packages. Each line of the input is a case in JSON, and each line of the output has its problem. The
 * problem "-" says that Java has no such message.
 */
public final class Check {
  private static final int NULLS_MAX = 40;

  private record Case(
      String family,
      int version,
      String hex,
      Json message,
      String code,
      String error,
      boolean decodeOnly,
      boolean encodeOnly,
      boolean isVaried) {
    static Case of(Json json) {
      String code = json.text("code");
      String error = code == null ? "no error" : code + " " + json.text("path") + " " + json.text("offset");
      return new Case(json.text("family"), Integer.parseInt(json.text("version")), json.text("hex"),
          json.get("message"), code, "*".equals(code) ? "an error" : error, json.is("decodeOnly"),
          json.is("encodeOnly"), json.is("isVaried"));
    }
  }

  private final Case given;
  private final Class<?> family;
  private final Object version;
  private final ValueBuilder builder;

  private Check(Case given) throws ReflectiveOperationException {
    this.given = given;
    family = Class.forName(given.family);
    builder = new ValueBuilder(family.getPackageName(), -1);
    String versions = family.getPackageName() + ".ProtocolVersion";
    version = given.version == 0 ? null : Class.forName(versions).getField("V" + given.version).get(null);
  }

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      output.println("{\"problem\":" + Json.quoted(new Check(Case.of(Json.parse(line))).problem()) + "}");
    }
  }

  private String problem() throws ReflectiveOperationException {
    Object wanted;
    try {
      wanted = given.message == null ? null : builder.build(family, given.message);
    } catch (IllegalArgumentException | ReflectiveOperationException error) {
      return "-";
    }
    try {
      if (given.code == null) {
        return problemOfFrame(HexFormat.of().parseHex(given.hex), wanted);
      }
      Object result = wanted == null ? decode(HexFormat.of().parseHex(given.hex)) : hex(encode(wanted));
      return "gives " + result + ", expected " + given.error;
    } catch (InvocationTargetException thrown) {
      Throwable error = thrown.getCause();
      if (!isWireException(error)) {
        return "throws " + error + " at " + Arrays.toString(error.getStackTrace()) + ": " + given.hex;
      }
      String found = get(error, "code") + " " + get(error, "path") + " " + get(error, "offset");
      boolean isExpected = found.equals(given.error) || "*".equals(given.code);
      return isExpected ? "" : "gives " + found + " (" + error + "), expected " + given.error + ": " + given.hex;
    }
  }

  private String problemOfFrame(byte[] frame, Object expected) throws ReflectiveOperationException {
    Object result = decode(frame);
    Object found = messageOf(result);
    Object wanted = expected == null ? found : expected;
    // The texts are compared too, so that an `equals` that accepts too much hides nothing.
    boolean isSame = expected == null || found.equals(wanted) && found.hashCode() == wanted.hashCode()
        && (builder.hasMap || found.toString().equals(wanted.toString()));
    if (version != null && get(result, "version") != version || !given.encodeOnly && !isSame) {
      return "is read as " + result + ", expected " + wanted;
    }
    if (given.decodeOnly) {
      return "";
    }
    byte[] written = encode(wanted);
    if (!Arrays.equals(written, frame) && !isReordered(written, frame, found)) {
      return wanted + " is written as " + hex(written) + ", expected " + given.hex;
    }
    return given.isVaried ? problemOfNull(written) : "";
  }

  /** Maps are written in the order of their keys, and keep that of the frame when read. Only padding can differ. */
  private boolean isReordered(byte[] written, byte[] frame, Object found) throws ReflectiveOperationException {
    Object again = messageOf(decode(written));
    boolean isAsLong = written.length == frame.length || nonZeros(written) == nonZeros(frame);
    return isAsLong && again.equals(found) && !again.toString().equals(found.toString());
  }

  /** A null at any place must be refused, unless it is within a field that this version drops. */
  private String problemOfNull(byte[] usual) throws ReflectiveOperationException {
    for (int index = 0; index < Math.min(builder.references, NULLS_MAX); index++) {
      Object message = new ValueBuilder(family.getPackageName(), index).build(family, given.message);
      try {
        if (!Arrays.equals(encode(message), usual) || version == null) {
          return message + " is written";
        }
      } catch (InvocationTargetException thrown) {
        if (!isWireException(thrown.getCause())) {
          throw thrown;
        }
      }
    }
    return "";
  }

  private Object decode(byte[] frame) throws ReflectiveOperationException {
    return family.getMethod("decode", byte[].class).invoke(null, (Object) frame);
  }

  private Object messageOf(Object result) throws ReflectiveOperationException {
    return version == null ? result : get(result, "message");
  }

  private byte[] encode(Object message) throws ReflectiveOperationException {
    if (version == null) {
      return (byte[]) get(message, "encode");
    }
    return (byte[]) family.getMethod("encode", version.getClass()).invoke(message, version);
  }

  private static boolean isWireException(Throwable error) {
    return error.getClass().getSimpleName().equals("WireException");
  }

  private static Object get(Object owner, String method) throws ReflectiveOperationException {
    return owner.getClass().getMethod(method).invoke(owner);
  }

  private static long nonZeros(byte[] bytes) {
    return IntStream.range(0, bytes.length).filter(index -> bytes[index] != 0).count();
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
