import type { FrameFormat } from "../../runtime/wire/stream/frame-format.ts";
import { captureSignatures } from "./capture-file.ts";
import { CaptureReader, type Selection } from "./capture-reader.ts";
import type { Findings } from "./findings.ts";
import { CaptureError } from "./findings.ts";
import { gunzipped } from "./gunzip.ts";
import { type CaptureLimits, captureLimits } from "./limits.ts";
import { otherFiles } from "./other-files.ts";
import { RawReader } from "./raw-reader.ts";

/** An input whose kind is known. */
export interface OpenedInput {
  readonly kind: "capture" | "raw";
  /** Its first bytes, after gzip. */
  readonly start: Uint8Array;
  readonly chunks: AsyncIterable<Uint8Array>;
}

export interface ReadOptions extends Selection {
  rawFormats(): readonly FrameFormat[];
  /** Called after each chunk. Reading waits for the result, and stops if it is false. */
  proceed(): Promise<boolean>;
}

/** Looks at the first bytes of an input, and decompresses gzip. With `isRaw` it takes any bytes as a raw stream. */
export async function openInput(
  source: AsyncIterable<Uint8Array>,
  isRaw: boolean,
): Promise<OpenedInput | { readonly kind: "unreadable"; readonly reason: string }> {
  const plain = await peeked(source);
  if (isRaw) return { ...plain, kind: "raw" };
  try {
    const input = hexOf(plain.start).startsWith(gzipSignature) ? await peeked(gunzipped(plain.chunks)) : plain;
    const isStart = (signature: string) => hexOf(input.start).startsWith(signature);
    const [, reason] = Object.entries(otherFiles).find(([signature]) => isStart(signature)) ?? [];
    if (reason !== undefined) return { kind: "unreadable", reason };
    return { ...input, kind: captureSignatures.some(isStart) ? "capture" : "raw" };
  } catch (error) {
    return { kind: "unreadable", reason: captureError(error).message };
  }
}

/** Reads an input to its end. A damaged or truncated file is reported as skipped, after all that came before. */
export async function readInput(
  { kind, chunks }: OpenedInput,
  options: ReadOptions,
  findings: Findings,
  limits: CaptureLimits = captureLimits,
): Promise<void> {
  const reader =
    kind === "capture"
      ? new CaptureReader(options, findings, limits)
      : new RawReader(options.rawFormats(), findings, limits);
  let fault: CaptureError | undefined;
  try {
    for await (const chunk of withTicks(chunks, limits.idleMs)) {
      if (typeof chunk === "string") reader.tick(chunk === "pause");
      else reader.push(chunk);
      if (!(await options.proceed())) return;
    }
  } catch (error) {
    fault = captureError(error);
  }
  try {
    reader.end();
  } catch (error) {
    const cut = captureError(error);
    fault ??= cut;
  }
  if (fault !== undefined) findings.skipped({}, fault.message);
}

/** Reads enough bytes to identify the file type, and then yields all chunks from the start. */
async function peeked(source: AsyncIterable<Uint8Array>): Promise<Omit<OpenedInput, "kind">> {
  const iterator = source[Symbol.asyncIterator]();
  let start: Uint8Array = new Uint8Array(0);
  while (start.length === 0 || signatures.some((signature) => isProperPrefix(hexOf(start), signature))) {
    const next = await iterator.next();
    if (next.done === true) break;
    start = Buffer.concat([start, next.value]);
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { start, chunks: chunks() };
}

/**
 * Yields the chunks, with a periodic `tick` among them, or a `pause` if no chunk has come since the last tick. The owner of
 * the source must close the source.
 */
async function* withTicks(
  chunks: AsyncIterable<Uint8Array>,
  tickMs: number,
): AsyncGenerator<Uint8Array | "tick" | "pause"> {
  const iterator = chunks[Symbol.asyncIterator]();
  // Only the wait for the source counts. So a file gives no ticks while its reader or the output is slow.
  let waitedMs = 0;
  let isSilent = false;
  let coming = iterator.next();
  for (;;) {
    const since = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const tick = new Promise<undefined>((resolve) => {
      if (waitedMs < Number.POSITIVE_INFINITY) timer = setTimeout(resolve, Math.max(0, tickMs - waitedMs), undefined);
    });
    const next = await Promise.race([coming, tick]).finally(() => clearTimeout(timer));
    if (next?.done === true) return;
    waitedMs = waitedMs < Number.POSITIVE_INFINITY ? waitedMs + performance.now() - since : 0;
    if (next !== undefined) {
      isSilent = false;
      yield next.value;
      coming = iterator.next();
    }
    if (next !== undefined && waitedMs < tickMs) continue;
    yield isSilent ? "pause" : "tick";
    // After a pause nothing is left to show until the next chunk.
    waitedMs = isSilent ? Number.POSITIVE_INFINITY : 0;
    isSilent = true;
  }
}

function captureError(error: unknown): CaptureError {
  if (error instanceof CaptureError) return error;
  throw error;
}

function hexOf(start: Uint8Array): string {
  return Buffer.from(start.subarray(0, 8)).toString("hex");
}

function isProperPrefix(start: string, signature: string): boolean {
  return start.length < signature.length && signature.startsWith(start);
}

const gzipSignature = "1f8b08";
const signatures: readonly string[] = [gzipSignature, ...Object.keys(otherFiles), ...captureSignatures];
