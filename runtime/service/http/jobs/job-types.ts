import { attemptOver } from "../../../protocol/client/extension-calls.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import type { CatchUp } from "../cluster/catch-up.ts";
import { Problem } from "../problem.ts";

/**
 * Ensures that a report is about a job of the type that its route names, because its sender was admitted only for that
 * type. The message `FinishWork` has no field for the type, so this member looks the job up in its own state.
 */
export class JobTypes {
  readonly #route: GatewayRoute;
  readonly #catchUp: CatchUp;

  constructor(route: GatewayRoute, catchUp: CatchUp) {
    this.#route = route;
    this.#catchUp = catchUp;
  }

  /** Rejects with the error for the worker if the report must not be passed on. */
  async check(workId: number, named: string): Promise<void> {
    const { kindOf, authorize } = this.#route;
    // Only `authorize` needs this member to check the job type: the leader applies the service's rules itself, and
    // `workers` applies to all types.
    const kind = kindOf(workId) ?? (authorize === undefined ? named : await this.#kindAtLeader(workId));
    if (kind === undefined) throw attemptOver();
    if (kind !== named) throw new Problem(403, "ERR_FORBIDDEN", `job ${workId} is not of the type ${named}`);
  }

  /** Asks the leader for the job's type, because this member may lag behind the one that handed out the job. */
  async #kindAtLeader(workId: number): Promise<string | undefined> {
    await this.#catchUp.hasAdvanced();
    return this.#route.kindOf(workId);
  }
}
