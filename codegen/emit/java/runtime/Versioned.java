package runtime;

/**
 * A decoded message, and the version in which it was written.
 *
 * @param <M> the family of the message
 * @param message the message
 * @param version the version of its frame
 */
public record Versioned<M>(M message, ProtocolVersion version) {}
