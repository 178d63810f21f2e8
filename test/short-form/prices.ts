/** A service whose every kind of handler reads the price of item 1, and releases that change where that price is. */
import { testService } from "hawser/testing";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

const ITEMS = "items: { row: Item, fields: { id: id, euros: int, parts: list<Part> } }";

const schema = `service: prices
caller: { kind: string }
types:
  Part: { fields: { name: string } }
  Mark: { fields: { kind: string, cents: int } }
tables:
  ${ITEMS}
  seen: { fields: { kind: string, cents: int }, key: kind }
  triggers: { fields: { id: id } }
timers: { later: id }
commands: { Do: { args: { kind: string } } }
queries:
  Price: { args: { kind: string }, returns: { cents: int } }
  Marks: { pages: Mark }
jobs: { Work: { args: { id: id } } }
`;

export const CENTS = 2000;

export interface Change {
  readonly edits: readonly string[];
  readonly migrations: Untyped;
  /** Commands and events must check `context.version` themselves. */
  readonly onlyAdds?: true;
  price(tables: Untyped): number;
}

const NEW_CENTS = "cents: { type: int, was: null, fallback: 0 }";
const declared = (migrations = "fill: items") => ["timers:", `migrations: { ${migrations} }\ntimers:`];
const fill = {
  up: (row: Untyped) => ({ ...row, cents: row.euros * 100 }),
  down: ({ cents, ...row }: Untyped) => ({ ...row, euros: cents / 100 }),
};
const PRICES = "prices: { was: null, row: Cost, fields: { id: id, cents: int } }";
const withEuros = (row: object, { cents }: Untyped) => ({ ...row, euros: cents / 100 });
const inPrices = (isMoved: boolean) => ({
  migrations: {
    fill: {
      up(row: Untyped, { tables }: Untyped) {
        tables.prices.put({ id: row.id, cents: row.euros * 100 });
        // A row that stays in its table confirms that it may lose the field.
        return isMoved ? undefined : row;
      },
      down: isMoved ? () => {} : (row: Untyped, { before }: Untyped) => withEuros(row, before.prices.get(row.id)),
    },
    back: {
      down(price: Untyped, { tables }: Untyped) {
        if (isMoved) tables.items.put(withEuros({ id: price.id, parts: [] }, price));
      },
    },
  },
  price: (tables: Untyped) => tables.prices.get(1)?.cents ?? 0,
});

export const changes: Readonly<Record<string, Change>> = {
  "a replaced field": {
    edits: ["euros: int", NEW_CENTS, ...declared()],
    migrations: { fill },
    price: (tables) => tables.items.get(1).cents,
  },
  "an index on a replaced field": {
    edits: ["euros: int", NEW_CENTS, "list<Part> }", "list<Part> }, indexes: { byCents: cents }", ...declared()],
    migrations: { fill },
    price: (tables) => (tables.items.byCents.count({ prefix: [CENTS] }) > 0 ? CENTS : 0),
  },
  "a field that moves into a list": {
    edits: ["euros: int, ", "", "name: string", `name: string, ${NEW_CENTS}`, ...declared()],
    migrations: {
      fill: {
        up: ({ id, euros }: Untyped) => ({ id, parts: [{ name: "all", cents: euros * 100 }] }),
        down: ({ id, parts }: Untyped) => ({ id, euros: parts[0].cents / 100, parts: [{ name: "all" }] }),
      },
    },
    price: (tables) => [...tables.items.iterate({ limit: 1 })][0].parts[0].cents,
  },
  "a moved table": { edits: [ITEMS, PRICES, ...declared("fill: items, back: prices")], ...inPrices(true) },
  "a field that moves to a new table": {
    edits: [ITEMS, `${ITEMS}\n  ${PRICES}`, "euros: int, ", "", ...declared("fill: items, back: prices")],
    ...inPrices(false),
  },
  "a filled field": {
    edits: ["euros: int", "euros: int, cents: int?", ...declared()],
    migrations: { fill },
    onlyAdds: true,
    price: (tables) => ({ ...tables.items.range({ limit: 1 })[0] }).cents ?? 0,
  },
  "a filled table": {
    edits: [ITEMS, `${ITEMS}\n  ${PRICES}`, ...declared("fill: items, back: prices")],
    onlyAdds: true,
    ...inPrices(false),
  },
};

