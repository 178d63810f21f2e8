/** Three versions of a row, whose fields change in random versions. The fields also say, without any codec, what each version can hold. */

export type Item = Record<string, unknown>;

export interface Field {
  readonly name: string;
  /** The versions that have it. */
  readonly since: number;
  readonly removed: number;
  readonly isIgnorable: boolean;
  /** The value in a version that lacks it. */
  readonly otherwise: unknown;
  /** Its line in the schema of a release. */
  definition(release: number): object;
  nameIn(version: number): string;
  /** Values that a version accepts. */
  valuesIn(version: number): readonly unknown[];
  /** What an answer of a version has in place of a value. */
  shown(value: unknown, version: number): unknown;
}

export const VERSIONS: readonly number[] = [1, 2, 3];

export const has = ({ since, removed }: Field, version: number): boolean => since <= version && version < removed;

/** Whether a version says a value without loss. */
export function holds(field: Field, value: unknown, version: number): boolean {
  return has(field, version) ? field.valuesIn(version).includes(value) : value === field.otherwise;
}

export class History {
  readonly fields: readonly Field[];
  readonly #rank: { readonly since: number; readonly olderAs: string | undefined };

  constructor(pick: <Value>(values: readonly Value[]) => Value) {
    this.#rank = { since: pick([2, 3]), olderAs: pick(["High", "High", undefined]) };
    const drawn = Object.entries(KINDS).map(([name, make]) => ({
      ...plain(name),
      ...make(name, pick([2, 3]), pick([true, false])),
    }));
    const { since, olderAs } = this.#rank;
    const rank: Field = {
      ...plain("rank"),
      definition: () => ({ type: "Rank" }),
      valuesIn: (version) => ["Low", "High", ...(version < since ? [] : ["Top"])],
      shown: (value, version) => (value === "Top" && version < since ? (olderAs ?? value) : value),
    };
    this.fields = [rank, ...drawn].toSorted((a, b) => a.since - b.since);
  }

  /** The schema as the release with this newest version has it. */
  schema(release: number): string {
    const doc = "d";
    const { since, olderAs } = this.#rank;
    const top = release < since ? {} : { Top: { tag: 3, since, olderAs, doc } };
    const fields = this.fields
      .filter((field) => field.since <= release)
      .map((field) => [field.nameIn(release), { ...field.definition(release), doc }]);
    const id = { type: "u32", example: 1, doc };
    const message = (tag: number, own?: object) => ({ tag, doc, fields: own });
    return JSON.stringify({
      protocol: "items",
      doc,
      versions: Object.fromEntries(
        VERSIONS.slice(0, release).map((one) => [one, { status: "frozen", packing: "byte", doc }]),
      ),
      frame: { version: "u8", tag: "u8" },
      types: {
        Rank: { doc, enum: "u8", values: { Low: { tag: 1, doc }, High: { tag: 2, doc }, ...top } },
        Item: { doc, struct: { id, ...Object.fromEntries(fields) } },
      },
      tables: { items: { tag: 1, row: "Item", key: ["id"] } },
      messages: {
        command: { Put: message(1, { item: "Item" }), Note: message(2, { id }), Clear: message(3), Order: message(4) },
        result: { Replaced: message(1, { item: "Item?" }), Done: message(2) },
        query: { Get: message(1, { id }) },
        queryResult: { Found: message(1, { item: "Item?" }) },
        work: { Make: message(1) },
        workResult: { Made: message(1, { item: "Item" }) },
      },
      flows: {
        put: { ask: "Put", answer: ["Replaced"] },
        note: { ask: "Note", answer: ["Done"] },
        clear: { ask: "Clear", answer: ["Done"] },
        order: { ask: "Order", answer: ["Done"] },
        get: { ask: "Get", answer: ["Found"] },
        make: { ask: "Make", answer: ["Made"] },
      },
    });
  }
}

function plain(name: string): Field {
  return {
    ...{ name, since: 1, removed: Number.POSITIVE_INFINITY, isIgnorable: false, otherwise: undefined },
    definition: () => number,
    nameIn: () => name,
    valuesIn: () => [0, 7, 99],
    shown: (value) => value,
  };
}

const number = { type: "u8", example: 1 };

/** A field with another form from version `at` on. */
function changed(
  at: number,
  [was, is]: readonly [object, object],
  values: readonly unknown[],
  more: readonly unknown[],
) {
  const example = values[1];
  return {
    definition: (release: number) => ({
      type: "u8",
      example,
      ...(release < at ? was : { ...is, before: { [at]: was } }),
    }),
    valuesIn: (version: number) => (version < at ? values : [...values, ...more]),
  };
}

const KINDS: Record<string, (name: string, at: number, isIgnorable: boolean) => Partial<Field>> = {
  added: (_, since) => ({
    ...{ since, isIgnorable: true, otherwise: 7 },
    definition: () => ({ ...number, since, default: 7, ignorable: true }),
  }),
  addedOptional: (_, since, isIgnorable) => ({
    ...{ since, isIgnorable },
    definition: () => ({ ...number, type: "u8?", since, ignorable: isIgnorable || undefined }),
    valuesIn: () => [undefined, 0, 7],
  }),
  dropped: (_, removed) => ({
    ...{ removed, isIgnorable: true, otherwise: 0 },
    definition: (release) => (release < removed ? number : { ...number, removed, default: 0, ignorable: true }),
  }),
  renamed: (name, at) => ({
    definition: (release) => (release < at ? number : { ...number, before: { [at]: { name: `${name}Old` } } }),
    nameIn: (version) => (version < at ? `${name}Old` : name),
  }),
  wider: (_, at) => changed(at, [{ type: "u8" }, { type: "i32" }], [0, 7, 255], [-1, 70_000]),
  ranged: (_, at) => changed(at, [{ range: "1..100" }, { range: "1..200" }], [1, 7, 100], [150]),
  longer: (_, at) => changed(at, [{ type: "string<u8>" }, { type: "string<u16>" }], ["", "a"], ["x".repeat(300)]),
  optional: (_, at) => changed(at, [{ type: "u8" }, { type: "u8?" }], [0, 7], [undefined]),
};
