import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A value of JSON. A number, {@code true} or {@code false} is kept as its text, and a missing member is null. */
final class Json {
  final Map<String, Json> members = new LinkedHashMap<>();
  final List<Json> items = new ArrayList<>();
  String text;

  /** Takes only what {@code JSON.stringify} writes. */
  static Json parse(String line) {
    return new Parser(line).value();
  }

  static String quoted(String text) {
    StringBuilder result = new StringBuilder("\"");
    for (char one : text.toCharArray()) {
      boolean isPlain = one >= ' ' && one <= '~' && one != '"' && one != '\\';
      result.append(isPlain ? String.valueOf(one) : "\\u%04x".formatted((int) one));
    }
    return result.append('"').toString();
  }

  Json get(String name) {
    return members.get(name);
  }

  String text(String name) {
    return members.containsKey(name) ? members.get(name).text : null;
  }

  boolean is(String name) {
    return "true".equals(text(name));
  }

  private static final class Parser {
    private final String line;
    private int at;

    Parser(String line) {
      this.line = line;
    }

    Json value() {
      Json json = new Json();
      if (accept('{')) {
        while (!accept('}')) {
          String name = value().text;
          accept(':');
          json.members.put(name, value());
          accept(',');
        }
      } else if (accept('[')) {
        while (!accept(']')) {
          json.items.add(value());
          accept(',');
        }
      } else {
        json.text = accept('"') ? string() : word();
      }
      return json;
    }

    private String word() {
      int start = at;
      while (",]}".indexOf(line.charAt(at)) < 0) {
        at++;
      }
      return line.substring(start, at);
    }

    private String string() {
      StringBuilder text = new StringBuilder();
      while (!accept('"')) {
        text.append(accept('\\') ? escaped() : line.charAt(at++));
      }
      return text.toString();
    }

    private char escaped() {
      if (accept('u')) {
        at += 4;
        return (char) Integer.parseInt(line, at - 4, at, 16);
      }
      char mark = line.charAt(at++);
      int index = "bfnrt".indexOf(mark);
      return index < 0 ? mark : "\b\f\n\r\t".charAt(index);
    }

    private boolean accept(char mark) {
      boolean isNext = line.charAt(at) == mark;
      at += isNext ? 1 : 0;
      return isNext;
    }
  }
}
