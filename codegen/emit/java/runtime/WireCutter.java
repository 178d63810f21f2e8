package runtime;

/** Finds the first frame in a queue. It remembers how far it has come, so that small chunks cost no extra work. */
interface WireCutter {
  /** Returns the first frame and leaves it in the queue, or returns null if more bytes are needed. */
  byte[] peek(WireQueue queue, int maxSize);

  /** Removes the frame that {@link #peek} has returned or refused, if its end is known. */
  void pass(WireQueue queue);
}
