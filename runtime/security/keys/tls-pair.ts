import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import type { SecureContextOptions } from "node:tls";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { keyFileText } from "./key-file-text.ts";

/** A file's contents, and its name in error messages. */
type NamedFile = readonly [bytes: Uint8Array, name: string];

/** A chain of certificates and its key in PEM, with the time in which the first certificate and its issuer are valid. */
export interface TlsPair {
  readonly cert: string;
  readonly key: string;
  readonly fromUnixMs: number;
  readonly untilUnixMs: number;
  /** False if the certificate lists its extended key usages and server authentication is not among them. */
  readonly mayServe: boolean;
}

/**
 * Reads a chain and its key, both in PEM. OpenSSL compares only keys of one type, and accepts any other pair, with which
 * every handshake then fails. Throws `InvalidArgumentError`.
 */
export function parseTlsPair(certFile: NamedFile, keyFile: NamedFile): TlsPair {
  const chain = parseCertificates(certFile);
  const key = parseKey(keyFile);
  const own = chain.find((certificate) => certificate.checkPrivateKey(key));
  if (own === undefined) {
    throw new InvalidArgumentError(`${keyFile[1]} does not have the key of the certificate in ${certFile[1]}`);
  }
  if (own !== chain[0]) {
    throw new InvalidArgumentError(`${certFile[1]} has its chain in the wrong order: put the own certificate first`);
  }
  // Only the direct issuer counts: clients may have other versions of the certificates further up, so their expiry
  // dates mean nothing.
  const issuers = chain.filter((other) => other.subject !== other.issuer && own.checkIssued(other));
  const issuerEnd = Math.max(...(issuers.length > 0 ? issuers : [own]).map(({ validTo }) => Date.parse(validTo)));
  return {
    cert: chain.join(""),
    key: key.export({ type: "pkcs8", format: "pem" }).toString(),
    fromUnixMs: Date.parse(own.validFrom),
    untilUnixMs: Math.min(Date.parse(own.validTo), issuerEnd),
    mayServe: own.keyUsage?.includes(SERVER_AUTH) ?? true,
  };
}

/** Reads one or more certificates. Throws `InvalidArgumentError`. */
export function parseCertificates([bytes, name]: NamedFile): readonly X509Certificate[] {
  const text = keyFileText(bytes, name, "if it is in DER, convert it to PEM by openssl x509 -inform der");
  const blocks = text.split(/(?=-----BEGIN )/).filter((block) => /^-----BEGIN [\w ]*CERTIFICATE-/.test(block));
  if (blocks.length === 0) {
    const content = text.includes("PRIVATE KEY") ? "a key, but no certificate" : "no certificate in PEM";
    throw new InvalidArgumentError(`${name} has ${content}`);
  }
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch (cause) {
    throw new InvalidArgumentError(`${name} has a certificate that is damaged or cut short`, { cause });
  }
}

/**
 * Checks that the key matches the certificate in a program's `tls` option. Lists of pairs, and all other mistakes, are
 * left to OpenSSL.
 */
export function checkKeyFits({ cert, key, passphrase }: SecureContextOptions = {}): void {
  if (cert === undefined || key === undefined || Array.isArray(cert) || Array.isArray(key)) return;
  try {
    if (new X509Certificate(cert).checkPrivateKey(createPrivateKey({ key, passphrase: passphrase ?? "" }))) return;
  } catch {
    return;
  }
  throw wrongOption("tls", "cannot be used: its key does not belong to its first certificate");
}

function parseKey([bytes, name]: NamedFile): KeyObject {
  const text = keyFileText(bytes, name, "if it is in DER, convert it to PEM by openssl pkey -inform der");
  if (/BEGIN ENCRYPTED|4,ENCRYPTED/.test(text)) {
    throw new InvalidArgumentError(`${name} has a key with a passphrase: remove that by openssl pkey`);
  }
  try {
    return createPrivateKey(text);
  } catch (cause) {
    const content = text.includes("CERTIFICATE-") ? "a certificate, but no private key" : "no private key in PEM";
    throw new InvalidArgumentError(`${name} has ${content}`, { cause });
  }
}

const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
