import { type OwnType, readTextTag, type WrittenFrame } from "hawser/wire";

/**
 * A name: labels with their lengths, up to an empty one. The last labels can be a pointer to where the same ones stand
 * already. The writer uses one wherever it can. In the text, a backslash comes before each dot or backslash within a
 * label, as in zone files.
 */
export const domainName: OwnType<string> = {
  read(frame, start, end) {
    let count = 0;
    let nameLength = -1;
    let at = start;
    let limit = end;
    /** Where the name ends in its own place, once a pointer has led elsewhere. */
    let after = -1;
    for (;;) {
      if (at >= limit) throw new Error("does not end");
      const length = frame[at] as number;
      if (length === 0) return { value: readTextTag(characters, 0, count), end: after === -1 ? at + 1 : after };
      if (length >= pointer) {
        if (at + 2 > limit) throw new Error("does not end");
        const target = ((length & 0x3f) << 8) | (frame[at + 1] as number);
        // Only pointers to earlier bytes are allowed, so that every name ends.
        if (target >= at) throw new Error("points forward, not to an earlier name");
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
      }
    }
  },

  sizeMax: (name) => name.length + 2,

  write(name, target, start, frame) {
    if (typeof name !== "string") throw new Error("is not a string");
    // Most messages have one name. So the first is not remembered until a second one comes.
    const firstStart = frame.start + headerBytes;
    if (start === firstStart) return writeLabels(name, target, start);
    if (frame.memory.size === 0 && start > firstStart) {
      writeShortened(domainName.read(target, firstStart, start).value, target, firstStart, frame);
    }
    const known = frame.memory.get(name);
    return known === undefined ? writeShortened(name, target, start, frame) : writePointer(known, target, start);
  },
};

/** Writes a whole name without a pointer, and returns where it ends. */
function writeLabels(name: string, target: Uint8Array, start: number): number {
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
    if (character > 0xff) throw new Error("has letters beyond Latin-1; encode them with Punycode");
    target[at] = character;
  }
  if (at - start - 1 > nameLengthMax)
    throw new Error(`has ${at - start - 1} characters, at most ${nameLengthMax} are allowed`);
  if (length > 0) lengthAt = endLabel(target, lengthAt, at);
  target[lengthAt] = 0;
  return lengthAt + 1;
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
function writeShortened(name: string, target: Uint8Array, start: number, frame: WrittenFrame): number {
  writeLabels(name, labels, 0);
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

const dot = 0x2e;
const backslash = 0x5c;

/** The first name of a message follows its header. */
const headerBytes = 12;
/** The two highest bits of a length say that it is a pointer. */
const pointer = 0xc0;
const pointerMax = 0x3fff;
const labelLengthMax = 63;
const nameLengthMax = 253;

/** The text of the name that is being read. One string for all labels costs less than joining them. */
const characters = new Uint8Array(2 * nameLengthMax);
/** The whole name that is being written. It stands apart, because the target must not change behind a pointer. */
const labels = new Uint8Array(nameLengthMax + 2);
