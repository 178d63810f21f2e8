import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import mixed.CallException;
import mixed.CallException.Code;
import mixed.CallException.Outcome;
import mixed.CallServer;
import mixed.Chunk;
import mixed.Missing;
import mixed.Piece;
import mixed.RequestClient;
import mixed.RequestServer;
import mixed.ResponseMessage;
import mixed.Size;
import mixed.SizeAnswer;
import mixed.Sized;
import mixed.Touch;
import mixed.WireException;

/** What is special to Java in a client and a server: blocking, futures, interrupts and callbacks. */
final class CallCases {
  private static final MixedHandlers HANDLERS = new MixedHandlers();

  private interface Case {
    void run(RequestClient client) throws Exception;
  }

  private CallCases() {}

  static void main(String[] args) throws Exception {
    Checks.run(args, Map.of(
        "a first call", () -> connected(CallCases::firstCall),
        "cancelling a future cancels its call", () -> connected(CallCases::futures),
        "an interrupt cancels one call, and leaves the connection", () -> connected(CallCases::interrupts),
        "closing the answers cancels their call", () -> connected(CallCases::streams),
        "dropped answers cancel their call", () -> connected(CallCases::dropped),
        "further requests come from an iterable", () -> connected(CallCases::uploads),
        "a callback can send and close, but not wait for an answer", CallCases::callbacks,
        "a waiting request is a copy", CallCases::copies,
        "wrong arguments are refused", CallCases::arguments,
        "the check for threads sees an open client", () -> connected(CallCases::threads)));
  }

  static CallServer serve() throws Exception {
    return RequestServer.serve("tcp://127.0.0.1:0", HANDLERS, options -> options.onError((_, _) -> {}));
  }

  static long sizeOf(SizeAnswer answer) {
    return switch (answer) {
      case Sized sized -> sized.size();
      case Missing _ -> -1;
    };
  }

  private static void connected(Case body) throws Exception {
    try (var server = serve(); var client = RequestClient.connect(server.address())) {
      body.run(client);
    }
  }

  private static void fails(Checks.Action call, Code code, Outcome outcome) {
    CallException failure = Checks.thrown(CallException.class, call);
    Checks.equal(List.of(failure.code(), failure.outcome()), List.of(code, outcome));
  }

  private static void firstCall(RequestClient client) throws Exception {
    Checks.equal(sizeOf(client.size("7")), 7L);
    Checks.equal(sizeOf(client.size("none")), -1L);
    ResponseMessage answer = client.size(new Size(99, "8").withNote("0"));
    Checks.equal(answer.id(), 99);
    fails(() -> client.size("fail"), Code.ERR_HANDLER_FAILED, Outcome.UNKNOWN);
    fails(() -> client.withTimeout(Duration.ofMillis(50)).size("hang"), Code.ERR_TIMEOUT, Outcome.UNKNOWN);
    Checks.thrown(WireException.class, () -> client.size("x".repeat(256)));
    client.close();
    fails(() -> client.size("1"), Code.ERR_CLOSED, Outcome.NOT_APPLIED);
  }

  private static void futures(RequestClient client) throws Exception {
    CompletableFuture<SizeAnswer> hanging = client.sizeAsync("hang");
    Checks.equal(HANDLERS.events.take(), "started");
    Checks.equal(sizeOf(client.sizeAsync("2").thenCompose(_ -> client.sizeAsync("3")).get()), 3L);
    Checks.check(hanging.cancel(false) && hanging.isCancelled(), "the future is not cancelled");
    Checks.thrown(CancellationException.class, hanging::get);
    Checks.equal(HANDLERS.events.take(), "interrupted");
    CompletableFuture<SizeAnswer> limited = client.sizeAsync("hang");
    Checks.equal(HANDLERS.events.take(), "started");
    limited.orTimeout(1, TimeUnit.MILLISECONDS);
    // The client's own timeout would interrupt the handler too, but later.
    Checks.equal(HANDLERS.events.poll(10, TimeUnit.SECONDS), "interrupted");
    Throwable cause = Checks.thrown(ExecutionException.class, () -> client.sizeAsync("fail").get()).getCause();
    Checks.equal(((CallException) cause).code(), Code.ERR_HANDLER_FAILED);
  }

  private static void interrupts(RequestClient client) throws Exception {
    for (Thread.Builder builder : List.of(Thread.ofVirtual(), Thread.ofPlatform())) {
      FutureTask<Boolean> task = new FutureTask<>(() -> {
        fails(() -> client.size("hang"), Code.ERR_ABORTED, Outcome.UNKNOWN);
        fails(() -> client.size("1"), Code.ERR_ABORTED, Outcome.NOT_APPLIED);
        return Thread.currentThread().isInterrupted();
      });
      Thread caller = builder.start(task);
      Checks.equal(HANDLERS.events.take(), "started");
      caller.interrupt();
      Checks.equal(task.get(), true);
      Checks.equal(HANDLERS.events.take(), "interrupted");
      Checks.equal(sizeOf(client.size("4")), 4L);
    }
  }

