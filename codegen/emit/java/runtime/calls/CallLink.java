package runtime;

import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One connection as clients and servers use it. No method blocks or reports an event. Only the link's own threads
 * touch its socket, so an interrupt of the program's threads cannot close it.
 */
interface CallLink {
  /** What a link reports, without holding a lock. */
  interface Events {
    /** The messages that have arrived together. The link reads on when this has returned. */
    void received(List<CallMessage> messages);

    void badFrame(Throwable cause);

    /** Follows a false from {@link #canWrite} or {@link #isFlushed}. It must not run the program's code. */
    void writable();

    /** The peer sends nothing more, but may still read. {@code isReply}: this side had ended before. */
    void ended(boolean isReply);

    /** Nothing more can be sent or received. The cause is null if a peer has merely left. */
    void lost(Throwable cause);
  }

  void start(Events events);

  /** Whether the link is a byte stream. Otherwise it hides its connections, and can neither pause nor disconnect. */
  boolean isStream();

  boolean canWrite();

  boolean isFlushed();

  /** Takes a frame, also if the link is full. */
  void write(byte[] frame);

  /** Lets the frames of the present thread wait until it says false, so that they share one write. */
  default void setCorked(boolean isCorked) {}

  default void setReading(boolean isReading) {}

  /** Ends this side after the written frames, and reads on. */
  default void end() {}

  /** Discards the written frames. A stream closes so that its peer does not take that for an orderly end. */
  void reset();

  /** Closes in order, or else after a second. The result never fails. */
  CompletableFuture<Void> close();

  default Optional<SocketAddress> address() {
    return Optional.empty();
  }

  default List<Certificate> certificates() {
    return List.of();
  }
}
