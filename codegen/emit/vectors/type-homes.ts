import type { Part, Step, VersionModel } from "../../model/model.ts";
import { byTag, contentOf, isField, typeNameOf, type VectorMessage, type VectorSource } from "./vector-source.ts";

/**
 * The one message of a version in which the inside of a struct or union is varied. It is the first message that uses the
 * type, by family name and tag, so the choice does not depend on the order of the schema. Other messages only use the
 * example of the type, or of each of its cases. Without this limit large schemas would give the same vectors hundreds of
 * times.
 */
export class TypeHomes {
  readonly #version: VersionModel;
  readonly #homes = new Map<string, VectorMessage>();
  /** A list can be its own element. */
  readonly #lists = new Set<Step>();

  constructor({ families, version }: VectorSource) {
    this.#version = version;
    for (const [, messages] of [...families].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
      for (const message of byTag(messages)) this.#settle(message.parts, message);
    }
  }

  isHome(message: VectorMessage, typeName: string | undefined): boolean {
    return typeName === undefined || this.#homes.get(typeName) === message;
  }

  #settle(parts: readonly Part[], message: VectorMessage): void {
    for (const part of parts) if (isField(part)) this.#settleType(part.step, message);
  }

  #settleType(step: Step, message: VectorMessage): void {
    const base = contentOf(step, this.#version);
    if (base.kind === "list" && !this.#lists.has(base)) {
      this.#lists.add(base);
      this.#settleType(base.item, message);
    }
    if (base.kind === "choice" && base.by.kind === "part") {
      for (const one of base.cases) this.#settleType(one.step, message);
      if (base.otherwise !== undefined) this.#settleType(base.otherwise, message);
      return;
    }
    const name = typeNameOf(step, this.#version);
    if ((base.kind !== "sequence" && base.kind !== "choice") || name === undefined || this.#homes.has(name)) return;
    this.#homes.set(name, message);
    const groups = base.kind === "sequence" ? [base] : base.cases.map((one) => one.step);
    for (const group of groups) if (group.kind === "sequence") this.#settle(group.parts, message);
  }
}
