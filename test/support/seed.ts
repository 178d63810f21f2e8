/**
 * The seed of everything that a test leaves to chance. It is fixed, so a second run does the same. `HAWSER_SEED` gives
 * another one, as `npm run verify -- search` does.
 */
export function anySeed(): number {
  return Number(process.env["HAWSER_SEED"] ?? 1);
}
