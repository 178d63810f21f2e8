/** Returns a function that gives whole numbers from 0 to below its argument. The same seed, above 0, gives the same ones. */
export function randomNumbers(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % below;
  };
}