  private static void streams(RequestClient client) throws Exception {
    try (var pieces = client.get("50000").stream()) {
      Checks.equal(pieces.map(piece -> ((Piece) piece).index()).reduce(0L, Long::sum), 49_999L * 25_000);
    }
    var changes = client.watch("a");
    var each = changes.iterator();
    Checks.equal(each.next().name(), "a");
    Checks.thrown(IllegalStateException.class, changes::iterator);
    Checks.equal(HANDLERS.events.take(), "started");
    changes.close();
    Checks.equal(HANDLERS.events.take(), "interrupted");
    fails(each::hasNext, Code.ERR_ABORTED, Outcome.UNKNOWN);
  }

  private static void dropped(RequestClient client) throws Exception {
    Checks.equal(client.watch("a").iterator().next().name(), "a");
    for (int tries = 0; tries < 200 && HANDLERS.events.size() < 2; tries++) {
      System.gc();
      Thread.sleep(50);
    }
    Checks.equal(List.copyOf(HANDLERS.events), List.of("started", "interrupted"));
  }

  private static void uploads(RequestClient client) throws Exception {
    Checks.equal(sizeOf(client.size("1")), 1L);
    List<String> steps = new ArrayList<>();
    Iterable<Chunk> slow = () -> {
      new CompletableFuture<>().completeOnTimeout(0, 1, TimeUnit.SECONDS).join();
      steps.add("the iterator has returned");
      return List.<Chunk>of().iterator();
    };
    fails(() -> client.withTimeout(Duration.ofMillis(300)).put("a", slow), Code.ERR_TIMEOUT, Outcome.UNKNOWN);
    Checks.equal(steps, List.of("the iterator has returned"));
    Chunk part = Chunk.of(new byte[1000], false);
    Checks.equal(client.put("a", List.of(part, part, Chunk.of(new byte[1], true))).size(), 2001L);
    Checks.thrown(IllegalArgumentException.class, () -> client.put("a", List.of(part)));
    Checks.thrown(ArithmeticException.class, () -> client.put("a", () -> {
      throw new ArithmeticException();
    }));
    // Code that catches an interrupt usually sets it again.
    Stream<Chunk> interrupted = Stream.generate(() -> part).peek(_ -> Thread.currentThread().interrupt());
    Checks.thrown(IllegalStateException.class, () -> client.put("a", interrupted::iterator));
    // The answers of an endless copy would fill the memory, or the two directions would block each other.
    try (var copies = client.copy(Stream.generate(() -> part)::iterator).stream()) {
      Checks.equal(copies.limit(20_000).count(), 20_000L);
    }
    Checks.equal(sizeOf(client.size("5")), 5L);
  }

  private static void callbacks() throws Exception {
    CompletableFuture<RequestClient> own = new CompletableFuture<>();
    List<Throwable> errors = new ArrayList<>();
    try (var server = serve()) {
      own.complete(RequestClient.connect(server.address(), options -> options.onError(errors::add).onMessage(_ -> {
        Checks.thrown(IllegalStateException.class, () -> own.get().size("1"));
        own.get().send(new Touch(0, "from the callback"));
        own.get().close();
        Thread.currentThread().interrupt();
      })));
      own.get().sizeAsync("push");
      own.get().closed().toCompletableFuture().get();
      Checks.equal(HANDLERS.touched, List.of("from the callback"));
      Checks.equal(errors, List.of());
    }
  }

  private static void copies() throws Exception {
    CountDownLatch changed = new CountDownLatch(1);
    try (var server = shelf.ClientServer.serve("tcp://127.0.0.1:0", new ShelfHandlers());
        var client = shelf.ClientClient.connect(server.address(), options -> options.onConnect(_ -> changed.await()))) {
      byte[] bytes = {1};
      var loaded = client.loadAsync(0, bytes);
      var proven = client.proveAsync(bytes);
      bytes[0] = 2;
      changed.countDown();
      Checks.equal(List.of(loaded.get().data()[0], proven.get().nonce()[0]), List.of((byte) 1, (byte) 1));
    }
  }

  private static void arguments() throws Exception {
    String closed;
    try (var server = serve()) {
      closed = server.address();
      Checks.thrown(IllegalArgumentException.class, () -> RequestClient.connect(closed, all -> all.version(3)));
      Checks.thrown(IllegalArgumentException.class, () -> RequestClient.connect(closed, all -> all.inFlightMax(0)));
      Checks.thrown(IllegalArgumentException.class, () -> RequestClient.connect(closed, all -> all.delimiter(true)));
      Checks.thrown(IllegalArgumentException.class, () -> RequestClient.connect(closed + "/path"));
      Checks.thrown(IllegalArgumentException.class, () -> RequestClient.connect("tcp://127.0.0.1"));
    }
    fails(() -> RequestClient.connect(closed), Code.ERR_DISCONNECTED, Outcome.NOT_APPLIED);
    try (var client = RequestClient.connect(closed, options -> options.reconnect(true).onError(_ -> {}))) {
      fails(() -> client.withTimeout(Duration.ofMillis(300)).size("1"), Code.ERR_TIMEOUT, Outcome.NOT_APPLIED);
    }
  }

  private static void threads(RequestClient client) throws Exception {
    client.size("1");
    String dump = Checks.threadsOfCalls().toString();
    Checks.check(dump.contains("calls-client") && dump.contains("calls-connection"), dump);
  }
}
