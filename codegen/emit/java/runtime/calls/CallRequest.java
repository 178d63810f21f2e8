package runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;

/** One entry of a connection's queue, and the thread of its handler. The connection's monitor guards the fields. */
final class CallRequest<A> implements CallContext<A> {
  enum Kind {
    CALL,
    ONE_WAY,
    SET_UP,
    /** The server's own answer about its versions. */
    RECEIPT
  }

  /** Calls the program's handler for a request. */
  interface Dispatch<A> {
    void handle(CallRequest<A> request) throws Exception;
  }

  /** The request whose handler the present thread runs. */
  static final ScopedValue<CallRequest<?>> CURRENT = ScopedValue.newInstance();

  final Kind kind;
  final CallMessage arrival;

  /** Null unless it is a call. */
  final CallFlow flow;

  final CallId id;

  /** The further requests that the handler has not taken. Null if the flow has none. */
  final Deque<CallMessage> unread;

  final CallSignal news = new CallSignal();
  long unreadBytes;
  long requestCount;
  boolean expectsMore;

  /** Null until the handler has a place. */
  Thread thread;

  long dueAt = CallMonitor.NEVER;

  /** Whether the handler waits for the peer to read, so that its time does not run. */
  boolean isSending;

  /** Whether it is the handler of a quiet call that is over, which needs no place while it stops. */
  boolean isStopping;

  /** Whether an earlier request without an id may lack its answer. */
  boolean isBehindGap;

  /** Whether the client has cancelled the call. */
  boolean isCancelled;

  /** Why the server has ended the call before its handler did, or null. */
  volatile String interruption;

  volatile boolean isOver;

  private final CallConnection<A> connection;
  private final CallPeer<A> peer;
  private long answerCount;
  private byte[] result;

  CallRequest(CallConnection<A> connection, Kind kind, CallMessage arrival, CallFlow flow) {
    this.connection = connection;
    this.peer = connection.peer;
    this.kind = kind;
    this.arrival = arrival;
    this.flow = flow;
    id = flow == null ? null : flow.idOf(arrival.value());
    expectsMore = flow != null && flow.hasMore();
    unread = expectsMore ? new ArrayDeque<>() : null;
  }

  @Override
  public CallPeer<A> peer() {
    return peer;
  }

  @Override
  public int version() {
    return arrival.version();
  }

  @Override
  public boolean isOver() {
    return isOver;
  }

  Object message() {
    return arrival.value();
  }

  String name() {
    return kind == Kind.SET_UP ? "onConnect" : CallMessage.nameOf(message());
  }

  boolean isQuiet() {
    return flow != null && flow.isQuiet;
  }

  boolean isInOrder() {
    return flow != null && flow.isInOrder();
  }

  boolean isOf(CallService<?> service) {
    return connection.options == service.options;
  }

  /** The body of the handler's thread. */
  void run() {
    Throwable failure = ScopedValue.where(CURRENT, this).call(this::handle);
    connection.monitor.run(() -> connection.handlerEnded(this, result, failure));
  }

  /** Takes the one answer that a handler has returned. */
  void answer(Object answer) {
    if (!isOver) {
      result = encode(answer);
    }
  }

  /** Takes one of several answers. */
  void send(Object answer) throws InterruptedException {
    CountDownLatch full;
    // A handler may share its sink between threads, and the counter must follow the order of the frames.
    synchronized (this) {
      if (interruption != null) {
        throw new InterruptedException(interruption);
      }
      if (isOver) {
        throw new IllegalStateException("the call of " + name() + " has had its last answer");
      }
      byte[] frame = encode(answer);
      boolean isLast = !flow.isPartial(answer);
      full = connection.monitor.get(() -> connection.sendAnswer(this, frame, isLast));
    }
    while (full != null) {
      full.await();
      full = connection.monitor.get(() -> connection.whenWritable(this));
    }
  }

  /** The further requests. The loop throws {@link CancellationException} if the call ends before their last one. */
  <T> Iterable<T> more(Class<T> type) {
    Iterator<T> requests = new Iterator<>() {
      private T next;

      @Override
      public boolean hasNext() {
        next = next == null ? type.cast(take()) : next;
        return next != null;
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException("the call of " + name() + " has had its last request");
        }
        T request = next;
        next = null;
        return request;
      }
    };
    return () -> requests;
  }

  /** Returns what the handler has thrown, unless it has only obeyed its interrupt. */
  private Throwable handle() {
    try {
      if (kind == Kind.SET_UP) {
        connection.options.onConnect.accept(this);
      } else {
        connection.dispatch.handle(this);
      }
      return null;
    } catch (Throwable failure) {
      boolean hasObeyed = isInterrupt(failure) || isInterrupt(failure.getCause()) || Thread.interrupted();
      return interruption != null && hasObeyed ? null : failure;
    } finally {
      // This thread may run onError next.
      Thread.interrupted();
    }
  }

  private static boolean isInterrupt(Throwable failure) {
    return failure instanceof InterruptedException || failure instanceof CancellationException;
  }

  private byte[] encode(Object answer) {
    if (answer == null || !flow.answers.contains(answer.getClass())) {
      throw new IllegalArgumentException(CallMessage.nameOf(answer) + " is no answer of " + flow.method + "()");
    }
    boolean isCounted = flow.isCounted(answer);
    Object counted = isCounted ? flow.counter.with(answer, answerCount) : answer;
    byte[] frame = connection.encode(flow.withId(counted, id), version());
    answerCount += isCounted ? 1 : 0;
    return frame;
  }

  /** Returns null after the last request. */
  private Object take() {
    while (true) {
      Object found = connection.monitor.get(() -> connection.takeMore(this));
      if (!(found instanceof CountDownLatch arrived)) {
        return found;
      }
      try {
        arrived.await();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CancellationException(interruption == null ? "its thread was interrupted" : interruption);
      }
    }
  }
}
