/**
 * Reads and writes short ASCII texts, which are the most frequent texts in a protocol. For them a call into the
 * JavaScript engine would cost too much.
 */

/** Up to this number of characters a text is read in one go. */
export const shortReadMax = 24;

/**
 * Reads the text in `bytes` from `start` to `end`, which has at most `shortReadMax` characters. Returns `undefined` if a
 * byte is not ASCII.
 */
export function readShortAscii(bytes: Uint8Array, start: number, end: number): string | undefined {
  const length = end - start;
  return length <= 8 ? readUpToEight(bytes, start, length) : readLonger(bytes, start, length);
}

/**
 * Reads up to eight characters. One call for several characters takes a third of the time of one call for each. The
 * lengths of texts vary, so the processor would mispredict the end of a loop each time; a single jump by length is
 * mispredicted only once.
 */
function readUpToEight(bytes: Uint8Array, at: number, length: number): string | undefined {
  switch (length) {
    case 0:
      return "";
    case 1: {
      const a = bytes[at] as number;
      return a > 0x7f ? undefined : String.fromCharCode(a);
    }
    case 2: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      return (a | b) > 0x7f ? undefined : String.fromCharCode(a, b);
    }
    case 3: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      const c = bytes[at + 2] as number;
      return (a | b | c) > 0x7f ? undefined : String.fromCharCode(a, b, c);
    }
    case 4: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      const c = bytes[at + 2] as number;
      const d = bytes[at + 3] as number;
      return (a | b | c | d) > 0x7f ? undefined : String.fromCharCode(a, b, c, d);
    }
    case 5: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      const c = bytes[at + 2] as number;
      const d = bytes[at + 3] as number;
      const e = bytes[at + 4] as number;
      return (a | b | c | d | e) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e);
    }
    case 6: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      const c = bytes[at + 2] as number;
      const d = bytes[at + 3] as number;
      const e = bytes[at + 4] as number;
      const f = bytes[at + 5] as number;
      return (a | b | c | d | e | f) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f);
    }
    case 7: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      const c = bytes[at + 2] as number;
      const d = bytes[at + 3] as number;
      const e = bytes[at + 4] as number;
      const f = bytes[at + 5] as number;
      const g = bytes[at + 6] as number;
      return (a | b | c | d | e | f | g) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g);
    }
    case 8: {
      const a = bytes[at] as number;
      const b = bytes[at + 1] as number;
      const c = bytes[at + 2] as number;
      const d = bytes[at + 3] as number;
      const e = bytes[at + 4] as number;
      const f = bytes[at + 5] as number;
      const g = bytes[at + 6] as number;
      const h = bytes[at + 7] as number;
      return (a | b | c | d | e | f | g | h) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h);
    }
    default:
      return undefined;
  }
}

/**
 * Reads 9 to 24 characters. One call for all of them takes half of the time of joined pieces. Each length has its own
 * exit, which the processor mispredicts only once.
 */
function readLonger(bytes: Uint8Array, at: number, length: number): string | undefined {
  const a = bytes[at] as number;
  const b = bytes[at + 1] as number;
  const c = bytes[at + 2] as number;
  const d = bytes[at + 3] as number;
  const e = bytes[at + 4] as number;
  const f = bytes[at + 5] as number;
  const g = bytes[at + 6] as number;
  const h = bytes[at + 7] as number;
  const i = bytes[at + 8] as number;
  let all = a | b | c | d | e | f | g | h | i;
  if (length === 9) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i);
  const j = bytes[at + 9] as number;
  all |= j;
  if (length === 10) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j);
  const k = bytes[at + 10] as number;
  all |= k;
  if (length === 11) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k);
  const l = bytes[at + 11] as number;
  all |= l;
  if (length === 12) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l);
  const m = bytes[at + 12] as number;
  all |= m;
  if (length === 13) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m);
  const n = bytes[at + 13] as number;
  all |= n;
  if (length === 14) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n);
  const o = bytes[at + 14] as number;
  all |= o;
  if (length === 15) return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o);
  const p = bytes[at + 15] as number;
  all |= p;
  if (length === 16)
    return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p);
  const q = bytes[at + 16] as number;
  all |= q;
  if (length === 17)
    return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q);
  const r = bytes[at + 17] as number;
  all |= r;
  if (length === 18)
    return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r);
  const s = bytes[at + 18] as number;
  all |= s;
  if (length === 19)
    return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s);
  const t = bytes[at + 19] as number;
  all |= t;
  if (length === 20)
    return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t);
  const u = bytes[at + 20] as number;
  all |= u;
  if (length === 21)
    return all > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u);
  const v = bytes[at + 21] as number;
  all |= v;
  if (length === 22)
    return all > 0x7f
      ? undefined
      : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v);
  const w = bytes[at + 22] as number;
  all |= w;
  if (length === 23)
    return all > 0x7f
      ? undefined
      : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w);
  const x = bytes[at + 23] as number;
  all |= x;
  return all > 0x7f
    ? undefined
    : String.fromCharCode(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x);
}

/** Up to this number of characters the text before a stop is read in one go. */
export const shortStoppedMax = 8;

/**
 * Reads the text before the next `stop`. Returns `undefined` if it has more than `shortStoppedMax` characters, or if a
 * byte is not ASCII.
 */
export function readShortStopped(bytes: Uint8Array, at: number, stop: number): string | undefined {
  const a = bytes[at] as number;
  if (a === stop) return "";
  const b = bytes[at + 1] as number;
  if (b === stop) return a > 0x7f ? undefined : String.fromCharCode(a);
  const c = bytes[at + 2] as number;
  if (c === stop) return (a | b) > 0x7f ? undefined : String.fromCharCode(a, b);
  const d = bytes[at + 3] as number;
  if (d === stop) return (a | b | c) > 0x7f ? undefined : String.fromCharCode(a, b, c);
  const e = bytes[at + 4] as number;
  if (e === stop) return (a | b | c | d) > 0x7f ? undefined : String.fromCharCode(a, b, c, d);
  const f = bytes[at + 5] as number;
  if (f === stop) return (a | b | c | d | e) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e);
  const g = bytes[at + 6] as number;
  if (g === stop) return (a | b | c | d | e | f) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f);
  const h = bytes[at + 7] as number;
  if (h === stop) return (a | b | c | d | e | f | g) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g);
  if (bytes[at + 8] === stop)
    return (a | b | c | d | e | f | g | h) > 0x7f ? undefined : String.fromCharCode(a, b, c, d, e, f, g, h);
  return undefined;
}

/** Writes `value` at `start` and returns the offset of its end. Returns `undefined` if a character is not ASCII. */
export function writeShortAscii(bytes: Uint8Array, start: number, value: string): number | undefined {
  for (let index = 0; index < value.length; index++) {
    const unit = value.charCodeAt(index);
    if (unit > 0x7f) return undefined;
    bytes[start + index] = unit;
  }
  return start + value.length;
}
