import { encodeCommandMessageInto } from "../../../../generated/zmtp-curve/codec.ts";
import { decodeFrameMessage, encodeFrameMessageInto } from "../../../../generated/zmtp-curve-box/codec.ts";
import type { FrameMessage } from "../../../../generated/zmtp-curve-box/messages.ts";
import { WireError } from "../../../wire/index.ts";
import { flag } from "../framing.ts";
import type { Seal } from "../mechanism.ts";
import { ZmtpError } from "../zmtp-error.ts";
import { boxOverheadBytes, shortNonce } from "./boxes.ts";
import { readCommand } from "./contents.ts";
import type { Sodium } from "./sodium.ts";

/** The result of a CURVE handshake. */
export interface CurveSession {
  /** The key of every box between the transient keys of both ends. The seal wipes it. */
  readonly key: Uint8Array;
  readonly asServer: boolean;
  /** The numbers in the last nonces of the handshake. */
  readonly sentNonce: number;
  readonly receivedNonce: number;
}

/**
 * CURVE's MESSAGE: each frame is in a numbered box of its own, so no frame can be changed, repeated or left out. Boxes
 * are created and opened in place, without a copy.
 */
export class CurveSeal implements Seal {
  readonly overheadBytes: number = boxAt + boxOverheadBytes + flagsBytes;
  readonly #sodium: Sodium;
  readonly #sendNonce: Uint8Array;
  readonly #receiveNonce: Uint8Array;
  #key: Uint8Array;
  #sentNonce: number;
  #receivedNonce: number;

  constructor(sodium: Sodium, { key, asServer, sentNonce, receivedNonce }: CurveSession) {
    this.#sodium = sodium;
    this.#key = key;
    this.#sendNonce = shortNonce(asServer ? serverPrefix : clientPrefix, sentNonce);
    this.#receiveNonce = shortNonce(asServer ? clientPrefix : serverPrefix, receivedNonce);
    this.#sentNonce = sentNonce;
    this.#receivedNonce = receivedNonce;
  }

  sealInto(flags: number, body: Uint8Array, target: Uint8Array, offset: number): number {
    const nonce = this.#sentNonce + 1;
    this.#sentNonce = nonce;
    putNumber(this.#sendNonce, nonce);
    encodeFrameMessageInto({ type: typeOf(flags), body }, target, offset + boxAt + boxOverheadBytes);
    const start = target.byteOffset + offset + boxAt;
    const box = new Uint8Array(target.buffer, start, boxOverheadBytes + flagsBytes + body.byteLength);
    const content = new Uint8Array(target.buffer, start + boxOverheadBytes, flagsBytes + body.byteLength);
    this.#sodium.crypto_secretbox_easy(box, content, this.#sendNonce, this.#key);
    // The box is already in its place, so this copies it onto itself.
    return encodeCommandMessageInto({ type: "Message", nonce, box }, target, offset);
  }

  open(bytes: Uint8Array): { readonly flags: number; readonly body: Uint8Array } {
    const { nonce, box } = readCommand("Message", bytes);
    if (nonce !== this.#receivedNonce + 1) {
      const what = `the peer sent message ${nonce} after message ${this.#receivedNonce}`;
      throw new ZmtpError(`${what}: somebody repeats them, or leaves some out`);
    }
    putNumber(this.#receiveNonce, nonce);
    const content = new Uint8Array(box.buffer, box.byteOffset + boxOverheadBytes, box.byteLength - boxOverheadBytes);
    if (!this.#sodium.crypto_secretbox_open_easy(content, box, this.#receiveNonce, this.#key)) {
      throw new ZmtpError("a message was not encrypted by the peer, or was changed on its way");
    }
    this.#receivedNonce = nonce;
    const { type, body } = decodeFrame(content);
    return { flags: flagsOf[type], body };
  }

  wipe(): void {
    this.#sodium.sodium_memzero(this.#key);
    // libsodium refuses a key of this length, so nothing can be sealed with zeros by mistake.
    this.#key = noKey;
  }
}

function typeOf(flags: number): FrameMessage["type"] {
  if (flags === 0) return "Message";
  return flags === flag.more ? "Part" : "Command";
}

function decodeFrame(content: Uint8Array): FrameMessage {
  try {
    return decodeFrameMessage(content);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw new ZmtpError(`the peer encrypted something malformed: ${error.message}`);
  }
}

/** Writes the number of a short nonce. This is much faster than with a `bigint`. */
function putNumber(nonce: Uint8Array, number: number): void {
  let high = Math.floor(number / 0x1_0000_0000);
  let low = number;
  for (let index = 3; index >= 0; index--) {
    nonce[numberAt + 4 + index] = low;
    nonce[numberAt + index] = high;
    low = Math.floor(low / 256);
    high = Math.floor(high / 256);
  }
}

const clientPrefix = "CurveZMQMESSAGEC";
const serverPrefix = "CurveZMQMESSAGES";
const flagsOf: Readonly<Record<FrameMessage["type"], number>> = { Message: 0, Part: flag.more, Command: flag.command };
/** Offset of the box in a MESSAGE. */
const boxAt = 16;
/** Length of the flags in a box. */
const flagsBytes = 1;
/** Offset of the number in a short nonce. */
const numberAt = 16;
const noKey: Uint8Array = new Uint8Array(0);
