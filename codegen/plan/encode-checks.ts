import { integerBounds } from "../model/accepted-values.ts";
import type { NumberStep } from "../model/model.ts";
import { paddedMessages } from "../model/nested-padding.ts";
import type { EncoderCheck } from "./checks.ts";
import type { EncoderBody, WiderTypes } from "./encoder-body.ts";
import type { Site, Term, Variable } from "./encoder-program.ts";
import { literalOf } from "./literals.ts";
import { integerShape, type Shapes } from "./shapes.ts";
import { anyOf, asLength, binary, boolShape, plus, term, unary, variable } from "./terms.ts";

/** The operands of a check. `size` is the length of a string or bytes, or the count of a list or map. */
export interface Checked extends Site {
  readonly value?: Term | undefined;
  readonly size?: Term | undefined;
}

/** Adds the statements for checks of a value's size and constraints. */
export function addChecks(body: EncoderBody, checks: readonly EncoderCheck[], checked: Checked): void {
  const { shapes } = body.context;
  for (const check of checks) {
    const isOfValue =
      check.kind === "pattern" || check.kind === "property" || (check.kind === "limit" && check.subject === "value");
    const subject = isOfValue ? checked.value : checked.size && asLength(checked.size);
    if (subject === undefined) throw new Error(`a check of the kind ${check.kind} has nothing to look at`);
    const [of, shown] = isOfValue ? [compared(subject, shapes), unary("shown", subject)] : [subject, subject];
    if (check.kind === "limit") {
      const { operator, bound, error, reason } = check;
      const isName = typeof bound === "string" && shapes.resolved(of.shape).kind === "enum";
      body.fail(binary(of, operator, isName ? named(of, bound, shapes) : bound), error, checked, shown, reason);
    } else if (check.kind === "pattern") {
      const { pattern, expected } = check;
      body.fail({ kind: "mismatch", of, pattern, shape: boolShape }, "invalidValue", checked, shown, expected);
    } else if (check.kind === "property") {
      const { property, expected } = check;
      body.fail({ kind: "lacks", of, property, shape: boolShape }, "invalidValue", checked, shown, expected);
    } else if (check.kind === "tooLarge")
      body.fail(binary(of, ">", check.max), "tooLarge", checked, of, check.unit, check.max);
    else if (check.kind === "movesPadding") {
      const isMoved = binary(body.paddingFlags.pop() as Variable, "&&", binary(of, ">", check.max));
      body.fail(isMoved, "tooLarge", checked, of, check.unit, check.max);
    } else {
      const rest = binary(plus(of, check.scale.more), "%", check.scale.times);
      body.fail(binary(rest, "!=", 0), check.error, checked, of, check.reason);
    }
  }
}

/**
 * Declares the flag that the check `movesPadding` reads. Call this before planning the bytes that the length counts.
 */
export function beginLength(body: EncoderBody, name: string, checks: readonly { readonly kind: string }[]): void {
  if (!checks.some(({ kind }) => kind === "movesPadding")) return;
  const into = variable(name, "HasPadding", boolShape);
  body.add({ op: "let", into, value: term(false) });
  body.paddingFlags.push(into);
}

/** If the nested message has padding, sets the flags of all enclosing lengths. */
export function notePadding(body: EncoderBody, message: Term): void {
  const variants = paddedMessages(body.context.version, body.context.family).map(
    ({ typeName: name }): Term => ({
      kind: "isVariant",
      of: message,
      variant: { kind: "record", name },
      shape: boolShape,
    }),
  );
  const sets = body.paddingFlags.map((into) => ({ op: "set", into, value: term(true) }) as const);
  if (variants.length > 0 && sets.length > 0) body.add({ op: "if", condition: anyOf(variants), body: sets });
}

/** Adds the checks that a non-null number can be represented on the wire. The checks of its constraints come later. */
export function addNumberChecks(body: EncoderBody, step: NumberStep, value: Term, site: Site): void {
  const { shapes, version } = body.context;
  const shape = shapes.resolved(value.shape);
  const shown = unary("shown", value);
  if (step.null !== undefined)
    body.fail(binary(value, "==", step.null), "outOfRange", site, shown, "which stands for null");
  if (shape.kind === "bool" || step.scaling !== undefined) return;
  if (shape.kind === "enum" && !step.keepsUnknown) {
    const lacking = (step.lacking ?? []).map((name) => binary(value, "==", named(value, name, shapes)));
    if (lacking.length > 0) body.fail(anyOf(lacking), "notInVersion", site, shown);
    const isUnnamed: Term = { kind: "isUnnamed", of: value, version, shape: boolShape };
    body.fail(isUnnamed, "invalidValue", site, shown, `a value of ${shape.name}`);
    return;
  }
  const { min, max } = passableBounds(step, body.context);
  const number = shape.kind === "enum" ? unary("number", value) : value;
  const limit = (operator: "<" | ">", bound: bigint, reason: string) => {
    const [condition, found] = [binary(number, operator, bound), unary("shown", number)];
    if (shape.kind !== "enum") body.fail(condition, "outOfRange", site, found, `the ${reason} is ${bound}`);
    else body.fail(condition, "invalidValue", site, found, `an integer from ${min ?? 0} to ${max}`);
  };
  if (min !== undefined) limit("<", min, "smallest");
  if (max !== undefined) limit(">", max, "largest");
}

/** The bounds that need a check, because the program's integer type can hold values beyond them. */
function passableBounds(
  step: NumberStep,
  { holderOf = (shape) => shape }: WiderTypes,
): { readonly min: bigint | undefined; readonly max: bigint | undefined } {
  const { min, max } = integerBounds(step);
  const { bits, isSigned } = holderOf(integerShape(step));
  const count = 2n ** BigInt(bits);
  const [least, most] = isSigned ? [-count / 2n, count / 2n - 1n] : [0n, count - 1n];
  return { min: min > least ? min : undefined, max: max < most ? max : undefined };
}

/** Converts a value to the number or string that constraints and conditions compare. */
export function compared(value: Term, shapes: Shapes): Term {
  const { kind } = shapes.resolved(value.shape);
  if (kind === "bool") return unary("number", value);
  return ["bytes", "uuid", "ipv4", "ipv6"].includes(kind) ? unary("text", value) : value;
}

function named({ shape }: Term, name: string, shapes: Shapes): Term {
  return { kind: "constant", literal: literalOf(name, shape, shapes), shape };
}
