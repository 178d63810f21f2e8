import { createPrivateKey, generateKeyPairSync, X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { Certificates as ServerCertificates } from "../../runtime/run/certificates.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { parseTlsPair } from "../../runtime/security/keys/tls-pair.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { writeSecret } from "../support/secret-file.ts";
import { startBank } from "./stage.ts";

const DAY_MS = 86_400_000;
const PEM = { type: "pkcs8", format: "pem" } as const;
const keyOfOtherType = generateKeyPairSync("ed25519").privateKey.export(PEM);

/** The certificate is valid for 30 days. */
function stage(more = {}) {
  const authority = new Certificates();
  const { certFile, keyFile } = authority.sign("server");
  const lines: string[] = [];
  const note = (_: object, message: string) => void lines.push(message);
  const settings = new Settings([], { HTTP_CERT: certFile, HTTP_KEY: keyFile, ...more }, {});
  const certificates = new ServerCertificates(settings, { debug: note, info: note, warn: note, error: note });
  onTestFinished(() => certificates.stop());
  const read = (cert: string | Buffer, key: string | Buffer) => {
    writeFileSync(certFile, cert);
    writeSecret(keyFile, key);
    return certificates.read("http");
  };
  return { certificates, read, lines, cert: pemOf(certFile), key: pemOf(keyFile), ca: pemOf(authority.ca.certFile) };
}

function fakeClock(): void {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
}

test("a pair is the same however it was saved", () => {
  const { read, cert, key, ca } = stage();
  const windows = (text: string) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");
  expect(read(windows(cert), windows(key))).toEqual({ cert, key });
  expect(read(`Bag Attributes\n${key}${cert}${ca}`, cert + key)).toEqual({ cert: cert + ca, key });
});

test("a pair that cannot work is refused with its cause and its setting", () => {
  const { read, cert, key, ca } = stage();
  const locked = createPrivateKey(key).export({ ...PEM, cipher: "aes-256-cbc", passphrase: "secret" });
  expect(() => read(cert, keyOfOtherType)).toThrow("HTTP_KEY does not have the key of the certificate");
  expect(() => read(ca + cert, key)).toThrow("HTTP_CERT has its chain in the wrong order");
  expect(() => read(cert, locked)).toThrow("HTTP_KEY has a key with a passphrase");
  expect(() => read(key, cert)).toThrow("HTTP_CERT has a key, but no certificate");
  const der = createPrivateKey(key).export({ type: "sec1", format: "der" });
  expect(() => read(new X509Certificate(cert).raw, key)).toThrow("convert it to PEM by openssl x509 -inform der");
  expect(() => read(cert, der)).toThrow("convert it to PEM by openssl pkey -inform der");
  expect(() => read(cert, cert)).toThrow("HTTP_KEY has a certificate, but no private key");
});

test("a chain that is cut short within a certificate is refused", async () => {
  const { cert, key, ca } = stage();
  await fc.assert(
    fc.property(fc.integer({ min: 27, max: ca.length - 30 }), (length) => {
      const chain = Buffer.from(cert + ca.slice(0, length));
      expect(() => parseTlsPair([chain, "it"], [Buffer.from(key), "key"])).toThrow("damaged or cut short");
    }),
  );
});

test("a program's own listener refuses a key of another type too", async () => {
  const { http } = await startBank();
  const tls = { cert: stage().cert, key: keyOfOtherType };
  await expect(http.listen({ address: "https://127.0.0.1:0", tls })).rejects.toThrow("does not belong");
});

test.each([-1, 31])("a certificate is refused on its day %d, but not behind a proxy", (day) => {
  const [direct, proxied] = [stage(), stage({ HTTP_PROXIES: "1" })];
  fakeClock();
  vi.setSystemTime(Date.now() + day * DAY_MS);
  expect(() => direct.certificates.read("http")).toThrow("the certificate of HTTP_CERT is valid from");
  expect(proxied.certificates.read("http")?.cert).toBe(proxied.cert);
});

test("a running server reports a certificate when its end comes near", () => {
  const { certificates, lines } = stage();
  fakeClock();
  certificates.read("http");
  certificates.watch("a", undefined);
  vi.advanceTimersByTime(15 * DAY_MS);
  expect(lines).toEqual([]);
  vi.advanceTimersByTime(2 * DAY_MS);
  expect(lines.at(-1)).toContain("HTTP_CERT expires soon");
  vi.advanceTimersByTime(14 * DAY_MS);
  expect(lines.at(-1)).toContain("HTTP_CERT has expired");
});

test("a certificate for clients is refused, and one whose issuer has ended never replaces a valid one", () => {
  const authority = new Certificates();
  const client = authority.sign("client", undefined, { uses: "clientAuth" });
  expect(() => stage().read(pemOf(client.certFile), pemOf(client.keyFile))).toThrow("is not for servers");
  const by = authority.sign("intermediate", undefined, { days: 1 });
  const { certFile, keyFile } = authority.sign("leaf", undefined, { by });
  const { certificates, read } = stage({ HTTP_PROXIES: "1" });
  fakeClock();
  vi.setSystemTime(Date.now() + 2 * DAY_MS);
  certificates.read("http");
  expect(() => read(pemOf(certFile) + pemOf(by.certFile), pemOf(keyFile))).toThrow("with its issuer");
});
