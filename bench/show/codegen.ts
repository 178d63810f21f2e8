import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface CodegenMeasurements {
  readonly messages: number;
  readonly schemaLines: number;
  readonly elapsedMs: number;
  /** Processor time of all threads. */
  readonly cpuMs: number;
  readonly codecBytes: number;
}

export const codegen: Show<CodegenMeasurements> = {
  result: ({ messages, elapsedMs }) =>
    `\`hawser generate\` takes ${tenths(elapsedMs / 1_000)} s for ${messages} messages`,
  details: ({ messages, schemaLines, elapsedMs, cpuMs, codecBytes }) =>
    table(
      ["messages", "lines of schema", "elapsed, ms", "processor time, ms", "bytes of `codec.ts`"],
      [[messages, schemaLines, elapsedMs, cpuMs, codecBytes].map(count)],
      0,
    ),
};
