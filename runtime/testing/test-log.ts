import { encodeLogMessage } from "../../generated/log/codec.ts";
import type { LogRecord, ServiceRecord } from "../../generated/log/messages.ts";
import type { SessionId } from "../../generated/protocol/messages.ts";
import { readLogEntry } from "../engine/log-reading.ts";
import { migratorOf, type VersionChange } from "../protocol/replicated/migrator.ts";
import type { StateEffect } from "../protocol/replicated/replicated-state.ts";
import type { SessionInfo } from "../protocol/replicated/state-machine.ts";
import { LeaderLimits } from "../protocol/server/limit-rules.ts";
import { entryHead } from "../protocol/server/release-rules.ts";
import { ReportRoom } from "../protocol/server/report-room.ts";
import { type Refusal, refusalOfVersion, roomForMigration } from "../protocol/server/version-trial.ts";
import { viewOf } from "../server/snapshot.ts";
import { StateMachineFault } from "./fault.ts";
import { type QueryRun, snapshotOf, type TestMember, textOf } from "./test-member.ts";
import type { Twin } from "./twin.ts";

/** What a session of the test needs to hear of. */
interface Listener {
  readonly sessionId: SessionId;
  /** Called after each entry, with the payloads of the session's new server requests. */
  entryApplied(serverRequests: readonly Uint8Array[]): void;
}

/** The log and the clock of a test. It does what a leader does, one step after the other. */
export class TestLog {
  readonly member: TestMember;
  readonly #listeners = new Map<SessionId, Listener>();
  readonly #limits: LeaderLimits;
  #twin: Twin | undefined;
  #nowUnixMs: number;
  #lastStep: Promise<unknown> = Promise.resolve();
  /** The entry that has not begun, and that further records join. */
  #open: { readonly records: LogRecord[]; readonly effects: Promise<readonly StateEffect[]> } | undefined;
  /** After a fault the members may differ, so every later step would only show its consequences. */
  #fault: unknown;

