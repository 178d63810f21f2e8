/** Codes of `WireError`. */
export type WireErrorCode =
  | "ERR_WIRE_TRUNCATED"
  | "ERR_WIRE_TRAILING_BYTES"
  | "ERR_WIRE_BAD_SIGNATURE"
  | "ERR_WIRE_UNSUPPORTED_VERSION"
  | "ERR_WIRE_UNKNOWN_DISCRIMINATOR"
  | "ERR_WIRE_OUT_OF_RANGE"
  | "ERR_WIRE_INVALID_UTF8"
  | "ERR_WIRE_INVALID_TEXT"
  | "ERR_WIRE_INVALID_VALUE"
  | "ERR_WIRE_TOO_LARGE"
  | "ERR_WIRE_TOO_DEEP"
  | "ERR_WIRE_NOT_IN_VERSION";

/**
 * An error in bytes that cannot be decoded, or in a message that cannot be encoded.
 *
 * Generated codecs throw only this error. `path` names the place in the message: `CreateSession.nonce`,
 * `LogEntry.records[3].sessionId`, `CreateSession.capabilities["zone"]`, or `frame.tag` for data before the message.
 * `offset` is the byte of the frame at which the wrong value begins or would begin.
 */
export class WireError extends Error {
  override readonly name = "WireError";
  readonly code: WireErrorCode;
  readonly path: string;
  readonly offset: number;
  /** The problem without the path: `is 0, which is not allowed`. */
  readonly problem: string;
  readonly #number: number | undefined;

  constructor(code: WireErrorCode, path: string, offset: number, problem: string, number?: number) {
    super(`${path} ${problem}`);
    this.code = code;
    this.path = path;
    // Among bits an encoder counts eighths of a byte.
    this.offset = Math.floor(offset);
    this.problem = problem;
    this.#number = number;
  }

  /** @internal The number that is out of range. */
  get number(): number | undefined {
    return this.#number;
  }
}

/**
 * Adds the path of the containing value to the error of a part: `.sessionId` within `LogEntry.records[3]`.
 *
 * Parts use constant, relative paths, so that no path is assembled while there is no error. Errors other than WireError
 * are returned unchanged.
 */
export function within(error: unknown, path: string): unknown {
  if (!(error instanceof WireError)) return error;
  const isRelative = error.path === "" || error.path.startsWith(".") || error.path.startsWith("[");
  const whole = isRelative ? path + error.path : `${path}.${error.path}`;
  return new WireError(error.code, whole, error.offset, error.problem, error.number);
}

/** Converts the offset in an encoder's error: from the start of its buffer to the start of the frame. */
export function fromFrameStart(error: unknown, frameStart: number): unknown {
  return error instanceof WireError ? beginningAt(error, error.offset - frameStart) : error;
}

/**
 * Replaces the offset in an error. A number can follow other bytes of its value, or single bits; the error then names
 * the byte at which the whole value begins. Errors other than WireError are returned unchanged.
 */
export function beginningAt(error: unknown, offset: number): unknown {
  return error instanceof WireError
    ? new WireError(error.code, error.path, offset, error.problem, error.number)
    : error;
}

/**
 * The error for a frame that ends inside one of several consecutive fields.
 *
 * `start`: offset of the first field. `sizes`: the size of each field in bytes, in order. The error names the first
 * field that does not fit.
 */
export function truncated(
  owner: string,
  start: number,
  end: number,
  sizes: Readonly<Record<string, number>>,
): WireError {
  let offset = start;
  for (const [field, size] of Object.entries(sizes)) {
    if (size > end - offset) return truncatedValue(`${owner}.${field}`, offset, end, size);
    offset += size;
  }
  return truncatedValue(owner, offset, end, 1);
}

/** The error for a frame that ends inside the value at `offset`, which takes `size` bytes. */
export function truncatedValue(path: string, offset: number, end: number, size: number): WireError {
  return new WireError(
    "ERR_WIRE_TRUNCATED",
    path,
    offset,
    `needs ${size} bytes, ${Math.max(0, end - offset)} are left`,
  );
}

