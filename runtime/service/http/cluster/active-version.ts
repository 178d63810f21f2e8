import { setTimeout as delay } from "node:timers/promises";
import { isRequestError } from "../../../protocol/shared/errors.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import type { Caller } from "../callers/callers.ts";
import type { CheckedHttpApiOptions } from "../options.ts";
import { Problem, unknownVersion, versionChanged } from "../problem.ts";
import type { CatchUp } from "./catch-up.ts";
import type { ClusterLink } from "./cluster-link.ts";

/** Says which version of the schema is active, as far as this member has applied the log. */
export class ActiveVersion {
  readonly #options: CheckedHttpApiOptions;
  readonly #machine: GatewayRoute["stateMachine"] & { schemaVersionOf?(machineVersion: number): number };
  readonly #link: ClusterLink;
  readonly #gate: GatewayRoute["gate"];
  readonly #activeVersion: GatewayRoute["activeVersion"];
  readonly #catchUp: CatchUp;

  constructor(
    options: CheckedHttpApiOptions,
    { stateMachine, gate, activeVersion }: GatewayRoute,
    link: ClusterLink,
    catchUp: CatchUp,
  ) {
    this.#gate = gate;
    this.#activeVersion = activeVersion;
    this.#catchUp = catchUp;
    this.#options = options;
    this.#machine = stateMachine;
    this.#link = link;
  }

  /** `undefined` while the member starts. A custom state machine gets the newest version. */
  get known(): number | undefined {
    const { versions } = this.#options.api.definition;
    if (versions.length === 1 || this.#machine.schemaVersionOf === undefined) return versions.at(-1);
    const version = this.#activeVersion();
    const isKnown = version !== undefined && version >= (this.#machine.oldestVersion ?? 1);
    return isKnown ? this.#machine.schemaVersionOf(version) : undefined;
  }

  /**
   * Answers a request that is encoded for the active version. If the request is refused because the active version has
   * changed, it runs again. `isResult`: this member itself refuses a result that the version cannot hold, whereas it
   * passes other messages on. `answer` must reject, and not throw.
   */
  run<Result>(
    caller: Caller,
    answer: (caller: Caller, activeVersion: number) => Promise<Result>,
    isResult = false,
  ): Promise<Result> {
    const activeVersion = this.known;
    if (activeVersion === undefined) return this.learn().then(() => this.run(caller, answer, isResult));
    return answer(caller, activeVersion).catch(async (error) => {
      const isRefused = isRefusal(error) || (isResult && error instanceof Problem && error.status === 400);
      if (!isRefused || !(await this.#hasChanged(caller, activeVersion))) throw error;
      const { denial, caller: text, version } = this.#gate.enter(caller.client, caller.proven);
      // The next request is refused when it is admitted.
      if (denial !== undefined) throw versionChanged();
      return answer({ ...caller, caller: text, version }, this.known ?? (await this.learn()));
    });
  }

  /**
   * Whether a request may have been refused only because it was encoded for a version that is no longer active. Rejects with a
   * `Problem` that tells the caller to try again, if this member cannot find out.
   */
  async explains(error: unknown, caller: Caller, activeVersion: number): Promise<boolean> {
    return isRefusal(error) && (await this.#hasChanged(caller, activeVersion));
  }

  async #hasChanged({ version }: Caller, activeVersion: number): Promise<boolean> {
    const { oldestVersion, version: newest } = this.#machine;
    if (oldestVersion === newest || this.#machine.schemaVersionOf === undefined) return false;
    await this.#catchUp.hasAdvanced();
    return (
      this.known !== activeVersion ||
      (version !== undefined && this.#machine.schemaVersionOf(version) !== activeVersion)
    );
  }

  /** Rejects with a `Problem` that tells the caller to try again, if the version does not become known in time. */
  async learn(): Promise<number> {
    const endsAt = performance.now() + this.#link.timeoutMs;
    // The session is the first entry of a new store, which decides the version.
    await this.#link.gateway();
    for (;;) {
      const { known } = this;
      if (known !== undefined) return known;
      if (performance.now() >= endsAt || this.#options.server.status().phase === "stopped") throw unknownVersion();
      await delay(CHECK_EVERY_MS);
    }
  }
}

/** Whether the cluster has refused a request. The caller would not retry after such an error. */
function isRefusal(error: unknown): boolean {
  if (!isRequestError(error) || error.outcome !== "not-applied" || error.cause === "Migrating") return false;
  // A handler that has exceeded its budget, or did not end, must not run again.
  if (error.refusal?.kind === "HandlerFault") return false;
  return error.code === "ERR_INVALID_REQUEST" || error.code === "ERR_FORBIDDEN";
}

const CHECK_EVERY_MS = 20;
