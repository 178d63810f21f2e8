import { LineError } from "./text-lines.ts";

/** The first problem of a kind, and where the others are. */
interface Kind {
  readonly first: LineError;
  readonly nextLines: number[];
  moreCount: number;
}

/** Collects the problems of a file by their kind, so that one run shows all that must change, however long the file is. */
export class ImportProblems {
  readonly #kinds = new Map<string, Kind>();
  #unlistedCount = 0;

  get isEmpty(): boolean {
    return this.#kinds.size === 0;
  }

  readonly report = (problem: LineError): void => {
    const key = `${problem.column} ${withoutValues(problem.message)}`;
    const kind = this.#kinds.get(key);
    if (kind !== undefined) {
      kind.moreCount += 1;
      if (kind.nextLines.length < NEXT_LINES_MAX) kind.nextLines.push(problem.number);
    } else if (this.#kinds.size < KINDS_MAX) this.#kinds.set(key, { first: problem, nextLines: [], moreCount: 0 });
    else this.#unlistedCount += 1;
  };

  /** Reports a `LineError`, and throws anything else. */
  readonly caught = (error: unknown): void => {
    if (!(error instanceof LineError)) throw error;
    this.report(error);
  };

  /** One text for each kind, in the order of the file. */
  texts(fileName: string): readonly string[] {
    const kinds = [...this.#kinds.values()].sort((a, b) => a.first.number - b.first.number);
    const texts = kinds.map(({ first: { number, column, message }, nextLines, moreCount }) => {
      const place = `${fileName}, line ${number}${column === undefined ? "" : `, column ${column}`}`;
      const rest = moreCount > nextLines.length ? ` and ${moreCount - nextLines.length} more` : "";
      const others = `also in ${moreCount === 1 ? "line" : "lines"} ${nextLines.join(", ")}${rest}`;
      return moreCount === 0 ? `${place}: ${message}` : `${place}: ${message} (${others})`;
    });
    return this.#unlistedCount === 0 ? texts : [...texts, `${this.#unlistedCount} more problems are not listed`];
  }
}

/** The service sends only the text of a refusal. Two texts that differ only in their values have the same cure. */
function withoutValues(text: string): string {
  return text.replace(/"(?:[^"\\]|\\.)*"|\[[^[\]]*\]|-?\d[\d.]*/g, "");
}

const NEXT_LINES_MAX = 5;
const KINDS_MAX = 100;
