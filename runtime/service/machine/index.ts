export type { JobScheduling } from "../../protocol/replicated/jobs/job-port.ts";
export type { SessionEndReason, SessionInfo, WorkId, WorkOptions } from "../../protocol/replicated/state-machine.ts";
export type { RemovedFields } from "../../protocol/shared/removed-fields.ts";
export type { Renames } from "../../shared/release/pair-values.ts";
export { installStrictDate } from "../../shared/shell/traps.ts";
export type { Budget } from "./calls/budget.ts";
export type { HandlerPath, WithBudgets } from "./calls/budget-types.ts";
export type { Random } from "./calls/random.ts";
export type { ServiceOptions } from "./check-service.ts";
export type { ConversionPlan, ConversionSite, RemovalSite } from "./conversions/plan.ts";
export type {
  FamilyCodec,
  FlowDefinition,
  FlowTypes,
  KeyField,
  KeyType,
  Message,
  ServiceDefinition,
  ServiceFamily,
  ServiceTypes,
  TableDefinition,
  TableTypes,
  TimerDefinition,
} from "./definition.ts";
export type {
  AccessHandlers,
  ChangeHandlers,
  CommandHandlers,
  CommonHandlers,
  EventHandlers,
  Handlers,
  Ignored,
  JobDoneContext,
  JobHandler,
  Migrations,
  Passes,
  QueryHandlers,
  RowChange,
  Rule,
  RuleContext,
  Section,
  ServiceCommandContext,
  ServiceContext,
  ServiceHandlers,
  ServiceQueryContext,
  ServiceWork,
  ServiceWorkContext,
  Timer,
  TimerHandlers,
  WithCaller,
  WithCallVersion,
  WithSession,
  WithTablesBefore,
  WorkHandlers,
} from "./handlers.ts";
export { DuplicateError } from "./indexes/unique-index.ts";
export { removedUpTo } from "./messages/removed-fields.ts";
export { refuseUnknownField, type UnknownFieldSearch, unknownInItems } from "./messages/unknown-fields.ts";
export { type Service, service } from "./service.ts";
export type {
  Group,
  MigratedRow,
  Migration,
  MigrationStep,
  MigrationTypes,
  ShortFlowTypes,
  ShortForm,
  ShortHandlers,
  ShortService,
  ShortServiceOptions,
  ShortTypes,
  WithBefore,
} from "./short-form/short-handlers.ts";
export { shortService } from "./short-form/short-service.ts";
export type {
  JobKeyOption,
  OrderedWork,
  RepeatingTimer,
  Repetition,
  TimerState,
  WithDueTime,
} from "./system/system-types.ts";
export type {
  Bound,
  Changes,
  Index,
  Indexes,
  NoOtherFields,
  OnlyFieldsOf,
  Page,
  PageRange,
  PageRequest,
  PartialRow,
  Range,
  ReadTable,
  ReadTables,
  Table,
  Tables,
  UniqueIndexes,
  WholeRow,
} from "./tables/table-types.ts";
export { type JobState, jobState } from "./transactions/job-state.ts";
export type { Layout, ServiceCatalog } from "./upgrades/layouts.ts";
