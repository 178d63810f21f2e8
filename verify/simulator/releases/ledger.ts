import type { MachineVersions } from "../../../runtime/protocol/replicated/machine-versions.ts";
import { MIGRATOR, type Migrator } from "../../../runtime/protocol/replicated/migrator.ts";
import type { ApplyContext, CommandContext, StateMachine } from "../../../runtime/protocol/replicated/state-machine.ts";
import { emptyTask } from "../../shared/batched-migrations.ts";
import { check, Violation } from "../violation.ts";
import { type Facts, type LedgerState, lostIds } from "./store.ts";

/** One release of the application. */
export interface Code extends MachineVersions {
  /** How this release diverges from all others for some commands, without a new version. */
  readonly flaw: Flaw | undefined;
  /** The text of its refusals. It varies, as the texts of errors do between versions of Node. */
  readonly refusal: string;
  readonly formatMax: 5 | 6;
}

export const flaws = ["result", "payload", "recipient", "refusal", "work", "cancel", "migration"] as const;
type Flaw = (typeof flaws)[number];

/** A command that lists the steps which the application must take, in order. */
export interface LedgerCommand {
  readonly number: number;
  readonly steps: readonly ("send" | "add" | "cancel" | "use the last context")[];
  readonly recipient: string;
  readonly isRefused: boolean;
}

/** What the calls of one entry have done, as the application saw it. */
export interface EntryEffects {
  /** Everything that a digest must cover, as texts. */
  readonly outcomes: string[];
  /** The server requests that must be stored, as recipient and payload. */
  readonly sends: (readonly [string, string])[];
  violation: Violation | undefined;
}

/** The job type, which is the capability of sessions that take jobs. */
export const WORKER = "job";

/**
 * The application of a world of releases. It sends server requests, and adds and cancels jobs, as its commands say, and
 * records what it did. It checks each context against what the log says about the entry.
 */
export class Ledger implements StateMachine {
  state: LedgerState = { total: 0, lastId: 0, lastWorkId: 0, workIds: [] };
  readonly #code: Code;
  #facts!: Facts;
  #entryEffects!: EntryEffects;
  #lastContext: ApplyContext | undefined;

  constructor(code: Code) {
    this.#code = code;
    Object.assign(this, { [MIGRATOR]: emptyMigrator(code) });
  }

  /** Begins an entry. The result is filled while the entry is applied. */
  begin(facts: Facts): EntryEffects {
    this.#facts = facts;
    this.#entryEffects = { outcomes: [], sends: [], violation: undefined };
    return this.#entryEffects;
  }

