import { decodeSnapshotMessage, encodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { LogRecord, ServiceRecord } from "../../../generated/log/messages.ts";
import { limits, type ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import type { LogFormat } from "../../../runtime/protocol/replicated/service-state.ts";
import { entryHead } from "../../../runtime/protocol/server/release-rules.ts";
import { restoredHead } from "../../../runtime/server/backup/restored-head.ts";
import { rollOf } from "../../../runtime/server/releases/roll-call.ts";
import type { Chance } from "../../shared/chance.ts";
import { check } from "../violation.ts";
import { type Code, flaws, type LedgerCommand, WORKER } from "./ledger.ts";
import { Member, type Surroundings } from "./member.ts";
import { type Snapshot, Store } from "./store.ts";

/** Where a world's events go. */
export type Observer = Pick<Surroundings, "count" | "note">;

/**
 * The life of a service over many releases: deployments of right and wrong code, upgrades and their way back, crashes,
 * backups, restores and moves. It has no clients and no clock. Each step is one action of a leader, a member or the operator,
 * who keeps none of the manual's rules. Then the operator deploys right code, and the service must come back.
 */
export class ReleaseWorld implements Surroundings {
  store: Store = new Store();
  readonly limits: ReplicatedLimits;
  readonly count: Observer["count"];
  readonly note: Observer["note"];
  readonly #chance: Chance;
  readonly #firstFormat: LogFormat;
  readonly #declaresVersions: boolean;
  /** Whether each member keeps snapshots on its own disk. */
  readonly #keepsOwnSnapshots: boolean;
  readonly #members: Member[];
  readonly #ownSnapshots = new Map<string, Snapshot>();
  #leader: Member | undefined;
  #backup: Backup | undefined;
  /** An upgrade that waits for answers, with the members that have run fitting code since its call. */
  #upgrade: { readonly version: number; readonly index: number; readonly able: Set<string> } | undefined;
  /** The greatest ids that any leader has given out. */
  #given = { lastId: 0, lastWorkId: 0 };
  #lastNumber = 0;
  /** Each step takes a millisecond. */
  #nowUnixMs = 0;

  constructor(chance: Chance, { count, note }: Observer) {
    this.#chance = chance;
    this.count = count;
    this.note = note;
    this.#firstFormat = chance.oneOf<LogFormat>(1, 2, 2);
    this.#declaresVersions = chance.happens(0.8);
    this.#keepsOwnSnapshots = chance.happens(0.5);
    this.limits = { ...limits, serverRequestsPendingMax: chance.oneOf(2, 4, 100), workHeldMax: chance.oneOf(1, 16) };
    const code = { ...this.#drawCode(1), flaw: undefined };
    this.#members = Array.from(
      { length: chance.oneOf(1, 3, 3) },
      (_, at) => new Member(this, `r${at + 1}`, code, undefined),
    );
  }

  run(): void {
    const chance = this.#chance;
    // Each world lacks some kinds of actions, because an action can hide some bugs.
    const kinds = this.#actions().filter(([weight]) => weight > 10 || chance.happens(0.75));
    const actions = kinds.flatMap(([weight, act]) => Array<() => void>(weight).fill(act));
    for (let step = 0; step < STEPS; step++) {
      if (this.#leader?.isUp !== true) this.#elect();
      this.#nowUnixMs += 1;
      chance.pick(actions)();
      this.#watchUpgrade();
    }
    this.#recover();
  }

  /** Each action with its frequency. */
  #actions(): readonly (readonly [number, () => void])[] {
    const chance = this.#chance;
    const anybody = () => chance.pick(this.#members);
    return [
      [30, () => this.#serve()],
      [25, () => this.#applySome(anybody())],
      [4, () => this.#propose([], [])],
      [6, () => this.#save(anybody())],
      [3, () => this.#elect()],
      [4, () => this.#restart(anybody())],
      [6, () => this.#deploy(anybody())],
      [4, () => this.#beginUpgrade()],
      [2, () => this.#takeBackup()],
      [1, () => this.#restore()],
      [1, () => chance.happens(0.5) && this.#move()],
    ];
  }

  // ---------------------------------------------------------------- leaders

  /** A member leads once it has applied the log, and has done what a new leader must do before it serves. */
  #elect(candidate: Member = this.#chance.pick(this.#members)): void {
    const leader = candidate.isUp ? candidate : this.#deploy(candidate);
    this.#upgrade = undefined;
    this.#leader = leader;
    this.#applyAll(leader);
    const { replicated, code, guard } = leader;
    const lacksVersion = replicated.appliedIndex > 0 && replicated.service.version < code.oldestVersion;
    if (lacksVersion) this.#commit({ type: "Version", version: code.oldestVersion });
    const idGap = replicated.service.owedGap ?? (guard.hasAccepted ? GAP : undefined);
    if (idGap === undefined || replicated.service.isRetired) return;
    // A snapshot may come between a restore and the end of its sessions.
    if (this.#chance.happens(0.3) && !guard.hasAccepted) {
      this.#save(leader);
      leader.stop();
    }
    this.#commit({ type: "EndSessions", idGap });
    if (guard.hasAccepted) this.#save(leader);
    guard.hasAccepted = false;
  }

  #serve(): void {
    const chance = this.#chance;
    const sessions = [...(this.#leader?.replicated.sessions.values() ?? [])];
    const session = chance.pickIfAny(sessions);
    if (session === undefined || (sessions.length < 4 && chance.happens(0.2))) {
      const number = ++this.#lastNumber;
      const capabilities: Record<string, string> = chance.happens(0.6) ? { [WORKER]: "1" } : { a: "1" };
      this.#propose([{ type: "CreateSession", sessionId: `s${number}`, nonce: BigInt(number), capabilities }]);
      return;
    }
    const { sessionId, lastServerRequestId: requestId } = session;
    if (chance.happens(0.04)) {
      this.#propose([{ type: "CloseSession", sessionId, reason: "Expired" }]);
    } else if (requestId > 0 && chance.happens(0.3)) {
      this.#propose([{ type: "AckServerRequest", sessionId, requestId }]);
    } else {
      const firstRequestId = this.#lastNumber + 1;
      const payloads = Array.from({ length: 1 + chance.below(3) }, () =>
        this.#drawCommand(chance.pick(sessions).sessionId),
      );
      this.#propose([
        { type: "Commands", sessionId, firstRequestId, lowestPendingRequestId: firstRequestId, payloads },
      ]);
    }
  }

  #drawCommand(recipient: string): Uint8Array {
    const chance = this.#chance;
    const steps = Array.from({ length: chance.below(4) }, () =>
      chance.oneOf<LedgerCommand["steps"][number]>("send", "send", "add", "add", "cancel", "use the last context"),
    );
    const command: LedgerCommand = { number: ++this.#lastNumber, steps, recipient, isRefused: chance.happens(0.2) };
    return Buffer.from(JSON.stringify(command));
  }

  /** Adds an entry. The leader may add more before it has applied this one. */
  #propose(records: readonly LogRecord[], service?: readonly ServiceRecord[]): void {
    const leader = this.#leader;
    if (leader?.isUp !== true) return;
    const { replicated, code, outcomes } = leader;
    const head = entryHead(replicated, code, this.#firstFormat, service?.length === 0 ? undefined : service);
    this.store.append(head, records, replicated.appliedIndex, outcomes);
    const types = () => [...(head.service ?? []), ...records].map((record) => JSON.stringify(record, short));
    this.note(() => `entry ${this.store.lastIndex} of ${leader.memberId}, format ${head.format}: ${types().join(" ")}`);
    if (this.#chance.happens(0.6)) this.#applyAll(leader);
  }

  #commit(record: ServiceRecord): void {
    this.#propose([], [record]);
    if (this.#leader !== undefined) this.#applyAll(this.#leader);
  }

  #beginUpgrade(): void {
    const leader = this.#leader;
    if (leader?.isUp !== true || leader.code.formatMax === 1) return;
    const version = this.#chance.wholeBetween(leader.code.oldestVersion, leader.code.version);
    this.#upgrade = { version, index: this.store.lastIndex + 1, able: new Set() };
    this.#propose([], leader.replicated.service.format === 1 ? [] : [{ type: "RollCall" }]);
  }

  /** Reads the notes, and puts the version in force if the real rule allows it. */
  #watchUpgrade(): void {
    if (this.#upgrade === undefined || this.#leader?.isUp !== true) return;
    const { version, index, able } = this.#upgrade;
    for (const { memberId, isUp, code } of this.#members) {
      if (isUp && code.formatMax > 1 && code.oldestVersion <= version && version <= code.version) able.add(memberId);
    }
    const memberIds = this.#members.map(({ memberId }) => memberId);
    const { unable, silent } = rollOf(this.store.notes, memberIds, version, index);
    if (unable.length === 0 && silent.length > 0) return;
    this.#upgrade = undefined;
    if (unable.length > 0) {
      this.count("upgrade refused");
      return;
    }
    check(
      able.size === memberIds.length,
      "upgrade agreed",
      () => `version ${version} begins, and only [${[...able]}] have it`,
    );
    const { format, version: from } = this.store.facts;
    this.count(format === 1 ? "upgrade to format 2" : version < from ? "upgrade back" : "upgrade");
    this.#commit({ type: "Version", version });
    if (version < from) this.#save(this.#leader);
  }

  // ---------------------------------------------------------------- members

  #applySome(member: Member): void {
    this.#applyUpTo(member, member.replicated.appliedIndex + 1 + this.#chance.below(12));
  }

  #applyAll(member: Member): void {
    this.#applyUpTo(member, this.store.lastIndex);
  }

  #applyUpTo(member: Member, index: number): void {
    member.applyUpTo(index);
    if (member !== this.#leader) return;
    const { lastId, lastWorkId } = member.ledger.state;
    this.#given = {
      lastId: Math.max(this.#given.lastId, lastId),
      lastWorkId: Math.max(this.#given.lastWorkId, lastWorkId),
    };
  }

  #save(member: Member): void {
    const snapshot = member.isUp ? member.snapshot() : undefined;
    if (snapshot === undefined) return;
    this.note(() => `${member.memberId} saves entry ${snapshot.index}`);
    if (this.#keepsOwnSnapshots) this.#ownSnapshots.set(member.memberId, snapshot);
    if (member === this.#leader) this.store.snapshot = snapshot;
  }

  #deploy(member: Member): Member {
    if (this.#chance.happens(0.5)) this.#save(member);
    const inForce = this.store.facts.version;
    return this.#restart(member, this.#drawCode(Math.max(1, inForce + this.#chance.oneOf(-1, 0, 0, 0, 1, 1, 2))));
  }

  /** Kills a member and starts it. After trouble it prefers the leader's snapshot, if that has the entry which it refused. */
  #restart(former: Member, code: Code = former.code, acceptDivergence?: number): Member {
    const { memberId } = former;
    const { snapshot, notes } = this.store;
    former.isUp = false;
    const refusedIndex = notes.get(memberId)?.refusedIndex;
    const isHealed = refusedIndex !== undefined && snapshot !== undefined && snapshot.index >= refusedIndex;
    const from = isHealed ? snapshot : (this.#ownSnapshots.get(memberId) ?? snapshot);
    if (isHealed) {
      this.count("member healed");
      this.#ownSnapshots.delete(memberId);
    }
    this.note(() => `${memberId} starts from ${from?.index ?? 0} with ${JSON.stringify(code)}`);
    const member = new Member(this, memberId, code, from, acceptDivergence);
    this.#members[this.#members.indexOf(former)] = member;
    // A start can take long, and meanwhile the note of the former process stays.
    if (acceptDivergence === undefined && this.#chance.happens(0.3)) return member;
    member.applyUpTo(this.store.lastIndex, true);
    if (member.isUp) member.post();
    return member;
  }

  #drawCode(version: number): Code {
    const chance = this.#chance;
    const isDeclared = this.#declaresVersions;
    const newest = isDeclared ? version : 1;
    const mayBeOld = newest === 1 && this.#firstFormat === 1 && this.store.facts.format === 1;
    return {
      isDeclared,
      version: newest,
      oldestVersion: Math.max(1, newest - chance.oneOf(0, 1, 1, 2)),
      flaw: chance.happens(0.3) ? chance.pick(flaws) : undefined,
      refusal: chance.oneOf("no", "refused"),
      formatMax: mayBeOld && chance.happens(0.3) ? 1 : 2,
    };
  }

  // ---------------------------------------------------------------- backups

  #takeBackup(): void {
    const snapshot = this.#leader?.isUp === true ? this.#leader.snapshot() : undefined;
    if (snapshot !== undefined) this.#backup = { ...snapshot, takenAtUnixMs: this.#nowUnixMs };
  }

  /** Fills a new store from the last backup, perhaps not for the first time. The first attempt breaks off, and no member may start from that. */
  #restore(): void {
    const backup = this.#backup;
    if (backup === undefined) return;
    this.store = new Store();
    this.store.append({ format: 2, service: [{ type: "Restoring" }] }, [], 0, []);
    new Member(this, "early", this.#drawCode(1), undefined).applyUpTo(1, true);
    this.count(backup.facts.format === 1 ? "restore from format 1" : "restore");
    this.#replaceStore(backup, { keepSessions: false });
  }

  /** Retires the store, and goes on in another one with the same sessions. Commands may still be on their way. */
  #move(): void {
    const leader = this.#leader;
    if (leader?.isUp !== true || leader.facts.format === 1) return;
    this.#propose([], [{ type: "Retire" }]);
    this.#serve();
    this.#applyAll(leader);
    const backup = leader.snapshot();
    check(leader.isUp && backup !== undefined, "equal outcomes pass", () => "a leader refuses its own entries");
    this.count("move");
    this.#replaceStore({ ...backup, takenAtUnixMs: this.#nowUnixMs }, { keepSessions: true });
  }

  #replaceStore(backup: Backup, { keepSessions }: { readonly keepSessions: boolean }): void {
    const { records } = decodeSnapshotMessage(backup.replicated).message;
    const service = records.find((record) => record.type === "Service");
    const [start, ...head] = restoredHead({ ...backup, service }, { keepSessions, nowUnixMs: this.#nowUnixMs });
    check(start?.type === "Start", "no fault of ours", () => "a restored snapshot has no start");
    const index = start.appliedIndex;
    const rest = records.filter((record) => record !== service);
    const replicated = encodeSnapshotMessage({ type: "SnapshotChunk", records: [...head, ...rest] }, 2);
    const loss = keepSessions ? {} : { owesEnd: true, lost: this.#given };
    const facts = { ...backup.facts, ...loss, format: 2, isRetired: false, checkedIndex: index } as const;
    const restored = { ...backup, index, replicated, facts };
    this.note(() => `a new store begins with entry ${index}`);
    this.store = new Store(restored);
    this.#ownSnapshots.clear();
    for (const member of [...this.#members]) this.#restart(member);
  }

  // ---------------------------------------------------------------- the end

  /** Follows the manual: right code with every version, `acceptDivergence` if the error asks for it, then the others. */
  #recover(): void {
    const code: Code = { ...this.#drawCode(1), oldestVersion: 1, flaw: undefined, formatMax: 2 };
    const right = this.#declaresVersions ? { ...code, version: STEPS } : code;
    const [first, ...others] = this.#members;
    if (first === undefined) return;
    let leader = this.#restart(first, right);
    this.#applyAll(leader);
    if (!leader.isUp) {
      this.count("divergence accepted");
      leader = this.#restart(leader, right, leader.guard.divergedIndex);
    }
    this.#elect(leader);
    // The leader may have been stopped before it ended the sessions of a restore.
    while (!leader.isUp && leader.facts.owesEnd) {
      leader = this.#restart(leader, right);
      this.#elect(leader);
    }
    this.#serve();
    this.#propose([], []);
    this.#applyAll(leader);
    check(leader.isUp, "healing", () => `${leader.memberId} cannot serve, although its code is right`);
    for (const former of others) {
      let member = this.#restart(former, right);
      this.#applyAll(member);
      if (!member.isUp) {
        this.#save(leader);
        member = this.#restart(member, right);
        this.#applyAll(member);
      }
      check(member.isUp, "healing", () => `${member.memberId} does not start from the leader's snapshot`);
    }
  }
}

interface Backup extends Snapshot {
  readonly takenAtUnixMs: number;
}

function short(key: string, value: unknown): unknown {
  if (key === "nonce") return undefined;
  return key === "payloads" ? (value as Buffer[]).map((payload) => JSON.parse(payload.toString())) : value;
}

const STEPS = 150;
/** More ids than a world gives out. */
const GAP = 100_000_000;
