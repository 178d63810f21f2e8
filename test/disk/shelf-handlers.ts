import type { Untyped } from "../support/short-project.ts";

function countPriced({ tables: { items } }: Untyped, price: number): number {
  try {
    return (
      items.byPrice?.range({ prefix: [price] }).length ??
      items.range().filter((item: Untyped) => item.euros === price).length
    );
  } catch {
    // The call must wait all the same.
    return -1;
  }
}

const note = (by: string, context: Untyped) => context.tables.notes.put({ by, count: countPriced(context, 1) });

export const shelfHandlers: Untyped = {
  budgets: { "queries.Priced": { bytesRead: 2 ** 30 } },
  commands: {
    Fill({ first, count, name }: Untyped, { tables }: Untyped) {
      for (let id = first; id < first + count; id++)
        tables.items.put({ id, euros: id % 7, kind: "Toy", name: `${name}${id}` });
    },
    Put({ id, price, label }: Untyped, context: Untyped) {
      context.tables.items.put({ id, euros: price, kind: "Book", name: label });
      if (label.includes("noted")) note(label, context);
      if (label.includes("undone")) throw new Error("undone");
    },
    Remove: ({ id }: Untyped, { tables }: Untyped) => void tables.items.delete(id),
    Note({ by }: Untyped, context: Untyped) {
      if (by === "timer") context.timers.later.set(context.id, context.atUnixMs);
      else if (by === "job") context.jobs.add({ type: "Work", id: context.id });
      else note(by, context);
    },
  },
  queries: {
    Priced: ({ price }: Untyped, context: Untyped) => ({ count: countPriced(context, price) }),
    Noted: ({ by }: Untyped, { tables }: Untyped) => ({ count: tables.notes.get(by)?.count ?? 0 }),
  },
  timers: { later: (_: Untyped, context: Untyped) => note("timer", context) },
  jobs: { Work: { failed() {}, done: (_job: Untyped, _result: Untyped, context: Untyped) => note("job", context) } },
};
