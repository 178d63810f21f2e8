package runtime;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import runtime.CallException.Code;

/**
 * What the typed methods of a client call. Several of these can share one core.
 *
 * @param timeoutNanos the limit of {@code withTimeout}, or 0
 * @param connection set for the argument of {@code onConnect}
 */
record CallClient(CallClientCore core, long timeoutNanos, CallSession connection) {
  /** Virtual threads would cost each call a further change of thread, and wait while handlers occupy all carriers. */
  private static final ThreadFactory THREADS = Thread.ofPlatform().name("calls-client").daemon().factory();

  /** The values that a counter needs over ZeroMQ. It would not show the loss of exactly that many messages. */
  private static final long COUNTER_VALUES_MIN = 1 << 16;

  /** The generated parts of a client: its rules, the family of its answers, and its constructor. */
  record Kind<C, A>(CallProtocol protocol, Class<A> answers, Function<CallClient, C> typed) {
    C connect(String address, CallClientOptions<C, A> options) {
      InetSocketAddress server = CallSocket.parse(address);
      return connect(() -> dial(server), options);
    }

    C connect(Callable<CallSocket> open, CallClientOptions<C, A> options) {
      Objects.requireNonNull(open, "open");
      CallClientOptions.refuse(options.hasDelimiter, "delimiter", "is only for a DEALER");
      return start(options, false, () -> {
        CallSocket socket = options.tls == null ? open.call() : secured(open.call(), options);
        Objects.requireNonNull(socket, "the socket").refuseFalseEnds(protocol);
        var decoder = protocol.answers.streamDecoder(protocol.answers::decode, options.maxSize);
        return new CallStreamLink(socket, decoder, THREADS, null);
      });
    }

    C start(CallClientOptions<C, A> options, boolean hidesConnections, Callable<CallLink> open) {
      CallClientCore core = new CallClientCore(protocol, options, hidesConnections);
      CallSession.Hooks hooks = new CallSession.Hooks(
          options.onConnect == null ? null : one -> options.onConnect.accept(typed.apply(new CallClient(core, 0, one))),
          options.onMessage == null ? null : message -> options.onMessage.accept(answers.cast(message)),
          options.unpack == null ? null : message -> options.unpack.apply(answers.cast(message)));
      core.dialer.start(open, link -> new CallSession(core, link, hooks));
      return typed.apply(new CallClient(core, 0, null));
    }

    private static CallSocket dial(InetSocketAddress server) throws IOException {
      Socket socket = new Socket();
      try {
        socket.connect(CallSocket.resolved(server));
        return CallSocket.of(socket);
      } catch (IOException failure) {
        socket.close();
        throw failure;
      }
    }

    private CallSocket secured(CallSocket plain, CallClientOptions<C, A> options) throws IOException {
      try {
        Socket tcp = plain.beneathTls();
        // This is the name that the program gave, and never the result of a reverse lookup.
        String host = ((InetSocketAddress) plain.address).getHostString();
        SSLSocket layer = (SSLSocket) options.tls.getSocketFactory().createSocket(tcp, host, tcp.getPort(), true);
        SSLParameters parameters = layer.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return plain.secured(layer, parameters, protocol);
      } catch (IOException | RuntimeException failure) {
        plain.close(false);
        throw failure;
      }
    }
  }

  CallClient withTimeout(Duration limit) {
    return new CallClient(core, CallLimits.nanos("timeout", limit), connection);
  }

  /** {@code more} has the further requests, or is null if the flow has none. */
  <T> T call(Object request, Iterable<?> more, Class<T> type) {
    core.checkMayWait();
    return begin(request, more, type, true).await();
  }

  <T> CompletableFuture<T> callAsync(Object request, Iterable<?> more, Class<T> type) {
    return begin(request, more, type, false);
  }

  <T> CallAnswers<T> stream(Object request, Iterable<?> more, Class<T> type) {
    CallFlow flow = flowOf(request);
    CallProgress call = newCall(request, flow, more);
    start(call, obstacleTo(call));
    return new CallAnswers<>(core, call, type);
  }

