import type { ServiceRecord } from "../../../generated/log/messages.ts";
import { EngineError, UnavailableError } from "../../engine/consensus.ts";
import { type Migrator, migratorOf, type VersionChange } from "../../protocol/replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../../protocol/replicated/replicated-state.ts";
import type { LeaderLimits } from "../../protocol/server/limit-rules.ts";
import {
  pauseAfter,
  type Refusal,
  refusalOfStart,
  refusalOfVersion,
  TRIAL_BEGINS,
} from "../../protocol/server/version-trial.ts";
import { textOfThrown } from "../../shell/harmless.ts";
import type { CheckedServerOptions } from "../options.ts";
import type { MemberState } from "../snapshot.ts";

/** What `VersionChanges` needs of its server. */
export interface ChangingServer {
  readonly options: Pick<CheckedServerOptions, "engine" | "onReport">;
  readonly state: MemberState;
  readonly limits: LeaderLimits;
  /** The time of the next entry. */
  unixMs(): number;
  /** Runs a step during which no entry with records of sessions, and no deadline, is proposed. */
  alone<Result>(step: () => Promise<Result>): Promise<Result>;
  /** Adds an entry without records of sessions. Resolves with its index when it is applied. */
  commit(service: readonly ServiceRecord[]): Promise<number>;
}

/** Tries each change of version before a leader proposes it, and follows it until all rows are written anew. */
export class VersionChanges {
  readonly #server: ChangingServer;
  readonly #migrator: Migrator | undefined;
  #isChecked = false;
  /** Whether the engine has been told to expect a pause of the leader. */
  #isPaused = false;
  /** The last error of the state machine's `versionChanged`. */
  #thrown: { readonly index: number | undefined; readonly error: unknown } | undefined;
  /** The calls of `rewritten` that wait until all rows are written anew. */
  #waiting: { resolve(): void; reject(error: Error): void }[] = [];
  #completion: { readonly version: number; readonly problems: Promise<readonly string[]> } | undefined;

  constructor(server: ChangingServer) {
    this.#server = server;
    this.#migrator = migratorOf(server.state.stateMachine);
  }

  /** The error for code that cannot read what the store keeps. Only the first call looks. */
  checkStart(): EngineError | undefined {
    const { replicated, versions } = this.#server.state;
    // The trial of the change that must follow finds the same, and lets `versionChanged` mend it first.
    if (this.#isChecked || replicated.service.version < versions.oldestVersion) return undefined;
    this.#isChecked = true;
    const refusal = this.#migrator && refusalOfStart(this.#migrator, replicated, this.#server.unixMs());
    return refusal && errorOf(refusal);
  }

  /** Resolves with the entry at which the version begins. Rejects with `EngineError`, and changes nothing, if its trial fails. */
  async begin(change: VersionChange): Promise<number> {
    const { options, state, limits, unixMs, alone, commit } = this.#server;
    const { replicated } = state;
    const isChange = () => replicated.appliedIndex > 0 && replicated.service.version !== change.to;
    const propose = () => commit([{ type: "Version", version: change.to }]);
    if (this.#migrator === undefined) return propose();
    const trial = await this.#migrator.beginTrial(change);
    return alone(async () => {
      await options.engine.readBarrier();
      this.#completion = undefined;
      if (!isChange()) return propose();
      const announces = options.engine.expectPause !== undefined && options.engine.notes !== undefined;
      if (announces) await commit(TRIAL_BEGINS);
      try {
        const refusal = refusalOfVersion(trial, { replicated, limits }, change.to, unixMs());
        if (refusal !== undefined) throw errorOf(refusal);
        return await propose();
      } finally {
        // Any further entry ends the pause.
        if (announces) await commit([]).catch(() => {});
      }
    });
  }

  /** Resolves when the change at this entry is complete. Rejects with `EngineError` if a part of it has failed. */
  async complete(index: number): Promise<void> {
    const { version } = this.#server.state.replicated.service;
    const thrown = this.#thrown?.index === index ? this.#thrown : undefined;
    const problems = thrown ? [`versionChanged has thrown: ${textOfThrown(thrown.error)}`] : await this.#problems();
    if (problems.length === 0) return;
    const text = `version ${version} is in force, but its change is not complete: ${problems.join(". Also, ")}`;
    throw errorOf({ text, cause: thrown?.error });
  }

  /** Reports the end of the present change, without waiting for it. The next leader does that if this one does not last. */
  watch(): void {
    this.#problems().catch(() => {});
  }

  /** Reports what a new leader finds: a change that is under way or has left rows behind, and a version that waits. */
  led(): void {
    const { replicated, versions } = this.#server.state;
    const { version } = replicated.service;
    const { onReport } = this.#server.options;
    if (replicated.appliedIndex === 0) return;
    if (version < versions.version) onReport({ type: "upgradePending", version, newestVersion: versions.version });
    if (replicated.isRewriting) this.watch();
    else void this.#migrator?.leftBehind(version).then((problems) => this.#reportIncomplete(version, problems));
  }

  /** Waits for the end of the rewriting, reports it once, and resolves with what it has left behind. */
  #problems(): Promise<readonly string[]> {
    const { version } = this.#server.state.replicated.service;
    if (this.#completion?.version !== version) this.#completion = { version, problems: this.#follow(version) };
    return this.#completion.problems;
  }

  /** Resolves when no rows are being written anew. */
  async rewritten(): Promise<void> {
    if (this.#server.state.replicated.isRewriting)
      await new Promise<void>((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  /** `isPast`: whether a start applies the entry again. */
  applied(entry: AppliedEntry, effects: readonly StateEffect[], isPast: boolean): void {
    const { options, state } = this.#server;
    if (this.#waiting.length > 0 && !state.replicated.isRewriting)
      for (const { resolve } of this.#waiting.splice(0)) resolve();
    if (entry.service === undefined && !this.#isPaused) return;
    const pauseMs =
      this.#migrator === undefined || isPast ? 0 : pauseAfter(entry, state.replicated, this.#migrator, this.#isPaused);
    if (pauseMs > 0 || this.#isPaused) options.engine.expectPause?.(pauseMs);
    this.#isPaused = pauseMs > 0;
    for (const effect of effects) {
      if (effect.type === "stateMachineError" && effect.event === "versionChanged") {
        this.#thrown = { index: effect.index, error: effect.error };
      }
    }
  }

  /** Called when this member no longer leads, or stops. */
  rest(): void {
    this.#completion = undefined;
    for (const { reject } of this.#waiting.splice(0)) {
      reject(new UnavailableError("this member has stopped leading while rows are written anew; ask the next leader"));
    }
  }

  async #follow(version: number): Promise<readonly string[]> {
    if (this.#migrator === undefined) return [];
    await this.rewritten();
    const problems = await this.#migrator.leftBehind(version);
    if (problems.length === 0) this.#server.options.onReport({ type: "versionComplete", version });
    this.#reportIncomplete(version, problems);
    return problems;
  }

  #reportIncomplete(version: number, problems: readonly string[]): void {
    if (problems.length === 0) return;
    this.#server.options.onReport({ type: "versionIncomplete", version, problem: problems.join(". Also, ") });
  }
}

function errorOf({ text, cause }: Refusal): EngineError {
  return new EngineError("ERR_STATE_MACHINE_VERSION", text, cause === undefined ? undefined : { cause });
}
