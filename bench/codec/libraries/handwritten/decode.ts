/** The messages have the fields of later versions too, as those of the generated codec do. */
import * as wire from "hawser/wire";
import { reasons } from "../../plain.ts";

export function decodeClient(frame: Uint8Array): unknown {
  return { version: 1, message: clientMessage(frame, tagOf(frame)) };
}

export function decodeServer(frame: Uint8Array): unknown {
  return { version: 1, message: serverMessage(frame, tagOf(frame)) };
}

export function decodeBatch(frame: Uint8Array): unknown {
  check(wire.isBytes(frame) && frame.length >= 6 && wire.readU16(frame, 0) === 0x0101);
  const count = wire.readU32(frame, 2);
  check(count * 28 <= frame.length - 6);
  const requests = new Array(count);
  let at = 6;
  for (let index = 0; index < count; index++) {
    const end = bytesEnd(frame, at + 16, 8);
    requests[index] = {
      requestId: integer(frame, at),
      lowestPendingRequestId: integer(frame, at + 8),
      payload: wire.readBytes(frame, at + 20, end),
      createdAt: integer(frame, end),
    };
    at = end + 8;
  }
  check(at === frame.length);
  return { version: 1, message: { type: "Batch", requests } };
}

function tagOf(frame: Uint8Array): number {
  check(wire.isBytes(frame) && frame.length >= 7);
  check(wire.readI32(frame, 0) === 0x7a726166 && wire.readU16(frame, 4) === 0x7401);
  return frame[6] as number;
}

function clientMessage(frame: Uint8Array, tag: number): unknown {
  switch (tag) {
    case 1:
      return createSession(frame);
    case 2:
      return continueSession(frame);
    case 3:
      check(frame.length >= 15);
      return { type: "KeepAlive", timestamp: integer(frame, 7) };
    case 4:
      return clientRequest(frame);
    case 5:
      check(frame.length >= 15);
      return { type: "ServerRequestAck", requestId: integer(frame, 7) };
    case 6:
      check(frame[7] === 1);
      return { type: "CloseSession", reason: "ClientShutdown" };
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return query(frame);
    default:
      throw invalid();
  }
}

function serverMessage(frame: Uint8Array, tag: number): unknown {
  switch (tag) {
    case 1:
      return sessionCreated(frame);
    case 2:
      return sessionContinued(frame);
    case 3:
      return sessionRejected(frame);
    case 4:
      return { type: "SessionClosed", reason: reason(frame, closeReasons), leaderId: leader(frame, 8) };
    case 5:
      check(frame.length >= 15);
      return { type: "KeepAliveResponse", timestamp: integer(frame, 7) };
    case 6:
      return clientResponse(frame);
    case 7:
      return serverRequest(frame);
    case 8:
      check(frame[15] === 1);
      return { type: "RequestError", requestId: integer(frame, 7), reason: { type: "ResponseEvicted" } };
    case 9:
      return queryResponse(frame);
    default:
      throw invalid();
  }
}

function createSession(frame: Uint8Array): unknown {
  check(frame.length >= 9);
  const count = wire.readU16(frame, 7);
  check(count >= 1);
  const recentKeys = wire.keysForMap();
  const capabilities = wire.newMap<string>();
  let at = 9;
  for (let index = 0; index < count; index++) {
    const keyEnd = textEnd(frame, at, 0);
    const key = wire.readKey(frame, at + 2, keyEnd, "", 0, recentKeys);
    at = textEnd(frame, keyEnd, 0);
    capabilities[key] = wire.readString(frame, keyEnd + 2, at, "", 0);
  }
  wire.endMap(capabilities, count, "", 0);
  return { type: "CreateSession", capabilities, nonce: nonce(frame, at), sessionTimeout: undefined };
}

function continueSession(frame: Uint8Array): unknown {
  const end = sessionIdEnd(frame);
  const sessionId = wire.readString(frame, 8, end, "", 0);
  return { type: "ContinueSession", sessionId, nonce: nonce(frame, end), seen: undefined };
}

function clientRequest(frame: Uint8Array): unknown {
  const end = bytesEnd(frame, 23, 8);
  return {
    type: "ClientRequest",
    requestId: integer(frame, 7),
    lowestPendingRequestId: integer(frame, 15),
    payload: wire.readBytes(frame, 27, end),
    createdAt: integer(frame, end),
    idempotencyKey: undefined,
    caller: undefined,
  };
}

