/** Finds the named type and the unit of each value of a layout, in the schema from which the layout was made. */
import { type Definition, definitionOf, type History } from "./history.ts";
import type { ByName, Meaning, RecordedLayout, RecordedValue } from "./record.ts";

/** A field, or the key of a timer. */
export interface Site {
  /** A type, `Union.Case` or `family.Message`; or `timers`. */
  readonly owner: string;
  readonly name: string;
  readonly definition: Definition;
}

/** The layout as a record has it. The version of a frame is left out, so that an unchanged layout is equal in the next release. */
export function withMeanings(
  schema: History,
  layout: RecordedLayout,
  meaningAt: (site: Site) => Meaning | undefined = ({ definition }) => meaningOf(definition, schema.types),
): RecordedLayout {
  const { kind, id, name } = layout;
  const values = layout.values
    .filter(([path]) => path !== "(version)")
    .map(([path, form]): RecordedValue => {
      const site = siteAt(schema, layout, path);
      const meaning = site && meaningAt(site);
      return meaning === undefined ? [path, form] : [path, form, meaning];
    });
  return { kind, id, name, values };
}

/** Follows named types, also into the items of lists and maps. The outermost unit counts. */
export function meaningOf(definition: Definition, types: ByName<Definition> = {}): Meaning | undefined {
  const named = namedTypesOf(definition, types);
  const unit = [definition, ...named.values()].find((link) => link.unit !== undefined)?.unit;
  if (named.size === 0 && unit === undefined) return undefined;
  return { ...(named.size > 0 && { types: [...named.keys()] }), ...(unit !== undefined && { unit }) };
}

/** The field whose value has this path; `undefined` for the contents of a value, such as an item or a case. */
export function siteAt(schema: History, layout: RecordedLayout, path: string): Site | undefined {
  const root = rootOf(schema, layout);
  const isPlainKey = layout.kind === "timer" && root && innermost(schema, root).definition.struct === undefined;
  if (isPlainKey) return path === "key" ? root : undefined;
  if (!/^\w(.*\.)?\w*$/.test(path)) return undefined;
  let site = root;
  for (const [, mark, name = ""] of path.matchAll(/(^|[.=])(\w+)/g)) {
    if (site === undefined) break;
    const { owner, definition } = innermost(schema, site);
    const members = mark === "=" ? definition.cases : (definition.fields ?? definition.struct);
    const member = members !== undefined && Object.hasOwn(members, name) ? members[name] : undefined;
    const inner = mark === "=" ? `${owner}.${name}` : owner;
    site = member === undefined ? undefined : { owner: inner, name, definition: definitionOf(member) };
  }
  return site;
}

/** The definition that has the fields or the cases of a site's values. */
function innermost({ types = {} }: History, site: Site): Pick<Site, "owner" | "definition"> {
  const [owner, definition] = [...namedTypesOf(site.definition, types)].at(-1) ?? [site.owner, site.definition];
  return { owner, definition };
}

function namedTypesOf(definition: Definition, types: ByName<Definition>): ReadonlyMap<string, Definition> {
  const named = new Map<string, Definition>();
  for (let link: Definition | undefined = definition; link !== undefined;) {
    const name: string = link.type?.match(/\b[A-Z]\w*/g)?.at(-1) ?? "";
    // A type can contain itself, so the walk ends at a name that it has seen.
    link = named.has(name) || !Object.hasOwn(types, name) ? undefined : types[name];
    if (link !== undefined) named.set(name, link);
  }
  return named;
}

function rootOf(
  { tables, timers = {}, messages, shortForm }: History,
  { kind, name }: RecordedLayout,
): Site | undefined {
  if (kind === "row") return { owner: "tables", name, definition: { type: tables?.[name]?.row } };
  if (kind === "timer") {
    // The layout of a timer has its first name.
    const firstName = (timer: string) => Object.values(shortForm?.formerNames?.["timers"]?.[timer] ?? {})[0] ?? timer;
    const [current = "", timer] = Object.entries(timers).find(([timer]) => firstName(timer) === name) ?? [];
    return { owner: "timers", name: current, definition: { type: typeof timer === "string" ? timer : timer?.key } };
  }
  const family = messages[kind]?.[name]?.from ?? kind;
  const definition = messages[family]?.[name];
  return definition && { owner: `${family}.${name}`, name, definition };
}
