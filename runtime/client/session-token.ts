import { decodeClientSessionMessage, encodeClientSessionMessage } from "#needs-node";
import type { ClientSessionToken } from "../../generated/client-session/messages.ts";
import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { SavedSession } from "../protocol/client/request-id-reserve.ts";
import { InvalidArgumentError, messageOf } from "../protocol/shared/errors.ts";
import { isBytes } from "../protocol/shared/own-bytes.ts";
import { describe } from "../shared/shell/check-options.ts";

/**
 * Encodes the token with which another process can continue a session. `schema/client-session.yaml` defines it; it has
 * at most 291 bytes.
 */
export function encodeSessionToken({ sessionTimeoutMs, ...session }: SavedSession): Uint8Array {
  const fields: Omit<ClientSessionToken, "checksum"> = {
    type: "ClientSessionToken",
    ...session,
    sessionTimeout: Math.min(Math.ceil(sessionTimeoutMs), MILLIS_MAX),
  };
  return encode({ ...fields, checksum: checksumOf(fields) });
}

/**
 * Decodes a token. Throws `InvalidArgumentError` if the value is not a token, if it is damaged, or if its session needs
 * a newer protocol version than this client may speak.
 */
export function decodeSessionToken(token: unknown, protocolVersionMax: ProtocolVersion): SavedSession {
  const { checksum, sessionTimeout, ...session } = decoded(token);
  const computed = checksumOf({ ...session, sessionTimeout });
  if (checksum !== computed) {
    throw new InvalidArgumentError("session is damaged: its checksum is wrong; start a new session without it");
  }
  if (session.protocolVersionMax > protocolVersionMax) {
    throw new InvalidArgumentError(
      `session needs protocolVersionMax ${session.protocolVersionMax}, not ${protocolVersionMax}: raise it, or start a new session`,
    );
  }
  return { ...session, sessionTimeoutMs: sessionTimeout };
}

function decoded(token: unknown): ClientSessionToken {
  if (!isBytes(token)) {
    throw new InvalidArgumentError(
      `session is ${describe(token)}, it must be the Uint8Array that saveSession was given`,
    );
  }
  try {
    return decodeClientSessionMessage(token).message;
  } catch (error) {
    throw new InvalidArgumentError(
      `session is not a token that saveSession was given: ${messageOf(error)}; start a new session without it`,
      { cause: error },
    );
  }
}

function checksumOf(fields: Omit<ClientSessionToken, "checksum">): number {
  return crc32(encode({ ...fields, checksum: 0 }));
}

function encode(token: ClientSessionToken): Uint8Array {
  // Older releases can read the tokens of sessions that speak their versions.
  return encodeClientSessionMessage(token, token.seen === undefined ? 1 : 2);
}

/** The greatest value of the token's field: about 49 days. */
const MILLIS_MAX = 2 ** 32 - 1;

/** CRC-32 as zlib computes it. A token has at most 291 bytes, and a client makes one in 5,000 commands. */
function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}
