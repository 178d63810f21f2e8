import { isDeepStrictEqual } from "node:util";
import { encodeTablesMessage } from "../../../../generated/tables/codec.ts";
import type { TablesMessage } from "../../../../generated/tables/messages.ts";
import type { CommandLayouts } from "../../../protocol/replicated/system-port.ts";
import { compareRecords } from "../../../shared/release/compare-records.ts";
import type { Renames } from "../../../shared/release/pair-values.ts";
import { StoredHistory } from "../short-form/stored-history.ts";
import { isShortForm, type Layout, type ServiceCatalog } from "../upgrades/layouts.ts";

type AnyLayout = Omit<Layout, "kind"> & { readonly kind: Layout["kind"] | "command" };

/** The first chunk of each snapshot of this code. */
export function catalogChunk(catalog: ServiceCatalog, schemaVersion: number | undefined): Uint8Array {
  const last = chunks.get(catalog);
  if (last !== undefined && last.schemaVersion === schemaVersion) return last.chunk;
  const layoutOf = ({ values, ...layout }: AnyLayout) => ({
    ...layout,
    values: values.map(([path, form]) => ({ path, form })),
  });
  const { schema, json } = catalog;
  const layouts = layoutsIn(catalog).map(layoutOf);
  const chunk = encodeTablesMessage({ type: "Catalog", schema, json, layouts, schemaVersion }, 2);
  chunks.set(catalog, { schemaVersion, chunk });
  return chunk;
}

/** The layouts in which other code has written a snapshot. Only layouts in which something is stored are compared. */
export class StoredCatalog {
  readonly history: StoredHistory;
  readonly #stored: readonly AnyLayout[];
  readonly #own: readonly AnyLayout[];
  readonly #renames: Renames | undefined;
  readonly #problems = new Map<string, string | undefined>();

  constructor({ layouts, schema }: TablesMessage & { readonly type: "Catalog" }, own: ServiceCatalog) {
    this.#stored = layouts.map(({ kind, values, ...layout }) => {
      return {
        ...layout,
        kind: kind as AnyLayout["kind"],
        values: values.map(({ path, form }) => [path, form] as const),
      };
    });
    this.#own = layoutsIn(own);
    this.history = new StoredHistory(schema, own.schema);
    // This code cannot know the renames of a later release, or those that the long form has made before `hawser adopt`.
    const isKnown = newestIn(this.#stored) <= newestIn(this.#own) && isShortForm(schema);
    this.#renames = isKnown ? own.renames : undefined;
  }

  /** How the stored layouts of commands relate to those of this code. */
  get commands(): CommandLayouts {
    const own = this.#own.filter(isCommand);
    if (own.some(({ name, version }) => this.problemOf("command", name, version))) return "changed";
    const stored = this.#stored.filter(isCommand);
    return own.length === 0 || isDeepStrictEqual(own, stored) ? "stored" : "missing";
  }

  /** Whether this code has each job type of the stored schema, in all its versions and under the same name. */
  get hasSameJobs(): boolean {
    return this.#stored.every((stored) => {
      const { kind, id, name, version } = stored;
      const isSame = (own: AnyLayout) =>
        own.kind === kind && own.id === id && own.name === name && own.version === version;
      return kind !== "work" || (this.#own.some(isSame) && this.problemOf(kind, name, version) === undefined);
    });
  }

  /**
   * Checks the stored commands up to a schema version, and describes one that this code would misread; `undefined` if there
   * is none.
   */
  anyCommandProblem(versionMax: number): string | undefined {
    const own = this.#own.filter(isCommand);
    for (const { id, name, version } of own.length === 0 ? [] : this.#stored.filter(isCommand)) {
      if (version > versionMax) continue;
      const present = own.find((layout) => layout.id === id && layout.version === version);
      const problem = present ? this.problemOf("command", present.name, version) : "this code lacks it";
      if (problem !== undefined) return `${name} in version ${version}: ${problem}`;
    }
    return undefined;
  }

  /**
   * Returns why this code would misread what it regards as the table, message or timer with this name; `undefined` if it
   * reads the data correctly.
   */
  problemOf(kind: AnyLayout["kind"], name: string, version: number): string | undefined {
    const key = `${kind} ${version} ${name}`;
    if (!this.#problems.has(key)) this.#problems.set(key, this.#compare(kind, name, version));
    return this.#problems.get(key);
  }

  /**
   * Like `problemOf`, for one timer. A timer's layout has the enum values of all versions, so only those in this
   * timer's key are compared.
   */
  problemOfTimer(kind: string, timer: string): string | undefined {
    if (this.problemOf("timer", kind, 0) === undefined) return undefined;
    const parts: readonly unknown[] = JSON.parse(timer);
    let position = 0;
    return this.#compare("timer", kind, 0, ([, form]) => {
      if (form.startsWith("case ")) return form === `case ${parts[position]}`;
      position += 1;
      return true;
    });
  }

  #compare(
    kind: AnyLayout["kind"],
    name: string,
    version: number,
    isStored = (_: AnyLayout["values"][number]) => true,
  ): string | undefined {
    const alike = (layout: AnyLayout) => layout.kind === kind && layout.version === version;
    const own = this.#own.find((layout) => alike(layout) && layout.name === name);
    const stored = this.#stored.find((layout) => alike(layout) && layout.id === own?.id);
    // Without a layout on both sides there is nothing to compare. Data that this code lacks is refused when it is
    // decoded.
    if (own === undefined || stored === undefined) return undefined;
    const written = { layouts: [{ ...stored, values: stored.values.filter(isStored) }] };
    const [difference] = compareRecords(written, { layouts: this.#own.filter(alike) }, this.#renames);
    return difference?.text ?? this.history.unitProblem(stored, own);
  }
}

function layoutsIn({ layouts, commands = [] }: ServiceCatalog): readonly AnyLayout[] {
  return [...layouts, ...commands.map((layout) => ({ ...layout, kind: "command" as const }))];
}

function newestIn(layouts: readonly AnyLayout[]): number {
  return layouts.reduce((newest, { version }) => Math.max(newest, version), 0);
}

function isCommand({ kind }: AnyLayout): boolean {
  return kind === "command";
}

const chunks = new WeakMap<
  ServiceCatalog,
  { readonly schemaVersion: number | undefined; readonly chunk: Uint8Array }
>();
