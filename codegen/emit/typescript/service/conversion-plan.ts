/** Prints the data by which a service converts between its releases, and the types of its author's functions. */
import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { namesIn, shapesIn } from "../../../json/shape-search.ts";
import { jsonLines } from "../../../json-lines.ts";
import { lowerVersion } from "../../../model/lower.ts";
import type { Model, Part } from "../../../model/model.ts";
import { onlyIn } from "../../../openapi/versions.ts";
import { propertiesOf } from "../../../plan/fields.ts";
import { messagesIn } from "../../../plan/frame-parts.ts";
import { literalOf } from "../../../plan/literals.ts";
import { shapesOf } from "../../../plan/shapes.ts";
import type { FieldDefinition, SchemaDocument, SchemaValue } from "../../../schema/document.ts";
import { documentIn, formIn } from "../../../schema/earlier-forms.ts";
import { placeholderOf } from "../../../schema/short/old-formats/former-draft.ts";
import { type DefinedFields, definedRecords } from "../../../schema/short/records.ts";
import { literalText } from "../schema-literals.ts";
import { type ConversionSite, type RemovalSite, type Sites, sitesOf } from "./conversion-sites.ts";
import { shapesTo } from "./conversions.ts";
import { block, list, literal } from "./emit-service.ts";
import { VersionGaps } from "./version-gaps.ts";

export class ConversionPlan {
  readonly #model: Model;
  readonly #document: SchemaDocument;
  readonly #sites: Sites;
  readonly #records: ReadonlyMap<string, DefinedFields>;

  constructor(model: Model, document: SchemaDocument) {
    this.#model = model;
    this.#document = document;
    this.#sites = sitesOf(model, document);
    this.#records = definedRecords(document);
  }

