package runtime;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Counts the bytes of a frame whose end has not arrived, against a limit for all servers of the package. An ordinary
 * frame is complete long before peers could send that many bytes, so it is never the oldest. Only the thread that reads
 * its connection uses it.
 */
final class CallUnfinished {
  /** A quarter of a small heap, because a buffer that grows needs a multiple of its bytes. */
  private static final long BYTES_MAX = Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 4);

  /** This much costs less than the connection itself, so a peer with short frames is never closed. */
  private static final int FREE_BYTES = 4096;

  /** Oldest first. Its lock also guards {@link #poolBytes}. */
  private static final SequencedMap<CallUnfinished, Integer> POOL = new LinkedHashMap<>();

  private static long poolBytes;

  private final Consumer<IOException> evict;
  private boolean isCounted;

  /** {@code evict} must end the connection. The thread of any connection can call it. */
  CallUnfinished(Consumer<IOException> evict) {
    this.evict = evict;
  }

  void hold(int bytes) {
    if (bytes <= FREE_BYTES) {
      return;
    }
    isCounted = true;
    List<CallUnfinished> evicted = new ArrayList<>();
    synchronized (POOL) {
      poolBytes += bytes - POOL.getOrDefault(this, 0);
      POOL.put(this, bytes);
      while (poolBytes > BYTES_MAX && POOL.size() > 1) {
        var oldest = POOL.pollFirstEntry();
        poolBytes -= oldest.getValue();
        evicted.add(oldest.getKey());
      }
    }
    for (CallUnfinished oldest : evicted) {
      oldest.evict.accept(new IOException("the unfinished frames of all connections exceed " + BYTES_MAX + " bytes"));
    }
  }

  /** Call this when a frame is complete, and when the connection has ended. */
  void release() {
    if (isCounted) {
      isCounted = false;
      synchronized (POOL) {
        poolBytes -= POOL.getOrDefault(this, 0);
        POOL.remove(this);
      }
    }
  }
}
