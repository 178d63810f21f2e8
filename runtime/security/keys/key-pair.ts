import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { inspect } from "node:util";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { decodeZ85, encodeZ85 } from "./z85.ts";

/** A pair of CURVE keys, which are keys of X25519: 32 bytes each, written as 40 characters in Z85 (RFC 32). */
export interface KeyPair {
  /** The public key. Give it to everyone who must recognise its owner. */
  readonly publicKey: string;
  /** The secret key. Only its owner may know it. */
  readonly secretKey: string;
}

/** Creates a new pair with the operating system's random numbers. `console.log` and JSON do not show its secret key. */
export function generateKeyPair(): KeyPair {
  return keyPairOf(secretKeyText(generateKeyPairSync("x25519").privateKey));
}

/** Returns the pair of a secret key. Throws `InvalidArgumentError` for an invalid key. */
export function keyPairOf(secretKey: string): KeyPair {
  return new DiscreetKeyPair(secretKey);
}

/** Returns the public key of a secret key. Throws `InvalidArgumentError` for an invalid key. */
export function publicKeyOf(secretKey: string): string {
  const bytes = keyBytes("the secret key", secretKey);
  const encoded = Buffer.concat([privateKeyPrefix, bytes]);
  const key = createPrivateKey({ key: encoded, format: "der", type: "pkcs8" });
  bytes.fill(0);
  encoded.fill(0);
  return encodeZ85(createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-keyBytesLength));
}

/**
 * Returns the 32 bytes of a key. Throws `InvalidArgumentError` with `name` for an invalid key. The message does not
 * contain the text, which may be a secret in the wrong place.
 */
export function keyBytes(name: string, key: unknown): Uint8Array {
  if (typeof key !== "string") {
    throw new InvalidArgumentError(`${name} is ${key === null ? "null" : typeof key}, it must be a text of ${keyForm}`);
  }
  if (key.length !== keyCharacters) {
    throw new InvalidArgumentError(`${name} has ${key.length} characters, it must have ${keyForm}`);
  }
  const bytes = decodeZ85(key);
  if (bytes === undefined) throw new InvalidArgumentError(`${name} is not Z85, it must have ${keyForm}`);
  return bytes;
}

/** A key pair that shows only its public key when it is printed. */
class DiscreetKeyPair implements KeyPair {
  readonly publicKey: string;
  readonly #secretKey: string;

  constructor(secretKey: string) {
    this.publicKey = publicKeyOf(secretKey);
    this.#secretKey = secretKey;
  }

  get secretKey(): string {
    return this.#secretKey;
  }

  [inspect.custom](): string {
    return `KeyPair { publicKey: "${this.publicKey}", secretKey: (hidden) }`;
  }
}

function secretKeyText(key: KeyObject): string {
  const encoded = key.export({ format: "der", type: "pkcs8" });
  const text = encodeZ85(encoded.subarray(-keyBytesLength));
  encoded.fill(0);
  return text;
}

const keyCharacters = 40;
const keyBytesLength = 32;
const keyForm = `${keyCharacters} characters of Z85, as hawser keygen writes them`;
/** The bytes before the 32 bytes of an X25519 secret key in PKCS #8 (RFC 8410). */
const privateKeyPrefix: Buffer = Buffer.from("302e020100300506032b656e04220420", "hex");
