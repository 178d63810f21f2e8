package runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import runtime.CallException.Code;
import runtime.CallFlow.Own;
import runtime.CallProgress.Stage;

/**
 * Moves a client's calls through their stages. A request gets at most one handler, and only its last answer frees
 * its id. Methods are steps of {@link #monitor}, unless they take it themselves.
 */
final class CallClientCore {
  /** Puts the calls of {@code onConnect} before all others. */
  private static final long SET_UP_FIRST = Long.MIN_VALUE / 2;

  final CallProtocol protocol;
  final CallClientOptions<?, ?> options;
  final CallMonitor monitor;
  final CallVersions versions;
  final CallTable table = new CallTable();
  final CallDialer dialer;

  /** Whether the link may change its connection unnoticed. An answer then proves nothing about earlier messages. */
  final boolean hidesConnections;

  /** Null while there is no connection. */
  CallSession session;

  /** Why the previous connection has ended, or the latest attempt has failed. */
  String lastLoss;

  private final Map<Class<?>, CallFlow> flowsByAnswer = new HashMap<>();
  private final int[] counts = new int[Stage.values().length];
  private final CallSignal writable = new CallSignal();
  private long started;
  private long startedBeforeQuestion;
  private long sentBytes;
  private long unreadBytes;
  private CallFailure end;

  CallClientCore(CallProtocol protocol, CallClientOptions<?, ?> options, boolean hidesConnections) {
    this.protocol = protocol;
    this.options = options;
    this.hidesConnections = hidesConnections;
    versions = new CallVersions(protocol, options.version);
    dialer = new CallDialer(this);
    monitor = new CallMonitor(dialer.timer, new CallDeadlines(this)::check);
    // Flows that share an answer have the same match, so any of them finds the id.
    for (CallFlow flow : protocol.flows) {
      if (flow.versions.stream().anyMatch(versions.own::contains)) {
        flow.answers.forEach(type -> flowsByAnswer.put(type, flow));
        for (Own own : new Own[] {flow.failure, flow.cancelled}) {
          if (own != null) {
            flowsByAnswer.put(own.message().getClass(), flow);
          }
        }
      }
    }
  }

  boolean isOpen() {
    return end == null;
  }

  int count(Stage stage) {
    return counts[stage.ordinal()];
  }

  boolean isFull() {
    int places = count(Stage.SENT) + count(Stage.ABANDONED);
    return places >= options.inFlightMax || sentBytes >= CallLimits.IN_FLIGHT_BYTES_MAX;
  }

  boolean isPaused() {
    return !hidesConnections && unreadBytes > CallLimits.UNREAD_BYTES_MAX;
  }

  void checkMayWait() {
    if (dialer.isReader()) {
      throw new IllegalStateException(
          "a callback of this client cannot wait for an answer, because its thread reads them; use a future");
    }
  }

  /** Returns the codec's error if the request is invalid, and otherwise null. */
  WireException start(CallProgress call, CallFailure obstacle) {
    CallFailure failure = end != null ? end : obstacle != null ? obstacle : obstacleFor(call);
    if (failure != null) {
      call.settle(monitor, null, failure.of(call.name, false));
      return null;
    }
    call.number = started++ + (call.connection == null ? 0 : SET_UP_FIRST);
    call.dueAt = CallMonitor.now() + call.timeoutNanos;
    move(call, Stage.WAITING);
    table.addWaiting(call);
    monitor.wakeAt(call.dueAt);
    sendWaiting();
    if (call.stage == Stage.WAITING) {
      try {
        versions.copy(call);
      } catch (RuntimeException invalid) {
        reject(call, invalid);
      }
    }
    return call.error instanceof WireException invalid ? invalid : null;
  }

  /** Takes the monitor. Afterwards the call is settled. */
  void abort(CallProgress call, String reason) {
    monitor.run(() -> {
      CallFailure failure = new CallFailure(Code.ERR_ABORTED, reason);
      boolean hasUnread = call.unread != null && (!call.unread.isEmpty() || call.answer != null);
      if (call.isAwaited()) {
        giveUp(call, failure);
      } else if (hasUnread) {
        call.answer = null;
        call.error = failure.of(call.name, true);
      }
      if (hasUnread) {
        call.unread.clear();
      }
      sendWaiting();
    });
  }

