import java.util.concurrent.TimeoutException;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;
import stock.ProtocolVersion;
import stock.ResponseMessage;
import stock.Take;
import stock.Taken;
import stock.TooFew;

/** Takes items from the stock: Client ITEM COUNT. */
public final class Client {
  private Client() {}

  public static void main(String[] args) throws TimeoutException {
    Take request = new Take(1, args[0], Integer.parseInt(args[1]));
    try (ZContext context = new ZContext()) {
      ZMQ.Socket dealer = context.createSocket(SocketType.DEALER);
      // JeroMQ occasionally connects and then sends nothing. This limit makes it connect again.
      dealer.setHandshakeIvl(2_000);
      dealer.setReceiveTimeOut(10_000);
      dealer.connect("tcp://127.0.0.1:7100");
      dealer.send(request.encode(ProtocolVersion.V1));
      byte[] frame = dealer.recv();
      if (frame == null) {
        throw new TimeoutException("no answer within 10 s");
      }
      switch (ResponseMessage.decode(frame).message()) {
        case Taken taken -> System.out.println(taken.left() + " left");
        case TooFew tooFew -> System.out.println(tooFew.missing() + " missing");
      }
    }
  }
}
