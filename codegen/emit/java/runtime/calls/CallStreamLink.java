package runtime;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A link over a byte stream. One thread reads, and another joins the waiting frames into one write. */
final class CallStreamLink implements CallLink {
  /** The buffer for reading starts small, so that an idle connection costs little, and grows while reads fill it. */
  private static final int READ_BYTES_MIN = 1 << 10;

  private static final int READ_BYTES_MAX = 64 << 10;

  private final CallSocket socket;
  private final StreamDecoder<CallMessage> decoder;
  private final ThreadFactory threads;

  /** The codec of a frame to break off if the socket has no reset, or null if the peer needs no such sign. */
  private final CallCodec breaksOff;

  private final CountDownLatch running = new CountDownLatch(2);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private Events events;

  /** Null for a client, which chooses its servers. */
  private CallUnfinished unfinished;

  private Thread reader;
  private Thread writer;
  private Thread corkedBy;
  private List<byte[]> frames = new ArrayList<>();
  private long frameBytes;

  /** Whether the writer will look at {@code frames} without being woken. */
  private boolean isWriting;

  private boolean wantsEvent;
  private boolean isEnding;
  private volatile boolean hasEndedOutput;
  private volatile boolean isPaused;
  private volatile boolean isClosing;

  CallStreamLink(CallSocket socket, StreamDecoder<CallMessage> decoder, ThreadFactory threads, CallCodec breaksOff) {
    this.socket = socket;
    this.decoder = decoder;
    this.threads = threads;
    this.breaksOff = breaksOff;
  }

  /** Call it before {@link #start}. */
  void limitUnfinished() {
    unfinished = new CallUnfinished(this::lose);
  }

  @Override
  public synchronized void start(Events listener) {
    events = listener;
    reader = threads.newThread(this::readAll);
    writer = threads.newThread(this::writeAll);
    reader.start();
    writer.start();
  }

  @Override
  public boolean isStream() {
    return true;
  }

  @Override
  public synchronized boolean canWrite() {
    boolean hasCapacity = frameBytes < CallLimits.WRITE_BYTES_MAX;
    wantsEvent |= !hasCapacity;
    return hasCapacity;
  }

  @Override
  public synchronized boolean isFlushed() {
    boolean isFlushed = frames.isEmpty() && !isWriting;
    wantsEvent |= !isFlushed;
    return isFlushed;
  }

  @Override
  public synchronized void write(byte[] frame) {
    if (isEnding) {
      return;
    }
    frames.add(frame);
    frameBytes += frame.length;
    if (Thread.currentThread() != corkedBy) {
      wakeWriter();
    }
  }

  @Override
  public synchronized void setCorked(boolean isCorked) {
    corkedBy = isCorked ? Thread.currentThread() : null;
    wakeWriter();
  }

  @Override
  public void setReading(boolean isReading) {
    if (isPaused == isReading) {
      isPaused = !isReading;
      LockSupport.unpark(reader);
    }
  }

  @Override
  public synchronized void end() {
    isEnding = true;
    LockSupport.unpark(writer);
  }

  @Override
  public synchronized void reset() {
    if (isClosing) {
      return;
    }
    frames.clear();
    if (socket.canReset() || breaksOff == null) {
      isClosing = true;
      // The writer ends only after the reset, because it would send an orderly end.
      Thread.startVirtualThread(() -> closeSocket(true));
    } else {
      frames.add(breaksOff.brokenFrame());
      close();
    }
  }

  @Override
  public synchronized CompletableFuture<Void> close() {
    if (!isClosing) {
      isClosing = true;
      end();
      // Unread bytes would make the kernel reset the connection, and lose the last frames.
      LockSupport.unpark(reader);
      Thread.startVirtualThread(this::linger);
    }
    return closed;
  }

  @Override
  public Optional<SocketAddress> address() {
    return Optional.ofNullable(socket.address);
  }

  @Override
  public List<Certificate> certificates() {
    return socket.certificates();
  }

