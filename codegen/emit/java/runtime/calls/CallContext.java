package runtime;

/**
 * What a handler knows about its call. Each handler runs on a virtual thread of its own, which the server interrupts
 * when the call is cancelled, times out or loses its connection.
 *
 * @param <A> the family in which the server answers
 */
public interface CallContext<A> {
  /** Returns the connection of the call. */
  CallPeer<A> peer();

  /** Returns the version of the request, in which the server also answers. */
  int version();

  /** Returns whether the call takes no more answers: it has had its last one, or the handler was interrupted. */
  boolean isOver();
}