function query(frame: Uint8Array): unknown {
  const idEnd = textEnd(frame, 7, 1);
  const end = bytesEnd(frame, idEnd, 8);
  const correlationId = wire.readString(frame, 9, idEnd, "", 0);
  const payload = wire.readBytes(frame, idEnd + 4, end);
  return { type: "Query", correlationId, payload, createdAt: integer(frame, end), caller: undefined };
}

function sessionCreated(frame: Uint8Array): unknown {
  const end = sessionIdEnd(frame);
  return {
    type: "SessionCreated",
    sessionId: wire.readString(frame, 8, end, "", 0),
    nonce: nonce(frame, end),
    sessionTimeout: 0,
    members: [],
    leaderId: undefined,
    serverTime: undefined,
    history: undefined,
    identity: undefined,
    schema: undefined,
    hasEndHandler: undefined,
  };
}

function sessionContinued(frame: Uint8Array): unknown {
  return {
    type: "SessionContinued",
    nonce: nonce(frame, 7),
    sessionTimeout: 0,
    members: [],
    leaderId: undefined,
    serverTime: undefined,
    history: undefined,
    identity: undefined,
    schema: undefined,
    hasEndHandler: undefined,
  };
}

function sessionRejected(frame: Uint8Array): unknown {
  return {
    type: "SessionRejected",
    reason: reason(frame, rejectionReasons),
    nonce: nonce(frame, 8),
    leaderId: leader(frame, 16),
    retryAfter: undefined,
    members: [],
    detail: undefined,
    history: undefined,
  };
}

function clientResponse(frame: Uint8Array): unknown {
  const result = wire.readBytes(frame, 19, bytesEnd(frame, 15, 0));
  return { type: "ClientResponse", requestId: integer(frame, 7), result, commitIndex: 0, firstIndex: undefined };
}

function serverRequest(frame: Uint8Array): unknown {
  const end = bytesEnd(frame, 15, 8);
  const payload = wire.readBytes(frame, 19, end);
  const createdAt = integer(frame, end);
  return { type: "ServerRequest", requestId: integer(frame, 7), payload, createdAt, logIndex: undefined };
}

function queryResponse(frame: Uint8Array): unknown {
  const idEnd = textEnd(frame, 7, 1);
  const result = wire.readBytes(frame, idEnd + 4, bytesEnd(frame, idEnd, 0));
  const correlationId = wire.readString(frame, 9, idEnd, "", 0);
  return { type: "QueryResponse", correlationId, result, logIndex: undefined };
}

function integer(frame: Uint8Array, at: number): number {
  return wire.readI53(frame, at, "");
}

function nonce(frame: Uint8Array, at: number): bigint {
  check(at + 8 <= frame.length);
  const value = wire.readI64(frame, at);
  check(value !== 0n);
  return value;
}

function reason(frame: Uint8Array, names: readonly string[]): string {
  const name = names[(frame[7] ?? 0) - 1];
  if (name === undefined) throw invalid();
  return name;
}

/** The text follows a flag of one bit. */
function leader(frame: Uint8Array, at: number): string | undefined {
  const end = frame.length;
  check(at < end);
  if ((frame[at] as number) < 0x80) return undefined;
  return wire.readPackedString(frame, at + 2, 1, wire.readPackedU16(frame, at, 1, end, ""), end, "", 0);
}

function sessionIdEnd(frame: Uint8Array): number {
  const end = 8 + (frame[7] ?? 0);
  check(end <= frame.length);
  return end;
}

function textEnd(frame: Uint8Array, at: number, lengthMin: number): number {
  check(at + 2 <= frame.length);
  const length = wire.readU16(frame, at);
  check(length >= lengthMin && at + 2 + length <= frame.length);
  return at + 2 + length;
}

/** The end of the bytes whose length is at `at`. `following` more bytes must come after them. */
function bytesEnd(frame: Uint8Array, at: number, following: number): number {
  check(at + 4 <= frame.length);
  const length = wire.readI32(frame, at);
  check(length >= 0 && at + 4 + length + following <= frame.length);
  return at + 4 + length;
}

function check(isValid: boolean): void {
  if (!isValid) throw invalid();
}

function invalid(): Error {
  return new Error("the frame breaks the schema");
}

const { SessionRejected: rejectionReasons = [], SessionClosed: closeReasons = [] } = reasons;
