import { setTimeout as delay } from "node:timers/promises";
import { encodeLogMessage } from "../../../generated/log/codec.ts";
import { limits } from "../../server/limits.ts";
import { checkpointsBeforeStart } from "../../server/storage/system-checks.ts";
import { type ConsensusEngine, EngineError, NotLeaderError } from "../../storage/engine/consensus.ts";
import { isEmptyEntry, readLogEntry } from "../../storage/engine/log-reading.ts";
import type { LoadTables } from "../../storage/state/stored-state.ts";
import { isUnfinished, markFinished, removeUnfinished, restoreCheckpoint } from "./restored-checkpoint.ts";

/** A store that can be filled in several attempts. */
export interface RestoreTarget {
  /** A new engine, which has not started. */
  engine(): Promise<ConsensusEngine>;
  /** Whether the store has more than an unfinished restore. */
  hasData(): Promise<boolean>;
  /** Given if the state belongs on disk. */
  readonly loadTables?: LoadTables | undefined;
}

/**
 * Gives an empty store a snapshot and the entries after it, and stops the engine. The log begins with a marker entry
 * that servers refuse. The snapshot is stored last and replaces the marker, so a restore takes effect at once or not at
 * all. With `loadTables` the rows and keys go into a checkpoint, unless a server would store full snapshots there too.
 */
export async function fillStore(
  engine: ConsensusEngine,
  chunks: AsyncIterable<Uint8Array>,
  payloads: AsyncIterable<Uint8Array> | readonly Uint8Array[] = [],
  hasData?: RestoreTarget["hasData"],
  loadTables?: LoadTables,
): Promise<void> {
  await refuseRows(engine);
  let failure: Error | undefined;
  /** Entries in the term of a marker belong to that restore. A server has a later term. */
  let markTerm: number | undefined;
  const record = { type: "LogEntry", proposedAt: 0, records: [], service: [{ type: "Restoring" }] } as const;
  const mark = encodeLogMessage(record, 2);
  await engine.start({
    firstPayload: mark,
    onEntry(entry) {
      if (isEmptyEntry(entry)) return;
      if (readLogEntry(entry).service?.[0]?.type === "Restoring") markTerm = entry.term;
      else if (entry.term !== markTerm) throw notEmpty("it has entries");
    },
    onSnapshot: () => Promise.reject(notEmpty("it has a snapshot")),
    snapshotNeedsEntry: () => false,
    onLeadership() {},
    onFatal(error) {
      failure = error;
    },
  });
  try {
    // An engine does not announce a snapshot of entries that it has already delivered, so only checking the store shows
    // that another restore has finished.
    const assertStillEmpty = async () => {
      if (engine.notes !== undefined && (await hasData?.())) throw notEmpty("another restore has filled it");
    };
    // The leader may be a restore that was killed, and is replaced after the election timeout. A restore that is still
    // running is waited for.
    let endsAt = performance.now() + limits.restoreLeadTimeoutMs;
    for (let turn = 1; engine.leadership.role !== "leader"; turn++) {
      const { leader } = engine.leadership;
      if (failure !== undefined) throw failure;
      if (hasData !== undefined && markTerm !== undefined && leader !== undefined)
        endsAt = performance.now() + limits.restoreLeadTimeoutMs;
      if (performance.now() >= endsAt)
        throw leader ? notEmpty(`the server ${leader} runs on it`) : new NotLeaderError();
      await (turn % TICKS_PER_CHECK === 0 ? assertStillEmpty() : delay(TURN_MS));
    }
    await assertStillEmpty();
    // A store that was there before has no marker yet. The snapshot replaces the markers and names its own index, and
    // servers add the difference, because engines count from 1.
    const { index } = await engine.propose(mark);
    const snapshot = await prepareSnapshot(engine, chunks, loadTables);
    for await (const payload of payloads) await engine.propose(payload);
    await engine.readBarrier();
    await engine.saveSnapshot(index, snapshot.chunks);
    await snapshot.onSaved?.();
  } catch (error) {
    if (failure === undefined && error instanceof NotLeaderError) error.message = lostClaim(error);
    // After a fatal error of the engine, the error of the call is only its consequence.
    throw failure ?? error;
  } finally {
    await engine.stop();
  }
}

async function prepareSnapshot(
  { stateHome: home }: ConsensusEngine,
  chunks: AsyncIterable<Uint8Array>,
  loadTables: LoadTables | undefined,
): Promise<{ readonly chunks: AsyncIterable<Uint8Array>; onSaved?(): Promise<void> }> {
  if (home === undefined) return { chunks };
  await removeUnfinished(home.directory);
  if (loadTables === undefined || !home.takesCheckpoints) return { chunks };
  const checkpoint = await restoreCheckpoint(home.directory, chunks, loadTables);
  return { chunks: checkpoint.chunks, onSaved: () => markFinished(home.directory, checkpoint.name) };
}

/** Rows on disk whose log is missing may be newer than the backup, and the restored server would delete them. */
async function refuseRows({ isSingleMember, stateHome }: ConsensusEngine): Promise<void> {
  if (!isSingleMember || stateHome === undefined) return;
  const { directory } = stateHome;
  const found = await checkpointsBeforeStart(stateHome);
  if (found.some(({ name }) => !isUnfinished(directory, name))) throw notEmpty(`it has rows in ${directory}`);
}

function lostClaim({ leader }: NotLeaderError): string {
  const cause = leader === undefined ? "etcd has not answered in time" : `the server ${leader} has taken it over`;
  return `the restore has lost its claim on the store, because ${cause}: repeat it while no server runs`;
}

function notEmpty(problem: string): EngineError {
  const advice = "restore into a new directory or under a new prefix, and start the servers afterwards";
  return new EngineError("ERR_STORE_NOT_EMPTY", `the store is not empty, because ${problem}: ${advice}`);
}

const TURN_MS = 20;
const TICKS_PER_CHECK = 50;
