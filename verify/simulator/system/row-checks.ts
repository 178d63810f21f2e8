import type { RowChange } from "../../../generated/tables/messages.ts";
import type { Inspection } from "../../../runtime/protocol/replicated/system-port.ts";
import { check } from "../violation.ts";
import { decodeRowMessage } from "./generated/codec.ts";
import type { Item, User } from "./generated/messages.ts";
import type { Noted } from "./notes.ts";

/**
 * Checks the rows that handlers and operators have written against what `changed` and the migration steps have seen.
 */
export class RowChecks {
  readonly #items = new Map<number, Item>();
  readonly #users = new Map<number, User>();
  /** The items as `changed` knows them. */
  readonly #followed = new Map<number, Item>();
  /** The calls and rows for which `changed` was called in this entry. */
  readonly #reported = new Set<string>();
  /** The items that the present migration has not reached yet. The step for items is its last one. */
  #unmigrated = new Set<number>();
  /** The items that an operator has changed during a migration. The migration step may or may not get them. */
  readonly #changedByOperator = new Set<number>();
  /** The items from before the present migration. */
  #before = "";
  #isUndoing = false;

  undoBegan(): void {
    this.#isUndoing = true;
    this.#unmigrated.clear();
  }

  migrationBegan(): void {
    this.#checkPassed();
    this.#before = listOf(this.#items.values());
    this.#unmigrated = new Set(this.#items.keys());
    this.#changedByOperator.clear();
  }

  follow(note: Noted): void {
    if (!note.isKept) return;
    if (note.type === "changed") this.#changed(note);
    if (note.type !== "put" && note.type !== "delete" && note.type !== "user") return;
    this.#checkUndone();
    check(this.#unmigrated.size === 0, "migrations", () => "a handler changes a table that is being migrated");
    if (note.type === "delete") this.#items.delete(note.id);
    else if (note.type === "user") setOrDelete(this.#users, note.id, note.user);
    else check(put(this.#items, note.item) !== note.isDuplicate, "unique rows", () => JSON.stringify(note));
  }

  /** `changed`: the number that the operator was told, or `undefined` after a refusal. */
  obey(changes: readonly RowChange[], onlyNew: boolean, changed: number | undefined): void {
    if (changed === undefined) return;
    this.#checkUndone();
    let count = 0;
    for (const change of changes) {
      const item = change.type === "Put" ? (decodeRowMessage(change.row).message.row as Item) : undefined;
      const id: number = change.type === "Put" ? item?.id : JSON.parse(change.key)[0];
      const old = this.#items.get(id);
      if ((item !== undefined && old !== undefined && onlyNew) || textOf(old) === textOf(item)) continue;
      count += 1;
      if (item === undefined) this.#items.delete(id);
      else check(put(this.#items, item), "unique rows", () => `an admin command puts the duplicate ${textOf(item)}`);
      this.#unmigrated.delete(id);
      this.#changedByOperator.add(id);
    }
    check(count === changed, "admin commands", () => `an admin command changes ${count} rows, and says ${changed}`);
  }

  compare(inspection: Inspection, version: number, isMigrating: boolean): void {
    const stored = (table: string) => [...inspection.rows(table)] as unknown as Item[];
    const [items, followed, expected] = [stored("items"), this.#followed.values(), this.#items.values()].map(listOf);
    check(items === expected, "handlers obeyed", () => `the items are ${items}, not ${expected}`);
    check(followed === expected, "changes followed", () => `changed knows ${followed}, not ${expected}`);
    this.#reported.clear();
    if (isMigrating) return;
    this.#checkPassed();
    const [present, former] = version < 3 ? ["users", "people"] : ["people", "users"];
    const [users, owed] = [listOf(stored(present)), listOf(this.#users.values())];
    check(users === owed, "migrations", () => `${present} has ${users}, not ${owed}`);
    check(stored(former).length === 0, "migrations", () => `${former} still has rows`);
  }

  #changed({ callId, before, after, isAdminCommand }: Noted & { type: "changed" }): void {
    const { id } = (after ?? before) as Item;
    const call = `${callId} ${id}`;
    const isNet = textOf(before) === textOf(this.#followed.get(id)) && textOf(before) !== textOf(after);
    check(isNet && !this.#reported.has(call), "changes followed", () => {
      return `changed gets ${textOf(before)} and ${textOf(after)}, and has last seen ${textOf(this.#followed.get(id))}`;
    });
    this.#reported.add(call);
    setOrDelete(this.#followed, id, after);
    const isUndo = this.#isUndoing && !isAdminCommand;
    if (isUndo) setOrDelete(this.#items, id, after);
    // Only the migration step writes a count above 0.
    if (isUndo || after === undefined || after.passes === 0) return;
    check(
      this.#unmigrated.delete(id) || this.#changedByOperator.delete(id),
      "migrations",
      () => `item ${id} is migrated twice`,
    );
    this.#items.set(id, after);
  }

  #checkUndone(): void {
    const items = listOf(this.#items.values());
    check(
      !this.#isUndoing || items === this.#before,
      "called off",
      () => `the items are ${items}, not ${this.#before}`,
    );
    this.#isUndoing = false;
  }

  #checkPassed(): void {
    this.#checkUndone();
    check(
      this.#unmigrated.size === 0,
      "migrations",
      () => `no migration step has got the items [${[...this.#unmigrated]}]`,
    );
    this.#changedByOperator.clear();
  }
}

/** Returns false if another item has the same mail. */
function put(items: Map<number, Item>, item: Item): boolean {
  const isTaken = [...items.values()].some(
    ({ id, mail }) => id !== item.id && mail !== undefined && mail === item.mail,
  );
  if (!isTaken) items.set(item.id, item);
  return !isTaken;
}

function setOrDelete<Row>(rows: Map<number, Row>, id: number, row: Row | undefined): void {
  if (row === undefined) rows.delete(id);
  else rows.set(id, row);
}

function textOf(row: Item | User | undefined): string {
  return JSON.stringify(row ?? null, ["id", "name", "mail", "value", "passes", "old"]);
}

function listOf(rows: Iterable<Item | User>): string {
  return Array.from(rows, textOf).sort().join();
}
