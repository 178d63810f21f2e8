import { isUtf16 } from "../../model/encodings.ts";
import { type TypeExpression, terminatorOf } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import type { ContentForm } from "../document.ts";
import { phrase, typePhrase } from "../vocabulary.ts";
import { isFixed } from "./computed-rules.ts";
import type { Problem } from "./number-rules.ts";
import { namesIn } from "./outer-fields.ts";
import type { Field, RuleContext } from "./rule-context.ts";
import { sitesOfType } from "./type-rules.ts";

/** P012: `encoding`, `padding` and `trailingZeros` are only used on types that support them. */
export function checkForms(context: RuleContext): void {
  for (const { name, pointer, site } of context.aliases.values()) {
    const definition = context.typeNamed(name);
    if (definition !== undefined && "type" in definition) checkForm(context, pointer, definition, site.type);
  }
  for (const field of context.groups.flatMap(({ fields }) => fields)) {
    const { pointer, definition, site } = field;
    checkForm(context, pointer, definition, definition.by === undefined ? site.type : undefined);
    if (definition.padding !== undefined && (site.type.kind !== "align" || site.type.to === 1))
      context.reportKey(
        "P012",
        `${pointer}/padding`,
        `padding is for align<2> and above, not for ${definition.type}`,
        "remove it",
      );
    if (definition.value !== undefined) checkConstant(context, field);
  }
}

/** The encoding that some definitions give a string; `undefined` for UTF-8. */
export function encodingOf(forms: readonly ContentForm[]): string | undefined {
  return forms.map(({ encoding }) => encoding).find((encoding) => encoding !== undefined && encoding !== "utf-8");
}

/** `type` is `undefined` for a field with cases. */
function checkForm(
  context: RuleContext,
  pointer: string,
  form: ContentForm,
  written: TypeExpression | undefined,
): void {
  const type = written?.kind === "null" ? written.content : written;
  const report = (key: keyof ContentForm, problem: Problem | undefined) => {
    if (problem !== undefined) context.reportKey("P012", `${pointer}/${key}`, ...problem);
  };
  if (form.encoding !== undefined)
    report("encoding", encodingProblem(context, form.encoding, type, "fill" in form || "terminator" in form));
  if (form.trailingZeros !== undefined) report("trailingZeros", trimmingProblem(context, type));
  else if (form.bytesMin !== undefined)
    report("bytesMin", ["bytesMin has no effect without trailingZeros", "add trailingZeros: omit"]);
}

function encodingProblem(
  context: RuleContext,
  encoding: string,
  type: TypeExpression | undefined,
  hasOwnEnd: boolean,
): Problem | undefined {
  if (type?.kind !== "string") {
    const message = phrase`encoding is for a string, not for ${type === undefined ? "a field with cases" : typePhrase(type)}`;
    return [message, "write it beside the string itself, in a named type if that is a part of another type"];
  }
  if (Object.values(context.document.versions).some(({ packing }) => packing === "bit"))
    return ["a schema with a bit-packed version has only UTF-8", "use bytes<L>"];
  if (!isUtf16(encoding)) return undefined;
  if ((terminatorOf(type.length) ?? 0) !== 0 || hasOwnEnd)
    return [
      `one byte cannot end a text in ${encoding}, because its characters contain every byte`,
      "use a length, string<zero> or a plain string[n]",
    ];
  const isOdd = typeof type.length === "number" && type.length % 2 === 1;
  return isOdd
    ? [`${type.length} bytes are not a whole number of code units`, "string[n] counts bytes, two for each"]
    : undefined;
}

function trimmingProblem(context: RuleContext, type: TypeExpression | undefined): Problem | undefined {
  if (type?.kind !== "sized") return ["trailingZeros is for sized<L, T>", "write it beside that type itself"];
  const content = typeText(type.content);
  if (hasComputed(context, type.content))
    return [`${content} has a length or a checksum, which would not count the missing zeros`, "write it outside"];
  if (!isFixed(context, type.content, []))
    return [
      `${content} has no fixed size, so decoders cannot tell how many zeros are missing`,
      "use numbers, bytes[n], string[n] and list[n, T]",
    ];
  return undefined;
}

function hasComputed(context: RuleContext, type: TypeExpression): boolean {
  const inner = new Set(namesIn(type));
  for (const name of inner) {
    for (const site of sitesOfType(context, name)) {
      if (site.type.kind === "length" || site.type.kind === "check") return true;
      for (const next of namesIn(site.type)) inner.add(next);
    }
  }
  return false;
}

/** Constants are compared as UTF-8 bytes, so their encoding must give the same bytes. */
function checkConstant(context: RuleContext, { pointer, definition, site }: Field): void {
  const encoding = encodingOf([definition, ...(context.baseOf(site.type)?.constraints ?? [])]);
  if (encoding === undefined || (!isUtf16(encoding) && /^[\0-\x7f]*$/.test(String(definition.value)))) return;
  const hint = 'write bytes[n] with value: { hex: "…" }';
  context.reportKey("P012", `${pointer}/value`, `a constant in ${encoding} must have the bytes of ASCII`, hint);
}
