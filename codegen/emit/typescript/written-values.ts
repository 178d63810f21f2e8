/** The values that encoders write in place of those in a message: defaults for fields that are left out, and `olderAs`. */
import type { VersionModel } from "../../model/model.ts";
import { substitutesIn } from "../../plan/encoder-rules.ts";
import { typeLayoutIn } from "../../plan/layouts.ts";
import { literalOf } from "../../plan/literals.ts";
import type { Shape } from "../../plan/shapes.ts";
import type { SchemaValue } from "../../schema/document.ts";
import type { CodecFile } from "./codec-file.ts";
import { literalText } from "./schema-literals.ts";
import { codecType } from "./value-type.ts";

/** The expression for a field of a struct as an encoder writes it. `access` reads the field. */
export function writtenField(
  file: CodecFile,
  version: VersionModel,
  access: string,
  record: Shape,
  name: string,
): string {
  const { shape, fallback } = file.shapes.declaredField(record, name);
  return substituted(file, version, orDefault(file, access, shape, fallback), shape);
}

/** The expression for a field's value, or else its default. */
export function orDefault(file: CodecFile, access: string, shape: Shape, fallback: SchemaValue | undefined): string {
  if (fallback === undefined || !file.narrowed.areDefaultsOptional) return access;
  const text = literalText(literalOf(fallback, shape, file.shapes));
  return `(${access} === undefined ? (${text} as ${codecType(shape, file)}) : ${access})`;
}

/** The expression for a value, with the `olderAs` of an enum value that the version lacks. */
export function substituted(file: CodecFile, version: VersionModel, value: string, shape: Shape): string {
  if (file.shapes.resolved(shape).kind !== "enum") return value;
  const { name, step } = file.shapes.declared("enum", shape);
  const substitutes = version.types.some((type) => type.name === name) ? substitutesIn(file.model, version, name) : [];
  if (substitutes.length === 0) return value;
  const { suffix } = typeLayoutIn(file.model, version, name);
  const older = file.function(`older${file.nameFor(name + suffix, `type ${name} ${suffix}`)}`, () => ({
    parameters: [`value: ${file.type(name)}`],
    returns: file.type(name),
    body: (writer) => {
      for (const { lacking, written } of substitutes) {
        // A program that has decoded the value in an older version has only its number.
        const unnamed = step.keepsUnknown
          ? ` || (wire.isUnknownTag(value) && value.unknown === ${lacking.number})`
          : "";
        writer.writeLine(
          `if (value === "${lacking.name}"${unnamed}) return wire.olderValue<${file.type(name)}>(value, "${written.name}");`,
        );
      }
      writer.writeLine("return value;");
    },
  }));
  return `${older}(${value})`;
}
