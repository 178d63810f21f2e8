import { EventEmitter, on } from "node:events";
import { existsSync, type FSWatcher, watch } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { reasonOf } from "../../codegen/output.ts";
import { realPath } from "../../codegen/schema/imports/import-paths.ts";
import { readImportedFile } from "../../codegen/schema/imports/import-source.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { CommandError } from "../command.ts";
import { readTextFile } from "../schema/schema-file.ts";

/** Watches a schema and the files that it imports. It watches their directories, because editors replace a file by a new one. */
export class SchemaWatcher {
  readonly #schema: string;
  readonly #emitter = new EventEmitter();
  readonly #events: AsyncIterable<unknown>;
  readonly #files = new Set<string>();
  readonly #directories = new Map<string, FSWatcher>();
  #texts = "";

  constructor(schema: string, end: AbortSignal) {
    this.#schema = schema;
    this.#events = on(this.#emitter, "change", { signal: end });
    this.#watch(schema);
  }

  /** One change of a file causes several events. */
  events(): AsyncIterable<unknown> {
    return this.#events;
  }

  /**
   * Reads all files, and returns whether any has changed since the last call. A change can add imports, which are then
   * watched too.
   */
  async hasChanged(): Promise<boolean> {
    const texts = [await readTextFile(this.#schema)];
    const read = (path: string) => {
      // The watcher listens before the file is read, so that no change is missed.
      this.#watch(path);
      this.#watch(realPath(path));
      const text = readImportedFile(path);
      texts.push(path, text);
      return text;
    };
    loadSchema(texts[0] ?? "", this.#schema, { path: this.#schema, read });
    const before = this.#texts;
    this.#texts = JSON.stringify(texts);
    return this.#texts !== before;
  }

  close(): void {
    for (const watcher of this.#directories.values()) watcher.close();
  }

  #watch(file: string): void {
    this.#files.add(resolve(file));
    let directory = dirname(file);
    // The directory of an import can be made later.
    while (file !== this.#schema && !existsSync(directory) && directory !== dirname(directory))
      directory = dirname(directory);
    if (this.#directories.has(directory)) return;
    try {
      const watcher = watch(directory, (_, name) => this.#notice(resolve(join(directory, name ?? ""))));
      this.#directories.set(
        directory,
        watcher.on("error", (error) => this.#emitter.emit("error", error)),
      );
    } catch (error) {
      throw new CommandError(`cannot watch ${directory}: ${reasonOf(error)}`, { cause: error });
    }
  }

  #notice(path: string): void {
    if ([...this.#files].some((file) => file === path || file.startsWith(path + sep))) this.#emitter.emit("change");
  }
}
