import type { Mutation } from "./mutation.ts";

const move = { world: "cluster", file: "member/leadership-transfer.ts" } as const;
const query = { world: "cluster", file: "member/local-queries.ts" } as const;

/** Planted bugs in moves of the leadership, and in the queries that a member answers for its own gateway. */
export const clusterMutations: readonly Mutation[] = [
  {
    ...move,
    name: "dead-member-invited",
    doc: "an old note counts as a sign of life",
    original: " || note.index < index",
    mutated: "",
  },
  {
    ...move,
    name: "unable-member-invited",
    doc: "a member that lacks the active version is asked to lead",
    original: "version < note.oldestVersion",
    mutated: "false",
  },
  {
    ...move,
    name: "commands-during-invitation",
    doc: "the log grows while the successor tries to catch up",
    original: "parts.commits.alone(",
    mutated: "(",
  },
  {
    ...move,
    name: "move-without-check",
    doc: "a successor cannot compare the last outcomes",
    original: "yield* leadership.checkAll();",
    mutated: "",
  },
  {
    ...query,
    name: "follower-ignores-barrier",
    doc: "a follower answers after a barrier that has failed or is late",
    original: "hasPassed && this.#isAble",
    mutated: "this.#isAble",
  },
  {
    ...query,
    name: "follower-shares-barrier",
    doc: "a query joins a barrier that began before it",
    original: "#runAll(asked)",
    mutated: "#runAll([...asked, ...this.#waiting.splice(0)])",
  },
  {
    ...query,
    name: "lagging-follower-waits",
    doc: "queries wait for a follower that lags",
    original: 'this.#state === "lagging" || ',
    mutated: "",
  },
  {
    ...query,
    name: "follower-checked-early",
    doc: "a follower answers although an entry before the barrier has made it unable",
    original: "hasPassed && this.#isAble()",
    mutated: "hasPassed",
  },
  {
    ...query,
    name: "retired-follower-answers",
    doc: "a follower answers from a store that the service has left",
    original: "!service.isRetired && ",
    mutated: "",
  },
  {
    ...query,
    name: "unable-follower-answers",
    doc: "a follower answers with code that lacks the active version",
    original: " && !changes.lacksVersion",
    mutated: "",
  },
];
