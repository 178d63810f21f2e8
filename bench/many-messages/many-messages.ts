import { seededRandom } from "../../test/support/seeded-random.ts";
import type { Alias, Enumeration, Field, Message, Model, NamedType, Structure, Type, Union } from "./model.ts";
import {
  aliases,
  answers,
  fieldNames,
  flags,
  problems,
  requestId,
  requests,
  states,
  structures,
  things,
  title,
} from "./vocabulary.ts";

/**
 * A schema of 200 messages, as a business could have it. Half of them belong to clients and half to servers. The choice
 * of messages and fields is random, but the same each time.
 */
export function manyMessages(): Model {
  const choices = new Choices();
  const kinds = things.map((object) => choices.object(object));
  const client = kinds.flatMap((object) => choices.messages(object, requests, (name) => name + object.name));
  const server = kinds.flatMap((object) => choices.messages(object, answers, (name) => object.name + name));
  return { types: usedTypes([...client, ...server]), client, server };
}

/** A business object, with its own types. */
interface BusinessObject {
  readonly name: string;
  readonly id: Alias;
  readonly state: Enumeration;
  readonly details: Structure;
  readonly problem: Union;
}

class Choices {
  readonly #random = seededRandom(0x200);
  /** Types that all objects share. */
  readonly #shared: readonly NamedType[] = [...aliases, ...sharedStructures()];

  object(name: string): BusinessObject {
    const id = this.#pick([
      { base: "u53", more: `range: 1.., example: ${this.#integer(1, 90_000)}` },
      { base: "uuid", more: "example: 6f1c1f0a-92a4-4a7e-8a39-0c53c0e1b7d5" },
      { base: "text", more: `length: 1..40, example: ${name.toLowerCase()}-7` },
    ] as const);
    const own = {
      id: { kind: "alias", name: `${name}Id`, ...id },
      state: this.#state(`${name}State`),
    } as const;
    return {
      name,
      ...own,
      details: {
        kind: "struct",
        name: `${name}Details`,
        fields: [plainField("state", own.state), ...this.#fields(this.#integer(2, 8))],
      },
      problem: this.#problem(`${name}Problem`),
    };
  }

  /** Five of the possible messages of an object. */
  messages(object: BusinessObject, verbs: readonly string[], nameOf: (verb: string) => string): readonly Message[] {
    return this.#some(verbs, 5).map((verb) => {
      const fields = distinct([...this.#head(object, verb), ...this.#fields(this.#integer(0, 4))]);
      const isNew = this.#happens(0.08);
      // The fields of a new message are not marked as newer.
      return { name: nameOf(verb), isNew, fields: isNew ? fields.map((each) => ({ ...each, isNew: false })) : fields };
    });
  }

  /** The fields that the name of a message requires. */
  #head(object: BusinessObject, verb: string): readonly Field[] {
    const request = plainField("requestId", requestId);
    const id = plainField(`${object.name.toLowerCase()}Id`, object.id);
    switch (verb) {
      case "Create":
      case "Found":
        return [request, plainField("details", object.details)];
      case "Change":
      case "Changed":
      case "Reported":
        return [id, plainField("details", object.details)];
      case "Import":
      case "Listed":
        return [request, field("entries", { kind: "list", element: object.details })];
      case "List":
      case "Watch":
        return [request, field("states", { kind: "list", element: object.state })];
      case "Assign":
      case "Archived":
        return [field("ids", { kind: "list", element: object.id })];
      case "Refused":
        return [request, plainField("problem", object.problem)];
      case "Progressed":
        return [id, plainField("state", object.state)];
      default:
        return [request, id];
    }
  }

  #state(name: string): Enumeration {
    const values = this.#some(states, this.#integer(3, 7));
    return {
      kind: "enum",
      name,
      values: values.map((value, index) => ({ name: value, isNew: index > 2 && this.#happens(0.3) })),
      isOpen: this.#happens(0.3),
    };
  }

  #problem(name: string): Union {
    const cases = this.#some(problems, this.#integer(2, 5)).map((problem, index) => ({
      name: problem,
      isNew: index > 0 && this.#happens(0.2),
      fields: this.#fields(this.#integer(0, 2)).filter(({ isNew }) => !isNew),
    }));
    return { kind: "union", name, cases };
  }

  /** Fields of shared types. The fields of version 2 come last. */
  #fields(count: number): readonly Field[] {
    const fields = Array.from({ length: count }, () => {
      const isNew = this.#happens(0.1);
      return { ...this.#field(), ...(isNew ? { isNew, isOptional: true } : {}) };
    });
    return distinct(fields.toSorted((a, b) => Number(a.isNew) - Number(b.isNew)));
  }

  #field(): Field {
    if (this.#happens(0.15)) return field(this.#pick(flags), { kind: "bool" });
    const type = this.#pick(this.#shared);
    const name = this.#pick(fieldNames[type.name] ?? []);
    if (this.#happens(0.12)) return field(`${name}List`, { kind: "list", element: type });
    if (this.#happens(0.06)) return field(`${name}ByName`, { kind: "map", key: title, value: type });
    return { ...plainField(name, type), isOptional: this.#happens(0.2) };
  }

  #some<Item>(items: readonly Item[], count: number): readonly Item[] {
    const chosen = new Set<Item>();
    while (chosen.size < count) chosen.add(this.#pick(items));
    return items.filter((item) => chosen.has(item));
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#integer(0, items.length - 1)]!;
  }

  #integer(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  #happens(probability: number): boolean {
    return this.#random() < probability;
  }
}

function sharedStructures(): readonly Structure[] {
  const aliasNamed = new Map(aliases.map((alias) => [alias.name, alias]));
  return Object.entries(structures).map(([name, fields]) => ({
    kind: "struct",
    name,
    fields: Object.entries(fields).map(([field, type]) => plainField(field, aliasNamed.get(type)!)),
  }));
}

function plainField(name: string, type: NamedType): Field {
  return field(name, { kind: "named", type });
}

function field(name: string, type: Type): Field {
  return { name, type, isOptional: false, isNew: false };
}

/** Removes fields whose name already exists. */
function distinct(fields: readonly Field[]): readonly Field[] {
  return fields.filter(({ name }, index) => fields.findIndex((other) => other.name === name) === index);
}

/** Every type that a message needs, each before its first use. */
function usedTypes(messages: readonly Message[]): readonly NamedType[] {
  const types = new Set<NamedType>();
  const addFields = (fields: readonly Field[]): void => {
    for (const { type } of fields) {
      if (type.kind === "map") add(type.key);
      if (type.kind !== "bool")
        add(type.kind === "named" ? type.type : type.kind === "list" ? type.element : type.value);
    }
  };
  const add = (type: NamedType): void => {
    if (type.kind === "struct") addFields(type.fields);
    if (type.kind === "union") for (const { fields } of type.cases) addFields(fields);
    types.add(type);
  };
  for (const { fields } of messages) addFields(fields);
  return [...types];
}
