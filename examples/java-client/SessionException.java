import zraft.QueryFailureInvalidRequest;
import zraft.RequestFailureInvalidRequest;

/** The cluster has refused something, or has not answered. */
class SessionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  // In version 2 of the protocol, the kind of a refusal is a prefix of its detail. The server escapes a handler's
  // text that starts like one. From version 5 on, read the field refusal instead.
  private static final String FORBIDDEN = "[hawser:forbidden] ";
  private static final String SHARE = "[hawser:share] ";

  /** A rule of the service forbids this call for this caller. It was not applied. */
  static final class Forbidden extends SessionException {
    private static final long serialVersionUID = 1L;

    Forbidden(String message) {
      super(message);
    }
  }

  /** The caller has used up its quota. The call was not applied, and may succeed later. */
  static final class Share extends SessionException {
    private static final long serialVersionUID = 1L;

    Share(String message) {
      super(message);
    }
  }

  SessionException(String message) {
    super(message);
  }

  /** Takes the reason of a RequestError or a QueryError. */
  static SessionException of(Object reason) {
    String detail = switch (reason) {
      case RequestFailureInvalidRequest invalid -> invalid.detail();
      case QueryFailureInvalidRequest invalid -> invalid.detail();
      default -> "";
    };
    if (detail.startsWith(FORBIDDEN)) {
      return new Forbidden(detail.substring(FORBIDDEN.length()));
    }
    if (detail.startsWith(SHARE)) {
      return new Share(detail.substring(SHARE.length()));
    }
    return new SessionException("refused: " + reason);
  }
}
