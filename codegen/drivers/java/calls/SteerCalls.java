package steering;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The adapter of {@code hawser conform --calls}: it reads commands, and passes them to a client or a server. */
public final class SteerCalls {
  private static final Map<Integer, AtomicLong> COUNTS = new ConcurrentHashMap<>();

  private SteerCalls() {}

  /** {@code families} has the generated part for each family that asks. */
  public static void run(Map<String, SteeredFamily<?, ?>> families) {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    int status = 0;
    try {
      Consumer<Json> side = null;
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        Json command = Json.parse(line);
        switch (command.text("action")) {
          case "connect" -> side = SteeredClient.open(families.get(command.text("family")), command);
          case "serve" -> side = SteeredServer.open(families.get(command.text("family")), command);
          case "count" -> show("counted", "call", callOf(command), "count", countOf(callOf(command)).get());
          default -> side.accept(command);
        }
      }
    } catch (Throwable failure) {
      failure.printStackTrace();
      status = 1;
    }
    // Without waiting for calls and sockets.
    Runtime.getRuntime().halt(status);
  }

  /** {@code fields} has names and values in turns. A null is left out. */
  static void show(String event, Object... fields) {
    StringBuilder line = new StringBuilder("{\"event\":").append(Json.quoted(event));
    for (int at = 0; at < fields.length; at += 2) {
      Object value = fields[at + 1];
      if (value != null) {
        line.append(",\"").append(fields[at]).append("\":");
        line.append(value instanceof Number ? value : Json.quoted(value.toString()));
      }
    }
    System.out.println(line.append('}'));
  }

  static int callOf(Json command) {
    return Integer.parseInt(command.text("call"));
  }

  static AtomicLong countOf(int call) {
    return COUNTS.computeIfAbsent(call, _ -> new AtomicLong());
  }
}
