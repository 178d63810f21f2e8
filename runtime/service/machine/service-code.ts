import type { ApplyContext, WorkOptions } from "../../protocol/replicated/state-machine.ts";
import type { JobNames } from "../../protocol/shared/job-names.ts";
import type { HandlerTable } from "./calls/handler-table.ts";
import type { ServiceDefinition, ServiceTypes } from "./definition.ts";
import type {
  ChangeHandlers,
  CommandHandlers,
  EventHandlers,
  Migrations,
  QueryHandlers,
  ServiceContext,
  TimerHandlers,
  WorkHandlers,
} from "./handlers.ts";
import type { ServiceMessages } from "./messages/service-messages.ts";
import { type FormerKeys, predates } from "./old-formats/former-rules.ts";
import type { ServiceGuard } from "./service-guard.ts";
import type { CursorCiphers } from "./tables/cursor-cipher.ts";

export type Context = ServiceContext<ServiceTypes>;

/** The context of `versionChanged` and of migration steps. */
export interface BuildContext extends Context {
  readonly before: Context["tables"];
}

export type AnyJobHandler = WorkHandlers<ServiceTypes>[string];

export interface AnyHandlers extends EventHandlers<ServiceTypes> {
  readonly commands?: CommandHandlers<ServiceTypes>;
  readonly queries?: QueryHandlers<ServiceTypes>;
  readonly timers?: TimerHandlers<ServiceTypes>;
  readonly work?: WorkHandlers<ServiceTypes>;
  readonly changed?: ChangeHandlers<ServiceTypes>;
  readonly migrations?: Migrations<ServiceTypes>;
}

/** The part of a service that no entry changes. */
export interface ServiceCode {
  readonly cursorCiphers: CursorCiphers;
  readonly definition: ServiceDefinition;
  /** The newest version of the service. */
  readonly version: number;
  readonly messages: ServiceMessages;
  readonly jobNames: JobNames;
  /** The handlers as they were given. Read their options here, and call them through `functions`. */
  readonly handlers: AnyHandlers;
  readonly functions: HandlerTable;
  /** `undefined` unless the schema has `caller`. */
  readonly guard: ServiceGuard | undefined;
  /** The options that are given beside the handlers of a job type, with the defaults for the running call. */
  jobOptionsIn(call: RunningTransaction, jobType: string): WorkOptions;
  schemaVersionOf(version: number): number;
}

interface RunningTransaction {
  readonly database: { readonly formerKeys: FormerKeys };
  readonly context: ApplyContext;
}

export function jobOptionsLookup({ work = {} }: AnyHandlers): ServiceCode["jobOptionsIn"] {
  const given = new Map(Object.entries(work).map(([name, handler]) => [name, jobOptionsOf(handler)]));
  return ({ database, context }, jobType) => {
    const options = given.get(jobType) ?? {};
    return predates("patientJobs", database, context)
      ? options
      : { ...options, attemptsMax: options.attemptsMax ?? PATIENT_ATTEMPTS };
  };
}

/** With the default pauses these last eight hours, which outlasts most outages of a provider. Logs depend on the number. */
const PATIENT_ATTEMPTS = 20;

export function jobOptionsOf({
  done,
  failed,
  combine,
  combineMax,
  splitOnFailure,
  priority,
  concurrency,
  attemptsPerSecond,
  ...options
}: AnyJobHandler): WorkOptions {
  return options;
}
