import type { NamedStep, VersionModel } from "../model/model.ts";
import { isRecursive } from "../model/recursion.ts";
import type { JsonValue } from "./canonical-json.ts";

/**
 * Keeps the view of a recursive type finite. Within the outermost recursive type, each recursive type is described once,
 * and later only referred to by number. The view therefore contains no names, and grows no faster than the schema.
 */
export class CycleVisits {
  readonly #version: VersionModel;
  readonly #numbers = new Map<string, number>();

  constructor(version: VersionModel) {
    this.#version = version;
  }

  once(step: NamedStep, describe: () => JsonValue[]): JsonValue[] {
    if (!isRecursive(step.name, this.#version)) return describe();
    const known = this.#numbers.get(step.name);
    if (known !== undefined) return [{ again: known }];
    const number = this.#numbers.size;
    this.#numbers.set(step.name, number);
    const view = [{ cycle: number, is: describe() }];
    if (number === 0) this.#numbers.clear();
    return view;
  }
}
