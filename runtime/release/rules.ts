/**
 * The rules that a service's edition turns on. A released edition never gets another rule, unless that rule only corrects a
 * loss or a wrong access, so a correct program keeps working. `npm run docs` prints this table in
 * docs/reference/editions.md, where the texts are Markdown.
 */

/**
 * When a rule begins:
 * - `schema`: as soon as the schema states the edition, because only the tools apply it
 * - `deploy`: when the code starts. The rule must not change the outcome of a call in the log
 * - `active`: from the log entry that activates the edition's first release, so older entries replay as they did
 * - `served`: once `oldest` has reached that release
 */
type Moment = "schema" | "deploy" | "active" | "served";

interface Rule {
  readonly edition: number;
  readonly from: Moment;
  readonly text: string;
}

export const ruleTable = {
  strictHandlers: {
    edition: 1,
    from: "active",
    text: "A call fails if it exceeds its budget, or changes state and uses the platform's randomness. `Date` gives the time of the log entry, and an endless call is stopped the first time.",
  },
  contextRandom: { edition: 1, from: "active", text: "Handlers that change state have `context.random`." },
  jobQuotas: {
    edition: 1,
    from: "active",
    text: "One job type cannot fill the tables with its ordered queues, or the heap with its failed jobs.",
  },
  strictTypes: {
    edition: 1,
    from: "schema",
    text: "The generated types have `random`, `iterate` and `budgets`, and refuse to write a field that its table lacks.",
  },
  finiteNumbers: { edition: 1, from: "schema", text: "A new field of the type `number` refuses NaN and infinities." },
  fixedUnits: {
    edition: 1,
    from: "schema",
    text: "A released number cannot get another unit, or another named type, without a conversion or `sameAs`.",
  },
  droppedFields: {
    edition: 1,
    from: "schema",
    text: "Old callers that use a removed field fail, unless `dropped` gives its value.",
  },
  exclusiveMigrations: {
    edition: 1,
    from: "schema",
    text: "A release that has a migration and removes stored data cannot run beside the previous one.",
  },
  answeredQuestions: {
    edition: 1,
    from: "schema",
    text: "`hawser release --yes` answers no question, such as whether a new field replaces a removed one.",
  },
  releasedRemovals: {
    edition: 1,
    from: "deploy",
    text: "Outside `hawser dev`, an unreleased upgrade cannot remove a table with rows, or one of its fields.",
  },
  losslessSteps: {
    edition: 1,
    from: "deploy",
    text: "The dry run refuses a migration that gives a row an unknown field, or returns and writes nothing for a row whose field is replaced.",
  },
  fixedConversions: {
    edition: 1,
    from: "deploy",
    text: "Until an upgrade has rewritten its rows, a server refuses code whose `up` gives them other values. A converted command is answered after a second commit, which records its outcome.",
  },
  unfilledData: {
    edition: 1,
    from: "deploy",
    text: "Before a manual upgrade, calls fail if they use new data that a migration may fill. Access rules also fail on what `versionChanged` may fill.",
  },
  storedUnits: { edition: 1, from: "deploy", text: "A server refuses data that its store has in another unit." },
  explicitImports: {
    edition: 1,
    from: "deploy",
    text: "Imports refuse cells that depend on who wrote the file, `null` in a field with a fallback, and doubtful times even in a file that looks like an export.",
  },
  versionedPuts: {
    edition: 1,
    from: "deploy",
    text: "In a test, `operator.put` needs the row's version while its table is half migrated.",
  },
  ownVariables: {
    edition: 1,
    from: "deploy",
    text: "A server refuses an invalid `STATE_STORAGE` or `SKIP_CALLS`, instead of ignoring it.",
  },
  checkedMembers: {
    edition: 1,
    from: "deploy",
    text: "A cluster refuses an upgrade if its engine cannot say which code the members run.",
  },
  reusedSnapshots: {
    edition: 1,
    from: "deploy",
    text: "After a restart with the same code, the continuous backup uploads no new snapshot.",
  },
  stopSnapshots: {
    edition: 1,
    from: "deploy",
    text: "A clean stop uploads a snapshot to the continuous backup, so that a restore does not need the former code.",
  },
  announcedLayouts: {
    edition: 1,
    from: "served",
    text: "A client refuses a server whose release has the same number but other calls.",
  },
  statedMeanings: {
    edition: 2,
    from: "schema",
    text: "Each change of a released number's unit or named type needs a conversion or `sameAs`, also from `int` to `time`.",
  },
  finalRecords: {
    edition: 2,
    from: "schema",
    text: "Another named type, unit or order of roles makes a new release. A server refuses a store whose release had other types or units.",
  },
  wholeRenames: {
    edition: 2,
    from: "schema",
    text: "`hawser release` asks about a field that is renamed in a row, and not in a job or an answer, or the other way round.",
  },
  lockedCode: {
    edition: 2,
    from: "schema",
    text: "`hawser generate` refuses a schema that its lock refuses. Other schemas get a warning.",
  },
  provenSnapshots: {
    edition: 2,
    from: "deploy",
    text: "The continuous backup no longer assumes that the same program gives the same outcomes. A start uploads a snapshot, unless it has replayed all entries since the archive's.",
  },
  rolePriority: {
    edition: 2,
    from: "deploy",
    text: "If a token lists several values for a claim that holds one, the first in the file counts, and not the first that was released.",
  },
  announcedUnits: {
    edition: 2,
    from: "active",
    text: "A client refuses a server whose release has the same number but other units.",
  },
  clockIds: {
    edition: 2,
    from: "active",
    text: "At each restart or change of leader, `context.id` and job ids jump to a number from the clock, so a copy of the store does not repeat them. They need 53 bits.",
  },
  drawnIds: { edition: 2, from: "schema", text: "The generated types have `context.newId`." },
  knownAnswers: {
    edition: 2,
    from: "schema",
    text: "The generated types refuse a handler whose values its answer would all drop, as after a misspelt name in `returns`.",
  },
  patientJobs: {
    edition: 2,
    from: "active",
    text: "A new job has 20 attempts by default, which last eight hours. Before, it has 10, which last nine minutes.",
  },
  finalResults: {
    edition: 2,
    from: "deploy",
    text: "A job whose worker returns an invalid result fails at once, and does not run again. Generated Python ignores the value of a job without a result.",
  },
  separateSessions: {
    edition: 2,
    from: "deploy",
    text: "Each running job of the app has a session of its own, and a route's command for a locked table fails at once. Before, jobs and routes share one session, in which such a command waits and holds up the others.",
  },
  forwardableRequests: {
    edition: 2,
    from: "deploy",
    text: "A route's `Request` lacks the headers of its connection, such as `Expect`, `Upgrade` and `Transfer-Encoding`. Before, a route must remove them to pass the request to `fetch`.",
  },
  unfilledWithoutMigration: {
    edition: 2,
    from: "deploy",
    text: "Before a manual upgrade, queries and `changed` also fail on new data that only `versionChanged` may fill.",
  },
  returnedRows: {
    edition: 2,
    from: "active",
    text: "A migration must return, put or delete each row that loses a value, even if it writes other rows, and each row for which it uses a removed table or changes its argument. It needs an `up` if its table also gains a field that `fills` does not leave out. A step cannot return a row over its own write, or the result of another table's `patch`. If a write before a row's step would store a new field's fallback in place of a part of it, the upgrade is refused. A rollback that returns or puts a value for which the older release has no field needs `--accept-loss`.",
  },
  changedBeforeSteps: {
    edition: 2,
    from: "active",
    text: "A migration calls `changed` before each step, as its dry run does. Before, it calls `changed` only after each 500 rows and after the last step.",
  },
  keptMigrationNames: {
    edition: 2,
    from: "schema",
    text: "A release cannot delete a migration and add one for the same table, because a renamed migration would run again. One that `oldest` has retired does not count.",
  },
  finishedDrafts: {
    edition: 2,
    from: "deploy",
    text: "Outside `hawser dev`, a server refuses other migrations or conversions than those of an unreleased schema to which its store was upgraded.",
  },
  acceptedRollbacks: {
    edition: 2,
    from: "schema",
    text: "`hawser release` needs your consent to a release whose schema does not allow a rollback.",
  },
} as const;

