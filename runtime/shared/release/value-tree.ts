import type { Meaning, RecordedLayout } from "./record.ts";

/** A value of a layout, with the values inside it. */
export interface Value {
  readonly path: string;
  /** The end of the path, after that of the value around it. */
  readonly name: string;
  readonly form: string;
  readonly meaning?: Meaning | undefined;
  /** Values with the form `like PATH` share this array. */
  readonly contents: Value[];
}

export function treeOf({ values }: Pick<RecordedLayout, "values">): Value {
  const root: Value = { path: "", name: "", form: "", contents: [] };
  const byPath = new Map<string, Value>();
  let around: Value[] = [];
  for (const [path, form, meaning] of values) {
    around = around.filter((outer) => path.startsWith(outer.path) && /^\W/.test(path.slice(outer.path.length)));
    const parent = around.at(-1) ?? root;
    const first = form.startsWith("like ") ? byPath.get(form.slice("like ".length)) : undefined;
    const value = { form, contents: [], ...first, path, meaning, name: path.slice(parent.path.length) };
    parent.contents.push(value);
    byPath.set(path, value);
    if (first === undefined) around.push(value);
  }
  return root;
}

/** Shared contents get the paths of this use. */
export function contentsOf({ path, contents }: Value): readonly Value[] {
  return contents.map((value) => ({ ...value, path: path + value.name }));
}
