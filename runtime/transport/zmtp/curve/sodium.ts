import { optionalPackage, requireInstalled } from "../../../shared/shell/optional-package.ts";

/** The functions of the package `sodium-native` that are used here. They throw for a buffer of the wrong length. */
export interface Sodium {
  /** Fills both buffers with a new key pair of X25519. */
  crypto_box_keypair(publicKey: Uint8Array, secretKey: Uint8Array): void;
  /** Throws if `point` is of low order, because the product would then be the same for every secret. */
  crypto_scalarmult(product: Uint8Array, secretKey: Uint8Array, point: Uint8Array): void;
  crypto_stream_salsa20(stream: Uint8Array, nonce: Uint8Array, key: Uint8Array): void;
  /**
   * Encrypts and authenticates. `box` is 16 bytes longer than `content`, and `content` may be the end of the same
   * memory.
   */
  crypto_secretbox_easy(box: Uint8Array, content: Uint8Array, nonce: Uint8Array, key: Uint8Array): void;
  /** Returns false, and leaves `content` unchanged, if the box was not created with this nonce and key. */
  crypto_secretbox_open_easy(content: Uint8Array, box: Uint8Array, nonce: Uint8Array, key: Uint8Array): boolean;
  /** Compares two buffers in a time that does not depend on their bytes. */
  sodium_memcmp(a: Uint8Array, b: Uint8Array): boolean;
  sodium_memzero(bytes: Uint8Array): void;
  randombytes_buf(bytes: Uint8Array): void;
}

let sodium: Sodium | undefined;

/**
 * Loads the package `sodium-native` when CURVE is first used. Programs without CURVE need not install it. Throws
 * `InvalidArgumentError` if it is not installed.
 */
export function loadSodium(): Sodium {
  sodium ??= load();
  return sodium;
}

function load(): Sodium {
  return optionalPackage("sodium-native", 'CURVE over the transport "zmtp"', () => requireInstalled("sodium-native"));
}
