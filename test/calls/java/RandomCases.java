import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import mixed.CallContext;
import mixed.CallException;
import mixed.CallPeerException;
import mixed.Chunk;
import mixed.GetAnswer;
import mixed.Piece;
import mixed.RequestClient;
import mixed.RequestServer;
import mixed.RequestZeromq;
import mixed.ResponseMessage;
import mixed.Size;
import mixed.SizeAnswer;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;

/**
 * Many threads share clients whose ids wrap soon, while their calls time out, are cancelled and interrupted, and the
 * clients close. Each answer must be that of its call, and a call that is not applied must have had no handler.
 */
final class RandomCases extends MixedHandlers {
  private static final int ROUNDS = 6;
  private static final int THREADS = 24;

  /** A round goes on until it has had this many of each result, so that every seed meets them all. */
  private static final Map<String, Integer> NEEDED = Map.of("answer", 600, "ERR_TIMEOUT", 10, "ERR_ABORTED", 10);

  private final Random seeds = new Random(Long.getLong("seed"));
  private final AtomicLong numbers = new AtomicLong();
  private final Set<String> handled = ConcurrentHashMap.newKeySet();
  private final Set<String> notApplied = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> results = new ConcurrentHashMap<>();
  private final Queue<Throwable> problems = new ConcurrentLinkedQueue<>();

  static void main(String[] args) throws Exception {
    Checks.run(args, Map.of(
        "each of many threads gets its own answers over TCP", () -> new RandomCases().overTcp(),
        "each of many threads gets its own answers over ZeroMQ", () -> new RandomCases().overZeromq()));
  }

  @Override
  public SizeAnswer size(Size request, CallContext<ResponseMessage> context) throws Exception {
    Checks.check(handled.add(request.name()), "a request has had two handlers");
    return super.size(request, context);
  }

  private void overTcp() throws Exception {
    try (var server = RequestServer.serve("tcp://127.0.0.1:0", this, all -> all.inFlightMax(16).onError(this::note))) {
      rounds(() -> RequestClient.connect(server.address(), all -> all.inFlightMax(20).onError(problems::add)));
    }
    checkEnd();
  }

  private void overZeromq() throws Exception {
    try (ZContext context = new ZContext()) {
      ZMQ.Socket router = context.createSocket(SocketType.ROUTER);
      router.bind("tcp://127.0.0.1:*");
      try (var server = RequestZeromq.serve(router, this, all -> all.inFlightMax(16).onError(this::note))) {
        String address = server.address();
        rounds(() -> RequestZeromq.connect(SocketCases.dealer(context, address), all -> all.onError(problems::add)));
      }
    }
    checkEnd();
  }

  /** A client that closes amid its calls can reset the connection. */
  private void note(CallPeerException error, Object peer) {
    if (error.code() != CallPeerException.Code.ERR_PEER_LOST) {
      problems.add(error);
    }
  }

  private void checkEnd() {
    problems.forEach(Throwable::printStackTrace);
    Checks.equal(problems.size(), 0);
    notApplied.retainAll(handled);
    Checks.equal(notApplied, Set.of());
  }

  private void rounds(Supplier<RequestClient> connect) throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      results.clear();
      List<Thread> threads = new ArrayList<>();
      try (RequestClient client = connect.get()) {
        for (int count = 0; count < THREADS; count++) {
          Random random = new Random(seeds.nextLong());
          threads.add((count % 2 == 0 ? Thread.ofVirtual() : Thread.ofPlatform()).start(() -> work(client, random)));
        }
        while (problems.isEmpty() && !hasEnough()) {
          Thread.sleep(seeds.nextInt(4));
          threads.get(seeds.nextInt(THREADS)).interrupt();
        }
      }
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  private boolean hasEnough() {
    return NEEDED.entrySet().stream().allMatch(need -> results.getOrDefault(need.getKey(), 0) >= need.getValue());
  }

  private void work(RequestClient client, Random random) {
    while (true) {
      String name = String.valueOf(numbers.incrementAndGet());
      try {
        call(random.nextInt(4) == 0 ? client.withTimeout(Duration.ofMillis(1)) : client, name, random);
        results.merge("answer", 1, Integer::sum);
      } catch (Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof CompletionException || cause instanceof CancellationException) {
          cause = cause.getCause();
        }
        if (!(cause instanceof CallException failure)) {
          problems.add(thrown);
          return;
        }
        results.merge(failure.code().name(), 1, Integer::sum);
        if (failure.outcome() == CallException.Outcome.NOT_APPLIED) {
          notApplied.add(name);
        }
        if (!NEEDED.containsKey(failure.code().name())) {
          problems.addAll(failure.code() == CallException.Code.ERR_CLOSED ? List.of() : List.of(failure));
          return;
        }
      }
      Thread.interrupted();
    }
  }

  private static void call(RequestClient client, String name, Random random) {
    Size request = Size.of(name).withNote(String.valueOf(random.nextInt(8) == 0 ? 12 : 0));
    int count = 1 + random.nextInt(60);
    switch (random.nextInt(5)) {
      case 0 -> {
        var future = client.sizeAsync(request);
        if (random.nextInt(3) == 0) {
          future.cancel(true);
        }
        Checks.equal(CallCases.sizeOf(future.join()), Long.valueOf(name));
      }
      case 1 -> checkPieces(client, count, 1 + random.nextInt(2 * count));
      case 2 -> {
        var chunks = IntStream.rangeClosed(1, count).mapToObj(at -> Chunk.of(new byte[100], at == count)).toList();
        Checks.equal(client.put(name, chunks).size(), 100L * count);
      }
      // A given id waits for the call that has it.
      case 3 -> Checks.equal(CallCases.sizeOf(client.size(new Size(1 + count % 3, name))), Long.valueOf(name));
      default -> Checks.equal(CallCases.sizeOf(client.size(request)), Long.valueOf(name));
    }
  }

  private static void checkPieces(RequestClient client, int count, int wanted) {
    int taken = 0;
    try (var pieces = client.get(String.valueOf(count))) {
      for (GetAnswer answer : pieces) {
        Checks.equal(new String(((Piece) answer).data()), count + " " + ++taken);
        if (taken == wanted) {
          return;
        }
      }
    }
    Checks.equal(taken, count);
  }
}
