// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import type {
  Book,
  BookResult,
  CommandMessage,
  Print,
  PrintResult,
  QueryMessage,
  QueryResultMessage,
  ResultMessage,
  RowMessage,
  RowOfTickets,
  Ticket,
  Tickets,
  TicketsResult,
  WorkMessage,
  WorkResultMessage,
} from "./messages.ts";

/** Versions of the protocol that this codec supports. */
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
  readonly encode: (message: CommandMessage) => wire.EncodedFrame;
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
  readonly encode: (message: ResultMessage) => wire.EncodedFrame;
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
  readonly encode: (message: QueryMessage) => wire.EncodedFrame;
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
  readonly encode: (message: QueryResultMessage) => wire.EncodedFrame;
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
  readonly encode: (message: WorkMessage) => wire.EncodedFrame;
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
  readonly encode: (message: WorkResultMessage) => wire.EncodedFrame;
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
  readonly encode: (message: RowMessage) => wire.EncodedFrame;
  readonly decode: (frame: Uint8Array) => RowMessage;
} {
  return {
    encode: (message) => encodeRowMessage(message, version),
    decode: (frame) => decodeRowMessage(frame).message,
  };
}

/**
 * For clients: `connect({ members, codec: clientCodec })` takes and gives these messages in the place of bytes.
 * Writes them in the given version, by default the newest, and reads them in every one.
 */
