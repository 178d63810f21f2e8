package steering;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The commands of one call, in their order. Each comes as often as its count says. */
final class SteeredCommands {
  private final BlockingQueue<Json> queue = new LinkedBlockingQueue<>();
  private Json current;
  private long left;

  void add(Json command) {
    queue.add(command);
  }

  Json next() throws InterruptedException {
    if (left == 0) {
      current = queue.take();
      left = current.text("count") == null ? 1 : Long.parseLong(current.text("count"));
    }
    left--;
    return current;
  }
}
