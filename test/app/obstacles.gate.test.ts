import { asCaller } from "hawser/run";
import { UnavailableError } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { altered } from "../support/altered-engine.ts";
import { newDirectory } from "../support/directories.ts";
import { HeldBuild } from "../support/held-build.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { Barrier, type StageOptions, start } from "./stage.ts";

const SORTS = ["client", "job", "http", "route as its caller", "route"] as const;
type Sort = (typeof SORTS)[number];

/** The call is answered once the obstacle is gone. */
const WAITS = "waits";
const MIGRATING = { status: 503, code: "ERR_MIGRATING" };
const LOCKED: Obstacle["outcomes"] = {
  client: WAITS,
  job: WAITS,
  http: MIGRATING,
  "route as its caller": MIGRATING,
  route: MIGRATING,
};
const FULL = { code: "ERR_INVALID_REQUEST", limit: "tablesBytesMax" };
const KEYS_FULL = { code: "ERR_IDEMPOTENCY_KEYS_FULL" };

interface Obstacle {
  readonly name: string;
  /** Changes the schema for the second release, as pairs of a text and its replacement. */
  readonly edits?: readonly string[];
  readonly options?: StageOptions;
  /** Afterwards the command `Order` meets the obstacle. */
  raise?(shop: Shop, callers: readonly Call[]): unknown;
  lift?(shop: Shop): unknown;
  /** What other callers can still do. */
  readonly stillOpen: "Pay" | "Paid";
  readonly outcomes: Readonly<Record<Sort, object | typeof WAITS>>;
}

const LOCKED_TABLE: Obstacle = {
  name: "a locked table",
  edits: ["commands:", "migrations: { touch: orders }\ncommands:"],
  raise: ({ server }) => expect(server.upgrade()).rejects.toThrow("a bug"),
  async lift({ server, faults }) {
    faults.stallsMigration = false;
    const names = Array.from(server.inspect()?.timers() ?? [], ({ name }) => name);
    await server.order({ type: "ChangeTimers", action: "Retry", names }, "ann");
  },
  stillOpen: "Pay",
  outcomes: LOCKED,
};

const FULL_STORE: Obstacle = {
  name: "a full store",
  raise: ({ faults }) => Object.assign(faults, { isStoreFull: true }),
  lift: ({ faults }) => Object.assign(faults, { isStoreFull: false }),
  stillOpen: "Paid",
  outcomes: { client: WAITS, job: WAITS, http: WAITS, "route as its caller": WAITS, route: WAITS },
};

const OBSTACLES: readonly Obstacle[] = [
  LOCKED_TABLE,
  {
    name: "an unbuilt index",
    edits: ["price: int }", "price: int }, indexes: { byPrice: price }"],
    lift: ({ heldBuild }) => Object.assign(heldBuild, { isHeld: false }),
    stillOpen: "Pay",
    outcomes: LOCKED,
  },
  FULL_STORE,
  {
    name: "full tables",
    options: { stateStorage: "memory", limits: { tablesBytesMax: 100 } },
    stillOpen: "Pay",
    outcomes: {
      client: FULL,
      job: FULL,
      http: { ...FULL, status: 409 },
      "route as its caller": { ...FULL, status: 409 },
      route: { ...FULL, status: 503 },
    },
  },
  {
    name: "the quota of idempotency keys",
    options: { stateStorage: "memory", limits: { idempotencyKeysBytesMax: 20_000 } },
    async raise(_, callers) {
      for (const call of callers) while ((await call("Order")) === "ok");
    },
    stillOpen: "Pay",
    outcomes: {
      client: KEYS_FULL,
      job: KEYS_FULL,
      http: { ...KEYS_FULL, status: 429 },
      "route as its caller": { ...KEYS_FULL, status: 429 },
      route: { ...KEYS_FULL, status: 503 },
    },
  },
];

test.each(OBSTACLES)("$name", async (obstacle) => {
  // No time limit frees a caller that waits behind another.
  useLimits({ httpCallTimeoutMs: FOR_EVER_MS, httpRouteTimeoutMs: FOR_EVER_MS });
  const shop = await openShop(obstacle);
  const callers = await Promise.all(SORTS.map((sort) => shop.caller(sort, `first-${SORTS.indexOf(sort)}`)));
  const others = await Promise.all(SORTS.map((sort) => shop.caller(sort, `second-${SORTS.indexOf(sort)}`)));
  for (const call of [...callers, ...others]) expect(await call("Pay")).toBe("ok");
  await obstacle.raise?.(shop, callers);

  const seen: Record<string, unknown> = Object.fromEntries(SORTS.map((sort) => [sort, WAITS]));
  const orders = SORTS.map(async (sort, at) => {
    seen[sort] = await callers[at]?.("Order");
  });
  await Promise.all(orders.filter((_, at) => obstacle.outcomes[SORTS[at] as Sort] !== WAITS));
  // The calls that wait have met the obstacle when the store has refused them, or the handler has run for the sessions of the
  // client, the job, the API and the routes.
  await until(() => obstacle.lift === undefined || shop.faults.refusedWrites > 0 || shop.orderingSessions.size === 4);
  for (const call of others) expect(await call(obstacle.stillOpen)).toBe("ok");
  expect(seen).toMatchObject(obstacle.outcomes);

  await obstacle.lift?.(shop);
  await Promise.all(orders);
  for (const sort of SORTS) if (obstacle.outcomes[sort] === WAITS) expect(seen[sort], sort).toBe("ok");
});

