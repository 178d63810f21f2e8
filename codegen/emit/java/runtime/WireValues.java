package runtime;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;

/** Measures, compares and shows the values in messages. Arrays of bytes count by their content, at any depth. */
final class WireValues {
  private WireValues() {}

  static void requireValue(Object value, String path, int at) {
    if (value == null) {
      throw WireErrors.invalidValue(path, at, "null", "a value");
    }
  }

  /** Returns the size of a string in UTF-8, or -1 if it has a lone surrogate. */
  static int utf8Size(String text) {
    for (int index = 0; index < text.length(); index++) {
      if (text.charAt(index) >= 0x80) {
        return utf8SizeFrom(text, index);
      }
    }
    return text.length();
  }

  private static int utf8SizeFrom(String text, int start) {
    long size = start;
    for (int index = start; index < text.length(); ) {
      int point = text.codePointAt(index);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        return -1;
      }
      size += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
      index += Character.charCount(point);
    }
    if (size > WireBytes.SIZE_MAX) {
      throw WireErrors.frameTooLarge("has at least " + size + " bytes, which no array can hold");
    }
    return (int) size;
  }

  static byte[] utf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String textOf(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  static int characterCount(String text) {
    return text.codePointCount(0, text.length());
  }

  static byte[] fromHex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  /** Sorts by the bytes of UTF-8, so that equal maps give equal frames. */
  static String[] sortedKeys(Map<String, ?> map) {
    String[] keys = map.keySet().toArray(new String[map.size()]);
    Arrays.sort(keys, WireValues::compareKeys);
    return keys;
  }

  private static int compareKeys(String left, String right) {
    if (left == null || right == null) {
      return Boolean.compare(left != null, right != null);
    }
    for (int index = 0; index < Math.min(left.length(), right.length()); index++) {
      if (left.charAt(index) != right.charAt(index)) {
        return rank(left.charAt(index)) - rank(right.charAt(index));
      }
    }
    return left.length() - right.length();
  }

  private static int rank(char unit) {
    return Character.isSurrogate(unit) ? unit + 0x10000 : unit;
  }

  static boolean isList(Object value, Predicate<Object> test) {
    return value instanceof List<?> list && list.stream().filter(Objects::nonNull).allMatch(test);
  }

  static boolean isMap(Object value, Predicate<Object> test) {
    return value instanceof Map<?, ?> map
        && map.keySet().stream().filter(Objects::nonNull).allMatch(String.class::isInstance)
        && map.values().stream().filter(Objects::nonNull).allMatch(test);
  }

  static boolean isOptional(Object value, Predicate<Object> test) {
    return value instanceof Optional<?> optional && optional.stream().allMatch(test);
  }

  /** The caller has tested the type, including that of the elements. */
  @SuppressWarnings("unchecked")
  static <T> T cast(Object value) {
    return (T) value;
  }

  static boolean same(Object left, Object right) {
    if (left instanceof Optional<?> first && right instanceof Optional<?> second) {
      return same(first.orElse(null), second.orElse(null));
    }
    if (left instanceof List<?> first && right instanceof List<?> second) {
      Iterator<?> others = second.iterator();
      for (Object item : first) {
        if (!others.hasNext() || !same(item, others.next())) {
          return false;
        }
      }
      return !others.hasNext();
    }
    if (left instanceof Map<?, ?> first && right instanceof Map<?, ?> second) {
      return first.keySet().equals(second.keySet())
          && first.entrySet().stream().allMatch(entry -> same(entry.getValue(), second.get(entry.getKey())));
    }
    return Objects.deepEquals(left, right);
  }

  static int hashAll(Object... values) {
    int result = 1;
    for (Object value : values) {
      result = 31 * result + hash(value);
    }
    return result;
  }

  private static int hash(Object value) {
    return switch (value) {
      case Optional<?> optional -> hash(optional.orElse(null));
      case List<?> list -> hashAll(list.toArray());
      case Map<?, ?> map ->
          map.entrySet().stream().mapToInt(entry -> hash(entry.getKey()) ^ hash(entry.getValue())).sum();
      case byte[] bytes -> Arrays.hashCode(bytes);
      case null, default -> Objects.hashCode(value);
    };
  }

  /** Formats a record as the JDK does. Each field is a name, followed by its value. */
  static String describe(String type, Object... fields) {
    StringJoiner text = new StringJoiner(", ", type + "[", "]");
    for (int index = 0; index < fields.length; index += 2) {
      text.add(fields[index] + "=" + show(fields[index + 1]));
    }
    return text.toString();
  }

  private static String show(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.map(WireValues::show).toString();
      case List<?> list -> list.stream().map(WireValues::show).toList().toString();
      case Map<?, ?> map -> {
        StringJoiner text = new StringJoiner(", ", "{", "}");
        map.forEach((key, item) -> text.add(key + "=" + show(item)));
        yield text.toString();
      }
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case null, default -> String.valueOf(value);
    };
  }
}
