/** The seed that `HAWSER_SEED` gives, or a random one. It repeats what a test leaves to chance. */
export function anySeed(): number {
  return Number(process.env["HAWSER_SEED"] ?? Math.floor(Math.random() * 2 ** 31));
}
