/**
 * A service changes its version by building the new state beside the present one. The record `Version` has all inputs of
 * that build which the state lacks, so every member and every replay builds the same state.
 *
 * The leader builds before it proposes the record, and only it checks the result. Other members build when the record
 * arrives. A shell runs a build in slices of time; whatever it has left is done at once when the entry is applied.
 */
import type { BuildInputs, ServiceRecord } from "../../../generated/log/messages.ts";
import { gapToClock } from "./clock-ids.ts";
import { ChangeCollector } from "./entry-changes.ts";
import { hasCommonRules } from "./format-features.ts";
import { type CallParts, MachineCalls } from "./machine-calls.ts";
import { type BuildChecks, type BuildProgress, type Migrator, migratorOf, type StateBuild } from "./migrator.ts";
import type { ServiceState } from "./service-state.ts";
import type { ApplyContext } from "./state-machine.ts";
import type { MigrationStep } from "./system-port.ts";

type Parts = Omit<CallParts, "entry" | "changes">;

/** The one build that a member has at a time. */
export class VersionBuilds {
  readonly #parts: Parts;
  #present: VersionBuild | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The time of the build whose code is running now. */
  get runningUnixMs(): number | undefined {
    return this.#present?.runningUnixMs;
  }

  begin(to: number, inputs: BuildInputs, checks?: BuildChecks): VersionBuild {
    this.discard();
    this.#present = new VersionBuild(this.#parts, to, inputs, checks);
    return this.#present;
  }

  /** The build that an entry with these records switches to, if any. */
  forRecords(records: readonly ServiceRecord[] | undefined): VersionBuild | undefined {
    const record = records?.find((record) => record.type === "Version");
    if (record?.build === undefined) return undefined;
    const present = this.#present;
    return present?.isFor(record.version, record.build) ? present : this.begin(record.version, record.build);
  }

  discard(): void {
    this.#present?.discard();
    this.#present = undefined;
  }
}

/** Builds the state of one version. Nothing takes effect before `activate`. */
export class VersionBuild {
  readonly from: number;
  readonly to: number;
  /** Why the version cannot be activated. It is final once `advance` has returned true. */
  problem: { readonly text: string; readonly cause?: unknown } | undefined;
  /** Set during `advance`. */
  runningUnixMs: number | undefined;
  readonly #parts: Parts;
  readonly #inputs: BuildInputs;
  readonly #start: Pick<ServiceState, "lastId" | "limits"> & { readonly lastWorkId: number };
  readonly #ids: ServiceState;
  readonly #calls: MachineCalls;
  readonly #state: StateBuild;
  #isOver = false;
  #isDiscarded = false;

  constructor(parts: Parts, to: number, inputs: BuildInputs, checks: BuildChecks | undefined) {
    const { service, jobs, machine } = parts;
    this.from = service.version;
    this.to = to;
    this.#parts = parts;
    this.#inputs = { ...inputs, seed: new Uint8Array(inputs.seed) };
    this.#start = { lastId: service.lastId, limits: service.limits, lastWorkId: jobs.lastWorkId };
    this.#ids = this.#newIds();
    this.#calls = this.#newCalls(this.#ids);
    this.#state = (migratorOf(machine) as Migrator).build({
      from: this.from,
      to,
      context: contextOf(this.#calls),
      trialContext: () => contextOf(this.#newCalls(this.#newIds())),
      checks,
    });
  }

  get steps(): readonly MigrationStep[] {
    return this.#state.steps;
  }

  get progress(): BuildProgress {
    return this.#state.progress;
  }

  /** Whether the state is still the one from which this build began. Each call of a handler takes an id. */
  get isCurrent(): boolean {
    const { service, jobs } = this.#parts;
    const { lastId, lastWorkId, limits } = this.#start;
    const hasSameIds = service.lastId === lastId && jobs.lastWorkId === lastWorkId;
    return !this.#isDiscarded && hasSameIds && service.limits === limits && service.version === this.from;
  }

  isFor(to: number, { at, index, seed }: BuildInputs): boolean {
    const own = this.#inputs;
    const hasSameSeed = own.seed.every((byte, position) => byte === seed[position]);
    return this.isCurrent && this.to === to && own.at === at && own.index === index && hasSameSeed;
  }

  /** Handles a few rows. Returns whether the build is over. */
  advance(): boolean {
    if (this.#isOver) return true;
    this.runningUnixMs = this.#inputs.at;
    try {
      const next = this.#state.task.next();
      if (next.done !== true) return false;
      if (next.value.length > 0) this.problem = { text: next.value.join(". Also, ") };
    } catch (error) {
      const { message, cause } = error as Error;
      this.problem = { text: message, cause: cause ?? error };
    } finally {
      this.runningUnixMs = undefined;
    }
    this.#isOver = true;
    return true;
  }

  /** Does the rest at once, and returns the problem. */
  finish(): VersionBuild["problem"] {
    while (!this.advance());
    return this.problem;
  }

  /** Makes the built tables the present ones, and carries out what the handlers have asked for. */
  activate(): void {
    this.#state.activate();
    this.#parts.service.skipIds(this.#ids.lastId - this.#start.lastId);
    this.#calls.commit();
  }

  /** Frees what the build holds. A second call does nothing. */
  discard(): void {
    if (this.#isDiscarded) return;
    if (!this.#isOver) this.problem = { text: "the state has changed meanwhile: try again" };
    this.#isDiscarded = true;
    this.#isOver = true;
    this.#state.task.return([]);
    this.#state.release();
  }

  #newIds(): ServiceState {
    const { service } = this.#parts;
    const ids = service.forBuild(this.to);
    const { at } = this.#inputs;
    // A trial before the log has the newest format must notice a field that is too small for that format's ids.
    if (!hasCommonRules(service.format))
      ids.skipIds(gapToClock(ids.lastId, { epoch: 0, wallUnixMs: at, previousUnixMs: at }));
    return ids;
  }

  #newCalls(service: ServiceState): MachineCalls {
    const { at, index, seed } = this.#inputs;
    // The old and the new rows exist side by side, so the leader checks only the final size of the tables.
    const limits = Object.create(this.#parts.limits, { tablesBytesMax: { value: Number.POSITIVE_INFINITY } });
    const entry = { index, atUnixMs: at, seed, effects: [] };
    return new MachineCalls({ ...this.#parts, service, limits, entry, changes: new ChangeCollector() });
  }
}

/** Watches and digests learn of the new state as a whole, at its entry. */
function contextOf(calls: MachineCalls): ApplyContext {
  return { ...calls.beginEvent(), changed() {}, addToDigest() {} };
}
