package runtime;

/** Reports bytes that are not a message, or a message that cannot be encoded. */
public final class WireException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of errors. They have the same names in every language. */
  public enum Code {
    ERR_WIRE_TRUNCATED,
    ERR_WIRE_TRAILING_BYTES,
    ERR_WIRE_BAD_SIGNATURE,
    ERR_WIRE_UNSUPPORTED_VERSION,
    ERR_WIRE_UNKNOWN_DISCRIMINATOR,
    ERR_WIRE_OUT_OF_RANGE,
    ERR_WIRE_INVALID_UTF8,
    ERR_WIRE_INVALID_TEXT,
    ERR_WIRE_INVALID_VALUE,
    ERR_WIRE_TOO_LARGE,
    ERR_WIRE_TOO_DEEP,
    ERR_WIRE_NOT_IN_VERSION
  }

  private final Code code;
  private String path;
  private int offset;
  private String problem;

  WireException(Code code, String path, int offset, String problem) {
    this.code = code;
    this.path = path;
    this.offset = offset;
    this.problem = problem;
  }

  /** Returns the kind of error. */
  public Code code() {
    return code;
  }

  /** Returns the place in the message, as the schema names it: {@code Batch.items[3].nonce}. */
  public String path() {
    return path;
  }

  /** Returns the byte of the frame at which the value begins or would begin. */
  public int offset() {
    return offset;
  }

  /** Returns the description of the error, without the path. */
  public String problem() {
    return problem;
  }

  @Override
  public String getMessage() {
    return path + " " + problem;
  }

  /** Puts the path of the enclosing value first. Paths are built only after an error. */
  WireException within(String outer) {
    boolean needsDot = !path.isEmpty() && path.charAt(0) != '.' && path.charAt(0) != '[';
    path = outer + (needsDot ? "." : "") + path;
    return this;
  }

  /** Turns an offset in a copy of the bytes from {@code start} on into an offset in the frame. */
  WireException shifted(int start) {
    offset += start;
    return this;
  }

  /** Adds the version to the text. Encoders do not know it, because versions share them. */
  WireException inVersion(int version) {
    if (code == Code.ERR_WIRE_NOT_IN_VERSION) {
      problem += ", version " + version + " has no place for it";
    }
    return this;
  }
}