  /** Returns the next answer of a stream, a latch to wait for, or null if the call is settled and has no more. */
  Object take(CallProgress call) {
    CallMessage next = call.unread.poll();
    if (next == null) {
      Object last = call.answer;
      call.answer = null;
      return call.isSettled ? last : call.news.next();
    }
    if (call.stage == Stage.SENT) {
      countUnread(call, -next.bytes());
      call.dueAt = CallMonitor.now() + call.timeoutNanos;
    }
    return next.value();
  }

  /** Returns whether the call needs another request. */
  boolean sendMore(CallProgress call, Object request) {
    CallFlow flow = call.flow;
    if (call.stage != Stage.SENT) {
      return false;
    }
    if (request == null || !flow.more.contains(request.getClass())) {
      throw new IllegalArgumentException(flow.method + "() cannot continue with " + CallMessage.nameOf(request));
    }
    Object counted = flow.counter == null ? request : flow.counter.with(request, call.requestCount++);
    session.write(protocol.requests.encode(flow.withId(counted, call.id), call.version));
    call.dueAt = CallMonitor.now() + call.timeoutNanos;
    call.hasEndedRequests = flow.end.test(counted);
    return !call.hasEndedRequests;
  }

  void failMore(CallProgress call, Throwable failure) {
    if (call.stage == Stage.SENT) {
      reject(call, failure);
      sendWaiting();
    }
  }

  /** Takes the monitor. Returns null unless the link is full. */
  CountDownLatch whenWritable() {
    return monitor.get(() -> session == null || session.link.canWrite() ? null : writable.next());
  }

  void writable() {
    sendWaiting();
    writable.fire();
  }

  /** Ends each step that may have freed an id, a place or the link. */
  void sendWaiting() {
    if (session != null && session.blockedBy != null) {
      replaceConnection(session.blockedBy);
    }
    if (session == null) {
      return;
    }
    if (versions.isAsking) {
      ask();
      return;
    }
    session.beginSetUp();
    for (CallProgress call = table.first(); call != null && mayLeave(call); call = table.first()) {
      CallId id = call.flow == null ? null : table.freeId(call);
      if (call.flow != null && id == null) {
        table.stepAside(call);
      } else {
        send(call, id);
      }
    }
  }

  /** Returns false if the message is for {@code onMessage}. */
  boolean receive(CallMessage arrival) {
    Object message = arrival.value();
    CallFlow flow = flowsByAnswer.get(message.getClass());
    CallProgress call = flow == null ? null : table.holderOf(flow.idOf(message));
    if (call != null && call.flow.isAnswer(message)) {
      answer(call, arrival);
    } else if (protocol.negotiation != null && protocol.negotiation.isAnswer(message)) {
      takeVersions(arrival);
    } else {
      return false;
    }
    return true;
  }

  /** Whether a message that answers no call shows that earlier calls may have got wrong answers. */
  boolean isSurplus(Object message) {
    CallFlow flow = flowsByAnswer.get(message.getClass());
    return flow != null && flow.isInOrder();
  }

  void giveUp(CallProgress call, CallFailure failure) {
    reject(call, failure.of(call.name, call.stage == Stage.SENT));
  }

  /** The answer counts as lost, so the call keeps only its id. */
  void lose(CallProgress call) {
    move(call, Stage.LOST);
    sentBytes -= call.bytes;
    call.bytes = 0;
  }

  void close() {
    if (end != null) {
      return;
    }
    end = new CallFailure(Code.ERR_CLOSED, "the client was closed");
    // The server could take the end of a stream for that of a client which still reads, so each call is cancelled.
    for (CallProgress call : table.all()) {
      if (call.stage == Stage.SENT) {
        giveUp(call, end);
      }
    }
    disconnect(end, "");
  }

  void replaceConnection(String reason) {
    report(CallPeerException.Code.ERR_PEER_STALLED, reason, null);
    disconnect(new CallFailure(Code.ERR_DISCONNECTED, reason), "");
  }

  /** {@code hint} is for the calls that have left. */
  void disconnect(CallFailure failure, String hint) {
    if (!options.reconnects && end == null) {
      end = failure;
    }
    lastLoss = failure.reason();
    CallFailure ofSent = new CallFailure(failure.code(), failure.reason() + hint, failure.cause());
    for (CallProgress call : table.all()) {
      boolean waitsOn = call.stage == Stage.WAITING && end == null && call.connection == null;
      if (!waitsOn && call.isAwaited()) {
        boolean wasSent = call.stage == Stage.SENT;
        call.settle(monitor, null, (wasSent ? ofSent : failure).of(call.name, wasSent));
      }
      if (!waitsOn) {
        forget(call);
      }
    }
    CallSession ended = session;
    session = null;
    writable.fire();
    if (end != null) {
      monitor.stopAlarm();
    }
    dialer.release(ended, failure);
    versions.connectionEnded();
  }

