/**
 * The runtime of small codecs, which web pages load. A generated codec has functions for each message of its own, which
 * is fast; a small codec only describes the form of each message, and these functions interpret that description.
 */
import {
  invalidUtf8,
  invalidValue,
  notInVersion,
  outOfRange,
  repeatedKey,
  trailingBytes,
  unknownDiscriminator,
  unsupportedVersion,
  WireError,
  within,
} from "./wire-error.ts";

export type { EncodedFrame } from "./encoded-frame.ts";

/** Reads and writes one kind of values. Errors give the path from the value on, and the offset in the frame. */
export interface Form<Value> {
  read(frame: Frame): Value;
  write(frame: Frame, value: Value): void;
  /** Whether a field of this form is left out if it has no value. */
  readonly isOmitted?: boolean;
}

type Fields = Readonly<Record<string, Form<unknown>>>;

/** A frame, and the place up to which it is read or written. */
class Frame {
  bytes: Uint8Array;
  view!: DataView;
  at = 0;
  /** The version that is being written. */
  version = 0;
  end: number;

  /** `end` is infinite for a frame that is written: it grows. */
  constructor(bytes: Uint8Array, end: number) {
    this.end = end;
    this.bytes = bytes;
    this.#look();
  }

  #look(): void {
    const { buffer, byteOffset, byteLength } = this.bytes;
    this.view = new DataView(buffer, byteOffset, byteLength);
  }

  /** Skips this many bytes and returns where they begin. They belong to the value that begins at `owner`. */
  take(size: number, owner: number = this.at): number {
    const start = this.at;
    const left = this.end - start;
    if (size > left) throw new WireError("ERR_WIRE_TRUNCATED", "", owner, `needs ${size} bytes, ${left} are left`);
    this.at += size;
    if (this.at > this.bytes.length) {
      const { bytes } = this;
      this.bytes = new Uint8Array(2 * this.at);
      this.bytes.set(bytes);
      this.#look();
    }
    return start;
  }
}

function number<Value extends number | bigint>(
  size: number,
  get: (view: DataView, at: number) => Value,
  set: (view: DataView, at: number, value: Value) => void,
): Form<Value> {
  return {
    read(frame) {
      const at = frame.take(size);
      const value = get(frame.view, at);
      if (typeof value === "number" && !Number.isSafeInteger(value))
        throw outOfRange("", at, value, "which is no safe integer");
      return value;
    },
    write(frame, value) {
      const at = frame.take(size);
      // A view converts what does not fit, and throws at a bigint in place of a number.
      if (typeof value === typeof get(frame.view, at)) set(frame.view, at, value);
      if (get(frame.view, at) !== value) throw invalidValue("", at, value, `an integer of ${size} bytes`);
      if (typeof value === "number" && !Number.isSafeInteger(value))
        throw outOfRange("", at, value, "which is no safe integer");
    },
  };
}

/** 64 bits as a safe integer. */
function wide(getHigh: (view: DataView, at: number) => number): Form<number> {
  return number(
    8,
    (view, at) => getHigh(view, at) * twoTo32 + view.getUint32(at + 4),
    (view, at, value) => {
      view.setUint32(at, Math.floor(value / twoTo32));
      view.setUint32(at + 4, value);
    },
  );
}

const twoTo32 = 2 ** 32;

export const u8: Form<number> = /* @__PURE__ */ number(
  1,
  (view, at) => view.getUint8(at),
  (view, at, value) => view.setUint8(at, value),
);
export const u16: Form<number> = /* @__PURE__ */ number(
  2,
  (view, at) => view.getUint16(at),
  (view, at, value) => view.setUint16(at, value),
);
export const u32: Form<number> = /* @__PURE__ */ number(
  4,
  (view, at) => view.getUint32(at),
  (view, at, value) => view.setUint32(at, value),
);
export const i8: Form<number> = /* @__PURE__ */ number(
  1,
  (view, at) => view.getInt8(at),
  (view, at, value) => view.setInt8(at, value),
);
export const i16: Form<number> = /* @__PURE__ */ number(
  2,
  (view, at) => view.getInt16(at),
  (view, at, value) => view.setInt16(at, value),
);
export const i32: Form<number> = /* @__PURE__ */ number(
  4,
  (view, at) => view.getInt32(at),
  (view, at, value) => view.setInt32(at, value),
);
export const i53: Form<number> = /* @__PURE__ */ wide((view, at) => view.getInt32(at));
export const u53: Form<number> = /* @__PURE__ */ wide((view, at) => view.getUint32(at));
export const i64: Form<bigint> = /* @__PURE__ */ number(
  8,
  (view, at) => view.getBigInt64(at),
  (view, at, value) => view.setBigInt64(at, value),
);
export const u64: Form<bigint> = /* @__PURE__ */ number(
  8,
  (view, at) => view.getBigUint64(at),
  (view, at, value) => view.setBigUint64(at, value),
);

