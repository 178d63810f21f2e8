package runtime;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** The rules of a flow in some versions. The generated table sets them once, and a rule that is absent is null. */
final class CallFlow {
  /** The numbers of an id or a counter. {@code typed} gives them the type of the field. */
  record Range(long min, long max, LongFunction<Object> typed) {
    long size() {
      return max - min + 1;
    }

    Object at(long position) {
      return typed.apply(min + position % size());
    }
  }

  /** Numbers the further requests of a call, and those of its answers that are listed. */
  record Counter(CallField field, Range range, List<Class<?>> answers) {
    Object with(Object message, long position) {
      return field.with(message, range.at(position));
    }

    /** Says what is missing, or returns null if the message has the value for this position. */
    String gapBefore(Object message, long position) {
      Object found = field.in(message);
      long due = range.min + position % range.size();
      if (found instanceof Number number && number.longValue() == due) {
        return null;
      }
      String problem = "messages are missing: %s.%s is %s, and %d was due";
      return problem.formatted(CallMessage.nameOf(message), field.name(), found, due);
    }
  }

  /** A message that the runtime sends by itself, once it has given it an id. */
  record Own(Object message, List<Integer> versions) {
    static boolean isOf(Own own, Object other) {
      return own != null && own.message.getClass() == other.getClass();
    }

    static boolean isIn(Own own, int version) {
      return own != null && own.versions.contains(version);
    }
  }

  final String method;
  final Class<?> ask;
  final List<Class<?>> answers;
  final List<Integer> versions;
  CallField match;
  Range ids;
  Predicate<Object> partial;
  List<Class<?>> more = List.of();
  Predicate<Object> end;
  Counter counter;
  Own cancel;
  Own cancelled;
  Own failure;
  boolean isQuiet;

  CallFlow(String method, Class<?> ask, List<Class<?>> answers, List<Integer> versions) {
    this.method = method;
    this.ask = ask;
    this.answers = answers;
    this.versions = versions;
  }

  CallFlow match(CallField field, Range countable) {
    match = field;
    ids = countable;
    return this;
  }

  CallFlow partial(Predicate<Object> isPartial) {
    partial = isPartial;
    return this;
  }

  CallFlow more(List<Class<?>> types, Predicate<Object> isEnd) {
    more = types;
    end = isEnd;
    return this;
  }

  CallFlow counter(CallField field, Range range, List<Class<?>> counted) {
    counter = new Counter(field, range, counted);
    return this;
  }

  CallFlow cancel(Object request, Object answer, List<Integer> having) {
    cancel = new Own(request, having);
    cancelled = new Own(answer, having);
    return this;
  }

  CallFlow failure(Object answer, List<Integer> having) {
    failure = new Own(answer, having);
    return this;
  }

  CallFlow quiet() {
    isQuiet = true;
    return this;
  }

  boolean isInOrder() {
    return match == null;
  }

  boolean hasMore() {
    return !more.isEmpty();
  }

  /** Whether a call can have several messages in one direction. */
  boolean isStream() {
    return partial != null || hasMore();
  }

  /** Whether a later frame can cancel or continue a call. */
  boolean hasFollowUps() {
    return cancel != null || hasMore();
  }

  boolean isAnswer(Object message) {
    return answers.contains(message.getClass()) || Own.isOf(failure, message) || Own.isOf(cancelled, message);
  }

  boolean isPartial(Object answer) {
    return partial != null && partial.test(answer);
  }

  boolean isCounted(Object answer) {
    return counter != null && counter.answers.contains(answer.getClass());
  }

  CallId idOf(Object message) {
    return match == null ? CallId.IN_ORDER : new CallId(match, match.in(message));
  }

  Object withId(Object message, CallId id) {
    return match == null ? message : match.with(message, id.value());
  }
}
