/** A task that yields after each batch, so that a shell can run it in slices of time. */
export type Work<Result = void> = Generator<undefined, Result, undefined>;

export function* inBatches<Item>(items: Iterable<Item>, visit: (item: Item) => void): Work {
  let count = 0;
  for (const item of items) {
    visit(item);
    count += 1;
    if (count % BATCH_ITEMS === 0) yield;
  }
}

export function runAtOnce(work: Work): void {
  while (work.next().done !== true);
}

/** Few, because an item may call the application's code. */
export const BATCH_ITEMS = 50;
