package runtime;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import runtime.CallException.Code;
import runtime.CallProgress.Stage;

/** What a client does at its alarm: it fails late calls, and ends a connection that abandoned calls block for good. */
final class CallDeadlines {
  /** Calls whose ids a client keeps although their answers count as lost. */
  private static final int LOST_CALLS_MAX = 10_000;

  private final CallClientCore core;

  CallDeadlines(CallClientCore core) {
    this.core = core;
  }

  void check() {
    long now = CallMonitor.now();
    long next = CallMonitor.NEVER;
    List<CallProgress> starved = new ArrayList<>();
    for (CallProgress call : core.table.all()) {
      if (call.isAwaited() && call.dueAt <= now) {
        if (call.stage == Stage.WAITING && call.flow != null) {
          starved.add(call);
        }
        timeOut(call, now);
      }
      boolean mayBeLost = call.stage == Stage.ABANDONED && !call.isEndless;
      if (mayBeLost && call.staleAt <= now) {
        core.lose(call);
      } else if (mayBeLost || call.isAwaited()) {
        next = Math.min(next, mayBeLost ? call.staleAt : call.dueAt);
      }
    }
    core.monitor.wakeAt(next);
    String blockage = blockage(starved, now);
    if (blockage != null) {
      core.replaceConnection(blockage);
    }
    core.sendWaiting();
  }

  private void timeOut(CallProgress call, long now) {
    if (call.unreadBytes == 0 && !(call.isQuiet && call.stage == Stage.SENT)) {
      if (core.isPaused()) {
        core.session.hasPauseFailedCall = true;
      }
      String reason = CallLimits.text(call.timeoutNanos) + " have passed" + why(call);
      core.giveUp(call, new CallFailure(Code.ERR_TIMEOUT, reason));
    } else if (core.isPaused() && core.session.hasPauseFailedCall && holdsMost(call)) {
      // A program that has dropped the answers without closing them would otherwise block the connection for ever.
      String reason = "none of its answers was taken for %s, and they have held up other calls";
      core.giveUp(call, new CallFailure(Code.ERR_TIMEOUT, reason.formatted(CallLimits.text(call.timeoutNanos))));
    } else {
      // The time limit is for the server, and not for a slow loop of the program.
      call.dueAt = now + call.timeoutNanos;
    }
  }

  private boolean holdsMost(CallProgress call) {
    return core.table.holders().stream().allMatch(other -> other.unreadBytes <= call.unreadBytes);
  }

  private String why(CallProgress call) {
    if (core.session == null) {
      return ", and there is no connection" + (core.lastLoss == null ? "" : ": " + core.lastLoss);
    }
    if (core.isPaused()) {
      return ", and the connection waits for a loop over the answers of another call";
    }
    if (call.stage == Stage.SENT) {
      return core.hidesConnections ? core.versions.hintAtSilence() : "";
    }
    if (core.versions.isAsking) {
      return ", and no server has named its versions";
    }
    if (!core.session.isSetUp && call.connection == null) {
      return ", and onConnect is not over";
    }
    if (core.count(Stage.ABANDONED) + core.count(Stage.LOST) > 0) {
      return ", and earlier calls still wait for their last answers";
    }
    return core.isFull() ? ", and " + core.count(Stage.SENT) + " other calls are in flight (inFlightMax)" : "";
  }

  /** Returns why only a new connection can help the calls that have timed out unsent, or null. */
  private String blockage(List<CallProgress> starved, long now) {
    if (core.count(Stage.LOST) > LOST_CALLS_MAX) {
      return "the answers to " + core.count(Stage.LOST) + " calls never came";
    }
    Set<Object> checked = new HashSet<>();
    for (CallProgress call : starved) {
      if (checked.add(call.id == null ? call.flow : call.id) && isBlocked(call, now)) {
        return "calls that were given up still block " + call.flow.method + "(); give the flow a match and a cancel";
      }
    }
    return null;
  }

  private boolean isBlocked(CallProgress call, long now) {
    if (core.isFull() && areBlocking(core.table.holders().stream().filter(CallDeadlines::hasPlace).toList(), now)) {
      return true;
    }
    if (core.table.freeId(call) != null) {
      return false;
    }
    List<CallProgress> holders = call.id == null
        ? core.table.holders().stream().filter(other -> other.flow.match == call.flow.match).toList()
        : List.of(core.table.holderOf(call.id));
    return areBlocking(holders, now);
  }

  private static boolean hasPlace(CallProgress call) {
    return call.stage != Stage.LOST;
  }

  private static boolean areBlocking(List<CallProgress> holders, long now) {
    return holders.stream().anyMatch(call -> call.staleAt <= now)
        && holders.stream().allMatch(call -> call.staleAt <= now || call.isQuiet && call.stage == Stage.SENT);
  }
}
