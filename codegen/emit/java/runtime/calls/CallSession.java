package runtime;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import runtime.CallPeerException.Code;

/** One connection of a client: the order of its arrivals, its {@code onConnect}, and the receipt at its close. */
final class CallSession implements CallLink.Events {
  /** An end that the server has sent before the client's proves nothing, so the reader gets this long to find one. */
  private static final long EARLIER_END_MILLIS = 10;

  /** The program's callbacks, without their types. Each may be null. */
  record Hooks(CallHook<CallSession> onConnect, CallHook<Object> onMessage, Function<Object, List<?>> unpack) {}

  final CallLink link;
  final long startedAt = CallMonitor.now();

  /** Whether messages have arrived that wait behind {@code onMessage}. */
  boolean hasArrivals;

  boolean isSetUp;

  /** Whether a message has arrived after the set-up, so that the next connection need not wait long. */
  boolean wasHealthy;

  /** Whether a call has timed out during the present pause. */
  boolean hasPauseFailedCall;

  /** Why only a new connection can go on, until the step that has found it is over. */
  String blockedBy;

  long oneWaySent;
  long oneWayArrived;

  /** Whether a message of {@code send} had an id that a call can have, so that a refusal may be meant for either. */
  boolean areIdsShared;

  private final CallClientCore core;
  private final Hooks hooks;

  /** Whether the server has confirmed the messages of {@code send} at the close. */
  private final CompletableFuture<Boolean> receipt = new CompletableFuture<>();

  /** A cancel or a further request needs no answer, so its refusal can come when another call has the id. */
  private final Set<CallId> followUpIds = new HashSet<>();

  private Thread setUp;
  private int receiptsDue;
  private volatile Throwable loss;

  CallSession(CallClientCore core, CallLink link, Hooks hooks) {
    this.core = core;
    this.link = link;
    this.hooks = hooks;
    isSetUp = hooks.onConnect == null;
  }

  /** Throws {@link WireException} if the schema's line cannot carry the frame. */
  void write(byte[] frame) {
    link.write(link.isStream() ? core.protocol.requests.toLine().apply(frame) : frame);
  }

  void sentOneWay(byte[] frame) {
    oneWaySent++;
    var negotiation = core.protocol.negotiation;
    if (negotiation != null && !areIdsShared) {
      areIdsShared = !CallField.isUnset(negotiation.match().in(core.protocol.requests.decode(frame).value()));
    }
  }

  void noteFollowUp(CallId id) {
    if (core.protocol.negotiation != null && followUpIds.size() < CallLimits.FOLLOW_UP_IDS_MAX) {
      followUpIds.add(id);
    }
  }

  /** Whether a frame other than the request of its present call may have left with this id. */
  boolean mayHaveOtherFrame(CallId id) {
    return areIdsShared || followUpIds.contains(id) || followUpIds.size() == CallLimits.FOLLOW_UP_IDS_MAX;
  }

  void beginSetUp() {
    if (!isSetUp && setUp == null) {
      setUp = Thread.ofVirtual().name("calls-on-connect").start(this::runSetUp);
    }
  }

  @Override
  public void received(List<CallMessage> messages) {
    core.dialer.noteReader();
    if (hooks.unpack == null) {
      deliver(messages);
      return;
    }
    List<CallMessage> items = new ArrayList<>();
    try {
      messages.forEach(arrival -> items.addAll(unpacked(arrival)));
    } catch (RuntimeException cause) {
      deliver(items);
      badFrame(cause);
      return;
    }
    deliver(items);
  }

  /** The items share the bytes of their batch. */
  private List<CallMessage> unpacked(CallMessage batch) {
    List<?> items = List.copyOf(hooks.unpack.apply(batch.value()));
    long bytes = Math.max(batch.bytes() / Math.max(items.size(), 1), CallLimits.MESSAGE_OVERHEAD_BYTES);
    return items.stream().map(item -> new CallMessage(item, batch.version(), bytes, null)).toList();
  }

  private void deliver(List<CallMessage> messages) {
    Iterator<CallMessage> rest = messages.iterator();
    while (rest.hasNext()) {
      // The step ends by handing over the answers before the message, and later ones wait for the next step. The
      // stages of those answers often start further calls.
      link.setCorked(true);
      Object unclaimed = core.monitor.get(() -> receiveUntilUnclaimed(rest));
      link.setCorked(false);
      if (unclaimed != null) {
        passOn(unclaimed);
      }
    }
  }

  @Override
  public void badFrame(Throwable cause) {
    String problem = "the server sent a bad frame";
    end(cause, new CallPeerException(Code.ERR_PEER_FRAME, problem, cause), problem);
  }

  @Override
  public void writable() {
    core.monitor.runDetached(core::writable);
  }

  @Override
  public void ended(boolean isReply) {
    receipt.complete(isReply && core.protocol.negotiation == null);
    lost(null);
  }

  @Override
  public void lost(Throwable cause) {
    end(cause, null, cause == null ? "the connection has ended" : cause.toString());
  }

