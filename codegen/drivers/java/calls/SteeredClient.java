package steering;

import static steering.SteerCalls.show;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import runtime.CallAnswers;
import runtime.CallClientOptions;
import runtime.CallException;
import runtime.CallPeerException;
import runtime.WireException;

/** Makes the calls that the commands ask for. Calls start on the command loop, so that they keep their order. */
final class SteeredClient<C extends AutoCloseable, A> implements Consumer<Json> {
  private static final HexFormat HEX = HexFormat.of();

  private final SteeredFamily<C, A> family;
  private final Map<Integer, Runnable> cancels = new ConcurrentHashMap<>();
  private final Map<Integer, SteeredCommands> reads = new ConcurrentHashMap<>();
  private final Map<Integer, SteeredCommands> more = new ConcurrentHashMap<>();
  private C client;

  private SteeredClient(SteeredFamily<C, A> family) {
    this.family = family;
  }

  static <C extends AutoCloseable, A> Consumer<Json> open(SteeredFamily<C, A> family, Json command) {
    SteeredClient<C, A> side = new SteeredClient<>(family);
    try {
      boolean isZeromq = command.text("link").equals("zeromq");
      side.client = family.connect(isZeromq, command.text("address"), all -> side.configure(all, command));
      show("ready");
    } catch (CallException failure) {
      show("error", "code", failure.code());
    }
    return side;
  }

  @Override
  public void accept(Json command) {
    switch (command.text("action")) {
      case "call", "send" -> start(SteerCalls.callOf(command), command);
      case "read" -> commandsOf(reads, SteerCalls.callOf(command)).add(command);
      case "more" -> commandsOf(more, SteerCalls.callOf(command)).add(command);
      case "cancel" -> cancels.getOrDefault(SteerCalls.callOf(command), () -> {}).run();
      case "close" -> Thread.startVirtualThread(this::close);
      default -> throw new IllegalArgumentException("a client has no action " + command.text("action"));
    }
  }

  private void configure(CallClientOptions<C, A> options, Json command) {
    options.onMessage(message -> show("message", "hex", hexOf(message)));
    options.onError(error -> show("error", "code", error.code()));
    command.get("options").members.forEach((name, value) -> {
      switch (name) {
        case "version" -> options.version(Integer.parseInt(value.text));
        case "timeoutMs" -> options.timeout(Duration.ofMillis(Long.parseLong(value.text)));
        case "closeTimeoutMs" -> options.closeTimeout(Duration.ofMillis(Long.parseLong(value.text)));
        case "inFlightMax" -> options.inFlightMax(Integer.parseInt(value.text));
        case "waitingMax" -> options.waitingMax(Integer.parseInt(value.text));
        case "maxSize" -> options.maxSize(Integer.parseInt(value.text));
        case "reconnect" -> options.reconnect(Boolean.parseBoolean(value.text));
        case "delimiter" -> options.delimiter(Boolean.parseBoolean(value.text));
        case "ca" -> options.tls(PemFiles.trusting(value.text));
        case "onConnect" -> options.onConnect(
            connection -> ((CompletableFuture<?>) family.call(connection, requestOf(value.text), false, null)).get());
        default -> throw new IllegalArgumentException("a client has no option " + name);
      }
    });
  }

  private void start(int call, Json command) {
    String limit = command.text("timeoutMs");
    try {
      C caller = limit == null ? client : family.withTimeout(client, Duration.ofMillis(Long.parseLong(limit)));
      Object request = requestOf(command.text("hex"));
      Object started = command.text("action").equals("send") ? family.send(caller, request)
          : family.call(caller, request, command.is("keepsId"), () -> further(call));
      if (started instanceof CallAnswers<?> answers) {
        Thread loop = Thread.startVirtualThread(() -> readAll(call, answers));
        cancels.put(call, () -> {
          answers.close();
          loop.interrupt();
        });
      } else if (started instanceof CompletableFuture<?> future) {
        cancels.put(call, () -> future.cancel(true));
        future.whenComplete((answer, failure) -> showResult(call, answer, failure));
      }
    } catch (RuntimeException failure) {
      showResult(call, null, failure);
    }
  }

  private void readAll(int call, CallAnswers<?> answers) {
    try (answers) {
      for (Object answer : answers) {
        showResult(call, answer, null);
        commandsOf(reads, call).next();
      }
      showResult(call, null, null);
    } catch (InterruptedException _) {
      show("failed", "call", call, "code", "ERR_ABORTED", "outcome", "unknown");
    } catch (RuntimeException failure) {
      showResult(call, null, failure);
    }
  }

  private Iterator<Object> further(int call) {
    return Stream.generate(() -> nextRequest(call)).takeWhile(Objects::nonNull).iterator();
  }

  /** Returns null at the end of the requests. */
  private Object nextRequest(int call) {
    try {
      String hex = commandsOf(more, call).next().text("hex");
      SteerCalls.countOf(call).addAndGet(hex == null ? 0 : 1);
      return hex == null ? null : requestOf(hex);
    } catch (InterruptedException _) {
      throw new CancellationException("the call is over");
    }
  }

  private void showResult(int call, Object answer, Throwable failure) {
    switch (failure instanceof CancellationException ? failure.getCause() : failure) {
      case null -> show(answer == null ? "end" : "answer", "call", call, "hex", answer == null ? null : hexOf(answer));
      case CallException own -> show("failed", "call", call, "code", own.code(), "outcome",
          own.outcome().name().toLowerCase(Locale.ROOT).replace('_', '-'));
      case WireException invalid -> show("failed", "call", call, "code", invalid.code());
      default -> show("failed", "call", call, "code", "ERR_INVALID_ARGUMENT");
    }
  }

  private void close() {
    try {
      client.close();
      show("closed");
    } catch (Exception failure) {
      show("closed", "code", failure instanceof CallPeerException doubt ? doubt.code() : failure);
    }
  }

  private Object requestOf(String hex) {
    return family.decodeRequest(HEX.parseHex(hex));
  }

  private String hexOf(Object answer) {
    return HEX.formatHex(family.encodeAnswer(answer));
  }

  private static SteeredCommands commandsOf(Map<Integer, SteeredCommands> all, int call) {
    return all.computeIfAbsent(call, _ -> new SteeredCommands());
  }
}
