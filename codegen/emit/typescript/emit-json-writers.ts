import { jsonShapes, type RecordShape, type Shape } from "../../json/json-shapes.ts";
import type { Family, Model } from "../../model/model.ts";

/** The functions for `http.ts`, and for each family the entries of its table of writers. */
export interface JsonWriters {
  readonly functions: readonly string[];
  readonly entries: ReadonlyMap<Family, readonly string[]>;
}

/**
 * Prints a function for each message that writes its JSON in the newest version. In such a function V8 sees one shape of
 * object at each property, which makes it nearly three times as fast as the runtime's writer, which walks the shapes.
 *
 * The functions get only what a decoder has made, so they check no types. Messages with rare kinds of values get none.
 */
export function printJsonWriters(model: Model, families: readonly Family[]): JsonWriters {
  const printer = new Printer(jsonShapes(model));
  const entries = new Map(families.map((family) => [family, printer.entriesOf(family)]));
  return { functions: printer.functions(), entries };
}

/** An expression for a text. */
interface Code {
  readonly text: string;
  /** The names of the functions that it calls, directly or not. */
  readonly calls: readonly string[];
  /** Whether a record in it has a field that the newest version has removed. */
  readonly hidesFields: boolean;
}

class Printer {
  readonly #shapes: Readonly<Record<string, Shape>>;
  /** The function of each record within messages; `undefined` if it has none. */
  readonly #records = new Map<RecordShape, Code | undefined>();
  /** The named shapes that are being printed. */
  readonly #open = new Set<string>();
  readonly #sources = new Map<string, string>(Object.entries(HELPERS));
  readonly #used = new Set<string>();

  constructor(shapes: Readonly<Record<string, Shape>>) {
    this.#shapes = shapes;
  }

  entriesOf({ typeName }: Family): readonly string[] {
    const family = this.#shapes[typeName];
    const cases = family?.kind === "union" ? Object.entries(family.cases) : [];
    return cases.flatMap(([type, name]) => {
      const code = this.#record(this.#shapes[name] as RecordShape, name, type);
      if (code === undefined) return [];
      for (const called of code.calls) this.#used.add(called);
      return `${type}: { write: ${code.text}, hidesFields: ${code.hidesFields} },`;
    });
  }

  /** Only those that an entry needs, because a user's compiler may refuse unused ones. */
  functions(): readonly string[] {
    return [...this.#sources].filter(([name]) => this.#used.has(name)).map(([, source]) => source);
  }

  /** Prints a function, and returns its name. Only a message has a `type`. */
  #record(record: RecordShape, name: string, type?: string): Code | undefined {
    const fields = record.fields.filter(({ versions }) => versions?.removed === undefined);
    const values = fields.map((field) => this.#value(field.shape, `record["${field.name}"]`, name));
    if (!values.every((value) => value !== undefined)) return undefined;
    // No name of a schema has an underscore.
    const own = this.#sources.has(`write${name}`) ? `write${name}_${this.#sources.size}` : `write${name}`;
    const members = fields.map((field, index) => ({ ...field, value: values[index]?.text ?? "" }));
    this.#sources.set(own, recordFunction(own, type, members));
    return {
      text: own,
      calls: [...new Set([own, ...values.flatMap(({ calls }) => calls)])],
      hidesFields: fields.length < record.fields.length || values.some(({ hidesFields }) => hidesFields),
    };
  }

  /** A type that contains itself gets no code, because its depth needs a limit. */
  #named(name: string, value: string): Code | undefined {
    if (this.#open.has(name)) return undefined;
    this.#open.add(name);
    const code = this.#value(this.#shapes[name] as Shape, value, name);
    this.#open.delete(name);
    return code;
  }

  /** The JSON of the expression `value`, for the inside of a template literal. `owner` is the name of the nearest named shape. */
  #value(shape: Shape, value: string, owner: string): Code | undefined {
    switch (shape.kind) {
      case "boolean":
      case "integer":
        return plain(`\${${value}}`);
      case "bigint":
      case "uuid":
      case "ipv4":
      case "ipv6":
        return plain(`"\${${value}}"`);
      case "enum":
        return shape.unknown === undefined ? plain(`"\${${value}}"`) : undefined;
      case "text":
        return { ...plain(`\${jsonText(${value})}`), calls: ["jsonText"] };
      case "named":
        return this.#named(shape.name, value);
      case "nullable": {
        const item = this.#value(shape.item, value, owner);
        return item && { ...item, text: `\${${value} === null ? "null" : \`${item.text}\`}` };
      }
      case "list": {
        const item = this.#value(shape.item, "item", owner);
        const text = `\${jsonList(${value}, (item) => \`${item?.text}\`)}`;
        return item && { ...item, text, calls: ["jsonList", ...item.calls] };
      }
      case "record": {
        if (!this.#records.has(shape)) this.#records.set(shape, this.#record(shape, owner));
        const record = this.#records.get(shape);
        return record && { ...record, text: `\${${record.text}(${value})}` };
      }
      default:
        return undefined;
    }
  }
}

function plain(text: string): Code {
  return { text, calls: [], hidesFields: false };
}

interface Member {
  readonly name: string;
  readonly isOptional?: boolean;
  readonly value: string;
}

function recordFunction(name: string, type: string | undefined, members: readonly Member[]): string {
  if (members.length === 0) return `\nfunction ${name}(_: unknown): string {\n  return '{${typeMember(type)}}';\n}`;
  // If the first member is optional, each begins with a comma, and the first comma is cut off at the end.
  const isCut = type === undefined && members[0]?.isOptional === true;
  const lines = members.map(({ name: key, isOptional, value }, index) => {
    const comma = index > 0 || type !== undefined || isCut ? "," : "";
    return `  ${isOptional ? `if (record["${key}"] !== undefined) ` : ""}text += \`${comma}"${key}":${value}\`;`;
  });
  return [
    `\nfunction ${name}(value: unknown): string {`,
    "  const record = value as Readonly<Record<string, unknown>>;",
    `  let text = '${typeMember(type)}';`,
    ...lines,
    `  return \`{\${text${isCut ? ".slice(1)" : ""}}}\`;`,
    "}",
  ].join("\n");
}

function typeMember(type: string | undefined): string {
  return type === undefined ? "" : `"type":"${type}"`;
}

const HELPERS = {
  jsonText: String.raw`
/** Most texts need no escapes, and this test is faster than JSON.stringify. */
function jsonText(text: unknown): string {
  return /[^ !#-[\]-\ud7ff]/.test(text as string) ? JSON.stringify(text) : '"' + text + '"';
}`,
  jsonList: `
function jsonList(items: unknown, write: (item: unknown) => string): string {
  return "[" + (items as readonly unknown[]).map(write).join(",") + "]";
}`,
};
