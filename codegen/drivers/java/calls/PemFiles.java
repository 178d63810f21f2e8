package steering;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Makes contexts of TLS from PEM files. */
public final class PemFiles {
  private PemFiles() {}

  /** Returns a context that accepts one certificate. */
  public static SSLContext trusting(String certificate) {
    return contextOf(certificate, null);
  }

  /** Returns a context that shows a certificate, and accepts the same one. The key is in PKCS #8. */
  public static SSLContext presenting(String certificate, String key) {
    return contextOf(certificate, key);
  }

  private static SSLContext contextOf(String certificateFile, String keyFile) {
    try (InputStream input = Files.newInputStream(Path.of(certificateFile))) {
      Certificate certificate = CertificateFactory.getInstance("X.509").generateCertificate(input);
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setCertificateEntry("trusted", certificate);
      if (keyFile != null) {
        String digits = Files.readString(Path.of(keyFile)).replaceAll("-----[^-]+-----", "");
        var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(digits));
        var key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm()).generatePrivate(encoded);
        store.setKeyEntry("own", key, new char[0], new Certificate[] {certificate});
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, new char[0]);
      TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trusted.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException failure) {
      throw new IllegalArgumentException("cannot use " + certificateFile + " for TLS", failure);
    }
  }
}
