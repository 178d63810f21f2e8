/** A service in the short form that changes at random. Its parts have ids, so the model knows them whatever their names are. */
import { stringify } from "yaml";

export type Kind = "number" | "float" | "text" | "status" | "statuses" | "parts";

export interface Field {
  readonly id: number;
  name: string;
  readonly kind: Kind;
  isOptional: boolean;
  isWide: boolean;
  was?: string | null;
  fallback?: unknown;
}

export interface Value {
  readonly id: number;
  name: string;
  was?: string | null;
  /** The id of the value that older clients see. */
  olderAs?: number;
  isNew?: boolean;
  replaces?: string[];
}

export interface Named {
  name: string;
  was?: string | null;
}

export interface Table extends Named {
  readonly id: number;
  fields: Field[];
  readonly put: Named;
  readonly list: Named;
}

/** A row or a part by the ids of its fields. A status is the id of its value. */
export type Stored = Record<number, unknown>;

export interface State {
  oldest: number;
  values: Value[];
  part: Field[];
  tables: Table[];
}

export class RandomService {
  readonly state: State;
  /** The id that each removed value has become, and the one that older clients see for each value. */
  readonly successors: Map<number, number> = new Map();
  readonly olderAs: Map<number, number> = new Map();
  /** What rows have in each field that their writer did not know. */
  readonly fallbacks: Map<number, unknown> = new Map();
  /** What old clients read in each removed field. */
  readonly standIns: Map<number, unknown> = new Map();
  readonly #random: () => number;
  #lastId = 0;
  /** The fields that this release removes, each with the fields that stay beside it. */
  #dropped: (readonly [Field, Field[]])[] = [];
  #touched = new Set<object>();

