import type { Mutation } from "./mutation.ts";

const bugs: readonly Mutation[] = [
  {
    name: "disk-error-answered",
    doc: "a member sends what it has computed from a failed read",
    file: "member/member-core.ts",
    original: "afterFault(member.take(), stateFault.error)",
    mutated: "member.take()",
  },
  {
    name: "stale-cached-row",
    doc: "the cache keeps a row that was replaced",
    file: "../storage/state/layers/stored-tree.ts",
    original: "this.#old.delete(key);",
    mutated: "",
  },
  {
    name: "checkpoint-lacks-changes",
    doc: "a checkpoint lacks the changes that are still in the heap",
    file: "../storage/state/state-store.ts",
    original: 'this.#freeze();\n    this.#queue.push("checkpoint");',
    mutated: 'this.#queue.push("checkpoint");',
  },
  {
    name: "copy-not-released",
    doc: "the draft of a new version keeps its scratch stores",
    file: "../service/machine/build/draft.ts",
    original: "this.database.release();",
    mutated: "",
  },
];

export const diskMutations: readonly Mutation[] = bugs.map((bug) => ({ ...bug, world: "disk" }));
