import { type EventSpan, groupBy } from "./history.ts";
import type { Operation } from "./porcupine.ts";

/** For each event that came alone: how long none of hawser's clients got an answer, and how long a single one. */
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
 * Answers that are in transit still arrive after the instant. So this is the longest silence that begins within half a
 * second, from the instant to its end. It is `undefined` if the silence began long before, or never ended.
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
/** A client that makes many calls a second was already without answers if it had none for a second. */
const SILENT_BEFORE_MS = 1_000;
