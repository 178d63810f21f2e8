import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;
import zraft.ClientMessage;
import zraft.ProtocolVersion;
import zraft.ServerBatch;
import zraft.ServerMessage;
import zraft.SessionClosed;

/** One connection to one member, through a DEALER socket. */
final class Connection implements AutoCloseable {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

  private final ZMQ.Socket dealer;
  private final Queue<ServerMessage> received = new ArrayDeque<>();

  Connection(ZContext context, String address) {
    dealer = context.createSocket(SocketType.DEALER);
    // The server would not know the session on a connection that JeroMQ opens by itself.
    dealer.setReconnectIVL(-1);
    dealer.connect(address);
  }

  /** Sends a request. Returns its answer or a SessionClosed, or nothing if neither comes in time. */
  Optional<ServerMessage> ask(ClientMessage request, Predicate<ServerMessage> isAnswer) {
    if (!dealer.send(request.encode(ProtocolVersion.V2), ZMQ.DONTWAIT)) {
      return Optional.empty();
    }
    long deadline = System.nanoTime() + ANSWER_TIMEOUT.toNanos();
    while (!received.isEmpty() || receive(deadline)) {
      ServerMessage message = received.remove();
      if (message instanceof ServerBatch batch) {
        received.addAll(batch.items());
      } else if (message instanceof SessionClosed || isAnswer.test(message)) {
        return Optional.of(message);
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    dealer.close();
  }

  private boolean receive(long deadline) {
    dealer.setReceiveTimeOut((int) Math.max(0, Duration.ofNanos(deadline - System.nanoTime()).toMillis()));
    byte[] frame = dealer.recv();
    return frame != null && received.add(ServerMessage.decode(frame).message());
  }
}
