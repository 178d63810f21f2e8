/**
 * A restore runs none of the service's code, so it must store all entries after the snapshot beside the state. This refuses a
 * restore whose entries would not fit the disk of a single server, or would take the space that its tables need to grow.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { reserveOf } from "../../protocol/server/disk-budget.ts";
import { limits } from "../../server/limits.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { freeBytes } from "../../storage/engine/data-directory.ts";
import { findCheckpoints } from "../../storage/state/files/checkpoint-files.ts";

export class RestoreSpace {
  readonly #stateDirectory: string;
  #payloadBytes = 0;
  #storedBytes = 0;

  constructor(stateDirectory: string) {
    this.#stateDirectory = stateDirectory;
  }

  add(payload: Uint8Array): void {
    this.#payloadBytes += payload.length;
    this.#storedBytes += storedBytesOf(payload.length);
  }

  /** Call this before anything is written. The size of the state's files is not known until they are. */
  checkAlone(): void {
    this.#require(this.#storedBytes);
  }

  /** Call this once the state is written, and before the entries are. */
  async checkBesideState(snapshotBytes: number): Promise<void> {
    const checkpoints = await findCheckpoints(this.#stateDirectory);
    const files = checkpoints.flatMap(({ manifest }) => manifest?.files ?? []);
    const fileBytes = files.reduce((sum, { byteLength }) => sum + byteLength, 0);
    // Even a server with a full disk leaves a log of this length. It may take from the reserve, so that the state of such a
    // server can be restored onto a volume of the same size.
    const isShort = this.#payloadBytes <= Math.max(limits.archiveChainBytes, snapshotBytes) * SHORT_LOG_FRACTION;
    this.#require(this.#storedBytes + (isShort ? 0 : reserveOf({ fileBytes })));
  }

  #require(neededBytes: number): void {
    let directory = this.#stateDirectory;
    while (!existsSync(directory)) directory = dirname(directory);
    if (neededBytes <= freeBytes(directory)) return;
    const size = `${Math.ceil(this.#storedBytes / 2 ** 20)} MiB`;
    const problem = `the entries after the archive's snapshot take ${size}, which do not fit into ${dirname(this.#stateDirectory)} beside the state and its reserve`;
    const advice = `restore onto a volume with ${size} more than the service needs. Once it has run and stopped, hawser compact frees that space`;
    throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${problem}: ${advice}`);
  }
}

/** LMDB gives a long entry pages of its own. Short ones share a page, whose last entry moves on when the page is split. */
function storedBytesOf(payloadBytes: number): number {
  const recordBytes = payloadBytes + RECORD_OVERHEAD_BYTES;
  const countPerPage = Math.floor(PAGE_BYTES / recordBytes) - 1;
  return countPerPage >= 1 ? PAGE_BYTES / countPerPage : Math.ceil(recordBytes / PAGE_BYTES) * PAGE_BYTES;
}

/** Twice the shortest log at which a leader begins a new chain, because entries follow during the upload of its snapshot. */
const SHORT_LOG_FRACTION = 1 / 8;
const PAGE_BYTES = 4_096;
const RECORD_OVERHEAD_BYTES = 48;
