import type { HistoryVerdict } from "./checker.ts";
import type { ChoreHistory } from "./chore-verdict.ts";
import { KILL_OF_THE_LEADER } from "./faults.ts";
import { type Gap, gapsAfter, median } from "./gaps.ts";
import { isAnswered, type Operation } from "./history.ts";
import type { Strike } from "./nemesis.ts";
import type { Judgement, Violation } from "./verdict.ts";

/** The number of operations, by kind and result. */
export function operationsLine(history: readonly Operation[]): string {
  const count = (isOne: (operation: Operation) => boolean) => history.filter(isOne).length;
  const of = (wanted: Operation["f"]) => count(({ f }) => f === wanted);
  const outcomes = (["not-applied", "applied", "unknown"] as const)
    .map((outcome) => `${number(count(({ failure }) => failure?.outcome === outcome))} ${outcome}`)
    .join(", ");
  const kinds = `${number(of("read"))} reads, ${number(of("write"))} writes, ${number(of("cas"))} cas`;
  return `${number(history.length)} operations: ${kinds}; ${number(count(isAnswered))} answered, ${outcomes}`;
}

/**
 * For each kind of fault: how often it occurred, and how long all clients and each client got no answer when it
 * occurred alone.
 */
export function faultTable(strikes: readonly Strike[], history: readonly Operation[]): string {
  const gaps = gapsAfter(
    strikes.map(({ at }) => at),
    history,
  );
  const kinds = [...new Set(strikes.map(({ kind }) => kind))].toSorted();
  const rows = kinds.map((kind) => {
    const own = gaps.filter((_, at) => strikes[at]?.kind === kind && strikes[at]?.isAlone);
    const times = strikes.filter((strike) => strike.kind === kind).length;
    return [kind, String(times), ...figures(own)];
  });
  const head = ["fault", "times", "nobody answered: median", "worst", "a client: median", "worst"];
  const widths = head.map((title, column) => Math.max(...[head, ...rows].map((row) => (row[column] ?? title).length)));
  const lines = [head, ...rows].map((row) =>
    row.map((cell, at) => (at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0))).join("  "),
  );
  return lines.join("\n");
}

/** The time of a fail-over after the leader was killed, on one line. */
export function failOverLine(strikes: readonly Strike[], history: readonly Operation[]): string {
  const instants = strikes.filter(({ kind, isAlone }) => kind === KILL_OF_THE_LEADER && isAlone).map(({ at }) => at);
  if (instants.length === 0) return "fail-over: the serving server was not killed";
  const [service, worst, client, worstClient] = figures(gapsAfter(instants, history));
  const times = `${instants.length} times`;
  return `fail-over after ${KILL_OF_THE_LEADER}, ${times}: median ${service}, worst ${worst}; of each client: median ${client}, worst ${worstClient}`;
}

/** What has become of the chores. */
export function choresLine({ events, answers, attempts, watched }: ChoreHistory): string {
  const of = (wanted: string) => number(events.filter(({ kind }) => kind === wanted).length);
  const timers = `${of("Fired")} timers fired, ${of("Cancelled")} cancelled`;
  const work = `${of("Done")} jobs done, ${of("Failed")} failed, in ${number(attempts.length)} attempts`;
  return `${of("Planned")} chores with ${number(answers.length)} answers; ${timers}; ${work}; ${number(watched.flat().length)} answers of watches`;
}

/** The results of both checkers. */
export function judgementLine({ ours, theirs }: Judgement): string {
  const told = (verdict: HistoryVerdict) => `${verdict.verdict} (${number(verdict.keys)} registers)`;
  return `our checker: ${told(ours)}; Porcupine: ${theirs === undefined ? "SKIPPED, there is no Go" : told(theirs)}`;
}

/** Describes a broken guarantee and its evidence. */
export function violationText({ promise, details }: Violation): string {
  return [`VIOLATED ${promise}`, ...details.map((detail) => `  ${detail}`)].join("\n");
}

function figures(gaps: readonly Gap[]): readonly string[] {
  const service = gaps.map(({ serviceMs }) => serviceMs);
  const clients = gaps.flatMap(({ clientMs }) => clientMs);
  return [median(service), Math.max(...service), median(clients), Math.max(...clients)].map(seconds);
}

function seconds(milliseconds: number): string {
  if (!Number.isFinite(milliseconds)) return "–";
  return `${(milliseconds / 1_000).toFixed(2)} s`;
}

/** `12,345` */
function number(value: number): string {
  return value.toLocaleString("en");
}