  /** The releases before and after each conversion. */
  get releases(): readonly number[] {
    return [...new Set(this.#sites.converted.flatMap(({ since }) => [since - 1, since]))];
  }

  /** The text of `ConversionPlan` in hawser/service; `undefined` if the generated codecs need no help. */
  text(): string | undefined {
    const model = this.#model;
    const { converted, removed } = this.#sites;
    const gaps = new VersionGaps(model, this.#document);
    if (converted.length + removed.length === 0 && !gaps.hasAnswersWithoutFallback) return undefined;
    const records = [...converted, ...removed].map(({ record }) => record.typeName);
    const families = model.all.families.map(({ name }) => name);
    const removedMessages = model.all.families
      .flatMap((family) => messagesIn(model.all, family))
      .flatMap(({ type }) => (type.removed === undefined ? [] : [[type.typeName, type.removed]]));
    return block([
      `converted: ${list(converted.map((site) => this.#conversionText(site)))},`,
      `removed: ${list(removed.map((site) => this.#removalText(site)))},`,
      `removedMessages: ${literal(Object.fromEntries(removedMessages))},`,
      `removedFields: ${literal(gaps.ofDefinition("service"))},`,
      `shapes: ${jsonLines(shapesTo(records, jsonShapes(model), model, families, true) ?? {}, 120)},`,
      `shapesIn: ${block(this.releases.map((release) => `${release}: ${jsonLines(this.#shapesIn(release), 120)},`))},`,
    ]);
  }

  /** One member for each conversion. A function that is used in several records must fit all of them. */
  types(): readonly string[] {
    const types = new Map<string, Set<string>>();
    for (const site of this.#sites.converted) {
      const { via, since, from, to } = site;
      const replaced = this.#replacedBy(site);
      const kept = from.filter((field) => !replaced.includes(field));
      const before = (fields: readonly string[]) => this.#valueType(site, fields, since - 1);
      const after = (fields: readonly string[]) => this.#valueType(site, fields, since);
      const up = `up: (old: ${before(from)}) => ${after(to)}`;
      // A field that only becomes required is valid in the older release as it is.
      const mark = replaced.every((field) => to.includes(field)) ? "?" : "";
      const down = `down${mark}: ((value: ${after([...kept, ...to])}) => ${before(replaced)}) | null; rounds?: boolean`;
      types.set(via, (types.get(via) ?? new Set()).add(replaced.length === 0 ? `{ ${up} }` : `{ ${up}; ${down} }`));
    }
    return [...types].map(([via, uses]) => `${via}: ${[...uses].join("\n  & ")};`);
  }

  #valueType(site: ConversionSite, fields: readonly string[], release: number): string {
    const typeOf = (field = "") => `types${release}.${site.record.typeName}["${field}"]`;
    if (this.#skipsAbsent(site)) return `Exclude<${typeOf(fields[0])}, undefined>`;
    if (fields.length === 1) return typeOf(fields[0]);
    const mark = (field: string) => (this.#isOptional(site, field, release) ? "?" : "");
    return `{ ${fields.map((field) => `${this.#keyOf(site, field)}${mark(field)}: ${typeOf(field)}`).join("; ")} }`;
  }

  #conversionText(site: ConversionSite): string {
    const { record, since, via, from, to } = site;
    const keys = Object.fromEntries([...from, ...to].map((field) => [field, this.#keyOf(site, field)]));
    const replaced = this.#replacedBy(site);
    return literal({
      record: record.typeName,
      since,
      via,
      from,
      to,
      replaced,
      keys,
      skipsAbsent: this.#skipsAbsent(site),
    });
  }

  #removalText(site: RemovalSite): string {
    const { record, since, name, field } = site;
    const shapes = shapesOf(this.#model.all);
    const { step } = propertiesOf(record.step).find((part) => part.name === name) as Part;
    const valueText = (value: SchemaValue | undefined) =>
      value === undefined ? "undefined" : literalText(literalOf(value, shapes.of(step, record.family), shapes));
    const placeholder = placeholderOf(this.#document, site);
    const members = [
      `record: "${record.typeName}", since: ${since}, field: "${name}", isOptional: ${field.type.endsWith("?")}`,
      ...(field.dropped ? [`dropped: { value: ${valueText(field.dropped.value)} }`] : []),
      ...(placeholder ? [`placeholder: { value: ${valueText(placeholder.value)} }`] : []),
    ];
    return `{ ${members.join(", ")} }`;
  }

  /** The shapes of the values that functions take and return, as one release has them. */
  #shapesIn(release: number): Readonly<Record<string, Shape>> {
    const forms = documentIn(this.#document, release, { keepsNames: true, isOnlyVersion: true });
    const all = onlyIn(release, lowerVersion(forms, { number: 0, packing: "byte", doc: "" }));
    const shapes = jsonShapes({ ...this.#model, all });
    const sites = this.#sites.converted.filter(({ since }) => since === release || since === release + 1);
    const used = new Set(sites.map(({ record }) => record.typeName));
    const visit = (shape: Shape): void => {
      for (const name of namesIn(shape)) used.add(name);
      for (const inner of shapesIn(shape)) visit(inner);
    };
    const found: Record<string, Shape> = {};
    for (const name of used) {
      const shape = shapes[name] as Shape;
      visit(shape);
      found[name] =
        shape.kind === "record" ? { ...shape, fields: shape.fields.map(({ versions: _, ...field }) => field) } : shape;
    }
    return found;
  }

  /** The sources that the release removes or computes again. `down` returns these. */
  #replacedBy(site: ConversionSite): readonly string[] {
    return site.from.filter((field) => site.to.includes(field) || this.#fieldOf(site, field).removed === site.since);
  }

  #skipsAbsent(site: ConversionSite): boolean {
    const { since, from, to } = site;
    if (from.length !== 1 || to.length !== 1) return false;
    return this.#isOptional(site, from[0] ?? "", since - 1) && this.#isOptional(site, to[0] ?? "", since);
  }

  #isOptional(site: ConversionSite, field: string, release: number): boolean {
    return formIn(this.#fieldOf(site, field), release).type.endsWith("?");
  }

  /** A later rename must not change what a released function gets. */
  #keyOf(site: ConversionSite, field: string): string {
    return formIn(this.#fieldOf(site, field), site.since).name ?? field;
  }

  #fieldOf({ owner }: ConversionSite, field: string): FieldDefinition {
    return this.#records.get(owner)?.[field] as FieldDefinition;
  }
}
