import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;
import zraft.CallPeerException;
import zraft.ClientClient;
import zraft.ClientZeromq;
import zraft.ServerBatch;
import zraft.ServerMessage;

/** The members of a cluster, and the generated client of the one that the session uses or tries. */
final class Members implements AutoCloseable {
  private final ZContext context = new ZContext();
  private final ExecutorService leaving = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, String> addresses;
  private final List<String> names;
  private final Consumer<String> log;
  private String name;

  /** Null after a member was left. */
  private ClientClient client;

  Members(SequencedMap<String, String> addresses, Consumer<String> log) {
    this.addresses = Map.copyOf(addresses);
    this.names = List.copyOf(addresses.keySet());
    this.name = names.getFirst();
    this.log = log;
  }

  synchronized String name() {
    return name;
  }

  synchronized Optional<ClientClient> client() {
    return Optional.ofNullable(client);
  }

  synchronized ClientClient connect(int version, BiConsumer<ClientClient, ServerMessage> receive) {
    ZMQ.Socket dealer = context.createSocket(SocketType.DEALER);
    // JeroMQ occasionally connects and then sends nothing. This limit makes it connect again.
    dealer.setHandshakeIvl(2_000);
    dealer.connect(addresses.get(name));
    CompletableFuture<ClientClient> own = new CompletableFuture<>();
    client = ClientZeromq.connect(dealer, options -> options
        .version(version)
        .unpack(message -> message instanceof ServerBatch batch ? batch.items() : List.of(message))
        .onMessage(message -> receive.accept(own.join(), message))
        .onError(error -> log.accept(error.getMessage())));
    own.complete(client);
    return client;
  }

  /** Closes a connection, and chooses the leader if it is known, or else the next member. */
  synchronized void leave(ClientClient former, String reason, Optional<String> leader) {
    if (former != client) {
      return;
    }
    String next = leader.filter(names::contains).orElse(names.get((names.indexOf(name) + 1) % names.size()));
    log.accept(name + " " + reason + ", next is " + next);
    name = next;
    disconnect();
  }

  @Override
  public void close() {
    disconnect();
    leaving.close();
    context.close();
  }

  private synchronized void disconnect() {
    ClientClient former = client;
    client = null;
    if (former != null) {
      leaving.execute(() -> {
        try {
          former.close();
        } catch (CallPeerException _) {
          // A DEALER cannot say whether the acknowledgements have arrived.
        }
      });
    }
  }
}
