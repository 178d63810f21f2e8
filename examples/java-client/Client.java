import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import kv.Get;
import kv.Notification;
import kv.NotificationMessage;
import kv.Present;
import kv.QueryResultMessage;
import kv.Set;
import kv.Watch;

/** Runs the lines "set KEY VALUE", "get KEY" and "watch KEY" of its standard input on the key-value store. */
public final class Client {
  private Client() {}

  public static void main(String[] args) throws InterruptedException {
    if (args.length != 1 || !args[0].matches("([^=,]+=tcp://[^,]+(,|$))+")) {
      System.err.println("usage: Client a=tcp://HOST:PORT,b=tcp://HOST:PORT");
      System.exit(2);
    }
    SequencedMap<String, String> addresses = new LinkedHashMap<>();
    for (String member : args[0].split(",")) {
      String[] parts = member.split("=", 2);
      addresses.put(parts[0], parts[1]);
    }
    try (Session session = new Session(addresses, Map.of(), Session.Limits.DEFAULT, System.err::println)) {
      Thread printing = Thread.startVirtualThread(() -> printNotifications(session));
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        IO.println(run(session, line.strip().split(" +", 3)));
      }
      printing.interrupt();
    } catch (SessionException error) {
      exit(error);
    }
  }

  private static String run(Session session, String[] words) throws InterruptedException {
    if (words.length == 3 && words[0].equals("set")) {
      session.submit(new Set(words[1], words[2]).encode());
      return "ok";
    }
    if (words.length == 2 && words[0].equals("watch")) {
      session.submit(new Watch(words[1]).encode());
      return "ok";
    }
    if (words.length == 2 && words[0].equals("get")) {
      QueryResultMessage result = QueryResultMessage.decode(session.query(new Get(words[1]).encode()));
      return result instanceof Present present ? present.value() : "(not set)";
    }
    return "write set KEY VALUE, get KEY or watch KEY";
  }

  private static void printNotifications(Session session) {
    try {
      while (true) {
        switch (NotificationMessage.decode(session.nextServerRequest())) {
          case Notification changed -> IO.println(changed.key() + " is now " + changed.value());
        }
      }
    } catch (SessionException error) {
      exit(error);
    } catch (InterruptedException _) {
      // The input has ended.
    }
  }

  private static void exit(SessionException error) {
    System.err.println(error.getMessage());
    System.exit(1);
  }
}
