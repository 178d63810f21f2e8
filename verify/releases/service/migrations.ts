import { type Edit, migrates, movesRows } from "../history/edits.ts";
import { type Fact, type Fields, type Form, renamed } from "../history/forms.ts";
import { type History, mapSlots } from "../history/history.ts";
import { keyOf, records, rowOf, slotNamed, standIns, type Table, tables, tableWith } from "../history/records.ts";
import { downFaults, type Fault, type StepFault } from "./faults.ts";
import { recount } from "./recount.ts";
import type { Context } from "./release-store.ts";
import { BAN_SCOPE } from "./shop.ts";

type Step = (row: Fields, context: Context) => unknown;

export interface Migration {
  readonly name: string;
  readonly table: string;
  readonly fills?: readonly string[] | undefined;
  readonly steps: { readonly up?: Step; readonly down: Step; readonly changed?: object };
}

/** The migrations in the code of a release, including those of earlier releases. */
export function migrationsUpTo(history: History, code: number, fault?: Fault): readonly Migration[] {
  const migrations: Migration[] = [];
  for (let release = history.oldest(code) + 1; release <= code; release++) {
    for (const table of tables) {
      const edit = history.editsBetween(rowOf[table], release - 1, release).find(migrates);
      if (edit === undefined || edit.style === "versionChanged") continue;
      const ownFault = fault?.release === release ? fault : undefined;
      migrations.push(...migrationsOf({ history, table, edit, code }, ownFault));
    }
  }
  return migrations;
}

/** The handler `versionChanged`, if it does the work of a migration of the bans. */
export function versionChangedOf(
  history: History,
  code: number,
): ((from: number, context: Context) => void) | undefined {
  const edit = history.editsInCode(code).find(({ style }) => style === "versionChanged");
  if (edit === undefined) return undefined;
  const { release } = edit;
  return (from, { tables, version = code }) => {
    if (from < release === version < release) return;
    const [before, after] = from < release ? [release - 1, release] : [release, release - 1];
    const [source, target] = [history.tableName("bans", before), history.tableName("bans", after)];
    for (const row of tables[source]?.range() ?? []) {
      tables[target]?.put(history.write("Ban", history.read("Ban", row, before), after));
    }
  };
}

/** A table in one release. `edit` is the first that migrates it, and `code` the release that has the functions. */
interface Site {
  readonly history: History;
  readonly table: Table;
  readonly edit: Edit;
  readonly code: number;
}

function migrationsOf(site: Site, fault: Fault | undefined): readonly Migration[] {
  const { history, table, edit } = site;
  const { release, kind, style } = edit;
  const up = (row: Fields) => convertRow(site, row, release - 1, release);
  const down = (row: Fields) => convertRow(site, row, release, release - 1);
  const source = history.tableName(table, release - 1);
  const target = history.tableName(table, release);
  const name = `${table}In${release}`;
  const fills = fillsOf(site);
  if (kind === "touch") {
    const steps = { up: (row: Fields) => row, down: (row: Fields) => row };
    return [{ name, table: history.differs(edit, "table") ? "receipts" : source, steps }];
  }
  if (style === "recounting") {
    const step: Step = (row, context) => recount(history, release, up(row), context);
    return [{ name, table: source, steps: { up: step, down, changed: { orders: "run" } } }];
  }
  if (source === target) {
    const runsChanged = fault?.kind === "counting changed" || fault?.kind === "emptying changed";
    const changed = { orders: runsChanged ? "run" : "skip" };
    const choice = table === "orders" && history.plan.skipsChanged && { changed };
    const rowFault = fault !== undefined && "key" in fault && tableWith(fault.slot) === table ? fault : undefined;
    const steps = { up: faultyUp(site, up, rowFault), down: faultyDown(site, down, rowFault) };
    return [{ name, table: source, fills, steps: { ...steps, ...choice } }];
  }

  const move: Step = (row, context) => void context.tables[target]?.put(up(row));
  const moveBack: Step = (row, context) => void context.tables[source]?.put(down(row));
  // A second migration would name the new table, and so protect it in any case. Both tables have a row for each customer.
  const noBan = (user: unknown) => history.write("Ban", { user, scope: BAN_SCOPE, debt: 0 }, release);
  const copyBack: Step = ({ user }, context) =>
    moveBack(context.tables[target]?.get(BAN_SCOPE, user) ?? noBan(user), context);
  // If another edit removes data, the step must say what becomes of its row.
  const isAlone = history.plan.edits.every((other) => other === edit || other.release !== release);
  const copy: Step = (row, context) => move(row, context) ?? (isAlone ? undefined : row);
  if (kind === "copy") return [{ name, table: source, fills, steps: { up: copy, down: copyBack } }];
  return [
    { name, table: source, fills, steps: { up: move, down() {} } },
    { name: `${name}Back`, table: target, steps: { down: moveBack } },
  ];
}

