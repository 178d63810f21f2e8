import { inLongForm, inShortForm, type Phrase, phrase } from "../schema/vocabulary.ts";
import type { EvolutionRuleId } from "./evolution-rules.ts";

/** The reaction of `hawser check` to a change: it refuses it, warns of it, or mentions it. */
export type Verdict = "refused" | "warning" | "note";

/** One change between two states of a schema, with the verdict of a rule. */
export interface Finding {
  readonly rule: EvolutionRuleId;
  readonly verdict: Verdict;
  /** The version that changed; `undefined` if the change concerns the whole schema. */
  readonly version: number | undefined;
  /**
   * Describes the change: `client.Query.payload was bytes<i32> and is bytes<u32>`. It always has the terms of the long
   * form, because locks recognize an allowed change by this text.
   */
  readonly message: string;
  /** The message for a diagnostic in a short file. */
  readonly shortMessage: string;
  /** Suggests a solution. */
  readonly hint?: Phrase;
  /** Pointer into the newer schema. If that part was deleted, diagnostics show the nearest enclosing part. */
  readonly pointer: string;
}

/** A part of a schema. */
export interface Place {
  /** The name for people: `client.Query.payload`. */
  readonly label: Phrase;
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
  report(rule: EvolutionRuleId, verdict: Verdict, place: Place, change: Phrase, hint?: Phrase): void {
    const text = phrase`${place.label} ${change}`;
    const message = inLongForm(text);
    const shortMessage = inShortForm(text);
    if (this.#findings.some((other) => other.rule === rule && other.message === message)) return;
    const graded = this.#isDraft ? "note" : verdict;
    const finding = { rule, verdict: graded, version: this.#version, message, shortMessage, pointer: place.pointer };
    this.#findings.push(hint === undefined || this.#isDraft ? finding : { ...finding, hint });
  }

  get list(): readonly Finding[] {
    return this.#findings;
  }
}
