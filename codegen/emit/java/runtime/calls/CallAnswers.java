package runtime;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The answers of one call, for a single loop. Use it in {@code try}, because closing it cancels the call. The loop
 * waits for each answer, and throws {@link CallException} after the answers that came before a failure.
 *
 * @param <T> the answers of the flow
 */
public final class CallAnswers<T> implements Iterable<T>, AutoCloseable {
  private static final Cleaner CLEANER = Cleaner.create();

  private final CallClientCore core;
  private final CallProgress call;
  private final Class<T> type;
  private final AtomicBoolean isTaken = new AtomicBoolean();

  CallAnswers(CallClientCore core, CallProgress call, Class<T> type) {
    this.core = core;
    this.call = call;
    this.type = type;
    // A loop that was left without a close would keep its place and its handler for ever.
    CLEANER.register(this, () -> core.abort(call, "its answers were dropped"));
  }

  /** Returns the only iterator. Interrupting a thread that waits in it cancels the call. */
  @Override
  public Iterator<T> iterator() {
    if (isTaken.getAndSet(true)) {
      throw new IllegalStateException("the answers of " + call.name + " can be read only once");
    }
    return new Iterator<>() {
      private T next;

      @Override
      public boolean hasNext() {
        try {
          next = next == null ? take() : next;
          return next != null;
        } finally {
          Reference.reachabilityFence(CallAnswers.this);
        }
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException("the call of " + call.name + " has had its last answer");
        }
        T answer = next;
        next = null;
        return answer;
      }
    };
  }

  /** Returns the answers as a stream, in place of the iterator. Closing the stream cancels the call. */
  public Stream<T> stream() {
    var answers = Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.NONNULL);
    return StreamSupport.stream(answers, false).onClose(this::close);
  }

  /** Cancels the call, and discards its unread answers. A loop that goes on fails with {@code ERR_ABORTED}. */
  @Override
  public void close() {
    core.abort(call, "its answers were closed");
  }

  /** Returns null after the last answer. */
  private T take() {
    while (true) {
      if (Thread.currentThread().isInterrupted()) {
        core.abort(call, "its thread was interrupted");
      }
      Object found = core.monitor.get(() -> core.take(call));
      if (found == null && call.error != null) {
        throw call.thrown();
      }
      if (!(found instanceof CountDownLatch news)) {
        return type.cast(found);
      }
      core.checkMayWait();
      try {
        news.await();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
