import { escapedUtf8, type OwnType, readTextTag, type WrittenFrame } from "hawser/wire";

/**
 * A name: labels with their lengths, up to an empty one. The last labels can be a pointer to where the same ones stand
 * already. The writer uses one wherever it can. In the text, a backslash comes before each dot or backslash within a
 * label, as in zone files. Labels are in the encoding `utf-8-escaped`, so any bytes come back as they were.
 */
export const domainName: OwnType<string> = {
  read(frame, start, end) {
    let count = 0;
    let nameLength = -1;
    let pointers = 0;
    let allBits = 0;
    let at = start;
    let limit = end;
    /** Where the name ends in its own place, once a pointer has led elsewhere. */
    let after = -1;
    for (;;) {
      if (at >= limit) throw new Error("does not end");
      const length = frame[at] as number;
      if (length === 0) {
        const value =
          allBits < 0x80 ? readTextTag(characters, 0, count) : (escapedUtf8.read(characters, 0, count) as string);
        return { value, end: after === -1 ? at + 1 : after };
      }
      if (length >= pointer) {
        if (at + 2 > limit) throw new Error("does not end");
        const target = ((length & 0x3f) << 8) | (frame[at + 1] as number);
        // Only pointers to earlier bytes are allowed, so that every name ends.
        if (target >= at) throw new Error("points forward, not to an earlier name");
        if (++pointers > pointersMax) throw new Error(`has more than ${pointersMax} pointers`);
        if (after === -1) after = at + 2;
        limit = at;
        at = target;
        continue;
      }
      if (length > labelLengthMax)
        throw new Error(`has a label of ${length} bytes, at most ${labelLengthMax} are allowed`);
      const labelEnd = at + 1 + length;
      if (labelEnd > limit) throw new Error("does not end");
      nameLength += 1 + length;
      if (nameLength > nameLengthMax) throw new Error(`has more than ${nameLengthMax} characters`);
      if (count > 0) characters[count++] = dot;
      for (at++; at < labelEnd; at++) {
        const character = frame[at] as number;
        if (character === dot || character === backslash) characters[count++] = backslash;
        characters[count++] = character;
        allBits |= character;
      }
    }
  },

  sizeMax: (name) => 3 * name.length + 2,

  write(name, target, start, frame) {
    if (typeof name !== "string") throw new Error("is not a string");
    // Most messages have one name. So the first is not remembered until a second one comes.
    if (start === frame.start + headerBytes) return writeLabels(name, target, start);
    rememberFirstName(target, start, frame);
    return writeShortened(name, target, start, frame);
  },
};

/** A name that is read like any other, and written without a pointer. Later names may point to it. */
export const fullName: OwnType<string> = {
  ...domainName,
  write(name, target, start, frame) {
    if (typeof name !== "string") throw new Error("is not a string");
    rememberFirstName(target, start, frame);
    const end = writeLabels(name, target, start);
    for (let at = start; target[at] !== 0 && at - frame.start <= pointerMax; at += 1 + (target[at] as number)) {
      const ending = bytewise(domainName.read(target, at, end).value);
      if (!frame.memory.has(ending)) frame.memory.set(ending, at - frame.start);
    }
    return end;
  },
};

/** The data of records that the schema keeps as bytes, although they have names. */
export const dataWithName: OwnType<Uint8Array> = expandedData({ bytes: 0, texts: 0, names: 1 });
export const dataWithTwoNames: OwnType<Uint8Array> = expandedData({ bytes: 0, texts: 0, names: 2 });
export const dataWithNumberAndName: OwnType<Uint8Array> = expandedData({ bytes: 2, texts: 0, names: 1 });
export const signatureData: OwnType<Uint8Array> = expandedData({ bytes: 18, texts: 0, names: 1 });
export const mappingData: OwnType<Uint8Array> = expandedData({ bytes: 2, texts: 0, names: 2 });
export const namingAuthorityData: OwnType<Uint8Array> = expandedData({ bytes: 4, texts: 3, names: 1 });

/** Takes no bytes. It lets a flag be a property that messages may leave out. */
export const isSet: OwnType<true> = {
  read: (_frame, start) => ({ value: true, end: start }),
  sizeMax: () => 0,
  write(value, _target, start) {
    if (value !== true) throw new Error("is not true; leave it out");
    return start;
  },
};

/**
 * Bytes in which names follow so many bytes and texts. A pointer leads to other bytes in each message, so the reader
 * replaces it by its labels (RFC 3597, 4). Data that ends before a name stays as it is.
 */
