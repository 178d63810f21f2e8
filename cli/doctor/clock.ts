import { type Finding, type Outcome, warning } from "./finding.ts";
import type { CreatedSession } from "./session-problem.ts";

/**
 * Compares the server's clock with this machine's clock. The server read its clock between question and answer, so the
 * error is at most half of that time.
 */
export function clockOutcome({ version, message, askedAt, answeredAt }: CreatedSession): Outcome<void> {
  const { serverTime } = message;
  if (serverTime === undefined) {
    const why = version === 1 ? "version 1 of the protocol does not report it" : "the server does not say";
    return { value: undefined, detail: `not known: ${why}` };
  }
  const toleranceMs = Math.max(0, answeredAt - askedAt) / 2;
  const aheadMs = serverTime - (askedAt + toleranceMs);
  const detail = `the server's is ${inWords(aheadMs)} ours (± ${formatMs(toleranceMs)})`;
  if (Math.abs(aheadMs) - toleranceMs <= differenceMaxMs) return { value: undefined, detail };
  return { value: undefined, detail, warnings: [differs(aheadMs)] };
}

function differs(aheadMs: number): Finding {
  return warning(
    "clock-differs",
    `The server's clock is ${inWords(aheadMs)} this machine's clock.`,
    "Synchronise both clocks over the network (timedatectl, chronyc tracking). Sessions do not depend on the clocks, but times in logs, commands and certificates do.",
  );
}

function inWords(aheadMs: number): string {
  return aheadMs < 0 ? `${formatMs(-aheadMs)} behind` : `${formatMs(aheadMs)} ahead of`;
}

function formatMs(ms: number): string {
  return ms < 1_000 ? `${ms.toFixed(0)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

const differenceMaxMs = 1_000;
