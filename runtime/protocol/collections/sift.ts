/** How the items of a binary min-heap compare, and where each item remembers its position. */
export interface HeapRules<Item> {
  isBefore(one: Item, other: Item): boolean;
  setPosition(item: Item, position: number): void;
}

/**
 * Puts an item into the free position `from` of a heap, and moves the item up or down from there. Snapshots store items in
 * the order of their heaps, so these moves must never change.
 */
export function sift<Item>(heap: Item[], item: Item, from: number, rules: HeapRules<Item>): void {
  let position = from;
  while (position > 0) {
    const above = (position - 1) >> 1;
    if (!rules.isBefore(item, heap[above] as Item)) break;
    heap[position] = heap[above] as Item;
    rules.setPosition(heap[above] as Item, position);
    position = above;
  }
  for (let below = 2 * position + 1; below < heap.length; below = 2 * position + 1) {
    if (below + 1 < heap.length && rules.isBefore(heap[below + 1] as Item, heap[below] as Item)) below += 1;
    if (!rules.isBefore(heap[below] as Item, item)) break;
    heap[position] = heap[below] as Item;
    rules.setPosition(heap[below] as Item, position);
    position = below;
  }
  heap[position] = item;
  rules.setPosition(item, position);
}
