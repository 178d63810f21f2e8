/** The longest checks of the full run take turns, so that a night's run takes about two hours on two cores. */
import type { Check } from "./checks.ts";

/** Each long check runs once in this many nights. */
export const TURNS = 3;
const LONG_SECONDS = 300;
const DAY_MS = 24 * 60 * 60 * 1_000;

/** From 1 to `TURNS`. The turn changes at midnight in UTC. */
export function turnAt(timeMs: number): number {
  return (Math.floor(timeMs / DAY_MS) % TURNS) + 1;
}

/** All short checks, and the long ones of this turn, in their given order. A check without a time is new, and so is included. */
export function checksOfTurn(
  checks: readonly Check[],
  turn: number,
  times: Readonly<Record<string, number>>,
): readonly Check[] {
  const secondsOf = (name: string) => times[name] ?? 0;
  const long = checks.map(({ name }) => name).filter((name) => secondsOf(name) >= LONG_SECONDS);
  // They are dealt out by length, so the turns take about the same time. The names settle a tie on every machine alike.
  const dealt = long.toSorted().toSorted((first, second) => secondsOf(second) - secondsOf(first));
  const waiting = dealt.filter((_, index) => (index % TURNS) + 1 !== turn);
  return checks.filter(({ name }) => !waiting.includes(name));
}
