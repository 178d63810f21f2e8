import type { EventJob } from "../../../../generated/tables/messages.ts";
import type { StoredMessages } from "../../../protocol/replicated/migrator.ts";
import type { ApplyContext, WorkId } from "../../../protocol/replicated/state-machine.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { withNonFinite } from "../../../wire/scalars.ts";
import { withRepeatedKeys } from "../../../wire/stored-rules.ts";
import { inBatches, type SlicedTask } from "../build/sliced-task.ts";
import { ConversionError } from "../conversions/conversion-error.ts";
import type { FamilyCodec, TimerDefinition } from "../definition.ts";
import type { ServiceMessages } from "../messages/service-messages.ts";
import type { ServiceCode } from "../service-code.ts";
import type { StoredCatalog } from "../system/stored-catalog.ts";
import type { SystemTables } from "../system/system-tables.ts";
import { sinceOfKey } from "../transactions/timer-names.ts";
import type { Finding, Findings } from "./findings.ts";
import { ACCEPT_LOSS } from "./row-fit.ts";

/** What the service itself stores besides its rows. */
export interface StoredByService {
  readonly system: SystemTables;
  readonly storedCatalog: StoredCatalog | undefined;
  /** Whether this code is known to read all failed jobs. */
  readonly readsFailedJobs?: boolean;
}

/** A rollback to an older version of the schema, after which code without the newer ones must be able to start. */
export interface Rollback {
  readonly version: number;
  readonly acceptsLoss: boolean;
  /**
   * Whether it cancels a migration. That restores the timers which the migration has changed, and calls no
   * `versionChanged`.
   */
  readonly isUndo?: boolean;
}

/** The version change that is being checked. A start without a change has none. */
export interface TriedChange {
  readonly rollback: Rollback | undefined;
  /** Whether the operator accepts that a conversion rounds a value. */
  readonly acceptsLoss?: boolean;
  readonly isUpgrade?: boolean;
  readonly isConverted?: boolean;
}

export interface BuiltChange extends TriedChange {
  /** The context that `versionChanged` has used. What the handler has cancelled cannot be cancelled again. */
  readonly context: ApplyContext;
}

/** Checks the jobs of ordered queues, which can be as many as the rows. */
export function* checkQueuedJobs(
  code: ServiceCode,
  { system, storedCatalog }: StoredByService,
  findings: Findings,
  change?: TriedChange,
): SlicedTask {
  const mayStrand = change?.isUpgrade === true && Boolean(code.definition.unhandledJobs?.size);
  // Commands wait for this check, and an upgrade that leaves the jobs as they are needs none.
  if (change?.isUpgrade && !change.isConverted && !mayStrand && storedCatalog?.hasSameJobs !== false) return;
  yield* inBatches(system.queued.all(), ({ workId, piece }) => {
    const capability = () => code.jobNames.capability(code.messages.asWritten("work", piece)?.message.type ?? "");
    const finding =
      jobFinding(code, storedCatalog, change, { family: "work", workId, frame: piece }) ??
      (mayStrand ? strandedJob(code, workId, capability()) : undefined);
    if (finding !== undefined) findings.add(finding.kind, finding.text);
  });
}

