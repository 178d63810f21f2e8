package compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import hawser.bench.Messages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import zraft.ClientBatch;
import zraft.ClientMessage;
import zraft.ClientRequest;
import zraft.ClientResponse;
import zraft.CreateSession;
import zraft.Member;
import zraft.ProtocolVersion;
import zraft.ServerMessage;
import zraft.SessionCreated;

/**
 * Compares hawser's codec for Java with protobuf-java. Encoding begins with plain values, because a message of protobuf
 * remembers its size, and ends with a new array. Decoding ends with a message that shares no memory with the frame.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgs = {"-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"})
@Warmup(iterations = 4, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 15, time = 100, timeUnit = TimeUnit.MILLISECONDS)
public class Compare {
  @Param({
    "CreateSession",
    "SessionCreated",
    "ClientRequest 16 B",
    "ClientRequest 4 KiB",
    "ClientRequest 64 KiB",
    "ClientResponse",
    "Batch of 16"
  })
  public String name;

  // These are not constants, so that the compiler cannot fold their checks.
  private long id = 12;
  private long nonce = 81985529216486895L;
  private long now = 1767225600000L;
  private int timeout = 90000;
  private String session = "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21";
  private String leader = "node-1";
  private String address = "tcp://10.0.0.1:7000";
  private Map<String, String> capabilities = Map.of("resize", "2", "region", "eu");
  private byte[] payload;
  private ByteString protobufPayload;

  private boolean isFromServer;
  private Supplier<byte[]> hawser;
  private Supplier<byte[]> protobuf;
  private byte[] hawserFrame;
  private byte[] protobufFrame;

  @Setup
  public void prepare() {
    payload = new byte[name.endsWith("64 KiB") ? 65536 : name.endsWith("4 KiB") ? 4096 : 16];
    protobufPayload = ByteString.copyFrom(payload);
    switch (name) {
      case "CreateSession" -> createSession();
      case "SessionCreated" -> sessionCreated();
      case "ClientResponse" -> clientResponse();
      case "Batch of 16" -> batch(16);
      default -> {
        hawser = () -> new ClientRequest(id, id, payload, now).encode(ProtocolVersion.V2);
        protobuf = () -> protobufRequest().toByteArray();
      }
    }
    hawserFrame = hawser.get();
    protobufFrame = protobuf.get();
  }

  @Benchmark
  public byte[] encodeHawser() {
    return hawser.get();
  }

  @Benchmark
  public byte[] encodeProtobuf() {
    return protobuf.get();
  }

  @Benchmark
  public Object decodeHawser() {
    return isFromServer ? ServerMessage.decode(hawserFrame) : ClientMessage.decode(hawserFrame);
  }

  @Benchmark
  public Object decodeProtobuf() throws InvalidProtocolBufferException {
    return isFromServer
        ? Messages.ServerMessage.parseFrom(protobufFrame)
        : Messages.ClientMessage.parseFrom(protobufFrame);
  }

  private void createSession() {
    hawser = () -> new CreateSession(capabilities, nonce).withSessionTimeout(timeout).encode(ProtocolVersion.V2);
    protobuf = () -> {
      Messages.CreateSession.Builder body = Messages.CreateSession.newBuilder();
      body.putAllCapabilities(capabilities).setNonce(nonce).setSessionTimeout(timeout);
      return Messages.ClientMessage.newBuilder().setCreateSession(body).build().toByteArray();
    };
  }

  private void sessionCreated() {
    isFromServer = true;
    hawser = () -> new SessionCreated(session, nonce)
        .withSessionTimeout(timeout)
        .withMembers(List.of(new Member(leader, address)))
        .withLeaderId(leader)
        .withServerTime(now)
        .encode(ProtocolVersion.V2);
    protobuf = () -> {
      Messages.SessionCreated.Builder body = Messages.SessionCreated.newBuilder();
      body.setSessionId(session).setNonce(nonce).setSessionTimeout(timeout).setLeaderId(leader).setServerTime(now);
      body.addMembers(Messages.Member.newBuilder().setMemberId(leader).setAddress(address));
      return Messages.ServerMessage.newBuilder().setSessionCreated(body).build().toByteArray();
    };
  }

  private void clientResponse() {
    isFromServer = true;
    hawser = () -> new ClientResponse(id, payload).withCommitIndex(id).encode(ProtocolVersion.V2);
    protobuf = () -> {
      Messages.ClientResponse.Builder body = Messages.ClientResponse.newBuilder();
      body.setRequestId(id).setResult(protobufPayload).setCommitIndex(id);
      return Messages.ServerMessage.newBuilder().setClientResponse(body).build().toByteArray();
    };
  }

  private void batch(int count) {
    hawser = () -> {
      List<ClientMessage> items = new ArrayList<>(count);
      for (int index = 0; index < count; index++) {
        items.add(new ClientRequest(id, id, payload, now));
      }
      return new ClientBatch(items).encode(ProtocolVersion.V2);
    };
    protobuf = () -> {
      Messages.ClientBatch.Builder body = Messages.ClientBatch.newBuilder();
      for (int index = 0; index < count; index++) {
        body.addItems(protobufRequest());
      }
      return Messages.ClientMessage.newBuilder().setBatch(body).build().toByteArray();
    };
  }

  private Messages.ClientMessage protobufRequest() {
    Messages.ClientRequest.Builder body = Messages.ClientRequest.newBuilder();
    body.setRequestId(id).setLowestPendingRequestId(id).setPayload(protobufPayload).setCreatedAt(now);
    return Messages.ClientMessage.newBuilder().setClientRequest(body).build();
  }
}
