import type CodeBlockWriter from "code-block-writer";
import type { Plain, Scale, SequenceType } from "../../model/model.ts";
import type { EncoderCheck, Property } from "../../plan/checks.ts";
import { operand, positionText } from "../arithmetic-text.ts";
import { lacksText } from "../property-text.ts";
import { throwIf } from "./codec-file.ts";

/** The names of a value in the surrounding code. Every member but the first two is an expression. */
export interface CheckedValue {
  readonly isBigint?: boolean;
  /** The messages with padding that the value can hold. */
  readonly padded?: readonly SequenceType[];
  readonly value?: string | undefined;
  /** The length of a string or bytes, or the count of a list or map. */
  readonly size?: string | undefined;
  readonly path: string;
  /** Where the value begins in the frame. */
  readonly at: string;
}

/** Prints checks of the encoder's plan. */
export function emitChecks(writer: CodeBlockWriter, checks: readonly EncoderCheck[], checked: CheckedValue): void {
  const { value, size = "", path, at } = checked;
  for (const check of checks) {
    const refuse = (condition: string, error: string, ...details: unknown[]) =>
      throwIf(writer, condition, `wire.${error}(${[path, at, ...details].join(", ")})`);
    switch (check.kind) {
      case "limit": {
        const { operator, bound, error, reason } = check;
        const subject = check.subject === "value" ? value : size;
        const suffix = check.subject === "value" && checked.isBigint ? "n" : "";
        const literal = typeof bound === "string" ? JSON.stringify(bound) : bound + suffix;
        const strict = operator === "==" || operator === "!=" ? `${operator}=` : operator;
        refuse(`${subject} ${strict} ${literal}`, error, subject, JSON.stringify(reason));
        break;
      }
      case "pattern":
        refuse(
          `!${patternLiteral(check.pattern)}.test(${value})`,
          "invalidValue",
          value,
          JSON.stringify(check.expected),
        );
        break;
      case "property":
        refuse(lacksProperty(check.property, `${value}`), "invalidValue", value, JSON.stringify(check.expected));
        break;
      case "tooLarge":
        refuse(`${size} > ${check.max}`, "tooLarge", size, `"${check.unit}"`, check.max);
        break;
      case "movesPadding": {
        const names = checked.padded?.map(({ name }) => name) ?? [];
        const isMoved = `${size} > ${check.max} && wire.holdsMessage(${value}, ${JSON.stringify(names)})`;
        if (names.length > 0) refuse(isMoved, "tooLarge", size, `"${check.unit}"`, check.max);
        break;
      }
      case "multiple": {
        const { scale, error, reason } = check;
        refuse(`${sumText(size, scale)} % ${scale.times} !== 0`, error, size, JSON.stringify(reason));
        break;
      }
    }
  }
}

/** Emits a check that `value.unknown` is none of the known tags, which a decoder would read as something else. */
export function emitKnownTagCheck(
  writer: CodeBlockWriter,
  known: readonly Plain[],
  where: string,
  reason = "which has a name",
): void {
  if (known.length === 0) return;
  const error = `wire.outOfRange(${where}, value.unknown, "${reason}")`;
  throwIf(writer, `[${known.join(", ")}].includes(value.unknown)`, error);
}

/** The regular expression that matches a whole string. */
export function patternLiteral(pattern: string): string {
  return String(new RegExp(`^(?:${pattern})$`, "u"));
}

/** The number on the wire for a length or count. */
export function unscaledText(size: string, scale: Scale): string {
  if (scale.times !== 1) return `${sumText(size, scale)} / ${scale.times}`;
  return positionText({ base: size, delta: scale.more });
}

function sumText(size: string, { more }: Scale): string {
  return operand(positionText({ base: size, delta: more }));
}

/** The condition that a value lacks a property. */
export function lacksProperty(property: Property, value: string): string {
  const stated = property.kind === "finite" && property.isStated ? ", true" : "";
  return lacksText(property, {
    isNotFinite: `!wire.isFiniteNumber(${value}${stated})`,
    characterCount: `wire.characterCount(${value})`,
  });
}
