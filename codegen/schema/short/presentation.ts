/** What a short file says about showing its records, and its history does not record: times, and the order of fields. */
import type { Presentation, SchemaDocument } from "../document.ts";
import type { Declarations, Field, Fields } from "./declarations.ts";

export function declaredPresentation({ types, answers, calls }: Declarations): Presentation {
  const members = new Map<string, Member>();
  const add = (path: string, { form, hasTimes }: Field) => members.set(path, { ...form, hasTimes });
  const namesOf = ({ fields }: Fields) => fields.map(({ name }) => name);
  const fieldOrders = Object.fromEntries(calls.map((call) => [call.name, namesOf(call)]));
  const addRecord = (owner: string, record: Fields) => {
    fieldOrders[owner] = namesOf(record);
    for (const field of record.fields) add(`${owner}.${field.name}`, field);
  };
  for (const [name, answer] of answers) addRecord(name, answer);
  for (const call of calls) if (call.kind === "work") addRecord(call.name, call);
  for (const [name, type] of types) {
    if (type.kind === "type") add(name, type);
    else if (type.kind === "struct") addRecord(name, type);
    else if (type.kind === "union") for (const record of type.cases) addRecord(name + record.name, record);
  }
  return { fieldOrders, timeUnits: timeUnitsOf(members) };
}

/**
 * For a stored schema without its short file. There `time` is `i53` with `unit: ms`, which a duration can be too, and
 * `list<time>` is the same as `list<int>`.
 */
export function inferredPresentation({ types }: SchemaDocument): Presentation {
  const members = new Map<string, Member>();
  const add = (path: string, form: string | Omit<Member, "hasTimes">) => {
    const { type, unit } = typeof form === "string" ? { type: form, unit: undefined } : form;
    members.set(path, { type, unit, hasTimes: /^i53 *\??$/.test(type) && unit === "ms" });
  };
  const addRecord = (owner: string, fields: object = {}) => {
    for (const [name, field] of Object.entries(fields)) add(`${owner}.${name}`, field);
  };
  for (const [name, type] of Object.entries(types)) {
    if ("type" in type && type.as === undefined) add(name, type);
    else if ("struct" in type) addRecord(name, type.struct);
    else if ("union" in type)
      for (const [caseName, { fields }] of Object.entries(type.cases)) addRecord(name + caseName, fields);
  }
  return { timeUnits: timeUnitsOf(members) };
}

/** A field or an alias. */
interface Member {
  readonly type: string;
  readonly unit?: string | undefined;
  readonly hasTimes: boolean;
}

function timeUnitsOf(members: ReadonlyMap<string, Member>): Presentation["timeUnits"] {
  const unitOf = (path: string, visited: readonly string[]): string | undefined => {
    const member = members.get(path);
    // The rules report a cycle of aliases later.
    if (member === undefined || visited.includes(path)) return undefined;
    const [, itemType = ""] = /\b(\w+)[\s>?]*$/.exec(member.type) ?? [];
    const inherited = member.hasTimes ? "ms" : unitOf(itemType, [...visited, path]);
    return inherited && (member.unit ?? inherited);
  };
  const units = [...members.keys()].toSorted().map((path) => [path, unitOf(path, [])]);
  return Object.fromEntries(units.filter(([, unit]) => unit !== undefined));
}
