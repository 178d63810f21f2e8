import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import schema_protocols_dns.MessageMessage;
import verify_conformance_schemas_costly.AnyMessage;

/** Prints the outcome of each frame in a file, and the bytes that its decoder has allocated. */
public final class Costs {
  private Costs() {}

  public static void main(String[] args) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (String line : Files.readAllLines(Path.of(args[0]))) {
      String[] words = line.split(" ");
      byte[] frame = HexFormat.of().parseHex(words[1]);
      // The first call also loads classes.
      String outcome = outcome(words[0], frame);
      long before = threads.getCurrentThreadAllocatedBytes();
      outcome(words[0], frame);
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      System.out.println(outcome + " " + allocated);
    }
  }

  private static String outcome(String protocol, byte[] frame) {
    try {
      if (protocol.equals("dns")) {
        MessageMessage.decode(frame);
      } else {
        AnyMessage.decode(frame);
      }
      return "ok";
    } catch (schema_protocols_dns.WireException error) {
      return error.code().name();
    } catch (verify_conformance_schemas_costly.WireException error) {
      return error.code().name();
    }
  }
}
