package runtime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What clients and servers know about the calls of one family. */
final class CallProtocol {
  /** The versions that a server names. */
  record Span(long oldest, long newest) {
    boolean has(int version) {
      return version >= oldest && version <= newest;
    }

    @Override
    public String toString() {
      return oldest == newest ? "version " + newest : "the versions " + oldest + " to " + newest;
    }
  }

  /** Bytes of the header. */
  record Slice(int start, int end) {}

  /**
   * The question for a server's versions, and this server's answer. Both have the id that is reserved for them.
   *
   * @param spanOf reads an answer
   * @param repeated where the version and the id are, which an answer copies from its request
   */
  record Negotiation(
      Object question, Object answer, CallField match, Function<Object, Span> spanOf, List<Slice> repeated) {
    boolean isAnswer(Object message) {
      return message.getClass() == answer.getClass();
    }

    boolean hasOwnId(Object message) {
      return match.in(question).equals(match.in(message));
    }
  }

  final CallCodec requests;
  final CallCodec answers;

  /** Oldest first. */
  final List<Integer> versions;

  final List<CallFlow> flows;

  /** Null without {@code calls.versions}. */
  final Negotiation negotiation;

  /** Whether a client takes the orderly end of a stream for a receipt of its messages without an answer. */
  final boolean endIsReceipt;

  /** A flow for each message that cancels or continues calls. All of its flows have the same match. */
  private final Map<Class<?>, CallFlow> flowsByFollowUp = new HashMap<>();

  private final Map<Integer, Map<Class<?>, CallFlow>> flowsByAsk = new HashMap<>();

  CallProtocol(
      CallCodec requests,
      CallCodec answers,
      List<Integer> versions,
      List<CallFlow> flows,
      Negotiation negotiation,
      boolean hasOneWay) {
    this.requests = requests;
    this.answers = answers;
    this.versions = versions;
    this.flows = flows;
    this.negotiation = negotiation;
    endIsReceipt = hasOneWay && negotiation == null;
    versions.forEach(version -> flowsByAsk.put(version, new HashMap<>()));
    for (CallFlow flow : flows) {
      flow.versions.forEach(version -> flowsByAsk.get(version).put(flow.ask, flow));
      flow.more.forEach(type -> flowsByFollowUp.put(type, flow));
      if (flow.cancel != null) {
        flowsByFollowUp.put(flow.cancel.message().getClass(), flow);
      }
    }
  }

  CallFlow flowAskedBy(Object message, int version) {
    return flowsByAsk.get(version).get(message.getClass());
  }

  CallFlow flowContinuedBy(Object message) {
    return flowsByFollowUp.get(message.getClass());
  }

  boolean hasFollowUps() {
    return !flowsByFollowUp.isEmpty();
  }

  /** Decodes as a server does. The question for the versions gets a reply, and so does each unknown frame. */
  CallMessage decodeRequest(byte[] frame) {
    try {
      CallMessage request = requests.decode(frame);
      boolean isQuestion = negotiation != null && request.value().getClass() == negotiation.question.getClass();
      return isQuestion ? replyTo(frame, true) : request;
    } catch (WireException error) {
      boolean isNewVersion = error.code() == WireException.Code.ERR_WIRE_UNSUPPORTED_VERSION;
      boolean isUnknown = isNewVersion || error.code() == WireException.Code.ERR_WIRE_UNKNOWN_DISCRIMINATOR;
      if (negotiation == null || !isUnknown || negotiation.repeated.stream().anyMatch(at -> at.end > frame.length)) {
        throw error;
      }
      return replyTo(frame, !isNewVersion);
    }
  }

  /** The answer has the same bytes in all versions. It repeats that of the request, so that any client can read it. */
  private CallMessage replyTo(byte[] request, boolean isVersionKnown) {
    byte[] reply = answers.encode(negotiation.answer, versions.getLast());
    for (Slice slice : negotiation.repeated) {
      System.arraycopy(request, slice.start, reply, slice.start, slice.end - slice.start);
    }
    int version = isVersionKnown ? answers.decode(reply).version() : versions.getLast();
    return new CallMessage(null, version, (long) reply.length + CallLimits.MESSAGE_OVERHEAD_BYTES, reply);
  }
}
