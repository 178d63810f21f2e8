package runtime;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import runtime.CallPeerException.Code;

/** Opens and closes a client's connections, one after the other, and tells the program of messages in doubt. */
final class CallDialer {
  private static final long BACKOFF_MIN_MILLIS = 100;
  private static final long BACKOFF_MAX_MILLIS = 30_000;

  final ScheduledExecutorService timer = CallMonitor.newTimer();

  /** Completes when the client has ended and its last link has closed. */
  final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final CallClientCore core;
  private Callable<CallLink> open;
  private Function<CallLink, CallSession> newSession;
  private CompletableFuture<?> released = CompletableFuture.completedFuture(null);
  private long backoffMillis = BACKOFF_MIN_MILLIS;

  /** The thread that waits for the next attempt, or makes it. */
  private Thread dialing;

  private volatile Thread reader;

  /** The newest possible loss of messages of {@code send}, until {@code close} has thrown it. */
  private CallPeerException doubt;

  /** Whether a {@code close} could not wait, so that only {@code onError} can learn its result. */
  private volatile boolean isCloseUnawaited;

  CallDialer(CallClientCore core) {
    this.core = core;
  }

  /** Without {@code reconnect} it returns when the connection stands, or throws. */
  void start(Callable<CallLink> opener, Function<CallLink, CallSession> sessions) {
    open = opener;
    newSession = sessions;
    if (core.options.reconnects) {
      core.monitor.run(() -> dialAfter(0));
      return;
    }
    try {
      dial();
    } catch (InterruptedException cause) {
      Thread.currentThread().interrupt();
      throw new CallFailure(CallException.Code.ERR_ABORTED, "its thread was interrupted", cause).of("connect", false);
    }
  }

  void noteReader() {
    reader = Thread.currentThread();
  }

  /** Whether the present thread reads this client's answers, as in {@code onMessage} or a stage of a future. */
  boolean isReader() {
    return reader == Thread.currentThread();
  }

  /** A step. Tells the program, now and at the close, that messages of {@code send} may be lost. */
  void doubt(CallPeerException error) {
    doubt = error;
    core.monitor.later(() -> core.options.report(error));
  }

  /** A step. Closes a connection, which may be null. Unless the client has ended, another one follows. */
  void release(CallSession session, CallFailure failure) {
    if (session != null) {
      boolean isClose = failure.code() == CallException.Code.ERR_CLOSED;
      // The handler gets a thread of its own, because this step would run it if the link had closed by now.
      var noted = session.release(failure).thenAcceptAsync(error -> note(error, isClose), Thread::startVirtualThread);
      released = CompletableFuture.allOf(released, noted);
      // A link that has lasted this long was healthy, even if the server has sent nothing over it.
      boolean hasLasted = CallMonitor.now() - session.startedAt > TimeUnit.MILLISECONDS.toNanos(BACKOFF_MAX_MILLIS);
      backoffMillis = session.wasHealthy || hasLasted ? BACKOFF_MIN_MILLIS : backoffMillis;
    }
    if (core.isOpen()) {
      dialAgain(failure.reason(), failure.cause());
      return;
    }
    if (dialing != null) {
      dialing.interrupt();
    }
    released.whenCompleteAsync((_, _) -> {
      timer.shutdownNow();
      closed.complete(null);
    }, Thread::startVirtualThread);
  }

  /** Closes the client, and throws if a message of {@code send} may not have been handled. */
  void close() {
    boolean canWait = !isReader() && !CallPeerException.isReporting();
    isCloseUnawaited |= !canWait;
    core.monitor.run(core::close);
    if (!canWait) {
      return;
    }
    closed.join();
    CallPeerException error = core.monitor.get(() -> {
      CallPeerException found = doubt;
      doubt = null;
      return found;
    });
    if (error != null) {
      throw new CallPeerException(error.code(), error.getMessage(), error.getCause());
    }
  }

  private void note(CallPeerException error, boolean isClose) {
    if (error != null) {
      core.monitor.run(() -> doubt = error);
      if (!isClose || isCloseUnawaited) {
        core.options.report(error);
      }
    }
  }

  /** The report tells the program that the server has forgotten the connection, with its subscriptions. */
  private void dialAgain(String reason, Throwable cause) {
    long least = Math.max(BACKOFF_MIN_MILLIS, backoffMillis / 2);
    long delayMillis = ThreadLocalRandom.current().nextLong(least, backoffMillis + 1);
    backoffMillis = Math.min(backoffMillis * 2, BACKOFF_MAX_MILLIS);
    core.lastLoss = reason;
    core.report(Code.ERR_PEER_LOST, reason + "; connecting again in " + delayMillis + " ms", cause);
    dialAfter(delayMillis);
  }

  private void dialAfter(long delayMillis) {
    dialing = Thread.ofVirtual().name("calls-dialer").start(() -> {
      try {
        Thread.sleep(delayMillis);
        dial();
      } catch (CallException failure) {
        core.monitor.run(() -> {
          if (core.isOpen()) {
            dialAgain(failure.getCause().toString(), failure.getCause());
          }
        });
      } catch (InterruptedException _) {
        // The client has closed.
      }
    });
  }

  private void dial() throws InterruptedException {
    CallLink link = openInTime();
    core.monitor.runDetached(() -> {
      CallSession session = newSession.apply(link);
      link.start(session);
      if (core.isOpen()) {
        core.session = session;
        core.sendWaiting();
      } else {
        link.reset();
      }
    });
  }

  /** Opens on a virtual thread, because an interrupt ends its connecting and its handshake, and closes the socket. */
  private CallLink openInTime() throws InterruptedException {
    CompletableFuture<CallLink> opened = new CompletableFuture<>();
    Thread opener = Thread.ofVirtual().name("calls-connect").start(() -> {
      try {
        opened.complete(open.call());
      } catch (Throwable failure) {
        opened.completeExceptionally(failure);
      }
    });
    try {
      return opened.get(CallLimits.CONNECT_NANOS, TimeUnit.NANOSECONDS);
    } catch (ExecutionException failure) {
      throw unreachable(failure.getCause());
    } catch (TimeoutException | InterruptedException failure) {
      opener.interrupt();
      opened.thenAccept(CallLink::reset);
      if (failure instanceof InterruptedException interrupt) {
        throw interrupt;
      }
      throw unreachable(new TimeoutException("it took more than " + CallLimits.text(CallLimits.CONNECT_NANOS)));
    }
  }

  private static CallException unreachable(Throwable cause) {
    return new CallException(
        CallException.Code.ERR_DISCONNECTED, CallException.Outcome.NOT_APPLIED, "cannot connect: " + cause, cause);
  }
}
