// Generated from messages.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "../../runtime/wire/index.ts";
import type {
  Caller,
  Capabilities,
  ClientBatch,
  ClientMessage,
  ClientRequest,
  ClientResponse,
  CloseReason,
  CloseSession,
  ClusterChanged,
  ContinueSession,
  CreateSession,
  Detail,
  EpochBegan,
  FailureCause,
  FinishWork,
  History,
  IdempotencyKey,
  Identity,
  JobKey,
  JobPart,
  KeepAlive,
  KeepAliveResponse,
  LogIndex,
  Member,
  MemberId,
  Members,
  Millis,
  Position,
  Query,
  QueryError,
  QueryFailure,
  QueryFailureInvalidRequest,
  QueryFailureNotLeader,
  QueryFailureOverloaded,
  QueryResponse,
  Refusal,
  RefusalCause,
  RefusalKind,
  RejectionReason,
  RequestError,
  RequestFailure,
  RequestFailureInvalidRequest,
  RequestFailureNotLeader,
  RequestFailureOverloaded,
  RequestFailureUnsupported,
  RequestTrace,
  ServerBatch,
  ServerMessage,
  ServerRequest,
  ServerRequestAck,
  ServiceSchema,
  SessionCloseReason,
  SessionClosed,
  SessionContinued,
  SessionCreated,
  SessionRejected,
  TakeWork,
  Timestamp,
  Unwatch,
  Watch,
  WatchAnswer,
  WatchCredit,
  WatchError,
  WatchRefused,
  WatchesCurrent,
  WorkOutcome,
  WorkOutcomeDone,
  WorkOutcomeFailed,
  WorkRequest,
} from "./messages.ts";

wire.requireCodeFormat(1);

/** Versions of the protocol that this codec supports. */
export type ProtocolVersion = 1 | 2 | 3 | 4 | 5 | 6 | 7;

/** A message, and the version in which it was written. */
export interface DecodedClientMessage {
  readonly version: ProtocolVersion;
  readonly message: ClientMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedServerMessage {
  readonly version: ProtocolVersion;
  readonly message: ServerMessage;
}

/**
 * Encodes and decodes the messages of the family `client`.
 * Writes them in the given version, and reads them in every one.
 */
export function clientMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: ClientMessage) => wire.EncodedFrame;
  readonly decode: (frame: Uint8Array) => ClientMessage;
} {
  return {
    encode: (message) => encodeClientMessage(message, version),
    decode: (frame) => decodeClientMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `server`.
 * Writes them in the given version, and reads them in every one.
 */
export function serverMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: ServerMessage) => wire.EncodedFrame;
  readonly decode: (frame: Uint8Array) => ServerMessage;
} {
  return {
    encode: (message) => encodeServerMessage(message, version),
    decode: (frame) => decodeServerMessage(frame).message,
  };
}

/** The end of the list, map, struct or union that was read last. */
let readEnd = 0;

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeClientMessage(message: ClientMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.openSlab();
  return slab.take(writeClientFrame(slab, message, version));
}

function writeClientFrame(target: wire.Slab, message: ClientMessage, version: ProtocolVersion): number {
  try {
    let end: number;
    switch (version) {
      case 1:
        end = writeClientMessageV1(target, message, 1);
        break;
      case 2:
        end = writeClientMessageV2(target, message, 2);
        break;
      case 3:
        end = writeClientMessageV3(target, message, 3);
        break;
      case 4:
        end = writeClientMessageV4(target, message, 4);
        break;
      case 5:
        end = writeClientMessageV5(target, message, 5);
        break;
      case 6:
        end = writeClientMessageV6(target, message, 6);
        break;
      case 7:
        end = writeClientMessageV7(target, message, 7);
        break;
      default:
        throw wire.unsupportedVersion("version", target.used, version, "1, 2, 3, 4, 5, 6, 7");
    }
    return end;
  } catch (error) {
    throw target.failure(wire.forVersion(error, version));
  }
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV1(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 15 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV1(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2, 16 + wire.stringSizeMax(message.sessionId));
      return writeContinueSessionV1(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4, 35 + wire.bytesSize(message.payload));
      return writeClientRequestV1(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        21 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload),
      );
      return writeQueryV1(target, start, message);
    case "Batch":
    case "RequestTrace":
    case "Watch":
    case "WatchCredit":
    case "Unwatch":
    case "FinishWork":
    case "TakeWork":
    case "GroupWatches":
      throw wire.notInVersion("message.type", target.used + 6, message.type, 1);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function sizeMaxCapabilities(value: Capabilities): number {
  if (!wire.isRecord(value)) return 0;
  let size = 2;
  for (const key in value) size += 4 + wire.stringSizeMax(key) + wire.stringSizeMax(value[key] as string);
  return size;
}

/** Reserves `size` bytes, writes the start of a frame, and returns where the rest begins. */
function beginFrame(target: wire.Slab, version: number, tag: number, size: number): number {
  const start = target.reserve(size);
  wire.setU32(target, start, 0x7a726166);
  target.bytes[start + 4] = 0x74;
  target.bytes[start + 5] = version;
  target.bytes[start + 6] = tag;
  return start + 7;
}

function writeCreateSessionV1(target: wire.Slab, start: number, message: CreateSession): number {
  const capabilities = message.capabilities;
  const capabilitiesEnd = writeCapabilities(target, start, capabilities, "CreateSession.capabilities");
  const nonce = message.nonce;
  wire.writeI64(target, capabilitiesEnd, nonce, "CreateSession.nonce");
  if (nonce === 0n) throw wire.outOfRange("CreateSession.nonce", capabilitiesEnd, nonce, "which is not allowed");
  return capabilitiesEnd + 8;
}

function writeCapabilities(target: wire.Slab, start: number, value: Capabilities, path: string): number {
  if (!wire.isRecord(value)) throw wire.invalidValue(path, start, value, "an object with entries");
  let offset = start + 2;
  let count = 0;
  let key: string | undefined;
  try {
    for (const entryKey in value) {
      if (!wire.hasOwn(value, entryKey)) continue;
      const entryValue = value[entryKey] as string;
      key = entryKey;
      const entryKeyEnd = wire.writeString(target, offset + 2, entryKey, "", offset);
      const entryKeyLength = entryKeyEnd - (offset + 2);
      if (entryKeyLength > 65535) throw wire.tooLarge("", offset, entryKeyLength, "bytes", 65535);
      target.view.setUint16(offset, entryKeyLength);
      const entryValueEnd = wire.writeString(target, entryKeyEnd + 2, entryValue, "", entryKeyEnd);
      const entryValueLength = entryValueEnd - (entryKeyEnd + 2);
      if (entryValueLength > 65535) throw wire.tooLarge("", entryKeyEnd, entryValueLength, "bytes", 65535);
      target.view.setUint16(entryKeyEnd, entryValueLength);
      offset = entryValueEnd;
      count++;
    }
  } catch (error) {
    count = Object.keys(value).length;
    if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
    if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
    throw wire.within(error, wire.entryPath(path, key, count));
  }
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  return offset;
}

function writeContinueSessionV1(target: wire.Slab, start: number, message: ContinueSession): number {
  if (message.seen !== undefined) throw wire.notInVersion("ContinueSession.seen", start, message.seen, 1);
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "ContinueSession.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("ContinueSession.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("ContinueSession.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "ContinueSession.nonce");
  if (nonce === 0n) throw wire.outOfRange("ContinueSession.nonce", sessionIdEnd, nonce, "which is not allowed");
  return sessionIdEnd + 8;
}

function writeKeepAlive(target: wire.Slab, start: number, message: KeepAlive): number {
  const timestamp = message.timestamp;
  wire.writeI53(target, start, timestamp, "KeepAlive.timestamp");
  return start + 8;
}

function writeClientRequestV1(target: wire.Slab, start: number, message: ClientRequest): number {
  if (message.idempotencyKey !== undefined) {
    throw wire.notInVersion("ClientRequest.idempotencyKey", start, message.idempotencyKey, 1);
  }
  if (message.caller !== undefined) throw wire.notInVersion("ClientRequest.caller", start, message.caller, 1);
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ClientRequest.requestId");
  if (requestId < 0) throw wire.outOfRange("ClientRequest.requestId", start, requestId, "the smallest is 0");
  const lowestPendingRequestId = message.lowestPendingRequestId;
  wire.writeI53(target, start + 8, lowestPendingRequestId, "ClientRequest.lowestPendingRequestId");
  if (lowestPendingRequestId < 0) {
    throw wire.outOfRange("ClientRequest.lowestPendingRequestId", start + 8, lowestPendingRequestId, "the smallest is 0");
  }
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, start + 20, payload, "ClientRequest.payload", start + 16);
  const payloadLength = payloadEnd - (start + 20);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("ClientRequest.payload", start + 16, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 16, payloadLength);
  const createdAt = message.createdAt;
  wire.writeI53(target, payloadEnd, createdAt, "ClientRequest.createdAt");
  return payloadEnd + 8;
}

function writeServerRequestAck(target: wire.Slab, start: number, message: ServerRequestAck): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ServerRequestAck.requestId");
  if (requestId < 0) throw wire.outOfRange("ServerRequestAck.requestId", start, requestId, "the smallest is 0");
  return start + 8;
}

function writeCloseSession(target: wire.Slab, start: number, message: CloseSession): number {
  const reason = message.reason;
  target.bytes[start] = tagOfCloseReason(reason, "CloseSession.reason", start);
  return start + 1;
}

function tagOfCloseReason(value: CloseReason, path: string, offset: number): number {
  switch (value) {
    case "ClientShutdown":
      return 1;
    default:
      throw wire.invalidValue(path, offset, value, "a value of CloseReason");
  }
}

