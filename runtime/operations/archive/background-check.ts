import { randomInt } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { limits } from "../../server/limits.ts";
import type { Archive } from "./archive.ts";
import { checkChain } from "./check-chain.ts";
import type { Chain } from "./names.ts";

export interface CheckListener {
  /** The check calls this after each chain, even if it found no problems, so that the warning about a repaired chain ends. */
  checked(chain: Chain, problems: readonly string[]): void;
  /** The check calls this with its error after several failed reads, and with `undefined` after a read that succeeds. */
  readable(problem: string | undefined): void;
}

/**
 * Reads all chains of an archive again and again, one file at a time and at a bounded rate, until `signal` aborts. Never rejects.
 * It begins with `base`, the chain of an earlier leader whose snapshot the newest state needs.
 */
export async function checkInBackground(
  archive: Archive,
  bytesPerSecond: number,
  base: Chain | undefined,
  listener: CheckListener,
  signal: AbortSignal,
): Promise<void> {
  const pause = (ms: number) => delay(Math.max(0, ms), undefined, { signal, ref: false });
  let paidBytes = archive.readBytes;
  const pay = async () => {
    const bytes = Math.max(REQUEST_COST_BYTES, archive.readBytes - paidBytes);
    paidBytes = archive.readBytes;
    await pause((1_000 * bytes) / bytesPerSecond);
  };
  async function persistently<Result>(step: () => Promise<Result>): Promise<Result> {
    for (let failureCount = 1; ; failureCount++) {
      try {
        const result = await step();
        signal.throwIfAborted();
        listener.readable(undefined);
        return result;
      } catch (error) {
        signal.throwIfAborted();
        if (failureCount >= FAILURES_REPORTED) listener.readable(textOfThrown(error));
        await pause(limits.archiveLookMs);
      }
    }
  }
  try {
    for (;;) {
      const beganAt = performance.now();
      await pay();
      const chains = (await persistently(() => archive.chains())).toReversed();
      // A round can take days. If each leader began with the same chain, frequent releases would leave the others unread.
      const basePosition = chains.findIndex(({ name }) => name === base?.name);
      const first = basePosition >= 0 ? basePosition : randomInt(Math.max(1, chains.length));
      for (const chain of [...chains.slice(first), ...chains.slice(0, first)]) {
        const check = await persistently(async () => checkChain(archive, await archive.filesOf(chain), 0, pay));
        listener.checked(chain, check?.damages.map(({ problem }) => problem) ?? []);
        await pay();
      }
      await pause(beganAt + limits.archiveVerifyEveryMs - performance.now());
    }
  } catch (error) {
    if (!signal.aborted) listener.readable(textOfThrown(error));
  }
}

/** Providers charge for each request, so a short file counts as this long. */
const REQUEST_COST_BYTES = 64 * 1024;
/** Failed reads are reported only after this many, because a single failed request is normal. */
const FAILURES_REPORTED = 3;