/** Adds the other stored jobs and the timers that the code which runs next cannot read, and returns all findings. */
export function storedMessageProblems(
  code: ServiceCode,
  kept: StoredMessages,
  { system, storedCatalog, readsFailedJobs }: StoredByService,
  findings: Findings,
  change?: BuiltChange,
): readonly string[] {
  const { definition, handlers, jobNames } = code;
  const check = (family: JobFamily, workId: WorkId, frame: Uint8Array, isReported = false) => {
    const finding = jobFinding(code, storedCatalog, change, { family, workId, frame, isReported });
    if (finding !== undefined) findings.add(finding.kind, finding.text);
  };
  for (const { workId, capability, payload } of kept.jobs()) {
    const job = { family: "work", workId, frame: payload, jobType: jobNames.current(capability) } as const;
    const finding =
      jobFinding(code, storedCatalog, change, job) ??
      (change?.isUpgrade ? strandedJob(code, workId, capability) : undefined);
    if (finding !== undefined && change?.context.work.cancel(workId) !== false)
      findings.add(finding.kind, finding.text);
  }
  // An operator can only act on the combined job.
  for (const { line, workId, piece } of system.jobParts.all())
    check("work", system.heads.get(line)?.workId ?? workId, piece);
  const waiting = [...system.waiting.all()];
  const checkEnded = ({ workId, piece, end }: Pick<EventJob, "workId" | "piece" | "end">, isReported: boolean) => {
    check("work", workId, piece, isReported);
    if (end.type === "Done") withRepeatedKeys(() => check("workResult", workId, end.result, isReported));
    if (end.type === "Done" && end.claims !== undefined) check("callerClaims", workId, end.claims, isReported);
  };
  if (!readsFailedJobs) for (const job of system.failedJobs.all()) checkEnded(job, false);
  for (const { event } of waiting) if (event.type === "Job") checkEnded(event, true);
  // A removed kind of timer need not have a handler.
  const handled = definition.timers.filter(({ name }) => handlers.timers?.[name]);
  const timers = new Map(handled.map((timer) => [timer.storedAs ?? timer.name, timer]));
  const waitingNames = new Set(waiting.map(({ name }) => name));
  for (const name of concat(kept.timerNames(), waitingNames)) {
    // The names of the schema's timers begin with `["kind",`. The others are hawser's own, or those of a wrapper.
    if (!name.startsWith('["') || (change?.rollback?.isUndo && system.undoTimers.get(name))) continue;
    const kind = name.slice(2, name.indexOf('"', 2));
    const problem =
      timerProblem(timers.get(kind), name, change?.rollback) ?? misread(storedCatalog?.problemOfTimer(kind, name));
    if (problem === undefined || (!waitingNames.has(name) && change?.context.timers.cancel(name) === false)) continue;
    findings.add(`timer ${kind}`, () => `the timer ${name} ${problem}`);
  }
  return findings.texts;
}

interface StoredJob {
  readonly family: JobFamily;
  readonly workId: WorkId;
  readonly frame: Uint8Array;
  readonly jobType?: string;
  readonly isReported?: boolean;
}

function jobFinding(
  { messages }: ServiceCode,
  catalog: StoredCatalog | undefined,
  change: TriedChange | undefined,
  { family, workId, frame, jobType, isReported = false }: StoredJob,
): Finding | undefined {
  const checksRounding = change !== undefined && change.rollback === undefined && !change.acceptsLoss;
  const problem =
    unreadableJob(messages, catalog, family, frame, jobType) ??
    (checksRounding ? roundedJob(messages, family, frame) : undefined) ??
    (change?.rollback && jobLoss(messages, frame, change.rollback, family, isReported));
  if (problem === undefined) return undefined;
  const name = family === "callerClaims" ? undefined : (jobType ?? messages.asWritten(family, frame)?.message.type);
  const subject = `${PARTS[family]}job ${workId}${name ? ` of the type ${name}` : ""}`;
  return { kind: `${family} ${name}`, text: () => `${subject} ${problem}` };
}

/**
 * Reports an unfinished job of a removed type that has no handler. It stops only an upgrade: a store whose active release
 * has stranded such jobs must start, so that an operator can cancel them.
 */
function strandedJob({ definition, jobNames }: ServiceCode, workId: WorkId, capability: string): Finding | undefined {
  const unhandled = definition.unhandledJobs?.get(capability);
  if (unhandled === undefined) return undefined;
  const type = jobNames.current(capability);
  const missing = unhandled.lacksRule ? `jobs.${type} and allow.${type}` : `jobs.${type}`;
  const advice = `keep ${missing} ${UNTIL_ENDED}, or cancel them with hawser jobs under the former code`;
  return {
    kind: `stranded ${type}`,
    text: () => `job ${workId} of the removed type ${type} could never end: ${advice}`,
  };
}

function* concat<First, Second>(first: Iterable<First>, second: Iterable<Second>): Generator<First | Second> {
  yield* first;
  yield* second;
}

