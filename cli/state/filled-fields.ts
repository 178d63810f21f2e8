/** `--fill FIELD=VALUE` gives every imported row a value that the file lacks. */
import { formerNameIn } from "../../runtime/service/machine/inspection/row-shapes.ts";
import { CommandError } from "../command.ts";
import { jsonOfCell } from "./csv/cells.ts";
import { columnsOf } from "./csv/columns.ts";
import { namesOf } from "./csv/header.ts";
import { named } from "./import-json.ts";
import type { TimeOptions } from "./import-times.ts";
import type { TableShape } from "./table-shape.ts";
import { ValueError } from "./value-error.ts";

/** The JSON of each value, by its field. */
export type FilledFields = ReadonlyMap<string, string>;

/** Reads each value like a cell of raw CSV. Throws a CommandError. */
export function filledFieldsOf(
  assignments: readonly string[],
  { shape, version, warn }: { readonly shape: TableShape; readonly version: number; warn(text: string): void },
  times: TimeOptions,
): FilledFields {
  const columns = columnsOf(shape, version).filter(({ isRemoved }) => !isRemoved);
  const rules = {
    isRaw: true,
    decimal: { mark: ".", source: "--fill" },
    hasCommas: true,
    isExport: false,
    times: { ...times, warn, isExport: false },
  } as const;
  const filled = new Map<string, string>();
  for (const assignment of assignments) {
    // An empty value is most likely a shell's variable that is not set.
    const [, name = "", value] = /^([^=]+)=(\s*\S.*)$/s.exec(assignment) ?? [];
    if (value === undefined) throw new CommandError(`--fill is "${assignment}", it must be like tenant=acme`);
    const [column, other] = named(name, columns, namesOf);
    if (column === undefined || other !== undefined)
      throw new CommandError(`--fill names ${name}, and the fields are ${columns.map((one) => one.name).join(", ")}`);
    if (filled.has(column.name)) throw new CommandError(`--fill names ${column.name} twice`);
    try {
      filled.set(column.name, jsonOfCell(column, value, rules) as string);
    } catch (cause) {
      throw cause instanceof ValueError ? new CommandError(`--fill ${name}: ${cause.message}`, { cause }) : cause;
    }
  }
  return filled;
}

/** Adds the values to a line of JSON. Throws `ValueError` if it has one of the fields. */
export function withFilledFields(line: string, filled: FilledFields, { row }: TableShape): string {
  const object = objectIn(line);
  if (object === undefined) return line;
  const given = row.fields.find(
    (field) => filled.has(field.name) && (Object.hasOwn(object, field.name) || formerNameIn(object, field, row)),
  );
  if (given !== undefined) throw new ValueError(`the row has ${given.name}, and --fill is only for a missing field`);
  const added = [...filled].map(([name, json]) => `"${name}":${json}`);
  const separator = Object.keys(object).length > 0 ? "," : "";
  return `{${added}${separator}${line.slice(1)}`;
}

/** The service says what is wrong with a line that is not JSON. */
export function objectIn(line: string): object | undefined {
  try {
    return Object(JSON.parse(line));
  } catch {
    return undefined;
  }
}
