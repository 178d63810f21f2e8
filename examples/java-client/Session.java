import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import zraft.CallException;
import zraft.ClientClient;
import zraft.ClientRequest;
import zraft.ClientResponse;
import zraft.CloseReason;
import zraft.CloseSession;
import zraft.ContinueSession;
import zraft.CreateSession;
import zraft.KeepAlive;
import zraft.QueryError;
import zraft.QueryFailureNotLeader;
import zraft.QueryFailureOverloaded;
import zraft.QueryResponse;
import zraft.RejectionReason;
import zraft.RequestError;
import zraft.RequestFailureNotLeader;
import zraft.RequestFailureOverloaded;
import zraft.ServerMessage;
import zraft.ServerRequest;
import zraft.ServerRequestAck;
import zraft.SessionClosed;
import zraft.SessionCreated;
import zraft.SessionRejected;

/**
 * A session with a cluster, on the generated calls of hawser's protocol. It finds the leader, and sends each request
 * again until it is answered. Threads may share it, and it makes one call at a time.
 */
final class Session implements AutoCloseable {
  /** The session gives up a member after {@code answer}, and a call after {@code call}. */
  record Limits(Duration answer, Duration call) {
    static final Limits DEFAULT = new Limits(Duration.ofSeconds(3), Duration.ofSeconds(60));
  }

  private static final long RETRY_PAUSE_MS = 100;
  private static final long KEEP_ALIVE_MS = 1_000;

  private final Members members;
  private final Map<String, String> capabilities;
  private final Limits limits;
  private final Consumer<String> log;

  /** A repeated CreateSession keeps its nonce, so that it creates no second session. */
  private final long nonce = new SecureRandom().nextLong(1, Long.MAX_VALUE);

  private final Lock calling = new ReentrantLock(true);
  private final Thread keeper = Thread.ofVirtual().unstarted(this::keepAliveForEver);

  /** The server's requests, and at last the {@link SessionException} that has ended the session. */
  private final BlockingQueue<Object> inbox = new LinkedBlockingQueue<>();

  private String sessionId;
  private int version = 2;
  private long lastCommandId;
  private long lastArrivedId;
  private long lastTakenId;
  private volatile long lastHandledId;
  private volatile boolean isAckDue;

  /** Takes the address of each member by its name, tries the first one first, and returns when it has a session. */
  Session(SequencedMap<String, String> addresses, Map<String, String> capabilities, Limits limits, Consumer<String> log)
      throws InterruptedException {
    this.members = new Members(addresses, log);
    this.capabilities = Map.copyOf(capabilities);
    this.limits = limits;
    this.log = log;
    try {
      keepAlive();
    } catch (SessionException | InterruptedException failure) {
      members.close();
      throw failure;
    }
    keeper.start();
  }

  /** Returns a command's result. A repeated command keeps its id, so the cluster applies it once. */
  byte[] submit(byte[] command) throws InterruptedException {
    calling.lockInterruptibly();
    try {
      long id = ++lastCommandId;
      // No earlier command is pending, so the cluster may forget their results.
      ClientRequest request = new ClientRequest(id, id, command, System.currentTimeMillis());
      return switch (call(client -> client.command(request))) {
        case ClientResponse response -> response.result();
        case RequestError error -> throw SessionException.of(error.reason());
      };
    } finally {
      calling.unlock();
    }
  }

  byte[] query(byte[] query) throws InterruptedException {
    return switch (call(client -> client.query(query, System.currentTimeMillis()))) {
      case QueryResponse response -> response.result();
      case QueryError error -> throw SessionException.of(error.reason());
    };
  }

  /** Gives one thread the server's requests, each once and in order. Asking for the next one acknowledges the last. */
  byte[] nextServerRequest() throws InterruptedException {
    if (lastTakenId > lastHandledId) {
      lastHandledId = lastTakenId;
      isAckDue = true;
      acknowledge();
    }
    Object next = inbox.take();
    if (!(next instanceof ServerRequest request)) {
      inbox.add(next);
      throw (SessionException) next;
    }
    lastTakenId = request.requestId();
    return request.payload();
  }

  /** If the leader cannot be told, the session ends at its timeout. */
  @Override
  public void close() {
    keeper.interrupt();
    calling.lock();
    try {
      members.client().ifPresent(client -> client.sendAsync(new CloseSession(CloseReason.CLIENT_SHUTDOWN)));
      members.close();
    } finally {
      calling.unlock();
    }
  }

  private void keepAliveForEver() {
    try {
      while (true) {
        Thread.sleep(Math.min(limits.answer.toMillis(), KEEP_ALIVE_MS));
        keepAlive();
        acknowledge();
      }
    } catch (SessionException failure) {
      // The requests that wait may belong to another session by now.
      inbox.clear();
      inbox.add(failure);
    } catch (InterruptedException _) {
      // The session has closed.
    }
  }

