import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kv.Get;
import kv.Present;
import kv.QueryResultMessage;
import kv.Set;

/** Runs the lines "set KEY VALUE" and "get KEY" of its standard input on the key-value store. */
public final class Client {
  private static final int KEEP_ALIVE_SECONDS = 3;

  private Client() {}

  public static void main(String[] args) throws ExecutionException, InterruptedException {
    if (args.length != 1 || !args[0].matches("([^=,]+=tcp://[^,]+(,|$))+")) {
      System.err.println("usage: Client a=tcp://HOST:PORT,b=tcp://HOST:PORT");
      System.exit(2);
    }
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String member : args[0].split(",")) {
      String[] parts = member.split("=", 2);
      addresses.put(parts[0], parts[1]);
    }
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Session session = new Session(addresses, System.err::println)) {
      for (String line = nextLine(input, session); line != null; line = nextLine(input, session)) {
        System.out.println(run(session, line.strip().split(" +", 3)));
      }
    } catch (IOException error) {
      System.err.println(error.getMessage());
      System.exit(1);
    }
  }

  private static String run(Session session, String[] words) throws IOException, InterruptedException {
    if (words.length == 3 && words[0].equals("set")) {
      session.submit(new Set(words[1], words[2]).encode());
      return "ok";
    }
    if (words.length == 2 && words[0].equals("get")) {
      QueryResultMessage result = QueryResultMessage.decode(session.query(new Get(words[1]).encode()));
      return result instanceof Present present ? present.value() : "(not set)";
    }
    return "write set KEY VALUE, or get KEY";
  }

  /** Keeps the session alive until a line comes. Returns null at the end of the input. */
  private static String nextLine(BufferedReader input, Session session)
      throws ExecutionException, IOException, InterruptedException {
    FutureTask<String> line = new FutureTask<>(input::readLine);
    Thread reader = new Thread(line);
    reader.setDaemon(true);
    reader.start();
    while (true) {
      try {
        return line.get(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException idle) {
        session.keepAlive();
      }
    }
  }
}
