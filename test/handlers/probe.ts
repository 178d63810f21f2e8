/** A service with a handler of every kind. A test chooses one of them, and says what it does. */

import { type Budget, type Random, type Service, service } from "hawser/service";
import { servingOlder } from "../../verify/shared/batched-migrations.ts";
import { type AnyTypes, type BuiltService, buildService } from "../support/build-service.ts";

export const built: BuiltService<AnyTypes<"items" | "marks" | "sources">> = await buildService(`
service: probe
caller: { name: string }
tables:
  items: { fields: { number: int, text: string }, key: number, indexes: { byText: text } }
  marks: { fields: { name: string }, key: name }
  sources: { fields: { name: string }, key: name }
timers: { ring: string }
commands:
  Fill: { args: { from: int, count: int, text: string } }
  Run: { returns: { text: string } }
  Mark: {}
  SetTimer: {}
  AddRivalJobs: {}
  AddJobs: { args: { fails: boolean, count: int } }
queries:
  Ask: { returns: { text: string } }
  Count: { returns: { items: int } }
jobs:
  Task: { args: { fails: boolean } }
`);

// biome-ignore lint/suspicious/noExplicitAny: the compiler does not know this schema.
export type Untyped = any;

export interface ProbeContext {
  readonly tables: Untyped;
  readonly random: Random;
  readonly atUnixMs: number;
}

export class Probe {
  /** The path of the handler that runs `action`. */
  path = "";
  action: (context: ProbeContext) => unknown = () => {};
  readonly #strictSince: number | undefined;
  readonly #budgets: Record<string, Budget>;

  /** `strictSince` only decides how a log before format 6 is applied. */
  constructor(strictSince: number | undefined, budgets: Record<string, Budget> = {}) {
    this.#strictSince = strictSince;
    this.#budgets = budgets;
  }

  /** Version 2 has a migration, and can still run version 1. */
  service(version: 1 | 2 = 2, oldestVersion = 1): Service {
    const at =
      (path: string, answer: (result: unknown, ...args: Untyped[]) => unknown = () => {}) =>
      (...args: Untyped[]) => {
        const result = this.path === path ? this.action(args.at(-1)) : undefined;
        return result instanceof Promise ? result : answer(result, ...args);
      };
    const allow = built.definition.flows.map(({ ask }) => [ask, at(`allow.${ask}`, () => true)]);
    const handlers = {
      budgets: Object.fromEntries(
        Object.entries(this.#budgets).filter(([path]) => version === 2 || !path.startsWith("migrations")),
      ),
      caller: at("caller", () => ({ name: "guest" })),
      tenantOf: at("tenantOf"),
      shareOf: at("shareOf"),
      allow: Object.fromEntries(allow),
      commands: { ...commands, Run: at("commands.Run", (text) => ({ type: "RunResult", text: String(text) })) },
      queries: {
        Ask: at("queries.Ask", (text) => ({ type: "AskResult", text: String(text) })),
        Count: (_: unknown, { tables }: ProbeContext) => ({ type: "CountResult", items: tables.items.size }),
      },
      timers: { ring: at("timers.ring") },
      changed: { marks: at("changed.marks") },
      jobs: {
        Task: {
          attemptsMax: 1,
          concurrency: 1,
          done: at("jobs.Task.done"),
          failed: at("jobs.Task.failed"),
          combine: at("jobs.Task.combine", (_, jobs) => jobs[0]),
          priority: at("jobs.Task.priority", () => 0),
        },
      },
      sessionCreated: at("sessionCreated"),
      sessionEnded: at("sessionEnded"),
      versionChanged: at("versionChanged"),
      migrations: version === 1 ? {} : { 2: { up: { sources: at("migrations.2.up.sources") }, down: {} } },
    };
    const strictSince = this.#strictSince;
    const definition = { ...built.definition, ...(strictSince && strictSince <= version && { strictSince }) };
    // The tests begin the upgrade themselves.
    return servingOlder(service(definition, handlers as never, { version, oldestVersion }));
  }
}

const commands = {
  Fill({ from, count, text }: Untyped, { tables }: Untyped) {
    for (let number = from; number < from + count; number++) tables.items.put({ number, text });
    tables.sources.put({ name: "only" });
    return { type: "FillResult" };
  },
  Mark(_: unknown, { tables, id }: Untyped) {
    tables.marks.put({ name: String(id) });
    return { type: "MarkResult" };
  },
  SetTimer(_: unknown, { timers, atUnixMs }: Untyped) {
    timers.ring.set("only", atUnixMs);
    return { type: "SetTimerResult" };
  },
  /** Only a job that must wait needs a priority. */
  AddRivalJobs(_: unknown, { jobs }: Untyped) {
    for (let added = 0; added < 2; added++) jobs.add({ type: "Task", fails: false });
    return { type: "AddRivalJobsResult" };
  },
  AddJobs({ fails, count }: Untyped, { jobs }: Untyped) {
    for (let added = 0; added < count; added++) jobs.inOrder("only", { type: "Task", fails });
    return { type: "AddJobsResult" };
  },
};
