/** Prints the `FrameDescription` of hawser/wire, which has the layouts of all releases and each of their fields once. */
import { frameOf } from "../../../model/frame.ts";
import { baseOf, leastEntryBits, sequencesOf } from "../../../model/measure.ts";
import type {
  Checks,
  ChoiceStep,
  Extent,
  Family,
  Lifetime,
  Model,
  NumberStep,
  Part,
  Range,
  SequenceStep,
  Step,
  VersionModel,
} from "../../../model/model.ts";
import { headerOf, wireNumberOf } from "../../../plan/frame-header.ts";
import { findMessage } from "../../../plan/frame-parts.ts";
import { literalOf } from "../../../plan/literals.ts";
import { shapesOf } from "../../../plan/shapes.ts";
import { patternLiteral } from "../emit-checks.ts";
import { numberName } from "../number-functions.ts";
import { decodedText } from "../schema-literals.ts";

/** Returns `undefined` if the families use a feature of the long form that a description cannot express. */
export function frameDescription(model: Model, families: readonly Family[]): string | undefined {
  try {
    return new Describer(model).text(families);
  } catch (error) {
    if (error instanceof Indescribable) return undefined;
    throw error;
  }
}

class Indescribable extends Error {}

/** Finds something in one version; `undefined` if the version lacks it. */
type Finder<Found> = (version: VersionModel) => Found | undefined;

class Describer {
  readonly #model: Model;
  /** The named types that the printed layouts refer to. */
  readonly #used = new Set<string>();

  constructor(model: Model) {
    this.#model = model;
  }

  text(families: readonly Family[]): string {
    const { versions } = this.#model;
    const { magic, version } = headerOf(this.#model);
    const isUsual = (one: VersionModel) =>
      one.packing === "byte" && one.trailing === "refuse" && wireNumberOf(one) === one.number;
    need(version !== undefined && versions.every(isUsual));
    const types = families.map((family) => `${family.typeName}: ${this.#family(family)}`);
    // The set grows while types refer to further ones.
    for (const name of this.#used) types.push(`${name}: ${this.#type(name)}`);
    return `{
  magic: ${JSON.stringify(String.fromCharCode(...magic))},
  version: ${numberText(version)},
  versions: [${versions.map(({ number }) => number).join(", ")}],
  types: {
${types.map((line) => `    ${line},\n`).join("")}  },
}`;
  }

  #family(family: Family): string {
    const { header, choice } = frameOf(family);
    need(choice !== undefined && header.length === 0 && family.held === undefined);
    return this.#cases("family", choice, (name) => (version) => findMessage(version, family, name));
  }

  #type(name: string): string {
    const stepIn: Finder<Step> = ({ types }) => types.find((type) => type.name === name)?.step;
    const type = this.#model.all.types.find((one) => one.name === name);
    need(type !== undefined && type.outer === undefined);
    const { step, depth } = type;
    let text: string;
    if (type.kind === "enum" && step.kind === "number") text = enumText(step);
    else if (step.kind === "sequence") text = `["struct", ${this.#fields(step, stepIn as Finder<SequenceStep>)}]`;
    else if (step.kind === "choice") {
      const caseIn = (member: string) => (version: VersionModel) =>
        [stepIn(version) ?? []]
          .flat()
          .flatMap(sequencesOf)
          .find((one) => one.type?.name === member);
      text = this.#cases("union", step, caseIn);
    } else text = this.#history(stepIn, (own, version) => this.#step(own, version));
    return depth === undefined ? text : `["nested", ${text}, ${depth}]`;
  }