  void report(CallPeerException.Code code, String problem, Throwable cause) {
    CallPeerException error = new CallPeerException(code, problem, cause);
    monitor.later(() -> options.report(error));
  }

  private CallFailure obstacleFor(CallProgress call) {
    if (call.connection != null) {
      boolean isOver = call.connection != session;
      return isOver ? new CallFailure(Code.ERR_DISCONNECTED, "the connection of this onConnect has ended") : null;
    }
    boolean isOverloaded = count(Stage.WAITING) >= options.waitingMax;
    return isOverloaded ? new CallFailure(Code.ERR_OVERLOADED, options.waitingMax + " calls wait (waitingMax)") : null;
  }

  private void ask() {
    if (versions.askAt <= CallMonitor.now() && session.link.canWrite()) {
      startedBeforeQuestion = started;
      session.write(versions.question(hidesConnections));
    }
    if (count(Stage.WAITING) + count(Stage.REFUSED) > 0 && versions.askAt > CallMonitor.now()) {
      monitor.wakeAt(versions.askAt);
    }
  }

  private boolean mayLeave(CallProgress call) {
    // A request must not take a message for its answer that had arrived before it left.
    boolean lacksPlace = call.flow != null && (isFull() || session.hasArrivals);
    boolean awaitsSetUp = call.connection == null && !session.isSetUp;
    return !lacksPlace && !awaitsSetUp && !versions.isAsking && session.link.canWrite();
  }

  private void send(CallProgress call, CallId id) {
    boolean mayMeetOtherServer = hidesConnections && protocol.negotiation != null;
    byte[] frame;
    try {
      frame = versions.request(call, id);
      session.write(frame);
    } catch (RuntimeException error) {
      // The server may have been upgraded since it has answered.
      boolean isOlder = versions.chosen == null || versions.chosen != call.version;
      if (mayMeetOtherServer && isOlder && call.number >= startedBeforeQuestion) {
        versions.ask();
        ask();
      } else {
        reject(call, error);
      }
      return;
    }
    if (call.flow == null) {
      session.sentOneWay(frame);
      forget(call);
      call.settle(monitor, null, null);
      return;
    }
    table.reserve(call, id);
    move(call, Stage.SENT);
    call.bytes = (long) frame.length + CallLimits.MESSAGE_OVERHEAD_BYTES;
    sentBytes += call.bytes;
    call.message = null;
    call.frame = mayMeetOtherServer && !call.isRepeated ? frame : null;
    call.version = versions.chosen;
    call.oneWayBefore = session.oneWaySent;
    if (call.upload != null) {
      session.noteFollowUp(id);
      call.upload.start();
    }
  }

  private void answer(CallProgress call, CallMessage arrival) {
    // A connection keeps its order, so an answer shows that all messages before its request have arrived.
    if (!hidesConnections) {
      session.oneWayArrived = Math.max(session.oneWayArrived, call.oneWayBefore);
    }
    boolean isAwaited = call.isAwaited();
    CallFailure failure = isAwaited ? failureIn(call, arrival.value()) : null;
    if (!call.flow.isPartial(arrival.value())) {
      forget(call);
      if (failure != null) {
        call.settle(monitor, null, failure.of(call.name, true));
      } else if (isAwaited) {
        call.settle(monitor, arrival.value(), null);
      }
    } else if (failure != null) {
      giveUp(call, failure);
    } else if (call.stage != Stage.SENT) {
      // A cancelled stream that still gets answers is not lost.
      call.staleAt = call.isEndless ? call.staleAt : CallMonitor.now() + options.timeoutNanos;
    } else if (hidesConnections && call.unreadBytes > CallLimits.QUEUE_BYTES_MAX) {
      String reason = CallLimits.QUEUE_BYTES_MAX + " bytes of its answers are unread, and a DEALER cannot pause";
      giveUp(call, new CallFailure(Code.ERR_OVERLOADED, reason));
    } else {
      countUnread(call, arrival.bytes());
      call.unread.add(arrival);
      call.news.fire();
    }
  }

