/**
 * A fact is a value's meaning, such as an amount in cents, which no release changes. A form is the way in which one
 * release writes a fact as fields. Forms use no code of hawser, so they can judge it.
 */
import { isDeepStrictEqual } from "node:util";

export type Fact = number | string | readonly string[] | undefined;
export type Fields = Readonly<Record<string, unknown>>;

export interface Form {
  /** The type of each field, as the schema spells it. */
  readonly fields: Readonly<Record<string, string>>;
  /** The named types that the fields use. */
  readonly types?:
    | Readonly<Record<string, { readonly fields: Form["fields"] } | { readonly enum: readonly string[] }>>
    | undefined;
  write(fact: Fact): Fields;
  read(fields: Fields): Fact;
}

/** Whether the form can hold the fact without loss. */
export function fits(form: Form, fact: Fact): boolean {
  return isDeepStrictEqual(form.read(form.write(fact)), fact);
}

export function plain(name: string, type: string): Form {
  return { fields: { [name]: type }, write: (fact) => ({ [name]: fact }), read: (fields) => fields[name] as Fact };
}

/** The form before a field is added or after it is removed. Readers assume this fact. */
export function missing(assumed: Fact): Form {
  return { fields: {}, write: () => ({}), read: () => assumed };
}

export function euros(name: string): Form {
  return {
    fields: { [name]: "number" },
    write: (cents) => ({ [name]: Number(cents) / 100 }),
    read: (fields) => Math.round(Number(fields[name]) * 100),
  };
}

export function scaled(name: string, factor: number): Form {
  return {
    fields: { [name]: "int" },
    write: (cents) => ({ [name]: Number(cents) * factor }),
    read: (fields) => Number(fields[name]) / factor,
  };
}

/** With a space as its separator, this form cannot hold the first name "Mary Ann". */
export function joined(name: string, separator: string): Form {
  return {
    fields: { [name]: "string" },
    write: (parts) => ({ [name]: (parts as string[]).join(separator) }),
    read(fields) {
      const [first = "", ...rest] = String(fields[name]).split(separator);
      return [first, rest.join(separator)];
    },
  };
}

export function split(first: string, last: string): Form {
  return {
    fields: { [first]: "string", [last]: "string" },
    write: (parts) => ({ [first]: (parts as string[])[0], [last]: (parts as string[])[1] }),
    read: (fields) => [String(fields[first]), String(fields[last])],
  };
}

/** This form cannot hold the audience "Owner". */
export function hiddenFlag(name: string): Form {
  return {
    fields: { [name]: "boolean" },
    write: (audience) => ({ [name]: audience !== "Public" }),
    read: (fields) => (fields[name] ? "Staff" : "Public"),
  };
}

export function optional(name: string, ifAbsent: string): Form {
  return {
    fields: { [name]: "string?" },
    write: (fact) => ({ [name]: fact === ifAbsent ? undefined : fact }),
    read: (fields) => (fields[name] as Fact) ?? ifAbsent,
  };
}

export function wrapped(inner: Form, name: string, type: string): Form {
  return {
    fields: { [name]: type },
    types: { ...inner.types, [type]: { fields: inner.fields } },
    write: (fact) => ({ [name]: inner.write(fact) }),
    read: (fields) => inner.read(fields[name] as Fields),
  };
}

/** Adds a field that is derived from the others. If it disagrees with them, readers get `ifWrong`. */
export function withLabel(source: Form, name: string, ifWrong: Fact): Form {
  const labelOf = (fields: Fields) => `about ${source.read(fields)}`;
  return {
    fields: { ...source.fields, [name]: "string" },
    types: source.types,
    write: (fact) => ({ ...source.write(fact), [name]: labelOf(source.write(fact)) }),
    read: (fields) => (fields[name] === labelOf(fields) ? source.read(fields) : ifWrong),
  };
}

export function renamed(former: Form, from: string, to: string): Form {
  const rename = <Value>(fields: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name === from ? to : name, value]));
  return {
    fields: rename(former.fields),
    types: former.types,
    write: (fact) => rename(former.write(fact)),
    read: (fields) => former.read({ ...fields, [from]: fields[to] }),
  };
}
