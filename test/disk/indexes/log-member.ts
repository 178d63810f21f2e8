import { randomUUID } from "node:crypto";
import type { Service } from "hawser/service";
import type { StateSummary } from "../../../generated/state/messages.ts";
import type { MemberState } from "../../../runtime/protocol/member/member-events.ts";
import type { UnbuiltIndex } from "../../../runtime/protocol/replicated/index-port.ts";
import { versionsOf } from "../../../runtime/protocol/replicated/machine-versions.ts";
import { type Migrator, migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import { type AppliedEntry, ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { restoreSnapshot, snapshotChunks, viewBeside, viewOf } from "../../../runtime/server/snapshots/snapshot.ts";
import { StoredState } from "../../../runtime/storage/state/stored-state.ts";
import { HeapStore, spillingOptions } from "../../support/heap-store.ts";
import { ROW_COUNT } from "../shelf.ts";

/** A snapshot, with the content of its checkpoint if it has one. */
export interface Saved {
  readonly index: number;
  readonly chunks: readonly Uint8Array[];
  readonly files?: HeapStore;
  readonly summary?: StateSummary;
}

/** A member without a shell, so that the test decides what the log has and when a build advances. */
export class LogMember implements MemberState {
  readonly stateMachine: Service;
  readonly replicated: ReplicatedState;
  readonly versions: MemberState["versions"];
  #disk: { readonly files: HeapStore; readonly state: StoredState } | undefined;

  constructor(service: Service) {
    this.stateMachine = service;
    this.replicated = new ReplicatedState(service);
    this.versions = versionsOf(service);
  }

  /** A member in memory with a session and `ROW_COUNT` rows. */
  static filled(service: Service): LogMember {
    const member = new LogMember(service);
    const records = [{ type: "CreateSession", sessionId, nonce: 1n, capabilities: {} }] as const;
    member.replicated.applyEntry(member.entry({ records }));
    member.replicated.applyEntry(member.command({ type: "Fill", first: 1, count: ROW_COUNT, name: "item " }));
    return member;
  }

  static async inMemory(service: Service, saved: Saved): Promise<LogMember> {
    const member = new LogMember(service);
    await restoreSnapshot(member, { index: saved.index, chunks: each(saved.chunks) });
    return member;
  }

  static async onDisk(service: Service, saved: Saved, program = "one program"): Promise<LogMember> {
    const member = new LogMember(service);
    const files = saved.files?.pin() ?? new HeapStore();
    const state = new StoredState({ ...spillingOptions(files), program: () => program }, saved.summary);
    member.#disk = { files, state };
    await restoreSnapshot(member, { index: saved.index, chunks: each(saved.chunks) }, async () => state);
    return member;
  }

  get unbuilt(): readonly UnbuiltIndex[] {
    return this.#migrator.indexes?.unbuilt ?? [];
  }

  entry(parts: Partial<AppliedEntry>): AppliedEntry {
    const index = this.replicated.appliedIndex + 1;
    return { index, proposedAt: 500 * index, format: 2, records: [], ...parts };
  }

  command(command: { readonly type: string; readonly [field: string]: unknown }): AppliedEntry {
    const id = this.replicated.appliedIndex + 1;
    const payloads = [this.stateMachine.definition.codecs.command?.encode(command, 1) as Uint8Array];
    return this.entry({
      records: [{ type: "Commands", sessionId, firstRequestId: id, lowestPendingRequestId: id, payloads }],
    });
  }

  changeVersion(version: number): void {
    this.replicated.applyEntry(this.entry({ service: [{ type: "Version", version }] }));
    while (this.replicated.isRewriting) this.replicated.applyEntry(this.entry({ service: [{ type: "Wake" }] }));
  }

  buildAll(): void {
    for (const index of [...this.unbuilt]) while (!index.advance(100));
  }

  /** The rows of each table, in each of its orders. */
  orders(): unknown {
    const inspection = this.#migrator.inspect(this.replicated.scheduled);
    return inspection
      .tables()
      .map(({ name, indexes }) =>
        [undefined, ...Object.keys(indexes)].map((index) => JSON.stringify([...inspection.rows(name, { index })])),
      );
  }

  async save(): Promise<Saved> {
    const index = this.replicated.appliedIndex;
    if (this.#disk === undefined) return { index, chunks: await collected(snapshotChunks(viewOf(this))) };
    const { state, files } = this.#disk;
    const { view, summary } = viewBeside(this, state);
    while (!state.store.isAtCheckpoint) state.store.write(100);
    const pinned = files.pin();
    state.store.endCheckpoint();
    return { index, chunks: await collected(snapshotChunks(view)), files: pinned, summary };
  }

  get #migrator(): Migrator {
    return migratorOf(this.stateMachine) as Migrator;
  }
}

const sessionId = randomUUID();

async function* each(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

async function collected(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> {
  const all: Uint8Array[] = [];
  for await (const chunk of chunks) all.push(new Uint8Array(chunk));
  return all;
}