function writeQueryV1(target: wire.Slab, start: number, message: Query): number {
  if (message.caller !== undefined) throw wire.notInVersion("Query.caller", start, message.caller, 1);
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "Query.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("Query.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("Query.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, correlationIdEnd + 4, payload, "Query.payload", correlationIdEnd);
  const payloadLength = payloadEnd - (correlationIdEnd + 4);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("Query.payload", correlationIdEnd, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, correlationIdEnd, payloadLength);
  const createdAt = message.createdAt;
  wire.writeI53(target, payloadEnd, createdAt, "Query.createdAt");
  return payloadEnd + 8;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV2(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 20 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV2(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2, 16 + wire.stringSizeMax(message.sessionId));
      return writeContinueSessionV1(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4, 35 + wire.bytesSize(message.payload));
      return writeClientRequestV1(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        21 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload),
      );
      return writeQueryV1(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 9, 7 + sizeMaxClientBatchV2Items(message.items));
      return writeClientBatchV2(target, start, message);
    case "RequestTrace":
      start = beginFrame(target, version, 10, 40);
      return writeRequestTrace(target, start, message);
    case "Watch":
    case "WatchCredit":
    case "Unwatch":
    case "FinishWork":
    case "TakeWork":
    case "GroupWatches":
      throw wire.notInVersion("message.type", target.used + 6, message.type, 2);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function writeCreateSessionV2(target: wire.Slab, start: number, message: CreateSession): number {
  const capabilities = message.capabilities;
  const capabilitiesEnd = writeCapabilities(target, start, capabilities, "CreateSession.capabilities");
  const nonce = message.nonce;
  wire.writeI64(target, capabilitiesEnd, nonce, "CreateSession.nonce");
  if (nonce === 0n) throw wire.outOfRange("CreateSession.nonce", capabilitiesEnd, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  target.bytes[capabilitiesEnd + 8] = sessionTimeout === undefined ? 0 : 1;
  let sessionTimeoutEnd = capabilitiesEnd + 9;
  if (sessionTimeout !== undefined) {
    wire.writeU32(target, capabilitiesEnd + 9, sessionTimeout, "CreateSession.sessionTimeout");
    sessionTimeoutEnd = capabilitiesEnd + 13;
  }
  return sessionTimeoutEnd;
}

function sizeMaxClientBatchV2Items(value: ReadonlyArray<ClientMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerClientMessageV2(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerClientMessageV2(message: ClientMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "CreateSession":
      return 14 + sizeMaxCapabilities(message.capabilities);
    case "ContinueSession":
      return 10 + wire.stringSizeMax(message.sessionId);
    case "KeepAlive":
      return 9;
    case "ClientRequest":
      return 29 + wire.bytesSize(message.payload);
    case "ServerRequestAck":
      return 9;
    case "CloseSession":
      return 2;
    case "ConnectionClosed":
      return 1;
    case "Query":
      return 15 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.payload);
    case "RequestTrace":
      return 34;
    default:
      return 0;
  }
}

function writeClientBatchV2(target: wire.Slab, start: number, message: ClientBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeClientBatchV2Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeClientBatchV2Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ClientMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ClientMessage;
      const elementEnd = writeInnerClientMessageV2(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerClientMessageV2(target: wire.Slab, start: number, message: ClientMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ClientMessage");
    switch (message.type) {
      case "CreateSession":
        target.bytes[start] = 1;
        return writeCreateSessionV2(target, start + 1, message);
      case "ContinueSession":
        target.bytes[start] = 2;
        return writeContinueSessionV1(target, start + 1, message);
      case "KeepAlive":
        target.bytes[start] = 3;
        return writeKeepAlive(target, start + 1, message);
      case "ClientRequest":
        target.bytes[start] = 4;
        return writeClientRequestV1(target, start + 1, message);
      case "ServerRequestAck":
        target.bytes[start] = 5;
        return writeServerRequestAck(target, start + 1, message);
      case "CloseSession":
        target.bytes[start] = 6;
        return writeCloseSession(target, start + 1, message);
      case "ConnectionClosed":
        target.bytes[start] = 7;
        return start + 1;
      case "Query":
        target.bytes[start] = 8;
        return writeQueryV1(target, start + 1, message);
      case "RequestTrace":
        target.bytes[start] = 10;
        return writeRequestTrace(target, start + 1, message);
      case "Watch":
      case "WatchCredit":
      case "Unwatch":
      case "FinishWork":
      case "TakeWork":
      case "GroupWatches":
        throw wire.notInVersion(".type", start, message.type, 2);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRequestTrace(target: wire.Slab, start: number, message: RequestTrace): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestTrace.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestTrace.requestId", start, requestId, "the smallest is 0");
  const traceId = message.traceId;
  wire.writeFixedBytes(target, start + 8, traceId, 16, "RequestTrace.traceId", start + 8);
  const spanId = message.spanId;
  wire.writeFixedBytes(target, start + 24, spanId, 8, "RequestTrace.spanId", start + 24);
  const flags = message.flags;
  wire.writeU8(target, start + 32, flags, "RequestTrace.flags");
  return start + 33;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV3(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 20 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV2(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2,
        17 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen)),
      );
      return writeContinueSessionV3(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4,
        39 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeClientRequestV3(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        23 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeQueryV3(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 9, 7 + sizeMaxClientBatchV3Items(message.items));
      return writeClientBatchV3(target, start, message);
    case "RequestTrace":
      start = beginFrame(target, version, 10, 40);
      return writeRequestTrace(target, start, message);
    case "Watch":
      start = beginFrame(target, version, 11,
        19 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeWatch(target, start, message);
    case "WatchCredit":
      start = beginFrame(target, version, 12, 13);
      return writeWatchCredit(target, start, message);
    case "Unwatch":
      start = beginFrame(target, version, 13, 11);
      return writeUnwatch(target, start, message);
    case "FinishWork":
      start = beginFrame(target, version, 14,
        37 +
        sizeMaxWorkOutcomeV3(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeFinishWorkV3(target, start, message);
    case "TakeWork":
      start = beginFrame(target, version, 15, 27 + wire.stringSizeMax(message.capability));
      return writeTakeWork(target, start, message);
    case "GroupWatches":
      throw wire.notInVersion("message.type", target.used + 6, message.type, 3);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function sizeMaxPosition(value: Position): number {
  if (!wire.isObject(value)) return 0;
  return 16;
}

function writeContinueSessionV3(target: wire.Slab, start: number, message: ContinueSession): number {
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "ContinueSession.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("ContinueSession.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("ContinueSession.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "ContinueSession.nonce");
  if (nonce === 0n) throw wire.outOfRange("ContinueSession.nonce", sessionIdEnd, nonce, "which is not allowed");
  const seen = message.seen;
  target.bytes[sessionIdEnd + 8] = seen === undefined ? 0 : 1;
  let seenEnd = sessionIdEnd + 9;
  if (seen !== undefined) {
    const seenEndField = writePosition(target, sessionIdEnd + 9, seen, "ContinueSession.seen");
    seenEnd = seenEndField;
  }
  return seenEnd;
}

function writePosition(target: wire.Slab, start: number, value: Position, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Position");
  try {
    const epoch = value.epoch;
    wire.writeU53(target, start, epoch, ".epoch");
    const indexField = value.index;
    wire.writeU53(target, start + 8, indexField, ".index");
    return start + 16;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeClientRequestV3(target: wire.Slab, start: number, message: ClientRequest): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ClientRequest.requestId");
  if (requestId < 0) throw wire.outOfRange("ClientRequest.requestId", start, requestId, "the smallest is 0");
  const lowestPendingRequestId = message.lowestPendingRequestId;
  wire.writeI53(target, start + 8, lowestPendingRequestId, "ClientRequest.lowestPendingRequestId");
  if (lowestPendingRequestId < 0) {
    throw wire.outOfRange("ClientRequest.lowestPendingRequestId", start + 8, lowestPendingRequestId, "the smallest is 0");
  }
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, start + 20, payload, "ClientRequest.payload", start + 16);
  const payloadLength = payloadEnd - (start + 20);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("ClientRequest.payload", start + 16, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 16, payloadLength);
  const createdAt = message.createdAt;
  wire.writeI53(target, payloadEnd, createdAt, "ClientRequest.createdAt");
  const idempotencyKey = message.idempotencyKey;
  target.bytes[payloadEnd + 8] = idempotencyKey === undefined ? 0 : 1;
  let idempotencyKeyEnd = payloadEnd + 9;
  if (idempotencyKey !== undefined) {
    const idempotencyKeyEndField = wire.writeString(target, payloadEnd + 10, idempotencyKey, "ClientRequest.idempotencyKey", payloadEnd + 9);
    const idempotencyKeyLength = idempotencyKeyEndField - (payloadEnd + 10);
    if (idempotencyKeyLength > 255) {
      throw wire.tooLarge("ClientRequest.idempotencyKey", payloadEnd + 9, idempotencyKeyLength, "bytes", 255);
    }
    if (idempotencyKeyLength < 1) {
      throw wire.lengthOutOfRange("ClientRequest.idempotencyKey", payloadEnd + 9, idempotencyKeyLength, "the smallest is 1");
    }
    target.bytes[payloadEnd + 9] = idempotencyKeyLength;
    idempotencyKeyEnd = idempotencyKeyEndField;
  }
  const caller = message.caller;
  target.bytes[idempotencyKeyEnd] = caller === undefined ? 0 : 1;
  let callerEnd = idempotencyKeyEnd + 1;
  if (caller !== undefined) {
    const callerEndField = wire.writeString(target, idempotencyKeyEnd + 2, caller, "ClientRequest.caller", idempotencyKeyEnd + 1);
    const callerLength = callerEndField - (idempotencyKeyEnd + 2);
    if (callerLength > 255) {
      throw wire.tooLarge("ClientRequest.caller", idempotencyKeyEnd + 1, callerLength, "bytes", 255);
    }
    target.bytes[idempotencyKeyEnd + 1] = callerLength;
    callerEnd = callerEndField;
  }
  return callerEnd;
}

function writeQueryV3(target: wire.Slab, start: number, message: Query): number {
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "Query.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("Query.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("Query.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, correlationIdEnd + 4, payload, "Query.payload", correlationIdEnd);
  const payloadLength = payloadEnd - (correlationIdEnd + 4);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("Query.payload", correlationIdEnd, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, correlationIdEnd, payloadLength);
  const createdAt = message.createdAt;
  wire.writeI53(target, payloadEnd, createdAt, "Query.createdAt");
  const caller = message.caller;
  target.bytes[payloadEnd + 8] = caller === undefined ? 0 : 1;
  let callerEnd = payloadEnd + 9;
  if (caller !== undefined) {
    const callerEndField = wire.writeString(target, payloadEnd + 10, caller, "Query.caller", payloadEnd + 9);
    const callerLength = callerEndField - (payloadEnd + 10);
    if (callerLength > 255) throw wire.tooLarge("Query.caller", payloadEnd + 9, callerLength, "bytes", 255);
    target.bytes[payloadEnd + 9] = callerLength;
    callerEnd = callerEndField;
  }
  return callerEnd;
}

function sizeMaxClientBatchV3Items(value: ReadonlyArray<ClientMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerClientMessageV3(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerClientMessageV3(message: ClientMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "CreateSession":
      return 14 + sizeMaxCapabilities(message.capabilities);
    case "ContinueSession":
      return (
        11 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen))
      );
    case "KeepAlive":
      return 9;
    case "ClientRequest":
      return (
        33 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "ServerRequestAck":
      return 9;
    case "CloseSession":
      return 2;
    case "ConnectionClosed":
      return 1;
    case "Query":
      return (
        17 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "RequestTrace":
      return 34;
    case "Watch":
      return (
        13 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "WatchCredit":
      return 7;
    case "Unwatch":
      return 5;
    case "FinishWork":
      return (
        31 +
        sizeMaxWorkOutcomeV3(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "TakeWork":
      return 21 + wire.stringSizeMax(message.capability);
    default:
      return 0;
  }
}

function sizeMaxWorkOutcomeV3(value: WorkOutcome): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "Done":
      return 5 + wire.bytesSize(value.result);
    case "Failed":
      return 3 + wire.stringSizeMax(value.problem);
    case "Returned":
      return 1;
    default:
      return 0;
  }
}

function writeClientBatchV3(target: wire.Slab, start: number, message: ClientBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeClientBatchV3Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeClientBatchV3Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ClientMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ClientMessage;
      const elementEnd = writeInnerClientMessageV3(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerClientMessageV3(target: wire.Slab, start: number, message: ClientMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ClientMessage");
    switch (message.type) {
      case "CreateSession":
        target.bytes[start] = 1;
        return writeCreateSessionV2(target, start + 1, message);
      case "ContinueSession":
        target.bytes[start] = 2;
        return writeContinueSessionV3(target, start + 1, message);
      case "KeepAlive":
        target.bytes[start] = 3;
        return writeKeepAlive(target, start + 1, message);
      case "ClientRequest":
        target.bytes[start] = 4;
        return writeClientRequestV3(target, start + 1, message);
      case "ServerRequestAck":
        target.bytes[start] = 5;
        return writeServerRequestAck(target, start + 1, message);
      case "CloseSession":
        target.bytes[start] = 6;
        return writeCloseSession(target, start + 1, message);
      case "ConnectionClosed":
        target.bytes[start] = 7;
        return start + 1;
      case "Query":
        target.bytes[start] = 8;
        return writeQueryV3(target, start + 1, message);
      case "RequestTrace":
        target.bytes[start] = 10;
        return writeRequestTrace(target, start + 1, message);
      case "Watch":
        target.bytes[start] = 11;
        return writeWatch(target, start + 1, message);
      case "WatchCredit":
        target.bytes[start] = 12;
        return writeWatchCredit(target, start + 1, message);
      case "Unwatch":
        target.bytes[start] = 13;
        return writeUnwatch(target, start + 1, message);
      case "FinishWork":
        target.bytes[start] = 14;
        return writeFinishWorkV3(target, start + 1, message);
      case "TakeWork":
        target.bytes[start] = 15;
        return writeTakeWork(target, start + 1, message);
      case "GroupWatches":
        throw wire.notInVersion(".type", start, message.type, 3);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWatch(target: wire.Slab, start: number, message: Watch): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "Watch.watchId");
  const credit = message.credit;
  wire.writeU16(target, start + 4, credit, "Watch.credit");
  if (credit < 1) throw wire.outOfRange("Watch.credit", start + 4, credit, "the smallest is 1");
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, start + 10, payload, "Watch.payload", start + 6);
  const payloadLength = payloadEnd - (start + 10);
  if (payloadLength > 2147483647) throw wire.tooLarge("Watch.payload", start + 6, payloadLength, "bytes", 2147483647);
  wire.setU32(target, start + 6, payloadLength);
  const caller = message.caller;
  target.bytes[payloadEnd] = caller === undefined ? 0 : 1;
  let callerEnd = payloadEnd + 1;
  if (caller !== undefined) {
    const callerEndField = wire.writeString(target, payloadEnd + 2, caller, "Watch.caller", payloadEnd + 1);
    const callerLength = callerEndField - (payloadEnd + 2);
    if (callerLength > 255) throw wire.tooLarge("Watch.caller", payloadEnd + 1, callerLength, "bytes", 255);
    target.bytes[payloadEnd + 1] = callerLength;
    callerEnd = callerEndField;
  }
  return callerEnd;
}

function writeWatchCredit(target: wire.Slab, start: number, message: WatchCredit): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchCredit.watchId");
  const credit = message.credit;
  wire.writeU16(target, start + 4, credit, "WatchCredit.credit");
  if (credit < 1) throw wire.outOfRange("WatchCredit.credit", start + 4, credit, "the smallest is 1");
  return start + 6;
}

function writeUnwatch(target: wire.Slab, start: number, message: Unwatch): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "Unwatch.watchId");
  return start + 4;
}

function writeFinishWorkV3(target: wire.Slab, start: number, message: FinishWork): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "FinishWork.requestId");
  if (requestId < 0) throw wire.outOfRange("FinishWork.requestId", start, requestId, "the smallest is 0");
  const lowestPendingRequestId = message.lowestPendingRequestId;
  wire.writeI53(target, start + 8, lowestPendingRequestId, "FinishWork.lowestPendingRequestId");
  if (lowestPendingRequestId < 0) {
    throw wire.outOfRange("FinishWork.lowestPendingRequestId", start + 8, lowestPendingRequestId, "the smallest is 0");
  }
  const workId = message.workId;
  wire.writeU53(target, start + 16, workId, "FinishWork.workId");
  const attempt = message.attempt;
  wire.writeU32(target, start + 24, attempt, "FinishWork.attempt");
  if (attempt < 1) throw wire.outOfRange("FinishWork.attempt", start + 24, attempt, "the smallest is 1");
  const outcome = message.outcome;
  const outcomeEnd = writeWorkOutcomeV3(target, start + 28, outcome, "FinishWork.outcome");
  const caller = message.caller;
  target.bytes[outcomeEnd] = caller === undefined ? 0 : 1;
  let callerEnd = outcomeEnd + 1;
  if (caller !== undefined) {
    const callerEndField = wire.writeString(target, outcomeEnd + 2, caller, "FinishWork.caller", outcomeEnd + 1);
    const callerLength = callerEndField - (outcomeEnd + 2);
    if (callerLength > 255) throw wire.tooLarge("FinishWork.caller", outcomeEnd + 1, callerLength, "bytes", 255);
    target.bytes[outcomeEnd + 1] = callerLength;
    callerEnd = callerEndField;
  }
  return callerEnd;
}

function writeWorkOutcomeV3(target: wire.Slab, start: number, value: WorkOutcome, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a WorkOutcome");
  try {
    switch (value.type) {
      case "Done":
        target.bytes[start] = 1;
        return writeWorkOutcomeV3Done(target, start + 1, value);
      case "Failed":
        target.bytes[start] = 2;
        return writeWorkOutcomeV3Failed(target, start + 1, value);
      case "Returned":
        target.bytes[start] = 3;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of WorkOutcome");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWorkOutcomeV3Done(target: wire.Slab, start: number, value: WorkOutcomeDone): number {
  const result = value.result;
  const resultEnd = wire.writeBytes(target, start + 4, result, ".result", start);
  const resultLength = resultEnd - (start + 4);
  if (resultLength > 2147483647) throw wire.tooLarge(".result", start, resultLength, "bytes", 2147483647);
  wire.setU32(target, start, resultLength);
  return resultEnd;
}

function writeWorkOutcomeV3Failed(target: wire.Slab, start: number, value: WorkOutcomeFailed): number {
  const problem = value.problem;
  const problemEnd = wire.writeString(target, start + 2, problem, ".problem", start);
  const problemLength = problemEnd - (start + 2);
  if (problemLength > 65535) throw wire.tooLarge(".problem", start, problemLength, "bytes", 65535);
  if (problemLength > 1024) throw wire.lengthOutOfRange(".problem", start, problemLength, "the largest is 1024");
  target.view.setUint16(start, problemLength);
  return problemEnd;
}

function writeTakeWork(target: wire.Slab, start: number, message: TakeWork): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "TakeWork.requestId");
  if (requestId < 0) throw wire.outOfRange("TakeWork.requestId", start, requestId, "the smallest is 0");
  const lowestPendingRequestId = message.lowestPendingRequestId;
  wire.writeI53(target, start + 8, lowestPendingRequestId, "TakeWork.lowestPendingRequestId");
  if (lowestPendingRequestId < 0) {
    throw wire.outOfRange("TakeWork.lowestPendingRequestId", start + 8, lowestPendingRequestId, "the smallest is 0");
  }
  const capability = message.capability;
  const capabilityEnd = wire.writeString(target, start + 18, capability, "TakeWork.capability", start + 16);
  const capabilityLength = capabilityEnd - (start + 18);
  if (capabilityLength > 65535) {
    throw wire.tooLarge("TakeWork.capability", start + 16, capabilityLength, "bytes", 65535);
  }
  target.view.setUint16(start + 16, capabilityLength);
  const countField = message.count;
  wire.writeU16(target, capabilityEnd, countField, "TakeWork.count");
  return capabilityEnd + 2;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV4(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 20 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV2(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2,
        17 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen)),
      );
      return writeContinueSessionV3(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4,
        39 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeClientRequestV3(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        23 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeQueryV3(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 9, 7 + sizeMaxClientBatchV4Items(message.items));
      return writeClientBatchV4(target, start, message);
    case "RequestTrace":
      start = beginFrame(target, version, 10, 40);
      return writeRequestTrace(target, start, message);
    case "Watch":
      start = beginFrame(target, version, 11,
        19 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeWatch(target, start, message);
    case "WatchCredit":
      start = beginFrame(target, version, 12, 13);
      return writeWatchCredit(target, start, message);
    case "Unwatch":
      start = beginFrame(target, version, 13, 11);
      return writeUnwatch(target, start, message);
    case "FinishWork":
      start = beginFrame(target, version, 14,
        37 +
        sizeMaxWorkOutcomeV4(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeFinishWorkV4(target, start, message);
    case "TakeWork":
      start = beginFrame(target, version, 15, 27 + wire.stringSizeMax(message.capability));
      return writeTakeWork(target, start, message);
    case "GroupWatches":
      start = beginFrame(target, version, 16, 7);
      return start;
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function sizeMaxClientBatchV4Items(value: ReadonlyArray<ClientMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerClientMessageV4(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerClientMessageV4(message: ClientMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "CreateSession":
      return 14 + sizeMaxCapabilities(message.capabilities);
    case "ContinueSession":
      return (
        11 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen))
      );
    case "KeepAlive":
      return 9;
    case "ClientRequest":
      return (
        33 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "ServerRequestAck":
      return 9;
    case "CloseSession":
      return 2;
    case "ConnectionClosed":
      return 1;
    case "Query":
      return (
        17 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "RequestTrace":
      return 34;
    case "Watch":
      return (
        13 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "WatchCredit":
      return 7;
    case "Unwatch":
      return 5;
    case "FinishWork":
      return (
        31 +
        sizeMaxWorkOutcomeV4(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "TakeWork":
      return 21 + wire.stringSizeMax(message.capability);
    case "GroupWatches":
      return 1;
    default:
      return 0;
  }
}

function sizeMaxWorkOutcomeV4(value: WorkOutcome): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "Done":
      return 5 + wire.bytesSize(value.result);
    case "Failed":
      return 5 + wire.stringSizeMax(value.problem);
    case "Returned":
      return 1;
    default:
      return 0;
  }
}

function writeClientBatchV4(target: wire.Slab, start: number, message: ClientBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeClientBatchV4Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeClientBatchV4Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ClientMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ClientMessage;
      const elementEnd = writeInnerClientMessageV4(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerClientMessageV4(target: wire.Slab, start: number, message: ClientMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ClientMessage");
    switch (message.type) {
      case "CreateSession":
        target.bytes[start] = 1;
        return writeCreateSessionV2(target, start + 1, message);
      case "ContinueSession":
        target.bytes[start] = 2;
        return writeContinueSessionV3(target, start + 1, message);
      case "KeepAlive":
        target.bytes[start] = 3;
        return writeKeepAlive(target, start + 1, message);
      case "ClientRequest":
        target.bytes[start] = 4;
        return writeClientRequestV3(target, start + 1, message);
      case "ServerRequestAck":
        target.bytes[start] = 5;
        return writeServerRequestAck(target, start + 1, message);
      case "CloseSession":
        target.bytes[start] = 6;
        return writeCloseSession(target, start + 1, message);
      case "ConnectionClosed":
        target.bytes[start] = 7;
        return start + 1;
      case "Query":
        target.bytes[start] = 8;
        return writeQueryV3(target, start + 1, message);
      case "RequestTrace":
        target.bytes[start] = 10;
        return writeRequestTrace(target, start + 1, message);
      case "Watch":
        target.bytes[start] = 11;
        return writeWatch(target, start + 1, message);
      case "WatchCredit":
        target.bytes[start] = 12;
        return writeWatchCredit(target, start + 1, message);
      case "Unwatch":
        target.bytes[start] = 13;
        return writeUnwatch(target, start + 1, message);
      case "FinishWork":
        target.bytes[start] = 14;
        return writeFinishWorkV4(target, start + 1, message);
      case "TakeWork":
        target.bytes[start] = 15;
        return writeTakeWork(target, start + 1, message);
      case "GroupWatches":
        target.bytes[start] = 16;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeFinishWorkV4(target: wire.Slab, start: number, message: FinishWork): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "FinishWork.requestId");
  if (requestId < 0) throw wire.outOfRange("FinishWork.requestId", start, requestId, "the smallest is 0");
  const lowestPendingRequestId = message.lowestPendingRequestId;
  wire.writeI53(target, start + 8, lowestPendingRequestId, "FinishWork.lowestPendingRequestId");
  if (lowestPendingRequestId < 0) {
    throw wire.outOfRange("FinishWork.lowestPendingRequestId", start + 8, lowestPendingRequestId, "the smallest is 0");
  }
  const workId = message.workId;
  wire.writeU53(target, start + 16, workId, "FinishWork.workId");
  const attempt = message.attempt;
  wire.writeU32(target, start + 24, attempt, "FinishWork.attempt");
  if (attempt < 1) throw wire.outOfRange("FinishWork.attempt", start + 24, attempt, "the smallest is 1");
  const outcome = message.outcome;
  const outcomeEnd = writeWorkOutcomeV4(target, start + 28, outcome, "FinishWork.outcome");
  const caller = message.caller;
  target.bytes[outcomeEnd] = caller === undefined ? 0 : 1;
  let callerEnd = outcomeEnd + 1;
  if (caller !== undefined) {
    const callerEndField = wire.writeString(target, outcomeEnd + 2, caller, "FinishWork.caller", outcomeEnd + 1);
    const callerLength = callerEndField - (outcomeEnd + 2);
    if (callerLength > 255) throw wire.tooLarge("FinishWork.caller", outcomeEnd + 1, callerLength, "bytes", 255);
    target.bytes[outcomeEnd + 1] = callerLength;
    callerEnd = callerEndField;
  }
  return callerEnd;
}

function writeWorkOutcomeV4(target: wire.Slab, start: number, value: WorkOutcome, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a WorkOutcome");
  try {
    switch (value.type) {
      case "Done":
        target.bytes[start] = 1;
        return writeWorkOutcomeV4Done(target, start + 1, value);
      case "Failed":
        target.bytes[start] = 2;
        return writeWorkOutcomeV4Failed(target, start + 1, value);
      case "Returned":
        target.bytes[start] = 3;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of WorkOutcome");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWorkOutcomeV4Done(target: wire.Slab, start: number, value: WorkOutcomeDone): number {
  const result = value.result;
  const resultEnd = wire.writeBytes(target, start + 4, result, ".result", start);
  const resultLength = resultEnd - (start + 4);
  if (resultLength > 2147483647) throw wire.tooLarge(".result", start, resultLength, "bytes", 2147483647);
  wire.setU32(target, start, resultLength);
  return resultEnd;
}

function writeWorkOutcomeV4Failed(target: wire.Slab, start: number, value: WorkOutcomeFailed): number {
  const problem = value.problem;
  const problemEnd = wire.writeString(target, start + 2, problem, ".problem", start);
  const problemLength = problemEnd - (start + 2);
  if (problemLength > 65535) throw wire.tooLarge(".problem", start, problemLength, "bytes", 65535);
  if (problemLength > 1024) throw wire.lengthOutOfRange(".problem", start, problemLength, "the largest is 1024");
  target.view.setUint16(start, problemLength);
  const cause = value.cause;
  target.bytes[problemEnd] = cause === undefined ? 0 : 1;
  let causeEnd = problemEnd + 1;
  if (cause !== undefined) {
    target.bytes[problemEnd + 1] = tagOfFailureCause(cause, ".cause", problemEnd + 1);
    causeEnd = problemEnd + 2;
  }
  return causeEnd;
}

function tagOfFailureCause(value: FailureCause, path: string, offset: number): number {
  switch (value) {
    case "Handler":
      return 1;
    case "Version":
      return 2;
    default:
      throw wire.invalidValue(path, offset, value, "a value of FailureCause");
  }
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV5(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 20 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV2(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2,
        17 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen)),
      );
      return writeContinueSessionV3(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4,
        39 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeClientRequestV3(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        23 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeQueryV3(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 9, 7 + sizeMaxClientBatchV5Items(message.items));
      return writeClientBatchV5(target, start, message);
    case "RequestTrace":
      start = beginFrame(target, version, 10, 40);
      return writeRequestTrace(target, start, message);
    case "Watch":
      start = beginFrame(target, version, 11,
        19 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeWatch(target, start, message);
    case "WatchCredit":
      start = beginFrame(target, version, 12, 13);
      return writeWatchCredit(target, start, message);
    case "Unwatch":
      start = beginFrame(target, version, 13, 11);
      return writeUnwatch(target, start, message);
    case "FinishWork":
      start = beginFrame(target, version, 14,
        37 +
        sizeMaxWorkOutcomeV4(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeFinishWorkV4(target, start, message);
    case "TakeWork":
      start = beginFrame(target, version, 15, 27 + wire.stringSizeMax(message.capability));
      return writeTakeWork(target, start, message);
    case "GroupWatches":
      start = beginFrame(target, version, 16, 7);
      return start;
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function sizeMaxClientBatchV5Items(value: ReadonlyArray<ClientMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerClientMessageV5(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerClientMessageV5(message: ClientMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "CreateSession":
      return 14 + sizeMaxCapabilities(message.capabilities);
    case "ContinueSession":
      return (
        11 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen))
      );
    case "KeepAlive":
      return 9;
    case "ClientRequest":
      return (
        33 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "ServerRequestAck":
      return 9;
    case "CloseSession":
      return 2;
    case "ConnectionClosed":
      return 1;
    case "Query":
      return (
        17 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "RequestTrace":
      return 34;
    case "Watch":
      return (
        13 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "WatchCredit":
      return 7;
    case "Unwatch":
      return 5;
    case "FinishWork":
      return (
        31 +
        sizeMaxWorkOutcomeV4(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "TakeWork":
      return 21 + wire.stringSizeMax(message.capability);
    case "GroupWatches":
      return 1;
    default:
      return 0;
  }
}

function writeClientBatchV5(target: wire.Slab, start: number, message: ClientBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeClientBatchV5Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeClientBatchV5Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ClientMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ClientMessage;
      const elementEnd = writeInnerClientMessageV5(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerClientMessageV5(target: wire.Slab, start: number, message: ClientMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ClientMessage");
    switch (message.type) {
      case "CreateSession":
        target.bytes[start] = 1;
        return writeCreateSessionV2(target, start + 1, message);
      case "ContinueSession":
        target.bytes[start] = 2;
        return writeContinueSessionV3(target, start + 1, message);
      case "KeepAlive":
        target.bytes[start] = 3;
        return writeKeepAlive(target, start + 1, message);
      case "ClientRequest":
        target.bytes[start] = 4;
        return writeClientRequestV3(target, start + 1, message);
      case "ServerRequestAck":
        target.bytes[start] = 5;
        return writeServerRequestAck(target, start + 1, message);
      case "CloseSession":
        target.bytes[start] = 6;
        return writeCloseSession(target, start + 1, message);
      case "ConnectionClosed":
        target.bytes[start] = 7;
        return start + 1;
      case "Query":
        target.bytes[start] = 8;
        return writeQueryV3(target, start + 1, message);
      case "RequestTrace":
        target.bytes[start] = 10;
        return writeRequestTrace(target, start + 1, message);
      case "Watch":
        target.bytes[start] = 11;
        return writeWatch(target, start + 1, message);
      case "WatchCredit":
        target.bytes[start] = 12;
        return writeWatchCredit(target, start + 1, message);
      case "Unwatch":
        target.bytes[start] = 13;
        return writeUnwatch(target, start + 1, message);
      case "FinishWork":
        target.bytes[start] = 14;
        return writeFinishWorkV4(target, start + 1, message);
      case "TakeWork":
        target.bytes[start] = 15;
        return writeTakeWork(target, start + 1, message);
      case "GroupWatches":
        target.bytes[start] = 16;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV6(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 20 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV2(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2,
        17 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen)),
      );
      return writeContinueSessionV3(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4,
        39 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeClientRequestV3(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        23 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeQueryV3(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 9, 7 + sizeMaxClientBatchV6Items(message.items));
      return writeClientBatchV6(target, start, message);
    case "RequestTrace":
      start = beginFrame(target, version, 10, 40);
      return writeRequestTrace(target, start, message);
    case "Watch":
      start = beginFrame(target, version, 11,
        19 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeWatch(target, start, message);
    case "WatchCredit":
      start = beginFrame(target, version, 12, 13);
      return writeWatchCredit(target, start, message);
    case "Unwatch":
      start = beginFrame(target, version, 13, 11);
      return writeUnwatch(target, start, message);
    case "FinishWork":
      start = beginFrame(target, version, 14,
        37 +
        sizeMaxWorkOutcomeV6(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeFinishWorkV6(target, start, message);
    case "TakeWork":
      start = beginFrame(target, version, 15, 27 + wire.stringSizeMax(message.capability));
      return writeTakeWork(target, start, message);
    case "GroupWatches":
      start = beginFrame(target, version, 16, 7);
      return start;
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function sizeMaxClientBatchV6Items(value: ReadonlyArray<ClientMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerClientMessageV6(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerClientMessageV6(message: ClientMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "CreateSession":
      return 14 + sizeMaxCapabilities(message.capabilities);
    case "ContinueSession":
      return (
        11 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen))
      );
    case "KeepAlive":
      return 9;
    case "ClientRequest":
      return (
        33 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "ServerRequestAck":
      return 9;
    case "CloseSession":
      return 2;
    case "ConnectionClosed":
      return 1;
    case "Query":
      return (
        17 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "RequestTrace":
      return 34;
    case "Watch":
      return (
        13 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "WatchCredit":
      return 7;
    case "Unwatch":
      return 5;
    case "FinishWork":
      return (
        31 +
        sizeMaxWorkOutcomeV6(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "TakeWork":
      return 21 + wire.stringSizeMax(message.capability);
    case "GroupWatches":
      return 1;
    default:
      return 0;
  }
}

function sizeMaxWorkOutcomeV6(value: WorkOutcome): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "Done":
      return 5 + wire.bytesSize(value.result);
    case "Failed":
      return 7 + wire.stringSizeMax(value.problem);
    case "Returned":
      return 1;
    default:
      return 0;
  }
}

function writeClientBatchV6(target: wire.Slab, start: number, message: ClientBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeClientBatchV6Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeClientBatchV6Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ClientMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ClientMessage;
      const elementEnd = writeInnerClientMessageV6(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerClientMessageV6(target: wire.Slab, start: number, message: ClientMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ClientMessage");
    switch (message.type) {
      case "CreateSession":
        target.bytes[start] = 1;
        return writeCreateSessionV2(target, start + 1, message);
      case "ContinueSession":
        target.bytes[start] = 2;
        return writeContinueSessionV3(target, start + 1, message);
      case "KeepAlive":
        target.bytes[start] = 3;
        return writeKeepAlive(target, start + 1, message);
      case "ClientRequest":
        target.bytes[start] = 4;
        return writeClientRequestV3(target, start + 1, message);
      case "ServerRequestAck":
        target.bytes[start] = 5;
        return writeServerRequestAck(target, start + 1, message);
      case "CloseSession":
        target.bytes[start] = 6;
        return writeCloseSession(target, start + 1, message);
      case "ConnectionClosed":
        target.bytes[start] = 7;
        return start + 1;
      case "Query":
        target.bytes[start] = 8;
        return writeQueryV3(target, start + 1, message);
      case "RequestTrace":
        target.bytes[start] = 10;
        return writeRequestTrace(target, start + 1, message);
      case "Watch":
        target.bytes[start] = 11;
        return writeWatch(target, start + 1, message);
      case "WatchCredit":
        target.bytes[start] = 12;
        return writeWatchCredit(target, start + 1, message);
      case "Unwatch":
        target.bytes[start] = 13;
        return writeUnwatch(target, start + 1, message);
      case "FinishWork":
        target.bytes[start] = 14;
        return writeFinishWorkV6(target, start + 1, message);
      case "TakeWork":
        target.bytes[start] = 15;
        return writeTakeWork(target, start + 1, message);
      case "GroupWatches":
        target.bytes[start] = 16;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeFinishWorkV6(target: wire.Slab, start: number, message: FinishWork): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "FinishWork.requestId");
  if (requestId < 0) throw wire.outOfRange("FinishWork.requestId", start, requestId, "the smallest is 0");
  const lowestPendingRequestId = message.lowestPendingRequestId;
  wire.writeI53(target, start + 8, lowestPendingRequestId, "FinishWork.lowestPendingRequestId");
  if (lowestPendingRequestId < 0) {
    throw wire.outOfRange("FinishWork.lowestPendingRequestId", start + 8, lowestPendingRequestId, "the smallest is 0");
  }
  const workId = message.workId;
  wire.writeU53(target, start + 16, workId, "FinishWork.workId");
  const attempt = message.attempt;
  wire.writeU32(target, start + 24, attempt, "FinishWork.attempt");
  if (attempt < 1) throw wire.outOfRange("FinishWork.attempt", start + 24, attempt, "the smallest is 1");
  const outcome = message.outcome;
  const outcomeEnd = writeWorkOutcomeV6(target, start + 28, outcome, "FinishWork.outcome");
  const caller = message.caller;
  target.bytes[outcomeEnd] = caller === undefined ? 0 : 1;
  let callerEnd = outcomeEnd + 1;
  if (caller !== undefined) {
    const callerEndField = wire.writeString(target, outcomeEnd + 2, caller, "FinishWork.caller", outcomeEnd + 1);
    const callerLength = callerEndField - (outcomeEnd + 2);
    if (callerLength > 255) throw wire.tooLarge("FinishWork.caller", outcomeEnd + 1, callerLength, "bytes", 255);
    target.bytes[outcomeEnd + 1] = callerLength;
    callerEnd = callerEndField;
  }
  return callerEnd;
}

function writeWorkOutcomeV6(target: wire.Slab, start: number, value: WorkOutcome, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a WorkOutcome");
  try {
    switch (value.type) {
      case "Done":
        target.bytes[start] = 1;
        return writeWorkOutcomeV6Done(target, start + 1, value);
      case "Failed":
        target.bytes[start] = 2;
        return writeWorkOutcomeV6Failed(target, start + 1, value);
      case "Returned":
        target.bytes[start] = 3;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of WorkOutcome");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWorkOutcomeV6Done(target: wire.Slab, start: number, value: WorkOutcomeDone): number {
  const result = value.result;
  const resultEnd = wire.writeBytes(target, start + 4, result, ".result", start);
  const resultLength = resultEnd - (start + 4);
  if (resultLength > 2147483647) throw wire.tooLarge(".result", start, resultLength, "bytes", 2147483647);
  wire.setU32(target, start, resultLength);
  return resultEnd;
}

function writeWorkOutcomeV6Failed(target: wire.Slab, start: number, value: WorkOutcomeFailed): number {
  const problem = value.problem;
  const problemEnd = wire.writeString(target, start + 2, problem, ".problem", start);
  const problemLength = problemEnd - (start + 2);
  if (problemLength > 65535) throw wire.tooLarge(".problem", start, problemLength, "bytes", 65535);
  if (problemLength > 1024) throw wire.lengthOutOfRange(".problem", start, problemLength, "the largest is 1024");
  target.view.setUint16(start, problemLength);
  const cause = value.cause;
  target.bytes[problemEnd] = cause === undefined ? 0 : 1;
  let causeEnd = problemEnd + 1;
  if (cause !== undefined) {
    target.bytes[problemEnd + 1] = tagOfFailureCause(cause, ".cause", problemEnd + 1);
    causeEnd = problemEnd + 2;
  }
  const isResultInvalid = value.isResultInvalid;
  target.bytes[causeEnd] = isResultInvalid === undefined ? 0 : 1;
  let isResultInvalidEnd = causeEnd + 1;
  if (isResultInvalid !== undefined) {
    wire.writeBool(target, causeEnd + 1, isResultInvalid, ".isResultInvalid");
    isResultInvalidEnd = causeEnd + 2;
  }
  return isResultInvalidEnd;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeClientMessageV7(target: wire.Slab, message: ClientMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ClientMessage");
  switch (message.type) {
    case "CreateSession":
      start = beginFrame(target, version, 1, 20 + sizeMaxCapabilities(message.capabilities));
      return writeCreateSessionV2(target, start, message);
    case "ContinueSession":
      start = beginFrame(target, version, 2,
        17 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen)),
      );
      return writeContinueSessionV3(target, start, message);
    case "KeepAlive":
      start = beginFrame(target, version, 3, 15);
      return writeKeepAlive(target, start, message);
    case "ClientRequest":
      start = beginFrame(target, version, 4,
        39 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeClientRequestV3(target, start, message);
    case "ServerRequestAck":
      start = beginFrame(target, version, 5, 15);
      return writeServerRequestAck(target, start, message);
    case "CloseSession":
      start = beginFrame(target, version, 6, 8);
      return writeCloseSession(target, start, message);
    case "ConnectionClosed":
      start = beginFrame(target, version, 7, 7);
      return start;
    case "Query":
      start = beginFrame(target, version, 8,
        23 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeQueryV3(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 9, 7 + sizeMaxClientBatchV7Items(message.items));
      return writeClientBatchV7(target, start, message);
    case "RequestTrace":
      start = beginFrame(target, version, 10, 40);
      return writeRequestTrace(target, start, message);
    case "Watch":
      start = beginFrame(target, version, 11,
        19 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeWatch(target, start, message);
    case "WatchCredit":
      start = beginFrame(target, version, 12, 13);
      return writeWatchCredit(target, start, message);
    case "Unwatch":
      start = beginFrame(target, version, 13, 11);
      return writeUnwatch(target, start, message);
    case "FinishWork":
      start = beginFrame(target, version, 14,
        37 +
        sizeMaxWorkOutcomeV6(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller)),
      );
      return writeFinishWorkV6(target, start, message);
    case "TakeWork":
      start = beginFrame(target, version, 15, 27 + wire.stringSizeMax(message.capability));
      return writeTakeWork(target, start, message);
    case "GroupWatches":
      start = beginFrame(target, version, 16, 7);
      return start;
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ClientMessage");
  }
}

function sizeMaxClientBatchV7Items(value: ReadonlyArray<ClientMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerClientMessageV7(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerClientMessageV7(message: ClientMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "CreateSession":
      return 14 + sizeMaxCapabilities(message.capabilities);
    case "ContinueSession":
      return (
        11 +
        wire.stringSizeMax(message.sessionId) +
        (message.seen === undefined ? 0 : sizeMaxPosition(message.seen))
      );
    case "KeepAlive":
      return 9;
    case "ClientRequest":
      return (
        33 +
        wire.bytesSize(message.payload) +
        (message.idempotencyKey === undefined ? 0 : wire.stringSizeMax(message.idempotencyKey)) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "ServerRequestAck":
      return 9;
    case "CloseSession":
      return 2;
    case "ConnectionClosed":
      return 1;
    case "Query":
      return (
        17 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "RequestTrace":
      return 34;
    case "Watch":
      return (
        13 +
        wire.bytesSize(message.payload) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "WatchCredit":
      return 7;
    case "Unwatch":
      return 5;
    case "FinishWork":
      return (
        31 +
        sizeMaxWorkOutcomeV6(message.outcome) +
        (message.caller === undefined ? 0 : wire.stringSizeMax(message.caller))
      );
    case "TakeWork":
      return 21 + wire.stringSizeMax(message.capability);
    case "GroupWatches":
      return 1;
    default:
      return 0;
  }
}

function writeClientBatchV7(target: wire.Slab, start: number, message: ClientBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeClientBatchV7Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeClientBatchV7Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ClientMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ClientMessage;
      const elementEnd = writeInnerClientMessageV7(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerClientMessageV7(target: wire.Slab, start: number, message: ClientMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ClientMessage");
    switch (message.type) {
      case "CreateSession":
        target.bytes[start] = 1;
        return writeCreateSessionV2(target, start + 1, message);
      case "ContinueSession":
        target.bytes[start] = 2;
        return writeContinueSessionV3(target, start + 1, message);
      case "KeepAlive":
        target.bytes[start] = 3;
        return writeKeepAlive(target, start + 1, message);
      case "ClientRequest":
        target.bytes[start] = 4;
        return writeClientRequestV3(target, start + 1, message);
      case "ServerRequestAck":
        target.bytes[start] = 5;
        return writeServerRequestAck(target, start + 1, message);
      case "CloseSession":
        target.bytes[start] = 6;
        return writeCloseSession(target, start + 1, message);
      case "ConnectionClosed":
        target.bytes[start] = 7;
        return start + 1;
      case "Query":
        target.bytes[start] = 8;
        return writeQueryV3(target, start + 1, message);
      case "RequestTrace":
        target.bytes[start] = 10;
        return writeRequestTrace(target, start + 1, message);
      case "Watch":
        target.bytes[start] = 11;
        return writeWatch(target, start + 1, message);
      case "WatchCredit":
        target.bytes[start] = 12;
        return writeWatchCredit(target, start + 1, message);
      case "Unwatch":
        target.bytes[start] = 13;
        return writeUnwatch(target, start + 1, message);
      case "FinishWork":
        target.bytes[start] = 14;
        return writeFinishWorkV6(target, start + 1, message);
      case "TakeWork":
        target.bytes[start] = 15;
        return writeTakeWork(target, start + 1, message);
      case "GroupWatches":
        target.bytes[start] = 16;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeClientMessageInto(
  message: ClientMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  const slab = wire.openSlabIn(target, offset);
  return slab.endIn(writeClientFrame(slab, message, version), target, offset);
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeClientMessage`.
 */
export function byteLengthOfClientMessage(message: ClientMessage, version: ProtocolVersion): number {
  const slab = wire.openSlab();
  return slab.measure(writeClientFrame(slab, message, version));
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeClientMessage(frame: Uint8Array): DecodedClientMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readClientMessageV1(frame, 6, frame.length) };
  if (version === 2) return { version: 2, message: readClientMessageV2(frame, 6, frame.length) };
  if (version === 3) return { version: 3, message: readClientMessageV3(frame, 6, frame.length) };
  if (version === 4) return { version: 4, message: readClientMessageV4(frame, 6, frame.length) };
  if (version === 5) return { version: 5, message: readClientMessageV5(frame, 6, frame.length) };
  if (version === 6) return { version: 6, message: readClientMessageV6(frame, 6, frame.length) };
  return { version: 7, message: readClientMessageV7(frame, 6, frame.length) };
}

function readHeader(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < 5) throw wire.truncatedValue("frame.signature", start, end, 5);
  if (wire.readU32(bytes, start) !== 0x7a726166 || wire.readU8(bytes, start + 4) !== 0x74) {
    throw wire.badSignature(wire.readBytes(bytes, start, start + 5), "7a 72 61 66 74");
  }
  if (end - start - 5 < 1) throw wire.truncatedValue("frame.version", start + 5, end, 1);
  const version = wire.readU8(bytes, start + 5);
  switch (version) {
    case 1:
      return 1;
    case 2:
      return 2;
    case 3:
      return 3;
    case 4:
      return 4;
    case 5:
      return 5;
    case 6:
      return 6;
    case 7:
      return 7;
    default:
      throw wire.unsupportedVersion("frame.version", start + 5, version, "1, 2, 3, 4, 5, 6, 7");
  }
}

function readClientMessageV1(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV1(bytes, start + 1, end);
    case 2:
      return readContinueSessionV1(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV1(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV1(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readCreateSessionV1(bytes: Uint8Array, start: number, end: number): CreateSession {
  const capabilities = readCapabilities(bytes, start, end, "CreateSession.capabilities");
  const capabilitiesEnd = readEnd;
  if (end - capabilitiesEnd < 8) throw wire.truncatedValue("CreateSession.nonce", capabilitiesEnd, end, 8);
  const nonce = wire.readI64(bytes, capabilitiesEnd);
  if (nonce === 0n) throw wire.outOfRange("CreateSession.nonce", capabilitiesEnd, nonce, "which is not allowed");
  return { type: "CreateSession", capabilities, nonce, sessionTimeout: undefined };
}

function readCapabilities(bytes: Uint8Array, start: number, end: number, path: string): Capabilities {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 4;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const recentKeys = wire.keysForMap();
  const entries = wire.newMap<string>();
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    let key: string | undefined;
    try {
      if (end - offset < 2) throw wire.truncatedValue("", offset, end, 2);
      const entryKeyLength = wire.readU16(bytes, offset);
      const entryKeyEnd = offset + 2 + entryKeyLength;
      if (entryKeyEnd > end) throw wire.truncatedValue("", offset, end, entryKeyEnd - offset);
      const entryKey = wire.readKey(bytes, offset + 2, entryKeyEnd, "", offset, recentKeys);
      key = entryKey;
      offset = entryKeyEnd;
      if (end - offset < 2) throw wire.truncatedValue("", offset, end, 2);
      const entryValueLength = wire.readU16(bytes, offset);
      const entryValueEnd = offset + 2 + entryValueLength;
      if (entryValueEnd > end) throw wire.truncatedValue("", offset, end, entryValueEnd - offset);
      const entryValue = wire.readString(bytes, offset + 2, entryValueEnd, "", offset);
      entries[key] = entryValue;
      offset = entryValueEnd;
    } catch (error) {
      throw wire.within(error, wire.entryPath(path, key, index));
    }
  }
  wire.endMap(entries, count, path, start);
  readEnd = offset;
  return entries;
}

function readContinueSessionV1(bytes: Uint8Array, start: number, end: number): ContinueSession {
  if (end - start < 1) throw wire.truncatedValue("ContinueSession.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 8) {
    throw wire.truncated("ContinueSession", start, end, { sessionId: sessionIdEnd - start, nonce: 8 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "ContinueSession.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("ContinueSession.nonce", sessionIdEnd, nonce, "which is not allowed");
  return { type: "ContinueSession", sessionId, nonce, seen: undefined };
}

function readKeepAlive(bytes: Uint8Array, start: number, end: number): KeepAlive {
  if (end - start < 8) throw wire.truncatedValue("KeepAlive.timestamp", start, end, 8);
  const timestamp = wire.readI53(bytes, start, "KeepAlive.timestamp");
  return { type: "KeepAlive", timestamp };
}

function readClientRequestV1(bytes: Uint8Array, start: number, end: number): ClientRequest {
  if (end - start < 20) {
    throw wire.truncated("ClientRequest", start, end, { requestId: 8, lowestPendingRequestId: 8, payload: 4 });
  }
  const requestId = wire.readI53(bytes, start, "ClientRequest.requestId");
  const lowestPendingRequestId = wire.readI53(bytes, start + 8, "ClientRequest.lowestPendingRequestId");
  const payloadLength = wire.readI32(bytes, start + 16);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("ClientRequest.payload", start + 16, payloadLength, "the smallest is 0");
  }
  const payloadEnd = start + 20 + payloadLength;
  if (end - payloadEnd < 8) {
    throw wire.truncated("ClientRequest", start + 16, end, { payload: payloadEnd - start - 16, createdAt: 8 });
  }
  const payload = wire.readBytes(bytes, start + 20, payloadEnd);
  const createdAt = wire.readI53(bytes, payloadEnd, "ClientRequest.createdAt");
  return { type: "ClientRequest", requestId, lowestPendingRequestId, payload, createdAt, idempotencyKey: undefined, caller: undefined };
}

function readServerRequestAck(bytes: Uint8Array, start: number, end: number): ServerRequestAck {
  if (end - start < 8) throw wire.truncatedValue("ServerRequestAck.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "ServerRequestAck.requestId");
  return { type: "ServerRequestAck", requestId };
}

function readCloseSession(bytes: Uint8Array, start: number, end: number): CloseSession {
  if (end - start < 1) throw wire.truncatedValue("CloseSession.reason", start, end, 1);
  const reasonNumber = wire.readU8(bytes, start);
  const reason = readCloseReason(reasonNumber, "CloseSession.reason", start);
  return { type: "CloseSession", reason };
}

function readCloseReason(tag: number, path: string, offset: number): CloseReason {
  switch (tag) {
    case 1:
      return "ClientShutdown";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "CloseReason");
  }
}

function readQueryV1(bytes: Uint8Array, start: number, end: number): Query {
  if (end - start < 2) throw wire.truncatedValue("Query.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (end - correlationIdEnd < 4) {
    throw wire.truncated("Query", start, end, { correlationId: correlationIdEnd - start, payload: 4 });
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "Query.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("Query.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const payloadLength = wire.readI32(bytes, correlationIdEnd);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("Query.payload", correlationIdEnd, payloadLength, "the smallest is 0");
  }
  const payloadEnd = correlationIdEnd + 4 + payloadLength;
  if (end - payloadEnd < 8) {
    throw wire.truncated("Query", correlationIdEnd, end, { payload: payloadEnd - correlationIdEnd, createdAt: 8 });
  }
  const payload = wire.readBytes(bytes, correlationIdEnd + 4, payloadEnd);
  const createdAt = wire.readI53(bytes, payloadEnd, "Query.createdAt");
  return { type: "Query", correlationId, payload, createdAt, caller: undefined };
}

function readClientMessageV2(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV2(bytes, start + 1, end);
    case 2:
      return readContinueSessionV1(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV1(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV1(bytes, start + 1, end);
    case 9:
      return readClientBatchV2(bytes, start + 1, end);
    case 10:
      return readRequestTrace(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readCreateSessionV2(bytes: Uint8Array, start: number, end: number): CreateSession {
  const capabilities = readCapabilities(bytes, start, end, "CreateSession.capabilities");
  const capabilitiesEnd = readEnd;
  if (end - capabilitiesEnd < 9) {
    throw wire.truncated("CreateSession", capabilitiesEnd, end, { nonce: 8, sessionTimeout: 1 });
  }
  const nonce = wire.readI64(bytes, capabilitiesEnd);
  if (nonce === 0n) throw wire.outOfRange("CreateSession.nonce", capabilitiesEnd, nonce, "which is not allowed");
  const sessionTimeoutFlag = wire.readBool(bytes, capabilitiesEnd + 8, "CreateSession.sessionTimeout");
  let sessionTimeout: Millis | undefined;
  if (sessionTimeoutFlag) {
    if (end - capabilitiesEnd - 9 < 4) {
      throw wire.truncatedValue("CreateSession.sessionTimeout", capabilitiesEnd + 9, end, 4);
    }
    sessionTimeout = wire.readU32(bytes, capabilitiesEnd + 9);
  }
  return { type: "CreateSession", capabilities, nonce, sessionTimeout };
}

function readClientBatchV2(bytes: Uint8Array, start: number, end: number): ClientBatch {
  const items = readClientBatchV2Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readClientBatchV2Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ClientMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ClientMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerClientMessageV2(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerClientMessageV2(bytes: Uint8Array, start: number, end: number, path: string): ClientMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readCreateSessionV2(bytes, start + 1, end);
      case 2:
        return readContinueSessionV1(bytes, start + 1, end);
      case 3:
        return readKeepAlive(bytes, start + 1, end);
      case 4:
        return readClientRequestV1(bytes, start + 1, end);
      case 5:
        return readServerRequestAck(bytes, start + 1, end);
      case 6:
        return readCloseSession(bytes, start + 1, end);
      case 7:
        return { type: "ConnectionClosed" };
      case 8:
        return readQueryV1(bytes, start + 1, end);
      case 10:
        return readRequestTrace(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRequestTrace(bytes: Uint8Array, start: number, end: number): RequestTrace {
  if (end - start < 33) {
    throw wire.truncated("RequestTrace", start, end, { requestId: 8, traceId: 16, spanId: 8, flags: 1 });
  }
  const requestId = wire.readI53(bytes, start, "RequestTrace.requestId");
  const traceId = wire.readBytes(bytes, start + 8, start + 24);
  const spanId = wire.readBytes(bytes, start + 24, start + 32);
  const flags = wire.readU8(bytes, start + 32);
  return { type: "RequestTrace", requestId, traceId, spanId, flags };
}

function readClientMessageV3(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV2(bytes, start + 1, end);
    case 2:
      return readContinueSessionV3(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV3(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV3(bytes, start + 1, end);
    case 9:
      return readClientBatchV3(bytes, start + 1, end);
    case 10:
      return readRequestTrace(bytes, start + 1, end);
    case 11:
      return readWatch(bytes, start + 1, end);
    case 12:
      return readWatchCredit(bytes, start + 1, end);
    case 13:
      return readUnwatch(bytes, start + 1, end);
    case 14:
      return readFinishWorkV3(bytes, start + 1, end);
    case 15:
      return readTakeWork(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readContinueSessionV3(bytes: Uint8Array, start: number, end: number): ContinueSession {
  if (end - start < 1) throw wire.truncatedValue("ContinueSession.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 9) {
    throw wire.truncated("ContinueSession", start, end, { sessionId: sessionIdEnd - start, nonce: 8, seen: 1 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "ContinueSession.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("ContinueSession.nonce", sessionIdEnd, nonce, "which is not allowed");
  const seenFlag = wire.readBool(bytes, sessionIdEnd + 8, "ContinueSession.seen");
  let seen: Position | undefined;
  if (seenFlag) {
    seen = readPosition(bytes, sessionIdEnd + 9, end, "ContinueSession.seen");
  }
  return { type: "ContinueSession", sessionId, nonce, seen };
}

function readPosition(bytes: Uint8Array, start: number, end: number, path: string): Position {
  try {
    if (end - start < 16) throw wire.truncated("", start, end, { epoch: 8, index: 8 });
    const epoch = wire.readU53(bytes, start, ".epoch");
    const index = wire.readU53(bytes, start + 8, ".index");
    readEnd = start + 16;
    return { epoch, index };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readClientRequestV3(bytes: Uint8Array, start: number, end: number): ClientRequest {
  if (end - start < 20) {
    throw wire.truncated("ClientRequest", start, end, { requestId: 8, lowestPendingRequestId: 8, payload: 4 });
  }
  const requestId = wire.readI53(bytes, start, "ClientRequest.requestId");
  const lowestPendingRequestId = wire.readI53(bytes, start + 8, "ClientRequest.lowestPendingRequestId");
  const payloadLength = wire.readI32(bytes, start + 16);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("ClientRequest.payload", start + 16, payloadLength, "the smallest is 0");
  }
  const payloadEnd = start + 20 + payloadLength;
  if (end - payloadEnd < 9) {
    throw wire.truncated("ClientRequest", start + 16, end, { payload: payloadEnd - start - 16, createdAt: 8, idempotencyKey: 1 });
  }
  const payload = wire.readBytes(bytes, start + 20, payloadEnd);
  const createdAt = wire.readI53(bytes, payloadEnd, "ClientRequest.createdAt");
  const idempotencyKeyFlag = wire.readBool(bytes, payloadEnd + 8, "ClientRequest.idempotencyKey");
  let idempotencyKey: IdempotencyKey | undefined;
  let idempotencyKeyEnd = payloadEnd + 9;
  if (idempotencyKeyFlag) {
    if (end - payloadEnd - 9 < 1) throw wire.truncatedValue("ClientRequest.idempotencyKey", payloadEnd + 9, end, 1);
    const idempotencyKeyValueLength = wire.readU8(bytes, payloadEnd + 9);
    const idempotencyKeyValueEnd = payloadEnd + 10 + idempotencyKeyValueLength;
    if (idempotencyKeyValueEnd > end) {
      throw wire.truncatedValue("ClientRequest.idempotencyKey", payloadEnd + 9, end, idempotencyKeyValueEnd - payloadEnd - 9);
    }
    idempotencyKey = wire.readString(bytes, payloadEnd + 10, idempotencyKeyValueEnd, "ClientRequest.idempotencyKey", payloadEnd + 9);
    if (idempotencyKeyValueLength < 1) {
      throw wire.lengthOutOfRange("ClientRequest.idempotencyKey", payloadEnd + 9, idempotencyKeyValueLength, "the smallest is 1");
    }
    idempotencyKeyEnd = idempotencyKeyValueEnd;
  }
  if (end - idempotencyKeyEnd < 1) throw wire.truncatedValue("ClientRequest.caller", idempotencyKeyEnd, end, 1);
  const callerFlag = wire.readBool(bytes, idempotencyKeyEnd, "ClientRequest.caller");
  let caller: Caller | undefined;
  if (callerFlag) {
    if (end - idempotencyKeyEnd - 1 < 1) {
      throw wire.truncatedValue("ClientRequest.caller", idempotencyKeyEnd + 1, end, 1);
    }
    const callerValueLength = wire.readU8(bytes, idempotencyKeyEnd + 1);
    const callerValueEnd = idempotencyKeyEnd + 2 + callerValueLength;
    if (callerValueEnd > end) {
      throw wire.truncatedValue("ClientRequest.caller", idempotencyKeyEnd + 1, end, callerValueEnd - idempotencyKeyEnd - 1);
    }
    caller = wire.readString(bytes, idempotencyKeyEnd + 2, callerValueEnd, "ClientRequest.caller", idempotencyKeyEnd + 1);
  }
  return { type: "ClientRequest", requestId, lowestPendingRequestId, payload, createdAt, idempotencyKey, caller };
}

function readQueryV3(bytes: Uint8Array, start: number, end: number): Query {
  if (end - start < 2) throw wire.truncatedValue("Query.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (end - correlationIdEnd < 4) {
    throw wire.truncated("Query", start, end, { correlationId: correlationIdEnd - start, payload: 4 });
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "Query.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("Query.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const payloadLength = wire.readI32(bytes, correlationIdEnd);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("Query.payload", correlationIdEnd, payloadLength, "the smallest is 0");
  }
  const payloadEnd = correlationIdEnd + 4 + payloadLength;
  if (end - payloadEnd < 9) {
    throw wire.truncated("Query", correlationIdEnd, end, { payload: payloadEnd - correlationIdEnd, createdAt: 8, caller: 1 });
  }
  const payload = wire.readBytes(bytes, correlationIdEnd + 4, payloadEnd);
  const createdAt = wire.readI53(bytes, payloadEnd, "Query.createdAt");
  const callerFlag = wire.readBool(bytes, payloadEnd + 8, "Query.caller");
  let caller: Caller | undefined;
  if (callerFlag) {
    if (end - payloadEnd - 9 < 1) throw wire.truncatedValue("Query.caller", payloadEnd + 9, end, 1);
    const callerValueLength = wire.readU8(bytes, payloadEnd + 9);
    const callerValueEnd = payloadEnd + 10 + callerValueLength;
    if (callerValueEnd > end) {
      throw wire.truncatedValue("Query.caller", payloadEnd + 9, end, callerValueEnd - payloadEnd - 9);
    }
    caller = wire.readString(bytes, payloadEnd + 10, callerValueEnd, "Query.caller", payloadEnd + 9);
  }
  return { type: "Query", correlationId, payload, createdAt, caller };
}

function readClientBatchV3(bytes: Uint8Array, start: number, end: number): ClientBatch {
  const items = readClientBatchV3Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readClientBatchV3Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ClientMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ClientMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerClientMessageV3(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerClientMessageV3(bytes: Uint8Array, start: number, end: number, path: string): ClientMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readCreateSessionV2(bytes, start + 1, end);
      case 2:
        return readContinueSessionV3(bytes, start + 1, end);
      case 3:
        return readKeepAlive(bytes, start + 1, end);
      case 4:
        return readClientRequestV3(bytes, start + 1, end);
      case 5:
        return readServerRequestAck(bytes, start + 1, end);
      case 6:
        return readCloseSession(bytes, start + 1, end);
      case 7:
        return { type: "ConnectionClosed" };
      case 8:
        return readQueryV3(bytes, start + 1, end);
      case 10:
        return readRequestTrace(bytes, start + 1, end);
      case 11:
        return readWatch(bytes, start + 1, end);
      case 12:
        return readWatchCredit(bytes, start + 1, end);
      case 13:
        return readUnwatch(bytes, start + 1, end);
      case 14:
        return readFinishWorkV3(bytes, start + 1, end);
      case 15:
        return readTakeWork(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWatch(bytes: Uint8Array, start: number, end: number): Watch {
  if (end - start < 10) throw wire.truncated("Watch", start, end, { watchId: 4, credit: 2, payload: 4 });
  const watchId = wire.readU32(bytes, start);
  const credit = wire.readU16(bytes, start + 4);
  if (credit < 1) throw wire.outOfRange("Watch.credit", start + 4, credit, "the smallest is 1");
  const payloadLength = wire.readI32(bytes, start + 6);
  if (payloadLength < 0) throw wire.lengthOutOfRange("Watch.payload", start + 6, payloadLength, "the smallest is 0");
  const payloadEnd = start + 10 + payloadLength;
  if (end - payloadEnd < 1) {
    throw wire.truncated("Watch", start + 6, end, { payload: payloadEnd - start - 6, caller: 1 });
  }
  const payload = wire.readBytes(bytes, start + 10, payloadEnd);
  const callerFlag = wire.readBool(bytes, payloadEnd, "Watch.caller");
  let caller: Caller | undefined;
  if (callerFlag) {
    if (end - payloadEnd - 1 < 1) throw wire.truncatedValue("Watch.caller", payloadEnd + 1, end, 1);
    const callerValueLength = wire.readU8(bytes, payloadEnd + 1);
    const callerValueEnd = payloadEnd + 2 + callerValueLength;
    if (callerValueEnd > end) {
      throw wire.truncatedValue("Watch.caller", payloadEnd + 1, end, callerValueEnd - payloadEnd - 1);
    }
    caller = wire.readString(bytes, payloadEnd + 2, callerValueEnd, "Watch.caller", payloadEnd + 1);
  }
  return { type: "Watch", watchId, credit, payload, caller };
}

function readWatchCredit(bytes: Uint8Array, start: number, end: number): WatchCredit {
  if (end - start < 6) throw wire.truncated("WatchCredit", start, end, { watchId: 4, credit: 2 });
  const watchId = wire.readU32(bytes, start);
  const credit = wire.readU16(bytes, start + 4);
  if (credit < 1) throw wire.outOfRange("WatchCredit.credit", start + 4, credit, "the smallest is 1");
  return { type: "WatchCredit", watchId, credit };
}

function readUnwatch(bytes: Uint8Array, start: number, end: number): Unwatch {
  if (end - start < 4) throw wire.truncatedValue("Unwatch.watchId", start, end, 4);
  const watchId = wire.readU32(bytes, start);
  return { type: "Unwatch", watchId };
}

function readFinishWorkV3(bytes: Uint8Array, start: number, end: number): FinishWork {
  if (end - start < 28) {
    throw wire.truncated("FinishWork", start, end, { requestId: 8, lowestPendingRequestId: 8, workId: 8, attempt: 4 });
  }
  const requestId = wire.readI53(bytes, start, "FinishWork.requestId");
  const lowestPendingRequestId = wire.readI53(bytes, start + 8, "FinishWork.lowestPendingRequestId");
  const workId = wire.readU53(bytes, start + 16, "FinishWork.workId");
  const attempt = wire.readU32(bytes, start + 24);
  if (attempt < 1) throw wire.outOfRange("FinishWork.attempt", start + 24, attempt, "the smallest is 1");
  const outcome = readWorkOutcomeV3(bytes, start + 28, end, "FinishWork.outcome");
  const outcomeEnd = readEnd;
  if (end - outcomeEnd < 1) throw wire.truncatedValue("FinishWork.caller", outcomeEnd, end, 1);
  const callerFlag = wire.readBool(bytes, outcomeEnd, "FinishWork.caller");
  let caller: Caller | undefined;
  if (callerFlag) {
    if (end - outcomeEnd - 1 < 1) throw wire.truncatedValue("FinishWork.caller", outcomeEnd + 1, end, 1);
    const callerValueLength = wire.readU8(bytes, outcomeEnd + 1);
    const callerValueEnd = outcomeEnd + 2 + callerValueLength;
    if (callerValueEnd > end) {
      throw wire.truncatedValue("FinishWork.caller", outcomeEnd + 1, end, callerValueEnd - outcomeEnd - 1);
    }
    caller = wire.readString(bytes, outcomeEnd + 2, callerValueEnd, "FinishWork.caller", outcomeEnd + 1);
  }
  return { type: "FinishWork", requestId, lowestPendingRequestId, workId, attempt, outcome, caller };
}

function readWorkOutcomeV3(bytes: Uint8Array, start: number, end: number, path: string): WorkOutcome {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: WorkOutcome;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        const found = readWorkOutcomeV3Done(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 2: {
        const foundField = readWorkOutcomeV3Failed(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 3: {
        value = { type: "Returned" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "WorkOutcome");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWorkOutcomeV3Done(bytes: Uint8Array, start: number, end: number): WorkOutcomeDone {
  if (end - start < 4) throw wire.truncatedValue(".result", start, end, 4);
  const resultLength = wire.readI32(bytes, start);
  if (resultLength < 0) throw wire.lengthOutOfRange(".result", start, resultLength, "the smallest is 0");
  const resultEnd = start + 4 + resultLength;
  if (resultEnd > end) throw wire.truncatedValue(".result", start, end, resultEnd - start);
  const result = wire.readBytes(bytes, start + 4, resultEnd);
  readEnd = resultEnd;
  return { type: "Done", result };
}

function readWorkOutcomeV3Failed(bytes: Uint8Array, start: number, end: number): WorkOutcomeFailed {
  if (end - start < 2) throw wire.truncatedValue(".problem", start, end, 2);
  const problemLength = wire.readU16(bytes, start);
  const problemEnd = start + 2 + problemLength;
  if (problemEnd > end) throw wire.truncatedValue(".problem", start, end, problemEnd - start);
  const problem = wire.readString(bytes, start + 2, problemEnd, ".problem", start);
  if (problemLength > 1024) throw wire.lengthOutOfRange(".problem", start, problemLength, "the largest is 1024");
  readEnd = problemEnd;
  return { type: "Failed", problem, cause: undefined, isResultInvalid: undefined };
}

function readTakeWork(bytes: Uint8Array, start: number, end: number): TakeWork {
  if (end - start < 18) {
    throw wire.truncated("TakeWork", start, end, { requestId: 8, lowestPendingRequestId: 8, capability: 2 });
  }
  const requestId = wire.readI53(bytes, start, "TakeWork.requestId");
  const lowestPendingRequestId = wire.readI53(bytes, start + 8, "TakeWork.lowestPendingRequestId");
  const capabilityLength = wire.readU16(bytes, start + 16);
  const capabilityEnd = start + 18 + capabilityLength;
  if (end - capabilityEnd < 2) {
    throw wire.truncated("TakeWork", start + 16, end, { capability: capabilityEnd - start - 16, count: 2 });
  }
  const capability = wire.readString(bytes, start + 18, capabilityEnd, "TakeWork.capability", start + 16);
  const count = wire.readU16(bytes, capabilityEnd);
  return { type: "TakeWork", requestId, lowestPendingRequestId, capability, count };
}

function readClientMessageV4(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV2(bytes, start + 1, end);
    case 2:
      return readContinueSessionV3(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV3(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV3(bytes, start + 1, end);
    case 9:
      return readClientBatchV4(bytes, start + 1, end);
    case 10:
      return readRequestTrace(bytes, start + 1, end);
    case 11:
      return readWatch(bytes, start + 1, end);
    case 12:
      return readWatchCredit(bytes, start + 1, end);
    case 13:
      return readUnwatch(bytes, start + 1, end);
    case 14:
      return readFinishWorkV4(bytes, start + 1, end);
    case 15:
      return readTakeWork(bytes, start + 1, end);
    case 16:
      return { type: "GroupWatches" };
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readClientBatchV4(bytes: Uint8Array, start: number, end: number): ClientBatch {
  const items = readClientBatchV4Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readClientBatchV4Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ClientMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ClientMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerClientMessageV4(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerClientMessageV4(bytes: Uint8Array, start: number, end: number, path: string): ClientMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readCreateSessionV2(bytes, start + 1, end);
      case 2:
        return readContinueSessionV3(bytes, start + 1, end);
      case 3:
        return readKeepAlive(bytes, start + 1, end);
      case 4:
        return readClientRequestV3(bytes, start + 1, end);
      case 5:
        return readServerRequestAck(bytes, start + 1, end);
      case 6:
        return readCloseSession(bytes, start + 1, end);
      case 7:
        return { type: "ConnectionClosed" };
      case 8:
        return readQueryV3(bytes, start + 1, end);
      case 10:
        return readRequestTrace(bytes, start + 1, end);
      case 11:
        return readWatch(bytes, start + 1, end);
      case 12:
        return readWatchCredit(bytes, start + 1, end);
      case 13:
        return readUnwatch(bytes, start + 1, end);
      case 14:
        return readFinishWorkV4(bytes, start + 1, end);
      case 15:
        return readTakeWork(bytes, start + 1, end);
      case 16:
        return { type: "GroupWatches" };
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readFinishWorkV4(bytes: Uint8Array, start: number, end: number): FinishWork {
  if (end - start < 28) {
    throw wire.truncated("FinishWork", start, end, { requestId: 8, lowestPendingRequestId: 8, workId: 8, attempt: 4 });
  }
  const requestId = wire.readI53(bytes, start, "FinishWork.requestId");
  const lowestPendingRequestId = wire.readI53(bytes, start + 8, "FinishWork.lowestPendingRequestId");
  const workId = wire.readU53(bytes, start + 16, "FinishWork.workId");
  const attempt = wire.readU32(bytes, start + 24);
  if (attempt < 1) throw wire.outOfRange("FinishWork.attempt", start + 24, attempt, "the smallest is 1");
  const outcome = readWorkOutcomeV4(bytes, start + 28, end, "FinishWork.outcome");
  const outcomeEnd = readEnd;
  if (end - outcomeEnd < 1) throw wire.truncatedValue("FinishWork.caller", outcomeEnd, end, 1);
  const callerFlag = wire.readBool(bytes, outcomeEnd, "FinishWork.caller");
  let caller: Caller | undefined;
  if (callerFlag) {
    if (end - outcomeEnd - 1 < 1) throw wire.truncatedValue("FinishWork.caller", outcomeEnd + 1, end, 1);
    const callerValueLength = wire.readU8(bytes, outcomeEnd + 1);
    const callerValueEnd = outcomeEnd + 2 + callerValueLength;
    if (callerValueEnd > end) {
      throw wire.truncatedValue("FinishWork.caller", outcomeEnd + 1, end, callerValueEnd - outcomeEnd - 1);
    }
    caller = wire.readString(bytes, outcomeEnd + 2, callerValueEnd, "FinishWork.caller", outcomeEnd + 1);
  }
  return { type: "FinishWork", requestId, lowestPendingRequestId, workId, attempt, outcome, caller };
}

function readWorkOutcomeV4(bytes: Uint8Array, start: number, end: number, path: string): WorkOutcome {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: WorkOutcome;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        const found = readWorkOutcomeV4Done(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 2: {
        const foundField = readWorkOutcomeV4Failed(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 3: {
        value = { type: "Returned" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "WorkOutcome");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWorkOutcomeV4Done(bytes: Uint8Array, start: number, end: number): WorkOutcomeDone {
  if (end - start < 4) throw wire.truncatedValue(".result", start, end, 4);
  const resultLength = wire.readI32(bytes, start);
  if (resultLength < 0) throw wire.lengthOutOfRange(".result", start, resultLength, "the smallest is 0");
  const resultEnd = start + 4 + resultLength;
  if (resultEnd > end) throw wire.truncatedValue(".result", start, end, resultEnd - start);
  const result = wire.readBytes(bytes, start + 4, resultEnd);
  readEnd = resultEnd;
  return { type: "Done", result };
}

function readWorkOutcomeV4Failed(bytes: Uint8Array, start: number, end: number): WorkOutcomeFailed {
  if (end - start < 2) throw wire.truncatedValue(".problem", start, end, 2);
  const problemLength = wire.readU16(bytes, start);
  const problemEnd = start + 2 + problemLength;
  if (end - problemEnd < 1) throw wire.truncated("", start, end, { problem: problemEnd - start, cause: 1 });
  const problem = wire.readString(bytes, start + 2, problemEnd, ".problem", start);
  if (problemLength > 1024) throw wire.lengthOutOfRange(".problem", start, problemLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, problemEnd, ".cause");
  let cause: FailureCause | undefined;
  let causeEnd = problemEnd + 1;
  if (causeFlag) {
    if (end - problemEnd - 1 < 1) throw wire.truncatedValue(".cause", problemEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, problemEnd + 1);
    cause = readFailureCause(causeValueNumber, ".cause", problemEnd + 1);
    causeEnd = problemEnd + 2;
  }
  readEnd = causeEnd;
  return { type: "Failed", problem, cause, isResultInvalid: undefined };
}

function readFailureCause(tag: number, path: string, offset: number): FailureCause {
  switch (tag) {
    case 1:
      return "Handler";
    case 2:
      return "Version";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "FailureCause");
  }
}

function readClientMessageV5(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV2(bytes, start + 1, end);
    case 2:
      return readContinueSessionV3(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV3(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV3(bytes, start + 1, end);
    case 9:
      return readClientBatchV5(bytes, start + 1, end);
    case 10:
      return readRequestTrace(bytes, start + 1, end);
    case 11:
      return readWatch(bytes, start + 1, end);
    case 12:
      return readWatchCredit(bytes, start + 1, end);
    case 13:
      return readUnwatch(bytes, start + 1, end);
    case 14:
      return readFinishWorkV4(bytes, start + 1, end);
    case 15:
      return readTakeWork(bytes, start + 1, end);
    case 16:
      return { type: "GroupWatches" };
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readClientBatchV5(bytes: Uint8Array, start: number, end: number): ClientBatch {
  const items = readClientBatchV5Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readClientBatchV5Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ClientMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ClientMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerClientMessageV5(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerClientMessageV5(bytes: Uint8Array, start: number, end: number, path: string): ClientMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readCreateSessionV2(bytes, start + 1, end);
      case 2:
        return readContinueSessionV3(bytes, start + 1, end);
      case 3:
        return readKeepAlive(bytes, start + 1, end);
      case 4:
        return readClientRequestV3(bytes, start + 1, end);
      case 5:
        return readServerRequestAck(bytes, start + 1, end);
      case 6:
        return readCloseSession(bytes, start + 1, end);
      case 7:
        return { type: "ConnectionClosed" };
      case 8:
        return readQueryV3(bytes, start + 1, end);
      case 10:
        return readRequestTrace(bytes, start + 1, end);
      case 11:
        return readWatch(bytes, start + 1, end);
      case 12:
        return readWatchCredit(bytes, start + 1, end);
      case 13:
        return readUnwatch(bytes, start + 1, end);
      case 14:
        return readFinishWorkV4(bytes, start + 1, end);
      case 15:
        return readTakeWork(bytes, start + 1, end);
      case 16:
        return { type: "GroupWatches" };
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readClientMessageV6(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV2(bytes, start + 1, end);
    case 2:
      return readContinueSessionV3(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV3(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV3(bytes, start + 1, end);
    case 9:
      return readClientBatchV6(bytes, start + 1, end);
    case 10:
      return readRequestTrace(bytes, start + 1, end);
    case 11:
      return readWatch(bytes, start + 1, end);
    case 12:
      return readWatchCredit(bytes, start + 1, end);
    case 13:
      return readUnwatch(bytes, start + 1, end);
    case 14:
      return readFinishWorkV6(bytes, start + 1, end);
    case 15:
      return readTakeWork(bytes, start + 1, end);
    case 16:
      return { type: "GroupWatches" };
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readClientBatchV6(bytes: Uint8Array, start: number, end: number): ClientBatch {
  const items = readClientBatchV6Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readClientBatchV6Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ClientMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ClientMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerClientMessageV6(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerClientMessageV6(bytes: Uint8Array, start: number, end: number, path: string): ClientMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readCreateSessionV2(bytes, start + 1, end);
      case 2:
        return readContinueSessionV3(bytes, start + 1, end);
      case 3:
        return readKeepAlive(bytes, start + 1, end);
      case 4:
        return readClientRequestV3(bytes, start + 1, end);
      case 5:
        return readServerRequestAck(bytes, start + 1, end);
      case 6:
        return readCloseSession(bytes, start + 1, end);
      case 7:
        return { type: "ConnectionClosed" };
      case 8:
        return readQueryV3(bytes, start + 1, end);
      case 10:
        return readRequestTrace(bytes, start + 1, end);
      case 11:
        return readWatch(bytes, start + 1, end);
      case 12:
        return readWatchCredit(bytes, start + 1, end);
      case 13:
        return readUnwatch(bytes, start + 1, end);
      case 14:
        return readFinishWorkV6(bytes, start + 1, end);
      case 15:
        return readTakeWork(bytes, start + 1, end);
      case 16:
        return { type: "GroupWatches" };
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readFinishWorkV6(bytes: Uint8Array, start: number, end: number): FinishWork {
  if (end - start < 28) {
    throw wire.truncated("FinishWork", start, end, { requestId: 8, lowestPendingRequestId: 8, workId: 8, attempt: 4 });
  }
  const requestId = wire.readI53(bytes, start, "FinishWork.requestId");
  const lowestPendingRequestId = wire.readI53(bytes, start + 8, "FinishWork.lowestPendingRequestId");
  const workId = wire.readU53(bytes, start + 16, "FinishWork.workId");
  const attempt = wire.readU32(bytes, start + 24);
  if (attempt < 1) throw wire.outOfRange("FinishWork.attempt", start + 24, attempt, "the smallest is 1");
  const outcome = readWorkOutcomeV6(bytes, start + 28, end, "FinishWork.outcome");
  const outcomeEnd = readEnd;
  if (end - outcomeEnd < 1) throw wire.truncatedValue("FinishWork.caller", outcomeEnd, end, 1);
  const callerFlag = wire.readBool(bytes, outcomeEnd, "FinishWork.caller");
  let caller: Caller | undefined;
  if (callerFlag) {
    if (end - outcomeEnd - 1 < 1) throw wire.truncatedValue("FinishWork.caller", outcomeEnd + 1, end, 1);
    const callerValueLength = wire.readU8(bytes, outcomeEnd + 1);
    const callerValueEnd = outcomeEnd + 2 + callerValueLength;
    if (callerValueEnd > end) {
      throw wire.truncatedValue("FinishWork.caller", outcomeEnd + 1, end, callerValueEnd - outcomeEnd - 1);
    }
    caller = wire.readString(bytes, outcomeEnd + 2, callerValueEnd, "FinishWork.caller", outcomeEnd + 1);
  }
  return { type: "FinishWork", requestId, lowestPendingRequestId, workId, attempt, outcome, caller };
}

function readWorkOutcomeV6(bytes: Uint8Array, start: number, end: number, path: string): WorkOutcome {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: WorkOutcome;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        const found = readWorkOutcomeV6Done(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 2: {
        const foundField = readWorkOutcomeV6Failed(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 3: {
        value = { type: "Returned" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "WorkOutcome");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWorkOutcomeV6Done(bytes: Uint8Array, start: number, end: number): WorkOutcomeDone {
  if (end - start < 4) throw wire.truncatedValue(".result", start, end, 4);
  const resultLength = wire.readI32(bytes, start);
  if (resultLength < 0) throw wire.lengthOutOfRange(".result", start, resultLength, "the smallest is 0");
  const resultEnd = start + 4 + resultLength;
  if (resultEnd > end) throw wire.truncatedValue(".result", start, end, resultEnd - start);
  const result = wire.readBytes(bytes, start + 4, resultEnd);
  readEnd = resultEnd;
  return { type: "Done", result };
}

function readWorkOutcomeV6Failed(bytes: Uint8Array, start: number, end: number): WorkOutcomeFailed {
  if (end - start < 2) throw wire.truncatedValue(".problem", start, end, 2);
  const problemLength = wire.readU16(bytes, start);
  const problemEnd = start + 2 + problemLength;
  if (end - problemEnd < 1) throw wire.truncated("", start, end, { problem: problemEnd - start, cause: 1 });
  const problem = wire.readString(bytes, start + 2, problemEnd, ".problem", start);
  if (problemLength > 1024) throw wire.lengthOutOfRange(".problem", start, problemLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, problemEnd, ".cause");
  let cause: FailureCause | undefined;
  let causeEnd = problemEnd + 1;
  if (causeFlag) {
    if (end - problemEnd - 1 < 1) throw wire.truncatedValue(".cause", problemEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, problemEnd + 1);
    cause = readFailureCause(causeValueNumber, ".cause", problemEnd + 1);
    causeEnd = problemEnd + 2;
  }
  if (end - causeEnd < 1) throw wire.truncatedValue(".isResultInvalid", causeEnd, end, 1);
  const isResultInvalidFlag = wire.readBool(bytes, causeEnd, ".isResultInvalid");
  let isResultInvalid: boolean | undefined;
  let isResultInvalidEnd = causeEnd + 1;
  if (isResultInvalidFlag) {
    if (end - causeEnd - 1 < 1) throw wire.truncatedValue(".isResultInvalid", causeEnd + 1, end, 1);
    isResultInvalid = wire.readBool(bytes, causeEnd + 1, ".isResultInvalid");
    isResultInvalidEnd = causeEnd + 2;
  }
  readEnd = isResultInvalidEnd;
  return { type: "Failed", problem, cause, isResultInvalid };
}

function readClientMessageV7(bytes: Uint8Array, start: number, end: number): ClientMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readCreateSessionV2(bytes, start + 1, end);
    case 2:
      return readContinueSessionV3(bytes, start + 1, end);
    case 3:
      return readKeepAlive(bytes, start + 1, end);
    case 4:
      return readClientRequestV3(bytes, start + 1, end);
    case 5:
      return readServerRequestAck(bytes, start + 1, end);
    case 6:
      return readCloseSession(bytes, start + 1, end);
    case 7:
      return { type: "ConnectionClosed" };
    case 8:
      return readQueryV3(bytes, start + 1, end);
    case 9:
      return readClientBatchV7(bytes, start + 1, end);
    case 10:
      return readRequestTrace(bytes, start + 1, end);
    case 11:
      return readWatch(bytes, start + 1, end);
    case 12:
      return readWatchCredit(bytes, start + 1, end);
    case 13:
      return readUnwatch(bytes, start + 1, end);
    case 14:
      return readFinishWorkV6(bytes, start + 1, end);
    case 15:
      return readTakeWork(bytes, start + 1, end);
    case 16:
      return { type: "GroupWatches" };
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ClientMessage");
  }
}

function readClientBatchV7(bytes: Uint8Array, start: number, end: number): ClientBatch {
  const items = readClientBatchV7Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readClientBatchV7Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ClientMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ClientMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerClientMessageV7(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerClientMessageV7(bytes: Uint8Array, start: number, end: number, path: string): ClientMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readCreateSessionV2(bytes, start + 1, end);
      case 2:
        return readContinueSessionV3(bytes, start + 1, end);
      case 3:
        return readKeepAlive(bytes, start + 1, end);
      case 4:
        return readClientRequestV3(bytes, start + 1, end);
      case 5:
        return readServerRequestAck(bytes, start + 1, end);
      case 6:
        return readCloseSession(bytes, start + 1, end);
      case 7:
        return { type: "ConnectionClosed" };
      case 8:
        return readQueryV3(bytes, start + 1, end);
      case 10:
        return readRequestTrace(bytes, start + 1, end);
      case 11:
        return readWatch(bytes, start + 1, end);
      case 12:
        return readWatchCredit(bytes, start + 1, end);
      case 13:
        return readUnwatch(bytes, start + 1, end);
      case 14:
        return readFinishWorkV6(bytes, start + 1, end);
      case 15:
        return readTakeWork(bytes, start + 1, end);
      case 16:
        return { type: "GroupWatches" };
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ClientMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeServerMessage(message: ServerMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.openSlab();
  return slab.take(writeServerFrame(slab, message, version));
}

function writeServerFrame(target: wire.Slab, message: ServerMessage, version: ProtocolVersion): number {
  try {
    let end: number;
    switch (version) {
      case 1:
        end = writeServerMessageV1(target, message, 1);
        break;
      case 2:
        end = writeServerMessageV2(target, message, 2);
        break;
      case 3:
        end = writeServerMessageV3(target, message, 3);
        break;
      case 4:
        end = writeServerMessageV4(target, message, 4);
        break;
      case 5:
        end = writeServerMessageV5(target, message, 5);
        break;
      case 6:
        end = writeServerMessageV6(target, message, 6);
        break;
      case 7:
        end = writeServerMessageV7(target, message, 7);
        break;
      default:
        throw wire.unsupportedVersion("version", target.used, version, "1, 2, 3, 4, 5, 6, 7");
    }
    return end;
  } catch (error) {
    throw target.failure(wire.forVersion(error, version));
  }
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV1(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1, 16 + wire.stringSizeMax(message.sessionId));
      return writeSessionCreatedV1(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2, 15);
      return writeSessionContinuedV1(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        19 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionRejectedV1(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV1(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 19 + wire.bytesSize(message.result));
      return writeClientResponseV1(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 27 + wire.bytesSize(message.payload));
      return writeServerRequestV1(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV1(message.reason));
      return writeRequestErrorV1(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        13 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV1(target, start, message);
    case "QueryError":
    case "ClusterChanged":
    case "Batch":
    case "EpochBegan":
    case "WatchAnswer":
    case "WatchError":
    case "WorkRequest":
    case "WatchesCurrent":
    case "WatchRefused":
      throw wire.notInVersion("message.type", target.used + 6, message.type, 1);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function writeSessionCreatedV1(target: wire.Slab, start: number, message: SessionCreated): number {
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "SessionCreated.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("SessionCreated.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("SessionCreated.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "SessionCreated.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  return sessionIdEnd + 8;
}

function writeSessionContinuedV1(target: wire.Slab, start: number, message: SessionContinued): number {
  const nonce = message.nonce;
  wire.writeI64(target, start, nonce, "SessionContinued.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  return start + 8;
}

function writeSessionRejectedV1(target: wire.Slab, start: number, message: SessionRejected): number {
  const reason = message.reason;
  target.bytes[start] = tagOfRejectionReasonV1(reason, "SessionRejected.reason", start);
  const nonce = message.nonce;
  wire.writeI64(target, start + 1, nonce, "SessionRejected.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionRejected.nonce", start + 1, nonce, "which is not allowed");
  // These fields share bytes, so positions count eighths of a byte.
  const leaderId = message.leaderId;
  wire.putBits(target, start + 9, 1, leaderId === undefined ? 0 : 1, false);
  const leaderIdFirstByte = wire.readU8(target.bytes, start + 9);
  let leaderIdEnd = start + 9;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 11, leaderId, "SessionRejected.leaderId", start + 9);
    const leaderIdLength = leaderIdEndField - (start + 11);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionRejected.leaderId", start + 9, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(start + 9, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  wire.moveBehindBits(target, start + 9, leaderIdEnd, leaderIdFirstByte, 1);
  const leaderIdBitsEnd = Math.ceil(leaderIdEnd + 0.125);
  return leaderIdBitsEnd;
}

function tagOfRejectionReasonV1(value: RejectionReason, path: string, offset: number): number {
  switch (value) {
    case "NotLeader":
      return 1;
    case "SessionExpired":
      return 2;
    case "InvalidCapabilities":
      return 3;
    case "Other":
      return 4;
    case "UnsupportedVersion":
      throw wire.notInVersion(path, offset, value, 1);
    case "Overloaded":
      throw wire.notInVersion(path, offset, value, 1);
    case "ClusterUnavailable":
      throw wire.notInVersion(path, offset, value, 1);
    case "Unauthorized":
      throw wire.notInVersion(path, offset, value, 1);
    default:
      throw wire.invalidValue(path, offset, value, "a value of RejectionReason");
  }
}

function writeSessionClosedV1(target: wire.Slab, start: number, message: SessionClosed): number {
  const reason = message.reason;
  target.bytes[start] = tagOfSessionCloseReason(reason, "SessionClosed.reason", start);
  // These fields share bytes, so positions count eighths of a byte.
  const leaderId = message.leaderId;
  wire.putBits(target, start + 1, 1, leaderId === undefined ? 0 : 1, false);
  const leaderIdFirstByte = wire.readU8(target.bytes, start + 1);
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, "SessionClosed.leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionClosed.leaderId", start + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  wire.moveBehindBits(target, start + 1, leaderIdEnd, leaderIdFirstByte, 1);
  const leaderIdBitsEnd = Math.ceil(leaderIdEnd + 0.125);
  return leaderIdBitsEnd;
}

function tagOfSessionCloseReason(value: SessionCloseReason, path: string, offset: number): number {
  switch (value) {
    case "Shutdown":
      return 1;
    case "NotLeaderAnymore":
      return 2;
    case "SessionError":
      return 3;
    case "ConnectionClosed":
      return 4;
    case "SessionExpired":
      return 5;
    default:
      throw wire.invalidValue(path, offset, value, "a value of SessionCloseReason");
  }
}

function writeKeepAliveResponse(target: wire.Slab, start: number, message: KeepAliveResponse): number {
  const timestamp = message.timestamp;
  wire.writeI53(target, start, timestamp, "KeepAliveResponse.timestamp");
  return start + 8;
}

function writeClientResponseV1(target: wire.Slab, start: number, message: ClientResponse): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ClientResponse.requestId");
  if (requestId < 0) throw wire.outOfRange("ClientResponse.requestId", start, requestId, "the smallest is 0");
  const result = message.result;
  const resultEnd = wire.writeBytes(target, start + 12, result, "ClientResponse.result", start + 8);
  const resultLength = resultEnd - (start + 12);
  if (resultLength > 2147483647) {
    throw wire.tooLarge("ClientResponse.result", start + 8, resultLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 8, resultLength);
  return resultEnd;
}

function writeServerRequestV1(target: wire.Slab, start: number, message: ServerRequest): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ServerRequest.requestId");
  if (requestId < 0) throw wire.outOfRange("ServerRequest.requestId", start, requestId, "the smallest is 0");
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, start + 12, payload, "ServerRequest.payload", start + 8);
  const payloadLength = payloadEnd - (start + 12);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("ServerRequest.payload", start + 8, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 8, payloadLength);
  const createdAt = message.createdAt;
  wire.writeI53(target, payloadEnd, createdAt, "ServerRequest.createdAt");
  return payloadEnd + 8;
}

function sizeMaxRequestFailureV1(value: RequestFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "ResponseEvicted":
      return 1;
    default:
      return 0;
  }
}

function writeRequestErrorV1(target: wire.Slab, start: number, message: RequestError): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestError.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestError.requestId", start, requestId, "the smallest is 0");
  const reason = message.reason;
  const reasonEnd = writeRequestFailureV1(target, start + 8, reason, "RequestError.reason");
  return reasonEnd;
}

function writeRequestFailureV1(target: wire.Slab, start: number, value: RequestFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a RequestFailure");
  try {
    switch (value.type) {
      case "ResponseEvicted":
        target.bytes[start] = 1;
        return start + 1;
      case "NotLeader":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "InvalidRequest":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "Overloaded":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "SessionExpired":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "KeyReused":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "KeysFull":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "Unsupported":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "AttemptOver":
        throw wire.notInVersion(".type", start, value.type, 1);
      case "RequestIdUsed":
        throw wire.notInVersion(".type", start, value.type, 1);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of RequestFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeQueryResponseV1(target: wire.Slab, start: number, message: QueryResponse): number {
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "QueryResponse.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("QueryResponse.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryResponse.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const result = message.result;
  const resultEnd = wire.writeBytes(target, correlationIdEnd + 4, result, "QueryResponse.result", correlationIdEnd);
  const resultLength = resultEnd - (correlationIdEnd + 4);
  if (resultLength > 2147483647) {
    throw wire.tooLarge("QueryResponse.result", correlationIdEnd, resultLength, "bytes", 2147483647);
  }
  wire.setU32(target, correlationIdEnd, resultLength);
  return resultEnd;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV2(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1,
        32 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionCreatedV2(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2,
        31 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionContinuedV2(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        27 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)),
      );
      return writeSessionRejectedV2(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV2(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 27 + wire.bytesSize(message.result));
      return writeClientResponseV2(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 27 + wire.bytesSize(message.payload));
      return writeServerRequestV1(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV2(message.reason));
      return writeRequestErrorV2(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        13 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV1(target, start, message);
    case "QueryError":
      start = beginFrame(target, version, 10,
        9 +
        wire.stringSizeMax(message.correlationId) +
        sizeMaxQueryFailureV2(message.reason),
      );
      return writeQueryErrorV2(target, start, message);
    case "ClusterChanged":
      start = beginFrame(target, version, 11,
        10 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeClusterChangedV2(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 12, 7 + sizeMaxServerBatchV2Items(message.items));
      return writeServerBatchV2(target, start, message);
    case "EpochBegan":
    case "WatchAnswer":
    case "WatchError":
    case "WorkRequest":
    case "WatchesCurrent":
    case "WatchRefused":
      throw wire.notInVersion("message.type", target.used + 6, message.type, 2);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function sizeMaxMembers(value: Members): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxMember(item);
  return size;
}

function sizeMaxMember(value: Member): number {
  if (!wire.isObject(value)) return 0;
  return 4 + wire.stringSizeMax(value.memberId) + wire.stringSizeMax(value.address);
}

function writeSessionCreatedV2(target: wire.Slab, start: number, message: SessionCreated): number {
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "SessionCreated.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("SessionCreated.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("SessionCreated.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "SessionCreated.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, sessionIdEnd + 8, sessionTimeout, "SessionCreated.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, sessionIdEnd + 12, members, "SessionCreated.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionCreated.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionCreated.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  return serverTimeEnd;
}

function writeMembers(target: wire.Slab, start: number, value: Members, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Member;
      const elementEnd = writeMember(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeMember(target: wire.Slab, start: number, value: Member, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Member");
  try {
    const memberId = value.memberId;
    const memberIdEnd = wire.writeString(target, start + 2, memberId, ".memberId", start);
    const memberIdLength = memberIdEnd - (start + 2);
    if (memberIdLength > 65535) throw wire.tooLarge(".memberId", start, memberIdLength, "bytes", 65535);
    target.view.setUint16(start, memberIdLength);
    const address = value.address;
    const addressEnd = wire.writeString(target, memberIdEnd + 2, address, ".address", memberIdEnd);
    const addressLength = addressEnd - (memberIdEnd + 2);
    if (addressLength > 65535) throw wire.tooLarge(".address", memberIdEnd, addressLength, "bytes", 65535);
    if (addressLength < 1) throw wire.lengthOutOfRange(".address", memberIdEnd, addressLength, "the smallest is 1");
    if (addressLength > 1024) {
      throw wire.lengthOutOfRange(".address", memberIdEnd, addressLength, "the largest is 1024");
    }
    target.view.setUint16(memberIdEnd, addressLength);
    return addressEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeSessionContinuedV2(target: wire.Slab, start: number, message: SessionContinued): number {
  const nonce = message.nonce;
  wire.writeI64(target, start, nonce, "SessionContinued.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, start + 8, sessionTimeout, "SessionContinued.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, start + 12, members, "SessionContinued.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionContinued.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionContinued.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  return serverTimeEnd;
}

function writeSessionRejectedV2(target: wire.Slab, start: number, message: SessionRejected): number {
  const reason = message.reason;
  target.bytes[start] = tagOfRejectionReasonV2(reason, "SessionRejected.reason", start);
  const nonce = message.nonce;
  wire.writeI64(target, start + 1, nonce, "SessionRejected.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionRejected.nonce", start + 1, nonce, "which is not allowed");
  const leaderId = message.leaderId;
  target.bytes[start + 9] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 10;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 12, leaderId, "SessionRejected.leaderId", start + 10);
    const leaderIdLength = leaderIdEndField - (start + 12);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionRejected.leaderId", start + 10, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(start + 10, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const retryAfter = message.retryAfter;
  target.bytes[leaderIdEnd] = retryAfter === undefined ? 0 : 1;
  let retryAfterEnd = leaderIdEnd + 1;
  if (retryAfter !== undefined) {
    wire.writeU32(target, leaderIdEnd + 1, retryAfter, "SessionRejected.retryAfter");
    retryAfterEnd = leaderIdEnd + 5;
  }
  const members = message.members;
  const membersEnd = writeMembers(target, retryAfterEnd, members, "SessionRejected.members");
  const detail = message.detail;
  target.bytes[membersEnd] = detail === undefined ? 0 : 1;
  let detailEnd = membersEnd + 1;
  if (detail !== undefined) {
    const detailEndField = wire.writeString(target, membersEnd + 3, detail, "SessionRejected.detail", membersEnd + 1);
    const detailLength = detailEndField - (membersEnd + 3);
    if (detailLength > 65535) {
      throw wire.tooLarge("SessionRejected.detail", membersEnd + 1, detailLength, "bytes", 65535);
    }
    if (detailLength > 1024) {
      throw wire.lengthOutOfRange("SessionRejected.detail", membersEnd + 1, detailLength, "the largest is 1024");
    }
    target.view.setUint16(membersEnd + 1, detailLength);
    detailEnd = detailEndField;
  }
  return detailEnd;
}

function tagOfRejectionReasonV2(value: RejectionReason, path: string, offset: number): number {
  switch (value) {
    case "NotLeader":
      return 1;
    case "SessionExpired":
      return 2;
    case "InvalidCapabilities":
      return 3;
    case "Other":
      return 4;
    case "UnsupportedVersion":
      return 5;
    case "Overloaded":
      return 6;
    case "ClusterUnavailable":
      return 7;
    case "Unauthorized":
      return 8;
    default:
      throw wire.invalidValue(path, offset, value, "a value of RejectionReason");
  }
}

function writeSessionClosedV2(target: wire.Slab, start: number, message: SessionClosed): number {
  const reason = message.reason;
  target.bytes[start] = tagOfSessionCloseReason(reason, "SessionClosed.reason", start);
  const leaderId = message.leaderId;
  target.bytes[start + 1] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 2;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 4, leaderId, "SessionClosed.leaderId", start + 2);
    const leaderIdLength = leaderIdEndField - (start + 4);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionClosed.leaderId", start + 2, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(start + 2, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeClientResponseV2(target: wire.Slab, start: number, message: ClientResponse): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ClientResponse.requestId");
  if (requestId < 0) throw wire.outOfRange("ClientResponse.requestId", start, requestId, "the smallest is 0");
  const result = message.result;
  const resultEnd = wire.writeBytes(target, start + 12, result, "ClientResponse.result", start + 8);
  const resultLength = resultEnd - (start + 12);
  if (resultLength > 2147483647) {
    throw wire.tooLarge("ClientResponse.result", start + 8, resultLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 8, resultLength);
  const commitIndex = message.commitIndex;
  wire.writeU53(target, resultEnd, commitIndex, "ClientResponse.commitIndex");
  return resultEnd + 8;
}

function sizeMaxRequestFailureV2(value: RequestFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "ResponseEvicted":
      return 1;
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 3 + wire.stringSizeMax(value.detail);
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    default:
      return 0;
  }
}

function writeRequestErrorV2(target: wire.Slab, start: number, message: RequestError): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestError.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestError.requestId", start, requestId, "the smallest is 0");
  const reason = message.reason;
  const reasonEnd = writeRequestFailureV2(target, start + 8, reason, "RequestError.reason");
  return reasonEnd;
}

function writeRequestFailureV2(target: wire.Slab, start: number, value: RequestFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a RequestFailure");
  try {
    switch (value.type) {
      case "ResponseEvicted":
        target.bytes[start] = 1;
        return start + 1;
      case "NotLeader":
        target.bytes[start] = 2;
        return writeRequestFailureV2NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeRequestFailureV2InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeRequestFailureV2Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      case "KeyReused":
        throw wire.notInVersion(".type", start, value.type, 2);
      case "KeysFull":
        throw wire.notInVersion(".type", start, value.type, 2);
      case "Unsupported":
        throw wire.notInVersion(".type", start, value.type, 2);
      case "AttemptOver":
        throw wire.notInVersion(".type", start, value.type, 2);
      case "RequestIdUsed":
        throw wire.notInVersion(".type", start, value.type, 2);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of RequestFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRequestFailureV2NotLeader(target: wire.Slab, start: number, value: RequestFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeRequestFailureV2InvalidRequest(
  target: wire.Slab,
  start: number,
  value: RequestFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  return detailEnd;
}

function writeRequestFailureV2Overloaded(target: wire.Slab, start: number, value: RequestFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function sizeMaxQueryFailureV2(value: QueryFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 3 + wire.stringSizeMax(value.detail);
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    default:
      return 0;
  }
}

function writeQueryErrorV2(target: wire.Slab, start: number, message: QueryError): number {
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "QueryError.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("QueryError.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryError.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV2(target, correlationIdEnd, reason, "QueryError.reason");
  return reasonEnd;
}

function writeQueryFailureV2(target: wire.Slab, start: number, value: QueryFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a QueryFailure");
  try {
    switch (value.type) {
      case "NotLeader":
        target.bytes[start] = 2;
        return writeQueryFailureV2NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeQueryFailureV2InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeQueryFailureV2Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of QueryFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeQueryFailureV2NotLeader(target: wire.Slab, start: number, value: QueryFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeQueryFailureV2InvalidRequest(
  target: wire.Slab,
  start: number,
  value: QueryFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  return detailEnd;
}

function writeQueryFailureV2Overloaded(target: wire.Slab, start: number, value: QueryFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function writeClusterChangedV2(target: wire.Slab, start: number, message: ClusterChanged): number {
  const members = message.members;
  const membersEnd = writeMembers(target, start, members, "ClusterChanged.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "ClusterChanged.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("ClusterChanged.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function sizeMaxServerBatchV2Items(value: ReadonlyArray<ServerMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerServerMessageV2(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerServerMessageV2(message: ServerMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "SessionCreated":
      return (
        26 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId))
      );
    case "SessionContinued":
      return (
        25 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId))
      );
    case "SessionRejected":
      return (
        21 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail))
      );
    case "SessionClosed":
      return 5 + (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId));
    case "KeepAliveResponse":
      return 9;
    case "ClientResponse":
      return 21 + wire.bytesSize(message.result);
    case "ServerRequest":
      return 21 + wire.bytesSize(message.payload);
    case "RequestError":
      return 9 + sizeMaxRequestFailureV2(message.reason);
    case "QueryResponse":
      return 7 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.result);
    case "QueryError":
      return 3 + wire.stringSizeMax(message.correlationId) + sizeMaxQueryFailureV2(message.reason);
    case "ClusterChanged":
      return (
        4 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId))
      );
    default:
      return 0;
  }
}

function writeServerBatchV2(target: wire.Slab, start: number, message: ServerBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeServerBatchV2Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeServerBatchV2Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ServerMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ServerMessage;
      const elementEnd = writeInnerServerMessageV2(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerServerMessageV2(target: wire.Slab, start: number, message: ServerMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ServerMessage");
    switch (message.type) {
      case "SessionCreated":
        target.bytes[start] = 1;
        return writeSessionCreatedV2(target, start + 1, message);
      case "SessionContinued":
        target.bytes[start] = 2;
        return writeSessionContinuedV2(target, start + 1, message);
      case "SessionRejected":
        target.bytes[start] = 3;
        return writeSessionRejectedV2(target, start + 1, message);
      case "SessionClosed":
        target.bytes[start] = 4;
        return writeSessionClosedV2(target, start + 1, message);
      case "KeepAliveResponse":
        target.bytes[start] = 5;
        return writeKeepAliveResponse(target, start + 1, message);
      case "ClientResponse":
        target.bytes[start] = 6;
        return writeClientResponseV2(target, start + 1, message);
      case "ServerRequest":
        target.bytes[start] = 7;
        return writeServerRequestV1(target, start + 1, message);
      case "RequestError":
        target.bytes[start] = 8;
        return writeRequestErrorV2(target, start + 1, message);
      case "QueryResponse":
        target.bytes[start] = 9;
        return writeQueryResponseV1(target, start + 1, message);
      case "QueryError":
        target.bytes[start] = 10;
        return writeQueryErrorV2(target, start + 1, message);
      case "ClusterChanged":
        target.bytes[start] = 11;
        return writeClusterChangedV2(target, start + 1, message);
      case "EpochBegan":
      case "WatchAnswer":
      case "WatchError":
      case "WorkRequest":
      case "WatchesCurrent":
      case "WatchRefused":
        throw wire.notInVersion(".type", start, message.type, 2);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV3(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1,
        33 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionCreatedV3(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2,
        32 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionContinuedV3(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        28 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionRejectedV3(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV2(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 36 + wire.bytesSize(message.result));
      return writeClientResponseV3(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 36 + wire.bytesSize(message.payload));
      return writeServerRequestV3(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV3(message.reason));
      return writeRequestErrorV3(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        22 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV3(target, start, message);
    case "QueryError":
      start = beginFrame(target, version, 10,
        9 +
        wire.stringSizeMax(message.correlationId) +
        sizeMaxQueryFailureV2(message.reason),
      );
      return writeQueryErrorV2(target, start, message);
    case "ClusterChanged":
      start = beginFrame(target, version, 11,
        10 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeClusterChangedV2(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 12, 7 + sizeMaxServerBatchV3Items(message.items));
      return writeServerBatchV3(target, start, message);
    case "EpochBegan":
      start = beginFrame(target, version, 13, 7 + sizeMaxPosition(message.first));
      return writeEpochBegan(target, start, message);
    case "WatchAnswer":
      start = beginFrame(target, version, 14, 23 + wire.bytesSize(message.result));
      return writeWatchAnswer(target, start, message);
    case "WatchError":
      start = beginFrame(target, version, 15, 11 + sizeMaxQueryFailureV2(message.reason));
      return writeWatchErrorV3(target, start, message);
    case "WorkRequest":
      start = beginFrame(target, version, 16,
        38 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload),
      );
      return writeWorkRequestV3(target, start, message);
    case "WatchesCurrent":
    case "WatchRefused":
      throw wire.notInVersion("message.type", target.used + 6, message.type, 3);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function sizeMaxHistory(value: History): number {
  if (!wire.isObject(value)) return 0;
  return 16 + sizeMaxHistoryEpochs(value.epochs);
}

function sizeMaxHistoryEpochs(value: ReadonlyArray<Position>): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxPosition(item);
  return size;
}

function writeSessionCreatedV3(target: wire.Slab, start: number, message: SessionCreated): number {
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "SessionCreated.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("SessionCreated.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("SessionCreated.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "SessionCreated.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, sessionIdEnd + 8, sessionTimeout, "SessionCreated.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, sessionIdEnd + 12, members, "SessionCreated.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionCreated.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionCreated.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  const history = message.history;
  target.bytes[serverTimeEnd] = history === undefined ? 0 : 1;
  let historyEnd = serverTimeEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, serverTimeEnd + 1, history, "SessionCreated.history");
    historyEnd = historyEndField;
  }
  return historyEnd;
}

function writeHistory(target: wire.Slab, start: number, value: History, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a History");
  try {
    const indexField = value.index;
    wire.writeU53(target, start, indexField, ".index");
    const epochs = value.epochs;
    const epochsEnd = writeHistoryEpochs(target, start + 8, epochs, ".epochs");
    const restoreIndex = value.restoreIndex;
    wire.writeU53(target, epochsEnd, restoreIndex, ".restoreIndex");
    return epochsEnd + 8;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeHistoryEpochs(target: wire.Slab, start: number, value: ReadonlyArray<Position>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count > 64) throw wire.countOutOfRange(path, start, count, "the largest is 64");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Position;
      const elementEnd = writePosition(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeSessionContinuedV3(target: wire.Slab, start: number, message: SessionContinued): number {
  const nonce = message.nonce;
  wire.writeI64(target, start, nonce, "SessionContinued.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, start + 8, sessionTimeout, "SessionContinued.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, start + 12, members, "SessionContinued.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionContinued.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionContinued.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  const history = message.history;
  target.bytes[serverTimeEnd] = history === undefined ? 0 : 1;
  let historyEnd = serverTimeEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, serverTimeEnd + 1, history, "SessionContinued.history");
    historyEnd = historyEndField;
  }
  return historyEnd;
}

function writeSessionRejectedV3(target: wire.Slab, start: number, message: SessionRejected): number {
  const reason = message.reason;
  target.bytes[start] = tagOfRejectionReasonV2(reason, "SessionRejected.reason", start);
  const nonce = message.nonce;
  wire.writeI64(target, start + 1, nonce, "SessionRejected.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionRejected.nonce", start + 1, nonce, "which is not allowed");
  const leaderId = message.leaderId;
  target.bytes[start + 9] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 10;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 12, leaderId, "SessionRejected.leaderId", start + 10);
    const leaderIdLength = leaderIdEndField - (start + 12);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionRejected.leaderId", start + 10, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(start + 10, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const retryAfter = message.retryAfter;
  target.bytes[leaderIdEnd] = retryAfter === undefined ? 0 : 1;
  let retryAfterEnd = leaderIdEnd + 1;
  if (retryAfter !== undefined) {
    wire.writeU32(target, leaderIdEnd + 1, retryAfter, "SessionRejected.retryAfter");
    retryAfterEnd = leaderIdEnd + 5;
  }
  const members = message.members;
  const membersEnd = writeMembers(target, retryAfterEnd, members, "SessionRejected.members");
  const detail = message.detail;
  target.bytes[membersEnd] = detail === undefined ? 0 : 1;
  let detailEnd = membersEnd + 1;
  if (detail !== undefined) {
    const detailEndField = wire.writeString(target, membersEnd + 3, detail, "SessionRejected.detail", membersEnd + 1);
    const detailLength = detailEndField - (membersEnd + 3);
    if (detailLength > 65535) {
      throw wire.tooLarge("SessionRejected.detail", membersEnd + 1, detailLength, "bytes", 65535);
    }
    if (detailLength > 1024) {
      throw wire.lengthOutOfRange("SessionRejected.detail", membersEnd + 1, detailLength, "the largest is 1024");
    }
    target.view.setUint16(membersEnd + 1, detailLength);
    detailEnd = detailEndField;
  }
  const history = message.history;
  target.bytes[detailEnd] = history === undefined ? 0 : 1;
  let historyEnd = detailEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, detailEnd + 1, history, "SessionRejected.history");
    historyEnd = historyEndField;
  }
  return historyEnd;
}

function writeClientResponseV3(target: wire.Slab, start: number, message: ClientResponse): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ClientResponse.requestId");
  if (requestId < 0) throw wire.outOfRange("ClientResponse.requestId", start, requestId, "the smallest is 0");
  const result = message.result;
  const resultEnd = wire.writeBytes(target, start + 12, result, "ClientResponse.result", start + 8);
  const resultLength = resultEnd - (start + 12);
  if (resultLength > 2147483647) {
    throw wire.tooLarge("ClientResponse.result", start + 8, resultLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 8, resultLength);
  const commitIndex = message.commitIndex;
  wire.writeU53(target, resultEnd, commitIndex, "ClientResponse.commitIndex");
  const firstIndex = message.firstIndex;
  target.bytes[resultEnd + 8] = firstIndex === undefined ? 0 : 1;
  let firstIndexEnd = resultEnd + 9;
  if (firstIndex !== undefined) {
    wire.writeU53(target, resultEnd + 9, firstIndex, "ClientResponse.firstIndex");
    firstIndexEnd = resultEnd + 17;
  }
  return firstIndexEnd;
}

function writeServerRequestV3(target: wire.Slab, start: number, message: ServerRequest): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "ServerRequest.requestId");
  if (requestId < 0) throw wire.outOfRange("ServerRequest.requestId", start, requestId, "the smallest is 0");
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, start + 12, payload, "ServerRequest.payload", start + 8);
  const payloadLength = payloadEnd - (start + 12);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("ServerRequest.payload", start + 8, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 8, payloadLength);
  const createdAt = message.createdAt;
  wire.writeI53(target, payloadEnd, createdAt, "ServerRequest.createdAt");
  const logIndex = message.logIndex;
  target.bytes[payloadEnd + 8] = logIndex === undefined ? 0 : 1;
  let logIndexEnd = payloadEnd + 9;
  if (logIndex !== undefined) {
    wire.writeU53(target, payloadEnd + 9, logIndex, "ServerRequest.logIndex");
    logIndexEnd = payloadEnd + 17;
  }
  return logIndexEnd;
}

function sizeMaxRequestFailureV3(value: RequestFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "ResponseEvicted":
      return 1;
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 3 + wire.stringSizeMax(value.detail);
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    case "KeyReused":
      return 1;
    case "KeysFull":
      return 1;
    case "Unsupported":
      return 3 + wire.stringSizeMax(value.detail);
    case "AttemptOver":
      return 1;
    default:
      return 0;
  }
}

function writeRequestErrorV3(target: wire.Slab, start: number, message: RequestError): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestError.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestError.requestId", start, requestId, "the smallest is 0");
  const reason = message.reason;
  const reasonEnd = writeRequestFailureV3(target, start + 8, reason, "RequestError.reason");
  return reasonEnd;
}

function writeRequestFailureV3(target: wire.Slab, start: number, value: RequestFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a RequestFailure");
  try {
    switch (value.type) {
      case "ResponseEvicted":
        target.bytes[start] = 1;
        return start + 1;
      case "NotLeader":
        target.bytes[start] = 2;
        return writeRequestFailureV3NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeRequestFailureV3InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeRequestFailureV3Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      case "KeyReused":
        target.bytes[start] = 6;
        return start + 1;
      case "KeysFull":
        target.bytes[start] = 7;
        return start + 1;
      case "Unsupported":
        target.bytes[start] = 8;
        return writeRequestFailureV3Unsupported(target, start + 1, value);
      case "AttemptOver":
        target.bytes[start] = 9;
        return start + 1;
      case "RequestIdUsed":
        throw wire.notInVersion(".type", start, value.type, 3);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of RequestFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRequestFailureV3NotLeader(target: wire.Slab, start: number, value: RequestFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeRequestFailureV3InvalidRequest(
  target: wire.Slab,
  start: number,
  value: RequestFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  return detailEnd;
}

function writeRequestFailureV3Overloaded(target: wire.Slab, start: number, value: RequestFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function writeRequestFailureV3Unsupported(
  target: wire.Slab,
  start: number,
  value: RequestFailureUnsupported,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  return detailEnd;
}

function writeQueryResponseV3(target: wire.Slab, start: number, message: QueryResponse): number {
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "QueryResponse.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("QueryResponse.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryResponse.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const result = message.result;
  const resultEnd = wire.writeBytes(target, correlationIdEnd + 4, result, "QueryResponse.result", correlationIdEnd);
  const resultLength = resultEnd - (correlationIdEnd + 4);
  if (resultLength > 2147483647) {
    throw wire.tooLarge("QueryResponse.result", correlationIdEnd, resultLength, "bytes", 2147483647);
  }
  wire.setU32(target, correlationIdEnd, resultLength);
  const logIndex = message.logIndex;
  target.bytes[resultEnd] = logIndex === undefined ? 0 : 1;
  let logIndexEnd = resultEnd + 1;
  if (logIndex !== undefined) {
    wire.writeU53(target, resultEnd + 1, logIndex, "QueryResponse.logIndex");
    logIndexEnd = resultEnd + 9;
  }
  return logIndexEnd;
}

function sizeMaxServerBatchV3Items(value: ReadonlyArray<ServerMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerServerMessageV3(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerServerMessageV3(message: ServerMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "SessionCreated":
      return (
        27 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionContinued":
      return (
        26 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionRejected":
      return (
        22 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionClosed":
      return 5 + (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId));
    case "KeepAliveResponse":
      return 9;
    case "ClientResponse":
      return 30 + wire.bytesSize(message.result);
    case "ServerRequest":
      return 30 + wire.bytesSize(message.payload);
    case "RequestError":
      return 9 + sizeMaxRequestFailureV3(message.reason);
    case "QueryResponse":
      return 16 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.result);
    case "QueryError":
      return 3 + wire.stringSizeMax(message.correlationId) + sizeMaxQueryFailureV2(message.reason);
    case "ClusterChanged":
      return (
        4 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId))
      );
    case "EpochBegan":
      return 1 + sizeMaxPosition(message.first);
    case "WatchAnswer":
      return 17 + wire.bytesSize(message.result);
    case "WatchError":
      return 5 + sizeMaxQueryFailureV2(message.reason);
    case "WorkRequest":
      return 32 + wire.stringSizeMax(message.capability) + wire.bytesSize(message.payload);
    default:
      return 0;
  }
}

function writeServerBatchV3(target: wire.Slab, start: number, message: ServerBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeServerBatchV3Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeServerBatchV3Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ServerMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ServerMessage;
      const elementEnd = writeInnerServerMessageV3(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerServerMessageV3(target: wire.Slab, start: number, message: ServerMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ServerMessage");
    switch (message.type) {
      case "SessionCreated":
        target.bytes[start] = 1;
        return writeSessionCreatedV3(target, start + 1, message);
      case "SessionContinued":
        target.bytes[start] = 2;
        return writeSessionContinuedV3(target, start + 1, message);
      case "SessionRejected":
        target.bytes[start] = 3;
        return writeSessionRejectedV3(target, start + 1, message);
      case "SessionClosed":
        target.bytes[start] = 4;
        return writeSessionClosedV2(target, start + 1, message);
      case "KeepAliveResponse":
        target.bytes[start] = 5;
        return writeKeepAliveResponse(target, start + 1, message);
      case "ClientResponse":
        target.bytes[start] = 6;
        return writeClientResponseV3(target, start + 1, message);
      case "ServerRequest":
        target.bytes[start] = 7;
        return writeServerRequestV3(target, start + 1, message);
      case "RequestError":
        target.bytes[start] = 8;
        return writeRequestErrorV3(target, start + 1, message);
      case "QueryResponse":
        target.bytes[start] = 9;
        return writeQueryResponseV3(target, start + 1, message);
      case "QueryError":
        target.bytes[start] = 10;
        return writeQueryErrorV2(target, start + 1, message);
      case "ClusterChanged":
        target.bytes[start] = 11;
        return writeClusterChangedV2(target, start + 1, message);
      case "EpochBegan":
        target.bytes[start] = 13;
        return writeEpochBegan(target, start + 1, message);
      case "WatchAnswer":
        target.bytes[start] = 14;
        return writeWatchAnswer(target, start + 1, message);
      case "WatchError":
        target.bytes[start] = 15;
        return writeWatchErrorV3(target, start + 1, message);
      case "WorkRequest":
        target.bytes[start] = 16;
        return writeWorkRequestV3(target, start + 1, message);
      case "WatchesCurrent":
      case "WatchRefused":
        throw wire.notInVersion(".type", start, message.type, 3);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeEpochBegan(target: wire.Slab, start: number, message: EpochBegan): number {
  const first = message.first;
  const firstEnd = writePosition(target, start, first, "EpochBegan.first");
  return firstEnd;
}

function writeWatchAnswer(target: wire.Slab, start: number, message: WatchAnswer): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchAnswer.watchId");
  const result = message.result;
  const resultEnd = wire.writeBytes(target, start + 8, result, "WatchAnswer.result", start + 4);
  const resultLength = resultEnd - (start + 8);
  if (resultLength > 2147483647) {
    throw wire.tooLarge("WatchAnswer.result", start + 4, resultLength, "bytes", 2147483647);
  }
  wire.setU32(target, start + 4, resultLength);
  const logIndex = message.logIndex;
  wire.writeU53(target, resultEnd, logIndex, "WatchAnswer.logIndex");
  return resultEnd + 8;
}

function writeWatchErrorV3(target: wire.Slab, start: number, message: WatchError): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchError.watchId");
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV2(target, start + 4, reason, "WatchError.reason");
  return reasonEnd;
}

function writeWorkRequestV3(target: wire.Slab, start: number, message: WorkRequest): number {
  if (message.key !== undefined) throw wire.notInVersion("WorkRequest.key", start, message.key, 3);
  const workId = message.workId;
  wire.writeU53(target, start, workId, "WorkRequest.workId");
  const attempt = message.attempt;
  wire.writeU32(target, start + 8, attempt, "WorkRequest.attempt");
  if (attempt < 1) throw wire.outOfRange("WorkRequest.attempt", start + 8, attempt, "the smallest is 1");
  const capability = message.capability;
  const capabilityEnd = wire.writeString(target, start + 14, capability, "WorkRequest.capability", start + 12);
  const capabilityLength = capabilityEnd - (start + 14);
  if (capabilityLength > 65535) {
    throw wire.tooLarge("WorkRequest.capability", start + 12, capabilityLength, "bytes", 65535);
  }
  target.view.setUint16(start + 12, capabilityLength);
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, capabilityEnd + 4, payload, "WorkRequest.payload", capabilityEnd);
  const payloadLength = payloadEnd - (capabilityEnd + 4);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("WorkRequest.payload", capabilityEnd, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, capabilityEnd, payloadLength);
  const timeout = message.timeout;
  target.bytes[payloadEnd] = timeout === undefined ? 0 : 1;
  let timeoutEnd = payloadEnd + 1;
  if (timeout !== undefined) {
    wire.writeU32(target, payloadEnd + 1, timeout, "WorkRequest.timeout");
    timeoutEnd = payloadEnd + 5;
  }
  const logIndex = message.logIndex;
  wire.writeU53(target, timeoutEnd, logIndex, "WorkRequest.logIndex");
  return timeoutEnd + 8;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV4(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1,
        35 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionCreatedV4(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2,
        34 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionContinuedV4(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        28 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionRejectedV3(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV2(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 36 + wire.bytesSize(message.result));
      return writeClientResponseV3(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 36 + wire.bytesSize(message.payload));
      return writeServerRequestV3(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV4(message.reason));
      return writeRequestErrorV4(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        22 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV3(target, start, message);
    case "QueryError":
      start = beginFrame(target, version, 10,
        9 +
        wire.stringSizeMax(message.correlationId) +
        sizeMaxQueryFailureV4(message.reason),
      );
      return writeQueryErrorV4(target, start, message);
    case "ClusterChanged":
      start = beginFrame(target, version, 11,
        11 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeClusterChangedV4(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 12, 7 + sizeMaxServerBatchV4Items(message.items));
      return writeServerBatchV4(target, start, message);
    case "EpochBegan":
      start = beginFrame(target, version, 13, 7 + sizeMaxPosition(message.first));
      return writeEpochBegan(target, start, message);
    case "WatchAnswer":
      start = beginFrame(target, version, 14, 23 + wire.bytesSize(message.result));
      return writeWatchAnswer(target, start, message);
    case "WatchError":
      start = beginFrame(target, version, 15, 11 + sizeMaxQueryFailureV4(message.reason));
      return writeWatchErrorV4(target, start, message);
    case "WorkRequest":
      start = beginFrame(target, version, 16,
        41 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts)),
      );
      return writeWorkRequestV4(target, start, message);
    case "WatchesCurrent":
      start = beginFrame(target, version, 17, 15);
      return writeWatchesCurrent(target, start, message);
    case "WatchRefused":
      start = beginFrame(target, version, 18, 11 + sizeMaxQueryFailureV4(message.reason));
      return writeWatchRefusedV4(target, start, message);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function sizeMaxIdentity(value: Identity): number {
  if (!wire.isObject(value)) return 0;
  return 3 + wire.stringSizeMax(value.owner) + (value.tenant === undefined ? 0 : wire.stringSizeMax(value.tenant));
}

function sizeMaxServiceSchema(value: ServiceSchema): number {
  if (!wire.isObject(value)) return 0;
  return 13 + (value.layouts === undefined ? 0 : sizeMaxServiceSchemaLayouts(value.layouts));
}

function sizeMaxServiceSchemaLayouts(value: ReadonlyArray<number>): number {
  if (!wire.isList(value)) return 0;
  return 2 + value.length * 4;
}

function writeSessionCreatedV4(target: wire.Slab, start: number, message: SessionCreated): number {
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "SessionCreated.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("SessionCreated.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("SessionCreated.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "SessionCreated.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, sessionIdEnd + 8, sessionTimeout, "SessionCreated.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, sessionIdEnd + 12, members, "SessionCreated.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionCreated.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionCreated.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  const history = message.history;
  target.bytes[serverTimeEnd] = history === undefined ? 0 : 1;
  let historyEnd = serverTimeEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, serverTimeEnd + 1, history, "SessionCreated.history");
    historyEnd = historyEndField;
  }
  const identity = message.identity;
  target.bytes[historyEnd] = identity === undefined ? 0 : 1;
  let identityEnd = historyEnd + 1;
  if (identity !== undefined) {
    const identityEndField = writeIdentity(target, historyEnd + 1, identity, "SessionCreated.identity");
    identityEnd = identityEndField;
  }
  const schema = message.schema;
  target.bytes[identityEnd] = schema === undefined ? 0 : 1;
  let schemaEnd = identityEnd + 1;
  if (schema !== undefined) {
    const schemaEndField = writeServiceSchema(target, identityEnd + 1, schema, "SessionCreated.schema");
    schemaEnd = schemaEndField;
  }
  return schemaEnd;
}

function writeIdentity(target: wire.Slab, start: number, value: Identity, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Identity");
  try {
    const owner = value.owner;
    const ownerEnd = wire.writeString(target, start + 1, owner, ".owner", start);
    const ownerLength = ownerEnd - (start + 1);
    if (ownerLength > 255) throw wire.tooLarge(".owner", start, ownerLength, "bytes", 255);
    target.bytes[start] = ownerLength;
    const tenant = value.tenant;
    target.bytes[ownerEnd] = tenant === undefined ? 0 : 1;
    let tenantEnd = ownerEnd + 1;
    if (tenant !== undefined) {
      const tenantEndField = wire.writeString(target, ownerEnd + 2, tenant, ".tenant", ownerEnd + 1);
      const tenantLength = tenantEndField - (ownerEnd + 2);
      if (tenantLength > 255) throw wire.tooLarge(".tenant", ownerEnd + 1, tenantLength, "bytes", 255);
      target.bytes[ownerEnd + 1] = tenantLength;
      tenantEnd = tenantEndField;
    }
    return tenantEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeServiceSchema(target: wire.Slab, start: number, value: ServiceSchema, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a ServiceSchema");
  try {
    const oldest = value.oldest;
    wire.writeU32(target, start, oldest, ".oldest");
    const active = value.active;
    wire.writeU32(target, start + 4, active, ".active");
    const newest = value.newest;
    wire.writeU32(target, start + 8, newest, ".newest");
    const layouts = value.layouts;
    target.bytes[start + 12] = layouts === undefined ? 0 : 1;
    let layoutsEnd = start + 13;
    if (layouts !== undefined) {
      const layoutsEndField = writeServiceSchemaLayouts(target, start + 13, layouts, ".layouts");
      layoutsEnd = layoutsEndField;
    }
    return layoutsEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeServiceSchemaLayouts(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<number>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as number;
      wire.writeU32(target, offset, item, "");
      offset += 4;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeSessionContinuedV4(target: wire.Slab, start: number, message: SessionContinued): number {
  const nonce = message.nonce;
  wire.writeI64(target, start, nonce, "SessionContinued.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, start + 8, sessionTimeout, "SessionContinued.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, start + 12, members, "SessionContinued.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionContinued.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionContinued.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  const history = message.history;
  target.bytes[serverTimeEnd] = history === undefined ? 0 : 1;
  let historyEnd = serverTimeEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, serverTimeEnd + 1, history, "SessionContinued.history");
    historyEnd = historyEndField;
  }
  const identity = message.identity;
  target.bytes[historyEnd] = identity === undefined ? 0 : 1;
  let identityEnd = historyEnd + 1;
  if (identity !== undefined) {
    const identityEndField = writeIdentity(target, historyEnd + 1, identity, "SessionContinued.identity");
    identityEnd = identityEndField;
  }
  const schema = message.schema;
  target.bytes[identityEnd] = schema === undefined ? 0 : 1;
  let schemaEnd = identityEnd + 1;
  if (schema !== undefined) {
    const schemaEndField = writeServiceSchema(target, identityEnd + 1, schema, "SessionContinued.schema");
    schemaEnd = schemaEndField;
  }
  return schemaEnd;
}

function sizeMaxRequestFailureV4(value: RequestFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "ResponseEvicted":
      return 1;
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 5 + wire.stringSizeMax(value.detail);
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    case "KeyReused":
      return 1;
    case "KeysFull":
      return 1;
    case "Unsupported":
      return 3 + wire.stringSizeMax(value.detail);
    case "AttemptOver":
      return 1;
    default:
      return 0;
  }
}

function writeRequestErrorV4(target: wire.Slab, start: number, message: RequestError): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestError.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestError.requestId", start, requestId, "the smallest is 0");
  const reason = message.reason;
  const reasonEnd = writeRequestFailureV4(target, start + 8, reason, "RequestError.reason");
  return reasonEnd;
}

function writeRequestFailureV4(target: wire.Slab, start: number, value: RequestFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a RequestFailure");
  try {
    switch (value.type) {
      case "ResponseEvicted":
        target.bytes[start] = 1;
        return start + 1;
      case "NotLeader":
        target.bytes[start] = 2;
        return writeRequestFailureV4NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeRequestFailureV4InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeRequestFailureV4Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      case "KeyReused":
        target.bytes[start] = 6;
        return start + 1;
      case "KeysFull":
        target.bytes[start] = 7;
        return start + 1;
      case "Unsupported":
        target.bytes[start] = 8;
        return writeRequestFailureV4Unsupported(target, start + 1, value);
      case "AttemptOver":
        target.bytes[start] = 9;
        return start + 1;
      case "RequestIdUsed":
        throw wire.notInVersion(".type", start, value.type, 4);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of RequestFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRequestFailureV4NotLeader(target: wire.Slab, start: number, value: RequestFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeRequestFailureV4InvalidRequest(
  target: wire.Slab,
  start: number,
  value: RequestFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const cause = value.cause;
  target.bytes[detailEnd] = cause === undefined ? 0 : 1;
  let causeEnd = detailEnd + 1;
  if (cause !== undefined) {
    target.bytes[detailEnd + 1] = tagOfRefusalCause(cause, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  return causeEnd;
}

function tagOfRefusalCause(value: RefusalCause, path: string, offset: number): number {
  switch (value) {
    case "AnswerTooNew":
      return 1;
    default:
      throw wire.invalidValue(path, offset, value, "a value of RefusalCause");
  }
}

function writeRequestFailureV4Overloaded(target: wire.Slab, start: number, value: RequestFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function writeRequestFailureV4Unsupported(
  target: wire.Slab,
  start: number,
  value: RequestFailureUnsupported,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  return detailEnd;
}

function sizeMaxQueryFailureV4(value: QueryFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 5 + wire.stringSizeMax(value.detail);
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    default:
      return 0;
  }
}

function writeQueryErrorV4(target: wire.Slab, start: number, message: QueryError): number {
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "QueryError.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("QueryError.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryError.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV4(target, correlationIdEnd, reason, "QueryError.reason");
  return reasonEnd;
}

function writeQueryFailureV4(target: wire.Slab, start: number, value: QueryFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a QueryFailure");
  try {
    switch (value.type) {
      case "NotLeader":
        target.bytes[start] = 2;
        return writeQueryFailureV4NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeQueryFailureV4InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeQueryFailureV4Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of QueryFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeQueryFailureV4NotLeader(target: wire.Slab, start: number, value: QueryFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeQueryFailureV4InvalidRequest(
  target: wire.Slab,
  start: number,
  value: QueryFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const cause = value.cause;
  target.bytes[detailEnd] = cause === undefined ? 0 : 1;
  let causeEnd = detailEnd + 1;
  if (cause !== undefined) {
    target.bytes[detailEnd + 1] = tagOfRefusalCause(cause, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  return causeEnd;
}

function writeQueryFailureV4Overloaded(target: wire.Slab, start: number, value: QueryFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function writeClusterChangedV4(target: wire.Slab, start: number, message: ClusterChanged): number {
  const members = message.members;
  const membersEnd = writeMembers(target, start, members, "ClusterChanged.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "ClusterChanged.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("ClusterChanged.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const schema = message.schema;
  target.bytes[leaderIdEnd] = schema === undefined ? 0 : 1;
  let schemaEnd = leaderIdEnd + 1;
  if (schema !== undefined) {
    const schemaEndField = writeServiceSchema(target, leaderIdEnd + 1, schema, "ClusterChanged.schema");
    schemaEnd = schemaEndField;
  }
  return schemaEnd;
}

function sizeMaxServerBatchV4Items(value: ReadonlyArray<ServerMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerServerMessageV4(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerServerMessageV4(message: ServerMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "SessionCreated":
      return (
        29 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionContinued":
      return (
        28 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionRejected":
      return (
        22 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionClosed":
      return 5 + (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId));
    case "KeepAliveResponse":
      return 9;
    case "ClientResponse":
      return 30 + wire.bytesSize(message.result);
    case "ServerRequest":
      return 30 + wire.bytesSize(message.payload);
    case "RequestError":
      return 9 + sizeMaxRequestFailureV4(message.reason);
    case "QueryResponse":
      return 16 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.result);
    case "QueryError":
      return 3 + wire.stringSizeMax(message.correlationId) + sizeMaxQueryFailureV4(message.reason);
    case "ClusterChanged":
      return (
        5 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "EpochBegan":
      return 1 + sizeMaxPosition(message.first);
    case "WatchAnswer":
      return 17 + wire.bytesSize(message.result);
    case "WatchError":
      return 5 + sizeMaxQueryFailureV4(message.reason);
    case "WorkRequest":
      return (
        35 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts))
      );
    case "WatchesCurrent":
      return 9;
    case "WatchRefused":
      return 5 + sizeMaxQueryFailureV4(message.reason);
    default:
      return 0;
  }
}

function sizeMaxWorkRequestV4Parts(value: ReadonlyArray<JobPart>): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxJobPart(item);
  return size;
}

function sizeMaxJobPart(value: JobPart): number {
  if (!wire.isObject(value)) return 0;
  return 10 + (value.key === undefined ? 0 : wire.stringSizeMax(value.key));
}

function writeServerBatchV4(target: wire.Slab, start: number, message: ServerBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeServerBatchV4Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeServerBatchV4Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ServerMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ServerMessage;
      const elementEnd = writeInnerServerMessageV4(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerServerMessageV4(target: wire.Slab, start: number, message: ServerMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ServerMessage");
    switch (message.type) {
      case "SessionCreated":
        target.bytes[start] = 1;
        return writeSessionCreatedV4(target, start + 1, message);
      case "SessionContinued":
        target.bytes[start] = 2;
        return writeSessionContinuedV4(target, start + 1, message);
      case "SessionRejected":
        target.bytes[start] = 3;
        return writeSessionRejectedV3(target, start + 1, message);
      case "SessionClosed":
        target.bytes[start] = 4;
        return writeSessionClosedV2(target, start + 1, message);
      case "KeepAliveResponse":
        target.bytes[start] = 5;
        return writeKeepAliveResponse(target, start + 1, message);
      case "ClientResponse":
        target.bytes[start] = 6;
        return writeClientResponseV3(target, start + 1, message);
      case "ServerRequest":
        target.bytes[start] = 7;
        return writeServerRequestV3(target, start + 1, message);
      case "RequestError":
        target.bytes[start] = 8;
        return writeRequestErrorV4(target, start + 1, message);
      case "QueryResponse":
        target.bytes[start] = 9;
        return writeQueryResponseV3(target, start + 1, message);
      case "QueryError":
        target.bytes[start] = 10;
        return writeQueryErrorV4(target, start + 1, message);
      case "ClusterChanged":
        target.bytes[start] = 11;
        return writeClusterChangedV4(target, start + 1, message);
      case "EpochBegan":
        target.bytes[start] = 13;
        return writeEpochBegan(target, start + 1, message);
      case "WatchAnswer":
        target.bytes[start] = 14;
        return writeWatchAnswer(target, start + 1, message);
      case "WatchError":
        target.bytes[start] = 15;
        return writeWatchErrorV4(target, start + 1, message);
      case "WorkRequest":
        target.bytes[start] = 16;
        return writeWorkRequestV4(target, start + 1, message);
      case "WatchesCurrent":
        target.bytes[start] = 17;
        return writeWatchesCurrent(target, start + 1, message);
      case "WatchRefused":
        target.bytes[start] = 18;
        return writeWatchRefusedV4(target, start + 1, message);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWatchErrorV4(target: wire.Slab, start: number, message: WatchError): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchError.watchId");
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV4(target, start + 4, reason, "WatchError.reason");
  return reasonEnd;
}

function writeWorkRequestV4(target: wire.Slab, start: number, message: WorkRequest): number {
  const workId = message.workId;
  wire.writeU53(target, start, workId, "WorkRequest.workId");
  const attempt = message.attempt;
  wire.writeU32(target, start + 8, attempt, "WorkRequest.attempt");
  if (attempt < 1) throw wire.outOfRange("WorkRequest.attempt", start + 8, attempt, "the smallest is 1");
  const capability = message.capability;
  const capabilityEnd = wire.writeString(target, start + 14, capability, "WorkRequest.capability", start + 12);
  const capabilityLength = capabilityEnd - (start + 14);
  if (capabilityLength > 65535) {
    throw wire.tooLarge("WorkRequest.capability", start + 12, capabilityLength, "bytes", 65535);
  }
  target.view.setUint16(start + 12, capabilityLength);
  const payload = message.payload;
  const payloadEnd = wire.writeBytes(target, capabilityEnd + 4, payload, "WorkRequest.payload", capabilityEnd);
  const payloadLength = payloadEnd - (capabilityEnd + 4);
  if (payloadLength > 2147483647) {
    throw wire.tooLarge("WorkRequest.payload", capabilityEnd, payloadLength, "bytes", 2147483647);
  }
  wire.setU32(target, capabilityEnd, payloadLength);
  const timeout = message.timeout;
  target.bytes[payloadEnd] = timeout === undefined ? 0 : 1;
  let timeoutEnd = payloadEnd + 1;
  if (timeout !== undefined) {
    wire.writeU32(target, payloadEnd + 1, timeout, "WorkRequest.timeout");
    timeoutEnd = payloadEnd + 5;
  }
  const logIndex = message.logIndex;
  wire.writeU53(target, timeoutEnd, logIndex, "WorkRequest.logIndex");
  const keyField = message.key;
  target.bytes[timeoutEnd + 8] = keyField === undefined ? 0 : 1;
  let keyEnd = timeoutEnd + 9;
  if (keyField !== undefined) {
    const keyEndField = wire.writeString(target, timeoutEnd + 10, keyField, "WorkRequest.key", timeoutEnd + 9);
    const keyLength = keyEndField - (timeoutEnd + 10);
    if (keyLength > 255) throw wire.tooLarge("WorkRequest.key", timeoutEnd + 9, keyLength, "bytes", 255);
    if (keyLength < 1) throw wire.lengthOutOfRange("WorkRequest.key", timeoutEnd + 9, keyLength, "the smallest is 1");
    target.bytes[timeoutEnd + 9] = keyLength;
    keyEnd = keyEndField;
  }
  const parts = message.parts;
  target.bytes[keyEnd] = parts === undefined ? 0 : 1;
  let partsEnd = keyEnd + 1;
  if (parts !== undefined) {
    const partsEndField = writeWorkRequestV4Parts(target, keyEnd + 1, parts, "WorkRequest.parts");
    partsEnd = partsEndField;
  }
  return partsEnd;
}

function writeWorkRequestV4Parts(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<JobPart>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as JobPart;
      const elementEnd = writeJobPart(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeJobPart(target: wire.Slab, start: number, value: JobPart, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a JobPart");
  try {
    const workId = value.workId;
    wire.writeU53(target, start, workId, ".workId");
    const keyField = value.key;
    target.bytes[start + 8] = keyField === undefined ? 0 : 1;
    let keyEnd = start + 9;
    if (keyField !== undefined) {
      const keyEndField = wire.writeString(target, start + 10, keyField, ".key", start + 9);
      const keyLength = keyEndField - (start + 10);
      if (keyLength > 255) throw wire.tooLarge(".key", start + 9, keyLength, "bytes", 255);
      if (keyLength < 1) throw wire.lengthOutOfRange(".key", start + 9, keyLength, "the smallest is 1");
      target.bytes[start + 9] = keyLength;
      keyEnd = keyEndField;
    }
    return keyEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWatchesCurrent(target: wire.Slab, start: number, message: WatchesCurrent): number {
  const logIndex = message.logIndex;
  wire.writeU53(target, start, logIndex, "WatchesCurrent.logIndex");
  return start + 8;
}

function writeWatchRefusedV4(target: wire.Slab, start: number, message: WatchRefused): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchRefused.watchId");
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV4(target, start + 4, reason, "WatchRefused.reason");
  return reasonEnd;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV5(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1,
        35 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionCreatedV4(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2,
        34 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionContinuedV4(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        28 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionRejectedV3(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV2(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 36 + wire.bytesSize(message.result));
      return writeClientResponseV3(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 36 + wire.bytesSize(message.payload));
      return writeServerRequestV3(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV5(message.reason));
      return writeRequestErrorV5(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        22 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV3(target, start, message);
    case "QueryError":
      start = beginFrame(target, version, 10,
        9 +
        wire.stringSizeMax(message.correlationId) +
        sizeMaxQueryFailureV5(message.reason),
      );
      return writeQueryErrorV5(target, start, message);
    case "ClusterChanged":
      start = beginFrame(target, version, 11,
        11 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeClusterChangedV4(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 12, 7 + sizeMaxServerBatchV5Items(message.items));
      return writeServerBatchV5(target, start, message);
    case "EpochBegan":
      start = beginFrame(target, version, 13, 7 + sizeMaxPosition(message.first));
      return writeEpochBegan(target, start, message);
    case "WatchAnswer":
      start = beginFrame(target, version, 14, 23 + wire.bytesSize(message.result));
      return writeWatchAnswer(target, start, message);
    case "WatchError":
      start = beginFrame(target, version, 15, 11 + sizeMaxQueryFailureV5(message.reason));
      return writeWatchErrorV5(target, start, message);
    case "WorkRequest":
      start = beginFrame(target, version, 16,
        41 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts)),
      );
      return writeWorkRequestV4(target, start, message);
    case "WatchesCurrent":
      start = beginFrame(target, version, 17, 15);
      return writeWatchesCurrent(target, start, message);
    case "WatchRefused":
      start = beginFrame(target, version, 18, 11 + sizeMaxQueryFailureV5(message.reason));
      return writeWatchRefusedV5(target, start, message);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function sizeMaxRequestFailureV5(value: RequestFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "ResponseEvicted":
      return 1;
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 6 + wire.stringSizeMax(value.detail) + (value.refusal === undefined ? 0 : sizeMaxRefusal(value.refusal));
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    case "KeyReused":
      return 1;
    case "KeysFull":
      return 1;
    case "Unsupported":
      return 4 + wire.stringSizeMax(value.detail) + (value.refusal === undefined ? 0 : sizeMaxRefusal(value.refusal));
    case "AttemptOver":
      return 1;
    default:
      return 0;
  }
}

function sizeMaxRefusal(value: Refusal): number {
  if (!wire.isObject(value)) return 0;
  return 19 + wire.stringSizeMax(value.detail) + (value.limit === undefined ? 0 : wire.stringSizeMax(value.limit));
}

function writeRequestErrorV5(target: wire.Slab, start: number, message: RequestError): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestError.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestError.requestId", start, requestId, "the smallest is 0");
  const reason = message.reason;
  const reasonEnd = writeRequestFailureV5(target, start + 8, reason, "RequestError.reason");
  return reasonEnd;
}

function writeRequestFailureV5(target: wire.Slab, start: number, value: RequestFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a RequestFailure");
  try {
    switch (value.type) {
      case "ResponseEvicted":
        target.bytes[start] = 1;
        return start + 1;
      case "NotLeader":
        target.bytes[start] = 2;
        return writeRequestFailureV5NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeRequestFailureV5InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeRequestFailureV5Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      case "KeyReused":
        target.bytes[start] = 6;
        return start + 1;
      case "KeysFull":
        target.bytes[start] = 7;
        return start + 1;
      case "Unsupported":
        target.bytes[start] = 8;
        return writeRequestFailureV5Unsupported(target, start + 1, value);
      case "AttemptOver":
        target.bytes[start] = 9;
        return start + 1;
      case "RequestIdUsed":
        throw wire.notInVersion(".type", start, value.type, 5);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of RequestFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRequestFailureV5NotLeader(target: wire.Slab, start: number, value: RequestFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeRequestFailureV5InvalidRequest(
  target: wire.Slab,
  start: number,
  value: RequestFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const cause = value.cause;
  target.bytes[detailEnd] = cause === undefined ? 0 : 1;
  let causeEnd = detailEnd + 1;
  if (cause !== undefined) {
    target.bytes[detailEnd + 1] = tagOfRefusalCause(cause, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  const refusal = value.refusal;
  target.bytes[causeEnd] = refusal === undefined ? 0 : 1;
  let refusalEnd = causeEnd + 1;
  if (refusal !== undefined) {
    const refusalEndField = writeRefusal(target, causeEnd + 1, refusal, ".refusal");
    refusalEnd = refusalEndField;
  }
  return refusalEnd;
}

function writeRefusal(target: wire.Slab, start: number, value: Refusal, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Refusal");
  try {
    const kind = value.kind;
    target.bytes[start] = tagOfRefusalKind(kind, ".kind", start);
    const detail = value.detail;
    const detailEnd = wire.writeString(target, start + 3, detail, ".detail", start + 1);
    const detailLength = detailEnd - (start + 3);
    if (detailLength > 65535) throw wire.tooLarge(".detail", start + 1, detailLength, "bytes", 65535);
    if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start + 1, detailLength, "the largest is 1024");
    target.view.setUint16(start + 1, detailLength);
    const limit = value.limit;
    target.bytes[detailEnd] = limit === undefined ? 0 : 1;
    let limitEnd = detailEnd + 1;
    if (limit !== undefined) {
      const limitEndField = wire.writeString(target, detailEnd + 2, limit, ".limit", detailEnd + 1);
      const limitLength = limitEndField - (detailEnd + 2);
      if (limitLength > 255) throw wire.tooLarge(".limit", detailEnd + 1, limitLength, "bytes", 255);
      target.bytes[detailEnd + 1] = limitLength;
      limitEnd = limitEndField;
    }
    const retryAfter = value.retryAfter;
    target.bytes[limitEnd] = retryAfter === undefined ? 0 : 1;
    let retryAfterEnd = limitEnd + 1;
    if (retryAfter !== undefined) {
      wire.writeU53(target, limitEnd + 1, retryAfter, ".retryAfter");
      retryAfterEnd = limitEnd + 9;
    }
    const activeVersion = value.activeVersion;
    target.bytes[retryAfterEnd] = activeVersion === undefined ? 0 : 1;
    let activeVersionEnd = retryAfterEnd + 1;
    if (activeVersion !== undefined) {
      wire.writeU32(target, retryAfterEnd + 1, activeVersion, ".activeVersion");
      activeVersionEnd = retryAfterEnd + 5;
    }
    return activeVersionEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function tagOfRefusalKind(value: RefusalKind, path: string, offset: number): number {
  if (wire.isUnknownTag(value)) {
    if (!Number.isInteger(value.unknown) || value.unknown < 0 || value.unknown > 255) {
      throw wire.invalidValue(`${path}.unknown`, offset, value.unknown, "an integer from 0 to 255");
    }
    return value.unknown;
  }
  switch (value) {
    case "Declined":
      return 1;
    case "Forbidden":
      return 2;
    case "Overloaded":
      return 3;
    case "Full":
      return 4;
    case "Migrating":
      return 5;
    case "Bug":
      return 6;
    case "HandlerFault":
      return 7;
    case "AnswerTooNew":
      return 8;
    case "NotInActiveVersion":
      return 9;
    default:
      throw wire.invalidValue(path, offset, value, "a value of RefusalKind");
  }
}

function writeRequestFailureV5Overloaded(target: wire.Slab, start: number, value: RequestFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function writeRequestFailureV5Unsupported(
  target: wire.Slab,
  start: number,
  value: RequestFailureUnsupported,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const refusal = value.refusal;
  target.bytes[detailEnd] = refusal === undefined ? 0 : 1;
  let refusalEnd = detailEnd + 1;
  if (refusal !== undefined) {
    const refusalEndField = writeRefusal(target, detailEnd + 1, refusal, ".refusal");
    refusalEnd = refusalEndField;
  }
  return refusalEnd;
}

function sizeMaxQueryFailureV5(value: QueryFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 6 + wire.stringSizeMax(value.detail) + (value.refusal === undefined ? 0 : sizeMaxRefusal(value.refusal));
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    default:
      return 0;
  }
}

function writeQueryErrorV5(target: wire.Slab, start: number, message: QueryError): number {
  const correlationId = message.correlationId;
  const correlationIdEnd = wire.writeString(target, start + 2, correlationId, "QueryError.correlationId", start);
  const correlationIdLength = correlationIdEnd - (start + 2);
  if (correlationIdLength > 65535) {
    throw wire.tooLarge("QueryError.correlationId", start, correlationIdLength, "bytes", 65535);
  }
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryError.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  target.view.setUint16(start, correlationIdLength);
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV5(target, correlationIdEnd, reason, "QueryError.reason");
  return reasonEnd;
}

function writeQueryFailureV5(target: wire.Slab, start: number, value: QueryFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a QueryFailure");
  try {
    switch (value.type) {
      case "NotLeader":
        target.bytes[start] = 2;
        return writeQueryFailureV5NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeQueryFailureV5InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeQueryFailureV5Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of QueryFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeQueryFailureV5NotLeader(target: wire.Slab, start: number, value: QueryFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeQueryFailureV5InvalidRequest(
  target: wire.Slab,
  start: number,
  value: QueryFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const cause = value.cause;
  target.bytes[detailEnd] = cause === undefined ? 0 : 1;
  let causeEnd = detailEnd + 1;
  if (cause !== undefined) {
    target.bytes[detailEnd + 1] = tagOfRefusalCause(cause, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  const refusal = value.refusal;
  target.bytes[causeEnd] = refusal === undefined ? 0 : 1;
  let refusalEnd = causeEnd + 1;
  if (refusal !== undefined) {
    const refusalEndField = writeRefusal(target, causeEnd + 1, refusal, ".refusal");
    refusalEnd = refusalEndField;
  }
  return refusalEnd;
}

function writeQueryFailureV5Overloaded(target: wire.Slab, start: number, value: QueryFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function sizeMaxServerBatchV5Items(value: ReadonlyArray<ServerMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerServerMessageV5(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerServerMessageV5(message: ServerMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "SessionCreated":
      return (
        29 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionContinued":
      return (
        28 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionRejected":
      return (
        22 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionClosed":
      return 5 + (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId));
    case "KeepAliveResponse":
      return 9;
    case "ClientResponse":
      return 30 + wire.bytesSize(message.result);
    case "ServerRequest":
      return 30 + wire.bytesSize(message.payload);
    case "RequestError":
      return 9 + sizeMaxRequestFailureV5(message.reason);
    case "QueryResponse":
      return 16 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.result);
    case "QueryError":
      return 3 + wire.stringSizeMax(message.correlationId) + sizeMaxQueryFailureV5(message.reason);
    case "ClusterChanged":
      return (
        5 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "EpochBegan":
      return 1 + sizeMaxPosition(message.first);
    case "WatchAnswer":
      return 17 + wire.bytesSize(message.result);
    case "WatchError":
      return 5 + sizeMaxQueryFailureV5(message.reason);
    case "WorkRequest":
      return (
        35 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts))
      );
    case "WatchesCurrent":
      return 9;
    case "WatchRefused":
      return 5 + sizeMaxQueryFailureV5(message.reason);
    default:
      return 0;
  }
}

function writeServerBatchV5(target: wire.Slab, start: number, message: ServerBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeServerBatchV5Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeServerBatchV5Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ServerMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ServerMessage;
      const elementEnd = writeInnerServerMessageV5(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerServerMessageV5(target: wire.Slab, start: number, message: ServerMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ServerMessage");
    switch (message.type) {
      case "SessionCreated":
        target.bytes[start] = 1;
        return writeSessionCreatedV4(target, start + 1, message);
      case "SessionContinued":
        target.bytes[start] = 2;
        return writeSessionContinuedV4(target, start + 1, message);
      case "SessionRejected":
        target.bytes[start] = 3;
        return writeSessionRejectedV3(target, start + 1, message);
      case "SessionClosed":
        target.bytes[start] = 4;
        return writeSessionClosedV2(target, start + 1, message);
      case "KeepAliveResponse":
        target.bytes[start] = 5;
        return writeKeepAliveResponse(target, start + 1, message);
      case "ClientResponse":
        target.bytes[start] = 6;
        return writeClientResponseV3(target, start + 1, message);
      case "ServerRequest":
        target.bytes[start] = 7;
        return writeServerRequestV3(target, start + 1, message);
      case "RequestError":
        target.bytes[start] = 8;
        return writeRequestErrorV5(target, start + 1, message);
      case "QueryResponse":
        target.bytes[start] = 9;
        return writeQueryResponseV3(target, start + 1, message);
      case "QueryError":
        target.bytes[start] = 10;
        return writeQueryErrorV5(target, start + 1, message);
      case "ClusterChanged":
        target.bytes[start] = 11;
        return writeClusterChangedV4(target, start + 1, message);
      case "EpochBegan":
        target.bytes[start] = 13;
        return writeEpochBegan(target, start + 1, message);
      case "WatchAnswer":
        target.bytes[start] = 14;
        return writeWatchAnswer(target, start + 1, message);
      case "WatchError":
        target.bytes[start] = 15;
        return writeWatchErrorV5(target, start + 1, message);
      case "WorkRequest":
        target.bytes[start] = 16;
        return writeWorkRequestV4(target, start + 1, message);
      case "WatchesCurrent":
        target.bytes[start] = 17;
        return writeWatchesCurrent(target, start + 1, message);
      case "WatchRefused":
        target.bytes[start] = 18;
        return writeWatchRefusedV5(target, start + 1, message);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeWatchErrorV5(target: wire.Slab, start: number, message: WatchError): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchError.watchId");
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV5(target, start + 4, reason, "WatchError.reason");
  return reasonEnd;
}

function writeWatchRefusedV5(target: wire.Slab, start: number, message: WatchRefused): number {
  const watchId = message.watchId;
  wire.writeU32(target, start, watchId, "WatchRefused.watchId");
  const reason = message.reason;
  const reasonEnd = writeQueryFailureV5(target, start + 4, reason, "WatchRefused.reason");
  return reasonEnd;
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV6(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1,
        35 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionCreatedV4(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2,
        34 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionContinuedV4(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        28 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionRejectedV3(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV2(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 36 + wire.bytesSize(message.result));
      return writeClientResponseV3(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 36 + wire.bytesSize(message.payload));
      return writeServerRequestV3(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV5(message.reason));
      return writeRequestErrorV5(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        22 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV3(target, start, message);
    case "QueryError":
      start = beginFrame(target, version, 10,
        9 +
        wire.stringSizeMax(message.correlationId) +
        sizeMaxQueryFailureV5(message.reason),
      );
      return writeQueryErrorV5(target, start, message);
    case "ClusterChanged":
      start = beginFrame(target, version, 11,
        11 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeClusterChangedV4(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 12, 7 + sizeMaxServerBatchV6Items(message.items));
      return writeServerBatchV6(target, start, message);
    case "EpochBegan":
      start = beginFrame(target, version, 13, 7 + sizeMaxPosition(message.first));
      return writeEpochBegan(target, start, message);
    case "WatchAnswer":
      start = beginFrame(target, version, 14, 23 + wire.bytesSize(message.result));
      return writeWatchAnswer(target, start, message);
    case "WatchError":
      start = beginFrame(target, version, 15, 11 + sizeMaxQueryFailureV5(message.reason));
      return writeWatchErrorV5(target, start, message);
    case "WorkRequest":
      start = beginFrame(target, version, 16,
        41 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts)),
      );
      return writeWorkRequestV4(target, start, message);
    case "WatchesCurrent":
      start = beginFrame(target, version, 17, 15);
      return writeWatchesCurrent(target, start, message);
    case "WatchRefused":
      start = beginFrame(target, version, 18, 11 + sizeMaxQueryFailureV5(message.reason));
      return writeWatchRefusedV5(target, start, message);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function sizeMaxServerBatchV6Items(value: ReadonlyArray<ServerMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerServerMessageV6(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerServerMessageV6(message: ServerMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "SessionCreated":
      return (
        29 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionContinued":
      return (
        28 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionRejected":
      return (
        22 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionClosed":
      return 5 + (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId));
    case "KeepAliveResponse":
      return 9;
    case "ClientResponse":
      return 30 + wire.bytesSize(message.result);
    case "ServerRequest":
      return 30 + wire.bytesSize(message.payload);
    case "RequestError":
      return 9 + sizeMaxRequestFailureV5(message.reason);
    case "QueryResponse":
      return 16 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.result);
    case "QueryError":
      return 3 + wire.stringSizeMax(message.correlationId) + sizeMaxQueryFailureV5(message.reason);
    case "ClusterChanged":
      return (
        5 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "EpochBegan":
      return 1 + sizeMaxPosition(message.first);
    case "WatchAnswer":
      return 17 + wire.bytesSize(message.result);
    case "WatchError":
      return 5 + sizeMaxQueryFailureV5(message.reason);
    case "WorkRequest":
      return (
        35 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts))
      );
    case "WatchesCurrent":
      return 9;
    case "WatchRefused":
      return 5 + sizeMaxQueryFailureV5(message.reason);
    default:
      return 0;
  }
}

function writeServerBatchV6(target: wire.Slab, start: number, message: ServerBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeServerBatchV6Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeServerBatchV6Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ServerMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ServerMessage;
      const elementEnd = writeInnerServerMessageV6(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerServerMessageV6(target: wire.Slab, start: number, message: ServerMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ServerMessage");
    switch (message.type) {
      case "SessionCreated":
        target.bytes[start] = 1;
        return writeSessionCreatedV4(target, start + 1, message);
      case "SessionContinued":
        target.bytes[start] = 2;
        return writeSessionContinuedV4(target, start + 1, message);
      case "SessionRejected":
        target.bytes[start] = 3;
        return writeSessionRejectedV3(target, start + 1, message);
      case "SessionClosed":
        target.bytes[start] = 4;
        return writeSessionClosedV2(target, start + 1, message);
      case "KeepAliveResponse":
        target.bytes[start] = 5;
        return writeKeepAliveResponse(target, start + 1, message);
      case "ClientResponse":
        target.bytes[start] = 6;
        return writeClientResponseV3(target, start + 1, message);
      case "ServerRequest":
        target.bytes[start] = 7;
        return writeServerRequestV3(target, start + 1, message);
      case "RequestError":
        target.bytes[start] = 8;
        return writeRequestErrorV5(target, start + 1, message);
      case "QueryResponse":
        target.bytes[start] = 9;
        return writeQueryResponseV3(target, start + 1, message);
      case "QueryError":
        target.bytes[start] = 10;
        return writeQueryErrorV5(target, start + 1, message);
      case "ClusterChanged":
        target.bytes[start] = 11;
        return writeClusterChangedV4(target, start + 1, message);
      case "EpochBegan":
        target.bytes[start] = 13;
        return writeEpochBegan(target, start + 1, message);
      case "WatchAnswer":
        target.bytes[start] = 14;
        return writeWatchAnswer(target, start + 1, message);
      case "WatchError":
        target.bytes[start] = 15;
        return writeWatchErrorV5(target, start + 1, message);
      case "WorkRequest":
        target.bytes[start] = 16;
        return writeWorkRequestV4(target, start + 1, message);
      case "WatchesCurrent":
        target.bytes[start] = 17;
        return writeWatchesCurrent(target, start + 1, message);
      case "WatchRefused":
        target.bytes[start] = 18;
        return writeWatchRefusedV5(target, start + 1, message);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

/** Reserves the bytes of a message, writes its frame, and returns where it ends. */
function writeServerMessageV7(target: wire.Slab, message: ServerMessage, version: number): number {
  let start: number;
  if (!wire.isObject(message)) throw wire.invalidValue("message", target.used + 6, message, "a ServerMessage");
  switch (message.type) {
    case "SessionCreated":
      start = beginFrame(target, version, 1,
        37 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionCreatedV7(target, start, message);
    case "SessionContinued":
      start = beginFrame(target, version, 2,
        36 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeSessionContinuedV7(target, start, message);
    case "SessionRejected":
      start = beginFrame(target, version, 3,
        28 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)),
      );
      return writeSessionRejectedV3(target, start, message);
    case "SessionClosed":
      start = beginFrame(target, version, 4,
        11 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)),
      );
      return writeSessionClosedV2(target, start, message);
    case "KeepAliveResponse":
      start = beginFrame(target, version, 5, 15);
      return writeKeepAliveResponse(target, start, message);
    case "ClientResponse":
      start = beginFrame(target, version, 6, 36 + wire.bytesSize(message.result));
      return writeClientResponseV3(target, start, message);
    case "ServerRequest":
      start = beginFrame(target, version, 7, 36 + wire.bytesSize(message.payload));
      return writeServerRequestV3(target, start, message);
    case "RequestError":
      start = beginFrame(target, version, 8, 15 + sizeMaxRequestFailureV7(message.reason));
      return writeRequestErrorV7(target, start, message);
    case "QueryResponse":
      start = beginFrame(target, version, 9,
        22 +
        wire.stringSizeMax(message.correlationId) +
        wire.bytesSize(message.result),
      );
      return writeQueryResponseV3(target, start, message);
    case "QueryError":
      start = beginFrame(target, version, 10,
        9 +
        wire.stringSizeMax(message.correlationId) +
        sizeMaxQueryFailureV5(message.reason),
      );
      return writeQueryErrorV5(target, start, message);
    case "ClusterChanged":
      start = beginFrame(target, version, 11,
        11 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema)),
      );
      return writeClusterChangedV4(target, start, message);
    case "Batch":
      start = beginFrame(target, version, 12, 7 + sizeMaxServerBatchV7Items(message.items));
      return writeServerBatchV7(target, start, message);
    case "EpochBegan":
      start = beginFrame(target, version, 13, 7 + sizeMaxPosition(message.first));
      return writeEpochBegan(target, start, message);
    case "WatchAnswer":
      start = beginFrame(target, version, 14, 23 + wire.bytesSize(message.result));
      return writeWatchAnswer(target, start, message);
    case "WatchError":
      start = beginFrame(target, version, 15, 11 + sizeMaxQueryFailureV5(message.reason));
      return writeWatchErrorV5(target, start, message);
    case "WorkRequest":
      start = beginFrame(target, version, 16,
        41 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts)),
      );
      return writeWorkRequestV4(target, start, message);
    case "WatchesCurrent":
      start = beginFrame(target, version, 17, 15);
      return writeWatchesCurrent(target, start, message);
    case "WatchRefused":
      start = beginFrame(target, version, 18, 11 + sizeMaxQueryFailureV5(message.reason));
      return writeWatchRefusedV5(target, start, message);
    default:
      throw wire.invalidValue("message.type", target.used + 6, Reflect.get(message, "type"), "the type of a ServerMessage");
  }
}

function writeSessionCreatedV7(target: wire.Slab, start: number, message: SessionCreated): number {
  const sessionId = message.sessionId;
  const sessionIdEnd = wire.writeString(target, start + 1, sessionId, "SessionCreated.sessionId", start);
  const sessionIdLength = sessionIdEnd - (start + 1);
  if (sessionIdLength > 255) throw wire.tooLarge("SessionCreated.sessionId", start, sessionIdLength, "bytes", 255);
  if (sessionIdLength < 1) {
    throw wire.lengthOutOfRange("SessionCreated.sessionId", start, sessionIdLength, "the smallest is 1");
  }
  target.bytes[start] = sessionIdLength;
  const nonce = message.nonce;
  wire.writeI64(target, sessionIdEnd, nonce, "SessionCreated.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, sessionIdEnd + 8, sessionTimeout, "SessionCreated.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, sessionIdEnd + 12, members, "SessionCreated.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionCreated.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionCreated.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  const history = message.history;
  target.bytes[serverTimeEnd] = history === undefined ? 0 : 1;
  let historyEnd = serverTimeEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, serverTimeEnd + 1, history, "SessionCreated.history");
    historyEnd = historyEndField;
  }
  const identity = message.identity;
  target.bytes[historyEnd] = identity === undefined ? 0 : 1;
  let identityEnd = historyEnd + 1;
  if (identity !== undefined) {
    const identityEndField = writeIdentity(target, historyEnd + 1, identity, "SessionCreated.identity");
    identityEnd = identityEndField;
  }
  const schema = message.schema;
  target.bytes[identityEnd] = schema === undefined ? 0 : 1;
  let schemaEnd = identityEnd + 1;
  if (schema !== undefined) {
    const schemaEndField = writeServiceSchema(target, identityEnd + 1, schema, "SessionCreated.schema");
    schemaEnd = schemaEndField;
  }
  const hasEndHandler = message.hasEndHandler;
  target.bytes[schemaEnd] = hasEndHandler === undefined ? 0 : 1;
  let hasEndHandlerEnd = schemaEnd + 1;
  if (hasEndHandler !== undefined) {
    wire.writeBool(target, schemaEnd + 1, hasEndHandler, "SessionCreated.hasEndHandler");
    hasEndHandlerEnd = schemaEnd + 2;
  }
  return hasEndHandlerEnd;
}

function writeSessionContinuedV7(target: wire.Slab, start: number, message: SessionContinued): number {
  const nonce = message.nonce;
  wire.writeI64(target, start, nonce, "SessionContinued.nonce");
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = message.sessionTimeout;
  wire.writeU32(target, start + 8, sessionTimeout, "SessionContinued.sessionTimeout");
  const members = message.members;
  const membersEnd = writeMembers(target, start + 12, members, "SessionContinued.members");
  const leaderId = message.leaderId;
  target.bytes[membersEnd] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = membersEnd + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, membersEnd + 3, leaderId, "SessionContinued.leaderId", membersEnd + 1);
    const leaderIdLength = leaderIdEndField - (membersEnd + 3);
    if (leaderIdLength > 65535) {
      throw wire.tooLarge("SessionContinued.leaderId", membersEnd + 1, leaderIdLength, "bytes", 65535);
    }
    target.view.setUint16(membersEnd + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  const serverTime = message.serverTime;
  target.bytes[leaderIdEnd] = serverTime === undefined ? 0 : 1;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTime !== undefined) {
    wire.writeI53(target, leaderIdEnd + 1, serverTime, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  const history = message.history;
  target.bytes[serverTimeEnd] = history === undefined ? 0 : 1;
  let historyEnd = serverTimeEnd + 1;
  if (history !== undefined) {
    const historyEndField = writeHistory(target, serverTimeEnd + 1, history, "SessionContinued.history");
    historyEnd = historyEndField;
  }
  const identity = message.identity;
  target.bytes[historyEnd] = identity === undefined ? 0 : 1;
  let identityEnd = historyEnd + 1;
  if (identity !== undefined) {
    const identityEndField = writeIdentity(target, historyEnd + 1, identity, "SessionContinued.identity");
    identityEnd = identityEndField;
  }
  const schema = message.schema;
  target.bytes[identityEnd] = schema === undefined ? 0 : 1;
  let schemaEnd = identityEnd + 1;
  if (schema !== undefined) {
    const schemaEndField = writeServiceSchema(target, identityEnd + 1, schema, "SessionContinued.schema");
    schemaEnd = schemaEndField;
  }
  const hasEndHandler = message.hasEndHandler;
  target.bytes[schemaEnd] = hasEndHandler === undefined ? 0 : 1;
  let hasEndHandlerEnd = schemaEnd + 1;
  if (hasEndHandler !== undefined) {
    wire.writeBool(target, schemaEnd + 1, hasEndHandler, "SessionContinued.hasEndHandler");
    hasEndHandlerEnd = schemaEnd + 2;
  }
  return hasEndHandlerEnd;
}

function sizeMaxRequestFailureV7(value: RequestFailure): number {
  if (!wire.isObject(value)) return 0;
  switch (value.type) {
    case "ResponseEvicted":
      return 1;
    case "NotLeader":
      return 4 + (value.leaderId === undefined ? 0 : wire.stringSizeMax(value.leaderId));
    case "InvalidRequest":
      return 6 + wire.stringSizeMax(value.detail) + (value.refusal === undefined ? 0 : sizeMaxRefusal(value.refusal));
    case "Overloaded":
      return 5;
    case "SessionExpired":
      return 1;
    case "KeyReused":
      return 1;
    case "KeysFull":
      return 1;
    case "Unsupported":
      return 4 + wire.stringSizeMax(value.detail) + (value.refusal === undefined ? 0 : sizeMaxRefusal(value.refusal));
    case "AttemptOver":
      return 1;
    case "RequestIdUsed":
      return 1;
    default:
      return 0;
  }
}

function writeRequestErrorV7(target: wire.Slab, start: number, message: RequestError): number {
  const requestId = message.requestId;
  wire.writeI53(target, start, requestId, "RequestError.requestId");
  if (requestId < 0) throw wire.outOfRange("RequestError.requestId", start, requestId, "the smallest is 0");
  const reason = message.reason;
  const reasonEnd = writeRequestFailureV7(target, start + 8, reason, "RequestError.reason");
  return reasonEnd;
}

function writeRequestFailureV7(target: wire.Slab, start: number, value: RequestFailure, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a RequestFailure");
  try {
    switch (value.type) {
      case "ResponseEvicted":
        target.bytes[start] = 1;
        return start + 1;
      case "NotLeader":
        target.bytes[start] = 2;
        return writeRequestFailureV7NotLeader(target, start + 1, value);
      case "InvalidRequest":
        target.bytes[start] = 3;
        return writeRequestFailureV7InvalidRequest(target, start + 1, value);
      case "Overloaded":
        target.bytes[start] = 4;
        return writeRequestFailureV7Overloaded(target, start + 1, value);
      case "SessionExpired":
        target.bytes[start] = 5;
        return start + 1;
      case "KeyReused":
        target.bytes[start] = 6;
        return start + 1;
      case "KeysFull":
        target.bytes[start] = 7;
        return start + 1;
      case "Unsupported":
        target.bytes[start] = 8;
        return writeRequestFailureV7Unsupported(target, start + 1, value);
      case "AttemptOver":
        target.bytes[start] = 9;
        return start + 1;
      case "RequestIdUsed":
        target.bytes[start] = 10;
        return start + 1;
      default:
        throw wire.invalidValue(".type", start, Reflect.get(value, "type"), "a case of RequestFailure");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRequestFailureV7NotLeader(target: wire.Slab, start: number, value: RequestFailureNotLeader): number {
  const leaderId = value.leaderId;
  target.bytes[start] = leaderId === undefined ? 0 : 1;
  let leaderIdEnd = start + 1;
  if (leaderId !== undefined) {
    const leaderIdEndField = wire.writeString(target, start + 3, leaderId, ".leaderId", start + 1);
    const leaderIdLength = leaderIdEndField - (start + 3);
    if (leaderIdLength > 65535) throw wire.tooLarge(".leaderId", start + 1, leaderIdLength, "bytes", 65535);
    target.view.setUint16(start + 1, leaderIdLength);
    leaderIdEnd = leaderIdEndField;
  }
  return leaderIdEnd;
}

function writeRequestFailureV7InvalidRequest(
  target: wire.Slab,
  start: number,
  value: RequestFailureInvalidRequest,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const cause = value.cause;
  target.bytes[detailEnd] = cause === undefined ? 0 : 1;
  let causeEnd = detailEnd + 1;
  if (cause !== undefined) {
    target.bytes[detailEnd + 1] = tagOfRefusalCause(cause, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  const refusal = value.refusal;
  target.bytes[causeEnd] = refusal === undefined ? 0 : 1;
  let refusalEnd = causeEnd + 1;
  if (refusal !== undefined) {
    const refusalEndField = writeRefusal(target, causeEnd + 1, refusal, ".refusal");
    refusalEnd = refusalEndField;
  }
  return refusalEnd;
}

function writeRequestFailureV7Overloaded(target: wire.Slab, start: number, value: RequestFailureOverloaded): number {
  const retryAfter = value.retryAfter;
  wire.writeU32(target, start, retryAfter, ".retryAfter");
  return start + 4;
}

function writeRequestFailureV7Unsupported(
  target: wire.Slab,
  start: number,
  value: RequestFailureUnsupported,
): number {
  const detail = value.detail;
  const detailEnd = wire.writeString(target, start + 2, detail, ".detail", start);
  const detailLength = detailEnd - (start + 2);
  if (detailLength > 65535) throw wire.tooLarge(".detail", start, detailLength, "bytes", 65535);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  target.view.setUint16(start, detailLength);
  const refusal = value.refusal;
  target.bytes[detailEnd] = refusal === undefined ? 0 : 1;
  let refusalEnd = detailEnd + 1;
  if (refusal !== undefined) {
    const refusalEndField = writeRefusal(target, detailEnd + 1, refusal, ".refusal");
    refusalEnd = refusalEndField;
  }
  return refusalEnd;
}

function sizeMaxServerBatchV7Items(value: ReadonlyArray<ServerMessage>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 4;
  for (const item of value) size += sizeMaxInnerServerMessageV7(item);
  return size;
}

/** An upper bound on the bytes of a message inside another one. */
function sizeMaxInnerServerMessageV7(message: ServerMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "SessionCreated":
      return (
        31 +
        wire.stringSizeMax(message.sessionId) +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionContinued":
      return (
        30 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history)) +
        (message.identity === undefined ? 0 : sizeMaxIdentity(message.identity)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "SessionRejected":
      return (
        22 +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        sizeMaxMembers(message.members) +
        (message.detail === undefined ? 0 : wire.stringSizeMax(message.detail)) +
        (message.history === undefined ? 0 : sizeMaxHistory(message.history))
      );
    case "SessionClosed":
      return 5 + (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId));
    case "KeepAliveResponse":
      return 9;
    case "ClientResponse":
      return 30 + wire.bytesSize(message.result);
    case "ServerRequest":
      return 30 + wire.bytesSize(message.payload);
    case "RequestError":
      return 9 + sizeMaxRequestFailureV7(message.reason);
    case "QueryResponse":
      return 16 + wire.stringSizeMax(message.correlationId) + wire.bytesSize(message.result);
    case "QueryError":
      return 3 + wire.stringSizeMax(message.correlationId) + sizeMaxQueryFailureV5(message.reason);
    case "ClusterChanged":
      return (
        5 +
        sizeMaxMembers(message.members) +
        (message.leaderId === undefined ? 0 : wire.stringSizeMax(message.leaderId)) +
        (message.schema === undefined ? 0 : sizeMaxServiceSchema(message.schema))
      );
    case "EpochBegan":
      return 1 + sizeMaxPosition(message.first);
    case "WatchAnswer":
      return 17 + wire.bytesSize(message.result);
    case "WatchError":
      return 5 + sizeMaxQueryFailureV5(message.reason);
    case "WorkRequest":
      return (
        35 +
        wire.stringSizeMax(message.capability) +
        wire.bytesSize(message.payload) +
        (message.key === undefined ? 0 : wire.stringSizeMax(message.key)) +
        (message.parts === undefined ? 0 : sizeMaxWorkRequestV4Parts(message.parts))
      );
    case "WatchesCurrent":
      return 9;
    case "WatchRefused":
      return 5 + sizeMaxQueryFailureV5(message.reason);
    default:
      return 0;
  }
}

function writeServerBatchV7(target: wire.Slab, start: number, message: ServerBatch): number {
  const itemsField = message.items;
  const itemsEnd = writeServerBatchV7Items(target, start, itemsField, "Batch.items");
  return itemsEnd;
}

function writeServerBatchV7Items(
  target: wire.Slab,
  start: number,
  value: ReadonlyArray<ServerMessage>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  target.view.setUint16(start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as ServerMessage;
      const elementEnd = writeInnerServerMessageV7(target, offset + 4, item, "");
      const elementLength = elementEnd - (offset + 4);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      wire.setU32(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message inside another one. A nested message cannot contain messages itself, so nothing nests deeper. */
function writeInnerServerMessageV7(target: wire.Slab, start: number, message: ServerMessage, path: string): number {
  try {
    if (!wire.isObject(message)) throw wire.invalidValue("", start, message, "a ServerMessage");
    switch (message.type) {
      case "SessionCreated":
        target.bytes[start] = 1;
        return writeSessionCreatedV7(target, start + 1, message);
      case "SessionContinued":
        target.bytes[start] = 2;
        return writeSessionContinuedV7(target, start + 1, message);
      case "SessionRejected":
        target.bytes[start] = 3;
        return writeSessionRejectedV3(target, start + 1, message);
      case "SessionClosed":
        target.bytes[start] = 4;
        return writeSessionClosedV2(target, start + 1, message);
      case "KeepAliveResponse":
        target.bytes[start] = 5;
        return writeKeepAliveResponse(target, start + 1, message);
      case "ClientResponse":
        target.bytes[start] = 6;
        return writeClientResponseV3(target, start + 1, message);
      case "ServerRequest":
        target.bytes[start] = 7;
        return writeServerRequestV3(target, start + 1, message);
      case "RequestError":
        target.bytes[start] = 8;
        return writeRequestErrorV7(target, start + 1, message);
      case "QueryResponse":
        target.bytes[start] = 9;
        return writeQueryResponseV3(target, start + 1, message);
      case "QueryError":
        target.bytes[start] = 10;
        return writeQueryErrorV5(target, start + 1, message);
      case "ClusterChanged":
        target.bytes[start] = 11;
        return writeClusterChangedV4(target, start + 1, message);
      case "EpochBegan":
        target.bytes[start] = 13;
        return writeEpochBegan(target, start + 1, message);
      case "WatchAnswer":
        target.bytes[start] = 14;
        return writeWatchAnswer(target, start + 1, message);
      case "WatchError":
        target.bytes[start] = 15;
        return writeWatchErrorV5(target, start + 1, message);
      case "WorkRequest":
        target.bytes[start] = 16;
        return writeWorkRequestV4(target, start + 1, message);
      case "WatchesCurrent":
        target.bytes[start] = 17;
        return writeWatchesCurrent(target, start + 1, message);
      case "WatchRefused":
        target.bytes[start] = 18;
        return writeWatchRefusedV5(target, start + 1, message);
      default:
        throw wire.invalidValue(".type", start, Reflect.get(message, "type"), "the type of a ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeServerMessageInto(
  message: ServerMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  const slab = wire.openSlabIn(target, offset);
  return slab.endIn(writeServerFrame(slab, message, version), target, offset);
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeServerMessage`.
 */
export function byteLengthOfServerMessage(message: ServerMessage, version: ProtocolVersion): number {
  const slab = wire.openSlab();
  return slab.measure(writeServerFrame(slab, message, version));
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeServerMessage(frame: Uint8Array): DecodedServerMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readServerMessageV1(frame, 6, frame.length) };
  if (version === 2) return { version: 2, message: readServerMessageV2(frame, 6, frame.length) };
  if (version === 3) return { version: 3, message: readServerMessageV3(frame, 6, frame.length) };
  if (version === 4) return { version: 4, message: readServerMessageV4(frame, 6, frame.length) };
  if (version === 5) return { version: 5, message: readServerMessageV5(frame, 6, frame.length) };
  if (version === 6) return { version: 6, message: readServerMessageV6(frame, 6, frame.length) };
  return { version: 7, message: readServerMessageV7(frame, 6, frame.length) };
}

function readServerMessageV1(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV1(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV1(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV1(bytes, start + 1, end);
    case 4:
      return readSessionClosedV1(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV1(bytes, start + 1, end);
    case 7:
      return readServerRequestV1(bytes, start + 1, end);
    case 8:
      return readRequestErrorV1(bytes, start + 1, end);
    case 9:
      return readQueryResponseV1(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readSessionCreatedV1(bytes: Uint8Array, start: number, end: number): SessionCreated {
  if (end - start < 1) throw wire.truncatedValue("SessionCreated.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 8) {
    throw wire.truncated("SessionCreated", start, end, { sessionId: sessionIdEnd - start, nonce: 8 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "SessionCreated.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  return { type: "SessionCreated", sessionId, nonce, sessionTimeout: 0, members: [], leaderId: undefined, serverTime: undefined, history: undefined, identity: undefined, schema: undefined, hasEndHandler: undefined };
}

function readSessionContinuedV1(bytes: Uint8Array, start: number, end: number): SessionContinued {
  if (end - start < 8) throw wire.truncatedValue("SessionContinued.nonce", start, end, 8);
  const nonce = wire.readI64(bytes, start);
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  return { type: "SessionContinued", nonce, sessionTimeout: 0, members: [], leaderId: undefined, serverTime: undefined, history: undefined, identity: undefined, schema: undefined, hasEndHandler: undefined };
}

function readSessionRejectedV1(bytes: Uint8Array, start: number, end: number): SessionRejected {
  if (end - start < 9) throw wire.truncated("SessionRejected", start, end, { reason: 1, nonce: 8 });
  const reasonNumber = wire.readU8(bytes, start);
  const reason = readRejectionReasonV1(reasonNumber, "SessionRejected.reason", start);
  const nonce = wire.readI64(bytes, start + 1);
  if (nonce === 0n) throw wire.outOfRange("SessionRejected.nonce", start + 1, nonce, "which is not allowed");
  if (end - start - 9 < 1) throw wire.truncatedValue("SessionRejected.leaderId", start + 9, end, 1);
  const leaderIdFlagBits = wire.readU8(bytes, start + 9);
  const leaderIdFlag = (leaderIdFlagBits & 128) !== 0;
  let leaderId: MemberId | undefined;
  if (leaderIdFlag) {
    const leaderIdValueLength = wire.readPackedU16(bytes, start + 9, 1, end, "SessionRejected.leaderId");
    leaderId = wire.readPackedString(bytes, start + 11, 1, leaderIdValueLength, end, "SessionRejected.leaderId", start + 9);
  }
  return { type: "SessionRejected", reason, nonce, leaderId, retryAfter: undefined, members: [], detail: undefined, history: undefined };
}

function readRejectionReasonV1(tag: number, path: string, offset: number): RejectionReason {
  switch (tag) {
    case 1:
      return "NotLeader";
    case 2:
      return "SessionExpired";
    case 3:
      return "InvalidCapabilities";
    case 4:
      return "Other";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "RejectionReason");
  }
}

function readSessionClosedV1(bytes: Uint8Array, start: number, end: number): SessionClosed {
  if (end - start < 1) throw wire.truncatedValue("SessionClosed.reason", start, end, 1);
  const reasonNumber = wire.readU8(bytes, start);
  const reason = readSessionCloseReason(reasonNumber, "SessionClosed.reason", start);
  if (end - start - 1 < 1) throw wire.truncatedValue("SessionClosed.leaderId", start + 1, end, 1);
  const leaderIdFlagBits = wire.readU8(bytes, start + 1);
  const leaderIdFlag = (leaderIdFlagBits & 128) !== 0;
  let leaderId: MemberId | undefined;
  if (leaderIdFlag) {
    const leaderIdValueLength = wire.readPackedU16(bytes, start + 1, 1, end, "SessionClosed.leaderId");
    leaderId = wire.readPackedString(bytes, start + 3, 1, leaderIdValueLength, end, "SessionClosed.leaderId", start + 1);
  }
  return { type: "SessionClosed", reason, leaderId };
}

function readSessionCloseReason(tag: number, path: string, offset: number): SessionCloseReason {
  switch (tag) {
    case 1:
      return "Shutdown";
    case 2:
      return "NotLeaderAnymore";
    case 3:
      return "SessionError";
    case 4:
      return "ConnectionClosed";
    case 5:
      return "SessionExpired";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "SessionCloseReason");
  }
}

function readKeepAliveResponse(bytes: Uint8Array, start: number, end: number): KeepAliveResponse {
  if (end - start < 8) throw wire.truncatedValue("KeepAliveResponse.timestamp", start, end, 8);
  const timestamp = wire.readI53(bytes, start, "KeepAliveResponse.timestamp");
  return { type: "KeepAliveResponse", timestamp };
}

function readClientResponseV1(bytes: Uint8Array, start: number, end: number): ClientResponse {
  if (end - start < 12) throw wire.truncated("ClientResponse", start, end, { requestId: 8, result: 4 });
  const requestId = wire.readI53(bytes, start, "ClientResponse.requestId");
  const resultLength = wire.readI32(bytes, start + 8);
  if (resultLength < 0) {
    throw wire.lengthOutOfRange("ClientResponse.result", start + 8, resultLength, "the smallest is 0");
  }
  const resultEnd = start + 12 + resultLength;
  if (resultEnd > end) throw wire.truncatedValue("ClientResponse.result", start + 8, end, resultEnd - start - 8);
  const result = wire.readBytes(bytes, start + 12, resultEnd);
  return { type: "ClientResponse", requestId, result, commitIndex: 0, firstIndex: undefined };
}

function readServerRequestV1(bytes: Uint8Array, start: number, end: number): ServerRequest {
  if (end - start < 12) throw wire.truncated("ServerRequest", start, end, { requestId: 8, payload: 4 });
  const requestId = wire.readI53(bytes, start, "ServerRequest.requestId");
  const payloadLength = wire.readI32(bytes, start + 8);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("ServerRequest.payload", start + 8, payloadLength, "the smallest is 0");
  }
  const payloadEnd = start + 12 + payloadLength;
  if (end - payloadEnd < 8) {
    throw wire.truncated("ServerRequest", start + 8, end, { payload: payloadEnd - start - 8, createdAt: 8 });
  }
  const payload = wire.readBytes(bytes, start + 12, payloadEnd);
  const createdAt = wire.readI53(bytes, payloadEnd, "ServerRequest.createdAt");
  return { type: "ServerRequest", requestId, payload, createdAt, logIndex: undefined };
}

function readRequestErrorV1(bytes: Uint8Array, start: number, end: number): RequestError {
  if (end - start < 8) throw wire.truncatedValue("RequestError.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "RequestError.requestId");
  const reason = readRequestFailureV1(bytes, start + 8, end, "RequestError.reason");
  return { type: "RequestError", requestId, reason };
}

function readRequestFailureV1(bytes: Uint8Array, start: number, end: number, path: string): RequestFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: RequestFailure;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        value = { type: "ResponseEvicted" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "RequestFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readQueryResponseV1(bytes: Uint8Array, start: number, end: number): QueryResponse {
  if (end - start < 2) throw wire.truncatedValue("QueryResponse.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (end - correlationIdEnd < 4) {
    throw wire.truncated("QueryResponse", start, end, { correlationId: correlationIdEnd - start, result: 4 });
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "QueryResponse.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryResponse.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const resultLength = wire.readI32(bytes, correlationIdEnd);
  if (resultLength < 0) {
    throw wire.lengthOutOfRange("QueryResponse.result", correlationIdEnd, resultLength, "the smallest is 0");
  }
  const resultEnd = correlationIdEnd + 4 + resultLength;
  if (resultEnd > end) {
    throw wire.truncatedValue("QueryResponse.result", correlationIdEnd, end, resultEnd - correlationIdEnd);
  }
  const result = wire.readBytes(bytes, correlationIdEnd + 4, resultEnd);
  return { type: "QueryResponse", correlationId, result, logIndex: undefined };
}

function readServerMessageV2(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV2(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV2(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV2(bytes, start + 1, end);
    case 4:
      return readSessionClosedV2(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV2(bytes, start + 1, end);
    case 7:
      return readServerRequestV1(bytes, start + 1, end);
    case 8:
      return readRequestErrorV2(bytes, start + 1, end);
    case 9:
      return readQueryResponseV1(bytes, start + 1, end);
    case 10:
      return readQueryErrorV2(bytes, start + 1, end);
    case 11:
      return readClusterChangedV2(bytes, start + 1, end);
    case 12:
      return readServerBatchV2(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readSessionCreatedV2(bytes: Uint8Array, start: number, end: number): SessionCreated {
  if (end - start < 1) throw wire.truncatedValue("SessionCreated.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 12) {
    throw wire.truncated("SessionCreated", start, end, { sessionId: sessionIdEnd - start, nonce: 8, sessionTimeout: 4 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "SessionCreated.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, sessionIdEnd + 8);
  const members = readMembers(bytes, sessionIdEnd + 12, end, "SessionCreated.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionCreated.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionCreated.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionCreated.serverTime");
  let serverTime: Timestamp | undefined;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionCreated.serverTime");
  }
  return { type: "SessionCreated", sessionId, nonce, sessionTimeout, members, leaderId, serverTime, history: undefined, identity: undefined, schema: undefined, hasEndHandler: undefined };
}

function readMembers(bytes: Uint8Array, start: number, end: number, path: string): Members {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 4;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Member>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readMember(bytes, offset, end, "");
      const itemEnd = readEnd;
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readMember(bytes: Uint8Array, start: number, end: number, path: string): Member {
  try {
    if (end - start < 2) throw wire.truncatedValue(".memberId", start, end, 2);
    const memberIdLength = wire.readU16(bytes, start);
    const memberIdEnd = start + 2 + memberIdLength;
    if (end - memberIdEnd < 2) throw wire.truncated("", start, end, { memberId: memberIdEnd - start, address: 2 });
    const memberId = wire.readString(bytes, start + 2, memberIdEnd, ".memberId", start);
    const addressLength = wire.readU16(bytes, memberIdEnd);
    const addressEnd = memberIdEnd + 2 + addressLength;
    if (addressEnd > end) throw wire.truncatedValue(".address", memberIdEnd, end, addressEnd - memberIdEnd);
    const address = wire.readString(bytes, memberIdEnd + 2, addressEnd, ".address", memberIdEnd);
    if (addressLength < 1) throw wire.lengthOutOfRange(".address", memberIdEnd, addressLength, "the smallest is 1");
    if (addressLength > 1024) {
      throw wire.lengthOutOfRange(".address", memberIdEnd, addressLength, "the largest is 1024");
    }
    readEnd = addressEnd;
    return { memberId, address };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readSessionContinuedV2(bytes: Uint8Array, start: number, end: number): SessionContinued {
  if (end - start < 12) throw wire.truncated("SessionContinued", start, end, { nonce: 8, sessionTimeout: 4 });
  const nonce = wire.readI64(bytes, start);
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, start + 8);
  const members = readMembers(bytes, start + 12, end, "SessionContinued.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionContinued.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionContinued.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionContinued.serverTime");
  let serverTime: Timestamp | undefined;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionContinued.serverTime");
  }
  return { type: "SessionContinued", nonce, sessionTimeout, members, leaderId, serverTime, history: undefined, identity: undefined, schema: undefined, hasEndHandler: undefined };
}

function readSessionRejectedV2(bytes: Uint8Array, start: number, end: number): SessionRejected {
  if (end - start < 10) throw wire.truncated("SessionRejected", start, end, { reason: 1, nonce: 8, leaderId: 1 });
  const reasonNumber = wire.readU8(bytes, start);
  const reason = readRejectionReasonV2(reasonNumber, "SessionRejected.reason", start);
  const nonce = wire.readI64(bytes, start + 1);
  if (nonce === 0n) throw wire.outOfRange("SessionRejected.nonce", start + 1, nonce, "which is not allowed");
  const leaderIdFlag = wire.readBool(bytes, start + 9, "SessionRejected.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 10;
  if (leaderIdFlag) {
    if (end - start - 10 < 2) throw wire.truncatedValue("SessionRejected.leaderId", start + 10, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 10);
    const leaderIdValueEnd = start + 12 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionRejected.leaderId", start + 10, end, leaderIdValueEnd - start - 10);
    }
    leaderId = wire.readString(bytes, start + 12, leaderIdValueEnd, "SessionRejected.leaderId", start + 10);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionRejected.retryAfter", leaderIdEnd, end, 1);
  const retryAfterFlag = wire.readBool(bytes, leaderIdEnd, "SessionRejected.retryAfter");
  let retryAfter: Millis | undefined;
  let retryAfterEnd = leaderIdEnd + 1;
  if (retryAfterFlag) {
    if (end - leaderIdEnd - 1 < 4) throw wire.truncatedValue("SessionRejected.retryAfter", leaderIdEnd + 1, end, 4);
    retryAfter = wire.readU32(bytes, leaderIdEnd + 1);
    retryAfterEnd = leaderIdEnd + 5;
  }
  const members = readMembers(bytes, retryAfterEnd, end, "SessionRejected.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionRejected.detail", membersEnd, end, 1);
  const detailFlag = wire.readBool(bytes, membersEnd, "SessionRejected.detail");
  let detail: Detail | undefined;
  if (detailFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionRejected.detail", membersEnd + 1, end, 2);
    const detailValueLength = wire.readU16(bytes, membersEnd + 1);
    const detailValueEnd = membersEnd + 3 + detailValueLength;
    if (detailValueEnd > end) {
      throw wire.truncatedValue("SessionRejected.detail", membersEnd + 1, end, detailValueEnd - membersEnd - 1);
    }
    detail = wire.readString(bytes, membersEnd + 3, detailValueEnd, "SessionRejected.detail", membersEnd + 1);
    if (detailValueLength > 1024) {
      throw wire.lengthOutOfRange("SessionRejected.detail", membersEnd + 1, detailValueLength, "the largest is 1024");
    }
  }
  return { type: "SessionRejected", reason, nonce, leaderId, retryAfter, members, detail, history: undefined };
}

function readRejectionReasonV2(tag: number, path: string, offset: number): RejectionReason {
  switch (tag) {
    case 1:
      return "NotLeader";
    case 2:
      return "SessionExpired";
    case 3:
      return "InvalidCapabilities";
    case 4:
      return "Other";
    case 5:
      return "UnsupportedVersion";
    case 6:
      return "Overloaded";
    case 7:
      return "ClusterUnavailable";
    case 8:
      return "Unauthorized";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "RejectionReason");
  }
}

function readSessionClosedV2(bytes: Uint8Array, start: number, end: number): SessionClosed {
  if (end - start < 2) throw wire.truncated("SessionClosed", start, end, { reason: 1, leaderId: 1 });
  const reasonNumber = wire.readU8(bytes, start);
  const reason = readSessionCloseReason(reasonNumber, "SessionClosed.reason", start);
  const leaderIdFlag = wire.readBool(bytes, start + 1, "SessionClosed.leaderId");
  let leaderId: MemberId | undefined;
  if (leaderIdFlag) {
    if (end - start - 2 < 2) throw wire.truncatedValue("SessionClosed.leaderId", start + 2, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 2);
    const leaderIdValueEnd = start + 4 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionClosed.leaderId", start + 2, end, leaderIdValueEnd - start - 2);
    }
    leaderId = wire.readString(bytes, start + 4, leaderIdValueEnd, "SessionClosed.leaderId", start + 2);
  }
  return { type: "SessionClosed", reason, leaderId };
}

function readClientResponseV2(bytes: Uint8Array, start: number, end: number): ClientResponse {
  if (end - start < 12) throw wire.truncated("ClientResponse", start, end, { requestId: 8, result: 4 });
  const requestId = wire.readI53(bytes, start, "ClientResponse.requestId");
  const resultLength = wire.readI32(bytes, start + 8);
  if (resultLength < 0) {
    throw wire.lengthOutOfRange("ClientResponse.result", start + 8, resultLength, "the smallest is 0");
  }
  const resultEnd = start + 12 + resultLength;
  if (end - resultEnd < 8) {
    throw wire.truncated("ClientResponse", start + 8, end, { result: resultEnd - start - 8, commitIndex: 8 });
  }
  const result = wire.readBytes(bytes, start + 12, resultEnd);
  const commitIndex = wire.readU53(bytes, resultEnd, "ClientResponse.commitIndex");
  return { type: "ClientResponse", requestId, result, commitIndex, firstIndex: undefined };
}

function readRequestErrorV2(bytes: Uint8Array, start: number, end: number): RequestError {
  if (end - start < 8) throw wire.truncatedValue("RequestError.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "RequestError.requestId");
  const reason = readRequestFailureV2(bytes, start + 8, end, "RequestError.reason");
  return { type: "RequestError", requestId, reason };
}

function readRequestFailureV2(bytes: Uint8Array, start: number, end: number, path: string): RequestFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: RequestFailure;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        value = { type: "ResponseEvicted" };
        valueEnd = start + 1;
        break;
      }
      case 2: {
        const found = readRequestFailureV2NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readRequestFailureV2InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readRequestFailureV2Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "RequestFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRequestFailureV2NotLeader(bytes: Uint8Array, start: number, end: number): RequestFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readRequestFailureV2InvalidRequest(
  bytes: Uint8Array,
  start: number,
  end: number,
): RequestFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (detailEnd > end) throw wire.truncatedValue(".detail", start, end, detailEnd - start);
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  readEnd = detailEnd;
  return { type: "InvalidRequest", detail, cause: undefined, refusal: undefined };
}

function readRequestFailureV2Overloaded(bytes: Uint8Array, start: number, end: number): RequestFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readQueryErrorV2(bytes: Uint8Array, start: number, end: number): QueryError {
  if (end - start < 2) throw wire.truncatedValue("QueryError.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (correlationIdEnd > end) {
    throw wire.truncatedValue("QueryError.correlationId", start, end, correlationIdEnd - start);
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "QueryError.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryError.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const reason = readQueryFailureV2(bytes, correlationIdEnd, end, "QueryError.reason");
  return { type: "QueryError", correlationId, reason };
}

function readQueryFailureV2(bytes: Uint8Array, start: number, end: number, path: string): QueryFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: QueryFailure;
    let valueEnd: number;
    switch (tag) {
      case 2: {
        const found = readQueryFailureV2NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readQueryFailureV2InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readQueryFailureV2Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "QueryFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readQueryFailureV2NotLeader(bytes: Uint8Array, start: number, end: number): QueryFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readQueryFailureV2InvalidRequest(bytes: Uint8Array, start: number, end: number): QueryFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (detailEnd > end) throw wire.truncatedValue(".detail", start, end, detailEnd - start);
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  readEnd = detailEnd;
  return { type: "InvalidRequest", detail, cause: undefined, refusal: undefined };
}

function readQueryFailureV2Overloaded(bytes: Uint8Array, start: number, end: number): QueryFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readClusterChangedV2(bytes: Uint8Array, start: number, end: number): ClusterChanged {
  const members = readMembers(bytes, start, end, "ClusterChanged.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("ClusterChanged.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "ClusterChanged.leaderId");
  let leaderId: MemberId | undefined;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("ClusterChanged.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("ClusterChanged.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "ClusterChanged.leaderId", membersEnd + 1);
  }
  return { type: "ClusterChanged", members, leaderId, schema: undefined };
}

function readServerBatchV2(bytes: Uint8Array, start: number, end: number): ServerBatch {
  const items = readServerBatchV2Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readServerBatchV2Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ServerMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ServerMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerServerMessageV2(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerServerMessageV2(bytes: Uint8Array, start: number, end: number, path: string): ServerMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readSessionCreatedV2(bytes, start + 1, end);
      case 2:
        return readSessionContinuedV2(bytes, start + 1, end);
      case 3:
        return readSessionRejectedV2(bytes, start + 1, end);
      case 4:
        return readSessionClosedV2(bytes, start + 1, end);
      case 5:
        return readKeepAliveResponse(bytes, start + 1, end);
      case 6:
        return readClientResponseV2(bytes, start + 1, end);
      case 7:
        return readServerRequestV1(bytes, start + 1, end);
      case 8:
        return readRequestErrorV2(bytes, start + 1, end);
      case 9:
        return readQueryResponseV1(bytes, start + 1, end);
      case 10:
        return readQueryErrorV2(bytes, start + 1, end);
      case 11:
        return readClusterChangedV2(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readServerMessageV3(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV3(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV3(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV3(bytes, start + 1, end);
    case 4:
      return readSessionClosedV2(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV3(bytes, start + 1, end);
    case 7:
      return readServerRequestV3(bytes, start + 1, end);
    case 8:
      return readRequestErrorV3(bytes, start + 1, end);
    case 9:
      return readQueryResponseV3(bytes, start + 1, end);
    case 10:
      return readQueryErrorV2(bytes, start + 1, end);
    case 11:
      return readClusterChangedV2(bytes, start + 1, end);
    case 12:
      return readServerBatchV3(bytes, start + 1, end);
    case 13:
      return readEpochBegan(bytes, start + 1, end);
    case 14:
      return readWatchAnswer(bytes, start + 1, end);
    case 15:
      return readWatchErrorV3(bytes, start + 1, end);
    case 16:
      return readWorkRequestV3(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readSessionCreatedV3(bytes: Uint8Array, start: number, end: number): SessionCreated {
  if (end - start < 1) throw wire.truncatedValue("SessionCreated.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 12) {
    throw wire.truncated("SessionCreated", start, end, { sessionId: sessionIdEnd - start, nonce: 8, sessionTimeout: 4 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "SessionCreated.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, sessionIdEnd + 8);
  const members = readMembers(bytes, sessionIdEnd + 12, end, "SessionCreated.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionCreated.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionCreated.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionCreated.serverTime");
  let serverTime: Timestamp | undefined;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  if (end - serverTimeEnd < 1) throw wire.truncatedValue("SessionCreated.history", serverTimeEnd, end, 1);
  const historyFlag = wire.readBool(bytes, serverTimeEnd, "SessionCreated.history");
  let history: History | undefined;
  if (historyFlag) {
    history = readHistory(bytes, serverTimeEnd + 1, end, "SessionCreated.history");
  }
  return { type: "SessionCreated", sessionId, nonce, sessionTimeout, members, leaderId, serverTime, history, identity: undefined, schema: undefined, hasEndHandler: undefined };
}

function readHistory(bytes: Uint8Array, start: number, end: number, path: string): History {
  try {
    if (end - start < 8) throw wire.truncatedValue(".index", start, end, 8);
    const index = wire.readU53(bytes, start, ".index");
    const epochs = readHistoryEpochs(bytes, start + 8, end, ".epochs");
    const epochsEnd = readEnd;
    if (end - epochsEnd < 8) throw wire.truncatedValue(".restoreIndex", epochsEnd, end, 8);
    const restoreIndex = wire.readU53(bytes, epochsEnd, ".restoreIndex");
    readEnd = epochsEnd + 8;
    return { index, epochs, restoreIndex };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readHistoryEpochs(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Position> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count > 64) throw wire.countOutOfRange(path, start, count, "the largest is 64");
  const countMax = (end - start - 2) / 16;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Position>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readPosition(bytes, offset, end, "");
      const itemEnd = readEnd;
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readSessionContinuedV3(bytes: Uint8Array, start: number, end: number): SessionContinued {
  if (end - start < 12) throw wire.truncated("SessionContinued", start, end, { nonce: 8, sessionTimeout: 4 });
  const nonce = wire.readI64(bytes, start);
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, start + 8);
  const members = readMembers(bytes, start + 12, end, "SessionContinued.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionContinued.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionContinued.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionContinued.serverTime");
  let serverTime: Timestamp | undefined;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  if (end - serverTimeEnd < 1) throw wire.truncatedValue("SessionContinued.history", serverTimeEnd, end, 1);
  const historyFlag = wire.readBool(bytes, serverTimeEnd, "SessionContinued.history");
  let history: History | undefined;
  if (historyFlag) {
    history = readHistory(bytes, serverTimeEnd + 1, end, "SessionContinued.history");
  }
  return { type: "SessionContinued", nonce, sessionTimeout, members, leaderId, serverTime, history, identity: undefined, schema: undefined, hasEndHandler: undefined };
}

function readSessionRejectedV3(bytes: Uint8Array, start: number, end: number): SessionRejected {
  if (end - start < 10) throw wire.truncated("SessionRejected", start, end, { reason: 1, nonce: 8, leaderId: 1 });
  const reasonNumber = wire.readU8(bytes, start);
  const reason = readRejectionReasonV2(reasonNumber, "SessionRejected.reason", start);
  const nonce = wire.readI64(bytes, start + 1);
  if (nonce === 0n) throw wire.outOfRange("SessionRejected.nonce", start + 1, nonce, "which is not allowed");
  const leaderIdFlag = wire.readBool(bytes, start + 9, "SessionRejected.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 10;
  if (leaderIdFlag) {
    if (end - start - 10 < 2) throw wire.truncatedValue("SessionRejected.leaderId", start + 10, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 10);
    const leaderIdValueEnd = start + 12 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionRejected.leaderId", start + 10, end, leaderIdValueEnd - start - 10);
    }
    leaderId = wire.readString(bytes, start + 12, leaderIdValueEnd, "SessionRejected.leaderId", start + 10);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionRejected.retryAfter", leaderIdEnd, end, 1);
  const retryAfterFlag = wire.readBool(bytes, leaderIdEnd, "SessionRejected.retryAfter");
  let retryAfter: Millis | undefined;
  let retryAfterEnd = leaderIdEnd + 1;
  if (retryAfterFlag) {
    if (end - leaderIdEnd - 1 < 4) throw wire.truncatedValue("SessionRejected.retryAfter", leaderIdEnd + 1, end, 4);
    retryAfter = wire.readU32(bytes, leaderIdEnd + 1);
    retryAfterEnd = leaderIdEnd + 5;
  }
  const members = readMembers(bytes, retryAfterEnd, end, "SessionRejected.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionRejected.detail", membersEnd, end, 1);
  const detailFlag = wire.readBool(bytes, membersEnd, "SessionRejected.detail");
  let detail: Detail | undefined;
  let detailEnd = membersEnd + 1;
  if (detailFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionRejected.detail", membersEnd + 1, end, 2);
    const detailValueLength = wire.readU16(bytes, membersEnd + 1);
    const detailValueEnd = membersEnd + 3 + detailValueLength;
    if (detailValueEnd > end) {
      throw wire.truncatedValue("SessionRejected.detail", membersEnd + 1, end, detailValueEnd - membersEnd - 1);
    }
    detail = wire.readString(bytes, membersEnd + 3, detailValueEnd, "SessionRejected.detail", membersEnd + 1);
    if (detailValueLength > 1024) {
      throw wire.lengthOutOfRange("SessionRejected.detail", membersEnd + 1, detailValueLength, "the largest is 1024");
    }
    detailEnd = detailValueEnd;
  }
  if (end - detailEnd < 1) throw wire.truncatedValue("SessionRejected.history", detailEnd, end, 1);
  const historyFlag = wire.readBool(bytes, detailEnd, "SessionRejected.history");
  let history: History | undefined;
  if (historyFlag) {
    history = readHistory(bytes, detailEnd + 1, end, "SessionRejected.history");
  }
  return { type: "SessionRejected", reason, nonce, leaderId, retryAfter, members, detail, history };
}

function readClientResponseV3(bytes: Uint8Array, start: number, end: number): ClientResponse {
  if (end - start < 12) throw wire.truncated("ClientResponse", start, end, { requestId: 8, result: 4 });
  const requestId = wire.readI53(bytes, start, "ClientResponse.requestId");
  const resultLength = wire.readI32(bytes, start + 8);
  if (resultLength < 0) {
    throw wire.lengthOutOfRange("ClientResponse.result", start + 8, resultLength, "the smallest is 0");
  }
  const resultEnd = start + 12 + resultLength;
  if (end - resultEnd < 9) {
    throw wire.truncated("ClientResponse", start + 8, end, { result: resultEnd - start - 8, commitIndex: 8, firstIndex: 1 });
  }
  const result = wire.readBytes(bytes, start + 12, resultEnd);
  const commitIndex = wire.readU53(bytes, resultEnd, "ClientResponse.commitIndex");
  const firstIndexFlag = wire.readBool(bytes, resultEnd + 8, "ClientResponse.firstIndex");
  let firstIndex: LogIndex | undefined;
  if (firstIndexFlag) {
    if (end - resultEnd - 9 < 8) throw wire.truncatedValue("ClientResponse.firstIndex", resultEnd + 9, end, 8);
    firstIndex = wire.readU53(bytes, resultEnd + 9, "ClientResponse.firstIndex");
  }
  return { type: "ClientResponse", requestId, result, commitIndex, firstIndex };
}

function readServerRequestV3(bytes: Uint8Array, start: number, end: number): ServerRequest {
  if (end - start < 12) throw wire.truncated("ServerRequest", start, end, { requestId: 8, payload: 4 });
  const requestId = wire.readI53(bytes, start, "ServerRequest.requestId");
  const payloadLength = wire.readI32(bytes, start + 8);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("ServerRequest.payload", start + 8, payloadLength, "the smallest is 0");
  }
  const payloadEnd = start + 12 + payloadLength;
  if (end - payloadEnd < 9) {
    throw wire.truncated("ServerRequest", start + 8, end, { payload: payloadEnd - start - 8, createdAt: 8, logIndex: 1 });
  }
  const payload = wire.readBytes(bytes, start + 12, payloadEnd);
  const createdAt = wire.readI53(bytes, payloadEnd, "ServerRequest.createdAt");
  const logIndexFlag = wire.readBool(bytes, payloadEnd + 8, "ServerRequest.logIndex");
  let logIndex: LogIndex | undefined;
  if (logIndexFlag) {
    if (end - payloadEnd - 9 < 8) throw wire.truncatedValue("ServerRequest.logIndex", payloadEnd + 9, end, 8);
    logIndex = wire.readU53(bytes, payloadEnd + 9, "ServerRequest.logIndex");
  }
  return { type: "ServerRequest", requestId, payload, createdAt, logIndex };
}

function readRequestErrorV3(bytes: Uint8Array, start: number, end: number): RequestError {
  if (end - start < 8) throw wire.truncatedValue("RequestError.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "RequestError.requestId");
  const reason = readRequestFailureV3(bytes, start + 8, end, "RequestError.reason");
  return { type: "RequestError", requestId, reason };
}

function readRequestFailureV3(bytes: Uint8Array, start: number, end: number, path: string): RequestFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: RequestFailure;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        value = { type: "ResponseEvicted" };
        valueEnd = start + 1;
        break;
      }
      case 2: {
        const found = readRequestFailureV3NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readRequestFailureV3InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readRequestFailureV3Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      case 6: {
        value = { type: "KeyReused" };
        valueEnd = start + 1;
        break;
      }
      case 7: {
        value = { type: "KeysFull" };
        valueEnd = start + 1;
        break;
      }
      case 8: {
        const foundField4 = readRequestFailureV3Unsupported(bytes, start + 1, end);
        const foundEndField4 = readEnd;
        value = foundField4;
        valueEnd = foundEndField4;
        break;
      }
      case 9: {
        value = { type: "AttemptOver" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "RequestFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRequestFailureV3NotLeader(bytes: Uint8Array, start: number, end: number): RequestFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readRequestFailureV3InvalidRequest(
  bytes: Uint8Array,
  start: number,
  end: number,
): RequestFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (detailEnd > end) throw wire.truncatedValue(".detail", start, end, detailEnd - start);
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  readEnd = detailEnd;
  return { type: "InvalidRequest", detail, cause: undefined, refusal: undefined };
}

function readRequestFailureV3Overloaded(bytes: Uint8Array, start: number, end: number): RequestFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readRequestFailureV3Unsupported(bytes: Uint8Array, start: number, end: number): RequestFailureUnsupported {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (detailEnd > end) throw wire.truncatedValue(".detail", start, end, detailEnd - start);
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  readEnd = detailEnd;
  return { type: "Unsupported", detail, refusal: undefined };
}

function readQueryResponseV3(bytes: Uint8Array, start: number, end: number): QueryResponse {
  if (end - start < 2) throw wire.truncatedValue("QueryResponse.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (end - correlationIdEnd < 4) {
    throw wire.truncated("QueryResponse", start, end, { correlationId: correlationIdEnd - start, result: 4 });
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "QueryResponse.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryResponse.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const resultLength = wire.readI32(bytes, correlationIdEnd);
  if (resultLength < 0) {
    throw wire.lengthOutOfRange("QueryResponse.result", correlationIdEnd, resultLength, "the smallest is 0");
  }
  const resultEnd = correlationIdEnd + 4 + resultLength;
  if (end - resultEnd < 1) {
    throw wire.truncated("QueryResponse", correlationIdEnd, end, { result: resultEnd - correlationIdEnd, logIndex: 1 });
  }
  const result = wire.readBytes(bytes, correlationIdEnd + 4, resultEnd);
  const logIndexFlag = wire.readBool(bytes, resultEnd, "QueryResponse.logIndex");
  let logIndex: LogIndex | undefined;
  if (logIndexFlag) {
    if (end - resultEnd - 1 < 8) throw wire.truncatedValue("QueryResponse.logIndex", resultEnd + 1, end, 8);
    logIndex = wire.readU53(bytes, resultEnd + 1, "QueryResponse.logIndex");
  }
  return { type: "QueryResponse", correlationId, result, logIndex };
}

function readServerBatchV3(bytes: Uint8Array, start: number, end: number): ServerBatch {
  const items = readServerBatchV3Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readServerBatchV3Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ServerMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ServerMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerServerMessageV3(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerServerMessageV3(bytes: Uint8Array, start: number, end: number, path: string): ServerMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readSessionCreatedV3(bytes, start + 1, end);
      case 2:
        return readSessionContinuedV3(bytes, start + 1, end);
      case 3:
        return readSessionRejectedV3(bytes, start + 1, end);
      case 4:
        return readSessionClosedV2(bytes, start + 1, end);
      case 5:
        return readKeepAliveResponse(bytes, start + 1, end);
      case 6:
        return readClientResponseV3(bytes, start + 1, end);
      case 7:
        return readServerRequestV3(bytes, start + 1, end);
      case 8:
        return readRequestErrorV3(bytes, start + 1, end);
      case 9:
        return readQueryResponseV3(bytes, start + 1, end);
      case 10:
        return readQueryErrorV2(bytes, start + 1, end);
      case 11:
        return readClusterChangedV2(bytes, start + 1, end);
      case 13:
        return readEpochBegan(bytes, start + 1, end);
      case 14:
        return readWatchAnswer(bytes, start + 1, end);
      case 15:
        return readWatchErrorV3(bytes, start + 1, end);
      case 16:
        return readWorkRequestV3(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readEpochBegan(bytes: Uint8Array, start: number, end: number): EpochBegan {
  const first = readPosition(bytes, start, end, "EpochBegan.first");
  return { type: "EpochBegan", first };
}

function readWatchAnswer(bytes: Uint8Array, start: number, end: number): WatchAnswer {
  if (end - start < 8) throw wire.truncated("WatchAnswer", start, end, { watchId: 4, result: 4 });
  const watchId = wire.readU32(bytes, start);
  const resultLength = wire.readI32(bytes, start + 4);
  if (resultLength < 0) {
    throw wire.lengthOutOfRange("WatchAnswer.result", start + 4, resultLength, "the smallest is 0");
  }
  const resultEnd = start + 8 + resultLength;
  if (end - resultEnd < 8) {
    throw wire.truncated("WatchAnswer", start + 4, end, { result: resultEnd - start - 4, logIndex: 8 });
  }
  const result = wire.readBytes(bytes, start + 8, resultEnd);
  const logIndex = wire.readU53(bytes, resultEnd, "WatchAnswer.logIndex");
  return { type: "WatchAnswer", watchId, result, logIndex };
}

function readWatchErrorV3(bytes: Uint8Array, start: number, end: number): WatchError {
  if (end - start < 4) throw wire.truncatedValue("WatchError.watchId", start, end, 4);
  const watchId = wire.readU32(bytes, start);
  const reason = readQueryFailureV2(bytes, start + 4, end, "WatchError.reason");
  return { type: "WatchError", watchId, reason };
}

function readWorkRequestV3(bytes: Uint8Array, start: number, end: number): WorkRequest {
  if (end - start < 14) throw wire.truncated("WorkRequest", start, end, { workId: 8, attempt: 4, capability: 2 });
  const workId = wire.readU53(bytes, start, "WorkRequest.workId");
  const attempt = wire.readU32(bytes, start + 8);
  if (attempt < 1) throw wire.outOfRange("WorkRequest.attempt", start + 8, attempt, "the smallest is 1");
  const capabilityLength = wire.readU16(bytes, start + 12);
  const capabilityEnd = start + 14 + capabilityLength;
  if (end - capabilityEnd < 4) {
    throw wire.truncated("WorkRequest", start + 12, end, { capability: capabilityEnd - start - 12, payload: 4 });
  }
  const capability = wire.readString(bytes, start + 14, capabilityEnd, "WorkRequest.capability", start + 12);
  const payloadLength = wire.readI32(bytes, capabilityEnd);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("WorkRequest.payload", capabilityEnd, payloadLength, "the smallest is 0");
  }
  const payloadEnd = capabilityEnd + 4 + payloadLength;
  if (end - payloadEnd < 1) {
    throw wire.truncated("WorkRequest", capabilityEnd, end, { payload: payloadEnd - capabilityEnd, timeout: 1 });
  }
  const payload = wire.readBytes(bytes, capabilityEnd + 4, payloadEnd);
  const timeoutFlag = wire.readBool(bytes, payloadEnd, "WorkRequest.timeout");
  let timeout: Millis | undefined;
  let timeoutEnd = payloadEnd + 1;
  if (timeoutFlag) {
    if (end - payloadEnd - 1 < 4) throw wire.truncatedValue("WorkRequest.timeout", payloadEnd + 1, end, 4);
    timeout = wire.readU32(bytes, payloadEnd + 1);
    timeoutEnd = payloadEnd + 5;
  }
  if (end - timeoutEnd < 8) throw wire.truncatedValue("WorkRequest.logIndex", timeoutEnd, end, 8);
  const logIndex = wire.readU53(bytes, timeoutEnd, "WorkRequest.logIndex");
  return { type: "WorkRequest", workId, attempt, capability, payload, timeout, logIndex, key: undefined, parts: undefined };
}

function readServerMessageV4(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV4(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV4(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV3(bytes, start + 1, end);
    case 4:
      return readSessionClosedV2(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV3(bytes, start + 1, end);
    case 7:
      return readServerRequestV3(bytes, start + 1, end);
    case 8:
      return readRequestErrorV4(bytes, start + 1, end);
    case 9:
      return readQueryResponseV3(bytes, start + 1, end);
    case 10:
      return readQueryErrorV4(bytes, start + 1, end);
    case 11:
      return readClusterChangedV4(bytes, start + 1, end);
    case 12:
      return readServerBatchV4(bytes, start + 1, end);
    case 13:
      return readEpochBegan(bytes, start + 1, end);
    case 14:
      return readWatchAnswer(bytes, start + 1, end);
    case 15:
      return readWatchErrorV4(bytes, start + 1, end);
    case 16:
      return readWorkRequestV4(bytes, start + 1, end);
    case 17:
      return readWatchesCurrent(bytes, start + 1, end);
    case 18:
      return readWatchRefusedV4(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readSessionCreatedV4(bytes: Uint8Array, start: number, end: number): SessionCreated {
  if (end - start < 1) throw wire.truncatedValue("SessionCreated.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 12) {
    throw wire.truncated("SessionCreated", start, end, { sessionId: sessionIdEnd - start, nonce: 8, sessionTimeout: 4 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "SessionCreated.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, sessionIdEnd + 8);
  const members = readMembers(bytes, sessionIdEnd + 12, end, "SessionCreated.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionCreated.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionCreated.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionCreated.serverTime");
  let serverTime: Timestamp | undefined;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  if (end - serverTimeEnd < 1) throw wire.truncatedValue("SessionCreated.history", serverTimeEnd, end, 1);
  const historyFlag = wire.readBool(bytes, serverTimeEnd, "SessionCreated.history");
  let history: History | undefined;
  let historyEnd = serverTimeEnd + 1;
  if (historyFlag) {
    history = readHistory(bytes, serverTimeEnd + 1, end, "SessionCreated.history");
    const historyValueEnd = readEnd;
    historyEnd = historyValueEnd;
  }
  if (end - historyEnd < 1) throw wire.truncatedValue("SessionCreated.identity", historyEnd, end, 1);
  const identityFlag = wire.readBool(bytes, historyEnd, "SessionCreated.identity");
  let identity: Identity | undefined;
  let identityEnd = historyEnd + 1;
  if (identityFlag) {
    identity = readIdentity(bytes, historyEnd + 1, end, "SessionCreated.identity");
    const identityValueEnd = readEnd;
    identityEnd = identityValueEnd;
  }
  if (end - identityEnd < 1) throw wire.truncatedValue("SessionCreated.schema", identityEnd, end, 1);
  const schemaFlag = wire.readBool(bytes, identityEnd, "SessionCreated.schema");
  let schema: ServiceSchema | undefined;
  if (schemaFlag) {
    schema = readServiceSchema(bytes, identityEnd + 1, end, "SessionCreated.schema");
  }
  return { type: "SessionCreated", sessionId, nonce, sessionTimeout, members, leaderId, serverTime, history, identity, schema, hasEndHandler: undefined };
}

function readIdentity(bytes: Uint8Array, start: number, end: number, path: string): Identity {
  try {
    if (end - start < 1) throw wire.truncatedValue(".owner", start, end, 1);
    const ownerLength = wire.readU8(bytes, start);
    const ownerEnd = start + 1 + ownerLength;
    if (end - ownerEnd < 1) throw wire.truncated("", start, end, { owner: ownerEnd - start, tenant: 1 });
    const owner = wire.readString(bytes, start + 1, ownerEnd, ".owner", start);
    const tenantFlag = wire.readBool(bytes, ownerEnd, ".tenant");
    let tenant: string | undefined;
    let tenantEnd = ownerEnd + 1;
    if (tenantFlag) {
      if (end - ownerEnd - 1 < 1) throw wire.truncatedValue(".tenant", ownerEnd + 1, end, 1);
      const tenantValueLength = wire.readU8(bytes, ownerEnd + 1);
      const tenantValueEnd = ownerEnd + 2 + tenantValueLength;
      if (tenantValueEnd > end) {
        throw wire.truncatedValue(".tenant", ownerEnd + 1, end, tenantValueEnd - ownerEnd - 1);
      }
      tenant = wire.readString(bytes, ownerEnd + 2, tenantValueEnd, ".tenant", ownerEnd + 1);
      tenantEnd = tenantValueEnd;
    }
    readEnd = tenantEnd;
    return { owner, tenant };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readServiceSchema(bytes: Uint8Array, start: number, end: number, path: string): ServiceSchema {
  try {
    if (end - start < 13) throw wire.truncated("", start, end, { oldest: 4, active: 4, newest: 4, layouts: 1 });
    const oldest = wire.readU32(bytes, start);
    const active = wire.readU32(bytes, start + 4);
    const newest = wire.readU32(bytes, start + 8);
    const layoutsFlag = wire.readBool(bytes, start + 12, ".layouts");
    let layouts: ReadonlyArray<number> | undefined;
    let layoutsEnd = start + 13;
    if (layoutsFlag) {
      layouts = readServiceSchemaLayouts(bytes, start + 13, end, ".layouts");
      const layoutsValueEnd = readEnd;
      layoutsEnd = layoutsValueEnd;
    }
    readEnd = layoutsEnd;
    return { oldest, active, newest, layouts };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readServiceSchemaLayouts(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<number> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 4;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<number>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = wire.readU32(bytes, offset);
      items[index] = item;
      offset = offset + 4;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readSessionContinuedV4(bytes: Uint8Array, start: number, end: number): SessionContinued {
  if (end - start < 12) throw wire.truncated("SessionContinued", start, end, { nonce: 8, sessionTimeout: 4 });
  const nonce = wire.readI64(bytes, start);
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, start + 8);
  const members = readMembers(bytes, start + 12, end, "SessionContinued.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionContinued.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionContinued.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionContinued.serverTime");
  let serverTime: Timestamp | undefined;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  if (end - serverTimeEnd < 1) throw wire.truncatedValue("SessionContinued.history", serverTimeEnd, end, 1);
  const historyFlag = wire.readBool(bytes, serverTimeEnd, "SessionContinued.history");
  let history: History | undefined;
  let historyEnd = serverTimeEnd + 1;
  if (historyFlag) {
    history = readHistory(bytes, serverTimeEnd + 1, end, "SessionContinued.history");
    const historyValueEnd = readEnd;
    historyEnd = historyValueEnd;
  }
  if (end - historyEnd < 1) throw wire.truncatedValue("SessionContinued.identity", historyEnd, end, 1);
  const identityFlag = wire.readBool(bytes, historyEnd, "SessionContinued.identity");
  let identity: Identity | undefined;
  let identityEnd = historyEnd + 1;
  if (identityFlag) {
    identity = readIdentity(bytes, historyEnd + 1, end, "SessionContinued.identity");
    const identityValueEnd = readEnd;
    identityEnd = identityValueEnd;
  }
  if (end - identityEnd < 1) throw wire.truncatedValue("SessionContinued.schema", identityEnd, end, 1);
  const schemaFlag = wire.readBool(bytes, identityEnd, "SessionContinued.schema");
  let schema: ServiceSchema | undefined;
  if (schemaFlag) {
    schema = readServiceSchema(bytes, identityEnd + 1, end, "SessionContinued.schema");
  }
  return { type: "SessionContinued", nonce, sessionTimeout, members, leaderId, serverTime, history, identity, schema, hasEndHandler: undefined };
}

function readRequestErrorV4(bytes: Uint8Array, start: number, end: number): RequestError {
  if (end - start < 8) throw wire.truncatedValue("RequestError.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "RequestError.requestId");
  const reason = readRequestFailureV4(bytes, start + 8, end, "RequestError.reason");
  return { type: "RequestError", requestId, reason };
}

function readRequestFailureV4(bytes: Uint8Array, start: number, end: number, path: string): RequestFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: RequestFailure;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        value = { type: "ResponseEvicted" };
        valueEnd = start + 1;
        break;
      }
      case 2: {
        const found = readRequestFailureV4NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readRequestFailureV4InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readRequestFailureV4Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      case 6: {
        value = { type: "KeyReused" };
        valueEnd = start + 1;
        break;
      }
      case 7: {
        value = { type: "KeysFull" };
        valueEnd = start + 1;
        break;
      }
      case 8: {
        const foundField4 = readRequestFailureV4Unsupported(bytes, start + 1, end);
        const foundEndField4 = readEnd;
        value = foundField4;
        valueEnd = foundEndField4;
        break;
      }
      case 9: {
        value = { type: "AttemptOver" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "RequestFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRequestFailureV4NotLeader(bytes: Uint8Array, start: number, end: number): RequestFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readRequestFailureV4InvalidRequest(
  bytes: Uint8Array,
  start: number,
  end: number,
): RequestFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, cause: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, detailEnd, ".cause");
  let cause: RefusalCause | undefined;
  let causeEnd = detailEnd + 1;
  if (causeFlag) {
    if (end - detailEnd - 1 < 1) throw wire.truncatedValue(".cause", detailEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, detailEnd + 1);
    cause = readRefusalCause(causeValueNumber, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  readEnd = causeEnd;
  return { type: "InvalidRequest", detail, cause, refusal: undefined };
}

function readRefusalCause(tag: number, path: string, offset: number): RefusalCause {
  switch (tag) {
    case 1:
      return "AnswerTooNew";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "RefusalCause");
  }
}

function readRequestFailureV4Overloaded(bytes: Uint8Array, start: number, end: number): RequestFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readRequestFailureV4Unsupported(bytes: Uint8Array, start: number, end: number): RequestFailureUnsupported {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (detailEnd > end) throw wire.truncatedValue(".detail", start, end, detailEnd - start);
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  readEnd = detailEnd;
  return { type: "Unsupported", detail, refusal: undefined };
}

function readQueryErrorV4(bytes: Uint8Array, start: number, end: number): QueryError {
  if (end - start < 2) throw wire.truncatedValue("QueryError.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (correlationIdEnd > end) {
    throw wire.truncatedValue("QueryError.correlationId", start, end, correlationIdEnd - start);
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "QueryError.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryError.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const reason = readQueryFailureV4(bytes, correlationIdEnd, end, "QueryError.reason");
  return { type: "QueryError", correlationId, reason };
}

function readQueryFailureV4(bytes: Uint8Array, start: number, end: number, path: string): QueryFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: QueryFailure;
    let valueEnd: number;
    switch (tag) {
      case 2: {
        const found = readQueryFailureV4NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readQueryFailureV4InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readQueryFailureV4Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "QueryFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readQueryFailureV4NotLeader(bytes: Uint8Array, start: number, end: number): QueryFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readQueryFailureV4InvalidRequest(bytes: Uint8Array, start: number, end: number): QueryFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, cause: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, detailEnd, ".cause");
  let cause: RefusalCause | undefined;
  let causeEnd = detailEnd + 1;
  if (causeFlag) {
    if (end - detailEnd - 1 < 1) throw wire.truncatedValue(".cause", detailEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, detailEnd + 1);
    cause = readRefusalCause(causeValueNumber, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  readEnd = causeEnd;
  return { type: "InvalidRequest", detail, cause, refusal: undefined };
}

function readQueryFailureV4Overloaded(bytes: Uint8Array, start: number, end: number): QueryFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readClusterChangedV4(bytes: Uint8Array, start: number, end: number): ClusterChanged {
  const members = readMembers(bytes, start, end, "ClusterChanged.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("ClusterChanged.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "ClusterChanged.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("ClusterChanged.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("ClusterChanged.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "ClusterChanged.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("ClusterChanged.schema", leaderIdEnd, end, 1);
  const schemaFlag = wire.readBool(bytes, leaderIdEnd, "ClusterChanged.schema");
  let schema: ServiceSchema | undefined;
  if (schemaFlag) {
    schema = readServiceSchema(bytes, leaderIdEnd + 1, end, "ClusterChanged.schema");
  }
  return { type: "ClusterChanged", members, leaderId, schema };
}

function readServerBatchV4(bytes: Uint8Array, start: number, end: number): ServerBatch {
  const items = readServerBatchV4Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readServerBatchV4Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ServerMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ServerMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerServerMessageV4(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerServerMessageV4(bytes: Uint8Array, start: number, end: number, path: string): ServerMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readSessionCreatedV4(bytes, start + 1, end);
      case 2:
        return readSessionContinuedV4(bytes, start + 1, end);
      case 3:
        return readSessionRejectedV3(bytes, start + 1, end);
      case 4:
        return readSessionClosedV2(bytes, start + 1, end);
      case 5:
        return readKeepAliveResponse(bytes, start + 1, end);
      case 6:
        return readClientResponseV3(bytes, start + 1, end);
      case 7:
        return readServerRequestV3(bytes, start + 1, end);
      case 8:
        return readRequestErrorV4(bytes, start + 1, end);
      case 9:
        return readQueryResponseV3(bytes, start + 1, end);
      case 10:
        return readQueryErrorV4(bytes, start + 1, end);
      case 11:
        return readClusterChangedV4(bytes, start + 1, end);
      case 13:
        return readEpochBegan(bytes, start + 1, end);
      case 14:
        return readWatchAnswer(bytes, start + 1, end);
      case 15:
        return readWatchErrorV4(bytes, start + 1, end);
      case 16:
        return readWorkRequestV4(bytes, start + 1, end);
      case 17:
        return readWatchesCurrent(bytes, start + 1, end);
      case 18:
        return readWatchRefusedV4(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWatchErrorV4(bytes: Uint8Array, start: number, end: number): WatchError {
  if (end - start < 4) throw wire.truncatedValue("WatchError.watchId", start, end, 4);
  const watchId = wire.readU32(bytes, start);
  const reason = readQueryFailureV4(bytes, start + 4, end, "WatchError.reason");
  return { type: "WatchError", watchId, reason };
}

function readWorkRequestV4(bytes: Uint8Array, start: number, end: number): WorkRequest {
  if (end - start < 14) throw wire.truncated("WorkRequest", start, end, { workId: 8, attempt: 4, capability: 2 });
  const workId = wire.readU53(bytes, start, "WorkRequest.workId");
  const attempt = wire.readU32(bytes, start + 8);
  if (attempt < 1) throw wire.outOfRange("WorkRequest.attempt", start + 8, attempt, "the smallest is 1");
  const capabilityLength = wire.readU16(bytes, start + 12);
  const capabilityEnd = start + 14 + capabilityLength;
  if (end - capabilityEnd < 4) {
    throw wire.truncated("WorkRequest", start + 12, end, { capability: capabilityEnd - start - 12, payload: 4 });
  }
  const capability = wire.readString(bytes, start + 14, capabilityEnd, "WorkRequest.capability", start + 12);
  const payloadLength = wire.readI32(bytes, capabilityEnd);
  if (payloadLength < 0) {
    throw wire.lengthOutOfRange("WorkRequest.payload", capabilityEnd, payloadLength, "the smallest is 0");
  }
  const payloadEnd = capabilityEnd + 4 + payloadLength;
  if (end - payloadEnd < 1) {
    throw wire.truncated("WorkRequest", capabilityEnd, end, { payload: payloadEnd - capabilityEnd, timeout: 1 });
  }
  const payload = wire.readBytes(bytes, capabilityEnd + 4, payloadEnd);
  const timeoutFlag = wire.readBool(bytes, payloadEnd, "WorkRequest.timeout");
  let timeout: Millis | undefined;
  let timeoutEnd = payloadEnd + 1;
  if (timeoutFlag) {
    if (end - payloadEnd - 1 < 4) throw wire.truncatedValue("WorkRequest.timeout", payloadEnd + 1, end, 4);
    timeout = wire.readU32(bytes, payloadEnd + 1);
    timeoutEnd = payloadEnd + 5;
  }
  if (end - timeoutEnd < 9) throw wire.truncated("WorkRequest", timeoutEnd, end, { logIndex: 8, key: 1 });
  const logIndex = wire.readU53(bytes, timeoutEnd, "WorkRequest.logIndex");
  const keyFlag = wire.readBool(bytes, timeoutEnd + 8, "WorkRequest.key");
  let key: JobKey | undefined;
  let keyEnd = timeoutEnd + 9;
  if (keyFlag) {
    if (end - timeoutEnd - 9 < 1) throw wire.truncatedValue("WorkRequest.key", timeoutEnd + 9, end, 1);
    const keyValueLength = wire.readU8(bytes, timeoutEnd + 9);
    const keyValueEnd = timeoutEnd + 10 + keyValueLength;
    if (keyValueEnd > end) {
      throw wire.truncatedValue("WorkRequest.key", timeoutEnd + 9, end, keyValueEnd - timeoutEnd - 9);
    }
    key = wire.readString(bytes, timeoutEnd + 10, keyValueEnd, "WorkRequest.key", timeoutEnd + 9);
    if (keyValueLength < 1) {
      throw wire.lengthOutOfRange("WorkRequest.key", timeoutEnd + 9, keyValueLength, "the smallest is 1");
    }
    keyEnd = keyValueEnd;
  }
  if (end - keyEnd < 1) throw wire.truncatedValue("WorkRequest.parts", keyEnd, end, 1);
  const partsFlag = wire.readBool(bytes, keyEnd, "WorkRequest.parts");
  let parts: ReadonlyArray<JobPart> | undefined;
  if (partsFlag) {
    parts = readWorkRequestV4Parts(bytes, keyEnd + 1, end, "WorkRequest.parts");
  }
  return { type: "WorkRequest", workId, attempt, capability, payload, timeout, logIndex, key, parts };
}

function readWorkRequestV4Parts(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<JobPart> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 9;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<JobPart>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readJobPart(bytes, offset, end, "");
      const itemEnd = readEnd;
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readJobPart(bytes: Uint8Array, start: number, end: number, path: string): JobPart {
  try {
    if (end - start < 9) throw wire.truncated("", start, end, { workId: 8, key: 1 });
    const workId = wire.readU53(bytes, start, ".workId");
    const keyFlag = wire.readBool(bytes, start + 8, ".key");
    let key: JobKey | undefined;
    let keyEnd = start + 9;
    if (keyFlag) {
      if (end - start - 9 < 1) throw wire.truncatedValue(".key", start + 9, end, 1);
      const keyValueLength = wire.readU8(bytes, start + 9);
      const keyValueEnd = start + 10 + keyValueLength;
      if (keyValueEnd > end) throw wire.truncatedValue(".key", start + 9, end, keyValueEnd - start - 9);
      key = wire.readString(bytes, start + 10, keyValueEnd, ".key", start + 9);
      if (keyValueLength < 1) throw wire.lengthOutOfRange(".key", start + 9, keyValueLength, "the smallest is 1");
      keyEnd = keyValueEnd;
    }
    readEnd = keyEnd;
    return { workId, key };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWatchesCurrent(bytes: Uint8Array, start: number, end: number): WatchesCurrent {
  if (end - start < 8) throw wire.truncatedValue("WatchesCurrent.logIndex", start, end, 8);
  const logIndex = wire.readU53(bytes, start, "WatchesCurrent.logIndex");
  return { type: "WatchesCurrent", logIndex };
}

function readWatchRefusedV4(bytes: Uint8Array, start: number, end: number): WatchRefused {
  if (end - start < 4) throw wire.truncatedValue("WatchRefused.watchId", start, end, 4);
  const watchId = wire.readU32(bytes, start);
  const reason = readQueryFailureV4(bytes, start + 4, end, "WatchRefused.reason");
  return { type: "WatchRefused", watchId, reason };
}

function readServerMessageV5(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV4(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV4(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV3(bytes, start + 1, end);
    case 4:
      return readSessionClosedV2(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV3(bytes, start + 1, end);
    case 7:
      return readServerRequestV3(bytes, start + 1, end);
    case 8:
      return readRequestErrorV5(bytes, start + 1, end);
    case 9:
      return readQueryResponseV3(bytes, start + 1, end);
    case 10:
      return readQueryErrorV5(bytes, start + 1, end);
    case 11:
      return readClusterChangedV4(bytes, start + 1, end);
    case 12:
      return readServerBatchV5(bytes, start + 1, end);
    case 13:
      return readEpochBegan(bytes, start + 1, end);
    case 14:
      return readWatchAnswer(bytes, start + 1, end);
    case 15:
      return readWatchErrorV5(bytes, start + 1, end);
    case 16:
      return readWorkRequestV4(bytes, start + 1, end);
    case 17:
      return readWatchesCurrent(bytes, start + 1, end);
    case 18:
      return readWatchRefusedV5(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readRequestErrorV5(bytes: Uint8Array, start: number, end: number): RequestError {
  if (end - start < 8) throw wire.truncatedValue("RequestError.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "RequestError.requestId");
  const reason = readRequestFailureV5(bytes, start + 8, end, "RequestError.reason");
  return { type: "RequestError", requestId, reason };
}

function readRequestFailureV5(bytes: Uint8Array, start: number, end: number, path: string): RequestFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: RequestFailure;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        value = { type: "ResponseEvicted" };
        valueEnd = start + 1;
        break;
      }
      case 2: {
        const found = readRequestFailureV5NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readRequestFailureV5InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readRequestFailureV5Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      case 6: {
        value = { type: "KeyReused" };
        valueEnd = start + 1;
        break;
      }
      case 7: {
        value = { type: "KeysFull" };
        valueEnd = start + 1;
        break;
      }
      case 8: {
        const foundField4 = readRequestFailureV5Unsupported(bytes, start + 1, end);
        const foundEndField4 = readEnd;
        value = foundField4;
        valueEnd = foundEndField4;
        break;
      }
      case 9: {
        value = { type: "AttemptOver" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "RequestFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRequestFailureV5NotLeader(bytes: Uint8Array, start: number, end: number): RequestFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readRequestFailureV5InvalidRequest(
  bytes: Uint8Array,
  start: number,
  end: number,
): RequestFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, cause: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, detailEnd, ".cause");
  let cause: RefusalCause | undefined;
  let causeEnd = detailEnd + 1;
  if (causeFlag) {
    if (end - detailEnd - 1 < 1) throw wire.truncatedValue(".cause", detailEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, detailEnd + 1);
    cause = readRefusalCause(causeValueNumber, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  if (end - causeEnd < 1) throw wire.truncatedValue(".refusal", causeEnd, end, 1);
  const refusalFlag = wire.readBool(bytes, causeEnd, ".refusal");
  let refusal: Refusal | undefined;
  let refusalEnd = causeEnd + 1;
  if (refusalFlag) {
    refusal = readRefusal(bytes, causeEnd + 1, end, ".refusal");
    const refusalValueEnd = readEnd;
    refusalEnd = refusalValueEnd;
  }
  readEnd = refusalEnd;
  return { type: "InvalidRequest", detail, cause, refusal };
}

function readRefusal(bytes: Uint8Array, start: number, end: number, path: string): Refusal {
  try {
    if (end - start < 3) throw wire.truncated("", start, end, { kind: 1, detail: 2 });
    const kindNumber = wire.readU8(bytes, start);
    const kind = readRefusalKind(kindNumber, ".kind", start);
    const detailLength = wire.readU16(bytes, start + 1);
    const detailEnd = start + 3 + detailLength;
    if (end - detailEnd < 1) throw wire.truncated("", start + 1, end, { detail: detailEnd - start - 1, limit: 1 });
    const detail = wire.readString(bytes, start + 3, detailEnd, ".detail", start + 1);
    if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start + 1, detailLength, "the largest is 1024");
    const limitFlag = wire.readBool(bytes, detailEnd, ".limit");
    let limit: string | undefined;
    let limitEnd = detailEnd + 1;
    if (limitFlag) {
      if (end - detailEnd - 1 < 1) throw wire.truncatedValue(".limit", detailEnd + 1, end, 1);
      const limitValueLength = wire.readU8(bytes, detailEnd + 1);
      const limitValueEnd = detailEnd + 2 + limitValueLength;
      if (limitValueEnd > end) throw wire.truncatedValue(".limit", detailEnd + 1, end, limitValueEnd - detailEnd - 1);
      limit = wire.readString(bytes, detailEnd + 2, limitValueEnd, ".limit", detailEnd + 1);
      limitEnd = limitValueEnd;
    }
    if (end - limitEnd < 1) throw wire.truncatedValue(".retryAfter", limitEnd, end, 1);
    const retryAfterFlag = wire.readBool(bytes, limitEnd, ".retryAfter");
    let retryAfter: number | undefined;
    let retryAfterEnd = limitEnd + 1;
    if (retryAfterFlag) {
      if (end - limitEnd - 1 < 8) throw wire.truncatedValue(".retryAfter", limitEnd + 1, end, 8);
      retryAfter = wire.readU53(bytes, limitEnd + 1, ".retryAfter");
      retryAfterEnd = limitEnd + 9;
    }
    if (end - retryAfterEnd < 1) throw wire.truncatedValue(".activeVersion", retryAfterEnd, end, 1);
    const activeVersionFlag = wire.readBool(bytes, retryAfterEnd, ".activeVersion");
    let activeVersion: number | undefined;
    let activeVersionEnd = retryAfterEnd + 1;
    if (activeVersionFlag) {
      if (end - retryAfterEnd - 1 < 4) throw wire.truncatedValue(".activeVersion", retryAfterEnd + 1, end, 4);
      activeVersion = wire.readU32(bytes, retryAfterEnd + 1);
      activeVersionEnd = retryAfterEnd + 5;
    }
    readEnd = activeVersionEnd;
    return { kind, detail, limit, retryAfter, activeVersion };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRefusalKind(tag: number, path: string, offset: number): RefusalKind {
  void path;
  void offset;
  switch (tag) {
    case 1:
      return "Declined";
    case 2:
      return "Forbidden";
    case 3:
      return "Overloaded";
    case 4:
      return "Full";
    case 5:
      return "Migrating";
    case 6:
      return "Bug";
    case 7:
      return "HandlerFault";
    case 8:
      return "AnswerTooNew";
    case 9:
      return "NotInActiveVersion";
    default:
      return { unknown: tag };
  }
}

function readRequestFailureV5Overloaded(bytes: Uint8Array, start: number, end: number): RequestFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readRequestFailureV5Unsupported(bytes: Uint8Array, start: number, end: number): RequestFailureUnsupported {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, refusal: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const refusalFlag = wire.readBool(bytes, detailEnd, ".refusal");
  let refusal: Refusal | undefined;
  let refusalEnd = detailEnd + 1;
  if (refusalFlag) {
    refusal = readRefusal(bytes, detailEnd + 1, end, ".refusal");
    const refusalValueEnd = readEnd;
    refusalEnd = refusalValueEnd;
  }
  readEnd = refusalEnd;
  return { type: "Unsupported", detail, refusal };
}

function readQueryErrorV5(bytes: Uint8Array, start: number, end: number): QueryError {
  if (end - start < 2) throw wire.truncatedValue("QueryError.correlationId", start, end, 2);
  const correlationIdLength = wire.readU16(bytes, start);
  const correlationIdEnd = start + 2 + correlationIdLength;
  if (correlationIdEnd > end) {
    throw wire.truncatedValue("QueryError.correlationId", start, end, correlationIdEnd - start);
  }
  const correlationId = wire.readString(bytes, start + 2, correlationIdEnd, "QueryError.correlationId", start);
  if (correlationIdLength < 1) {
    throw wire.lengthOutOfRange("QueryError.correlationId", start, correlationIdLength, "the smallest is 1");
  }
  const reason = readQueryFailureV5(bytes, correlationIdEnd, end, "QueryError.reason");
  return { type: "QueryError", correlationId, reason };
}

function readQueryFailureV5(bytes: Uint8Array, start: number, end: number, path: string): QueryFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: QueryFailure;
    let valueEnd: number;
    switch (tag) {
      case 2: {
        const found = readQueryFailureV5NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readQueryFailureV5InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readQueryFailureV5Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "QueryFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readQueryFailureV5NotLeader(bytes: Uint8Array, start: number, end: number): QueryFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readQueryFailureV5InvalidRequest(bytes: Uint8Array, start: number, end: number): QueryFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, cause: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, detailEnd, ".cause");
  let cause: RefusalCause | undefined;
  let causeEnd = detailEnd + 1;
  if (causeFlag) {
    if (end - detailEnd - 1 < 1) throw wire.truncatedValue(".cause", detailEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, detailEnd + 1);
    cause = readRefusalCause(causeValueNumber, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  if (end - causeEnd < 1) throw wire.truncatedValue(".refusal", causeEnd, end, 1);
  const refusalFlag = wire.readBool(bytes, causeEnd, ".refusal");
  let refusal: Refusal | undefined;
  let refusalEnd = causeEnd + 1;
  if (refusalFlag) {
    refusal = readRefusal(bytes, causeEnd + 1, end, ".refusal");
    const refusalValueEnd = readEnd;
    refusalEnd = refusalValueEnd;
  }
  readEnd = refusalEnd;
  return { type: "InvalidRequest", detail, cause, refusal };
}

function readQueryFailureV5Overloaded(bytes: Uint8Array, start: number, end: number): QueryFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readServerBatchV5(bytes: Uint8Array, start: number, end: number): ServerBatch {
  const items = readServerBatchV5Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readServerBatchV5Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ServerMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ServerMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerServerMessageV5(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerServerMessageV5(bytes: Uint8Array, start: number, end: number, path: string): ServerMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readSessionCreatedV4(bytes, start + 1, end);
      case 2:
        return readSessionContinuedV4(bytes, start + 1, end);
      case 3:
        return readSessionRejectedV3(bytes, start + 1, end);
      case 4:
        return readSessionClosedV2(bytes, start + 1, end);
      case 5:
        return readKeepAliveResponse(bytes, start + 1, end);
      case 6:
        return readClientResponseV3(bytes, start + 1, end);
      case 7:
        return readServerRequestV3(bytes, start + 1, end);
      case 8:
        return readRequestErrorV5(bytes, start + 1, end);
      case 9:
        return readQueryResponseV3(bytes, start + 1, end);
      case 10:
        return readQueryErrorV5(bytes, start + 1, end);
      case 11:
        return readClusterChangedV4(bytes, start + 1, end);
      case 13:
        return readEpochBegan(bytes, start + 1, end);
      case 14:
        return readWatchAnswer(bytes, start + 1, end);
      case 15:
        return readWatchErrorV5(bytes, start + 1, end);
      case 16:
        return readWorkRequestV4(bytes, start + 1, end);
      case 17:
        return readWatchesCurrent(bytes, start + 1, end);
      case 18:
        return readWatchRefusedV5(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readWatchErrorV5(bytes: Uint8Array, start: number, end: number): WatchError {
  if (end - start < 4) throw wire.truncatedValue("WatchError.watchId", start, end, 4);
  const watchId = wire.readU32(bytes, start);
  const reason = readQueryFailureV5(bytes, start + 4, end, "WatchError.reason");
  return { type: "WatchError", watchId, reason };
}

function readWatchRefusedV5(bytes: Uint8Array, start: number, end: number): WatchRefused {
  if (end - start < 4) throw wire.truncatedValue("WatchRefused.watchId", start, end, 4);
  const watchId = wire.readU32(bytes, start);
  const reason = readQueryFailureV5(bytes, start + 4, end, "WatchRefused.reason");
  return { type: "WatchRefused", watchId, reason };
}

function readServerMessageV6(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV4(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV4(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV3(bytes, start + 1, end);
    case 4:
      return readSessionClosedV2(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV3(bytes, start + 1, end);
    case 7:
      return readServerRequestV3(bytes, start + 1, end);
    case 8:
      return readRequestErrorV5(bytes, start + 1, end);
    case 9:
      return readQueryResponseV3(bytes, start + 1, end);
    case 10:
      return readQueryErrorV5(bytes, start + 1, end);
    case 11:
      return readClusterChangedV4(bytes, start + 1, end);
    case 12:
      return readServerBatchV6(bytes, start + 1, end);
    case 13:
      return readEpochBegan(bytes, start + 1, end);
    case 14:
      return readWatchAnswer(bytes, start + 1, end);
    case 15:
      return readWatchErrorV5(bytes, start + 1, end);
    case 16:
      return readWorkRequestV4(bytes, start + 1, end);
    case 17:
      return readWatchesCurrent(bytes, start + 1, end);
    case 18:
      return readWatchRefusedV5(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readServerBatchV6(bytes: Uint8Array, start: number, end: number): ServerBatch {
  const items = readServerBatchV6Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readServerBatchV6Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ServerMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ServerMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerServerMessageV6(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerServerMessageV6(bytes: Uint8Array, start: number, end: number, path: string): ServerMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readSessionCreatedV4(bytes, start + 1, end);
      case 2:
        return readSessionContinuedV4(bytes, start + 1, end);
      case 3:
        return readSessionRejectedV3(bytes, start + 1, end);
      case 4:
        return readSessionClosedV2(bytes, start + 1, end);
      case 5:
        return readKeepAliveResponse(bytes, start + 1, end);
      case 6:
        return readClientResponseV3(bytes, start + 1, end);
      case 7:
        return readServerRequestV3(bytes, start + 1, end);
      case 8:
        return readRequestErrorV5(bytes, start + 1, end);
      case 9:
        return readQueryResponseV3(bytes, start + 1, end);
      case 10:
        return readQueryErrorV5(bytes, start + 1, end);
      case 11:
        return readClusterChangedV4(bytes, start + 1, end);
      case 13:
        return readEpochBegan(bytes, start + 1, end);
      case 14:
        return readWatchAnswer(bytes, start + 1, end);
      case 15:
        return readWatchErrorV5(bytes, start + 1, end);
      case 16:
        return readWorkRequestV4(bytes, start + 1, end);
      case 17:
        return readWatchesCurrent(bytes, start + 1, end);
      case 18:
        return readWatchRefusedV5(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readServerMessageV7(bytes: Uint8Array, start: number, end: number): ServerMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readSessionCreatedV7(bytes, start + 1, end);
    case 2:
      return readSessionContinuedV7(bytes, start + 1, end);
    case 3:
      return readSessionRejectedV3(bytes, start + 1, end);
    case 4:
      return readSessionClosedV2(bytes, start + 1, end);
    case 5:
      return readKeepAliveResponse(bytes, start + 1, end);
    case 6:
      return readClientResponseV3(bytes, start + 1, end);
    case 7:
      return readServerRequestV3(bytes, start + 1, end);
    case 8:
      return readRequestErrorV7(bytes, start + 1, end);
    case 9:
      return readQueryResponseV3(bytes, start + 1, end);
    case 10:
      return readQueryErrorV5(bytes, start + 1, end);
    case 11:
      return readClusterChangedV4(bytes, start + 1, end);
    case 12:
      return readServerBatchV7(bytes, start + 1, end);
    case 13:
      return readEpochBegan(bytes, start + 1, end);
    case 14:
      return readWatchAnswer(bytes, start + 1, end);
    case 15:
      return readWatchErrorV5(bytes, start + 1, end);
    case 16:
      return readWorkRequestV4(bytes, start + 1, end);
    case 17:
      return readWatchesCurrent(bytes, start + 1, end);
    case 18:
      return readWatchRefusedV5(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ServerMessage");
  }
}

function readSessionCreatedV7(bytes: Uint8Array, start: number, end: number): SessionCreated {
  if (end - start < 1) throw wire.truncatedValue("SessionCreated.sessionId", start, end, 1);
  const sessionIdLength = wire.readU8(bytes, start);
  const sessionIdEnd = start + 1 + sessionIdLength;
  if (end - sessionIdEnd < 12) {
    throw wire.truncated("SessionCreated", start, end, { sessionId: sessionIdEnd - start, nonce: 8, sessionTimeout: 4 });
  }
  const sessionId = wire.readString(bytes, start + 1, sessionIdEnd, "SessionCreated.sessionId", start);
  const nonce = wire.readI64(bytes, sessionIdEnd);
  if (nonce === 0n) throw wire.outOfRange("SessionCreated.nonce", sessionIdEnd, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, sessionIdEnd + 8);
  const members = readMembers(bytes, sessionIdEnd + 12, end, "SessionCreated.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionCreated.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionCreated.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionCreated.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionCreated.serverTime");
  let serverTime: Timestamp | undefined;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionCreated.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionCreated.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  if (end - serverTimeEnd < 1) throw wire.truncatedValue("SessionCreated.history", serverTimeEnd, end, 1);
  const historyFlag = wire.readBool(bytes, serverTimeEnd, "SessionCreated.history");
  let history: History | undefined;
  let historyEnd = serverTimeEnd + 1;
  if (historyFlag) {
    history = readHistory(bytes, serverTimeEnd + 1, end, "SessionCreated.history");
    const historyValueEnd = readEnd;
    historyEnd = historyValueEnd;
  }
  if (end - historyEnd < 1) throw wire.truncatedValue("SessionCreated.identity", historyEnd, end, 1);
  const identityFlag = wire.readBool(bytes, historyEnd, "SessionCreated.identity");
  let identity: Identity | undefined;
  let identityEnd = historyEnd + 1;
  if (identityFlag) {
    identity = readIdentity(bytes, historyEnd + 1, end, "SessionCreated.identity");
    const identityValueEnd = readEnd;
    identityEnd = identityValueEnd;
  }
  if (end - identityEnd < 1) throw wire.truncatedValue("SessionCreated.schema", identityEnd, end, 1);
  const schemaFlag = wire.readBool(bytes, identityEnd, "SessionCreated.schema");
  let schema: ServiceSchema | undefined;
  let schemaEnd = identityEnd + 1;
  if (schemaFlag) {
    schema = readServiceSchema(bytes, identityEnd + 1, end, "SessionCreated.schema");
    const schemaValueEnd = readEnd;
    schemaEnd = schemaValueEnd;
  }
  if (end - schemaEnd < 1) throw wire.truncatedValue("SessionCreated.hasEndHandler", schemaEnd, end, 1);
  const hasEndHandlerFlag = wire.readBool(bytes, schemaEnd, "SessionCreated.hasEndHandler");
  let hasEndHandler: boolean | undefined;
  if (hasEndHandlerFlag) {
    if (end - schemaEnd - 1 < 1) throw wire.truncatedValue("SessionCreated.hasEndHandler", schemaEnd + 1, end, 1);
    hasEndHandler = wire.readBool(bytes, schemaEnd + 1, "SessionCreated.hasEndHandler");
  }
  return { type: "SessionCreated", sessionId, nonce, sessionTimeout, members, leaderId, serverTime, history, identity, schema, hasEndHandler };
}

function readSessionContinuedV7(bytes: Uint8Array, start: number, end: number): SessionContinued {
  if (end - start < 12) throw wire.truncated("SessionContinued", start, end, { nonce: 8, sessionTimeout: 4 });
  const nonce = wire.readI64(bytes, start);
  if (nonce === 0n) throw wire.outOfRange("SessionContinued.nonce", start, nonce, "which is not allowed");
  const sessionTimeout = wire.readU32(bytes, start + 8);
  const members = readMembers(bytes, start + 12, end, "SessionContinued.members");
  const membersEnd = readEnd;
  if (end - membersEnd < 1) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd, end, 1);
  const leaderIdFlag = wire.readBool(bytes, membersEnd, "SessionContinued.leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = membersEnd + 1;
  if (leaderIdFlag) {
    if (end - membersEnd - 1 < 2) throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, membersEnd + 1);
    const leaderIdValueEnd = membersEnd + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) {
      throw wire.truncatedValue("SessionContinued.leaderId", membersEnd + 1, end, leaderIdValueEnd - membersEnd - 1);
    }
    leaderId = wire.readString(bytes, membersEnd + 3, leaderIdValueEnd, "SessionContinued.leaderId", membersEnd + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  if (end - leaderIdEnd < 1) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd, end, 1);
  const serverTimeFlag = wire.readBool(bytes, leaderIdEnd, "SessionContinued.serverTime");
  let serverTime: Timestamp | undefined;
  let serverTimeEnd = leaderIdEnd + 1;
  if (serverTimeFlag) {
    if (end - leaderIdEnd - 1 < 8) throw wire.truncatedValue("SessionContinued.serverTime", leaderIdEnd + 1, end, 8);
    serverTime = wire.readI53(bytes, leaderIdEnd + 1, "SessionContinued.serverTime");
    serverTimeEnd = leaderIdEnd + 9;
  }
  if (end - serverTimeEnd < 1) throw wire.truncatedValue("SessionContinued.history", serverTimeEnd, end, 1);
  const historyFlag = wire.readBool(bytes, serverTimeEnd, "SessionContinued.history");
  let history: History | undefined;
  let historyEnd = serverTimeEnd + 1;
  if (historyFlag) {
    history = readHistory(bytes, serverTimeEnd + 1, end, "SessionContinued.history");
    const historyValueEnd = readEnd;
    historyEnd = historyValueEnd;
  }
  if (end - historyEnd < 1) throw wire.truncatedValue("SessionContinued.identity", historyEnd, end, 1);
  const identityFlag = wire.readBool(bytes, historyEnd, "SessionContinued.identity");
  let identity: Identity | undefined;
  let identityEnd = historyEnd + 1;
  if (identityFlag) {
    identity = readIdentity(bytes, historyEnd + 1, end, "SessionContinued.identity");
    const identityValueEnd = readEnd;
    identityEnd = identityValueEnd;
  }
  if (end - identityEnd < 1) throw wire.truncatedValue("SessionContinued.schema", identityEnd, end, 1);
  const schemaFlag = wire.readBool(bytes, identityEnd, "SessionContinued.schema");
  let schema: ServiceSchema | undefined;
  let schemaEnd = identityEnd + 1;
  if (schemaFlag) {
    schema = readServiceSchema(bytes, identityEnd + 1, end, "SessionContinued.schema");
    const schemaValueEnd = readEnd;
    schemaEnd = schemaValueEnd;
  }
  if (end - schemaEnd < 1) throw wire.truncatedValue("SessionContinued.hasEndHandler", schemaEnd, end, 1);
  const hasEndHandlerFlag = wire.readBool(bytes, schemaEnd, "SessionContinued.hasEndHandler");
  let hasEndHandler: boolean | undefined;
  if (hasEndHandlerFlag) {
    if (end - schemaEnd - 1 < 1) throw wire.truncatedValue("SessionContinued.hasEndHandler", schemaEnd + 1, end, 1);
    hasEndHandler = wire.readBool(bytes, schemaEnd + 1, "SessionContinued.hasEndHandler");
  }
  return { type: "SessionContinued", nonce, sessionTimeout, members, leaderId, serverTime, history, identity, schema, hasEndHandler };
}

function readRequestErrorV7(bytes: Uint8Array, start: number, end: number): RequestError {
  if (end - start < 8) throw wire.truncatedValue("RequestError.requestId", start, end, 8);
  const requestId = wire.readI53(bytes, start, "RequestError.requestId");
  const reason = readRequestFailureV7(bytes, start + 8, end, "RequestError.reason");
  return { type: "RequestError", requestId, reason };
}

function readRequestFailureV7(bytes: Uint8Array, start: number, end: number, path: string): RequestFailure {
  try {
    if (end - start < 1) throw wire.truncatedValue("", start, end, 1);
    const tag = wire.readU8(bytes, start);
    let value: RequestFailure;
    let valueEnd: number;
    switch (tag) {
      case 1: {
        value = { type: "ResponseEvicted" };
        valueEnd = start + 1;
        break;
      }
      case 2: {
        const found = readRequestFailureV7NotLeader(bytes, start + 1, end);
        const foundEnd = readEnd;
        value = found;
        valueEnd = foundEnd;
        break;
      }
      case 3: {
        const foundField = readRequestFailureV7InvalidRequest(bytes, start + 1, end);
        const foundEndField = readEnd;
        value = foundField;
        valueEnd = foundEndField;
        break;
      }
      case 4: {
        const foundField3 = readRequestFailureV7Overloaded(bytes, start + 1, end);
        const foundEndField3 = readEnd;
        value = foundField3;
        valueEnd = foundEndField3;
        break;
      }
      case 5: {
        value = { type: "SessionExpired" };
        valueEnd = start + 1;
        break;
      }
      case 6: {
        value = { type: "KeyReused" };
        valueEnd = start + 1;
        break;
      }
      case 7: {
        value = { type: "KeysFull" };
        valueEnd = start + 1;
        break;
      }
      case 8: {
        const foundField4 = readRequestFailureV7Unsupported(bytes, start + 1, end);
        const foundEndField4 = readEnd;
        value = foundField4;
        valueEnd = foundEndField4;
        break;
      }
      case 9: {
        value = { type: "AttemptOver" };
        valueEnd = start + 1;
        break;
      }
      case 10: {
        value = { type: "RequestIdUsed" };
        valueEnd = start + 1;
        break;
      }
      default:
        throw wire.unknownDiscriminator("", start, tag, "RequestFailure");
    }
    readEnd = valueEnd;
    return value;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRequestFailureV7NotLeader(bytes: Uint8Array, start: number, end: number): RequestFailureNotLeader {
  if (end - start < 1) throw wire.truncatedValue(".leaderId", start, end, 1);
  const leaderIdFlag = wire.readBool(bytes, start, ".leaderId");
  let leaderId: MemberId | undefined;
  let leaderIdEnd = start + 1;
  if (leaderIdFlag) {
    if (end - start - 1 < 2) throw wire.truncatedValue(".leaderId", start + 1, end, 2);
    const leaderIdValueLength = wire.readU16(bytes, start + 1);
    const leaderIdValueEnd = start + 3 + leaderIdValueLength;
    if (leaderIdValueEnd > end) throw wire.truncatedValue(".leaderId", start + 1, end, leaderIdValueEnd - start - 1);
    leaderId = wire.readString(bytes, start + 3, leaderIdValueEnd, ".leaderId", start + 1);
    leaderIdEnd = leaderIdValueEnd;
  }
  readEnd = leaderIdEnd;
  return { type: "NotLeader", leaderId };
}

function readRequestFailureV7InvalidRequest(
  bytes: Uint8Array,
  start: number,
  end: number,
): RequestFailureInvalidRequest {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, cause: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const causeFlag = wire.readBool(bytes, detailEnd, ".cause");
  let cause: RefusalCause | undefined;
  let causeEnd = detailEnd + 1;
  if (causeFlag) {
    if (end - detailEnd - 1 < 1) throw wire.truncatedValue(".cause", detailEnd + 1, end, 1);
    const causeValueNumber = wire.readU8(bytes, detailEnd + 1);
    cause = readRefusalCause(causeValueNumber, ".cause", detailEnd + 1);
    causeEnd = detailEnd + 2;
  }
  if (end - causeEnd < 1) throw wire.truncatedValue(".refusal", causeEnd, end, 1);
  const refusalFlag = wire.readBool(bytes, causeEnd, ".refusal");
  let refusal: Refusal | undefined;
  let refusalEnd = causeEnd + 1;
  if (refusalFlag) {
    refusal = readRefusal(bytes, causeEnd + 1, end, ".refusal");
    const refusalValueEnd = readEnd;
    refusalEnd = refusalValueEnd;
  }
  readEnd = refusalEnd;
  return { type: "InvalidRequest", detail, cause, refusal };
}

function readRequestFailureV7Overloaded(bytes: Uint8Array, start: number, end: number): RequestFailureOverloaded {
  if (end - start < 4) throw wire.truncatedValue(".retryAfter", start, end, 4);
  const retryAfter = wire.readU32(bytes, start);
  readEnd = start + 4;
  return { type: "Overloaded", retryAfter };
}

function readRequestFailureV7Unsupported(bytes: Uint8Array, start: number, end: number): RequestFailureUnsupported {
  if (end - start < 2) throw wire.truncatedValue(".detail", start, end, 2);
  const detailLength = wire.readU16(bytes, start);
  const detailEnd = start + 2 + detailLength;
  if (end - detailEnd < 1) throw wire.truncated("", start, end, { detail: detailEnd - start, refusal: 1 });
  const detail = wire.readString(bytes, start + 2, detailEnd, ".detail", start);
  if (detailLength > 1024) throw wire.lengthOutOfRange(".detail", start, detailLength, "the largest is 1024");
  const refusalFlag = wire.readBool(bytes, detailEnd, ".refusal");
  let refusal: Refusal | undefined;
  let refusalEnd = detailEnd + 1;
  if (refusalFlag) {
    refusal = readRefusal(bytes, detailEnd + 1, end, ".refusal");
    const refusalValueEnd = readEnd;
    refusalEnd = refusalValueEnd;
  }
  readEnd = refusalEnd;
  return { type: "Unsupported", detail, refusal };
}

function readServerBatchV7(bytes: Uint8Array, start: number, end: number): ServerBatch {
  const items = readServerBatchV7Items(bytes, start, end, "Batch.items");
  return { type: "Batch", items };
}

function readServerBatchV7Items(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<ServerMessage> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  if (count < 1) throw wire.countOutOfRange(path, start, count, "the smallest is 1");
  const countMax = (end - start - 2) / 5;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<ServerMessage>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 4) throw wire.truncatedValue("", offset, end, 4);
      const itemLength = wire.readU32(bytes, offset);
      const itemEnd = offset + 4 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = readInnerServerMessageV7(bytes, offset + 4, itemEnd, "");
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readInnerServerMessageV7(bytes: Uint8Array, start: number, end: number, path: string): ServerMessage {
  try {
    if (end - start < 1) throw wire.truncatedValue(".tag", start, end, 1);
    const tag = wire.readU8(bytes, start);
    switch (tag) {
      case 1:
        return readSessionCreatedV7(bytes, start + 1, end);
      case 2:
        return readSessionContinuedV7(bytes, start + 1, end);
      case 3:
        return readSessionRejectedV3(bytes, start + 1, end);
      case 4:
        return readSessionClosedV2(bytes, start + 1, end);
      case 5:
        return readKeepAliveResponse(bytes, start + 1, end);
      case 6:
        return readClientResponseV3(bytes, start + 1, end);
      case 7:
        return readServerRequestV3(bytes, start + 1, end);
      case 8:
        return readRequestErrorV7(bytes, start + 1, end);
      case 9:
        return readQueryResponseV3(bytes, start + 1, end);
      case 10:
        return readQueryErrorV5(bytes, start + 1, end);
      case 11:
        return readClusterChangedV4(bytes, start + 1, end);
      case 13:
        return readEpochBegan(bytes, start + 1, end);
      case 14:
        return readWatchAnswer(bytes, start + 1, end);
      case 15:
        return readWatchErrorV5(bytes, start + 1, end);
      case 16:
        return readWorkRequestV4(bytes, start + 1, end);
      case 17:
        return readWatchesCurrent(bytes, start + 1, end);
      case 18:
        return readWatchRefusedV5(bytes, start + 1, end);
      default:
        throw wire.unknownDiscriminator(".tag", start, tag, "ServerMessage that another can hold");
    }
  } catch (error) {
    throw wire.within(error, path);
  }
}
