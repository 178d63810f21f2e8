import { isDeepStrictEqual } from "node:util";
import { converted } from "../../wire/json/converted-values.ts";
import type { JsonField, JsonRecordShape } from "../../wire/json/shapes.ts";
import { isRecord } from "../../wire/values.ts";
import type { ServiceDefinition, TableDefinition } from "../definition.ts";
import { stateJsonOf } from "../inspection/state-json.ts";
import type { Row } from "../tables/stored-table.ts";

type Path = readonly (string | number)[];

/** A place in a row whose value has changed by being stored. */
export interface Difference {
  /** Begins with the name of a field of the row. */
  readonly path: Path;
  readonly given: unknown;
  readonly stored: unknown;
  /** The field at that place. An item of a list or map has none, and neither has a name that its record lacks. */
  readonly field: JsonField | undefined;
}

/** Compares two rows at any depth. A missing key, `undefined` and `null` are the same. */
export function differencesOf(
  definition: ServiceDefinition,
  table: TableDefinition,
  row: Row,
  storedRow: Row,
): readonly Difference[] {
  const { copy, fieldsOf } = withFields(definition, table, row);
  const compareEntries = (given: object, stored: object, parent: Path): Difference[] =>
    [...new Set([...Object.keys(given), ...Object.keys(stored)])].flatMap((key) =>
      compare({
        path: [...parent, Array.isArray(given) ? Number(key) : key],
        given: Reflect.get(given, key) ?? undefined,
        stored: Reflect.get(stored, key) ?? undefined,
        field: fieldsOf.get(given)?.find(({ name }) => name === key),
      }),
    );
  const compare = (place: Difference): Difference[] => {
    const { path, given, stored } = place;
    if (isDeepStrictEqual(given, stored)) return [];
    const areLists = Array.isArray(given) && Array.isArray(stored) && given.length === stored.length;
    if (areLists || (isRecord(given) && isRecord(stored))) return compareEntries(given as Row, stored as Row, path);
    return [place];
  };
  return compareEntries(copy, storedRow, []);
}

/** The path of the first value in these fields that the stored row lacks. */
export function pathLostIn(
  definition: ServiceDefinition,
  table: TableDefinition,
  fields: readonly string[],
  row: Row,
  storedRow: Row,
): string | undefined {
  const lost = fields.length === 0 ? undefined : lossIn(fields, differencesOf(definition, table, row, storedRow));
  return lost && pathText(lost);
}

/** The first lost value in these fields. Other fields may differ without a loss, such as in the case of a UUID. */
export function lossIn(fields: readonly string[], differences: readonly Difference[]): Difference | undefined {
  // A part without a name has its fields in the row itself.
  const isAsked = ({ path }: Difference) => fields.some((name) => name === path[0] || name === "");
  return differences.find((one) => isAsked(one) && !isLeftOut(one));
}

/** A field that was left out may be stored as its default. */
function isLeftOut({ path, given, field }: Difference): boolean {
  return given === undefined && (path.length === 1 || field !== undefined);
}

/** Such as `lines[0].price`. */
export function pathText({ path: [name, ...inner] }: Difference): string {
  return name + inner.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`)).join("");
}

/** Copies a row, and notes the fields of each record in the copy, because a map looks like a record. */
function withFields(definition: ServiceDefinition, table: TableDefinition, row: Row) {
  const shapes = definition.catalog === undefined ? {} : stateJsonOf(definition).shapes;
  const fieldsOf = new Map<object, readonly JsonField[]>();
  const record = (value: object, type: string) => {
    const fields = (shapes[type] as JsonRecordShape | undefined)?.fields ?? [];
    const copy: Record<string, unknown> = { ...value };
    // The encoder also reads inherited properties, such as the getters of a class.
    for (const { name } of fields) copy[name] = Reflect.get(value, name);
    fieldsOf.set(copy, fields);
    return copy;
  };
  return { copy: converted({ row }, shapes, table.message, { record }).row, fieldsOf };
}
