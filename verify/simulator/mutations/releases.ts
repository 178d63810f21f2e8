import type { Mutation } from "./mutation.ts";

const replicated = "replicated/replicated-state.ts";
const requests = "replicated/numbered-requests.ts";
const state = "replicated/service-state.ts";
const calls = "replicated/machine-calls.ts";
const staged = "replicated/staged-changes.ts";
const checks = "replicated/outcome-checks.ts";
const rules = "member/release-rules.ts";
const guard = "member/entry-guard.ts";
const roll = "member/roll-call.ts";

/** Planted bugs in digests, versions, restores, and what a refused command leaves behind. */
export const releaseMutations: readonly Mutation[] = [
  {
    name: "results-not-in-digest",
    doc: "a member with other results is not noticed",
    file: requests,
    original: "this.#digest.result(bytes);",
    mutated: "this.#digest.noResult();",
  },
  {
    name: "sends-not-in-digest",
    doc: "a member that sends other bytes is not noticed",
    file: "replicated/outcome-digest.ts",
    original: "this.#addBytes(SENT, payload);",
    mutated: "",
  },
  {
    name: "recipients-not-in-digest",
    doc: "a member that sends to another session is not noticed",
    file: "replicated/outcome-digest.ts",
    original: "this.#add(SENT, continuedCrc32(textBytes.subarray(0, written), 0));",
    mutated: "this.#add(SENT, 0);",
  },
  {
    name: "work-not-in-digest",
    doc: "a member that adds a different job is not noticed while the job waits",
    file: "replicated/outcome-digest.ts",
    original: "this.#addBytes(JOB_ADDED, payload);",
    mutated: "",
  },
  {
    name: "digests-not-in-snapshot",
    doc: "a member hides a difference by a snapshot and a restart",
    file: state,
    original: "unchecked: [...unchecked]",
    mutated: "unchecked: []",
  },
  {
    name: "refusal-text-in-digest",
    doc: "a member stops because its errors have other words",
    file: requests,
    original: "        this.#digest.refusal();",
    mutated: "this.#digest.result(Buffer.from(String(error)));",
  },
  {
    name: "old-check-compared",
    doc: "a check that repeats outcomes stops a member that has compared them before",
    file: checks,
    original: "if (theirs.index <= this.#checkedIndex) continue;",
    mutated: "",
  },
  {
    name: "divergence-only-reported",
    doc: "a member goes on after a difference",
    file: guard,
    original: "return divergedError(index, handlers, index === this.#skippedIndex, bugs.length > 0);",
    mutated: "return undefined;",
  },
  {
    name: "refused-changes-kept",
    doc: "the sends and jobs of a refused command take effect",
    file: requests,
    original: "this.#calls.drop();",
    mutated: "this.#calls.commit();",
  },
  {
    name: "work-takes-promised-place",
    doc: "a send that has returned true is lost, because jobs have filled the outbox",
    file: staged,
    original: "this.#promised.set(change.session, (this.#promised.get(change.session) ?? 1) - 1);",
    mutated: "this.#promised.clear();",
  },
  {
    name: "format-without-backup",
    doc: "the log gets a new format although the backup for the previous release has failed",
    file: "member/format-adoption.ts",
    original: "return obstacle ?? (yield* this.#parts.commits.alone(this.#switch()));",
    mutated: "return yield* this.#parts.commits.alone(this.#switch());",
  },
  {
    name: "format-despite-older-member",
    doc: "the log gets a format that a member cannot read",
    file: "member/format-adoption.ts",
    original: "(read.get(id)?.formatMax ?? 0) >= newestLogFormat",
    mutated: "read.has(id)",
  },
  {
    name: "context-lives-on",
    doc: "a context works during later calls",
    file: calls,
    original: "isStaged ? id === this.#runningId : this.#runningId !== 0",
    mutated: "this.#runningId !== 0",
  },
  {
    name: "ids-not-in-snapshot",
    doc: "a member that restarts gives out the ids of calls again",
    file: state,
    original: "this.#lastId = record?.lastId ?? 0;",
    mutated: "this.#lastId = 0;",
  },
  {
    name: "version-not-in-snapshot",
    doc: "a member that restarts applies entries in version 1",
    file: state,
    original: "this.version = record?.version ?? 1;",
    mutated: "this.version = 1;",
  },
  {
    name: "dropped-version-applied",
    doc: "code applies entries of a version that it no longer has",
    file: rules,
    original: "(activeVersion >= own.oldestVersion || !callsMachine)",
    mutated: "true",
  },
  {
    name: "migration-by-later-code",
    doc: "code replays the change to a version that it no longer has",
    file: rules,
    original: "record.version !== activeVersion &&",
    mutated: "record.version < activeVersion &&",
  },
  {
    name: "old-note-counts",
    doc: "an upgrade believes what a member said before it got older code",
    file: roll,
    original: "note.index >= index && ",
    mutated: "",
  },
  {
    name: "majority-upgrades",
    doc: "an upgrade does not wait for all members",
    file: roll,
    original: "return { unable, silent, answers:",
    mutated: "return { unable, silent: 2 * silent.length < memberIds.length ? [] : silent, answers:",
  },
  {
    name: "restore-forgotten",
    doc: "a snapshot forgets that the sessions of a restore must end",
    file: state,
    original: "this.owedGap = record?.owedGap;",
    mutated: "this.owedGap = undefined;",
  },
  {
    name: "work-ids-repeat",
    doc: "a restored store gives out the ids of lost jobs again",
    file: "replicated/jobs/job-queue.ts",
    original: "this.#lastWorkId += count;",
    mutated: "",
  },
  {
    name: "migration-repeats-ids",
    doc: "a change of version right after a restore gets the ids of lost calls and jobs",
    file: replicated,
    original: "if (service.owedGap !== undefined) this.#skipIds(service.owedGap);",
    mutated: "",
  },
  {
    name: "second-restore-repeats-ids",
    doc: "two restores of one backup give out the same ids",
    file: "shared/id-gap.ts",
    original: "const GAP_PER_MS = 1_000;",
    mutated: "const GAP_PER_MS = 0;",
  },
  {
    name: "applied-after-retire",
    doc: "a store applies commands after its final backup",
    file: replicated,
    original: "if (!service.isRetired) {",
    mutated: "{",
  },
  {
    name: "restoring-ignored",
    doc: "a member starts from a restore that has not finished",
    file: rules,
    original: 'if (record.type === "Restoring") return { type: "restoring" };',
    mutated: "",
  },
  {
    name: "index-alone-compared",
    doc: "a client trusts an older copy of the store once its log has grown again",
    file: "shared/history.ts",
    original: ": then.epoch === seen.epoch;",
    mutated: ": true;",
  },
  {
    name: "server-request-not-seen",
    doc: "a client trusts a store that has lost a server request which it has had",
    file: "client/client-session.ts",
    original: "this.#saw(state, message.logIndex);\n        this.#inbox",
    mutated: "this.#inbox",
  },
  {
    name: "epochs-not-in-snapshot",
    doc: "a restart looks like a restore to clients",
    file: state,
    original: "this.epochs = record?.epochs ?? [];",
    mutated: "this.epochs = [];",
  },
];
