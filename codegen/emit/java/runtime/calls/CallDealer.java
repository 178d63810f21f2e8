package runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.zeromq.SocketType;
import org.zeromq.ZMQ;

/** A client's link over a DEALER. */
final class CallDealer extends CallZeromqSocket.Link {
  private final CallZeromqSocket socket;
  private final CallCodec answers;
  private final boolean hasDelimiter;

  private CallDealer(CallZeromqSocket socket, CallCodec answers, boolean hasDelimiter) {
    socket.super(hasDelimiter ? List.of(new byte[0]) : List.of());
    this.socket = socket;
    this.answers = answers;
    this.hasDelimiter = hasDelimiter;
  }

  static <C, A> C connect(CallClient.Kind<C, A> kind, ZMQ.Socket dealer, CallClientOptions<C, A> options) {
    if (dealer.getSocketType() != SocketType.DEALER) {
      throw new IllegalArgumentException("the socket is a " + dealer.getSocketType() + ", expected a DEALER");
    }
    if (dealer.getIdentity() != null && dealer.getIdentity().length > 0) {
      throw new IllegalArgumentException("the DEALER has a routing id, so it can get the answers for an earlier one");
    }
    CallClientOptions.refuse(options.reconnects, "reconnect", "is not for a DEALER, which reconnects by itself");
    CallClientOptions.refuse(options.closeTimeoutNanos != null, "closeTimeout", "needs receipts, which a DEALER lacks");
    CallClientOptions.refuse(options.onConnect != null, "onConnect", "is not for a DEALER, which hides connections");
    CallClientOptions.refuse(options.tls != null, "tls", "is not for a DEALER; set its keys of CURVE");
    CallClientOptions.refuse(options.maxSize != 0, "maxSize", "is not for a DEALER; call its setMaxMsgSize");
    CallCodec answers = kind.protocol().answers;
    return kind.start(options, true, () -> new CallDealer(new CallZeromqSocket(dealer), answers, options.hasDelimiter));
  }

  @Override
  public void start(Events listener) {
    super.start(listener);
    socket.start(true, this::receive, listener::lost);
  }

  /** A link that is reset before its start has no thread yet that could close the socket. */
  @Override
  public void reset() {
    super.reset();
    if (events == null) {
      socket.close();
      socket.start(true, _ -> {}, _ -> {});
    }
  }

  @Override
  public CompletableFuture<Void> close() {
    return socket.close();
  }

  private void receive(List<List<byte[]>> arrived) {
    List<CallMessage> messages = new ArrayList<>();
    RuntimeException bad = null;
    try {
      for (List<byte[]> parts : arrived) {
        if (hasDelimiter ? parts.size() != 2 || parts.getFirst().length > 0 : parts.size() != 1) {
          throw new IllegalArgumentException(
              "the message has " + parts.size() + " parts, expected one, after an empty one with the option delimiter");
        }
        messages.add(answers.decode(parts.getLast()));
      }
    } catch (RuntimeException error) {
      bad = error;
    }
    events.received(messages);
    if (bad != null) {
      events.badFrame(bad);
    }
  }
}
