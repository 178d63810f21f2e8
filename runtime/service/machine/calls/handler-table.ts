import type {
  CallSupervisor,
  CallWatcher,
  HandlerKind,
  HandlerName,
  TableUse,
} from "../../../protocol/replicated/call-watcher.ts";
import { checkKeys } from "../../../shared/shell/check-options.ts";
import type { ServiceDefinition } from "../definition.ts";
import { type Budget, completeBudget, DEFAULT_BUDGET } from "./budget.ts";
import { HandlerOrigin } from "./handler-origin.ts";
import { RecentCalls } from "./recent-calls.ts";

/** A place among a service's handlers. Only `HandlerRunner` calls the function that is there. */
export interface Handler extends HandlerName {
  readonly budget: TableUse;
  readonly origin: HandlerOrigin;
  /** Whether a call has given the same result twice in this process; see first-calls.ts. */
  isRepeatable: boolean;
  /** The object with the function. It is looked up for each call, because a test may replace handlers later. */
  holder(): Section | undefined;
}

/** The handlers as a program has given them, or a part of them. */
export interface Section {
  readonly [name: string]: Section | undefined;
}

type ByName = ReadonlyMap<string, Handler>;

/** Names every function that a service's own code can have, and gives each its budget. */
export class HandlerTable {
  supervisor: CallSupervisor | undefined;
  /** Whether one of the handlers is running. */
  isCalling = false;
  readonly all: Handler[] = [];
  readonly watchers: CallWatcher[] = [];
  readonly recent: RecentCalls = new RecentCalls();
  readonly commands: ByName;
  readonly queries: ByName;
  readonly allow: ByName;
  readonly timers: ByName;
  readonly changed: ByName;
  /** These four are by job type. */
  readonly done: ByName;
  readonly failed: ByName;
  readonly combine: ByName;
  readonly priority: ByName;
  readonly caller: Handler;
  readonly tenantOf: Handler;
  readonly shareOf: Handler;
  readonly sessionCreated: Handler;
  readonly sessionEnded: Handler;
  readonly versionChanged: Handler;
  /** By conversion, and then by direction. */
  readonly conversions: Map<string, ByName> = new Map();
  readonly #steps = new Map<string, Handler>();
  readonly #given: Section;
  readonly #budgets: Readonly<Record<string, Budget | undefined>>;

  /** Throws `InvalidArgumentError` for a wrong budget. */
  constructor(definition: ServiceDefinition, handlers: object) {
    const { flows, timers, tables, conversions } = definition;
    const given = handlers as Section;
    const asks = (kind: string) => flows.filter((flow) => flow.kind === kind).map(({ ask }) => ask);
    const nameOf = ({ name }: { readonly name: string }) => name;
    const single = (kind: HandlerKind, name: string) => this.#add(kind, name, name, () => given);
    this.#given = given;
    this.#budgets = Reflect.get(handlers, "budgets") ?? {};
    this.commands = this.#addSection("command", "commands", asks("command"));
    this.queries = this.#addSection("query", "queries", asks("query"));
    this.allow = this.#addSection("rule", "allow", [...asks("command"), ...asks("query"), ...asks("work")]);
    this.timers = this.#addSection("timer", "timers", timers.map(nameOf));
    this.changed = this.#addSection("changed", "changed", tables.map(nameOf));
    this.done = this.#addForJobs("jobResult", "done", asks("work"));
    this.failed = this.#addForJobs("jobResult", "failed", asks("work"));
    this.combine = this.#addForJobs("jobOption", "combine", asks("work"));
    this.priority = this.#addForJobs("jobOption", "priority", asks("work"));
    this.caller = single("rule", "caller");
    this.tenantOf = single("rule", "tenantOf");
    this.shareOf = single("rule", "shareOf");
    this.sessionCreated = single("session", "sessionCreated");
    this.sessionEnded = single("session", "sessionEnded");
    this.versionChanged = single("migration", "versionChanged");
    this.#addSteps();
    for (const [name, pair] of Object.entries<object>(conversions?.handlers ?? {})) {
      const handlerOf = (way: string) =>
        this.#add("conversion", `conversions.${name}.${way}`, way, () => pair as Section);
      this.conversions.set(name, new Map(Object.keys(pair).map((way) => [way, handlerOf(way)])));
    }
    const paths = this.all.map(({ path }) => path);
    checkKeys(this.#budgets, paths, "budgets");
  }

  step(version: number, way: "up" | "down", table: string): Handler | undefined {
    return this.#steps.get(`migrations.${version}.${way}.${table}`);
  }

  traitsOf(step: Handler): StepTraits {
    return stepTraits.get(Object(step.holder()?.[step.name])) ?? {};
  }

  /** The steps of migrations stay, because they are bound to their own service. */
  takeFunctionsOf({ all }: HandlerTable): void {
    for (const { number, kind, holder } of all) if (kind !== "migration") (this.all[number] as Handler).holder = holder;
  }

  #addSection(kind: HandlerKind, section: string, names: readonly string[]): ByName {
    const holder = () => this.#given[section];
    return new Map(names.map((name) => [name, this.#add(kind, `${section}.${name}`, name, holder)]));
  }

  #addForJobs(kind: HandlerKind, name: string, jobTypes: readonly string[]): ByName {
    const handlerOf = (type: string) =>
      this.#add(kind, `jobs.${type}.${name}`, name, () => this.#given["work"]?.[type]);
    return new Map(jobTypes.map((type) => [type, handlerOf(type)]));
  }

  #addSteps(): void {
    for (const [version, migration] of Object.entries(this.#given["migrations"] ?? {})) {
      for (const way of ["up", "down"]) {
        const holder = () => migration?.[way];
        for (const [table, step] of Object.entries(holder() ?? {})) {
          const place = `migrations.${version}.${way}.${table}`;
          this.#steps.set(place, this.#add("migration", stepTraits.get(Object(step))?.name ?? place, table, holder));
        }
      }
    }
  }

  #add(kind: HandlerKind, path: string, name: string, holder: Handler["holder"]): Handler {
    const given = this.#budgets[path];
    const budget = given === undefined ? DEFAULT_BUDGET : completeBudget(path, given);
    const origin = new HandlerOrigin(path, this.watchers);
    const handler = { number: this.all.length, kind, path, name, budget, origin, isRepeatable: false, holder };
    this.all.push(handler);
    return handler;
  }
}

/** What the short form knows of a migration step. */
export interface StepTraits {
  /** The name under which its author knows it. */
  readonly name?: string;
  /** Whether its result is the new row, or `null` for none. */
  readonly returnsRow?: boolean;
  /** The tables and the `table.field` that it fills. If absent, it fills all that its release adds to its table. */
  readonly fills?: readonly string[] | undefined;
  /** Whether its rows may have an enum value that its release replaces. */
  readonly replacesValues?: boolean;
  /** Whether it follows from the schema, and has no author. */
  readonly isImplicit?: boolean;
}

export function withTraits<Step extends object>(step: Step, traits: StepTraits): Step {
  stepTraits.set(step, traits);
  return step;
}

const stepTraits = new WeakMap<object, StepTraits>();
