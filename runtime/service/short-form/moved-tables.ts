/**
 * A release that moves rows from a removed table into new ones has no handlers for the removed table. With
 * `upgrade: "manual"` it still runs the previous release for a while, during which its new tables are empty. Calls that use
 * them are refused, because they would answer as if the rows did not exist.
 *
 * The same holds for a table whose migration replaces a field: a row that this code writes before the upgrade would have
 * neither the old field nor the new ones. Queries can still read such a table.
 */
import { lacksFieldOf } from "../../protocol/shared/removed-fields.ts";
import type { ServiceDefinition } from "../definition.ts";
import type { Context } from "../service-code.ts";
import type { ShortForm } from "./short-handlers.ts";

type Section = Readonly<Record<string, unknown>> | undefined;
type Sections = Readonly<Record<string, Section>>;
/** The context of a query has no version. */
type AnyContext = Pick<Context, "tables"> & Partial<Pick<Context, "version">>;

/** Wraps the handlers of calls, timers and jobs, if the newest release moves rows. */
export function guardingMoves(sections: Sections, definition: ServiceDefinition, { migrations }: ShortForm): Sections {
  const release = definition.versions.at(-1) ?? 1;
  const isMigrated = (name: string) => migrations.some(({ table, since }) => table === name && since === release);
  const sources = definition.tables.filter(({ name, removed }) => removed === release && isMigrated(name));
  const losesField = (message: string) => lacksFieldOf(release - 1, release, definition.removedFields?.row?.[message]);
  const targets = definition.tables.filter(({ name, since, message }) =>
    since === release ? sources.length > 0 : isMigrated(name) && losesField(message),
  );
  if (targets.length === 0) return sections;

  const guardedTables = ({ tables, version }: AnyContext) => {
    const guarded = { ...tables };
    for (const { name, since } of targets) {
      const get = () => {
        const hasRows =
          version === undefined && since === release && sources.some((source) => tables[source.name]?.size !== 0);
        if (!hasRows && (version ?? release) >= release) return tables[name];
        const what = since === release ? "rows" : "fields";
        throw new Error(`the table ${name} gets its ${what} at the upgrade to release ${release}: run hawser upgrade`);
      };
      Object.defineProperty(guarded, name, { get });
    }
    return guarded;
  };
  const guard = (owner: Section, handler: unknown) =>
    typeof handler !== "function"
      ? handler
      : (...args: unknown[]) => {
          const context = args.pop() as AnyContext;
          // A copy would read `caller`, and so keep watchers from sharing an answer.
          const get = (_: object, key: string) =>
            key === "tables" ? guardedTables(context) : Reflect.get(context, key);
          return handler.call(owner, ...args, new Proxy(context, { get }));
        };
  const mapped = (section: Section, change: (member: unknown, name: string) => unknown): Section =>
    Object.fromEntries(Object.entries(section ?? {}).map(([name, member]) => [name, change(member, name)]));
  const each = (name: string) => [name, mapped(sections[name], (handler) => guard(sections[name], handler))];
  const jobs = mapped(sections["jobs"], (job) =>
    mapped(job as Section, (member, name) =>
      name === "done" || name === "failed" ? guard(job as Section, member) : member,
    ),
  );
  return { ...sections, ...Object.fromEntries(["commands", "queries", "timers"].map(each)), jobs };
}
