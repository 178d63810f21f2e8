import { setTimeout as delay } from "node:timers/promises";
import type { LogRecord, MemberNote, ServiceRecord } from "../../../generated/log/messages.ts";
import { EngineError, NotLeaderError } from "../../engine/consensus.ts";
import type { MemberId } from "../../protocol/index.ts";
import { isVersion, needsFormat2 } from "../../protocol/replicated/machine-versions.ts";
import type { LogFormat } from "../../protocol/replicated/service-state.ts";
import type { LeaderLimits } from "../../protocol/server/limit-rules.ts";
import { type EntryHead, entryHead } from "../../protocol/server/release-rules.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { Alarm } from "../../shell/alarm.ts";
import { checkKeys, describe, duration, flag } from "../../shell/check-options.ts";
import { limits } from "../limits.ts";
import type { CheckedServerOptions } from "../options.ts";
import type { MemberState } from "../snapshot.ts";
import type { EntryGuard } from "./entry-guard.ts";
import type { NoteBoard } from "./note-board.ts";
import { callRoll, canRun, type Roll } from "./roll-call.ts";
import type { VersionChanges } from "./version-changes.ts";

/** Options of `Server.upgrade`. */
export interface UpgradeOptions {
  /** The version to put in force, which may be a lower one. Default: the state machine's `version`. */
  readonly version?: number | undefined;
  /** How long to wait for the members' answers. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Lets a service's change go on although it loses data that the version has no place for: values of ignorable fields on a
   * way back, answers that idempotency keys keep, and rows of a removed table that `versionChanged` has not carried over.
   */
  readonly acceptLoss?: boolean | undefined;
}

/** The version that is in force, and the entry at which `Server.upgrade` has put it in force. */
export interface Upgrade {
  readonly index: number;
  readonly version: number;
}

/** What `ReleaseLeader` needs of its server. */
export interface LedServer {
  readonly options: Pick<CheckedServerOptions, "engine" | "logFormatMax" | "onReport">;
  readonly state: MemberState;
  readonly notes: NoteBoard;
  readonly guard: EntryGuard;
  readonly limits: LeaderLimits;
  readonly changes: VersionChanges;
  memberIds(): readonly MemberId[];
  /** Adds an entry without records of sessions. Resolves with its index when it is applied. */
  commit(service: readonly ServiceRecord[]): Promise<number>;
  /** Stores a snapshot that contains at least the entry `index`. */
  snapshot(index: number): Promise<unknown>;
}

/**
 * What a leader does to keep its answers: it writes checks of its outcomes, heals members that differ, and changes the
 * version and the format when all members can.
 */
export class ReleaseLeader {
  readonly #server: LedServer;
  readonly #checkAlarm = new Alarm(() => this.#writeLastCheck());
  readonly #noteAlarm = new Alarm(() => void this.#readNotes());
  /** The last difference that was reported for each member. */
  readonly #diverged = new Map<MemberId, number>();
  /** Stands for the present leadership, so that work from an earlier one can tell that it is over. */
  #leadership: object | undefined;
  /** The applied index when the alarm for a last check was set; `undefined` while it is not set. */
  #idleSince: number | undefined;
  /** Whether this process has seen the log empty, so that no released hawser depends on its format. */
  #isNewStore = false;
  #ledAt = 0;

  constructor(server: LedServer) {
    this.#server = server;
  }

  /** The format of the next entry, and what it has besides the records of sessions. */
  head(service: readonly ServiceRecord[] | undefined, records: readonly LogRecord[]): EntryHead {
    const { replicated, versions } = this.#server.state;
    const firstFormat = replicated.appliedIndex === 0 ? this.#firstFormat : 1;
    return entryHead(replicated, versions, firstFormat, service, () => this.#server.limits.next({ records, service }));
  }

  /** Members of a new cluster may still run a released hawser, unless the program needs format 2. They are asked first. */
  get #firstFormat(): LogFormat {
    const { options, state, notes } = this.#server;
    const asksFirst =
      notes.isShared && !needsFormat2(state.stateMachine, state.versions) && this.#server.memberIds().length > 1;
    return asksFirst ? 1 : options.logFormatMax;
  }

  /** Whether a new cluster is about to begin format 2, because its members are still starting. */
  get expectsFormat2(): boolean {
    const isWanted = this.#isNewStore && this.#server.options.logFormatMax > 1;
    return isWanted && performance.now() - this.#ledAt < limits.newStoreFormatWaitMs;
  }

  /** Notes that the server has loaded its store. */
  started(): void {
    this.#isNewStore ||= this.#server.state.replicated.appliedIndex === 0;
  }

