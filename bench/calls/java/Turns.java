import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** What both stacks share: their values, their checks, and the turns that the runner asks for. */
final class Turns {
  static final String NAME = "The holder of an account";

  /** The calls of one shape, for one caller. Each gets another number, and checks its answers. */
  interface Caller {
    /** A lone caller blocks, as most programs do. */
    void echo(int number);

    /** Many callers each start their next call in the callback of the last one. */
    void echoAsync(int number, BiConsumer<Object, Throwable> done);

    void list(int first, int count);
  }

  interface Stack {
    Caller caller(int accounts);
  }

  private static final OperatingSystemMXBean SYSTEM = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final AtomicInteger started = new AtomicInteger();
  private final long endsAt;

  private Turns(long endsAt) {
    this.endsAt = endsAt;
  }

  static int balanceOf(int number) {
    return 1_000_000 - number;
  }

  static void check(long number, String name, int balance, boolean isOpen, int expected) {
    if (number != expected || !name.equals(NAME) || balance != balanceOf(expected) || !isOpen) {
      throw new IllegalStateException("an answer has a wrong account in place of " + expected);
    }
  }

  static void checkCount(int got, int expected) {
    if (got != expected) {
      throw new IllegalStateException("a call got " + got + " accounts instead of " + expected);
    }
  }

  static void reportTimes(String port) {
    IO.println(port);
    while (IO.readln() != null) {
      IO.println(cpuMicros());
    }
  }

  static void run(Stack stack) {
    IO.println("ready");
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      int[] shape = Stream.of(line.split(" ")).mapToInt(Integer::parseInt).toArray();
      long cpuBefore = cpuMicros();
      long startedAt = System.nanoTime();
      Turns turn = new Turns(startedAt + TimeUnit.MILLISECONDS.toNanos(shape[3]));
      turn.call(stack, shape[0], shape[1], shape[2]);
      double elapsedMs = (System.nanoTime() - startedAt) / 1e6;
      IO.println((long) turn.started.get() * shape[2] + " " + elapsedMs + " " + (cpuMicros() - cpuBefore));
    }
  }

  private void call(Stack stack, int inFlight, int accounts, int answers) {
    if (inFlight > 1) {
      Stream.generate(() -> stack.caller(accounts)).limit(inFlight).map(this::repeat).toList()
          .forEach(CompletableFuture::join);
      return;
    }
    Caller caller = stack.caller(accounts);
    while (hasTime()) {
      if (answers == 1) {
        caller.echo(started.incrementAndGet());
      } else {
        caller.list(started.incrementAndGet(), answers);
      }
    }
  }

  private CompletableFuture<Void> repeat(Caller caller) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    new BiConsumer<Object, Throwable>() {
      @Override
      public void accept(Object result, Throwable failure) {
        if (failure != null) {
          over.completeExceptionally(failure);
        } else if (hasTime()) {
          caller.echoAsync(started.incrementAndGet(), this);
        } else {
          over.complete(null);
        }
      }
    }.accept(null, null);
    return over;
  }

  private boolean hasTime() {
    return System.nanoTime() - endsAt < 0;
  }

  private static long cpuMicros() {
    return SYSTEM.getProcessCpuTime() / 1000;
  }
}
