package runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import runtime.CallFlow.Own;
import runtime.CallPeerException.Code;
import runtime.CallRequest.Kind;

/**
 * The server's side of one connection. Its methods are steps of {@link #monitor}, except for the link's events.
 *
 * <p>Requests wait in one queue, and their handlers start in order, while the peer reads its answers. A connection
 * that is ending starts no handler for a new call, and closes after the answers to those that it has. One that is lost
 * cannot send, but still handles the messages without an answer that it has taken. Such a message has no call that
 * could fail, so a connection that drops one answers nothing after it.
 *
 * <p>A ROUTER cannot disconnect. Where a stream would close, its peer starts anew under the same limits.
 */
final class CallConnection<A> implements CallLink.Events {
  private enum Phase {
    OPEN,
    ENDING,
    LOST,
    CLOSED
  }

  /** How long other calls may delay the close that tells of a failed call, or the reading of their own cancels. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  final CallLink link;
  final CallMonitor monitor;
  final CallServerOptions<A> options;
  final CallRequest.Dispatch<A> dispatch;
  final CompletableFuture<Void> closed = new CompletableFuture<>();
  CallServedPeer<A> peer = new CallServedPeer<>(this);

  /** The version of the peer's latest message. */
  volatile int peerVersion;

  private final CallProtocol protocol;
  private final Deque<CallRequest<A>> queue = new ArrayDeque<>();
  private final CallHandlers<A> handlers;
  private final CallFollowUps<A> followUps = new CallFollowUps<>();
  private final CallSignal writable = new CallSignal();
  private Phase phase = Phase.OPEN;
  private long queueBytes;

  /** The requests that are queued or running, and not over. */
  private int pending;

  private boolean hasReportedDrop;
  private boolean isSetUpDue;
  private boolean takesOneWay = true;

  /** Whether a message without an answer, or a frame that may have been one, got no handler. */
  private boolean hasDropped;

  /** Whether the answer to the next request without an id would be taken for a missing one. */
  private boolean hasGap;

  /** The same for the requests that have not arrived yet. */
  private boolean hasLaterGap;

  private boolean hasAnsweredInOrder;
  private boolean hasPeerEnded;
  private boolean isCut;
  private boolean isLinkClosed;
  private long cutAt = CallMonitor.NEVER;
  private long closeAt = CallMonitor.NEVER;
  private long resetAt = CallMonitor.NEVER;
  private long blockedUntil = CallMonitor.NEVER;

  CallConnection(CallService<A> service, CallLink link) {
    this.link = link;
    protocol = service.protocol;
    options = service.options;
    dispatch = service.dispatch;
    monitor = new CallMonitor(service.timer, this::deadline);
    handlers = new CallHandlers<>(monitor, options);
    peerVersion = protocol.versions.getFirst();
    isSetUpDue = options.onConnect != null;
  }

  /** Runs {@code onConnect} at once, unless the peer first asks for the versions or shows itself only by a message. */
  void begin() {
    link.start(this);
    if (protocol.negotiation == null && link.isStream()) {
      queueSetUp();
      advance();
    }
  }

  @Override
  public void received(List<CallMessage> messages) {
    monitor.run(() -> {
      for (CallMessage arrival : messages) {
        receive(arrival);
        startWaiting();
      }
      advance();
    });
  }

  @Override
  public void badFrame(Throwable cause) {
    monitor.run(() -> {
      if (!hasDropped && canSend()) {
        report(new CallPeerException(Code.ERR_PEER_FRAME, "the peer sent a bad frame", cause));
        // The frame may have been a request without an id.
        hasLaterGap = true;
        takeNothingMore();
        advance();
      }
    });
  }

  @Override
  public void writable() {
    monitor.runDetached(() -> {
      peer.release(true);
      writable.fire();
      advance();
    });
  }

  @Override
  public void ended(boolean isReply) {
    monitor.run(() -> {
      hasPeerEnded = true;
      beginToEnd();
      // A close never completes an upload.
      endCalls(request -> request.expectsMore);
      advance();
    });
  }

  @Override
  public void lost(Throwable cause) {
    monitor.runDetached(() -> {
      if (cause != null && canSend()) {
        report(new CallPeerException(Code.ERR_PEER_LOST, "the connection failed", cause));
      }
      release(true);
      advance();
    });
  }

