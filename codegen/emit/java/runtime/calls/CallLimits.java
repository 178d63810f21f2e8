package runtime;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The fixed limits of one connection, and the checks of those that a program sets. Times are in nanoseconds. */
final class CallLimits {
  /** What each waiting message counts besides its frame, so that the number of tiny messages is limited too. */
  static final int MESSAGE_OVERHEAD_BYTES = 128;

  /** Bytes of messages that wait for the program's loops, above which a client or server stops reading. */
  static final int UNREAD_BYTES_MAX = 1 << 20;

  /** Bytes that wait for a peer's handlers or for the peer, and of one call's answers where nothing can pause. */
  static final int QUEUE_BYTES_MAX = 16 << 20;

  /** Bytes of unanswered requests from which a client waits. It is half of what a server queues by default. */
  static final int IN_FLIGHT_BYTES_MAX = QUEUE_BYTES_MAX / 2;

  /** Bytes that wait for a link's next write, from which it is full. */
  static final int WRITE_BYTES_MAX = 64 << 10;

  /** The default of both sides, so that no request waits in a server. */
  static final int IN_FLIGHT_MAX = 256;

  /** Ids of cancelled calls and uploads that a client remembers. After that it trusts no refusal of a version. */
  static final int FOLLOW_UP_IDS_MAX = 10_000;

  /** How long a closing connection waits for its last bytes to leave, and for the peer's end. */
  static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a connection and its TLS may take. */
  static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Longer times count as this one, so that sums of times do not overflow. */
  private static final Duration DURATION_MAX = Duration.ofDays(100 * 365);

  private CallLimits() {}

  static long nanos(String option, Duration value) {
    if (!Objects.requireNonNull(value, option).isPositive()) {
      throw new IllegalArgumentException(option + " is " + value + ", expected more than zero");
    }
    return (value.compareTo(DURATION_MAX) < 0 ? value : DURATION_MAX).toNanos();
  }

  static int count(String option, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(option + " is " + value + ", expected at least 1");
    }
    return value;
  }

  static String text(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
  }
}
