package runtime;

/** Tells a server that the program has no handler for a message. */
final class CallUnhandled extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CallUnhandled(Object message) {
    super(CallMessage.nameOf(message) + " has no handler");
  }
}
