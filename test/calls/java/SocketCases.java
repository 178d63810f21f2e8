import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import mixed.CallException;
import mixed.RequestClient;
import mixed.RequestServer;
import mixed.RequestZeromq;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;
import shelf.CallPeerException;
import shelf.CallSocket;
import shelf.ClientClient;
import shelf.ClientServer;
import shelf.Note;
import shelf.Put;

/** The program's own sockets, TLS and JeroMQ. */
final class SocketCases {
  private static final String FOLDER = System.getProperty("folder");

  private SocketCases() {}

  static void main(String[] args) throws Exception {
    Checks.run(args, Map.of(
        "a Unix socket gives receipts, although it has no reset", SocketCases::unix,
        "the program's sockets of TCP give receipts", SocketCases::tcp,
        "TLS gives receipts", SocketCases::tlsReceipts,
        "TLS checks the host name, and shows the client's certificate", SocketCases::tls,
        "a client and a server own their sockets of JeroMQ", SocketCases::zeromq));
  }

  private static void unix() throws Exception {
    var address = UnixDomainSocketAddress.of(Path.of(FOLDER, "calls.sock"));
    var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
    try (var _ = ClientServer.serve(listener, new ShelfHandlers(), options -> options.onError((_, _) -> {}))) {
      receipts(() -> ClientClient.connect(() -> CallSocket.of(SocketChannel.open(address))));
    }
    Checks.check(!listener.isOpen(), "the listener is still open");
  }

  private static void tcp() throws Exception {
    var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    var address = listener.getLocalSocketAddress();
    try (var _ = ClientServer.serve(listener, new ShelfHandlers(), options -> options.onError((_, _) -> {}))) {
      receipts(() -> ClientClient.connect(() -> CallSocket.of(SocketChannel.open(address))));
      int port = listener.getLocalPort();
      receipts(() -> ClientClient.connect(() -> CallSocket.of(new Socket(InetAddress.getLoopbackAddress(), port))));
    }
  }

  private static void tlsReceipts() throws Exception {
    SSLContext tls = context();
    try (var server = ClientServer.serve(
        "tcp://127.0.0.1:0", new ShelfHandlers(), options -> options.tls(tls).onError((_, _) -> {}))) {
      receipts(() -> ClientClient.connect(server.address().replace("127.0.0.1", "localhost"), all -> all.tls(tls)));
    }
    ServerSocket own = tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    try (var _ = ClientServer.serve(own, new ShelfHandlers(), options -> options.onError((_, _) -> {}));
        var older = (SSLSocket) tls.getSocketFactory().createSocket(own.getInetAddress(), own.getLocalPort())) {
      older.setEnabledProtocols(new String[] {"TLSv1.2"});
      Checks.thrown(IOException.class, older::startHandshake);
    }
    // The server of this protocol accepts TLS 1.2.
    try (var server = RequestServer.serve(
        "tcp://127.0.0.1:0", new MixedHandlers(), options -> options.tls(tls).onError((_, _) -> {}))) {
      int port = URI.create(server.address()).getPort();
      var older = (SSLSocket) tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
      older.setEnabledProtocols(new String[] {"TLSv1.2"});
      var refusal = Checks.thrown(shelf.CallException.class, () -> ClientClient.connect(() -> CallSocket.of(older)));
      Checks.check(refusal.getCause().getMessage().contains("needs TLS 1.3"), refusal.getCause().toString());
    }
  }

  /** The schema has no {@code calls.versions}, so only the way in which the stream ends can tell. */
  private static void receipts(Callable<ClientClient> connect) throws Exception {
    try (var client = connect.call()) {
      UUID item = new UUID(1, 2);
      Checks.equal(client.find(item).item(), item);
      Checks.equal(client.close_().label(), "1");
      client.send(new Note("handled"));
    }
    var doubting = connect.call();
    doubting.send(new Put("unhandled", new byte[0]));
    Checks.equal(Checks.thrown(CallPeerException.class, doubting::close).code(), CallPeerException.Code.ERR_PEER_LOST);
  }

  private static void tls() throws Exception {
    SSLContext tls = context();
    try (var server = RequestServer.serve("tcp://127.0.0.1:0", new MixedHandlers(),
        options -> options.tls(tls, parameters -> parameters.setNeedClientAuth(true)).onError((_, _) -> {}))) {
      String numeric = server.address();
      try (var client = RequestClient.connect(numeric.replace("127.0.0.1", "localhost"), all -> all.tls(tls))) {
        Checks.equal(client.erase("a").size(), 1L);
      }
      var failure = Checks.thrown(CallException.class, () -> RequestClient.connect(numeric, all -> all.tls(tls)));
      Checks.equal(failure.outcome(), CallException.Outcome.NOT_APPLIED);
      Checks.equal(failure.getCause().getClass(), SSLHandshakeException.class);
    }
  }

  private static void zeromq() throws Exception {
    try (ZContext context = new ZContext()) {
      ZMQ.Socket router = context.createSocket(SocketType.ROUTER);
      router.bind("tcp://127.0.0.1:*");
      Checks.thrown(IllegalArgumentException.class, () -> RequestZeromq.connect(router));
      try (var server = RequestZeromq.serve(router, new MixedHandlers())) {
        ZMQ.Socket dealer = dealer(context, server.address());
        Checks.thrown(IllegalArgumentException.class, () -> RequestZeromq.connect(dealer, all -> all.reconnect(true)));
        try (var client = RequestZeromq.connect(dealer)) {
          Checks.equal(CallCases.sizeOf(client.size("6")), 6L);
          Checks.equal(client.get("20000").stream().count(), 20_000L);
          var quiet = Checks.thrown(CallException.class, () -> client.watch("a").iterator().next());
          Checks.equal(quiet.code(), CallException.Code.ERR_UNSUPPORTED);
        }
      }
      Checks.equal(context.getSockets().size(), 0);
    }
  }

  static ZMQ.Socket dealer(ZContext context, String address) {
    ZMQ.Socket dealer = context.createSocket(SocketType.DEALER);
    // JeroMQ occasionally connects and then sends nothing. This limit makes it connect again.
    dealer.setHandshakeIvl(2_000);
    dealer.connect(address);
    return dealer;
  }

  /** Shows and trusts a certificate for the name localhost. */
  private static SSLContext context() throws Exception {
    char[] password = "password".toCharArray();
    KeyStore store = KeyStore.getInstance(new File(FOLDER, "keys.p12"), password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }
}
