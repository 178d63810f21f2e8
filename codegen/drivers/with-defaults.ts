import { ExampleValues } from "../interpret/example-values.ts";
import { chosenBy, deciding, type Known } from "../interpret/names.ts";
import { familyOf } from "../interpret/read-frame.ts";
import type { ValueRecord } from "../interpret/value.ts";
import { frameOf } from "../model/frame.ts";
import { baseOf, fieldsOf, sequencesOf } from "../model/measure.ts";
import type { Family, Model, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { framedMessage } from "../plan/framed-messages.ts";
import { knownFields } from "./known-fields.ts";

/** A message of one version as readers of all versions see it, with defaults for missing fields. */
export function withDefaults(model: Model, version: VersionModel, family: string, message: unknown): unknown {
  return new Defaults(model, version, family).message(message as Fields);
}

type Fields = Readonly<Record<string, unknown>>;

class Defaults {
  readonly #values: ExampleValues;
  readonly #version: VersionModel;
  readonly #family: Family;

  constructor({ all }: Model, version: VersionModel, family: string) {
    this.#values = new ExampleValues(all);
    this.#version = version;
    this.#family = familyOf(version, family);
  }

  message(message: Fields): Fields {
    const found = sequencesOf(this.#family.frame).find(({ type }) => type?.name === message["type"]);
    if (found === undefined) throw new Error(`there is no such message: ${JSON.stringify(message)}`);
    const { parts } = framedMessage(this.#version, this.#family, String(message["type"]));
    return this.#fields(
      { ...found, parts: [...frameOf(this.#family).header, ...found.parts] },
      message,
      knownFields(message as ValueRecord, { ...found, parts }, new Map(), this.#version),
    );
  }

  #fields(sequence: SequenceStep, owner: Fields, outer: ReadonlyMap<string, Known>): Fields {
    const known = knownFields(owner as ValueRecord, sequence, outer, this.#version);
    const parts = fieldsOf(sequence).map(({ name = "", step, default: given }) => {
      if (step.kind === "lacking") return [name, this.#values.given(step.step, given ?? null)] as const;
      const value = owner[name];
      return [name, value === undefined ? undefined : this.#value(step, value, known)] as const;
    });
    return { ...owner, ...Object.fromEntries(parts) };
  }

  #value(step: Step, value: unknown, known: ReadonlyMap<string, Known>): unknown {
    if (value === null) return null;
    const base = baseOf(step, this.#version);
    switch (base.kind) {
      case "sequence":
        return this.#fields(base, value as Fields, known);
      case "choice": {
        if (base.by.kind === "part") {
          const chosen = chosenBy(base, deciding(base.by, known.get(base.by.part), this.#version));
          return chosen === undefined ? value : this.#value(chosen, value, known);
        }
        const found = sequencesOf(base).find(({ type }) => type?.name === Reflect.get(Object(value), "type"));
        return found === undefined ? value : this.#fields(found, value as Fields, known);
      }
      case "list":
        if (base.key === undefined)
          return (value as readonly unknown[]).map((item) => this.#value(base.item, item, known));
        return Object.fromEntries(
          Object.entries(value as object).map(([key, item]) => [key, this.#value(base.item, item, known)]),
        );
      case "optional":
      case "scope":
        return this.#value(base.step, value, known);
      case "held":
        return this.message(value as Fields);
      default:
        return value;
    }
  }
}
