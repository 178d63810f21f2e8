import { RAISE_HEAP } from "../../protocol/replicated/limits.ts";
import { isForeignError } from "../../protocol/replicated/state-machine-report.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { roughDuration } from "../../protocol/shared/rough-duration.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { callSafely, warn as warnOnStandardError } from "../../shared/shell/call-safely.ts";
import { keptAdvice, loggedText, loggedTimer } from "../../shared/telemetry/logged-text.ts";

type Receiver = (report: ServerReport) => void;

/**
 * Passes each report to every receiver, the application first. An error in one receiver affects neither the server nor
 * the others. If there is no receiver, problems that an operator must know are written to standard error, once for each
 * kind.
 */
export function deliverReports(
  onReport: Receiver | undefined,
  log: Receiver | undefined,
  warn: (text: string) => void = warnOnStandardError,
): Receiver {
  // The application gets a copy, because it may change the report.
  const giveCopy: Receiver | undefined = onReport && ((report) => onReport(copyOf(report)));
  const takers = [giveCopy, log].filter((taker) => taker !== undefined);
  const warned = new Set<string>();
  const warnOnce = (kind: string, text: string): void => {
    if (warned.has(kind)) return;
    warned.add(kind);
    warn(text);
  };
  if (takers.length === 0) {
    takers.push((report) => {
      // Other violations are problems of a client, not of this server.
      const problem = report.type === "protocolViolation" && report.isUnsent ? report.problem : problemOf(report);
      if (problem === undefined) return;
      const hasKinds = ["engineProblem", "handlerLeftover"].includes(report.type);
      // These types cover many different problems, so each text is reported once. Its numbers vary, and do not count.
      const kind = hasKinds ? problem.replaceAll(/\d+/g, "") : report.type;
      warnOnce(kind, `${problem}; this is reported once, the options onReport and logger report every case`);
    });
  }
  return (report) => {
    for (const take of takers) {
      callSafely(take, report, (error) => {
        warnOnce("throws", `onReport threw for the report ${report.type}: ${textOfThrown(error)}`);
      });
    }
  };
}

function copyOf(report: ServerReport): ServerReport {
  return "client" in report ? { ...report, client: { ...report.client } } : { ...report };
}

function subjectOf({ timer, workId, capability }: ServerReport & { readonly type: "stateMachineError" }): string {
  if (timer !== undefined) return ` at the timer ${Object.values(loggedTimer(timer)).join(" ")}`;
  return workId === undefined ? "" : ` at the end of job ${workId} (${capability})`;
}

function textOfBug(error: unknown): string {
  return loggedText(isForeignError(error) ? (error as Error).name : textOfThrown(error));
}

/** Describes a problem of the server itself; undefined for ordinary events. */
function problemOf(report: ServerReport): string | undefined {
  switch (report.type) {
    case "commitFailed":
      return `commands cannot be written to the log: ${textOfThrown(report.error)}`;
    case "failed":
      return `the server has stopped: ${textOfThrown(report.error)}`;
    case "snapshotFailed":
      return `a snapshot could not be stored, and the log grows: ${textOfThrown(report.error)}`;
    case "stateMachineError":
      return `the state machine has a bug${subjectOf(report)}: ${textOfBug(report.error)}${report.isKept ? ` (${keptAdvice(report)})` : ""}`;
    case "diverged":
      return `the state machine diverges at entry ${report.index}: clients got other outcomes`;
    case "memberDiverged":
      return `the member ${report.memberId} diverges at entry ${report.index}: clients got other outcomes`;
    case "divergenceAccepted":
      return `entry ${report.index} and later ones are decided again, and all sessions end`;
    case "entriesUnchecked":
      return `the last leader ended without a check of the entries ${report.from} to ${report.to}; changed code may have decided them again`;
    case "versionIncomplete":
      return `the change to version ${report.version} is not complete: ${report.problem}`;
    case "migrationStepIdle":
      return `${report.step} reads ${report.rowsRead} rows and changes none: it must call put or, in the short form, return the row`;
    case "jobPriorityFailed":
      return `work.${report.capability}.priority has failed, so job ${report.workId} has the priority 0: ${loggedText(textOfThrown(report.error))}`;
    case "logFormatHeld":
      return `the log stays in format ${report.logFormat}, whose rules are less safe: ${report.problem}`;
    case "jsonVersionGuessed":
      return report.problem;
    case "clockDiffers":
      return `the service's time is ${roughDuration(report.aheadMs)} ${report.aheadMs > 0 ? "ahead of" : "behind"} this machine's clock: correct the clock before a restart, or run hawser clock --set if it is right`;
    case "leaderUnreachable":
      return `the HTTP API cannot reach the leader ${report.leader}: ${report.problem}`;
    case "retired":
      return "the service has moved: this store serves no client, and only gives its final backup";
    case "ledByStranger":
      return `${report.leader} leads and is not among the members of this server`;
    case "addressTaken":
      return `another server answers at ${report.address}, this member's address in members, so clients are told no addresses`;
    case "nameTaken":
      return "another process runs under the name of this member; stop one of them, or give it another name";
    case "loadingStalls":
      return `the server is still loading, and the step "${report.step}" has not advanced for ${report.idleMs} ms`;
    case "heapFillsUp":
      return `the heap has ${report.bytes} bytes, and cannot hold state beyond ${report.bytesMax}: ${RAISE_HEAP}`;
    case "storageFillsUp":
      return `the store has ${report.storageBytes} bytes, and refuses all commands at ${report.storageQuotaBytes}`;
    case "storageStalls":
      return `a write to the store has not finished after ${report.waitedMs} ms, and commands wait for it`;
    case "compactionDenied":
      return `the history of the store cannot be deleted, so the store grows: ${report.message}`;
    case "cleanupFailed":
      return `data that a snapshot replaces could not be deleted: ${textOfThrown(report.error)}`;
    case "copiesMissing":
      return `fewer than two members store snapshots, so the log grows; the store has ${report.storageBytes} bytes`;
    case "snapshotMissing":
      return `this member cannot get the snapshot that it needs: ${report.problem}`;
    case "snapshotDamaged":
      return `the snapshot of entry ${report.index} on this member's disk was damaged, and is deleted`;
    case "engineProblem":
      return report.problem;
    default:
      return otherProblemOf(report);
  }
}

/** Describes a problem of a handler or of a backup. */
function otherProblemOf(report: ServerReport): string | undefined {
  switch (report.type) {
    case "handlerLeftover":
      return report.at === undefined ? report.problem : `${report.problem} (at ${report.at})`;
    case "callSkipped":
      return `${report.handler} did not end in entry ${report.index}, so that call was skipped`;
    case "stateNotKept":
      return `the state of version ${report.version} is not kept: ${report.problem}`;
    case "backupFailed":
      return `the continuous backup has a problem: ${report.problem}`;
    case "backupWarning":
      return `the continuous backup may not save the service: ${report.problem}`;
    default:
      return undefined;
  }
}
