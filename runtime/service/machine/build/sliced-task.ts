/** A task that yields after each batch, so that a shell can run it in slices of time. */
export type SlicedTask<Result = void> = Generator<undefined, Result, undefined>;

export function* inBatches<Item>(items: Iterable<Item>, visit: (item: Item) => void): SlicedTask {
  let count = 0;
  for (const item of items) {
    visit(item);
    count += 1;
    if (count % BATCH_ITEMS === 0) yield;
  }
}

export function runAtOnce(task: SlicedTask): void {
  while (task.next().done !== true);
}

/** Few, because an item may call the application's code. */
export const BATCH_ITEMS = 50;