  boolean canSend() {
    return phase == Phase.OPEN || phase == Phase.ENDING;
  }

  /** Needs no lock. */
  byte[] encode(Object message, int version) {
    return onLink(protocol.answers.encode(message, version));
  }

  /** Returns a latch if the handler must wait for the peer before its next answer. */
  CountDownLatch sendAnswer(CallRequest<A> request, byte[] frame, boolean isLast) {
    if (request.isOver) {
      return null;
    }
    link.write(frame);
    if (!isLast) {
      return whenWritable(request);
    }
    hasAnsweredInOrder |= request.isInOrder();
    setOver(request);
    request.isSending = false;
    handlers.startClock(request);
    advance();
    return null;
  }

  CountDownLatch whenWritable(CallRequest<A> request) {
    if (request.isOver) {
      return null;
    }
    request.isSending = !link.canWrite();
    handlers.startClock(request);
    return request.isSending ? writable.next() : null;
  }

  /** Returns a call's next request, a latch to wait for, or null after the last one. */
  Object takeMore(CallRequest<A> request) {
    if (request.interruption != null || request.isOver && request.expectsMore) {
      throw new CancellationException(request.interruption == null ? "the call is over" : request.interruption);
    }
    Object next = followUps.poll(request);
    if (next == null) {
      return request.expectsMore ? request.news.next() : null;
    }
    handlers.startClock(request);
    advance();
    return next;
  }

  /** {@code answer} is that of a flow which has only one. Both it and {@code failure} may be null. */
  void handlerEnded(CallRequest<A> request, byte[] answer, Throwable failure) {
    if (failure instanceof CallUnhandled && request.kind == Kind.ONE_WAY) {
      report(new CallPeerException(Code.ERR_PEER_MESSAGE, failure.getMessage(), null));
      if (link.isStream()) {
        dropQueue();
        takeNothingMore();
      }
    } else if (failure != null) {
      fail(request, failure);
    } else if (!request.isOver && answer != null) {
      link.write(answer);
      hasAnsweredInOrder |= request.isInOrder();
    } else if (!request.isOver && request.kind == Kind.CALL) {
      fail(request, new IllegalStateException("it has ended without a last answer"));
    }
    setOver(request);
    handlers.remove(request);
    advance();
  }

  /** The program takes no more messages from this peer. */
  void turnAway() {
    if (handlers.isRunning(Kind.SET_UP)) {
      refuseQueue();
    }
    if (link.isStream()) {
      takesOneWay = false;
      beginToEnd();
    } else {
      startAnew();
    }
  }

  /** The server stops. */
  void stop() {
    long at = CallMonitor.now() + options.closeTimeoutNanos;
    cutAt = Math.min(cutAt, at);
    closeAt = options.hasCloseTimeout ? at : CallMonitor.NEVER;
    monitor.wakeAt(cutAt);
    beginToEnd();
    advance();
  }

  /** Gives the connection up with its calls. The messages without an answer that it has taken are still handled. */
  void cut(CallPeerException problem) {
    if (problem != null) {
      report(problem);
    }
    if (link.isStream() || phase != Phase.OPEN) {
      isCut = true;
      release(protocol.endIsReceipt || !link.isStream());
      return;
    }
    hasLaterGap |= hasAnsweredInOrder && !link.isFlushed() || allRequests().stream().anyMatch(this::awaitsInOrder);
    link.reset();
    dropQueue();
    handlers.all().stream().filter(request -> request.kind == Kind.CALL).forEach(this::abandon);
    startAnew();
  }

  CallPeerException overflow(String what) {
    String problem = "more than " + options.queueBytesMax + " bytes " + what + " (queueBytesMax)";
    return new CallPeerException(Code.ERR_PEER_OVERFLOW, problem, null);
  }

  /** Ends each step that may have made work possible. */
  void advance() {
    startWaiting();
    updateReading();
    if (phase == Phase.ENDING) {
      endIfDone();
    }
    boolean areHandlersDone = isCut ? !handlers.isRunning(Kind.ONE_WAY) : handlers.isEmpty();
    if (phase == Phase.LOST && isLinkClosed && queue.isEmpty() && areHandlersDone) {
      phase = Phase.CLOSED;
      monitor.stopAlarm();
      handlers.all().forEach(this::abandon);
      peer.close();
      monitor.later(() -> closed.complete(null));
    }
  }

