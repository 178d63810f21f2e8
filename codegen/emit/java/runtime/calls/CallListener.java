package runtime;

import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import runtime.CallPeerException.Code;

/** Accepts the streams of a server, and makes their handshakes. */
final class CallListener<A> {
  private static final ThreadFactory THREADS = Thread.ofVirtual().name("calls-connection").factory();

  /** Connections that wait to be accepted. The JDK's default of 50 makes a burst of clients wait for seconds. */
  private static final int BACKLOG = 1024;

  /** A failure to accept, as for lack of descriptors, would otherwise repeat without a pause. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private interface Accept {
    /** Returns a {@link Socket} or a {@link SocketChannel}. */
    Closeable next() throws IOException;
  }

  private final CallService<A> service;
  private final Set<Thread> handshakes = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  CallListener(CallService<A> service) {
    this.service = service;
  }

  CallServer listen(String address) throws IOException {
    InetSocketAddress local = CallSocket.resolved(CallSocket.parse(address));
    ServerSocket listener = new ServerSocket();
    try {
      listener.bind(local, BACKLOG);
    } catch (IOException failure) {
      listener.close();
      throw failure;
    }
    return listen(listener);
  }

  CallServer listen(ServerSocket listener) throws IOException {
    listener.setSoTimeout(0);
    return start(listener.getLocalSocketAddress(), listener, listener::accept, listener::isClosed);
  }

  CallServer listen(ServerSocketChannel listener) throws IOException {
    listener.configureBlocking(true);
    return start(listener.getLocalAddress(), listener, listener::accept, () -> !listener.isOpen());
  }

  private CallServer start(SocketAddress local, Closeable listener, Accept accept, BooleanSupplier isClosed) {
    if (local == null) {
      throw new IllegalArgumentException("the listener is not bound");
    }
    service.listensAt(textOf(local), () -> close(listener), () -> stopped);
    Thread.ofPlatform().name("calls-server").daemon(false).start(() -> {
      acceptAll(accept, isClosed);
      handshakes.forEach(Thread::interrupt);
      stopped.complete(null);
      // This thread keeps the JVM alive for the last calls, also if the program has closed only its listener.
      service.close();
    });
    return service;
  }

  private void acceptAll(Accept accept, BooleanSupplier isClosed) {
    while (!isClosed.getAsBoolean()) {
      try {
        Closeable accepted = accept.next();
        Thread handshake = THREADS.newThread(() -> open(accepted));
        handshakes.add(handshake);
        handshake.start();
      } catch (IOException failure) {
        if (!isClosed.getAsBoolean()) {
          service.report(Code.ERR_PEER_LOST, "the listener failed to accept", failure);
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    }
  }

  private void open(Closeable accepted) {
    CallProtocol protocol = service.protocol;
    try {
      CallSocket socket = handshake(accepted);
      var decoder = protocol.requests.streamDecoder(protocol::decodeRequest, service.options.maxSize);
      var link = new CallStreamLink(socket, decoder, THREADS, protocol.endIsReceipt ? protocol.answers : null);
      link.limitUnfinished();
      if (service.accept(link) == null) {
        link.reset();
      }
    } catch (IOException | RuntimeException failure) {
      close(accepted);
      if (!stopped.isDone()) {
        service.report(Code.ERR_PEER_REFUSED, "the handshake failed", failure);
      }
    }
  }

  private CallSocket handshake(Closeable accepted) throws IOException {
    Thread self = Thread.currentThread();
    Future<?> limit = service.timer.schedule(self::interrupt, CallLimits.CONNECT_NANOS, TimeUnit.NANOSECONDS);
    try {
      if (accepted instanceof SSLSocket own) {
        own.setSSLParameters(CallSocket.withTrueEnds(own.getSSLParameters(), service.protocol));
      }
      CallSocket plain = accepted instanceof Socket tcp ? CallSocket.of(tcp) : CallSocket.of((SocketChannel) accepted);
      if (service.options.tls == null) {
        return plain;
      }
      SSLSocket layer = (SSLSocket) service.options.tls.getSocketFactory().createSocket(plain.beneathTls(), null, true);
      SSLParameters parameters = layer.getSSLParameters();
      service.options.tlsParameters.accept(parameters);
      return plain.secured(layer, parameters, service.protocol);
    } finally {
      limit.cancel(false);
      handshakes.remove(self);
    }
  }

  private void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException failure) {
      service.report(Code.ERR_PEER_LOST, "a socket failed to close", failure);
    }
  }

  private static String textOf(SocketAddress local) {
    if (!(local instanceof InetSocketAddress tcp)) {
      return local.toString();
    }
    String host = tcp.getAddress().getHostAddress();
    return "tcp://" + (tcp.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + tcp.getPort();
  }
}
