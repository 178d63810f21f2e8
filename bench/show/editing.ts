import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface EditingMeasurements {
  /** The times after an edit of a handler, after an edit of the schema, and of the start. */
  readonly rows: readonly [EditMeasurements, EditMeasurements, EditMeasurements];
}

/** Medians. Processor time is that of all processes of `hawser dev`. */
export interface EditMeasurements {
  readonly what: string;
  readonly elapsedMs: number;
  readonly cpuMs: number;
  readonly laterCpuMs: number;
}

export const editing: Show<EditingMeasurements> = {
  result: ({ rows: [handler, schema] }) =>
    `new code answers ${tenths(handler.elapsedMs / 1_000)} s after the save of a handler, and ${tenths(schema.elapsedMs / 1_000)} s after that of the schema`,
  details: ({ rows }) =>
    table(
      ["change", "until the answer, ms", "processor time until then, ms", "processor time afterwards, ms"],
      rows.map((row) => [row.what, ...[row.elapsedMs, row.cpuMs, row.laterCpuMs].map(count)]),
    ),
};
