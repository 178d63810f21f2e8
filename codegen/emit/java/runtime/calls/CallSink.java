package runtime;

/**
 * Takes the answers of a flow that has several. The server fills in their id and counter.
 *
 * @param <T> the answers of the flow
 */
@FunctionalInterface
public interface CallSink<T> {
  /**
   * Sends the next answer, and waits while the peer reads too slowly.
   *
   * @throws InterruptedException if the call is cancelled, has timed out or has lost its connection
   */
  void send(T answer) throws InterruptedException;
}
