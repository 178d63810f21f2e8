import { type OwnType, readTextTag } from "hawser/wire";

/**
 * A name: labels with their lengths, up to an empty one. The last labels can be a pointer to where the same ones stand already. The
 * writer uses one wherever it can.
 */
export const domainName: OwnType<string> = {
  read(frame, start, end) {
    let name = "";
    let at = start;
    let limit = end;
    /** Where the name ends in its own place, once a pointer has led elsewhere. */
    let after = -1;
    for (;;) {
      if (at >= limit) throw new Error("does not end");
      const length = frame[at] ?? 0;
      if (length === 0) return { value: name, end: after === -1 ? at + 1 : after };
      if (length >= pointer) {
        if (at + 2 > limit) throw new Error("does not end");
        const target = ((length & 0x3f) << 8) | (frame[at + 1] ?? 0);
        // Only pointers to earlier bytes are allowed, so that every name ends.
        if (target >= at) throw new Error("points forward, not to an earlier name");
        if (after === -1) after = at + 2;
        limit = at;
        at = target;
        continue;
      }
      if (length > labelLengthMax)
        throw new Error(`has a label of ${length} bytes, at most ${labelLengthMax} are allowed`);
      if (at + 1 + length > limit) throw new Error("does not end");
      const label = readTextTag(frame, at + 1, at + 1 + length);
      name = name === "" ? label : `${name}.${label}`;
      if (name.length > nameLengthMax) throw new Error(`has more than ${nameLengthMax} characters`);
      at += 1 + length;
    }
  },

  sizeMax: (name) => name.length + 2,

  write(name, target, start, { start: frameStart, memory }) {
    if (name.length > nameLengthMax)
      throw new Error(`has ${name.length} characters, at most ${nameLengthMax} are allowed`);
    let at = start;
    let rest = name;
    // The first name of a message finds none before it.
    const isFirst = memory.size === 0;
    if (isFirst && start - frameStart <= pointerMax) {
      const end = writeLabels(name, target, start);
      if (end !== undefined) {
        memory.set(name, start - frameStart);
        return end;
      }
    }
    if (memory.size === 1) rememberEndings(memory);
    while (rest !== "") {
      const known = isFirst ? undefined : memory.get(rest);
      if (known !== undefined) {
        target[at] = pointer | (known >> 8);
        target[at + 1] = known & 0xff;
        return at + 2;
      }
      if (at - frameStart <= pointerMax && (at === start || !isFirst)) memory.set(rest, at - frameStart);
      const dot = rest.indexOf(".");
      const length = dot === -1 ? rest.length : dot;
      if (length === 0 || length > labelLengthMax)
        throw new Error(`has a label of ${length} characters, not 1 to ${labelLengthMax}`);
      target[at] = length;
      for (let index = 0; index < length; index++) {
        const character = rest.charCodeAt(index);
        if (character > 0xff) throw new Error("has letters beyond Latin-1; encode them with Punycode");
        target[at + 1 + index] = character;
      }
      at += 1 + length;
      rest = dot === -1 ? "" : rest.slice(dot + 1);
      if (dot !== -1 && rest === "") throw new Error("ends with a dot; leave it out");
    }
    target[at] = 0;
    return at + 1;
  },
};

/** Writes a whole name without a look for earlier ones. Returns where it ends, or `undefined` if a part of it is wrong or missing. */
function writeLabels(name: string, target: Uint8Array, start: number): number | undefined {
  const end = start + 1 + name.length;
  let lengthAt = start;
  for (let at = start + 1; at <= end; at++) {
    const character = at === end ? dot : name.charCodeAt(at - start - 1);
    if (character > 0xff) return undefined;
    if (character !== dot) {
      target[at] = character;
      continue;
    }
    const length = at - lengthAt - 1;
    if (length === 0 || length > labelLengthMax) return undefined;
    target[lengthAt] = length;
    lengthAt = at;
  }
  target[end] = 0;
  return end + 1;
}

/** Adds the endings of the first name, which only a second name needs: most messages have one. */
function rememberEndings(memory: Map<string, number>): void {
  for (const [name, place] of [...memory]) {
    for (let dot = name.indexOf("."); dot !== -1; dot = name.indexOf(".", dot + 1)) {
      if (place + dot + 1 <= pointerMax) memory.set(name.slice(dot + 1), place + dot + 1);
    }
  }
}

const dot = 0x2e;

/** The two highest bits of a length say that it is a pointer. */
const pointer = 0xc0;
const pointerMax = 0x3fff;
const labelLengthMax = 63;
const nameLengthMax = 253;
