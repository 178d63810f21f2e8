/** The description of its schema that a store saves. `hawser generate` writes it to `catalog.ts`. */
export interface ServiceCatalog {
  /** The whole schema in the schema language, with its imports and without its docs. */
  readonly schema: string;
  /** The `JsonShapes` of `RowMessage`, `WorkMessage`, `WorkResultMessage` and `CallerClaimsMessage` as JSON, as far as the schema has these families. */
  readonly json: string;
  readonly layouts: readonly Layout[];
  /** The layouts of the commands, which the log stores. Code that 0.2.0 has generated lacks them. */
  readonly commands?: readonly Omit<Layout, "kind">[] | undefined;
  /** Only in the short form, which records each rename. The store does not keep it. */
  readonly renames?: Renames;
}

/** The former names of fields, enum values and cases, each with its current name. */
export type Renames = readonly (readonly [former: string, name: string])[];

/** Whether the `schema` of a catalog comes from the short form. */
export function isShortForm(schema: string): boolean {
  return schema.includes(',"shortForm":{"format":');
}

/** How a row, a job, a job's result or the key of a timer is stored. */
export interface Layout {
  readonly kind: "row" | "work" | "workResult" | "timer";
  /**
   * The tag in decimal, or the name of a timer. A tag that is a text stays as it is. The message of all unlisted tags has `*`, and one
   * without a tag has the empty text.
   */
  readonly id: string;
  /** The name of the table, message or timer. */
  readonly name: string;
  /** The version of the schema. A timer has 0, because its key is the same in all versions. */
  readonly version: number;
  /**
   * The values in the order of their bytes, such as `["address.zip", "u32be"]`. The contents of a value follow it, and their paths begin
   * with its path: `items[]` for elements, `note?` for an optional value, and `state=Open` with the form `case 1` for a case. The form
   * `like PATH` stands for the form and the contents of an earlier value.
   */
  readonly values: readonly (readonly [path: string, form: string])[];
}

/**
 * Says why code with the layout `own` would misread what was written with `stored`, or returns `undefined` if it reads all of it
 * correctly. A name may change, but it may not move to another value or tag. With `renames` it may change only as they say. Enums and
 * unions may get new cases.
 */
export function misreading(
  stored: Pick<Layout, "values">,
  own: Pick<Layout, "values">,
  renames?: Renames,
): string | undefined {
  const pending: (readonly [Value, Value])[] = [[treeOf(stored), treeOf(own)]];
  const compared = new Map<readonly Value[], Set<readonly Value[]>>();
  for (const [was, is] of pending) {
    // Skips pairs that were already compared, because a type can contain itself.
    const partners = compared.get(was.contents) ?? new Set();
    if (partners.has(is.contents)) continue;
    compared.set(was.contents, partners.add(is.contents));
    const [wasInside, isInside] = [contentsOf(was), contentsOf(is)];
    const pairs = wasInside.some(isCase) ? pairCases(wasInside, isInside) : pairFields(wasInside, isInside);
    if (typeof pairs === "string") return pairs;
    for (const [old, now] of pairs) {
      if (renames && !isNamesake(old, now, renames)) return `${old.path} is stored where this code reads ${now.path}`;
      pending.push([old, now]);
    }
  }
  return undefined;
}

/** The names of the fields in which `other` has a value or a case that `own` lacks. A part without a name gives the empty text. */
export function fieldsLacking(other: Layout, own: Layout): readonly string[] {
  const ownFields = treeOf(own).contents;
  const isHeld = (value: Value, among: readonly Value[], compared: Map<Value, Set<Value>>): boolean => {
    const namesake = among.find(({ name }) => name === value.name);
    if (namesake === undefined) return false;
    // Skips pairs that were already compared, because a type can contain itself.
    const partners = compared.get(value) ?? new Set();
    if (partners.has(namesake)) return true;
    compared.set(value, partners.add(namesake));
    return value.contents.every((inner) => isHeld(inner, namesake.contents, compared));
  };
  return treeOf(other).contents.flatMap((field) =>
    isHeld(field, ownFields, new Map()) ? [] : [field.name.replace(/\W.*/, "")],
  );
}

interface Value {
  readonly path: string;
  /** The end of the path, after that of the value around it. */
  readonly name: string;
  readonly form: string;
  /** Values with the form `like PATH` share this array. */
  readonly contents: Value[];
}

