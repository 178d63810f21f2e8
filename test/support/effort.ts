/**
 * Number of random attempts in a test. `HAWSER_EFFORT=2 npm test` makes twice as many, as CI does. So a normal
 * test run is short, and CI still finds rare faults.
 */
export function tries(count: number): number {
  return Math.ceil(count * factor);
}

const factor = Number(process.env["HAWSER_EFFORT"] ?? 1);