function convertRow({ history, table, code }: Site, row: Fields, from: number, to: number): Fields {
  const record = rowOf[table];
  const form = (slot: string, at: number) => withCurrentNames(history, table, slot, at, code);
  const facts = mapSlots(record, row, (slot, fields) => ({ [slot]: form(slot, from).read(fields) }));
  const [misfit] = to < from ? history.misfits(record, facts, to) : [];
  if (misfit !== undefined) throw new Error(`release ${to} cannot hold this ${misfit}`);
  return mapSlots(record, facts, (slot, fields) => form(slot, to).write(fields[slot] as Fact));
}

/** Only the code of the edit's own release has faults, so the fields have the names of that release. */
function faultyUp({ history, table }: Site, up: (row: Fields) => Fields, fault: StepFault | undefined): Step {
  if (fault === undefined || downFaults.some((kind) => kind === fault.kind)) return up;
  const edit = history.plan.edits.find(({ release, slot }) => release === fault.release && slot === fault.slot);
  const [target = ""] = edit === undefined ? [] : history.endsOf(edit).targets;
  return (row) => {
    if (row[keyOf[table]] !== fault.key) return up(row);
    if (fault.kind === "no return") return undefined;
    if (fault.kind === "old row") return row;
    if (fault.kind === "deleting up") return null;
    if (fault.kind === "kill") return process.kill(process.pid, "SIGKILL");
    return mapSlots(rowOf[table], row, (slot, given) => {
      const fields = history.form(slot, fault.release).write(history.form(slot, fault.release - 1).read(given));
      // An author spreads the given row, so the real field keeps its fallback.
      return slot === fault.slot ? { ...fields, [target]: given[target], [`${target}x`]: fields[target] } : fields;
    });
  };
}

function faultyDown({ history, table }: Site, down: (row: Fields) => Fields, fault: StepFault | undefined): Step {
  return (row) => {
    if (fault === undefined || row[keyOf[table]] !== fault.key) return down(row);
    if (fault.kind === "deleting down") return null;
    if (fault.kind === "silent down") return undefined;
    if (fault.kind !== "inventing down") return down(row);
    return mapSlots(rowOf[table], down(row), (slot, given) => {
      const form = history.form(slot, fault.release - 1);
      return form.write(slot === fault.slot ? standIns[slotNamed(slot).kind] : form.read(given));
    });
  };
}

/** The tables and fields that a migration fills, if the plan declares them and they are not within records. */
function fillsOf({ history, table, edit, code }: Site): readonly string[] | undefined {
  if (!history.plan.declaresFills || code > edit.release) return undefined;
  // The lists of a release must also cover what its `versionChanged` fills, and no migration here knows that.
  if (history.plan.edits.some(({ release, style }) => release === edit.release && style === "versionChanged"))
    return undefined;
  const name = history.tableName(table, edit.release);
  if (movesRows(edit)) return [name];
  const edits = history.editsBetween(rowOf[table], edit.release - 1, edit.release).filter(migrates);
  if (!edits.every(({ slot }) => records[rowOf[table]]?.slots?.includes(slot))) return undefined;
  return edits.flatMap((own) => history.endsOf(own).targets.map((field) => `${name}.${field}`));
}

/** A migration sees the fields of its own releases under the names that they have in the running code. */
function withCurrentNames(history: History, table: Table, slot: string, release: number, code: number): Form {
  let form = history.form(slot, release);
  for (const edit of history.editsBetween(rowOf[table], release, code).filter((edit) => edit.slot === slot)) {
    if (movesRows(edit)) break;
    const { sources, targets } = history.endsOf(edit);
    if (edit.kind === "rename") form = renamed(form, String(sources[0]), String(targets[0]));
  }
  return form;
}