  constructor(random: () => number) {
    this.#random = random;
    const values = [this.#value(), this.#value(), this.#value()];
    this.state = { oldest: 1, values, part: [this.#field("text"), this.#field("status")], tables: [] };
    this.state.tables.push(this.#table(), this.#table());
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)] as Item;
  }

  /** Makes the changes of the next release. Half of the time the words of the last one stay in the file. */
  change(release: number): void {
    const { state } = this;
    const all = [
      state.values,
      state.part,
      ...state.tables.map((one) => [one, one.put, one.list, ...one.fields]),
    ].flat();
    const isTidied = this.#random() < 0.5;
    for (const one of all as (Field & Value)[]) {
      if (isTidied) delete one.was;
      for (const key of ["fallback", "isNew", "replaces"] as const) delete one[key];
    }
    this.#touched = new Set();
    this.#dropped = [];
    if (release > 3 && this.#random() < 0.3) state.oldest += 1;
    for (let count = 0; count < 5; count++) this.#edit();
  }

  #edit(): void {
    const { state } = this;
    const table = this.pick(state.tables);
    const fields = this.pick([table.fields, table.fields, state.part]);
    const field = this.pick(fields);
    const value = this.pick(state.values);
    const released = state.values.filter((one) => !one.isNew);
    const edits: readonly (readonly [object, () => unknown])[] = [
      [{}, () => fields.push(this.#newField(fields === state.part))],
      [field, () => fields.length > 1 && this.#removeField(fields, field)],
      [field, () => this.#rename(field, "f")],
      [field, () => Object.assign(field, { isOptional: true })],
      [field, () => Object.assign(field, { isWide: true })],
      [{}, () => this.#addValue(this.pick(released))],
      [value, () => this.#rename(value, "V")],
      [
        value,
        () => released.length > 2 && this.#removeValue(value, this.pick(released.filter((one) => one !== value))),
      ],
      [table, () => this.#rename(table, "t")],
      [table.put, () => this.#rename(table.put, "Put")],
      [table.list, () => this.#rename(table.list, "List")],
      [{}, () => state.tables.push(this.#table(null))],
      [table, () => state.tables.length > 1 && state.tables.splice(state.tables.indexOf(table), 1)],
    ];
    const [subject, edit] = this.pick(edits);
    if (this.#touched.has(subject) || this.#touched.has(table.fields)) return;
    this.#touched.add(subject);
    edit();
  }

  #removeField(fields: Field[], field: Field): void {
    const { part, tables, values } = this.state;
    const isUsed = (table: Table) => table.fields.some((one) => one.kind === "parts" && !this.#touched.has(one));
    if (fields === part && !tables.some((table) => isUsed(table) && !this.#touched.has(table.fields))) return;
    const status = this.pick(values.filter((one) => !one.isNew));
    this.#touched.add(status);
    const standIn = { number: 9, float: 9.5, text: "gone", status: status.id, statuses: [], parts: [] }[field.kind];
    this.standIns.set(field.id, standIn);
    this.#dropped.push([field, fields]);
    fields.splice(fields.indexOf(field), 1);
  }

  #rename(named: Named, prefix: string): void {
    Object.assign(named, { was: named.name, name: this.#name(prefix) });
  }

  /** The order of names differs from that of their making. */
  #name(prefix: string): string {
    return `${prefix}${this.pick([..."abcxyz"])}${++this.#lastId}`;
  }

  #field(kind: Kind): Field {
    return { id: ++this.#lastId, name: this.#name("f"), kind, isOptional: false, isWide: false };
  }

  #newField(isOfPart: boolean): Field {
    const field = { ...this.#field(this.pick(isOfPart ? KINDS.slice(0, -1) : KINDS)), was: null };
    this.#touched.add(field);
    if (this.#random() < 0.4) return Object.assign(field, { isOptional: true });
    const released = this.state.values.filter((one) => !one.isNew);
    // The value stays for this release, so that the fallback has a name.
    const value = this.pick(released);
    this.#touched.add(value);
    const fallback = { number: 7, float: 0.5, text: "old", status: value.id, statuses: [], parts: [] }[field.kind];
    this.fallbacks.set(field.id, fallback);
    return Object.assign(field, { fallback });
  }

  #value(): Value {
    return { id: ++this.#lastId, name: this.#name("V") };
  }

  #addValue(older: Value): void {
    const value = { ...this.#value(), was: null, isNew: true, olderAs: older.id };
    this.#touched.add(value).add(older);
    this.olderAs.set(value.id, older.id);
    this.state.values.push(value);
  }

  #removeValue(value: Value, successor: Value): void {
    this.#touched.add(successor);
    this.state.values.splice(this.state.values.indexOf(value), 1);
    successor.replaces = [...(successor.replaces ?? []), value.name];
    this.successors.set(value.id, successor.id);
  }

  #table(was?: null): Table {
    const fields = [this.#field(this.pick(KINDS)), this.#field("number"), this.#field("parts")];
    const named = (prefix: string) => ({ name: this.#name(prefix), ...(was === null && { was }) });
    const table = { id: ++this.#lastId, ...named("t"), fields, put: named("Put"), list: named("List") };
    if (was === null) for (const one of [table, table.put, table.list, fields]) this.#touched.add(one);
    return table;
  }

  /** The file, with all of its mappings in a random order. Released values of the enum are shuffled too. */
  text(): string {
    const { oldest, values, part, tables } = this.state;
    const shuffled = <Item>(items: readonly Item[]) =>
      items
        .map((item) => [this.#random(), item] as const)
        .toSorted(([a], [b]) => a - b)
        .map(([, item]) => item);
    const nameOf = (id: unknown) => values.find((one) => one.id === id)?.name;
    const mapping = <One extends Named>(all: readonly One[], body: (one: One) => object) =>
      Object.fromEntries(shuffled(all).map((one) => [one.name, { ...body(one), was: one.was }]));
    const fieldsOf = (fields: readonly Field[]) =>
      mapping(fields, ({ id, kind, isOptional, isWide, fallback }) => ({
        type: (kind === "number" && !isWide ? "u8" : TYPES[kind]) + (isOptional ? "?" : ""),
        finite: kind === "float" && isWide ? false : undefined,
        // A text is limited in bytes, in characters, or first in bytes and then in characters.
        [id % 3 > (isWide ? 0 : 1) ? "characters" : "length"]: kind === "text" ? (isWide ? "..40" : "..4") : undefined,
        fallback: kind === "status" ? nameOf(fallback) : fallback,
      }));
    const order = this.isReleased
      ? [...shuffled(values.filter((one) => !one.isNew)), ...values.filter((one) => one.isNew)]
      : values;
    const items = order.map(({ name, was, isNew, olderAs, replaces }) => ({
      [name]: { was, fallback: isNew ? nameOf(olderAs) : undefined, replaces },
    }));
    const rowOf = ({ name }: Table) => `T${name.slice(1)}Row`;
    const calls = (key: "put" | "list") => tables.map((table) => ({ ...table[key], row: rowOf(table) }));
    const owners = new Map([[part, "Part"], ...tables.map((table) => [table.fields, rowOf(table)] as const)]);
    const dropped = this.#dropped.flatMap(([{ id, name, kind }, fields]) => {
      const value = kind === "status" ? nameOf(this.standIns.get(id)) : this.standIns.get(id);
      return owners.has(fields) ? [[`${owners.get(fields)}.${name}`, value]] : [];
    });
    const sections = {
      dropped: Object.fromEntries(dropped),
      types: { Status: { enum: items }, Part: { fields: fieldsOf(part) } },
      tables: mapping(tables, ({ fields }) => ({ fields: { id: "id", ...fieldsOf(fields) } })),
      commands: mapping(calls("put"), ({ row }) => ({ args: { row } })),
      queries: mapping(calls("list"), ({ row }) => ({ returns: { rows: `list<${row}>` } })),
    };
    return stringify(
      { service: "random", oldest, ...Object.fromEntries(shuffled(Object.entries(sections))) },
      { aliasDuplicateObjects: false },
    );
  }

  isReleased = false;

  /** A record that a release can write. */
  record(fields: readonly Field[], state: State): Stored {
    const status = () => this.pick(state.values).id;
    const values = fields.map(({ id, kind, isOptional, isWide }) => {
      // Old clients cannot read a table with such a row, so these are rare.
      const isRare = this.#random() < 0.15;
      if (isOptional && isRare) return [id, undefined];
      const isLarge = isWide && isRare;
      const makers = {
        number: () => (isLarge ? 70_000 : this.pick([1, 2, 255])),
        float: () => (isLarge ? Infinity : 1.5),
        text: () => (isLarge ? "a long text" : this.pick(["a", "é"])),
        status,
        statuses: () => [status(), status()],
        parts: () => [this.record(state.part, state)],
      };
      return [id, makers[kind]()];
    });
    return Object.fromEntries(values);
  }
}

const KINDS: readonly Kind[] = ["number", "float", "text", "status", "statuses", "parts"];
const TYPES = {
  number: "int",
  float: "number",
  text: "string",
  status: "Status",
  statuses: "list<Status>",
  parts: "list<Part>",
};
