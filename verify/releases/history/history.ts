import { type Edit, formAfter, type Mark, migrates, movesRows } from "./edits.ts";
import { type Fact, type Fields, type Form, fits } from "./forms.ts";
import { records, rowOf, slotNamed, slotsWithin, type Table } from "./records.ts";

/** A history as plain data. Its edits are in the order of their releases. */
export interface Plan {
  /** Whether migrations say what they fill. */
  readonly declaresFills?: boolean;
  /** The marks of the amounts in release 1, by their slots. */
  readonly marks?: Readonly<Record<string, Mark>>;
  /** From `release` on, the releases before `oldest` are retired. */
  readonly retirement?: { readonly release: number; readonly oldest: number };
  /** Respellings that an author tries in place of the real release, and that `hawser release` must refuse. */
  readonly slips?: readonly Edit[];
  readonly branch?: Branch;
  /** Whether migrations say that `changed` is not called for them. */
  readonly skipsChanged?: boolean;
  readonly edits: readonly Edit[];
  /** The release that renames the job `Charge`. */
  readonly jobRenamedIn?: number;
}

/** Another branch has made the same release with the same bytes, but one edit differs in one fact. */
export interface Branch {
  readonly release: number;
  readonly slot: string;
  readonly differsIn: "table" | "conversion" | "dropped" | "unit";
  /** Set in the plan of that other branch. */
  readonly isTaken?: boolean;
}

/** The shapes of all releases of the shop, and the views between them. */
export class History {
  readonly plan: Plan;
  readonly newest: number;

  constructor(plan: Plan) {
    this.plan = plan;
    this.newest = plan.edits.at(-1)?.release ?? 1;
  }

  /** The history of the other branch, if there is one. */
  otherBranch(): History | undefined {
    const { branch, edits } = this.plan;
    if (branch === undefined) return undefined;
    const shared = edits.filter(({ release }) => release <= branch.release);
    return new History({ ...this.plan, edits: shared, branch: { ...branch, isTaken: true } });
  }

  /** Whether this is the other branch, and it has its own version of this fact of the edit. */
  differs({ release, slot }: Edit, fact: Branch["differsIn"]): boolean {
    const { branch } = this.plan;
    return branch?.isTaken === true && branch.release === release && branch.slot === slot && branch.differsIn === fact;
  }

  /** The oldest release that the code of a release serves. */
  oldest(release: number): number {
    const { retirement } = this.plan;
    return retirement !== undefined && release >= retirement.release ? retirement.oldest : 1;
  }

  /** The edits whose conversions and migrations the code of a release still has. */
  editsInCode(release: number): readonly Edit[] {
    return this.plan.edits.filter((edit) => edit.release > this.oldest(release) && edit.release <= release);
  }

  conversionName(edit: Edit): string {
    return `${edit.slot}To${edit.release}${this.differs(edit, "conversion") ? "Too" : ""}`;
  }

  form(slot: string, release: number): Form {
    const edit = this.plan.edits.findLast((edit) => edit.slot === slot && edit.release <= release);
    if (edit === undefined) return slotNamed(slot).form;
    const form = formAfter(edit, this.form(slot, edit.release - 1));
    if (form === undefined) throw new Error(`the edit ${JSON.stringify(edit)} is impossible`);
    return form;
  }

  /** The edits within a record after the older of two releases, up to the newer one. */
  editsBetween(record: string, from: number, to: number): readonly Edit[] {
    const within = slotsWithin(record);
    return this.plan.edits.filter(
      ({ slot, release }) => within.includes(slot) && release > Math.min(from, to) && release <= Math.max(from, to),
    );
  }

  /** The fields that an edit's conversion reads, and those that it computes. */
  endsOf({ slot, release, kind }: Edit): { readonly sources: string[]; readonly targets: string[] } {
    const sources = Object.keys(this.form(slot, release - 1).fields);
    const fields = Object.keys(this.form(slot, release).fields);
    return { sources, targets: kind === "require" ? fields : fields.filter((name) => !sources.includes(name)) };
  }

  /** A table gets a new name each time it moves. */
  tableName(table: Table, release: number): string {
    const move = this.editsBetween(rowOf[table], 1, release).findLast(movesRows);
    return `${table}${move?.release ?? ""}`;
  }

  /** The name of a record in the schema of a release. The job's result follows a rename of the job. */
  recordName(record: string, release: number): string {
    return release < (this.plan.jobRenamedIn ?? Infinity) ? record : record.replace(/^Charge/, "Collect");
  }

  isMigrated(table: Table, release: number): boolean {
    return this.editsBetween(rowOf[table], release - 1, release).some(migrates);
  }

  /** The field of the index `byTips`, which a release has only if the tips are an integer. */
  indexedField(release: number): string | undefined {
    return Object.entries(this.form("tips", release).fields).find(([, type]) => type === "int")?.[0];
  }

  /** Writes a record of facts in the shape of a release. */
  write(record: string, facts: Fields, release: number): Fields {
    return mapSlots(record, facts, (slot, fields) => this.form(slot, release).write(fields[slot] as Fact));
  }

  /** Reads the facts of a record that has the shape of a release. */
  read(record: string, value: Fields, release: number): Fields {
    return mapSlots(record, value, (slot, fields) => ({ [slot]: this.form(slot, release).read(fields) }));
  }

  /** The facts that are left after a trip through a release. */
  narrow(record: string, facts: Fields, release: number): Fields {
    return this.read(record, this.write(record, facts, release), release);
  }

  /** The slots whose facts a release cannot hold. */
  misfits(record: string, facts: Fields, release: number): readonly string[] {
    const found: string[] = [];
    mapSlots(record, facts, (slot, fields) => {
      if (!fits(this.form(slot, release), fields[slot] as Fact)) found.push(slot);
      return {};
    });
    return found;
  }
}

/** Copies a record's fixed fields, and takes the fields of each slot from `convert`, also in nested records. */
export function mapSlots(record: string, value: Fields, convert: (slot: string, fields: Fields) => Fields): Fields {
  const { fixed = {}, slots = [], nested = {} } = records[record] ?? {};
  const result = Object.fromEntries(Object.keys(fixed).map((name) => [name, value[name]]));
  for (const slot of slots) Object.assign(result, convert(slot, value));
  for (const [name, [how, inner]] of Object.entries(nested)) {
    const part = value[name] as Fields;
    const mapInner = (item: unknown) => mapSlots(inner, item as Fields, convert);
    if (how === "one") result[name] = mapInner(part);
    else if (how === "list") result[name] = Object.values(part).map(mapInner);
    else if (how === "case") result[name] = part["type"] === inner ? { type: inner, ...mapInner(part) } : part;
    else result[name] = Object.fromEntries(Object.entries(part).map(([key, item]) => [key, mapInner(item)]));
  }
  return result;
}
