/**
 * Encrypts cursors, because a cursor holds the key of the last row that its page has scanned, which a filter may have hidden.
 *
 * All members and replays must make the same cursor, and clients compare cursors as texts. So the cipher is AES key wrap
 * (RFC 5649), which needs no nonce. It also authenticates, so a caller cannot search for hidden keys with cursors of its own.
 */

import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import { decodeCursorMessage, encodeCursorMessage } from "../../../../generated/page-cursor/codec.ts";
import type { LogState } from "../../../protocol/replicated/migrator.ts";

/** Gives a service the cipher of its store. */
export class CursorCiphers {
  /** A live view. A service that runs without a server has none. */
  log: LogState | undefined;
  #last: CursorCipher | undefined;

  /** `undefined` before format 6 of the log, whose replay needs plain cursors. */
  get current(): CursorCipher | undefined {
    const secret = this.log?.cursorSecret;
    if (secret !== this.#last?.secret) this.#last = secret && new CursorCipher(secret);
    return this.#last;
  }
}

export class CursorCipher {
  /** The store's secret. */
  readonly secret: Uint8Array;
  readonly #key: Buffer;

  constructor(secret: Uint8Array) {
    this.secret = secret;
    // The secret was also the key of one entry's `context.random`.
    this.#key = Buffer.from(hkdfSync("sha256", secret, "", "hawser page cursor", 16));
  }

  seal(cursor: Uint8Array): Uint8Array {
    const padding = new Uint8Array(PADDED_BYTES - (cursor.length % PADDED_BYTES));
    const cipher = createCipheriv(CIPHER, this.#key, RFC_5649_IV);
    const padded = encodeCursorMessage({ type: "PaddedCursor", cursor, padding }, 2);
    return encodeCursorMessage(
      { type: "SealedCursor", box: Buffer.concat([cipher.update(padded), cipher.final()]) },
      2,
    );
  }

  /** Throws if the box was changed, or comes from another store. */
  open(box: Uint8Array): Uint8Array {
    const decipher = createDecipheriv(CIPHER, this.#key, RFC_5649_IV);
    const { message } = decodeCursorMessage(Buffer.concat([decipher.update(box), decipher.final()]));
    if (message.type !== "PaddedCursor") throw new Error(`a sealed cursor holds ${message.type}`);
    return message.cursor;
  }
}

const CIPHER = "id-aes128-wrap-pad";
const RFC_5649_IV = Buffer.from("a65959a6", "hex");
/** A cursor's length tells the length of its key only in steps of 32 characters. */
const PADDED_BYTES = 64;
