package runtime;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** What the connections of one server share, and its stop. */
final class CallService<A> implements CallServer {
  final CallProtocol protocol;
  final CallRequest.Dispatch<A> dispatch;
  final CallServerOptions<A> options;
  final ScheduledExecutorService timer = CallMonitor.newTimer();

  private final Set<CallConnection<A>> connections = new HashSet<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private String address;
  private Runnable stopAccepting;
  private Supplier<CompletableFuture<Void>> release;
  private boolean isClosing;

  CallService(CallProtocol protocol, CallRequest.Dispatch<A> dispatch, CallServerOptions<A> options) {
    this.protocol = protocol;
    this.dispatch = dispatch;
    this.options = options;
  }

  /** Names the listener. {@code first} runs when the stop begins, and {@code last} after the last connection. */
  synchronized void listensAt(String where, Runnable first, Supplier<CompletableFuture<Void>> last) {
    address = where;
    stopAccepting = first;
    release = last;
  }

  /** Returns null if the server is closing. */
  CallConnection<A> accept(CallLink link) {
    CallConnection<A> connection = new CallConnection<>(this, link);
    // The connection's lock makes a stop wait until the link has started.
    return connection.monitor.get(() -> {
      if (!add(connection)) {
        return null;
      }
      connection.closed.thenRun(() -> remove(connection));
      connection.begin();
      return connection;
    });
  }

  void report(CallPeerException.Code code, String problem, Throwable cause) {
    options.report(new CallPeerException(code, problem, cause), null);
  }

  @Override
  public synchronized String address() {
    return address;
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
  }

  @Override
  public void close() {
    beginToClose();
    boolean isHandler = CallRequest.CURRENT.isBound() && CallRequest.CURRENT.get().isOf(this);
    if (!isHandler && !CallPeerException.isReporting()) {
      closed.join();
    }
  }

  void beginToClose() {
    List<CallConnection<A>> open;
    synchronized (this) {
      if (isClosing) {
        return;
      }
      isClosing = true;
      open = List.copyOf(connections);
    }
    stopAccepting.run();
    open.forEach(connection -> connection.monitor.run(connection::stop));
    CompletableFuture.allOf(open.stream().map(connection -> connection.closed).toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> release.get())
        .whenCompleteAsync((_, _) -> {
          timer.shutdownNow();
          closed.complete(null);
        }, Thread::startVirtualThread);
  }

  private synchronized boolean add(CallConnection<A> connection) {
    return !isClosing && connections.add(connection);
  }

  private synchronized void remove(CallConnection<A> connection) {
    connections.remove(connection);
  }
}
