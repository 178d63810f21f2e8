package runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.zeromq.ZMQ;
import org.zeromq.ZMQException;

/** Owns a socket of JeroMQ, which only one thread may use. That thread receives, and sends for the socket's links. */
final class CallZeromqSocket {
  /** Messages that are received, or sent to one peer, before the others get their turn. */
  private static final int MESSAGES_PER_TURN = 256;

  /** How often a peer whose queue is full is tried again, because a ROUTER does not say when it has capacity. */
  private static final long RETRY_MILLIS = 20;

  /** The way to one peer. */
  class Link implements CallLink {
    Events events;

    private final List<byte[]> envelope;
    private final Deque<byte[]> frames = new ArrayDeque<>();
    private long frameBytes;
    private boolean wantsEvent;

    /** {@code envelope} has the parts before each frame. */
    Link(List<byte[]> envelope) {
      this.envelope = envelope;
    }

    @Override
    public void start(Events listener) {
      events = listener;
    }

    @Override
    public boolean isStream() {
      return false;
    }

    @Override
    public synchronized boolean canWrite() {
      boolean hasCapacity = frameBytes < CallLimits.WRITE_BYTES_MAX;
      wantsEvent |= !hasCapacity;
      return hasCapacity;
    }

    @Override
    public synchronized boolean isFlushed() {
      wantsEvent |= !frames.isEmpty();
      return frames.isEmpty();
    }

    @Override
    public synchronized void write(byte[] frame) {
      frames.add(frame);
      frameBytes += frame.length + CallLimits.MESSAGE_OVERHEAD_BYTES;
      if (frames.size() == 1) {
        schedule(this);
      }
    }

    @Override
    public synchronized void reset() {
      frames.clear();
      frameBytes = 0;
    }

    @Override
    public CompletableFuture<Void> close() {
      return CompletableFuture.completedFuture(null);
    }

    /** Sends what the socket takes. Returns how many frames that were. */
    private int flush() {
      int count = 0;
      try {
        for (byte[] frame = next(null); frame != null && count < MESSAGES_PER_TURN && send(frame); count++) {
          frame = next(frame);
        }
      } catch (ZMQException failure) {
        reset();
        // This code is how a ROUTER says that its peer has left, which is an orderly end.
        events.lost(failure.getErrorCode() == ZMQ.Error.EHOSTUNREACH.getCode() ? null : failure);
      }
      boolean isEventDue;
      synchronized (this) {
        isEventDue = wantsEvent && frameBytes < CallLimits.WRITE_BYTES_MAX && (count > 0 || frames.isEmpty());
        wantsEvent &= !isEventDue;
        if (!frames.isEmpty()) {
          schedule(this);
        }
      }
      if (isEventDue) {
        events.writable();
      }
      return count;
    }

    /** Removes the frame that was sent, unless a reset has done so, and returns the next one. */
    private synchronized byte[] next(byte[] sent) {
      if (sent != null && sent == frames.peek()) {
        frameBytes -= frames.remove().length + CallLimits.MESSAGE_OVERHEAD_BYTES;
      }
      return frames.peek();
    }

    /** ZeroMQ takes all parts of a message once it has taken the first. */
    private boolean send(byte[] frame) {
      for (byte[] part : envelope) {
        if (!socket.send(part, ZMQ.DONTWAIT | ZMQ.SNDMORE)) {
          return false;
        }
      }
      return socket.send(frame, ZMQ.DONTWAIT);
    }
  }

  private final ZMQ.Socket socket;
  private final Selector selector;
  private final Set<Link> due = new LinkedHashSet<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile Thread owner;
  private volatile long closeAt = CallMonitor.NEVER;

  CallZeromqSocket(ZMQ.Socket socket) {
    this.socket = socket;
    try {
      selector = Selector.open();
      socket.getFD().register(selector, SelectionKey.OP_READ);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** {@code receive} gets the messages that have arrived together, each as its parts. */
  void start(boolean isDaemon, Consumer<List<List<byte[]>>> receive, Consumer<Throwable> fail) {
    owner = Thread.ofPlatform().name("calls-zeromq").daemon(isDaemon).unstarted(() -> {
      try (selector; socket) {
        serve(receive);
        // JeroMQ's defaults discard the last frames, or keep the context from closing until each is delivered.
        if (socket.getLinger() <= 0) {
          socket.setLinger((int) TimeUnit.NANOSECONDS.toMillis(CallLimits.LINGER_NANOS));
        }
      } catch (Throwable failure) {
        fail.accept(failure);
      } finally {
        closed.complete(null);
      }
    });
    owner.start();
  }

  /** Closes the socket when it has taken the written frames, or after a second. */
  CompletableFuture<Void> close() {
    closeAt = Math.min(closeAt, CallMonitor.now() + CallLimits.LINGER_NANOS);
    selector.wakeup();
    return closed;
  }

  private void serve(Consumer<List<List<byte[]>>> receive) throws IOException {
    while (true) {
      List<List<byte[]>> messages = receiveWaiting();
      if (!messages.isEmpty()) {
        receive.accept(messages);
        // The program's callbacks run on this thread. An interrupt that they leave behind would close JeroMQ's pipes.
        Thread.interrupted();
      }
      int sent = 0;
      for (Link link : takeDue()) {
        sent += link.flush();
      }
      boolean hasUnsent = hasDue();
      if (closeAt != CallMonitor.NEVER && (!hasUnsent || CallMonitor.now() >= closeAt)) {
        return;
      }
      // The descriptor signals only changes, so the socket's state must be read last.
      if (sent == 0 && (socket.getEvents() & ZMQ.Poller.POLLIN) == 0) {
        selector.select(_ -> {}, hasUnsent ? RETRY_MILLIS : 0);
      }
    }
  }

  private List<List<byte[]>> receiveWaiting() {
    List<List<byte[]>> messages = new ArrayList<>();
    while (messages.size() < MESSAGES_PER_TURN) {
      byte[] first = socket.recv(ZMQ.DONTWAIT);
      if (first == null) {
        break;
      }
      List<byte[]> parts = new ArrayList<>(List.of(first));
      while (socket.hasReceiveMore()) {
        parts.add(socket.recv());
      }
      messages.add(parts);
    }
    return messages;
  }

  private synchronized void schedule(Link link) {
    if (due.add(link) && Thread.currentThread() != owner) {
      selector.wakeup();
    }
  }

  private synchronized boolean hasDue() {
    return !due.isEmpty();
  }

  private synchronized List<Link> takeDue() {
    List<Link> links = List.copyOf(due);
    due.clear();
    return links;
  }
}
