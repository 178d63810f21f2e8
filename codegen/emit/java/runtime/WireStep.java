package runtime;

import java.util.Arrays;

/**
 * An instruction that matches a pattern or finds the end of a frame. Programs are stored as text, because the code that
 * builds a large table would exceed the JVM's limit for a method.
 */
record WireStep(String name, long[] numbers, String[] texts) {
  /** A line has a name and numbers with spaces between them, and then texts, each after a tab. */
  static WireStep[] parse(String program) {
    return program.lines().map(WireStep::parseLine).toArray(WireStep[]::new);
  }

  private static WireStep parseLine(String line) {
    String[] columns = line.split("\t", -1);
    String[] words = columns[0].split(" ");
    long[] numbers = Arrays.stream(words).skip(1).mapToLong(Long::parseLong).toArray();
    return new WireStep(words[0].intern(), numbers, Arrays.copyOfRange(columns, 1, columns.length));
  }

  int intAt(int index) {
    return (int) numbers[index];
  }
}
