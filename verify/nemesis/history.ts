import type { CommandMessage, Done, Entry, Refused } from "./generated/world/messages.ts";

/**
 * The record of a run that all features share. Times of the nemesis come from `now`; `atUnixMs` is the service's time.
 */
export interface History {
  /** The commands, indexed by their `op`. Index 0 is empty, because handlers without a command write 0. */
  readonly calls: (Call | undefined)[];
  /** What the handlers have done, in order, without the entries that a restore has undone. */
  readonly journal: JournalEntry[];
  readonly events: EventSpan[];
  readonly restores: Restore[];
  /** Processes that have failed, and errors that no part of the nemesis expects. */
  readonly troubles: Finding[];
}

export type JournalEntry = { -readonly [Field in keyof Entry]: Entry[Field] } & { readAt: number };

/** A command that writes the journal. */
export type Command = Extract<CommandMessage, { readonly op: number }>;
export type NewCommand<Each = Command> = Each extends Command ? Omit<Each, "op"> : never;

/** A command with all its tries. Only a command with an idempotency key has several. */
export interface Call {
  readonly command: Command;
  /** The user and role that its handler must see. */
  by: string;
  sentAt: number;
  readonly answers: Answer[];
  readonly failures: Failure[];
}

export type Answer = (Done | Refused) & { readonly at: number };

export interface Failure {
  readonly at: number;
  readonly outcome: string;
  /** The status over HTTP, or the code of the client's error. */
  readonly code: number | string;
  readonly detail: string;
}

export interface EventSpan {
  readonly name: string;
  readonly kind: EventKind;
  from: number;
  to: number;
  /** Whether no other event ran at the same time, so that its effect can be measured. */
  isAlone: boolean;
}

export interface Restore {
  /** A time at which no server ran, and all answers of the old store had arrived. */
  readonly at: number;
  /** The last entry of the log that the new store has. */
  readonly index: number;
  /** Whether the servers had stopped cleanly, so that nothing may be lost. */
  readonly isComplete: boolean;
  /** The new store has everything that was acknowledged before this time. */
  readonly keptUntil: number;
}

/** The evidence of a violation. */
export interface Finding {
  readonly at: number;
  readonly text: string;
}

export function emptyHistory(): History {
  return { calls: [undefined], journal: [], events: [], restores: [], troubles: [] };
}

/** A monotonic clock in milliseconds, which is near the wall clock. */
export function now(): number {
  return performance.timeOrigin + performance.now();
}

export function finding(at: number, what: string, ...evidence: readonly unknown[]): Finding {
  return { at, text: [what, ...evidence.map((item) => JSON.stringify(item, withWholeNumbers))].join(" ") };
}

function withWholeNumbers(_: string, value: unknown): unknown {
  return typeof value === "number" ? Math.round(value) : value;
}

/** The number of restores before a time. */
export function epochAt({ restores }: History, at: number): number {
  return restores.filter((restore) => restore.at < at).length;
}

/** The restore that has undone an answered command, if any. */
export function lostIn({ restores }: History, answer: Answer): Restore | undefined {
  return restores.find(({ at, index }) => answer.at < at && answer.index > index);
}

/** Whether everything that was acknowledged at this time must have survived the restores. */
export function survives({ restores }: History, at: number): boolean {
  return restores.every((restore) => restore.at < at || at < restore.keptUntil);
}

export function allCalls({ calls }: History): readonly Call[] {
  return calls.filter((call) => call !== undefined);
}

/** The command that has written an entry of the journal, if a command has. */
export function callOf({ calls }: History, { op, kind }: Entry): Call | undefined {
  return calls[op]?.command.type === kind ? calls[op] : undefined;
}

/** The applied commands of one type, in order. */
export function applied<Type extends Command["type"]>(
  history: History,
  type: Type,
): readonly { readonly entry: JournalEntry; readonly command: Extract<Command, { readonly type: Type }> }[] {
  return entriesOf(history, type).flatMap((entry) => {
    const command = callOf(history, entry)?.command as Extract<Command, { readonly type: Type }> | undefined;
    return command === undefined ? [] : [{ entry, command }];
  });
}

export function entriesOf({ journal }: History, ...kinds: readonly string[]): readonly JournalEntry[] {
  return journal.filter(({ kind }) => kinds.includes(kind));
}

/**
 * Whether a command must wait for a due timer or a job's result. If the timer or result reads the accounts, it may wait
 * for their migration, and then holds up only the commands that use them.
 */
export function mustWait(history: History, entry: Entry, readsAccounts: boolean): boolean {
  return readsAccounts ? ["Transfer", "Rename"].includes(entry.kind) : callOf(history, entry) !== undefined;
}

export function groupBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): ReadonlyMap<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

/** Each item with the one before it. */
export function pairs<Item>(items: readonly Item[]): readonly (readonly [before: Item, after: Item])[] {
  return items.slice(1).map((item, at) => [items[at]!, item]);
}

/**
 * - `fault`: may come together with another fault, and during a dry run or a migration.
 * - `gentle`: may come during a migration, and no call of hawser's client may fail.
 * - `operation`: an operator's task, which may come during a migration.
 * - `migration`: has another event in its middle.
 * - `bug`: a faulty handler, which comes alone.
 */
export type EventKind = "fault" | "gentle" | "operation" | "migration" | "bug";
