/**
 * Number of random attempts in a test. `HAWSER_EFFORT=2 npm test` makes twice as many. A normal run is short;
 * `npm run verify -- search` finds the rare faults.
 */
export function tries(count: number): number {
  return Math.ceil(count * factor);
}

/** Every fourth of many alike and slow cases, from the first. The weekly run takes all, by `HAWSER_EFFORT=4`. */
export function someOf<Case>(cases: readonly Case[]): readonly Case[] {
  return cases.filter((_, index) => index % Math.ceil(4 / factor) === 0);
}

const factor = Number(process.env["HAWSER_EFFORT"] ?? 1);
