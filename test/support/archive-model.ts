/** Draws the life of a service, and writes its archive with the real decisions of leaders and the real files, in memory. */

import type { Cause } from "../../generated/chain-origin/messages.ts";
import { encodeLogMessage } from "../../generated/log/codec.ts";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { objectionTo } from "../../runtime/operations/archive/history/ownership.ts";
import type { RestorePlan } from "../../runtime/operations/archive/history/restore-plan.ts";
import { expiredChains, unneeded } from "../../runtime/operations/archive/history/retention.ts";
import { type Chain, chainOf, logPath, partPath, snapshotPath } from "../../runtime/operations/archive/names.ts";
import { type Opening, openingOf } from "../../runtime/operations/archive/opening.ts";
import { refusalOf } from "../../runtime/operations/archive/owner-refusals.ts";
import type { Place } from "../../runtime/operations/archive/place.ts";
import { readView } from "../../runtime/operations/archive/read-tree.ts";
import { EPOCHS_MAX } from "../../runtime/protocol/shared/history.ts";
import { readLogEntry } from "../../runtime/storage/engine/log-reading.ts";

export interface Entry {
  readonly index: number;
  readonly epoch: number;
  readonly atUnixMs: number;
  readonly before: Entry | undefined;
  readonly store: Store;
  readonly program: string;
  readonly record?: "EndSessions" | undefined;
}

export interface Store {
  last: Entry | undefined;
  epoch: number;
  queue: Entry[];
  loadedIndex: number;
  opening?: Opening | undefined;
}

/** Files that are useful only together, and the entries whose state or content they have. */
export interface Upload {
  readonly paths: readonly string[];
  readonly entries: readonly Entry[];
  readonly isSnapshot: boolean;
  readonly key: string | undefined;
}

export interface Faults {
  readonly clocks?: boolean;
  readonly keys?: boolean;
  readonly losses?: boolean;
  readonly rivals?: boolean;
  /** Leaders store a snapshot in each chain, as those of older releases do. */
  readonly noReuse?: boolean;
  /** There are no restores or copies. */
  readonly oneStore?: boolean;
}

export function lineOf(last: Entry | undefined): Entry[] {
  return last === undefined ? [] : [...lineOf(last.before), last];
}

export class ArchiveModel {
  readonly files: Map<string, Uint8Array> = new Map();
  readonly uploads: Upload[] = [];
  readonly entries: Entry[] = [];
  readonly story: string[] = [];
  readonly openings: Opening[] = [];
  service: Store = { last: undefined, epoch: 1, queue: [], loadedIndex: 0 };
  rival: Store | undefined;
  key: string | undefined;
  #program = "first";
  #now = Date.UTC(2030, 0, 1);
  #epochs = 1;
  readonly #random: () => number;
  readonly #faults: Faults;

  constructor(random: () => number, faults: Faults) {
    this.#random = random;
    this.#faults = faults;
  }

  archive(key: string | undefined): Archive {
    return new Archive(placeOf(this.files), key);
  }