export const f64: Form<number> = {
  read: (frame) => frame.view.getFloat64(frame.take(8)),
  write(frame, value) {
    const at = frame.take(8);
    if (typeof value !== "number") throw invalidValue("", at, value, "a number");
    frame.view.setFloat64(at, value);
  },
};

const flag = /* @__PURE__ */ limited(u8, 0, 1);

export const bool: Form<boolean> = {
  read: (frame) => flag.read(frame) === 1,
  write(frame, value) {
    if (typeof value !== "boolean") throw invalidValue("", frame.at, value, "true or false");
    flag.write(frame, Number(value));
  },
};

/** A number from `min` to `max`. */
export function limited(form: Form<number>, min: number, max?: number): Form<number> {
  return checked(form, (at, value) => requireRange(at, value, min, max));
}

/** Limits only the values that are written. Reading accepts others too, for peers that send them. */
export function limitedWhenWritten(form: Form<number>, min: number, max?: number): Form<number> {
  return { read: form.read, write: limited(form, min, max).write };
}

function requireRange(at: number, value: number, min: number, max = Infinity): void {
  if (value < min) throw outOfRange("", at, value, `the smallest is ${min}`);
  if (value > max) throw outOfRange("", at, value, `the largest is ${max}`);
}

/** Any value but one. */
export function except<Value>(form: Form<Value>, other: Value): Form<Value> {
  return checked(form, (at, value) => {
    if (value === other) throw outOfRange("", at, value, "which is not allowed");
  });
}

export function checked<Value>(form: Form<Value>, check: (at: number, value: Value) => void): Form<Value> {
  return {
    read(frame) {
      const { at } = frame;
      const value = form.read(frame);
      check(at, value);
      return value;
    },
    write(frame, value) {
      check(frame.at, value);
      form.write(frame, value);
    },
  };
}

/** A constant size, which is not in the frame. */
export function always(size: number): Form<number> {
  return {
    read: () => size,
    write(frame, value) {
      if (value !== size) throw invalidValue("", frame.at, value, `a length of ${size}`);
    },
  };
}

export function bytes(size: Form<number>): Form<Uint8Array> {
  return {
    read(frame) {
      const owner = frame.at;
      const length = size.read(frame);
      const start = frame.take(length, owner);
      return frame.bytes.subarray(start, start + length);
    },
    write(frame, value) {
      if (!ArrayBuffer.isView(value)) throw invalidValue("", frame.at, value, "a Uint8Array");
      size.write(frame, value.length);
      const start = frame.take(value.length);
      frame.bytes.set(value, start);
    },
  };
}

export function text(size: Form<number>): Form<string> {
  const encoded = bytes(size);
  return {
    read(frame) {
      const { at } = frame;
      const found = encoded.read(frame);
      try {
        return decoder.decode(found);
      } catch {
        throw invalidUtf8("", at);
      }
    },
    write(frame, value) {
      if (typeof value !== "string" || /\p{Cs}/u.test(value))
        throw invalidValue("", frame.at, value, "a string without lone surrogates");
      encoded.write(frame, encoder.encode(value));
    },
  };
}

const decoder = /* @__PURE__ */ new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const encoder = /* @__PURE__ */ new TextEncoder();

/** A value after a presence flag. */
export function optional<Value>(form: Form<Value>): Form<Value | undefined> {
  return {
    read: (frame) => (flag.read(frame) === 1 ? form.read(frame) : undefined),
    write(frame, value) {
      flag.write(frame, value === undefined ? 0 : 1);
      if (value !== undefined) form.write(frame, value);
    },
  };
}

