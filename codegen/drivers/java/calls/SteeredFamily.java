package steering;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import runtime.CallClientOptions;
import runtime.CallServer;
import runtime.CallServerOptions;

/**
 * The generated part of the adapter, which calls the typed methods of one family. Frames are in the newest version.
 *
 * @param <C> the client
 * @param <A> the family in which the server answers
 */
public interface SteeredFamily<C extends AutoCloseable, A> {
  Object decodeRequest(byte[] frame);

  byte[] encodeRequest(Object message);

  A decodeAnswer(byte[] frame);

  byte[] encodeAnswer(Object message);

  C connect(boolean isZeromq, String address, Consumer<CallClientOptions<C, A>> configure);

  C withTimeout(C client, Duration limit);

  /** Returns a future, or the answers of a stream. */
  Object call(C client, Object request, boolean keepsId, Iterable<Object> more);

  CompletableFuture<?> send(C client, Object message);

  CallServer serve(boolean isZeromq, SteeredServer<A> server, Consumer<CallServerOptions<A>> configure)
      throws IOException;

  /** Gives further requests the type that their flow takes. Another message fails its call. */
  static <T> Iterable<T> typed(Iterable<Object> requests, Class<T> type) {
    return () -> StreamSupport.stream(requests.spliterator(), false).map(type::cast).iterator();
  }
}
