import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Uses the example's session. cases.ts describes the arguments. */
final class ExampleTasks {
  private ExampleTasks() {}

  static void main(String[] args) throws InterruptedException {
    String task = args[1];
    int number = Integer.parseInt(args[2]);
    Duration given = Duration.ofMillis(number);
    Duration hour = Duration.ofHours(1);
    var limits = new Session.Limits(task.equals("idle") ? given : hour, task.equals("wait") ? given : hour);
    var members = new LinkedHashMap<>(Map.of("a", "tcp://" + args[0]));
    try (Session session = new Session(members, Map.of(task, "1"), limits, _ -> {})) {
      IO.println("ready");
      while (task.equals("work") || task.equals("idle")) {
        submit(session, "done " + new String(session.nextServerRequest(), StandardCharsets.UTF_8));
      }
      for (int left = task.equals("count") ? number : 1; left > 0; left--) {
        submit(session, "count");
      }
    } catch (SessionException.Forbidden error) {
      IO.println("forbidden: " + error.getMessage());
      System.exit(3);
    } catch (SessionException error) {
      IO.println(error.getMessage());
      System.exit(1);
    }
  }

  private static void submit(Session session, String command) throws InterruptedException {
    session.submit(command.getBytes(StandardCharsets.UTF_8));
  }
}
