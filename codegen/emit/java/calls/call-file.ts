import { JavaWriter } from "../java-text.ts";
import type { CallNames } from "./call-names.ts";

/** A generated class of calls. It names both the schema's types and those of the JDK, which can have the same names. */
export class CallFile extends JavaWriter {
  readonly imports: Set<string> = new Set();
  readonly #names: CallNames;

  constructor(names: CallNames) {
    super();
    this.#names = names;
  }

  /** Spells a class of a library, such as `java.time.Duration`. Use it only where Java expects a type. */
  library(qualified: string): string {
    const simple = qualified.slice(qualified.lastIndexOf(".") + 1);
    if (this.#names.hides(simple)) return qualified;
    if (qualified !== `java.lang.${simple}`) this.imports.add(qualified);
    return simple;
  }

  own(runtimeClass: string): string {
    return this.#names.runtime(runtimeClass);
  }

  /** Writes a method with one statement. */
  method(head: string, statement: string, docs: readonly string[] = [], tags: readonly string[] = []): void {
    this.member();
    this.doc(docs, tags);
    this.block(head, () => {
      for (const line of statement.split("\n")) this.line(line);
    });
  }
}
