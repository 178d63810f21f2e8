/**
 * Number of random attempts in a test. `HAWSER_EFFORT=2 npm test` makes twice as many. A normal run is short;
 * `npm run verify -- search` finds the rare faults.
 */
export function tries(count: number): number {
  return Math.ceil(count * factor);
}

const factor = Number(process.env["HAWSER_EFFORT"] ?? 1);