  /** The step in which the client gives this connection up. The result is the doubt about its messages, or null. */
  CompletableFuture<CallPeerException> release(CallFailure failure) {
    long unconfirmed = oneWaySent - oneWayArrived;
    boolean isClose = failure.code() == CallException.Code.ERR_CLOSED;
    boolean asks = isClose && unconfirmed > 0 && link.isStream();
    byte[] question = asks ? core.versions.receiptQuestion() : null;
    link.setReading(true);
    if (question != null) {
      receiptsDue = core.versions.openQuestions + 1;
      write(question);
    }
    if (setUp != null && !isSetUp && setUp != Thread.currentThread()) {
      setUp.interrupt();
    }
    return CompletableFuture.supplyAsync(() -> {
      boolean isConfirmed = asks && awaitReceipt(question != null);
      if (asks && !isConfirmed) {
        link.reset();
      }
      link.close().join();
      String lack = link.isStream() ? "the server has not confirmed the close" : "a DEALER gives no evidence";
      String problem = "the last %d of the messages of send() may not have been handled: %s"
          .formatted(unconfirmed, isClose ? lack : failure.reason());
      return unconfirmed == 0 || isConfirmed ? null : new CallPeerException(Code.ERR_PEER_LOST, problem, loss);
    }, Thread::startVirtualThread);
  }

  private boolean awaitReceipt(boolean hasAsked) {
    if (!hasAsked && within(TimeUnit.MILLISECONDS.toNanos(EARLIER_END_MILLIS)) == null) {
      link.end();
    }
    Long limit = core.options.closeTimeoutNanos;
    return Boolean.TRUE.equals(within(limit == null ? CallClientOptions.DEFAULT_TIMEOUT_NANOS : limit));
  }

  /** Returns the receipt, or null if it takes longer. */
  private Boolean within(long nanos) {
    CompletableFuture<Boolean> limited = receipt.copy();
    core.dialer.timer.schedule(() -> limited.complete(null), nanos, TimeUnit.NANOSECONDS);
    return limited.join();
  }

  /** Returns the first message that is for {@code onMessage}, or null. */
  private Object receiveUntilUnclaimed(Iterator<CallMessage> rest) {
    Object unclaimed = null;
    while (unclaimed == null && rest.hasNext()) {
      CallMessage arrival = rest.next();
      if (core.session != this) {
        watchForReceipt(arrival.value());
      } else if (!core.receive(arrival)) {
        unclaimed = arrival.value();
      }
    }
    wasHealthy |= isSetUp;
    hasArrivals = rest.hasNext();
    if (unclaimed != null && core.isSurplus(unclaimed)) {
      String reason = CallMessage.nameOf(unclaimed) + " answers no call, so earlier calls may have wrong answers";
      core.report(Code.ERR_PEER_MESSAGE, reason, null);
      core.disconnect(new CallFailure(CallException.Code.ERR_DISCONNECTED, reason), "");
    }
    core.sendWaiting();
    return unclaimed;
  }

  private void watchForReceipt(Object message) {
    var negotiation = core.protocol.negotiation;
    if (receiptsDue == 0 || !negotiation.isAnswer(message)) {
      return;
    }
    // With another id the answer refuses one of the messages.
    boolean isRefusal = !negotiation.hasOwnId(message);
    if (isRefusal || --receiptsDue == 0) {
      receipt.complete(!isRefusal);
    }
  }

  private void passOn(Object message) {
    try {
      if (hooks.onMessage != null) {
        hooks.onMessage.accept(message);
      } else if (!core.isSurplus(message)) {
        String problem = CallMessage.nameOf(message) + " answers no call, and there is no onMessage";
        core.options.report(new CallPeerException(Code.ERR_PEER_MESSAGE, problem, null));
      }
    } catch (Throwable cause) {
      String problem = "onMessage failed for " + CallMessage.nameOf(message);
      core.options.report(new CallPeerException(Code.ERR_PEER_HANDLER, problem, cause));
    }
  }

  private void runSetUp() {
    try {
      hooks.onConnect.accept(this);
      core.monitor.run(() -> {
        isSetUp = true;
        core.sendWaiting();
      });
    } catch (Throwable cause) {
      end(cause, new CallPeerException(Code.ERR_PEER_HANDLER, "onConnect failed", cause), "onConnect failed: " + cause);
    }
  }

  /** {@code problem} is for {@code onError}, and may be null. */
  private void end(Throwable cause, CallPeerException problem, String reason) {
    boolean isOfLink = problem == null || problem.code() == Code.ERR_PEER_FRAME;
    if (isOfLink && !receipt.isDone()) {
      loss = cause;
      receipt.complete(false);
    }
    core.monitor.run(() -> {
      if (core.session != this) {
        return;
      }
      if (problem != null) {
        core.monitor.later(() -> core.options.report(problem));
      }
      String hint = problem == null ? core.versions.hintAtSilence() : "";
      core.disconnect(new CallFailure(CallException.Code.ERR_DISCONNECTED, reason, cause), hint);
    });
  }
}
