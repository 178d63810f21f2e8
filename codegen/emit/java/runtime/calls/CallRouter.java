package runtime;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.zeromq.SocketType;
import org.zeromq.ZMQ;
import runtime.CallPeerException.Code;

/**
 * Gives each envelope of a ROUTER its own connection, with its own limits. The envelope is all parts before the last,
 * and answers repeat it. Only the socket's thread runs this.
 */
final class CallRouter<A> {
  /** A ROUTER does not say when a peer has left, so the server forgets those that have been silent longest. */
  private static final int PEERS_MAX = 10_000;

  /** Each proxy on the way adds one. */
  private static final int ENVELOPE_PARTS_MAX = 16;

  /** The longest routing id of ZMTP (RFC 37). */
  private static final int ROUTING_ID_BYTES_MAX = 255;

  private final CallService<A> service;
  private final CallZeromqSocket socket;
  private final SequencedMap<List<ByteBuffer>, CallConnection<A>> peers = new LinkedHashMap<>();

  /** Each request of a correlating REQ has a new envelope. Their number must not displace the other peers. */
  private final SequencedMap<List<ByteBuffer>, CallConnection<A>> passingPeers = new LinkedHashMap<>();

  private CallRouter(CallService<A> service, CallZeromqSocket socket) {
    this.service = service;
    this.socket = socket;
  }

  static <A> CallServer serve(CallService<A> service, ZMQ.Socket router) {
    if (router.getSocketType() != SocketType.ROUTER) {
      throw new IllegalArgumentException("the socket is a " + router.getSocketType() + ", expected a ROUTER");
    }
    CallClientOptions.refuse(service.options.tls != null, "tls", "is not for a ROUTER; set its keys of CURVE");
    CallClientOptions.refuse(service.options.maxSize != 0, "maxSize", "is not for a ROUTER; call its setMaxMsgSize");
    // A send to a full peer must fail. It would otherwise be dropped silently.
    router.setRouterMandatory(true);
    CallZeromqSocket socket = new CallZeromqSocket(router);
    CallRouter<A> peers = new CallRouter<>(service, socket);
    service.listensAt(Objects.requireNonNullElse(router.getLastEndpoint(), ""), () -> {}, socket::close);
    socket.start(false, messages -> messages.forEach(peers::receive), peers::fail);
    return service;
  }

  private void receive(List<byte[]> parts) {
    List<byte[]> envelope = parts.subList(0, parts.size() - 1);
    CallMessage message = null;
    RuntimeException bad = null;
    if (envelope.size() > ENVELOPE_PARTS_MAX || envelope.stream().anyMatch(id -> id.length > ROUTING_ID_BYTES_MAX)) {
      envelope = parts.subList(0, 1);
      bad = new IllegalArgumentException("the message has " + parts.size() + " parts, and no valid envelope");
    } else {
      try {
        message = service.protocol.decodeRequest(parts.getLast());
      } catch (RuntimeException error) {
        // A socket with ZMQ_PROBE_ROUTER sends an empty frame when it connects.
        if (parts.getLast().length == 0) {
          return;
        }
        bad = error;
      }
    }
    CallConnection<A> connection = connectionOf(List.copyOf(envelope));
    if (connection == null) {
      service.report(Code.ERR_PEER_DROPPED, "a message got no handler, because the server is closing", bad);
    } else if (bad == null) {
      connection.received(List.of(message));
    } else {
      connection.badFrame(bad);
    }
  }

  /** Returns null if the server is closing. */
  private CallConnection<A> connectionOf(List<byte[]> envelope) {
    var known = envelope.size() > 2 ? passingPeers : peers;
    List<ByteBuffer> key = envelope.stream().map(ByteBuffer::wrap).toList();
    CallConnection<A> connection = known.remove(key);
    if (connection == null || !connection.monitor.get(connection::canSend)) {
      connection = service.accept(socket.new Link(envelope));
    }
    if (connection != null) {
      known.put(key, connection);
    }
    if (known.size() > PEERS_MAX) {
      known.pollFirstEntry().getValue().ended(false);
    }
    return connection;
  }

  private void fail(Throwable cause) {
    service.report(Code.ERR_PEER_LOST, "the socket failed", cause);
    peers.values().forEach(connection -> connection.lost(null));
    passingPeers.values().forEach(connection -> connection.lost(null));
    service.beginToClose();
  }
}
