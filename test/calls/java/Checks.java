import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs one case of a program, and then checks that no thread of the calls is left. */
final class Checks {
  interface Action {
    void run() throws Exception;
  }

  private Checks() {}

  /** Without an argument it prints the names of the cases. */
  static void run(String[] args, Map<String, Action> cases) throws Exception {
    if (args.length == 0) {
      cases.keySet().forEach(IO::println);
      return;
    }
    try {
      cases.get(args[0]).run();
      // Threads end just after a close has returned. The test's own limit ends this loop if one never does.
      for (int checks = 1; !threadsOfCalls().isEmpty(); checks++) {
        check(checks < 600, "threads are left: " + threadsOfCalls());
        Thread.sleep(50);
      }
    } catch (Throwable failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    IO.println("passed");
  }

  static void check(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(problem);
    }
  }

  static void equal(Object found, Object expected) {
    check(Objects.equals(found, expected), "found " + found + ", expected " + expected);
  }

  static <T extends Throwable> T thrown(Class<T> type, Action action) {
    try {
      action.run();
    } catch (Throwable failure) {
      if (type.isInstance(failure)) {
        return type.cast(failure);
      }
      throw new AssertionError("expected " + type.getSimpleName(), failure);
    }
    throw new AssertionError("expected " + type.getSimpleName() + ", and nothing was thrown");
  }

  /** Returns the names and stacks of the runtime's threads. Only a dump has the virtual ones. */
  static List<String> threadsOfCalls() throws IOException {
    Path dump = Path.of(System.getProperty("folder"), "threads-" + ProcessHandle.current().pid() + ".txt");
    Files.deleteIfExists(dump);
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
    return Stream.of(Files.readString(dump).split("\n\n"))
        .filter(thread -> thread.matches("(?s).*(\"calls-|(mixed|shelf)\\.Call).*"))
        .toList();
  }
}
