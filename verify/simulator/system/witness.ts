import { decodeOrderMessage } from "../../../generated/tables/codec.ts";
import type { OrderMessage } from "../../../generated/tables/messages.ts";
import type { ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import type { AppliedEntry } from "../../../runtime/protocol/replicated/replicated-state.ts";
import {
  type Inspection,
  type JobSummary,
  OPERATOR_SESSION,
} from "../../../runtime/protocol/replicated/system-port.ts";
import { TestMember } from "../../../runtime/service/testing/test-member.ts";
import type { Observer } from "../releases/world.ts";
import { check } from "../violation.ts";
import { EventOrderChecks } from "./event-order-checks.ts";
import type { Receipt } from "./generated/messages.ts";
import { JobChecks } from "./job-checks.ts";
import type { Noted } from "./notes.ts";
import { Office, type Plan } from "./office.ts";
import { RowChecks } from "./row-checks.ts";
import { TimerChecks } from "./timer-checks.ts";

/**
 * A replicated state that never restarts. It applies each entry at once, and gives its handlers' notes to the checks.
 */
export class Witness {
  readonly state: TestMember;
  /** As an operator sees them after the last entry. */
  jobs: readonly JobSummary[] = [];
  readonly #office: Office;
  readonly #observer: Observer;
  readonly #timers = new TimerChecks();
  readonly #jobs = new JobChecks();
  readonly #rows = new RowChecks();
  readonly #order = new EventOrderChecks();
  readonly #sessions = new Set<string>();

  constructor(plan: Plan, limits: ReplicatedLimits, observer: Observer) {
    this.#office = new Office(plan, false);
    this.#observer = observer;
    this.state = new TestMember(this.#office.machine, limits);
  }

  /** Whether nothing is pending but the next times of repeating timers. */
  isSettled(now: number): boolean {
    return this.#timers.isSettled(now) && this.#jobs.isSettled && !this.state.replicated.isRewriting;
  }

  apply(entry: AppliedEntry): void {
    const { replicated, stateMachine } = this.state;
    const { service } = replicated;
    const from = service.version;
    this.#office.notes.length = 0;
    const effects = replicated.applyEntry(entry);
    const inspection = migratorOf(stateMachine)?.inspect(replicated.scheduled) as Inspection;
    const moment = { now: entry.proposedAt, hasSwitched: service.version > 1 || service.format > 5 };
    if (from !== service.version) this.#observer.count(`system: version ${from} to ${service.version}`);
    const asksForUndo = entry.service?.some((record) => record.type === "Version" && record.mode === "Undo");
    if (asksForUndo && from !== service.version) {
      this.#observer.count("system: a migration is called off");
      this.#rows.undoBegan();
    } else if ((from === 3) !== (service.version === 3)) this.#rows.migrationBegan();
    for (const effect of effects) if (effect.type === "attemptEnded") this.#jobs.attemptEnded(effect.workId);
    for (const record of entry.service ?? []) if (record.type === "SkipUsedIds") this.#jobs.skipIds(record.idGap);
    const orders = this.#read(entry);
    const build = entry.service?.find((record) => record.type === "Version")?.build;
    if (build !== undefined && (from === 3) !== (service.version === 3))
      this.#observer.count("system: a migration is built");
    for (const note of this.#noted(inspection, build?.index ?? entry.index, orders.length > 0 ? service.lastId : 0)) {
      this.#observer.note(() => `  ${JSON.stringify(note)}`);
      if (note.type in EVENTS) this.#observer.count(`system: ${note.type} ${note.isKept ? "returns" : "is undone"}`);
      this.#order.follow(note);
      this.#timers.follow(note, moment);
      this.#jobs.follow(note, moment);
      this.#rows.follow(note);
    }
    // Admin commands can be handled last: deadlines fire before the records of their entry, and an admin command causes
    // no note that depends on it.
    for (const order of orders) this.#obey(order, moment.now);
    const timers = [...inspection.timers()];
    this.jobs = [...inspection.jobs()];
    const isUnused = [...timers, ...this.jobs].every(({ state }) => state !== "failed" && state !== "handled");
    check(moment.hasSwitched || isUnused, "switch", () => "version 1 keeps a failure");
    this.#order.compare(timers, this.jobs, inspection);
    if (this.#order.hasWaiting) this.#observer.count("system: an event waits for a migration");
    this.#timers.compare(timers);
    // The zone's rules change last, because a timer that waited for its zone until this entry used the former rules.
    for (const order of orders) if (order.type === "PutZone" && order.rules) this.#timers.periods = order.rules.periods;
    this.#jobs.compare(this.jobs, replicated.jobPort);
    this.#rows.compare(inspection, service.version, replicated.isRewriting);
  }

  /** Notes the events of sessions, and returns the admin commands. */
  #read({ records }: AppliedEntry): readonly OrderMessage[] {
    return records.flatMap((record) => {
      if (record.type === "CreateSession") {
        this.#sessions.add(record.sessionId);
        this.#timers.owe(record.sessionId, "created");
      } else if (record.type === "CloseSession" && this.#sessions.delete(record.sessionId)) {
        this.#timers.owe(record.sessionId, "ended");
      }
      const isOrder = record.type === "Commands" && record.sessionId === OPERATOR_SESSION;
      return isOrder ? record.payloads.map((payload) => decodeOrderMessage(payload).message) : [];
    });
  }

  /** `orderId` is the id of the call that applied the entry's admin command, or 0. */
  #noted(inspection: Inspection, index: number, orderId: number): readonly Noted[] {
    const [receipt] = inspection.rows("receipts") as Iterable<unknown> as Iterable<Receipt>;
    const kept = new Set(receipt?.index === index ? receipt.notes : []);
    return this.#office.notes.map((note, place) => {
      return { ...note, isKept: kept.has(place), isAdminCommand: note.type === "changed" && note.callId === orderId };
    });
  }

  #obey(order: OrderMessage, now: number): void {
    const outcome = this.state.replicated.lastAdminCommand;
    const changed = outcome !== undefined && "changed" in outcome ? outcome.changed : undefined;
    this.#observer.note(() => `  ${JSON.stringify({ ...order, rules: undefined })} changes ${changed}`);
    this.#observer.count(
      `system: ${order.type === "ChangeJobs" && order.action === "Split" ? "Split" : order.type}${changed === undefined ? " refused" : ""}`,
    );
    // Each admin command of this world names one job or timer. If a refused command has changed something, the
    // comparisons show it.
    if (order.type === "ChangeRows") this.#rows.obey(order.changes, order.onlyNew, changed);
    else if (changed === undefined) return;
    else if (order.type === "ChangeJobs") this.#jobs.obey(order.action, order.workIds[0] ?? 0, changed > 0);
    else if (order.type === "ChangeTimers") this.#timers.obey(order.action, order.names[0] ?? "", changed > 0, now);
  }
}

const EVENTS = { fired: true, session: true, done: true, failed: true, changed: true };
