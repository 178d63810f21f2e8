/** What programs for 8c7fee1 do with the types of hawser/service: they wrap any service, and make contexts by hand. */
import {
  type CommandHandlers,
  type EventHandlers,
  type Handlers,
  type Indexes,
  type QueryHandlers,
  type ReadTables,
  type Section,
  type Service,
  type ServiceCommandContext,
  type ServiceContext,
  type ServiceDefinition,
  type ServiceQueryContext,
  type ServiceTypes,
  type ServiceWork,
  type ServiceWorkContext,
  service,
  type Table,
  type Tables,
  type Timer,
  type TimerHandlers,
  type WithSession,
  type WorkHandler,
  type WorkHandlers,
} from "hawser/service";
import type { Types as Stock } from "./generated/service.ts";

type Work<Types extends ServiceTypes> = Types["work"];

export function withFarewell<Types extends ServiceTypes>(
  definition: ServiceDefinition<Types>,
  handlers: Handlers<Types>,
): Service<Types> {
  return service(definition, { ...handlers, sessionEnded() {} });
}

export function command<Types extends ServiceTypes, Name extends keyof Types["commands"]>(
  handlers: CommandHandlers<Types>,
  name: Name,
  ask: Types["commands"][Name]["ask"],
  context: ServiceCommandContext<Types>,
): Types["commands"][Name]["answer"] {
  return handlers[name](ask, context);
}

export function query<Types extends ServiceTypes, Name extends keyof Types["queries"]>(
  handlers: QueryHandlers<Types>,
  name: Name,
  ask: Types["queries"][Name]["ask"],
  context: ServiceQueryContext<Types>,
): Types["queries"][Name]["answer"] {
  return handlers[name](ask, context);
}

export function withoutSends<Types extends ServiceTypes, Name extends keyof Types["commands"]>(
  handlers: CommandHandlers<Types>,
  name: Name,
): CommandHandlers<Types> {
  const quiet: CommandHandlers<Types>[Name] = (ask, { id, index, version, atUnixMs, tables, timers, work, session }) =>
    handlers[name](ask, { id, index, version, atUnixMs, tables, timers, work, session, send: () => false });
  return { ...handlers, [name]: quiet };
}

export function assembled<Types extends ServiceTypes>(
  calls: Section<"commands", CommandHandlers<Types>> & Section<"queries", QueryHandlers<Types>>,
  later: Section<"timers", TimerHandlers<Types>> & Section<"work", WorkHandlers<Types>>,
  events: EventHandlers<Types>,
): Handlers<Types> {
  return { ...calls, ...later, ...events };
}

export function fire<Types extends ServiceTypes, Name extends keyof Types["timers"]>(
  handlers: TimerHandlers<Types>,
  name: Name,
  key: Types["timers"][Name],
  context: ServiceContext<Types>,
): void {
  handlers[name](key, context);
}

export function end<Types extends ServiceTypes, Name extends keyof Work<Types>>(
  handlers: WorkHandlers<Types>,
  name: Name,
  { ask, answer }: Work<Types>[Name],
  context: ServiceWorkContext<Types> & WithSession,
): WorkHandler<Types, Work<Types>[Name]> {
  handlers[name].done(ask, answer, context);
  handlers[name].failed(ask, "no van", context);
  return handlers[name];
}

export function ignoring<Types extends ServiceTypes, Name extends keyof Work<Types>>(): WorkHandlers<Types>[Name] {
  return { attemptsMax: 1, done() {}, failed() {} };
}

export function withoutWork<Types extends ServiceTypes>(context: ServiceContext<Types>): ServiceContext<Types> {
  return { ...context, work: { add: () => 0, cancel: () => false } };
}

export function idleTimer<Types extends ServiceTypes, Name extends keyof Types["timers"]>(
  timer: Timer<Types["timers"][Name]>,
): ServiceContext<Types>["timers"][Name] {
  return timer;
}

export function withTimers<Types extends ServiceTypes>(
  context: ServiceContext<Types>,
  timers: { readonly [Name in keyof Types["timers"]]: Timer<Types["timers"][Name]> },
): ServiceContext<Types> {
  return { ...context, timers };
}

export function forQuery<Types extends ServiceTypes>(
  context: ServiceContext<Types> & WithSession,
): ServiceQueryContext<Types> {
  return context;
}

export function withIndexes<Types extends ServiceTypes, Name extends keyof Types["tables"]>(
  table: Table<Types["tables"][Name]["row"], Types["tables"][Name]["key"]>,
  indexes: Indexes<Types["tables"][Name]>,
): Tables<Types>[Name] {
  return { ...table, ...indexes };
}

export function clear<Types extends ServiceTypes, Name extends keyof Types["tables"]>(
  tables: Tables<Types>,
  name: Name,
  keyOf: (row: Types["tables"][Name]["row"]) => Types["tables"][Name]["key"],
): ReadTables<Types> {
  for (const row of tables[name].range()) tables[name].delete(...keyOf(row));
  return tables;
}

/** Takes the context of every service. */
export function rowCount({ tables }: Pick<ServiceContext<ServiceTypes>, "tables">): number {
  return Object.values(tables).reduce((sum, { size }) => sum + size, 0);
}

function emptyTable<Row, Key extends readonly unknown[]>(): Table<Row, Key> {
  return { size: 0, get: () => undefined, has: () => false, range: () => [], put() {}, delete: () => false };
}

const work: ServiceWork<Stock["work"]["Ship"]["ask"]> = { add: () => 1, cancel: () => true };

export const byHand: ServiceContext<Stock> = {
  id: 1,
  index: 1,
  version: 1,
  atUnixMs: 0,
  tables: {
    items: { ...emptyTable(), byCount: { range: () => [] } },
    oldLabels: emptyTable(),
    labels: emptyTable(),
    events: emptyTable(),
  },
  timers: { reminder: { set() {}, cancel: () => true } },
  work,
  send: () => true,
};

export function callByHand({ timers, work }: Handlers<Stock>, { session }: WithSession): void {
  const ended = { ...byHand, workId: 1, attempt: 1 };
  timers.reminder("apples", byHand);
  work.Ship.done({ type: "Ship", name: "apples" }, { type: "Shipped" }, { ...ended, session });
  work.Ship.failed({ type: "Ship", name: "apples" }, "no van", ended);
}
