import type { Decider, Step } from "../../model/model.ts";
import { bytesFollow, type Inherited, membersOf, Nesting } from "../../plan/inherited.ts";
import { anyText } from "../among-text.ts";
import { depthText } from "../arithmetic-text.ts";
import type { Context } from "./codec-module.ts";
import { LocalNames } from "./names.ts";
import { attributesOf } from "./value-types.ts";

/** The variables of a function that writes a value. At first they are its parameters for the fields and depths around the value. */
export class Variables {
  readonly names: LocalNames = new LocalNames();
  /**
   * The variable of each field. A size field's variable is -1 while the number is unknown, unless the variable is set only
   * once.
   */
  readonly fields: Map<string, string>;
  readonly nesting: Nesting<string>;
  readonly inherited: Inherited;

  constructor(inherited: Inherited) {
    this.inherited = inherited;
    this.fields = new Map([...inherited.fields.keys()].map((name) => [name, this.names.declare(name)]));
    this.nesting = new Nesting(inherited.depths.map((type) => [type, this.names.declare(`depthOf${type}`)]));
  }

  /** `name: type` each. */
  parameters({ file }: Context): readonly string[] {
    const { fields, depths } = this.inherited;
    return [
      ...[...fields].map(([name, step]) => `${this.fields.get(name)}: ${file.annotation(step, undefined)}`),
      ...depths.map((type) => `${this.nesting.depthOf(type).parameter}: int`),
    ];
  }

  /** The condition that bytes follow a value: those that come next in its function, or with `isOpen` those after the function's value. */
  followedText(own: readonly string[], isOpen = true): string {
    return anyText([...own, (isOpen && this.fields.get(bytesFollow)) || "False"], "or", ["False", "True"]);
  }

  /** Emits a value after which bytes follow under a condition. */
  followedIf(condition: string, emit: () => void): void {
    const outer = this.followedText([]);
    this.fields.set(bytesFollow, condition);
    emit();
    this.fields.set(bytesFollow, outer);
  }

  /** The arguments for what another function inherits, each after a comma. */
  argumentsFor({ fields, depths }: Inherited): string {
    const values = [...fields.keys()].map((name) => this.fields.get(name) ?? "False");
    return [...values, ...depths.map((type) => depthText(this.nesting.depthOf(type)))]
      .map((one) => `, ${one}`)
      .join("");
  }
}

/**
 * The expression for the value that selects a case or controls a condition. `earlier` is the variable of the earlier field,
 * and `step` its type.
 */
export function decidingText({ file }: Context, by: Decider, earlier: string, step: Step): string {
  const members = membersOf(step, by, file.model.all);
  return [earlier, ...members.map(({ owner, name }) => attributesOf(owner).get(name))].join(".");
}
