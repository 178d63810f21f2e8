/** Whether bytes begin with the first message of TLS from a client or a server (RFC 8446, 5.1 and 4.1). */
export function beginsWithHello(bytes: Uint8Array): boolean {
  const [, , , , , message, sizeTop, , , major] = bytes;
  return isRecord(bytes, handshake) && (message === 1 || message === 2) && sizeTop === 0 && major === 3;
}

/** Whether bytes begin with the header of an encrypted record, as the segments of a running connection mostly do. */
export function beginsWithEncryptedRecord(bytes: Uint8Array): boolean {
  return isRecord(bytes, applicationData) && bytes[2] !== 0;
}

function isRecord([type, major, minor = 0xff, sizeHigh = 0xff]: Uint8Array, expected: number): boolean {
  return type === expected && major === 3 && minor <= 3 && sizeHigh <= recordBytesMax >> 8;
}

export const tlsText = "skipped the rest: it is encrypted with TLS; capture a connection without TLS";

const handshake = 0x16;
const applicationData = 0x17;
const recordBytesMax = 2 ** 14 + 2048;
