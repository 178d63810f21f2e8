import type { Member } from "../../../generated/protocol/messages.ts";
import { readNotes } from "../../protocol/member/member-notes.ts";
import { type Marks, SkipPlan } from "../../protocol/member/skip-plan.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { AppliedEntry, ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import type { CheckedServerOptions } from "../../server/options.ts";
import { CallMarks } from "../../storage/engine/call-marks.ts";
import type { Entry } from "../../storage/engine/consensus.ts";
import { LastAnswered } from "../../storage/engine/last-answered.ts";
import { readLogEntry } from "../../storage/engine/log-reading.ts";
import { queryNoteFile } from "../../storage/engine/query-notes.ts";
import { HandlerWatchdog, type WatchedMember } from "./handler-watchdog.ts";
import { HeldEvents } from "./held-events.ts";
import { QueryWatchdog } from "./query-watchdog.ts";
import type { WatchdogHost } from "./thread-messages.ts";
import { watchdogThread } from "./watchdog-thread.ts";

/** All that one member does about calls that do not end: it watches them, and skips those that have stopped a process. */
export class Supervision implements WatchedMember {
  readonly number: number = 0;
  readonly events: HeldEvents;
  readonly marks: CallMarks | undefined;
  readonly queries: QueryWatchdog | undefined;
  epoch: number | undefined;
  /** Whether the member has yet to serve. */
  isReplaying = true;
  /** Whether the notes of the other members, with the calls that they have skipped, have yet to be read. */
  lacksSkips = false;
  readonly #options: CheckedServerOptions;
  /** Only the handlers of a service are watched. */
  readonly #handlers: HandlerWatchdog | undefined;
  /** Only a single server has this file. */
  readonly #lastAnswered: LastAnswered | undefined;
  /** Whether callers can see what this member applies. A replay may still be repeated with other skips. */
  #isAnswering = false;
  #host: WatchdogHost = { ownsProcess: false, lineFormat: undefined };
  #plan: SkipPlan | undefined;
  /** The marks that the thread knows. */
  #sharedMarks: Marks | undefined;

  constructor(options: CheckedServerOptions, members: () => readonly Member[]) {
    const { engine, memberId } = options;
    this.#options = options;
    this.events = new HeldEvents(options.onReport);
    const { directory } = engine;
    this.#lastAnswered = directory === undefined ? undefined : new LastAnswered(directory);
    const service = migratorOf(options.stateMachine);
    if (service === undefined) return;
    const store = directory === undefined ? engine.queryNotes : queryNoteFile(directory, memberId);
    const number = watchdogThread().newMember();
    this.number = number;
    this.marks = directory === undefined ? undefined : new CallMarks(directory);
    this.queries = store && new QueryWatchdog({ number, memberId, store, isCluster: directory === undefined, members });
    this.lacksSkips = engine.notes !== undefined;
    this.#handlers = new HandlerWatchdog(service, this);
    this.#tellThread();
  }

  /** The marks are read late, because until the engine has locked the directory they may belong to a running server. */
  get plan(): SkipPlan {
    if (this.#plan === undefined) {
      this.#plan = new SkipPlan(this.#options, this.marks?.read(), this.#lastAnswered?.read());
      this.#tellThread();
    }
    return this.#plan;
  }

  setHost(host: WatchdogHost): void {
    this.#host = host;
    this.#tellThread();
  }

  /** Without the notes a member gets stuck where the others have skipped, and says so. That is no reason to refuse each start. */
  async learnSkips(): Promise<void> {
    this.lacksSkips = false;
    const notes = await this.#options.engine.notes?.read().catch(() => undefined);
    if (notes !== undefined) this.plan.learn(readNotes(notes));
  }

  /** Reads the entry that is applied next, and adds the calls that it must skip. */
  prepare(stored: Entry, indexBase: number): { readonly entry: AppliedEntry; readonly payload: Uint8Array } {
    const { plan } = this;
    const amended = plan.amend(stored, indexBase + stored.index);
    let entry = readLogEntry(amended, indexBase);
    this.epoch = entry.epoch;
    // Once the server answers, only `#storeMarks` changes them.
    if (!this.#isAnswering) this.#shareMarks();
    if (plan.refuses(entry.index)) entry = { ...entry, isRefused: true };
    if (entry.index === plan.answered.index) entry = { ...entry, answered: plan.answered };
    return { entry, payload: amended.payload };
  }

  /** Call this after each entry, before any of its effects. If it throws, the entry must not be answered. */
  applied({ appliedIndex, service }: ReplicatedState): void {
    if (!this.#isAnswering) return;
    this.#lastAnswered?.write({
      index: appliedIndex,
      refusedEntries: this.#options.refuseEntries,
      epoch: service.epochs.at(-1)?.epoch,
      uncheckedDigest: service.checks.uncheckedDigest,
    });
  }

  roleChanged(isLeader: boolean, state: ReplicatedState): void {
    if (isLeader && this.#lastAnswered !== undefined) {
      this.plan.settle();
      this.#storeMarks();
      // Clients that send their commands again now get the outcomes of the replay.
      this.#isAnswering = true;
      this.applied(state);
    }
    // If the service has had a leader before, its clients may send their queries again.
    this.queries?.roleChanged(isLeader && state.appliedIndex > 0);
  }

  diverged(index: number): void {
    this.plan.diverged(index);
    this.#storeMarks();
  }

  async close(): Promise<void> {
    this.#isAnswering = false;
    this.#lastAnswered?.close();
    await this.queries?.close();
    if (this.#handlers !== undefined) watchdogThread().post({ type: "member", member: this.number, facts: undefined });
  }

  #storeMarks(): void {
    this.marks?.store(this.plan.marks);
    this.#shareMarks();
  }

  #shareMarks(): void {
    const marks = this.plan.extensibleMarks;
    if (marks === this.#sharedMarks) return;
    this.#sharedMarks = marks;
    this.#tellThread();
  }

  #tellThread(): void {
    if (this.#handlers === undefined) return;
    const { engine, memberId, limits, skips } = this.#options;
    const { directory } = engine;
    const marks = this.#sharedMarks;
    const facts = {
      ...this.#host,
      memberId,
      handlers: this.#handlers.handlerPaths,
      cpuMsMax: limits.member.handlerCpuMsMax,
      electionTimeoutMs: engine.electionTimeoutMs,
      isSingleMember: engine.isSingleMember === true,
      givenSkips: skips,
      answeredIndex: this.#plan?.answered.index ?? 0,
      marking: directory === undefined || marks === undefined ? undefined : { directory, marks },
    };
    watchdogThread().post({ type: "member", member: this.number, facts });
  }
}
