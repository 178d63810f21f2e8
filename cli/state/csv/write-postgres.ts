import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { jsonText, withIsoTimes } from "../../../runtime/service/machine/inspection/row-shapes.ts";
import { CommandError } from "../../command.ts";
import { postgresTimeOf } from "../time-texts.ts";
import { shown } from "../value-error.ts";
import { type Column, columnOf } from "./columns.ts";
import { copyLineOf, postgresArrayOf } from "./postgres.ts";
import type { RowWriter } from "./write-csv.ts";

/** Writes the text format of PostgreSQL's `COPY`, with that database's notations for bytes, times and arrays. */
export class PostgresWriter implements RowWriter {
  readonly #columns: readonly Column[];
  readonly #version: readonly string[];
  readonly #roundedColumns = new Set<string>();

  /** With a `version`, each row has it in a last column. */
  constructor(columns: readonly Column[], version: string | undefined) {
    this.#columns = columns;
    this.#version = version === undefined ? [] : [version];
  }

  get header(): string {
    return copyLineOf([...this.#columns.map(({ name }) => name), ...this.#version.map(() => VERSION_PROPERTY)]);
  }

  get warning(): string | undefined {
    const names = [...this.#roundedColumns].join(", ");
    return names === "" ? undefined : `a timestamptz rounds the nanoseconds in ${names} to microseconds`;
  }

  rows(lines: readonly string[]): string {
    return lines.map((line) => this.#line(JSON.parse(line))).join("\n");
  }

  #line(row: Readonly<Record<string, unknown>>): string {
    const cells = this.#columns.map((column) =>
      Object.hasOwn(row, column.name) ? this.#cell(column, row[column.name]) : undefined,
    );
    return copyLineOf([...cells, ...this.#version]);
  }

  #cell(column: Column, value: unknown): string | undefined {
    const { name, kind, shape, table } = column;
    if (value === null && column.empty === "null") return undefined;
    if (shape.kind === "list" && Array.isArray(value)) {
      const inner = columnOf({ name, shape: shape.item }, table);
      // A list of lists is JSON too, because those of an array must have equal lengths.
      if (inner.kind !== "json") return postgresArrayOf(value.map((item) => this.#cell(inner, item)));
    }
    if (kind === "json") return withIsoTimes(jsonText(value), shape, table.shapes);
    if (shape.time !== undefined && !shape.time.isInferred) {
      const count = BigInt(value as number | string);
      if (shape.time.unit === "ns" && count % 1000n !== 0n) this.#roundedColumns.add(name);
      return postgresTimeOf(count, shape.time.unit);
    }
    if (typeof value !== "string") return jsonText(value);
    if (value.includes("\0"))
      throw new CommandError(`${name} is ${shown(value)} in a row, and PostgreSQL's text cannot hold U+0000`);
    return shape.kind === "bytes" ? `\\x${value}` : value;
  }
}
