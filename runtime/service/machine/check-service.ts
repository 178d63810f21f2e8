import { planOf } from "../../protocol/replicated/jobs/job.ts";
import { isVersion } from "../../protocol/replicated/machine-versions.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { loggableMessageOf } from "../../protocol/shared/own-errors.ts";
import { checkKeys, describe, withMethods } from "../../shared/shell/check-options.ts";
import { GENERATE_AGAIN } from "../../wire/generated-code.ts";
import type { FlowDefinition, ServiceDefinition } from "./definition.ts";
import { type AnyHandlers, jobOptionsOf } from "./service-code.ts";
import { checkJobOptions } from "./transactions/service-jobs.ts";

/** The versions of a service's behaviour. By default the service has the version of its schema. */
export interface ServiceOptions {
  /**
   * Like `StateMachine.version`. Default: the schema's newest version. Set it to change what handlers do without a new
   * version of the schema.
   */
  readonly version?: number | undefined;
  /** Like `StateMachine.oldestVersion`, for an upgrade without downtime. Default: `version`. */
  readonly oldestVersion?: number | undefined;
  /**
   * The version of the schema that belongs to a version of the service. Its results must never change in later
   * releases, so a new version of the schema needs a new version of the service. It is required if you set `version`
   * and the schema has several versions.
   */
  readonly schemaVersionOf?: ((version: number) => number) | undefined;
}

export interface ServiceVersions {
  readonly version: number;
  readonly oldestVersion: number;
  schemaVersionOf(version: number): number;
}

/** Throws `InvalidArgumentError` unless this release of hawser has generated the definition. */
export function checkDefinition(definition: ServiceDefinition): void {
  if (!Array.isArray(definition?.flows) || !Array.isArray(definition.tables)) {
    throw new InvalidArgumentError(
      `service needs the definition of a generated service.ts, not ${describe(definition)}`,
    );
  }
  if (definition.codeFormat === undefined)
    throw new InvalidArgumentError(`the service ${definition.name} ${GENERATE_AGAIN}`);
}

/** Throws `InvalidArgumentError` unless there is exactly one handler for each call and timer of the definition. */
export function checkedHandlers(definition: ServiceDefinition, handlers: object): AnyHandlers {
  if (definition.needsOwnService) {
    throw new InvalidArgumentError(
      "this schema has migrations or replaced values: call service of the generated server.ts",
    );
  }
  const hasJobs = "jobs" in Object(handlers) && Reflect.get(handlers, "work") === undefined;
  const asks = (kind: FlowDefinition["kind"]) =>
    definition.flows.filter((flow) => flow.kind === kind).map(({ ask }) => ask);
  const hasCallers = definition.callerSince !== undefined;
  const sections = {
    commands: asks("command"),
    queries: asks("query"),
    timers: definition.timers.map(({ name }) => name),
    [hasJobs ? "jobs" : "work"]: asks("work"),
    ...(hasCallers && { allow: definition.flows.map(({ ask }) => ask) }),
  };
  const optional = hasCallers ? METHODS : EVENTS;
  checkKeys(handlers, [...Object.keys(sections), ...optional, "changed", "migrations", "budgets"], "the handlers");
  for (const event of optional)
    if (Reflect.get(handlers, event) !== undefined) withMethods("handlers", handlers, [event]);
  for (const [section, names] of Object.entries(sections)) {
    const group: object = Reflect.get(handlers, section) ?? {};
    const unknown = Object.keys(group).find((name) => !names.includes(name));
    if (unknown !== undefined) {
      throw new InvalidArgumentError(`${section}.${unknown} is not in the schema; generate again if you have added it`);
    }
    for (const name of names) {
      const handler = Reflect.get(group, name);
      const isRemoved = section === "timers" && definition.timers.some((one) => one.name === name && one.removed);
      if (handler !== undefined || !isRemoved) checkHandler(section, name, handler);
    }
  }
  return hasJobs ? { ...plainHandlers(handlers), work: Reflect.get(handlers, "jobs") } : handlers;
}

/** A copy of the handlers that also has the methods of their class. */
export function plainHandlers(handlers: object): object {
  const methods = METHODS.filter((name) => typeof Reflect.get(handlers, name) === "function");
  return {
    ...handlers,
    ...Object.fromEntries(methods.map((name) => [name, Reflect.get(handlers, name).bind(handlers)])),
  };
}

/** Throws `InvalidArgumentError` unless `changed` and `migrations` fit the tables and the versions. */
export function checkTableHandlers(
  definition: ServiceDefinition,
  { changed = {}, migrations = {} }: AnyHandlers,
  { version }: ServiceVersions,
): void {
  checkByTable(definition, "changed", changed);
  checkKeys(migrations, Object.keys(Object(migrations)), "migrations");
  for (const [key, migration] of Object.entries(migrations)) {
    if (String(Number(key)) !== key || !isVersion(Number(key)) || Number(key) < 2 || Number(key) > version)
      throw new InvalidArgumentError(
        `migrations.${key} must be a version of the service from 2 on, and the newest is ${version}`,
      );
    checkKeys(migration, ["up", "down", "changed"], `migrations.${key}`);
    checkChoices(definition, `migrations.${key}.changed`, migration.changed ?? {});
    checkByTable(definition, `migrations.${key}.up`, migration.up);
    checkByTable(definition, `migrations.${key}.down`, migration.down ?? {});
  }
}

