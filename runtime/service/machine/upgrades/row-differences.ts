import { converted } from "../../../wire/json/converted-values.ts";
import type { JsonField, JsonRecordShape } from "../../../wire/json/shapes.ts";
import { isRecord } from "../../../wire/values.ts";
import { existsIn, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import { stateJsonOf } from "../inspection/state-json.ts";
import { isSameValue } from "../messages/same-value.ts";
import type { Row } from "../tables/stored-table.ts";

type Path = readonly (string | number)[];

/** A place in a row whose value has changed by being stored. */
export interface Difference {
  /** Begins with the name of a field of the row. */
  readonly path: Path;
  readonly given: unknown;
  readonly stored: unknown;
  /** The field of each key of the path. An item of a list or map has none, and neither has a name that its record lacks. */
  readonly fields: readonly (JsonField | undefined)[];
}

/** Compares two rows at any depth. A missing key, `undefined` and `null` are the same. */
export function differencesOf(
  definition: ServiceDefinition,
  table: TableDefinition,
  row: Row,
  storedRow: Row,
): readonly Difference[] {
  const { copy, fieldsOf } = withFields(definition, table, row);
  const compareEntries = (given: object, stored: object, parent: Pick<Difference, "path" | "fields">): Difference[] =>
    [...new Set([...Object.keys(given), ...Object.keys(stored)])].flatMap((key) =>
      compare({
        path: [...parent.path, Array.isArray(given) ? Number(key) : key],
        given: Reflect.get(given, key) ?? undefined,
        stored: Reflect.get(stored, key) ?? undefined,
        fields: [...parent.fields, fieldsOf.get(given)?.find(({ name }) => name === key)],
      }),
    );
  const compare = (place: Difference): Difference[] => {
    const { given, stored } = place;
    if (isSameValue(given, stored)) return [];
    const areLists = Array.isArray(given) && Array.isArray(stored) && given.length === stored.length;
    if (areLists || (isRecord(given) && isRecord(stored))) return compareEntries(given as Row, stored as Row, place);
    return [place];
  };
  return compareEntries(copy, storedRow, { path: [], fields: [] });
}

/** The path of the first value in the fields `names` for which `version` has had no place. */
export function pathLostIn(
  version: number,
  names: readonly string[],
  differences: readonly Difference[],
): string | undefined {
  for (const difference of differences) {
    const { path, fields } = difference;
    // A part without a name has its fields in the row itself.
    if (!names.some((name) => name === path[0] || name === "")) continue;
    const lacking = fields.findIndex((field) => !existsIn(version, field?.versions ?? {}));
    if (isLoss(difference, lacking)) return pathText(lacking === -1 ? path : path.slice(0, lacking + 1));
  }
  return undefined;
}

/** Such as `lines[0].price`. */
export function pathText([name, ...inner]: Path): string {
  return name + inner.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`)).join("");
}

/** `lacking` is the position of the first field on the path that the version lacks, or -1. */
function isLoss({ fields, given, stored }: Difference, lacking: number): boolean {
  if (lacking === -1) return given !== undefined && !isEncodedAs(given, stored);
  if (given !== undefined) return true;
  // A field that is left out gets its fallback. But a value that is given must not gain parts from that fallback.
  const last = fields.at(-1);
  return lacking < fields.length - 1 && (last === undefined || last.isOptional === true);
}

/** Encoding changes the case of a UUID, the precision of an `f32`, the sign of 0, and the class of bytes. */
function isEncodedAs(given: unknown, stored: unknown): boolean {
  if (typeof given === "string") return given.toLowerCase() === stored;
  if (typeof given === "number") return given === stored || Math.fround(given) === stored;
  return given instanceof Uint8Array && isSameValue(new Uint8Array(given), stored);
}

/** Copies a row, and notes the fields of each record in the copy, because a map looks like a record. */
function withFields(definition: ServiceDefinition, table: TableDefinition, row: Row) {
  const shapes = stateJsonOf(definition).shapes;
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
