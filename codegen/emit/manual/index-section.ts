import { fieldsOf } from "../../model/measure.ts";
import type { Family, NamedType, Part } from "../../model/model.ts";
import { anchorOfFamily, anchorOfFlow, anchorOfHead, anchorOfMessage, anchorOfType, anchorWithin } from "./anchors.ts";
import { type IndexPlace, type Section, section } from "./block.ts";
import { headerOf } from "./frame-header.ts";
import { headerGroups } from "./frame-section.ts";
import { describedIn, type ManualSource, messagesOf, messageTitle } from "./manual-source.ts";

/** Lists every name of the schema, and where it is explained. */
export function indexSection(source: ManualSource): Section {
  const { all, flows } = source.model;
  const index = new NameIndex();
  for (const family of all.families) {
    const { name } = family;
    index.add(name, anchorOfFamily(name), "family");
    for (const message of messagesOf(family)) {
      const anchor = anchorOfMessage(name, message.name);
      index.add(message.name, anchor, `message of ${name}`);
      index.addFields(message.fields, anchor, messageTitle(family, message, source));
    }
  }
  for (const [family] of headerGroups(source)) if (family !== undefined) indexHead(family, index);
  for (const type of all.types) indexType(type, index);
  for (const name of Object.keys(flows)) index.add(name, anchorOfFlow(name), "flow");
  return section("index", "Index", [{ kind: "index", entries: index.entries() }]);
}

function indexHead(family: Family, index: NameIndex): void {
  const { shared, choice } = headerOf(family);
  const anchor = anchorOfHead(family.name);
  const tag = choice?.by.kind === "prefix" ? [{ name: choice.by.name ?? "tag" }] : [];
  index.addFields([...shared, ...tag], anchor, "every frame");
}

function indexType({ name: type, kind, step }: NamedType, index: NameIndex): void {
  const anchor = anchorOfType(type);
  index.add(type, anchor, kindTexts[kind]);
  if (kind === "alias") return;
  if (step.kind === "sequence") index.addFields(fieldsOf(step), anchor, type);
  if (step.kind === "number") {
    for (const { name } of step.names ?? []) index.add(name, anchorWithin(anchor, name), `value of ${type}`);
  }
  if (step.kind !== "choice") return;
  for (const { name, fields } of describedIn(step)) {
    index.add(name, anchorWithin(anchor, name), `case of ${type}`);
    index.addFields(fields, anchorWithin(anchor, name), `${type}.${name}`);
  }
}

const kindTexts = { alias: "type", enum: "enum", union: "union", struct: "struct" } as const;

class NameIndex {
  readonly #placesByName = new Map<string, IndexPlace[]>();

  add(name: string, target: string, text: string): void {
    const places = this.#placesByName.get(name);
    if (places === undefined) this.#placesByName.set(name, [{ target, text }]);
    else places.push({ target, text });
  }

  addFields(fields: readonly Pick<Part, "name">[], anchor: string, owner: string): void {
    for (const { name = "" } of fields) this.add(name, anchorWithin(anchor, name), `field of ${owner}`);
  }

  /** Sorted alphabetically without regard to case, in the same way on every machine. */
  entries(): { readonly name: string; readonly places: readonly IndexPlace[] }[] {
    const key = (name: string): string => `${name.toLowerCase()} ${name}`;
    return [...this.#placesByName]
      .map(([name, places]) => ({ name, places }))
      .sort((a, b) => (key(a.name) < key(b.name) ? -1 : 1));
  }
}
