package runtime;

import java.util.List;
import java.util.concurrent.TimeUnit;
import runtime.CallException.Code;
import runtime.CallProtocol.Negotiation;
import runtime.CallProtocol.Span;

/**
 * The version in which a client sends, and its requests in that version. With {@code calls.versions} the client asks
 * the server of each connection, and takes the newest version that both have. Otherwise it takes its own newest.
 */
final class CallVersions {
  /** A DEALER can lose the question. */
  private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The versions that the client may use, oldest first. */
  final List<Integer> own;

  /** Null while the client asks, and if the two sides share no version. */
  Integer chosen;

  /** Whether requests wait for the server's answer. */
  boolean isAsking;

  /** When to send the question, for the first time or again. */
  long askAt = CallMonitor.NEVER;

  /** The questions on this connection that have no answer yet. */
  int openQuestions;

  private final CallProtocol protocol;
  private final Negotiation negotiation;
  private Span server;

  /** The server whose refusal has caused the question. Behind a proxy, another one may answer that. */
  private Span refusing;

  CallVersions(CallProtocol protocol, Integer wanted) {
    if (wanted != null && !protocol.versions.contains(wanted)) {
      throw new IllegalArgumentException("version is " + wanted + ", expected one of " + protocol.versions);
    }
    this.protocol = protocol;
    negotiation = protocol.negotiation;
    chosen = wanted == null ? protocol.versions.getLast() : wanted;
    own = negotiation != null && wanted == null ? protocol.versions : List.of(chosen);
    ask();
  }

  void ask() {
    if (negotiation != null && !isAsking) {
      chosen = null;
      isAsking = true;
      askAt = 0;
    }
  }

  void connectionEnded() {
    isAsking = false;
    openQuestions = 0;
    ask();
  }

  byte[] question(boolean mayBeLost) {
    askAt = mayBeLost ? CallMonitor.now() + ASK_AGAIN_NANOS : CallMonitor.NEVER;
    openQuestions++;
    return protocol.requests.encode(negotiation.question(), own.getLast());
  }

  /** A server answers the question after the handlers of earlier messages, so it is also a receipt. May be null. */
  byte[] receiptQuestion() {
    return negotiation == null || chosen == null ? null : protocol.requests.encode(negotiation.question(), chosen);
  }

  /** Takes the server's versions, which answer the question or refuse a frame. Returns whether it is the former. */
  boolean take(CallMessage answer) {
    server = negotiation.spanOf().apply(answer.value());
    if (!negotiation.hasOwnId(answer.value())) {
      if (chosen != null && chosen == answer.version() && !server.has(chosen)) {
        refusing = server;
        ask();
      }
      return false;
    }
    openQuestions--;
    if (isAsking) {
      List<Integer> shared = own.stream().filter(server::has).toList().reversed();
      chosen = shared.stream().filter(version -> refusing == null || refusing.has(version)).findFirst()
          .orElse(shared.isEmpty() ? null : shared.getFirst());
      refusing = null;
      isAsking = false;
      askAt = CallMonitor.NEVER;
    }
    return true;
  }

  boolean serverHas(int version) {
    return server.has(version);
  }

  /** Adds the versions of both sides to a problem. */
  String explain(String problem) {
    Span client = new Span(own.getFirst(), own.getLast());
    return server == null ? problem : problem + " (the client has " + client + ", and the server " + server + ")";
  }

  /** A server without {@code calls.versions} can only close or stay silent when it meets a version that it lacks. */
  String hintAtSilence() {
    boolean mayBeOlder = negotiation == null && !own.getLast().equals(protocol.versions.getFirst());
    return mayBeOlder ? "; it was sent in version " + chosen + ", so if the server is older, set the version" : "";
  }

  /** Finds the id of a new call, and encodes its request unless the client is to choose the id. It needs no lock. */
  void prepare(CallProgress call) {
    CallFlow flow = call.flow;
    call.version = flow == null || own.size() == 1 ? own.getLast() : flow.versions.getLast();
    if (flow != null && flow.ids != null && CallField.isUnset(flow.match.in(call.message))) {
      return;
    }
    if (negotiation != null && negotiation.hasOwnId(call.message)) {
      String question = CallMessage.nameOf(negotiation.question());
      throw new IllegalArgumentException(call.name + " has the id that is reserved for " + question);
    }
    call.frame = protocol.requests.encode(call.message, call.version);
    if (flow != null) {
      CallId given = flow.idOf(call.message);
      // The program may change an array of the id once the method has returned.
      call.id = given.isPlain() ? given : flow.idOf(protocol.requests.decode(call.frame).value());
    }
  }

  /** Keeps a request that must wait as a frame, because the program may change its arrays and lists. */
  void copy(CallProgress call) {
    if (call.frame == null) {
      call.frame = protocol.requests.encode(call.flow.match.with(call.message, call.flow.ids.at(0)), call.version);
    }
    call.message = null;
  }

  /** Returns the request in the connection's version, or throws {@code ERR_UNSUPPORTED} if that cannot say it. */
  byte[] request(CallProgress call, CallId id) {
    if (chosen == null) {
      throw unsupported(call, "the two sides share no version", null);
    }
    if (call.flow != null && !call.flow.versions.contains(chosen)) {
      throw unsupported(call, "version " + chosen + " has no flow " + call.flow.method, null);
    }
    if (chosen == call.version && (call.flow == null || call.id != null)) {
      return call.frame;
    }
    Object given = call.frame == null ? call.message : protocol.requests.decode(call.frame).value();
    Object message = call.flow == null ? given : call.flow.withId(given, id);
    try {
      return protocol.requests.encode(message, chosen);
    } catch (WireException cause) {
      // This throws if the request is invalid in any version.
      protocol.requests.encode(message, call.version);
      throw unsupported(call, cause.getMessage(), cause);
    }
  }

  private CallException unsupported(CallProgress call, String problem, Throwable cause) {
    return new CallFailure(Code.ERR_UNSUPPORTED, explain(problem), cause).of(call.name, false);
  }
}
