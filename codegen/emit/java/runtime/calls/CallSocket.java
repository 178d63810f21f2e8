package runtime;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;

/** A connection that the program has opened, such as a Unix socket. The client owns it from then on. */
public final class CallSocket {
  /** The idle time after which the kernel asks whether the peer is alive. Nothing else can tell. */
  private static final int KEEP_ALIVE_SECONDS = 15;

  private static final String TLS_WITH_TRUE_ENDS = "TLSv1.3";

  final InputStream input;
  final OutputStream output;
  final SocketAddress address;

  /** Null where there is no TCP, and so no reset. */
  private final Socket tcp;

  private final Closeable outputEnd;
  private final Closeable whole;
  private List<Certificate> certificates = List.of();
  private boolean hasOlderTls;

  private CallSocket(Socket top, Socket tcp) throws IOException {
    input = top.getInputStream();
    output = top.getOutputStream();
    address = tcp.getRemoteSocketAddress();
    this.tcp = tcp;
    outputEnd = top::shutdownOutput;
    // Closing TLS would write, and so could block.
    whole = tcp;
    tcp.setSoTimeout(0);
    tcp.setTcpNoDelay(true);
    tcp.setKeepAlive(true);
    if (tcp.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
      tcp.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
    }
    if (top instanceof SSLSocket secure) {
      certificates = certificatesOf(secure);
      hasOlderTls = !secure.getSession().getProtocol().equals(TLS_WITH_TRUE_ENDS);
    }
  }

  private CallSocket(SocketChannel channel) throws IOException {
    input = Channels.newInputStream(channel);
    output = Channels.newOutputStream(channel);
    address = channel.getRemoteAddress();
    tcp = null;
    outputEnd = channel::shutdownOutput;
    whole = channel;
  }

  /**
   * Takes a connected socket, which may be an {@link SSLSocket}.
   *
   * @throws IOException if the socket is closed or not connected
   */
  public static CallSocket of(Socket socket) throws IOException {
    if (socket instanceof SSLSocket secure) {
      secure.startHandshake();
    }
    return new CallSocket(socket, socket);
  }

  /**
   * Takes a connected channel of TCP or of a Unix socket, and makes it blocking.
   *
   * @throws IOException if the channel is closed
   */
  public static CallSocket of(SocketChannel channel) throws IOException {
    channel.configureBlocking(true);
    boolean isTcp = channel.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY);
    return isTcp ? of(channel.socket()) : new CallSocket(channel);
  }

  /** Reads {@code tcp://host:port}, without asking for the host's address yet. */
  static InetSocketAddress parse(String address) {
    URI uri = URI.create(Objects.requireNonNull(address, "address"));
    String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
    // URI finds no host in a name with an underscore, which containers often have.
    int colon = authority.lastIndexOf(':');
    if (!address.equals("tcp://" + authority) || !authority.matches("[^@]+:\\d{1,5}")) {
      throw new IllegalArgumentException("the address is " + address + ", expected tcp://host:port");
    }
    String host = authority.substring(0, colon).replaceAll("^\\[|]$", "");
    return InetSocketAddress.createUnresolved(host, Integer.parseInt(authority.substring(colon + 1)));
  }

  static InetSocketAddress resolved(InetSocketAddress address) {
    return new InetSocketAddress(address.getHostString(), address.getPort());
  }

  /** Before 1.3, TLS answers the peer's end by itself, which would confirm messages that no handler has seen. */
  static SSLParameters withTrueEnds(SSLParameters parameters, CallProtocol protocol) {
    if (protocol.endIsReceipt) {
      parameters.setProtocols(new String[] {TLS_WITH_TRUE_ENDS});
    }
    return parameters;
  }

  /** The program's own socket has made its handshake already, so the client can only refuse it. */
  void refuseFalseEnds(CallProtocol protocol) throws IOException {
    if (hasOlderTls && protocol.endIsReceipt) {
      close(true);
      throw new IOException("the protocol needs TLS 1.3, because older versions confirm unhandled messages");
    }
  }

  /** Makes the handshake on a layer above this socket. The TCP beneath stays at hand for a reset. */
  CallSocket secured(SSLSocket layer, SSLParameters parameters, CallProtocol protocol) throws IOException {
    layer.setSSLParameters(withTrueEnds(parameters, protocol));
    layer.startHandshake();
    return new CallSocket(layer, tcp);
  }

  Socket beneathTls() throws IOException {
    if (tcp == null || tcp instanceof SSLSocket) {
      throw new IOException("the option tls needs a plain connection of TCP");
    }
    return tcp;
  }

  List<Certificate> certificates() {
    return certificates;
  }

  boolean canReset() {
    return tcp != null && !(tcp instanceof SSLSocket);
  }

  void endOutput() throws IOException {
    outputEnd.close();
  }

  void close(boolean isReset) {
    try (whole) {
      // TLS of the program would wait for a blocked writer unless it may not linger.
      if (tcp != null && (isReset || tcp instanceof SSLSocket)) {
        tcp.setSoLinger(true, 0);
      }
    } catch (IOException _) {
      // The socket has failed already, which its reader or writer reports.
    }
  }

  private static List<Certificate> certificatesOf(SSLSocket socket) {
    try {
      return List.of(socket.getSession().getPeerCertificates());
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }
}