function expandedData(layout: Readonly<Record<"bytes" | "texts" | "names", number>>): OwnType<Uint8Array> {
  return {
    read(frame, start, end) {
      let at = start + layout.bytes;
      for (let count = 0; count < layout.texts && at < end; count++) at += 1 + (frame[at] as number);
      at = Math.min(at, end);
      const value = new Uint8Array(end - start + layout.names * labels.length);
      value.set(frame.subarray(start, at));
      let size = at - start;
      for (let count = 0; count < layout.names && at < end; count++) {
        const name = domainName.read(frame, at, end);
        size = writeLabels(name.value, value, size);
        at = name.end;
      }
      value.set(frame.subarray(at, end), size);
      return { value: value.slice(0, size + end - at), end };
    },
    sizeMax: (data) => (ArrayBuffer.isView(data) ? data.byteLength : 0),
    write(data, target, start) {
      if (!ArrayBuffer.isView(data)) throw new Error("is not a Uint8Array");
      target.set(data, start);
      return start + data.length;
    },
  };
}

function rememberFirstName(target: Uint8Array, end: number, frame: WrittenFrame): void {
  const start = frame.start + headerBytes;
  if (frame.memory.size === 0 && end > start)
    writeShortened(domainName.read(target, start, end).value, target, start, frame);
}

/** Writes a whole name without a pointer, and returns where it ends. */
function writeLabels(text: string, target: Uint8Array, start: number): number {
  const name = bytewise(text);
  const { length } = name;
  let lengthAt = start;
  let at = start + 1;
  for (let index = 0; index < length; index++, at++) {
    let character = name.charCodeAt(index);
    if (character === dot) {
      if (index === length - 1) throw new Error("ends with a dot; leave it out");
      lengthAt = endLabel(target, lengthAt, at);
      continue;
    }
    if (character === backslash) {
      character = name.charCodeAt(++index);
      if (character !== dot && character !== backslash)
        throw new Error("has a backslash that no dot or backslash follows");
    }
    target[at] = character;
  }
  if (at - start - 1 > nameLengthMax)
    throw new Error(`has ${at - start - 1} characters, at most ${nameLengthMax} are allowed`);
  if (length > 0) lengthAt = endLabel(target, lengthAt, at);
  target[lengthAt] = 0;
  return lengthAt + 1;
}

/** A name with one character for each of its bytes. The memory of a frame has names in this form. */
function bytewise(name: string): string {
  if (!beyondAscii.test(name)) return name;
  if (halfPair.test(name)) throw new Error("has half of a surrogate pair");
  if (name.length > characters.length) throw new Error(`has more than ${nameLengthMax} bytes`);
  const bytes = new Uint8Array(3 * name.length);
  return String.fromCharCode(...bytes.subarray(0, escapedUtf8.write(bytes, 0, name)));
}

function endLabel(target: Uint8Array, lengthAt: number, end: number): number {
  const length = end - lengthAt - 1;
  if (length === 0 || length > labelLengthMax)
    throw new Error(`has a label of ${length} characters, not 1 to ${labelLengthMax}`);
  target[lengthAt] = length;
  return end;
}

/**
 * Writes a name with a pointer for the longest ending that the frame has already, and remembers the longer
 * endings. Returns where the name ends.
 */
function writeShortened(text: string, target: Uint8Array, start: number, frame: WrittenFrame): number {
  const name = bytewise(text);
  const whole = frame.memory.get(name);
  if (whole !== undefined) return writePointer(whole, target, start);
  writeLabels(text, labels, 0);
  let at = start;
  for (let index = 0; index < name.length; index++) {
    const ending = name.slice(index);
    const known = frame.memory.get(ending);
    if (known !== undefined) return writePointer(known, target, at);
    if (at - frame.start <= pointerMax) frame.memory.set(ending, at - frame.start);
    const length = labels[at - start] as number;
    target[at++] = length;
    for (const labelEnd = at + length; at < labelEnd; at++) {
      const character = labels[at - start] as number;
      target[at] = character;
      index += character === dot || character === backslash ? 2 : 1;
    }
  }
  target[at] = 0;
  return at + 1;
}

function writePointer(place: number, target: Uint8Array, at: number): number {
  target[at] = pointer | (place >> 8);
  target[at + 1] = place & 0xff;
  return at + 2;
}

const beyondAscii = /[\u0080-\uffff]/;
const halfPair = /\p{Surrogate}/u;
const dot = 0x2e;
const backslash = 0x5c;

/** The first name of a message follows its header. */
const headerBytes = 12;
/** The two highest bits of a length say that it is a pointer. */
const pointer = 0xc0;
const pointerMax = 0x3fff;
const labelLengthMax = 63;
const nameLengthMax = 253;
/** One for each label of the longest name. Without a limit, every name of a message could lead through all earlier ones. */
const pointersMax = 127;

/** The text of the name that is being read. One string for all labels costs less than joining them. */
const characters = new Uint8Array(2 * nameLengthMax);
/** The whole name that is being written. It stands apart, because the target must not change behind a pointer. */
const labels = new Uint8Array(nameLengthMax + 2);