  private byte[] onLink(byte[] frame) {
    return link.isStream() ? protocol.answers.toLine().apply(frame) : frame;
  }

  private void receive(CallMessage arrival) {
    peerVersion = arrival.version();
    if (arrival.reply() != null) {
      take(new CallRequest<>(this, Kind.RECEIPT, arrival, null));
      queueSetUp();
      return;
    }
    CallFlow flow = protocol.flowAskedBy(arrival.value(), arrival.version());
    CallFlow continued = flow == null ? protocol.flowContinuedBy(arrival.value()) : null;
    if (continued == null) {
      queueSetUp();
      take(new CallRequest<>(this, flow == null ? Kind.ONE_WAY : Kind.CALL, arrival, flow));
    } else if (!hasDropped) {
      // A frame for a call that is over is ignored, because the call's last answer tells the client.
      CallRequest<A> request = followUps.callOf(continued.idOf(arrival.value()));
      if (request != null) {
        receiveFollowUp(request, arrival);
      }
    }
  }

  private void take(CallRequest<A> request) {
    boolean isOneWay = request.kind == Kind.ONE_WAY;
    if (hasDropped || !canSend() || isOneWay && !takesOneWay) {
      drop(request);
    } else if (isOverflowing()) {
      hasLaterGap |= request.isInOrder();
      drop(request);
      cut(overflow("of the peer's requests wait for handlers"));
    } else {
      request.isBehindGap = hasLaterGap;
      if (request.kind == Kind.CALL && phase != Phase.OPEN) {
        request.interruption = "the connection is closing";
      } else {
        followUps.open(request);
      }
      enqueue(request);
    }
  }

  private void queueSetUp() {
    if (isSetUpDue && canSend()) {
      isSetUpDue = false;
      enqueue(new CallRequest<>(this, Kind.SET_UP, new CallMessage(null, peerVersion, 0, null), null));
    }
  }

  private void enqueue(CallRequest<A> request) {
    queue.add(request);
    queueBytes += request.arrival.bytes();
    pending++;
  }

  private void receiveFollowUp(CallRequest<A> request, CallMessage arrival) {
    if (Own.isOf(request.flow.cancel, arrival.value())) {
      request.isCancelled = true;
      interrupt(request, "the client has cancelled the call");
      return;
    }
    CallPeerException error = canHoldMore(request) ? followUps.add(request, arrival)
        : overflow("of the peer's requests wait, so the call of " + request.name() + " fails");
    if (error != null) {
      report(error);
      interrupt(request, error.getMessage());
    } else if (request.thread != null && request.dueAt == CallMonitor.NEVER) {
      handlers.startClock(request);
    }
  }

  /** A pause for a call that waits would also hold up the calls that it waits for, if they still expect requests. */
  private boolean canHoldMore(CallRequest<A> request) {
    if (isOverflowing()) {
      return false;
    }
    return request.thread != null || waitingBytes() <= options.queueBytesMax / 2
        || handlers.all().stream().noneMatch(other -> !other.isOver && other.expectsMore);
  }

  private long waitingBytes() {
    return queueBytes + followUps.waitingBytes;
  }

  /** Only a connection that cannot pause overflows. */
  private boolean isOverflowing() {
    return !link.isStream() && waitingBytes() + followUps.unreadBytes > options.queueBytesMax;
  }

  /** A pause also holds back the frames that cancel or continue running calls, so the server reads ahead for those. */
  private void updateReading() {
    long readAhead = protocol.hasFollowUps() ? options.queueBytesMax : 0;
    link.setReading(waitingBytes() <= readAhead && followUps.unreadBytes <= CallLimits.UNREAD_BYTES_MAX);
    // The cancel that would free a place may be unread.
    if (waitingBytes() <= readAhead || !link.isStream() || !canSend() || !handlers.awaitCancel()) {
      blockedUntil = CallMonitor.NEVER;
    } else if (blockedUntil == CallMonitor.NEVER) {
      blockedUntil = CallMonitor.now() + PATIENCE_NANOS;
      monitor.wakeAt(blockedUntil);
    }
  }

