import { markAsUntransferable } from "node:worker_threads";
import type * as protocol from "hawser/protocol";
import * as wire from "hawser/wire";
import type { Batch, BatchRequest } from "../../generated/batch/messages.ts";

export function encodeClient(message: protocol.ClientMessage): Uint8Array {
  check(wire.isObject(message));
  switch (message.type) {
    case "CreateSession":
      return take(createSession(message));
    case "ContinueSession":
      check(message.seen === undefined);
      return take(session(2, message.sessionId, message.nonce));
    case "KeepAlive":
      return take(integer(begin(8, 3), message.timestamp));
    case "ClientRequest":
      return take(clientRequest(message));
    case "ServerRequestAck":
      return take(unsigned(begin(8, 5), message.requestId));
    case "CloseSession":
      check(message.reason === "ClientShutdown");
      return take(byte(begin(1, 6), 1));
    case "ConnectionClosed":
      return take(begin(0, 7));
    case "Query":
      return take(query(message));
    default:
      throw invalid();
  }
}

export function encodeServer(message: protocol.ServerMessage): Uint8Array {
  check(wire.isObject(message));
  switch (message.type) {
    case "SessionCreated":
      return take(session(1, message.sessionId, message.nonce));
    case "SessionContinued":
      return take(nonce(begin(8, 2), message.nonce));
    case "SessionRejected":
      return take(sessionRejected(message));
    case "SessionClosed":
      return take(sessionClosed(message));
    case "KeepAliveResponse":
      return take(integer(begin(8, 5), message.timestamp));
    case "ClientResponse":
      return take(clientResponse(message));
    case "ServerRequest":
      return take(serverRequest(message));
    case "RequestError":
      check(wire.isObject(message.reason) && message.reason.type === "ResponseEvicted");
      return take(byte(unsigned(begin(9, 8), message.requestId), 1));
    case "QueryResponse":
      return take(queryResponse(message));
    default:
      throw invalid();
  }
}

export function encodeBatch(message: Batch): Uint8Array {
  check(wire.isObject(message) && message.type === "Batch" && Array.isArray(message.requests));
  const { requests } = message;
  let size = 6;
  for (const request of requests) {
    check(wire.isObject(request));
    size += 28 + lengthOf(request.payload);
  }
  const start = reserve(size);
  target.view.setUint16(start, 0x0101);
  target.view.setUint32(start + 2, requests.length);
  let at = start + 6;
  for (const request of requests) at = batchRequest(at, request);
  return take(at);
}

// The functions of messages and fields return where they have stopped writing.

function createSession({ capabilities, nonce: value }: protocol.CreateSession): number {
  check(wire.isRecord(capabilities));
  let size = 10;
  for (const key in capabilities) size += 4 + sizeOf(key) + sizeOf(capabilities[key]);
  const start = begin(size, 1);
  let at = start + 2;
  let count = 0;
  for (const key in capabilities) {
    if (!wire.hasOwn(capabilities, key)) continue;
    at = text(text(at, key, 0), capabilities[key] as string, 0);
    count++;
  }
  check(count >= 1 && count <= 0xffff);
  target.view.setUint16(start, count);
  return nonce(at, value);
}

function session(tag: number, sessionId: string, value: bigint): number {
  const start = begin(9 + sizeOf(sessionId), tag);
  const end = wire.writeString(target, start + 1, sessionId, "", 0);
  const length = end - start - 1;
  check(length >= 1 && length <= 0xff);
  target.bytes[start] = length;
  return nonce(end, value);
}

function clientRequest(message: protocol.ClientRequest): number {
  check(message.idempotencyKey === undefined && message.caller === undefined);
  const { payload } = message;
  const at = unsigned(begin(28 + lengthOf(payload), 4), message.requestId);
  return integer(bytes(unsigned(at, message.lowestPendingRequestId), payload), message.createdAt);
}

function batchRequest(start: number, request: BatchRequest): number {
  const at = unsigned(unsigned(start, request.requestId), request.lowestPendingRequestId);
  return integer(bytes(at, request.payload), request.createdAt);
}

function query({ caller, correlationId, payload, createdAt }: protocol.Query): number {
  check(caller === undefined);
  const start = begin(14 + sizeOf(correlationId) + lengthOf(payload), 8);
  return integer(bytes(text(start, correlationId, 1), payload), createdAt);
}

