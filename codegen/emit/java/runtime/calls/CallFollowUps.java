package runtime;

import java.util.HashMap;
import java.util.Map;
import runtime.CallPeerException.Code;

/** The calls of a server's connection that a later frame can cancel or continue, and their unread requests. */
final class CallFollowUps<A> {
  /** Bytes of further requests whose calls wait for a handler. */
  long waitingBytes;

  /** Bytes of further requests that running handlers have not taken. */
  long unreadBytes;

  private final Map<CallId, CallRequest<A>> byId = new HashMap<>();

  /** A client that repeats an id can no longer reach the earlier call. */
  void open(CallRequest<A> request) {
    if (request.flow != null && request.flow.hasFollowUps()) {
      byId.put(request.id, request);
    }
  }

  CallRequest<A> callOf(CallId id) {
    return byId.get(id);
  }

  void handlerStarts(CallRequest<A> request) {
    waitingBytes -= request.unreadBytes;
    unreadBytes += request.unreadBytes;
  }

  /** Takes a further request, or returns the error that fails its call. */
  CallPeerException add(CallRequest<A> request, CallMessage arrival) {
    CallFlow flow = request.flow;
    Object message = arrival.value();
    if (!request.expectsMore || !flow.more.contains(message.getClass())) {
      String problem = "the call of " + request.name() + " does not expect " + CallMessage.nameOf(message);
      return new CallPeerException(Code.ERR_PEER_MESSAGE, problem, null);
    }
    String gap = flow.counter == null ? null : flow.counter.gapBefore(message, request.requestCount++);
    if (gap != null) {
      return new CallPeerException(Code.ERR_PEER_DROPPED, "the call of " + request.name() + " fails: " + gap, null);
    }
    request.expectsMore = !flow.end.test(message);
    request.unread.add(arrival);
    count(request, arrival.bytes());
    request.news.fire();
    return null;
  }

  /** Returns the next unread request, or null. */
  Object poll(CallRequest<A> request) {
    CallMessage next = request.unread.poll();
    if (next == null) {
      return null;
    }
    count(request, -next.bytes());
    return next.value();
  }

  /** Later frames no longer reach the call, and its unread requests are discarded. */
  void close(CallRequest<A> request) {
    if (request.flow != null && request.flow.hasFollowUps()) {
      byId.remove(request.id, request);
    }
    if (request.unread != null) {
      // A handler that reads on must not take the discarded requests for the end.
      request.expectsMore |= !request.unread.isEmpty();
      request.unread.clear();
      count(request, -request.unreadBytes);
      request.news.fire();
    }
  }

  private void count(CallRequest<A> request, long bytes) {
    request.unreadBytes += bytes;
    if (request.thread == null) {
      waitingBytes += bytes;
    } else {
      unreadBytes += bytes;
    }
  }
}