  private void startWaiting() {
    for (CallRequest<A> next = queue.peek(); next != null && !handlers.blocks(next); next = queue.peek()) {
      boolean isBehindGap = next.isInOrder() && (hasGap || next.isBehindGap);
      boolean isWanted = canSend() ? !isBehindGap && next.interruption == null : next.kind != Kind.CALL;
      boolean needsHandler = isWanted && next.kind != Kind.RECEIPT;
      if (canSend() && !link.canWrite() || needsHandler && !handlers.hasPlace()) {
        return;
      }
      queueBytes -= queue.remove().arrival.bytes();
      blockedUntil = CallMonitor.NEVER;
      if (needsHandler) {
        followUps.handlerStarts(next);
        handlers.start(next);
      } else {
        setOver(next);
        answerWithoutHandler(next, isBehindGap);
      }
    }
  }

  private void answerWithoutHandler(CallRequest<A> request, boolean isBehindGap) {
    if (!canSend()) {
      return;
    }
    if (request.kind == Kind.RECEIPT) {
      link.write(onLink(request.arrival.reply()));
    } else if (!isBehindGap) {
      refuse(request);
    } else if (!link.isStream()) {
      String problem = " has no id, and its answer would be taken for a missing one; the peer needs a new socket";
      report(new CallPeerException(Code.ERR_PEER_DROPPED, request.name() + problem, null));
    }
  }

  /** Sends the last answer that no handler gives. If the schema has none, only the end of the connection can tell. */
  private void refuse(CallRequest<A> request) {
    CallFlow flow = request.flow;
    Own own = request.isCancelled && Own.isIn(flow.cancelled, request.version()) ? flow.cancelled : flow.failure;
    if (!canSend()) {
      return;
    }
    if (Own.isIn(own, request.version())) {
      link.write(encode(flow.withId(own.message(), request.id), request.version()));
      hasAnsweredInOrder |= request.isInOrder();
      return;
    }
    hasGap |= request.isInOrder();
    if (link.isStream()) {
      cutAt = Math.min(cutAt, CallMonitor.now() + PATIENCE_NANOS);
      monitor.wakeAt(cutAt);
      beginToEnd();
    }
  }

  private void fail(CallRequest<A> request, Throwable cause) {
    String what = request.kind == Kind.SET_UP ? request.name() : "the handler of " + request.name();
    String why =
        cause instanceof WireException refused && refused.code() == WireException.Code.ERR_WIRE_NOT_IN_VERSION
            ? ", because the caller's version cannot carry its answer. Give a new field ignorable: true and a new enum"
                + " value olderAs, or check context.version()"
            : "";
    report(new CallPeerException(Code.ERR_PEER_HANDLER, what + " failed" + why, cause));
    if (request.isOver) {
      return;
    }
    setOver(request);
    if (request.kind == Kind.SET_UP) {
      turnAway();
    } else if (request.kind == Kind.CALL) {
      refuse(request);
    }
  }

  /** Ends a call before its handler does. A call that waits is answered at its turn, to keep the order. */
  private void interrupt(CallRequest<A> request, String reason) {
    if (request.isOver || request.interruption != null) {
      return;
    }
    request.interruption = reason;
    followUps.close(request);
    if (request.thread != null) {
      setOver(request);
      handlers.interrupt(request);
      refuse(request);
    }
  }

  /** Ends a running handler without an answer. */
  private void abandon(CallRequest<A> request) {
    if (!request.isOver) {
      request.interruption = "the connection has ended";
      setOver(request);
      handlers.interrupt(request);
    }
  }

  private void endCalls(Predicate<CallRequest<A>> isAffected) {
    for (CallRequest<A> request : allRequests()) {
      if (request.kind == Kind.CALL && isAffected.test(request)) {
        interrupt(request, "the connection has ended before the call");
      }
    }
  }

  private List<CallRequest<A>> allRequests() {
    List<CallRequest<A>> requests = handlers.all();
    requests.addAll(queue);
    return requests;
  }

  private boolean awaitsInOrder(CallRequest<A> request) {
    return request.isInOrder() && !request.isOver;
  }

  private void setOver(CallRequest<A> request) {
    if (!request.isOver) {
      request.isOver = true;
      pending--;
      followUps.close(request);
    }
  }

  /** The requests that have waited for {@code onConnect} get no handler. Calls before the first drop are refused. */
  private void refuseQueue() {
    boolean isBehindDrop = false;
    for (CallRequest<A> request : takeQueue()) {
      isBehindDrop |= request.kind == Kind.ONE_WAY;
      if (isBehindDrop) {
        hasLaterGap |= request.isInOrder();
        setOver(request);
        drop(request);
      } else {
        queue.add(request);
        queueBytes += request.arrival.bytes();
      }
    }
    endCalls(request -> request.thread == null);
  }

