import { getHeapStatistics } from "node:v8";
import type { RowFacts } from "../../runtime/protocol/replicated/system-port.ts";
import { type AdminCommandLine, RefusedLine } from "./admin-commands.ts";
import { LineIndex } from "./line-index.ts";
import { LineError, type Report } from "./text-lines.ts";

/** A row of a file, as JSON. */
export interface RowLine extends AdminCommandLine {
  readonly number: number;
}

interface BlockedRow {
  readonly line: RowLine;
  readonly uniques: RowFacts["uniques"];
}

/**
 * Finds the conflicts between the rows of an import, and an order in which no row takes a unique value before another
 * row has released it. Only the rows that must wait for another stay on the heap.
 */
export class ImportPlan {
  readonly #table: string;
  readonly #onlyNew: boolean;
  readonly #byText = new LineIndex();
  readonly #byKey = new LineIndex();
  /** The line that takes each value, by index and value. */
  readonly #byValue = new LineIndex();
  /** The lines that make a stored row give up its value, by index and key. */
  readonly #releases = new LineIndex();
  #free: RowLine[] = [];
  /** The rows that take a value which a stored row has, by line. */
  readonly #blocked = new Map<number, BlockedRow>();
  /** How much more of the heap those rows may use. */
  #spareBytes = getHeapStatistics().total_available_size * 0.6;

  constructor(table: string, onlyNew: boolean) {
    this.#table = table;
    this.#onlyNew = onlyNew;
  }

  /** Throws `LineError` if an earlier line has the row's key, or one of its unique values. */
  add(line: RowLine, { key, isStored, uniques: given }: Omit<RowFacts, "ids">): void {
    // A row that appears twice with the same values loses nothing.
    if (this.#byText.claim(line.text, line.number) !== undefined) return;
    const first = this.#byKey.claim(key, line.number);
    if (first !== undefined)
      throw new LineError(
        line.number,
        `line ${first} has the key ${key} too. To apply both lines in turn, give --in-order`,
      );
    const uniques = this.#onlyNew && isStored ? [] : given;
    for (const { index, value } of uniques) {
      if (isStored) this.#releases.claim(index + key, line.number);
      const other = value === undefined ? undefined : this.#byValue.claim(index + value, line.number);
      if (other !== undefined) throw this.#conflict(line, index, `line ${other} has ${value} too`);
    }
    if (uniques.some(({ holder }) => holder !== undefined)) this.#block({ line, uniques });
    else this.#free.push(line);
  }

  /** The rows since the last call that wait for no other row. */
  takeFree(): readonly RowLine[] {
    const free = this.#free;
    this.#free = [];
    return free;
  }

  /**
   * The other rows, to be put after all free ones. The rows of a group exchange values in a cycle, so they must share one
   * log entry. Reports each value that a stored row keeps.
   */
  blockedGroups(report: Report): readonly (readonly RowLine[])[] {
    const awaited = new Map([...this.#blocked.values()].map((row) => [row.line, this.#awaitedBy(row, report)]));
    return components(awaited).map((group) => group.sort((one, other) => one.number - other.number));
  }

  #block(row: BlockedRow): void {
    this.#blocked.set(row.line.number, row);
    this.#spareBytes -= BLOCKED_ROW_BYTES + 4 * row.line.text.length;
    if (this.#spareBytes > 0) return;
    const problem = `${this.#blocked.size} rows take unique values that stored rows have, which is too many for the heap`;
    throw new RefusedLine(`${problem}: raise --max-old-space-size in NODE_OPTIONS`, row.line);
  }

  #awaitedBy({ line, uniques }: BlockedRow, report: Report): readonly RowLine[] {
    return uniques.flatMap(({ index, value, holder }) => {
      if (holder === undefined) return [];
      const releasing = this.#releases.get(index + holder);
      if (releasing !== undefined) return this.#blocked.get(releasing)?.line ?? [];
      const other = this.#byKey.get(holder);
      const keeps = other === undefined ? "" : `, which line ${other} does not change`;
      report(this.#conflict(line, index, `the stored row ${holder} has ${value}${keeps}`));
      return [];
    });
  }

  #conflict(line: RowLine, index: string, problem: string): LineError {
    return new LineError(line.number, `${this.#table}.${index} is unique, and ${problem}: change one of the two rows`);
  }
}

/**
 * Returns the strongly connected components (Tarjan's algorithm), each after the components that it has edges to. It is
 * iterative, because a chain can be too long for recursion.
 */
function components<Node>(edges: ReadonlyMap<Node, readonly Node[]>): Node[][] {
  const found: Node[][] = [];
  const open: Node[] = [];
  /** The place of each visited node in `open`; infinite once its component is found. */
  const places = new Map<Node, number>();
  const visit = (node: Node) => {
    const place = open.push(node) - 1;
    places.set(node, place);
    return { place, lowest: place, next: [...(edges.get(node) ?? [])] };
  };
  for (const root of edges.keys()) {
    const path = places.has(root) ? [] : [visit(root)];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.next.pop();
      if (next !== undefined) {
        const place = places.get(next);
        if (place === undefined) path.push(visit(next));
        else top.lowest = Math.min(top.lowest, place);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) parent.lowest = Math.min(parent.lowest, top.lowest);
      if (top.lowest < top.place) continue;
      const component = open.splice(top.place);
      for (const node of component) places.set(node, Number.POSITIVE_INFINITY);
      found.push(component);
    }
  }
  return found;
}

/** An estimate for the objects of a row, and for its share of the graph. */
const BLOCKED_ROW_BYTES = 800;
