import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.zeromq.ZContext;
import zraft.ClientMessage;
import zraft.ClientRequest;
import zraft.ClientResponse;
import zraft.CloseReason;
import zraft.CloseSession;
import zraft.ContinueSession;
import zraft.CreateSession;
import zraft.KeepAlive;
import zraft.KeepAliveResponse;
import zraft.Query;
import zraft.QueryError;
import zraft.QueryFailureNotLeader;
import zraft.QueryFailureOverloaded;
import zraft.QueryResponse;
import zraft.RequestError;
import zraft.RequestFailureNotLeader;
import zraft.RequestFailureOverloaded;
import zraft.ServerMessage;
import zraft.SessionClosed;
import zraft.SessionContinued;
import zraft.SessionCreated;
import zraft.SessionRejected;

/**
 * A session with a cluster, for one thread. It finds the leader, and sends each request again until it is answered.
 * A repeated command keeps its request id, so the cluster applies it once.
 */
final class Session implements AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
  private static final long RETRY_PAUSE_MS = 100;

  private final ZContext context = new ZContext();
  private final Map<String, String> addresses;
  private final List<String> members;
  private final Consumer<String> log;
  /** A repeated CreateSession keeps its nonce, so that it creates no second session. */
  private final long nonce = new SecureRandom().nextLong(1, Long.MAX_VALUE);
  private String member;
  /** Null while no member has accepted the session. */
  private Connection connection;
  /** Null until the first call has created the session. */
  private String sessionId;
  private long lastRequestId;

  /** Takes the address of each member by its name, and tries the first one first. */
  Session(Map<String, String> addresses, Consumer<String> log) {
    this.addresses = Map.copyOf(addresses);
    this.members = List.copyOf(addresses.keySet());
    this.member = members.getFirst();
    this.log = log;
  }

  /** Returns the command's result. After an IOException the command may have been applied or not. */
  byte[] submit(byte[] command) throws IOException, InterruptedException {
    long id = ++lastRequestId;
    // No earlier command is pending, so the cluster may forget their results.
    ServerMessage answer = call(
        new ClientRequest(id, id, command, System.currentTimeMillis()),
        message -> message instanceof ClientResponse response && response.requestId() == id
            || message instanceof RequestError error && error.requestId() == id);
    if (answer instanceof ClientResponse response) {
      return response.result();
    }
    throw new IOException("the command failed: " + answer);
  }

  byte[] query(byte[] query) throws IOException, InterruptedException {
    String id = UUID.randomUUID().toString();
    ServerMessage answer = call(
        new Query(id, query, System.currentTimeMillis()),
        message -> message instanceof QueryResponse response && response.correlationId().equals(id)
            || message instanceof QueryError error && error.correlationId().equals(id));
    if (answer instanceof QueryResponse response) {
      return response.result();
    }
    throw new IOException("the query failed: " + answer);
  }

  /** Call this several times within each session timeout, which is 90 s by default. */
  void keepAlive() throws IOException, InterruptedException {
    call(new KeepAlive(System.currentTimeMillis()), KeepAliveResponse.class::isInstance);
  }

  /** If the leader cannot be told, the session ends at its timeout. */
  @Override
  public void close() {
    if (connection != null) {
      connection.ask(new CloseSession(CloseReason.CLIENT_SHUTDOWN), SessionClosed.class::isInstance);
    }
    context.close();
  }

  private ServerMessage call(ClientMessage request, Predicate<ServerMessage> isAnswer)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + CALL_TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      if (connection == null) {
        connect();
        continue;
      }
      Optional<ServerMessage> answer = connection.ask(request, isAnswer);
      if (answer.isEmpty()) {
        leave("does not answer", Optional.empty());
      } else if (!prepareRetry(answer.get())) {
        return answer.get();
      }
    }
    throw new IOException("no leader has answered; do the members run with --accept-dealers?");
  }

  /** Changes the member or waits, as the answer asks. Returns false if the answer is final. */
  private boolean prepareRetry(ServerMessage answer) throws InterruptedException {
    switch (answer) {
      // The next handshake shows whether the session still exists.
      case SessionClosed closed -> leave("says " + closed.reason(), closed.leaderId());
      case RequestError error when error.reason() instanceof RequestFailureNotLeader moved ->
          leave("no longer leads", moved.leaderId());
      case QueryError error when error.reason() instanceof QueryFailureNotLeader moved ->
          leave("no longer leads", moved.leaderId());
      case RequestError error when error.reason() instanceof RequestFailureOverloaded busy ->
          Thread.sleep(Math.max(RETRY_PAUSE_MS, busy.retryAfter()));
      case QueryError error when error.reason() instanceof QueryFailureOverloaded busy ->
          Thread.sleep(Math.max(RETRY_PAUSE_MS, busy.retryAfter()));
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Makes one attempt to create or continue the session at the current member. */
  private void connect() throws IOException, InterruptedException {
    connection = new Connection(context, addresses.get(member));
    ClientMessage handshake = sessionId == null
        ? new CreateSession(Map.of("zraft-versions", "1..2"), nonce)
        : new ContinueSession(sessionId, nonce);
    ServerMessage answer = connection.ask(handshake, Session::answersHandshake).orElse(null);
    if (answer instanceof SessionCreated created) {
      sessionId = created.sessionId();
      log.accept("session " + sessionId + " starts at " + member);
    } else if (answer instanceof SessionContinued) {
      log.accept("session " + sessionId + " continues at " + member);
    } else if (answer instanceof SessionRejected rejected) {
      leave("says " + rejected.reason(), rejected.leaderId());
      switch (rejected.reason()) {
        case NOT_LEADER, OVERLOADED, CLUSTER_UNAVAILABLE -> Thread.sleep(rejected.retryAfter().orElse(0L));
        // A new session would not recognize the commands of this one, and could apply one twice.
        default -> throw new IOException("no session: " + rejected.reason());
      }
    } else {
      leave("does not answer", Optional.empty());
    }
  }

  /** Closes the connection, and chooses the leader if it is known, or else the next member. */
  private void leave(String reason, Optional<String> leader) throws InterruptedException {
    connection.close();
    connection = null;
    String next = leader.filter(members::contains).orElse(members.get((members.indexOf(member) + 1) % members.size()));
    log.accept(member + " " + reason + ", next is " + next);
    member = next;
    Thread.sleep(RETRY_PAUSE_MS);
  }

  private static boolean answersHandshake(ServerMessage message) {
    return message instanceof SessionCreated
        || message instanceof SessionContinued
        || message instanceof SessionRejected;
  }
}
