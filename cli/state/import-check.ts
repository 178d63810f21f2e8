import type { CheckedRows, RowFacts } from "../../runtime/protocol/replicated/system-port.ts";
import { type AdminCommandLine, inBatches, RefusedLine } from "./admin-commands.ts";
import { fieldOfPath } from "./import-json.ts";
import type { RowLine } from "./import-plan.ts";
import type { MissingFields } from "./missing-fields.ts";
import { LineError, type Report } from "./text-lines.ts";

/** The leader's answer to a check. `lastId` is the present `context.id`. */
export type CheckAnswer = CheckedRows & { readonly lastId: number };

export interface CheckParts {
  /** Throws `RefusedLine`, also if a row would change a stored value in one of the `absent` fields. */
  ask(lines: readonly AdminCommandLine[], absent: readonly string[]): Promise<CheckAnswer>;
  /** `undefined` if the service does not report the table's types. */
  readonly missing: MissingFields | undefined;
  readonly report: Report;
}

/** Lets the leader check the rows of a file. The leader names one refused row at a time, so the check goes on around it. */
export class ImportCheck {
  /** The fields that the file has no column for. */
  absentColumns: readonly string[] = [];
  /** The line at which the check has given up. */
  stopLine: number | undefined;
  readonly #parts: CheckParts;
  #refusalCount = 0;

  constructor(parts: CheckParts) {
    this.#parts = parts;
  }

  /** The fields in which this row must not change a stored value, because it does not state them completely. */
  absentIn({ text }: AdminCommandLine): readonly string[] {
    const paths = this.#parts.missing?.defaultedIn(text) ?? [];
    return paths.length === 0 ? this.absentColumns : [...new Set([...this.absentColumns, ...paths.map(fieldOfPath)])];
  }

  /** Passes the accepted rows to `accept` in their order, and reports the others. */
  check(lines: Iterable<RowLine>, accept: (batch: readonly RowLine[], answer: CheckAnswer) => void): Promise<void> {
    return inBatches<RowLine>(lines, async (batch) => {
      if (this.#refusalCount >= REFUSALS_MAX) {
        this.stopLine ??= batch[0]?.number;
        return;
      }
      const outcome = await this.#answerFor(batch).catch((error: unknown) => this.#reportRefused(error, batch));
      if (typeof outcome !== "number") return accept(batch, outcome);
      await this.check(batch.slice(0, outcome), accept);
      await this.check(batch.slice(outcome + 1), accept);
    });
  }

  /** One request names one list of absent fields, so rows that lack different fields need a request each. */
  async #answerFor(batch: readonly RowLine[]): Promise<CheckAnswer> {
    const facts = new Map<RowLine, RowFacts>();
    const steps = new Set<string>();
    let lastId = 0;
    for (const group of Map.groupBy(batch, (line) => this.absentIn(line).join()).values()) {
      const answer = await this.#parts.ask(group, this.absentIn(group[0] as RowLine));
      for (const [position, line] of group.entries()) facts.set(line, answer.rows[position] as RowFacts);
      for (const step of answer.earlierSteps) steps.add(step);
      lastId = answer.lastId;
    }
    return { rows: batch.map((line) => facts.get(line) as RowFacts), earlierSteps: [...steps], lastId };
  }

  /** Returns the position of the refused row. Throws an error that is not about one row. */
  #reportRefused(error: unknown, batch: readonly RowLine[]): number {
    if (!(error instanceof RefusedLine) || error.line === undefined) throw error;
    const line = error.line as RowLine;
    const advice = this.#parts.missing?.adviceFor(line.text);
    this.#parts.report(new LineError(line.number, advice ? `${error.problem}. ${advice}` : error.problem));
    this.#refusalCount += 1;
    return batch.indexOf(line);
  }
}

/** Each refusal costs a request, and a file can have a million rows with the same problem. */
export const REFUSALS_MAX = 1_000;
