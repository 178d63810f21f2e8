package runtime;

import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One connection of a server. All of its calls have the same object, so it can be the key of the program's state.
 *
 * @param <A> the family in which the server answers
 */
public interface CallPeer<A> {
  /** Returns the peer's address. The peer of a ROUTER has none. */
  Optional<SocketAddress> address();

  /** Returns the peer's certificates, its own one first, if TLS has verified them. */
  List<Certificate> certificates();

  /**
   * Sends a message that answers no call, and waits while the peer reads too slowly.
   *
   * @return false if the connection has ended
   * @throws InterruptedException if the thread is interrupted while it waits. The message is still sent
   */
  boolean send(A message) throws InterruptedException;

  /** Sends without waiting, as to many peers. The connection ends if more than {@code queueBytesMax} pile up. */
  CompletableFuture<Boolean> sendAsync(A message);

  /** Takes no more messages from the peer, and closes the connection after its answers. */
  void end();

  /** Returns a stage that completes when the connection has closed. */
  CompletionStage<Void> closed();
}