/** The error for a list or map that announces more entries than the rest of the frame can hold. */
export function truncatedEntries(path: string, offset: number, count: number, entriesMax: number): WireError {
  const limit = `the rest of the frame holds at most ${Math.floor(Math.max(0, entriesMax))}`;
  return new WireError("ERR_WIRE_TRUNCATED", path, offset, `has ${count} entries, ${limit}`);
}

/** The error for bytes, or bits other than zero, after the last field. */
export function trailingBytes(path: string, offset: number, end: number): WireError {
  return new WireError("ERR_WIRE_TRAILING_BYTES", path, offset, `ends at byte ${offset}, the bytes go on to ${end}`);
}

export function badSignature(found: Uint8Array, expected: string): WireError {
  const problem = `is ${hex(found)}, expected ${expected}`;
  return new WireError("ERR_WIRE_BAD_SIGNATURE", "frame.signature", 0, problem);
}

export function unsupportedVersion(path: string, offset: number, version: unknown, known: string): WireError {
  const problem = `is ${describe(version)}, expected ${known}`;
  return new WireError("ERR_WIRE_UNSUPPORTED_VERSION", path, offset, problem);
}

/** The error for a tag that belongs to no message, enum value or union case. */
export function unknownDiscriminator(path: string, offset: number, tag: number | string, type: string): WireError {
  return new WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, offset, `is ${describe(tag)}, which is no ${type}`);
}

/** The error for a field with `by` that has no case for the value of the earlier `field`. */
export function noTypeFor(path: string, offset: number, value: number | string, field: string): WireError {
  return new WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, offset, `has no type if ${field} is ${describe(value)}`);
}

/**
 * The error for a value of the right type that is outside its bounds. `limit` completes "is -1, ...": `the smallest is
 * 0`.
 */
export function outOfRange(path: string, offset: number, value: unknown, limit: string): WireError {
  const number = typeof value === "number" ? value : undefined;
  return new WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, `is ${describe(value)}, ${limit}`, number);
}

/** The error for a string or bytes whose length is outside its bounds. */
export function lengthOutOfRange(path: string, offset: number, length: number, limit: string): WireError {
  return new WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, `has a length of ${length} bytes, ${limit}`);
}

/** The error for a list or map whose number of entries is outside its bounds. */
export function countOutOfRange(path: string, offset: number, count: number, limit: string): WireError {
  return new WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, `has ${count} entries, ${limit}`);
}

export function repeatedKey(path: string, offset: number): WireError {
  return new WireError("ERR_WIRE_INVALID_VALUE", path, offset, "has a repeated key");
}

export function invalidUtf8(path: string, offset: number): WireError {
  return new WireError("ERR_WIRE_INVALID_UTF8", path, offset, "is not valid UTF-8");
}

/** The error for bytes that are invalid in an encoding other than UTF-8. */
export function invalidText(path: string, offset: number, encoding: string): WireError {
  return new WireError("ERR_WIRE_INVALID_TEXT", path, offset, `is not valid ${encoding}`);
}

/** The error for a value that is nested inside `depth` others of its type. A cyclic value causes it too. */
export function tooDeep(path: string, offset: number, depth: number): WireError {
  return new WireError("ERR_WIRE_TOO_DEEP", path, offset, `is nested more than ${depth} deep`);
}

/**
 * The error for a value that is missing, of another type, or of the wrong form. `expected` completes "expected ...".
 */
export function invalidValue(path: string, offset: number, value: unknown, expected: string): WireError {
  return new WireError("ERR_WIRE_INVALID_VALUE", path, offset, `is ${describe(value)}, expected ${expected}`);
}

/** The error for bytes that differ from a constant. */
export function wrongBytes(path: string, offset: number, found: Uint8Array, expected: Uint8Array): WireError {
  return new WireError("ERR_WIRE_INVALID_VALUE", path, offset, `is ${hex(found)}, expected ${hex(expected)}`);
}

/** The error for a length or count that conflicts with the one that other values need in the same field. */
export function otherNumber(path: string, offset: number, field: string, number: number, others: number): WireError {
  const problem = `needs ${number} as ${field}, others need ${others}`;
  return new WireError("ERR_WIRE_INVALID_VALUE", path, offset, problem);
}

/** The error for a length or count that differs from the one in a field of the message. */
export function otherSize(
  path: string,
  offset: number,
  size: number,
  unit: string,
  field: string,
  given: number,
): WireError {
  return new WireError("ERR_WIRE_INVALID_VALUE", path, offset, `has ${size} ${unit}, but ${field} says ${given}`);
}

