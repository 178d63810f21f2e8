import { describeLifetime, describeTag, wireLine } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import { pascalCase } from "../../model/naming.ts";
import { literalOf } from "../../plan/literals.ts";
import type { AliasDeclaration, RecordDeclaration, Shape } from "../../plan/shapes.ts";
import { Unsupported } from "../unsupported.ts";
import { partWireLine, tagDoc, wireParts } from "../wire-docs.ts";
import { docText, JavaWriter, listText } from "./java-text.ts";
import type { JavaTypes } from "./java-types.ts";
import { memberName, typeName } from "./names.ts";
import { holderOf } from "./numbers.ts";

interface JavaRecord {
  readonly name: string;
  readonly docs: readonly string[];
  readonly components: readonly Component[];
  readonly interfaces: readonly string[];
}

export interface Component {
  /** The name in the schema. */
  readonly name: string;
  readonly shape: Shape;
  readonly doc: string;
  /** The value that the short constructor gives it. Without one it is a parameter there. */
  readonly initial?: string | undefined;
  /** The version that has added it, or 0 if the record has always had it. */
  readonly since?: number;
}

/** What a record is besides its fields. */
export interface RecordRole {
  /** The sealed interfaces that permit it. */
  readonly interfaces: readonly string[];
  /** The fields that clients and servers of calls set. */
  readonly filled: readonly string[];
}

/** Emits a struct, a message or a case of a union. */
export function emitRecord(types: JavaTypes, record: RecordDeclaration, role?: RecordRole): string {
  const { tags, lifetime } = record;
  const { interfaces = [], filled = [] } = role ?? {};
  const wire = tags && wireLine(...tags.map(describeTag), describeLifetime(lifetime));
  const docs = [docText(record.doc), docText(wire)];
  const components = componentsOf(types, record);
  return recordText(types, { name: typeName(record.name), docs, components, interfaces }, (writer) =>
    writeFactory(writer, types, record, filled),
  );
}

/** The fields that the short constructor takes. */
export function requiredFields(types: JavaTypes, record: RecordDeclaration): readonly Component[] {
  return componentsOf(types, record).filter(({ initial }) => initial === undefined);
}

/** A call of the constructor. Other fields get their defaults, or placeholders if they have none or are `unset`. */
export function newRecordText(
  types: JavaTypes,
  record: RecordDeclaration,
  values: ReadonlyMap<string, string>,
  unset: readonly string[] = [],
): string {
  const placeholder = (shape: Shape) =>
    ({ String: '""', "byte[]": "new byte[0]" })[types.stored(shape)] ?? types.initial(shape);
  const texts = componentsOf(types, record).map(
    ({ name, shape, initial }) =>
      values.get(name) ?? (unset.includes(name) ? undefined : initial) ?? placeholder(shape),
  );
  return `new ${typeName(record.name)}(${texts.join(", ")})`;
}

/** A constructor with fewer fields could have the parameters of another one, so this is a method. */
function writeFactory(
  writer: JavaWriter,
  types: JavaTypes,
  record: RecordDeclaration,
  filled: readonly string[],
): void {
  const required = requiredFields(types, record);
  const given = required.filter(({ name }) => !filled.includes(name));
  if (given.length === required.length) return;
  const method = given.length === 0 && record.fields.some(({ name }) => name === "of") ? "of_" : "of";
  const values = new Map(given.map(({ name }) => [name, memberName(name)]));
  const names = filled.map((name) => `{@code ${name}}`).join(" and ");
  writer.member(`Takes the required fields, except for ${names}, which a client or server of calls fills in.`);
  writer.block(listText(`public static ${typeName(record.name)} ${method}(`, parametersOf(types, given), ")"), () =>
    writer.line(`return ${newRecordText(types, record, values)};`),
  );
}

function componentsOf(types: JavaTypes, record: RecordDeclaration): readonly Component[] {
  const { tags, lifetime } = record;
  return types.components(record).map(({ name, shape, part }): Component => {
    const docs = isTag(part) ? [tagDoc(tags)] : [part.doc, partWireLine(part, lifetime), ...typeNotes(types, shape)];
    const doc = docText(docs.filter((text) => text !== undefined).join(" "));
    const since = part.since > lifetime.since ? part.since : 0;
    if (part.default === undefined)
      return { name, shape, doc, since, initial: shape.kind === "option" ? types.empty(shape) : undefined };
    const initial = types.wrapped(types.literal(literalOf(part.default, shape, types.shapes)), shape);
    return { name, shape, doc, since, initial };
  });
}

export function emitUnknownCase(types: JavaTypes, unions: readonly string[]): string {
  const components: readonly Component[] = [
    { name: "tag", shape: { kind: "length" }, doc: "The tag of the case." },
    { name: "bytes", shape: { kind: "bytes" }, doc: "The bytes of its fields." },
  ];
  const docs = ["A case of a union that the schema does not list."];
  return recordText(types, { name: "UnknownCase", docs, components, interfaces: unions });
}

