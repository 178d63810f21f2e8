package runtime;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * The options of a server. Set them in the function that {@code serve} takes. Each limit holds for one connection.
 *
 * @param <A> the family in which the server answers
 */
public final class CallServerOptions<A> {
  int inFlightMax = CallLimits.IN_FLIGHT_MAX;
  int queueBytesMax = CallLimits.QUEUE_BYTES_MAX;
  int maxSize;

  /** A handler gets more time than a client's default, so that a caller's own limit decides first. */
  long handlerTimeoutNanos = TimeUnit.SECONDS.toNanos(60);

  /** Orchestrators usually kill after 30 s. */
  long closeTimeoutNanos = TimeUnit.SECONDS.toNanos(10);

  boolean hasCloseTimeout;
  SSLContext tls;
  Consumer<SSLParameters> tlsParameters;
  CallHook<? super CallContext<A>> onConnect;
  BiConsumer<? super CallPeerException, ? super CallPeer<A>> onError = (error, _) -> error.log();

  CallServerOptions(Consumer<CallServerOptions<A>> configure) {
    configure.accept(this);
  }

  /** Limits the handlers that run at once. Further requests wait. Default: 256. */
  public CallServerOptions<A> inFlightMax(int handlers) {
    inFlightMax = CallLimits.count("inFlightMax", handlers);
    return this;
  }

  /** Limits the requests that wait for a handler, and the waiting messages for the peer. Default: 16 MiB. */
  public CallServerOptions<A> queueBytesMax(int bytes) {
    queueBytesMax = CallLimits.count("queueBytesMax", bytes);
    return this;
  }

  /** Limits the size of the frames that arrive in a stream. Default: that of the schema. */
  public CallServerOptions<A> maxSize(int bytes) {
    maxSize = CallLimits.count("maxSize", bytes);
    return this;
  }

  /** Limits a handler's time for each message. Then it is interrupted, and its place is free. Default: 60 s. */
  public CallServerOptions<A> handlerTimeout(Duration limit) {
    handlerTimeoutNanos = CallLimits.nanos("handlerTimeout", limit);
    return this;
  }

  /** Limits how long {@code close} waits. By default calls get 10 s, and messages without an answer all they need. */
  public CallServerOptions<A> closeTimeout(Duration limit) {
    closeTimeoutNanos = CallLimits.nanos("closeTimeout", limit);
    hasCloseTimeout = true;
    return this;
  }

  /** Uses TLS, with the key of the context. */
  public CallServerOptions<A> tls(SSLContext context) {
    return tls(context, _ -> {});
  }

  /** Uses TLS with other parameters, such as {@code parameters -> parameters.setNeedClientAuth(true)}. */
  public CallServerOptions<A> tls(SSLContext context, Consumer<SSLParameters> adjust) {
    tls = Objects.requireNonNull(context, "tls");
    tlsParameters = Objects.requireNonNull(adjust, "adjust");
    return this;
  }

  /**
   * Runs for each new connection, for example to greet. Requests wait until it has returned, and get no handler if
   * it throws or ends the connection.
   */
  public CallServerOptions<A> onConnect(CallHook<? super CallContext<A>> hook) {
    onConnect = Objects.requireNonNull(hook, "onConnect");
    return this;
  }

  /**
   * Gets each problem with its peer, on any thread. The peer is null for a problem of the listener or of a handshake.
   * Default: a warning of {@link System.Logger}.
   */
  public CallServerOptions<A> onError(BiConsumer<? super CallPeerException, ? super CallPeer<A>> listener) {
    onError = Objects.requireNonNull(listener, "onError");
    return this;
  }

  void report(CallPeerException error, CallPeer<A> peer) {
    error.reportBy(() -> onError.accept(error, peer));
  }
}
