import { type Migrator, migratorOf } from "../replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../replicated/replicated-state.ts";
import type { ServerReport } from "../server/server-events.ts";
import type { HeldAnswers } from "./held-answers.ts";
import type { Leadership, LeadingParts } from "./leadership.ts";

/** Applies the engine's entries and snapshots to the replicated state, and notifies the other parts of the member. */
export class EntryApplier {
  readonly #parts: LeadingParts;
  readonly #leadership: Leadership;
  readonly #held: HeldAnswers;
  readonly #converted: Migrator["convertedCalls"];
  /** Whether this process has acted on the record `Retire`. */
  #isRetired = false;

  constructor(parts: LeadingParts, leadership: Leadership, held: HeldAnswers) {
    this.#held = held;
    this.#converted = migratorOf(parts.member.options.stateMachine)?.convertedCalls;
    this.#parts = parts;
    this.#leadership = leadership;
  }

  apply(entry: AppliedEntry, byteLength: number): void {
    const { member, guard, time, changes, snapshots, notes } = this.#parts;
    const { replicated, heap, clocks } = member.options;
    const isStarting = member.phase === "starting";
    // Entries that are replayed at the start were already reported. Those that the member adds as the leader are new.
    const isPast = isStarting && !member.isLeader;
    if (!guard.admits(entry)) return;
    const isFirst = replicated.appliedIndex === 0;
    const formatBefore = replicated.service.format;
    const convertedBefore = this.#converted?.count;
    const effects = replicated.applyEntry(entry);
    if (isPast && !guard.agrees(entry, effects)) return;
    if (this.#converted?.count !== convertedBefore && this.#leadership.isReady)
      this.#held.converted(replicated.appliedIndex);
    heap?.changed();
    time.clock.applied(...clocks());
    member.tell({ type: "applied", effects: isPast ? effects.filter(({ type }) => !PAST.has(type)) : effects });
    this.#parts.commits.applied(effects);
    if (formatBefore !== replicated.service.format && !isFirst && !isPast) this.#changedFormat(entry.index);
    changes.applied(entry, effects, isPast);
    if (entry.isRefused) this.#refused(entry.index, effects);
    if (entry.skips !== undefined) this.#skipped(entry.index);
    // A member's note lists the skipped calls.
    if (entry.service?.some(({ type }) => type === "ClearSkipped") && member.phase === "serving") notes.post();
    this.#leadership.applied();
    if (this.#leadership.isReady) this.#parts.adminCommands.applied();
    if (entry.service !== undefined) this.#noteRetirement();
    if (isChange(entry)) snapshots.changed(byteLength);
    else if (!isStarting && entry.service !== undefined) notes.post(member.phase !== "serving");
    if (!isStarting) this.#parts.layouts.applied(isFirst);
    snapshots.takeIfDue();
  }

  restored(engineIndex: number): void {
    const { member, guard, snapshots } = this.#parts;
    guard.hasAccepted = false;
    member.options.heap?.changed();
    // A restored store continues the indexes of its backup, whereas its engine counts from 1.
    member.indexBase = member.replicated.appliedIndex - engineIndex;
    snapshots.restored();
    this.#noteRetirement();
  }

  #changedFormat(index: number): void {
    const { member, entries, snapshots } = this.#parts;
    member.report({ type: "logFormatChanged", index, logFormat: member.replicated.service.format });
    // Jobs get their key prefix from an epoch, and the present one may have begun in a format without prefixes.
    entries.renewEpoch();
    // No later start then needs the former rules.
    snapshots.request();
  }

  #noteRetirement(): void {
    const { member, commits } = this.#parts;
    if (this.#isRetired || !member.replicated.service.isRetired) return;
    this.#isRetired = true;
    member.report({ type: "retired" });
    if (!member.isLeader) return;
    // Clients learn that there is no leader, so they keep their sessions and commands for the new store.
    commits.discard();
    member.tell({ type: "leadership", leadership: { role: "follower" } });
  }

  #refused(index: number, effects: readonly StateEffect[]): void {
    this.#parts.member.report(entryRefused(index, effects));
    this.#replaceBySnapshot(index);
  }

  #skipped(index: number): void {
    const { member } = this.#parts;
    for (const { call } of member.replicated.skipped.stored) {
      if (call.index === index) member.report({ type: "callSkipped", handler: call.handler, index });
    }
    this.#replaceBySnapshot(index);
  }

  #replaceBySnapshot(index: number): void {
    const { member, snapshots } = this.#parts;
    this.#leadership.refusedIndex = index;
    if (member.phase !== "starting" || member.options.engine.savesOnEveryMember === true) snapshots.request();
  }
}

/** Whether an entry changes more than the time, the checks and the limits. */
function isChange({ records, service }: AppliedEntry): boolean {
  return records.length > 0 || (service?.some(({ type }) => type !== "RollCall" && type !== "Limits") ?? false);
}

/** Reports of errors that the state machine threw for earlier commands. */
const PAST: ReadonlySet<string> = new Set(["requestRefused", "stateMachineError"]);

function entryRefused(index: number, effects: readonly StateEffect[]): ServerReport {
  const sessionIdsOf = (type: "created" | "ended") =>
    effects.flatMap((effect) => (effect.type === type ? [effect.sessionId] : []));
  return { type: "entryRefused", index, created: sessionIdsOf("created"), ended: sessionIdsOf("ended") };
}
