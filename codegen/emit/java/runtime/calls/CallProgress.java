package runtime;

import java.util.ArrayDeque;
import java.util.Deque;

/** What a client knows about one call, or one message of {@code send}. The client's monitor guards it. */
final class CallProgress {
  /**
   * A call is waiting until it has an id and a place, and is then sent. One that times out or is cancelled after that
   * is abandoned: its caller has an error, but it keeps its id and place until its last answer, so that this is not
   * taken for the answer to another call. If that does not come either, the call is lost, and keeps only its id. A
   * call is refused if a server behind a DEALER lacks its version. Only such a call is sent a second time.
   */
  enum Stage {
    WAITING,
    SENT,
    REFUSED,
    ABANDONED,
    LOST,
    OVER
  }

  final String name;

  /** Null for a message of {@code send}. */
  final CallFlow flow;

  final long timeoutNanos;

  /** Whether the call has no time limit once it is sent. */
  final boolean isQuiet;

  /** The connection whose {@code onConnect} makes the call, or null. */
  final CallSession connection;

  Stage stage = Stage.OVER;

  /** The order in which requests leave. */
  long number;

  /** The program's record, until the request has left or {@code frame} has a copy of it. */
  Object message;

  byte[] frame;
  int version;

  /** Null as long as the client is free to choose. */
  CallId id;

  boolean isRepeated;
  long bytes;
  long oneWayBefore;
  long dueAt;

  /** From when a call that was given up counts as blocking others. */
  long staleAt = CallMonitor.NEVER;

  /** Whether it is a stream that was left without a cancel, and so may run for ever. */
  boolean isEndless;

  CallUpload upload;
  long requestCount;
  boolean hasEndedRequests;

  /** The answers of a stream that the program has not taken. Null for other calls. */
  Deque<CallMessage> unread;

  CallSignal news;
  long unreadBytes;
  long answerCount;

  /** Null for a stream. */
  CallFuture<?> future;

  boolean isSettled;
  Object answer;
  Throwable error;

  CallProgress(Object message, CallFlow flow, long timeoutNanos, boolean isQuiet, CallSession connection) {
    this.name = CallMessage.nameOf(message);
    this.message = message;
    this.flow = flow;
    this.timeoutNanos = timeoutNanos;
    this.isQuiet = isQuiet;
    this.connection = connection;
    if (flow != null && flow.partial != null) {
      unread = new ArrayDeque<>();
      news = new CallSignal();
    }
  }

  boolean isAwaited() {
    return stage == Stage.WAITING || stage == Stage.SENT || stage == Stage.REFUSED;
  }

  /** Gives the caller the last answer or an error. */
  void settle(CallMonitor monitor, Object last, Throwable failure) {
    isSettled = true;
    answer = last;
    error = failure;
    message = null;
    frame = null;
    if (upload != null && !hasEndedRequests) {
      upload.stop();
    }
    if (future == null) {
      news.fire();
    } else {
      monitor.later(future);
    }
  }

  /** Returns the error for the calling thread to throw. */
  RuntimeException thrown() {
    if (error instanceof Error fatal) {
      throw fatal;
    }
    if (error instanceof CallException own) {
      // Another thread has made it, whose stack says nothing about the call.
      own.fillInStackTrace();
    }
    return error instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(error);
  }
}
