import { fieldsOf } from "../../model/measure.ts";
import type { Lifetime, NamedType, Part } from "../../model/model.ts";
import { anchorOfMessage, anchorOfType } from "./anchors.ts";
import {
  type Block,
  code,
  codeLink,
  type Inline,
  type Lines,
  paragraph,
  type Row,
  type Section,
  section,
  type Table,
} from "./block.ts";
import {
  type Described,
  describedIn,
  isDeprecated,
  isEverywhere,
  isPresent,
  type ManualSource,
  messagesOf,
} from "./manual-source.ts";
import { isLacking, lackingPhrase } from "./type-facts.ts";

/** Lists for each message, field and value which versions have it, and how the other versions treat it. */
export function compatibilitySection(source: ManualSource): Section {
  const { versions, all } = source.model;
  if (versions.length === 1) {
    const [only] = versions;
    const text = `Version ${only?.number} is the only supported version. It has everything in this manual, except what is marked as being in no version.`;
    return section("compatibility", "Compatibility", [paragraph(text)]);
  }
  const families = all.families.map((family) =>
    table(
      `Messages of the family ${family.name}`,
      messagesOf(family).flatMap((message) => messageRows(family.name, message, source)),
      source,
    ),
  );
  const types = all.types.flatMap((type) => typeRows(type, source));
  const typeTable = types.length === 0 ? [] : [table("Types", types, source)];
  return section("compatibility", "Compatibility", [...explanation(), ...families, ...typeTable]);
}

function explanation(): Block[] {
  return [
    paragraph(
      "A field that a version lacks is not sent in that version. A decoder fills in the value from the last column. An encoder drops the field if it is ignorable. Otherwise it accepts only that same value, and refuses any other (",
      code("ERR_WIRE_NOT_IN_VERSION"),
      ").",
    ),
    paragraph(
      "A message, case or value that a version lacks cannot be written in it (",
      code("ERR_WIRE_NOT_IN_VERSION"),
      "), and its tag is unknown there (",
      code("ERR_WIRE_UNKNOWN_DISCRIMINATOR"),
      ").",
    ),
  ];
}

function table(caption: string, rows: readonly Row[], { model }: ManualSource): Table {
  const versions = model.versions.map(({ number }) => `Version ${number}`);
  return { kind: "table", caption, columns: ["Name", ...versions, "In a version without it"], rows, layout: "grid" };
}

function messageRows(family: string, message: Described, source: ManualSource): Row[] {
  const link = codeLink(anchorOfMessage(family, message.name), message.name);
  return [partRow(link, 0, message, source), ...message.fields.map((field) => fieldRow(field, 1, message, source))];
}

/** The rows of a type. An alias that every version has needs none. */
function typeRows(type: NamedType, source: ManualSource): Row[] {
  const head = partRow(codeLink(anchorOfType(type.name), type.name), 0, type, source);
  const { kind, step } = type;
  if (kind === "alias") return isEverywhere(type, source) ? [] : [head];
  if (step.kind === "sequence") return [head, ...fieldsOf(step).map((field) => fieldRow(field, 1, type, source))];
  if (step.kind === "number")
    return [head, ...(step.names ?? []).map((value) => partRow(code(value.name), 1, value, source))];
  const cases = describedIn(step).flatMap((one) => [
    partRow(code(one.name), 1, one, source),
    ...one.fields.map((field) => fieldRow(field, 2, one, source)),
  ]);
  return [head, ...cases];
}

function fieldRow(field: Part, depth: number, owner: Lifetime, source: ManualSource): Row {
  const lacking = isLacking(field, owner, source) ? [lackingPhrase(field)] : [];
  return { id: undefined, depth, cells: [[[code(field.name ?? "")]], ...presence(field, source), lacking] };
}

function partRow(name: Inline, depth: number, lifetime: Lifetime, source: ManualSource): Row {
  return { id: undefined, depth, cells: [[[name]], ...presence(lifetime, source), []] };
}

function presence(lifetime: Lifetime, { model }: ManualSource): Lines[] {
  return model.versions.map((version) => {
    if (!isPresent(lifetime, version)) return [["–"]];
    return [[isDeprecated(lifetime, version.number) ? "deprecated" : "yes"]];
  });
}