/** Emits the record for an alias that contains itself. */
export function emitWrapper(types: JavaTypes, alias: AliasDeclaration): string {
  const name = typeName(alias.name);
  const components = [{ name: "value", shape: types.resolved(alias.of), doc: "The content, which is never null." }];
  return recordText(types, { name, docs: [docText(alias.doc)], components, interfaces: [] }, (writer) => {
    writer.member("Checks that there is a content.");
    writer.block(`public ${name}`, () =>
      writer.throwIf("value == null", `WireErrors.invalidValue("${alias.name}", 0, "null", "a value")`),
    );
    writer.member();
    writer.block(`static ${types.local(alias)} contentOf(${name} wrapper)`, () =>
      writer.line("return wrapper == null ? null : wrapper.value;"),
    );
  });
}

/** Says what the type of a field does not. An alias has no class that could carry its doc. */
function typeNotes(types: JavaTypes, wanted: Shape): readonly string[] {
  if (wanted.kind === "option") return typeNotes(types, wanted.of);
  if (wanted.kind === "alias" && types.wrapperOf(wanted) === undefined) {
    const { name, doc, of, type } = types.shapes.declared("alias", wanted);
    return [`${name} (${wireParts(type.step, type.unit).join(", ")}): ${doc}`, ...typeNotes(types, of)];
  }
  const shape = types.resolved(wanted);
  if (shape.kind === "integer" && !holderOf(shape).isSigned) return ["The `long` is unsigned."];
  if (shape.kind !== "chosen") return [];
  return [`It is one of ${[...new Set(shape.among.map((other) => `\`${types.boxed(other)}\``))].join(", ")}.`];
}

function recordText(types: JavaTypes, record: JavaRecord, writeMore?: (writer: JavaWriter) => void): string {
  const { name, docs, components, interfaces } = record;
  const shapes = components.map(({ shape }) => shape);
  if (!types.fitsParameters(shapes, 1))
    throw new Unsupported(
      `${name} has ${components.length} fields, but a record of Java holds at most 254, and a long or double counts twice; move some fields into a struct`,
    );
  const writer = new JavaWriter();
  writer.doc(
    docs,
    components.map((component) => `@param ${memberName(component.name)} ${component.doc}`),
  );
  const end = interfaces.length === 0 ? ")" : `) implements ${interfaces.join(", ")}`;
  writer.block(listText(`public record ${name}(`, parametersOf(types, components), end), () => {
    writeMore?.(writer);
    if (components.some(({ initial }) => initial !== undefined)) writeDefaults(writer, types, record);
    if (components.some(({ shape }) => types.hasArray(shape))) writeValueMethods(writer, types, record);
  });
  return writer.toString();
}

function parametersOf(types: JavaTypes, components: readonly Component[]): readonly string[] {
  return components.map(({ name, shape }) => `${types.stored(shape)} ${memberName(name)}`);
}

/** Programs that use these members still compile when a later version of the schema adds a field. */
function writeDefaults(writer: JavaWriter, types: JavaTypes, { name, components }: JavaRecord): void {
  const required = components.filter(({ initial }) => initial === undefined);
  const writeConstructor = (doc: string, given: readonly Component[]) => {
    const values = components.map((one) => (given.includes(one) ? memberName(one.name) : String(one.initial)));
    writer.member(`${doc} The others are absent, or have their defaults.`);
    writer.block(listText(`public ${name}(`, parametersOf(types, given), ")"), () =>
      writer.list("this(", values, ");"),
    );
  };
  writeConstructor("Takes the required fields.", required);
  // Each list of parameters contains the shorter ones, so constructors differ in their numbers.
  const counts = new Set([required.length, components.length]);
  const added = new Set(components.map(({ since = 0 }) => since).filter((since) => since > 0));
  for (const version of added) {
    const earlier = components.filter(({ since = 0, initial }) => since < version || initial === undefined);
    if (!counts.has(earlier.length)) writeConstructor(`Takes the fields from before version ${version}.`, earlier);
    counts.add(earlier.length);
  }
  for (const changed of components.filter(({ initial }) => initial !== undefined)) {
    const { shape } = changed;
    const field = memberName(changed.name);
    const given = shape.kind === "option" ? shape.of : shape;
    const value = given === shape ? field : `Optional.${types.isPrimitive(given) ? "of" : "ofNullable"}(${field})`;
    const values = components.map((component) => (component === changed ? value : memberName(component.name)));
    writer.member(`Returns a copy with another {@link #${field}()}.`);
    writer.block(`public ${name} with${pascalCase(changed.name)}(${types.stored(given)} ${field})`, () =>
      writer.list(`return new ${name}(`, values, ");"),
    );
  }
}

/** The JDK's methods would use the identity of arrays. */
function writeValueMethods(writer: JavaWriter, types: JavaTypes, { name, components }: JavaRecord): void {
  const fields = components.map((component) => memberName(component.name));
  const tests = components.map(({ shape }, index) =>
    ["integer", "length", "bool"].includes(types.resolved(shape).kind)
      ? `this.${fields[index]} == that.${fields[index]}`
      : `WireValues.same(this.${fields[index]}, that.${fields[index]})`,
  );
  const named = fields.map((field) => `"${field}", ${field}`);
  const methods = {
    "boolean equals(Object other)": [`other instanceof ${name} that`, ...tests].join("\n    && "),
    "int hashCode()": listText("WireValues.hashAll(", fields, ")"),
    "String toString()": listText("WireValues.describe(", [`"${name}"`, ...named], ")"),
  };
  for (const [head, result] of Object.entries(methods)) {
    writer.member();
    writer.line("@Override");
    writer.block(`public ${head}`, () => writer.leave(`return ${result};`));
  }
}
