/** Ascending ranges of code points, both ends included. Strings on the wire have no surrogates, so a range may span them. */
export type CodePoints = readonly (readonly [first: number, last: number])[];

export const lastCodePoint = 0x10ffff;

/**
 * The characters that a class, an escape or a literal of JavaScript matches. JavaScript itself is asked, so `\s`, `\p{L}` and `[\b]`
 * mean in every language what they mean in the codec for TypeScript.
 */
export function codePointsOf(atom: string): CodePoints {
  const literal = atom.codePointAt(0) ?? 0;
  if (atom !== "." && atom === String.fromCodePoint(literal)) return isSurrogate(literal) ? [] : [[literal, literal]];
  let found = known.get(atom);
  if (found === undefined) {
    // An atom that names nothing beyond Latin-1 treats all higher characters alike, so testing the first of them is
    // enough.
    const isNarrow = atom !== "." && !/\\[pPsSu]|[^ -~]/.test(atom);
    if (!isNarrow) allCharacters ||= charactersUpTo(lastCodePoint);
    found = search(atom, isNarrow ? charactersUpTo(0x100) : allCharacters);
    if (isNarrow) found = found.map(([first, last]) => [first, last === 0x100 ? lastCodePoint : last]);
    known.set(atom, found);
  }
  return found;
}

/** All other characters. */
export function complementOf(ranges: CodePoints): CodePoints {
  const starts = [0, ...ranges.map(([, last]) => (last === 0xd7ff ? 0xe000 : last + 1))];
  return starts
    .map((start, index) => {
      const next = ranges[index]?.[0] ?? lastCodePoint + 1;
      return [start, next === 0xe000 ? 0xd7ff : next - 1] as const;
    })
    .filter(([first, last]) => first <= last);
}

function search(atom: string, characters: string): CodePoints {
  const ranges: [number, number][] = [];
  let end = -1;
  // The repetition is bounded, because an unbounded one would fill the stack of the engine.
  for (const { 0: run, index } of characters.matchAll(new RegExp(`(?:${atom}){1,4096}`, "gu"))) {
    const last = [...run.slice(-2)].at(-1)?.codePointAt(0) ?? 0;
    const before = ranges.at(-1);
    if (before !== undefined && index === end) before[1] = last;
    else ranges.push([run.codePointAt(0) ?? 0, last]);
    end = index + run.length;
  }
  return ranges;
}

function charactersUpTo(last: number): string {
  let text = "";
  for (let first = 0; first <= last; first += 0x800) {
    const length = Math.min(0x800, last + 1 - first);
    if (!isSurrogate(first)) text += String.fromCodePoint(...Array.from({ length }, (_, index) => first + index));
  }
  return text;
}

function isSurrogate(code: number): boolean {
  return code >= 0xd800 && code <= 0xdfff;
}

const known = new Map<string, CodePoints>();
let allCharacters = "";
