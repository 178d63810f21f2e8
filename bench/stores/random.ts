/** Returns a function that gives whole numbers from 0 to below its argument. The same seed, above 0, gives the same ones. */
export function randomNumbers(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 48_271) % MODULUS;
    return state % below;
  };
}

/** Returns a function that gives the numbers from 0 to below `count`, each in proportion to 1 / (number + 1) ** exponent. */
export function zipfNumbers(count: number, exponent: number, seed: number): () => number {
  const random = randomNumbers(seed);
  if (exponent === 0) return () => random(count);
  const sums = new Float64Array(count);
  for (let at = 0; at < count; at++) sums[at] = (sums[at - 1] ?? 0) + (at + 1) ** -exponent;
  return () => {
    const drawn = (random(MODULUS) / MODULUS) * sums[count - 1]!;
    let low = 0;
    for (let high = count - 1; low < high;) {
      const middle = (low + high) >> 1;
      if (sums[middle]! < drawn) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}

const MODULUS = 2_147_483_647;