  /** The reader must not wait, because the message may be behind calls that need the next answers. */
  void send(Object message) {
    CallFuture<Void> sent = beginSend(message, true);
    if (sent.isDone() || !core.dialer.isReader()) {
      sent.await();
      return;
    }
    sent.exceptionally(cause -> {
      var error = new CallPeerException(CallPeerException.Code.ERR_PEER_DROPPED, cause.getMessage(), cause);
      core.monitor.run(() -> core.dialer.doubt(error));
      return null;
    });
  }

  CompletableFuture<Void> sendAsync(Object message) {
    return beginSend(message, false);
  }

  CompletionStage<Void> closed() {
    return core.dialer.closed.minimalCompletionStage();
  }

  void close() {
    core.dialer.close();
  }

  private <T> CallFuture<T> begin(Object request, Iterable<?> more, Class<T> type, boolean blocks) {
    CallProgress call = newCall(request, flowOf(request), more);
    CallFuture<T> future = new CallFuture<>(core, call, type);
    call.future = future;
    start(call, blocks && Thread.currentThread().isInterrupted() ? interrupted() : obstacleTo(call));
    return future;
  }

  private CallFuture<Void> beginSend(Object message, boolean blocks) {
    CallProgress call = newCall(Objects.requireNonNull(message, "message"), null, null);
    CallFuture<Void> future = new CallFuture<>(core, call, Void.class);
    call.future = future;
    start(call, blocks && Thread.currentThread().isInterrupted() ? interrupted() : null);
    return future;
  }

  private static CallFailure interrupted() {
    return new CallFailure(Code.ERR_ABORTED, "its thread was interrupted");
  }

  /** Prefers the rules of the client's newest version. A flow that the client's versions lack fails later. */
  private CallFlow flowOf(Object request) {
    Objects.requireNonNull(request, "request");
    CallFlow newest = core.protocol.flowAskedBy(request, core.versions.own.getLast());
    return newest != null ? newest
        : core.protocol.flows.stream().filter(flow -> flow.ask == request.getClass()).findFirst().orElseThrow();
  }

  private CallProgress newCall(Object request, CallFlow flow, Iterable<?> more) {
    boolean isQuiet = flow != null && flow.isQuiet && timeoutNanos == 0;
    long limit = timeoutNanos == 0 ? core.options.timeoutNanos : timeoutNanos;
    CallProgress call = new CallProgress(request, flow, limit, isQuiet, connection);
    if (flow != null && flow.hasMore()) {
      call.upload = new CallUpload(core, call, Objects.requireNonNull(more, "the further requests"));
    }
    return call;
  }

  private void start(CallProgress call, CallFailure obstacle) {
    if (obstacle == null) {
      core.versions.prepare(call);
    }
    WireException invalid = core.monitor.get(() -> core.start(call, obstacle));
    if (invalid != null) {
      throw invalid;
    }
  }

  /**
   * A ROUTER drops messages at its high-water mark, and a reconnection loses some. Only a counter shows that within
   * a call. And only a time limit shows that a new server has none of the old one's calls.
   */
  private CallFailure obstacleTo(CallProgress call) {
    CallFlow flow = call.flow;
    List<Integer> own = core.versions.own;
    boolean showsLosses = !flow.isStream() || flow.counter != null && flow.counter.range().size() >= COUNTER_VALUES_MIN;
    String reason = null;
    if (own.size() == 1 && !flow.versions.contains(own.getFirst())) {
      reason = "version " + own.getFirst() + " has no flow " + flow.method;
    } else if (core.hidesConnections && call.isQuiet) {
      reason = "a DEALER does not notice a restart of its server, so " + flow.method + "() needs withTimeout";
    } else if (core.hidesConnections && !showsLosses) {
      reason = "ZeroMQ can lose messages unnoticed, so the flow " + flow.method + " needs a counter of 16 bits or more";
    }
    return reason == null ? null : new CallFailure(Code.ERR_UNSUPPORTED, reason);
  }
}
