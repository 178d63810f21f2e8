import type { CodeBlockWriter } from "ts-morph";
import type { BytesStep, ChoiceStep, Part, Plain } from "../../model/model.ts";
import { after, NameScope, placeText, throwIf } from "./codec-file.ts";
import type { EarlierPart } from "./earlier-parts.ts";
import { emitFieldReads, type ReadFields } from "./emit-read.ts";
import { type FamilySurroundings, type FromHead, fieldsReader } from "./emit-read-fields.ts";
import { bodyIn, messagesOf } from "./frame-parts.ts";
import { checksumStarts, referencesWithin } from "./references.ts";
import { typeText } from "./value-type.ts";

/** Emits code that reads the head of a frame up to the tag, and then the message. */
export function emitFrame(writer: CodeBlockWriter, surroundings: FamilySurroundings, choice: ChoiceStep): void {
  const { family, version, file } = surroundings;
  if (choice.by.kind === "part") throw new Error("messages have a tag of their own");
  const { name = "tag", tag } = choice.by;
  const opening = bodyIn(version, family).parts.slice(0, -1);
  const tagPart: Part = { name, step: tag, since: 1 };
  const parts = tag.kind === "number" ? [...opening, tagPart] : opening;
  const owner = { pathPrefix: "frame", functionName: `${family.typeName}Head`, parts, tag: tagPart };
  const start = { base: "start", delta: 0 };
  const following = messagesOf(choice).flatMap((message) => message.parts);
  const head = emitFieldReads(writer, surroundings, owner, start, true, { following });
  const { values, usedBits } = head;
  const found = tag.kind === "number" ? head.locals.get(tagPart) : undefined;
  const { local, at, shown } =
    tag.kind === "number"
      ? {
          local: found ?? name,
          at: head.starts.get(name) ?? placeText(after(values.place, Math.floor((usedBits - tag.bits) / 8))),
          shown: found ?? name,
        }
      : emitTextTag(writer, head, name, tag);
  const isBounded = values.end !== "end" && version.trailing === "refuse";
  const isCheckedLater = isBounded || head.atEnd.length > 0;
  const starts = new Map([...head.starts, [name, at]]);
  if (isCheckedLater) writer.writeLine(`let message: ${file.type(family.typeName)};`);
  writer.write(`switch (${local})`).block(() => {
    for (const [index, message] of messagesOf(choice).entries()) {
      const is = choice.cases[index]?.is ?? [];
      const labels = is.map((plain) => `case ${labelText(plain, tag.kind === "bytes" && isOneCharacter(tag))}:`);
      for (const label of labels.slice(0, -1)) writer.writeLine(label);
      writer.writeLine(`${labels.at(-1)}`).indent(() => {
        const given = fromHead(
          surroundings,
          { ...head, starts },
          opening,
          message.parts,
          is.length > 1 ? { name, local, is } : undefined,
        );
        const read = fieldsReader(surroundings, message, given.head);
        const call = `${read}(${["bytes", placeText(values.place), values.end, ...given.values].join(", ")});`;
        if (!isCheckedLater) writer.writeLine(`return ${call}`);
        else writer.writeLine(`message = ${call}`).writeLine("break;");
      });
    }
    writer.writeLine("default:").indent(() => {
      const path = JSON.stringify(`frame.${name}`);
      writer.writeLine(`throw wire.unknownDiscriminator(${path}, ${at}, ${shown}, "${family.typeName}");`);
    });
  });
  if (!isCheckedLater) return;
  for (const emit of head.atEnd) emit(values.end);
  if (isBounded) throwIf(writer, `${values.end} !== end`, `wire.trailingBytes(message.type, ${values.end}, end)`);
  writer.writeLine("return message;");
}

/** A tag that the messages have as a property, because they have several. */
interface SeveralTags {
  readonly name: string;
  readonly local: string;
  readonly is: readonly Plain[];
}

/** What a message takes from the head, as parameters, and the expressions for them. */
function fromHead(
  surroundings: FamilySurroundings,
  { locals, values, usedBits, starts: places }: ReadFields,
  opening: readonly Part[],
  parts: readonly Part[],
  tags: SeveralTags | undefined,
): { readonly head: FromHead; readonly values: readonly string[] } {
  const references = referencesWithin(parts);
  const scope = new NameScope();
  const properties: string[] = [];
  const parameters: string[] = [];
  const given: string[] = [];
  const numbers = new Map<string, EarlierPart>();
  const take = (name: string, type: string, local: string, isProperty: boolean) => {
    const parameter = scope.declare(name);
    parameters.push(`${parameter}: ${type}`);
    given.push(local);
    if (isProperty) properties.push(parameter === name ? name : `${name}: ${parameter}`);
    return parameter;
  };
  for (const part of opening) {
    const { name = "", role, step } = part;
    const local = locals.get(part);
    if (local === undefined || (role !== undefined && !references.has(name))) continue;
    const value = take(name, typeText(step, surroundings), local, role === undefined);
    const earlier = values.numbers.get(name);
    const number = references.has(name) ? earlier?.number : undefined;
    const taken = number === undefined ? undefined : take(`${name}Number`, "number", number, false);
    numbers.set(name, { value, number: taken, isFlag: earlier?.isFlag === true });
  }
  if (tags !== undefined) {
    const type = tags.is.map((plain) => JSON.stringify(plain)).join(" | ");
    numbers.set(tags.name, { value: take(tags.name, type, tags.local, true) });
  }
  const covered = [...places].filter(([name]) => checksumStarts(parts).has(name));
  const starts = new Map(covered.map(([name, place]) => [name, take(`${name}At`, "number", place, false)]));
  return { head: { properties, parameters, numbers, starts, skippedBits: usedBits }, values: given };
}

/** Emits code that reads a tag that is a text. Tags are ASCII. */
function emitTextTag(
  writer: CodeBlockWriter,
  { values }: ReadFields,
  name: string,
  tag: BytesStep,
): { readonly local: string; readonly at: string; readonly shown: string } {
  const path = JSON.stringify(`frame.${name}`);
  const at = placeText(values.place);
  if (isOneCharacter(tag)) {
    values.take(1, `wire.truncatedValue(${path}, ${at}, ${values.end}, 1)`);
    writer.writeLine(`const tag = wire.readU8(bytes, ${at});`);
    const end = `wire.endOfFilled(bytes, ${at}, ${placeText(values.place)}, ${tag.fill ?? 0})`;
    return { local: "tag", at, shown: `wire.readTextTag(bytes, ${at}, ${end})` };
  }
  if (tag.extent.kind !== "fixed") throw new Error(`the tag ${name} has no fixed size`);
  const { count } = tag.extent;
  const start = values.take(count, `wire.truncatedValue(${path}, ${at}, ${values.end}, ${count})`);
  const end = `wire.endOfFilled(bytes, ${at}, ${placeText(after(start, count))}, ${tag.fill ?? 0})`;
  writer.writeLine(`const tag = wire.readTextTag(bytes, ${at}, ${end});`);
  return { local: "tag", at, shown: "tag" };
}

/** Whether a tag is one character, which is compared as a number. */
export function isOneCharacter({ extent }: BytesStep): boolean {
  return extent.kind === "fixed" && extent.count === 1;
}

/** A tag as the label of a case. */
function labelText(plain: Plain, isCharacter: boolean): string {
  return isCharacter ? String(String(plain).charCodeAt(0)) : JSON.stringify(plain);
}
