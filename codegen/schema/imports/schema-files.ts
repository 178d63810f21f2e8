import type { DiagnosticSink } from "../diagnostics.ts";
import { child, type SchemaSource } from "../schema-source.ts";
import { checkShape, type ShapeResult } from "../shape.ts";
import { locate, realPath } from "./import-paths.ts";
import type { ImportSource } from "./import-source.ts";

/** A file whose YAML and shape are checked. */
export interface SchemaFile extends ShapeResult {
  readonly file: string;
  readonly source: SchemaSource;
  readonly sink: DiagnosticSink;
}

/** Reads the text of an imported file. The source has the long form, also for a short file. */
export type ReadLong = (text: string, sink: DiagnosticSink, path: string) => SchemaSource | undefined;

/** The most files that one schema imports, directly or not. */
const importedFilesMax = 256;

/** Reads each imported file once. */
export class SchemaFiles {
  readonly #root: SchemaFile;
  readonly #imports: ImportSource;
  readonly #readLong: ReadLong;
  /** By real path; `undefined` for a file with errors. */
  readonly #files = new Map<string, SchemaFile | undefined>();

  constructor(root: SchemaFile, imports: ImportSource, readLong: ReadLong) {
    this.#readLong = readLong;
    this.#root = root;
    this.#imports = imports;
    this.#files.set(realPath(root.file), root);
  }

  /** Loads the file at a path in the imports of `importer`. If that fails, reports why and returns `undefined`. */
  imported(importer: SchemaFile, path: string): SchemaFile | undefined {
    const refuse = (message: string, hint: string): undefined => {
      importer.sink.report("I001", importer.source.key(child("/imports", path)), message, hint);
    };
    if (/^([/\\]|[A-Za-z]+:)|\\/.test(path))
      return refuse(
        `"${path}" would not be found on other machines`,
        "write a path from this file, such as ../common/types.yaml",
      );
    const file = locate(importer.file, path);
    if (this.#files.has(realPath(file))) return this.#files.get(realPath(file));
    if (this.#files.size > importedFilesMax)
      return refuse(`a schema imports at most ${importedFilesMax} files`, "join some of them");
    let text: string;
    try {
      text = this.#imports.read(file);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const orPackage = path.includes("/") && !path.startsWith(".") ? ", or with the name of an installed package" : "";
      return refuse(`cannot read ${file}: ${reason}`, `the path must start at the folder of this file${orPackage}`);
    }
    const sink = this.#root.sink.imported(text, this.#imports.nameOf?.(file) ?? file);
    const source = this.#readLong(text, sink, file);
    const shape = source && checkShape(source, sink);
    const found = source && shape && sink.diagnostics.length === 0 ? { ...shape, file, source, sink } : undefined;
    this.#files.set(realPath(file), found);
    return found;
  }
}
