/**
 * A unit leaves no trace in a layout. `hawser release` protects the units in its history, but a store may have run an unreleased
 * schema or another branch. So a strict service also compares its units with those of the stored schema.
 */
import type { History } from "./release-changes.ts";

/** A table, message or timer, as its layout identifies it. */
interface Subject {
  readonly kind: string;
  readonly id: string;
  readonly version: number;
}

/** The parts of a history that are read here. */
interface Schema extends History {
  readonly strict?: object;
  readonly tables?: ByName<{ readonly tag: number; readonly row: string }>;
  readonly timers?: ByName<{ readonly key: string }>;
  readonly shortForm?: NonNullable<History["shortForm"]> & { readonly formerNames?: ByName<ByName<ByName<string>>> };
}

/** A type, message, case or field. */
interface Definition {
  readonly type?: string | undefined;
  readonly from?: string;
  readonly unit?: string;
  readonly tag?: number;
  readonly since?: number;
  readonly removed?: number;
  readonly struct?: ByName<Definition | string>;
  readonly fields?: ByName<Definition | string>;
  readonly cases?: ByName<Definition>;
}

type ByName<Value> = Readonly<Record<string, Value>>;

/** Describes a number that the two schemas give different units. Their layouts must match, because fields are paired by position. */
export function unitMisreading(stored: Schema, own: Schema, subject: Subject): string | undefined {
  if (stored.strict === undefined || own.strict === undefined) return undefined;
  // The key of a timer has the version 0, and the same fields in all releases.
  const release = subject.version || 1;
  const pending: [string[], Definition, Definition][] = [[[], rootOf(stored, subject), rootOf(own, subject)]];
  const compared = new Map<Definition, Set<Definition>>();
  for (const [path, former, current] of pending) {
    const [was, storedUnit] = resolved(stored, former);
    const [is, ownUnit] = resolved(own, current);
    if (storedUnit !== undefined && ownUnit !== undefined && storedUnit !== ownUnit)
      return `${path.join(".") || "key"} is stored in the unit ${storedUnit}, and this code reads it as ${ownUnit}`;
    // Skips pairs that were already compared, because a type can contain itself.
    const partners = compared.get(was) ?? new Set();
    if (partners.has(is)) continue;
    compared.set(was, partners.add(is));
    const ownFields = fieldsIn(is, release);
    for (const [at, [name, field]] of fieldsIn(was, release).entries())
      pending.push([[...path, name], field, ownFields[at]?.[1] ?? NOTHING]);
    for (const [name, storedCase] of Object.entries(was.cases ?? {}))
      if (existsIn(storedCase, release))
        pending.push([[...path, name], storedCase, withTag(is.cases, String(storedCase.tag)) ?? NOTHING]);
  }
  return undefined;
}

function rootOf({ tables, timers = {}, messages, shortForm }: Schema, { kind, id }: Subject): Definition {
  if (kind === "row") return { type: withTag(tables, id)?.row };
  if (kind !== "timer") return withTag<Definition>(messages[kind], id) ?? NOTHING;
  const firstName = (name: string) => Object.values(shortForm?.formerNames?.["timers"]?.[name] ?? {})[0] ?? name;
  return { type: Object.entries(timers).find(([name]) => firstName(name) === id)?.[1].key };
}

/** Follows named types, also into the items of lists and maps. The outermost unit counts. */
function resolved(schema: Schema, definition: Definition): [Definition, unit: string | undefined] {
  const chain = new Set([definition]);
  for (const { from, type = from } of chain) {
    const name = type?.match(/\b[A-Z]\w*/g)?.at(-1);
    const named = name === undefined ? undefined : schema.types?.[name];
    if (named !== undefined) chain.add(named);
  }
  const links = [...chain];
  return [links.at(-1) ?? definition, links.find(({ unit }) => unit !== undefined)?.unit];
}

function fieldsIn({ struct, fields = struct ?? {} }: Definition, release: number): readonly [string, Definition][] {
  return Object.entries(fields)
    .map(([name, field]): [string, Definition] => [name, typeof field === "string" ? { type: field } : field])
    .filter(([, field]) => existsIn(field, release));
}

function existsIn({ since = 1, removed = Infinity }: Definition, release: number): boolean {
  return since <= release && release < removed;
}

function withTag<Tagged extends { readonly tag?: number }>(
  all: ByName<Tagged> | undefined,
  tag: string,
): Tagged | undefined {
  return Object.values(all ?? {}).find((tagged) => String(tagged.tag) === tag);
}

const NOTHING: Definition = {};