  private void keepAlive() throws InterruptedException {
    call(client -> client.keepAlive(new KeepAlive(System.currentTimeMillis())));
  }

  /** If this is lost, the server repeats the request, and that makes it due again. */
  private void acknowledge() throws InterruptedException {
    calling.lockInterruptibly();
    try {
      if (isAckDue && lastHandledId > 0 && members.client().isPresent()) {
        isAckDue = false;
        members.client().ifPresent(client -> client.sendAsync(new ServerRequestAck(lastHandledId)));
      }
    } finally {
      calling.unlock();
    }
  }

  private ClientClient connect() throws InterruptedException {
    try {
      return members.connect(version, this::receive);
    } catch (CallException failure) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw failure;
    }
  }

  /** After a SessionException a command may have been applied or not. */
  private <A extends ServerMessage> A call(Function<ClientClient, A> request) throws InterruptedException {
    calling.lockInterruptibly();
    try {
      long endsAt = System.nanoTime() + limits.call.toNanos();
      for (long left = limits.call.toNanos(); left > 0; left = endsAt - System.nanoTime()) {
        Optional<ClientClient> accepted = members.client();
        ClientClient client = accepted.isPresent() ? accepted.get() : connect();
        ClientClient limited = client.withTimeout(Duration.ofNanos(Math.min(left, limits.answer.toNanos())));
        try {
          if (accepted.isEmpty()) {
            takeHandshake(client, handshake(limited));
            continue;
          }
          A answer = request.apply(limited);
          if (!prepareRetry(client, answer)) {
            return answer;
          }
        } catch (CallException _) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          members.leave(client, "does not answer", Optional.empty());
        }
      }
    } finally {
      calling.unlock();
    }
    String hint = sessionId == null ? "; do the members run with --accept-dealers, and without keys?" : "";
    throw new SessionException("the server has not answered within " + limits.call.toMillis() + " ms" + hint);
  }

  /** Changes the member or waits, as the answer asks. Returns false if the answer is final. */
  private boolean prepareRetry(ClientClient client, ServerMessage answer) throws InterruptedException {
    Object reason = switch (answer) {
      case RequestError error -> error.reason();
      case QueryError error -> error.reason();
      default -> answer;
    };
    switch (reason) {
      case RequestFailureNotLeader moved -> members.leave(client, "no longer leads", moved.leaderId());
      case QueryFailureNotLeader moved -> members.leave(client, "no longer leads", moved.leaderId());
      case RequestFailureOverloaded busy -> Thread.sleep(Math.max(RETRY_PAUSE_MS, busy.retryAfter()));
      case QueryFailureOverloaded busy -> Thread.sleep(Math.max(RETRY_PAUSE_MS, busy.retryAfter()));
      default -> {
        return false;
      }
    }
    return true;
  }

  private ServerMessage handshake(ClientClient client) {
    if (sessionId != null) {
      return client.continue_(new ContinueSession(sessionId, nonce));
    }
    Map<String, String> announced = new HashMap<>(capabilities);
    announced.put("zraft-versions", version + ".." + version);
    return client.create(new CreateSession(announced, nonce));
  }

  private void takeHandshake(ClientClient client, ServerMessage answer) throws InterruptedException {
    if (!(answer instanceof SessionRejected rejected)) {
      String verb = sessionId == null ? " starts at " : " continues at ";
      sessionId = answer instanceof SessionCreated created ? created.sessionId() : sessionId;
      log.accept("session " + sessionId + verb + members.name());
      return;
    }
    members.leave(client, "says " + rejected.reason(), rejected.leaderId());
    var passing = List.of(RejectionReason.NOT_LEADER, RejectionReason.OVERLOADED, RejectionReason.CLUSTER_UNAVAILABLE);
    if (rejected.reason() == RejectionReason.UNSUPPORTED_VERSION && version == 2) {
      version = 1;
    } else if (!passing.contains(rejected.reason())) {
      // A new session would not recognize the commands of this one, and could apply one twice.
      throw new SessionException("no session: " + rejected.reason());
    }
    Thread.sleep(Math.max(RETRY_PAUSE_MS, rejected.retryAfter().orElse(0L)));
  }

  /** A connection that was left may still deliver a message while the next one does. */
  private synchronized void receive(ClientClient client, ServerMessage message) {
    switch (message) {
      // The next handshake shows whether the session still exists.
      case SessionClosed closed -> members.leave(client, "says " + closed.reason(), closed.leaderId());
      case ServerRequest request when request.requestId() == lastArrivedId + 1 -> {
        lastArrivedId++;
        inbox.add(request);
      }
      case ServerRequest _ -> isAckDue = true;
      default -> log.accept("ignored: " + message);
    }
  }
}
