import type { SchemaDocument, SchemaValue } from "../../codegen/schema/document.ts";
import { type Matched, matchMembers, outlineOf } from "../../codegen/schema/short/outline.ts";
import { own } from "../../codegen/schema/short/short-document.ts";

/** An ambiguous change of the schema. The store waits until the schema resolves it. */
export class OpenQuestion extends Error {}

/** What `was`, `fallback` and `replaces` say about two revisions of a short file. Nothing else makes a rename. */
export class ShortFormWords {
  readonly #to: SchemaDocument;
  readonly #membersOf: (owner: string) => Matched;

  constructor(from: SchemaDocument, to: SchemaDocument) {
    const [membersOf, known] = [matchMembers(outlineOf(from), outlineOf(to)), new Map<string, Matched>()];
    this.#to = to;
    this.#membersOf = (owner) => known.get(owner) ?? (known.set(owner, membersOf(owner)).get(owner) as Matched);
  }

  /** By the new name. */
  formerNamesIn(owner: string): ReadonlyMap<string, string> {
    return this.#membersOf(owner).kept;
  }

  /** The value that each value of an enum has become. */
  successorsIn(type: string): ReadonlyMap<string, string> {
    const renamed = [...this.#membersOf(type).kept].map(([name, former]) => [former, name] as const);
    return new Map([...Object.entries(own(this.#to.shortForm?.replacements, type) ?? {}), ...renamed]);
  }

  /** The new name of a table, timer or job; `undefined` if it is removed. Throws `OpenQuestion`. */
  successorOf(owner: "tables" | "timers" | "types", name: string): string | undefined {
    const { kept, added } = this.#membersOf(owner);
    const successor = [...kept].find(([, former]) => former === name)?.[0];
    const question = successor ? undefined : added.map((one) => this.questionAbout(owner, name, one)).find(Boolean);
    if (question) throw question;
    return successor;
  }

  /**
   * The question whether a new member is a removed one under a new name, unless the file or the members' kinds answer
   * it.
   */
  questionAbout(owner: string, former: string, name: string): OpenQuestion | undefined {
    const { added, gone, before, after } = this.#membersOf(owner);
    const [was, is] = [before.get(former), after.get(name)];
    const [from, to] = [was, is].map((one) => one?.definition.type?.replace(/\d+|\?$/g, ""));
    if (!added.includes(name) || !gone.includes(former) || is?.isNew || was?.kind !== is?.kind || from !== to)
      return undefined;
    return new OpenQuestion(
      `${former} is gone and ${name} is new. If that is a new name, give ${name} was: ${former}. If not, give it was: null. For an empty store, start with --reset`,
    );
  }

  fallbackOf(owner: string, field: string): SchemaValue | undefined {
    return own(own(this.#to.shortForm?.fallbacks, owner), field);
  }
}
