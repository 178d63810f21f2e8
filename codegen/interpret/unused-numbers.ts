import type { Part, Step, VersionModel } from "../model/model.ts";
import { emptyNumber, unusedNumber } from "../model/unused-lengths.ts";
import type { Known } from "./names.ts";
import { invalidValue, type WireProblem } from "./wire-problem.ts";

/**
 * Tracks the lengths, counts and flags of one message, struct or case. If nothing in a frame uses such a field, the field
 * must have the value that encoders write. Otherwise the bytes that it counts would be read as something else.
 */
export class UnusedNumbers {
  readonly #parts: readonly Part[];
  readonly #frame: readonly Part[];
  readonly #version: VersionModel;
  readonly #lastUsers: LastUsers;
  readonly #used = new Set<string>();

  /** `parts` are those after the tag, if the header has been read already. `frame` has the header and all messages. */
  constructor(parts: readonly Part[], frame: readonly Part[], version: VersionModel) {
    this.#frame = frame;
    this.#parts = parts;
    this.#version = version;
    this.#lastUsers = lastUsersOf(parts);
  }

  use(name: string): void {
    this.#used.add(name);
  }

  /**
   * Returns the error that is certain once `field` has been read, or with `undefined` once the header has been read.
   */
  after(field: Part | undefined, names: ReadonlyMap<string, Known>): WireProblem | undefined {
    const candidates = field === undefined ? names.keys() : [field.name ?? "", ...mentionedIn(field.step)];
    for (const name of candidates) {
      const { computedAs: path, at = 0, number = 0, value } = names.get(name) ?? {};
      if (path === undefined || this.#used.has(name)) continue;
      const isUsedInHeader = (part: Part) => part.name !== undefined && mentionedIn(part.step).includes(name);
      if (path.startsWith("frame.") && this.#frame.some(isUsedInHeader)) continue;
      const last = this.#lastUsers.get(name);
      if (last !== undefined && last !== field) continue;
      if (value === true) return invalidValue(path, at, value, "false, because it announces nothing");
      const expected = unusedNumber(name, this.#parts, this.#version);
      const empty = emptyNumber(name, path.startsWith("frame.") ? this.#frame : this.#parts);
      if (BigInt(number) !== expected && BigInt(number) !== empty)
        return invalidValue(path, at, number, `${expected}, because it counts nothing`);
    }
    return undefined;
  }
}

/** For each name, the last field that mentions it. */
type LastUsers = ReadonlyMap<string, Part>;

function lastUsersOf(parts: readonly Part[]): LastUsers {
  let users = lastUsers.get(parts);
  if (users === undefined) {
    // An inlined struct with a length can be nested in the body before a trailer.
    const inline = (part: Part): readonly Part[] =>
      part.name === undefined && part.step.kind === "scope" && part.step.step.kind === "sequence"
        ? [part, ...part.step.step.parts.flatMap(inline)]
        : [part];
    users = new Map(parts.flatMap(inline).flatMap((part) => mentionedIn(part.step).map((name) => [name, part])));
    lastUsers.set(parts, users);
  }
  return users;
}

const lastUsers = new WeakMap<readonly Part[], LastUsers>();

function mentionedIn(step: Step): readonly string[] {
  const own = "extent" in step && step.extent.kind === "part" ? [step.extent.part] : [];
  switch (step.kind) {
    case "list":
      return [...own, ...mentionedIn(step.item)];
    case "scope":
      return [...own, ...mentionedIn(step.step)];
    case "optional":
      return [...(step.by.kind === "part" ? [step.by.part] : []), ...mentionedIn(step.step)];
    case "choice":
      return [...step.cases.map((one) => one.step), ...(step.otherwise ? [step.otherwise] : [])].flatMap(mentionedIn);
    default:
      return own;
  }
}
