/** Completes the handlers of a short-form service with what its history needs, and makes an ordinary service of them. */

import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { withSoleAnswer } from "../../protocol/shared/payload-codec.ts";
import { checkKeys, describe } from "../../shell/check-options.ts";
import { withoutRemoved, withRemovedFields } from "../../wire/json/converted-values.ts";
import { plainHandlers } from "../check-service.ts";
import type { FamilyCodec, ServiceDefinition } from "../definition.ts";
import { service } from "../service.ts";
import type { Context } from "../service-code.ts";
import { tooNew } from "../service-messages.ts";
import { migrationsOf } from "./migration-steps.ts";
import { guardingMoves } from "./moved-tables.ts";
import type { ShortForm, ShortHandlers, ShortService, ShortServiceOptions, ShortTypes } from "./short-handlers.ts";

type Sections = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;

/** For generated code. Programs call `service` of their generated `server.ts`. */
export function shortService<Types extends ShortTypes>(
  generated: ServiceDefinition,
  shortForm: ShortForm,
  handlers: ShortHandlers<Types>,
  options: ShortServiceOptions = {},
): ShortService<Types> {
  checkKeys(handlers as object, Object.keys(Object(handlers)), "the handlers");
  const { work, jobs = work, migrations = {}, ...given } = plainHandlers(handlers as object) as Sections;
  const { removals } = shortForm;
  const definition = { ...generated, codecs: codecsOf(generated, shortForm), removals, needsOwnService: false };
  const oldestVersion = oldestVersionOf(definition, shortForm, options);
  const complete = withRemoved({ ...given, jobs }, definition, shortForm, oldestVersion);
  const sections = options.upgrade === "manual" ? guardingMoves(complete, definition, shortForm) : complete;
  const all = {
    ...sections,
    commands: withSoleAnswers(sections["commands"], shortForm),
    queries: withSoleAnswers(sections["queries"], shortForm),
    migrations: migrationsOf(definition, shortForm, migrations),
  };
  const made = service(definition, all as never, { oldestVersion });
  return Object.assign(made, { clientCodec: shortForm.codec }) as ShortService<Types>;
}

function oldestVersionOf(
  { versions }: ServiceDefinition,
  { removals }: ShortForm,
  options: ShortServiceOptions,
): number {
  checkKeys(options, ["upgrade"], "the options of a service");
  const { upgrade = "at-start" } = options;
  const release = versions.at(-1) ?? 1;
  if (upgrade === "at-start") return release;
  if (upgrade !== "manual")
    throw new InvalidArgumentError(`upgrade is ${describe(upgrade)}, it must be "at-start" or "manual"`);
  const previous = versions.at(-2) ?? release;
  for (const [type, values] of Object.entries(removals?.values ?? {})) {
    const [value] = Object.entries(values).find(([, { since }]) => since > previous) ?? [];
    if (value === undefined) continue;
    throw new InvalidArgumentError(
      `release ${release} replaces ${type}.${value}, so it cannot also run release ${previous}: leave out upgrade, and stop, deploy and start`,
    );
  }
  return previous;
}

/**
 * Wraps the codecs, so that handlers neither supply nor see removed fields, and see no replaced values. A row of an older
 * release keeps its removed fields and replaced values until it is converted, because a migration may read them.
 */
function codecsOf({ codecs, versions }: ServiceDefinition, { removals }: ShortForm): ServiceDefinition["codecs"] {
  const all = Object.entries(codecs).map(([family, codec]): [string, FamilyCodec] => {
    if (removals?.shapes[family] === undefined) return [family, codec];
    // Values are replaced only in these families. Stored answers stay as their callers got them, and a token must not
    // gain a role that it has not proven.
    const values = /^(command|query|work|workResult)$/.test(family) ? Number.POSITIVE_INFINITY : 0;
    const encode: FamilyCodec["encode"] = (message, version) =>
      codec.encode(version === versions.at(-1) ? message : withRemovedFields(message, removals, family), version);
    const decode: FamilyCodec["decode"] = (frame) => {
      const { version, message } = codec.decode(frame);
      return { version, message: withoutRemoved(message, removals, family, { fields: version, values }) };
    };
    return [family, { encode, decode }];
  });
  return Object.fromEntries(all);
}

/**
 * Adds a handler for each removed call and timer that has none. A release that this code can still run needs its real
 * handlers.
 */
function withRemoved(given: Sections, definition: ServiceDefinition, shortForm: ShortForm, oldest: number): Sections {
  const sections = { ...given };
  const add = (section: string, name: string, handler: unknown) => {
    const isMissing = sections[section]?.[name] === undefined;
    if (isMissing) sections[section] = { ...sections[section], [name]: handler };
    return isMissing;
  };
  for (const { kind, ask } of definition.flows) {
    const removed = shortForm.removedCalls[ask] ?? Infinity;
    if (removed > oldest) continue;
    const refuse = () => {
      throw tooNew({ path: ask, offset: 0, problem: "is removed" }, removed);
    };
    // The result of a job that has waited since before the removal is stored with this error, where an operator sees
    // it.
    const isAdded = kind === "work" ? add("jobs", ask, { done: refuse }) : add(SECTIONS[kind], ask, refuse);
    if (isAdded && definition.callerSince !== undefined) add("allow", ask, () => kind !== "work");
  }
  for (const { name, removed = Infinity } of definition.timers)
    if (removed <= oldest) add("timers", name, (key: unknown, { timers }: Context) => timers[name]?.cancel(key));
  return sections;
}

const SECTIONS = { command: "commands", query: "queries" } as const;

function withSoleAnswers(handlers: Sections[string] = {}, { soleAnswers }: ShortForm): Sections[string] {
  const wrapped = Object.entries(handlers).map(([name, handler]) => {
    const type = soleAnswers[name];
    if (typeof handler !== "function" || type === undefined) return [name, handler];
    return [name, (args: unknown, context: unknown) => withSoleAnswer(type, handler.call(handlers, args, context))];
  });
  return Object.fromEntries(wrapped);
}
