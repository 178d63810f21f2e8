import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface CodegenMeasurements {
  readonly messages: number;
  readonly schemaLines: number;
  readonly elapsedMs: number;
  /** Processor time of all threads. */
  readonly cpuMs: number;
  readonly codecBytes: number;
  /** Older recordings lack it. */
  readonly histories?: readonly HistoryMeasurements[];
}

/** The processor time of two commands for a service with this many releases. */
export interface HistoryMeasurements {
  readonly releases: number;
  readonly checkMs: number;
  readonly generateMs: number;
}

export const codegen: Show<CodegenMeasurements> = {
  result: ({ messages, elapsedMs }) =>
    `\`hawser generate\` takes ${tenths(elapsedMs / 1_000)} s for ${messages} messages`,
  details: ({ messages, schemaLines, elapsedMs, cpuMs, codecBytes, histories }) =>
    table(
      ["messages", "lines of schema", "elapsed, ms", "processor time, ms", "bytes of `codec.ts`"],
      [[messages, schemaLines, elapsedMs, cpuMs, codecBytes].map(count)],
      0,
    ) + (histories === undefined ? "" : `\n\n${historyTable(histories)}`),
};

function historyTable(histories: readonly HistoryMeasurements[]): string {
  return table(
    ["releases", "processor time of `check`, ms", "processor time of `generate`, ms"],
    histories.map(({ releases, checkMs, generateMs }) => [releases, checkMs, generateMs].map(count)),
    0,
  );
}
