import type { Position } from "../../../../generated/protocol/messages.ts";
import type { TakenJob } from "../../../client/gateway.ts";
import { attemptOver } from "../../../protocol/client/extension-calls.ts";
import { hasReached } from "../../../protocol/shared/history.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import type { CatchUp } from "../cluster/catch-up.ts";
import { Problem } from "../problem.ts";

/**
 * A restored store numbers the attempts of its jobs again, and a worker over HTTP has no session that would end at the restore.
 * So each job comes with a receipt, which names an entry of the log. A report with a receipt of another history is refused,
 * and so is one without a receipt, if the job was restored.
 */
export class JobReceipts {
  readonly #route: GatewayRoute;
  readonly #catchUp: CatchUp;

  constructor(route: GatewayRoute, catchUp: CatchUp) {
    this.#route = route;
    this.#catchUp = catchUp;
  }

  of({ seen }: TakenJob): string | undefined {
    return seen && `${seen.epoch}-${seen.index}`;
  }

  /** Rejects with the error for the worker if its attempt may belong to another history of the store. */
  async check(workId: number, receipt: Position | undefined): Promise<void> {
    if (receipt === undefined) {
      if (!this.#route.isRestoredJob(workId)) return;
      const problem = `job ${workId} comes from a restored backup, so its report needs the receipt that came with it`;
      throw new Problem(400, "ERR_BAD_REQUEST", problem, { field: "receipt" });
    }
    if (hasReached(this.#route.history(), receipt)) return;
    await this.#catchUp.hasAdvanced();
    if (!hasReached(this.#route.history(), receipt)) throw attemptOver();
  }
}

/** Reads the optional field `receipt` of a report. Throws a `Problem`. */
export function receiptOf(json: unknown): Position | undefined {
  if (json === undefined || json === null) return undefined;
  const [, epoch, index] = (typeof json === "string" && /^(\d{1,16})-(\d{1,16})$/.exec(json)) || [];
  if (epoch !== undefined) return { epoch: Number(epoch), index: Number(index) };
  throw new Problem(400, "ERR_BAD_REQUEST", "receipt must be the text that came with the job", { field: "receipt" });
}
