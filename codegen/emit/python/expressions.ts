import type { BytesStep, NumberStep, Presence, Step } from "../../model/model.ts";
import { enumNameOf } from "../typescript/emit-enums.ts";
import type { WireValue } from "../typescript/wire-value.ts";
import type { CheckedValue } from "./checks.ts";
import type { Surroundings } from "./codec-module.ts";
import { memberName } from "./names.ts";
import type { PythonWriter } from "./python-text.ts";

/** Names the values of an enum in checks. */
export function namedIn({ file, version }: Surroundings, step: Step): CheckedValue["named"] {
  const name = enumNameOf(step, version);
  return name === undefined ? undefined : (one) => `${file.type(name)}.${memberName(one)}`;
}

/** The expression that reads a number of varying length, and its end. */
export function spreadText(
  { file }: Pick<Surroundings, "file">,
  base: NumberStep,
  at: string,
  end: string,
  path: string,
): string {
  if (base.longer === undefined)
    return `wire.read_${base.coding === "zigzag" ? "z" : "v"}(data, ${at}, ${end}, ${base.bits}, ${path})`;
  return `wire.read_longer(data, ${at}, ${end}, ${longerText({ file }, base)}, ${path})`;
}

/** The size, order and announced numbers of a number, as arguments. */
export function longerText({ file }: Pick<Surroundings, "file">, { bits, order, longer = [] }: NumberStep): string {
  const forms = longer.map((next) => (next === null ? "None" : `(${next.bits / 8}, "${next.order}")`));
  const all = `(${forms.join(", ")}${forms.length === 1 ? "," : ""})`;
  return `${bits / 8}, "${order}", ${file.constant("_LONGER", all, "wire.Longer")}`;
}

/** The condition under which an earlier part says that a value is there. */
export function presenceText({ is, isNot }: Extract<Presence, { readonly kind: "part" }>, earlier: string): string {
  if (is === undefined) return earlier;
  const conditions = is.map((plain) => `${earlier} ${isNot ? "!=" : "=="} ${JSON.stringify(plain)}`);
  return conditions.join(isNot ? " and " : " or ");
}

/** `at + 4 : payload_end` */
export function sliceText(start: string, end: string): string {
  return /^\w+$/.test(start) && /^\w+$/.test(end) ? `${start}:${end}` : `${start} : ${end}`;
}

/** The size of several stretches. */
export function sizeOf(stretches: readonly { readonly size: number }[]): number {
  return stretches.reduce((sum, { size }) => sum + size, 0);
}

/** The error for the first of some values that is incomplete. */
export function truncatedText(
  at: string,
  end: string,
  parts: readonly { readonly value: WireValue; readonly size: number | string }[],
): string {
  const [first, ...others] = parts;
  if (first === undefined) throw new Error("a check for no bytes at all");
  if (others.length === 0) return `wire.truncated_value(${first.value.path}, ${at}, ${end}, ${first.size})`;
  const owner = first.value.path.slice(0, first.value.path.lastIndexOf(".")).concat('"');
  const sizes = parts.map(({ value, size }) => `"${value.field}": ${size}`).join(", ");
  return `wire.truncated(${owner}, ${at}, ${end}, {${sizes}})`;
}

/** Emits code that gives bytes their meaning. Texts have no function, whose call would take longer than the reading. */
export function emitContent(
  writer: PythonWriter,
  local: string,
  value: WireValue,
  { form, fill }: Pick<BytesStep, "form" | "fill">,
  text: string,
  at: string,
): void {
  const data = fill === undefined ? text : `${text}.rstrip(b"\\x${fill.toString(16).padStart(2, "0")}")`;
  if (form !== "utf8") {
    const content = { bytes: data, uuid: `str(UUID(bytes=${data}))`, ipv4: `str(IPv4Address(${data}))` };
    writer.line(`${local} = ${form === "ipv6" ? `wire.ipv6_text(${data})` : content[form]}`);
    return;
  }
  writer.block("try", () => writer.line(`${local} = ${data}.decode()`));
  writer.block("except UnicodeDecodeError", () =>
    writer.line(`raise wire.invalid_utf8(${value.path}, ${at}) from None`),
  );
}

/** Emits a check that a length or count of 64 bits is a safe integer, so that the error is the one of TypeScript. */
export function emitSafeLength(
  writer: PythonWriter,
  number: NumberStep,
  local: string,
  path: string,
  at: string,
): void {
  if (number.bits > 53)
    writer.raiseIf(`abs(${local}) > wire.SAFE_MAX`, `wire.unsafe_integer(${path}, ${at}, ${local})`);
}
