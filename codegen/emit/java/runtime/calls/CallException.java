package runtime;

/** Reports a call that has no answer. A refusal is an answer, and an invalid request is a {@link WireException}. */
public final class CallException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failures. They have the same names in every language. */
  public enum Code {
    ERR_TIMEOUT,
    ERR_ABORTED,
    ERR_HANDLER_FAILED,
    ERR_DISCONNECTED,
    ERR_CLOSED,
    ERR_INVALID_RESULT,
    ERR_OVERLOADED,
    ERR_UNSUPPORTED
  }

  /** What is known about the effect of the request. */
  public enum Outcome {
    /** No handler can have run, so the call is safe to repeat. */
    NOT_APPLIED,
    /** The handler may have run, or may still run. */
    UNKNOWN
  }

  private final Code code;
  private final Outcome outcome;

  CallException(Code code, Outcome outcome, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.outcome = outcome;
  }

  /** Returns the kind of failure. */
  public Code code() {
    return code;
  }

  /** Returns whether a handler can have run. */
  public Outcome outcome() {
    return outcome;
  }
}
