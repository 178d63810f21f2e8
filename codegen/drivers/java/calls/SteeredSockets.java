package steering;

import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;

/** The adapter's sockets of JeroMQ. */
public final class SteeredSockets {
  private static final ZContext CONTEXT = new ZContext();

  private SteeredSockets() {}

  public static ZMQ.Socket dealer(String address) {
    ZMQ.Socket dealer = CONTEXT.createSocket(SocketType.DEALER);
    // JeroMQ occasionally connects and then sends nothing. This limit makes it connect again.
    dealer.setHandshakeIvl(1_000);
    dealer.connect(address);
    return dealer;
  }

  public static ZMQ.Socket router() {
    ZMQ.Socket router = CONTEXT.createSocket(SocketType.ROUTER);
    router.setHandshakeIvl(1_000);
    router.bind("tcp://127.0.0.1:*");
    return router;
  }
}
