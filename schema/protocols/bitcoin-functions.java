package bitcoin;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** The checksum of Bitcoin's frames. */
public final class Functions {
  private Functions() {}

  /** Returns the first four bytes of SHA-256 of SHA-256. */
  static byte[] doubleSha256(byte[] data) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      return Arrays.copyOf(sha256.digest(sha256.digest(data)), 4);
    } catch (NoSuchAlgorithmException error) {
      throw new IllegalStateException("every JVM has SHA-256", error);
    }
  }
}
