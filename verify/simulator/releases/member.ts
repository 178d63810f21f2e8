import { decodeSnapshotMessage, encodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { MemberNote } from "../../../generated/log/messages.ts";
import { readLogEntry } from "../../../runtime/engine/log-reading.ts";
import type { ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import { type AppliedEntry, ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { EntryGuard } from "../../../runtime/server/releases/entry-guard.ts";
import { NoteBoard } from "../../../runtime/server/releases/note-board.ts";
import { check } from "../violation.ts";
import { type Code, type Doings, Ledger } from "./ledger.ts";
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
export interface Surroundings {
  readonly store: Store;
  readonly limits: ReplicatedLimits;
  count(what: string): void;
  note(text: () => string): void;
}

/** One process of a member: the real replicated state and guard, with one release of the application. It checks every entry. */
export class Member {
  readonly memberId: string;
  readonly code: Code;
  readonly replicated: ReplicatedState;
  readonly guard: EntryGuard;
  readonly ledger: Ledger;
  isUp = true;
  outcomes: Outcomes = [];
  /** What holds at the last applied entry. */
  facts: Facts = noFacts;
  readonly #world: Surroundings;
  readonly #acceptDivergence: number | undefined;
  readonly #notes: TroubleNotes;

  /** Starts from a snapshot, or from nothing. */
  constructor(
    world: Surroundings,
    memberId: string,
    code: Code,
    from: Snapshot | undefined,
    acceptDivergence?: number,
  ) {
    this.#world = world;
    this.memberId = memberId;
    this.code = code;
    this.#acceptDivergence = acceptDivergence;
    this.ledger = new Ledger(code);
    this.replicated = new ReplicatedState(this.ledger, world.limits);
    this.#notes = new TroubleNotes(undefined, code.formatMax, code);
    this.guard = new EntryGuard({
      replicated: this.replicated,
      versions: code,
      notes: this.#notes,
      acceptDivergence,
      onReport() {},
    });
    if (from === undefined) return;
    if (from.facts.version > code.version) {
      this.isUp = false;
      return;
    }
    this.replicated.restore(from.index, decodeSnapshotMessage(from.replicated).message.records);
    this.ledger.state = from.application;
    this.outcomes = from.outcomes;
    this.facts = from.facts;
    this.#checkState();
  }

  /** Applies entries up to this one, unless the member stops before. */
  applyUpTo(lastIndex: number, isReplay = false): void {
    while (this.isUp && this.replicated.appliedIndex < lastIndex) {
      const index = this.replicated.appliedIndex + 1;
      const stored = this.#world.store.entry(index);
      if (stored === undefined) return;
      const entry = readLogEntry({ index, term: 1, payload: stored.bytes });
      if (this.#admits(entry, stored, isReplay)) this.#apply(entry, stored);
      else this.stop();
    }
  }

  stop(): void {
    this.isUp = false;
    this.post();
  }

  /** Writes this member's note. */
  post(): void {
    const { abilities, trouble } = this.#notes;
    const note = { type: "MemberNote", index: this.replicated.appliedIndex, isStopped: !this.isUp } as const;
    this.#world.store.notes.set(this.memberId, { ...note, ...abilities, ...trouble });
  }

  /** `undefined` if this code cannot write the snapshots of the version in force. */
  snapshot(): Snapshot | undefined {
    const { replicated, outcomes, facts } = this;
    if (replicated.service.version < this.code.oldestVersion || replicated.appliedIndex === 0) return undefined;
    const chunk = encodeSnapshotMessage(
      { type: "SnapshotChunk", records: [...replicated.snapshot()] },
      replicated.service.format,
    );
    return { index: replicated.appliedIndex, replicated: chunk, application: this.ledger.state, outcomes, facts };
  }

  /** Asks the real guard, and compares its answer with what the applications have seen. */
  #admits(entry: AppliedEntry, { facts, answered }: StoredEntry, isReplay: boolean): boolean {
    const { guard, code, memberId } = this;
    const before = guard.divergedIndex;
    const refusal = guard.check(entry, entry.index, isReplay);
    refusal?.catch(() => {});
    const isOpen = ({ index, format }: Outcomes[number]) => format > 1 && index > this.facts.checkedIndex;
    const differing = firstDifference(this.outcomes.filter(isOpen), answered.filter(isOpen), facts.checkedIndex);
    // After an earlier difference the tables differ too, and may give the same work to other sessions.
    const first = firstDifference(this.outcomes, answered, facts.checkedIndex);
    const told = () =>
      `at entry ${entry.index}, ${memberId} ${refusal === undefined ? "goes on" : "stops"} and names entry ${guard.divergedIndex}; its outcomes differ at ${differing}`;
    if (guard.divergedIndex !== before) {
      check(first !== undefined && (first !== differing || guard.divergedIndex === first), "equal outcomes pass", told);
      this.#world.count(code.isDeclared ? "diverged member stops" : "diverged member reports");
    }
    const isAccepted = isReplay && this.#acceptDivergence !== undefined && guard.hasAccepted;
    if (differing !== undefined && !isAccepted) {
      const isNamed = guard.divergedIndex !== undefined && guard.divergedIndex <= differing;
      check(isNamed && (refusal !== undefined || !code.isDeclared), "divergence found", told);
    }
    if (refusal === undefined) {
      check(!facts.isRestoring, "restored whole", () => `${memberId} starts from a restore that has not finished`);
      check(facts.version <= code.version, "version in force", told);
      return true;
    }
    const isUnable = facts.isRestoring || facts.version > code.version || facts.version < code.oldestVersion;
    check(isUnable || (code.isDeclared && guard.divergedIndex !== undefined), "equal outcomes pass", told);
    if (isUnable) this.#world.count("member refuses an entry");
    this.#world.note(told);
    return false;
  }

  #apply(entry: AppliedEntry, { facts }: StoredEntry): void {
    const { replicated } = this;
    const sessions = [...replicated.sessions.values()].map((session) => ({
      session,
      lastId: session.lastServerRequestId,
    }));
    const doings = this.ledger.begin(facts);
    replicated.applyEntry(entry);
    if (doings.violation !== undefined) throw doings.violation;
    this.facts = facts;
    if (doings.outcomes.length > 0) {
      this.outcomes = [...this.outcomes, { index: entry.index, text: doings.outcomes.join(), format: facts.format }];
    }
    for (const { session, lastId } of sessions) {
      const added = session.outbox.filter(({ requestId }) => requestId > lastId);
      this.#checkSends(entry.index, session.sessionId, added, doings);
    }
    if (entry.service?.some(({ type }) => type === "EndSessions") === true) {
      check(replicated.sessions.size === 0, "sessions end", () => `${this.memberId} has sessions after their end`);
    }
    this.#checkState();
    // In format 1 each empty entry is a roll call.
    const isCall = entry.service?.some(({ type }) => type === "RollCall") ?? entry.format === 1;
    if (isCall && entry.records.length === 0) this.post();
  }

  #checkSends(index: number, sessionId: string, added: readonly { payload: Uint8Array }[], { sends }: Doings): void {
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
    check(service.version === facts.version && service.format === facts.format, "version in force", () => {
      return `${at} has version ${service.version} and format ${service.format}, the log ${facts.version} and ${facts.format}`;
    });
    check((service.owedGap !== undefined) === facts.owesEnd, "sessions end", () => `${at} is wrong about a restore`);
    check(service.isRetired === facts.isRetired, "retired", () => `${at} is wrong about the move`);
    const workIds = [...replicated.snapshot()].flatMap((record) => (record.type === "Work" ? [record.workId] : []));
    const expected = this.ledger.state.workIds;
    check(
      workIds.join() === expected.join(),
      "changes kept",
      () => `${at} has the work [${workIds}], not [${expected}]`,
    );
    // A new leader reports these entries, and a later check compares them.
    const unchecked = service.checks.unchecked.map(({ index }) => index);
    for (const { index, format } of this.outcomes) {
      const isKnown = format === 1 || index <= facts.checkedIndex || unchecked.includes(index);
      check(isKnown, "divergence found", () => `${at} has forgotten the outcome of entry ${index}, which has no check`);
    }
  }
}

/** Keeps what the guard wants to tell the others, because the simulated world cannot wait for a write. */
class TroubleNotes extends NoteBoard {
  trouble: Pick<MemberNote, "divergedIndex" | "refusedIndex"> = {};

  override noteTrouble(refusedIndex: number, divergedIndex: number | undefined): void {
    this.trouble = { refusedIndex, divergedIndex };
  }
}
