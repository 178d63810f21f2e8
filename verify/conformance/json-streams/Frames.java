import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Each line of a file has a family, a chunk size and a stream. The answer has its frames and errors, between tabs. */
public final class Frames {
  private Frames() {}

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line : Files.readAllLines(Path.of(args[0]))) {
      String[] words = line.split(" ", -1);
      Object decoder = returningFrames(Class.forName(words[0]).getMethod("decoder").invoke(null));
      output.println(String.join("\t", read(decoder, HexFormat.of().parseHex(words[2]), Integer.parseInt(words[1]))));
    }
  }

  /** Java has no JSON to compare, so the decoder is changed to return each frame that it has decoded. */
  @SuppressWarnings("unchecked")
  private static Object returningFrames(Object decoder) throws ReflectiveOperationException {
    Field field = decoder.getClass().getDeclaredField("decoder");
    field.setAccessible(true);
    Function<byte[], ?> decode = (Function<byte[], ?>) field.get(decoder);
    Function<byte[], String> show = frame -> {
      decode.apply(frame);
      return "0x" + HexFormat.of().formatHex(frame);
    };
    field.set(decoder, show);
    return decoder;
  }

  private static List<String> read(Object decoder, byte[] bytes, int chunkSize) throws ReflectiveOperationException {
    InputStream input = chunkSize == 0 ? new ByteArrayInputStream(bytes) : new Chunks(bytes, chunkSize);
    List<String> answers = new ArrayList<>();
    for (int errorsLeft = chunkSize == 0 ? 1 : 3; errorsLeft > 0; ) {
      try {
        var frame = (Optional<?>) decoder.getClass().getMethod("read", InputStream.class).invoke(decoder, input);
        if (frame.isEmpty()) {
          break;
        }
        answers.add(frame.get().toString());
      } catch (InvocationTargetException thrown) {
        Throwable error = thrown.getCause();
        Class<?> type = error.getClass();
        if (type.getSimpleName().equals("WireException")) {
          answers.add(type.getMethod("code").invoke(error) + " " + type.getMethod("path").invoke(error));
          errorsLeft--;
        } else if (type != SocketTimeoutException.class) {
          throw thrown;
        }
      }
    }
    return answers;
  }

  /** Gives bytes in pieces, with a timeout before each of the last ones. */
  private static final class Chunks extends FilterInputStream {
    private final int size;
    private boolean isLate;

    Chunks(byte[] bytes, int size) {
      super(new ByteArrayInputStream(bytes));
      this.size = size;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      isLate = !isLate;
      if (isLate && available() < 1000) {
        throw new SocketTimeoutException();
      }
      return super.read(target, offset, Math.min(length, size));
    }
  }
}
