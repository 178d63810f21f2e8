import { ClientKeys } from "../../../security/keys/client-keys.ts";
import {
  type CurveOptions,
  type CurveSettings,
  checkCurveOptions,
  clientKeysOf,
  serverKeyFor,
} from "../../../security/keys/curve-options.ts";
import { type KeyPair, keyBytes } from "../../../security/keys/key-pair.ts";
import type { MechanismMaker, ReplyingMechanismMaker } from "../mechanism.ts";
import { CurveClient } from "./client-mechanism.ts";
import { CookieJar } from "./cookie-jar.ts";
import { CurveServer, type KeyBytes } from "./server-mechanism.ts";
import { loadSodium, type Sodium } from "./sodium.ts";

/**
 * ZMTP's mechanism CURVE (RFC 26), compatible with libzmq and based on libsodium. This object is shared by all
 * connections of one transport.
 */
export class Curve {
  readonly settings: CurveSettings;
  readonly #sodium: Sodium;
  readonly #keys: KeyBytes;
  #admitsOwnKey = false;

  /** Throws `InvalidArgumentError` for wrong options, and if the package `sodium-native` is not installed. */
  constructor(options: CurveOptions) {
    this.settings = checkCurveOptions(options);
    this.#sodium = loadSodium();
    this.#keys = bytesOf(this.settings.keys);
  }

  /**
   * Creates the mechanism of a client's connection to `address`. Throws `InvalidArgumentError` if there is no key for
   * that server.
   */
  clientMechanism(address: string): MechanismMaker {
    const serverKeyText = serverKeyFor(this.settings, address);
    const keys = { ...this.#keys, serverKey: keyBytes("the key of the server", serverKeyText), serverKeyText };
    return (properties) => new CurveClient(this.#sodium, keys, properties);
  }

  /**
   * Creates the mechanism of a listener's connections. Throws `InvalidArgumentError` if the options do not name the
   * admitted clients.
   */
  serverMechanism(): ReplyingMechanismMaker {
    const listed = clientKeysOf(this.settings);
    const { otherKeys } = this.settings;
    const own = [this.settings.keys.publicKey, otherKeys?.publicKey];
    const isOwn = (publicKey: string) => this.#admitsOwnKey && own.includes(publicKey);
    const clientKeys =
      listed === "any" ? listed : { has: (publicKey: string) => listed.has(publicKey) || isOwn(publicKey) };
    const cookies = new CookieJar(this.#sodium, () => performance.now());
    const keys = { ...this.#keys, other: otherKeys && bytesOf(otherKeys), clientKeys, cookies };
    return (properties, reply) => new CurveServer(this.#sodium, keys, properties, reply);
  }

  /** From now on listeners also admit clients that prove the server's own keys, which this returns. */
  admitOwnKey(): CurveSettings["keys"] {
    this.#admitsOwnKey = true;
    return this.settings.keys;
  }

  /** The list of admitted clients, if it reports its changes. */
  get changingClientKeys(): ClientKeys | undefined {
    const { clientKeys } = this.settings;
    return clientKeys instanceof ClientKeys ? clientKeys : undefined;
  }
}

function bytesOf({ publicKey, secretKey }: KeyPair): KeyBytes {
  return { publicKey: keyBytes("the public key", publicKey), secretKey: keyBytes("the secret key", secretKey) };
}
