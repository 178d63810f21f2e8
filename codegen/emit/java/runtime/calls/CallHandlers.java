package runtime;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import runtime.CallRequest.Kind;

/** The handlers of one connection that have a place, and their time limits. */
final class CallHandlers<A> {
  /** Handlers of quiet calls that need no place while they stop. One that ignores interrupts awaits its next event. */
  private static final int STOPPING_MAX = 10_000;

  private final CallMonitor monitor;
  private final CallServerOptions<A> options;
  private final Set<CallRequest<A>> running = new LinkedHashSet<>();
  private int stopping;

  /** A message without an answer, or {@code onConnect}. No later request starts before its handler has returned. */
  private CallRequest<A> alone;

  /** Only their order identifies the answers of flows without a match, so their handlers run one at a time. */
  private CallRequest<A> inOrder;

  CallHandlers(CallMonitor monitor, CallServerOptions<A> options) {
    this.monitor = monitor;
    this.options = options;
  }

  /** Whether a running handler holds a request up, even if that needs no handler. */
  boolean blocks(CallRequest<A> request) {
    return alone != null || request.isInOrder() && inOrder != null;
  }

  boolean hasPlace() {
    return running.size() - Math.min(stopping, STOPPING_MAX) < options.inFlightMax;
  }

  /** Whether quiet calls hold all places, so that perhaps only a cancel frees one. */
  boolean awaitCancel() {
    return !hasPlace() && running.stream().allMatch(CallRequest::isQuiet)
        && running.stream().anyMatch(request -> request.flow.cancel != null);
  }

  boolean isRunning(Kind kind) {
    return alone != null && alone.kind == kind;
  }

  boolean isEmpty() {
    return running.isEmpty();
  }

  List<CallRequest<A>> all() {
    return new ArrayList<>(running);
  }

  void start(CallRequest<A> request) {
    running.add(request);
    alone = request.kind == Kind.CALL ? null : request;
    inOrder = request.isInOrder() ? request : inOrder;
    request.thread = Thread.ofVirtual().unstarted(request::run);
    startClock(request);
    monitor.later(request.thread::start);
  }

  /** A quiet call has a time limit only for stopping, and while its unread requests pause the connection. */
  void startClock(CallRequest<A> request) {
    boolean isLimited = !request.isQuiet() || request.isOver || request.unreadBytes > CallLimits.UNREAD_BYTES_MAX;
    boolean runs = isLimited && !request.isSending;
    request.dueAt = runs ? CallMonitor.now() + options.handlerTimeoutNanos : CallMonitor.NEVER;
    monitor.wakeAt(request.dueAt);
  }

  /** The call is over, and its handler has at most its time limit to stop. */
  void interrupt(CallRequest<A> request) {
    if (request.isQuiet() && !request.isStopping) {
      request.isStopping = true;
      stopping++;
    }
    if (request.dueAt == CallMonitor.NEVER) {
      request.isSending = false;
      startClock(request);
    }
    request.thread.interrupt();
  }

  /** Frees the place. Returns false if the time limit has done that already. */
  boolean remove(CallRequest<A> request) {
    if (!running.remove(request)) {
      return false;
    }
    stopping -= request.isStopping ? 1 : 0;
    alone = request == alone ? null : alone;
    inOrder = request == inOrder ? null : inOrder;
    return true;
  }

  /** Returns the handlers whose time is over, and sets the alarm for the others. */
  List<CallRequest<A>> expired(long now) {
    monitor.wakeAt(running.stream().mapToLong(one -> one.dueAt).filter(at -> at > now).min().orElse(CallMonitor.NEVER));
    return running.stream().filter(request -> request.dueAt <= now).toList();
  }
}
