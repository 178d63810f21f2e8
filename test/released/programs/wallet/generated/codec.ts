// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import type {
  CommandMessage,
  EventsRow,
  Note,
  NoteResult,
  Pay,
  PayResult,
  Payment,
  Payments,
  PaymentsResult,
  QueryMessage,
  QueryResultMessage,
  ResultMessage,
  RowMessage,
  RowOfEvents,
  RowOfPayments,
  Scan,
  ScanResult,
  Spin,
  SpinResult,
  Transfer,
  TransferResult,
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
      readonly Note: Extract<ResultMessage, { readonly type: "NoteResult" }>;
      readonly Pay: Extract<ResultMessage, { readonly type: "PayResult" }>;
      readonly Scan: Extract<ResultMessage, { readonly type: "ScanResult" }>;
      readonly Spin: Extract<ResultMessage, { readonly type: "SpinResult" }>;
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
      readonly Payments: Extract<QueryResultMessage, { readonly type: "PaymentsResult" }>;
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
      readonly Transfer: Extract<WorkResultMessage, { readonly type: "TransferResult" }>;
    };
  };
} {
  return {
    command: {
      encode: (message) => encodeCommandMessage(message, version),
      version,
      layouts: version === 2 ? { Note: 4130748300, Pay: 2068014974, Scan: 2953014256, Spin: 2921094907 } : {},
      reword: (frame, other) => encodeCommandMessage(decodeCommandMessage(frame).message, other as ProtocolVersion),
    },
    result: { decode: (frame) => decodeResultMessage(frame).message },
    query: {
      encode: (message) => encodeQueryMessage(message, version),
      version,
      layouts: version === 2 ? { Payments: 4154979865 } : {},
      reword: (frame, other) => encodeQueryMessage(decodeQueryMessage(frame).message, other as ProtocolVersion),
      removedFields: (frame) => ({"Payments":[[1,2]]} as Readonly<Record<string, readonly (readonly [since: number, removed: number])[]>>)[decodeQueryMessage(frame).message.type],
    },
    queryResult: { decode: (frame) => wire.messageSince(decodeQueryResultMessage(frame), version, {"PaymentsResult":2}) },
    work: {
      decode: (frame) => wire.messageSince(decodeWorkMessage(frame), version, {"Transfer":2}),
      version,
      layouts: version === 2 ? { Transfer: 2840213405 } : {},
      versions: [2],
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
    case "Note":
      return 7 + wire.stringSizeMax(message.text);
    case "Pay":
      return 15 + wire.stringSizeMax(message.payee);
    case "Scan":
      return 10;
    case "Spin":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCommandMessageV2(message: CommandMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Note":
      return 7 + wire.stringSizeMax(message.text);
    case "Pay":
      return 15 + wire.stringSizeMax(message.payee);
    case "Scan":
      return 10;
    case "Spin":
      return 2;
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
      wire.setU16(target, start, 1);
      return writeCommandMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeCommandMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV1(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Note":
      wire.setU16(target, start, 16842);
      return writeNote(target, start + 2, message);
    case "Pay":
      wire.setU16(target, start, 7770);
      return writePay(target, start + 2, message);
    case "Scan":
      wire.setU16(target, start, 4302);
      return writeScan(target, start + 2, message);
    case "Spin":
      wire.setU16(target, start, 12214);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CommandMessage");
  }
}

function writeNote(target: wire.Target, start: number, message: Note): number {
  const text = message.text;
  const textEnd = wire.writeString(target, start + 1, text, "Note.text", start);
  const textLength = textEnd - (start + 1);
  if (textLength > 4294967295) throw wire.tooLarge("Note.text", start, textLength, "bytes", 4294967295);
  const textNewEnd = wire.setLengthV32(target, start, textEnd, 0);
  return textNewEnd;
}

function writePay(target: wire.Target, start: number, message: Pay): number {
  const cents = message.cents;
  wire.writeI53(target, start, cents, "Pay.cents");
  const payee = message.payee;
  const payeeEnd = wire.writeString(target, start + 9, payee, "Pay.payee", start + 8);
  const payeeLength = payeeEnd - (start + 9);
  if (payeeLength > 4294967295) throw wire.tooLarge("Pay.payee", start + 8, payeeLength, "bytes", 4294967295);
  const payeeNewEnd = wire.setLengthV32(target, start + 8, payeeEnd, 0);
  return payeeNewEnd;
}

function writeScan(target: wire.Target, start: number, message: Scan): number {
  const reads = message.reads;
  wire.writeI53(target, start, reads, "Scan.reads");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV2(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Note":
      wire.setU16(target, start, 16842);
      return writeNote(target, start + 2, message);
    case "Pay":
      wire.setU16(target, start, 7770);
      return writePay(target, start + 2, message);
    case "Scan":
      wire.setU16(target, start, 4302);
      return writeScan(target, start + 2, message);
    case "Spin":
      wire.setU16(target, start, 12214);
      return start + 2;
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
    case 16842:
      return readNote(bytes, start + 2, end);
    case 7770:
      return readPay(bytes, start + 2, end);
    case 4302:
      return readScan(bytes, start + 2, end);
    case 12214:
      return readSpin(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CommandMessage");
  }
}

function readNote(bytes: Uint8Array, start: number, end: number): Note {
  const textLength = wire.readV32(bytes, start, end, "Note.text");
  const textLengthEnd = wire.afterV(bytes, start);
  const textEnd = textLengthEnd + textLength;
  if (textEnd > end) throw wire.truncatedValue("Note.text", start, end, textEnd - start);
  const text = wire.readString(bytes, textLengthEnd, textEnd, "Note.text", start);
  if (textEnd !== end) throw wire.trailingBytes("Note", textEnd, end);
  return { type: "Note", text };
}

function readPay(bytes: Uint8Array, start: number, end: number): Pay {
  if (end - start < 8) throw wire.truncatedValue("Pay.cents", start, end, 8);
  const cents = wire.readI53(bytes, start, "Pay.cents");
  const payeeLength = wire.readV32(bytes, start + 8, end, "Pay.payee");
  const payeeLengthEnd = wire.afterV(bytes, start + 8);
  const payeeEnd = payeeLengthEnd + payeeLength;
  if (payeeEnd > end) throw wire.truncatedValue("Pay.payee", start + 8, end, payeeEnd - start - 8);
  const payee = wire.readString(bytes, payeeLengthEnd, payeeEnd, "Pay.payee", start + 8);
  if (payeeEnd !== end) throw wire.trailingBytes("Pay", payeeEnd, end);
  return { type: "Pay", cents, payee };
}

function readScan(bytes: Uint8Array, start: number, end: number): Scan {
  if (end - start < 8) throw wire.truncatedValue("Scan.reads", start, end, 8);
  const reads = wire.readI53(bytes, start, "Scan.reads");
  if (start + 8 !== end) throw wire.trailingBytes("Scan", start + 8, end);
  return { type: "Scan", reads };
}

function readSpin(bytes: Uint8Array, start: number, end: number): Spin {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Spin", start, end);
  return { type: "Spin" };
}

function readCommandMessageV2(bytes: Uint8Array, start: number, end: number): CommandMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 16842:
      return readNote(bytes, start + 2, end);
    case 7770:
      return readPay(bytes, start + 2, end);
    case 4302:
      return readScan(bytes, start + 2, end);
    case 12214:
      return readSpin(bytes, start + 2, end);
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
    case "NoteResult":
      return 2;
    case "PayResult":
      return 15 + wire.stringSizeMax(message.token);
    case "ScanResult":
      return 2;
    case "SpinResult":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxResultMessageV2(message: ResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "NoteResult":
      return 2;
    case "PayResult":
      return 15 + wire.stringSizeMax(message.token);
    case "ScanResult":
      return 2;
    case "SpinResult":
      return 2;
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
      wire.setU16(target, start, 1);
      return writeResultMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeResultMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV1(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "NoteResult":
      wire.setU16(target, start, 820);
      return start + 2;
    case "PayResult":
      wire.setU16(target, start, 24446);
      return writePayResult(target, start + 2, message);
    case "ScanResult":
      wire.setU16(target, start, 12265);
      return start + 2;
    case "SpinResult":
      wire.setU16(target, start, 22589);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a ResultMessage");
  }
}

function writePayResult(target: wire.Target, start: number, message: PayResult): number {
  const id = message.id;
  wire.writeU53(target, start, id, "PayResult.id");
  const token = message.token;
  const tokenEnd = wire.writeString(target, start + 9, token, "PayResult.token", start + 8);
  const tokenLength = tokenEnd - (start + 9);
  if (tokenLength > 4294967295) throw wire.tooLarge("PayResult.token", start + 8, tokenLength, "bytes", 4294967295);
  const tokenNewEnd = wire.setLengthV32(target, start + 8, tokenEnd, 0);
  return tokenNewEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV2(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "NoteResult":
      wire.setU16(target, start, 820);
      return start + 2;
    case "PayResult":
      wire.setU16(target, start, 24446);
      return writePayResult(target, start + 2, message);
    case "ScanResult":
      wire.setU16(target, start, 12265);
      return start + 2;
    case "SpinResult":
      wire.setU16(target, start, 22589);
      return start + 2;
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
    case 820:
      return readNoteResult(bytes, start + 2, end);
    case 24446:
      return readPayResult(bytes, start + 2, end);
    case 12265:
      return readScanResult(bytes, start + 2, end);
    case 22589:
      return readSpinResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ResultMessage");
  }
}

function readNoteResult(bytes: Uint8Array, start: number, end: number): NoteResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("NoteResult", start, end);
  return { type: "NoteResult" };
}

function readPayResult(bytes: Uint8Array, start: number, end: number): PayResult {
  if (end - start < 8) throw wire.truncatedValue("PayResult.id", start, end, 8);
  const id = wire.readU53(bytes, start, "PayResult.id");
  const tokenLength = wire.readV32(bytes, start + 8, end, "PayResult.token");
  const tokenLengthEnd = wire.afterV(bytes, start + 8);
  const tokenEnd = tokenLengthEnd + tokenLength;
  if (tokenEnd > end) throw wire.truncatedValue("PayResult.token", start + 8, end, tokenEnd - start - 8);
  const token = wire.readString(bytes, tokenLengthEnd, tokenEnd, "PayResult.token", start + 8);
  if (tokenEnd !== end) throw wire.trailingBytes("PayResult", tokenEnd, end);
  return { type: "PayResult", id, token };
}

function readScanResult(bytes: Uint8Array, start: number, end: number): ScanResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("ScanResult", start, end);
  return { type: "ScanResult" };
}

function readSpinResult(bytes: Uint8Array, start: number, end: number): SpinResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("SpinResult", start, end);
  return { type: "SpinResult" };
}

function readResultMessageV2(bytes: Uint8Array, start: number, end: number): ResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 820:
      return readNoteResult(bytes, start + 2, end);
    case 24446:
      return readPayResult(bytes, start + 2, end);
    case 12265:
      return readScanResult(bytes, start + 2, end);
    case 22589:
      return readSpinResult(bytes, start + 2, end);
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
    case "Payments":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryMessageV2(message: QueryMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Payments":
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
      wire.setU16(target, start, 1);
      return writeQueryMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeQueryMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV1(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Payments":
      wire.setU16(target, start, 16297);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryMessage");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV2(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Payments":
      wire.setU16(target, start, 16297);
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
    case 16297:
      return readPayments(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryMessage");
  }
}

function readPayments(bytes: Uint8Array, start: number, end: number): Payments {
  void bytes;
  if (start !== end) throw wire.trailingBytes("Payments", start, end);
  return { type: "Payments" };
}

function readQueryMessageV2(bytes: Uint8Array, start: number, end: number): QueryMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 16297:
      return readPayments(bytes, start + 2, end);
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
    case "PaymentsResult":
      return 2 + sizeMaxPaymentsResultV1ById(message.byId) + sizeMaxPaymentsResultV1ByPayee(message.byPayee);
    default:
      return 0;
  }
}

