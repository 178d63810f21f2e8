import type { Bound, Index, Range, ReadTables } from "hawser/service";
import type { Types } from "../../examples/tickets/generated/service.ts";

/** Is only compiled, with and without `exactOptionalPropertyTypes`. */
export function bounds({ orders }: ReadTables<Types>, user: string | undefined, last: number | undefined): void {
  // @ts-expect-error A caller may have no user.
  orders.byUser.range({ prefix: [user] });
  // @ts-expect-error The first page has no last row.
  orders.byUser.range({ prefix: ["ann"], after: ["ann", last] });
  // @ts-expect-error The same holds for a key of one part.
  orders.range({ before: [last] });
  // @ts-expect-error And for each bound.
  orders.byUser.range({ from: [user, 1] });
  // @ts-expect-error And for each bound.
  orders.byUser.range({ to: [undefined] });
  // @ts-expect-error Without a user this would be no condition.
  orders.byUser.range({ prefix: user && [user] });
  // @ts-expect-error The key has two parts.
  orders.byUser.range({ prefix: ["ann", 1, 1] });

  const whole = ["ann", 1] as const;
  const bound: Bound<[string, number]> = last === undefined ? ["ann"] : ["ann", last];
  orders.byUser.range({ prefix: [], from: bound, to: whole, after: last === undefined ? undefined : ["ann", last] });
  page(orders.byUser, ["ann", 1]).concat(page(orders, undefined));
  const anyIndex: Index<object, unknown[]> = orders.byUser;
  anyIndex.range({ prefix: ["ann"] });
}

function page<Row, Key extends readonly unknown[]>(index: Index<Row, Key>, after: Key | undefined): Row[] {
  const range: Range<Key> = { after, from: [], limit: 20 };
  return index.range(range);
}
