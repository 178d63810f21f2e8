import { attemptOver } from "../protocol/client/extension-calls.ts";
import type { GatewayRoute } from "../server/member/gateway-listener.ts";
import type { CatchUp } from "./catch-up.ts";
import { Problem } from "./problem.ts";

/**
 * Sees to it that a report is about a job of the kind that its route names, because its sender was admitted for that kind. The
 * message `FinishWork` has no field for the kind, so this member looks the job up in its own state.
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
    // Only `authorize` tells kinds apart here alone: the leader asks the service's rules, and `workers` holds for all kinds.
    const kind = kindOf(workId) ?? (authorize === undefined ? named : await this.#kindAtLeader(workId));
    if (kind === undefined) throw attemptOver();
    if (kind !== named) throw new Problem(403, "ERR_FORBIDDEN", `job ${workId} is not of the type ${named}`);
  }

  /** This member may lag behind the one that has given the job out. */
  async #kindAtLeader(workId: number): Promise<string | undefined> {
    await this.#catchUp.hasAdvanced();
    return this.#route.kindOf(workId);
  }
}
