package runtime;

import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/**
 * An id or a counter, in all messages that have a field of its name.
 *
 * @param getter returns null for other messages
 * @param setter returns a copy of a message with a value
 */
record CallField(String name, UnaryOperator<Object> getter, BinaryOperator<Object> setter) {
  Object in(Object message) {
    return getter.apply(message);
  }

  Object with(Object message, Object value) {
    return setter.apply(message, value);
  }

  /** Whether a program has left an id to the client. */
  static boolean isUnset(Object id) {
    return id == null || "".equals(id) || id instanceof Number number && number.longValue() == 0;
  }
}