  #cases(kind: "family" | "union", choice: ChoiceStep, caseIn: (name: string) => Finder<SequenceStep>): string {
    onlyHas(choice, "by", "cases");
    need(choice.by.kind === "prefix" && choice.by.tag.kind === "number");
    const members = choice.cases.map(({ is, step }) => {
      need(is.length === 1 && step.kind === "sequence" && step.type !== undefined);
      const fields = this.#fields(step, caseIn(step.type.name));
      return `\n      ${step.type.name}: ${memberText(Number(is[0]), fields, step.type)},`;
    });
    return `["${kind}", ${numberText(choice.by.tag)}, {${members.join("")}\n    }]`;
  }

  /** `all` has the fields of every version, in their order on the wire. */
  #fields(all: SequenceStep, ownerIn: Finder<SequenceStep>): string {
    const owners = new Map(this.#model.versions.map((version) => [version, ownerIn(version)]));
    const fields = all.parts.map(({ name, role, place }) => {
      need(name !== undefined && role === undefined && place === undefined);
      const partIn: Finder<Part> = (version) => owners.get(version)?.parts.find((part) => part.name === name);
      return `${name}: ${this.#history(partIn, (part, version) => this.#part(part, version))}`;
    });
    return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  }

  /** The layout of a field or alias in all versions that have it. */
  #history<Found>(find: Finder<Found>, print: (found: Found, version: VersionModel) => string): string {
    const texts = new Map<Found, string>();
    let previous: string | undefined;
    let history = IGNORED;
    for (const version of this.#model.versions) {
      const found = find(version);
      if (found === undefined) continue;
      const text = texts.getOrInsertComputed(found, () => print(found, version));
      if (text === previous) continue;
      const older = history === IGNORED ? "" : `, ${history}`;
      history = previous === undefined ? text : `["since", ${version.number}, ${text}${older}]`;
      previous = text;
    }
    return history;
  }

  #part({ step, default: preset, isIgnorable, isAbsentElsewhere }: Part, version: VersionModel): string {
    if (step.kind !== "lacking") return this.#step(step, version);
    const kind = isIgnorable ? "ignored" : "absent";
    // Without a function, the decoded record lacks the property.
    if (preset === undefined) return isAbsentElsewhere ? `["${kind}"]` : `["${kind}", () => undefined]`;
    const shapes = shapesOf(this.#model.all);
    return `["${kind}", () => (${decodedText(literalOf(preset, shapes.of(step), shapes))})]`;
  }

  #step(step: Step, version: VersionModel): string {
    const limit = (text: string, checks: Checks) => `["limited", ${text}, ${limitsText(checks)}]`;
    return (step.checks ?? []).reduce(limit, this.#unlimited({ ...step, checks: undefined }, version));
  }

  #unlimited(step: Step, version: VersionModel): string {
    switch (step.kind) {
      case "named":
        onlyHas(step, "name");
        this.#used.add(step.name);
        return `"${step.name}"`;
      case "number":
        need(step.value !== "name");
        return numberText(step);
      case "float":
        need(numberName(step) === "F64");
        return '"f64"';
      case "bytes": {
        onlyHas(step, "form", "extent");
        if (step.form === "uuid") return '"uuid"';
        need(step.form === "utf8" || step.form === "bytes");
        const text = `["${step.form === "utf8" ? "text" : "bytes"}", ${this.#size(step.extent, version)}]`;
        return text === '["text", "v32"]' ? '"string"' : text;
      }
      case "optional":
        need(step.by.kind === "prefix" && numberText(step.by.number) === '"bool"');
        return `["optional", ${this.#step(step.step, version)}]`;
      case "list": {
        // Only generated decoders guard against a huge count of empty elements.
        need(leastEntryBits(step, version) > 0);
        const [size, item] = [this.#size(step.extent, version), this.#step(step.item, version)];
        if (step.key === undefined) return `["list", ${size}, ${item}]`;
        need(baseOf(step.key, version).kind === "bytes");
        return `["map", ${size}, ${this.#step(step.key, version)}, ${item}]`;
      }
      default:
        throw new Indescribable();
    }
  }

  #size(extent: Extent, version: VersionModel): string {
    if (extent.kind === "fixed") return String(extent.count);
    need(extent.kind === "prefix" && extent.null === undefined && extent.scale.times === 1 && extent.scale.more === 0);
    need(extent.number.value === "number");
    return this.#step(extent.number, version);
  }
}

function enumText({ names = [], keepsUnknown, ...tag }: NumberStep): string {
  const members = names.map((one) => `${one.name}: ${memberText(one.number, "{}", one)}`);
  return `["${keepsUnknown ? "openEnum" : "enum"}", ${numberText(tag)}, { ${members.join(", ")} }]`;
}

function memberText(tag: number, fields: string, { since, removed }: Lifetime): string {
  if (removed !== undefined) return `[${tag}, ${fields}, ${since}, ${removed}]`;
  if (since > 1) return `[${tag}, ${fields}, ${since}]`;
  return fields === "{}" ? `[${tag}]` : `[${tag}, ${fields}]`;
}

function numberText(step: NumberStep): string {
  onlyHas(step, "bits", "coding", "isSigned", "order", "value", "heldAs");
  if (step.coding === "base128" && step.bits === 32) return '"v32"';
  const name = numberName(step).toLowerCase();
  need(step.coding === "fixed" && step.bits % 8 === 0 && /^(bool|[ui](8|16|32|53|64))$/.test(name));
  return `"${name}"`;
}

function limitsText(checks: Checks): string {
  onlyHas(checks, "range", "length", "characters", "count", "finite", "isFiniteStated", "not", "pattern");
  const { finite, not, pattern } = checks;
  const ranges = (["range", "length", "characters", "count"] as const).flatMap((key) =>
    checks[key] === undefined ? [] : `${key}: ${rangeText(checks[key])}`,
  );
  const others = [
    ...(finite ? ["finite: true"] : []),
    ...(not === undefined ? [] : [`not: ${JSON.stringify(not.map(String))}`]),
    ...(pattern === undefined ? [] : [`pattern: ${patternLiteral(pattern)}`]),
  ];
  return `{ ${[...ranges, ...others].join(", ")} }`;
}

function rangeText({ min, max }: Range): string {
  const endText = (end: bigint) => (Number.isSafeInteger(Number(end)) ? String(end) : `${end}n`);
  return `[${min === undefined ? "-Infinity" : endText(min)}, ${max === undefined ? "Infinity" : endText(max)}]`;
}

/** Refuses all other properties, so that a new feature of the model is never ignored. */
function onlyHas(value: object, ...keys: readonly string[]): void {
  const known = ["kind", "notation", ...keys];
  need(Object.entries(value).every(([key, inner]) => inner === undefined || known.includes(key)));
}

function need(condition: boolean): asserts condition {
  if (!condition) throw new Indescribable();
}

const IGNORED = '["ignored"]';
