// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import type {
  Bill,
  BillResult,
  CallerClaimsMessage,
  Charge,
  ChargeResult,
  Claims,
  ClaimsOfCaller,
  CommandMessage,
  EventsRow,
  Export,
  ExportResult,
  Invoice,
  Invoices,
  InvoicesResult,
  MarksRow,
  Publish,
  PublishResult,
  QueryMessage,
  QueryResultMessage,
  Remind,
  RemindResult,
  ResultMessage,
  RowMessage,
  RowOfEvents,
  RowOfInvoices,
  RowOfMarks,
  Status,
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

/** A message, and the version in which it was written. */
export interface DecodedCallerClaimsMessage {
  readonly version: ProtocolVersion;
  readonly message: CallerClaimsMessage;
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
 * Encodes and decodes the messages of the family `callerClaims`.
 * Writes them in the given version, and reads them in every one.
 */
export function callerClaimsMessageCodec(version: ProtocolVersion): {
  readonly encode: (message: CallerClaimsMessage) => Uint8Array;
  readonly decode: (frame: Uint8Array) => CallerClaimsMessage;
} {
  return {
    encode: (message) => encodeCallerClaimsMessage(message, version),
    decode: (frame) => decodeCallerClaimsMessage(frame).message,
  };
}

/**
 * For clients: `connect({ members, codec: clientCodec })` takes and gives these messages in the place of bytes.
 * Writes them in the given version, by default the newest, and reads them in every one.
 */
export function clientCodec(version: ProtocolVersion = 2): {
  readonly command: {
    readonly encode: (message: CommandMessage) => Uint8Array;
    readonly version?: number;
    readonly layouts?: Readonly<Record<string, number>>;
    readonly reword?: (frame: Uint8Array, version: number) => Uint8Array;
  };
  readonly result: {
    readonly decode: (frame: Uint8Array) => ResultMessage;
    readonly answerTo?: {
      readonly Bill: Extract<ResultMessage, { readonly type: "BillResult" }>;
      readonly Publish: Extract<ResultMessage, { readonly type: "PublishResult" }>;
      readonly Remind: Extract<ResultMessage, { readonly type: "RemindResult" }>;
    };
  };
  readonly query: {
    readonly encode: (message: QueryMessage) => Uint8Array;
    readonly version?: number;
    readonly layouts?: Readonly<Record<string, number>>;
    readonly reword?: (frame: Uint8Array, version: number) => Uint8Array;
  };
  readonly queryResult: {
    readonly decode: (frame: Uint8Array) => QueryResultMessage;
    readonly answerTo?: {
      readonly Invoices: Extract<QueryResultMessage, { readonly type: "InvoicesResult" }>;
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
    readonly encode: (message: WorkResultMessage) => Uint8Array;
    readonly answerTo?: {
      readonly Charge: Extract<WorkResultMessage, { readonly type: "ChargeResult" }>;
      readonly Export: Extract<WorkResultMessage, { readonly type: "ExportResult" }>;
    };
  };
} {
  return {
    command: {
      encode: (message) => encodeCommandMessage(message, version),
      version,
      layouts: version === 2 ? { Bill: 1378932782, Publish: 4217389718, Remind: 2927393214 } : {},
      reword: (frame, other) => encodeCommandMessage(decodeCommandMessage(frame).message, other as ProtocolVersion),
    },
    result: { decode: (frame) => decodeResultMessage(frame).message },
    query: {
      encode: (message) => encodeQueryMessage(message, version),
      version,
      layouts: version === 2 ? { Invoices: 2794978162 } : {},
      reword: (frame, other) => encodeQueryMessage(decodeQueryMessage(frame).message, other as ProtocolVersion),
    },
    queryResult: { decode: (frame) => decodeQueryResultMessage(frame).message },
    work: {
      decode: (frame) => decodeWorkMessage(frame).message,
      version,
      layouts: version === 2 ? { Charge: 3639430417, Export: 3026970100 } : {},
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
  readonly result: { readonly encode: (message: ResultMessage) => Uint8Array };
  readonly query: { readonly decode: (frame: Uint8Array) => QueryMessage };
  readonly queryResult: { readonly encode: (message: QueryResultMessage) => Uint8Array };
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
export function encodeCommandMessage(message: CommandMessage, version: ProtocolVersion): Uint8Array {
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
    case "Bill":
      return 10;
    case "Publish":
      return 7 + wire.stringSizeMax(message.line) + sizeMaxPublishTexts(message.texts);
    case "Remind":
      return 10;
    default:
      return 0;
  }
}

function sizeMaxPublishTexts(value: ReadonlyArray<string>): number {
  if (!wire.isList(value)) return 0;
  let size = 5 + value.length * 5;
  for (const item of value) size += wire.stringSizeMax(item);
  return size;
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCommandMessageV2(message: CommandMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Bill":
      return 10;
    case "Publish":
      return 7 + wire.stringSizeMax(message.line) + sizeMaxPublishTexts(message.texts);
    case "Remind":
      return 10;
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
    case "Bill":
      wire.setU16(target, start, 13509);
      return writeBill(target, start + 2, message);
    case "Publish":
      wire.setU16(target, start, 10620);
      return writePublish(target, start + 2, message);
    case "Remind":
      wire.setU16(target, start, 29036);
      return writeRemind(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CommandMessage");
  }
}

function writeBill(target: wire.Target, start: number, message: Bill): number {
  const cents = message.cents;
  wire.writeI53(target, start, cents, "Bill.cents");
  return start + 8;
}

function writePublish(target: wire.Target, start: number, message: Publish): number {
  const line = message.line;
  const lineEnd = wire.writeString(target, start + 1, line, "Publish.line", start);
  const lineLength = lineEnd - (start + 1);
  if (lineLength > 4294967295) throw wire.tooLarge("Publish.line", start, lineLength, "bytes", 4294967295);
  const lineNewEnd = wire.setLengthV32(target, start, lineEnd, 0);
  const texts = message.texts;
  const textsEnd = writePublishTexts(target, lineNewEnd, texts, "Publish.texts");
  return textsEnd;
}

function writePublishTexts(target: wire.Target, start: number, value: ReadonlyArray<string>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as string;
      const elementEnd = wire.writeString(target, offset + 1, item, "", offset);
      const elementLength = elementEnd - (offset + 1);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      const elementNewEnd = wire.setLengthV32(target, offset, elementEnd, 0);
      offset = elementNewEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeRemind(target: wire.Target, start: number, message: Remind): number {
  const id = message.id;
  wire.writeU53(target, start, id, "Remind.id");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCommandMessageV2(target: wire.Target, start: number, message: CommandMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CommandMessage");
  switch (message.type) {
    case "Bill":
      wire.setU16(target, start, 13509);
      return writeBill(target, start + 2, message);
    case "Publish":
      wire.setU16(target, start, 10620);
      return writePublish(target, start + 2, message);
    case "Remind":
      wire.setU16(target, start, 29036);
      return writeRemind(target, start + 2, message);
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
    case 13509:
      return readBill(bytes, start + 2, end);
    case 10620:
      return readPublish(bytes, start + 2, end);
    case 29036:
      return readRemind(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CommandMessage");
  }
}

function readBill(bytes: Uint8Array, start: number, end: number): Bill {
  if (end - start < 8) throw wire.truncatedValue("Bill.cents", start, end, 8);
  const cents = wire.readI53(bytes, start, "Bill.cents");
  if (start + 8 !== end) throw wire.trailingBytes("Bill", start + 8, end);
  return { type: "Bill", cents };
}

function readPublish(bytes: Uint8Array, start: number, end: number): Publish {
  const lineLength = wire.readV32(bytes, start, end, "Publish.line");
  const lineLengthEnd = wire.afterV(bytes, start);
  const lineEnd = lineLengthEnd + lineLength;
  if (lineEnd > end) throw wire.truncatedValue("Publish.line", start, end, lineEnd - start);
  const line = wire.readString(bytes, lineLengthEnd, lineEnd, "Publish.line", start);
  const texts = readPublishTexts(bytes, lineEnd, end, "Publish.texts");
  const textsEnd = readEnd;
  if (textsEnd !== end) throw wire.trailingBytes("Publish", textsEnd, end);
  return { type: "Publish", line, texts };
}

function readPublishTexts(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<string> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = end - countEnd;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<string>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const itemLength = wire.readV32(bytes, offset, end, "");
      const itemLengthEnd = wire.afterV(bytes, offset);
      const itemEnd = itemLengthEnd + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = wire.readString(bytes, itemLengthEnd, itemEnd, "", offset);
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readRemind(bytes: Uint8Array, start: number, end: number): Remind {
  if (end - start < 8) throw wire.truncatedValue("Remind.id", start, end, 8);
  const id = wire.readU53(bytes, start, "Remind.id");
  if (start + 8 !== end) throw wire.trailingBytes("Remind", start + 8, end);
  return { type: "Remind", id };
}

function readCommandMessageV2(bytes: Uint8Array, start: number, end: number): CommandMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 13509:
      return readBill(bytes, start + 2, end);
    case 10620:
      return readPublish(bytes, start + 2, end);
    case 29036:
      return readRemind(bytes, start + 2, end);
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
    case "BillResult":
      return 10;
    case "PublishResult":
      return 2;
    case "RemindResult":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxResultMessageV2(message: ResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "BillResult":
      return 10;
    case "PublishResult":
      return 2;
    case "RemindResult":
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
    case "BillResult":
      wire.setU16(target, start, 6294);
      return writeBillResult(target, start + 2, message);
    case "PublishResult":
      wire.setU16(target, start, 13909);
      return start + 2;
    case "RemindResult":
      wire.setU16(target, start, 2967);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a ResultMessage");
  }
}

function writeBillResult(target: wire.Target, start: number, message: BillResult): number {
  const id = message.id;
  wire.writeU53(target, start, id, "BillResult.id");
  return start + 8;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeResultMessageV2(target: wire.Target, start: number, message: ResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a ResultMessage");
  switch (message.type) {
    case "BillResult":
      wire.setU16(target, start, 6294);
      return writeBillResult(target, start + 2, message);
    case "PublishResult":
      wire.setU16(target, start, 13909);
      return start + 2;
    case "RemindResult":
      wire.setU16(target, start, 2967);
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
    case 6294:
      return readBillResult(bytes, start + 2, end);
    case 13909:
      return readPublishResult(bytes, start + 2, end);
    case 2967:
      return readRemindResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "ResultMessage");
  }
}

function readBillResult(bytes: Uint8Array, start: number, end: number): BillResult {
  if (end - start < 8) throw wire.truncatedValue("BillResult.id", start, end, 8);
  const id = wire.readU53(bytes, start, "BillResult.id");
  if (start + 8 !== end) throw wire.trailingBytes("BillResult", start + 8, end);
  return { type: "BillResult", id };
}

function readPublishResult(bytes: Uint8Array, start: number, end: number): PublishResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("PublishResult", start, end);
  return { type: "PublishResult" };
}

function readRemindResult(bytes: Uint8Array, start: number, end: number): RemindResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("RemindResult", start, end);
  return { type: "RemindResult" };
}

function readResultMessageV2(bytes: Uint8Array, start: number, end: number): ResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 6294:
      return readBillResult(bytes, start + 2, end);
    case 13909:
      return readPublishResult(bytes, start + 2, end);
    case 2967:
      return readRemindResult(bytes, start + 2, end);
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
    case "Invoices":
      return (
        23 +
        (message.cursor === undefined ? 0 : wire.stringSizeMax(message.cursor)) +
        (message.until === undefined ? 0 : wire.stringSizeMax(message.until))
      );
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryMessageV2(message: QueryMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Invoices":
      return (
        23 +
        (message.cursor === undefined ? 0 : wire.stringSizeMax(message.cursor)) +
        (message.until === undefined ? 0 : wire.stringSizeMax(message.until))
      );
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
    case "Invoices":
      wire.setU16(target, start, 16230);
      return writeInvoices(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryMessage");
  }
}

function writeInvoices(target: wire.Target, start: number, message: Invoices): number {
  const cursor = message.cursor;
  wire.setU8(target, start, cursor === undefined ? 0 : 1);
  let cursorEnd = start + 1;
  if (cursor !== undefined) {
    const cursorEndField = wire.writeString(target, start + 2, cursor, "Invoices.cursor", start + 1);
    const cursorLength = cursorEndField - (start + 2);
    if (cursorLength > 4294967295) {
      throw wire.tooLarge("Invoices.cursor", start + 1, cursorLength, "bytes", 4294967295);
    }
    const cursorNewEnd = wire.setLengthV32(target, start + 1, cursorEndField, 0);
    cursorEnd = cursorNewEnd;
  }
  const limit = message.limit;
  wire.setU8(target, cursorEnd, limit === undefined ? 0 : 1);
  let limitEnd = cursorEnd + 1;
  if (limit !== undefined) {
    wire.writeI53(target, cursorEnd + 1, limit, "Invoices.limit");
    if (limit < 1) throw wire.outOfRange("Invoices.limit", cursorEnd + 1, limit, "the smallest is 1");
    limitEnd = cursorEnd + 9;
  }
  const until = message.until;
  wire.setU8(target, limitEnd, until === undefined ? 0 : 1);
  let untilEnd = limitEnd + 1;
  if (until !== undefined) {
    const untilEndField = wire.writeString(target, limitEnd + 2, until, "Invoices.until", limitEnd + 1);
    const untilLength = untilEndField - (limitEnd + 2);
    if (untilLength > 4294967295) {
      throw wire.tooLarge("Invoices.until", limitEnd + 1, untilLength, "bytes", 4294967295);
    }
    const untilNewEnd = wire.setLengthV32(target, limitEnd + 1, untilEndField, 0);
    untilEnd = untilNewEnd;
  }
  return untilEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryMessageV2(target: wire.Target, start: number, message: QueryMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryMessage");
  switch (message.type) {
    case "Invoices":
      wire.setU16(target, start, 16230);
      return writeInvoices(target, start + 2, message);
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
    case 16230:
      return readInvoices(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryMessage");
  }
}

function readInvoices(bytes: Uint8Array, start: number, end: number): Invoices {
  if (end - start < 1) throw wire.truncatedValue("Invoices.cursor", start, end, 1);
  const cursorFlag = wire.readBool(bytes, start, "Invoices.cursor");
  let cursor: string | undefined;
  let cursorEnd = start + 1;
  if (cursorFlag) {
    const cursorValueLength = wire.readV32(bytes, start + 1, end, "Invoices.cursor");
    const cursorValueLengthEnd = wire.afterV(bytes, start + 1);
    const cursorValueEnd = cursorValueLengthEnd + cursorValueLength;
    if (cursorValueEnd > end) {
      throw wire.truncatedValue("Invoices.cursor", start + 1, end, cursorValueEnd - start - 1);
    }
    cursor = wire.readString(bytes, cursorValueLengthEnd, cursorValueEnd, "Invoices.cursor", start + 1);
    cursorEnd = cursorValueEnd;
  }
  if (end - cursorEnd < 1) throw wire.truncatedValue("Invoices.limit", cursorEnd, end, 1);
  const limitFlag = wire.readBool(bytes, cursorEnd, "Invoices.limit");
  let limit: number | undefined;
  let limitEnd = cursorEnd + 1;
  if (limitFlag) {
    if (end - cursorEnd - 1 < 8) throw wire.truncatedValue("Invoices.limit", cursorEnd + 1, end, 8);
    limit = wire.readI53(bytes, cursorEnd + 1, "Invoices.limit");
    if (limit < 1) throw wire.outOfRange("Invoices.limit", cursorEnd + 1, limit, "the smallest is 1");
    limitEnd = cursorEnd + 9;
  }
  if (end - limitEnd < 1) throw wire.truncatedValue("Invoices.until", limitEnd, end, 1);
  const untilFlag = wire.readBool(bytes, limitEnd, "Invoices.until");
  let until: string | undefined;
  let untilEnd = limitEnd + 1;
  if (untilFlag) {
    const untilValueLength = wire.readV32(bytes, limitEnd + 1, end, "Invoices.until");
    const untilValueLengthEnd = wire.afterV(bytes, limitEnd + 1);
    const untilValueEnd = untilValueLengthEnd + untilValueLength;
    if (untilValueEnd > end) {
      throw wire.truncatedValue("Invoices.until", limitEnd + 1, end, untilValueEnd - limitEnd - 1);
    }
    until = wire.readString(bytes, untilValueLengthEnd, untilValueEnd, "Invoices.until", limitEnd + 1);
    untilEnd = untilValueEnd;
  }
  if (untilEnd !== end) throw wire.trailingBytes("Invoices", untilEnd, end);
  return { type: "Invoices", cursor, limit, until };
}

function readQueryMessageV2(bytes: Uint8Array, start: number, end: number): QueryMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 16230:
      return readInvoices(bytes, start + 2, end);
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
    case "InvoicesResult":
      return (
        14 +
        (message.next === undefined ? 0 : wire.stringSizeMax(message.next)) +
        sizeMaxInvoicesResultV1Rows(message.rows) +
        (message.split === undefined ? 0 : wire.stringSizeMax(message.split))
      );
    default:
      return 0;
  }
}

function sizeMaxInvoicesResultV1Rows(value: ReadonlyArray<Invoice>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxInvoiceV1(item);
  return size;
}

function sizeMaxInvoiceV1(value: Invoice): number {
  if (!wire.isObject(value)) return 0;
  return 18;
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxQueryResultMessageV2(message: QueryResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "InvoicesResult":
      return (
        14 +
        (message.next === undefined ? 0 : wire.stringSizeMax(message.next)) +
        sizeMaxInvoicesResultV2Rows(message.rows) +
        (message.split === undefined ? 0 : wire.stringSizeMax(message.split))
      );
    default:
      return 0;
  }
}

function sizeMaxInvoicesResultV2Rows(value: ReadonlyArray<Invoice>): number {
  if (!wire.isList(value)) return 0;
  let size = 5;
  for (const item of value) size += sizeMaxInvoiceV2(item);
  return size;
}

function sizeMaxInvoiceV2(value: Invoice): number {
  if (!wire.isObject(value)) return 0;
  return 18;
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
    case "InvoicesResult":
      wire.setU16(target, start, 24116);
      return writeInvoicesResultV1(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writeInvoicesResultV1(target: wire.Target, start: number, message: InvoicesResult): number {
  const next = message.next;
  wire.setU8(target, start, next === undefined ? 0 : 1);
  let nextEnd = start + 1;
  if (next !== undefined) {
    const nextEndField = wire.writeString(target, start + 2, next, "InvoicesResult.next", start + 1);
    const nextLength = nextEndField - (start + 2);
    if (nextLength > 4294967295) {
      throw wire.tooLarge("InvoicesResult.next", start + 1, nextLength, "bytes", 4294967295);
    }
    const nextNewEnd = wire.setLengthV32(target, start + 1, nextEndField, 0);
    nextEnd = nextNewEnd;
  }
  const rows = message.rows;
  const rowsEnd = writeInvoicesResultV1Rows(target, nextEnd, rows, "InvoicesResult.rows");
  const split = message.split;
  wire.setU8(target, rowsEnd, split === undefined ? 0 : 1);
  let splitEnd = rowsEnd + 1;
  if (split !== undefined) {
    const splitEndField = wire.writeString(target, rowsEnd + 2, split, "InvoicesResult.split", rowsEnd + 1);
    const splitLength = splitEndField - (rowsEnd + 2);
    if (splitLength > 4294967295) {
      throw wire.tooLarge("InvoicesResult.split", rowsEnd + 1, splitLength, "bytes", 4294967295);
    }
    const splitNewEnd = wire.setLengthV32(target, rowsEnd + 1, splitEndField, 0);
    splitEnd = splitNewEnd;
  }
  return splitEnd;
}

function writeInvoicesResultV1Rows(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Invoice>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Invoice;
      const elementEnd = writeInvoiceV1(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeInvoiceV1(target: wire.Target, start: number, value: Invoice, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Invoice");
  try {
    const cents = value.cents;
    wire.writeI53(target, start, cents, ".cents");
    const id = value.id;
    wire.writeU53(target, start + 8, id, ".id");
    const status = value.status;
    wire.setU16(target, start + 16, tagOfStatusV1(status, ".status", start + 16));
    return start + 18;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function tagOfStatusV1(value: Status, path: string, offset: number): number {
  switch (value) {
    case "Open":
      return 1;
    case "Paid":
      return 2;
    case "Late":
      throw wire.notInVersion(path, offset, value, 1);
    default:
      throw wire.invalidValue(path, offset, value, "a value of Status");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeQueryResultMessageV2(target: wire.Target, start: number, message: QueryResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a QueryResultMessage");
  switch (message.type) {
    case "InvoicesResult":
      wire.setU16(target, start, 24116);
      return writeInvoicesResultV2(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a QueryResultMessage");
  }
}

function writeInvoicesResultV2(target: wire.Target, start: number, message: InvoicesResult): number {
  const next = message.next;
  wire.setU8(target, start, next === undefined ? 0 : 1);
  let nextEnd = start + 1;
  if (next !== undefined) {
    const nextEndField = wire.writeString(target, start + 2, next, "InvoicesResult.next", start + 1);
    const nextLength = nextEndField - (start + 2);
    if (nextLength > 4294967295) {
      throw wire.tooLarge("InvoicesResult.next", start + 1, nextLength, "bytes", 4294967295);
    }
    const nextNewEnd = wire.setLengthV32(target, start + 1, nextEndField, 0);
    nextEnd = nextNewEnd;
  }
  const rows = message.rows;
  const rowsEnd = writeInvoicesResultV2Rows(target, nextEnd, rows, "InvoicesResult.rows");
  const split = message.split;
  wire.setU8(target, rowsEnd, split === undefined ? 0 : 1);
  let splitEnd = rowsEnd + 1;
  if (split !== undefined) {
    const splitEndField = wire.writeString(target, rowsEnd + 2, split, "InvoicesResult.split", rowsEnd + 1);
    const splitLength = splitEndField - (rowsEnd + 2);
    if (splitLength > 4294967295) {
      throw wire.tooLarge("InvoicesResult.split", rowsEnd + 1, splitLength, "bytes", 4294967295);
    }
    const splitNewEnd = wire.setLengthV32(target, rowsEnd + 1, splitEndField, 0);
    splitEnd = splitNewEnd;
  }
  return splitEnd;
}

function writeInvoicesResultV2Rows(
  target: wire.Target,
  start: number,
  value: ReadonlyArray<Invoice>,
  path: string,
): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as Invoice;
      const elementEnd = writeInvoiceV2(target, offset, item, "");
      offset = elementEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

function writeInvoiceV2(target: wire.Target, start: number, value: Invoice, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Invoice");
  try {
    const cents = value.cents;
    wire.writeI53(target, start, cents, ".cents");
    const id = value.id;
    wire.writeU53(target, start + 8, id, ".id");
    const status = value.status;
    wire.setU16(target, start + 16, tagOfStatusV2(status, ".status", start + 16));
    return start + 18;
  } catch (error) {
    throw wire.within(error, path);
  }
}

function tagOfStatusV2(value: Status, path: string, offset: number): number {
  switch (value) {
    case "Open":
      return 1;
    case "Paid":
      return 2;
    case "Late":
      return 3;
    default:
      throw wire.invalidValue(path, offset, value, "a value of Status");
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
    case 24116:
      return readInvoicesResultV1(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readInvoicesResultV1(bytes: Uint8Array, start: number, end: number): InvoicesResult {
  if (end - start < 1) throw wire.truncatedValue("InvoicesResult.next", start, end, 1);
  const nextFlag = wire.readBool(bytes, start, "InvoicesResult.next");
  let next: string | undefined;
  let nextEnd = start + 1;
  if (nextFlag) {
    const nextValueLength = wire.readV32(bytes, start + 1, end, "InvoicesResult.next");
    const nextValueLengthEnd = wire.afterV(bytes, start + 1);
    const nextValueEnd = nextValueLengthEnd + nextValueLength;
    if (nextValueEnd > end) {
      throw wire.truncatedValue("InvoicesResult.next", start + 1, end, nextValueEnd - start - 1);
    }
    next = wire.readString(bytes, nextValueLengthEnd, nextValueEnd, "InvoicesResult.next", start + 1);
    nextEnd = nextValueEnd;
  }
  const rows = readInvoicesResultV1Rows(bytes, nextEnd, end, "InvoicesResult.rows");
  const rowsEnd = readEnd;
  if (end - rowsEnd < 1) throw wire.truncatedValue("InvoicesResult.split", rowsEnd, end, 1);
  const splitFlag = wire.readBool(bytes, rowsEnd, "InvoicesResult.split");
  let split: string | undefined;
  let splitEnd = rowsEnd + 1;
  if (splitFlag) {
    const splitValueLength = wire.readV32(bytes, rowsEnd + 1, end, "InvoicesResult.split");
    const splitValueLengthEnd = wire.afterV(bytes, rowsEnd + 1);
    const splitValueEnd = splitValueLengthEnd + splitValueLength;
    if (splitValueEnd > end) {
      throw wire.truncatedValue("InvoicesResult.split", rowsEnd + 1, end, splitValueEnd - rowsEnd - 1);
    }
    split = wire.readString(bytes, splitValueLengthEnd, splitValueEnd, "InvoicesResult.split", rowsEnd + 1);
    splitEnd = splitValueEnd;
  }
  if (splitEnd !== end) throw wire.trailingBytes("InvoicesResult", splitEnd, end);
  return { type: "InvoicesResult", next, rows, split };
}

function readInvoicesResultV1Rows(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Invoice> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 18;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Invoice>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readInvoiceV1(bytes, offset, end, "");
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

function readInvoiceV1(bytes: Uint8Array, start: number, end: number, path: string): Invoice {
  try {
    if (end - start < 18) throw wire.truncated("", start, end, { cents: 8, id: 8, status: 2 });
    const cents = wire.readI53(bytes, start, ".cents");
    const id = wire.readU53(bytes, start + 8, ".id");
    const statusNumber = wire.readU16(bytes, start + 16);
    const status = readStatusV1(statusNumber, ".status", start + 16);
    readEnd = start + 18;
    return { cents, id, status };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readStatusV1(tag: number, path: string, offset: number): Status {
  switch (tag) {
    case 1:
      return "Open";
    case 2:
      return "Paid";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "Status");
  }
}

function readQueryResultMessageV2(bytes: Uint8Array, start: number, end: number): QueryResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 24116:
      return readInvoicesResultV2(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "QueryResultMessage");
  }
}

function readInvoicesResultV2(bytes: Uint8Array, start: number, end: number): InvoicesResult {
  if (end - start < 1) throw wire.truncatedValue("InvoicesResult.next", start, end, 1);
  const nextFlag = wire.readBool(bytes, start, "InvoicesResult.next");
  let next: string | undefined;
  let nextEnd = start + 1;
  if (nextFlag) {
    const nextValueLength = wire.readV32(bytes, start + 1, end, "InvoicesResult.next");
    const nextValueLengthEnd = wire.afterV(bytes, start + 1);
    const nextValueEnd = nextValueLengthEnd + nextValueLength;
    if (nextValueEnd > end) {
      throw wire.truncatedValue("InvoicesResult.next", start + 1, end, nextValueEnd - start - 1);
    }
    next = wire.readString(bytes, nextValueLengthEnd, nextValueEnd, "InvoicesResult.next", start + 1);
    nextEnd = nextValueEnd;
  }
  const rows = readInvoicesResultV2Rows(bytes, nextEnd, end, "InvoicesResult.rows");
  const rowsEnd = readEnd;
  if (end - rowsEnd < 1) throw wire.truncatedValue("InvoicesResult.split", rowsEnd, end, 1);
  const splitFlag = wire.readBool(bytes, rowsEnd, "InvoicesResult.split");
  let split: string | undefined;
  let splitEnd = rowsEnd + 1;
  if (splitFlag) {
    const splitValueLength = wire.readV32(bytes, rowsEnd + 1, end, "InvoicesResult.split");
    const splitValueLengthEnd = wire.afterV(bytes, rowsEnd + 1);
    const splitValueEnd = splitValueLengthEnd + splitValueLength;
    if (splitValueEnd > end) {
      throw wire.truncatedValue("InvoicesResult.split", rowsEnd + 1, end, splitValueEnd - rowsEnd - 1);
    }
    split = wire.readString(bytes, splitValueLengthEnd, splitValueEnd, "InvoicesResult.split", rowsEnd + 1);
    splitEnd = splitValueEnd;
  }
  if (splitEnd !== end) throw wire.trailingBytes("InvoicesResult", splitEnd, end);
  return { type: "InvoicesResult", next, rows, split };
}

function readInvoicesResultV2Rows(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
): ReadonlyArray<Invoice> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = (end - countEnd) / 18;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<Invoice>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const item = readInvoiceV2(bytes, offset, end, "");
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

function readInvoiceV2(bytes: Uint8Array, start: number, end: number, path: string): Invoice {
  try {
    if (end - start < 18) throw wire.truncated("", start, end, { cents: 8, id: 8, status: 2 });
    const cents = wire.readI53(bytes, start, ".cents");
    const id = wire.readU53(bytes, start + 8, ".id");
    const statusNumber = wire.readU16(bytes, start + 16);
    const status = readStatusV2(statusNumber, ".status", start + 16);
    readEnd = start + 18;
    return { cents, id, status };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readStatusV2(tag: number, path: string, offset: number): Status {
  switch (tag) {
    case 1:
      return "Open";
    case 2:
      return "Paid";
    case 3:
      return "Late";
    default:
      throw wire.unknownDiscriminator(path, offset, tag, "Status");
  }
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
    case "Charge":
      return 10;
    case "Export":
      return 2 + sizeMaxExportTexts(message.texts);
    default:
      return 0;
  }
}

function sizeMaxExportTexts(value: ReadonlyArray<string>): number {
  if (!wire.isList(value)) return 0;
  let size = 5 + value.length * 5;
  for (const item of value) size += wire.stringSizeMax(item);
  return size;
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkMessageV2(message: WorkMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "Charge":
      return 10;
    case "Export":
      return 2 + sizeMaxExportTexts(message.texts);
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
    case "Charge":
      wire.setU16(target, start, 25327);
      return writeCharge(target, start + 2, message);
    case "Export":
      wire.setU16(target, start, 18422);
      return writeExport(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkMessage");
  }
}

function writeCharge(target: wire.Target, start: number, message: Charge): number {
  const id = message.id;
  wire.writeU53(target, start, id, "Charge.id");
  return start + 8;
}

function writeExport(target: wire.Target, start: number, message: Export): number {
  const texts = message.texts;
  const textsEnd = writeExportTexts(target, start, texts, "Export.texts");
  return textsEnd;
}

function writeExportTexts(target: wire.Target, start: number, value: ReadonlyArray<string>, path: string): number {
  if (!wire.isList(value)) throw wire.invalidValue(path, start, value, "an array");
  const count = value.length;
  if (count > 4294967295) throw wire.tooLarge(path, start, count, "entries", 4294967295);
  let offset = wire.writeV32(target, start, count, path);
  let index = 0;
  try {
    for (; index < count; index++) {
      const item = value[index] as string;
      const elementEnd = wire.writeString(target, offset + 1, item, "", offset);
      const elementLength = elementEnd - (offset + 1);
      if (elementLength > 4294967295) throw wire.tooLarge("", offset, elementLength, "bytes", 4294967295);
      const elementNewEnd = wire.setLengthV32(target, offset, elementEnd, 0);
      offset = elementNewEnd;
    }
  } catch (error) {
    throw wire.within(error, `${path}[${index}]`);
  }
  return offset;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkMessageV2(target: wire.Target, start: number, message: WorkMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkMessage");
  switch (message.type) {
    case "Charge":
      wire.setU16(target, start, 25327);
      return writeCharge(target, start + 2, message);
    case "Export":
      wire.setU16(target, start, 18422);
      return writeExport(target, start + 2, message);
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
    case 25327:
      return readCharge(bytes, start + 2, end);
    case 18422:
      return readExport(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkMessage");
  }
}

function readCharge(bytes: Uint8Array, start: number, end: number): Charge {
  if (end - start < 8) throw wire.truncatedValue("Charge.id", start, end, 8);
  const id = wire.readU53(bytes, start, "Charge.id");
  if (start + 8 !== end) throw wire.trailingBytes("Charge", start + 8, end);
  return { type: "Charge", id };
}

function readExport(bytes: Uint8Array, start: number, end: number): Export {
  const texts = readExportTexts(bytes, start, end, "Export.texts");
  const textsEnd = readEnd;
  if (textsEnd !== end) throw wire.trailingBytes("Export", textsEnd, end);
  return { type: "Export", texts };
}

function readExportTexts(bytes: Uint8Array, start: number, end: number, path: string): ReadonlyArray<string> {
  const count = wire.readV32(bytes, start, end, path);
  const countEnd = wire.afterV(bytes, start);
  const countMax = end - countEnd;
  if (count > countMax) throw wire.truncatedEntries(path, start, count, countMax);
  const items = new Array<string>(Math.min(count, 1024));
  let offset = countEnd;
  for (let index = 0; index < count; index++) {
    try {
      const itemLength = wire.readV32(bytes, offset, end, "");
      const itemLengthEnd = wire.afterV(bytes, offset);
      const itemEnd = itemLengthEnd + itemLength;
      if (itemEnd > end) throw wire.truncatedValue("", offset, end, itemEnd - offset);
      const item = wire.readString(bytes, itemLengthEnd, itemEnd, "", offset);
      items[index] = item;
      offset = itemEnd;
    } catch (error) {
      throw wire.within(error, `${path}[${index}]`);
    }
  }
  readEnd = offset;
  return items;
}

function readWorkMessageV2(bytes: Uint8Array, start: number, end: number): WorkMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 25327:
      return readCharge(bytes, start + 2, end);
    case 18422:
      return readExport(bytes, start + 2, end);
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
    case "ChargeResult":
      return 2;
    case "ExportResult":
      return 2;
    default:
      return 0;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxWorkResultMessageV2(message: WorkResultMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "ChargeResult":
      return 2;
    case "ExportResult":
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
    case "ChargeResult":
      wire.setU16(target, start, 21365);
      return start + 2;
    case "ExportResult":
      wire.setU16(target, start, 26369);
      return start + 2;
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a WorkResultMessage");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeWorkResultMessageV2(target: wire.Target, start: number, message: WorkResultMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a WorkResultMessage");
  switch (message.type) {
    case "ChargeResult":
      wire.setU16(target, start, 21365);
      return start + 2;
    case "ExportResult":
      wire.setU16(target, start, 26369);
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
    case 21365:
      return readChargeResult(bytes, start + 2, end);
    case 26369:
      return readExportResult(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "WorkResultMessage");
  }
}

function readChargeResult(bytes: Uint8Array, start: number, end: number): ChargeResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("ChargeResult", start, end);
  return { type: "ChargeResult" };
}

function readExportResult(bytes: Uint8Array, start: number, end: number): ExportResult {
  void bytes;
  if (start !== end) throw wire.trailingBytes("ExportResult", start, end);
  return { type: "ExportResult" };
}

function readWorkResultMessageV2(bytes: Uint8Array, start: number, end: number): WorkResultMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 21365:
      return readChargeResult(bytes, start + 2, end);
    case 26369:
      return readExportResult(bytes, start + 2, end);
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
    case "RowOfInvoices":
      return 2 + sizeMaxInvoiceV1(message.row);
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
    case "RowOfInvoices":
      return 2 + sizeMaxInvoiceV2(message.row);
    case "RowOfMarks":
      return 2 + sizeMaxMarksRow(message.row);
    default:
      return 0;
  }
}

function sizeMaxMarksRow(value: MarksRow): number {
  if (!wire.isObject(value)) return 0;
  return 16;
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
    case "RowOfInvoices":
      wire.setU16(target, start, 11301);
      return writeRowOfInvoicesV1(target, start + 2, message);
    case "RowOfMarks":
      throw wire.notInVersion("message.type", start, message.type, 1);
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

function writeRowOfInvoicesV1(target: wire.Target, start: number, message: RowOfInvoices): number {
  const row = message.row;
  const rowEnd = writeInvoiceV1(target, start, row, "RowOfInvoices.row");
  return rowEnd;
}

/** Writes a message from its tag on, and returns where it ends. */
function writeRowMessageV2(target: wire.Target, start: number, message: RowMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a RowMessage");
  switch (message.type) {
    case "RowOfEvents":
      wire.setU16(target, start, 2314);
      return writeRowOfEvents(target, start + 2, message);
    case "RowOfInvoices":
      wire.setU16(target, start, 11301);
      return writeRowOfInvoicesV2(target, start + 2, message);
    case "RowOfMarks":
      wire.setU16(target, start, 12645);
      return writeRowOfMarks(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a RowMessage");
  }
}

function writeRowOfInvoicesV2(target: wire.Target, start: number, message: RowOfInvoices): number {
  const row = message.row;
  const rowEnd = writeInvoiceV2(target, start, row, "RowOfInvoices.row");
  return rowEnd;
}

function writeRowOfMarks(target: wire.Target, start: number, message: RowOfMarks): number {
  const row = message.row;
  const rowEnd = writeMarksRow(target, start, row, "RowOfMarks.row");
  return rowEnd;
}

function writeMarksRow(target: wire.Target, start: number, value: MarksRow, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a MarksRow");
  try {
    const id = value.id;
    wire.writeU53(target, start, id, ".id");
    const indexField = value.index;
    wire.writeI53(target, start + 8, indexField, ".index");
    return start + 16;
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
    case 11301:
      return readRowOfInvoicesV1(bytes, start + 2, end);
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

function readRowOfInvoicesV1(bytes: Uint8Array, start: number, end: number): RowOfInvoices {
  const row = readInvoiceV1(bytes, start, end, "RowOfInvoices.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfInvoices", rowEnd, end);
  return { type: "RowOfInvoices", row };
}

function readRowMessageV2(bytes: Uint8Array, start: number, end: number): RowMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 2314:
      return readRowOfEvents(bytes, start + 2, end);
    case 11301:
      return readRowOfInvoicesV2(bytes, start + 2, end);
    case 12645:
      return readRowOfMarks(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "RowMessage");
  }
}

function readRowOfInvoicesV2(bytes: Uint8Array, start: number, end: number): RowOfInvoices {
  const row = readInvoiceV2(bytes, start, end, "RowOfInvoices.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfInvoices", rowEnd, end);
  return { type: "RowOfInvoices", row };
}

function readRowOfMarks(bytes: Uint8Array, start: number, end: number): RowOfMarks {
  const row = readMarksRow(bytes, start, end, "RowOfMarks.row");
  const rowEnd = readEnd;
  if (rowEnd !== end) throw wire.trailingBytes("RowOfMarks", rowEnd, end);
  return { type: "RowOfMarks", row };
}

function readMarksRow(bytes: Uint8Array, start: number, end: number, path: string): MarksRow {
  try {
    if (end - start < 16) throw wire.truncated("", start, end, { id: 8, index: 8 });
    const id = wire.readU53(bytes, start, ".id");
    const index = wire.readI53(bytes, start + 8, ".index");
    readEnd = start + 16;
    return { id, index };
  } catch (error) {
    throw wire.within(error, path);
  }
}

/**
 * The frame of a message, as a version writes it.
 * Throws WireError where the message breaks the schema. The result shares its memory with other results but no
 * bytes; it is the caller's to keep and to change.
 */
export function encodeCallerClaimsMessage(message: CallerClaimsMessage, version: ProtocolVersion): Uint8Array {
  const slab = wire.reserve(sizeMaxCallerClaimsFrame(message, version));
  const start = slab.used;
  try {
    return slab.take(writeCallerClaimsFrame(slab, start, message, version));
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

function sizeMaxCallerClaimsFrame(message: CallerClaimsMessage, version: ProtocolVersion): number {
  switch (version) {
    case 1:
      return 2 + sizeMaxCallerClaimsMessageV1(message);
    case 2:
      return 2 + sizeMaxCallerClaimsMessageV2(message);
    default:
      return 2;
  }
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCallerClaimsMessageV1(message: CallerClaimsMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "ClaimsOfCaller":
      return 2 + sizeMaxClaims(message.claims);
    default:
      return 0;
  }
}

function sizeMaxClaims(value: Claims): number {
  if (!wire.isObject(value)) return 0;
  return 5 + wire.stringSizeMax(value.tenant);
}

/** An upper bound on the bytes of a message from its tag on. */
function sizeMaxCallerClaimsMessageV2(message: CallerClaimsMessage): number {
  if (!wire.isObject(message)) return 0;
  switch (message.type) {
    case "ClaimsOfCaller":
      return 2 + sizeMaxClaims(message.claims);
    default:
      return 0;
  }
}

function writeCallerClaimsFrame(
  target: wire.Target,
  start: number,
  message: CallerClaimsMessage,
  version: ProtocolVersion,
): number {
  switch (version) {
    case 1:
      wire.setU16(target, start, 1);
      return writeCallerClaimsMessageV1(target, start + 2, message);
    case 2:
      wire.setU16(target, start, 2);
      return writeCallerClaimsMessageV2(target, start + 2, message);
    default:
      throw wire.unsupportedVersion("version", start, version, "1, 2");
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCallerClaimsMessageV1(target: wire.Target, start: number, message: CallerClaimsMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CallerClaimsMessage");
  switch (message.type) {
    case "ClaimsOfCaller":
      wire.setU16(target, start, 1);
      return writeClaimsOfCaller(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CallerClaimsMessage");
  }
}

function writeClaimsOfCaller(target: wire.Target, start: number, message: ClaimsOfCaller): number {
  const claims = message.claims;
  const claimsEnd = writeClaims(target, start, claims, "ClaimsOfCaller.claims");
  return claimsEnd;
}

function writeClaims(target: wire.Target, start: number, value: Claims, path: string): number {
  if (!wire.isObject(value)) throw wire.invalidValue(path, start, value, "a Claims");
  try {
    const tenant = value.tenant;
    const tenantEnd = wire.writeString(target, start + 1, tenant, ".tenant", start);
    const tenantLength = tenantEnd - (start + 1);
    if (tenantLength > 4294967295) throw wire.tooLarge(".tenant", start, tenantLength, "bytes", 4294967295);
    if (tenantLength > 40) throw wire.lengthOutOfRange(".tenant", start, tenantLength, "the largest is 40");
    const tenantNewEnd = wire.setLengthV32(target, start, tenantEnd, 0);
    return tenantNewEnd;
  } catch (error) {
    throw wire.within(error, path);
  }
}

/** Writes a message from its tag on, and returns where it ends. */
function writeCallerClaimsMessageV2(target: wire.Target, start: number, message: CallerClaimsMessage): number {
  if (!wire.isObject(message)) throw wire.invalidValue("message", start, message, "a CallerClaimsMessage");
  switch (message.type) {
    case "ClaimsOfCaller":
      wire.setU16(target, start, 1);
      return writeClaimsOfCaller(target, start + 2, message);
    default:
      throw wire.invalidValue("message.type", start, Reflect.get(message, "type"), "the type of a CallerClaimsMessage");
  }
}

/**
 * Writes the frame of a message, as a version writes it, into `target` from `offset` on, and returns where it
 * ends.
 * Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from
 * `offset` on is undefined then.
 */
export function encodeCallerClaimsMessageInto(
  message: CallerClaimsMessage,
  version: ProtocolVersion,
  target: Uint8Array,
  offset: number,
): number {
  if (!wire.hasRoom(target, offset, sizeMaxCallerClaimsFrame(message, version))) {
    return wire.copyInto(encodeCallerClaimsMessage(message, version), target, offset);
  }
  try {
    return writeCallerClaimsFrame(wire.targetOf(target), offset, message, version);
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), offset);
  }
}

/**
 * How many bytes the frame of a message has, as a version writes it. Throws WireError like
 * `encodeCallerClaimsMessage`.
 */
export function byteLengthOfCallerClaimsMessage(message: CallerClaimsMessage, version: ProtocolVersion): number {
  const slab = wire.reserve(sizeMaxCallerClaimsFrame(message, version));
  const start = slab.used;
  try {
    return writeCallerClaimsFrame(slab, start, message, version) - start;
  } catch (error) {
    throw wire.fromFrameStart(wire.forVersion(error, version), start);
  }
}

/**
 * The message of a frame, and the version in which it was written.
 * Throws WireError, and nothing else, for bytes that are not a message. Payloads are views of the frame, without
 * copying: they live as long as it does and change with it.
 */
export function decodeCallerClaimsMessage(frame: Uint8Array): DecodedCallerClaimsMessage {
  if (!wire.isBytes(frame)) throw wire.invalidValue("frame", 0, frame, "a Uint8Array");
  const version = readHeader(frame, 0, frame.length);
  if (version === 1) return { version: 1, message: readCallerClaimsMessageV1(frame, 2, frame.length) };
  return { version: 2, message: readCallerClaimsMessageV2(frame, 2, frame.length) };
}

function readCallerClaimsMessageV1(bytes: Uint8Array, start: number, end: number): CallerClaimsMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 1:
      return readClaimsOfCaller(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CallerClaimsMessage");
  }
}

function readClaimsOfCaller(bytes: Uint8Array, start: number, end: number): ClaimsOfCaller {
  const claims = readClaims(bytes, start, end, "ClaimsOfCaller.claims");
  const claimsEnd = readEnd;
  if (claimsEnd !== end) throw wire.trailingBytes("ClaimsOfCaller", claimsEnd, end);
  return { type: "ClaimsOfCaller", claims };
}

function readClaims(bytes: Uint8Array, start: number, end: number, path: string): Claims {
  try {
    const tenantLength = wire.readV32(bytes, start, end, ".tenant");
    const tenantLengthEnd = wire.afterV(bytes, start);
    const tenantEnd = tenantLengthEnd + tenantLength;
    if (tenantEnd > end) throw wire.truncatedValue(".tenant", start, end, tenantEnd - start);
    const tenant = wire.readString(bytes, tenantLengthEnd, tenantEnd, ".tenant", start);
    if (tenantLength > 40) throw wire.lengthOutOfRange(".tenant", start, tenantLength, "the largest is 40");
    readEnd = tenantEnd;
    return { tenant };
  } catch (error) {
    throw wire.within(error, path);
  }
}

function readCallerClaimsMessageV2(bytes: Uint8Array, start: number, end: number): CallerClaimsMessage {
  if (end - start < 2) throw wire.truncatedValue("frame.tag", start, end, 2);
  const tag = wire.readU16(bytes, start);
  switch (tag) {
    case 1:
      return readClaimsOfCaller(bytes, start + 2, end);
    default:
      throw wire.unknownDiscriminator("frame.tag", start, tag, "CallerClaimsMessage");
  }
}
