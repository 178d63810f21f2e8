/**
 * A version usually changes few definitions. It takes the others from the model of the version before, as the same objects.
 * So if two versions have the same step, they also have the same types below it, and later stages can reuse their results.
 */
import type { MessageDefinition, SchemaDocument, TypeDefinition } from "../schema/document.ts";
import { sequencesOf } from "./measure.ts";
import type { NamedType, SequenceStep, VersionModel } from "./model.ts";

/** The types and messages that a version takes from its predecessor. */
export interface Unchanged {
  type(name: string): NamedType | undefined;
  message(family: string, name: string): SequenceStep | undefined;
}

/** What the version after `previous` leaves unchanged. `document` must still have its `before` keys. */
export function unchangedAfter(document: SchemaDocument, previous: VersionModel): Unchanged | undefined {
  const number = previous.number + 1;
  const { head, heads, tail, tag } = document.frame;
  // A header, a trailer, outer fields and bit packing each make a step depend on more than its own definition.
  const hasPlainFrame = tag !== undefined && head === undefined && heads === undefined && tail === undefined;
  const isBytePacked = previous.packing === "byte" && document.versions[number]?.packing === "byte";
  if (!hasPlainFrame || !isBytePacked || previous.types.some(({ outer }) => outer !== undefined)) return undefined;

  const stays = (definition: Definition | undefined) =>
    definition !== undefined && !changesIn(document, definition).has(number);
  const types = new Map(previous.types.map((type) => [type.name, type]));
  const families = new Map(
    previous.families.map(({ name, frame }) => [name, new Map(sequencesOf(frame).map((one) => [one.type?.name, one]))]),
  );
  return {
    type: (name) => (stays(document.types[name]) ? types.get(name) : undefined),
    message: (family, name) => (stays(document.messages[family]?.[name]) ? families.get(family)?.get(name) : undefined),
  };
}

type Definition = TypeDefinition | MessageDefinition;

/** The versions that change a definition or a type inside it. It may have too many, which only costs time. */
function changesIn(document: SchemaDocument, definition: Definition): ReadonlySet<number> {
  const known = changesByDocument.getOrInsertComputed(document, () => new Map());
  return known.getOrInsertComputed(definition, () => {
    const versions = new Set<number>();
    const reached = new Set([definition]);
    for (const one of reached) {
      const own = mentionsByDefinition.getOrInsertComputed(one, mentionsIn);
      for (const version of own.versions) versions.add(version);
      for (const word of own.words)
        if (Object.hasOwn(document.types, word)) reached.add(document.types[word] as TypeDefinition);
    }
    return versions;
  });
}

interface Mentions {
  readonly versions: ReadonlySet<number>;
  /** All words that can be the name of a type. */
  readonly words: ReadonlySet<string>;
}

/** This searches all keys and texts, so that it needs no change for a new construct of the language. */
function mentionsIn(definition: Definition): Mentions {
  const versions = new Set<number>();
  const words = new Set<string>();
  const visit = (key: string, value: unknown): void => {
    if (typeof value === "string") for (const word of value.match(/\b[A-Z]\w*/g) ?? []) words.add(word);
    if (typeof value === "number" && (key === "since" || key === "removed")) versions.add(value);
    if (typeof value !== "object" || value === null) return;
    if (key === "before") for (const version of Object.keys(value)) versions.add(Number(version));
    for (const entry of Object.entries(value)) visit(...entry);
  };
  visit("", definition);
  return { versions, words };
}

const changesByDocument = new WeakMap<SchemaDocument, Map<Definition, ReadonlySet<number>>>();
const mentionsByDefinition = new WeakMap<Definition, Mentions>();
