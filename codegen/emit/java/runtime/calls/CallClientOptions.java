package runtime;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/**
 * The options of a client. Set them in the function that {@code connect} takes.
 *
 * @param <C> the client
 * @param <A> the family in which the server answers
 */
public final class CallClientOptions<C, A> {
  static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  Integer version;
  long timeoutNanos = DEFAULT_TIMEOUT_NANOS;
  Long closeTimeoutNanos;
  int inFlightMax = CallLimits.IN_FLIGHT_MAX;
  int waitingMax = 10_000;
  int maxSize;
  boolean reconnects;
  boolean hasDelimiter;
  SSLContext tls;
  CallHook<? super C> onConnect;
  CallHook<? super A> onMessage;
  Function<? super A, ? extends List<? extends A>> unpack;
  Consumer<? super CallPeerException> onError = CallPeerException::log;

  CallClientOptions(Consumer<CallClientOptions<C, A>> configure) {
    configure.accept(this);
  }

  /** Sends all requests in this version. Default: the newest, or with {@code calls.versions} the newest shared one. */
  public CallClientOptions<C, A> version(int number) {
    version = number;
    return this;
  }

  /** Limits each call, including its wait to be sent, and then each further message. Default: 30 s. */
  public CallClientOptions<C, A> timeout(Duration limit) {
    timeoutNanos = CallLimits.nanos("timeout", limit);
    return this;
  }

  /** Limits how long {@code close} waits for a receipt of the messages of {@code send}. Default: 30 s. */
  public CallClientOptions<C, A> closeTimeout(Duration limit) {
    closeTimeoutNanos = CallLimits.nanos("closeTimeout", limit);
    return this;
  }

  /** Limits the calls that are sent and not answered. Further calls wait. Default: 256. */
  public CallClientOptions<C, A> inFlightMax(int calls) {
    inFlightMax = CallLimits.count("inFlightMax", calls);
    return this;
  }

  /** Limits the calls that wait to be sent. Further calls fail with {@code ERR_OVERLOADED}. Default: 10,000. */
  public CallClientOptions<C, A> waitingMax(int calls) {
    waitingMax = CallLimits.count("waitingMax", calls);
    return this;
  }

  /** Limits the size of the frames that arrive in a stream. Default: that of the schema. */
  public CallClientOptions<C, A> maxSize(int bytes) {
    maxSize = CallLimits.count("maxSize", bytes);
    return this;
  }

  /** Connects in the background, and again after each loss. Sent calls fail then, and the others wait. */
  public CallClientOptions<C, A> reconnect(boolean isOn) {
    reconnects = isOn;
    return this;
  }

  /** Lets a DEALER put an empty part before each request and expect it before each answer, as a REP server needs. */
  public CallClientOptions<C, A> delimiter(boolean isOn) {
    hasDelimiter = isOn;
    return this;
  }

  /** Uses TLS. The server's certificate must be trusted by the context, and name the host of the address. */
  public CallClientOptions<C, A> tls(SSLContext context) {
    tls = Objects.requireNonNull(context, "tls");
    return this;
  }

  /**
   * Runs for each new connection, for example to log in. Calls wait until it has returned, except for those on its
   * argument. If it throws, the connection ends.
   */
  public CallClientOptions<C, A> onConnect(CallHook<? super C> hook) {
    onConnect = Objects.requireNonNull(hook, "onConnect");
    return this;
  }

  /**
   * Gets the messages that answer no call, one at a time. Later answers wait until it has returned, so it can send
   * and start calls, but not wait for an answer. Default: such messages are reported to {@code onError}.
   */
  public CallClientOptions<C, A> onMessage(CallHook<? super A> hook) {
    onMessage = Objects.requireNonNull(hook, "onMessage");
    return this;
  }

  /** For protocols with batches: gives the messages that an arrived one stands for. They take effect in order. */
  public CallClientOptions<C, A> unpack(Function<? super A, ? extends List<? extends A>> itemsOf) {
    unpack = Objects.requireNonNull(itemsOf, "unpack");
    return this;
  }

  /** Gets the problems of the connection, on any thread. Default: a warning of {@link System.Logger}. */
  public CallClientOptions<C, A> onError(Consumer<? super CallPeerException> listener) {
    onError = Objects.requireNonNull(listener, "onError");
    return this;
  }

  void report(CallPeerException error) {
    error.reportBy(() -> onError.accept(error));
  }

  static void refuse(boolean isSet, String option, String reason) {
    if (isSet) {
      throw new IllegalArgumentException("the option " + option + " " + reason);
    }
  }
}