  private void dropQueue() {
    for (CallRequest<A> request : takeQueue()) {
      setOver(request);
      drop(request);
    }
  }

  private List<CallRequest<A>> takeQueue() {
    List<CallRequest<A>> requests = new ArrayList<>(queue);
    queue.clear();
    queueBytes = 0;
    return requests;
  }

  private void drop(CallRequest<A> request) {
    if (request.kind != Kind.ONE_WAY) {
      return;
    }
    if (!hasReportedDrop) {
      hasReportedDrop = true;
      String problem = request.name() + " and any later messages of this connection get no handler, because it ends";
      report(new CallPeerException(Code.ERR_PEER_DROPPED, problem, null));
    }
    if (link.isStream()) {
      takeNothingMore();
    }
  }

  private void takeNothingMore() {
    if (!link.isStream()) {
      startAnew();
    } else if (!hasDropped) {
      hasDropped = true;
      beginToEnd();
      endCalls(request -> request.expectsMore);
    }
  }

  /** To the program, the next message of a ROUTER's peer comes over a new connection. */
  private void startAnew() {
    endCalls(request -> request.isQuiet() || request.expectsMore);
    peer.close();
    peer = new CallServedPeer<>(this);
    isSetUpDue = options.onConnect != null;
    hasReportedDrop = false;
  }

  /** A quiet call would never end by itself. */
  private void beginToEnd() {
    if (phase == Phase.OPEN) {
      phase = Phase.ENDING;
      endCalls(CallRequest::isQuiet);
    }
  }

  private void endIfDone() {
    if (pending > 0 || !link.isFlushed()) {
      return;
    }
    // The client could still send a message, and take an orderly end for a sign that it was handled.
    boolean mayMislead = protocol.endIsReceipt && link.isStream() && (hasDropped || !hasPeerEnded);
    if (!mayMislead) {
      release(false);
    } else if (resetAt == CallMonitor.NEVER) {
      resetAt = CallMonitor.now() + CallLimits.LINGER_NANOS;
      monitor.wakeAt(resetAt);
    }
  }

  private void release(boolean isReset) {
    if (!canSend()) {
      return;
    }
    phase = Phase.LOST;
    if (isReset) {
      link.reset();
    }
    link.close().thenRunAsync(() -> monitor.run(() -> {
      isLinkClosed = true;
      advance();
    }), Thread::startVirtualThread);
    handlers.all().stream().filter(request -> request.kind == Kind.CALL).forEach(this::abandon);
    peer.release(false);
    writable.fire();
  }

  private void deadline() {
    long now = CallMonitor.now();
    for (CallRequest<A> request : handlers.expired(now)) {
      String task = request.isOver ? " to stop" : " for one message";
      request.interruption = "it took more than " + CallLimits.text(options.handlerTimeoutNanos) + task;
      request.thread.interrupt();
      fail(request, new CancellationException(request.interruption + " (handlerTimeout)"));
      handlers.remove(request);
    }
    if (now >= cutAt) {
      cutAt = CallMonitor.NEVER;
      String problem = "the connection was ending, and its last requests were not finished in time";
      boolean isBusy = !handlers.isEmpty() || !queue.isEmpty() || canSend() && !link.isFlushed();
      cut(isBusy ? new CallPeerException(Code.ERR_PEER_STALLED, problem, null) : null);
    }
    if (now >= blockedUntil) {
      blockedUntil = CallMonitor.NEVER;
      cut(overflow("wait behind quiet calls, whose cancels cannot be read"));
    }
    if (now >= closeAt) {
      closeAt = CallMonitor.NEVER;
      dropQueue();
      handlers.all().forEach(this::abandon);
      handlers.all().forEach(handlers::remove);
    }
    if (now >= resetAt) {
      resetAt = CallMonitor.NEVER;
      release(true);
    }
    monitor.wakeAt(Math.min(Math.min(cutAt, blockedUntil), Math.min(closeAt, resetAt)));
    advance();
  }

  private void report(CallPeerException error) {
    CallPeer<A> source = peer;
    monitor.later(() -> options.report(error, source));
  }
}