function sessionRejected({ reason, nonce: value, leaderId }: protocol.SessionRejected): number {
  const start = begin(12 + sizeOf(leaderId ?? ""), 3);
  return leader(nonce(byte(start, rejectionNumber(reason)), value), leaderId);
}

function sessionClosed({ reason, leaderId }: protocol.SessionClosed): number {
  return leader(byte(begin(4 + sizeOf(leaderId ?? ""), 4), closeNumber(reason)), leaderId);
}

function clientResponse({ requestId, result }: protocol.ClientResponse): number {
  return bytes(unsigned(begin(12 + lengthOf(result), 6), requestId), result);
}

function serverRequest({ requestId, payload, createdAt }: protocol.ServerRequest): number {
  return integer(bytes(unsigned(begin(20 + lengthOf(payload), 7), requestId), payload), createdAt);
}

function queryResponse({ correlationId, result }: protocol.QueryResponse): number {
  return bytes(text(begin(6 + sizeOf(correlationId) + lengthOf(result), 9), correlationId, 1), result);
}

function rejectionNumber(reason: string): number {
  if (reason === "NotLeader") return 1;
  if (reason === "SessionExpired") return 2;
  if (reason === "InvalidCapabilities") return 3;
  check(reason === "Other");
  return 4;
}

function closeNumber(reason: string): number {
  if (reason === "Shutdown") return 1;
  if (reason === "NotLeaderAnymore") return 2;
  if (reason === "SessionError") return 3;
  if (reason === "ConnectionClosed") return 4;
  check(reason === "SessionExpired");
  return 5;
}

function byte(at: number, value: number): number {
  target.bytes[at] = value;
  return at + 1;
}

function integer(at: number, value: number): number {
  check(Number.isSafeInteger(value));
  target.view.setInt32(at, Math.floor(value * 2 ** -32) | 0);
  target.view.setInt32(at + 4, value | 0);
  return at + 8;
}

function unsigned(at: number, value: number): number {
  check(value >= 0);
  return integer(at, value);
}

function nonce(at: number, value: bigint): number {
  check(typeof value === "bigint" && BigInt.asIntN(64, value) === value && value !== 0n);
  target.view.setBigInt64(at, value);
  return at + 8;
}

function text(at: number, value: string, lengthMin: number): number {
  const end = wire.writeString(target, at + 2, value, "", 0);
  const length = end - at - 2;
  check(length >= lengthMin && length <= 0xffff);
  target.view.setUint16(at, length);
  return end;
}

function bytes(at: number, value: Uint8Array): number {
  const { length } = value;
  check(length <= 0x7fff_ffff);
  target.view.setInt32(at, length);
  target.bytes.set(value, at + 4);
  return at + 4 + length;
}

/** The text follows a flag of one bit. */
function leader(at: number, leaderId: string | undefined): number {
  if (leaderId === undefined) return byte(at, 0);
  const end = text(at, leaderId, 0);
  wire.moveBehindBits(target, at, end, 0x80, 1);
  return end + 1;
}

function sizeOf(value: string | undefined): number {
  if (typeof value !== "string") throw invalid();
  return value.length * 3;
}

function lengthOf(value: Uint8Array): number {
  check(wire.isBytes(value));
  return value.length;
}

/** Reserves a frame with `size` bytes of fields, and writes its signature, version and tag. */
function begin(size: number, tag: number): number {
  const start = reserve(size + 8);
  target.view.setInt32(start, 0x7a726166);
  target.view.setInt32(start + 4, 0x74010000 | (tag << 8));
  return start + 7;
}

function reserve(size: number): number {
  if (used + size > target.bytes.length) {
    target = newTarget(Math.max(size, SLAB_BYTES));
    used = 0;
  }
  return used;
}

function take(end: number): Uint8Array {
  const start = used;
  used = end;
  return new Uint8Array(target.memory, start, end - start);
}

function newTarget(size: number): wire.Target & { readonly memory: ArrayBufferLike } {
  const bytes = Buffer.allocUnsafeSlow(size);
  const memory = bytes.buffer;
  markAsUntransferable(memory);
  return { bytes, memory, view: new DataView(memory) };
}

function check(isValid: boolean): void {
  if (!isValid) throw invalid();
}

function invalid(): Error {
  return new Error("the message breaks the schema");
}

const SLAB_BYTES = 64 * 1_024;
let target = newTarget(SLAB_BYTES);
let used = 0;
