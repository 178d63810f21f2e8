/**
 * Sorts positions by the texts at them, as `<` compares texts. The generator pauses after each part of the work, and yields
 * how many texts it has read since.
 *
 * A sort by comparisons reads each of a million texts twenty times, from all over the memory. This sort reads a text once
 * for each character that is needed to tell the text from the others.
 *
 * Source: McIlroy, Bostic and McIlroy 1993, radix sort from the most significant digit.
 */
export function* sortByText(positions: Uint32Array, texts: readonly string[]): Generator<number, void> {
  const codes = new Int32Array(positions.length);
  const moved = new Uint32Array(positions.length);
  /** The texts of a group are equal in their first `depth` characters. */
  const groups = [{ group: positions, depth: 0 }];
  for (let next = groups.pop(); next !== undefined; next = groups.pop()) {
    const { group } = next;
    const depth = group.length > GROUP_MIN ? sharedLength(group, texts, next.depth) : undefined;
    const ends = depth === undefined ? undefined : distribute(group, texts, depth, codes, moved);
    if (depth === undefined || ends === undefined) {
      compareAll(group, texts);
    } else {
      let start = 0;
      for (const end of ends) {
        if (end - start > 1) groups.push({ group: group.subarray(start, end), depth: depth + 1 });
        start = end;
      }
    }
    yield group.length;
  }
}

/** Returns the length of the common prefix of all texts, given that it is at least `known`. */
function sharedLength(group: Uint32Array, texts: readonly string[], known: number): number {
  const first = texts[group[0] as number] as string;
  let length = first.length;
  // Start at the end: if the texts are nearly in order, the last one differs most from the first, which ends the search
  // early.
  for (let at = group.length - 1; at > 0 && length > known; at--) {
    const text = texts[group[at] as number] as string;
    let same = known;
    while (same < length && text.charCodeAt(same) === first.charCodeAt(same)) same++;
    length = same;
  }
  return length;
}

/**
 * Sorts a group by one character, and returns where the texts with each code end. Does nothing if the texts are equal, or
 * if the codes lie so far apart that counting them would cost more than comparing the texts.
 */
function distribute(
  group: Uint32Array,
  texts: readonly string[],
  depth: number,
  codes: Int32Array,
  moved: Uint32Array,
): Uint32Array | undefined {
  let [lowest, highest] = [0xffff, ENDED];
  for (let at = 0; at < group.length; at++) {
    const text = texts[group[at] as number] as string;
    const code = depth < text.length ? text.charCodeAt(depth) : ENDED;
    codes[at] = code;
    if (code < lowest) lowest = code;
    if (code > highest) highest = code;
  }
  if (highest === lowest || highest - lowest > 16 * group.length) return undefined;
  const places = new Uint32Array(highest - lowest + 2);
  for (let at = 0; at < group.length; at++) (places[(codes[at] as number) - lowest + 1] as number)++;
  for (let at = 1; at < places.length; at++) (places[at] as number) += places[at - 1] as number;
  for (let at = 0; at < group.length; at++) {
    moved[(places[(codes[at] as number) - lowest] as number)++] = group[at] as number;
  }
  group.set(moved.subarray(0, group.length));
  return places;
}

function compareAll(group: Uint32Array, texts: readonly string[]): void {
  if (group.length > GROUP_MIN) {
    group.sort((one, other) => ((texts[one] as string) < (texts[other] as string) ? -1 : 1));
    return;
  }
  for (let at = 1; at < group.length; at++) {
    const position = group[at] as number;
    const text = texts[position] as string;
    let free = at;
    for (; free > 0 && text < (texts[group[free - 1] as number] as string); free--)
      group[free] = group[free - 1] as number;
    group[free] = position;
  }
}

/** A text that has ended comes before all that go on. */
const ENDED = -1;

/** Up to this size a sort by insertion is faster. */
const GROUP_MIN = 16;
