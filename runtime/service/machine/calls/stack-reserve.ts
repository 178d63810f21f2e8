/**
 * Overflows the stack now, if little of it is left. An endless recursion that writes rows would otherwise overflow it in the
 * middle of a write, at another place on each member. Half a write cannot be undone, so the members would diverge.
 */
export function checkStackReserve(): void {
  Reflect.apply(ignore, undefined, RESERVE);
}

/** The check takes some microseconds, so a call makes it only once in this many writes. */
export const WRITES_PER_STACK_CHECK = 16;

function ignore(): void {}

/** As arguments these take 96 KiB of the stack. V8 needs 40 to compile a function, and the rest lasts until the next check. */
const RESERVE: readonly number[] = Array.from({ length: 12 * 1_024 }, () => 0);