export async function buildOf({ edits }: Change): Promise<Build & { readonly notes: string }> {
  const project = await Project.released(schema);
  const notes = await project.edit(...edits).release();
  return { ...(await project.build()), notes };
}

export function handlersOf(change: Change): Untyped {
  // A handler that catches the refusal must fail all the same.
  const price = ({ tables }: Untyped) => {
    try {
      return change.price(tables);
    } catch {
      return 0;
    }
  };
  const note = (kind: string, context: Untyped) => {
    const usesOldField = change.onlyAdds && context.version < 2 && kind !== "changed";
    context.tables.seen.put({ kind, cents: usesOldField ? context.tables.items.get(1).euros * 100 : price(context) });
  };
  const rule = (_: Untyped, { kind }: Untyped, context: Untyped) => kind !== "rule" || price(context) === CENTS;
  return {
    migrations: change.migrations,
    caller: (claims: Untyped, context: Untyped) => (rule(claims, claims, context) ? claims : undefined),
    allow: { Do: rule, Price: rule, Marks: () => true, Work: () => true },
    commands: {
      Do({ kind }: Untyped, context: Untyped) {
        const { tables, timers, jobs, id, atUnixMs } = context;
        if (kind === "command") note(kind, context);
        if (kind === "changed") tables.triggers.put({ id });
        if (kind === "timer") timers.later.set(id, atUnixMs + 1);
        if (kind === "job") jobs.add({ type: "Work", id });
      },
    },
    queries: {
      Price: ({ kind }: Untyped, context: Untyped) => ({ cents: kind === "rule" ? CENTS : price(context) }),
      Marks: (request: Untyped, context: Untyped) =>
        context.tables.seen.page(request, { prefix: ["total"], filter: () => price(context) === CENTS }),
    },
    changed: { triggers: (_: Untyped, context: Untyped) => note("changed", context) },
    timers: { later: (_: Untyped, context: Untyped) => note("timer", context) },
    jobs: {
      Work: {
        attemptsMax: 1,
        done: (_: Untyped, __: Untyped, context: Untyped) => note("done", context),
        failed: (_: Untyped, __: Untyped, context: Untyped) => note("failed", context),
      },
    },
    sessionCreated: ({ user }: Untyped, context: Untyped) => user === "sessionCreated" && note(user, context),
    sessionEnded: ({ user }: Untyped, _: Untyped, context: Untyped) => user === "sessionEnded" && note(user, context),
  };
}

export const ITEM_COUNT = 6;

/** The second release's code while the first release is active. A migration takes one entry for each row. */
export function beforeUpgrade(
  build: Build,
  handlers: object,
  adapt: (code: Untyped) => Untyped = (code) => code,
): Promise<Untyped> {
  const items = Array.from({ length: ITEM_COUNT }, (_, at) => ({ id: at + 1, euros: 20, parts: [{ name: "all" }] }));
  const rows = { items, seen: [{ kind: "total", cents: CENTS * ITEM_COUNT }] };
  const options = { version: 1, rows, limits: { rowsRewrittenPerEntryMax: 1 }, expectedErrors: /stalls/ };
  const make = (): Untyped => adapt(build.service(handlers, { upgrade: "manual" }));
  const { clientCodec, definition } = make();
  // Both releases can read the results of an old worker.
  const encode = (result: object) => definition.codecs.workResult.encode(result, 1);
  return testService(make, {
    ...options,
    codec: { ...clientCodec, workResult: { ...clientCodec.workResult, encode } },
  });
}
