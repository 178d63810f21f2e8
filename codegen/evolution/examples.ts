import { fieldsOf, isProperty, sequencesOf, typeNamed } from "../model/measure.ts";
import type { ChoiceStep, Family, NamedType, SequenceStep, Step, VersionModel } from "../model/model.ts";
import type { SchemaDocument, SchemaValue } from "../schema/document.ts";
import { digestOf, type JsonValue } from "./canonical-json.ts";
import { canonicalValue } from "./canonical-value.ts";
import { CycleVisits } from "./cycle-visits.ts";
import { type VersionProjection, versionOf } from "./projection.ts";

/**
 * Digests of a version's examples, which are its golden test vectors. `client.Query` is the example of a message that
 * its types and fields give, `client.Query.Empty` its further example `Empty`, and `RequestFailure.NotLeader` the
 * example of a case's fields. With `older`, a nested message is one that this state of the version had.
 */
export function exampleDigests(
  document: SchemaDocument,
  number: number,
  older?: VersionProjection,
): Readonly<Record<string, string>> {
  const version = versionOf(document, number);
  if (older === undefined) return exampleDigestsIn(version);
  return exampleDigestsIn({ ...version, families: version.families.map((family) => holdingOnly(older, family)) });
}

function holdingOnly({ messages }: VersionProjection, family: Family): Family {
  const { held, name } = family;
  if (held === undefined || !Object.hasOwn(messages, name)) return family;
  const tags = new Set(Object.values(messages[name] ?? {}).flatMap(({ tag }) => tag ?? []));
  return { ...family, held: { ...held, cases: held.cases.filter(({ is }) => is.every((tag) => tags.has(tag))) } };
}

export function exampleDigestsIn(version: VersionModel): Readonly<Record<string, string>> {
  const examples = new Examples(version);
  const ofMessages = version.families.flatMap((family) =>
    sequencesOf(family.frame).flatMap((message) => examples.ofMessage(family, message)),
  );
  const ofCases = [...usedTypes(version)].flatMap((type) => examples.ofCases(type));
  const digests = [...ofMessages, ...ofCases].map(([name, value]) => [name, digestOf(value)] as const);
  return Object.fromEntries(digests.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** The named types that a version's messages use. */
function usedTypes(version: VersionModel): ReadonlySet<NamedType> {
  const used = new Set<NamedType>();
  const use = (step: Step): void => {
    switch (step.kind) {
      case "named": {
        const type = typeNamed(step.name, version);
        if (used.has(type)) return;
        used.add(type);
        use(type.step);
        return;
      }
      case "list":
        if (step.key !== undefined) use(step.key);
        use(step.item);
        return;
      case "sequence":
        for (const part of step.parts) use(part.step);
        return;
      case "choice":
        for (const one of step.cases) use(one.step);
        if (step.otherwise !== undefined) use(step.otherwise);
        return;
      case "optional":
      case "scope":
        use(step.step);
        return;
    }
  };
  for (const { frame } of version.families) use(frame);
  return used;
}

/** Returns the examples of one version. A type without an example gets one from its parts. */
class Examples {
  readonly #version: VersionModel;
  readonly #visits: CycleVisits;

  constructor(version: VersionModel) {
    this.#version = version;
    this.#visits = new CycleVisits(version);
  }

  ofMessage(family: Family, message: SequenceStep): (readonly [string, JsonValue])[] {
    const name = `${family.name}.${message.type?.name}`;
    const usual = this.#fields(message, family);
    const further = Object.entries(message.type?.examples ?? {}).map(([exampleName, example]) => {
      const values = presentIn(message).map((part, index) => {
        const value = Object.hasOwn(example, part.name ?? "") ? example[part.name ?? ""] : undefined;
        return value === undefined ? (usual[index] ?? null) : canonicalValue(value, part.step, this.#version);
      });
      return [`${name}.${exampleName}`, values] as const;
    });
    return [[name, usual], ...further];
  }

  /** The examples of a union's cases with fields. The example of a message only shows one of the cases. */
  ofCases({ name, kind, step }: NamedType): (readonly [string, JsonValue])[] {
    if (kind !== "union") return [];
    return sequencesOf(step)
      .map((one) => [`${name}.${one.type?.name}`, this.#fields(one, undefined)] as const)
      .filter(([, values]) => values.length > 0);
  }

  #fields(sequence: SequenceStep, family: Family | undefined): JsonValue[] {
    return presentIn(sequence).map(({ step, example }) => this.#value(step, example, family));
  }

  #value(step: Step, example: SchemaValue | undefined, family: Family | undefined): JsonValue {
    if (example !== undefined) return canonicalValue(example, step, this.#version);
    switch (step.kind) {
      case "named": {
        const type = typeNamed(step.name, this.#version);
        return this.#visits.once(step, () => [this.#value(type.step, type.example, family)])[0] ?? null;
      }
      case "list": {
        const item = this.#value(step.item, undefined, family);
        return [step.key === undefined ? item : [this.#value(step.key, undefined, family), item]];
      }
      case "optional":
        return this.#value(step.step, undefined, family);
      case "scope":
        return step.step.kind === "held" ? this.#inner(family) : this.#value(step.step, undefined, family);
      case "sequence":
        return this.#fields(step, family);
      case "choice":
        return this.#choice(step, family);
      case "number":
        // The loader requires an example for every number, text and sequence of bytes, but not for a bool.
        return step.value === "name" ? (step.names?.[0]?.number ?? null) : true;
      default:
        return true;
    }
  }

  #choice({ cases, by }: ChoiceStep, family: Family | undefined): JsonValue {
    const [first] = cases;
    if (first === undefined) return null;
    if (by.kind === "part") return this.#value(first.step, undefined, family);
    const [sequence] = sequencesOf(first.step);
    const fields = sequence === undefined ? [] : this.#fields(sequence, family);
    const tag = first.is[0] ?? null;
    return fields.length === 0 ? tag : [tag, ...fields];
  }

  /** The example of a nested message. Among the messages that contain no others, it is the one with the lowest tag. */
  #inner(family: Family | undefined): JsonValue {
    const cases = family?.held?.cases ?? [];
    const [message] = cases.toSorted(({ is: [a = 0] }, { is: [b = 0] }) => (a < b ? -1 : 1));
    const [sequence] = message === undefined ? [] : sequencesOf(message.step);
    return sequence === undefined ? null : [message?.is[0] ?? null, ...this.#fields(sequence, family)];
  }
}

/** The parts of a value that the version has. */
function presentIn(sequence: SequenceStep) {
  return fieldsOf(sequence).filter((part) => isProperty(part) && part.step.kind !== "lacking");
}