test("a job outlasts a locked table in one attempt, and its commands keep their order", async () => {
  useLimits({ httpCallTimeoutMs: FOR_EVER_MS });
  const attempts: number[] = [];
  const Work = async (_: unknown, { client, attempt }: Untyped) => {
    await Promise.all([client.order(), client.pay(), client.order()]);
    attempts.push(attempt);
  };
  const shop = await openShop({ ...LOCKED_TABLE, options: { jobs: { Work } as Untyped } });
  await LOCKED_TABLE.raise?.(shop, []);
  await (await shop.caller("client", "ann"))("Start");
  await until(() => shop.commands.length > 2);
  expect(new Set(shop.commands)).toEqual(new Set(["Order"]));
  await LOCKED_TABLE.lift?.(shop);
  await until(() => attempts.length > 0);
  expect([attempts, shop.commands.slice(-3)]).toEqual([[1], ["Order", "Pay", "Order"]]);
});

test.each([
  { obstacle: LOCKED_TABLE, call: "Ordered", cause: { code: "ERR_MIGRATING" } },
  { obstacle: FULL_STORE, call: "Order", cause: { code: "ERR_OVERLOADED", limit: "storage" } },
])("a route names $obstacle.name as the API does when its time is over", async ({ obstacle, call, cause }) => {
  useLimits({ httpCallTimeoutMs: 1_000 });
  const shop = await openShop(obstacle);
  const callers = await Promise.all(SORTS.slice(2).map((sort) => shop.caller(sort, "ann")));
  for (const each of callers) await expect.poll(() => each("Pay")).toBe("ok");
  await obstacle.raise?.(shop, []);
  await Promise.all(callers.map((each) => expect.poll(() => each(call)).toMatchObject(cause)));
  await obstacle.lift?.(shop);
});

/** Enough rows for an index to be built in the background, and for a migration of several entries. */
const ROW_COUNT = 700;
const FOR_EVER_MS = 3_600_000;
const SCHEMA = `service: shop
caller: { role: Role }
types: { Role: { enum: [User, System] } }
tables:
  orders: { fields: { id: id, price: int } }
  payments: { fields: { id: id } }
commands: { Fill: {}, Order: {}, Pay: {}, Start: {} }
queries:
  Ordered: { returns: { count: int } }
  Paid: { returns: { count: int } }
jobs: { Work: {} }
`;

/** Makes a call, and resolves with `ok` or with what tells its failure apart. Only `Order` has an idempotency key. */
type Call = (name: string) => Promise<unknown>;
type Shop = Awaited<ReturnType<typeof openShop>>;

/** Stores orders with the first release, and starts the second. */
async function openShop({ edits, options }: Obstacle) {
  const project = await Project.released(SCHEMA);
  const first = await project.build();
  if (edits !== undefined) await project.edit(...edits).release();
  const second = edits === undefined ? first : await project.build();
  const faults = { stallsMigration: true, isStoreFull: false, refusedWrites: 0 };
  const commands: string[] = [];
  const orderingSessions = new Set<string>();
  const directory = newDirectory();
  const common = { api: first.api, stateStorage: "disk", jobs: undefined } as const;

  const handlers = handlersOf(commands, orderingSessions);
  const filling = await start({ ...common, stateMachine: first.service(handlers), engine: lmdbEngine({ directory }) });
  await byHttp(`${filling.url}/commands/Fill`, "ann", "Fill");
  await filling.stop();

  const migrations = project.read().includes("migrations") ? { migrations: { touch: stallingStep(faults) } } : {};
  // Only a migration that 0.5.0 has begun locks a table.
  const code = second.service({ ...handlers, ...migrations }, { upgrade: "manual" });
  const heldBuild = new HeldBuild("migrations" in migrations ? withBatchedMigrations(code) : code);
  const engine = lmdbEngine({ directory });
  const propose: typeof engine.propose = (...parameters) => {
    if (!faults.isStoreFull) return engine.propose(...parameters);
    faults.refusedWrites += 1;
    return Promise.reject(new UnavailableError("the disk is full", { isStorageFull: true }));
  };
  const app = new HeldApp();
  const stage = await start({
    ...common,
    ...heldBuild.options,
    ...app.options,
    api: second.api,
    engine: altered(engine, { propose }),
    limits: { migrationWaitMaxMs: FOR_EVER_MS },
    ...options,
  });
  onTestFinished(app.release);
  const caller = (sort: Sort, user: string) => callerOf(sort, user, stage.url, second, app);
  return { server: stage.server, faults, heldBuild, commands, orderingSessions, caller };
}

