package runtime;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Converts UUIDs and IP addresses. No method looks up a name. */
final class WireAddresses {
  private WireAddresses() {}

  static UUID uuid(byte[] data, int at) {
    return new UUID(WireBytes.u64(data, at), WireBytes.u64(data, at + 8));
  }

  static byte[] bytes(UUID id) {
    return ByteBuffer.allocate(16).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()).array();
  }

  static Inet4Address ipv4(byte[] data, int at) {
    try {
      return (Inet4Address) InetAddress.getByAddress(WireBytes.slice(data, at, at + 4));
    } catch (UnknownHostException error) {
      throw new IllegalStateException("four bytes are always an address", error);
    }
  }

  /** Unlike {@link InetAddress#getByAddress}, this keeps an IPv4-mapped address in its 16 bytes. */
  static Inet6Address ipv6(byte[] data, int at) {
    try {
      return Inet6Address.getByAddress(null, WireBytes.slice(data, at, at + 16), -1);
    } catch (UnknownHostException error) {
      throw new IllegalStateException("sixteen bytes are always an address", error);
    }
  }

  /** A frame cannot carry the zone of an address such as fe80::1%eth0. */
  static boolean hasZone(Inet6Address address) {
    return address.getScopeId() != 0 || address.getScopedInterface() != null;
  }

  /** Returns the shortest form, which constraints compare. */
  static String text(Inet6Address address) {
    String groups = ":" + address.getHostAddress() + ":";
    for (int zeros = 8; zeros > 1 && !groups.contains("::"); zeros--) {
      groups = groups.replaceFirst(":0".repeat(zeros) + ":", "::");
    }
    return groups.substring(groups.startsWith("::") ? 0 : 1, groups.length() - (groups.endsWith("::") ? 0 : 1));
  }
}