function sizeMaxPaymentsResultV1ById(value: ReadonlyArray<Payment>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxPaymentV1(item);
  return size;
}

function sizeMaxPaymentV1(value: Payment): number {
  if (!wire.isObject(value)) return 0;
  return (
    32 +
    (value.note === undefined ? 0 : wire.stringSizeMax(value.note)) +
    wire.stringSizeMax(value.payee) +
    wire.stringSizeMax(value.token)
  );
}

function sizeMaxPaymentsResultV1ByPayee(value: ReadonlyArray<Payment>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxPaymentV1(item);
  return size;
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryResultMessageV2(message: QueryResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "PaymentsResult":
      return 2 + sizeMaxPaymentsResultV2ById(message.byId) + sizeMaxPaymentsResultV2ByPayee(message.byPayee);
    default:
      return 0;
  }
}

function sizeMaxPaymentsResultV2ById(value: ReadonlyArray<Payment>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxPaymentV2(item);
  return size;
}

function sizeMaxPaymentV2(value: Payment): number {
  if (!wire.isObject(value)) return 0;
  return 26 + wire.stringSizeMax(value.payee) + wire.stringSizeMax(value.token);
}

function sizeMaxPaymentsResultV2ByPayee(value: ReadonlyArray<Payment>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxPaymentV2(item);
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
      wire.setU16(target, start, 1);
      return writeQueryResultMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeQueryResultMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryResultMessageV1(target: wire.Target, start: number, message: QueryResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryResultMessage");
  switch (message.type) {
    case "PaymentsResult":
      wire.setU16(target, start, 260);
      return writePaymentsResultV1(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writePaymentsResultV1(target: wire.Target, start: number, message: PaymentsResult): number {
  const byId = message.byId;
  const byIdEnd = writePaymentsResultV1ById(target, start, byId, "PaymentsResult.byId");
  const byPayee = message.byPayee;
  const byPayeeEnd = writePaymentsResultV1ByPayee(target, byIdEnd, byPayee, "PaymentsResult.byPayee");
  return byPayeeEnd;
}

function writePaymentsResultV1ById(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Payment>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Payment;
      const elementEnd = writePaymentV1(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writePaymentV1(target: wire.Target, start: number, value: Payment, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Payment");
  try {
    if (value.cents !== undefined) throw wire.notInVersion(".cents", start, value.cents, 1);
    const euros = value.euros;
    if (euros === undefined) throw wire.requiredInVersion(".euros", start);
    wire.writeF64(target, start, euros, ".euros");
    if (!wire.isFiniteNumber(euros)) throw wire.invalidValue(".euros", start, euros, "a finite number");
    const id = value.id;
    wire.writeU53(target, start + 8, id, ".id");
    const note = value.note;
    wire.setU8(target, start + 16, note === undefined ? 0 : 1);
    let noteEnd = start + 17;
    if (note !== undefined) {
      const noteEndField = wire.writeString(target, start + 18, note, ".note", start + 17);
      const noteLength = noteEndField - (start + 18);
      if (noteLength > 4294967295) throw wire.tooLarge(".note", start + 17, noteLength, "bytes", 4294967295);
      const noteNewEnd = wire.setLengthV32(target, start + 17, noteEndField, 0);
      noteEnd = noteNewEnd;
    }
    const payee = value.payee;
    const payeeEnd = wire.writeString(target, noteEnd + 1, payee, ".payee", noteEnd);
    const payeeLength = payeeEnd - (noteEnd + 1);
    if (payeeLength > 4294967295) throw wire.tooLarge(".payee", noteEnd, payeeLength, "bytes", 4294967295);
    const payeeNewEnd = wire.setLengthV32(target, noteEnd, payeeEnd, 0);
    const token = value.token;
    const tokenEnd = wire.writeString(target, payeeNewEnd + 1, token, ".token", payeeNewEnd);
    const tokenLength = tokenEnd - (payeeNewEnd + 1);
    if (tokenLength > 4294967295) throw wire.tooLarge(".token", payeeNewEnd, tokenLength, "bytes", 4294967295);
    const tokenNewEnd = wire.setLengthV32(target, payeeNewEnd, tokenEnd, 0);
    return tokenNewEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writePaymentsResultV1ByPayee(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Payment>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Payment;
      const elementEnd = writePaymentV1(target, offset, item, "");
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
    case "PaymentsResult":
      wire.setU16(target, start, 260);
      return writePaymentsResultV2(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writePaymentsResultV2(target: wire.Target, start: number, message: PaymentsResult): number {
  const byId = message.byId;
  const byIdEnd = writePaymentsResultV2ById(target, start, byId, "PaymentsResult.byId");
  const byPayee = message.byPayee;
  const byPayeeEnd = writePaymentsResultV2ByPayee(target, byIdEnd, byPayee, "PaymentsResult.byPayee");
  return byPayeeEnd;
}

function writePaymentsResultV2ById(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Payment>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Payment;
      const elementEnd = writePaymentV2(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writePaymentV2(target: wire.Target, start: number, value: Payment, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Payment");
  try {
    if (value.euros !== undefined) throw wire.notInVersion(".euros", start, value.euros, 2);
    const id = value.id;
    wire.writeU53(target, start, id, ".id");
    const payee = value.payee;
    const payeeEnd = wire.writeString(target, start + 9, payee, ".payee", start + 8);
    const payeeLength = payeeEnd - (start + 9);
    if (payeeLength > 4294967295) throw wire.tooLarge(".payee", start + 8, payeeLength, "bytes", 4294967295);
    const payeeNewEnd = wire.setLengthV32(target, start + 8, payeeEnd, 0);
    const token = value.token;
    const tokenEnd = wire.writeString(target, payeeNewEnd + 1, token, ".token", payeeNewEnd);
    const tokenLength = tokenEnd - (payeeNewEnd + 1);
    if (tokenLength > 4294967295) throw wire.tooLarge(".token", payeeNewEnd, tokenLength, "bytes", 4294967295);
    const tokenNewEnd = wire.setLengthV32(target, payeeNewEnd, tokenEnd, 0);
    const cents = value.cents;
    if (cents === undefined) throw wire.requiredInVersion(".cents", tokenNewEnd);
    wire.writeI53(target, tokenNewEnd, cents, ".cents");
    return tokenNewEnd + 8;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writePaymentsResultV2ByPayee(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Payment>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Payment;
      const elementEnd = writePaymentV2(target, offset, item, "");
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
    case 260:
      return readPaymentsResultV1(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readPaymentsResultV1(bytes: Uint8Array, start: number, end: number): PaymentsResult {
  const byId = readPaymentsResultV1ById(bytes, start, end, "PaymentsResult.byId");
  const byIdEnd = readEnd;
  const byPayee = readPaymentsResultV1ByPayee(bytes, byIdEnd, end, "PaymentsResult.byPayee");
  const byPayeeEnd = readEnd;
  if (byPayeeEnd !== end) throw wire.trailingBytes("PaymentsResult", byPayeeEnd, end);
  return { type: "PaymentsResult", byId, byPayee };
}

function readPaymentsResultV1ById(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Payment> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 19;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Payment>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readPaymentV1(bytes, offset, end, "");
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

function readPaymentV1(bytes: Uint8Array, start: number, end: number, path: string): Payment {
  try {
    if (end - start < 17) throw wire.truncated("", start, end, { euros: 8, id: 8, note: 1 });
    const euros = wire.readF64(bytes, start);
    if (!wire.isFiniteNumber(euros)) throw wire.invalidValue(".euros", start, euros, "a finite number");
    const id = wire.readU53(bytes, start + 8, ".id");
    const noteFlag = wire.readBool(bytes, start + 16, ".note");
    let note: string | undefined;
    let noteEnd = start + 17;
    if (noteFlag) {
      const noteValueLength = wire.readV32(bytes, start + 17, end, ".note");
      const noteValueLengthEnd = wire.afterV(bytes, start + 17);
      const noteValueEnd = noteValueLengthEnd + noteValueLength;
      if (noteValueEnd > end) throw wire.truncatedValue(".note", start + 17, end, noteValueEnd - start - 17);
      note = wire.readString(bytes, noteValueLengthEnd, noteValueEnd, ".note", start + 17);
      noteEnd = noteValueEnd;
    }
    const payeeLength = wire.readV32(bytes, noteEnd, end, ".payee");
    const payeeLengthEnd = wire.afterV(bytes, noteEnd);
    const payeeEnd = payeeLengthEnd + payeeLength;
    if (payeeEnd > end) throw wire.truncatedValue(".payee", noteEnd, end, payeeEnd - noteEnd);
    const payee = wire.readString(bytes, payeeLengthEnd, payeeEnd, ".payee", noteEnd);
    const tokenLength = wire.readV32(bytes, payeeEnd, end, ".token");
    const tokenLengthEnd = wire.afterV(bytes, payeeEnd);
    const tokenEnd = tokenLengthEnd + tokenLength;
    if (tokenEnd > end) throw wire.truncatedValue(".token", payeeEnd, end, tokenEnd - payeeEnd);
    const token = wire.readString(bytes, tokenLengthEnd, tokenEnd, ".token", payeeEnd);
    readEnd = tokenEnd;
    return { euros, id, note, payee, token };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readPaymentsResultV1ByPayee(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Payment> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 19;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Payment>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readPaymentV1(bytes, offset, end, "");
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

function readQueryResultMessageV2(bytes: Uint8Array, start: number, end: number): QueryResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 260:
      return readPaymentsResultV2(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readPaymentsResultV2(bytes: Uint8Array, start: number, end: number): PaymentsResult {
  const byId = readPaymentsResultV2ById(bytes, start, end, "PaymentsResult.byId");
  const byIdEnd = readEnd;
  const byPayee = readPaymentsResultV2ByPayee(bytes, byIdEnd, end, "PaymentsResult.byPayee");
  const byPayeeEnd = readEnd;
  if (byPayeeEnd !== end) throw wire.trailingBytes("PaymentsResult", byPayeeEnd, end);
  return { type: "PaymentsResult", byId, byPayee };
}

function readPaymentsResultV2ById(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Payment> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 18;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Payment>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readPaymentV2(bytes, offset, end, "");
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

function readPaymentV2(bytes: Uint8Array, start: number, end: number, path: string): Payment {
  try {
    if (end - start < 8) throw wire.truncatedValue(".id", start, end, 8);
    const id = wire.readU53(bytes, start, ".id");
    const payeeLength = wire.readV32(bytes, start + 8, end, ".payee");
    const payeeLengthEnd = wire.afterV(bytes, start + 8);
    const payeeEnd = payeeLengthEnd + payeeLength;
    if (payeeEnd > end) throw wire.truncatedValue(".payee", start + 8, end, payeeEnd - start - 8);
    const payee = wire.readString(bytes, payeeLengthEnd, payeeEnd, ".payee", start + 8);
    const tokenLength = wire.readV32(bytes, payeeEnd, end, ".token");
    const tokenLengthEnd = wire.afterV(bytes, payeeEnd);
    const tokenEnd = tokenLengthEnd + tokenLength;
    if (end - tokenEnd < 8) throw wire.truncated("", payeeEnd, end, { token: tokenEnd - payeeEnd, cents: 8 });
    const token = wire.readString(bytes, tokenLengthEnd, tokenEnd, ".token", payeeEnd);
    const cents = wire.readI53(bytes, tokenEnd, ".cents");
    readEnd = tokenEnd + 8;
    return { id, payee, token, cents };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readPaymentsResultV2ByPayee(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Payment> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 18;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Payment>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readPaymentV2(bytes, offset, end, "");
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
    case "Transfer":
      return 18;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkMessageV2(message: WorkMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Transfer":
      return 18;
    default:
      return 0;
  }
}

function writeWorkFrame(target: wire.Target, start: number, message: WorkMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      wire.setU16(target, start, 1);
      return writeWorkMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeWorkMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV1(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Transfer":
      wire.setU16(target, start, 17976);
      return writeTransferV1(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkMessage");
  }
}

function writeTransferV1(target: wire.Target, start: number, message: Transfer): number {
  if (message.cents !== undefined) throw wire.notInVersion("Transfer.cents", start, message.cents, 1);
  const euros = message.euros;
  if (euros === undefined) throw wire.requiredInVersion("Transfer.euros", start);
  wire.writeF64(target, start, euros, "Transfer.euros");
  if (!wire.isFiniteNumber(euros)) throw wire.invalidValue("Transfer.euros", start, euros, "a finite number");
  const id = message.id;
  wire.writeU53(target, start + 8, id, "Transfer.id");
  return start + 16;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV2(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Transfer":
      wire.setU16(target, start, 17976);
      return writeTransferV2(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkMessage");
  }
}

function writeTransferV2(target: wire.Target, start: number, message: Transfer): number {
  if (message.euros !== undefined) throw wire.notInVersion("Transfer.euros", start, message.euros, 2);
  const id = message.id;
  wire.writeU53(target, start, id, "Transfer.id");
  const cents = message.cents;
  if (cents === undefined) throw wire.requiredInVersion("Transfer.cents", start + 8);
  wire.writeI53(target, start + 8, cents, "Transfer.cents");
  return start + 16;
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
    case 17976:
      return readTransferV1(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

function readTransferV1(bytes: Uint8Array, start: number, end: number): Transfer {
  if (end - start < 16) throw wire.truncated("Transfer", start, end, { euros: 8, id: 8 });
  const euros = wire.readF64(bytes, start);
  if (!wire.isFiniteNumber(euros)) throw wire.invalidValue("Transfer.euros", start, euros, "a finite number");
  const id = wire.readU53(bytes, start + 8, "Transfer.id");
  if (start + 16 !== end) throw wire.trailingBytes("Transfer", start + 16, end);
  return { type: "Transfer", euros, id };
}

function readWorkMessageV2(bytes: Uint8Array, start: number, end: number): WorkMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 17976:
      return readTransferV2(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

function readTransferV2(bytes: Uint8Array, start: number, end: number): Transfer {
  if (end - start < 16) throw wire.truncated("Transfer", start, end, { id: 8, cents: 8 });
  const id = wire.readU53(bytes, start, "Transfer.id");
  const cents = wire.readI53(bytes, start + 8, "Transfer.cents");
  if (start + 16 !== end) throw wire.trailingBytes("Transfer", start + 16, end);
  return { type: "Transfer", id, cents };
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
    case "TransferResult":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkResultMessageV2(message: WorkResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "TransferResult":
      return 2;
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
      wire.setU16(target, start, 1);
      return writeWorkResultMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeWorkResultMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV1(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "TransferResult":
      wire.setU16(target, start, 13963);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkResultMessage");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV2(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "TransferResult":
      wire.setU16(target, start, 13963);
      return start + 2;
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
    case 13963:
      return readTransferResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkResultMessage");
  }
}

function readTransferResult(bytes: Uint8Array, start: number, end: number): TransferResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("TransferResult", start, end);
  return { type: "TransferResult" };
}

function readWorkResultMessageV2(bytes: Uint8Array, start: number, end: number): WorkResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 13963:
      return readTransferResult(bytes, start + 2, end);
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
    case "RowOfEvents":
      return 2 + sizeMaxEventsRow(message.row);
    case "RowOfPayments":
      return 2 + sizeMaxPaymentV1(message.row);
    default:
      return 0;
  }
}

function sizeMaxEventsRow(value: EventsRow): number {
  if (!wire.isObject(value)) return 0;
  return 13 + wire.stringSizeMax(value.text);
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxRowMessageV2(message: RowMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "RowOfEvents":
      return 2 + sizeMaxEventsRow(message.row);
    case "RowOfPayments":
      return 2 + sizeMaxPaymentV2(message.row);
    default:
      return 0;
  }
}

function writeRowFrame(target: wire.Target, start: number, message: RowMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      wire.setU16(target, start, 1);
      return writeRowMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeRowMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV1(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfEvents":
      wire.setU16(target, start, 2314);
      return writeRowOfEvents(target, start + 2, message);
    case "RowOfPayments":
      wire.setU16(target, start, 18362);
      return writeRowOfPaymentsV1(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfEvents(target: wire.Target, start: number, message: RowOfEvents): number {
  const row = message.row;
  const rowEnd = writeEventsRow(target, start, row, "RowOfEvents.row");
  return rowEnd;
}

function writeEventsRow(target: wire.Target, start: number, value: EventsRow, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a EventsRow");
  try {
    const text = value.text;
    const textEnd = wire.writeString(target, start + 1, text, ".text", start);
    const textLength = textEnd - (start + 1);
    if (textLength > 4294967295) throw wire.tooLarge(".text", start, textLength, "bytes", 4294967295);
    const textNewEnd = wire.setLengthV32(target, start, textEnd, 0);
    const times = value.times;
    wire.writeI53(target, textNewEnd, times, ".times");
    return textNewEnd + 8;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function writeRowOfPaymentsV1(target: wire.Target, start: number, message: RowOfPayments): number {
  const row = message.row;
  const rowEnd = writePaymentV1(target, start, row, "RowOfPayments.row");
  return rowEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV2(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfEvents":
      wire.setU16(target, start, 2314);
      return writeRowOfEvents(target, start + 2, message);
    case "RowOfPayments":
      wire.setU16(target, start, 18362);
      return writeRowOfPaymentsV2(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfPaymentsV2(target: wire.Target, start: number, message: RowOfPayments): number {
  const row = message.row;
  const rowEnd = writePaymentV2(target, start, row, "RowOfPayments.row");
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
    case 2314:
      return readRowOfEvents(bytes, start + 2, end);
    case 18362:
      return readRowOfPaymentsV1(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfEvents(bytes: Uint8Array, start: number, end: number): RowOfEvents {
  const row = readEventsRow(bytes, start, end, "RowOfEvents.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfEvents", rowEnd, end);
  return { type: "RowOfEvents", row };
}

function readEventsRow(bytes: Uint8Array, start: number, end: number, path: string): EventsRow {
  try {
    const textLength = wire.readV32(bytes, start, end, ".text");
    const textLengthEnd = wire.afterV(bytes, start);
    const textEnd = textLengthEnd + textLength;
    if (end - textEnd < 8) throw wire.truncated("", start, end, { text: textEnd - start, times: 8 });
    const text = wire.readString(bytes, textLengthEnd, textEnd, ".text", start);
    const times = wire.readI53(bytes, textEnd, ".times");
    readEnd = textEnd + 8;
    return { text, times };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readRowOfPaymentsV1(bytes: Uint8Array, start: number, end: number): RowOfPayments {
  const row = readPaymentV1(bytes, start, end, "RowOfPayments.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfPayments", rowEnd, end);
  return { type: "RowOfPayments", row };
}

function readRowMessageV2(bytes: Uint8Array, start: number, end: number): RowMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 2314:
      return readRowOfEvents(bytes, start + 2, end);
    case 18362:
      return readRowOfPaymentsV2(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfPaymentsV2(bytes: Uint8Array, start: number, end: number): RowOfPayments {
  const row = readPaymentV2(bytes, start, end, "RowOfPayments.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfPayments", rowEnd, end);
  return { type: "RowOfPayments", row };
}
