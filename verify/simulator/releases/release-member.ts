import { decodeSnapshotMessage, encodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { MemberCore } from "../../../runtime/protocol/member/member-core.ts";
import type {
  MemberCall,
  MemberEffect,
  MemberEvent,
  MemberRequest,
} from "../../../runtime/protocol/member/member-events.ts";
import type { Outcome } from "../../../runtime/protocol/member/procedures.ts";
import type { ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import { type AppliedEntry, ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { Session } from "../../../runtime/protocol/replicated/session.ts";
import { NotLeaderError } from "../../../runtime/storage/engine/consensus.ts";
import { MemberShell, type Settle } from "../member-shell.ts";
import { check } from "../violation.ts";
import { type Code, type EntryEffects, Ledger } from "./ledger.ts";
import {
  type Facts,
  firstDifference,
  noFacts,
  type Outcomes,
  type Snapshot,
  type Store,
  type StoredEntry,
} from "./store.ts";

/** What a member needs of its world. */
export interface ReleaseMemberWorld {
  readonly store: Store;
  readonly limits: ReplicatedLimits;
  readonly memberIds: readonly string[];
  readonly keepsOwnSnapshots: boolean;
  readonly snapshotEntries: number;
  readonly nowMs: number;
  /** Stores a snapshot. `undefined` deletes the member's own. */
  keep(member: ReleaseMember, snapshot: Snapshot | undefined): void;
  /** Checks that a leader may ask this member to take over. */
  invited(leader: ReleaseMember, memberId: string): void;
  newEpoch(): number;
  /** Whether a backup fails now. */
  isDiskFull(): boolean;
  count(what: string): void;
  note(text: () => string): void;
}

/** One process of a member, with one release of the application and an engine that never fails. It checks all that the core does. */
export class ReleaseMember {
  readonly memberId: string;
  readonly code: Code;
  readonly replicated: ReplicatedState;
  readonly core: MemberCore;
  readonly ledger: Ledger;
  isUp = true;
  /** Whether the member has told clients that it leads. */
  isServing = false;
  outcomes: Outcomes = [];
  /** The facts at the last applied entry. */
  facts: Facts = noFacts;
  /** The state that the last call `backup` has copied. */
  copy: Snapshot | undefined;
  readonly #world: ReleaseMemberWorld;
  /** The requests that the engine has not performed yet. */
  readonly #requests: (() => void)[] = [];
  readonly #shell: MemberShell;
  /** An object that identifies the term in which the engine lets this member lead. */
  #term: object | undefined;
  #isRefusing = false;
  #hasAccepted = false;
  /** Whether a check has shown the state to be wrong, and other members have the right one. */
  #isWrong = false;
  /** Number of entries with records since the last snapshot began. */
  #unsaved = 0;

  /** Starts from a snapshot, or from nothing. */
  constructor(
    world: ReleaseMemberWorld,
    memberId: string,
    code: Code,
    from: Snapshot | undefined,
    acceptDivergence?: number,
  ) {
    this.#world = world;
    this.memberId = memberId;
    this.code = code;
    this.ledger = new Ledger(code);
    this.replicated = new ReplicatedState(this.ledger, world.limits);
    const host = {
      now: () => world.nowMs,
      request: (request: MemberRequest, settle: Settle) => {
        const finish = this.#begin(request);
        this.#requests.push(() => {
          const outcome = finish();
          if (this.isUp) settle(outcome);
        });
      },
      perform: (effect: MemberEffect) => this.#perform(effect),
    };
    this.#shell = new MemberShell(host, {
      replicated: this.replicated,
      stateMachine: this.ledger,
      versions: code,
      memberIds: () => world.memberIds,
      engine: {
        hasNotes: world.memberIds.length > 1,
        savesOnEveryMember: world.keepsOwnSnapshots,
        invites: true,
        keepsStates: true,
        hasFollowerBarrier: true,
      },
      logFormatMax: code.formatMax,
      newEpoch: () => world.newEpoch(),
      snapshotEntries: world.snapshotEntries,
      acceptDivergence,
    });
    this.core = this.#shell.core;
    if (from === undefined) return;
    this.isUp = from.facts.version <= code.version;
    if (!this.isUp) return;
    this.replicated.restore(from.index, decodeSnapshotMessage(from.replicated).message.records);
    this.ledger.state = from.application;
    this.outcomes = from.outcomes;
    this.facts = from.facts;
    this.step({ type: "restored", engineIndex: from.index });
    this.#checkState();
  }

  step(event: MemberEvent): void {
    if (this.isUp) this.#shell.step(event);
  }

  call(call: MemberCall, answered: (outcome: Outcome) => void = () => {}): void {
    const isEarly = call.type !== "start" && call.type !== "query" && this.core.phase === "starting";
    if (!this.isUp) return;
    this.#shell.call(call, (outcome) => {
      check(
        !isEarly || "error" in outcome,
        "ready first",
        () => `${this.memberId} serves ${call.type} while it starts`,
      );
      answered(outcome);
    });
  }

  /** Offers a query, as the member's gateway does. */
  query(): void {
    const [sessionId = ""] = this.replicated.sessions.keys();
    this.call({ type: "query", payload: new Uint8Array(), sessionId, caller: "" }, (outcome) => {
      if ("value" in outcome && outcome.value === undefined) return;
      const { facts, core } = this;
      const isAble = core.phase === "serving" && !this.#isWrong && this.#canSave && !facts.isRetired && !facts.owesEnd;
      check(isAble, "able follower", () => `${this.memberId} answers a query with ${JSON.stringify(facts)}`);
    });
    this.step({ type: "turn" });
  }

  lead(isLeader: boolean): void {
    this.#term = isLeader ? {} : undefined;
    this.step({ type: "role", role: isLeader ? { role: "leader", term: 1 } : { role: "follower" } });
  }

  /** Performs all requests of the core, and fires its timer if that is due. */
  work(isDone: () => boolean = () => false): void {
    if (this.isUp) this.#shell.ring();
    while (this.isUp && this.#requests.length > 0 && !isDone()) this.#requests.shift()?.();
  }

  /** Shuts down cleanly. The engine of this world never fails, so the stop must leave nothing for the next start to decide. */
  stop(): void {
    const { store, keepsOwnSnapshots } = this.#world;
    this.work();
    const isWhole = this.isUp && this.core.phase === "serving" && !this.#isWrong && !this.#isRefusing && this.#canSave;
    const wasServing = this.isServing;
    this.step({ type: "stop" });
    this.work();
    if (!isWhole || !(wasServing || keepsOwnSnapshots)) return;
    check(
      this.#unsaved === 0,
      "clean shutdown",
      () => `${this.memberId} leaves ${this.#unsaved} entries without a snapshot`,
    );
    const last = this.outcomes.at(-1);
    const isChecked = !wasServing || (last?.index ?? 0) <= store.facts.checkedIndex;
    check(isChecked, "clean shutdown", () => `${this.memberId} leaves entry ${last?.index} without a check`);
  }

  /** Applies entries up to this one, unless the member refuses one before. */
  applyUpTo(lastIndex: number): void {
    while (this.isUp && !this.#isRefusing && this.replicated.appliedIndex < lastIndex) {
      const index = this.replicated.appliedIndex + 1;
      const stored = this.#world.store.entry(index);
      if (stored === undefined) return;
      this.#apply(index, stored);
    }
  }

  /** Code cannot write the snapshots of a version that it no longer has. */
  get #canSave(): boolean {
    return this.facts.version >= this.code.oldestVersion;
  }

  #perform(effect: MemberEffect): void {
    if (effect.type === "refuse" || effect.type === "stopped") this.isUp = false;
    else if (effect.type === "told" && effect.event.type === "leadership")
      this.#told(effect.event.leadership.role === "leader");
  }

  #told(isLeader: boolean): void {
    const { facts, memberId } = this;
    const lacksVersion = this.replicated.appliedIndex > 0 && !this.#canSave;
    this.isServing = isLeader;
    check(!isLeader || !(facts.owesEnd || facts.isRetired || lacksVersion || this.#hasAccepted), "ready first", () => {
      return `${memberId} serves clients with ${JSON.stringify(facts)}`;
    });
    check(!isLeader || facts.format <= this.code.formatMax, "ready first", () => {
      return `${memberId} serves in format ${facts.format}, and has logFormatMax`;
    });
    check(!isLeader || !this.#isWrong, "wrong state kept apart", () => `${memberId} has diverged, and serves`);
  }

  /** Captures what a request needs of the present state, and returns the function that finishes the request. */
  #begin(request: MemberRequest): () => Outcome {
    const { memberId, code, outcomes } = this;
    const { store } = this.#world;
    const { appliedIndex } = this.replicated;
    const term = this.#term;
    const asLeader = (act: () => unknown) => () =>
      term !== undefined && term === this.#term ? { value: act() } : { error: new NotLeaderError() };
    switch (request.type) {
      case "append":
        return asLeader(() => {
          const { version, format } = store.facts;
          store.append(request.entry, request.format, appliedIndex, outcomes);
          if (format !== store.facts.format && appliedIndex > 0) this.#checkAdoption(format);
          this.#world.note(() => `entry ${store.lastIndex} of ${memberId}: ${JSON.stringify(request, short)}`);
          const isMigration = appliedIndex > 0 && store.facts.version !== version;
          check(
            !isMigration || code.flaw !== "migration",
            "dry run first",
            () => `${memberId} begins a version, and its migration throws`,
          );
          return { index: store.lastIndex };
        });
      case "readBarrier":
        return asLeader(() => this.applyUpTo(store.lastIndex));
      case "followerBarrier":
        return () => {
          this.applyUpTo(store.lastIndex);
          return this.#isRefusing ? { error: new Error("the member has refused an entry") } : { value: undefined };
        };
      case "invite":
        this.#world.invited(this, request.memberId);
        // No member accepts the invitation, so the leader tries every member that it considers able to lead.
        return () => ({ value: undefined });
      case "saveSnapshot":
      case "copyState": {
        check(!this.#isWrong, "wrong state kept apart", () => `${memberId} has diverged, and stores its state`);
        if (!this.#canSave) return () => ({ error: new Error("the code lacks the version") });
        const snapshot = this.#snapshot();
        if (request.type === "copyState") return asLeader(() => (this.copy = snapshot));
        this.#unsaved = 0;
        return () => ({ value: this.#world.keep(this, snapshot) });
      }
      case "keepState": {
        const snapshot = this.#snapshot();
        return () => {
          if (this.#world.isDiskFull()) return { error: new Error("the disk is full") };
          // The state before a change of version must not pass for the backup before a new format.
          if (request.change === undefined) store.kept = snapshot;
          return { value: request.name };
        };
      }
      case "postNote":
        return () => {
          store.formatsMax.set(memberId, code.formatMax);
          return { value: store.notes.set(memberId, request.note) };
        };
      case "readNotes":
        return () => ({ value: new Map(store.notes) });
      case "quarantine":
        return () => ({ value: this.#world.keep(this, undefined) });
      default:
        return () => ({ value: [] });
    }
  }

  #checkAdoption(from: number): void {
    const { store, memberIds } = this.#world;
    const { format } = store.facts;
    this.#world.count(`format ${format} adopted`);
    const formatMaxOf = (memberId: string) =>
      memberId === this.memberId ? this.code.formatMax : (store.formatsMax.get(memberId) ?? 0);
    const unable = memberIds.filter((memberId) => formatMaxOf(memberId) < format);
    check(format > from && unable.length === 0, "upgrade agreed", () => `format ${format} begins without [${unable}]`);
    check(store.kept?.facts.format === from, "upgrade agreed", () => `format ${format} begins without a backup`);
  }

  #snapshot(): Snapshot {
    const { replicated, outcomes, facts } = this;
    const chunk = encodeSnapshotMessage({ type: "SnapshotChunk", records: [...replicated.snapshot()] }, facts.format);
    return { index: replicated.appliedIndex, replicated: chunk, application: this.ledger.state, outcomes, facts };
  }

  #apply(index: number, stored: StoredEntry): void {
    const before = {
      sessions: [...this.replicated.sessions.values()].map((session) => ({
        session,
        lastId: session.lastServerRequestId,
      })),
      entryEffects: this.ledger.begin(stored.facts),
      divergedBefore: this.core.divergedIndex,
    };
    let isIdle = false;
    this.#shell.apply(index, stored.bytes, (entry, effects) => {
      this.#checkEntry(entry, stored, effects, before);
      isIdle = this.#requests.length === 0 && this.isServing && this.core.phase === "serving" && !this.#isRefusing;
    });
    // A diverged member still runs until it has posted its note.
    if (this.#isWrong && this.#isRefusing) this.step({ type: "snapshotWanted" });
    const isShort = !isIdle || this.#unsaved < this.#world.snapshotEntries;
    check(isShort, "short log", () => `${this.memberId} takes no snapshot`);
  }

  #checkEntry(entry: AppliedEntry, stored: StoredEntry, effects: readonly MemberEffect[], before: BeforeEntry): void {
    const { replicated, core } = this;
    const { facts } = stored;
    const { sessions, entryEffects, divergedBefore } = before;
    this.#hasAccepted ||= effects.some(
      (effect) => effect.type === "report" && effect.report.type === "divergenceAccepted",
    );
    this.#isRefusing = replicated.appliedIndex < entry.index;
    this.#checkGuard(entry.index, stored, divergedBefore);
    if (entryEffects.violation !== undefined) throw entryEffects.violation;
    if (!this.#isRefusing) {
      this.facts = facts;
      if (entryEffects.outcomes.length > 0) {
        this.outcomes = [...this.outcomes, { index: entry.index, text: entryEffects.outcomes.join() }];
      }
      for (const { session, lastId } of sessions) {
        const added = session.outbox.filter(({ requestId }) => requestId > lastId);
        const { sessionId } = session;
        // A member with a flaw numbers its server requests differently from the leader, so the same entry may already
        // acknowledge the first of them.
        const isAcknowledged = entry.records.some(
          (record) => record.type === "AckServerRequest" && record.sessionId === sessionId && record.requestId > lastId,
        );
        if (!isAcknowledged) this.#checkSends(entry.index, sessionId, added, entryEffects);
      }
      if (entry.service?.some(({ type }) => type === "EndSessions") === true) {
        check(replicated.sessions.size === 0, "sessions end", () => `${this.memberId} has sessions after their end`);
        if (core.phase !== "starting" || this.#term !== undefined) this.#hasAccepted = false;
      }
      if (entry.records.length > 0) this.#unsaved += 1;
      this.#checkState();
    }
  }

  /** Compares the core's decision about an entry with what the applications have seen. */
  #checkGuard(entryIndex: number, { facts, answered }: StoredEntry, divergedBefore: number | undefined): void {
    const { code, memberId } = this;
    const { divergedIndex } = this.core;
    const isOpen = ({ index }: Outcomes[number]) => index > this.facts.checkedIndex;
    const differing = firstDifference(this.outcomes.filter(isOpen), answered.filter(isOpen), facts.checkedIndex);
    // After an earlier difference the states differ too, so they may assign the same job to different sessions.
    const first = firstDifference(this.outcomes, answered, facts.checkedIndex);
    const told = () =>
      `at entry ${entryIndex}, ${memberId} ${this.#isRefusing ? "stops" : "goes on"} and names entry ${divergedIndex}; its outcomes differ at ${differing}`;
    if (divergedIndex !== divergedBefore) {
      check(first !== undefined && (first !== differing || divergedIndex === first), "equal outcomes pass", told);
      this.#world.count("diverged member stops");
      this.#isWrong = this.#world.memberIds.length > 1;
    }
    if (differing !== undefined && !(this.#hasAccepted && this.core.phase === "starting")) {
      const isNamed = divergedIndex !== undefined && divergedIndex <= differing;
      check(isNamed && this.#isRefusing, "divergence found", told);
    }
    if (!this.#isRefusing) {
      check(!facts.isRestoring, "complete restore", () => `${memberId} starts from a restore that has not finished`);
      check(facts.version <= code.version, "active version", told);
      return;
    }
    const isUnable = facts.isRestoring || facts.version > code.version || facts.version < code.oldestVersion;
    check(isUnable || divergedIndex !== undefined, "equal outcomes pass", told);
    if (isUnable) this.#world.count("member refuses an entry");
    this.#world.note(told);
  }

  #checkSends(
    index: number,
    sessionId: string,
    added: readonly { payload: Uint8Array }[],
    { sends }: EntryEffects,
  ): void {
    const stored = added
      .map(({ payload }) => Buffer.from(payload).toString())
      .filter((text) => text.startsWith("news"));
    const promised = sends.filter(([recipient]) => recipient === sessionId).map(([, text]) => text);
    check(stored.join() === promised.join(), "changes kept", () => {
      return `entry ${index} sends [${promised}] to ${sessionId}, and ${this.memberId} stores [${stored}]`;
    });
  }

  /** Checks the replicated state after an entry or a snapshot. */
  #checkState(): void {
    const { replicated, facts, memberId } = this;
    const { service, appliedIndex } = replicated;
    const at = `after entry ${appliedIndex}, ${memberId}`;
    check(service.version === facts.version && service.format === facts.format, "active version", () => {
      return `${at} has version ${service.version} and format ${service.format}, the log ${facts.version} and ${facts.format}`;
    });
    check((service.owedGap !== undefined) === facts.owesEnd, "sessions end", () => `${at} is wrong about a restore`);
    check(service.isRetired === facts.isRetired, "retired", () => `${at} is wrong about the move`);
    const workIds = [...replicated.snapshot()].flatMap((record) => (record.type === "Work" ? [record.workId] : []));
    const expected = this.ledger.state.workIds;
    check(
      workIds.join() === expected.join(),
      "changes kept",
      () => `${at} has the jobs [${workIds}], not [${expected}]`,
    );
    // A new leader reports the outcomes of unchecked entries, and a later check compares them.
    const unchecked = service.checks.unchecked.map(({ index }) => index);
    for (const { index } of this.outcomes) {
      const isKnown = index <= facts.checkedIndex || unchecked.includes(index);
      check(isKnown, "divergence found", () => `${at} has forgotten the outcome of entry ${index}, which has no check`);
    }
  }
}

interface BeforeEntry {
  readonly sessions: readonly { readonly session: Session; readonly lastId: number }[];
  readonly entryEffects: EntryEffects;
  readonly divergedBefore: number | undefined;
}

function short(key: string, value: unknown): unknown {
  if (key === "nonce" || key === "values") return undefined;
  return key === "payloads" ? (value as Buffer[]).map((payload) => JSON.parse(payload.toString())) : value;
}
