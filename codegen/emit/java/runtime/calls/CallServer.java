package runtime;

import java.util.concurrent.CompletionStage;

/** A running server. It keeps the JVM alive until it is closed. */
public interface CallServer extends AutoCloseable {
  /** Returns where the server listens, with the port that it has got: {@code tcp://127.0.0.1:7100}. */
  String address();

  /** Returns a stage that completes when the server has closed. */
  CompletionStage<Void> closed();

  /**
   * Stops accepting, refuses new calls, and waits for the running ones, which are cancelled after {@code
   * closeTimeout}. In a handler or in {@code onError} it does not wait.
   */
  @Override
  void close();
}