  /** Called when this member begins to lead. If it returns a promise, no client may be served before it has resolved. */
  lead(): Promise<void> | undefined {
    const { options, state, notes, guard, changes } = this.#server;
    const { service } = state.replicated;
    this.started();
    const leadership = {};
    this.#leadership = leadership;
    this.#ledAt = performance.now();
    const [from, to] = [service.checks.unchecked[0]?.index, service.checks.unchecked.at(-1)?.index];
    if (from !== undefined && to !== undefined) options.onReport({ type: "entriesUnchecked", from, to });
    this.applied();
    if (notes.isShared) this.#noteAlarm.set(performance.now());
    if (service.isRetired) return undefined;
    const unfit = changes.checkStart();
    if (unfit !== undefined) return Promise.reject(unfit);
    if (!this.#lacksVersion) changes.led();
    if (this.#lacksVersion || service.owedGap !== undefined || guard.hasAccepted) return this.#prepare(leadership);
    if (service.format > 1 || options.logFormatMax === 1 || this.#isNewStore) return undefined;
    // On one machine, a program that needs format 2 has replaced the last one that needed format 1.
    if (needsFormat2(state.stateMachine, state.versions) && !notes.isShared) this.#beginFormat2();
    else options.onReport({ type: "logUnchecked" });
    return undefined;
  }

  /** Called when this member no longer leads, or stops. */
  rest(): void {
    this.#leadership = undefined;
    this.#idleSince = undefined;
    this.#server.changes.rest();
    this.#checkAlarm.clear();
    this.#noteAlarm.clear();
  }

  /** Notes that an entry was applied. If no other follows soon, an empty one carries its check. */
  applied(): void {
    const { replicated } = this.#server.state;
    if (
      this.#leadership === undefined ||
      this.#idleSince !== undefined ||
      replicated.service.checks.unchecked.length === 0
    )
      return;
    this.#idleSince = replicated.appliedIndex;
    this.#checkAlarm.set(performance.now() + limits.lastCheckAfterMs);
  }

  /** Resolves when checks cover all that this leader has answered. */
  async checkAll(): Promise<void> {
    while (this.#server.state.replicated.service.checks.unchecked.length > 0) await this.#server.commit([]);
  }

  async upgrade(options: UpgradeOptions): Promise<Upgrade> {
    const { state, notes } = this.#server;
    checkKeys(options, ["version", "timeoutMs", "acceptLoss"], "the options of upgrade");
    const { version = state.versions.version } = options;
    const timeoutMs = duration("timeoutMs", options.timeoutMs, limits.rollCallTimeoutMs);
    const acceptsLoss = flag("acceptLoss", options.acceptLoss ?? false);
    if (!isVersion(version) || !canRun(notes.abilities, version)) {
      const { oldestVersion, version: newest, formatMax } = notes.abilities;
      const own = formatMax === 1 ? "logFormatMax is 1" : `its state machine has ${oldestVersion} to ${newest}`;
      throw new InvalidArgumentError(`this member cannot run version ${describe(version)}: ${own}`);
    }
    const { leadership } = this.#server.options.engine;
    if (leadership.role !== "leader") throw new NotLeaderError(leadership.leader);
    if (notes.isShared && this.#server.memberIds().length === 0) {
      throw new InvalidArgumentError("an upgrade waits for all members, so the server's option members must name them");
    }
    const { changes } = this.#server;
    // A way back in the middle of the rewriting would find rows in a removed table that were deleted from its copy since.
    await changes.rewritten();
    refuseUnless(await this.#callRoll(version, timeoutMs), version);
    if (options.version === undefined) refuseNewer(await notes.read(), this.#server.memberIds(), version);
    const index = await this.#putInForce(version, acceptsLoss);
    await changes.complete(index);
    return { index, version };
  }

  /** Whether the version in force is one that this code no longer has. */
  get #lacksVersion(): boolean {
    const { replicated, versions } = this.#server.state;
    return replicated.appliedIndex > 0 && replicated.service.version < versions.oldestVersion;
  }

  /** A cluster tries again after a failed commit, because its store may be back soon. A start on one machine fails. */
  async #prepare(leadership: object): Promise<void> {
    while (this.#leadership === leadership) {
      try {
        if (this.#lacksVersion) await this.#leaveOldVersion();
        if (this.#leadership === leadership) await this.#endSessionsIfOwed();
        return;
      } catch (error) {
        if (error instanceof EngineError || !this.#server.notes.isShared) throw error;
        await delay(RETRY_MS, undefined, { ref: false });
      }
    }
  }

  async #leaveOldVersion(): Promise<void> {
    const { replicated, versions } = this.#server.state;
    const version = versions.oldestVersion;
    // This leader cannot serve in the old version, so it does not wait long for members that are away: they are refused
    // if they return with old code. In format 1 a member is also silent if it runs a released hawser.
    const mustAnswer = replicated.service.format === 1;
    const roll = await this.#callRoll(version, mustAnswer ? limits.rollCallTimeoutMs : ABSENT_AFTER_MS);
    refuseUnless(mustAnswer ? roll : { ...roll, silent: [] }, version);
    await this.#putInForce(version, false);
    this.#server.changes.watch();
  }

  async #endSessionsIfOwed(): Promise<void> {
    const { state, guard } = this.#server;
    const idGap = state.replicated.service.owedGap ?? (guard.hasAccepted ? ACCEPTED_ID_GAP : undefined);
    if (idGap === undefined) return;
    const index = await this.#server.commit([{ type: "EndSessions", idGap }]);
    // The snapshot replaces the entries that this code decides otherwise, so no member needs the option again.
    if (guard.hasAccepted) await this.#server.snapshot(index);
    guard.hasAccepted = false;
  }

  async #callRoll(version: number, timeoutMs: number): Promise<Roll> {
    const { state, notes, commit } = this.#server;
    if (!notes.isShared) return { unable: [], silent: [] };
    // Format 1 has no record for a roll call, so there members answer every empty entry.
    const call = () => commit(state.replicated.service.format === 1 ? [] : [{ type: "RollCall" }]);
    return callRoll({ notes, memberIds: this.#server.memberIds(), version, timeoutMs, call });
  }

  async #putInForce(version: number, acceptsLoss: boolean): Promise<number> {
    const { options, state, changes } = this.#server;
    const isBack = version < state.replicated.service.version;
    const index = await changes.begin({ to: version, acceptsLoss });
    options.onReport({ type: "versionChanged", index, version });
    // Older code can start only from a snapshot after the last entry of the newer version.
    if (isBack) await this.#server.snapshot(index);
    return index;
  }

  /** Clients need not wait for this. If it fails, the log stays in format 1, and a later attempt is made. */
  #beginFormat2(): void {
    this.#server.commit([{ type: "Version", version: 1 }]).catch(() => {});
  }

  #writeLastCheck(): void {
    const { replicated } = this.#server.state;
    const isIdle = replicated.appliedIndex === this.#idleSince && replicated.service.checks.unchecked.length > 0;
    const again = () => {
      this.#idleSince = undefined;
      this.applied();
    };
    if (!isIdle) again();
    else this.#server.commit([]).then(again, () => this.#retryLastCheck());
  }

  #retryLastCheck(): void {
    if (this.#leadership !== undefined) this.#checkAlarm.set(performance.now() + RETRY_MS);
  }

  async #readNotes(): Promise<void> {
    const { options, state } = this.#server;
    const notes = await this.#server.notes.read().catch(() => new Map<MemberId, MemberNote>());
    if (this.#leadership === undefined) return;
    for (const [memberId, note] of notes) this.#heal(memberId, note);
    const wantsFormat2 = this.#isNewStore && state.replicated.service.format === 1 && options.logFormatMax > 1;
    const isAsking = wantsFormat2 && (state.replicated.appliedIndex > 0 || this.#firstFormat === 1);
    const isAble = (memberId: MemberId) => (notes.get(memberId)?.formatMax ?? 1) > 1;
    const memberIds = this.#server.memberIds();
    if (isAsking && memberIds.length > 0 && memberIds.every(isAble)) this.#beginFormat2();
    this.#noteAlarm.set(performance.now() + (isAsking ? NEW_STORE_READ_MS : limits.readNotesEveryMs));
  }

  /** The member's next start loads this snapshot, and so gets the state from which clients were answered. */
  #heal(memberId: MemberId, { divergedIndex: index, index: appliedIndex }: MemberNote): void {
    if (index === undefined || this.#diverged.get(memberId) === index) return;
    this.#diverged.set(memberId, index);
    this.#server.options.onReport({ type: "memberDiverged", memberId, index });
    this.#server.snapshot(appliedIndex + 1).catch(() => this.#diverged.delete(memberId));
  }
}

function refuseUnless({ unable, silent }: Roll, version: number): void {
  if (unable.length === 0 && silent.length === 0) return;
  const problem = unable.length > 0 ? `${unable.join(", ")} cannot run it` : `no answer came from ${silent.join(", ")}`;
  throw new EngineError(
    "ERR_MEMBERS_NOT_READY",
    `version ${version} cannot begin, because ${problem}: run the new release on all members first`,
  );
}

/** Without a version the operator means the newest one, and that is not the leader's if its own code is still old. */
function refuseNewer(notes: ReadonlyMap<MemberId, MemberNote>, memberIds: readonly MemberId[], version: number): void {
  const newer = memberIds.find((memberId) => (notes.get(memberId)?.version ?? 0) > version);
  if (newer === undefined) return;
  const problem = `${newer} has version ${notes.get(newer)?.version}, and the leader's code only ${version}`;
  throw new EngineError(
    "ERR_MEMBERS_NOT_READY",
    `${problem}: run the new release on all members first, or name the version`,
  );
}

const ABSENT_AFTER_MS = 2_000;
const NEW_STORE_READ_MS = 200;
const RETRY_MS = 1_000;
/** The code that answered may have added more work than this code has, and workers have seen those ids. */
const ACCEPTED_ID_GAP = 100_000_000;
