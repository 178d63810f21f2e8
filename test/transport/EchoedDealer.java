import java.nio.charset.StandardCharsets;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;

/** Does with JeroMQ what dealer.py does with pyzmq, and takes the same arguments. */
public final class EchoedDealer {
  private EchoedDealer() {}

  public static void main(String[] args) {
    try (ZContext context = new ZContext()) {
      ZMQ.Socket dealer = context.createSocket(SocketType.DEALER);
      // JeroMQ occasionally connects and then sends nothing. This limit makes it connect again.
      dealer.setHandshakeIvl(10_000);
      dealer.setHeartbeatIvl(20);
      dealer.setHeartbeatTimeout(30_000);
      if (args.length > 2) {
        dealer.setCurveServerKey(args[2].getBytes(StandardCharsets.US_ASCII));
        dealer.setCurvePublicKey(args[3].getBytes(StandardCharsets.US_ASCII));
        dealer.setCurveSecretKey(args[4].getBytes(StandardCharsets.US_ASCII));
      }
      dealer.connect(args[0]);
      for (int size : new int[] {1, 300, 100_000}) {
        if (args[1].equals("delimited")) {
          dealer.sendMore(new byte[0]);
        }
        dealer.send(new byte[size]);
        dealer.setReceiveTimeOut(30_000);
        do {
          System.out.println(dealer.recv().length);
        } while (dealer.hasReceiveMore());
        dealer.setReceiveTimeOut(100);
        if (dealer.recv() != null) {
          throw new IllegalStateException("an unexpected message");
        }
      }
    }
  }
}
