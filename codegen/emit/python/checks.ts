import type { Scale, SequenceType } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import type { EncoderCheck, Property } from "../../plan/checks.ts";
import { operand, positionText } from "../arithmetic-text.ts";
import { lacksText } from "../property-text.ts";
import type { CodecModule } from "./codec-module.ts";
import { type PythonWriter, quoted } from "./python-text.ts";

/** The names of a value in the surrounding code. Every member is an expression. */
export interface CheckedValue {
  readonly value?: string | undefined;
  /** The length of a string or bytes, or the count of a list or map. */
  readonly size?: string | undefined;
  readonly path: string;
  readonly at: string;
  /** The expression for a value of an enum, by its name. */
  readonly named?: ((name: string) => string) | undefined;
  /** The messages with padding that the value can hold. */
  readonly padded?: readonly SequenceType[];
}

/** Prints checks of the encoder's plan. */
export function emitChecks(
  file: CodecModule,
  writer: PythonWriter,
  checks: readonly EncoderCheck[],
  { value, size = "", path, at, named = quoted, padded = [] }: CheckedValue,
): void {
  const refuse = (condition: string, error: string, ...details: unknown[]) =>
    writer.raiseIf(condition, `wire.${snakeCase(error)}(${[path, at, ...details].join(", ")})`);
  for (const check of checks) {
    if (check.kind === "limit") {
      const { operator, bound, error, reason } = check;
      const subject = check.subject === "value" ? value : size;
      refuse(
        `${subject} ${operator} ${typeof bound === "string" ? named(bound) : bound}`,
        error,
        subject,
        quoted(reason),
      );
    } else if (check.kind === "pattern")
      refuse(`not ${file.pattern(check.pattern)}.fullmatch(${value})`, "invalidValue", value, quoted(check.expected));
    else if (check.kind === "property")
      refuse(lacksProperty(check.property, `${value}`), "invalidValue", value, quoted(check.expected));
    else if (check.kind === "tooLarge")
      refuse(`${size} > ${check.max}`, "tooLarge", size, `"${check.unit}"`, check.max);
    else if (check.kind === "movesPadding") {
      const holds = `wire.holds_message(${value}, [${padded.map(({ typeName }) => file.type(typeName)).join(", ")}])`;
      if (padded.length > 0)
        refuse(`${size} > ${check.max} and ${holds}`, "tooLarge", size, `"${check.unit}"`, check.max);
    } else refuse(`${sumText(size, check.scale)} % ${check.scale.times} != 0`, check.error, size, quoted(check.reason));
  }
}

/** The number on the wire for a length or count. */
export function unscaledText(size: string, scale: Scale): string {
  return scale.times === 1
    ? positionText({ base: size, delta: scale.more })
    : `${sumText(size, scale)} // ${scale.times}`;
}

function sumText(size: string, { more }: Scale): string {
  return operand(positionText({ base: size, delta: more }));
}

/** The condition that a value lacks a property. */
export function lacksProperty(property: Property, value: string): string {
  // A field can hide the module `math`. Every comparison with NaN is false.
  return lacksText(property, {
    isNotFinite: `not ${-Number.MAX_VALUE} <= ${value} <= ${Number.MAX_VALUE}`,
    characterCount: `len(${value})`,
    or: "or",
  });
}
