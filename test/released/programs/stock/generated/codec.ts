// Generated from stock.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import type {
  Add,
  Break,
  Cancel,
  CommandMessage,
  Event,
  Forget,
  Item,
  Label,
  Look,
  Mark,
  Number,
  Order,
  QueryMessage,
  QueryResultMessage,
  Remind,
  ResultMessage,
  RowMessage,
  RowOfEvents,
  RowOfItems,
  RowOfLabels,
  RowOfOldLabels,
  Rows,
  Ship,
  Shipped,
  Short,
  Text,
  WorkMessage,
  WorkResultMessage,
} from "./messages.ts";

/** Versions of the protocol that this codec speaks. */
export type ProtocolVersion = 1 | 2;

/** A message, and the version in which it was written. */
export interface DecodedCommandMessage {
  readonly version: ProtocolVersion;
  readonly message: CommandMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedResultMessage {
  readonly version: ProtocolVersion;
  readonly message: ResultMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedQueryMessage {
  readonly version: ProtocolVersion;
  readonly message: QueryMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedQueryResultMessage {
  readonly version: ProtocolVersion;
  readonly message: QueryResultMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedWorkMessage {
  readonly version: ProtocolVersion;
  readonly message: WorkMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedWorkResultMessage {
  readonly version: ProtocolVersion;
  readonly message: WorkResultMessage;
}

/** A message, and the version in which it was written. */
export interface DecodedRowMessage {
  readonly version: ProtocolVersion;
  readonly message: RowMessage;
}

/**
 * Encodes and decodes the messages of the family `command`.
 * Writes them in the given version, and reads them in every one.
 */
export function commandMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: CommandMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => CommandMessage;
} {
  return {
    encode: (message) => encodeCommandMessage(message, version),
    decode: (frame) => decodeCommandMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `result`.
 * Writes them in the given version, and reads them in every one.
 */
export function resultMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: ResultMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => ResultMessage;
} {
  return {
    encode: (message) => encodeResultMessage(message, version),
    decode: (frame) => decodeResultMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `query`.
 * Writes them in the given version, and reads them in every one.
 */
export function queryMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: QueryMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => QueryMessage;
} {
  return {
    encode: (message) => encodeQueryMessage(message, version),
    decode: (frame) => decodeQueryMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `queryResult`.
 * Writes them in the given version, and reads them in every one.
 */
export function queryResultMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: QueryResultMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => QueryResultMessage;
} {
  return {
    encode: (message) => encodeQueryResultMessage(message, version),
    decode: (frame) => decodeQueryResultMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `work`.
 * Writes them in the given version, and reads them in every one.
 */
export function workMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: WorkMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => WorkMessage;
} {
  return {
    encode: (message) => encodeWorkMessage(message, version),
    decode: (frame) => decodeWorkMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `workResult`.
 * Writes them in the given version, and reads them in every one.
 */
export function workResultMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: WorkResultMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => WorkResultMessage;
} {
  return {
    encode: (message) => encodeWorkResultMessage(message, version),
    decode: (frame) => decodeWorkResultMessage(frame).message,
  };
}

/**
 * Encodes and decodes the messages of the family `row`.
 * Writes them in the given version, and reads them in every one.
 */
export function rowMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: RowMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => RowMessage;
} {
  return {
    encode: (message) => encodeRowMessage(message, version),
    decode: (frame) => decodeRowMessage(frame).message,
  };
}

/**
 * For clients: `connect({ members, codec: clientCodec })` takes and gives these messages in the place of bytes.
 * Writes them in the given version, and reads them in every one.
 */
export function clientCodec(version: ProtocolVersion): {
  readonly command: { readonly encode: (message: CommandMessage) => Uint8Array };
  readonly result: {
    readonly decode: (frame: Uint8Array) => ResultMessage;
    readonly answerTo?: {
      readonly Add: Extract<ResultMessage, { readonly type: "Number" | "Short" }>;
      readonly Mark: Extract<ResultMessage, { readonly type: "Number" }>;
      readonly Remind: Extract<ResultMessage, { readonly type: "Number" }>;
      readonly Forget: Extract<ResultMessage, { readonly type: "Number" }>;
      readonly Order: Extract<ResultMessage, { readonly type: "Number" }>;
      readonly Cancel: Extract<ResultMessage, { readonly type: "Number" }>;
      readonly Break: Extract<ResultMessage, { readonly type: "Number" }>;
    };
  };
  readonly query: { readonly encode: (message: QueryMessage) => Uint8Array };
  readonly queryResult: {
    readonly decode: (frame: Uint8Array) => QueryResultMessage;
    readonly answerTo?: {
      readonly Look: Extract<QueryResultMessage, { readonly type: "Rows" }>;
    };
  };
  readonly work: { readonly decode: (frame: Uint8Array) => WorkMessage };
  readonly workResult: {
    readonly encode: (message: WorkResultMessage) => Uint8Array;
    readonly answerTo?: {
      readonly Ship: Extract<WorkResultMessage, { readonly type: "Shipped" }>;
    };
  };
} {
  return {
    command: { encode: (message) => encodeCommandMessage(message, version) },
    result: { decode: (frame) => decodeResultMessage(frame).message },
    query: { encode: (message) => encodeQueryMessage(message, version) },
    queryResult: { decode: (frame) => decodeQueryResultMessage(frame).message },
    work: { decode: (frame) => decodeWorkMessage(frame).message },
    workResult: { encode: (message) => encodeWorkResultMessage(message, version) },
  };
}

/**
 * For servers: `typed(serverCodec, stateMachine)` lets a state machine take and give these messages in the place
 * of bytes.
 * Writes them in the given version, and reads them in every one.
 */
export function serverCodec(version: ProtocolVersion): {
  readonly command: { readonly decode: (frame: Uint8Array) => CommandMessage };
  readonly result: { readonly encode: (message: ResultMessage) => Uint8Array };
  readonly query: { readonly decode: (frame: Uint8Array) => QueryMessage };
  readonly queryResult: { readonly encode: (message: QueryResultMessage) => Uint8Array };
  readonly work: ReturnType<typeof workMessageCodec>;
  readonly workResult: { readonly decode: (frame: Uint8Array) => WorkResultMessage };
} {
  return {
    command: { decode: (frame) => decodeCommandMessage(frame).message },
    result: { encode: (message) => encodeResultMessage(message, version) },
    query: { decode: (frame) => decodeQueryMessage(frame).message },
    queryResult: { encode: (message) => encodeQueryResultMessage(message, version) },
    work: workMessageCodec(version),
    workResult: { decode: (frame) => decodeWorkResultMessage(frame).message },
  };
}

/** Where the list, map, struct or union ends that was read last. */
let readEnd = 0;

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeCommandMessage(message: CommandMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxCommandFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeCommandFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxCommandFrame(message: CommandMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxCommandMessageV1(message);
    case 2:
      return 1 + sizeMaxCommandMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCommandMessageV1(message: CommandMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Add":
      return 6 + wire.stringSizeMax(message.name);
    case "Mark":
      return 4 + wire.stringSizeMax(message.name) + wire.stringSizeMax(message.text);
    case "Remind":
      return 10 + wire.stringSizeMax(message.name);
    case "Forget":
      return 2 + wire.stringSizeMax(message.name);
    case "Order":
      return 18 + wire.stringSizeMax(message.name);
    case "Cancel":
      return 9;
    case "Break":
      return 1;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCommandMessageV2(message: CommandMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Add":
      return 6 + wire.stringSizeMax(message.name);
    case "Mark":
      return 4 + wire.stringSizeMax(message.name) + wire.stringSizeMax(message.text);
    case "Remind":
      return 10 + wire.stringSizeMax(message.name);
    case "Forget":
      return 2 + wire.stringSizeMax(message.name);
    case "Order":
      return 18 + wire.stringSizeMax(message.name);
    case "Cancel":
      return 9;
    case "Break":
      return 1;
    default:
      return 0;
  }
}

function writeCommandFrame(
  target: wire.Target,
  start: number,
  message: CommandMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeCommandMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeCommandMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV1(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Add":
      wire.setU8(target, start, 1);
      return writeAdd(target, start + 1, message);
    case "Mark":
      wire.setU8(target, start, 2);
      return writeMark(target, start + 1, message);
    case "Remind":
      wire.setU8(target, start, 3);
      return writeRemind(target, start + 1, message);
    case "Forget":
      wire.setU8(target, start, 4);
      return writeForget(target, start + 1, message);
    case "Order":
      wire.setU8(target, start, 5);
      return writeOrder(target, start + 1, message);
    case "Cancel":
      wire.setU8(target, start, 6);
      return writeCancel(target, start + 1, message);
    case "Break":
      wire.setU8(target, start, 7);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CommandMessage");
  }
}

function writeAdd(target: wire.Target, start: number, message: Add): number {
  const name = message.name;
  const nameEnd = wire.writeString(target, start + 1, name, "Add.name", start);
  const nameLength = nameEnd - (start + 1);
  if (nameLength > 255) throw wire.tooLarge("Add.name", start, nameLength, "bytes", 255);
  wire.setU8(target, start, nameLength);
  const amount = message.amount;
  wire.writeI32(target, nameEnd, amount, "Add.amount");
  return nameEnd + 4;
}

function writeMark(target: wire.Target, start: number, message: Mark): number {
  const name = message.name;
  const nameEnd = wire.writeString(target, start + 1, name, "Mark.name", start);
  const nameLength = nameEnd - (start + 1);
  if (nameLength > 255) throw wire.tooLarge("Mark.name", start, nameLength, "bytes", 255);
  wire.setU8(target, start, nameLength);
  const text = message.text;
  const textEnd = wire.writeString(target, nameEnd + 2, text, "Mark.text", nameEnd);
  const textLength = textEnd - (nameEnd + 2);
  if (textLength > 65535) throw wire.tooLarge("Mark.text", nameEnd, textLength, "bytes", 65535);
  wire.setU16(target, nameEnd, textLength);
  return textEnd;
}

function writeRemind(target: wire.Target, start: number, message: Remind): number {
  const name = message.name;
  const nameEnd = wire.writeString(target, start + 1, name, "Remind.name", start);
  const nameLength = nameEnd - (start + 1);
  if (nameLength > 255) throw wire.tooLarge("Remind.name", start, nameLength, "bytes", 255);
  wire.setU8(target, start, nameLength);
  const afterMsField = message.afterMs;
  wire.writeU53(target, nameEnd, afterMsField, "Remind.afterMs");
  return nameEnd + 8;
}

function writeForget(target: wire.Target, start: number, message: Forget): number {
  const name = message.name;
  const nameEnd = wire.writeString(target, start + 1, name, "Forget.name", start);
  const nameLength = nameEnd - (start + 1);
  if (nameLength > 255) throw wire.tooLarge("Forget.name", start, nameLength, "bytes", 255);
  wire.setU8(target, start, nameLength);
  return nameEnd;
}

function writeOrder(target: wire.Target, start: number, message: Order): number {
  const name = message.name;
  const nameEnd = wire.writeString(target, start + 1, name, "Order.name", start);
  const nameLength = nameEnd - (start + 1);
  if (nameLength > 255) throw wire.tooLarge("Order.name", start, nameLength, "bytes", 255);
  wire.setU8(target, start, nameLength);
  const delayMs = message.delayMs;
  wire.writeU53(target, nameEnd, delayMs, "Order.delayMs");
  const timeoutMs = message.timeoutMs;
  wire.writeU53(target, nameEnd + 8, timeoutMs, "Order.timeoutMs");
  return nameEnd + 16;
}

function writeCancel(target: wire.Target, start: number, message: Cancel): number {
  const workId = message.workId;
  wire.writeU53(target, start, workId, "Cancel.workId");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV2(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Add":
      wire.setU8(target, start, 1);
      return writeAdd(target, start + 1, message);
    case "Mark":
      wire.setU8(target, start, 2);
      return writeMark(target, start + 1, message);
    case "Remind":
      wire.setU8(target, start, 3);
      return writeRemind(target, start + 1, message);
    case "Forget":
      wire.setU8(target, start, 4);
      return writeForget(target, start + 1, message);
    case "Order":
      wire.setU8(target, start, 5);
      return writeOrder(target, start + 1, message);
    case "Cancel":
      wire.setU8(target, start, 6);
      return writeCancel(target, start + 1, message);
    case "Break":
      wire.setU8(target, start, 7);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CommandMessage");
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeCommandMessageInto(
  message: CommandMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxCommandFrame(message, version))) {
    return wire.copyInto(encodeCommandMessage(message, version), target, offset);
  }
  try {
    return writeCommandFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeCommandMessage`.
 */
export function byteLengthOfCommandMessage(message: CommandMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxCommandFrame(message, version));
  const start = slab.used;
  try {
    return writeCommandFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeCommandMessage(frame: Uint8Array): DecodedCommandMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readCommandMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readCommandMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

/** The version of a frame. */
function readVersion(frame: Uint8Array): number {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const end = frame.length;
  if (end < 1) throw wire.truncatedValue("frame.version", 0, end, 1);
  return wire.readU8(frame, 0);
}

function readCommandMessageV1(bytes: Uint8Array, start: number, end: number): CommandMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readAdd(bytes, start + 1, end);
    case 2:
      return readMark(bytes, start + 1, end);
    case 3:
      return readRemind(bytes, start + 1, end);
    case 4:
      return readForget(bytes, start + 1, end);
    case 5:
      return readOrder(bytes, start + 1, end);
    case 6:
      return readCancel(bytes, start + 1, end);
    case 7:
      return readBreak(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CommandMessage");
  }
}

function readAdd(bytes: Uint8Array, start: number, end: number): Add {
  if (end - start < 1) throw wire.truncatedValue("Add.name", start, end, 1);
  const nameLength = wire.readU8(bytes, start);
  const nameEnd = start + 1 + nameLength;
  if (end - nameEnd < 4) throw wire.truncated("Add", start, end, { name: nameEnd - start, amount: 4 });
  const name = wire.readString(bytes, start + 1, nameEnd, "Add.name", start);
  const amount = wire.readI32(bytes, nameEnd);
  if (nameEnd + 4 !== end) throw wire.trailingBytes("Add", nameEnd + 4, end);
  return { type: "Add", name, amount };
}

function readMark(bytes: Uint8Array, start: number, end: number): Mark {
  if (end - start < 1) throw wire.truncatedValue("Mark.name", start, end, 1);
  const nameLength = wire.readU8(bytes, start);
  const nameEnd = start + 1 + nameLength;
  if (end - nameEnd < 2) throw wire.truncated("Mark", start, end, { name: nameEnd - start, text: 2 });
  const name = wire.readString(bytes, start + 1, nameEnd, "Mark.name", start);
  const textLength = wire.readU16(bytes, nameEnd);
  const textEnd = nameEnd + 2 + textLength;
  if (textEnd > end) throw wire.truncatedValue("Mark.text", nameEnd, end, textEnd - nameEnd);
  const text = wire.readString(bytes, nameEnd + 2, textEnd, "Mark.text", nameEnd);
  if (textEnd !== end) throw wire.trailingBytes("Mark", textEnd, end);
  return { type: "Mark", name, text };
}

function readRemind(bytes: Uint8Array, start: number, end: number): Remind {
  if (end - start < 1) throw wire.truncatedValue("Remind.name", start, end, 1);
  const nameLength = wire.readU8(bytes, start);
  const nameEnd = start + 1 + nameLength;
  if (end - nameEnd < 8) throw wire.truncated("Remind", start, end, { name: nameEnd - start, afterMs: 8 });
  const name = wire.readString(bytes, start + 1, nameEnd, "Remind.name", start);
  const afterMsField = wire.readU53(bytes, nameEnd, "Remind.afterMs");
  if (nameEnd + 8 !== end) throw wire.trailingBytes("Remind", nameEnd + 8, end);
  return { type: "Remind", name, afterMs: afterMsField };
}

function readForget(bytes: Uint8Array, start: number, end: number): Forget {
  if (end - start < 1) throw wire.truncatedValue("Forget.name", start, end, 1);
  const nameLength = wire.readU8(bytes, start);
  const nameEnd = start + 1 + nameLength;
  if (nameEnd > end) throw wire.truncatedValue("Forget.name", start, end, nameEnd - start);
  const name = wire.readString(bytes, start + 1, nameEnd, "Forget.name", start);
  if (nameEnd !== end) throw wire.trailingBytes("Forget", nameEnd, end);
  return { type: "Forget", name };
}

function readOrder(bytes: Uint8Array, start: number, end: number): Order {
  if (end - start < 1) throw wire.truncatedValue("Order.name", start, end, 1);
  const nameLength = wire.readU8(bytes, start);
  const nameEnd = start + 1 + nameLength;
  if (end - nameEnd < 16) {
    throw wire.truncated("Order", start, end, { name: nameEnd - start, delayMs: 8, timeoutMs: 8 });
  }
  const name = wire.readString(bytes, start + 1, nameEnd, "Order.name", start);
  const delayMs = wire.readU53(bytes, nameEnd, "Order.delayMs");
  const timeoutMs = wire.readU53(bytes, nameEnd + 8, "Order.timeoutMs");
  if (nameEnd + 16 !== end) throw wire.trailingBytes("Order", nameEnd + 16, end);
  return { type: "Order", name, delayMs, timeoutMs };
}

function readCancel(bytes: Uint8Array, start: number, end: number): Cancel {
  if (end - start < 8) throw wire.truncatedValue("Cancel.workId", start, end, 8);
  const workId = wire.readU53(bytes, start, "Cancel.workId");
  if (start + 8 !== end) throw wire.trailingBytes("Cancel", start + 8, end);
  return { type: "Cancel", workId };
}

function readBreak(bytes: Uint8Array, start: number, end: number): Break {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Break", start, end);
  return { type: "Break" };
}

function readCommandMessageV2(bytes: Uint8Array, start: number, end: number): CommandMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readAdd(bytes, start + 1, end);
    case 2:
      return readMark(bytes, start + 1, end);
    case 3:
      return readRemind(bytes, start + 1, end);
    case 4:
      return readForget(bytes, start + 1, end);
    case 5:
      return readOrder(bytes, start + 1, end);
    case 6:
      return readCancel(bytes, start + 1, end);
    case 7:
      return readBreak(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CommandMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeResultMessage(message: ResultMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxResultFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeResultFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxResultFrame(message: ResultMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxResultMessageV1(message);
    case 2:
      return 1 + sizeMaxResultMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxResultMessageV1(message: ResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Number":
      return 9;
    case "Short":
      return 1;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxResultMessageV2(message: ResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Number":
      return 9;
    case "Short":
      return 1;
    default:
      return 0;
  }
}

function writeResultFrame(
  target: wire.Target,
  start: number,
  message: ResultMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeResultMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeResultMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV1(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "Number":
      wire.setU8(target, start, 1);
      return writeNumber(target, start + 1, message);
    case "Short":
      wire.setU8(target, start, 2);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a ResultMessage");
  }
}

function writeNumber(target: wire.Target, start: number, message: Number): number {
  const valueField = message.value;
  wire.writeU53(target, start, valueField, "Number.value");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV2(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "Number":
      wire.setU8(target, start, 1);
      return writeNumber(target, start + 1, message);
    case "Short":
      wire.setU8(target, start, 2);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a ResultMessage");
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeResultMessageInto(
  message: ResultMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxResultFrame(message, version))) {
    return wire.copyInto(encodeResultMessage(message, version), target, offset);
  }
  try {
    return writeResultFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeResultMessage`.
 */
export function byteLengthOfResultMessage(message: ResultMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxResultFrame(message, version));
  const start = slab.used;
  try {
    return writeResultFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeResultMessage(frame: Uint8Array): DecodedResultMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readResultMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readResultMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

function readResultMessageV1(bytes: Uint8Array, start: number, end: number): ResultMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readNumber(bytes, start + 1, end);
    case 2:
      return readShort(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ResultMessage");
  }
}

function readNumber(bytes: Uint8Array, start: number, end: number): Number {
  if (end - start < 8) throw wire.truncatedValue("Number.value", start, end, 8);
  const value = wire.readU53(bytes, start, "Number.value");
  if (start + 8 !== end) throw wire.trailingBytes("Number", start + 8, end);
  return { type: "Number", value };
}

function readShort(bytes: Uint8Array, start: number, end: number): Short {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Short", start, end);
  return { type: "Short" };
}

function readResultMessageV2(bytes: Uint8Array, start: number, end: number): ResultMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readNumber(bytes, start + 1, end);
    case 2:
      return readShort(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ResultMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeQueryMessage(message: QueryMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxQueryFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeQueryFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxQueryFrame(message: QueryMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxQueryMessageV1(message);
    case 2:
      return 1 + sizeMaxQueryMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryMessageV1(message: QueryMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Look":
      return 1;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryMessageV2(message: QueryMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Look":
      return 1;
    default:
      return 0;
  }
}

function writeQueryFrame(
  target: wire.Target,
  start: number,
  message: QueryMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeQueryMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeQueryMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV1(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Look":
      wire.setU8(target, start, 1);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryMessage");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV2(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Look":
      wire.setU8(target, start, 1);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryMessage");
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeQueryMessageInto(
  message: QueryMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxQueryFrame(message, version))) {
    return wire.copyInto(encodeQueryMessage(message, version), target, offset);
  }
  try {
    return writeQueryFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/** How many bytes the frame of a message has, as a version writes it. Throws WireError like `encodeQueryMessage`. */
export function byteLengthOfQueryMessage(message: QueryMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxQueryFrame(message, version));
  const start = slab.used;
  try {
    return writeQueryFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeQueryMessage(frame: Uint8Array): DecodedQueryMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readQueryMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readQueryMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

function readQueryMessageV1(bytes: Uint8Array, start: number, end: number): QueryMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readLook(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryMessage");
  }
}

function readLook(bytes: Uint8Array, start: number, end: number): Look {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Look", start, end);
  return { type: "Look" };
}

function readQueryMessageV2(bytes: Uint8Array, start: number, end: number): QueryMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readLook(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeQueryResultMessage(message: QueryResultMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxQueryResultFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeQueryResultFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxQueryResultFrame(message: QueryResultMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxQueryResultMessageV1(message);
    case 2:
      return 1 + sizeMaxQueryResultMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryResultMessageV1(message: QueryResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Rows":
      return (
        1 +
        sizeMaxRowsV1Items(message.items) +
        sizeMaxRowsV1Labels(message.labels) +
        sizeMaxRowsV1Events(message.events)
      );
    default:
      return 0;
  }
}

function sizeMaxRowsV1Items(value: ReadonlyArray<Item>): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxItemV1(item);
  return size;
}

function sizeMaxItemV1(value: Item): number {
  if (!wire.isObject(value)) return 0;
  return 9 + wire.stringSizeMax(value.name);
}

function sizeMaxRowsV1Labels(value: ReadonlyArray<Label>): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxLabel(item);
  return size;
}

function sizeMaxLabel(value: Label): number {
  if (!wire.isObject(value)) return 0;
  return 3 + wire.stringSizeMax(value.name) + wire.stringSizeMax(value.text);
}

function sizeMaxRowsV1Events(value: ReadonlyArray<Text>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 2;
  for (const item of value) size += wire.stringSizeMax(item);
  return size;
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryResultMessageV2(message: QueryResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Rows":
      return (
        1 +
        sizeMaxRowsV2Items(message.items) +
        sizeMaxRowsV2Labels(message.labels) +
        sizeMaxRowsV2Events(message.events)
      );
    default:
      return 0;
  }
}

function sizeMaxRowsV2Items(value: ReadonlyArray<Item>): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxItemV2(item);
  return size;
}

function sizeMaxItemV2(value: Item): number {
  if (!wire.isObject(value)) return 0;
  return 12 + wire.stringSizeMax(value.name) + (value.note === undefined ? 0 : wire.stringSizeMax(value.note));
}

function sizeMaxRowsV2Labels(value: ReadonlyArray<Label>): number {
  if (!wire.isList(value)) return 0;
  let size = 2;
  for (const item of value) size += sizeMaxLabel(item);
  return size;
}

function sizeMaxRowsV2Events(value: ReadonlyArray<Text>): number {
  if (!wire.isList(value)) return 0;
  let size = 2 + value.length * 2;
  for (const item of value) size += wire.stringSizeMax(item);
  return size;
}

function writeQueryResultFrame(
  target: wire.Target,
  start: number,
  message: QueryResultMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeQueryResultMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeQueryResultMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryResultMessageV1(target: wire.Target, start: number, message: QueryResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryResultMessage");
  switch (message.type) {
    case "Rows":
      wire.setU8(target, start, 1);
      return writeRowsV1(target, start + 1, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writeRowsV1(target: wire.Target, start: number, message: Rows): number {
  const itemsField = message.items;
  const itemsEnd = writeRowsV1Items(target, start, itemsField, "Rows.items");
  const labels = message.labels;
  const labelsEnd = writeRowsV1Labels(target, itemsEnd, labels, "Rows.labels");
  const events = message.events;
  const eventsEnd = writeRowsV1Events(target, labelsEnd, events, "Rows.events");
  return eventsEnd;
}

function writeRowsV1Items(target: wire.Target, start: number, value: ReadonlyArray<Item>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  wire.setU16(target, start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Item;
      const elementEnd = writeItemV1(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeItemV1(target: wire.Target, start: number, value: Item, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Item");
  try {
    const name = value.name;
    const nameEnd = wire.writeString(target, start + 1, name, ".name", start);
    const nameLength = nameEnd - (start + 1);
    if (nameLength > 255) throw wire.tooLarge(".name", start, nameLength, "bytes", 255);
    wire.setU8(target, start, nameLength);
    const countField = value.count;
    wire.writeU53(target, nameEnd, countField, ".count");
    return nameEnd + 8;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRowsV1Labels(target: wire.Target, start: number, value: ReadonlyArray<Label>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  wire.setU16(target, start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Label;
      const elementEnd = writeLabel(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeLabel(target: wire.Target, start: number, value: Label, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Label");
  try {
    const name = value.name;
    const nameEnd = wire.writeString(target, start + 1, name, ".name", start);
    const nameLength = nameEnd - (start + 1);
    if (nameLength > 255) throw wire.tooLarge(".name", start, nameLength, "bytes", 255);
    wire.setU8(target, start, nameLength);
    const text = value.text;
    const textEnd = wire.writeString(target, nameEnd + 2, text, ".text", nameEnd);
    const textLength = textEnd - (nameEnd + 2);
    if (textLength > 65535) throw wire.tooLarge(".text", nameEnd, textLength, "bytes", 65535);
    wire.setU16(target, nameEnd, textLength);
    return textEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRowsV1Events(target: wire.Target, start: number, value: ReadonlyArray<Text>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  wire.setU16(target, start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Text;
      const elementEnd = wire.writeString(target, offset + 2, item, "", offset);
      const elementLength = elementEnd - (offset + 2);
      if (elementLength > 65535) throw wire.tooLarge("", offset, elementLength, "bytes", 65535);
      wire.setU16(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryResultMessageV2(target: wire.Target, start: number, message: QueryResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryResultMessage");
  switch (message.type) {
    case "Rows":
      wire.setU8(target, start, 1);
      return writeRowsV2(target, start + 1, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writeRowsV2(target: wire.Target, start: number, message: Rows): number {
  const itemsField = message.items;
  const itemsEnd = writeRowsV2Items(target, start, itemsField, "Rows.items");
  const labels = message.labels;
  const labelsEnd = writeRowsV2Labels(target, itemsEnd, labels, "Rows.labels");
  const events = message.events;
  const eventsEnd = writeRowsV2Events(target, labelsEnd, events, "Rows.events");
  return eventsEnd;
}

function writeRowsV2Items(target: wire.Target, start: number, value: ReadonlyArray<Item>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  wire.setU16(target, start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Item;
      const elementEnd = writeItemV2(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeItemV2(target: wire.Target, start: number, value: Item, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Item");
  try {
    const name = value.name;
    const nameEnd = wire.writeString(target, start + 1, name, ".name", start);
    const nameLength = nameEnd - (start + 1);
    if (nameLength > 255) throw wire.tooLarge(".name", start, nameLength, "bytes", 255);
    wire.setU8(target, start, nameLength);
    const countField = value.count;
    wire.writeU53(target, nameEnd, countField, ".count");
    const note = value.note;
    wire.setU8(target, nameEnd + 8, note === undefined ? 0 : 1);
    let noteEnd = nameEnd + 9;
    if (note !== undefined) {
      const noteEndField = wire.writeString(target, nameEnd + 11, note, ".note", nameEnd + 9);
      const noteLength = noteEndField - (nameEnd + 11);
      if (noteLength > 65535) throw wire.tooLarge(".note", nameEnd + 9, noteLength, "bytes", 65535);
      wire.setU16(target, nameEnd + 9, noteLength);
      noteEnd = noteEndField;
    }
    return noteEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRowsV2Labels(target: wire.Target, start: number, value: ReadonlyArray<Label>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  wire.setU16(target, start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Label;
      const elementEnd = writeLabel(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeRowsV2Events(target: wire.Target, start: number, value: ReadonlyArray<Text>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 65535) throw wire.tooLarge(path, start, count, "entries", 65535);
  wire.setU16(target, start, count);
  let offset = start + 2;
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Text;
      const elementEnd = wire.writeString(target, offset + 2, item, "", offset);
      const elementLength = elementEnd - (offset + 2);
      if (elementLength > 65535) throw wire.tooLarge("", offset, elementLength, "bytes", 65535);
      wire.setU16(target, offset, elementLength);
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeQueryResultMessageInto(
  message: QueryResultMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxQueryResultFrame(message, version))) {
    return wire.copyInto(encodeQueryResultMessage(message, version), target, offset);
  }
  try {
    return writeQueryResultFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeQueryResultMessage`.
 */
export function byteLengthOfQueryResultMessage(message: QueryResultMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxQueryResultFrame(message, version));
  const start = slab.used;
  try {
    return writeQueryResultFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeQueryResultMessage(frame: Uint8Array): DecodedQueryResultMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readQueryResultMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readQueryResultMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

function readQueryResultMessageV1(bytes: Uint8Array, start: number, end: number): QueryResultMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readRowsV1(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readRowsV1(bytes: Uint8Array, start: number, end: number): Rows {
  const items = readRowsV1Items(bytes, start, end, "Rows.items");
  const itemsEnd = readEnd;
  const labels = readRowsV1Labels(bytes, itemsEnd, end, "Rows.labels");
  const labelsEnd = readEnd;
  const events = readRowsV1Events(bytes, labelsEnd, end, "Rows.events");
  const eventsEnd = readEnd;
  if (eventsEnd !== end) throw wire.trailingBytes("Rows", eventsEnd, end);
  return { type: "Rows", items, labels, events };
}

function readRowsV1Items(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Item> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 9;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Item>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readItemV1(bytes, offset, end, "");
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

function readItemV1(bytes: Uint8Array, start: number, end: number, path: string): Item {
  try {
    if (end - start < 1) throw wire.truncatedValue(".name", start, end, 1);
    const nameLength = wire.readU8(bytes, start);
    const nameEnd = start + 1 + nameLength;
    if (end - nameEnd < 8) throw wire.truncated("", start, end, { name: nameEnd - start, count: 8 });
    const name = wire.readString(bytes, start + 1, nameEnd, ".name", start);
    const count = wire.readU53(bytes, nameEnd, ".count");
    readEnd = nameEnd + 8;
    return { name, count, note: undefined };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRowsV1Labels(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Label> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 3;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Label>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readLabel(bytes, offset, end, "");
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

function readLabel(bytes: Uint8Array, start: number, end: number, path: string): Label {
  try {
    if (end - start < 1) throw wire.truncatedValue(".name", start, end, 1);
    const nameLength = wire.readU8(bytes, start);
    const nameEnd = start + 1 + nameLength;
    if (end - nameEnd < 2) throw wire.truncated("", start, end, { name: nameEnd - start, text: 2 });
    const name = wire.readString(bytes, start + 1, nameEnd, ".name", start);
    const textLength = wire.readU16(bytes, nameEnd);
    const textEnd = nameEnd + 2 + textLength;
    if (textEnd > end) throw wire.truncatedValue(".text", nameEnd, end, textEnd - nameEnd);
    const text = wire.readString(bytes, nameEnd + 2, textEnd, ".text", nameEnd);
    readEnd = textEnd;
    return { name, text };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRowsV1Events(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Text> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 2;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Text>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 2) throw wire.truncatedValue("", offset, end, 2);
      const itemLength = wire.readU16(bytes, offset);
      const itemEnd = offset + 2 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = wire.readString(bytes, offset + 2, itemEnd, "", offset);
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readQueryResultMessageV2(bytes: Uint8Array, start: number, end: number): QueryResultMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readRowsV2(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readRowsV2(bytes: Uint8Array, start: number, end: number): Rows {
  const items = readRowsV2Items(bytes, start, end, "Rows.items");
  const itemsEnd = readEnd;
  const labels = readRowsV2Labels(bytes, itemsEnd, end, "Rows.labels");
  const labelsEnd = readEnd;
  const events = readRowsV2Events(bytes, labelsEnd, end, "Rows.events");
  const eventsEnd = readEnd;
  if (eventsEnd !== end) throw wire.trailingBytes("Rows", eventsEnd, end);
  return { type: "Rows", items, labels, events };
}

function readRowsV2Items(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Item> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 10;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Item>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readItemV2(bytes, offset, end, "");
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

function readItemV2(bytes: Uint8Array, start: number, end: number, path: string): Item {
  try {
    if (end - start < 1) throw wire.truncatedValue(".name", start, end, 1);
    const nameLength = wire.readU8(bytes, start);
    const nameEnd = start + 1 + nameLength;
    if (end - nameEnd < 9) throw wire.truncated("", start, end, { name: nameEnd - start, count: 8, note: 1 });
    const name = wire.readString(bytes, start + 1, nameEnd, ".name", start);
    const count = wire.readU53(bytes, nameEnd, ".count");
    const noteFlag = wire.readBool(bytes, nameEnd + 8, ".note");
    let note: Text | undefined;
    let noteEnd = nameEnd + 9;
    if (noteFlag) {
      if (end - nameEnd - 9 < 2) throw wire.truncatedValue(".note", nameEnd + 9, end, 2);
      const noteValueLength = wire.readU16(bytes, nameEnd + 9);
      const noteValueEnd = nameEnd + 11 + noteValueLength;
      if (noteValueEnd > end) throw wire.truncatedValue(".note", nameEnd + 9, end, noteValueEnd - nameEnd - 9);
      note = wire.readString(bytes, nameEnd + 11, noteValueEnd, ".note", nameEnd + 9);
      noteEnd = noteValueEnd;
    }
    readEnd = noteEnd;
    return { name, count, note };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRowsV2Labels(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Label> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 3;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Label>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      const item = readLabel(bytes, offset, end, "");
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

function readRowsV2Events(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<Text> {
  if (end - start < 2) throw wire.truncatedValue(path, start, end, 2);
  const count = wire.readU16(bytes, start);
  const countMax = (end - start - 2) / 2;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Text>(Math.min(count, 1024));
  let offset = start + 2;
  for (let index = 0; index < count; index++) {
    try {
      if (end - offset < 2) throw wire.truncatedValue("", offset, end, 2);
      const itemLength = wire.readU16(bytes, offset);
      const itemEnd = offset + 2 + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = wire.readString(bytes, offset + 2, itemEnd, "", offset);
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeWorkMessage(message: WorkMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxWorkFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeWorkFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxWorkFrame(message: WorkMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxWorkMessageV1(message);
    case 2:
      return 1 + sizeMaxWorkMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkMessageV1(message: WorkMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Ship":
      return 2 + wire.stringSizeMax(message.name);
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkMessageV2(message: WorkMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Ship":
      return 2 + wire.stringSizeMax(message.name);
    default:
      return 0;
  }
}

function writeWorkFrame(target: wire.Target, start: number, message: WorkMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeWorkMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeWorkMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV1(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Ship":
      wire.setU8(target, start, 1);
      return writeShip(target, start + 1, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkMessage");
  }
}

function writeShip(target: wire.Target, start: number, message: Ship): number {
  const name = message.name;
  const nameEnd = wire.writeString(target, start + 1, name, "Ship.name", start);
  const nameLength = nameEnd - (start + 1);
  if (nameLength > 255) throw wire.tooLarge("Ship.name", start, nameLength, "bytes", 255);
  wire.setU8(target, start, nameLength);
  return nameEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV2(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Ship":
      wire.setU8(target, start, 1);
      return writeShip(target, start + 1, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkMessage");
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeWorkMessageInto(
  message: WorkMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxWorkFrame(message, version))) {
    return wire.copyInto(encodeWorkMessage(message, version), target, offset);
  }
  try {
    return writeWorkFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/** How many bytes the frame of a message has, as a version writes it. Throws WireError like `encodeWorkMessage`. */
export function byteLengthOfWorkMessage(message: WorkMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxWorkFrame(message, version));
  const start = slab.used;
  try {
    return writeWorkFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeWorkMessage(frame: Uint8Array): DecodedWorkMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readWorkMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readWorkMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

function readWorkMessageV1(bytes: Uint8Array, start: number, end: number): WorkMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readShip(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

function readShip(bytes: Uint8Array, start: number, end: number): Ship {
  if (end - start < 1) throw wire.truncatedValue("Ship.name", start, end, 1);
  const nameLength = wire.readU8(bytes, start);
  const nameEnd = start + 1 + nameLength;
  if (nameEnd > end) throw wire.truncatedValue("Ship.name", start, end, nameEnd - start);
  const name = wire.readString(bytes, start + 1, nameEnd, "Ship.name", start);
  if (nameEnd !== end) throw wire.trailingBytes("Ship", nameEnd, end);
  return { type: "Ship", name };
}

function readWorkMessageV2(bytes: Uint8Array, start: number, end: number): WorkMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readShip(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeWorkResultMessage(message: WorkResultMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxWorkResultFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeWorkResultFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxWorkResultFrame(message: WorkResultMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxWorkResultMessageV1(message);
    case 2:
      return 1 + sizeMaxWorkResultMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkResultMessageV1(message: WorkResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Shipped":
      return 1;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkResultMessageV2(message: WorkResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Shipped":
      return 1;
    default:
      return 0;
  }
}

function writeWorkResultFrame(
  target: wire.Target,
  start: number,
  message: WorkResultMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeWorkResultMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeWorkResultMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV1(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "Shipped":
      wire.setU8(target, start, 1);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkResultMessage");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV2(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "Shipped":
      wire.setU8(target, start, 1);
      return start + 1;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkResultMessage");
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeWorkResultMessageInto(
  message: WorkResultMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxWorkResultFrame(message, version))) {
    return wire.copyInto(encodeWorkResultMessage(message, version), target, offset);
  }
  try {
    return writeWorkResultFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeWorkResultMessage`.
 */
export function byteLengthOfWorkResultMessage(message: WorkResultMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxWorkResultFrame(message, version));
  const start = slab.used;
  try {
    return writeWorkResultFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeWorkResultMessage(frame: Uint8Array): DecodedWorkResultMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readWorkResultMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readWorkResultMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

function readWorkResultMessageV1(bytes: Uint8Array, start: number, end: number): WorkResultMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readShipped(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkResultMessage");
  }
}

function readShipped(bytes: Uint8Array, start: number, end: number): Shipped {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Shipped", start, end);
  return { type: "Shipped" };
}

function readWorkResultMessageV2(bytes: Uint8Array, start: number, end: number): WorkResultMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readShipped(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkResultMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeRowMessage(message: RowMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxRowFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeRowFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

function sizeMaxRowFrame(message: RowMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 1 + sizeMaxRowMessageV1(message);
    case 2:
      return 1 + sizeMaxRowMessageV2(message);
    default:
      return 1;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxRowMessageV1(message: RowMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "RowOfItems":
      return 1 + sizeMaxItemV1(message.row);
    case "RowOfOldLabels":
      return 1 + sizeMaxLabel(message.row);
    case "RowOfEvents":
      return 1 + sizeMaxEvent(message.row);
    default:
      return 0;
  }
}

function sizeMaxEvent(value: Event): number {
  if (!wire.isObject(value)) return 0;
  return 10 + wire.stringSizeMax(value.text);
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxRowMessageV2(message: RowMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "RowOfItems":
      return 1 + sizeMaxItemV2(message.row);
    case "RowOfLabels":
      return 1 + sizeMaxLabel(message.row);
    case "RowOfEvents":
      return 1 + sizeMaxEvent(message.row);
    default:
      return 0;
  }
}

function writeRowFrame(target: wire.Target, start: number, message: RowMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      wire.setU8(target, start, 1);
      return writeRowMessageV1(target, start + 1, message);
    case 2:
      wire.setU8(target, start, 2);
      return writeRowMessageV2(target, start + 1, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV1(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfItems":
      wire.setU8(target, start, 1);
      return writeRowOfItemsV1(target, start + 1, message);
    case "RowOfOldLabels":
      wire.setU8(target, start, 2);
      return writeRowOfOldLabels(target, start + 1, message);
    case "RowOfLabels":
      throw wire.notInVersion("message.type", start, message.type, 1);
    case "RowOfEvents":
      wire.setU8(target, start, 4);
      return writeRowOfEvents(target, start + 1, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfItemsV1(target: wire.Target, start: number, message: RowOfItems): number {
  const row = message.row;
  const rowEnd = writeItemV1(target, start, row, "RowOfItems.row");
  return rowEnd;
}

function writeRowOfOldLabels(target: wire.Target, start: number, message: RowOfOldLabels): number {
  const row = message.row;
  const rowEnd = writeLabel(target, start, row, "RowOfOldLabels.row");
  return rowEnd;
}

function writeRowOfEvents(target: wire.Target, start: number, message: RowOfEvents): number {
  const row = message.row;
  const rowEnd = writeEvent(target, start, row, "RowOfEvents.row");
  return rowEnd;
}

function writeEvent(target: wire.Target, start: number, value: Event, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Event");
  try {
    const id = value.id;
    wire.writeU53(target, start, id, ".id");
    const text = value.text;
    const textEnd = wire.writeString(target, start + 10, text, ".text", start + 8);
    const textLength = textEnd - (start + 10);
    if (textLength > 65535) throw wire.tooLarge(".text", start + 8, textLength, "bytes", 65535);
    wire.setU16(target, start + 8, textLength);
    return textEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV2(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfItems":
      wire.setU8(target, start, 1);
      return writeRowOfItemsV2(target, start + 1, message);
    case "RowOfOldLabels":
      throw wire.notInVersion("message.type", start, message.type, 2);
    case "RowOfLabels":
      wire.setU8(target, start, 3);
      return writeRowOfLabels(target, start + 1, message);
    case "RowOfEvents":
      wire.setU8(target, start, 4);
      return writeRowOfEvents(target, start + 1, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfItemsV2(target: wire.Target, start: number, message: RowOfItems): number {
  const row = message.row;
  const rowEnd = writeItemV2(target, start, row, "RowOfItems.row");
  return rowEnd;
}

function writeRowOfLabels(target: wire.Target, start: number, message: RowOfLabels): number {
  const row = message.row;
  const rowEnd = writeLabel(target, start, row, "RowOfLabels.row");
  return rowEnd;
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeRowMessageInto(
  message: RowMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxRowFrame(message, version))) {
    return wire.copyInto(encodeRowMessage(message, version), target, offset);
  }
  try {
    return writeRowFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(error, offset);
  }
}

/** How many bytes the frame of a message has, as a version writes it. Throws WireError like `encodeRowMessage`. */
export function byteLengthOfRowMessage(message: RowMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxRowFrame(message, version));
  const start = slab.used;
  try {
    return writeRowFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(error, start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeRowMessage(frame: Uint8Array): DecodedRowMessage {
  const version = readVersion(frame);
  switch (version) {
    case 1:
      return { version: 1, message: readRowMessageV1(frame, 1, frame.length) };
    case 2:
      return { version: 2, message: readRowMessageV2(frame, 1, frame.length) };
    default:
      throw wire.unsupportedVersion("frame.version", 0, version, "1, 2");
  }
}

function readRowMessageV1(bytes: Uint8Array, start: number, end: number): RowMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readRowOfItemsV1(bytes, start + 1, end);
    case 2:
      return readRowOfOldLabels(bytes, start + 1, end);
    case 4:
      return readRowOfEvents(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfItemsV1(bytes: Uint8Array, start: number, end: number): RowOfItems {
  const row = readItemV1(bytes, start, end, "RowOfItems.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfItems", rowEnd, end);
  return { type: "RowOfItems", row };
}

function readRowOfOldLabels(bytes: Uint8Array, start: number, end: number): RowOfOldLabels {
  const row = readLabel(bytes, start, end, "RowOfOldLabels.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfOldLabels", rowEnd, end);
  return { type: "RowOfOldLabels", row };
}

function readRowOfEvents(bytes: Uint8Array, start: number, end: number): RowOfEvents {
  const row = readEvent(bytes, start, end, "RowOfEvents.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfEvents", rowEnd, end);
  return { type: "RowOfEvents", row };
}

function readEvent(bytes: Uint8Array, start: number, end: number, path: string): Event {
  try {
    if (end - start < 10) throw wire.truncated("", start, end, { id: 8, text: 2 });
    const id = wire.readU53(bytes, start, ".id");
    const textLength = wire.readU16(bytes, start + 8);
    const textEnd = start + 10 + textLength;
    if (textEnd > end) throw wire.truncatedValue(".text", start + 8, end, textEnd - start - 8);
    const text = wire.readString(bytes, start + 10, textEnd, ".text", start + 8);
    readEnd = textEnd;
    return { id, text };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRowMessageV2(bytes: Uint8Array, start: number, end: number): RowMessage {
  if (end - start < 1) throw wire.truncatedValue("frame.tag", start, end, 1);
  const tag = wire.readU8(bytes, start);
  switch (tag) {
    case 1:
      return readRowOfItemsV2(bytes, start + 1, end);
    case 3:
      return readRowOfLabels(bytes, start + 1, end);
    case 4:
      return readRowOfEvents(bytes, start + 1, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfItemsV2(bytes: Uint8Array, start: number, end: number): RowOfItems {
  const row = readItemV2(bytes, start, end, "RowOfItems.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfItems", rowEnd, end);
  return { type: "RowOfItems", row };
}

function readRowOfLabels(bytes: Uint8Array, start: number, end: number): RowOfLabels {
  const row = readLabel(bytes, start, end, "RowOfLabels.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfLabels", rowEnd, end);
  return { type: "RowOfLabels", row };
}
