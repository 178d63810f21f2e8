package runtime;

import java.util.concurrent.CountDownLatch;

/** Takes the further requests of a call from the program, on a thread of its own, as fast as the link takes them. */
final class CallUpload {
  private final CallClientCore core;
  private final CallProgress call;
  private final Iterable<?> source;
  private final Thread thread = Thread.ofVirtual().name("calls-upload").unstarted(this::sendAll);

  CallUpload(CallClientCore core, CallProgress call, Iterable<?> source) {
    this.core = core;
    this.call = call;
    this.source = source;
  }

  void start() {
    thread.start();
  }

  /** The call is over, and the program's iterator may be waiting for its next request. */
  void stop() {
    thread.interrupt();
  }

  /** Waits until the program's iterator is no longer in use. An interrupt stays set. */
  void awaitEnd() {
    boolean isInterrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void sendAll() {
    try {
      for (Object request : source) {
        if (!core.monitor.get(() -> core.sendMore(call, request))) {
          return;
        }
        awaitCapacity();
      }
      throw new IllegalArgumentException(
          "the requests of " + call.flow.method + "() have ended without the message that ends them");
    } catch (Throwable failure) {
      core.monitor.run(() -> core.failMore(call, failure));
    }
  }

  /** An interrupt can also come from the program's iterator, so it must fail a call that is not over. */
  private void awaitCapacity() throws InterruptedException {
    for (CountDownLatch full = core.whenWritable(); full != null; full = core.whenWritable()) {
      full.await();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