/** The pairs of a stored value and the value as which it is read, or the reason why there are none. */
type Pairs = readonly (readonly [Value, Value])[] | string;

function treeOf({ values }: Pick<Layout, "values">): Value {
  const root: Value = { path: "", name: "", form: "", contents: [] };
  const byPath = new Map<string, Value>();
  let around: Value[] = [];
  for (const [path, form] of values) {
    around = around.filter((outer) => path.startsWith(outer.path) && /^\W/.test(path.slice(outer.path.length)));
    const parent = around.at(-1) ?? root;
    const first = form.startsWith("like ") ? byPath.get(form.slice("like ".length)) : undefined;
    const value = { form, contents: [], ...first, path, name: path.slice(parent.path.length) };
    parent.contents.push(value);
    byPath.set(path, value);
    if (first === undefined) around.push(value);
  }
  return root;
}

/** Shared contents get the paths of this use. */
function contentsOf({ path, contents }: Value): readonly Value[] {
  return contents.map((value) => ({ ...value, path: path + value.name }));
}

function isNamesake(stored: Value, own: Value, renames: Renames): boolean {
  const words = own.name.split(/\W+/);
  const isSame = (was: string, at: number) =>
    was === words[at] || renames.some(([former, name]) => former === was && name === words[at]);
  return stored.name.split(/\W+/).every(isSame);
}

function isCase({ form }: Value): boolean {
  return form.startsWith("case ");
}

function pairCases(stored: readonly Value[], own: readonly Value[]): Pairs {
  const ownByTag = new Map(own.map((value) => [value.form, value]));
  const ownByName = new Map(own.map((value) => [value.name, value]));
  const pairs: (readonly [Value, Value])[] = [];
  for (const was of stored) {
    const [is, namesake] = [ownByTag.get(was.form), ownByName.get(was.name)];
    if (namesake !== undefined && namesake !== is) {
      return `${was.path} is stored as ${was.form}, and this code has it as ${namesake.form}`;
    }
    if (is === undefined) return `${was.path} is stored as ${was.form}, which this code lacks`;
    pairs.push([was, is]);
  }
  return pairs;
}

function pairFields(stored: readonly Value[], own: readonly Value[]): Pairs {
  // The cases of an enum that had none are all new.
  if (stored.length === 0 && own.every(isCase)) return [];
  const pairs: (readonly [Value, Value])[] = [];
  const hasMoved = movesBetween(stored.map(namesOf), own.map(namesOf));
  for (const [at, was] of stored.entries()) {
    const is = own[at];
    if (is === undefined) return `${was.path} is stored, and this code does not read it`;
    if (hasMoved(at)) return `${was.path} is stored where this code reads ${is.path}`;
    if (was.form !== is.form) {
      return `${was.path} is stored as ${was.form}, and this code reads ${was.path === is.path ? "it" : is.path} as ${is.form}`;
    }
    pairs.push([was, is]);
  }
  const added = own[stored.length];
  return added === undefined ? pairs : `this code reads ${added.path}, which is not stored`;
}

/** The names of the structs around a field, then its own. */
type Names = readonly string[];

function namesOf({ name }: Value): Names {
  return name.split(".");
}

/** Returns a test for whether the field at a position has lost its name to another field, or has taken that of another. */
function movesBetween(stored: readonly Names[], own: readonly Names[]): (at: number) => boolean {
  const pathsOf = (fields: readonly Names[]) =>
    new Set(fields.flatMap((names) => names.map((_, depth) => names.slice(0, depth + 1).join("."))));
  const [storedPaths, ownPaths] = [pathsOf(stored), pathsOf(own)];
  const gained = new Set(own.flatMap((names, at) => names.filter((name) => !stored[at]?.includes(name))));
  return (at) => {
    const [was = [], is = []] = [stored[at], own[at]];
    // Fields were put into a struct, or taken out of one.
    if (was.length !== is.length && was.some((name) => !is.includes(name) && gained.has(name))) return true;
    return was.some((name, depth) => {
      const other = is[depth];
      if (other === undefined || other === name) return false;
      const beside = (names: Names, last: string) => [...names.slice(0, depth), last].join(".");
      return ownPaths.has(beside(is, name)) || storedPaths.has(beside(was, other));
    });
  };
}