  /** Returns why an answer fails its call, or null if it is for the program. It counts the answer. */
  private static CallFailure failureIn(CallProgress call, Object answer) {
    CallFlow flow = call.flow;
    if (Own.isOf(flow.failure, answer) || Own.isOf(flow.cancelled, answer)) {
      Code code = Own.isOf(flow.failure, answer) ? Code.ERR_HANDLER_FAILED : Code.ERR_ABORTED;
      return new CallFailure(code, "the server has sent " + CallMessage.nameOf(answer));
    }
    String gap = flow.isCounted(answer) ? flow.counter.gapBefore(answer, call.answerCount++) : null;
    return gap == null ? null : new CallFailure(Code.ERR_INVALID_RESULT, gap);
  }

  private void countUnread(CallProgress call, long bytes) {
    boolean wasPaused = isPaused();
    call.unreadBytes += bytes;
    unreadBytes += bytes;
    if (isPaused() != wasPaused) {
      session.hasPauseFailedCall = false;
      session.link.setReading(wasPaused);
    }
  }

  private void takeVersions(CallMessage answer) {
    if (!versions.take(answer)) {
      CallField match = protocol.negotiation.match();
      CallProgress call = table.holderOf(new CallId(match, match.in(answer.value())));
      if (call != null && call.version == answer.version()) {
        refused(call);
      }
      if (session.areIdsShared || call == null && session.oneWaySent > 0) {
        String problem = versions.explain("the server does not know a message of version " + answer.version());
        dialer.doubt(new CallPeerException(CallPeerException.Code.ERR_PEER_DROPPED, problem, null));
      }
    }
    // Once a version is chosen, the refused calls get their old places among the waiting ones.
    if (!versions.isAsking && count(Stage.REFUSED) > 0) {
      for (CallProgress call : table.holders()) {
        if (call.stage == Stage.REFUSED) {
          forget(call);
          call.isRepeated = true;
          move(call, Stage.WAITING);
          table.addWaiting(call);
        }
      }
    }
  }

  private void refused(CallProgress call) {
    String reason = versions.explain("the server does not know the request in version " + call.version);
    CallFailure failure = new CallFailure(Code.ERR_UNSUPPORTED, reason);
    if (session.mayHaveOtherFrame(call.id)) {
      // The refused frame may be another one with this id, so the handler may have run.
      if (call.stage == Stage.SENT) {
        giveUp(call, failure);
      }
    } else if (call.stage == Stage.SENT && call.frame != null && !versions.serverHas(call.version)) {
      move(call, Stage.REFUSED);
    } else {
      if (call.isAwaited()) {
        call.settle(monitor, null, failure.of(call.name, false));
      }
      forget(call);
    }
  }

  private void reject(CallProgress call, Throwable error) {
    CallFlow flow = call.flow;
    call.settle(monitor, null, error);
    if (call.stage != Stage.SENT) {
      forget(call);
      return;
    }
    move(call, Stage.ABANDONED);
    countUnread(call, -call.unreadBytes);
    if (Own.isIn(flow.cancel, call.version)) {
      session.noteFollowUp(call.id);
      session.write(protocol.requests.encode(flow.withId(flow.cancel.message(), call.id), call.version));
    } else if (flow.isInOrder() && flow.hasMore() && !call.hasEndedRequests) {
      // The server would wait for the rest, and could answer no later call of the flow before that.
      session.blockedBy = "a call of " + flow.method + "() was left before the end of its requests; always end them";
    } else {
      call.isEndless = flow.isStream();
    }
    long patience = call.isEndless ? Math.min(call.timeoutNanos, options.timeoutNanos) : options.timeoutNanos;
    call.staleAt = CallMonitor.now() + patience;
    monitor.wakeAt(call.staleAt);
  }

  private void forget(CallProgress call) {
    if (call.stage == Stage.WAITING) {
      table.removeWaiting(call);
    } else {
      countUnread(call, -call.unreadBytes);
      sentBytes -= call.bytes;
      call.bytes = 0;
      table.release(call.id);
    }
    move(call, Stage.OVER);
  }

  private void move(CallProgress call, Stage stage) {
    counts[call.stage.ordinal()]--;
    counts[stage.ordinal()]++;
    call.stage = stage;
  }
}
