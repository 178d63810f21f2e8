import { isDeepStrictEqual } from "node:util";
import type { Span } from "../diagnostics.ts";
import { isLibrary } from "../document.ts";
import { child } from "../schema-source.ts";
import type { ShapeResult } from "../shape.ts";
import { broughtBy } from "./import-list.ts";
import type { ImportSource } from "./import-source.ts";
import { type Entry, joinedDocument, type Scope } from "./joined-document.ts";
import { type ReadLong, type SchemaFile, SchemaFiles } from "./schema-files.ts";
import { hasFlags } from "./type-texts.ts";

/**
 * Adds the imported types and messages to a schema, with all types that they use. The rules then check them as a part of
 * the schema, and their diagnostics name the imported file. Returns `undefined` after an error, because every use of a
 * missing type would cause a further error.
 */
export function resolveImports(root: SchemaFile, imports: ImportSource, readLong: ReadLong): ShapeResult | undefined {
  if (root.document.imports === undefined) return root;
  const scope = new Resolver(new SchemaFiles(root, imports, readLong)).scopeOf(root, []);
  const document = scope && joinedDocument(root, scope);
  return document && { document, damaged: root.damaged };
}

class Resolver {
  readonly #files: SchemaFiles;
  readonly #scopes = new Map<SchemaFile, Scope | undefined>();

  constructor(files: SchemaFiles) {
    this.#files = files;
  }

  /** All definitions that a file has or imports. `importers`: the files that led to it. */
  scopeOf(file: SchemaFile, importers: readonly SchemaFile[]): Scope | undefined {
    if (!this.#scopes.has(file)) this.#scopes.set(file, this.#build(file, [...importers, file]));
    return this.#scopes.get(file);
  }

  #build(file: SchemaFile, chain: readonly SchemaFile[]): Scope | undefined {
    const own = ownEntries(file);
    const scope = new Map<string, Entry>();
    let isValid = true;
    for (const [path, names] of Object.entries(file.document.imports ?? {})) {
      const pointer = child("/imports", path);
      const offered = this.#offered(file, path, chain);
      isValid &&= offered !== undefined;
      if (offered === undefined) continue;
      for (const [index, brought] of broughtBy(names, path, offered).entries()) {
        const span = file.source.value(child(pointer, index));
        if ("problem" in brought) {
          file.sink.report("I002", span, brought.problem, brought.hint);
          isValid = false;
          continue;
        }
        const site = { file, span, name: brought.name };
        const added = brought.entries.map((entry) => add(withOrderOf(file, entry), site, own, scope));
        isValid &&= added.every(Boolean);
      }
    }
    return isValid ? new Map([...scope, ...own]) : undefined;
  }

  #offered(file: SchemaFile, path: string, chain: readonly SchemaFile[]): Scope | undefined {
    const imported = this.#files.imported(file, path);
    if (imported === undefined) return undefined;
    if (!chain.includes(imported)) return this.scopeOf(imported, chain);
    const cycle = [...chain.slice(chain.indexOf(imported)), imported].map((one) => one.file).join(" → ");
    const hint = "move what they share into a file of its own";
    file.sink.report("I001", file.source.key(child("/imports", path)), `the imports form a cycle: ${cycle}`, hint);
    return undefined;
  }
}

function ownEntries(home: SchemaFile): Scope {
  const { types, messages } = home.document;
  const entries: Omit<Entry, "homePointer">[] = [
    ...Object.entries(types).map(([name, definition]) => ({ pointer: child("/types", name), name, definition, home })),
    ...Object.entries(messages).flatMap(([family, members]) =>
      Object.entries(members).map(([name, definition]) => {
        return { pointer: child(child("/messages", family), name), family, name, definition, home };
      }),
    ),
  ];
  return new Map(entries.map((entry) => [entry.pointer, withOrderOf(home, { ...entry, homePointer: entry.pointer })]));
}

/**
 * A definition keeps the orders and the `trueByte` of the first file that has them. A file with only types need not have any.
 */
function withOrderOf({ document }: SchemaFile, entry: Entry): Entry {
  const usual = isLibrary(document) ? undefined : "big";
  const { byteOrder = usual, bitOrder = usual, trueByte = isLibrary(document) ? undefined : 1 } = document.frame;
  return {
    ...entry,
    byteOrder: entry.byteOrder ?? byteOrder,
    bitOrder: entry.bitOrder ?? bitOrder,
    trueByte: entry.trueByte ?? trueByte,
  };
}

/** The place that imports a name. */
interface ImportSite {
  readonly file: SchemaFile;
  readonly span: Span;
  readonly name: string;
}

/** Adds an imported definition, unless its name means something else already. Two imports can lead to the same definition. */
function add(entry: Entry, { file, span, name }: ImportSite, own: Scope, scope: Map<string, Entry>): boolean {
  const other = own.get(entry.pointer) ?? scope.get(entry.pointer) ?? entry;
  const isSame =
    other.home === entry.home &&
    other.homePointer === entry.homePointer &&
    isDeepStrictEqual(other.definition, entry.definition);
  const hasSameFlags = (other.trueByte ?? 1) === (entry.trueByte ?? 1) || !hasFlags(entry.definition);
  if (isSame && hasSameFlags && other.byteOrder === entry.byteOrder && other.bitOrder === entry.bitOrder) {
    scope.set(entry.pointer, entry);
    return true;
  }
  const subject = entry.name === name ? name : `${name} brings ${entry.name}, which`;
  const line = other.home.sink.lineOf(other.home.source.key(other.homePointer).start);
  if (isSame)
    file.sink.report(
      "I003",
      span,
      `${subject} is already imported with another ${hasSameFlags ? "byte order or bit order" : "trueByte"}`,
      `write ${hasSameFlags ? "frame.byteOrder and frame.bitOrder" : "frame.trueByte"} in ${other.home.file}`,
    );
  else
    file.sink.report(
      "I003",
      span,
      `${subject} is defined in ${other.home.file}:${line} too`,
      `import one under another name, as in ${entry.family === undefined ? "" : `${entry.family}.`}${entry.name} as Other${entry.name}`,
    );
  return false;
}