export type RuleName = keyof typeof ruleTable;

type RuleFrom<Moments extends Moment> = {
  [Name in RuleName]: (typeof ruleTable)[Name]["from"] extends Moments ? Name : never;
}[RuleName];

/** The first version of a service in each edition, as its model and its generated definition have them. */
export interface Editions {
  readonly strictSince?: number | undefined;
  /** By edition, from 2 on. */
  readonly editionsSince?: Readonly<Record<number, number>> | undefined;
}

export interface Rules {
  /** Whether this schema or code has a rule that does not depend on the log. */
  has(name: RuleFrom<"schema" | "deploy">): boolean;
  /** The first version of the service with a rule; infinite if no version has it. */
  since(name: RuleName): number;
}

/** The rules of a service. A state machine without a schema has none. */
export function rulesOf({ strictSince, editionsSince }: Editions = {}): Rules {
  const since = (name: RuleName) => {
    const { edition }: Rule = ruleTable[name];
    return (edition === 1 ? strictSince : editionsSince?.[edition]) ?? Number.POSITIVE_INFINITY;
  };
  return { since, has: (name) => Number.isFinite(since(name)) };
}

/** The keys of a schema in the long form. */
export interface EditionKeys {
  readonly strict?: { readonly since: number };
  readonly editions?: Readonly<Record<number, { readonly since: number }>>;
}

export function editionsIn({ strict, editions }: EditionKeys): Editions {
  const later = Object.entries(editions ?? {}).map(([edition, { since }]) => [edition, since]);
  return { strictSince: strict?.since, editionsSince: editions && Object.fromEntries(later) };
}

export function rulesIn(schema: EditionKeys): Rules {
  return rulesOf(editionsIn(schema));
}

/** The edition of a version, by default of the newest. It is 0 without `strict`. */
export function editionOf({ strictSince, editionsSince }: Editions, version: number = Number.MAX_VALUE): number {
  const firstVersions = [strictSince, ...Object.values(editionsSince ?? {})];
  return firstVersions.filter((first) => first !== undefined && first <= version).length;
}