  constructor(member: TestMember, twin: Twin | undefined, nowUnixMs: number) {
    this.member = member;
    const migrator = migratorOf(member.stateMachine);
    const reportRoom = new ReportRoom(member.replicated, migrator);
    this.#limits = new LeaderLimits(member.replicated, [
      roomForMigration(member.replicated, migrator),
      reportRoom.rule,
    ]);
    this.#twin = twin;
    this.#nowUnixMs = nowUnixMs;
  }

  get nowUnixMs(): number {
    return this.#nowUnixMs;
  }

  /** Informs a session that has just begun, now and until it ends. */
  listen(listener: Listener): void {
    this.#listeners.set(listener.sessionId, listener);
    this.#inform(listener);
  }

  /** Adds records to the next entry, which takes all that come before the test awaits anything. */
  propose(...records: readonly LogRecord[]): Promise<readonly StateEffect[]> {
    if (this.#open === undefined) {
      const all: LogRecord[] = [];
      const effects = this.#step(() => {
        if (this.#open?.records === all) this.#open = undefined;
        return this.#commit(all);
      });
      this.#open = { records: all, effects };
    }
    this.#open.records.push(...records);
    return this.#open.effects;
  }

  /** Puts the first version in force. With `chunks`, the state machine begins from that snapshot, as at the start of a server. */
  begin(version: number, chunks?: Iterable<Uint8Array>): Promise<unknown> {
    return this.#step(async () => {
      const { stateMachine, versions } = this.member;
      const record = { type: "Version", version } as const;
      if (chunks === undefined) return this.#commit([], [record]);
      // The twin begins afterwards, because code cannot write the snapshot of a version that it no longer has.
      const twin = this.#twin;
      this.#twin = undefined;
      await this.#commit([], [record]);
      await stateMachine.restore(asynchronous(chunks), { version });
      const refusal = await this.#change({ to: Math.max(version, versions.oldestVersion), acceptsLoss: false });
      if (refusal !== undefined) throw new StateMachineFault(refusal.text, { cause: refusal.cause });
      await twin?.restart(await snapshotOf(viewOf(this.member)));
      this.#twin = twin;
      return undefined;
    });
  }

  /** Puts a version in force, unless its trial fails. The test can go on in both cases. */
  change(change: VersionChange): Promise<Refusal | undefined> {
    return this.#step(() => this.#change(change));
  }

  /** Moves the clock, with one entry at each deadline on the way. */
  advance(ms: number): Promise<void> {
    return this.#step(async () => {
      const { replicated } = this.member;
      const endUnixMs = this.#nowUnixMs + ms;
      for (
        let next = replicated.nextDeadlineUnixMs;
        next !== undefined && next <= endUnixMs;
        next = replicated.nextDeadlineUnixMs
      ) {
        this.#nowUnixMs = Math.max(this.#nowUnixMs, next);
        await this.#commit([], [{ type: "Wake" }]);
      }
      this.#nowUnixMs = endUnixMs;
    });
  }

  query(payload: Uint8Array, session: SessionInfo): Promise<QueryRun> {
    return this.#step(async () => {
      const run = this.member.query(payload, session);
      await this.#twin?.check(payload, session, run);
      return run;
    });
  }

  #step<Result>(run: () => Promise<Result>): Promise<Result> {
    this.#open = undefined;
    const result = this.#lastStep.then(() => (this.#fault === undefined ? run() : Promise.reject(this.#fault)));
    this.#lastStep = result.catch((error: unknown) => {
      this.#fault = error;
    });
    return result;
  }

  async #change(change: VersionChange): Promise<Refusal | undefined> {
    const { replicated, stateMachine } = this.member;
    const isChange = replicated.appliedIndex > 0 && replicated.service.version !== change.to;
    const trial = isChange ? await migratorOf(stateMachine)?.beginTrial(change) : undefined;
    const refusal = trial && refusalOfVersion(trial, { replicated, limits: this.#limits }, change.to, this.#nowUnixMs);
    if (refusal === undefined) await this.#commit([], [{ type: "Version", version: change.to }]);
    return refusal;
  }

  async #commit(own: readonly LogRecord[], ownService?: readonly ServiceRecord[]): Promise<readonly StateEffect[]> {
    const { replicated, versions } = this.member;
    const acknowledgements = [...this.#listeners.keys()].flatMap((sessionId): LogRecord[] => {
      const requestId = replicated.sessions.get(sessionId)?.outbox.at(-1)?.requestId;
      return requestId === undefined ? [] : [{ type: "AckServerRequest", sessionId, requestId }];
    });
    const records = [...acknowledgements, ...own];
    const limitsOf = () => this.#limits.next({ records, service: ownService });
    const { check, service } = entryHead(replicated, versions, 2, ownService, limitsOf);
    const bytes = encodeLogMessage({ type: "LogEntry", proposedAt: this.#nowUnixMs, records, check, service }, 2);
    const index = replicated.appliedIndex + 1;
    const read = () => readLogEntry({ index, term: 1, payload: new Uint8Array(bytes) });
    const effects = this.#twin === undefined ? this.member.apply(read()) : await this.#twin.apply(read);
    throwMistake(effects);
    for (const listener of this.#listeners.values()) this.#inform(listener);
    return effects;
  }

  #inform(listener: Listener): void {
    const session = this.member.replicated.sessions.get(listener.sessionId);
    if (session === undefined) this.#listeners.delete(listener.sessionId);
    else listener.entryApplied(session.outbox.map(({ payload }) => payload));
  }
}

async function* asynchronous(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

/** A server only reports an error in an event, and a test would not notice it. Errors of commands reach their callers. */
function throwMistake(effects: readonly StateEffect[]): void {
  for (const effect of effects) {
    if (effect.type !== "stateMachineError" || effect.call === "apply") continue;
    const { call, event, error } = effect;
    throw new StateMachineFault(`${call ?? event} has thrown an error: ${textOf(error)}`, { cause: error });
  }
}