  apply(payload: Uint8Array, context: CommandContext): Uint8Array {
    const command: LedgerCommand = JSON.parse(Buffer.from(payload).toString());
    const flaw = command.number % 3 === 0 ? this.#code.flaw : undefined;
    const { outcomes, sends } = this.#entryEffects;
    this.#called(context);
    const before = { state: this.state, outcomes: outcomes.length, sends: sends.length };
    for (const step of command.steps) this.#noting(() => this.#do(step, command, flaw, context));
    this.#lastContext = context;
    if (command.isRefused || flaw === "refusal") {
      this.state = before.state;
      outcomes.length = before.outcomes;
      sends.length = before.sends;
      outcomes.push("refused");
      throw new Error(this.#code.refusal);
    }
    this.state = { ...this.state, total: this.state.total + command.number * context.version };
    const result = `${this.state.total} ${context.id}${flaw === "result" ? "!" : ""}`;
    outcomes.push(`result ${result}`);
    return Buffer.from(result);
  }

  sessionCreated(_session: unknown, context: ApplyContext): void {
    this.#called(context);
  }

  sessionEnded({ sessionId }: { readonly sessionId: string }, reason: string, context: ApplyContext): void {
    if (reason === "TooManyUnread") this.#entryEffects.outcomes.push(`${sessionId} overflows`);
    this.#called(context);
  }

  /** A migration adds a job, as a command can. */
  versionChanged(from: number, context: ApplyContext): void {
    this.#called(context);
    if (this.#code.flaw === "migration") throw new Error("the migration fails");
    this.#noting(() => this.#add(`from ${from}`, context));
  }

  query(): Uint8Array {
    return new Uint8Array();
  }

  /** Not used, because members copy `state`. */
  snapshot(): Uint8Array[] {
    return [];
  }

  /** Not used, because members copy `state`. */
  async restore(): Promise<void> {}

  #called({ id, index, version }: ApplyContext): void {
    const { oldestVersion, version: newest } = this.#code;
    const { lastId } = this.state;
    this.state = { ...this.state, lastId: id };
    this.#noting(() => {
      check(version === this.#facts.version && version >= oldestVersion && version <= newest, "active version", () => {
        return `code of ${oldestVersion} to ${newest} is called in version ${version}; entry ${index} has ${this.#facts.version}`;
      });
      const floor = Math.max(lastId, lostIds(this.#facts).lastId);
      check(id > floor, "unique ids", () => `a call of entry ${index} has the id ${id}, after ${floor}`);
      check(!this.#facts.isRetired, "retired", () => `entry ${index} reaches the state machine after the move`);
    });
  }

  #do(
    step: LedgerCommand["steps"][number],
    command: LedgerCommand,
    flaw: Flaw | undefined,
    context: CommandContext,
  ): void {
    const { outcomes, sends } = this.#entryEffects;
    if (step === "send") {
      const recipient = flaw === "recipient" ? context.session.sessionId : command.recipient;
      const text = `news ${command.number}${flaw === "payload" ? "!" : ""}`;
      if (!context.send(recipient, Buffer.from(text))) return;
      sends.push([recipient, text]);
      outcomes.push(`${text} to ${recipient}`);
    } else if (step === "add") {
      this.#add(`${command.number}${flaw === "work" ? "!" : ""}`, context);
    } else if (step === "cancel") {
      const workId = this.state.workIds.at(flaw === "cancel" ? -1 : 0);
      if (workId === undefined) return;
      check(context.work.cancel(workId), "changes kept", () => `job ${workId} is gone before its end`);
      this.state = { ...this.state, workIds: this.state.workIds.filter((each) => each !== workId) };
      outcomes.push(`end of ${workId}`);
    } else if (this.#lastContext !== undefined) {
      check(!works(this.#lastContext), "changes kept", () => "the context of an earlier call still works");
    }
  }

  #add(text: string, { work }: ApplyContext): void {
    const workId = work.add(WORKER, () => Buffer.from(`work ${text}`));
    if (workId === undefined) return;
    const floor = Math.max(this.state.lastWorkId, lostIds(this.#facts).lastWorkId);
    check(workId > floor, "unique ids", () => `a new job has the id ${workId}, after ${floor}`);
    this.state = { ...this.state, lastWorkId: workId, workIds: [...this.state.workIds, workId] };
    this.#entryEffects.outcomes.push(`work ${text}`);
  }

  /** Runs `act` and saves its error, because the replicated state would treat a thrown violation as a refusal. */
  #noting(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#entryEffects.violation ??=
        error instanceof Violation ? error : new Violation("no internal error", String(error));
    }
  }
}

/** A migrator without rows. The leader's build fails if its code has a flaw in its migration. */
function emptyMigrator({ flaw }: Code): Partial<Migrator> {
  return {
    follow() {},
    handlersIn: () => [],
    rowBytes: 0,
    unreadable: () => [],
    transcoding: () => undefined,
    runsCode: () => true,
    needsBuild: () => false,
    build: ({ checks }) => ({
      task: emptyTask(checks !== undefined && flaw === "migration" ? ["the migration throws"] : []),
      steps: [],
      progress: { doneRows: 0, totalRows: 0 },
      activate() {},
      release() {},
    }),
  };
}

function works(context: ApplyContext): boolean {
  try {
    context.send("nobody", new Uint8Array());
    return true;
  } catch {
    return false;
  }
}
