import { decodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { LogRecord } from "../../../generated/log/messages.ts";
import { restoredHead } from "../../../runtime/operations/backup/restored-head.ts";
import { readNotes, wantedIndex } from "../../../runtime/protocol/member/member-notes.ts";
import { encodeChunk } from "../../../runtime/protocol/replicated/entry-format.ts";
import { limits, type ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import type { Random } from "../../shared/random.ts";
import { check } from "../violation.ts";
import { type Code, flaws, type LedgerCommand, WORKER } from "./ledger.ts";
import { ReleaseMember, type ReleaseMemberWorld } from "./release-member.ts";
import { NO_IDS, type Snapshot, Store, withIds } from "./store.ts";

/** Where a world's events go. */
export type Observer = Pick<ReleaseMemberWorld, "count" | "note">;

/**
 * The life of a service over many releases: deployments of correct and flawed code, upgrades and rollbacks, crashes,
 * backups, restores and moves. It has no clients. Each step is one action of a leader, a member or the operator, who
 * ignores the rules of the manual. Then the operator deploys correct code, and the service must recover.
 */
export class ReleaseWorld implements ReleaseMemberWorld {
  store: Store = new Store();
  readonly limits: ReplicatedLimits;
  readonly count: Observer["count"];
  readonly note: Observer["note"];
  readonly memberIds: readonly string[];
  readonly keepsOwnSnapshots: boolean;
  readonly snapshotEntries: number;
  nowMs: number = Date.UTC(2026, 0);
  readonly #random: Random;
  readonly #beginsInFormat5: boolean;
  readonly #declaresVersions: boolean;
  readonly #members: ReleaseMember[];
  readonly #ownSnapshots = new Map<string, Snapshot>();
  #leader: ReleaseMember | undefined;
  #backup: Backup | undefined;
  /** The last upgrade, with the members that have run code with its version since it was requested. */
  #upgrade: { readonly version: number; readonly able: Set<string> } | undefined;
  /** The greatest ids that any leader has given out. */
  #given = NO_IDS;
  #lastNumber = 0;
  readonly #usesFollowers: boolean;
  /**
   * For each leader that is handing over: all member processes at the time of the request, and those of them that were
   * down or had diverged.
   */
  readonly #moves = new Map<ReleaseMember, { readonly all: ReleaseMember[]; readonly unfit: ReleaseMember[] }>();

  /** `extra`: whether followers get queries and invitations to lead, or the log is sure to begin in the older format. */
  constructor(random: Random, { count, note }: Observer, extra?: "followers" | "new format") {
    this.#usesFollowers = extra === "followers";
    this.#random = random;
    this.count = count;
    this.note = note;
    this.#beginsInFormat5 = random.happens(0.33) || extra === "new format";
    this.#declaresVersions = random.happens(0.8);
    this.keepsOwnSnapshots = random.happens(0.5);
    this.snapshotEntries = random.oneOf(8, 1_000);
    this.memberIds = random.oneOf(["r1"], ["r1", "r2", "r3"], ["r1", "r2", "r3"]);
    this.limits = { ...limits, serverRequestsPendingMax: random.oneOf(2, 4, 100), workHeldMax: random.oneOf(1, 16) };
    const code: Code = { ...this.#drawCode(1), flaw: undefined, formatMax: this.#beginsInFormat5 ? 5 : 6 };
    this.#members = this.memberIds.map((memberId) => new ReleaseMember(this, memberId, code, undefined));
  }

  run(): void {
    const random = this.#random;
    // Each world lacks some kinds of actions, because an action can hide some bugs.
    const kinds = this.#actions().filter(([weight]) => weight > 10 || random.happens(0.75));
    const actions = kinds.flatMap(([weight, act]) => Array<() => void>(weight).fill(act));
    for (let step = 0; step < STEPS; step++) {
      if (this.#leader?.isUp !== true) this.#elect();
      random.pick(actions)();
      if (this.#usesFollowers && random.happens(0.2)) this.#moveLeadership();
      this.#pass(0.7);
    }
    this.#recover();
  }

  keep(member: ReleaseMember, snapshot: Snapshot | undefined): void {
    this.note(() => `${member.memberId} keeps entry ${snapshot?.index}`);
    if (snapshot === undefined) this.#ownSnapshots.delete(member.memberId);
    else if (this.keepsOwnSnapshots) this.#ownSnapshots.set(member.memberId, snapshot);
    if (member === this.#leader) this.store.snapshot = snapshot ?? this.store.snapshot;
  }

  /** Lets some time pass, in which each member's engine works with this probability. */
  #pass(share = 1): void {
    this.nowMs += STEP_MS;
    for (const member of this.#members) {
      if (this.#usesFollowers && this.#random.happens(0.3)) member.query();
      if (this.#random.happens(share)) member.work();
      if (member !== this.#leader) continue;
      if (this.#random.happens(share)) member.applyUpTo(this.store.lastIndex);
      this.#given = withIds(this.#given, member.ledger.state, this.store.facts.format);
    }
  }

  /** Each action with its frequency. */
  #actions(): readonly (readonly [number, () => void])[] {
    const random = this.#random;
    const anybody = () => random.pick(this.#members);
    return [
      [30, () => this.#leader?.isServing === true && this.#serve()],
      [25, () => this.#advance(anybody(), 1 + random.below(12))],
      [6, () => anybody().call({ type: "snapshot" })],
      [3, () => this.#elect()],
      [4, () => this.#restart(anybody())],
      [6, () => this.#deploy(anybody())],
      [4, () => this.#beginUpgrade()],
      [2, () => this.#deployDuringUpgrade()],
      [2, () => this.#takeBackup()],
      [1, () => this.#restore()],
      [1, () => random.happens(0.5) && this.#move()],
    ];
  }

  // ---------------------------------------------------------------- leaders

  #elect(candidate: ReleaseMember = this.#random.pick(this.#members)): void {
    this.#leader?.lead(false);
    this.#leader = undefined;
    const leader = candidate.isUp ? candidate : this.#deploy(candidate);
    this.#advance(leader, this.store.lastIndex);
    if (leader.replicated.appliedIndex < this.store.lastIndex) return;
    this.#leader = leader;
    leader.lead(true);
  }

  #serve(): void {
    const random = this.#random;
    const sessions = [...(this.#leader?.replicated.sessions.values() ?? [])];
    const session = random.pickIfAny(sessions);
    if (session === undefined || (sessions.length < 4 && random.happens(0.2))) {
      const number = ++this.#lastNumber;
      const capabilities: Record<string, string> = random.happens(0.6) ? { [WORKER]: "1" } : { a: "1" };
      this.#propose([{ type: "CreateSession", sessionId: `s${number}`, nonce: BigInt(number), capabilities }]);
      return;
    }
    const { sessionId, lastServerRequestId: requestId } = session;
    if (random.happens(0.04)) {
      this.#propose([{ type: "CloseSession", sessionId, reason: "Expired" }]);
    } else if (requestId > 0 && random.happens(0.3)) {
      this.#propose([{ type: "AckServerRequest", sessionId, requestId }]);
    } else {
      const firstRequestId = this.#lastNumber + 1;
      const payloads = Array.from({ length: 1 + random.below(3) }, () =>
        this.#drawCommand(random.pick(sessions).sessionId),
      );
      this.#propose([
        { type: "Commands", sessionId, firstRequestId, lowestPendingRequestId: firstRequestId, payloads },
      ]);
    }
  }

  #drawCommand(recipient: string): Uint8Array {
    const random = this.#random;
    const steps = Array.from({ length: random.below(4) }, () =>
      random.oneOf<LedgerCommand["steps"][number]>("send", "send", "add", "add", "cancel", "use the last context"),
    );
    const command: LedgerCommand = { number: ++this.#lastNumber, steps, recipient, isRefused: random.happens(0.2) };
    return Buffer.from(JSON.stringify(command));
  }

  #propose(records: readonly LogRecord[]): void {
    this.#leader?.step({ type: "records", records });
  }

  #moveLeadership(): void {
    const leader = this.#leader;
    if (leader === undefined || this.#moves.has(leader)) return;
    const all = [...this.#members];
    this.#moves.set(leader, { all, unfit: all.filter(({ isUp, core }) => !isUp || core.divergedIndex !== undefined) });
    const move = { type: "moveLeadership", from: leader.memberId, to: undefined, timeoutMs: 10 * STEP_MS } as const;
    leader.call(move, () => this.#moves.delete(leader));
  }

  invited(leader: ReleaseMember, memberId: string): void {
    const { all = [], unfit = [] } = this.#moves.get(leader) ?? {};
    // A process that started after the request is not checked, because the leader cannot know about it.
    const member = this.#members.find((each) => each.memberId === memberId && all.includes(each));
    if (member === undefined) return;
    const isAble = !unfit.includes(member) && member.code.oldestVersion <= leader.facts.version;
    check(isAble, "able successor", () => `${leader.memberId} invites ${memberId}, which cannot lead`);
  }

  #beginUpgrade(): void {
    const leader = this.#leader;
    if (leader?.isUp !== true) return;
    const version = this.#random.wholeBetween(leader.code.oldestVersion, leader.code.version);
    const { version: from } = this.store.facts;
    const able = new Set<string>();
    const upgrade = { version, able };
    this.#upgrade = upgrade;
    this.#noteAble();
    leader.call({ type: "upgrade", version, timeoutMs: 30 * STEP_MS, acceptsLoss: false }, (outcome) => {
      const kind = version < from ? "upgrade back" : "upgrade";
      this.count("error" in outcome ? "upgrade refused" : kind);
      const isAgreed = "error" in outcome || this.#upgrade !== upgrade || able.size === this.memberIds.length;
      check(isAgreed, "upgrade agreed", () => `version ${version} begins, and only [${[...able]}] have it`);
    });
  }

  /** Kills the leader between a change of version and its snapshot. The next code may have dropped that version. */
  #deployDuringUpgrade(): void {
    const leader = this.#leader;
    if (leader?.isUp !== true) return;
    const { version } = this.store.facts;
    const hasChanged = () => this.store.facts.version !== version;
    leader.call({ type: "snapshot" });
    leader.work();
    this.#beginUpgrade();
    for (let step = 0; step < 8 && !hasChanged(); step++) {
      this.nowMs += STEP_MS;
      for (const member of this.#members) this.#advanceUntil(member, hasChanged);
    }
    if (hasChanged()) this.#restart(leader, this.#drawCode(this.store.facts.version + 1));
  }

  #advanceUntil(member: ReleaseMember, isDone: () => boolean): void {
    if (!isDone()) member.applyUpTo(this.store.lastIndex);
    member.work(isDone);
  }

  newEpoch(): number {
    return this.#random.below(2 ** 32);
  }

  isDiskFull(): boolean {
    return this.#random.happens(0.1);
  }

  #noteAble(): void {
    const version = this.#upgrade?.version ?? 0;
    for (const { memberId, isUp, code } of this.#members) {
      if (isUp && code.oldestVersion <= version && version <= code.version) this.#upgrade?.able.add(memberId);
    }
  }

  // ---------------------------------------------------------------- members

  /** Lets a member apply some entries. It has loaded its store when it reaches the end of the log. */
  #advance(member: ReleaseMember, entries: number): void {
    member.applyUpTo(member.replicated.appliedIndex + entries);
    const isLoaded = member.replicated.appliedIndex === this.store.lastIndex;
    if (isLoaded && member.core.phase === "starting") member.call({ type: "start" });
    member.work();
  }

  #deploy(member: ReleaseMember): ReleaseMember {
    if (this.#random.happens(0.5)) member.stop();
    const inForce = this.store.facts.version;
    return this.#restart(member, this.#drawCode(Math.max(1, inForce + this.#random.oneOf(-1, 0, 0, 0, 1, 1, 2))));
  }

  /**
   * Kills and restarts a member. If the member had refused an entry, it prefers the leader's snapshot, provided that
   * this includes the entry.
   */
  #restart(former: ReleaseMember, code: Code = former.code, acceptDivergence?: number): ReleaseMember {
    const { memberId } = former;
    const { notes } = this.store;
    const snapshot = this.#offered;
    former.isUp = false;
    const wanted = wantedIndex(readNotes(notes).get(memberId));
    const isHealed = wanted > 0 && snapshot !== undefined && snapshot.index >= wanted;
    const from = isHealed ? snapshot : (this.#ownSnapshots.get(memberId) ?? this.store.snapshot);
    if (isHealed) {
      this.count("member healed");
      // A fetched snapshot stays on the member's disk, so it can offer that one when it leads.
      if (this.keepsOwnSnapshots) this.#ownSnapshots.set(memberId, snapshot);
    }
    this.note(() => `${memberId} starts from ${from?.index ?? 0} with ${JSON.stringify(code)}`);
    const member = new ReleaseMember(this, memberId, code, from, acceptDivergence);
    this.#members[this.#members.indexOf(former)] = member;
    this.#noteAble();
    // A start can take long, and meanwhile the others still see the note of the member's previous process.
    if (this.#random.happens(0.7)) this.#advance(member, this.store.lastIndex);
    return member;
  }

  /** The snapshot that a member can get from the leader. */
  get #offered(): Snapshot | undefined {
    const leader = this.#leader;
    const own = leader?.isUp === true && leader.isServing ? this.#ownSnapshots.get(leader.memberId) : undefined;
    return (own?.index ?? 0) > (this.store.snapshot?.index ?? 0) ? own : this.store.snapshot;
  }

  #drawCode(version: number): Code {
    const random = this.#random;
    const isDeclared = this.#declaresVersions;
    const newest = isDeclared ? version : 1;
    const mayBeOld = this.#beginsInFormat5 && this.store.facts.format < 6;
    return {
      isDeclared,
      version: newest,
      oldestVersion: Math.max(1, newest - random.oneOf(0, 1, 1, 2)),
      flaw: random.happens(0.3)
        ? random.pick(newest === this.store.facts.version ? flaws : MIGRATING_FLAWS)
        : undefined,
      refusal: random.oneOf("no", "refused"),
      formatMax: mayBeOld && random.happens(0.3) ? 5 : 6,
    };
  }

  // ---------------------------------------------------------------- backups

  #takeBackup(): void {
    const leader = this.#leader;
    leader?.call({ type: "backup", copyId: 0 }, (outcome) => {
      if ("value" in outcome && leader.copy?.index) this.#backup = { ...leader.copy, takenAtUnixMs: this.nowMs };
    });
  }

  /**
   * Fills a new store from the last backup, which may have been restored before. The first attempt is interrupted, and
   * no member may start from its result.
   */
  #restore(): void {
    const backup = this.#backup;
    if (backup === undefined) return;
    this.store = new Store();
    this.store.append({ type: "LogEntry", proposedAt: 0, records: [], service: [{ type: "Restoring" }] }, 2, 0, []);
    new ReleaseMember(this, "early", this.#drawCode(1), undefined).applyUpTo(1);
    this.count("restore");
    this.#replaceStore(backup, { keepSessions: false });
    if (this.#random.happens(0.5)) return;
    // The backup is from before the deployed release.
    const drawn = this.#drawCode(backup.facts.version + 1);
    for (const member of [...this.#members]) this.#restart(member, { ...drawn, oldestVersion: drawn.version });
  }

  /** Retires the store, and goes on in another one with the same sessions. Commands may still be on their way. */
  #move(): void {
    const leader = this.#leader;
    if (leader?.isServing !== true || !leader.isUp) return;
    leader.call({ type: "retire" });
    this.#pass();
    // A leader of an earlier release may append commands after the record that retires the store.
    this.#serve();
    this.#pass();
    this.#backup = undefined;
    this.#takeBackup();
    this.#pass();
    const backup = this.#backup as Backup | undefined;
    check(backup !== undefined, "retired", () => "a retired store gives no final backup");
    this.count("move");
    this.#replaceStore(backup, { keepSessions: true });
  }

  #replaceStore(backup: Backup, { keepSessions }: { readonly keepSessions: boolean }): void {
    const { records } = decodeSnapshotMessage(backup.replicated).message;
    const service = records.find((record) => record.type === "Service");
    const [start, ...head] = restoredHead({ ...backup, service }, { keepSessions, nowUnixMs: this.nowMs });
    check(start?.type === "Start", "no internal error", () => "a restored snapshot has no start");
    const index = start.appliedIndex;
    const rest = records.filter((record) => record !== service);
    const replicated = encodeChunk([...head, ...rest], backup.facts.format);
    const loss = keepSessions ? {} : { owesEnd: true, lost: this.#given };
    const facts = { ...backup.facts, ...loss, isRetired: false, checkedIndex: index } as const;
    const restored = { ...backup, index, replicated, facts };
    this.note(() => `a new store begins with entry ${index}`);
    this.store = new Store(restored);
    this.#ownSnapshots.clear();
    for (const member of [...this.#members]) this.#restart(member);
  }

  // ---------------------------------------------------------------- the end

  /**
   * Recovers as the manual says: deploys correct code with all versions on one member, uses `acceptDivergence` if the
   * error asks for it, and then restarts the other members.
   */
  #recover(): void {
    const code: Code = { ...this.#drawCode(1), oldestVersion: 1, flaw: undefined, formatMax: 6 };
    const right = this.#declaresVersions ? { ...code, version: STEPS } : code;
    const [first, ...others] = this.#members as [ReleaseMember, ...ReleaseMember[]];
    for (const member of others) member.isUp = false;
    let leader = this.#restart(first, right);
    // Each start may find a new divergence, because the previous start has deleted a wrong snapshot.
    for (let start = 1; ; start++) {
      this.#advance(leader, this.store.lastIndex);
      if (leader.isUp) this.#elect(leader);
      this.#pass();
      if ((leader.isUp && leader.isServing) || start === 4) break;
      this.count("divergence accepted");
      leader = this.#restart(leader, right, leader.core.divergedIndex);
    }
    this.#serve();
    for (let step = 0; step < 4; step++) this.#pass();
    check(
      leader.isUp && leader.isServing,
      "healing",
      () => `${leader.memberId} cannot serve, although its code is right`,
    );
    const { index = 0 } = leader.outcomes.at(-1) ?? {};
    check(index <= this.store.facts.checkedIndex, "divergence found", () => `entry ${index} gets no check`);
    for (const former of others) {
      // The first restart may deploy flawed code once more, and the second may load the member's own wrong snapshot.
      const flawed = this.#awaitHealing(this.#restart(former, { ...right, flaw: this.#random.pick(flaws) }));
      const member = this.#awaitHealing(this.#restart(this.#awaitHealing(this.#restart(flawed, right)), right));
      const isHealed = member.isUp && member.core.divergedIndex === undefined;
      check(isHealed, "healing", () => `${member.memberId} does not start from the leader's snapshot`);
    }
  }

  /** Lets a member apply the log. If it diverges, the leader must store a snapshot for it without an operator. */
  #awaitHealing(member: ReleaseMember): ReleaseMember {
    this.#advance(member, this.store.lastIndex);
    if (member.core.divergedIndex === undefined) return member;
    for (let step = 0; step < 2_000 / STEP_MS; step++) this.#pass();
    const wanted = wantedIndex(readNotes(this.store.notes).get(member.memberId));
    check(
      (this.#offered?.index ?? 0) >= wanted,
      "healing",
      () => `no snapshot has entry ${wanted} for ${member.memberId}`,
    );
    return member;
  }
}

interface Backup extends Snapshot {
  readonly takenAtUnixMs: number;
}

/** For code with another version, half of the drawn flaws are in its migration. */
const MIGRATING_FLAWS = [...flaws, ...flaws.map(() => "migration" as const)];
const STEPS = 150;
const STEP_MS = 100;
