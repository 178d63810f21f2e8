import { baseOf } from "../model/measure.ts";
import type { Extent, NumberStep, Part, Role, Step, VersionModel } from "../model/model.ts";
import { type BitGroup, bitGroupAt, firstPackedIndex } from "./bit-groups.ts";
import { type FieldOwner, fieldValue, isInVersion, type WireValue } from "./fields.ts";
import { LaterSums } from "./later-sums.ts";

type RoleOf<Kind extends Role["kind"]> = Extract<Role, { readonly kind: Kind }>;

/** Goes through the parts of a message, struct or case as encoders of all languages write them. Subclasses emit the code. */
export abstract class AnyPartsWriter {
  protected readonly owner: FieldOwner;
  /** Emit numbers that follow from what stands behind them: lengths, then checksums. */
  protected readonly lengths: (() => void)[] = [];
  protected readonly sums: LaterSums = new LaterSums();
  readonly #version: VersionModel;

  constructor(version: VersionModel, owner: FieldOwner) {
    this.#version = version;
    this.owner = owner;
  }

  /** Emits a check for a field that the version lacks: its value may be dropped only if the schema says so. */
  protected abstract lost(part: Part): void;
  /** Emits a part by `emit`, and remembers where it begins. */
  protected abstract placed(name: string, emit: () => void): void;
  protected abstract padding(value: WireValue, to: number): void;
  protected abstract field(part: Part, value: WireValue, base: Step): void;
  protected abstract constant(value: WireValue, base: Step, role: RoleOf<"constant">): void;
  /** A length of all that follows. */
  protected abstract length(value: WireValue, base: NumberStep, role: RoleOf<"length">): void;
  /** A number that later parts say. */
  protected abstract used(part: Part, value: WireValue, base: NumberStep): void;
  protected abstract sum(value: WireValue, base: Step, role: RoleOf<"check">): void;
  /** Emits code for numbers that share bytes. */
  protected abstract group(group: BitGroup): void;
  /** Emits code for the end of a message from the first flag on, where flags are bits. */
  protected abstract packed(parts: readonly Part[]): void;
  protected abstract within(body: WireValue, extent: Extent, emit: () => void): void;
  protected abstract quoted(text: string): string;

  all(): void {
    for (const part of this.owner.parts) if (!isInVersion(part) && !part.isIgnorable) this.lost(part);
    this.#sequence(this.owner.parts);
    for (const emit of this.lengths.reverse()) emit();
    this.sums.emit();
  }

  #sequence(parts: readonly Part[]): void {
    const present = parts.filter(isInVersion);
    const firstFlag = firstPackedIndex(present, this.#version);
    const whole = firstFlag === -1 ? present : present.slice(0, firstFlag);
    for (let index = 0; index < whole.length; index++) {
      const part = whole[index] as Part;
      if (part.name === undefined) {
        this.#inline(part.step);
        continue;
      }
      const group = bitGroupAt(whole, index, this.#version);
      this.placed(part.name, () => (group === undefined ? this.#part(part) : this.group(group)));
      if (group !== undefined) index += group.members.length - 1;
    }
    if (firstFlag !== -1) this.packed(present.slice(firstFlag));
  }

  #part(part: Part): void {
    const value = fieldValue(part, this.owner);
    const { role } = part;
    const base = baseOf(part.step, this.#version);
    if (base.kind === "padding") this.padding(value, base.to);
    else if (role === undefined) this.field(part, value, base);
    else if (role.kind === "constant") this.constant(value, base, role);
    else if (role.kind === "length" && base.kind === "number") this.length(value, base, role);
    else if (role.kind === "used" && base.kind === "number") this.used(part, value, base);
    else if (role.kind === "check") this.sum(value, base, role);
    else throw new Error(`${value.name}: a ${base.kind} cannot be ${role.kind}`);
  }

  /** Emits code for a part without a name, whose fields belong to this sequence. */
  #inline(step: Step): void {
    if (step.kind === "sequence") this.#sequence(step.parts);
    else if (step.kind === "scope") {
      const { pathPrefix, functionName } = this.owner;
      const body = { field: undefined, name: "body", path: this.quoted(pathPrefix), step, functionName };
      this.within(body, step.extent, () => this.#inline(step.step));
    } else throw new Error(`a ${step.kind} has no fields`);
  }
}