/** A field that only other versions have. Writing refuses any value but its default, because the value would be lost. */
export function absent(preset?: unknown): Form<unknown> {
  return {
    read: () => preset,
    write(frame, value) {
      if (value !== preset) throw notInVersion("", frame.at, value, frame.version);
    },
  };
}

/** An `ignorable` field that only other versions have. Each message gets its own copy of the default. */
export function ignored(makeDefault: () => unknown): Form<unknown> {
  return { read: makeDefault, write() {} };
}

export function list<Value>(size: Form<number>, item: Form<Value>): Form<readonly Value[]> {
  return {
    read(frame) {
      const items: Value[] = [];
      const count = size.read(frame);
      while (items.length < count) inside(`[${items.length}]`, () => items.push(item.read(frame)));
      return items;
    },
    write(frame, items) {
      if (!Array.isArray(items)) throw invalidValue("", frame.at, items, "an array");
      size.write(frame, items.length);
      for (const [index, value] of items.entries()) inside(`[${index}]`, () => item.write(frame, value));
    },
  };
}

/** An object whose entries each have a key of their own. */
export function record<Value>(
  size: Form<number>,
  key: Form<string>,
  item: Form<Value>,
): Form<Readonly<Record<string, Value>>> {
  const entries = list<readonly [string, Value]>(size, {
    read: (frame) => [key.read(frame), item.read(frame)],
    write(frame, [name, value]) {
      key.write(frame, name);
      item.write(frame, value);
    },
  });
  return {
    read(frame) {
      const { at } = frame;
      const all = entries.read(frame);
      const map = mapOf(Object.fromEntries(all));
      if (Object.keys(map).length < all.length) throw repeatedKey("", at);
      return map;
    },
    write: (frame, value) => entries.write(frame, Object.entries(value)),
  };
}

/** Removes the prototype of a new object, so that a lookup finds only its entries. */
export function mapOf<Value>(entries: Record<string, Value>): Record<string, Value> {
  return Object.setPrototypeOf(entries, null);
}

/** A value with a length prefix in bytes. */
export function sized<Value>(size: Form<number>, form: Form<Value>): Form<Value> {
  return {
    read(frame) {
      const { at, end } = frame;
      const length = size.read(frame);
      const start = frame.take(length, at);
      frame.end = frame.at;
      frame.at = start;
      const value = form.read(frame);
      frame.at = frame.end;
      frame.end = end;
      return value;
    },
    write(frame, value) {
      const { at } = frame;
      size.write(frame, 0);
      const start = frame.at;
      form.write(frame, value);
      const end = frame.at;
      frame.at = at;
      size.write(frame, end - start);
      frame.at = end;
    },
  };
}

/** The values of an enum, each with its number. With `keepsUnknown`, any other number is `{ unknown }`. */
export function names<Name extends string>(
  tag: Form<number>,
  type: string,
  numbers: Readonly<Record<Name, number>>,
): Form<Name>;
export function names<Name extends string>(
  tag: Form<number>,
  type: string,
  numbers: Readonly<Record<Name, number>>,
  keepsUnknown: true,
): Form<Name | { readonly unknown: number }>;
export function names<Name extends string>(
  tag: Form<number>,
  type: string,
  numbers: Readonly<Record<Name, number>>,
  keepsUnknown = false,
): Form<Name | { readonly unknown: number }> {
  const entries = Object.entries<number>(numbers) as [Name, number][];
  return {
    read(frame) {
      const { at } = frame;
      const number = tag.read(frame);
      const entry = entries.find((each) => each[1] === number);
      if (entry !== undefined) return entry[0];
      if (keepsUnknown) return { unknown: number };
      throw unknownDiscriminator("", at, number, type);
    },
    write(frame, name) {
      if (typeof name === "string" && Object.hasOwn(numbers, name)) tag.write(frame, numbers[name]);
      else if (keepsUnknown && typeof name === "object") tag.write(frame, name?.unknown);
      else throw invalidValue("", frame.at, name, `a value of ${type}`);
    },
  };
}

