import type { CommandOutput } from "./command.ts";
import { sizeOf } from "./describe.ts";

/** Prints a line on standard error every two seconds until `work` ends, so a short step prints nothing. */
export async function withProgress<Result>(
  output: CommandOutput,
  line: (seconds: number) => string,
  work: () => Promise<Result>,
): Promise<Result> {
  let count = 0;
  const timer = setInterval(() => output.printError(line(++count * EVERY_SECONDS)), EVERY_SECONDS * 1_000);
  try {
    return await work();
  } finally {
    clearInterval(timer);
  }
}

/** Passes `chunks` to `work`, and shows how many bytes it has read. */
export function withByteProgress<Result>(
  output: CommandOutput,
  { step, totalBytes }: { readonly step: string; readonly totalBytes?: number | undefined },
  chunks: AsyncIterable<Uint8Array>,
  work: (chunks: AsyncIterable<Uint8Array>) => Promise<Result>,
): Promise<Result> {
  const total = totalBytes === undefined ? "" : ` of ${sizeOf(totalBytes)}`;
  let doneBytes = 0;
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      doneBytes += chunk.length;
      yield chunk;
    }
  }
  const line = (seconds: number) => `${step}: ${sizeOf(doneBytes)}${total} after ${seconds} s`;
  return withProgress(output, line, () => work(counted()));
}

const EVERY_SECONDS = 2;
