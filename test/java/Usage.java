import java.net.Inet6Address;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import usage.Blobs;
import usage.Choose;
import usage.Count;
import usage.Grow;
import usage.Host;
import usage.PacketMessage;
import usage.Say;
import usage.Tree;
import usage.WireException;

/** Prints what only Java's codec does. usage.slow.test.ts has the expected lines. */
public final class Usage {
  private Usage() {}

  public static void main(String[] args) throws UnknownHostException {
    show("text", () -> blobs(1));
    show("equal", () -> blobs(1).equals(blobs(1)) && blobs(1).hashCode() == blobs(1).hashCode());
    show("different", () -> blobs(1).equals(blobs(2)));
    show("null field", () -> new Say(null).encode());
    show("null optional", () -> new Blobs(Map.of(), null).encode());
    show("null element", () -> new Blobs(Map.of("a", Arrays.asList(new byte[0], null))).encode());
    show("lone surrogate", () -> new Say("a\ud800").encode());
    show("replacement character", () -> PacketMessage.decode(bytes("0100000003efbfbd")).encode());
    show("encoded surrogate", () -> PacketMessage.decode(bytes("0100000003eda080")));
    show("long repetition", () -> new Say("ab".repeat(200_000)).encode().length);
    show("unsigned", () -> new Count(255, -2L).encode());
    show("negative", () -> new Count(-1, 0).encode());
    show("above the range", () -> new Count(0, -1L).encode());
    show("wrong type", () -> new Choose(0, 1L).encode());
    show("wrong element", () -> new Choose(1, List.of(1)).encode());
    show("deep", () -> new Grow(tree(100_000)).encode());
    show("deepest", () -> PacketMessage.decode(new Grow(tree(100)).encode()).equals(new Grow(tree(100))));
    Inet6Address zoned = Inet6Address.getByAddress(null, new byte[16], 3);
    show("zone", () -> new Host(zoned).encode());
    show("mapped", () -> PacketMessage.decode(bytes("0600000000000000000000ffff0a000001")).encode());
    streams();
  }

  private static void streams() {
    var decoder = PacketMessage.decoder().maxSize(8);
    decoder.push(ByteBuffer.wrap(bytes("ff01000000"), 1, 4));
    show("incomplete", decoder::next);
    decoder.push(bytes("0161017fffffff"));
    show("complete", decoder::next);
    show("announced", decoder::next);
    show("rest", decoder::rest);

    byte[] frame = bytes("01007ec011");
    show("slip", () -> line0.PacketMessage.toLine(frame));
    show("hdlc", () -> line1.PacketMessage.toLine(frame));
    show("cobs", () -> line2.PacketMessage.toLine(frame));
    show("delimiter", () -> line3.PacketMessage.toLine(frame));

    var packets = line3.PacketMessage.decoder();
    var greetings = line3.GreetingMessage.decoder(packets);
    packets.push(bytes("02070d0a01aa0d0a"));
    show("opening", greetings::next);
    try {
      greetings.next();
    } catch (line3.WireException refusal) {
      show("no opening", packets::next);
    }
  }

  private static Blobs blobs(int content) {
    return new Blobs(Map.of("a", List.of(new byte[] {(byte) content})), Optional.of(new byte[] {-1}));
  }

  private static Tree tree(int depth) {
    Tree tree = new Tree(List.of());
    for (int level = 1; level < depth; level++) {
      tree = new Tree(List.of(tree));
    }
    return tree;
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  private static void show(String name, Supplier<Object> call) {
    try {
      Object result = call.get();
      System.out.println(name + ": " + (result instanceof byte[] frame ? HexFormat.of().formatHex(frame) : result));
    } catch (WireException refusal) {
      System.out.println(name + ": " + refusal.code() + " " + refusal.getMessage());
    }
  }
}
