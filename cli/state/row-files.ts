import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { textOfThrown } from "../../runtime/protocol/shared/thrown-text.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { restored } from "../../runtime/service/machine/snapshots/table-snapshots.ts";
import type { Database } from "../../runtime/service/machine/tables/database.ts";
import { heapLimitBytes } from "../../runtime/shared/shell/heap-gauge.ts";
import { FaultLatch } from "../../runtime/storage/state/fault-latch.ts";
import { loadBinding } from "../../runtime/storage/state/files/rocks-binding.ts";
import { openRocksStore } from "../../runtime/storage/state/files/rocks-store.ts";
import { NoSpaceError } from "../../runtime/storage/state/ordered-store.ts";
import { StoredState } from "../../runtime/storage/state/stored-state.ts";
import { CommandError } from "../command.ts";

/**
 * Decides where a tool has the rows that it shows. A checkpoint is read in place. The rows of any other snapshot go into the
 * heap, or into a temporary store if they may not fit there.
 */
export class RowFiles {
  #state: StoredState | undefined;
  #temporary: string | undefined;
  /** Why a large snapshot has no temporary store. */
  #obstacle: string | undefined;

  useCheckpoint(state: StoredState): void {
    this.#state = state;
  }

  /** Reads all chunks unless they need the temporary store, because a running server may soon replace its snapshot. */
  async readAhead(chunks: AsyncIterator<Uint8Array>): Promise<Uint8Array[]> {
    const first: Uint8Array[] = [];
    let bytesLeft = heapLimitBytes() / HEAP_BYTES_PER_BYTE;
    for (let next = await chunks.next(); !next.done; next = await chunks.next()) {
      first.push(next.value);
      bytesLeft -= next.value.length;
      if (bytesLeft < 0 && this.#state === undefined && this.#obstacle === undefined) this.#openTemporary();
      if (this.#temporary !== undefined) break;
    }
    return first;
  }

  /** Empties `first`, so that each chunk is freed when it was read. */
  async load(definition: ServiceDefinition, first: Uint8Array[], rest: AsyncIterable<Uint8Array>): Promise<Database> {
    const written = this.#temporary === undefined ? undefined : this.#state?.store;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      first.reverse();
      for (let chunk = first.pop(); chunk !== undefined; chunk = first.pop()) yield chunk;
      for await (const chunk of rest) {
        while (written?.write(Number.POSITIVE_INFINITY));
        yield chunk;
      }
    }
    try {
      return await restored(definition, chunks(), undefined, this.#state);
    } catch (cause) {
      if (cause instanceof NoSpaceError) throw unusable(cause);
      if (this.#obstacle === undefined || Reflect.get(Object(cause), "code") !== "ERR_HEAP_TOO_SMALL") throw cause;
      throw new CommandError(`${textOfThrown(cause)}. Temporary files would do too, but ${this.#obstacle}`, { cause });
    }
  }

  readonly close = (): void => {
    process.off("exit", this.close);
    for (const signal of SIGNALS) process.off(signal, this.#interrupted);
    this.#state?.store.reader.close();
    if (this.#temporary !== undefined) rmSync(this.#temporary, { recursive: true, force: true });
  };

  readonly #interrupted = (signal: NodeJS.Signals): void => {
    this.close();
    process.kill(process.pid, signal);
  };

  #openTemporary(): void {
    try {
      loadBinding();
      this.#temporary = mkdtempSync(join(tmpdir(), "hawser-rows-"));
    } catch (error) {
      this.#obstacle = textOfThrown(error);
      return;
    }
    process.on("exit", this.close);
    for (const signal of SIGNALS) process.on(signal, this.#interrupted);
    const directory = this.#temporary;
    const fault = new FaultLatch(unusable);
    const store = fault.attempt(() => openRocksStore(directory, "work"));
    const openScratch = () => {
      throw new Error("a tool changes no copy of a table");
    };
    this.#state = new StoredState({ store, fault, memoryBytes: STORE_HEAP_BYTES, openScratch });
  }
}

function unusable(cause: unknown): CommandError {
  const problem = `the rows need temporary files in ${tmpdir()}, which cannot be used (${textOfThrown(cause)})`;
  return new CommandError(`${problem}. Set TMPDIR to a folder with more space`, { cause });
}

/** Allows for short rows with several indexes. */
const HEAP_BYTES_PER_BYTE = 32;
const STORE_HEAP_BYTES = 2 ** 24;
const SIGNALS = ["SIGINT", "SIGTERM"] as const;
