import type { Edit } from "../shared/mutated-copy.ts";

/** A bug that is planted in a copy of `runtime/storage/engine/etcd`. */
export interface Mutation {
  readonly name: string;
  /** Describes the bug. */
  readonly doc: string;
  readonly edits: readonly Edit[];
}

/** One bug for each mechanism behind a rule of `ConsensusEngine`. */
export const mutations: readonly Mutation[] = [
  {
    name: "term-not-compared",
    doc: "writes of a leader do not depend on its term",
    edits: [
      {
        file: "store/store-transactions.ts",
        original: "return [this.#isStore(storeId), { key: this.keys.leader, modRevision: term }];",
        mutated: "return term < 0 ? [] : [this.#isStore(storeId)];",
      },
    ],
  },
  {
    name: "head-not-compared",
    doc: "an append does not depend on the length of the log",
    edits: [
      {
        file: "store/store-transactions.ts",
        original: "compare: [...guard, { key: keys.head, value: encodeHead(head) }],",
        mutated: "compare: guard,",
      },
    ],
  },
  {
    name: "identity-not-compared",
    doc: "another store is taken for this one",
    edits: [
      {
        file: "core/known-store.ts",
        original: "if (this.storeId !== undefined && view.storeId !== this.storeId) {",
        mutated: "if (this.storeId === '') {",
      },
    ],
  },
  {
    name: "watch-not-verified",
    doc: "what a new stream shows is believed before the store is looked at",
    edits: [
      {
        file: "core/log-watch.ts",
        original: 'if (this.#state === "verified") {\n      this.#pass',
        mutated: "{\n      this.#pass",
      },
    ],
  },
  {
    name: "watch-without-a-load",
    doc: "a watch is followed by one from the present on, and nothing loads what was missed",
    edits: [
      {
        file: "core/log-follower.ts",
        original: "const goal: Goal = { index: view.head ?? 0,",
        mutated: "const goal: Goal = { index: this.#known.committedIndex,",
      },
    ],
  },
  {
    name: "delivered-twice",
    doc: "an entry that comes a second time is given to the application again",
    edits: [
      {
        file: "core/log-follower.ts",
        original: "      if (entry.index <= this.#known.committedIndex) continue;\n",
        mutated: "",
      },
      {
        file: "core/log-follower.ts",
        original: "index === undefined || index <= this.#known.committedIndex ? []",
        mutated: "index === undefined ? []",
      },
    ],
  },
  {
    name: "barrier-shared-in-flight",
    doc: "a read barrier joins the question that is under way",
    edits: [
      {
        file: "core/read-barriers.ts",
        original: "    this.#waiting.push({ barrierId, sinceMs: this.#output.now });",
        mutated:
          "    if (this.#asked !== undefined) (this.#asked as Barrier[]).push({ barrierId, sinceMs: this.#output.now });\n    else this.#waiting.push({ barrierId, sinceMs: this.#output.now });",
      },
    ],
  },
  {
    name: "barrier-without-fence",
    doc: "a read barrier does not depend on the term",
    edits: [
      {
        file: "store/store-transactions.ts",
        original:
          'return { compare: guard, success: kind === "write" ? [this.#deleteNothing(), head] : [head], failure: this.#view };',
        mutated: "return { compare: guard.slice(0, 1), success: [head], failure: this.#view };",
      },
    ],
  },
  {
    name: "barrier-not-awaited",
    doc: "a read barrier is reached before the application has taken what it stands for",
    edits: [
      {
        file: "core/read-barriers.ts",
        original: "for (const barrierId of barrierIds) this.#confirmed.push({ barrierId, index });",
        mutated: "for (const barrierId of barrierIds) this.#confirmed.push({ barrierId, index: Math.min(index, 0) });",
      },
    ],
  },
  {
    name: "invitation-for-all",
    doc: "every member takes an invitation for its own",
    edits: [
      {
        file: "core/leader-election.ts",
        original: "if (memberId === this.#options.memberId) this.#invitedRevision",
        mutated: "this.#invitedRevision",
      },
    ],
  },
  {
    name: "bad-disk-claims",
    doc: "a member with a bad disk claims as early as the others",
    edits: [{ file: "core/leader-election.ts", original: "courtesyMs = hasBadDisk ||", mutated: "courtesyMs =" }],
  },
  {
    name: "invitation-outlives-heartbeat",
    doc: "a member follows an invitation that the leader has withdrawn",
    edits: [
      {
        file: "core/leader-election.ts",
        original: "this.#invitedRevision === heartbeatRevision &&",
        mutated: "this.#invitedRevision !== undefined &&",
      },
    ],
  },
  {
    name: "invitation-never-ends",
    doc: "a leader invites a member for ever",
    edits: [
      {
        file: "core/leader-election.ts",
        original: "else if (invited === undefined) role.invitation = undefined;",
        mutated: "else if (invited === undefined) role.isBeating = false;",
      },
    ],
  },
  {
    name: "follower-trusts-watch",
    doc: "a follower's barrier waits only for the entries that its watch has shown",
    edits: [
      {
        file: "core/etcd-core.ts",
        original: "this.#barriers.add(barrierId);",
        mutated:
          "isFollowing ? this.#barriers.confirmed([barrierId], this.#known.committedIndex) : this.#barriers.add(barrierId);",
      },
    ],
  },
  {
    name: "leads-before-applied",
    doc: "a member claims while its application is behind",
    edits: [
      {
        file: "core/etcd-core.ts",
        original: "this.#follower.isLive && appliedIndex === committedIndex;",
        mutated: "this.#follower.isLive && appliedIndex <= committedIndex;",
      },
    ],
  },
  {
    name: "claims-blindly",
    doc: "a claim does not depend on what the claimant has seen of the log",
    edits: [
      {
        file: "store/store-transactions.ts",
        original: "        { key: head, value: encodeHead(grounds.head) },\n",
        mutated: "",
      },
    ],
  },
  {
    name: "proposed-again-elsewhere",
    doc: "what may have been written is proposed again, in whatever place comes next",
    edits: [
      {
        file: "core/log-appender.ts",
        original: "      if (isOver) this.#doubt(failure.message);\n",
        mutated:
          "      if (this.#options.isLeading(append.term)) {\n        this.#append = undefined;\n        this.#queue.unshift(append.proposal);\n        this.#options.barriers.refuse(append.barrierIds, this.#notLeader());\n      } else if (isOver) this.#doubt(failure.message);\n",
      },
    ],
  },
  {
    name: "unknown-means-refused",
    doc: "what may have been written is reported as refused",
    edits: [
      {
        file: "core/log-appender.ts",
        original: 'if (failure.outcome === "unknown") append.mayBeWritten = true;',
        mutated: "",
      },
    ],
  },
  {
    name: "doubt-means-refused",
    doc: "an append that nobody knows about is reported as refused when its time is over",
    edits: [
      {
        file: "core/log-appender.ts",
        original: "if (isOver) this.#doubt(failure.message);",
        mutated: "if (isOver) this.#refuse(unavailable(failure));",
      },
    ],
  },
  {
    name: "no-space-means-refused",
    doc: "what etcd has written as it complained of its lack of space is reported as refused",
    edits: [
      {
        file: "core/log-appender.ts",
        original: "      append.complaint = failure;\n      this.#attempt(append);\n",
        mutated: "      this.#refuse(unavailable(failure));\n",
      },
    ],
  },
  {
    name: "learner-means-invalid",
    doc: "that a learner of etcd answers nothing is taken for a request that nobody would answer",
    edits: [
      {
        file: "client/etcd-failure.ts",
        original: 'learner", meaning: ELSEWHERE }',
        mutated: 'learner", meaning: INVALID }',
      },
    ],
  },
  {
    name: "start-without-end",
    doc: "a start waits for an etcd that is gone as long as it takes",
    edits: [{ file: "core/start-timeouts.ts", original: "this.#unmet.size === 0", mutated: "this.#unmet.size >= 0" }],
  },
  {
    name: "truncated-means-refused",
    doc: "an empty place in a log that goes on behind it is taken for an entry that never was",
    edits: [
      {
        file: "core/log-appender.ts",
        original: "} else if (view.head !== append.head) {",
        mutated: "} else if (view.head !== append.head) {\n      this.#refuse(this.#notLeader());",
      },
    ],
  },
  {
    name: "later-term-means-refused",
    doc: "an append is refused at the sight of a later term, whatever the log holds by then",
    edits: [
      {
        file: "core/log-appender.ts",
        original: "term > append.term && head <= append.head",
        mutated: "term > append.term",
      },
    ],
  },
  {
    name: "settled-by-a-stranger",
    doc: "an append is taken for committed when its place is taken by an entry of another term",
    edits: [
      {
        file: "core/log-appender.ts",
        original: "if (entry.term === append.term) this.#commit(append);",
        mutated: "if (entry.term >= append.term) this.#commit(append);",
      },
    ],
  },
  {
    name: "leads-into-a-later-term",
    doc: "a leader does not step down when it sees a later term",
    edits: [
      {
        file: "core/etcd-core.ts",
        original: "if (leading !== undefined && leading.term < this.#known.term) this.#stepDown();",
        mutated: "if (leading !== undefined && leading.term < 0) this.#stepDown();",
      },
      {
        file: "core/etcd-core.ts",
        original: "if (leading !== undefined && entry.term > leading.term) this.#stepDown();",
        mutated: "",
      },
    ],
  },
  {
    name: "restores-too-early",
    doc: "a snapshot is given to an application that is still applying entries",
    edits: [
      {
        file: "core/log-follower.ts",
        original: "if (state.isAsked || this.#known.appliedIndex < this.#known.committedIndex) return;",
        mutated: "if (state.isAsked) return;",
      },
    ],
  },
  {
    name: "own-successor",
    doc: "a leader that has handed over claims the leadership again",
    edits: [
      { file: "core/etcd-core.ts", original: "    if (this.#handOver !== undefined) return false;\n", mutated: "" },
    ],
  },
  {
    name: "hand-over-without-end",
    doc: "a leader waits for a successor as long as it takes",
    edits: [
      {
        file: "core/hand-over.ts",
        original: "this.#endsAtMs = output.now + timeoutMs;",
        mutated: "this.#endsAtMs = output.now + 1_000 * timeoutMs;",
      },
    ],
  },
  {
    name: "one-copy-is-enough",
    doc: "entries are deleted that only one member has in a snapshot",
    edits: [{ file: "core/log-truncator.ts", original: "const COPIES = 2;", mutated: "const COPIES = 1;" }],
  },
  {
    name: "cut-to-the-newest",
    doc: "entries are deleted up to the newest snapshot, not the second newest",
    edits: [
      {
        file: "core/log-truncator.ts",
        original: "Math.min(last.record.index, formerIndex,",
        mutated: "Math.min(relied[0]?.record.index ?? 0, Number.POSITIVE_INFINITY,",
      },
      { file: "core/log-truncator.ts", original: "usableCopies(copies, index)", mutated: "usableCopies(copies, 0)" },
    ],
  },
  {
    name: "moved-without-copies",
    doc: "the snapshot in etcd is given up before members have one",
    edits: [
      {
        file: "core/log-truncator.ts",
        original: "else if (goneIndex === 0) this.#cut(leading, view, [], 0);",
        mutated: "else this.#cut(leading, view, [], goneIndex);",
      },
    ],
  },
  {
    name: "lost-file-still-promised",
    doc: "a member that comes back with an empty disk leaves its promise",
    edits: [
      {
        file: "core/snapshot-search.ts",
        original: "!own.record.isLost && !files.some(",
        mutated: "own.record.isLost && !files.some(",
      },
    ],
  },
  {
    name: "any-file-is-loaded",
    doc: "a file is loaded although etcd does not know it, such as one of another store",
    edits: [
      {
        file: "core/snapshot-search.ts",
        original: "index >= goneIndex && records.some((record) => record.digest === digest)",
        mutated: "index >= goneIndex && digest.length > 0",
      },
    ],
  },
  {
    name: "late-snapshot-wins",
    doc: "a snapshot that took long replaces a newer one, which was fetched meanwhile",
    edits: [
      {
        file: "core/snapshot-keeper.ts",
        original: "if (isLate) this.#keep();",
        mutated: "if (isLate && file.index < 0) this.#keep();",
      },
    ],
  },
  {
    name: "late-promise-wins",
    doc: "a promise that arrives late replaces a newer one",
    edits: [
      {
        file: "store/store-transactions.ts",
        original: "compare: [this.#isStore(storeId), { key, modRevision: revision }],",
        mutated: "compare: [this.#isStore(storeId)],",
      },
    ],
  },
  {
    name: "old-file-goes-first",
    doc: "the former file is deleted before the new one is promised",
    edits: [
      {
        file: "core/snapshot-keeper.ts",
        original: "  #promise(next: Promised): void {\n",
        mutated:
          "  #promise(next: Promised): void {\n    this.#promised = next;\n    next.formerIndex = 0;\n    this.#keep();\n",
      },
    ],
  },
  {
    name: "unconfirmed-copy-counts",
    doc: "the log is cut on a record alone, whether its member answers or not",
    edits: [
      {
        file: "core/log-truncator.ts",
        original: "if (failure !== undefined) round.failures.set(memberId, failure);",
        mutated: "",
      },
    ],
  },
  {
    name: "file-not-read-before-a-cut",
    doc: "the log is cut although no holder has read its file",
    edits: [
      {
        file: "core/log-truncator.ts",
        original: "this.#probe(round, relied, true,",
        mutated: "this.#probe(round, relied, false,",
      },
    ],
  },
  {
    name: "known-loss-still-promised",
    doc: "a running member that has found its file damaged leaves its promise",
    edits: [{ file: "core/snapshot-keeper.ts", original: "    this.#isDoubted = true;\n", mutated: "" }],
  },
  {
    name: "fetch-replaces-digest",
    doc: "a member that begins to fetch gives up the digest of its own snapshot",
    edits: [
      {
        file: "store/store-transactions.ts",
        original: 'const key = this.keys.besideCopy(memberId, "fetch");',
        mutated: "const key = this.keys.copy(memberId);",
      },
    ],
  },
  {
    name: "older-promise-replaces-digest",
    doc: "a fetched snapshot replaces the digest of a newer one that is lost",
    edits: [
      {
        file: "core/snapshot-keeper.ts",
        original: "const displaced = newer && { ...newer, isLost: true };",
        mutated: "const displaced = undefined;",
      },
    ],
  },
  {
    name: "every-fetch-is-progress",
    doc: "each attempt to fetch a snapshot gives the start its whole time again",
    edits: [
      {
        file: "core/start-timeouts.ts",
        original: "this.#advancedAtMs ??= nowMs;",
        mutated: "this.#advancedAtMs = nowMs;",
      },
    ],
  },
  {
    name: "last-entry-promised",
    doc: "a snapshot counts although no entry follows it",
    edits: [
      {
        file: "core/etcd-core.ts",
        original: "(event.needsEntry ? 1 : 0)",
        mutated: "0",
      },
    ],
  },
  {
    name: "refused-entry-replayed",
    doc: "a member that could not apply an entry begins before it again, although another one has a snapshot with it",
    edits: [{ file: "core/snapshot-search.ts", original: "isOffered ? index : 0", mutated: "isOffered ? 0 : 0" }],
  },
];
