import { RAISE_HEAP } from "../../protocol/replicated/limits.ts";
import { isForeignError } from "../../protocol/replicated/state-machine-event.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { roughDuration } from "../../protocol/shared/rough-duration.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { callSafely, warn as warnOnStandardError } from "../../shared/shell/call-safely.ts";
import { keptAdvice, loggedText, loggedTimer } from "../../shared/telemetry/logged-text.ts";

type Receiver = (event: ServerReport) => void;

/**
 * Passes each event to every receiver, the application first. An error in one receiver affects neither the server nor
 * the others. If there is no receiver, problems that an operator must know are written to standard error, once for each
 * kind.
 */
export function deliverEvents(
  onReport: Receiver | undefined,
  log: Receiver | undefined,
  warn: (text: string) => void = warnOnStandardError,
): Receiver {
  // The application gets a copy, because it may change the event.
  const giveCopy: Receiver | undefined = onReport && ((event) => onReport(copyOf(event)));
  const takers = [giveCopy, log].filter((taker) => taker !== undefined);
  const warned = new Set<string>();
  const warnOnce = (kind: string, text: string): void => {
    if (warned.has(kind)) return;
    warned.add(kind);
    warn(text);
  };
  if (takers.length === 0) {
    takers.push((event) => {
      // Other violations are problems of a client, not of this server.
      const problem = event.type === "protocolViolation" && event.isUnsent ? event.problem : problemOf(event);
      if (problem === undefined) return;
      const hasKinds = ["engineProblem", "handlerLeftover"].includes(event.type);
      // These types cover many different problems, so each text is reported once. Its numbers vary, and do not count.
      const kind = hasKinds ? problem.replaceAll(/\d+/g, "") : event.type;
      warnOnce(kind, `${problem}; this is reported once, the options onReport and logger report every case`);
    });
  }
  return (event) => {
    for (const take of takers) {
      callSafely(take, event, (error) => {
        warnOnce("throws", `onReport threw for the report ${event.type}: ${textOfThrown(error)}`);
      });
    }
  };
}

function copyOf(event: ServerReport): ServerReport {
  return "client" in event ? { ...event, client: { ...event.client } } : { ...event };
}

function subjectOf({ timer, workId, capability }: ServerReport & { readonly type: "stateMachineError" }): string {
  if (timer !== undefined) return ` at the timer ${Object.values(loggedTimer(timer)).join(" ")}`;
  return workId === undefined ? "" : ` at the end of job ${workId} (${capability})`;
}

function textOfBug(error: unknown): string {
  return loggedText(isForeignError(error) ? (error as Error).name : textOfThrown(error));
}

/** Describes a problem of the server itself; undefined for ordinary events. */
function problemOf(event: ServerReport): string | undefined {
  switch (event.type) {
    case "commitFailed":
      return `commands cannot be written to the log: ${textOfThrown(event.error)}`;
    case "failed":
      return `the server has stopped: ${textOfThrown(event.error)}`;
    case "snapshotFailed":
      return `a snapshot could not be stored, and the log grows: ${textOfThrown(event.error)}`;
    case "stateMachineError":
      return `the state machine has a bug${subjectOf(event)}: ${textOfBug(event.error)}${event.isKept ? ` (${keptAdvice(event)})` : ""}`;
    case "diverged":
      return `the state machine diverges at entry ${event.index}: clients got other outcomes`;
    case "memberDiverged":
      return `the member ${event.memberId} diverges at entry ${event.index}: clients got other outcomes`;
    case "divergenceAccepted":
      return `entry ${event.index} and later ones are decided again, and all sessions end`;
    case "entriesUnchecked":
      return `the last leader ended without a check of the entries ${event.from} to ${event.to}; changed code may have decided them again`;
    case "versionIncomplete":
      return `the change to version ${event.version} is not complete: ${event.problem}`;
    case "migrationStepIdle":
      return `${event.step} reads ${event.rowsRead} rows and changes none: it must call put or, in the short form, return the row`;
    case "jobPriorityFailed":
      return `work.${event.capability}.priority has failed, so job ${event.workId} has the priority 0: ${loggedText(textOfThrown(event.error))}`;
    case "logFormatHeld":
      return `the log stays in format ${event.logFormat}, whose rules are less safe: ${event.problem}`;
    case "jsonVersionGuessed":
      return event.problem;
    case "clockDiffers":
      return `the service's time is ${roughDuration(event.aheadMs)} ${event.aheadMs > 0 ? "ahead of" : "behind"} this machine's clock: correct the clock before a restart, or run hawser clock --set if it is right`;
    case "leaderUnreachable":
      return `the HTTP API cannot reach the leader ${event.leader}: ${event.problem}`;
    case "retired":
      return "the service has moved: this store serves no client, and only gives its final backup";
    case "ledByStranger":
      return `${event.leader} leads and is not among the members of this server`;
    case "addressTaken":
      return `another server answers at ${event.address}, this member's address in members, so clients are told no addresses`;
    case "nameTaken":
      return "another process runs under the name of this member; stop one of them, or give it another name";
    case "loadingStalls":
      return `the server is still loading, and the step "${event.step}" has not advanced for ${event.idleMs} ms`;
    case "heapFillsUp":
      return `the heap has ${event.bytes} bytes, and cannot hold state beyond ${event.bytesMax}: ${RAISE_HEAP}`;
    case "storageFillsUp":
      return `the store has ${event.storageBytes} bytes, and refuses all commands at ${event.storageQuotaBytes}`;
    case "storageStalls":
      return `a write to the store has not finished after ${event.waitedMs} ms, and commands wait for it`;
    case "compactionDenied":
      return `the history of the store cannot be deleted, so the store grows: ${event.message}`;
    case "cleanupFailed":
      return `data that a snapshot replaces could not be deleted: ${textOfThrown(event.error)}`;
    case "copiesMissing":
      return `fewer than two members store snapshots, so the log grows; the store has ${event.storageBytes} bytes`;
    case "snapshotMissing":
      return `this member cannot get the snapshot that it needs: ${event.problem}`;
    case "snapshotDamaged":
      return `the snapshot of entry ${event.index} on this member's disk was damaged, and is deleted`;
    case "engineProblem":
      return event.problem;
    default:
      return otherProblemOf(event);
  }
}

/** Describes a problem of a handler or of a backup. */
function otherProblemOf(event: ServerReport): string | undefined {
  switch (event.type) {
    case "handlerLeftover":
      return event.at === undefined ? event.problem : `${event.problem} (at ${event.at})`;
    case "callSkipped":
      return `${event.handler} did not end in entry ${event.index}, so that call was skipped`;
    case "stateNotKept":
      return `the state of version ${event.version} is not kept: ${event.problem}`;
    case "backupFailed":
      return `the continuous backup has a problem: ${event.problem}`;
    case "backupWarning":
      return `the continuous backup may not save the service: ${event.problem}`;
    default:
      return undefined;
  }
}
