import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { CheckpointFile, StateSummary, TableSummary, TreeSummary } from "../../../../generated/state/messages.ts";
import { type KeyRecord, partsOfScoped } from "../../../protocol/replicated/keys/key-records.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { EngineError } from "../../../storage/engine/consensus.ts";
import type { SnapshotOnDisk } from "../../../storage/engine/inspection/log-source.ts";
import { checkContent, DamagedFileError, readManifest } from "../../../storage/state/files/checkpoint-files.ts";
import { loadBinding } from "../../../storage/state/files/rocks-binding.ts";
import { openRocksStore } from "../../../storage/state/files/rocks-store.ts";
import type { OrderedReader } from "../../../storage/state/ordered-store.ts";
import { ANSWERS_TREE, answerKey, EXPIRIES_TREE, recordOf } from "../../../storage/state/stored-keys.ts";
import { decodeValue } from "../../../storage/state/stored-values.ts";
import { type Pair, valuesOf } from "../../../storage/state/tree.ts";
import type { SalvageObserver } from "./losses.ts";
import { type Gap, isInGap, readablePair, readablePairs } from "./readable-pairs.ts";

/** The rows and idempotency keys that a checkpoint still gives. Its manifest has their numbers, so no loss goes unnoticed. */
export class DamagedCheckpoint {
  readonly summary: StateSummary;
  readonly #reader: OrderedReader;
  readonly #links: string;
  readonly #observer: SalvageObserver;

  static async open(
    { stateDirectory, checkpoint }: SnapshotOnDisk,
    observer: SalvageObserver,
  ): Promise<DamagedCheckpoint> {
    loadBinding();
    const directory = join(stateDirectory, checkpoint.name);
    const { files, state } = await readManifest(stateDirectory, checkpoint);
    const links = mkdtempSync(join(tmpdir(), "hawser-salvage-"));
    try {
      await linkFiles(directory, files, links, observer);
      return new DamagedCheckpoint(openLinked(links, directory), links, state, observer);
    } catch (error) {
      rmSync(links, { recursive: true });
      throw error;
    }
  }

  private constructor(reader: OrderedReader, links: string, summary: StateSummary, observer: SalvageObserver) {
    this.#reader = reader;
    this.#links = links;
    this.summary = summary;
    this.#observer = observer;
  }

  *rows(table: TableSummary): Generator<string> {
    const gaps: Gap[] = [];
    let count = this.#tree(table.tree)?.size ?? 0;
    const own = this.#pairs(table.tree, gaps);
    const copies = table.indexes.map(({ tree }) => this.#pairs(tree));
    for (const row of copies.length === 0 ? valuesOf(own) : distinctRows([own, ...copies], count)) {
      count -= 1;
      yield row;
    }
    if (count > 0) this.#observer.lost({ type: "rows", table, count, gaps });
  }

  *keys(): Generator<KeyRecord> {
    const answers = this.#tree(ANSWERS_TREE);
    if (answers === undefined) return;
    const gaps: Gap[] = [];
    let count = answers.size;
    for (const pair of this.#pairs(ANSWERS_TREE, gaps)) {
      count -= 1;
      yield recordOf(pair);
    }
    if (count === 0) return;
    // The tree of expiries has the name of each key. With it, a lost answer can still be read directly, or at least be
    // named.
    for (const [scoped, expiry] of this.#pairs(EXPIRIES_TREE)) {
      const key = answerKey(decodeValue<"KeyExpiry">(expiry).at, scoped as string);
      if (!gaps.some((gap) => isInGap(key, gap))) continue;
      count -= 1;
      const pair = readablePair(this.#reader, answers.id, key);
      if (pair === undefined) this.#observer.lost({ type: "key", key: partsOfScoped(scoped as string) });
      else yield recordOf(pair);
    }
    if (count > 0) this.#observer.lost({ type: "unnamedKeys", count, gaps });
  }

  close(): void {
    this.#reader.close();
    rmSync(this.#links, { recursive: true });
  }

  #pairs(name: string, gaps?: Gap[]): Iterable<Pair> {
    const tree = this.#tree(name);
    return tree === undefined ? [] : readablePairs(this.#reader, tree.id, (gap) => gaps?.push(gap));
  }

  /** `undefined` if the tree is empty. */
  #tree(name: string): TreeSummary | undefined {
    return this.summary.trees.used.find((tree) => tree.name === name);
  }
}

/** Gives RocksDB the files of a checkpoint by symbolic links in `links`, and makes its small files anew where that is possible. */
async function linkFiles(
  directory: string,
  files: readonly CheckpointFile[],
  links: string,
  observer: SalvageObserver,
): Promise<void> {
  for (const file of files) {
    const { name } = file;
    const damage = await checkContent(directory, file).catch((error: unknown) =>
      error instanceof DamagedFileError ? error : Promise.reject(error),
    );
    if (damage) observer.damaged(damage.problem);
    if (name.startsWith("MANIFEST-")) {
      // With a part of that list, RocksDB could return outdated rows. The binding does not offer RocksDB's repair.
      if (damage) throw new EngineError("ERR_STORE_CORRUPT", `only ${name} says which files have the current rows`);
      writeFileSync(join(links, CURRENT), `${name}\n`);
    }
    const source = damage && name.startsWith(OPTIONS) ? newOptionsIn(join(links, "empty")) : resolve(directory, name);
    if (name !== CURRENT) symlinkSync(source, join(links, name));
  }
}

/** All stores have the same options, so those of an empty one can replace a damaged file. Returns their path. */
function newOptionsIn(directory: string): string {
  openRocksStore(directory, "work").close();
  return join(directory, readdirSync(directory).find((name) => name.startsWith(OPTIONS)) as string);
}

function openLinked(links: string, directory: string): OrderedReader {
  try {
    return openRocksStore(links, "salvage");
  } catch (cause) {
    throw new EngineError("ERR_STORE_CORRUPT", `RocksDB cannot open ${directory}: ${textOfThrown(cause)}`, { cause });
  }
}

/**
 * Reads a table and then its indexes, which have copies of the rows, until it has all rows. A row's bytes contain its key, so
 * they identify it without the schema. Their digests go into temporary files, because they may not fit the heap.
 */
function* distinctRows(trees: readonly Iterable<Pair>[], rowCount: number): Generator<string> {
  const directory = mkdtempSync(join(tmpdir(), "hawser-salvage-"));
  const seen = openRocksStore(directory, "scratch");
  let count = 0;
  try {
    for (const tree of trees) {
      for (const row of valuesOf(tree)) {
        const digest = createHash("sha256").update(row, "latin1").digest("binary");
        if (seen.get(0, digest) === SEEN) continue;
        seen.put(0, digest, SEEN);
        yield row;
        if (++count === rowCount) return;
      }
    }
  } finally {
    seen.close();
    rmSync(directory, { recursive: true });
  }
}

/** RocksDB's file that has only the name of its list of files. */
const CURRENT = "CURRENT";
const OPTIONS = "OPTIONS-";
const SEEN = "+";
