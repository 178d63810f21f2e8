import { closeSync, fstatSync, openSync, readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import { InvalidArgumentError, messageOf } from "../../protocol/shared/errors.ts";
import { type CertificateKeys, parseCertificate } from "./certificate.ts";
import { KeyFileError } from "./key-file-error.ts";
import { keyFileText } from "./key-file-text.ts";
import { type KeyPair, keyBytes, keyPairOf } from "./key-pair.ts";
import { mayHoldSecret } from "./possible-secret.ts";
import { isExposed, modeOf } from "./secret-file.ts";

/**
 * Reads the key pair in a file such as NAME.key, which `hawser keygen` writes: a ZeroMQ certificate with both keys.
 * Throws `KeyFileError`. A file that users other than its owner can read is refused, because anyone who knows the
 * secret key can pretend to be its owner. One exception: a file of root may be readable by its group, as files of
 * container secrets are.
 */
export function readKeyPair(path: string): KeyPair {
  const { certificate, stats } = readCertificate(path);
  const { publicKey, secretKey } = certificate;
  if (secretKey === undefined) throw malformed(path, lackOfSecretKey(certificate));
  if (isExposed(stats, process.geteuid?.())) throw exposed(path, stats);
  const keys = whatIsIn(path, () => keyPairOf(secretKey));
  if (publicKey !== undefined && publicKey !== keys.publicKey) {
    throw malformed(
      path,
      "holds a public key that does not belong to its secret key: make new ones with hawser keygen",
    );
  }
  return keys;
}

/** Reads the public key in a file such as NAME.pub, which `hawser keygen` writes. Throws `KeyFileError`. */
export function readPublicKey(path: string): string {
  const { publicKey } = readCertificate(path).certificate;
  if (publicKey === undefined) throw malformed(path, `holds no public key: ${certificateForm("public-key")}`);
  whatIsIn(path, () => keyBytes("the public key", publicKey));
  return publicKey;
}

/**
 * Reads the public keys for a server's `clientKeys`: either from one file, or from every file in a directory whose name
 * ends in `.pub`. Throws `KeyFileError` for the first file without a key. The files are read once; to load changes
 * later, pass the result of a new call to `ClientKeys.replaceWith`.
 */
export function readPublicKeys(path: string): Set<string> {
  const files = publicKeyFiles(path);
  if (files.length === 0) {
    process.emitWarning(`${path} has no file whose name ends in .pub: a server with these clientKeys lets nobody in`);
  }
  return new Set(files.map(readPublicKey));
}

/** The files that `readPublicKeys` reads. Throws `KeyFileError`. */
export function publicKeyFiles(path: string): readonly string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    const names = readdirSync(path).filter((name) => name.endsWith(".pub"));
    return names.sort().map((name) => join(path, name));
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

interface ReadCertificate {
  readonly certificate: CertificateKeys;
  readonly stats: Stats;
}

/** Reads the certificate and the mode from the same open file, because another file could take its name in between. */
function readCertificate(path: string): ReadCertificate {
  let file: number;
  try {
    file = openSync(path, "r");
  } catch (cause) {
    throw unreadable(path, cause);
  }
  try {
    const stats = fstatSync(file);
    if (stats.size > fileBytesMax) {
      throw malformed(path, `has ${stats.size} bytes, a key file has at most ${fileBytesMax}`);
    }
    return { certificate: whatIsIn(path, () => parseCertificate(keyFileText(readFileSync(file), "it"))), stats };
  } catch (error) {
    throw error instanceof KeyFileError ? error : unreadable(path, error);
  } finally {
    closeSync(file);
  }
}

/** Reports an invalid key as an error of its file. */
function whatIsIn<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof InvalidArgumentError) throw malformed(path, `cannot be used, ${error.message}`);
    throw error;
  }
}

function lackOfSecretKey({ publicKey }: CertificateKeys): string {
  return publicKey === undefined
    ? `holds no secret key: ${certificateForm("secret-key")}`
    : "holds no secret key: name the .key file, not the .pub file";
}

function certificateForm(name: string): string {
  return `below the line "curve" it must have a line ${name} = "KEY", as hawser keygen writes it`;
}

function exposed(path: string, stats: Stats): KeyFileError {
  return new KeyFileError(
    "ERR_KEY_FILE_EXPOSED",
    `key file ${path} has the mode ${modeOf(stats)}, others than its owner can read or change it: chmod 600 ${path}, or ${environmentInstead}`,
  );
}

function malformed(path: string, why: string): KeyFileError {
  return new KeyFileError("ERR_KEY_FILE_MALFORMED", `key file ${path} ${why}`);
}

/** If the path is hidden, `cause` is left out too, because it repeats the path. */
function unreadable(path: unknown, cause: unknown): KeyFileError {
  if (mayHoldSecret(String(path))) {
    return new KeyFileError(
      "ERR_KEY_FILE_UNREADABLE",
      `the path of a key file looks like a key, or like what is in a key file, and is not shown: name the file, or ${environmentInstead}`,
    );
  }
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "";
  const why = messageOf(cause);
  const cure = cures.get(code) ?? "check the path, or make it with hawser keygen";
  return new KeyFileError("ERR_KEY_FILE_UNREADABLE", `key file ${path} cannot be read, ${why}: ${cure}`, { cause });
}

const cures: ReadonlyMap<string, string> = new Map([
  ["EACCES", "let the user of this process read the file, and enter the directories above it"],
  ["EPERM", "let the user of this process read the file"],
  ["EISDIR", "name a file in that directory"],
]);

const environmentInstead =
  "give the secret key by the environment variable HAWSER_SECRET_KEY (in a program keyPairFromEnvironment)";
/** A certificate with much metadata has only a few hundred bytes. */
const fileBytesMax = 64 * 1024;