function handlersOf(commands: string[], orderingSessions: Set<string>): Untyped {
  const names = ["Fill", "Order", "Pay", "Start", "Ordered", "Paid", "Work"];
  return {
    allow: Object.fromEntries(names.map((name) => [name, () => true])),
    commands: {
      Fill(_: unknown, { tables }: Untyped) {
        for (let id = 1; id <= ROW_COUNT; id++) tables.orders.put({ id: 1_000_000 + id, price: id });
      },
      Order(_: unknown, { tables, id, session }: Untyped) {
        commands.push("Order");
        orderingSessions.add(session.sessionId);
        tables.orders.put({ id, price: tables.orders.byPrice?.range({ prefix: [1] }).length ?? 0 });
      },
      Pay: () => void commands.push("Pay"),
      Start: (_: unknown, { jobs }: Untyped) => void jobs.add({ type: "Work" }),
    },
    queries: {
      Ordered: (_: unknown, { tables }: Untyped) => ({ count: tables.orders.size }),
      Paid: (_: unknown, { tables }: Untyped) => ({ count: tables.payments.size }),
    },
    jobs: { Work: {} },
  };
}

/** Fails after its first entry. The dry run has all rows in one entry, so it passes. */
function stallingStep(faults: { readonly stallsMigration: boolean }) {
  let firstIndex = 0;
  return (row: Untyped, { index }: Untyped) => {
    if (row.price === 1) firstIndex = index;
    if (index > firstIndex && faults.stallsMigration) throw new Error("a bug");
    return { ...row, price: row.price + 1 };
  };
}

/** Routes that make the call in their path, and jobs that run until the test ends and leave their client to it. */
class HeldApp {
  readonly clientsOfJobs: Untyped[] = [];
  readonly #barrier = new Barrier();
  readonly release = () => this.#barrier.open();
  readonly options: Untyped = {
    jobs: {
      Work: (_: unknown, attempt: Untyped) => {
        this.clientsOfJobs.push(attempt.client);
        return this.#barrier.wait(attempt, {});
      },
    },
    routes: {
      "public /route/*": async (request: Request, { client }: Untyped) => Response.json(await callAt(request, client)),
      "public /caller/*": async (request: Request) => Response.json(await callAt(request, await asCaller(request))),
    },
  };
}

async function callerOf(sort: Sort, user: string, url: string, build: Build, app: HeldApp): Promise<Call> {
  if (sort === "route") return (name) => byHttp(`${url}/route/${name}`, user, name);
  if (sort === "route as its caller") return (name) => byHttp(`${url}/caller/${name}`, user, name);
  if (sort === "http") return (name) => byHttp(`${url}/${isQuery(name) ? "queries" : "commands"}/${name}`, user, name);
  let client = await build.connect(url, { token: user, requestTimeoutMs: FOR_EVER_MS });
  onTestFinished(client.$close);
  if (sort === "job") {
    await client.start();
    await until(() => app.clientsOfJobs.length > 0);
    client = app.clientsOfJobs.pop();
  }
  return (name) =>
    callOf(client, name).then(
      () => "ok",
      ({ code, limit }) => ({ code, limit }),
    );
}

async function byHttp(url: string, user: string, name: string): Promise<unknown> {
  const headers = { authorization: `Bearer ${user}`, ...(name === "Order" && { "idempotency-key": newKey() }) };
  const answer = await fetch(url, { method: "POST", headers });
  const body = await answer.json();
  return answer.ok ? "ok" : body;
}

function callAt({ url }: Request, client: Untyped): Promise<unknown> {
  return callOf(client, url.slice(url.lastIndexOf("/") + 1));
}

function callOf(client: Untyped, name: string): Promise<unknown> {
  return client[name.toLowerCase()]({}, name === "Order" ? { idempotencyKey: newKey() } : {});
}

const isQuery = (name: string) => name === "Ordered" || name === "Paid";
let keyCount = 0;
const newKey = () => `${++keyCount}`.padStart(8, "0");
