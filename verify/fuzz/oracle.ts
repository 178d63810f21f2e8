import { isDeepStrictEqual } from "node:util";
import type { Decoded, Target, WireFault } from "./targets.ts";

/** An input has broken a guarantee of the codecs. */
export class Violation extends Error {
  override readonly name = "Violation";
}

/** The result of an operation that may refuse its input. */
export type Outcome<Value> = { readonly value: Value } | { readonly error: unknown };

/**
 * Decodes a frame, and checks all guarantees of the codec. Throws Violation, or any other error of the codec. Returns
 * the message if there is one.
 */
export function examineFrame(target: Target, frame: Uint8Array): Decoded | undefined {
  const jobsMax = WORK_BASE + WORK_PER_BYTE * frame.length;
  const before = frame.slice();
  const outcome = attempt(target, jobsMax, () => target.decode(frame));
  const surrounded = amidOtherBytes(frame);
  const again = attempt(target, jobsMax, () => target.decode(surrounded));
  requireThat(Buffer.compare(frame, before) === 0, "decoding changes the frame");
  if ("error" in outcome) {
    requireWireFault(target, outcome.error, frame.length);
    requireThat("error" in again && isSameError(outcome.error, again.error), "bytes around the frame change the error");
    return undefined;
  }
  requireThat(
    "value" in again && isDeepStrictEqual(again.value, outcome.value),
    "bytes around the frame change the message",
  );
  requireViews(outcome.value.message, frame);
  requireRoundTrip(target, outcome.value, frame, jobsMax);
  return outcome.value;
}

/**
 * Runs a part of an execution with a limit on its work. Exceeding the limit, and any error other than a WireError, is a
 * violation.
 */
export function attempt<Value>(target: Target, jobsMax: number, run: () => Value): Outcome<Value> {
  target.work.allow(jobsMax);
  try {
    return { value: run() };
  } catch (error) {
    if (!target.isWireError(error)) throw error;
    return { error };
  } finally {
    target.work.allow(Number.POSITIVE_INFINITY);
  }
}

export function requireThat(condition: boolean, rule: string): asserts condition {
  if (!condition) throw new Violation(rule);
}

/** Checks that an error names a field, and a byte of the frame. */
export function requireWireFault(target: Target, error: unknown, offsetMax: number): asserts error is WireFault {
  if (!target.isWireError(error)) throw error;
  const { code, path, offset } = error;
  requireThat(code.startsWith("ERR_WIRE_"), `an error has the code ${code}`);
  requireThat(/^[A-Za-z]/.test(path), `an error has the path "${path}"`);
  requireThat(
    Number.isSafeInteger(offset) && offset >= 0 && offset <= offsetMax,
    `${error.message}: at byte ${offset}`,
  );
}

/** Whether two errors have the same code, place and message. */
export function isSameError(a: unknown, b: unknown): boolean {
  const { code, path, offset, message } = a as WireFault;
  const other = b as WireFault;
  return code === other.code && path === other.path && offset === other.offset && message === other.message;
}

/** Encodes a message in all possible ways, which must give the same bytes. `frame` is the result of `encode`. */
export function requireSameBytes(target: Target, decoded: Decoded, frame: Uint8Array, jobsMax: number): void {
  const { length } = frame;
  const size = attempt(target, jobsMax, () => target.byteLength(decoded));
  requireThat("value" in size && size.value === length, `byteLengthOf is not ${length}`);
  const second = attempt(target, jobsMax, () => target.encode(decoded));
  requireThat("value" in second && Buffer.compare(second.value, frame) === 0, "encoding twice gives other bytes");
  requireThat(!isOverlapping(frame, second.value), "two results share bytes");
  const tight = new Uint8Array(ODD_OFFSET + length).fill(FILLER);
  requireWritten(target, decoded, frame, tight, ODD_OFFSET, jobsMax);
  // Also writes the message twice into one buffer that has space for its longest form.
  const roomy = new Uint8Array(ODD_OFFSET + 5 * length + 64).fill(FILLER);
  requireWritten(target, decoded, frame, roomy, ODD_OFFSET, jobsMax);
  requireWritten(target, decoded, frame, roomy, ODD_OFFSET + length, jobsMax);
  const short = new Uint8Array(ODD_OFFSET + length - 1);
  const refused = attempt(target, jobsMax, () => target.encodeInto(decoded, short, ODD_OFFSET));
  requireThat(
    "error" in refused && (refused.error as WireFault).path === "frame",
    "encodeInto takes too short a target",
  );
}

/** Checks that `encodeInto` writes the frame at the right place, and nothing else. */
function requireWritten(
  target: Target,
  decoded: Decoded,
  frame: Uint8Array,
  memory: Uint8Array,
  offset: number,
  jobsMax: number,
): void {
  const expected = memory.slice();
  expected.set(frame, offset);
  const end = attempt(target, jobsMax, () => target.encodeInto(decoded, memory, offset));
  requireThat(
    "value" in end && end.value === offset + frame.length,
    `encodeInto does not end at ${offset + frame.length}`,
  );
  requireThat(Buffer.compare(memory.subarray(offset, end.value), frame) === 0, "encodeInto writes other bytes");
  requireThat(Buffer.compare(memory, expected) === 0, "encodeInto writes outside of its frame");
}

