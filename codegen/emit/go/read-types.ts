import { baseOf, typeNamed } from "../../model/measure.ts";
import type { ChoiceStep, NamedStep, Step } from "../../model/model.ts";
import { tagOf } from "../typescript/emit-read-types.ts";
import { familyIn, type MessageStep, messagesOf } from "../typescript/frame-parts.ts";
import type { WireValue } from "../typescript/wire-value.ts";
import type { CodecFile, Surroundings } from "./codec-file.ts";
import { type GoWriter, quoted } from "./go-text.ts";
import { LocalNames } from "./names.ts";
import { emitMessageCases } from "./read-messages.ts";
import { PartsReader } from "./read-parts.ts";
import { ValueReader } from "./value-reader.ts";

/** The base name of the functions for a named type. Constraints of a field can need functions of their own. */
export function functionsName({ file, version }: Surroundings, step: NamedStep): string {
  const { kind, step: target } = typeNamed(step.name, version);
  if (step.checks === undefined && kind === "alias" && target.kind === "named" && target.checks === undefined)
    return functionsName({ file, version, family: undefined }, target);
  const { suffix } = file.typeLayout(step.name, version);
  const checks =
    step.checks === undefined
      ? ""
      : JSON.stringify(step.checks, (_, one) => (typeof one === "bigint" ? `${one}` : one));
  return file.nameFor(step.name + suffix, `type ${step.name} ${suffix} ${checks}`);
}

/** Returns the name of the function that reads a named type: `decodeMember(value, data, at, end)`. It returns the end of the value. */
export function typeReader(surroundings: Surroundings, step: NamedStep): string {
  const { file, version } = surroundings;
  const base = baseOf(step, version);
  const inside: Surroundings = { file, version, family: undefined };
  return file.function(`decode${functionsName(surroundings, step)}`, () => ({
    parameters: `value *${file.shape(step, undefined).text}, data []byte, at, end int`,
    returns: "(int, *WireError)",
    body: (writer) => {
      if (base.kind === "choice" && base.by.kind === "prefix") {
        emitUnion(writer, inside, base, step);
        return;
      }
      if (base.kind === "sequence") {
        const owner = { pathPrefix: "", functionName: "", parts: base.parts };
        const reader = new PartsReader(writer, inside, owner, "value", "at, ");
        reader.parts(base.parts);
        reader.finish();
      } else {
        const reader = new ValueReader(writer, inside, new LocalNames(), "at, ");
        const value: WireValue = { field: undefined, name: "value", path: '""', step, functionName: "" };
        if (base.kind === "list") reader.list(value, base, "*value");
        else reader.read({ ...value, step: base }, "*value");
      }
      writer.line("return at, nil");
    },
  }));
}

function emitUnion(writer: GoWriter, surroundings: Surroundings, step: ChoiceStep, type: Step): void {
  const { file, version } = surroundings;
  const tag = tagOf(step);
  const reader = new ValueReader(writer, surroundings, new LocalNames(), "at, ");
  const value: WireValue = { field: undefined, name: "tag", path: '""', step: tag, functionName: "" };
  const cases = () => {
    writer.line("switch tag {");
    for (const [index, unionCase] of messagesOf(step).entries()) {
      writer.line(`case ${step.cases[index]?.is[0]}:`);
      writer.indented(() => {
        const name = file.names.type(unionCase.type.typeName);
        writer.line(`found := &${name}{}`);
        if (unionCase.parts.length > 0)
          reader.refuse(
            `at, err = ${caseReader(surroundings, unionCase, type)}(found, data, at, ${reader.end}); err != nil`,
            "err",
          );
        writer.line("*value = found");
      });
    }
    writer.line("default:");
    writer.indented(() => {
      if (step.keepsUnknown) {
        writer.line(`*value = &UnknownCase{uint64(tag), cut(data, at, ${reader.end}-at)}`);
        writer.line(`at = ${reader.end}`);
      } else writer.line(`return at, unknownTag("", start, shown(tag), ${quoted(typeNameOf(type, version))})`);
    });
    writer.line("}");
  };
  writer.line("start := at");
  writer.line(`var tag ${file.shape({ ...tag, value: "number" }, undefined).text}`);
  reader.read({ ...value, step: { ...tag, value: "number" } }, "tag");
  if (step.size === undefined) cases();
  else reader.sizedCase({ ...value, name: "case" }, step.size, "start", cases);
  writer.line("return at, nil");
}

function typeNameOf(step: Step, version: Surroundings["version"]): string {
  if (step.kind !== "named") return "union";
  const target = typeNamed(step.name, version).step;
  return target.kind === "named" ? typeNameOf(target, version) : step.name;
}

/** The base name of the functions for a case of a union. */
export function caseName(surroundings: Surroundings, { type }: MessageStep, union: Step): string {
  if (union.kind !== "named") throw new Error("a union has a name");
  const owner = functionsName(surroundings, union);
  return surroundings.file.nameFor(owner + type.name, `case ${owner} ${type.name}`);
}

function caseReader(surroundings: Surroundings, unionCase: MessageStep, union: Step): string {
  const { file } = surroundings;
  return file.function(`decode${caseName(surroundings, unionCase, union)}`, () => ({
    parameters: `value *${file.names.type(unionCase.type.typeName)}, data []byte, at, end int`,
    returns: "(int, *WireError)",
    body: (writer) => {
      const owner = { pathPrefix: "", functionName: "", parts: unionCase.parts };
      const reader = new PartsReader(writer, surroundings, owner, "value", "at, ");
      reader.parts(unionCase.parts);
      reader.finish();
      writer.line("return at, nil");
    },
  }));
}

/** Returns the name of the function that reads a message inside another one. */
export function heldReader(surroundings: Surroundings): string {
  const { file, version, family } = surroundings;
  if (family === undefined) throw new Error("only the field of a message can hold a message");
  const { held } = familyIn(version, family.name);
  if (held === undefined) throw new Error(`no message of ${family.name} holds others`);
  return file.function(`decode${heldName(file, surroundings)}`, () => ({
    doc: ["Reads a message inside another one. Those that hold messages cannot be held, so that nothing nests deeper."],
    parameters: "data []byte, at, end int",
    returns: `(${file.names.type(family.typeName)}, *WireError)`,
    body: (writer) =>
      emitMessageCases(writer, { file, version, family }, held, '".tag"', `${family.typeName} that another can hold`),
  }));
}

/** The base name of the functions for messages inside others. */
export function heldName(file: CodecFile, { version, family }: Surroundings): string {
  const suffix = file.model.versions.length === 1 ? "" : `V${version.number}`;
  return file.nameFor(`Inner${family?.typeName}${suffix}`, `inner ${family?.name} ${suffix}`);
}
