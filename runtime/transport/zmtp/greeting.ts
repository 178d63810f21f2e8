import { decodeGreetingMessage, encodeGreetingMessage } from "../../../generated/zmtp-greeting/codec.ts";
import type { Greeting } from "../../../generated/zmtp-greeting/messages.ts";
import { WireError } from "../../wire/index.ts";
import type { Mechanism } from "./mechanism.ts";
import { printable, ZmtpError } from "./zmtp-error.ts";

/** The ZMTP version that this transport speaks. */
const major = 3;
const minor = 1;

const greetingBytes = 64;
export const signatureBytes = 10;
const mechanismBytes = 20;

/** Encodes the first bytes of every connection (RFC 37, "Greeting"). */
export function encodeGreeting({ name, asServer }: Mechanism): Uint8Array {
  const mechanism = new Uint8Array(mechanismBytes);
  mechanism.set(Buffer.from(name, "latin1"));
  return encodeGreetingMessage({
    type: "Greeting",
    padding: new Uint8Array(8),
    signatureEnd: 0x7f,
    major,
    minor,
    mechanism,
    asServer,
    filler: new Uint8Array(31),
  });
}

/**
 * Reads the peer's greeting. A peer that does not speak ZMTP is refused at its first wrong byte, without waiting for
 * all 64 bytes.
 */
export class GreetingReader {
  readonly #bytes = Buffer.alloc(greetingBytes);
  #length = 0;

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  get isComplete(): boolean {
    return this.#length === greetingBytes;
  }

  /** Adds received bytes and returns those that follow the greeting. Throws `ZmtpError`. */
  push(bytes: Buffer): Buffer {
    const copied = bytes.copy(this.#bytes, this.#length);
    this.#length += copied;
    this.#checkSoFar();
    return bytes.subarray(copied);
  }

  /** The highest minor version that both sides speak. Throws `ZmtpError` if the two sides are incompatible. */
  check(own: Mechanism): number {
    const greeting = decode(this.#bytes);
    const name = Buffer.from(greeting.mechanism).toString("latin1").replace(/\0+$/, "");
    if (name !== own.name) {
      throw new ZmtpError(`the peer wants the security mechanism "${printable(name)}", this side has ${own.name}`);
    }
    if (greeting.asServer && own.asServer) throw new ZmtpError(`both sides want to be the server of ${own.name}`);
    // A later version must understand earlier ones, so both sides use the lower one.
    return greeting.major > major ? minor : Math.min(minor, greeting.minor);
  }

  #checkSoFar(): void {
    const bytes = this.#bytes;
    if (this.#length > 0 && bytes[0] !== 0xff) throw new ZmtpError("the peer does not speak ZMTP 3");
    if (this.#length > 9 && bytes[9] !== 0x7f) throw new ZmtpError("the peer does not speak ZMTP 3");
    const revision = bytes[10] ?? 0;
    if (this.#length > 10 && revision < major) {
      // Versions before 3 have no CLIENT and SERVER sockets, so there is no common version.
      throw new ZmtpError(`the peer speaks ZMTP of revision ${revision}, this side needs ${major} or later`);
    }
  }
}

function decode(bytes: Uint8Array): Greeting {
  try {
    return decodeGreetingMessage(bytes);
  } catch (error) {
    if (error instanceof WireError) throw new ZmtpError(`the peer's greeting is malformed: ${error.message}`);
    throw error;
  }
}