/**
 * Requires the handler of a removed timer while `oldestVersion` still has that timer, because members of the previous
 * release still call it.
 */
export function checkRemovedTimers(
  { timers }: ServiceDefinition,
  handlers: { readonly timers?: object },
  { oldestVersion, schemaVersionOf }: ServiceVersions,
): void {
  for (const { name, removed = 0 } of timers) {
    if (schemaVersionOf(oldestVersion) >= removed || Reflect.get(handlers.timers ?? {}, name) !== undefined) continue;
    throw new InvalidArgumentError(
      `the handler timers.${name} is missing; oldestVersion is ${oldestVersion}, which still has this timer`,
    );
  }
}

/** Checks the options, and fills in their defaults. */
export function versionsOf(
  { name, versions, callerSince = 0 }: ServiceDefinition,
  options: ServiceOptions,
): ServiceVersions {
  checkKeys(options, ["version", "oldestVersion", "schemaVersionOf"], "the options of a service");
  const newest = versions.at(-1) ?? 1;
  const { version = newest, oldestVersion = version } = options;
  if (!isVersion(version) || !isVersion(oldestVersion) || oldestVersion > version) {
    throw new InvalidArgumentError(
      `version is ${describe(version)} and oldestVersion is ${describe(oldestVersion)}: both must be whole numbers ` +
        "from 1, and oldestVersion must not be the greater one",
    );
  }
  // A guess could differ from the previous release's guess, and members of the two releases would then store different rows.
  if (options.version !== undefined && options.schemaVersionOf === undefined && newest > 1) {
    // `version` may have run already, so the advice for a new schema names a later one.
    const example = optionsForNewSchema(Math.max(version + 1, newest), newest - 1, newest);
    throw new InvalidArgumentError(
      `the schema ${name} has several versions, so a service with a version of its own needs schemaVersionOf. If the ` +
        `last release had version ${newest} of the schema too, keep its answers, by default (version) => Math.min(version, ${newest}). ` +
        `Otherwise take a version of the service that has never run, also as the key in migrations, such as ${example}`,
    );
  }
  const { schemaVersionOf = (activeVersion: number) => Math.min(activeVersion, newest) } = options;
  withMethods("options", { schemaVersionOf }, ["schemaVersionOf"]);
  for (const activeVersion of [oldestVersion, version]) {
    const needed = schemaVersionOf(activeVersion);
    if (versions.includes(needed)) continue;
    throw new InvalidArgumentError(
      `version ${activeVersion} of the service needs version ${describe(needed)} of the schema, which has ${versions.join(", ")}`,
    );
  }
  // Older code has no rules, so members would diverge, and an older hawser would misread the field `caller`.
  if (schemaVersionOf(oldestVersion) < callerSince) {
    throw new InvalidArgumentError(
      `callers were added in version ${callerSince} of the schema: raise oldestVersion, and stop, deploy and start`,
    );
  }
  return { version, oldestVersion, schemaVersionOf };
}

/** Returns the text of the options that make this version of the service the first one after schema version `before`. */
export function optionsForNewSchema(version: number, before: number, after: number): string {
  return `{ version: ${version}, schemaVersionOf: (version) => (version < ${version} ? Math.min(version, ${before}) : ${after}) }`;
}

/** Throws `InvalidArgumentError` unless these are choices for the handlers `changed` of tables. */
export function checkChoices({ tables }: ServiceDefinition, path: string, choices: object): void {
  const names = tables.map(({ name }) => name);
  checkKeys(choices, names, path);
  for (const [table, choice] of Object.entries(choices)) {
    if (choice !== "skip" && choice !== "run")
      throw new InvalidArgumentError(`${path}.${table} is ${describe(choice)}, it must be "skip" or "run"`);
  }
}

function checkByTable({ tables }: ServiceDefinition, path: string, handlers: object): void {
  checkKeys(
    handlers,
    tables.map(({ name }) => name),
    path,
  );
  withMethods(path, handlers, Object.keys(handlers));
}

function checkHandler(section: string, name: string, handler: unknown): void {
  const path = `${section}.${name}`;
  if (handler === undefined) throw new InvalidArgumentError(`the handler ${path} is missing`);
  if (section === "work" || section === "jobs") {
    const given = ["done", "failed", "combine"].filter((method) => Reflect.get(Object(handler), method) !== undefined);
    withMethods(path, handler, given);
    const { combineMax = 1 } = handler as NonNullable<AnyHandlers["work"]>[string];
    try {
      if (!Number.isInteger(combineMax) || combineMax < 1)
        throw new RangeError("combineMax must be a whole number from 1");
      checkJobOptions(handler as object);
      planOf(jobOptionsOf(handler as object));
    } catch (cause) {
      const problem = (cause instanceof TypeError && loggableMessageOf(cause)) || (cause as Error).message;
      throw new InvalidArgumentError(`${path}: ${problem}`, { cause });
    }
  } else if (typeof handler !== "function") {
    throw new InvalidArgumentError(`${path} is ${describe(handler)}, it must be a function`);
  }
}

const EVENTS = ["sessionCreated", "sessionEnded", "versionChanged"];
const METHODS = [...EVENTS, "caller", "shareOf", "tenantOf"];