  describe(subject: unknown): string {
    return [JSON.stringify(subject), this.story.join(), ...this.files.keys()].join("\n");
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)] as Item;
  }

  /** Tells what a restore with this plan gives, from the content of its files. */
  async read(archive: Archive, { snapshot, logs, untilUnixMs }: RestorePlan): Promise<Entry> {
    await archive.read(snapshotPath(snapshot), "BackupComplete");
    const { bytes } = await archive.read(partPath(snapshot, 1), "BackupPart");
    let state = this.entries[Number(Buffer.from(bytes))] as Entry;
    for (const part of logs) {
      const { payloads } = await archive.read(logPath(part.file), "Entries");
      const entries = payloads
        .map((payload, at) => readLogEntry({ index: part.file.firstIndex + at, term: 0, payload }))
        .filter(({ index }) => part.from <= index && index <= part.to);
      if (part === logs.at(-1))
        entries.length = entries.findLastIndex(({ proposedAt }) => proposedAt <= untilUnixMs) + 1;
      for (const { index, epoch } of entries) {
        const next = this.entries.find((entry) => entry.index === index && entry.epoch === epoch);
        if (next?.before !== state) throw new Error(`entry ${index} does not follow entry ${state.index}`);
        state = next;
      }
    }
    return state;
  }

  async step(): Promise<void> {
    const { clocks, keys, losses, rivals, oneStore } = this.#faults;
    const actions = {
      serve: () => this.#serve(this.service),
      restart: () => this.#restart(false),
      kill: () => this.#restart(true),
      routine: () => this.#open(this.service, "Routine"),
      deploy: () => this.#restart(false, () => (this.#program = `program ${this.#now}`)),
      elections: () => this.#elections(),
      ...(!oneStore && {
        restore: () => this.#replace(this.pick(this.uploads.flatMap(({ entries }) => entries)), "EndSessions"),
        restoreFile: () => this.#replace(this.pick(this.entries), "EndSessions", 100_000_000 * this.#epochs),
        copy: async () => (this.service = await this.#startFrom(this.service.last, undefined)),
      }),
      retain: () => this.#retain(),
      ...(clocks && { clock: () => this.#shiftClock() }),
      ...(keys && { key: () => this.#restart(true, () => (this.key = this.pick([undefined, "a", "b"]))) }),
      ...(losses && { lose: () => this.#lose() }),
      ...(rivals && { rival: () => this.#startRival() }),
    };
    let [name, action]: [string, () => unknown] = this.pick(Object.entries(actions));
    if (this.#random() < 0.3) [name, action] = ["serve", actions.serve];
    if (this.uploads.length === 0) [name, action] = ["begin", actions.kill];
    if (this.rival !== undefined) [name, action] = ["takeover", () => this.#takeOver()];
    this.story.push(name);
    this.#now += 2_000;
    await action();
  }

  #write(store: Store, record?: Entry["record"], skipped = 0): void {
    this.#now += this.pick([0, 10, 2_000]);
    const index = (store.last?.index ?? 0) + skipped + 1;
    store.last = {
      index,
      epoch: store.epoch,
      atUnixMs: this.#now,
      before: store.last,
      store,
      program: this.#program,
      record,
    };
    store.queue.push(store.last);
    this.entries.push(store.last);
  }

  async #serve(store: Store): Promise<void> {
    for (let count = this.pick([1, 2, 4]); count > 0; count--) this.#write(store);
    await this.#ship(store);
  }

  async #ship(store: Store): Promise<void> {
    const { chain } = store.opening as Opening;
    for (const epoch of new Set(store.queue.map((entry) => entry.epoch))) {
      const entries = store.queue.filter((entry) => entry.epoch === epoch);
      const first = entries[0] as Entry;
      const start = { firstIndex: first.index, firstAtUnixMs: first.atUnixMs, epochBefore: first.before?.epoch ?? 0 };
      const path = logPath({ ...(entries.at(-1) as Entry), ...start, chain });
      const payloads = entries.map(({ atUnixMs, record }) => {
        const service = record && [{ type: record, idGap: 1 }];
        return encodeLogMessage({ type: "LogEntry", proposedAt: atUnixMs, records: [], epoch, service }, 3);
      });
      await this.archive(this.key).write(path, { type: "Entries", payloads });
      this.uploads.push({ paths: [path], entries, isSnapshot: false, key: this.key });
    }
    store.queue = [];
  }

  /** Asks the real code for the next chain of this store, and writes nothing. */
  async opening(store: Store, cause: Cause): Promise<Opening> {
    const archive = this.archive(this.key);
    const view = await readView(archive);
    const line = lineOf(store.last);
    const lastWith = (record: Entry["record"]) => line.findLast((entry) => entry.record === record)?.index ?? 0;
    const starts = line.filter(({ epoch, before }) => epoch !== before?.epoch).slice(-EPOCHS_MAX);
    const epochs = starts.map(({ epoch, index }) => ({ epoch, index }));
    const history = { index: store.last?.index ?? 0, epochs, restoreIndex: lastWith("EndSessions") };
    const writer = store.epoch.toString(16).padStart(12, "0");
    const code = { version: 1, keyId: this.key, program: this.#program };
    const chain = chainOf((view.lastChain?.number ?? 0) + 1, this.#now, STORE_ID, writer);
    const log = { appliedAfter: store.loadedIndex, queuedAfter: (store.queue[0]?.index ?? history.index + 1) - 1 };
    const leader = { writer, cause, atUnixMs: this.#now, history, code };
    // The operator lets each restored store take over.
    const admitted = { deployment: "production", admittedUnder: view.record, isRestorePending: false };
    const candidate = { ...admitted, storeId: STORE_ID, history, writer, newestUnixMs: this.#now };
    const objection = objectionTo(candidate, view);
    const place = { archive: archive.address, directory: "data", clusterFlags: undefined };
    if (objection !== undefined)
      throw refusalOf(objection, candidate, view, {
        ...place,
        isCluster: false,
        isOnDisk: false,
        hasAutoRestore: false,
      });
    return openingOf(view.tree, chain, leader, this.#faults.noReuse ? undefined : log);
  }

  async #open(store: Store, cause: Cause): Promise<void> {
    const archive = this.archive(this.key);
    store.opening = await this.opening(store, cause);
    this.openings.push(store.opening);
    const { chain, origin, reused } = store.opening;
    await archive.writeOrigin(chain, origin);
    await this.#ship(store);
    if (reused !== undefined) {
      const usable = this.uploads.filter(({ key }) => key === this.key).flatMap(({ entries }) => entries);
      const needed = lineOf(store.last).filter(({ index }) => index >= reused.snapshot.index);
      if (!needed.every((entry) => usable.includes(entry)))
        throw new Error("the reused files do not lead to the state");
      const trusted = lineOf(store.last).filter(
        ({ index }) => reused.snapshot.index < index && index <= store.loadedIndex,
      );
      if (trusted.some(({ program }) => program !== this.#program))
        throw new Error("other code wrote the reused entries");
      return;
    }
    // The snapshot may be taken some entries later, or never be finished.
    if (this.#random() < 0.2) await this.#serve(store);
    if (this.#random() < 0.15 && cause !== "Takeover" && cause !== "Rival") return;
    const last = store.last as Entry;
    const snapshot = { ...last, chain, attempt: 1, partCount: 1 };
    const paths = [partPath(snapshot, 1), snapshotPath(snapshot)] as const;
    await archive.write(paths[0], { type: "BackupPart", bytes: Buffer.from(`${this.entries.indexOf(last)}`) });
    await archive.write(paths[1], { type: "BackupComplete" });
    this.uploads.push({ paths, entries: [last], isSnapshot: true, key: this.key });
  }

  /** After a kill, the next leader has applied some of the last entries again. They may not reach back to the archive. */
  async #restart(isKill: boolean, change?: () => unknown): Promise<void> {
    const store = this.service;
    if (isKill) for (const _ of "ab") this.#write(store);
    const replayable = lineOf(store.last).filter((entry) => entry.store === store);
    const from = replayable.findLastIndex(({ program }) => program !== this.#program) + 1;
    store.queue = isKill ? replayable.slice(from).slice(-this.pick([1, 2, 5, 20])) : [];
    store.loadedIndex = (store.last as Entry).index - store.queue.length;
    store.epoch = ++this.#epochs;
    this.#now += 2_000;
    change?.();
    await this.#open(store, "Leader");
  }

  /** Leaders come and go without an upload, so that stores forget their early epochs. */
  async #elections(): Promise<void> {
    for (let count = this.pick([2, 2, 2, 40, 70]); count > 0; count--) {
      this.service.epoch = ++this.#epochs;
      this.#write(this.service);
    }
    await this.#restart(true);
  }

  async #replace(last: Entry | undefined, record: Entry["record"], skipped = 0): Promise<void> {
    // The archive never gets this entry.
    if (this.#random() < 0.5) this.#write(this.service);
    this.#now += 2_000 + (this.#faults.clocks ? this.pick([0, 0, -30_000]) : 0);
    this.service = await this.#startFrom(last, record, skipped);
  }

  async #startFrom(last: Entry | undefined, record: Entry["record"], skipped = 0): Promise<Store> {
    const store: Store = { last, epoch: ++this.#epochs, queue: [], loadedIndex: last?.index ?? 0 };
    if (record !== undefined) this.#write(store, record, skipped);
    await this.#open(store, "Leader");
    return store;
  }

  /** A clone of a whole disk does not know that it is a copy. */
  async #startRival(): Promise<void> {
    // Before the first entry in a new archive, a clone is no rival: it counts as the service, and the original is refused.
    const { index } = this.service.last as Entry;
    if (this.openings.some(({ origin }) => origin.cause === "First" && origin.index === index))
      await this.#serve(this.service);
    this.rival = await this.#startFrom(this.service.last, this.pick([undefined, undefined, "EndSessions"]));
    await this.#serve(this.rival);
    this.#now += 2_000;
    if (this.#random() < 0.5) await this.#serve(this.service);
    else await this.#open(this.service, "Rival");
  }

  async #takeOver(): Promise<void> {
    await this.#open(this.service, "Rival");
    await this.#open(this.service, "Takeover");
    this.rival = undefined;
  }

  /** Setting the time back writes an entry. */
  async #shiftClock(): Promise<void> {
    this.#now += this.pick([-3_600_000, -20_000, 20_000, 3_600_000]);
    await this.#serve(this.service);
  }

  #lose(): void {
    // Nothing shows that the newest chain is lost. The guess of an origin needs right clocks and a single writer.
    const { clocks, rivals } = this.#faults;
    const own = `${this.service.opening?.chain.name}/`;
    const paths = [...this.files.keys()];
    const isSpared = (name: string) => name.endsWith("/origin") && (clocks || rivals || name.startsWith(own));
    const path = this.pick(paths.filter((name) => !isSpared(name)));
    if (path === undefined) return;
    this.story.push(path);
    const folder = path.slice(0, path.indexOf("/") + 1);
    if (folder !== own && this.#random() < 0.3) {
      for (const name of paths) if (name.startsWith(folder)) this.files.delete(name);
    } else if (this.#random() < 0.5) this.files.delete(path);
    else this.files.set(path, new Uint8Array());
  }

  async #retain(): Promise<void> {
    const archive = this.archive(this.key);
    const { chain, reused, tree } = this.service.opening as Opening;
    const hasSnapshot = async (found: Chain) => (await archive.snapshotOf(found)) !== undefined;
    if (reused === undefined && !(await hasSnapshot(chain))) return;
    const earlier = (await archive.chains()).filter(({ number }) => number < chain.number);
    const spans = { keepMs: this.pick([5_000, 30_000]), doubtMs: 0 };
    const expired = await expiredChains(earlier, { unixMs: this.#now, isSteady: true }, spans, hasSnapshot);
    const before = new Set(this.files.keys());
    for (const old of unneeded(tree, expired)) await archive.remove(old);
    for (const kept of this.openings.filter((opening) => this.files.has(`${opening.chain.name}/origin`))) {
      const needed = kept.reused && [
        snapshotPath(kept.reused.snapshot),
        ...kept.reused.logs.map(({ file }) => logPath(file)),
      ];
      const lost = needed?.find((path) => before.has(path) && !this.files.has(path));
      if (lost !== undefined) throw new Error(`retention has removed ${lost}, which ${kept.chain.name} needs`);
    }
  }
}

function placeOf(files: Map<string, Uint8Array>): Place {
  const pathsAt = (prefix: string) => [...files.keys()].filter((path) => path.startsWith(prefix));
  return {
    name: "memory",
    async write(path, bytes) {
      if (files.has(path)) throw new Error(`${path} is written twice`);
      files.set(path, bytes);
    },
    create: () => Promise.reject(new Error("the model has no owner")),
    read: async (path) => files.get(path),
    has: async (path) => files.has(path),
    folders: async () => [...new Set(pathsAt("").map((path) => path.slice(0, path.indexOf("/"))))],
    files: async (folder, prefix = "") => pathsAt(`${folder}/${prefix}`).map((path) => path.slice(folder.length + 1)),
    async remove(folder, names) {
      for (const name of names) files.delete(`${folder}/${name}`);
    },
    close() {},
  };
}

const STORE_ID = "00000001-0000-8000-8000-000000000000";
