import type { FieldDefinitions, History, Lifetime, SchemaDocument, TypeDefinition } from "../document.ts";
import { typesUsedBy } from "../imports/type-texts.ts";
import { withFields } from "./merge-types.ts";
import { own } from "./short-document.ts";

type Mapping<Value> = Readonly<Record<string, Value>>;

/**
 * Removes what only the releases before `oldest` have, and the types that nothing uses. Timers are kept, because they
 * can be pending for years. Tags need not be reserved: every frame has its version, and retired versions are refused.
 */
export function withoutRetired(document: SchemaDocument, oldest: number, imported: object): SchemaDocument {
  const served = <Member extends Lifetime>(all: Mapping<Member> = {}, change = (one: Member) => one): Mapping<Member> =>
    mapped(all, (one) => ((one.removed ?? Infinity) <= oldest ? undefined : change(one)));
  const later = <Form>(forms: Mapping<Form> = {}) =>
    nonEmpty(mapped(forms, (form, before) => (Number(before) > oldest ? form : undefined)));
  const withForms = <One extends History>(one: One) => {
    if (one.before === undefined) return one;
    const { before, ...today } = one;
    return { ...today, ...(later(before) && { before: later(before) }) } as One;
  };
  const fields = (all: FieldDefinitions = {}) =>
    served(all as Mapping<Lifetime & History>, withForms) as FieldDefinitions;
  const record = <One extends { readonly fields?: FieldDefinitions }>({ fields: all, ...one }: One) =>
    ({ ...one, ...withFields(fields(all)) }) as One;
  const type = (one: TypeDefinition): TypeDefinition => {
    if ("type" in one) return withForms(one);
    if ("struct" in one) return { ...one, struct: fields(one.struct) };
    if ("union" in one) return { ...one, cases: served(one.cases, record) };
    const values = served(one.values, ({ olderAs, ...value }) =>
      olderAs !== undefined && (value.since ?? 1) > oldest ? { ...value, olderAs } : value,
    );
    return { ...one, values };
  };
  const messages = mapped(document.messages, (family) => nonEmpty(served(family, record)));
  const isServed = (ask: string) => Object.values(messages).some((family) => own(family, ask));
  const tables = served(document.tables, (table) => ({
    ...table,
    ...(table.indexes && { indexes: served(table.indexes as Mapping<Lifetime>) as typeof table.indexes }),
  }));
  const types = mapped(document.types, (one, name) => (Object.hasOwn(imported, name) ? one : type(one)));
  const flows = mapped(document.flows ?? {}, (flow) => (isServed(flow.ask) ? flow : undefined));
  const { formerNames = {}, conversions, ...shortForm } = document.shortForm ?? { format: 1 };
  const names = mapped(formerNames, (all, owner) => {
    // Timers and jobs are stored under their first names.
    if (owner === "timers") return all;
    if (owner === "work") return nonEmpty(mapped(all, (former, job) => own(messages["work"], job) && former));
    return nonEmpty(mapped(all, later));
  });
  const kept = conversions && mapped(conversions, (one) => (one.since > oldest ? one : { since: one.since }));
  return withUsedTypes({
    ...document,
    types,
    messages,
    tables,
    flows,
    shortForm: { ...shortForm, formerNames: names, ...(kept && { conversions: kept }) },
  });
}

function withUsedTypes(document: SchemaDocument): SchemaDocument {
  const { types, messages, tables = {}, timers = {}, caller } = document;
  const used = new Set([
    caller,
    ...Object.values(tables).map(({ row }) => row),
    ...Object.values(timers).map((timer) => (typeof timer === "string" ? timer : timer.key)),
    ...Object.values(messages).flatMap((family) => Object.values(family).flatMap(typesUsedBy)),
  ]);
  for (const name of used) {
    const type = own(types, name ?? "");
    for (const inner of type === undefined ? [] : typesUsedBy(type)) used.add(inner);
  }
  return { ...document, types: mapped(types, (type, name) => (used.has(name) ? type : undefined)) };
}

/** Leaves out the entries that become `undefined`. */
function mapped<From, To>(from: Mapping<From>, change: (value: From, name: string) => To | undefined): Mapping<To> {
  const entries = Object.entries(from).map(([name, value]) => [name, change(value, name)]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function nonEmpty<Value extends object>(value: Value): Value | undefined {
  return Object.keys(value).length === 0 ? undefined : value;
}