/** `capability`: the current name of the type under which the replicated state stores the job, if it is stored there. */
function unreadableJob(
  messages: ServiceMessages,
  catalog: StoredCatalog | undefined,
  family: JobFamily,
  frame: Uint8Array,
  capability: string | undefined,
): string | undefined {
  try {
    const { message, version } = messages.codec(family).decode(frame);
    const { type } = message;
    if (type !== (capability ?? type)) return `is called ${type} in this code: keep the old name ${UNTIL_ENDED}`;
    return family === "callerClaims" ? undefined : misread(catalog?.problemOf(family, type, version));
  } catch (error) {
    // An unreleased schema may have stored a result with NaN. Its handler then fails, and an operator can drop the job.
    if (family === "workResult" && withNonFinite(() => messages.asWritten(family, frame))) return undefined;
    if (!(error instanceof ConversionError))
      return `cannot be read (${textOfThrown(error)}): keep its message and its version in the schema ${UNTIL_ENDED}`;
    // The running code may have stored such a result itself, as a failure that waits for a better `up`.
    if (family === "workResult") return undefined;
    return `cannot be converted: ${error.reason}. Correct that, or run the former code ${UNTIL_ENDED}`;
  }
}

function roundedJob(messages: ServiceMessages, family: JobFamily, frame: Uint8Array): string | undefined {
  const rounding = messages.codec(family).rounding?.(frame);
  return rounding && messages.tryDecode(family, frame) && `would lose a value: ${rounding}`;
}

/**
 * `isReported`: the job has ended, and its handler waits for the migration that the rollback cancels. This code then calls the
 * handler at once, and can read the newer version. Waiting would never end, and cancelling the job would lose its result.
 */
function jobLoss(
  messages: ServiceMessages,
  frame: Uint8Array,
  rollback: Rollback,
  family: JobFamily,
  isReported: boolean,
): string | undefined {
  const { version, acceptsLoss, isUndo } = rollback;
  const loss = lossOf(messages, family, frame, version);
  const mayAccept = loss === "some" || isReported;
  if (loss === undefined || (mayAccept && acceptsLoss)) return undefined;
  const advice = isReported
    ? "repair the migration so that it can end"
    : family === "work"
      ? `wait ${UNTIL_ENDED}, or cancel them ${isUndo ? "" : "in versionChanged or "}with hawser jobs`
      : "the job has run, and cancelling it discards its result, so fix its handler done and retry it";
  return mayAccept
    ? `would lose a value in version ${version} of the schema: ${advice}; ${ACCEPT_LOSS}`
    : `does not fit version ${version} of the schema${becauseOfConversion(messages.codec(family), frame, version)}: ${advice}`;
}

function becauseOfConversion(codec: FamilyCodec, frame: Uint8Array, version: number): string {
  try {
    codec.encode(codec.decode(frame).message, version);
  } catch (error) {
    if (error instanceof ConversionError) return `, because ${error.reason}`;
  }
  return "";
}

function misread(problem: string | undefined): string | undefined {
  return (
    problem &&
    `would be misread (${problem}): undo that change of the schema, and make it in a new version or timer type`
  );
}

function timerProblem(
  timer: TimerDefinition | undefined,
  name: string,
  rollback: Rollback | undefined,
): string | undefined {
  if (timer === undefined)
    return "is of a type that this code lacks: keep the type and its handler until its timers have fired";
  if (rollback === undefined) return undefined;
  const { version, isUndo } = rollback;
  const isNewType = (timer.since ?? 1) > version;
  if (!isNewType && sinceOfKey(timer, name) <= version) return undefined;
  const what = isNewType ? "is of a type" : "has a value in its key";
  return `${what} that version ${version} of the schema lacks: cancel such timers ${isUndo ? "" : "in versionChanged or "}with hawser timers`;
}

/** How much of a message would be lost in an older version. */
export function lossOf(
  messages: ServiceMessages,
  family: JobFamily | "result",
  frame: Uint8Array,
  version: number,
): Loss {
  const older = messages.atMost(family, frame, version);
  if (older === undefined) return "all";
  return older === frame || messages.transcoded(family, frame, version) !== undefined ? undefined : "some";
}

type Loss = "some" | "all" | undefined;
type JobFamily = keyof typeof PARTS;

const UNTIL_ENDED = "until such jobs have ended";
const PARTS = { work: "", workResult: "the result of ", callerClaims: "the worker's identity for " } as const;
