package runtime;

/** Reports a problem of a connection to {@code onError}. A client's {@code close} throws it if messages may be lost. */
public final class CallPeerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of problems. They have the same names in every language. */
  public enum Code {
    ERR_PEER_FRAME,
    ERR_PEER_HANDLER,
    ERR_PEER_MESSAGE,
    ERR_PEER_STALLED,
    ERR_PEER_OVERFLOW,
    ERR_PEER_LOST,
    ERR_PEER_DROPPED,
    ERR_PEER_REFUSED
  }

  private static final ScopedValue<Boolean> REPORTING = ScopedValue.newInstance();

  private final Code code;

  CallPeerException(Code code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  /** Returns the kind of problem. */
  public Code code() {
    return code;
  }

  /** The default of {@code onError}. */
  void log() {
    System.getLogger(getClass().getPackageName()).log(System.Logger.Level.WARNING, code + ": " + getMessage(), this);
  }

  /** Whether this thread is in {@code onError}. A close must not wait then, because it would wait for this thread. */
  static boolean isReporting() {
    return REPORTING.isBound();
  }

  /** Runs the program's {@code onError}, whose failure must not end a thread of the connection. */
  void reportBy(Runnable onError) {
    try {
      ScopedValue.where(REPORTING, true).run(onError);
    } catch (Throwable failure) {
      new CallPeerException(Code.ERR_PEER_HANDLER, "onError failed for " + this, failure).log();
    }
  }
}
