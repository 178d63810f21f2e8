import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import { isLockedTable } from "../../../runtime/protocol/shared/locked-tables.ts";
import {
  DuplicateError,
  type Handlers,
  type Service,
  type ServiceContext,
  service,
} from "../../../runtime/service/machine/index.ts";
import { withBatchedMigrations } from "../../shared/batched-migrations.ts";
import { Random, seedFor } from "../../shared/random.ts";
import type { Item, User } from "./generated/messages.ts";
import { definition, type Types } from "./generated/service.ts";
import { COMBINE_MAX, type Note, type Rule, staysAlone } from "./notes.ts";
import { NIGHTLY } from "./zones.ts";

type Context = ServiceContext<Types>;

/** What the members of a world have in common. */
export interface Plan {
  readonly seed: number;
  /** Version 1 needs the handler `failed`, so a service without it begins with version 2. */
  readonly hasFailedHandler: boolean;
  /** How often a handler throws. */
  readonly throws: number;
  /** In format 5, version 1 has no system tables. */
  readonly format: 5 | 6;
  /** Whether migrations begin in batches, as under 0.5.0. */
  readonly hasBatches: boolean;
  /** From this time on, handlers start nothing new and throw no error of their own. */
  calmAtUnixMs: number;
}

/**
 * The real `service()`, with handlers that act at random. The random numbers depend only on the call. The handlers
 * record notes outside of the tables, and write the position of each note into a row. That row therefore shows which
 * transactions took effect.
 */
export class Office {
  readonly machine: Service<Types>;
  /** The handlers write their notes on the present entry here. The shell empties the list before each entry. */
  readonly notes: Note[] = [];
  readonly #plan: Plan;
  /** Where the notes of each call in the present entry begin. */
  readonly #firstNotes = new Map<string, number>();

