package runtime;

/**
 * A message that has arrived.
 *
 * @param value the record, or null if {@code reply} is set
 * @param bytes what it counts toward the limits
 * @param reply the server's own answer to the question for its versions, or to a frame that it does not know
 */
record CallMessage(Object value, int version, long bytes, byte[] reply) {
  static CallMessage of(Object value, int version, byte[] frame) {
    return new CallMessage(value, version, (long) frame.length + CallLimits.MESSAGE_OVERHEAD_BYTES, null);
  }

  static String nameOf(Object message) {
    return message == null ? "null" : message.getClass().getSimpleName();
  }
}
