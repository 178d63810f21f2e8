import type { Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { distinctScales, scalesDoc } from "../../plan/scales.ts";
import type { SchemaDocument } from "../../schema/document.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { plannedCalls } from "../planned-calls.ts";
import { PublicNames } from "../public-names.ts";
import { runtimeSource } from "../runtime-source.ts";
import { CallTypes } from "./calls/call-types.ts";
import { callClasses, callRuntime } from "./calls/emit-calls.ts";
import { Codec } from "./codec.ts";
import { emitEnum, emitVersions } from "./emit-enums.ts";
import { emitRecord, emitUnknownCase, emitWrapper } from "./emit-records.ts";
import { emitUnion } from "./emit-unions.ts";
import { asciiSource, docText, JavaWriter } from "./java-text.ts";
import { constantName, importedTypes, packageName, runtimeClasses, typeName } from "./names.ts";

/** Emits a package of Java: a file for each type, the encoders and decoders, and the parts of the runtime that they use. */
export function emitJava(
  model: Model,
  options: Pick<GenerateOptions, "sourceName" | "javaPackage" | "java"> & Partial<Pick<GenerateOptions, "emit">>,
  document?: SchemaDocument,
): readonly GeneratedFile[] {
  const { sourceName, javaPackage, java = {}, emit = [] } = options;
  const name = javaPackage ?? packageName(model.protocol);
  const codec = new Codec(model, document?.shortForm?.presentation?.fieldOrders);
  const calls = new CallTypes(model, codec.types, plannedCalls(model, options));
  const about = new JavaWriter();
  about.doc([`The messages of the protocol {@code ${model.protocol}}.`, docText(model.doc)]);
  const sources = new Map([["package-info", `${about}\npackage ${name};`]]);
  for (const [type, text] of [...publicClasses(codec, calls), ...calls.subsetClasses()])
    sources.set(type, withImports(name, text, []));
  for (const [type, file] of callClasses(calls, emit.includes("zeromq")))
    sources.set(type, withImports(name, file.toString(), ["WireValues"], file.imports));
  for (const [type, text] of codec.classes())
    sources.set(
      type,
      withImports(name, text, type === "WireConstants" ? [] : ["WireBytes", "WireErrors", "WireValues"]),
    );
  if (java.functions !== undefined) sources.set("Functions", inPackage(name, java.functions));
  const ofCalls = calls.families.length === 0 ? [] : [...callRuntime(calls.names)];
  // A package has all public classes of calls, so that code for any schema can name them.
  for (const [type, text] of ofCalls) if (/^public /m.test(text)) sources.set(type, inPackage(name, text));
  // The map grows while files of the runtime name further ones.
  for (const source of sources.values()) {
    const used = wordsIn(source);
    for (const type of runtimeClasses.filter((each) => used.has(each) && !sources.has(each)))
      sources.set(type, inPackage(name, runtimeSource(`java/runtime/${type}.java`)));
    for (const [type, text] of ofCalls.filter(([each]) => used.has(each) && !sources.has(each)))
      sources.set(type, inPackage(name, text));
  }
  const header = generatedHeader(sourceName).replaceAll("\\", "\\\\");
  return [...sources].map(([type, source]) => ({
    name: `${name.replaceAll(".", "/")}/${type}.java`,
    text: asciiSource(`// ${header}\n\n${source.trimEnd()}\n`),
  }));
}

function publicClasses(codec: Codec, calls: CallTypes): ReadonlyMap<string, string> {
  const { types, model } = codec;
  const classes = new Map<string, string>();
  const files = new PublicNames("Java on Windows and macOS");
  const add = (name: string, text: string) => {
    files.claim(`${name.toLowerCase()}.java`, `the file of ${name}`);
    classes.set(typeName(name), text);
  };
  const openUnions: string[] = [];
  for (const declared of types.shapes.declarations) {
    const { name } = declared;
    if (declared.kind === "enum") add(name, emitEnum(types, declared));
    if (declared.kind === "record") add(name, emitRecord(types, declared));
    if (declared.kind === "alias" && declared.isCircular) add(name, emitWrapper(types, declared));
    if (declared.kind !== "union") continue;
    add(name, emitUnion(codec, declared, calls.subsetsOf(declared.family)));
    for (const { record } of declared.variants) {
      const role = calls.roleOf(record);
      add(record.name, emitRecord(types, record, { ...role, interfaces: [typeName(name), ...role.interfaces] }));
    }
    if (declared.isOpen) openUnions.push(typeName(name));
  }
  if (openUnions.length > 0) classes.set("UnknownCase", emitUnknownCase(types, openUnions));
  if (isVersioned(model)) classes.set("ProtocolVersion", emitVersions(model));
  const scales = emitScales(codec);
  if (scales !== undefined) classes.set("Scales", scales);
  return classes;
}

function emitScales(codec: Codec): string | undefined {
  const scales = distinctScales(codec.model.all, constantName);
  if (scales.length === 0) return undefined;
  const names = new PublicNames("Java");
  const writer = new JavaWriter();
  writer.doc([`Each constant ${scalesDoc}`]);
  writer.block("public final class Scales", () => {
    for (const [name, plan] of scales) {
      const constant = names.claim(constantName(name), `the scale of ${name}`);
      writer.member(docText(`${name} is ${plan.formula}.`));
      writer.line(`public static final WireScale ${constant} = ${codec.scale(plan)};`);
    }
    writer.member();
    writer.line("private Scales() {}");
  });
  return writer.toString();
}

/** Imports the classes of the JDK that a class names, and the methods of `helpers` that it calls. */
export function withImports(
  name: string,
  text: string,
  helpers: readonly string[],
  more: Iterable<string> = [],
): string {
  const used = wordsIn(text);
  const statics = helpers.flatMap((helper) => {
    const methods = runtimeSource(`java/runtime/${helper}.java`).match(/(?<=^ {2}static [^=(\n]+ )\w+\(/gm) ?? [];
    return methods
      .filter((call) => used.has(call))
      .map((call) => `import static ${name}.${helper}.${call.slice(0, -1)};`);
  });
  const imports = Object.entries(importedTypes).flatMap(([from, types]) =>
    types.filter((type) => used.has(type)).map((type) => `import ${from}.${type};`),
  );
  imports.push(...[...more].map((type) => `import ${type};`));
  const sections = [`package ${name};`, statics.sort().join("\n"), imports.sort().join("\n"), text];
  return sections.filter((section) => section !== "").join("\n\n");
}

/** The names of classes, and the unqualified calls such as `slice(`, outside of strings and comments. */
function wordsIn(source: string): ReadonlySet<string> {
  return new Set(source.match(/"(?:[^"\\\n]|\\.)*"|'\\?.'|\/\*.*?\*\/|\/\/[^\n]*|\b[A-Z]\w*|(?<![.\w])\w+\(/gs));
}

/** Moves a hand-written file into the package. */
function inPackage(name: string, source: string): string {
  const declaration = /^package [\w.]+;/m;
  const moved = declaration.test(source)
    ? source.replace(declaration, `package ${name};`)
    : `package ${name};\n\n${source}`;
  return moved.replaceAll(/^import runtime\./gm, `import ${name}.`);
}
