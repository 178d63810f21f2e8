/** Finds the fields that the JSON of a row leaves out. */
import { rewritten } from "../../runtime/service/machine/inspection/row-shapes.ts";
import type { JsonField, JsonShape } from "../../runtime/wire/json/shapes.ts";
import { columnsOf } from "./csv/columns.ts";
import { fillAdvice, namesOf } from "./csv/header.ts";
import { objectIn } from "./filled-fields.ts";
import type { TableShape } from "./table-shape.ts";

export class MissingFields {
  readonly #table: TableShape;
  readonly #version: number;
  readonly #hasDefaults: boolean;

  /** `version` is the active version of the service. */
  constructor(table: TableShape, version: number) {
    this.#table = table;
    this.#version = version;
    const hasDefault = (shape: JsonShape) => shape.kind === "record" && shape.fields.some(this.#getsDefault);
    this.#hasDefaults = [table.row, ...Object.values(table.shapes)].some(hasDefault);
  }

  /** The paths at which the service would put a fallback or a default, such as `address.zip`. */
  defaultedIn(line: string): readonly string[] {
    if (!this.#hasDefaults) return [];
    const paths: string[] = [];
    rewritten(objectIn(line), this.#table.row, this.#table.shapes, {
      scalar: (json) => json,
      record: (object, { fields }, path) => {
        for (const { name } of fields.filter(this.#getsDefault))
          if (!Object.hasOwn(object, name)) paths.push(`${path}.${name}`.slice(1));
      },
    });
    return paths;
  }

  /** Says what a refused line lacks; `undefined` if it is complete. */
  adviceFor(line: string): string | undefined {
    const object = objectIn(line);
    if (object === undefined) return undefined;
    const required = columnsOf(this.#table, this.#version).filter((one) => !one.mayBeLeftOut && !one.isRemoved);
    const missing = required.filter((column) => !namesOf(column).some((name) => Object.hasOwn(object, name)));
    if (missing.length > 0) return fillAdvice(missing.map(({ name }) => name));
    const nested = this.defaultedIn(line).find((path) => path.includes("."));
    return nested && `The row lacks ${nested}`;
  }

  /** A stored row has no value yet in a field of a later version. */
  readonly #getsDefault = ({ default: text, isOptional, versions }: JsonField): boolean =>
    text !== undefined && !isOptional && versions?.removed === undefined && (versions?.since ?? 1) <= this.#version;
}
