import { messageTypeName, pascalCase } from "../../model/naming.ts";
import { child } from "../schema-source.ts";
import { kindPhrase, messageOf, type Phrase, phrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences, headerOf, taggedMessage } from "./field-sequences.ts";
import type { Field, FieldGroup, RuleContext } from "./rule-context.ts";
import { valueFields } from "./value-fields.ts";

/** N001 to N003: names give valid generated code, in TypeScript and in other languages. */
export function checkNames(context: RuleContext): void {
  checkTypeNames(context);
  for (const { pointer, names } of namespacesOf(context)) checkCase(context, pointer, names);
  for (const group of context.groups) for (const { name, pointer } of group.fields) checkMember(context, name, pointer);
  for (const sequence of fieldSequences(context)) checkSequence(context, sequence);
  for (const family of Object.keys(context.document.messages)) {
    const pointer = child("/messages", family);
    if (reservedWords.has(family))
      context.reportKey("N002", pointer, `"${family}" is a reserved word`, "choose another name");
    else checkMember(context, family, pointer);
  }
}

/** A type in the generated TypeScript. */
interface GeneratedType {
  readonly name: string;
  /** A description for "... is already the name of the message X". */
  readonly what: Phrase;
  readonly pointer: string;
}

function checkTypeNames(context: RuleContext): void {
  const owners = new Map<string, GeneratedType>();
  for (const generated of generatedTypesOf(context)) {
    const owner = owners.get(generated.name);
    if (owner !== undefined) {
      const { name, what, pointer } = generated;
      const message = phrase`${name} would be ${what}, and is ${owner.what} already (line ${context.lineOf(owner.pointer)})`;
      context.reportKey("N001", pointer, message, "rename one of them");
    } else {
      owners.set(generated.name, generated);
    }
    if (takenTypeNames.has(generated.name)) {
      const message = `${generated.name} is a type that generated code needs`;
      context.reportKey("N002", generated.pointer, message, "choose another name");
    }
  }
}

/** The types in the order of the generated file. The names follow the rules of resolveProtocol. */
function* generatedTypesOf(context: RuleContext): Generator<GeneratedType> {
  const { types, messages } = context.document;
  for (const [name, type] of Object.entries(types)) {
    const pointer = child("/types", name);
    yield { name, what: "a type", pointer };
    if (!("union" in type)) continue;
    for (const caseName of Object.keys(type.cases)) {
      yield {
        name: name + caseName,
        what: `the case ${caseName} of ${name}`,
        pointer: child(`${pointer}/cases`, caseName),
      };
    }
  }
  for (const [family, members] of Object.entries(messages)) {
    for (const name of Object.keys(members)) {
      const typeName = messageTypeName(context.document, family, name);
      yield { name: typeName, what: messageOf(family), pointer: child(child("/messages", family), name) };
    }
    const pointer = child("/messages", family);
    yield { name: `${pascalCase(family)}Message`, what: `the union of the family ${family}`, pointer };
    yield {
      name: `Decoded${pascalCase(family)}Message`,
      what: `the result of the decoders of the family ${family}`,
      pointer,
    };
  }
}

function* namespacesOf(context: RuleContext): Generator<{ pointer: string; names: readonly string[] }> {
  const { types, messages, flows = {} } = context.document;
  yield { pointer: "/types", names: Object.keys(types) };
  for (const [name, type] of Object.entries(types)) {
    if ("enum" in type) yield { pointer: `/types/${name}/values`, names: Object.keys(type.values) };
    if ("union" in type) yield { pointer: `/types/${name}/cases`, names: Object.keys(type.cases) };
  }
  yield { pointer: "/messages", names: Object.keys(messages) };
  for (const [family, members] of Object.entries(messages)) {
    yield { pointer: `/messages/${family}`, names: Object.keys(members) };
  }
  yield { pointer: "/flows", names: Object.keys(flows) };
}

function checkCase(context: RuleContext, pointer: string, names: readonly string[]): void {
  const seen = new Map<string, string>();
  for (const name of names) {
    const other = seen.get(name.toLowerCase());
    if (other !== undefined) {
      const message = `"${name}" and "${other}" (line ${context.lineOf(child(pointer, other))}) differ only in case`;
      context.reportKey("N003", child(pointer, name), message, "rename one of them");
    }
    seen.set(name.toLowerCase(), name);
  }
}

/** Fields of a header, a trailer and inlined structs are properties of the same value as those of the message. */
function checkSequence(context: RuleContext, { owner, entries }: FieldSequence): void {
  const seen = new Map<string, Field>();
  for (const { field, isScoped } of entries) {
    const { name, pointer } = field;
    const other = seen.get(name.toLowerCase());
    seen.set(name.toLowerCase(), field);
    // An inlined struct with a length has its own entry, but its name is not a property.
    if (field.definition.inline === true && !isScoped) continue;
    if (name === "type" && owner.kind !== "struct" && valueFields(context).has(field)) {
      const message = phrase`a field of a ${kindPhrase(owner.kind)} cannot be called "type": that is where generated code keeps its name`;
      context.reportKey("N002", pointer, message, "use a more specific name: kind, reason, contentType, ...");
    }
    if (name === "tag" && hasTagProperty(context, owner)) {
      const message = `${owner.name} has several tags, so its property "tag" says which one a frame has`;
      context.reportKey("N003", pointer, message, "rename the field");
    }
    if (other === undefined || name === "type") continue;
    const where = `"${other.name}" (line ${context.lineOf(other.pointer)})`;
    const message =
      other.name === name
        ? `${owner.name} has the field ${where} already, which is in another place of the schema`
        : `"${name}" and ${where} differ only in case`;
    context.reportKey("N003", pointer, message, "rename one of them");
  }
}

/** Whether the value of a message has the `tag` of a frame without a header. */
function hasTagProperty(context: RuleContext, owner: FieldGroup): boolean {
  const { tag, unknown } = taggedMessage(context, owner)?.message ?? {};
  const hasSeveral = (Array.isArray(tag) && tag.length > 1) || unknown !== undefined;
  return hasSeveral && headerOf(context.groups, owner.family) === undefined;
}

/** A field can be called `class` or `default`: each language escapes its own reserved words. */
function checkMember(context: RuleContext, name: string, pointer: string): void {
  if (!objectMembers.has(name)) return;
  const message = `every object of JavaScript has a "${name}", or is treated in a special way when it has one`;
  context.reportKey("N002", pointer, message, "choose another name");
}

/** Words that cannot be the name of a variable in TypeScript. */
export const reservedWords: ReadonlySet<string> = new Set(
  (
    "arguments async await break case catch class const continue debugger default delete do else enum eval export extends " +
    "false finally for function if implements import in instanceof interface let new null package private protected public " +
    "return static super switch this throw true try typeof undefined var void while with yield"
  ).split(" "),
);

/** Members that all objects inherit, and `then`, which would turn an object into a promise. */
export const objectMembers: ReadonlySet<string> = new Set(
  "constructor hasOwnProperty isPrototypeOf propertyIsEnumerable toLocaleString toString valueOf then".split(" "),
);

/** Types that generated code uses, and its own `ProtocolVersion`. */
const takenTypeNames: ReadonlySet<string> = new Set(
  "Array Extract ProtocolVersion Readonly ReadonlyArray Record Uint8Array".split(" "),
);
