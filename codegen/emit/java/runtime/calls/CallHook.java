package runtime;

/**
 * A callback of the program. What it throws goes to {@code onError}.
 *
 * @param <T> its argument
 */
@FunctionalInterface
public interface CallHook<T> {
  /**
   * Runs the callback.
   *
   * @throws Exception if it fails
   */
  void accept(T value) throws Exception;
}
