import type { KeyRecord } from "../../../protocol/replicated/keys/key-records.ts";
import { type StoredMessages, UNKNOWN_VERSION } from "../../../protocol/replicated/migrator.ts";
import { DATE_MS_MAX } from "../../../protocol/shared/limits.ts";
import { inBatches, type SlicedTask } from "../build/sliced-task.ts";
import type { ServiceCode } from "../service-code.ts";
import { shown } from "./findings.ts";
import { ACCEPT_LOSS } from "./row-fit.ts";
import { lossOf, type Rollback } from "./stored-message-checks.ts";

/** Finds the idempotency keys whose answers this code cannot read, or a rollback would change. */
export class KeyChecks {
  readonly #code: ServiceCode;
  readonly #kept: StoredMessages;
  /** The version of the schema that all answers must fit. */
  readonly #target: number | undefined;
  /** When the last key with an answer in a retired version expires. */
  #retiredUntil = 0;
  #losses: { readonly text: string; others: number; until: number } | undefined;

  constructor(code: ServiceCode, kept: StoredMessages, rollback?: Rollback) {
    this.#code = code;
    this.#kept = kept;
    this.#target = rollback?.acceptsLoss ? undefined : rollback?.version;
  }

  *scan(): SlicedTask {
    if (this.#target === undefined && (this.#code.definition.versions[0] === 1 || this.#readSummary())) return;
    yield* inBatches(this.#kept.keys(), (key) => this.#check(key));
  }

  problems(): readonly string[] {
    const { nowUnixMs } = this.#kept;
    const problems: string[] = [];
    if (this.#retiredUntil > nowUnixMs) {
      const until = new Date(Math.min(this.#retiredUntil, DATE_MS_MAX)).toISOString();
      const { shortForm } = this.#code.definition;
      const advice = shortForm ? "run the release before the one that has raised oldest" : "keep that version";
      problems.push(
        `idempotency keys store answers in a version of the schema that this code lacks: ${advice} until ${until}. Each further key of that version moves this time, so let the handlers throw for its callVersion`,
      );
    }
    if (this.#losses !== undefined && this.#losses.until > nowUnixMs) {
      const { text, others } = this.#losses;
      problems.push(others > 0 ? `${text} (and ${others} more)` : text);
    }
    return problems;
  }

  /** Returns false if only the keys themselves can tell their versions. */
  #readSummary(): boolean {
    const { lastExpiries, nowUnixMs } = this.#kept;
    if (lastExpiries === undefined || (lastExpiries.get(UNKNOWN_VERSION) ?? 0) > nowUnixMs) return false;
    for (const [version, expiresAt] of lastExpiries)
      if (!this.#code.definition.versions.includes(version))
        this.#retiredUntil = Math.max(this.#retiredUntil, expiresAt);
    return true;
  }

  #check({ name, result, expiresAt }: KeyRecord): void {
    const { messages, definition } = this.#code;
    if (result === undefined) return;
    if (messages.lacksVersion("result", result)) {
      this.#retiredUntil = Math.max(this.#retiredUntil, expiresAt);
      return;
    }
    const loss = this.#target === undefined ? undefined : lossOf(messages, "result", result, this.#target);
    // In the long form the author has accepted a partial loss, by writing `ignorable` or `olderAs`.
    if (loss === undefined || (loss === "some" && definition.shortForm === undefined)) return;
    if (this.#losses !== undefined) {
      this.#losses.others += 1;
      this.#losses.until = Math.max(this.#losses.until, expiresAt);
      return;
    }
    const problem = `does not fit version ${this.#target} of the schema, so a retry would get ${loss === "all" ? "an error" : "other values"}`;
    const text = `the answer that the idempotency key ${shown(name)} stores ${problem}; ${ACCEPT_LOSS}`;
    this.#losses = { text, others: 0, until: expiresAt };
  }
}