  /** With `repeatsCalls`, each call runs twice like a handler's first, and otherwise none does. */
  constructor(plan: Plan, repeatsCalls: boolean) {
    this.#plan = plan;
    this.machine = service(definition, this.#handlers(), {
      version: 3,
      oldestVersion: plan.hasFailedHandler ? 1 : 2,
      schemaVersionOf: (version) => (version < 3 ? 1 : 2),
    });
    if (plan.hasBatches) withBatchedMigrations(this.machine);
    for (const handler of migratorOf(this.machine)?.watchCalls({ began() {}, ended() {} }) ?? [])
      Object.defineProperty(handler, "isRepeatable", { get: () => !repeatsCalls, set() {} });
  }

  #handlers(): Handlers<Types> {
    const items = (item: Item, { tables }: Context) => tables.items.put({ ...item, passes: item.passes + 1 });
    const users = (user: User, { tables }: Context) => {
      tables.people.put(user);
      // Only batches can write an item that its own migration step has not reached yet.
      const item = this.#plan.hasBatches ? tables.items.get(user.id) : undefined;
      if (item !== undefined) tables.items.put(item);
    };
    const session = this.#event((sessionId: string, event: "created" | "ended", context: Context) => {
      this.#note(context, { type: "session", sessionId, event });
      this.#act(context, event, 1);
    });
    return {
      commands: {
        Act: (_, context) => {
          this.#begin(context, "command");
          return { type: this.#act(context, "", 5).happens(0.1) ? "Refused" : "Done" };
        },
      },
      timers: {
        tick: this.#event((key, context) => {
          this.#note(context, { type: "fired", key, dueAt: context.dueAtUnixMs });
          this.#act(context, "", 1);
        }),
      },
      work: { Mail: this.#mail() },
      changed: {
        items: ({ before, after, row }, context) => {
          this.#note(context, { type: "changed", callId: context.id, before, after });
          const random = this.#random(context, `changed ${row.id}`);
          if (context.version > 1 && random?.happens(0.1)) this.#add(context, `${context.id}/${row.id}`, "a");
          if (random?.happens(this.#plan.throws / 4)) throw new Error("changed throws");
        },
      },
      sessionCreated: ({ sessionId }, context) => session(sessionId, "created", context),
      sessionEnded: ({ sessionId }, _, context) => session(sessionId, "ended", context),
      migrations: {
        3: {
          up: { users, items },
          down: { people: (user, { tables }) => tables.users.put(user), items },
          changed: { items: "run" },
        },
      },
    };
  }

  #mail(): NonNullable<Handlers<Types>["work"]>["Mail"] {
    const failed: NonNullable<NonNullable<Handlers<Types>["work"]>["Mail"]["failed"]> = ({ letters }, _, context) => {
      const { workId, work } = context;
      this.#note(context, { type: "failed", workId, letters });
      const retries = this.#act(context, "failed", 1).happens(0.3) && context.version > 1;
      if (retries) this.#note(context, { type: "retry", workId, result: work.retry(workId, { delayMs: 300 }) });
      this.#note(context, { type: "returned", workId });
    };
    return {
      attemptsMax: 2,
      timeoutMs: 3_000,
      retryAfterMs: 200,
      combineMax: COMBINE_MAX,
      combine(jobs) {
        const letters = jobs.flatMap((job) => job.letters);
        if (staysAlone(letters[0] ?? "")) throw new Error("combine throws");
        return { type: "Mail", letters };
      },
      done: this.#event(({ letters }, sent, context) => {
        const { workId, attempt } = context;
        // This lets the checks also detect a result that belongs to another attempt.
        const isOwn = sent.workId === workId && sent.attempt === attempt;
        this.#note(context, { type: "done", workId, letters: isOwn ? letters : ["the result of another attempt"] });
        const rejects = this.#act(context, "done", 1, workId).happens(0.15) && !this.#isCalm(context);
        this.#note(context, { type: rejects ? "rejected" : "returned", workId });
        if (rejects) context.reject("done rejects");
      }),
      ...(this.#plan.hasFailedHandler && { failed: this.#event(failed) }),
    };
  }

  /**
   * Wraps a handler. If a call fails only because it must wait for a migration, its notes are removed, so that the
   * checks do not see it.
   */
  #event<Arguments extends unknown[]>(handler: (...given: Arguments) => void): (...given: Arguments) => void {
    return (...given) => {
      this.#begin(given.at(-1) as Context, JSON.stringify(given.slice(0, -1)));
      const { length } = this.notes;
      try {
        handler(...given);
      } catch (error) {
        if (isLockedTable(error)) this.notes.length = length;
        throw error;
      }
    };
  }

  /** A call that runs again replaces its notes. Several events can have one id if they have waited for a migration. */
  #begin({ id, workId }: Context & { readonly workId?: number }, event: string): void {
    if (this.notes.length === 0) this.#firstNotes.clear();
    this.notes.length = this.#firstNotes.getOrInsert(`${id} ${workId} ${event}`, this.notes.length);
  }

  /** Takes some random steps, and may throw afterwards. It does not touch the job `spared`. */
  #act(context: Context, name: string, stepsMax: number, spared?: number): Random {
    const random = this.#random(context, name);
    if (random === undefined) return CALM;
    for (let step = random.wholeBetween(0, stepsMax); step > 0; step--) {
      const kind = random.below(10);
      if (kind < 3) this.#changeTimer(context, random);
      else if (kind < 7) this.#changeJob(context, random, `${context.id}${name}.${step}`, spared);
      else this.#changeRow(context, random);
    }
    if (random.happens(this.#plan.throws)) throw new Error("the handler throws");
    return random;
  }

  #changeTimer(context: Context, random: Random): void {
    const { tick } = context.timers;
    const key = random.below(TIMER_KEYS);
    if (random.happens(0.2)) {
      this.#note(context, { type: "cancelTimer", key, result: tick.cancel(key) });
    } else if (context.version > 1 && random.happens(0.4)) {
      const rule = random.oneOf<Rule>(1_700, 2_900, "nightly");
      tick.repeat(key, rule === "nightly" ? NIGHTLY : { everyMs: rule });
      this.#note(context, { type: "repeat", key, rule });
    } else {
      const at = context.atUnixMs + 1 + random.below(2_000);
      tick.set(key, at);
      this.#note(context, { type: "set", key, at });
    }
  }

  #changeJob(context: Context, random: Random, letter: string, spared: number | undefined): void {
    const hasSwitched = context.version > 1;
    if (random.happens(0.7)) {
      this.#add(context, letter, hasSwitched ? random.oneOf("a", "a", "b", undefined) : undefined);
      return;
    }
    const workId = (context.tables.receipts.get(0)?.lastWorkId ?? 0) - random.below(8);
    const type = hasSwitched && random.happens(0.4) ? "retry" : "cancel";
    if (workId !== spared) this.#note(context, { type, workId, result: context.work[type](workId) });
  }

  #add(context: Context, letter: string, line: string | undefined): void {
    const job = { type: "Mail", letters: [letter] } as const;
    const key = context.version > 1 && context.id % 2 === 0 ? letter : undefined;
    const workId = line === undefined ? context.work.add(job, { key }) : context.work.inOrder(line, job, { key });
    this.#note(context, { type: "add", workId, letter, line, key });
  }

  #changeRow(context: Context, random: Random): void {
    const { items, users, people } = context.tables;
    const item = { ...drawItem(random), old: context.version < 3 ? 1 : undefined };
    const { id, value } = item;
    const deletes = random.happens(0.25);
    if (random.happens(0.4)) {
      // The names sort in the reverse order of the ids.
      const user: User = { id, name: `n${9 - id}`, value };
      if (!deletes) (context.version < 3 ? users : people).put(user);
      else if (context.version < 3) users.delete(id);
      else people.delete(user.name);
      this.#note(context, { type: "user", id, user: deletes ? undefined : user });
    } else if (deletes) {
      items.delete(id);
      this.#note(context, { type: "delete", id });
    } else {
      // A second put makes the net change differ from each single one.
      for (const one of random.happens(0.3) ? [{ ...drawItem(random), id }, item] : [item])
        this.#note(context, { type: "put", item: one, isDuplicate: throwsDuplicate(() => items.put(one)) });
    }
  }

  #note({ tables, index }: Context, note: Note): void {
    const receipt = tables.receipts.get(0);
    const notes = [...(receipt?.index === index ? receipt.notes : []), this.notes.push(note) - 1];
    const lastWorkId = note.type === "add" ? note.workId : (receipt?.lastWorkId ?? 0);
    tables.receipts.put({ id: 0, index, notes, lastWorkId });
  }

  #random(context: Context, name: string): Random | undefined {
    return this.#isCalm(context) ? undefined : new Random(seedFor(this.#plan.seed, `${context.id} ${name}`));
  }

  #isCalm({ atUnixMs }: Context): boolean {
    return atUnixMs >= this.#plan.calmAtUnixMs;
  }
}

export function drawItem(random: Random): Item {
  return { id: random.below(6), mail: random.oneOf("a", "ab", "b", undefined), value: random.below(3), passes: 0 };
}

function throwsDuplicate(put: () => void): boolean {
  try {
    put();
    return false;
  } catch (error) {
    if (error instanceof DuplicateError) return true;
    throw error;
  }
}

export const TIMER_KEYS = 5;

/** A generator that always gives 0.99, so that no random action happens. */
const CALM: Random = Object.assign(new Random(0), { next: () => 0.99 });
