import { wireLine } from "../../model/documentation.ts";
import type { Model } from "../../model/model.ts";
import type { EnumDeclaration } from "../../plan/shapes.ts";
import { PublicNames } from "../public-names.ts";
import { Unsupported } from "../unsupported.ts";
import { docText, JavaWriter } from "./java-text.ts";
import type { JavaTypes } from "./java-types.ts";
import { constantName, typeName } from "./names.ts";
import { integerText } from "./numbers.ts";

interface JavaEnum {
  readonly name: string;
  readonly docs: readonly string[];
  /** `int` or `long` */
  readonly type: string;
  readonly values: readonly { readonly name: string; readonly number: number; readonly doc: string }[];
}

export function emitEnum(types: JavaTypes, { name, doc, step, number }: EnumDeclaration): string {
  const names = new PublicNames("Java");
  const values = (step.names ?? []).map((value) => ({
    ...value,
    name: names.claim(constantName(value.name), `the value ${name}.${value.name}`),
  }));
  if (values.length > valuesMax)
    throw new Unsupported(`${name} has ${values.length} values, but an enum of Java holds at most ${valuesMax}`);
  const wire = wireLine(step.notation, step.keepsUnknown ? "other numbers stay as they are" : undefined);
  const declared = { name: typeName(name), docs: [docText(doc), docText(wire)], type: types.local(number), values };
  return step.keepsUnknown ? openEnumText(declared) : enumText(declared);
}

export function emitVersions({ versions }: Model): string {
  const values = versions.map(({ number, doc }) => ({ name: `V${number}`, number, doc }));
  return enumText({ name: "ProtocolVersion", docs: ["The supported versions of the protocol."], type: "int", values });
}

function enumText(declared: JavaEnum): string {
  const { name, docs, type, values } = declared;
  const writer = new JavaWriter();
  writer.doc(docs);
  writer.block(`public enum ${name}`, () => {
    for (const value of values) {
      writer.member(docText(value.doc));
      writer.line(`${value.name}(${integerText(value.number)})${value === values.at(-1) ? ";" : ","}`);
    }
    if (values.length === 0) writer.line(";");
    writer.member();
    writer.line(`private final ${type} number;`);
    writer.member();
    writer.block(`${name}(${type} number)`, () => writer.line("this.number = number;"));
    writer.member("Returns the number in the schema.");
    writer.block(`public ${type} number()`, () => writer.line("return number;"));
    writer.member("Returns the value with a number, or throws {@link IllegalArgumentException}.");
    writer.block(`public static ${name} of(${type} number)`, () => {
      const error = `throw new IllegalArgumentException(number + " is no ${name}")`;
      writeLookup(writer, declared, (constant) => constant, error);
    });
  });
  return writer.toString();
}

/** An enum of Java cannot keep unknown numbers, so this is a record with constants. */
function openEnumText(declared: JavaEnum): string {
  const { name, docs, type, values } = declared;
  const writer = new JavaWriter();
  writer.doc(docs, ["@param number The number on the wire, which need not have a name."]);
  writer.block(`public record ${name}(${type} number)`, () => {
    for (const value of values) {
      writer.member(docText(value.doc));
      writer.line(`public static final ${name} ${value.name} = new ${name}(${integerText(value.number)});`);
    }
    writer.member("Returns the constant with a number, or a new value if there is none.");
    writer.block(`public static ${name} of(${type} number)`, () =>
      writeLookup(writer, declared, (constant) => constant, `return new ${name}(number)`),
    );
    writer.member();
    writer.line("@Override");
    writer.block("public String toString()", () =>
      writeLookup(writer, declared, (constant) => `"${constant}"`, `return "${name}[" + number + "]"`),
    );
  });
  return writer.toString();
}

/** Java has no `switch` on a `long`. */
function writeLookup(
  writer: JavaWriter,
  { type, values }: JavaEnum,
  result: (constant: string) => string,
  otherwise: string,
): void {
  const fitsInt = ({ number }: { readonly number: number }) => number === (number | 0);
  const writeSwitch = () =>
    writer.block(`switch (${type === "int" ? "" : "(int) "}number)`, () => {
      for (const { name, number } of values.filter(fitsInt)) writer.line(`case ${number}: return ${result(name)};`);
      writer.line("default: break;");
    });
  if (type === "int") writeSwitch();
  else writer.block("if (number == (int) number)", writeSwitch);
  for (const { name, number } of values.filter((value) => !fitsInt(value)))
    writer.block(`if (number == ${integerText(number)})`, () => writer.line(`return ${result(name)};`));
  writer.line(`${otherwise};`);
}

/** One method creates all values, and the JVM allows it 64 KiB. */
const valuesMax = 3000;
