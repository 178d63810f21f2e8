import type { EvolutionRuleId } from "./evolution-rules.ts";

/** The reaction of `hawser check` to a change: it refuses it, warns of it, or mentions it. */
export type Verdict = "refused" | "warning" | "note";

/** One change between two states of a schema, with the verdict of a rule. */
export interface Finding {
  readonly rule: EvolutionRuleId;
  readonly verdict: Verdict;
  /** The version that changed; `undefined` if the change concerns the whole schema. */
  readonly version: number | undefined;
  /** Describes the change: `client.Query.payload was bytes<i32> and is bytes<u32>`. */
  readonly message: string;
  /** Suggests a solution. */
  readonly hint?: string;
  /** Pointer into the newer schema. If that part was deleted, diagnostics show the nearest enclosing part. */
  readonly pointer: string;
}

/** A part of a schema. */
export interface Place {
  /** The name for people: `client.Query.payload`. */
  readonly label: string;
  /** Pointer into the newer schema. */
  readonly pointer: string;
}

/** Collects the changes of one version, without duplicates. */
export class Findings {
  readonly #version: number | undefined;
  readonly #isDraft: boolean;
  readonly #findings: Finding[] = [];

  /** In a draft everything may change, so all changes become notes. */
  constructor(version: number | undefined, isDraft: boolean) {
    this.#version = version;
    this.#isDraft = isDraft;
  }

  /** `change` continues the label of the place: `was bytes<i32> and is bytes<u32>`. */
  report(rule: EvolutionRuleId, verdict: Verdict, place: Place, change: string, hint?: string): void {
    const message = `${place.label} ${change}`;
    if (this.#findings.some((other) => other.rule === rule && other.message === message)) return;
    const graded = this.#isDraft ? "note" : verdict;
    const finding = { rule, verdict: graded, version: this.#version, message, pointer: place.pointer };
    this.#findings.push(hint === undefined || this.#isDraft ? finding : { ...finding, hint });
  }

  get list(): readonly Finding[] {
    return this.#findings;
  }
}
