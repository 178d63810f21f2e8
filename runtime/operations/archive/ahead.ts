/** Yields the results in order, while the next `count` are being loaded. */
export async function* ahead<Item, Result>(
  items: Iterable<Item>,
  count: number,
  load: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const loading: Promise<Result>[] = [];
  for (const item of items) {
    const result = load(item);
    // Prevents an unhandled rejection. The failure is thrown later, when this result is awaited.
    result.catch(() => {});
    loading.push(result);
    if (loading.length > count) yield await (loading.shift() as Promise<Result>);
  }
  for (const result of loading) yield await result;
}
