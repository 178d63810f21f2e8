/** Completes the handlers of a short-form service with what its history needs, and makes an ordinary service of them. */

import type { UnhandledJobs } from "../../../protocol/replicated/jobs/job-port.ts";
import { versionsOf } from "../../../protocol/replicated/machine-versions.ts";
import { FOR_ROLLBACK, oldestServed } from "../../../protocol/replicated/migrator.ts";
import { InvalidArgumentError, isError } from "../../../protocol/shared/errors.ts";
import { capabilityOf } from "../../../protocol/shared/job-names.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { withSoleAnswer } from "../../../protocol/shared/payload-codec.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";
import { hasFormerRules } from "../../../wire/stored-rules.ts";
import { checkDefinition, plainHandlers } from "../check-service.ts";
import { ConversionFunctions } from "../conversions/functions.ts";
import type { ServiceDefinition } from "../definition.ts";
import { tooNew } from "../messages/service-messages.ts";
import { FormerDraft } from "../old-formats/former-draft.ts";
import { type Service, service } from "../service.ts";
import type { Context } from "../service-code.ts";
import { currentCodecs } from "./current-codecs.ts";
import { migrationsOf } from "./migration-steps.ts";
import { migrationPlansOf, type UpgradeMode } from "./old-formats/migration-plans.ts";
import type { ShortForm, ShortHandlers, ShortService, ShortServiceOptions, ShortTypes } from "./short-handlers.ts";

type Sections = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;

/** For generated code. Programs call `service` of their generated `server.ts`. */
export function shortService<Types extends ShortTypes>(
  generated: ServiceDefinition,
  shortForm: ShortForm,
  handlers: ShortHandlers<Types>,
  options: ShortServiceOptions = {},
): ShortService<Types> {
  checkDefinition(generated);
  checkKeys(handlers as object, Object.keys(Object(handlers)), "the handlers");
  checkKeys(options, ["upgrade"], "the options of a service");
  const { upgrade = "at-start" } = options;
  if (upgrade !== "at-start" && upgrade !== "manual")
    throw new InvalidArgumentError(`upgrade is ${describe(upgrade)}, it must be "at-start" or "manual"`);
  const made = serviceFor(upgrade, generated, shortForm, handlers);
  // Only code that has served the previous release can replay its calls.
  const servesPrevious = () => oldestServed(made, versionsOf(made)) < made.version;
  const forRollback = () => (servesPrevious() ? made : serviceFor("roll-back", generated, shortForm, handlers));
  return Object.assign(made, {
    clientCodec: shortForm.codec,
    [FOR_ROLLBACK]: forRollback,
  }) as Service as ShortService<Types>;
}

function serviceFor(mode: UpgradeMode, generated: ServiceDefinition, shortForm: ShortForm, handlers: object): Service {
  const { jobs, migrations = {}, conversions = {}, ...given } = plainHandlers(handlers) as Sections;
  const { removals, conversions: plan } = shortForm;
  const functions = new ConversionFunctions(plan?.converted ?? [], conversions);
  const formerDraft = new FormerDraft();
  const definition = {
    ...generated,
    ...(plan && { removedFields: plan.removedFields, conversions: functions, conversionPlan: plan }),
    codecs: currentCodecs(generated, shortForm, functions, formerDraft),
    guardedSince: shortForm.guardedSince,
    formerDraft,
    removals,
    needsOwnService: false,
  };
  const oldestVersion = oldestVersionOf(definition, shortForm, mode);
  const oldestWithHandlers = mode === "roll-back" ? (definition.versions.at(-1) ?? 1) : oldestVersion;
  const sections = withRemoved({ ...given, jobs }, definition, shortForm, oldestWithHandlers);
  const all = {
    ...sections,
    commands: withSoleAnswers(sections["commands"], shortForm),
    queries: withSoleAnswers(sections["queries"], shortForm),
    migrations: migrationsOf(definition, shortForm, migrations),
  };
  const planned = { migrations, changed: given["changed"], hasVersionChanged: given["versionChanged"] !== undefined };
  const migrationPlans = migrationPlansOf(definition, shortForm, planned, mode);
  const unhandledJobs = unhandledJobsOf({ ...given, jobs }, definition);
  return service({ ...definition, migrationPlans, unhandledJobs }, all as never, { oldestVersion });
}

function oldestVersionOf(
  { versions, callerSince = 0 }: ServiceDefinition,
  { removals }: ShortForm,
  mode: UpgradeMode,
): number {
  const release = versions.at(-1) ?? 1;
  if (mode === "at-start") return release;
  const previous = versions.at(-2) ?? release;
  const advice =
    mode === "manual" ? "leave out upgrade, and stop, deploy and start" : "restore a backup from before the upgrade";
  if (mode === "roll-back" && previous < callerSince)
    throw new InvalidArgumentError(
      `release ${release} adds caller, so it cannot also run release ${previous}: ${advice}`,
    );
  for (const [type, values] of Object.entries(removals?.values ?? {})) {
    const [value] = Object.entries(values).find(([, { since }]) => since > previous) ?? [];
    if (value === undefined) continue;
    throw new InvalidArgumentError(
      `release ${release} replaces ${type}.${value}, so it cannot also run release ${previous}: ${advice}`,
    );
  }
  return previous;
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

/** The job types that get stand-ins from `withRemoved`. `service` refuses any other type without a handler. */
function unhandledJobsOf({ jobs, allow }: Sections, { flows, callerSince }: ServiceDefinition): UnhandledJobs {
  const unhandled = flows.filter(({ kind, ask }) => kind === "work" && jobs?.[ask] === undefined);
  const lacksRule = (type: string) => callerSince !== undefined && allow?.[type] === undefined;
  return new Map(unhandled.map((flow) => [capabilityOf(flow), { lacksRule: lacksRule(flow.ask) }]));
}

const SECTIONS = { command: "commands", query: "queries" } as const;

function withSoleAnswers(handlers: Sections[string] = {}, { soleAnswers }: ShortForm): Sections[string] {
  const wrapped = Object.entries(handlers).map(([name, handler]) => {
    const type = soleAnswers[name];
    if (typeof handler !== "function" || type === undefined) return [name, handler];
    return [name, (args: unknown, context: unknown) => answerOf(name, type, handler.call(handlers, args, context))];
  });
  return Object.fromEntries(wrapped);
}

function answerOf(call: string, type: string, returned: unknown): unknown {
  const answer = withSoleAnswer(type, returned);
  // An error would pass for an answer without fields, and the command would take effect.
  if (answer !== returned && isError(returned) && !hasFormerRules())
    throw ownError(new TypeError(`${call} returned an error: throw it, or return a refusal of the schema`));
  return answer;
}
