package runtime;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A client's calls: those that hold an id, and those that wait, in order. A call that finds its id taken steps aside,
 * so that later ones can leave, and returns to its place when that id is free.
 */
final class CallTable {
  private static final Comparator<CallProgress> ORDER = Comparator.comparingLong(call -> call.number);

  private final Map<CallId, CallProgress> holders = new HashMap<>();
  private final NavigableSet<CallProgress> ready = new TreeSet<>(ORDER);
  private final Map<CallId, NavigableSet<CallProgress>> asideById = new HashMap<>();

  /** The calls that would take any id of their flow. */
  private final Map<CallFlow, NavigableSet<CallProgress>> asideByFlow = new HashMap<>();

  /** Where the search for a free id starts. Going round delays the reuse of an id for as long as possible. */
  private final Map<String, long[]> nextIds = new HashMap<>();

  void addWaiting(CallProgress call) {
    ready.add(call);
  }

  /** Returns the oldest call that has not stepped aside, or null. */
  CallProgress first() {
    return ready.isEmpty() ? null : ready.first();
  }

  /** Returns the id with which a call can leave, or null. */
  CallId freeId(CallProgress call) {
    if (call.id != null) {
      return holders.containsKey(call.id) ? null : call.id;
    }
    CallFlow.Range range = call.flow.ids;
    long[] next = nextIds.computeIfAbsent(call.flow.match.name(), _ -> new long[] {range.min()});
    for (long tried = 0; tried < range.size(); tried++, next[0]++) {
      if (next[0] < range.min() || next[0] > range.max()) {
        next[0] = range.min();
      }
      CallId id = new CallId(call.flow.match, range.typed().apply(next[0]));
      if (!holders.containsKey(id)) {
        return id;
      }
    }
    return null;
  }

  void stepAside(CallProgress call) {
    ready.remove(call);
    if (call.id == null) {
      asideByFlow.computeIfAbsent(call.flow, _ -> new TreeSet<>(ORDER)).add(call);
    } else {
      asideById.computeIfAbsent(call.id, _ -> new TreeSet<>(ORDER)).add(call);
    }
  }

  /** Gives a waiting call the id that {@link #freeId} has just found. */
  void reserve(CallProgress call, CallId id) {
    ready.remove(call);
    if (call.id == null) {
      nextIds.get(call.flow.match.name())[0]++;
    }
    call.id = id;
    holders.put(id, call);
  }

  void removeWaiting(CallProgress call) {
    Map<?, NavigableSet<CallProgress>> aside = call.id == null ? asideByFlow : asideById;
    Object key = call.id == null ? call.flow : call.id;
    if (ready.remove(call)) {
      // The call may have returned for a free id, which the next call can have now.
      recall(aside, key);
    } else if (aside.get(key).remove(call) && aside.get(key).isEmpty()) {
      aside.remove(key);
    }
  }

  void release(CallId id) {
    holders.remove(id);
    recall(asideById, id);
    if (!asideByFlow.isEmpty()) {
      for (CallFlow flow : List.copyOf(asideByFlow.keySet())) {
        if (flow.match == id.field()) {
          recall(asideByFlow, flow);
        }
      }
    }
  }

  CallProgress holderOf(CallId id) {
    return holders.get(id);
  }

  List<CallProgress> holders() {
    return new ArrayList<>(holders.values());
  }

  /** Returns all calls, oldest first. */
  List<CallProgress> all() {
    List<CallProgress> calls = holders();
    calls.addAll(ready);
    asideById.values().forEach(calls::addAll);
    asideByFlow.values().forEach(calls::addAll);
    calls.sort(ORDER);
    return calls;
  }

  private void recall(Map<?, NavigableSet<CallProgress>> aside, Object key) {
    NavigableSet<CallProgress> calls = aside.get(key);
    if (calls == null) {
      return;
    }
    ready.add(calls.pollFirst());
    if (calls.isEmpty()) {
      aside.remove(key);
    }
  }
}