  private void wakeWriter() {
    if (!isWriting && !frames.isEmpty()) {
      isWriting = true;
      LockSupport.unpark(writer);
    }
  }

  private void linger() {
    try {
      running.await(CallLimits.LINGER_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    closeSocket(false);
  }

  private void closeSocket(boolean isReset) {
    socket.close(isReset);
    end();
    LockSupport.unpark(reader);
    closed.complete(null);
  }

  private void readAll() {
    byte[] chunk = new byte[READ_BYTES_MIN];
    boolean isDecoding = true;
    try {
      for (int count = read(chunk); count >= 0; count = read(chunk)) {
        // After a bad frame the start of the next one is unknown, so the rest is read only to find the end.
        if (isDecoding && !isClosing) {
          decoder.push(ByteBuffer.wrap(chunk, 0, count));
          isDecoding = deliver();
          if (unfinished != null) {
            unfinished.hold(decoder.heldBytes());
          }
        }
        if (count == chunk.length && count < READ_BYTES_MAX) {
          chunk = new byte[count * 4];
        }
      }
      boolean isReply = hasEndedOutput;
      decoder.finish();
      if (!isClosing) {
        events.ended(isDecoding && deliver() && isReply);
      }
    } catch (Throwable failure) {
      lose(failure);
    } finally {
      releaseUnfinished();
      running.countDown();
    }
  }

  private void releaseUnfinished() {
    if (unfinished != null) {
      unfinished.release();
    }
  }

  private int read(byte[] chunk) throws IOException {
    // The program's callbacks run on this thread. An interrupt that they leave behind would close the socket.
    Thread.interrupted();
    while (isPaused && !isClosing) {
      LockSupport.park(this);
    }
    return socket.input.read(chunk);
  }

  /** Returns false after a bad frame. */
  private boolean deliver() {
    List<CallMessage> messages = new ArrayList<>();
    RuntimeException bad = null;
    try {
      for (var next = decoder.next(); next.isPresent(); next = decoder.next()) {
        messages.add(next.get());
      }
    } catch (RuntimeException error) {
      bad = error;
    }
    if (!messages.isEmpty()) {
      releaseUnfinished();
      events.received(messages);
    }
    if (bad != null) {
      events.badFrame(bad);
    }
    return bad == null;
  }

  private void writeAll() {
    try {
      while (writeWaiting()) {
        LockSupport.park(this);
      }
      hasEndedOutput = true;
      socket.endOutput();
    } catch (Throwable failure) {
      lose(failure);
    } finally {
      running.countDown();
    }
  }

  /** Returns whether more frames can come. */
  private boolean writeWaiting() throws IOException {
    while (true) {
      // The handlers that are ready to run can then add their answers to this write.
      if (writer.isVirtual()) {
        Thread.yield();
      }
      List<byte[]> batch;
      boolean isEventDue;
      boolean isLast;
      synchronized (this) {
        isWriting = !frames.isEmpty();
        batch = isWriting ? frames : List.of();
        frames = isWriting ? new ArrayList<>() : frames;
        frameBytes = 0;
        isEventDue = wantsEvent;
        wantsEvent = false;
        isLast = isEnding;
      }
      if (isEventDue) {
        events.writable();
      }
      if (!batch.isEmpty()) {
        write(batch);
      } else if (!isEventDue) {
        return !isLast;
      }
    }
  }

  /** Large frames are not worth a copy. */
  private void write(List<byte[]> batch) throws IOException {
    long bytes = 0;
    for (byte[] frame : batch) {
      bytes += frame.length;
    }
    if (batch.size() == 1 || bytes / batch.size() > CallLimits.WRITE_BYTES_MAX / 4) {
      for (byte[] frame : batch) {
        socket.output.write(frame);
      }
      return;
    }
    ByteBuffer joined = ByteBuffer.allocate(Math.toIntExact(bytes));
    batch.forEach(joined::put);
    socket.output.write(joined.array());
  }

  private void lose(Throwable failure) {
    if (!isClosing) {
      events.lost(failure);
    }
  }
}
