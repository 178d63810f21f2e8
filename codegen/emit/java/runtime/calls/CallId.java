package runtime;

import java.util.Objects;

/**
 * Identifies a call on its connection. Flows that match on the same field share their ids, because they can share
 * answers. All flows without a match share one id.
 */
record CallId(CallField field, Object value) {
  static final CallId IN_ORDER = new CallId(null, null);

  /** An id can contain arrays, which count by their content. */
  @Override
  public boolean equals(Object other) {
    return other instanceof CallId that && field == that.field
        && (isPlain() ? Objects.equals(value, that.value) : WireValues.same(value, that.value));
  }

  @Override
  public int hashCode() {
    return isPlain() ? Objects.hashCode(value) : WireValues.hashAll(value);
  }

  /** Whether the value is immutable, and has a usable {@code equals}. */
  boolean isPlain() {
    return value == null || value instanceof Number || value instanceof String;
  }
}
