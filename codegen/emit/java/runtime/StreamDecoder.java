package runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;

/**
 * Cuts a stream of bytes into messages. Call {@link #read} with an input stream, or call {@code push} with each chunk
 * and then {@link #next} until it is empty. One thread at a time may use a decoder.
 *
 * <p>After an invalid frame whose end is known, the next call continues behind that frame. Otherwise it throws again.
 *
 * @param <M> the result for one frame
 */
public final class StreamDecoder<M> {
  private static final int CHUNK_BYTES = 8192;

  private final WireQueue queue;
  private final WireCutter cutter;
  private final Function<byte[], M> decoder;

  /** An opening can be missing, so bytes that are not one stay for the decoder of the other family. */
  private final boolean keepsRefused;

  private int maxSize;
  private byte[] chunk;

  StreamDecoder(WireCutter cutter, Function<byte[], M> decoder, int maxSize) {
    this.queue = new WireQueue();
    this.cutter = cutter;
    this.decoder = decoder;
    this.keepsRefused = false;
    this.maxSize = maxSize;
  }

  StreamDecoder(StreamDecoder<M> family, StreamDecoder<?> source, boolean isOpening) {
    this.queue = source.queue;
    this.cutter = family.cutter;
    this.decoder = family.decoder;
    this.keepsRefused = isOpening;
    this.maxSize = source.maxSize;
  }

  /** Returns a decoder that takes this one's place, before it has read anything, and has other results. */
  <N> StreamDecoder<N> decodingBy(Function<byte[], N> other) {
    return new StreamDecoder<>(cutter, other, maxSize);
  }

  /** Sets the size of the largest frame, and returns this decoder. A larger frame is refused before it is collected. */
  public StreamDecoder<M> maxSize(int bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("maxSize is " + bytes + ", expected at least 1");
    }
    maxSize = bytes;
    return this;
  }

  /** Copies the next bytes of the stream. */
  public void push(byte[] bytes) {
    push(ByteBuffer.wrap(bytes));
  }

  /** Copies the remaining bytes of a buffer, and moves its position to its limit. */
  public void push(ByteBuffer bytes) {
    if (queue.isEnded) {
      throw new IllegalStateException("the stream has ended");
    }
    queue.push(bytes);
  }

  /** Marks the end of the stream, so that {@link #next} reports an incomplete last frame. */
  public void finish() {
    queue.isEnded = true;
  }

  /**
   * Returns the next message, or nothing if its last byte has not been pushed.
   *
   * @throws WireException if the frame is invalid, too large, or cut off by the end of the stream
   */
  public Optional<M> next() {
    try {
      byte[] frame = cutter.peek(queue, maxSize);
      if (frame == null) {
        return Optional.empty();
      }
      M message = decoder.apply(frame);
      cutter.pass(queue);
      return Optional.of(message);
    } catch (WireException error) {
      if (!keepsRefused) {
        cutter.pass(queue);
      }
      throw error;
    }
  }

  /**
   * Waits for the next message. Returns nothing if the stream ends between frames.
   *
   * @throws IOException if the input throws it. No byte is lost, so the call can be repeated after a timeout
   * @throws WireException if the frame is invalid, too large, or cut off by the end of the stream
   */
  public Optional<M> read(InputStream input) throws IOException {
    if (chunk == null) {
      chunk = new byte[CHUNK_BYTES];
    }
    Optional<M> message = next();
    while (message.isEmpty() && !queue.isEnded) {
      int count = input.read(chunk);
      if (count == 0) {
        throw new IOException("the input returned no bytes, although it must block until it has some");
      } else if (count < 0) {
        finish();
      } else {
        push(ByteBuffer.wrap(chunk, 0, count));
      }
      message = next();
    }
    return message;
  }

  /** Returns a copy of the bytes that have arrived and that no frame has taken. */
  public byte[] rest() {
    return queue.copy(queue.size());
  }

  int heldBytes() {
    return queue.size();
  }
}