/** An object with fields that follow one another. */
export function struct<Value extends object>(fields: Fields, type?: string): Form<Value> {
  return {
    read(frame) {
      const value: Record<string, unknown> = type === undefined ? {} : { type };
      for (const [name, form] of Object.entries(fields))
        inside(`.${name}`, () => {
          const field = form.read(frame);
          if (field !== undefined || !form.isOmitted) value[name] = field;
        });
      return value as Value;
    },
    write(frame, value) {
      for (const [name, form] of Object.entries(fields))
        inside(`.${name}`, () => form.write(frame, Reflect.get(value, name)));
    },
  };
}

/** One of several objects, each with its tag and its fields. The property `type` says which. */
export function union<Value extends Tagged>(type: string, cases: Cases, tag: Form<number> = u8): Form<Value> {
  return tagged(type, cases, tag, "", () => "");
}

/** The messages of a family. Errors name the message. */
export function messages<Value extends Tagged>(type: string, cases: Cases, tag: Form<number> = u8): Form<Value> {
  return tagged(type, cases, tag, ".tag", (name) => name);
}

function tagged<Value extends Tagged>(
  type: string,
  cases: Cases,
  tagForm: Form<number>,
  tagPath: string,
  pathOf: (name: string) => string,
): Form<Value> {
  const tags = names(
    tagForm,
    type,
    mapped(cases, ([tag]) => tag),
  );
  const forms = mapped(cases, ([, fields], name) => struct<Value>(fields, name));
  return {
    read(frame) {
      const name = inside(tagPath, () => tags.read(frame));
      return inside(pathOf(name), () => forms[name]!.read(frame));
    },
    write(frame, value) {
      const name = value.type;
      tags.write(frame, name);
      inside(pathOf(name), () => forms[name]!.write(frame, value));
    },
  };
}

interface Tagged {
  readonly type: string;
}

export type Cases = Readonly<Record<string, readonly [tag: number, fields: Fields]>>;

function mapped<From, To>(
  from: Readonly<Record<string, From>>,
  map: (value: From, name: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(from).map(([name, value]) => [name, map(value, name)]));
}

/** The frames of a family of messages: a magic text, the version, and a message of that version. */
export interface Frames<Message> {
  readonly magic: string;
  /** By default one byte. */
  readonly version?: Form<number>;
  readonly versions: Readonly<Record<number, Form<Message>>>;
}

export function encode<Message>(frames: Frames<Message>, message: Message, version: number): Uint8Array {
  const frame = new Frame(new Uint8Array(FRAME_BYTES), Infinity);
  const form = formIn(frames, version, "version");
  frame.version = version;
  for (const byte of encoder.encode(frames.magic)) u8.write(frame, byte);
  (frames.version ?? u8).write(frame, version);
  form.write(frame, message);
  return frame.bytes.subarray(0, frame.at);
}

/** `isComplete`: bytes after the last field are refused. */
export function decode<Version extends number, Message extends Tagged>(
  frames: Frames<Message>,
  bytes: Uint8Array,
  isComplete: boolean,
): { readonly version: Version; readonly message: Message } {
  const frame = new Frame(bytes, bytes.length);
  try {
    inside(".signature", () => readMagic(frame, frames.magic));
    const version = inside(".version", () => (frames.version ?? u8).read(frame)) as Version;
    const message = formIn(frames, version, ".version").read(frame);
    if (isComplete && frame.at < frame.end) throw trailingBytes(message.type, frame.at, frame.end);
    return { version, message };
  } catch (error) {
    throw error instanceof WireError && error.path.startsWith(".") ? within(error, "frame") : error;
  }
}

function readMagic(frame: Frame, magic: string): void {
  const start = frame.take(magic.length);
  const found = String.fromCharCode(...frame.bytes.subarray(start, frame.at));
  if (found !== magic)
    throw new WireError("ERR_WIRE_BAD_SIGNATURE", "", start, `is ${JSON.stringify(found)}, expected "${magic}"`);
}

function formIn<Message>({ magic, versions }: Frames<Message>, version: number, path: string): Form<Message> {
  const form = versions[version];
  if (form === undefined) throw unsupportedVersion(path, magic.length, version, Object.keys(versions).join(" or "));
  return form;
}

/** Enough for most messages without a payload. */
const FRAME_BYTES = 64;

/** Runs a function that reads or writes an inner value, and adds the value's path to any error. */
function inside<Result>(path: string, run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    throw within(error, path);
  }
}
