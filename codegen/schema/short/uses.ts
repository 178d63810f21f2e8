import { answeringFamilies, callKinds } from "../../model/service-model.ts";
import { type FieldDefinitions, fieldDefinition, indexesOf, type SchemaDocument } from "../document.ts";
import { typesUsedBy } from "../imports/type-texts.ts";
import { own } from "./short-document.ts";

/** Where values of a type or a message occur, directly or inside other types. */
export interface Use {
  /** The tables whose rows have it. */
  readonly tables: ReadonlySet<string>;
  /** The calls whose clients send it, and the jobs that have it in their arguments or results. */
  readonly sent: ReadonlySet<string>;
  /** The commands and queries that answer with it. */
  readonly read: ReadonlySet<string>;
  /** The keys of tables and timers that have it. */
  readonly keys: ReadonlySet<string>;
  /** Not empty if the claims contain it. */
  readonly claims: ReadonlySet<string>;
}

/** Returns the uses of a type by its name, and those of a message by `family.Name`. */
export function usesIn(document: SchemaDocument): (owner: string) => Use {
  const { types, messages, tables = {}, timers = {}, flows = {}, caller } = document;
  const uses = new Map<string, { [How in keyof Use]: Set<string> }>();
  const useOf = (owner: string) => {
    const known = uses.get(owner);
    const use = known ?? { tables: new Set(), sent: new Set(), read: new Set(), keys: new Set(), claims: new Set() };
    uses.set(owner, use);
    return use;
  };
  const add = (first: readonly string[], how: keyof Use, user: string) => {
    const names = new Set(first);
    for (const name of names) {
      useOf(name)[how].add(user);
      const type = own(types, name);
      for (const inner of type === undefined ? [] : typesUsedBy(type)) names.add(inner);
    }
  };
  const addMessage = (family: string, name: string, how: keyof Use, user: string) => {
    const home = messages[family]?.[name]?.from ?? family;
    const message = messages[home]?.[name];
    if (message !== undefined) add([`${home}.${name}`, ...typesUsedBy(message)], how, user);
  };
  for (const [name, table] of Object.entries(tables).filter(([, { removed }]) => removed === undefined)) {
    add([table.row], "tables", name);
    const row = own(types, table.row);
    const fields: FieldDefinitions = row !== undefined && "struct" in row ? row.struct : {};
    const unique = indexesOf(table).flatMap(([, index]) => (index.unique && !index.removed ? index.fields : []));
    for (const field of [...table.key, ...unique].flatMap((one) => own(fields, one) ?? []))
      add(typesUsedBy({ type: fieldDefinition(field).type, doc: "" }), "keys", name);
  }
  for (const [name, timer] of Object.entries(timers))
    add([typeof timer === "string" ? timer : timer.key], "keys", name);
  if (caller !== undefined) add([caller], "claims", caller);
  for (const { ask, answer, refusal = [] } of Object.values(flows)) {
    const kind = callKinds.find((one) => own(messages[one], ask)) ?? "command";
    addMessage(kind, ask, "sent", ask);
    for (const name of [...answer, ...refusal])
      addMessage(answeringFamilies[kind], name, kind === "work" ? "sent" : "read", ask);
  }
  return useOf;
}

/** Like `usesIn`, but removed tables count too, because their migrations still read rows. */
export function usesInAllTables(document: SchemaDocument): (owner: string) => Use {
  return usesByDocument.getOrInsertComputed(document, () => {
    const tables = Object.entries(document.tables ?? {}).map(([name, { removed: _, ...table }]) => [name, table]);
    return usesIn({ ...document, tables: Object.fromEntries(tables) });
  });
}

/** The types of each release need the same uses. */
const usesByDocument = new WeakMap<SchemaDocument, (owner: string) => Use>();
