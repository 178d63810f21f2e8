import { typeNamed } from "../model/measure.ts";
import type { NamedType, Step, VersionModel } from "../model/model.ts";

/** Counts the current nesting depth of each recursive type. */
export class Nesting {
  readonly #version: VersionModel;
  readonly #open = new Map<NamedType, number>();

  constructor(version: VersionModel) {
    this.#version = version;
  }

  /** Runs `inside` one level deeper. Calls `tooDeep` instead if the type's `depth` plus `extra` would be exceeded. */
  within<Result>(step: Step, inside: () => Result, tooDeep: (depth: number) => Result, extra = 0): Result {
    if (step.kind !== "named") return inside();
    const type = typeNamed(step.name, this.#version);
    if (type.depth === undefined) return this.within(type.step, inside, tooDeep, extra);
    const open = this.#open.get(type) ?? 0;
    if (open >= type.depth + extra) return tooDeep(type.depth);
    this.#open.set(type, open + 1);
    try {
      return this.within(type.step, inside, tooDeep, extra);
    } finally {
      this.#open.set(type, open);
    }
  }
}
