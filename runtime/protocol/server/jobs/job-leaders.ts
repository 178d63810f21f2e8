import type { LogRecord } from "../../../../generated/log/messages.ts";
import { hasLeaderScheduling } from "../../replicated/format-features.ts";
import type { StateEffect } from "../../replicated/state-effect.ts";
import { OldDispatcher } from "../old-formats/old-dispatcher.ts";
import { Dispatcher } from "./dispatcher.ts";
import type { JobLeader, JobParts } from "./job-leader.ts";

/** Chooses the job dispatcher by the format of the log. No other file imports the one for old formats. */
export class JobLeaders {
  /** Set unless this member leads in format 3. */
  old: OldDispatcher | undefined;
  /** Set while this member leads in format 3. */
  dispatcher: Dispatcher | undefined;
  readonly #parts: JobParts;

  constructor(parts: JobParts) {
    this.#parts = parts;
    this.old = new OldDispatcher(parts);
  }

  get present(): JobLeader {
    return (this.dispatcher ?? this.old) as JobLeader;
  }

  /** A member that does not lead has the old dispatcher, which then does nothing. */
  stop(): void {
    this.old?.stop();
    this.dispatcher = undefined;
    this.old ??= new OldDispatcher(this.#parts);
  }

  start(now: number): void {
    this.dispatcher = this.#isLeaderScheduling() ? new Dispatcher(this.#parts) : undefined;
    this.old = this.#isLeaderScheduling() ? undefined : new OldDispatcher(this.#parts);
    this.present.start(now);
  }

  /**
   * Call this before the effects of an entry. It is needed because a new store gets its format only after its leader has
   * started.
   */
  applying(effects: readonly StateEffect[], now: number): void {
    if (this.#isLeaderScheduling() !== (this.dispatcher !== undefined)) this.start(now);
    this.old?.applying(effects, now);
  }

  /** See `ServerEndpoint.holdsDeadlines`. Format 3 has no job timeouts among its deadlines, and so never holds them. */
  holdsDeadlines(now: number, records: readonly LogRecord[], isLeader: boolean, hasStalled: boolean): boolean {
    const { old } = this;
    if (old === undefined || this.#isLeaderScheduling()) return false;
    // A member also writes entries before it serves, and after it has redirected its clients. No worker can report
    // then.
    const holds = isLeader ? old.holdsDeadlines(now, hasStalled) : old.hasOverdueAttempt;
    return holds && (!records.some(({ type }) => type === "Commands") || !old.hasDueTimer);
  }

  #isLeaderScheduling(): boolean {
    return hasLeaderScheduling(this.#parts.replicated.service.format);
  }
}