/**
 * Returns the number that a value needs in a size field. Refuses it if an earlier value needs a different number. `others`
 * is -1 if no earlier value has set one.
 */
export function agreedSize(others: number, number: number, field: string, path: string, offset: number): number {
  if (others !== -1 && others !== number) throw otherNumber(path, offset, field, number, others);
  return number;
}

/** The error for a value that is too long for its length prefix. */
export function tooLarge(path: string, offset: number, size: number, unit: string, sizeMax: number): WireError {
  const problem = `has ${size} ${unit}, its prefix can say at most ${sizeMax}`;
  return new WireError("ERR_WIRE_TOO_LARGE", path, offset, problem);
}

/** The error for a frame that the schema's readers would refuse. It begins at `offset`. */
export function frameTooLarge(offset: number, size: number, maxSize: number): WireError {
  return new WireError("ERR_WIRE_TOO_LARGE", "frame", offset, `has ${size} bytes, maxSize is ${maxSize}`);
}

/** The error for a frame that does not fit into the rest of its buffer. */
export function noRoom(size: number, room: number): WireError {
  return new WireError("ERR_WIRE_TOO_LARGE", "frame", 0, `has ${size} bytes, the target has room for ${room}`);
}

/** The error for a value that the version to be written cannot express. */
export function notInVersion(path: string, offset: number, value: unknown, version: number): WireError {
  const problem = `is ${describe(value)}, version ${version} has no place for it`;
  return new WireError("ERR_WIRE_NOT_IN_VERSION", path, offset, problem);
}

/** The error for a missing field that only some versions have. */
export function requiredInVersion(path: string, offset: number): WireError {
  return new WireError("ERR_WIRE_NOT_IN_VERSION", path, offset, "is missing, and this version requires it");
}

/**
 * Returns a decoded message to a client of the version `own`, or throws if the message has older fields in place of those
 * that the client expects. `usableSince` has the first version with today's fields, by message.
 */
export function messageSince<Message extends { readonly type: string }>(
  { version, message }: { readonly version: number; readonly message: Message },
  own: number,
  usableSince: Readonly<Record<string, number>>,
): Message {
  const since = usableSince[message.type] ?? 0;
  if (version >= since || own < since) return message;
  const problem = `has version ${version}, and only the service can convert it to version ${since}`;
  throw new WireError("ERR_WIRE_NOT_IN_VERSION", message.type, 0, problem);
}

/**
 * Names the version that was to be written in such an error. Versions with the same layout share a function, which knows only the first
 * of them. Other errors are returned unchanged.
 */
export function forVersion(error: unknown, version: number): unknown {
  if (!(error instanceof WireError) || error.code !== "ERR_WIRE_NOT_IN_VERSION") return error;
  const problem = error.problem.replace(/\d+(?= has no place for it$)/, String(version));
  return new WireError(error.code, error.path, error.offset, problem);
}

/** The longest part of a string that an error message repeats. */
const describedCharactersMax = 60;

/** Describes a value for an error message: short, and without the contents of a payload. */
function describe(value: unknown): string {
  switch (typeof value) {
    case "undefined":
      return "missing";
    case "string": {
      const isLong = value.length > describedCharactersMax;
      return JSON.stringify(isLong ? `${value.slice(0, describedCharactersMax)}…` : value);
    }
    case "object":
      if (value === null) return "null";
      if (Array.isArray(value)) return "an array";
      if (value instanceof Map) return "a Map";
      return ArrayBuffer.isView(value) ? `bytes (${value.byteLength})` : "an object";
    case "function":
    case "symbol":
      return `a ${typeof value}`;
    default:
      return String(value);
  }
}

function hex(bytes: Uint8Array): string {
  return bytes.length === 0 ? "empty" : [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

/** Whether a decoder's function refuses the bytes that an encoder has written from `start` up to `end`. */
export function refuses(
  read: (bytes: Uint8Array, start: number, end: number, path: string) => unknown,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  try {
    read(bytes, start, end, "");
    return false;
  } catch (error) {
    if (error instanceof WireError) return true;
    throw error;
  }
}
