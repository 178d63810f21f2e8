package runtime;

import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** The program's view of a server's connection, and the messages that it sends there outside of calls. */
final class CallServedPeer<A> implements CallPeer<A> {
  private final CallConnection<A> connection;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** What the senders wait for while the link is full, or null. */
  private CompletableFuture<Boolean> taken;

  /** Bytes that were sent since the link has become full. */
  private long waitingBytes;

  CallServedPeer(CallConnection<A> connection) {
    this.connection = connection;
  }

  @Override
  public Optional<SocketAddress> address() {
    return connection.link.address();
  }

  @Override
  public List<Certificate> certificates() {
    return connection.link.certificates();
  }

  @Override
  public boolean send(A message) throws InterruptedException {
    try {
      return sendAsync(message).get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public CompletableFuture<Boolean> sendAsync(A message) {
    byte[] frame = connection.encode(Objects.requireNonNull(message, "message"), connection.peerVersion);
    return connection.monitor.get(() -> push(frame));
  }

  @Override
  public void end() {
    connection.monitor.run(() -> {
      if (connection.peer == this) {
        connection.turnAway();
        connection.advance();
      }
    });
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
  }

  /** A step. The link has taken the waiting messages, or has ended without them. */
  void release(boolean wereSent) {
    if (taken != null) {
      taken.completeAsync(() -> wereSent, Thread::startVirtualThread);
    }
    taken = null;
    waitingBytes = 0;
  }

  /** A step. */
  void close() {
    release(false);
    closed.completeAsync(() -> null, Thread::startVirtualThread);
  }

  private CompletableFuture<Boolean> push(byte[] frame) {
    if (waitingBytes > connection.options.queueBytesMax) {
      connection.cut(connection.overflow("wait for the peer, which reads too slowly"));
      connection.advance();
    }
    if (connection.peer != this || !connection.canSend()) {
      return CompletableFuture.completedFuture(false);
    }
    boolean hasCapacity = connection.link.canWrite();
    connection.link.write(frame);
    if (hasCapacity) {
      return CompletableFuture.completedFuture(true);
    }
    waitingBytes += frame.length + CallLimits.MESSAGE_OVERHEAD_BYTES;
    taken = taken == null ? new CompletableFuture<>() : taken;
    return taken.copy();
  }
}
