import type { Call } from "../../../runtime/protocol/client/call.ts";
import type { RequestError, SessionError } from "../../../runtime/protocol/shared/errors.ts";
import { check } from "../violation.ts";
import type { QueryMessage } from "./generated/messages.ts";
import type { ServiceOracle } from "./oracle.ts";
import { answerAt } from "./watcher.ts";

/** A command or a query that waits for its answer. */
export interface OpenCall {
  readonly call: Call;
  readonly query?: { readonly message: QueryMessage; readonly owner: string; readonly indexMin: number };
  /** The sessions in which it was sent, oldest first. */
  readonly sessionIds: Set<string>;
}

/** Checks what callers are told against the log. */
export class CallChecks {
  readonly #oracle: ServiceOracle;
  readonly #notApplied: OpenCall[] = [];

  constructor(oracle: ServiceOracle) {
    this.#oracle = oracle;
  }

  resolved(open: OpenCall, bytes: Uint8Array, firstIndex: number | undefined): void {
    const result = Buffer.from(bytes).toString("hex");
    if (open.query === undefined) {
      this.#answered(open, { result, firstIndex });
      return;
    }
    const { message, owner, indexMin } = open.query;
    let index = this.#oracle.replicated.appliedIndex;
    while (index >= indexMin && answerAt(this.#oracle, index, message, owner) !== result) index -= 1;
    check(index >= indexMin, "linearizable", () => `no state since entry ${indexMin} gives "${owner}" ${result}`);
  }

  /** `renews`: whether the client renews its sessions. */
  rejected(open: OpenCall, { code, outcome }: RequestError | SessionError, renews: boolean): void {
    const isKeyed = open.call.extras?.idempotencyKey !== undefined;
    check(!(isKeyed && renews && code === "ERR_SESSION_EXPIRED"), "idempotency", () => {
      return `call ${open.call.callId} has a key, and ends with its session`;
    });
    if (code === "ERR_INVALID_REQUEST" || code.startsWith("ERR_IDEMPOTENCY")) this.#answered(open, { code });
    else if (outcome === "not-applied" && open.query === undefined) this.#notApplied.push(open);
  }

  atRest(): void {
    for (const { call, sessionIds } of this.#notApplied) {
      for (const sessionId of sessionIds) {
        const answer = this.#oracle.sessions.get(sessionId)?.answers.get(call.requestId) ?? {};
        check(
          !("result" in answer),
          "honest outcome",
          () => `call ${call.callId}, said not to be applied, was applied`,
        );
      }
    }
  }

  #answered({ call, sessionIds }: OpenCall, answer: object): void {
    const right = this.#oracle.sessions.get([...sessionIds].at(-1) ?? "")?.answers.get(call.requestId);
    const guarantee = call.extras?.idempotencyKey === undefined ? "honest outcome" : "idempotency";
    check(JSON.stringify(answer) === JSON.stringify(right), guarantee, () => {
      return `call ${call.callId} ends with ${JSON.stringify(answer)}, and the log says ${JSON.stringify(right)}`;
    });
  }
}
