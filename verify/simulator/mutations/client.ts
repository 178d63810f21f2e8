import type { Mutation } from "../mutations.ts";

/** Planted bugs in `runtime/protocol/client`. */
export const clientMutations: readonly Mutation[] = [
  {
    name: "outcome-guessed",
    doc: "a command without an answer is reported as not applied",
    file: "client/call.ts",
    original: 'return call.inDoubt > 0 && call.type === "submit" ? "unknown" : "not-applied";',
    mutated: 'return "not-applied";',
  },
  {
    name: "server-request-twice",
    doc: "a client accepts a repeated server request twice",
    file: "client/server-request-inbox.ts",
    original: "if (requestId !== this.#deliveredId + 1 || ",
    mutated: "if (requestId > this.#deliveredId + 1 || ",
  },
  {
    name: "not-sent-again",
    doc: "unanswered requests are not sent again on a new connection",
    file: "client/client-calls.ts",
    original: "this.#order.restart(this.#pending.lowestPendingRequestId);",
    mutated: "this.#order.restart(this.#pending.nextRequestId);",
  },
  {
    name: "request-ids-not-reserved",
    seed: 10,
    doc: "a process that continues a session reuses request ids of the previous process",
    file: "client/request-id-reserve.ts",
    original: "    return this.#savingBefore;\n",
    mutated: "    return nextRequestId;\n",
  },
  {
    name: "impatient-requests",
    doc: "a client repeats a temporarily refused request at once",
    file: "client/client-calls.ts",
    original: "Math.max(reason.retryAfter, this.#options.limits.backoffMinMs)",
    mutated: "this.#options.limits.backoffMinMs",
  },
  {
    name: "impatient-handshakes",
    seed: 74,
    doc: "a client reconnects before the time that the server has set",
    file: "client/client-session.ts",
    original: "this.#route.delays(retryAfterMs,",
    mutated: "this.#route.delays(0 * retryAfterMs,",
  },
  {
    name: "commands-not-copied",
    doc: "a waiting command is kept in the caller's own buffer",
    file: "shared/own-bytes.ts",
    original: "const { length } = given;",
    mutated: "const { length } = given;\n  if (length > 0) return given;",
  },
];
