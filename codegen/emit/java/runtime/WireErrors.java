package runtime;

import java.nio.BufferUnderflowException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import runtime.WireException.Code;

/** Creates the errors of encoders and decoders, and the paths and values in them. */
final class WireErrors {
  private static final int SHOWN_CHARACTERS_MAX = 60;

  private WireErrors() {}

  /** Names the first of some adjacent fields that does not fit. Each field is a path, followed by its size. */
  static WireException truncated(int at, int end, Object... fields) {
    int start = at;
    for (int index = 0; ; index += 2) {
      long size = ((Number) fields[index + 1]).longValue();
      if (size > end - start) {
        return truncatedValue((String) fields[index], start, end, size);
      }
      start += (int) size;
    }
  }

  static WireException truncatedValue(String path, int at, int end, long size) {
    String problem = "needs " + size + " bytes, " + Math.max(0, end - at) + " are left";
    return new WireException(Code.ERR_WIRE_TRUNCATED, path, at, problem);
  }

  static WireException truncatedEntries(String path, int at, long count, long most) {
    String problem = "has " + count + " entries, the rest of the frame holds at most " + Math.max(0, most);
    return new WireException(Code.ERR_WIRE_TRUNCATED, path, at, problem);
  }

  static WireException trailingBytes(String path, int at, int end) {
    String problem = "ends at byte " + at + ", the bytes go on to " + end;
    return new WireException(Code.ERR_WIRE_TRAILING_BYTES, path, at, problem);
  }

  static WireException badSignature(String path, int at, byte[] found, String expected) {
    return new WireException(Code.ERR_WIRE_BAD_SIGNATURE, path, at, "is " + hex(found) + ", expected " + expected);
  }

  static WireException unsupportedVersion(String path, int at, String version, String known) {
    return new WireException(Code.ERR_WIRE_UNSUPPORTED_VERSION, path, at, "is " + version + ", expected " + known);
  }

  static WireException unknownDiscriminator(String path, int at, String tag, String kind) {
    return new WireException(Code.ERR_WIRE_UNKNOWN_DISCRIMINATOR, path, at, "is " + tag + ", which is no " + kind);
  }

  static WireException noTypeFor(String path, int at, String value, String field) {
    return new WireException(Code.ERR_WIRE_UNKNOWN_DISCRIMINATOR, path, at, "has no type if " + field + " is " + value);
  }

  static WireException outOfRange(String path, int at, String value, String limit) {
    return new WireException(Code.ERR_WIRE_OUT_OF_RANGE, path, at, "is " + value + ", " + limit);
  }

  static WireException lengthOutOfRange(String path, int at, long length, String limit) {
    return new WireException(Code.ERR_WIRE_OUT_OF_RANGE, path, at, "has a length of " + length + " bytes, " + limit);
  }

  static WireException countOutOfRange(String path, int at, long count, String limit) {
    return new WireException(Code.ERR_WIRE_OUT_OF_RANGE, path, at, "has " + count + " entries, " + limit);
  }

  static WireException tooLarge(String path, int at, long size, String unit, long most) {
    String problem = "has " + size + " " + unit + ", its prefix can say at most " + most;
    return new WireException(Code.ERR_WIRE_TOO_LARGE, path, at, problem);
  }

  static WireException invalidUtf8(String path, int at) {
    return new WireException(Code.ERR_WIRE_INVALID_UTF8, path, at, "is not valid UTF-8");
  }

  static WireException invalidText(String path, int at, String encoding) {
    return new WireException(Code.ERR_WIRE_INVALID_TEXT, path, at, "is not valid " + encoding);
  }

  static WireException repeatedKey(String path, int at) {
    return new WireException(Code.ERR_WIRE_INVALID_VALUE, path, at, "has a repeated key");
  }

  static WireException tooDeep(String path, int at, int depth) {
    return new WireException(Code.ERR_WIRE_TOO_DEEP, path, at, "is nested more than " + depth + " deep");
  }

  static WireException invalidValue(String path, int at, String value, String expected) {
    return new WireException(Code.ERR_WIRE_INVALID_VALUE, path, at, "is " + value + ", expected " + expected);
  }

  static WireException otherSize(String path, int at, long size, String unit, String field, long given) {
    String problem = "has " + size + " " + unit + ", but " + field + " says " + given;
    return new WireException(Code.ERR_WIRE_INVALID_VALUE, path, at, problem);
  }

  static WireException otherNumber(String path, int at, String field, long number, long others) {
    String problem = "needs " + number + " as " + field + ", others need " + others;
    return new WireException(Code.ERR_WIRE_INVALID_VALUE, path, at, problem);
  }

  static WireException notInVersion(String path, int at, String value) {
    return new WireException(Code.ERR_WIRE_NOT_IN_VERSION, path, at, "is " + value);
  }

  static WireException wrongBytes(String path, int at, byte[] found, byte[] expected) {
    return invalidValue(path, at, hex(found), hex(expected));
  }

  static WireException wrongPresence(String path, int at, boolean isPresent, String field) {
    String problem = isPresent ? "is there, but %s says that it is not" : "is missing, but %s says that it is there";
    return new WireException(Code.ERR_WIRE_INVALID_VALUE, path, at, problem.formatted(field));
  }

  static WireException wrongType(String path, int at, Object value, String expected) {
    if (value instanceof List || value instanceof Map) {
      return invalidValue(path, at, value instanceof List ? "another List" : "another Map", expected);
    }
    return invalidValue(path, at, value == null ? "null" : value.getClass().getSimpleName(), expected);
  }

  static WireException refusedByFunction(String path, int at, RuntimeException cause) {
    String problem = "is refused with " + cause;
    if (cause instanceof BufferUnderflowException) {
      problem = "is cut off";
    } else if (cause instanceof IllegalArgumentException && cause.getMessage() != null) {
      problem = cause.getMessage();
    }
    WireException error = new WireException(Code.ERR_WIRE_INVALID_VALUE, path, at, problem);
    error.initCause(cause);
    return error;
  }

  static WireException frameTooLarge(String problem) {
    return new WireException(Code.ERR_WIRE_TOO_LARGE, "frame", 0, problem);
  }

  static String element(String path, int index) {
    return path + "[" + index + "]";
  }

  static String entry(String path, String key) {
    return path + "[" + (key == null ? null : quoted(key)) + "]";
  }

  static String shown(String text) {
    return quoted(text.length() > SHOWN_CHARACTERS_MAX ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..." : text);
  }

  static String hex(byte[] bytes) {
    return HexFormat.ofDelimiter(" ").formatHex(bytes);
  }

  /** Quotes as JSON does, so that paths are the same in every language. */
  private static String quoted(String text) {
    StringBuilder result = new StringBuilder("\"");
    for (int point : text.codePoints().toArray()) {
      int special = "\"\\\b\f\n\r\t".indexOf(point);
      if (special >= 0) {
        result.append('\\').append("\"\\bfnrt".charAt(special));
      } else if (point < ' ' || Character.getType(point) == Character.SURROGATE) {
        result.append("\\u").append(HexFormat.of().toHexDigits((char) point));
      } else {
        result.appendCodePoint(point);
      }
    }
    return result.append('"').toString();
  }
}