/**
 * The number of steps that a call may take. No frame of the corpus takes more than 1,200 steps plus 55 for each byte.
 * The limit is four times that.
 */
export const WORK_BASE = 4_000;
export const WORK_PER_BYTE = 200;

const ODD_OFFSET = 7;
const FILLER = 0xee;

/** Checks that a decoded message can be encoded, and is unchanged after decoding again. */
function requireRoundTrip(target: Target, decoded: Decoded, frame: Uint8Array, jobsMax: number): void {
  const encoded = attempt(target, jobsMax, () => target.encode(decoded));
  if ("error" in encoded) {
    requireWireFault(target, encoded.error, frame.length);
    const { path, message } = encoded.error;
    const field =
      path
        .replaceAll(/\[[^\]]*\]/g, "")
        .split(".")
        .at(-1) ?? "";
    requireThat(target.traits.encodeOnlyFields.has(field), `what was decoded cannot be encoded: ${message}`);
    return;
  }
  requireCanonical(target, decoded.message, encoded.value, frame);
  requireSameBytes(target, decoded, encoded.value, jobsMax);
  const back = attempt(target, jobsMax, () => target.decode(encoded.value));
  requireThat("value" in back, "what was encoded cannot be decoded");
  requireThat(isDeepStrictEqual(back.value, decoded), "what was encoded decodes to another message");
  const next = attempt(target, jobsMax, () => target.encode(back.value));
  requireThat("value" in next && Buffer.compare(next.value, encoded.value) === 0, "encoding is not stable");
  const longer = attempt(target, jobsMax, () => target.decode(Uint8Array.of(...encoded.value, 0)));
  const isSame = "value" in longer && isDeepStrictEqual(longer.value, decoded);
  requireThat(
    isSame === target.traits.ignoresTrailing,
    "a byte behind the message is taken, or refused, against the schema",
  );
}

/**
 * Checks that a message has only one form on the wire. Exceptions are the traits of the target, and NaN, which has many
 * forms.
 */
function requireCanonical({ traits }: Target, message: unknown, encoded: Uint8Array, frame: Uint8Array): void {
  requireThat(encoded.length <= frame.length, "encoding what was decoded takes more bytes");
  const isShorter = encoded.length < frame.length;
  const mayShrink = traits.hasMaps || traits.omitsZeros;
  requireThat(!isShorter || mayShrink || traits.ignoresTrailing, "bytes of the frame mean nothing");
  if ((mayShrink && isShorter) || holdsNaN(message)) return;
  // Each message of a batch can be followed by ignored bytes.
  if (traits.ignoresTrailing && traits.containsMessages && isShorter) return;
  // If a decoder ignores bytes after a message, it also ignores the padding bits of the last one.
  const end = encoded.length - (traits.ignoresTrailing ? 1 : 0);
  const written = encoded.subarray(0, end);
  const read = frame.subarray(0, end);
  const isSame = Buffer.compare(written, read) === 0;
  requireThat(
    isSame || (traits.hasMaps && isDeepStrictEqual(counts(written), counts(read))),
    "a message has two forms",
  );
}

function holdsNaN(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return Number.isNaN(value);
  return Object.values(value).some(holdsNaN);
}

/** The number of occurrences of each byte, which does not depend on the order of map entries. */
function counts(bytes: Uint8Array): Uint32Array {
  const result = new Uint32Array(256);
  for (const byte of bytes) result[byte] = (result[byte] as number) + 1;
  return result;
}

/** Checks that payloads are views of the frame, or have separate memory without other data. */
function requireViews(value: unknown, frame: Uint8Array): void {
  if (typeof value !== "object" || value === null) return;
  if (!(value instanceof Uint8Array)) {
    for (const part of Object.values(value)) requireViews(part, frame);
    return;
  }
  const start = value.byteOffset - frame.byteOffset;
  const isWithin = value.buffer === frame.buffer && start >= 0 && start + value.length <= frame.length;
  const isOwn = value.buffer !== frame.buffer && value.buffer.byteLength === value.length;
  requireThat(isWithin || isOwn, "a payload is a view of other memory than the frame");
}

/** The frame at an odd offset among non-zero bytes, as in the buffer of a socket. */
function amidOtherBytes(frame: Uint8Array): Uint8Array {
  const memory = new Uint8Array(frame.length + 3 * ODD_OFFSET).fill(FILLER);
  memory.set(frame, ODD_OFFSET);
  return memory.subarray(ODD_OFFSET, ODD_OFFSET + frame.length);
}

function isOverlapping(a: Uint8Array, b: Uint8Array): boolean {
  if (a.buffer !== b.buffer) return false;
  return a.byteOffset < b.byteOffset + b.length && b.byteOffset < a.byteOffset + a.length;
}
