package runtime;

import runtime.CallException.Code;
import runtime.CallException.Outcome;

/** Why calls fail. One failure can end many calls, each with its own outcome. */
record CallFailure(Code code, String reason, Throwable cause) {
  CallFailure(Code code, String reason) {
    this(code, reason, null);
  }

  CallException of(String request, boolean wasSent) {
    String message = request + (wasSent ? " has no answer: " : " was not applied: ") + reason;
    return new CallException(code, wasSent ? Outcome.UNKNOWN : Outcome.NOT_APPLIED, message, cause);
  }
}