export function clientCodec(version: ProtocolVersion = 2): {
  readonly command: {
    readonly encode: (message: CommandMessage) => wire.EncodedFrame;
    readonly version?: number;
    readonly layouts?: Readonly<Record<string, number>>;
    readonly reword?: (frame: Uint8Array, version: number) => Uint8Array;
  };
  readonly result: {
    readonly decode: (frame: Uint8Array) => ResultMessage;
    readonly answerTo?: {
      readonly Book: Extract<ResultMessage, { readonly type: "BookResult" }>;
    };
  };
  readonly query: {
    readonly encode: (message: QueryMessage) => wire.EncodedFrame;
    readonly version?: number;
    readonly layouts?: Readonly<Record<string, number>>;
    readonly reword?: (frame: Uint8Array, version: number) => Uint8Array;
    readonly removedFields?: (frame: Uint8Array) => readonly (readonly [since: number, removed: number])[] | undefined;
  };
  readonly queryResult: {
    readonly decode: (frame: Uint8Array) => QueryResultMessage;
    readonly answerTo?: {
      readonly Tickets: Extract<QueryResultMessage, { readonly type: "TicketsResult" }>;
    };
  };
  readonly work: {
    readonly decode: (frame: Uint8Array) => WorkMessage;
    readonly version?: number;
    readonly layouts?: Readonly<Record<string, number>>;
    readonly versions?: readonly number[];
    readonly answerInVersionOf?: (piece: Uint8Array, result: Uint8Array) => { readonly frame: Uint8Array; readonly readBack: Uint8Array } | undefined;
  };
  readonly workResult: {
    readonly encode: (message: WorkResultMessage) => wire.EncodedFrame;
    readonly answerTo?: {
      readonly Print: Extract<WorkResultMessage, { readonly type: "PrintResult" }>;
    };
  };
} {
  return {
    command: {
      encode: (message) => encodeCommandMessage(message, version),
      version,
      layouts: version === 2 ? { Book: 445497571 } : {},
      reword: (frame, other) => encodeCommandMessage(decodeCommandMessage(frame).message, other as ProtocolVersion),
    },
    result: { decode: (frame) => decodeResultMessage(frame).message },
    query: {
      encode: (message) => encodeQueryMessage(message, version),
      version,
      layouts: version === 2 ? { Tickets: 803999985 } : {},
      reword: (frame, other) => encodeQueryMessage(decodeQueryMessage(frame).message, other as ProtocolVersion),
      removedFields: (frame) => ({"Tickets":[[1,2]]} as Readonly<Record<string, readonly (readonly [since: number, removed: number])[]>>)[decodeQueryMessage(frame).message.type],
    },
    queryResult: { decode: (frame) => wire.messageSince(decodeQueryResultMessage(frame), version, {"TicketsResult":2}) },
    work: {
      decode: (frame) => decodeWorkMessage(frame).message,
      version,
      layouts: version === 2 ? { Print: 763493401 } : {},
      versions: [1, 2],
      answerInVersionOf: (piece, result) => {
        const given = decodeWorkResultMessage(result);
        const asked = decodeWorkMessage(piece).version;
        if (asked >= given.version) return undefined;
        const frame = encodeWorkResultMessage(given.message, asked);
        return { frame, readBack: encodeWorkResultMessage(decodeWorkResultMessage(frame).message, given.version) };
      },
    },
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
  readonly result: { readonly encode: (message: ResultMessage) => wire.EncodedFrame };
  readonly query: { readonly decode: (frame: Uint8Array) => QueryMessage };
  readonly queryResult: { readonly encode: (message: QueryResultMessage) => wire.EncodedFrame };
  readonly work: globalThis.ReturnType<typeof workMessageCodec>;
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

/** The end of the list, map, struct or union that was read last. */
let readEnd = 0;

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeCommandMessage(message: CommandMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxCommandFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeCommandFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxCommandFrame(message: CommandMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxCommandMessageV1(message);
    case 2:
      return 2 + sizeMaxCommandMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCommandMessageV1(message: CommandMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Book":
      return 15 + wire.stringSizeMax(message.day);
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCommandMessageV2(message: CommandMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Book":
      return 15 + wire.stringSizeMax(message.day);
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
      target.view.setUint16(start, 1);
      return writeCommandMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeCommandMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV1(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Book":
      target.view.setUint16(start, 29842);
      return writeBook(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CommandMessage");
  }
}

function writeBook(target: wire.Target, start: number, message: Book): number {
  const cents = message.cents;
  wire.writeI53(target, start, cents, "Book.cents");
  const day = message.day;
  const dayEnd = wire.writeString(target, start + 9, day, "Book.day", start + 8);
  const dayLength = dayEnd - (start + 9);
  if (dayLength > 4294967295) throw wire.tooLarge("Book.day", start + 8, dayLength, "bytes", 4294967295);
  const dayNewEnd = wire.setLengthV32(target, start + 8, dayEnd, 0);
  return dayNewEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV2(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Book":
      target.view.setUint16(start, 29842);
      return writeBook(target, start + 2, message);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeCommandMessage(frame: Uint8Array): DecodedCommandMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readCommandMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readCommandMessageV2(frame, 2, frame.length) };
}

function readHeader(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < 2) throw wire.truncatedValue("frame.version", start, end, 2);
  const version = wire.readU16(bytes, start);
  switch (version) {
    case 1:
      return 1;
    case 2:
      return 2;
    default:
      throw wire.unsupportedVersion("frame.version", start, version, "1, 2");
  }
}

function readCommandMessageV1(bytes: Uint8Array, start: number, end: number): CommandMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 29842:
      return readBook(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CommandMessage");
  }
}

function readBook(bytes: Uint8Array, start: number, end: number): Book {
  if (end - start < 8) throw wire.truncatedValue("Book.cents", start, end, 8);
  const cents = wire.readI53(bytes, start, "Book.cents");
  const dayLength = wire.readV32(bytes, start + 8, end, "Book.day");
  const dayLengthEnd = wire.afterV(bytes, start + 8);
  const dayEnd = dayLengthEnd + dayLength;
  if (dayEnd > end) throw wire.truncatedValue("Book.day", start + 8, end, dayEnd - start - 8);
  const day = wire.readString(bytes, dayLengthEnd, dayEnd, "Book.day", start + 8);
  if (dayEnd !== end) throw wire.trailingBytes("Book", dayEnd, end);
  return { type: "Book", cents, day };
}

function readCommandMessageV2(bytes: Uint8Array, start: number, end: number): CommandMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 29842:
      return readBook(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CommandMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeResultMessage(message: ResultMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxResultFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeResultFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxResultFrame(message: ResultMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxResultMessageV1(message);
    case 2:
      return 2 + sizeMaxResultMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxResultMessageV1(message: ResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "BookResult":
      return 18;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxResultMessageV2(message: ResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "BookResult":
      return 18;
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
      target.view.setUint16(start, 1);
      return writeResultMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeResultMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV1(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "BookResult":
      target.view.setUint16(start, 10849);
      return writeBookResult(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a ResultMessage");
  }
}

function writeBookResult(target: wire.Target, start: number, message: BookResult): number {
  const id = message.id;
  wire.writeU53(target, start, id, "BookResult.id");
  const seat = message.seat;
  wire.writeU53(target, start + 8, seat, "BookResult.seat");
  return start + 16;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV2(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "BookResult":
      target.view.setUint16(start, 10849);
      return writeBookResult(target, start + 2, message);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeResultMessage(frame: Uint8Array): DecodedResultMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readResultMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readResultMessageV2(frame, 2, frame.length) };
}

function readResultMessageV1(bytes: Uint8Array, start: number, end: number): ResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 10849:
      return readBookResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ResultMessage");
  }
}

function readBookResult(bytes: Uint8Array, start: number, end: number): BookResult {
  if (end - start < 16) throw wire.truncated("BookResult", start, end, { id: 8, seat: 8 });
  const id = wire.readU53(bytes, start, "BookResult.id");
  const seat = wire.readU53(bytes, start + 8, "BookResult.seat");
  if (start + 16 !== end) throw wire.trailingBytes("BookResult", start + 16, end);
  return { type: "BookResult", id, seat };
}

function readResultMessageV2(bytes: Uint8Array, start: number, end: number): ResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 10849:
      return readBookResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ResultMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeQueryMessage(message: QueryMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxQueryFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeQueryFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxQueryFrame(message: QueryMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxQueryMessageV1(message);
    case 2:
      return 2 + sizeMaxQueryMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryMessageV1(message: QueryMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Tickets":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryMessageV2(message: QueryMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Tickets":
      return 2;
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
      target.view.setUint16(start, 1);
      return writeQueryMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeQueryMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV1(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Tickets":
      target.view.setUint16(start, 10329);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryMessage");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV2(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Tickets":
      target.view.setUint16(start, 10329);
      return start + 2;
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
  }
}

/** How many bytes the frame of a message has, as a version writes it. Throws WireError like `encodeQueryMessage`. */
export function byteLengthOfQueryMessage(message: QueryMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxQueryFrame(message, version));
  const start = slab.used;
  try {
    return writeQueryFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeQueryMessage(frame: Uint8Array): DecodedQueryMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readQueryMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readQueryMessageV2(frame, 2, frame.length) };
}

function readQueryMessageV1(bytes: Uint8Array, start: number, end: number): QueryMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 10329:
      return readTickets(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryMessage");
  }
}

function readTickets(bytes: Uint8Array, start: number, end: number): Tickets {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Tickets", start, end);
  return { type: "Tickets" };
}

function readQueryMessageV2(bytes: Uint8Array, start: number, end: number): QueryMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 10329:
      return readTickets(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeQueryResultMessage(message: QueryResultMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxQueryResultFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeQueryResultFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxQueryResultFrame(message: QueryResultMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxQueryResultMessageV1(message);
    case 2:
      return 2 + sizeMaxQueryResultMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryResultMessageV1(message: QueryResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "TicketsResult":
      return 2 + sizeMaxTicketsResultV1Tickets(message.tickets);
    default:
      return 0;
  }
}

function sizeMaxTicketsResultV1Tickets(value: ReadonlyArray<Ticket>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxTicketV1(item);
  return size;
}

function sizeMaxTicketV1(value: Ticket): number {
  if (!wire.isObject(value)) return 0;
  return 29 + wire.stringSizeMax(value.day);
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryResultMessageV2(message: QueryResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "TicketsResult":
      return 2 + sizeMaxTicketsResultV2Tickets(message.tickets);
    default:
      return 0;
  }
}

function sizeMaxTicketsResultV2Tickets(value: ReadonlyArray<Ticket>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxTicketV2(item);
  return size;
}

function sizeMaxTicketV2(value: Ticket): number {
  if (!wire.isObject(value)) return 0;
  return 29 + wire.stringSizeMax(value.day);
}

function writeQueryResultFrame(
  target: wire.Target,
  start: number,
  message: QueryResultMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      target.view.setUint16(start, 1);
      return writeQueryResultMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeQueryResultMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryResultMessageV1(target: wire.Target, start: number, message: QueryResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryResultMessage");
  switch (message.type) {
    case "TicketsResult":
      target.view.setUint16(start, 26128);
      return writeTicketsResultV1(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writeTicketsResultV1(target: wire.Target, start: number, message: TicketsResult): number {
  const tickets = message.tickets;
  const ticketsEnd = writeTicketsResultV1Tickets(target, start, tickets, "TicketsResult.tickets");
  return ticketsEnd;
}

function writeTicketsResultV1Tickets(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Ticket>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Ticket;
      const elementEnd = writeTicketV1(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeTicketV1(target: wire.Target, start: number, value: Ticket, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Ticket");
  try {
    if (value.cents !== undefined) throw wire.notInVersion(".cents", start, value.cents, 1);
    const day = value.day;
    const dayEnd = wire.writeString(target, start + 1, day, ".day", start);
    const dayLength = dayEnd - (start + 1);
    if (dayLength > 4294967295) throw wire.tooLarge(".day", start, dayLength, "bytes", 4294967295);
    const dayNewEnd = wire.setLengthV32(target, start, dayEnd, 0);
    const euros = value.euros;
    if (euros === undefined) throw wire.requiredInVersion(".euros", dayNewEnd);
    wire.writeF64(target, dayNewEnd, euros, ".euros");
    if (!wire.isFiniteNumber(euros)) throw wire.invalidValue(".euros", dayNewEnd, euros, "a finite number");
    const id = value.id;
    wire.writeU53(target, dayNewEnd + 8, id, ".id");
    const seat = value.seat;
    wire.writeU53(target, dayNewEnd + 16, seat, ".seat");
    return dayNewEnd + 24;
  } catch (error) {
    throw wire.within(error, path);
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryResultMessageV2(target: wire.Target, start: number, message: QueryResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryResultMessage");
  switch (message.type) {
    case "TicketsResult":
      target.view.setUint16(start, 26128);
      return writeTicketsResultV2(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writeTicketsResultV2(target: wire.Target, start: number, message: TicketsResult): number {
  const tickets = message.tickets;
  const ticketsEnd = writeTicketsResultV2Tickets(target, start, tickets, "TicketsResult.tickets");
  return ticketsEnd;
}

function writeTicketsResultV2Tickets(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Ticket>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Ticket;
      const elementEnd = writeTicketV2(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeTicketV2(target: wire.Target, start: number, value: Ticket, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Ticket");
  try {
    if (value.euros !== undefined) throw wire.notInVersion(".euros", start, value.euros, 2);
    const day = value.day;
    const dayEnd = wire.writeString(target, start + 1, day, ".day", start);
    const dayLength = dayEnd - (start + 1);
    if (dayLength > 4294967295) throw wire.tooLarge(".day", start, dayLength, "bytes", 4294967295);
    const dayNewEnd = wire.setLengthV32(target, start, dayEnd, 0);
    const id = value.id;
    wire.writeU53(target, dayNewEnd, id, ".id");
    const seat = value.seat;
    wire.writeU53(target, dayNewEnd + 8, seat, ".seat");
    const cents = value.cents;
    if (cents === undefined) throw wire.requiredInVersion(".cents", dayNewEnd + 16);
    wire.writeI53(target, dayNewEnd + 16, cents, ".cents");
    return dayNewEnd + 24;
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeQueryResultMessage(frame: Uint8Array): DecodedQueryResultMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readQueryResultMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readQueryResultMessageV2(frame, 2, frame.length) };
}

function readQueryResultMessageV1(bytes: Uint8Array, start: number, end: number): QueryResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 26128:
      return readTicketsResultV1(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readTicketsResultV1(bytes: Uint8Array, start: number, end: number): TicketsResult {
  const tickets = readTicketsResultV1Tickets(bytes, start, end, "TicketsResult.tickets");
  const ticketsEnd = readEnd;
  if (ticketsEnd !== end) throw wire.trailingBytes("TicketsResult", ticketsEnd, end);
  return { type: "TicketsResult", tickets };
}

function readTicketsResultV1Tickets(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Ticket> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 25;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Ticket>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readTicketV1(bytes, offset, end, "");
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

function readTicketV1(bytes: Uint8Array, start: number, end: number, path: string): Ticket {
  try {
    const dayLength = wire.readV32(bytes, start, end, ".day");
    const dayLengthEnd = wire.afterV(bytes, start);
    const dayEnd = dayLengthEnd + dayLength;
    if (end - dayEnd < 24) throw wire.truncated("", start, end, { day: dayEnd - start, euros: 8, id: 8, seat: 8 });
    const day = wire.readString(bytes, dayLengthEnd, dayEnd, ".day", start);
    const euros = wire.readF64(bytes, dayEnd);
    if (!wire.isFiniteNumber(euros)) throw wire.invalidValue(".euros", dayEnd, euros, "a finite number");
    const id = wire.readU53(bytes, dayEnd + 8, ".id");
    const seat = wire.readU53(bytes, dayEnd + 16, ".seat");
    readEnd = dayEnd + 24;
    return { day, euros, id, seat };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readQueryResultMessageV2(bytes: Uint8Array, start: number, end: number): QueryResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 26128:
      return readTicketsResultV2(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readTicketsResultV2(bytes: Uint8Array, start: number, end: number): TicketsResult {
  const tickets = readTicketsResultV2Tickets(bytes, start, end, "TicketsResult.tickets");
  const ticketsEnd = readEnd;
  if (ticketsEnd !== end) throw wire.trailingBytes("TicketsResult", ticketsEnd, end);
  return { type: "TicketsResult", tickets };
}

function readTicketsResultV2Tickets(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Ticket> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 25;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Ticket>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readTicketV2(bytes, offset, end, "");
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

function readTicketV2(bytes: Uint8Array, start: number, end: number, path: string): Ticket {
  try {
    const dayLength = wire.readV32(bytes, start, end, ".day");
    const dayLengthEnd = wire.afterV(bytes, start);
    const dayEnd = dayLengthEnd + dayLength;
    if (end - dayEnd < 24) throw wire.truncated("", start, end, { day: dayEnd - start, id: 8, seat: 8, cents: 8 });
    const day = wire.readString(bytes, dayLengthEnd, dayEnd, ".day", start);
    const id = wire.readU53(bytes, dayEnd, ".id");
    const seat = wire.readU53(bytes, dayEnd + 8, ".seat");
    const cents = wire.readI53(bytes, dayEnd + 16, ".cents");
    readEnd = dayEnd + 24;
    return { day, id, seat, cents };
  } catch (error) {
    throw wire.within(error, path);
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeWorkMessage(message: WorkMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxWorkFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeWorkFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxWorkFrame(message: WorkMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxWorkMessageV1(message);
    case 2:
      return 2 + sizeMaxWorkMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkMessageV1(message: WorkMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Print":
      return 10;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkMessageV2(message: WorkMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Print":
      return 10;
    default:
      return 0;
  }
}

function writeWorkFrame(target: wire.Target, start: number, message: WorkMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      target.view.setUint16(start, 1);
      return writeWorkMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeWorkMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV1(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Print":
      target.view.setUint16(start, 11497);
      return writePrint(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkMessage");
  }
}

function writePrint(target: wire.Target, start: number, message: Print): number {
  const ticket = message.ticket;
  wire.writeU53(target, start, ticket, "Print.ticket");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV2(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Print":
      target.view.setUint16(start, 11497);
      return writePrint(target, start + 2, message);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
  }
}

/** How many bytes the frame of a message has, as a version writes it. Throws WireError like `encodeWorkMessage`. */
export function byteLengthOfWorkMessage(message: WorkMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxWorkFrame(message, version));
  const start = slab.used;
  try {
    return writeWorkFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeWorkMessage(frame: Uint8Array): DecodedWorkMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readWorkMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readWorkMessageV2(frame, 2, frame.length) };
}

function readWorkMessageV1(bytes: Uint8Array, start: number, end: number): WorkMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 11497:
      return readPrint(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

function readPrint(bytes: Uint8Array, start: number, end: number): Print {
  if (end - start < 8) throw wire.truncatedValue("Print.ticket", start, end, 8);
  const ticket = wire.readU53(bytes, start, "Print.ticket");
  if (start + 8 !== end) throw wire.trailingBytes("Print", start + 8, end);
  return { type: "Print", ticket };
}

function readWorkMessageV2(bytes: Uint8Array, start: number, end: number): WorkMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 11497:
      return readPrint(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeWorkResultMessage(message: WorkResultMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxWorkResultFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeWorkResultFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxWorkResultFrame(message: WorkResultMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxWorkResultMessageV1(message);
    case 2:
      return 2 + sizeMaxWorkResultMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkResultMessageV1(message: WorkResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "PrintResult":
      return 10;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkResultMessageV2(message: WorkResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "PrintResult":
      return 10;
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
      target.view.setUint16(start, 1);
      return writeWorkResultMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeWorkResultMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV1(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "PrintResult":
      target.view.setUint16(start, 7732);
      return writePrintResult(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkResultMessage");
  }
}

function writePrintResult(target: wire.Target, start: number, message: PrintResult): number {
  const copies = message.copies;
  wire.writeI53(target, start, copies, "PrintResult.copies");
  if (copies < 1) throw wire.outOfRange("PrintResult.copies", start, copies, "the smallest is 1");
  if (copies > 9) throw wire.outOfRange("PrintResult.copies", start, copies, "the largest is 9");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV2(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "PrintResult":
      target.view.setUint16(start, 7732);
      return writePrintResult(target, start + 2, message);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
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
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeWorkResultMessage(frame: Uint8Array): DecodedWorkResultMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readWorkResultMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readWorkResultMessageV2(frame, 2, frame.length) };
}

function readWorkResultMessageV1(bytes: Uint8Array, start: number, end: number): WorkResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 7732:
      return readPrintResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkResultMessage");
  }
}

function readPrintResult(bytes: Uint8Array, start: number, end: number): PrintResult {
  if (end - start < 8) throw wire.truncatedValue("PrintResult.copies", start, end, 8);
  const copies = wire.readI53(bytes, start, "PrintResult.copies");
  if (copies < 1) throw wire.outOfRange("PrintResult.copies", start, copies, "the smallest is 1");
  if (copies > 9) throw wire.outOfRange("PrintResult.copies", start, copies, "the largest is 9");
  if (start + 8 !== end) throw wire.trailingBytes("PrintResult", start + 8, end);
  return { type: "PrintResult", copies };
}

function readWorkResultMessageV2(bytes: Uint8Array, start: number, end: number): WorkResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 7732:
      return readPrintResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkResultMessage");
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeRowMessage(message: RowMessage, version: ProtocolVersion): wire.EncodedFrame {
  const slab = wire.reserve(sizeMaxRowFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeRowFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxRowFrame(message: RowMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxRowMessageV1(message);
    case 2:
      return 2 + sizeMaxRowMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxRowMessageV1(message: RowMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "RowOfTickets":
      return 2 + sizeMaxTicketV1(message.row);
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxRowMessageV2(message: RowMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "RowOfTickets":
      return 2 + sizeMaxTicketV2(message.row);
    default:
      return 0;
  }
}

function writeRowFrame(target: wire.Target, start: number, message: RowMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      target.view.setUint16(start, 1);
      return writeRowMessageV1(target, start + 2, message);
    case 2:
      target.view.setUint16(start, 2);
      return writeRowMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV1(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfTickets":
      target.view.setUint16(start, 22067);
      return writeRowOfTicketsV1(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfTicketsV1(target: wire.Target, start: number, message: RowOfTickets): number {
  const row = message.row;
  const rowEnd = writeTicketV1(target, start, row, "RowOfTickets.row");
  return rowEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV2(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfTickets":
      target.view.setUint16(start, 22067);
      return writeRowOfTicketsV2(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfTicketsV2(target: wire.Target, start: number, message: RowOfTickets): number {
  const row = message.row;
  const rowEnd = writeTicketV2(target, start, row, "RowOfTickets.row");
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
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
  }
}

/** How many bytes the frame of a message has, as a version writes it. Throws WireError like `encodeRowMessage`. */
export function byteLengthOfRowMessage(message: RowMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxRowFrame(message, version));
  const start = slab.used;
  try {
    return writeRowFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeRowMessage(frame: Uint8Array): DecodedRowMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readRowMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readRowMessageV2(frame, 2, frame.length) };
}

function readRowMessageV1(bytes: Uint8Array, start: number, end: number): RowMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 22067:
      return readRowOfTicketsV1(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfTicketsV1(bytes: Uint8Array, start: number, end: number): RowOfTickets {
  const row = readTicketV1(bytes, start, end, "RowOfTickets.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfTickets", rowEnd, end);
  return { type: "RowOfTickets", row };
}

function readRowMessageV2(bytes: Uint8Array, start: number, end: number): RowMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 22067:
      return readRowOfTicketsV2(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfTicketsV2(bytes: Uint8Array, start: number, end: number): RowOfTickets {
  const row = readTicketV2(bytes, start, end, "RowOfTickets.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfTickets", rowEnd, end);
  return { type: "RowOfTickets", row };
}
