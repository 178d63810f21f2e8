import type { Mutation } from "./mutation.ts";

/** Planted bugs in `runtime/protocol/replicated`. */
export const replicatedMutations: readonly Mutation[] = [
  {
    name: "dedup-off",
    doc: "a command that comes twice is applied twice",
    file: "replicated/numbered-requests.ts",
    original: "const known = session.lookup(requestId);",
    mutated: 'const known: CommandState = { state: "new" } as CommandState;',
  },
  {
    name: "eviction-off-by-one",
    doc: "the answer to the oldest pending command is forgotten together with older ones",
    file: "replicated/response-cache.ts",
    original: "response.requestId >= requestId) break;",
    mutated: "response.requestId > requestId) break;",
  },
  {
    name: "eviction-off",
    doc: "answers are never forgotten",
    file: "replicated/session.ts",
    original: "    this.#responses?.dropBelow(lowestPendingRequestId);\n",
    mutated: "",
  },
  {
    name: "expiry-not-overtaken",
    doc: "a session expires although a record of its client reached the log first",
    file: "replicated/replicated-state.ts",
    original: "if (session.activeIndex > record.unlessActiveAfter)",
    mutated: "if (session.activeIndex > record.unlessActiveAfter + 1_000_000)",
  },
  {
    name: "snapshot-without-answers",
    doc: "a member that restarts has forgotten which commands were applied",
    file: "replicated/replicated-state.ts",
    original: "session?.remember(",
    mutated: "void (",
  },
  {
    name: "snapshot-without-fingerprints",
    doc: "a member that has loaded a snapshot cannot tell two commands with one id apart",
    file: "replicated/replicated-state.ts",
    original: "failure, firstIndex, fingerprint };",
    mutated: "failure, firstIndex };",
  },
  {
    name: "overflow-keeps-session",
    doc: "a session goes on although it has missed a server request",
    file: "replicated/staged-changes.ts",
    original: "this.#parts.overflowed.add(change.session);",
    mutated: "",
  },
  {
    name: "server-request-skipped",
    doc: "an acknowledgement removes one server request too many",
    file: "replicated/session.ts",
    original: "this.#outbox.splice(0, requestId - first.requestId + 1);",
    mutated: "this.#outbox.splice(0, requestId - first.requestId + 2);",
  },
  {
    name: "snapshot-without-owners",
    doc: "a member that restarts has forgotten the owners of sessions",
    file: "replicated/state-view.ts",
    original: "      owner: session.owner,\n",
    mutated: "",
  },
  {
    name: "snapshot-of-two-moments",
    doc: "a snapshot that is written while commands go on has sessions as they are later",
    file: "replicated/state-view.ts",
    original: "this.#unread.set(session, copyOf(session));",
    mutated: "{}",
  },
  {
    name: "results-not-copied",
    doc: "the result of a command is kept in the state machine's own buffer",
    file: "replicated/result-memory.ts",
    original: "const { length } = result;",
    mutated: "const { length } = result;\n    if (length > 0) return result;",
  },
];
