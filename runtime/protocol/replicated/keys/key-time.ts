/**
 * An idempotency key with a prefix like `hawser-ttl-120s:` asks to be stored only that long. The time is part of the
 * key's text, so it passes through every transport and proxy, and is the same in each retry. A leader of an earlier
 * release treats such a key like any other.
 */

/** How long a leader keeps a key, if its `idempotencyKeptMs` is `keptMs`. */
export function keptMsOf(name: string, keptMs: number): number {
  const seconds = askedSecondsOf(name);
  return seconds === undefined ? keptMs : Math.min(1_000 * seconds, Math.max(keptMs, GRANTED_MS));
}

export function askedSecondsOf(name: string): number | undefined {
  return name.startsWith(PREFIX) && TIME_PREFIX.test(name) ? Number.parseInt(name.slice(PREFIX.length), 10) : undefined;
}

const PREFIX = "hawser-ttl-";
export const TIME_PREFIX: RegExp = /^hawser-ttl-[1-9]\d{0,8}s:/;
/**
 * Every server grants this much retention time, because the clients of `hawser init` rely on it without knowing the server's
 * settings.
 */
const GRANTED_MS = 120_000;
