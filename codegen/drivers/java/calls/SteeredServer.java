package steering;

import static steering.SteerCalls.show;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import runtime.CallContext;
import runtime.CallServer;
import runtime.CallServerOptions;
import runtime.CallSink;

/**
 * Runs handlers that follow the commands with their number.
 *
 * @param <A> the family in which the server answers
 */
public final class SteeredServer<A> {
  private static final HexFormat HEX = HexFormat.of();

  private final SteeredFamily<?, A> family;
  private final List<SteeredCommands> handlers = new ArrayList<>();

  private SteeredServer(SteeredFamily<?, A> family) {
    this.family = family;
  }

  static <A> Consumer<Json> open(SteeredFamily<?, A> family, Json first) throws IOException {
    SteeredServer<A> side = new SteeredServer<>(family);
    CallServer server = family.serve(first.text("link").equals("zeromq"), side, all -> side.configure(all, first));
    show("ready", "address", server.address());
    return command -> {
      if (command.text("action").equals("close")) {
        Thread.startVirtualThread(() -> {
          server.close();
          show("closed");
        });
      } else {
        side.commandsOf(SteerCalls.callOf(command)).add(command);
      }
    };
  }

  /** Is every handler. {@code more} and {@code sink} are null if the flow has none. Returns the one answer, or null. */
  public A handle(Object request, Iterable<?> more, CallSink<A> sink, CallContext<A> context)
      throws InterruptedException {
    int call = begin(request, context);
    try {
      return obey(call, more == null ? null : more.iterator(), sink, context);
    } catch (InterruptedException | CancellationException interrupt) {
      show("aborted", "call", call);
      throw interrupt;
    }
  }

  private A obey(int call, Iterator<?> more, CallSink<A> sink, CallContext<A> context) throws InterruptedException {
    SteeredCommands commands = commandsOf(call);
    for (Json command = commands.next(); !command.text("action").equals("finish"); command = commands.next()) {
      switch (command.text("action")) {
        case "answer" -> {
          SteerCalls.countOf(call).incrementAndGet();
          if (sink == null) {
            return answerOf(command.text("hex"));
          }
          sink.send(answerOf(command.text("hex")));
          if (context.isOver() && !Thread.currentThread().isInterrupted()) {
            return null;
          }
        }
        case "read" -> {
          String hex = more.hasNext() ? HEX.formatHex(family.encodeRequest(more.next())) : null;
          show(hex == null ? "end" : "more", "call", call, "hex", hex);
        }
        case "push" -> context.peer().send(answerOf(command.text("hex")));
        case "leave" -> context.peer().end();
        case "fail" -> throw new IllegalStateException("the handler was told to fail");
        default -> throw new IllegalArgumentException("a handler has no action " + command.text("action"));
      }
    }
    return null;
  }

  private void configure(CallServerOptions<A> options, Json command) {
    Json given = command.get("options");
    options.onError((error, _) -> show("error", "code", error.code()));
    given.members.forEach((name, value) -> {
      switch (name) {
        case "inFlightMax" -> options.inFlightMax(Integer.parseInt(value.text));
        case "queueBytesMax" -> options.queueBytesMax(Integer.parseInt(value.text));
        case "maxSize" -> options.maxSize(Integer.parseInt(value.text));
        case "handlerTimeoutMs" -> options.handlerTimeout(Duration.ofMillis(Long.parseLong(value.text)));
        case "closeTimeoutMs" -> options.closeTimeout(Duration.ofMillis(Long.parseLong(value.text)));
        case "cert", "key" -> options.tls(PemFiles.presenting(given.text("cert"), given.text("key")));
        case "onConnect" -> options.onConnect(context -> context.peer().send(answerOf(value.text)));
        default -> throw new IllegalArgumentException("a server has no option " + name);
      }
    });
  }

  private synchronized int begin(Object request, CallContext<A> context) {
    int call = handlers.size();
    handlers.add(new SteeredCommands());
    show("request", "call", call, "hex", HEX.formatHex(family.encodeRequest(request)), "version", context.version());
    return call;
  }

  private synchronized SteeredCommands commandsOf(int call) {
    return handlers.get(call);
  }

  private A answerOf(String hex) {
    return family.decodeAnswer(HEX.parseHex(hex));
  }
}
