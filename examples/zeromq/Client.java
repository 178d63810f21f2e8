import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;
import stock.RequestClient;
import stock.RequestZeromq;
import stock.Taken;
import stock.TooFew;

/** Takes items from the stock: Client ITEM COUNT. */
public final class Client {
  private Client() {}

  public static void main(String[] args) {
    try (ZContext context = new ZContext()) {
      ZMQ.Socket dealer = context.createSocket(SocketType.DEALER);
      // JeroMQ occasionally connects and then sends nothing. This limit makes it connect again.
      dealer.setHandshakeIvl(2_000);
      dealer.connect("tcp://127.0.0.1:7100");
      try (RequestClient client = RequestZeromq.connect(dealer)) {
        switch (client.take(args[0], Integer.parseInt(args[1]))) {
          case Taken taken -> IO.println(taken.left() + " left");
          case TooFew tooFew -> IO.println(tooFew.missing() + " missing");
        }
      }
    }
  }
}
