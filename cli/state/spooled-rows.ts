import type { RowLine } from "./import-plan.ts";
import { Spool } from "./spool.ts";
import type { TextLine } from "./text-lines.ts";

/** Rows of a file that wait outside the heap for the next step of their import. */
export class SpooledRows implements Iterable<RowLine> {
  readonly #fileName: string;
  #spool = new Spool<readonly (readonly [number, string])[]>();

  constructor(fileName: string) {
    this.#fileName = fileName;
  }

  append(rows: readonly TextLine[]): void {
    if (rows.length > 0) this.#spool.append(rows.map(({ number, text }) => [number, text]));
  }

  *[Symbol.iterator](): Generator<RowLine> {
    for (const rows of this.#spool)
      for (const [number, text] of rows) yield { number, text, name: `${this.#fileName}, line ${number}` };
  }

  clear(): void {
    this.#spool.close();
    this.#spool = new Spool();
  }
}
