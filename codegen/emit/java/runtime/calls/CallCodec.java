package runtime;

import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The codec of one family.
 *
 * @param streams null if the frames have no end
 * @param toLine gives the bytes that carry a frame in a stream
 */
record CallCodec(
    Encoder encoder,
    Function<byte[], CallMessage> decoder,
    Supplier<StreamDecoder<?>> streams,
    UnaryOperator<byte[]> toLine) {
  interface Encoder {
    byte[] encode(Object message, int version);
  }

  byte[] encode(Object message, int version) {
    return encoder.encode(message, version);
  }

  CallMessage decode(byte[] frame) {
    return decoder.apply(frame);
  }

  /** A {@code maxSize} of 0 leaves the schema's limit. */
  StreamDecoder<CallMessage> streamDecoder(Function<byte[], CallMessage> decode, int maxSize) {
    StreamDecoder<CallMessage> stream = streams.get().decodingBy(decode);
    return maxSize == 0 ? stream : stream.maxSize(maxSize);
  }

  /** Returns a byte that is no complete frame, so that a stream which ends with it has visibly broken off. */
  byte[] brokenFrame() {
    for (int value = 0; value < 256; value++) {
      byte[] start = {(byte) value};
      StreamDecoder<?> stream = streams.get();
      stream.push(start);
      stream.finish();
      try {
        stream.next();
      } catch (WireException _) {
        return start;
      }
    }
    return new byte[0];
  }
}
