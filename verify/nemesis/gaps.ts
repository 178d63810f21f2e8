import { type EventSpan, groupBy } from "./history.ts";
import type { Operation } from "./porcupine.ts";

/**
 * For each event that overlapped no other: how long all of hawser's clients got no answer, and how long a single client
 * got none.
 */
export function gapTable(events: readonly EventSpan[], operations: readonly Operation[]): string {
  const answered = operations.filter((operation) => operation.client >= 0 && operation.return !== null);
  const times = (some: readonly Operation[]) => some.map((operation) => operation.return ?? 0);
  const everybody = [times(answered)];
  const clients = [...groupBy(answered, ({ client }) => client).values()].map(times);
  const rows = [...groupBy(events, ({ name }) => name)].map(([name, spans]) => {
    const alone = spans.filter(({ isAlone }) => isAlone);
    const figures = [everybody, clients].flatMap((lists) => {
      const gaps = alone.flatMap(({ from }) => lists.flatMap((answers) => silenceAfter(from, answers) ?? []));
      gaps.sort((one, other) => one - other);
      return [gaps[gaps.length >> 1], gaps.at(-1)].map((ms) =>
        ms === undefined ? "–" : `${(ms / 1_000).toFixed(2)} s`,
      );
    });
    return [name, String(spans.length), ...figures];
  });
  const head = ["event", "times", "nobody answered: median", "  worst", "a client: median", "  worst"];
  const line = (row: readonly string[]) =>
    row.map((cell, at) => (at === 0 ? `  ${cell.padEnd(32)}` : cell.padStart(head[at]!.length))).join("  ");
  return [head, ...rows.sort()].map(line).join("\n");
}

/**
 * The time from `instant` to the end of the longest silence that starts within half a second of it. The half second
 * allows for answers that were in transit. Returns `undefined` if the silence started long before, or never ended.
 */
function silenceAfter(instant: number, answers: readonly number[]): number | undefined {
  const first = answers.findIndex((at) => at > instant);
  const [last = 0, next] = [answers[first - 1], answers[first]];
  if (next === undefined || (last < instant - SILENT_BEFORE_MS && next > instant + LATE_ANSWERS_MS)) return undefined;
  let longest = 0;
  let end = instant;
  let before = instant;
  for (let at = first; before <= instant + LATE_ANSWERS_MS; at++) {
    const answer = answers[at];
    if (answer === undefined) break;
    if (answer - before > longest) {
      longest = answer - before;
      end = answer;
    }
    before = answer;
  }
  return end - instant;
}

const LATE_ANSWERS_MS = 500;
/** Clients make many calls a second, so a second without an answer means that the silence had already started. */
const SILENT_BEFORE_MS = 1_000;
